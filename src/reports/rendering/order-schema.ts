import { archivedOrdersDefinition, currentFirstSql } from '../../archive/archive.ts';
import { assignIds, type Schema, stagedColumns } from '../../lake/lake.ts';
import { derivedFields, derivedFromArchive } from '../kinds/outcome.ts';

let lastId = 0;

/** The columns of an order, which are the same for archived and current orders. */
export const orderSchema: Schema = {
  type: 'struct',
  'schema-id': 0,
  fields: assignIds(archivedOrdersDefinition.columns, () => ++lastId),
};

/** The DuckDB type of each of those columns. */
export const storedTypes = stagedColumns(orderSchema);

/** The DuckDB type of each field that a report kind may use. */
export const fieldTypes: Readonly<Record<string, string>> = {
  ...storedTypes,
  ...Object.fromEntries(Object.entries(derivedFields).map(([name, { type }]) => [name, type])),
};

/** Returns a query for the orders from DynamoDB in some FROM items, of which any may be absent. */
export const bankOrdersSql = (
  relations: readonly (string | null | undefined)[],
  fields: readonly string[],
): string => {
  const stored = Object.keys(storedTypes).join(', ');
  const parts = relations.flatMap((from) =>
    from ? `SELECT ${stored}, ${derivedFromArchive(fields)} FROM ${from}` : [],
  );
  if (parts.length > 0) return parts.join(' UNION ALL ');

  const nulls = Object.entries(fieldTypes).map(([name, type]) => `CAST(NULL AS ${type}) AS ${name}`);
  return `SELECT ${nulls.join(', ')} WHERE false`;
};

/** SQL that keeps one of the bank's orders for each id. */
export const onePerIdSql = `QUALIFY row_number() OVER (PARTITION BY ordem_id ORDER BY ${currentFirstSql}) = 1`;
