import { findReadableTable, formatTableName, isSameType, type Lake, listTables } from '../../lake/lake.ts';
import { columnIn, type Recipe } from './recipe.ts';

/**
 * Whether a recipe has exactly the columns and types with which another table was created, so that it was saved from that
 * table and not edited. Later schemas do not count, because the same edited recipe may have produced them.
 */
export const isOfOtherTable = async (lake: Lake, table: string, recipe: Recipe): Promise<boolean> => {
  const others = (await listTables(lake)).map(formatTableName).filter((name) => name !== table);

  for (const name of others) {
    const fields = (await findReadableTable(lake, name))?.metadata.schemas[0]?.fields ?? [];
    const hasTypes = fields.every((field) => {
      const column = columnIn(recipe, field.name);
      return column !== undefined && isSameType(field.type, column.type ?? 'string');
    });
    if (hasTypes && fields.length === Object.keys(recipe.columns).length) {
      return true;
    }
  }
  return false;
};
