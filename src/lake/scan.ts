import { confineToMachine, type HttpAccess, loadHttpfs } from '../platform/duckdb/httpfs.ts';
import type { DuckSession } from '../platform/duckdb/session.ts';
import { readFailure } from './cache/range-server.ts';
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

/** A table's rows for DuckDB. The files stay available until the scan is disposed of. */
export type Scan = Disposable & {
  /** SQL that can follow FROM. Row deletes are applied. */
  readonly relation: string;
  readonly plan: ScanPlan;
};

/** Downloads a plan's files whole. They must fit in the cache, so narrow `plan.files` to one file or group. */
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

/** Lets the session read ranges. If the store fails, its statements then throw the store's error. */
const allowRanges = async ({ connection, mapErrors }: DuckSession, http?: HttpAccess): Promise<void> => {
  if (!http || withHttpfs.has(connection)) return;

  await loadHttpfs(connection, http);
  await confineToMachine(connection, http);
  mapErrors(readFailure);
  withHttpfs.add(connection);
};

/** Opens files for statements of a job's session, by ranges if possible. */
export const readInSession = async (
  { files, session, signal }: SessionDeps,
  scanned: readonly ScanFile[],
): Promise<StatementFiles> => {
  using onFailure = new DisposableStack();
  const opened = onFailure.use(await files.read(scanned, { connection: session.connection, signal }));

  await allowRanges(session, opened.http);
  onFailure.move();
  return opened;
};

/**
 * Opens a plan's files as one relation, by ranges if possible. Do not stream from it: a stream that fails midway looks
 * complete.
 * @throws CacheLimitError if the files exceed the cache, and the extension is not installed
 */
export const scanRanges = async (
  deps: SessionDeps,
  plan: ScanPlan,
  options: ScanSqlOptions = {},
): Promise<Scan> => {
  const opened = await readInSession(deps, plan.files);
  return { plan, relation: scanSql(plan, opened.localPath, options), [Symbol.dispose]: opened.release };
};

/** `scanRanges` for a table. `options.filter` only skips files: repeat the condition in your SQL. */
export const scan = async (deps: SessionDeps, table: Table, options: ScanOptions = {}): Promise<Scan> =>
  scanRanges(deps, await planFiles(deps.lake, table, options));

/**
 * Yields a relation for each group of a plan's files, valid until the next. It reads ranges if possible, and otherwise
 * downloads one group at a time, so the table may exceed the cache either way. `fileColumn` counts through all groups.
 */
export async function* scanGroups(
  { files, session, signal }: SessionDeps,
  plan: ScanPlan,
  groups: readonly ScanFile[][],
  options: ScanSqlOptions = {},
): AsyncGenerator<string> {
  if (groups.length === 0) return;

  using ranges = await files.tryRanges(groups.flat(), { connection: session.connection, signal });
  await allowRanges(session, ranges?.http);

  let firstFile = 0;
  for (const group of groups) {
    using held = new DisposableStack();
    const { localPath } = ranges ?? held.use(await files.holdScan(group));
    yield scanSql({ ...plan, files: group }, localPath, { ...options, firstFile });
    firstFile += group.length;
  }
}
