import { randomBytes, randomUUID } from 'node:crypto';
import { mapSettled } from '../../platform/concurrency.ts';
import { type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { formatTableName, type TableName, workNamespace } from '../iceberg/catalog.ts';
import type { Cluster } from '../iceberg/cluster.ts';
import { writeMetadata } from '../iceberg/commit.ts';
import { keyOf } from '../iceberg/io.ts';
import type { DataFile, LiveFile } from '../iceberg/manifests/data-file.ts';
import { currentSchema, currentSnapshot, type TableMetadata } from '../iceberg/metadata.ts';
import { newTableMetadata } from '../iceberg/schema/table-definition.ts';
import type { Lake, Table, TableDefinition } from '../iceberg/table.ts';
import { append, loadTable, tableFiles } from '../iceberg/tables.ts';
import { writeDataFiles } from '../parquet/writer.ts';
import type { SqlValue } from '../result-rows.ts';
import { partitionKeysSql, quoteTable } from './trino-sql.ts';

/**
 * Timeout of a cluster job. Older work tables are considered abandoned. Orphan files are retained for longer
 * than this.
 */
export const maxWorkMs = 24 * 3_600_000;

/** Max partitions per INSERT: Athena's limit, and Trino's default for one writer. */
const partitionsPerInsert = 100;

/** A temporary table that the cluster reads and writes. */
export type WorkTable = {
  /** The quoted table name. */
  readonly sql: string;
  readonly load: () => Promise<Table>;
};

/**
 * A work table with the schema, partitioning and data folder of a table of the lake. The files that the cluster writes to it
 * are valid files of that table, which no reader sees until Lastro commits them.
 */
export type Twin = WorkTable & {
  /**
   * Inserts the rows of a SQL relation that has the given `columns`, by default all of the table's columns.
   */
  readonly insert: (relation: string, columns?: readonly string[]) => Promise<void>;
  /**
   * Returns the files that the cluster removed from and added to this work table, as a `replace` change for
   * the real table.
   */
  readonly changes: () => Promise<{ replace: LiveFile[]; with: DataFile[] }>;
};

/**
 * One job's statements and work tables on a cluster. Disposal aborts the statements and removes the tables.
 */
export type Work = AsyncDisposable & {
  readonly query: (sql: string) => ReturnType<Awaited<ReturnType<Cluster['engine']>>['query']>;
  /** Runs a SQL statement and returns all of its rows at once. For small results only. */
  readonly rows: (sql: string) => Promise<Record<string, SqlValue>[]>;
  readonly create: (columns: TableDefinition['columns']) => Promise<WorkTable>;
  /** Creates a work table from the rows of a DuckDB relation. */
  readonly upload: (
    session: DuckSession,
    relation: string,
    columns: TableDefinition['columns'],
  ) => Promise<WorkTable>;
  /**
   * Creates a twin: a temporary table with the same schema, partitioning and data folder as `table`. If
   * `content` is `rows`, it starts with the rows of `table`'s current snapshot. No data is copied.
   */
  readonly twin: (table: Table, content: 'rows' | 'empty') => Promise<Twin>;
};

/** `signal` ends the running statement, for instance when the job's lease is lost. */
export const openWork = (lake: Lake, cluster: Cluster, signal?: AbortSignal): Work => {
  const workLake: Lake = {
    store: lake.store,
    warehouse: lake.warehouse,
    clock: lake.clock,
    catalog: cluster.catalog,
  };
  const closed = new AbortController();
  const stop = AbortSignal.any([closed.signal, AbortSignal.timeout(maxWorkMs), ...(signal ? [signal] : [])]);
  const created: TableName[] = [];

  const query: Work['query'] = async function* (sql) {
    yield* (await cluster.engine()).query(sql, { signal: stop });
  };
  const rows: Work['rows'] = async (sql) =>
    (await Array.fromAsync(query(sql))).flatMap(({ columns, rows: found }) =>
      found.map((row) => Object.fromEntries(columns.map(({ name }, at) => [name, row[at] ?? null]))),
    );
  const register = async (metadataAt: (location: string) => TableMetadata): Promise<WorkTable> => {
    const name = newName(lake);
    created.push(name);
    const to = await writeMetadata(lake.store, 0, metadataAt(folderOf(lake, name)));
    await cluster.catalog.swap(name, { from: null, to });
    return { sql: quoteTable(formatTableName(name)), load: () => loadTable(workLake, formatTableName(name)) };
  };
  const create: Work['create'] = (columns) =>
    register((location) => newTableMetadata({ columns }, location, lake.clock()));

  return {
    query,
    rows,
    create,
    upload: async (session, relation, columns) => {
      const work = await create(columns);
      const table = await work.load();
      await append(workLake, formatTableName(table.name), {
        add: await writeDataFiles({ lake, session }, table, relation),
      });
      return work;
    },
    twin: async (table, content) => {
      const twin = await register((location) => twinMetadata(table.metadata, location, content));
      return {
        ...twin,
        insert: (relation, columns) => insert({ rows }, table, twin, relation, columns),
        changes: async () => changesOf(lake, table, content, await twin.load()),
      };
    },
    [Symbol.asyncDispose]: async () => {
      closed.abort(new Error('the job has ended'));
      // Ignore failures: `sweepWorkTables` later removes any work table that is left.
      await Promise.allSettled(created.map((name) => removeWorkTable(lake, cluster.catalog, name)));
    },
  };
};

const newName = ({ clock }: Lake): TableName => ({
  namespace: workNamespace,
  name: `t_${clock().getTime()}_${randomBytes(6).toString('hex')}`,
});

/** A new prefix of the lake's store for a job's temporary files. Maintenance removes what a killed job leaves there. */
export const newWorkPrefix = (lake: Lake): string => `${keyOf(lake.store, folderOf(lake, newName(lake)))}/`;

const folderOf = ({ warehouse }: Lake, { name }: TableName): string =>
  `${warehouse}/${workNamespace}/${name}`;

const twinMetadata = (
  metadata: TableMetadata,
  location: string,
  content: 'rows' | 'empty',
): TableMetadata => {
  const current = content === 'rows' ? currentSnapshot(metadata) : null;
  const { 'parent-snapshot-id': _, ...snapshot } = current ?? {};
  const id = current?.['snapshot-id'];
  return {
    ...metadata,
    ...{ statistics: [], 'partition-statistics': [] },
    'table-uuid': randomUUID(),
    location,
    properties: {
      ...metadata.properties,
      'write.data.path': `${metadata.location}/data`,
      // Disable garbage collection, or DROP TABLE or snapshot expiry on this temporary table would delete the
      // data files that it shares with the real table.
      'gc.enabled': 'false',
    },
    'current-snapshot-id': id ?? null,
    snapshots: current ? [snapshot as typeof current] : [],
    'snapshot-log': [],
    'metadata-log': [],
    refs: id === undefined ? {} : { main: { 'snapshot-id': id, type: 'branch' } },
  };
};

const insert = async (
  { rows }: Pick<Work, 'rows'>,
  table: Table,
  twin: WorkTable,
  relation: string,
  columns: readonly string[] = currentSchema(table.metadata).fields.map(({ name }) => name),
): Promise<void> => {
  const names = columns.map(quoteName);
  const statement = `INSERT INTO ${twin.sql} (${names.join(', ')}) SELECT ${names.map((name) => `s.${name}`).join(', ')} FROM ${relation} s`;
  const keys = partitionKeysSql(table);
  const distinct = `(SELECT DISTINCT ${keys.map((key, at) => `${key} AS p${at}`).join(', ')} FROM ${relation} s)`;
  const partitions =
    keys.length === 0 ? 1 : Number((await rows(`SELECT count(*) AS n FROM ${distinct} d`))[0]?.['n']);
  if (partitions <= partitionsPerInsert) {
    if (partitions > 0) await rows(statement);
    return;
  }
  const numbered = `(SELECT d.*, row_number() OVER (ORDER BY ${keys.map((_, at) => `p${at}`).join(', ')}) AS n FROM ${distinct} d)`;
  const same = keys.map((key, at) => `${key} IS NOT DISTINCT FROM p.p${at}`).join(' AND ');
  for (let from = 0; from < partitions; from += partitionsPerInsert) {
    await rows(
      `${statement} JOIN ${numbered} p ON ${same} WHERE p.n > ${from} AND p.n <= ${from + partitionsPerInsert}`,
    );
  }
};

const changesOf = async (lake: Lake, table: Table, content: 'rows' | 'empty', twin: Table) => {
  const before = content === 'rows' ? await tableFiles(lake, table) : [];
  const after = await tableFiles(lake, twin);
  const [had, has] = [before, after].map((files) => new Set(files.map(({ path }) => path)));
  const added = after.filter(({ path }) => !had?.has(path));
  const folder = `${keyOf(lake.store, table.metadata.location)}/`;
  const stray = added.find(({ path }) => !keyOf(lake.store, path)?.startsWith(folder));
  if (stray) {
    // A file outside the real table's folder would be deleted when the temporary work table is removed.
    throw new ExpectedError(
      `the engine wrote ${stray.path} outside the folder of ${formatTableName(table.name)}: it must honour the table property write.data.path. Nothing was committed`,
      1,
    );
  }
  return {
    replace: before.filter(({ path }) => !has?.has(path)),
    with: added.map(
      ({ sequenceNumber: _a, fileSequenceNumber: _b, snapshotId: _c, ...file }): DataFile => file,
    ),
  };
};

/** Removes a work table's catalog entry and its own folder, which holds no files of a real table. */
const removeWorkTable = async (lake: Lake, catalog: Lake['catalog'], name: TableName): Promise<void> => {
  const entry = await catalog.load(name);
  if (entry) await catalog.swap(name, { from: entry, to: null });
  const keys = await Array.fromAsync(
    lake.store.list(`${keyOf(lake.store, folderOf(lake, name))}/`),
    ({ key }) => key,
  );
  await mapSettled(keys, 16, (key) => lake.store.remove(key));
};

/** Removes the work tables that killed jobs have left. Returns their number. */
export const sweepWorkTables = async (lake: Lake): Promise<number> => {
  const catalog = lake.cluster?.catalog ?? lake.catalog;
  const prefix = `${keyOf(lake.store, `${lake.warehouse}/${workNamespace}`)}/`;
  const names = new Set((await catalog.list(workNamespace)).map(({ name }) => name));
  for await (const { key } of lake.store.list(prefix))
    names.add(key.slice(prefix.length).split('/')[0] ?? '');
  const old = [...names].filter(
    (name) => Number(/^t_(\d+)_/.exec(name)?.[1]) < lake.clock().getTime() - maxWorkMs,
  );
  for (const name of old) await removeWorkTable(lake, catalog, { namespace: workNamespace, name });
  return old.length;
};
