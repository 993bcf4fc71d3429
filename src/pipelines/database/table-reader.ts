/** Reads a table of PostgreSQL or MySQL in pages. What differs between them is in a `TableReader`. */
import type { DatabaseType } from '../../platform/columns/database-type.ts';
import type { ChangeRecord } from '../cdc/change-record.ts';

export type SourceColumn = {
  readonly name: string;
  /** The type as the database names it. */
  readonly sourceType: string;
  readonly type: DatabaseType;
  readonly comment: string | null;
  /** Whether the database sets it at every update, as with `ON UPDATE CURRENT_TIMESTAMP`. */
  readonly isSetOnUpdate: boolean;
  /** SQL by which rows are sorted and compared. */
  readonly orderSql: string;
  /** SQL for the text of the value, and of its position in the order. */
  readonly textSql: string;
  readonly positionSql: string;
  /** Converts the text of a position to SQL. */
  readonly literal: (position: string) => string;
  /** Converts the text of a value to what a record holds. */
  readonly recordValue: (text: string) => string | boolean | null;
};

/** A table on an open connection. */
export type TableReader = {
  readonly name: string;
  /** Where it is, without credentials. */
  readonly address: string;
  readonly comment: string | null;
  readonly fromSql: string;
  readonly columns: readonly SourceColumn[];
  readonly key: readonly SourceColumn[];
  readonly query: (sql: string) => Promise<(string | null)[][]>;
  /** SQL condition for the rows that sort after these positions. */
  readonly afterSql: (order: readonly SourceColumn[], positions: readonly string[]) => string;
  /** SQL for the text of a position minus an amount, such as `10 minutes` or `1000`. */
  readonly minusSql: (column: SourceColumn, position: string, amount: string) => string;
};

export type RowsRequest = {
  /** The sort columns. Together they must be unique. */
  readonly order: readonly SourceColumn[];
  /** Their positions in the last row read. */
  readonly after: readonly string[] | null;
  readonly limit: number;
  /** Where the first page starts. */
  readonly where?: string | undefined;
};

export type RowsPage = {
  readonly records: ChangeRecord[];
  /** The positions of the page's last row. */
  readonly last: string[] | undefined;
  /** `after` for the next page, or null after the last. */
  readonly next: string[] | null;
};

export const isNumeric = ({ type }: SourceColumn): boolean => /^(int|long|decimal|numeric)/.test(type);

export const readRows = async (
  table: TableReader,
  { order, after, limit, where }: RowsRequest,
): Promise<RowsPage> => {
  const { columns } = table;
  const selected = [...columns.map(({ textSql }) => textSql), ...order.map(({ positionSql }) => positionSql)];
  const rows = await table.query(
    `SELECT ${selected.join(', ')} FROM ${table.fromSql} WHERE ${after ? table.afterSql(order, after) : (where ?? 'true')}
     ORDER BY ${order.map(({ orderSql }) => orderSql).join(', ')} LIMIT ${limit}`,
  );

  const records = rows.map((row) =>
    Object.fromEntries(
      columns.map(({ name, recordValue }, at) => [name, row[at] == null ? null : recordValue(row[at])]),
    ),
  );
  const last = rows.at(-1)?.slice(columns.length).map(String);
  return { records, last, next: last && rows.length === limit ? last : null };
};

export const hasRows = async (table: TableReader, where: string): Promise<boolean> =>
  (await table.query(`SELECT 'x' FROM ${table.fromSql} WHERE ${where} LIMIT 1`)).length > 0;

/**
 * Compares the table's columns with those of the previous read. A new or retyped column changes rows without any sign
 * in a cursor or a log, so all rows must be read again.
 */
export const columnChanges = (
  table: TableReader,
  known: readonly string[] | undefined,
): { columns: string[]; readsAll: boolean; notice: string | undefined } => {
  const columns = table.columns.map(({ name, sourceType }) => `${name} ${sourceType}`);
  const changed = known ? columns.filter((column) => !known.includes(column)) : [];
  const notice =
    known?.length && changed.length > 0
      ? `all rows were read again, because ${table.name} has new or changed columns: ${changed.join(', ')}`
      : undefined;
  return { columns, readsAll: changed.length > 0, notice };
};
