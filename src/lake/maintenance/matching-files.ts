import { allRows } from '../../platform/duckdb/session.ts';
import { fileColumn, type ScanFile, type ScanPlan } from '../iceberg/scan/scan.ts';
import { scanPlan } from '../scan.ts';
import type { RewriteDeps } from './compact.ts';

/** Splits a scan's files into groups that each fit in the local file cache. */
export const inGroups = (files: readonly ScanFile[]): ScanFile[][] => {
  const groups: ScanFile[][] = [];
  let bytes = Infinity;
  for (const each of files) {
    if (bytes > 1e9 || groups.at(-1)?.length === 500) {
      groups.push([]);
      bytes = 0;
    }
    groups.at(-1)?.push(each);
    bytes += each.file.bytes;
  }
  return groups;
};

/** Returns the files that contain a row matching the condition, even if a delete file hides that row. */
export const filesWith = async (
  deps: RewriteDeps,
  plan: ScanPlan,
  condition: string,
): Promise<ScanFile[]> => {
  const found: ScanFile[] = [];
  for (const group of inGroups(plan.files)) {
    const files = group.map(({ file }) => ({ file, deletes: [] }));
    using rows = await scanPlan(deps, { ...plan, files }, { positions: true });
    const hits = await allRows(
      deps.session.connection,
      `SELECT DISTINCT ${fileColumn} AS at FROM ${rows.relation} WHERE ${condition}`,
    );
    found.push(...hits.flatMap(({ at }) => group[Number(at)] ?? []));
  }
  return found;
};

/** Counts, for each SQL condition, the matching rows in the files of a table scan. */
export const countRows = async (
  deps: RewriteDeps,
  plan: ScanPlan,
  conditions: readonly string[],
): Promise<number[]> => {
  let totals = conditions.map(() => 0);
  const counts = conditions.map((condition, at) => `count(*) FILTER (${condition}) AS n${at}`);
  for (const files of inGroups(plan.files)) {
    using rows = await scanPlan(deps, { ...plan, files });
    const [row] = await allRows(deps.session.connection, `SELECT ${counts.join(', ')} FROM ${rows.relation}`);
    totals = totals.map((total, at) => total + Number(row?.[`n${at}`]));
  }
  return totals;
};
