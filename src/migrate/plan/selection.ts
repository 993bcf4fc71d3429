import { ExpectedError } from '../../platform/errors.ts';
import { placeholderColumn } from '../tsql/names.ts';
import type { Decisions } from './decisions.ts';
import { nameOf, type SourceModel, type SourceTable, type SourceView } from './model.ts';
import { inputResolver, missingInputAdvice, missingInputs } from './view-inputs.ts';

/** Patterns such as `dbo.Cota`, `Vendas.*` or `tmp_*`. Case is ignored; without a schema, every schema matches. */
export type Selection = {
  readonly include?: readonly string[] | undefined;
  readonly exclude?: readonly string[] | undefined;
  /** The views whose rows are copied into tables. */
  readonly viewsAsTables?: readonly string[] | undefined;
};

const matches = (object: Pick<SourceTable, 'schema' | 'name'>, pattern: string): boolean => {
  const regex = new RegExp(
    `^${pattern
      .split('*')
      .map((part) => part.replace(/[\\^$.|?+()[\]{}]/g, '\\$&'))
      .join('.*')}$`,
    'i',
  );
  return regex.test(nameOf(object)) || regex.test(object.name);
};

export const matchesAny = (object: SourceTable | SourceView, patterns: readonly string[] = []): boolean =>
  patterns.some((pattern) => matches(object, pattern));

const matchesColumn = ({ schema, name, columns }: SourceTable | SourceView, pattern: string): boolean =>
  columns.some((column) => matches({ schema, name: `${name}.${column.name}` }, pattern));

const columnAdvice =
  '. To leave out a column, delete it from its table in plan.json, then run `lastro migrate plan --update`';

/** Says of each pattern that matches nothing that it does not. */
export const unmatchedPatterns = (
  { database, tables, views }: SourceModel,
  { include = [], exclude = [], viewsAsTables = [] }: Selection,
): string[] => {
  const unmatched = (
    what: string,
    objects: readonly (SourceTable | SourceView)[],
    patterns: readonly string[],
  ): string[] =>
    patterns
      .filter((pattern) => !objects.some((object) => matches(object, pattern)))
      .map((pattern) => {
        const isColumn =
          exclude.includes(pattern) && objects.some((object) => matchesColumn(object, pattern));
        return `No ${what} of ${database} matches "${pattern}"${isColumn ? columnAdvice : ''}`;
      });

  return [
    ...unmatched('table or view', [...tables, ...views], [...include, ...exclude]),
    ...unmatched('view', views, viewsAsTables),
  ];
};

/** @throws ExpectedError if a pattern matches nothing */
export const requireMatches = (model: SourceModel, selection: Selection): void => {
  const [unmatched] = unmatchedPatterns(model, selection);
  if (unmatched !== undefined) {
    throw new ExpectedError(unmatched);
  }
};

/** Management Studio's own tables are migrated only if `include` matches them. */
const isIncluded = (table: SourceTable, { include = [] }: Selection): boolean =>
  (include.length === 0 && !table.isToolObject) || matchesAny(table, include);

export const isSelected = (table: SourceTable, selection: Selection): boolean =>
  isIncluded(table, selection) && !matchesAny(table, selection.exclude);

/** Describes a view as a table without a key. */
const asTable = (view: SourceView): SourceTable => {
  const { schema, name, columns, isUnreadable = false } = view;
  if (columns.length === 1 && columns[0]?.name === placeholderColumn) {
    throw new ExpectedError(
      `--views-as-tables: the stand-in cannot compute the rows of ${nameOf(view)}. Leave it out with --exclude`,
    );
  }

  return {
    schema,
    name,
    view,
    isUnreadable,
    rows: 0,
    // The catalog's nullability of a view's column can be out of date.
    columns: columns.map((column) => ({ ...column, nullable: true })),
    indexes: [],
    foreignKeys: [],
    checks: [],
    triggers: [],
  };
};

/**
 * Selects the tables and sequences to migrate, and the candidate views. `include` applies to tables only; a view is
 * migrated if the tables it reads are.
 * @throws ExpectedError if a new plan's pattern matches nothing, or no table is left
 */
export const selectObjects = (
  model: SourceModel,
  selection: Selection,
  decisions?: Decisions,
): Pick<SourceModel, 'tables' | 'views' | 'sequences'> => {
  const { include = [], exclude = [], viewsAsTables } = selection;
  // A recorded pattern may outlive its objects.
  if (!decisions) requireMatches(model, selection);

  const isKept = (object: SourceTable | SourceView): boolean =>
    !matchesAny(object, exclude) && !decisions?.skipped.has(nameOf(object));
  const views = model.views.filter(isKept);
  const tables = [
    ...model.tables.filter(
      (table) => isKept(table) && (isIncluded(table, selection) || decisions?.objects.has(nameOf(table))),
    ),
    ...views.filter((view) => matchesAny(view, viewsAsTables)).map(asTable),
  ];
  if (tables.length === 0 && include.length + exclude.length > 0) {
    const view = views.find((each) => matchesAny(each, include));
    const inputs = view ? missingInputs(inputResolver(model), view, { tables: new Map(), views }) : [];
    const advice = view
      ? `. ${nameOf(view)} is a view, and reads ${inputs.join(', ') || 'no known table'}. ${missingInputAdvice}`
      : '';
    throw new ExpectedError(`--include and --exclude leave no table to move${advice}`);
  }

  return {
    tables,
    views: views.filter((view) => !matchesAny(view, viewsAsTables)),
    sequences: model.sequences.filter((each) => !decisions?.skipped.has(nameOf(each))),
  };
};
