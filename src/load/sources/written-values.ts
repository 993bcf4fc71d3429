import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import {
  type Column,
  type ColumnType,
  csv,
  type InspectOptions,
  inspect,
  stageRows,
} from '../../files/files.ts';
import { type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';

export type WrittenColumn = {
  readonly title: string;
  readonly name: string;
  /** SQL expression that gives the column's values as text. */
  readonly text: string;
  /** The type to parse the values as. If absent, the table's type for the column is used, or a wider one. */
  readonly type?: ColumnType;
};

/**
 * Parses the distinct text values of a relation's column through a temporary CSV file, so that `1.250,50` and
 * `05/03/2026` are read as in any CSV load. `separator` is the temporary file's delimiter: a comma suggests a
 * decimal point, and a tab suggests no decimal mark.
 * @returns how the column was read, and a relation with the `text` and `value` of each value that fits
 * @throws FileError if the values are ambiguous, or with `strict` if a value does not fit
 */
export const writtenValues = async (
  { connection, folder }: DuckSession,
  relation: string,
  { title, name, text, type }: WrittenColumn,
  { decimal, dateOrder, timeZone, defaultZone, centuryStart, known, scientific, signal }: InspectOptions,
  { separator, strict }: { readonly separator: ',' | '\t'; readonly strict?: boolean },
): Promise<{ column: Column; values: string }> => {
  const id = randomUUID();
  const texts = quoteName(`texts_${id}`);
  const file = { name: `column ${name}`, path: join(folder, `${id}.csv`), format: csv };
  await connection.run(
    `CREATE TABLE ${texts} AS SELECT row_number() OVER () AS id, text FROM (SELECT DISTINCT ${text} AS text FROM ${relation}) WHERE text IS NOT NULL;
     COPY (SELECT id AS "#", text AS ${quoteName(title)} FROM ${texts}) TO ${quoteText(file.path)} (FORMAT csv, DELIMITER '${separator}', HEADER, FORCE_QUOTE *)`,
  );
  const options = {
    ...{ decimal, dateOrder, timeZone, defaultZone, centuryStart, known, scientific, signal },
    ...({ encoding: 'utf-8', separator, quote: '"', headerLine: 1, keepTotals: true } as const),
    aliases: () => ['#', name],
    types: { '#': 'long', ...(type && { [name]: type }) },
    stage: { folder },
  } as const;
  const inspected = await inspect(file, options);
  const staged = await stageRows(file, inspected.columns, { ...options, inspected, strict });
  const [, column] = inspected.columns;
  if (!column) throw new Error(`expected the column ${name}`);
  return { column, values: `(SELECT text, c1 AS value FROM ${texts} JOIN ${staged.relation} s ON id = c0)` };
};
