import type { ColumnType, InspectOptions } from '../../files/files.ts';
import { type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { writtenValues } from '../sources/written-values.ts';

/**
 * Returns the rows of `relation` with one text column parsed into `type`, as a load would parse it.
 * @throws ExpectedError for a value that is ambiguous or does not fit
 */
export const typedText = async (
  session: DuckSession,
  relation: string,
  { name, type }: { name: string; type: ColumnType },
  { known, ...options }: InspectOptions,
): Promise<string> => {
  const text = quoteName(name);
  try {
    const { values } = await writtenValues(
      session,
      relation,
      { title: name, name, text, type },
      { ...options, known: known && { column: known.column } },
      { separator: '\t', strict: true },
    );
    return `(SELECT t.* REPLACE (v.value AS ${text}) FROM ${relation} t LEFT JOIN ${values} v ON t.${text} = v.text)`;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new ExpectedError(`${name} cannot become ${type}, so nothing was changed: ${error.problem}`, 1, {
      cause: error,
    });
  }
};
