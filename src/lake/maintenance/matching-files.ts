import { allRows, type RowObject } from '../../platform/duckdb/session.ts';
import { sumOf } from '../../shared/sum.ts';
import { positionFields, targetOf } from '../iceberg/deletes.ts';
import { fileColumn, readSql, type ScanFile, type ScanPlan } from '../iceberg/scan/scan.ts';
import { type ScanDeps, type SessionDeps, scanGroups, scanPlan } from '../scan.ts';
import { inGroups } from '../scan-groups.ts';

/** Like `inGroups`, but only the cache limits a group. For joins, whose other side is read again for each group. */
export const inFewestGroups = <File extends ScanFile>(
  deps: Pick<ScanDeps, 'files'>,
  files: readonly File[],
): File[][] => inGroups(deps, files, Infinity, Infinity);

/** Runs a query on one group of the plan's files after another, and returns the first `limit` of all their rows. */
export const queryInGroups = async (
  deps: SessionDeps,
  plan: ScanPlan,
  select: (relation: string) => string,
  limit = Infinity,
): Promise<RowObject[]> => {
  let found: RowObject[] = [];
  for await (const rows of scanGroups(deps, plan, inGroups(deps, plan.files))) {
    found = found.concat(await allRows(deps.session.connection, select(rows)));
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

/**
 * Yields the files that contain a row matching the condition, even if a delete file hides that row. It reads whole
 * files, and yields each while it is still cached, so that the caller can read it without another download.
 */
export async function* eachFileWith(
  deps: SessionDeps,
  plan: ScanPlan,
  condition: string,
): AsyncGenerator<ScanFile> {
  for (const group of inGroups(deps, plan.files)) {
    const files = group.map(({ file }) => ({ file, deletes: [] }));
    using rows = await scanPlan(deps, { ...plan, files }, { positions: true });
    const hits = await allRows(
      deps.session.connection,
      `SELECT DISTINCT ${fileColumn} AS at FROM ${rows.relation} WHERE ${condition}`,
    );
    yield* hits.flatMap(({ at }) => group[Number(at)] ?? []);
  }
}

/** Returns all the files of `eachFileWith`. */
export const filesWith = (deps: SessionDeps, plan: ScanPlan, condition: string): Promise<ScanFile[]> =>
  Array.fromAsync(eachFileWith(deps, plan, condition));

/** Counts, for each SQL condition, the matching rows in the files of a table scan. */
export const countRows = async (
  deps: SessionDeps,
  plan: ScanPlan,
  conditions: readonly string[],
): Promise<number[]> => {
  const counts = conditions.map((condition, at) => `count(*) FILTER (${condition}) AS n${at}`);
  const groups = await queryInGroups(deps, plan, (rows) => `SELECT ${counts.join(', ')} FROM ${rows}`);
  return conditions.map((_, at) => sumOf(groups, (row) => Number(row[`n${at}`])));
};

/**
 * Counts a plan's rows from the manifests and the position delete files. It reads a data file only if another engine
 * gave it an equality delete file, or one that it shares with other files.
 */
export const countAll = async (deps: SessionDeps, plan: ScanPlan): Promise<number> => {
  const { listed = [], scanned = [] } = Object.groupBy(plan.files, ({ file, deletes }) =>
    deletes.every((each) => targetOf(each) === file.path) ? 'listed' : 'scanned',
  );
  const [inScanned = 0] = await countRows(deps, { ...plan, files: scanned }, ['true']);
  let total = inScanned + sumOf(listed, ({ file }) => file.records);

  const withDeletes = listed.filter(({ deletes }) => deletes.length > 0);
  for (const group of inGroups(deps, withDeletes)) {
    const paths = group.flatMap(({ deletes }) => deletes.map(({ path }) => path));
    using held = await deps.files.hold(paths);
    // Other engines may list a position twice.
    const positions = `SELECT DISTINCT * FROM ${readSql(paths.map(held.localPath), positionFields)}`;
    const [deleted] = await allRows(deps.session.connection, `SELECT count(*) AS n FROM (${positions})`);
    total -= Number(deleted?.['n']);
  }
  return total;
};
