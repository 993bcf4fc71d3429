import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';

/** `kconnect.events` is namespace `kconnect`, table `events`; the namespace may itself have dots. */
export type TableName = { readonly namespace: string; readonly name: string };

/** A table's current metadata location and version, which a compare-and-set checks. */
export type CatalogEntry = {
  readonly metadataLocation: string;
  /** The catalog's own version of the entry (Glue: VersionId). Absent where the location itself is compared. */
  readonly version?: string;
  /**
   * The metadata location that was last copied to this catalog from the primary one (`mirror.ts`). If it
   * differs from `metadataLocation`, another engine has committed since.
   */
  readonly published?: string;
};

export type LocatedTable = TableName & { readonly metadataLocation: string };

export type Swap = {
  /** The expected current entry; null to create the table. */
  readonly from: CatalogEntry | null;
  /** Location of the new metadata file; null: drop the entry. */
  readonly to: string | null;
};

/** A query with a name, `namespace.name`, that other queries read like a table. Every engine understands its SQL. */
export type LakeView = {
  readonly name: string;
  readonly about: string;
  readonly sql: string;
  /** Protected columns that the view's own SQL reads unmasked, because it returns nothing personal from them. */
  readonly unmasks?: readonly string[];
};

/**
 * A catalog holds one metadata pointer per table. `swap` is the commit point of every change in the lake: it
 * either moves the pointer from exactly `from` to `to`, or returns `conflict` and changes nothing. If it
 * throws, the outcome is unknown and the caller must check (see `commit.ts`).
 *
 * `tx` makes `load` and `swap` part of the caller's Postgres transaction; a catalog outside Postgres rejects
 * it.
 */
export type Catalog = {
  /** True if the catalog rejects `tx`, so that nothing else can be committed atomically with a table. */
  readonly alone?: true;
  readonly list: (namespace?: string) => Promise<TableName[]>;
  /** Every table with its metadata location. Absent if that takes a request for each table. */
  readonly locations?: () => Promise<LocatedTable[]>;
  /** Lists the lake's views. Absent if the catalog does not store views. */
  readonly views?: () => Promise<LakeView[]>;
  readonly load: (table: TableName, tx?: Tx) => Promise<CatalogEntry | null>;
  readonly swap: (table: TableName, swap: Swap, tx?: Tx) => Promise<'done' | 'conflict'>;
};

/** The namespace of the temporary tables that Trino or Athena write to. They are not tables of the lake. */
export const workNamespace = 'lastro_work';

/**
 * Whether a catalog entry is a lake table rather than a temporary table of Trino or Athena. A temporary table
 * shares files with a lake table, so table maintenance must never run on it.
 */
export const isLakeTable = ({ namespace }: TableName): boolean => namespace !== workNamespace;

export const isTableName = (text: string): boolean =>
  text.length <= 255 && /^[\p{L}\p{N}_-]+(\.[\p{L}\p{N}_-]+)+$/u.test(text);

/**
 * Parses `namespace.name`.
 * @throws ExpectedError for a name without a namespace, or with anything but letters, digits, `_`, `-` between the dots.
 */
export const parseTableName = (text: string): TableName => {
  if (!isTableName(text)) {
    throw new ExpectedError(
      `expected namespace.name for a table (letters, digits, _ and -), found ${JSON.stringify(text)}`,
    );
  }
  const dot = text.lastIndexOf('.');
  return { namespace: text.slice(0, dot), name: text.slice(dot + 1) };
};

export const formatTableName = ({ namespace, name }: TableName): string => `${namespace}.${name}`;
