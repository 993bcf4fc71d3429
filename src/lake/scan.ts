import { confineToMachine, loadHttpfs } from '../platform/duckdb/httpfs.ts';
import type { DuckSession } from '../platform/duckdb/session.ts';
import type { FileCache, StatementFiles } from './file-cache.ts';
import {
  planFiles,
  type ScanFile,
  type ScanOptions,
  type ScanPlan,
  type ScanSqlOptions,
  scanSql,
} from './iceberg/scan/scan.ts';
import type { Lake, Table } from './iceberg/table.ts';

export type ScanDeps = { readonly lake: Lake; readonly files: FileCache };

/** A table's rows for DuckDB. The files stay pinned locally until the scan is disposed of. */
export type Scan = Disposable & {
  /** SQL that can follow FROM. Row deletes are applied. */
  readonly relation: string;
  readonly plan: ScanPlan;
};

/** Downloads a table's files for reading. `options.filter` only skips files: repeat the condition in your SQL. */
export const scan = async (deps: ScanDeps, table: Table, options: ScanOptions = {}): Promise<Scan> =>
  scanPlan(deps, await planFiles(deps.lake, table, options));

/** Opens the files of a plan for reading. Narrow `plan.files` to read a table in pieces. */
export const scanPlan = async (
  { files }: Pick<ScanDeps, 'files'>,
  plan: ScanPlan,
  options: ScanSqlOptions = {},
): Promise<Scan> => {
  const held = await files.holdScan(plan.files);
  return { plan, relation: scanSql(plan, held.localPath, options), [Symbol.dispose]: held.release };
};

export type SessionDeps = ScanDeps & {
  readonly session: DuckSession;
  readonly signal?: AbortSignal | undefined;
};

const withHttpfs = new WeakSet<DuckSession['connection']>();

/** Opens files for statements of a job's session, by ranges if possible. Pass their errors to `readFailure`. */
export const readInSession = async (
  { files, session: { connection }, signal }: SessionDeps,
  scanned: readonly ScanFile[],
): Promise<StatementFiles> => {
  using onFailure = new DisposableStack();
  const opened = onFailure.use(await files.read(scanned, { connection, signal }));

  if (opened.http && !withHttpfs.has(connection)) {
    await loadHttpfs(connection, opened.http);
    await confineToMachine(connection, opened.http);
    withHttpfs.add(connection);
  }
  onFailure.move();
  return opened;
};

/** Like `scan`, but through `readInSession`, so the table may be larger than the cache. */
export const scanRanges = async (
  deps: SessionDeps,
  table: Table,
  options: ScanOptions = {},
): Promise<Scan> => {
  const plan = await planFiles(deps.lake, table, options);
  const opened = await readInSession(deps, plan.files);
  return { plan, relation: scanSql(plan, opened.localPath), [Symbol.dispose]: opened.release };
};
