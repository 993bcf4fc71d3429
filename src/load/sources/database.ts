import type { LocalFile } from '../../files/files.ts';
import type { DatabaseType } from '../../platform/columns/database-type.ts';
import type { RelationRequest } from '../../platform/databases/relation.ts';
import { databaseAddress } from '../../shared/database-url.ts';

/** A table or a query in PostgreSQL, MySQL or MariaDB. */
export type DatabaseSource = RelationRequest;

/** A query's result as a CSV file without a header, whose first column is the row's number. */
export type DatabaseFile = LocalFile & {
  readonly fields: readonly {
    readonly title: string;
    readonly type: DatabaseType;
    /** True if every value is known to fit the type, so that none needs checking. */
    readonly fits?: boolean;
  }[];
  /** The comment of the table, and of each field that is a column of a table or view. */
  readonly comments: { readonly table: string | null; readonly fields: readonly (string | null)[] };
  /** Whether a date column may have MySQL's `0000-00-00`. */
  readonly mayHaveZeroDates?: boolean;
  /** See `LoadedFile`. */
  readonly sourceZone: string | null;
};

export const databaseName = (source: DatabaseSource): string =>
  `${databaseAddress(source.url)} ${'table' in source ? source.table : '(query)'}`;
