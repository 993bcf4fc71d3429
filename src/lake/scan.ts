import type { FileCache } from './file-cache.ts';
import {
  planFiles,
  type ScanOptions,
  type ScanPlan,
  type ScanSqlOptions,
  scanLocations,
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

/** Opens a table for reading. `options.filter` only skips files: repeat the condition in your SQL. */
export const scan = async (deps: ScanDeps, table: Table, options: ScanOptions = {}): Promise<Scan> =>
  scanPlan(deps, await planFiles(deps.lake, table, options));

/** Opens the files of a plan for reading. Narrow `plan.files` to read a table in pieces. */
export const scanPlan = async (
  { files }: Pick<ScanDeps, 'files'>,
  plan: ScanPlan,
  options: ScanSqlOptions = {},
): Promise<Scan> => {
  const held = await files.hold(scanLocations(plan));
  return { plan, relation: scanSql(plan, held.localPath, options), [Symbol.dispose]: held.release };
};
