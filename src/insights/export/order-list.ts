// gold.ordens: the desk's orders, with the columns and words of the portal's list.

import type { Pool } from 'pg';
import {
  createTable,
  currentSnapshot,
  findTable,
  isOrderList,
  openUpsert,
  orderListTable,
  type RewriteDeps,
  scan,
  stageJson,
  type Table,
} from '../../lake/lake.ts';
import { readOrderRows } from '../../orders/orders.ts';
import { assertFence, type Fence } from '../../platform/ledger/leases.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { maskText } from '../../shared/mask.ts';
import { queueAll } from './queue.ts';
import { lakeTables } from './tables.ts';

type Deps = RewriteDeps & { readonly pool: Pool };

/**
 * Returns the table, or null if the installation has not opened it or a user's table has its name. It is created
 * once there is an order, and every order is then exported again.
 */
export const openOrderList = async ({ lake, pool }: Deps, fence: Fence): Promise<Table | null> => {
  const table = await findTable(lake, orderListTable);
  if (table && isOrderList(table.metadata.properties)) return table;
  if (table) {
    // The name stays the user's, also while a script drops and reloads their table.
    await pool.query('DELETE FROM orders_table');
    return null;
  }

  return transaction(pool, async (tx) => {
    const wanted = await tx.query('SELECT FROM orders_table WHERE EXISTS (SELECT FROM envelopes) FOR UPDATE');
    if (wanted.rowCount === 0) return null;

    await assertFence(tx, fence);
    await queueAll(tx);
    return createTable(lake, orderListTable, lakeTables[orderListTable], { tx });
  });
};

const fields = [
  'ordem_id',
  'empresa',
  'cliente_requisitante_id',
  'contrato_id',
  'ato',
  'valor_centavos',
  'situacao',
  'assinaturas',
  'falta_assinar',
  'motivo',
  'dia_assinatura',
] as const;

const idsPerStatement = 1_000;

/** Reads the orders as reports do, into the DuckDB table `listadas`. One that changes meanwhile is queued again. */
const stageListed = async (
  { pool, session }: Deps,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<void> => {
  const lines: string[] = [];
  for (let at = 0; at < ids.length; at += idsPerStatement) {
    const predicate = [
      { column: 'ordem_id', op: 'in', values: ids.slice(at, at + idsPerStatement) },
    ] as const;
    const rows = readOrderRows({ db: pool, store: null }, { predicate, clients: [] }, { fields, signal });

    // A sole trader's company name often ends in their CPF.
    for await (const row of rows)
      lines.push(JSON.stringify({ ...row, empresa: row.empresa && maskText(row.empresa) }));
  }

  const columns = Object.fromEntries(fields.map((name) => [name, 'VARCHAR']));
  await stageJson(session, { table: 'listadas', columns, lines });
};

// An order that left the desk keeps only what the daily totals count.
const listSql = (lakeRows: string): string => `
  CREATE OR REPLACE TABLE lista_nova AS
  SELECT CASE g.tipo_requisitante WHEN 'pessoa_fisica' THEN 'Pessoa física' ELSE l.empresa END AS empresa,
    l.cliente_requisitante_id AS documento, l.contrato_id, l.ato,
    (l.valor_centavos::DECIMAL(20, 0) * 0.01)::DECIMAL(18, 2) AS valor, coalesce(l.situacao, 'Excluída') AS situacao,
    l.assinaturas, l.falta_assinar, l.motivo, g.area_id, g.data_criacao,
    strptime(l.dia_assinatura, '%d/%m/%Y')::DATE AS dia_assinatura, g.envelope_id AS ordem_id, g.coro_completo AS com_quorum
  FROM ${lakeRows} g LEFT JOIN listadas l ON l.ordem_id = g.envelope_id`;

type Batch = {
  readonly ids: readonly string[];
  /** gold.envelopes before the batch, and a relation with its new rows for these orders. */
  readonly envelopes: Table;
  readonly rows: string;
};

/** Writes the rows of changed orders, and returns the change to commit with that of gold.envelopes. */
export const writeOrderList = async (
  deps: Deps,
  table: Table,
  { ids, envelopes, rows }: Batch,
  signal: AbortSignal,
) => {
  await stageListed(deps, ids, signal);

  // Orders that left the desk before this table existed are never queued, so its first commit takes them along.
  using earlier = currentSnapshot(table.metadata) ? null : await scan(deps, envelopes);
  const withEarlier =
    earlier &&
    `(FROM ${rows} UNION ALL BY NAME
      FROM ${earlier.relation} g ANTI JOIN ${rows} USING (envelope_id) WHERE g.requisitante_id IS NULL)`;
  await deps.session.connection.run(listSql(withEarlier ?? rows));

  await using upsert = await openUpsert(deps, table, { key: ['ordem_id'], keys: 'lista_nova', columns: [] });
  return await upsert.write({
    add: 'lista_nova',
    erase: '(FROM lista_nova WHERE documento IS NULL)',
    mergeSmallFiles: true,
  });
};
