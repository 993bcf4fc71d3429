import { ExpectedError } from '../../platform/errors.ts';
import { nameOf, type SourceModel, type SourceTable, type SourceView } from './model.ts';

/** Patterns such as `dbo.Cota`, `Vendas.*` or `tmp_*`. Case is ignored; without a schema, every schema matches. */
export type Selection = {
  readonly include?: readonly string[] | undefined;
  readonly exclude?: readonly string[] | undefined;
};

const matches = (object: SourceTable | SourceView, pattern: string): boolean => {
  const regex = new RegExp(
    `^${pattern
      .split('*')
      .map((part) => part.replace(/[\\^$.|?+()[\]{}]/g, '\\$&'))
      .join('.*')}$`,
    'i',
  );
  return regex.test(nameOf(object)) || regex.test(object.name);
};

/**
 * Selects the tables to migrate and the candidate views. `include` applies to tables only; a view is migrated
 * if the tables it reads are. Management Studio's own tables are migrated only if `include` matches them.
 * @throws ExpectedError if a pattern matches nothing or no table is left
 */
export const selectObjects = (
  model: SourceModel,
  { include = [], exclude = [] }: Selection,
): Pick<SourceModel, 'tables' | 'views'> => {
  const objects = [...model.tables, ...model.views];
  const unused = [...include, ...exclude].find(
    (pattern) => !objects.some((object) => matches(object, pattern)),
  );
  if (unused !== undefined)
    throw new ExpectedError(`No table or view of ${model.database} matches "${unused}"`);
  const isKept = (object: SourceTable | SourceView): boolean =>
    !exclude.some((each) => matches(object, each));
  const isIncluded = (table: SourceTable): boolean =>
    (include.length === 0 && !table.isToolObject) || include.some((each) => matches(table, each));
  const tables = model.tables.filter((table) => isKept(table) && isIncluded(table));
  if (tables.length === 0 && include.length + exclude.length > 0)
    throw new ExpectedError('--include and --exclude leave no table to move');
  return { tables, views: model.views.filter(isKept) };
};
