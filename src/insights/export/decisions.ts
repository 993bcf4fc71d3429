import {
  changeSchema,
  commit,
  createTable,
  currentSchema,
  findTable,
  openUpsert,
  stagedColumns,
  stageJson,
  type Table,
} from '../../lake/lake.ts';
import { assertFence } from '../../platform/ledger/leases.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { batchSize, type ExportDeps, type ExportLease } from './orders.ts';
import { lakeTables } from './tables.ts';

const name = 'gold.decisoes_credito';

// One statement reads the export queue and the credit decisions from the same snapshot. A deleted decision
// comes back with a null `area_id`.
const changedSql = `
  SELECT f.sequencias, json_build_object('decisao_id', f.decisao_id, 'proposta_id', proposta_id, 'area_id', area_id,
    'modelo', modelo, 'versao', versao, 'data_decisao', data_decisao, 'pontuacao', pontuacao, 'probabilidade', probabilidade,
    'decisao', decisao, 'explorada', explorada, 'propensao', propensao, 'valor_solicitado', valor_solicitado / 100.0,
    'variaveis', variaveis::text, 'encaminhada', encaminhada,
    'revisao', CASE WHEN r.pedida_em IS NOT NULL THEN coalesce(r.resultado, 'aberta') END,
    'decisao_final', CASE WHEN encaminhada AND r.resultado IS NULL THEN 'pendente'
      WHEN (decisao = 'aprovada') <> (r.resultado IS NOT DISTINCT FROM 'revista') THEN 'aprovada' ELSE 'recusada' END)::text AS linha, f.decisao_id
  FROM (SELECT decisao_id, array_agg(sequencia) AS sequencias
        FROM (SELECT * FROM decisoes_a_exportar ORDER BY sequencia LIMIT $1) fila GROUP BY decisao_id) f
  LEFT JOIN decisoes_credito d USING (decisao_id) LEFT JOIN revisoes_decisao r USING (decisao_id)`;

/**
 * Creates the lake table if there are credit decisions to export, or adds the columns that it lacks. In
 * either case, queues every decision for export.
 */
const openTable = async ({ pool, lake }: ExportDeps, { fence }: ExportLease): Promise<Table | null> => {
  const found = await findTable(lake, name);
  const present = new Set(found ? currentSchema(found.metadata).fields.map((field) => field.name) : []);
  const added = lakeTables[name].columns
    .filter((column) => !present.has(column.name))
    .map((add) => ({ add }));
  if (found && added.length === 0) return found;
  return transaction(pool, async (tx) => {
    await assertFence(tx, fence);
    // Clear the export queue only for a new table. An existing table still needs the queued deletions.
    if (!found) await tx.query('DELETE FROM decisoes_a_exportar');
    const { rowCount } = await tx.query(
      'INSERT INTO decisoes_a_exportar (decisao_id) SELECT decisao_id FROM decisoes_credito ORDER BY decisao_id',
    );
    if (found) return changeSchema(lake, name, added, { tx });
    return rowCount ? createTable(lake, name, lakeTables[name], { tx }) : null;
  });
};

/**
 * Exports changed credit decisions to the lake, and removes deleted ones. Returns the number of queued
 * changes processed.
 * @throws TableConflictError if another writer rewrote the same files; the next export retries
 */
export const exportDecisions = async (deps: ExportDeps, lease: ExportLease): Promise<number> => {
  const { pool, lake, session } = deps;
  const table = await openTable(deps, lease);
  const { rows } = await pool.query<{ sequencias: string[]; decisao_id: string; linha: string }>(changedSql, [
    batchSize,
  ]);
  if (!table || rows.length === 0) return 0;
  const lines = rows.map(({ linha }) => linha);
  await stageJson(session, {
    table: 'decisoes',
    columns: stagedColumns(currentSchema(table.metadata)),
    lines,
  });
  lease.signal.throwIfAborted();
  await using upsert = await openUpsert(deps, table, { key: ['decisao_id'], keys: 'decisoes', columns: [] });
  const change = await upsert.write({
    add: '(FROM decisoes WHERE area_id IS NOT NULL)',
    erase: '(FROM decisoes WHERE area_id IS NULL)',
    mergeSmallFiles: true,
  });
  const sequences = rows.flatMap(({ sequencias }) => sequencias);
  await commit({ lake, pool }, { fence: lease.fence }, [{ ...change, forgetBounds: true }], async (tx) => {
    await tx.query('DELETE FROM decisoes_a_exportar WHERE sequencia = ANY ($1)', [sequences]);
  });
  return sequences.length;
};
