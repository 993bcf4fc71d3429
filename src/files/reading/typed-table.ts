import { distinctNames } from '../../platform/columns/names.ts';
import type { Column, ColumnOptions } from '../tables/columns.ts';
import { decideColumns } from '../tables/inference.ts';
import { addValue, emptyProfile, type Profile } from '../tables/profile.ts';
import type { Row, RowProblem } from '../tables/rows.ts';
import { valueReader } from '../tables/values.ts';
import type { Table, TableOptions } from './table.ts';

export type TypedOptions = TableOptions & ColumnOptions & { readonly signal?: AbortSignal };

/** A row with its values converted by `valueReader`, or with the `problem` that prevented conversion. */
export type TypedRow = Row & { readonly values: readonly (string | null)[] };

/**
 * Infers the type and notation of a table's columns from all of its rows. It consumes the table's batches.
 * @throws FileError if a column's values can be read in more than one way
 */
export const profileTable = async (name: string, table: Table, options: TypedOptions): Promise<Column[]> => {
  const profiles = table.header.map(emptyProfile);
  for await (const batch of table.batches) {
    options.signal?.throwIfAborted();
    // JSON Lines can introduce new columns on any line.
    for (const title of table.header.slice(profiles.length)) profiles.push(emptyProfile(title));
    for (const { cells, line, problem } of batch)
      if (!problem) for (const [at, profile] of profiles.entries()) addValue(profile, cells[at], line);
  }
  return columnsOf(name, table, profiles, options);
};

/**
 * Infers the type and notation of a table's columns from the statistics of their values (profiles).
 * @throws FileError if a column's values can be read in more than one way
 */
export const columnsOf = (
  name: string,
  table: Table,
  profiles: readonly Profile[],
  options: ColumnOptions,
): Column[] => {
  const { separator } = table.assumptions();
  return decideColumns(
    { name, separator, types: table.types, titles: distinctNames(table.header) },
    profiles,
    options,
  );
};

/** Converts rows to the columns' types. A row with a cell that does not fit gets that cell's problem. */
export const rowReader = (columns: readonly Column[]): ((row: Row) => TypedRow) => {
  const readers = columns.map(valueReader);
  return ({ line, cells, problem: given }) => {
    let problem: RowProblem | undefined = given;
    const values: (string | null)[] = [];
    for (let at = 0; !problem && at < readers.length; at++) {
      const value = readers[at]?.(cells[at]) ?? null;
      if (value === null || typeof value === 'string') values.push(value);
      else problem = value;
    }
    return { line, cells, values, problem };
  };
};
