/** Queries the rows that a commit added to a source or removed from it, on DuckDB or on the cluster. */
import { allRows, inTimeZone, quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { openWork, type Work } from '../../cluster/work-tables.ts';
import type { Cluster } from '../../iceberg/cluster.ts';
import { positionFields, targetOf } from '../../iceberg/deletes.ts';
import {
  fileColumn,
  type LocalPath,
  planFiles,
  readSql,
  rowColumn,
  type ScanFile,
  type ScanPlan,
  scanSql,
} from '../../iceberg/scan/scan.ts';
import { duckType } from '../../iceberg/schema/duckdb-types.ts';
import { fileBatches, rowsInFiles } from '../../maintenance/file-batches.ts';
import { withoutFilesOf } from '../../maintenance/removed-rows.ts';
import { readInSession } from '../../scan.ts';
import { decimalRuleOf } from '../other-engine.ts';
import type { ModelDeps } from '../result.ts';
import { selectAs, translate } from '../translation/translate.ts';
import { type Step, tableIn } from './history.ts';
import { fieldsOf, type Source } from './sources.ts';

export type ChangeQuery = {
  readonly source: Source;
  readonly step: Step;
  readonly zone: string | undefined;
  /** Returns a SELECT of one column, `part`, in DuckDB's dialect, for a relation of the changed rows. It may run on several batches of them. */
  readonly select: (rows: string) => string;
};

/** The files that differ between the two snapshots of a step, or whose deletes do. */
type Sides = { readonly before: ScanPlan; readonly after: ScanPlan };

/** A relation, and SQL for the number that each of its rows counts as: 1 if it was added, and -1 if it was removed. */
type Signed = { readonly rows: string; readonly sign: string };

/** A rewritten file repeats the rows that did not change, so rows that were both removed and added are left out. */
const changedRowsSql = ({ columns, table }: Source, parts: readonly Signed[]): string => {
  const compared = columns.length > 0 ? columns : fieldsOf(table).slice(0, 1);
  const list = compared.map(({ name }) => quoteName(name)).join(', ');
  const [only] = parts;
  if (only && parts.length === 1) return `(SELECT ${list} FROM ${only.rows} AS lastro_side)`;

  const signed = parts.map(
    ({ rows, sign }) => `SELECT ${list}, ${sign} AS lastro_sign FROM ${rows} AS lastro_side`,
  );
  return `(SELECT ${list} FROM (${signed.join(' UNION ALL ')}) AS lastro_sides GROUP BY ${list} HAVING sum(lastro_sign) <> 0)`;
};

const hasOwnDeletesOnly = ({ deletes }: ScanFile): boolean =>
  deletes.every((file) => targetOf(file) !== undefined);

/** Reads only the rows whose positions entered or left the delete files of data files that both sides have. */
const deletedRows = ({ before, after }: Sides, paths: readonly string[], localPath: LocalPath): Signed => {
  const positions = ({ files }: ScanPlan, sign: number): string[] => {
    const deletes = files.filter(({ file }) => paths.includes(file.path)).flatMap((each) => each.deletes);
    const local = deletes.map(({ path }) => localPath(path));
    return local.length > 0
      ? [`SELECT DISTINCT file_path, pos, ${sign} AS sign FROM ${readSql(local, positionFields)}`]
      : [];
  };
  const moved = `SELECT list_position([${paths.map(quoteText).join(', ')}], file_path) - 1 AS file, pos, sum(sign) AS sign
    FROM (${[...positions(before, 1), ...positions(after, -1)].join(' UNION ALL ')}) GROUP BY file_path, pos HAVING sum(sign) <> 0`;

  const files = paths.flatMap((path) => after.files.filter(({ file }) => file.path === path));
  const all = scanSql({ ...after, files: files.map(({ file }) => ({ file, deletes: [] })) }, localPath, {
    positions: true,
  });
  return {
    rows: `(SELECT r.*, m.sign AS lastro_moved FROM ${all} r JOIN (${moved}) m ON m.file = r.${fileColumn} AND m.pos = r.${rowColumn})`,
    sign: 'lastro_moved',
  };
};

const onDuckDb = async (
  deps: ModelDeps,
  { source, zone, select }: ChangeQuery,
  sides: Sides,
): Promise<unknown[]> => {
  const { before, after } = sides;
  const { connection } = deps.session;
  using opened = await readInSession(deps, [...before.files, ...after.files]);

  const earlier = new Set(before.files.filter(hasOwnDeletesOnly).map(({ file }) => file.path));
  const shared = after.files
    .filter((each) => earlier.has(each.file.path) && hasOwnDeletesOnly(each))
    .map(({ file }) => file.path);
  const whole = (plan: ScanPlan, sign: string): Signed[] => {
    const files = plan.files.filter(({ file }) => !shared.includes(file.path));
    return files.length > 0 ? [{ rows: scanSql({ ...plan, files }, opened.localPath), sign }] : [];
  };
  const parts = [
    ...whole(before, '-1'),
    ...whole(after, '1'),
    ...(shared.length > 0 ? [deletedRows(sides, shared, opened.localPath)] : []),
  ];

  const rows = await inTimeZone(connection, zone, () =>
    allRows(
      connection,
      `SELECT CAST(part AS VARCHAR) AS part FROM (${select(changedRowsSql(source, parts))})`,
    ),
  );
  return rows.map((row) => row['part']);
};

/** A changed file, and the twin of the snapshot that has it. */
type TwinFile = ScanFile & { readonly side: 'removed' | 'added'; readonly twin: string };

const batchOnCluster = async (
  deps: ModelDeps,
  { cluster, work }: { readonly cluster: Cluster; readonly work: Work },
  { source, zone, select }: ChangeQuery,
  files: readonly TwinFile[],
): Promise<unknown[]> => {
  const twins = new Map<string, string>();
  const parts: Signed[] = [];
  for (const [side, own] of Map.groupBy(files, (each) => each.side)) {
    twins.set(side, rowsInFiles(own[0]?.twin ?? '', own));
    parts.push({ rows: `lastro.${side}`, sign: side === 'added' ? '1' : '-1' });
  }

  const translated = await translate(select(changedRowsSql(source, parts)), {
    connection: deps.session.connection,
    zone,
    decimalRule: await decimalRuleOf(cluster, deps.signal),
    findTable: async (_, name) => ({ sql: twins.get(name) ?? '', fields: fieldsOf(source.table) }),
  });

  // Trino would end an instant with the name of its zone, which no offset can be read from.
  const isInstant = translated.fields[0]?.type === duckType('timestamptz');
  const text = isInstant
    ? "replace(CAST(part AT TIME ZONE 'UTC' AS VARCHAR), ' UTC', '+00')"
    : 'CAST(part AS VARCHAR)';
  const rows = await work.rows(`SELECT ${text} AS part FROM (${selectAs(translated, ['part'])}) AS changed`);
  return rows.map((row) => row['part']);
};

/**
 * Reads both snapshots through twins, so that no file is downloaded. An unchanged row whose old and new files fall
 * into different batches counts as changed, which costs only time. Grouping by partition makes that rare.
 */
const onCluster = async (
  deps: ModelDeps,
  cluster: Cluster,
  query: ChangeQuery,
  { before, after }: Sides,
): Promise<unknown[]> => {
  await using work = openWork(deps.lake, cluster, deps.signal);
  const filesOf = async (side: TwinFile['side'], { table, files }: ScanPlan): Promise<TwinFile[]> => {
    if (files.length === 0) {
      return [];
    }
    const twin = await work.twin(table, 'rows');
    return files.map((each) => ({ ...each, side, twin: twin.sql }));
  };

  const files = [...(await filesOf('removed', before)), ...(await filesOf('added', after))];
  const byPartition = [...Map.groupBy(files, ({ file }) => file.partition.join()).values()].flat();
  // The query reads the changed rows once for each way in which they reach the model.
  const batches = fileBatches(byPartition, { listings: Math.max(1, query.source.feeds.length) });

  const values = await Array.fromAsync(batches, (batch) =>
    batchOnCluster(deps, { cluster, work }, query, batch),
  );
  return [...new Set(values.flat())];
};

/** Runs a query over the old and the new values of the rows that a step changed, and returns its values as text. */
export const queryChangedRows = async (
  deps: ModelDeps,
  cluster: Cluster | undefined,
  query: ChangeQuery,
): Promise<(string | null)[]> => {
  const { source, step } = query;
  const from = await planFiles(deps.lake, tableIn(source.table, step.from));
  const to = await planFiles(deps.lake, tableIn(source.table, step.to));
  const sides = { before: withoutFilesOf(from, to), after: withoutFilesOf(to, from) };
  if (sides.before.files.length + sides.after.files.length === 0) return [];

  const values = cluster ? await onCluster(deps, cluster, query, sides) : await onDuckDb(deps, query, sides);
  return values.map((value) => (value === null ? null : String(value)));
};
