// Iceberg v2 promotes few types. For any other change a column gets a new field id, and every row is written again in
// the commit that changes the schema. Older snapshots keep their own schema and files.

import { documentOfTitle } from '../../files/files.ts';
import { currentSchema, type SchemaChange, type Table, withSchemaChanges } from '../../lake/lake.ts';
import { missingWords } from '../../platform/columns/read.ts';
import { allRows, type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type Conversion, convertedValue, losesValue, needsZone } from '../inputs/conversions.ts';
import { columnsOf, type NamedColumn } from '../recipe/recipe.ts';
import { typedText } from './typed-text.ts';

/** Summary entry that marks a snapshot whose rows differ from its parent's only in their column types. */
export const retypeSummary = { 'lastro.retype': 'true' } as const;

export type Retyped = Conversion & { readonly name: string };

export type SchemaPlan = {
  readonly changes: readonly SchemaChange[];
  /** The table with the schema changes applied. New files are written for this schema. */
  readonly table: Table;
  /** The columns whose type change requires their existing values to be rewritten. */
  readonly retyped: readonly Retyped[];
};

/**
 * Plans the schema changes that give a table these columns. `zoneOf` supplies the time zone for converting a
 * column of dates or local times to instants.
 */
export const planColumns = (
  basis: Table,
  columns: readonly NamedColumn[],
  zoneOf: (name: string) => string,
): SchemaPlan => {
  const before = columnsOf(basis);
  const onlyAdds = before.every(
    ({ name, type }, at) => columns[at]?.name === name && columns[at].type === type,
  );
  const { fields } = currentSchema(basis.metadata);
  if (!onlyAdds && fields.length > before.length)
    throw new ExpectedError(
      'the table has a nested column that another engine added, so its types cannot change',
      1,
    );
  const changes: SchemaChange[] = onlyAdds
    ? columns.slice(before.length).map((add) => ({ add }))
    : [{ columns }];
  const table = withSchemaChanges(basis, changes);
  const ids = new Set(currentSchema(table.metadata).fields.map(({ id }) => id));
  const retyped = before.flatMap(({ name, type: from }, at): Retyped[] => {
    const to = columns.find((column) => column.name === name)?.type;
    if (!to || ids.has(fields[at]?.id ?? 0)) return [];
    return [{ name, from, to, zone: needsZone({ from, to }) ? zoneOf(name) : undefined }];
  });
  return { changes, table, retyped };
};

/**
 * Returns the rows of `relation` converted to the new column types. Text that stands for a missing value
 * becomes null, and a CPF or CNPJ that was a number gets its leading zeros back.
 * @throws ExpectedError if a value would change
 */
export const retypedRows = async (
  session: DuckSession,
  table: string,
  relation: string,
  retyped: readonly Retyped[],
): Promise<string> => {
  if (retyped.length === 0) return relation;
  const sourceOf = ({ name, from }: Retyped): string =>
    from === 'string'
      ? `if(regexp_full_match(${quoteName(name)}, ${quoteText(missingWords.source)}, 'i'), NULL, nullif(${quoteName(name)}, ''))`
      : quoteName(name);
  const counts = retyped.map(
    (column, at) => `count(*) FILTER (${losesValue(sourceOf(column), column)}) AS n${at}`,
  );
  const [lost] = await allRows(session.connection, `SELECT ${counts.join(', ')} FROM ${relation}`);
  for (const [at, { name, from, to }] of retyped.entries())
    if (Number(lost?.[`n${at}`]) > 0)
      throw new ExpectedError(
        `${name} cannot change from ${from} to ${to}, which does not hold ${lost?.[`n${at}`]} of its values exactly; nothing was changed. Choose a wider type: lastro table alter ${table} --type ${name}=string`,
        1,
      );
  const values = retyped.map(
    (column) => `${convertedValue(sourceOf(column), column)} AS ${quoteName(column.name)}`,
  );
  let rows = `(SELECT * REPLACE (${values.join(', ')}) FROM ${relation})`;
  for (const { name, from, to } of retyped)
    if (to === 'string' && (from === 'int' || from === 'long') && documentOfTitle(name))
      rows = await typedText(session, rows, { name, type: to }, {});
  return rows;
};
