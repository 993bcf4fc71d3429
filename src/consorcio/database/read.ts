import { decimalOf } from '../../shared/decimal.ts';

/** A query: columns of one table or view, equality conditions on other columns, and a sort order. */
export type Selection<Column extends string> = {
  readonly columns: readonly Column[];
  readonly from: string;
  readonly where?: Readonly<Record<string, string | number>>;
  readonly order: string;
};

/** Runs a statement with `$1`, `$2` … parameters. Returns every value in PostgreSQL's text format. */
export type Query = (sql: string, values: readonly (string | number)[]) => Promise<(string | null)[][]>;

/**
 * Typed access to a row by column name. A missing or malformed value throws an error that names its column.
 */
export type Row<Column extends string> = {
  readonly text: (column: Column) => string;
  readonly optional: (column: Column) => string | undefined;
  readonly integer: (column: Column) => number;
  /** Reads a decimal as an integer scaled by 10^`places`. */
  readonly decimal: (column: Column, places: number) => bigint;
};

const rowOf = <Column extends string>(
  { columns, from }: Selection<Column>,
  values: readonly (string | null)[],
): Row<Column> => {
  // Columns of type char are padded with blanks.
  const optional = (column: Column): string | undefined => values[columns.indexOf(column)]?.trimEnd();
  const wrong = (column: Column, expected: string): Error =>
    new Error(`expected ${expected} in ${from}.${column} of the consórcio database`);
  const text = (column: Column): string => {
    const found = optional(column);
    if (found === undefined) throw wrong(column, 'a value');
    return found;
  };
  const decimal = (column: Column, places: number): bigint => {
    const found = decimalOf(text(column), places);
    if (found === undefined) throw wrong(column, 'a decimal number');
    return found;
  };
  return { text, optional, decimal, integer: (column) => Number(decimal(column, 0)) };
};

/**
 * Builds and runs a SELECT on one table or view. The statement is simple enough to mean the same on SQL
 * Server and on PostgreSQL, where the migration has lower-cased every name, so the applications' queries do
 * not depend on the server.
 */
export const selectRows = async <Column extends string>(
  query: Query,
  question: Selection<Column>,
): Promise<Row<Column>[]> => {
  const { columns, from, where = {}, order } = question;
  const conditions = Object.keys(where).map((column, at) => `${column} = $${at + 1}`);
  const filter = conditions.length > 0 ? ` WHERE ${conditions.join(' AND ')}` : '';
  const rows = await query(
    `SELECT ${columns.join(', ')} FROM ${from}${filter} ORDER BY ${order}`,
    Object.values(where),
  );
  return rows.map((values) => rowOf(question, values));
};
