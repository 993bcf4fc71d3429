/** A table, view or query of a source database. `postgres/` and `mysql/` each implement it. */
import type { DatabaseType } from '../columns/database-type.ts';

export type Selection = { readonly table: string } | { readonly query: string };

export type RelationRequest = Selection & {
  readonly url: string;
  /** The time zone in which a view or query is evaluated; see `isSourceZone`. Default: the server's. */
  readonly zone?: string | undefined;
};

export type ConnectionContext = {
  readonly env: NodeJS.ProcessEnv;
  readonly signal?: AbortSignal | undefined;
  /** Calls with the same scope may share a connection, which is closed when the scope ends. */
  readonly scope?: { readonly defer: (close: () => Promise<void>) => void } | undefined;
};

export type TextRow = (string | null)[];

export type SourceColumn = {
  readonly name: string;
  /** What a rename leaves unchanged: PostgreSQL's `attrelid` and `attnum`, or MySQL's position and type. Absent for a query. */
  readonly identity?: string;
  /** The type as the database names it. Empty for a query's column. */
  readonly sourceType: string;
  readonly type: DatabaseType;
  readonly comment: string | null;
  /** Whether the database sets it at every update, as with `ON UPDATE CURRENT_TIMESTAMP`. */
  readonly isSetOnUpdate?: boolean;
  /** Whether an index starts with it. */
  readonly isIndexed: boolean;
  /** MySQL: whether `SELECT *` omits it. */
  readonly isInvisible?: boolean;
  /** PostgreSQL: whether it is generated, and so absent from the log. */
  readonly isGenerated?: boolean;
  /** SQL for the exact value, with an instant in UTC. Copies and pages both select it. */
  readonly valueSql: string;
  /** SQL by which rows are sorted and compared, and for the text of a row's position in that order. */
  readonly orderSql: string;
  readonly positionSql: string;
  /** Converts the text of a position to SQL. */
  readonly literal: (position: string) => string;
  /** Converts the text of a value to JSON: a boolean, a time in ISO 8601, bytes as `\x00ff`, or else the text. */
  readonly recordValue: (text: string) => string | boolean | null;
  /**
   * Names the conversion in `recordValue`, so that `JsonPage` can do the same on raw bytes without calling it. `text`
   * means that the value is unchanged.
   */
  readonly recordForm: 'text' | 'boolean' | 'date' | 'timestamp' | 'timestamptz';
};

export type PageRequest = {
  readonly columns: readonly SourceColumn[];
  readonly key: readonly SourceColumn[];
  /** The key's positions in the last row of the previous page. */
  readonly after: readonly string[] | null;
  /** A page has more rows only if they repeat its last key. */
  readonly limit: number;
  readonly where: string;
};

export type CsvCopy = {
  /** CSV without a header. Each line starts with the row's number, and binary values are hexadecimal. */
  readonly chunks: AsyncIterable<Uint8Array>;
  /** After the last chunk: whether all values of a type are known to fit it, so that none needs checking. */
  readonly fits: (type: DatabaseType) => boolean;
  /** After the last chunk: whether a date may be MySQL's `0000-00-00`. */
  readonly mayHaveZeroDates: () => boolean;
};

export type Description = {
  readonly name: string;
  readonly comment: string | null;
  /** True for a view or query, whose rows may depend on the time zone. */
  readonly isComputed: boolean;
  /** The columns that the user may read. */
  readonly columns: readonly SourceColumn[];
  /** The other columns, or undefined if there are none. MySQL does not reveal their names. */
  readonly denied: readonly string[] | undefined;
  readonly primaryKey: readonly string[];
  readonly fromSql: string;
};

/** A relation in an open, read-only transaction. */
export type Relation = Description & {
  readonly serverZone: string;
  readonly query: (sql: string) => Promise<TextRow[]>;
  /**
   * Reads the next range of keys, as a JSON list of records. `next` is the following page's `after`, or null at the
   * end.
   */
  readonly page: (request: PageRequest) => Promise<{ json: Buffer; rows: number; next: string[] | null }>;
  /** Streams all rows with one statement. */
  readonly copy: (columns: readonly SourceColumn[]) => CsvCopy;
  /** A query for the position of a column's greatest value, among the rows that satisfy `where`. */
  readonly greatestSql: (column: SourceColumn, where: string) => string;
  /** SQL for a position minus an amount, such as `10 minutes` or `1000`. */
  readonly minusSql: (column: SourceColumn, position: string, amount: string) => string;
};

export const isNumeric = ({ type }: SourceColumn): boolean => /^(int|long|decimal|numeric)/.test(type);

export const recordFormOf = (type: DatabaseType): SourceColumn['recordForm'] =>
  (['boolean', 'date', 'timestamp', 'timestamptz'] as const).find((form) => form === type) ?? 'text';

export const listSql = (
  columns: readonly SourceColumn[],
  part: 'valueSql' | 'orderSql' | 'positionSql',
): string => columns.map((column) => column[part]).join(', ');

/** A user's query as a subquery. The line break ends a trailing comment. */
export const subquerySql = (query: string): string => `(${query.replace(/[;\s]+$/, '')}\n)`;
