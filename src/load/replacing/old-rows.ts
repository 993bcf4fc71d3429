// Finds the rows that `--replace-by` replaces, and counts them for each group of files, such as each day.

import { join } from 'node:path';
import {
  type Condition,
  countRows,
  deletionsOutside,
  duckType,
  loadTable,
  type PrimitiveType,
  planFiles,
  queryInGroups,
  type RowCondition,
  type Table,
} from '../../lake/lake.ts';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { sumOf } from '../../shared/sum.ts';
import { columnIn, type NamedColumn, type Recipe } from '../recipe/recipe.ts';
import type { Work } from '../work.ts';
import { valuesText } from './file-values.ts';
import type { FileGroup, Replacement } from './select.ts';

export type OldRows = {
  /** Selects the rows to replace. Valid both before and after the load widens any column types. */
  readonly condition: RowCondition;
  /** The number of rows that the table has for each group, in the groups' order. */
  readonly counts: readonly number[];
  /**
   * The run ids of earlier deletions that are known to have removed no row matching `condition`. Replacing the matching
   * rows does not prevent undoing these deletions.
   */
  readonly unrelatedDeletions?: readonly string[];
};

type Value = string | null;

/**
 * Returns the values to look for in `column` to find the rows of a group of files. Only `source_file` can have several,
 * because it stores paths as the user typed them: one file may be both `in/a.csv` and `../in/a.csv`.
 * @param storedPaths the column's distinct paths, searched for files whose typed path the load journal lacks
 */
const spellingsOf = (
  { values, loaded }: FileGroup,
  column: string,
  storedPaths: readonly string[] | undefined,
): Value[] => {
  const own = values[column] ?? null;
  if (!storedPaths) return [own];

  const tailsOf = (absolute: string): string[] =>
    storedPaths.filter((path) => path === absolute || absolute.endsWith(join('/', path)));
  return [own, ...loaded.flatMap((file) => file.values?.[column] ?? tailsOf(file.name))];
};

/** Reads the distinct paths in a `source_file` column. Skips the scan if every file to replace has a recorded path. */
const readPaths = async (
  { deps, session }: Work,
  table: Table,
  column: string,
  groups: readonly FileGroup[],
): Promise<string[]> => {
  if (groups.every(({ loaded }) => loaded.every(({ values }) => values?.[column]))) return [];

  const found = await queryInGroups(
    { ...deps, session },
    await planFiles(deps.lake, table),
    (rows) => `SELECT DISTINCT ${quoteName(column)} AS path FROM ${rows}`,
  );
  return [...new Set(found.map(({ path }) => path))].filter((path) => typeof path === 'string');
};

const matchSql = ({ name, type }: NamedColumn, values: readonly Value[]): string => {
  if (values.includes(null)) return `${quoteName(name)} IS NULL`;

  const cast = (sql: string): string => `TRY_CAST(${sql} AS ${duckType(type)})`;
  return `${cast(quoteName(name))} IN (${values.map((value) => cast(quoteText(value ?? ''))).join(', ')})`;
};

/** The column types for which a scan can skip data files by min/max statistics, with the pattern a value must match. */
const prunable: Partial<Record<PrimitiveType, RegExp>> = {
  string: /^/,
  date: /^\d{4}-\d\d-\d\d$/,
  long: /^-?\d{1,18}$/,
};

const filterOf = ({ name, type }: NamedColumn, values: readonly Value[]): Condition[] => {
  const texts = values.filter((value) => value !== null).filter((value) => prunable[type]?.test(value));
  if (texts.length < values.length) return [];
  return [{ column: name, op: 'in', values: type === 'long' ? texts.map(BigInt) : texts }];
};

const unlabelledRows = (table: string, { values }: FileGroup): ExpectedError =>
  new ExpectedError(
    `--replace-by: ${table} has rows that were loaded without ${Object.keys(values).join(', ')}, so the earlier rows of ${valuesText(values)} cannot be found. Load all files once with --replace, or remove those rows with lastro table delete`,
    1,
  );

/** Returns the table's earlier deletions that touched none of the rows being replaced, such as another day's. */
const unrelatedDeletions = async (
  { deps, session }: Work,
  table: Table,
  groups: readonly FileGroup[],
  condition: RowCondition,
): Promise<string[]> => {
  // `condition` selects rows by their `--replace-by` values, such as the day. If an earlier load did not record a
  // file's day, the condition may miss that file's rows, so no deletion can be ruled out.
  const isExact = groups.every(({ values, loaded }) =>
    loaded.every((file) => Object.keys(values).every((name) => file.values?.[name] !== undefined)),
  );
  const columns = Object.keys(groups[0]?.values ?? {});
  return isExact ? deletionsOutside({ ...deps, session }, table, condition, columns) : [];
};

/**
 * @param planned the table's columns after the load
 * @throws ExpectedError if a file to replace was loaded before the table had the columns, since its rows would stay
 */
export const findOldRows = async (
  work: Work,
  { columns: names, groups }: Replacement,
  recipe: Recipe,
  planned: readonly NamedColumn[],
): Promise<OldRows> => {
  const { deps, request, target, session } = work;
  const columns = planned.filter(({ name }) => names.includes(name));
  const zoned = columns.find(({ type }) => type === 'timestamptz');
  if (zoned)
    throw new ExpectedError(`--replace-by: ${zoned.name} is a timestamptz; use a date, a number or a text`);

  const storedType = (name: string): PrimitiveType | undefined =>
    target.columns.find((column) => column.name === name)?.type;
  if (!names.every(storedType)) {
    const correction = groups.find(({ loaded }) => loaded.length > 0);
    if (correction) throw unlabelledRows(request.table, correction);
    return { condition: { sql: 'false', filter: [] }, counts: groups.map(() => 0) };
  }

  const table = await loadTable(deps.lake, request.table);
  const paths = new Map<string, string[]>();
  for (const name of names)
    if (columnIn(recipe, name)?.from === 'file') paths.set(name, await readPaths(work, table, name, groups));

  const cases = groups.map((group, at) => {
    const matches = columns.map((column) =>
      matchSql(column, spellingsOf(group, column.name, paths.get(column.name))),
    );
    return `WHEN ${matches.join(' AND ')} THEN ${at}`;
  });
  const groupSql = `CASE ${cases.join(' ')} END`;
  const filter = columns
    .filter(({ name, type }) => storedType(name) === type)
    .flatMap((column) =>
      filterOf(
        column,
        groups.flatMap((group) => spellingsOf(group, column.name, paths.get(column.name))),
      ),
    );

  const found = await queryInGroups(
    { ...deps, session },
    await planFiles(deps.lake, table, { filter }),
    (rows) => `SELECT ${groupSql} AS "__group", count(*) AS n FROM ${rows} GROUP BY 1`,
  );
  const byGroup = Map.groupBy(found, (row) => row['__group']);
  const counts = groups.map((_, at) => sumOf(byGroup.get(at) ?? [], ({ n }) => Number(n)));

  const mayBeUnlabelled = groups.find(
    ({ loaded }, at) =>
      counts[at] === 0 && loaded.some(({ values }) => names.some((name) => values?.[name] === undefined)),
  );
  if (mayBeUnlabelled) {
    const lacksValue = names.map((name) => `${quoteName(name)} IS NULL`).join(' OR ');
    const [unlabelled] = await countRows({ ...deps, session }, await planFiles(deps.lake, table), [
      lacksValue,
    ]);
    if (unlabelled) throw unlabelledRows(request.table, mayBeUnlabelled);
  }

  const condition = { sql: `${groupSql} IS NOT NULL`, filter };
  return { condition, counts, unrelatedDeletions: await unrelatedDeletions(work, table, groups, condition) };
};
