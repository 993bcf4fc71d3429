// The archive keeps every version of an order, and a correction may change any column. A reader that filters the rows
// would therefore find an outdated version without seeing the newer one. A table property lists those versions, so
// that readers need no query. It is valid for one snapshot: with any other, they must compare the versions themselves.

import {
  currentSnapshot,
  inGroups,
  type RewriteDeps,
  type ScanPlan,
  scanSql,
  setProperties,
  type Table,
} from '../../lake/lake.ts';
import { loadHttpfs } from '../../platform/duckdb/httpfs.ts';
import { allRows } from '../../platform/duckdb/session.ts';
import { isCurrentSql, updateTimeSql } from './current-version.ts';
import { archivedOrdersTable } from './schema.ts';

/** The snapshot's id, then the key of each outdated version, separated by spaces. */
const outdatedProperty = 'lastro.superseded-versions';

/** Every reader of the table loads the property, so a longer list is not stored. */
const maxListed = 5_000;

const filesAtOnce = 256;

/** SQL for the key of an archived row's version. It reveals no id. */
export const versionKeySql = 'left(md5(ordem_id || hash_versao), 16)';

/** The columns by which an order's versions are compared, as SQL over the archive's columns. */
export const versionColumnsSql = `ordem_id, data_criacao, cliente_requisitante_id, arquivado_em, hash_versao,
  ${updateTimeSql} AS atualizada_em`;

/** A query for the keys of the outdated versions in a FROM item that has those columns. A repeated row counts once. */
export const outdatedKeysSql = (versions: string): string =>
  `SELECT ${versionKeySql} AS key FROM (SELECT DISTINCT * FROM ${versions}) QUALIFY NOT (${isCurrentSql})`;

/** Returns the keys of the archive's outdated versions, or null if they are not listed for its current snapshot. */
export const listedOutdated = ({ metadata }: Table): string[] | null => {
  const current = currentSnapshot(metadata)?.['snapshot-id'];
  if (current === undefined) return [];

  const [snapshotId, ...keys] = metadata.properties[outdatedProperty]?.split(' ') ?? [];
  return snapshotId === current ? keys : null;
};

type Scan = {
  readonly table: string;
  readonly columns: string;
  readonly where: string;
  readonly signal: AbortSignal;
};

/** Inserts rows of the planned files into a DuckDB table. The files need not fit in the cache together. */
const insertRows = async (
  deps: RewriteDeps,
  plan: ScanPlan,
  { table, columns, where, signal }: Scan,
): Promise<void> => {
  const { connection } = deps.session;

  for (const files of inGroups(deps, plan.files, filesAtOnce)) {
    signal.throwIfAborted();
    const ranges = await deps.files.tryRanges(files, { connection, signal });
    using held = ranges ?? (await deps.files.holdScan(files));
    if (ranges?.http) await loadHttpfs(connection, ranges.http);

    await connection.run(
      `INSERT INTO ${table} SELECT ${columns} FROM ${scanSql({ ...plan, files }, held.localPath)} WHERE ${where}`,
    );
  }
};

/** Plans the files that may hold any version of some orders. */
export type PlanOrders = (orderIds: readonly string[]) => Promise<ScanPlan>;

/** Creates the DuckDB table `archived_versions`, with every archived version of the orders that `idsSql` selects. */
export const stageVersions = async (
  deps: RewriteDeps,
  { idsSql, planOrders, signal }: { idsSql: string; planOrders: PlanOrders; signal: AbortSignal },
): Promise<void> => {
  const { connection } = deps.session;
  await connection.run(`CREATE OR REPLACE TEMP TABLE compared_orders AS ${idsSql}`);
  await connection.run(
    `CREATE OR REPLACE TEMP TABLE archived_versions (ordem_id VARCHAR, data_criacao TIMESTAMPTZ,
       cliente_requisitante_id VARCHAR, arquivado_em TIMESTAMPTZ, hash_versao VARCHAR, atualizada_em TIMESTAMPTZ)`,
  );

  const orderIds = (await connection.runAndReadAll('FROM compared_orders')).getRows().flat().map(String);
  if (orderIds.length > 0) {
    const where = 'ordem_id IN (FROM compared_orders)';
    await insertRows(deps, await planOrders(orderIds), {
      table: 'archived_versions',
      columns: versionColumnsSql,
      where,
      signal,
    });
  }
};

/**
 * Does the same for the orders that meet `where` and have several versions in the planned files. It finds them by their
 * ids first, because the update time is inside the largest column.
 */
export const stageRepeatedVersions = async (
  deps: RewriteDeps,
  plan: ScanPlan,
  { where, planOrders, signal }: { where: string; planOrders: PlanOrders; signal: AbortSignal },
): Promise<void> => {
  const { connection } = deps.session;
  await connection.run('CREATE OR REPLACE TEMP TABLE archived_ids (ordem_id VARCHAR)');
  await insertRows(deps, plan, { table: 'archived_ids', columns: 'ordem_id', where, signal });

  const idsSql = 'SELECT ordem_id FROM archived_ids GROUP BY ordem_id HAVING count(*) > 1';
  await stageVersions(deps, { idsSql, planOrders, signal });
  await connection.run('DROP TABLE archived_ids');
};

/** Lists the outdated versions in the table's property. `plan` has all files of the table. Safe to interrupt. */
export const recordOutdated = async (
  deps: RewriteDeps,
  { archive, plan, planOrders }: { archive: Table; plan: ScanPlan; planOrders: PlanOrders },
  signal = new AbortController().signal,
): Promise<void> => {
  if (listedOutdated(archive)) return;

  const { connection } = deps.session;
  await stageRepeatedVersions(deps, plan, { where: 'true', planOrders, signal });
  const outdated = await allRows(
    connection,
    `${outdatedKeysSql('archived_versions')} LIMIT ${maxListed + 1}`,
  );
  await connection.run('DROP TABLE archived_versions');
  if (outdated.length > maxListed) return;

  const listed = [plan.snapshotId, ...outdated.map(({ key }) => key)].join(' ');
  await setProperties(deps.lake, archivedOrdersTable, { [outdatedProperty]: listed });
};
