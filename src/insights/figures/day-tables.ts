import type { Db } from '../../platform/postgres/pool.ts';

/** The tables of daily totals, with their key columns (`of`) and summed columns (`sums`). */
const dayTables = {
  ordens_por_dia: {
    of: {
      dia: 'date',
      area_id: 'text',
      plataforma_id: 'text',
      meio_assinatura_id: 'text',
      status_envelope: 'text',
      motivo_falha: 'text',
    },
    sums: { ordens: 'bigint', com_coro: 'bigint', sem_coro: 'bigint', suspensas: 'bigint' },
  },
  etapas_por_dia: {
    of: { dia: 'date', area_id: 'text', etapa: 'text', parceiro: 'text', ate_ms: 'bigint' },
    sums: { etapas: 'bigint', duracao_ms: 'bigint' },
  },
  consultas_parceiros: {
    of: {
      dia: 'date',
      parceiro: 'text',
      fluxo: 'text',
      area_id: 'text',
      resultado: 'text',
      ate_ms: 'bigint',
    },
    sums: { consultas: 'bigint', duracao_ms: 'bigint', custo: 'numeric' },
  },
} as const;

export type DayTable = keyof typeof dayTables;

/**
 * Adds rows to the daily totals. Rows are locked in key order, so that concurrent writers do not deadlock.
 */
export const addFigures = async (db: Db, table: DayTable, rows: readonly object[]): Promise<void> => {
  if (rows.length === 0) return;
  const { of, sums } = dayTables[table];
  const key = Object.keys(of).join(', ');
  const columns = Object.entries({ ...of, ...sums });
  const names = columns.map(([name]) => name).join(', ');
  const added = Object.keys(sums).map(
    (name) => `${name} = coalesce(t.${name} + excluded.${name}, excluded.${name}, t.${name})`,
  );
  await db.query(
    `INSERT INTO ${table} AS t (${names})
     SELECT ${names} FROM json_to_recordset($1) AS n (${columns.map((column) => column.join(' ')).join(', ')}) ORDER BY ${key}
     ON CONFLICT (${key}) DO UPDATE SET ${added.join(', ')}`,
    [JSON.stringify(rows)],
  );
};
