import { checkColumnOptions, type InspectOptions, isNarrowerType, optionFor } from '../../files/files.ts';
import {
  commit,
  type DataFile,
  declaredPersonal,
  declaredPolicy,
  namedColumns,
  openSession,
  readPolicies,
  replacesProperties,
  type SchemaChange,
  scan,
  streamDataFiles,
  type Table,
  withSchemaChanges,
} from '../../lake/lake.ts';
import { columnName } from '../../platform/columns/names.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { defineNotice, type Notice, type NoticeText, noticeTexts } from '../../shared/notice.ts';
import { completed, statedConventions } from '../inputs/learn.ts';
import { findColumn, zoneIn } from '../inputs/schema.ts';
import { recordedFiles } from '../journal.ts';
import { memoryOf, memoryProperties, withRenamedColumns } from '../memory.ts';
import { followRecipe, readableType } from '../recipe/follow.ts';
import {
  columnsOf,
  type DifferingType,
  differingTypes,
  type NamedColumn,
  orderedRecipe,
  type Recipe,
  recipeOf,
  recipeProperties,
  replacedRecipe,
} from '../recipe/recipe.ts';
import type { LoadDeps } from '../request.ts';
import { planColumns, retypedRows, retypeSummary, type SchemaPlan } from '../writing/retype.ts';
import { typedText } from '../writing/typed-text.ts';
import { withLoadedTable } from './owned-table.ts';

export type AlterRequest = {
  readonly table: string;
  /**
   * The new column types, and the conventions (decimal mark, date order, time zone) for parsing text columns
   * whose type changes. The conventions also replace those in the table's recipe.
   */
  readonly reader: Pick<InspectOptions, 'types' | 'decimal' | 'dateOrder' | 'timeZone'>;
  /** The columns to rename: maps each old name to its new name. */
  readonly rename?: Readonly<Record<string, string>>;
  readonly drop?: readonly string[];
  readonly recipe?: Recipe;
  /** The columns whose type a person has edited in `recipe`. */
  readonly editedColumns?: readonly string[];
  readonly signal?: AbortSignal;
};

export type Altered = {
  readonly table: string;
  readonly columns: readonly NamedColumn[];
  readonly rewrittenRows: number;
  /** Absent if there are none. */
  readonly notices?: readonly NoticeText[];
};

/**
 * Rejects changes to columns that access rules name, because masks, erasure and row filters find their
 * columns by name.
 * @throws ExpectedError
 */
const requireUnprotected = async (
  deps: LoadDeps,
  name: string,
  table: Table,
  columns: readonly string[],
): Promise<void> => {
  const used = namedColumns(
    declaredPolicy(deps.policies ?? (await readPolicies()), name, table.metadata.properties),
  );
  const listed = declaredPersonal(table.metadata.properties).flatMap(([, each]) => each.with ?? []);
  const column = columns.find((one) => used.has(one) || listed.includes(one));
  if (column)
    throw new ExpectedError(
      `the access rules of ${name} name the column ${column}, so it cannot be renamed or dropped; load the rows into another table`,
      1,
    );
};

/**
 * Validates the column renames and drops, and returns them as schema changes. They need no rewrite of data.
 */
const namingChanges = (table: Table, { rename = {}, drop = [] }: AlterRequest) => {
  const columns = columnsOf(table);
  const existing = (flag: string, name: string): string => {
    const found = findColumn(columns, name)?.name;
    if (found) return found;
    throw new ExpectedError(
      `${flag}: no column "${name}"; the columns are ${columns.map((one) => one.name).join(', ')}`,
    );
  };
  const dropped = new Set(drop.map((name) => existing('--drop-column', name)));
  const renamed = new Map(Object.entries(rename).map(([from, to]) => [existing('--rename', from), to]));
  if (dropped.size === columns.length)
    throw new ExpectedError('--drop-column: a table needs a column; see lastro table drop');
  const taken = new Set(columns.map(({ name }) => name));
  for (const [from, to] of renamed) {
    if (to === '' || to !== columnName(to))
      throw new ExpectedError(`--rename: expected a name in lower-case snake case, found "${to}"`);
    if (taken.has(to) || dropped.has(from))
      throw new ExpectedError(`--rename: ${to} is taken, or ${from} is also dropped`);
    taken.add(to);
  }
  const changes: SchemaChange[] = [
    ...[...dropped].map((name) => ({ drop: name })),
    ...[...renamed].map(([from, to]) => ({ rename: from, to })),
  ];
  return { dropped, renamed, changes };
};

/**
 * Applies the request's column types and conventions (decimal mark, date order, time zone) to the recipe. A
 * convention given for all columns overrides the per-column ones.
 */
const restated = (recipe: Recipe, { reader }: AlterRequest): Recipe => {
  const forAll = statedConventions(reader, '*');
  const cleared = Object.fromEntries(
    Object.entries(forAll).flatMap(([key, value]) => (value ? [[key, undefined]] : [])),
  );
  const columns = Object.entries(recipe.columns).map(([name, column]) => {
    const type = optionFor(reader.types, name);
    const conventions = completed(statedConventions(reader, name), { ...column, ...cleared });
    return [name, { ...column, ...conventions, ...(type && { type, widens: undefined }) }];
  });
  return { ...recipe, ...completed(forAll, recipe), columns: Object.fromEntries(columns) };
};

const inferredTypeNotAppliedNotice = defineNotice({
  code: 'load.inferred_type_not_applied',
  harmlessBecause: 'The column keeps its type and its values.',
  message: ({ name, current, type }: { name: string; current: string; type: string }) =>
    `${name} stays ${current}, because the recipe's ${type} is only inferred; to convert the column, remove its \`widens: true\` from the recipe`,
});

/** Returns the recipe that the request gives the table, and a notice for each of its types that is not applied. */
const requestedRecipe = (
  table: Table,
  stored: Recipe,
  request: AlterRequest,
): { recipe: Recipe; notices: Notice[] } => {
  const given = request.recipe;
  if (!given) {
    return { recipe: restated(stored, request), notices: [] };
  }

  // The column may have changed again since the edit, so only a new, wider type is applied.
  const isApplied = ({ name, type, stored: current, isEarlier }: DifferingType): boolean =>
    Boolean(request.editedColumns?.includes(name)) && !isEarlier && isNarrowerType(current, type);

  const differing = differingTypes(table, given);
  const replaced = replacedRecipe(stored, given);
  const edited = differing.filter(isApplied).map(({ name }) => [name, given.columns[name]]);
  const columns = { ...replaced.columns, ...Object.fromEntries(edited) };

  return {
    recipe: restated({ ...replaced, columns }, request),
    notices: differing
      .filter((column) => !isApplied(column) && !optionFor(request.reader.types, column.name))
      .map(({ name, type, stored: current }) => inferredTypeNotAppliedNotice({ name, current, type })),
  };
};

const rewrite = async (
  deps: LoadDeps,
  request: AlterRequest,
  basis: Table,
  { table, retyped }: SchemaPlan,
  recipe: Recipe,
): Promise<DataFile[]> => {
  await using session = await openSession(deps.lake, { temporaryParent: deps.workFolder });
  using existing = await scan({ ...deps, session }, basis);
  // Whole numbers such as 20260305 and 46086 (a spreadsheet serial number) are parsed as dates, as they would
  // be in a loaded file.
  const texts = retyped.filter(({ from, to }) => from === 'string' || (from === 'long' && to === 'date'));
  let rows = await retypedRows(
    session,
    request.table,
    existing.relation,
    retyped.filter((one) => !texts.includes(one)),
  );
  const options = followRecipe(recipe, request.reader, false);
  for (const { name, to } of texts)
    rows = await typedText(session, rows, { name, type: readableType(to) }, options);
  return await streamDataFiles({ lake: deps.lake, session }, table, rows);
};

/**
 * Changes the types, names or recipe of a table that loads created, in one commit. No value is rounded or lost, except
 * those of a dropped column, which earlier snapshots keep.
 * @throws ExpectedError if a value does not fit its new type; nothing is changed then
 */
export const alterTable = (deps: LoadDeps, request: AlterRequest): Promise<Altered> =>
  withLoadedTable(deps, { ...request, action: 'alter' }, async (basis, fence) => {
    const before = columnsOf(basis);
    const { dropped, renamed, changes } = namingChanges(basis, request);
    checkColumnOptions(
      request.reader,
      before.map(({ name }) => name),
    );
    await requireUnprotected(deps, request.table, basis, [
      ...dropped,
      ...renamed.keys(),
      ...renamed.values(),
    ]);
    const unknown = Object.keys(request.recipe?.columns ?? {}).find(
      (name) => !before.some((one) => one.name === name),
    );
    if (unknown)
      throw new ExpectedError(
        `--recipe: ${request.table} has no column "${unknown}"; correct the name, or add the column with lastro load --recipe`,
      );
    const stored = await recipeOf(deps.lake, basis);
    const { recipe, notices } = requestedRecipe(basis, stored, request);
    const columns = before.map(({ name, type }) => ({ name, type: recipe.columns[name]?.type ?? type }));
    const plan = planColumns(basis, columns, (name) => zoneIn(recipe, {}, name));
    const files = plan.retyped.length > 0 ? await rewrite(deps, request, basis, plan, recipe) : undefined;
    const entries = Object.entries(recipe.columns).flatMap(([name, column]) => {
      const to = renamed.get(name);
      const hasTitle = !column.from || column.from === 'name';
      if (to) return [[to, { ...column, titles: hasTitle ? (column.titles ?? [name]) : undefined }]];
      return dropped.has(name) ? [] : [[name, column]];
    });
    const table = withSchemaChanges(plan.table, changes);
    const memory = await memoryOf(deps.pool, basis, await recordedFiles(deps.pool, basis));
    const properties = {
      ...recipeProperties(orderedRecipe({ ...recipe, columns: Object.fromEntries(entries) })),
      ...memoryProperties(withRenamedColumns(memory, renamed)),
    };
    request.signal?.throwIfAborted();
    // Always create a snapshot, so that `lastro table rollback` can return to the previous one, and SQL
    // models are rebuilt.
    const rows = files ? ({ replace: 'all', with: files } as const) : { replace: [], with: [] };
    const schema = [...plan.changes, ...changes];
    const summary = {
      ...replacesProperties({ ...recipeProperties(stored), ...memoryProperties(memory) }),
      ...(schema.length > 0 && retypeSummary),
    };
    await commit(deps, { fence }, [{ table, schema, properties, ...rows, summary }]);
    return {
      table: request.table,
      columns: columnsOf(table),
      rewrittenRows: (files ?? []).reduce((sum, { records }) => sum + records, 0),
      ...(notices.length > 0 && { notices: noticeTexts(notices) }),
    };
  });
