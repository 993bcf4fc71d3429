/** Reads tables that may not fit in the local file cache, one group of files at a time. */
import { join } from 'node:path';
import { allRows, type DuckSession } from '../platform/duckdb/session.ts';
import { sumOf } from '../shared/sum.ts';
import { openLakeCache } from './file-cache.ts';
import type { ScanFile, ScanPlan } from './iceberg/scan/scan.ts';
import type { Field } from './iceberg/schema/schema.ts';
import type { Lake } from './iceberg/table.ts';
import { openSession } from './limits.ts';
import { type ScanDeps, scanPlan } from './scan.ts';

/** The size of a data file with its delete files. */
export const scannedBytes = ({ file, deletes }: ScanFile): number =>
  file.bytes + sumOf(deletes, ({ bytes }) => bytes);

/** Splits a scan's files into groups that each fit in the local file cache. */
export const inGroups = <File extends ScanFile>(
  deps: Pick<ScanDeps, 'files'>,
  files: readonly File[],
  maxFiles = 500,
  maxGroupBytes = 1e9,
): File[][] => {
  const maxBytes = Math.min(maxGroupBytes, deps.files.groupBytes, deps.files.freeBytes());
  const groups: File[][] = [];
  let bytes = 0;

  for (const each of files) {
    const isFull = bytes + scannedBytes(each) > maxBytes || groups.at(-1)?.length === maxFiles;
    if (isFull || groups.length === 0) {
      groups.push([]);
      bytes = 0;
    }
    groups.at(-1)?.push(each);
    bytes += scannedBytes(each);
  }
  return groups;
};

export type SearchDeps = ScanDeps & { readonly session: DuckSession };

/** Runs `work` in a new DuckDB session, for callers that have no session or whose session is busy. */
export const withSearchDeps = async <T>(lake: Lake, work: (deps: SearchDeps) => Promise<T>): Promise<T> => {
  await using session = await openSession(lake);
  const files = await openLakeCache(lake, join(session.folder, 'cache'));
  return await work({ lake, session, files });
};

/** Runs a statement on each group of the plans' files, and returns all resulting rows. */
export const queryPlans = async <Row>(
  deps: SearchDeps,
  plans: readonly ScanPlan[],
  sqlFor: (relation: string, fields: readonly Field[]) => string,
): Promise<Row[]> => {
  const found: Row[][] = [];
  for (const plan of plans)
    for (const files of inGroups(deps, plan.files)) {
      using rows = await scanPlan(deps, { ...plan, files });
      found.push(
        (await allRows(deps.session.connection, sqlFor(rows.relation, plan.schema.fields))) as Row[],
      );
    }
  return found.flat();
};
