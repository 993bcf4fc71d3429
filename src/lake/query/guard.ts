import { quoteName } from '../../platform/duckdb/session.ts';
import type { QueryNotice } from '../../shared/wording/query-notices.ts';
import type { TableFacts, TableProperties } from '../iceberg/governance.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { type Predicate, predicateSql } from '../iceberg/scan/predicate.ts';
import type { Schema } from '../iceberg/schema/schema.ts';

/**
 * Describes a query's read of one table. `columns` is `all` if the query reads every column, or if its
 * columns cannot be determined.
 */
export type TableRead = {
  readonly table: string;
  /** Schema of the version being read. `current` is the table's latest schema. */
  readonly schema: Schema;
  readonly current: Schema;
  readonly properties: TableProperties;
  readonly columns: ReadonlySet<string> | 'all';
  /** The lower-case column names that the query's text has. A pseudonym is computed only if it is among them. */
  readonly named?: ReadonlySet<string>;
  /** Sequence number of the oldest snapshot that the query can reach. */
  readonly sequence?: number | undefined;
  /**
   * Looks up another table by name, so that the guard can inspect the tables that this one is derived from.
   */
  readonly find: (name: string) => Promise<TableFacts | null>;
  /** Lists the lake's tables. */
  readonly tableNames?: () => Promise<readonly string[]>;
  /** Gives `properties` and `find` with the masks of personal data that no commit has examined. It may read rows. */
  readonly examined?: (policies: Policies) => Promise<Pick<TableRead, 'properties' | 'find' | 'tableNames'>>;
};

/** The rows and columns of a table that a caller may see. */
export type TableAccess = {
  /** Row filter: only matching rows are visible. */
  readonly rows: Predicate;
  /** Masked columns, each with the DuckDB expression over the table's columns that replaces its value. */
  readonly masks: ReadonlyMap<string, string>;
  /** The masked columns whose values are all replaced by null. */
  readonly hidden?: readonly string[];
  /** The names of the table's pseudonym columns, used or not. */
  readonly pseudonyms?: readonly string[];
  /** The masked columns that are known to have CPFs, and that have a pseudonym. */
  readonly maskedCpfs?: readonly string[];
  /** The pseudonyms that the query uses although their columns may have other codes than CPFs. */
  readonly nullPseudonyms?: readonly string[];
  /** The area whose pseudonyms the caller gets. */
  readonly pseudonymArea?: string;
  /** Columns to add after the stored ones, each with its DuckDB expression. */
  readonly added?: ReadonlyMap<string, string>;
  /** Secret DuckDB variables that those expressions read. */
  readonly variables?: Readonly<Record<string, string>>;
};

/** Says that a query joins, groups, filters or counts distinct values by a column that is masked for its reader. */
export type MaskNotice = Extract<QueryNotice, { code: 'masked_column' }>;

/**
 * Decides what the caller may see of a table. Called for each table of a query before any data is read.
 * @throws QueryError if access is denied
 */
export type Guard = (read: TableRead) => Promise<TableAccess>;

/**
 * Returns a SELECT of `relation` with the row filter and masks applied. The user's conditions and functions
 * must never be evaluated on hidden rows or values, because an error, or its absence, could reveal them. The
 * no-op LIMIT stops DuckDB from pushing them down.
 */
export const guardedSql = (relation: string, schema: Schema, { rows, masks, added }: TableAccess): string => {
  const columns = schema.fields.map(({ name }) => {
    const mask = masks.get(name);
    return mask === undefined ? quoteName(name) : `${mask} AS ${quoteName(name)}`;
  });
  for (const [name, sql] of added ?? []) columns.push(`${sql} AS ${quoteName(name)}`);

  return `SELECT ${columns.join(', ')} FROM ${relation} AS t WHERE ${predicateSql(schema, rows)} LIMIT 9223372036854775807`;
};
