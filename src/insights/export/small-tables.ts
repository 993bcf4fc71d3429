import { hash } from 'node:crypto';
import { archivedOrdersTable, currentArchivedOrders } from '../../archive/archive.ts';
import {
  commit,
  createTable,
  currentSchema,
  currentSnapshot,
  declareViews,
  findTable,
  parseTableName,
  parseValue,
  stagedColumns,
  stageJson,
  type Table,
  writeDataFiles,
} from '../../lake/lake.ts';
import { deskViews } from '../views.ts';
import type { ExportDeps, ExportLease } from './orders.ts';
import { type LakeTableName, lakeTables } from './tables.ts';

const dimensions = ['areas', 'meios_assinatura', 'plataformas', 'status_envelope'] as const;

/** The key, in an Iceberg snapshot's summary, of the hash of a dimension table's rows. */
const contentKey = 'lastro.content';

/**
 * Rewrites each dimension table whose content has changed. Earlier states stay readable in older snapshots.
 */
export const exportDimensions = async (deps: ExportDeps, { fence }: ExportLease): Promise<void> => {
  const { lake, pool } = deps;
  for (const dimension of dimensions) {
    const { rows } = await pool.query<{ row: string }>(
      `SELECT to_json(d)::text AS row FROM ${dimension} d ORDER BY 1`,
    );
    const lines = rows.map(({ row }) => row);
    const content = hash('sha256', lines.join('\n'));
    const name = `gold.${dimension}` as const;
    const table = await openTable(deps, name);
    if (currentSnapshot(table.metadata)?.summary[contentKey] === content) continue;
    const add = await writeLines(deps, table, lines);
    await commit({ lake, pool }, { fence }, [
      { table, replace: 'all', with: add, summary: { [contentKey]: content } },
    ]);
  }
};

/** Upserts the definitions of the desk's lake views, so that they match this release. */
export const exportViews = async ({ lake, pool }: Pick<ExportDeps, 'lake' | 'pool'>): Promise<void> => {
  const hasArchive = (await lake.catalog.load(parseTableName(archivedOrdersTable))) !== null;
  await declareViews(pool, hasArchive ? [...deskViews, currentArchivedOrders] : deskViews);
};

/** Maximum days of partner calls exported per commit. */
const maxDays = 31;

/** Rewrites the daily partitions whose partner call counts have changed since the last export. */
export const exportPartnerCalls = async (deps: ExportDeps, { fence }: ExportLease): Promise<void> => {
  const { lake, pool } = deps;
  const { rows } = await pool.query<{ dia: string; row: string }>(
    `SELECT dia::text, json_build_object('dia', dia, 'parceiro', parceiro, 'fluxo', fluxo, 'area_id', nullif(area_id, ''),
       'resultado', resultado, 'ate_ms', ate_ms, 'consultas', consultas, 'duracao_ms', duracao_ms, 'custo', custo)::text AS row
     FROM consultas_parceiros
     WHERE dia IN (SELECT DISTINCT dia FROM consultas_parceiros WHERE consultas <> exportadas ORDER BY dia LIMIT ${maxDays})`,
  );
  const name = 'gold.consultas_parceiros';
  // Create the table even if there is nothing to export yet, because a view depends on it.
  const table = await openTable(deps, name);
  if (rows.length === 0) return;
  const lines = rows.map(({ row }) => row);
  const add = await writeLines(deps, table, lines);
  const partitions = [...new Set(rows.map(({ dia }) => dia))].map((dia) => [parseValue('date', dia)]);
  await commit(
    { lake, pool },
    { fence },
    [{ table, replacePartitions: partitions, with: add }],
    async (tx) => {
      // Mark as exported only the partner call counts that this export read; calls counted since then remain
      // pending.
      await tx.query(
        `UPDATE consultas_parceiros c SET exportadas = n.consultas
       FROM json_to_recordset($1) AS n (dia date, parceiro text, fluxo text, area_id text, resultado text, ate_ms bigint, consultas bigint)
       WHERE (c.dia, c.parceiro, c.fluxo, c.area_id, c.resultado, c.ate_ms)
         = (n.dia, n.parceiro, n.fluxo, coalesce(n.area_id, ''), n.resultado, n.ate_ms) AND c.exportadas <> n.consultas`,
        [`[${lines.join(',')}]`],
      );
    },
  );
};

/** Loads a lake table, creating it if necessary. */
const openTable = async ({ lake }: ExportDeps, name: LakeTableName): Promise<Table> =>
  (await findTable(lake, name)) ?? createTable(lake, name, lakeTables[name]);

const writeLines = async (deps: ExportDeps, table: Table, lines: readonly string[]) => {
  await stageJson(deps.session, {
    table: 'linhas',
    columns: stagedColumns(currentSchema(table.metadata)),
    lines,
  });
  return writeDataFiles(deps, table, 'linhas');
};
