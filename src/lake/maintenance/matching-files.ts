import { allRows, type RowObject } from '../../platform/duckdb/session.ts';
import { sumOf } from '../../shared/sum.ts';
import { fileColumn, type ScanFile, type ScanPlan } from '../iceberg/scan/scan.ts';
import { type ScanDeps, type SessionDeps, scanPlan } from '../scan.ts';

const maxGroupBytes = 1e9;

/** The size of a data file with its delete files. */
export const scannedBytes = ({ file, deletes }: ScanFile): number =>
  file.bytes + sumOf(deletes, ({ bytes }) => bytes);

/** Splits a scan's files into groups that each fit in the local file cache. */
export const inGroups = (
  deps: Pick<ScanDeps, 'files'>,
  files: readonly ScanFile[],
  maxFiles = 500,
): ScanFile[][] => {
  const maxBytes = Math.min(maxGroupBytes, deps.files.groupBytes);
  const groups: ScanFile[][] = [];
  let bytes = Infinity;

  for (const each of files) {
    if (bytes + scannedBytes(each) > maxBytes || groups.at(-1)?.length === maxFiles) {
      groups.push([]);
      bytes = 0;
    }
    groups.at(-1)?.push(each);
    bytes += scannedBytes(each);
  }
  return groups;
};

/** Runs a query on one group of the plan's files after another, and returns the first `limit` of all their rows. */
export const queryInGroups = async (
  deps: SessionDeps,
  plan: ScanPlan,
  select: (relation: string) => string,
  limit = Infinity,
): Promise<RowObject[]> => {
  let found: RowObject[] = [];
  for (const files of inGroups(deps, plan.files)) {
    using rows = await scanPlan(deps, { ...plan, files });
    found = found.concat(await allRows(deps.session.connection, select(rows.relation)));
    if (found.length >= limit) break;
  }
  return found.slice(0, limit);
};

/** Fills a table of the session from a plan's files, one group at a time. */
export const stageRows = async (
  deps: SessionDeps,
  name: string,
  plan: ScanPlan,
  select: (relation: string) => string,
): Promise<void> => {
  for (const [at, files] of [[], ...inGroups(deps, plan.files)].entries()) {
    using rows = await scanPlan(deps, { ...plan, files });
    const statement = at === 0 ? `CREATE OR REPLACE TABLE ${name} AS` : `INSERT INTO ${name}`;
    await deps.session.connection.run(`${statement} ${select(rows.relation)}`);
  }
};

/** Returns the files that contain a row matching the condition, even if a delete file hides that row. */
export const filesWith = async (
  deps: SessionDeps,
  plan: ScanPlan,
  condition: string,
): Promise<ScanFile[]> => {
  const found: ScanFile[] = [];
  for (const group of inGroups(deps, plan.files)) {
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
  deps: SessionDeps,
  plan: ScanPlan,
  conditions: readonly string[],
): Promise<number[]> => {
  let totals = conditions.map(() => 0);
  const counts = conditions.map((condition, at) => `count(*) FILTER (${condition}) AS n${at}`);
  for (const files of inGroups(deps, plan.files)) {
    using rows = await scanPlan(deps, { ...plan, files });
    const [row] = await allRows(deps.session.connection, `SELECT ${counts.join(', ')} FROM ${rows.relation}`);
    totals = totals.map((total, at) => total + Number(row?.[`n${at}`]));
  }
  return totals;
};
