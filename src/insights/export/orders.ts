import type { Pool } from 'pg';
import {
  changeSchema,
  commit,
  createTable,
  currentSchema,
  fileColumn,
  findTable,
  openUpsert,
  type RewriteDeps,
  rowColumn,
  stageJson,
  type Table,
  type Upsert,
} from '../../lake/lake.ts';
import { allRows } from '../../platform/duckdb/session.ts';
import { assertFence, type Fence } from '../../platform/ledger/leases.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { addFigures } from '../figures/day-tables.ts';
import { stepSql } from '../figures/steps.ts';
import { dayOf } from '../views.ts';
import { openOrderList, writeOrderList } from './order-list.ts';
import { queueAll } from './queue.ts';
import { lakeTables } from './tables.ts';

export type ExportDeps = RewriteDeps & {
  readonly pool: Pool;
  /** Named points that crash tests stop at. */
  readonly reached?: (point: string) => void | Promise<void>;
};

/** The lease under which an export commits. */
export type ExportLease = { readonly fence: Fence; readonly signal: AbortSignal };

const ordersTable = 'gold.envelopes';
const stagesTable = 'gold.etapas_envelope';

/** Max queued changes exported per lake commit. */
export const batchSize = 50_000;

// One statement reads the export queue and the orders from the same snapshot, so each queued change is seen
// with its effect. A deleted order comes back with a null `area_id`. Each stage of an order (processing, or
// waiting for a review or a partner) lasts until the next stage or the order's end.
const changedSql = `
  SELECT f.sequencias, f.envelope_id, json_build_object(
    'envelope_id', f.envelope_id, 'area_id', e.area_id, 'data_criacao', e.data_criacao,
    'status_envelope', e.first_status, 'plataforma_id', e.plataforma_id,
    'meio_assinatura_id', e.meio_assinatura_id, 'requisitante_id', e.requisitante_id,
    'tipo_requisitante', e.tipo_requisitante, 'numero_participantes', e.numero_participantes,
    'coro_completo', e.first_quorum, 'motivo_falha', e.first_failure,
    'situacao_assinatura', e.situacao_assinatura, 'estado', e.state, 'contradita_em', e.contradicted_at,
    'causa_encerramento', e.end_cause, 'etapas', t.etapas)::text AS ordem
  FROM (SELECT envelope_id, array_agg(sequencia) AS sequencias
        FROM (SELECT * FROM envelopes_a_exportar ORDER BY sequencia LIMIT $1) fila GROUP BY envelope_id) f
  LEFT JOIN LATERAL (SELECT * FROM order_states WHERE envelope_id = f.envelope_id OFFSET 0) e ON true
  LEFT JOIN LATERAL (
    SELECT json_agg(json_build_object('ordem', ordem, 'etapa', etapa, 'parceiro', parceiro, 'inicio', inicio, 'fim', fim)) AS etapas
    FROM (SELECT row_number() OVER passo AS ordem, data_evento AS inicio, lead(data_evento) OVER passo AS fim,
            detalhe->>'partner' AS parceiro,
            CASE WHEN tipo_evento = 'order_created' THEN 'processamento'
                 WHEN tipo_evento = 'waiting' AND detalhe->>'reason' = 'needs_review' THEN 'espera_revisao'
                 WHEN tipo_evento = 'waiting' THEN 'espera_parceiro' END AS etapa
          FROM eventos_envelope
          WHERE envelope_id = e.envelope_id
            AND tipo_evento IN ('order_created', 'waiting', 'decided', 'cancelled', 'abandoned')
          WINDOW passo AS (ORDER BY sequencia)) passos
    WHERE etapa IS NOT NULL
  ) t ON true`;

type ChangedRow = { sequencias: string[]; envelope_id: string; ordem: string };

const stagedColumns = {
  envelope_id: 'VARCHAR',
  area_id: 'VARCHAR',
  data_criacao: 'TIMESTAMPTZ',
  status_envelope: 'VARCHAR',
  plataforma_id: 'VARCHAR',
  meio_assinatura_id: 'VARCHAR',
  requisitante_id: 'VARCHAR',
  tipo_requisitante: 'VARCHAR',
  numero_participantes: 'INTEGER',
  coro_completo: 'BOOLEAN',
  motivo_falha: 'VARCHAR',
  situacao_assinatura: 'VARCHAR',
  estado: 'VARCHAR',
  contradita_em: 'TIMESTAMPTZ',
  causa_encerramento: 'VARCHAR',
  etapas: 'STRUCT(ordem INTEGER, etapa VARCHAR, parceiro VARCHAR, inicio TIMESTAMPTZ, fim TIMESTAMPTZ)[]',
};

/**
 * Exports up to 50,000 queued order changes to the lake, and returns their count. The lake tables, daily
 * totals and queue change in one transaction, so it is safe to kill and repeat.
 * @throws TableConflictError if another writer rewrote the same files; the next export retries
 */
export const exportOrders = async (deps: ExportDeps, lease: ExportLease): Promise<number> => {
  const { pool, session } = deps;
  const tables = await openTables(deps, lease.fence);
  const list = await openOrderList(deps, lease.fence);
  const { rows } = await pool.query<ChangedRow>(changedSql, [batchSize]);
  if (rows.length === 0) return 0;
  const lines = rows.map(({ ordem }) => ordem);
  await stageJson(session, { table: 'mudadas', columns: stagedColumns, lines });
  await deps.reached?.('staged');
  lease.signal.throwIfAborted();
  const changed = { key: ['envelope_id'], keys: 'mudadas' };
  await using orders = await openUpsert(deps, tables.orders, changed);
  await using stages = await openUpsert(deps, tables.stages, changed);
  const [oldOrders, oldStages] = [oldRows(orders), oldRows(stages)];
  await session.connection.run(newOrdersSql(oldOrders));
  await session.connection.run(newStagesSql(oldStages));
  // The old rows of orders deleted from PostgreSQL must leave no trace, either in data files or in the column
  // bounds that Iceberg manifests keep for old files.
  const erase = '(FROM mudadas WHERE area_id IS NULL)';
  const batch = {
    ids: rows.map(({ envelope_id }) => envelope_id),
    envelopes: tables.orders,
    rows: 'ordens_novas',
  };
  const changes = [
    await orders.write({ add: 'ordens_novas', erase, mergeSmallFiles: true }),
    await stages.write({ add: 'etapas_novas', mergeSmallFiles: true }),
    ...(list ? [await writeOrderList(deps, list, batch, lease.signal)] : []),
  ].map((change) => ({ ...change, forgetBounds: true }));
  const figures = {
    orders: await allRows(session.connection, orderFiguresSql(oldOrders)),
    stages: await allRows(session.connection, stageFiguresSql(oldOrders, oldStages)),
  };
  await deps.reached?.('written');
  const sequences = rows.flatMap(({ sequencias }) => sequencias);
  await commit(deps, { fence: lease.fence }, changes, async (tx) => {
    await addFigures(tx, 'ordens_por_dia', figures.orders);
    await addFigures(tx, 'etapas_por_dia', figures.stages);
    await tx.query('DELETE FROM envelopes_a_exportar WHERE sequencia = ANY ($1)', [sequences]);
    await deps.reached?.('committing');
  });
  await deps.reached?.('committed');
  return sequences.length;
};

/**
 * Creates the lake tables of orders and their stages if they are missing, and adds the columns of newer
 * releases. After either change, every order is exported again.
 */
const openTables = async (
  { lake, pool }: ExportDeps,
  fence: Fence,
): Promise<{ orders: Table; stages: Table }> => {
  const find = async (db?: Tx) => ({
    orders: await findTable(lake, ordersTable, db),
    stages: await findTable(lake, stagesTable, db),
  });
  const { orders, stages } = await find();
  const added = lakeTables[ordersTable].columns
    .filter(
      ({ name }) => orders && !currentSchema(orders.metadata).fields.some((field) => field.name === name),
    )
    .map((add) => ({ add }));
  if (orders && stages && added.length === 0) return { orders, stages };
  return transaction(pool, async (tx) => {
    await assertFence(tx, fence);
    await queueAll(tx);
    if (!orders) await tx.query('DELETE FROM ordens_por_dia');
    // An order's total duration is computed from both the orders table and the stages table, so it is
    // recounted if either is new.
    if (!orders) await tx.query("DELETE FROM etapas_por_dia WHERE etapa = 'total'");
    if (!stages) await tx.query('DELETE FROM etapas_por_dia');
    return {
      orders:
        added.length > 0
          ? await changeSchema(lake, ordersTable, added, { tx })
          : (orders ?? (await createTable(lake, ordersTable, lakeTables[ordersTable], { tx }))),
      stages: stages ?? (await createTable(lake, stagesTable, lakeTables[stagesTable], { tx })),
    };
  });
};

const oldRows = ({ matched }: Upsert): string =>
  `(SELECT * EXCLUDE (${fileColumn}, ${rowColumn}) FROM ${matched})`;

// An order deleted from the desk stays in the lake for the statistics, but without its requester.
const newOrdersSql = (old: string): string => `
  CREATE OR REPLACE TABLE ordens_novas AS
  SELECT * EXCLUDE (etapas) FROM mudadas WHERE area_id IS NOT NULL
  UNION ALL BY NAME
  SELECT * REPLACE (CAST(NULL AS VARCHAR) AS requisitante_id) FROM ${old}
  WHERE envelope_id IN (SELECT envelope_id FROM mudadas WHERE area_id IS NULL)`;

const newStagesSql = (old: string): string => `
  CREATE OR REPLACE TABLE etapas_novas AS
  SELECT envelope_id, area_id, e.*, epoch_ms(e.fim) - epoch_ms(e.inicio) AS duracao_ms
  FROM (SELECT envelope_id, area_id, unnest(etapas) AS e FROM mudadas WHERE area_id IS NOT NULL)
  UNION ALL BY NAME
  SELECT * FROM ${old} WHERE envelope_id IN (SELECT envelope_id FROM mudadas WHERE area_id IS NULL)`;

/** SQL for the change in the daily totals: the new rows' contribution minus that of the old rows. */
const orderFiguresSql = (old: string): string => `
  SELECT ${dayOf('data_criacao')} AS dia, area_id, plataforma_id, meio_assinatura_id, status_envelope,
    coalesce(motivo_falha, '') AS motivo_falha, sum(n) AS ordens,
    coalesce(sum(n) FILTER (coro_completo), 0) AS com_coro, coalesce(sum(n) FILTER (NOT coro_completo), 0) AS sem_coro,
    coalesce(sum(n) FILTER (estado = 'on_hold'), 0) AS suspensas
  FROM (SELECT *, 1 AS n FROM ordens_novas UNION ALL BY NAME SELECT *, -1 AS n FROM ${old})
  GROUP BY ALL HAVING sum(n) <> 0 OR sum(n) FILTER (coro_completo) <> 0 OR sum(n) FILTER (NOT coro_completo) <> 0
    OR suspensas <> 0`;

const stageFiguresSql = (oldOrders: string, oldStages: string): string => `
  SELECT dia, area_id, etapa, parceiro, ${stepSql('ms')} AS ate_ms, sum(n) AS etapas, sum(n * ms) AS duracao_ms
  FROM (SELECT *, 1 AS n FROM (${endedStages('ordens_novas', 'etapas_novas')})
        UNION ALL BY NAME SELECT *, -1 AS n FROM (${endedStages(oldOrders, oldStages)}))
  GROUP BY ALL HAVING sum(n) <> 0 OR sum(n * ms) <> 0`;

const endedStages = (orders: string, stages: string): string => `
  SELECT ${dayOf('inicio')} AS dia, area_id, etapa, coalesce(parceiro, '') AS parceiro, duracao_ms AS ms
  FROM ${stages} WHERE fim IS NOT NULL
  UNION ALL BY NAME
  SELECT ${dayOf('min(inicio)')} AS dia, any_value(area_id) AS area_id, 'total' AS etapa, '' AS parceiro, sum(duracao_ms) AS ms
  FROM ${stages} SEMI JOIN (SELECT envelope_id FROM ${orders} WHERE coro_completo IS NOT NULL) USING (envelope_id)
  GROUP BY envelope_id HAVING count(duracao_ms) > 0`;
