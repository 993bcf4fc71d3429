import type { DuckOptions } from '../../platform/duckdb/session.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { SuppressionDeps } from '../../platform/privacy/suppressions.ts';
import type { Store } from '../../platform/store/store.ts';
import type { Catalog, TableName } from './catalog.ts';
import type { Cluster } from './cluster.ts';
import type { SnapshotGuard } from './commit.ts';
import type { Readers } from './governance.ts';
import type { DataFile, LiveFile } from './manifests/data-file.ts';
import type { TableMetadata } from './metadata.ts';
import type { Transform } from './partitions/transforms.ts';
import type { Policies } from './policy-schema.ts';
import type { RecoveryWindow } from './retention.ts';
import type { Column } from './schema/schema.ts';

/** The size of a file cache in bytes, and the folder of DuckDB's extensions. */
export type CacheSettings = { readonly maxBytes: number; readonly extensions: string };

/** `isStated` is false for the default of LASTRO_ZONE. */
export type InstallationZone = { readonly name: string; readonly isStated: boolean };

/**
 * The lake: the object store for its files and the catalog of its tables. Created once at the entry point and
 * passed down.
 */
export type Lake = {
  readonly store: Store;
  readonly catalog: Catalog;
  /** Location under which new tables are put: `<store url>/warehouse`. */
  readonly warehouse: string;
  readonly clock: () => Date;
  /** If absent, SQL that names no zone runs in UTC. */
  readonly zone?: InstallationZone | undefined;
  /** DuckDB resource limits for jobs that write to the lake. Default: those of `openDuckDb`. */
  readonly limits?: Omit<DuckOptions, 'temporaryParent'>;
  /** If absent, file caches have no limit and read whole files. */
  readonly cache?: CacheSettings;
  /**
   * The remote engine that writes the files of SQL models, silver merges and compaction. If absent,
   * in-process DuckDB writes them.
   */
  readonly cluster?: Cluster | undefined;
  /**
   * The recovery window: how long unreferenced files are kept so that a restored database can still use them.
   * If absent, they are deleted at once.
   */
  readonly recovery?: RecoveryWindow;
  /** What writers need to keep erased records out. Absent if the lake belongs to no installation. */
  readonly erasures?: SuppressionDeps & { readonly policies: () => Promise<Policies> };
  /** If absent, no row is under a legal hold. */
  readonly holds?: LakeHolds;
  /** Frees the name gold.ordens for a user's table, by dropping the built-in table of orders if nothing uses it. */
  readonly orderList?: { readonly requireUnused: () => Promise<void>; readonly remove: () => Promise<void> };
};

/** Held rows that a change removed: the table that now has them, and the ids of their holds. */
export type HeldCopy = { readonly table: string; readonly rows: number; readonly holds: readonly string[] };

export type LakeHolds = SnapshotGuard & {
  /**
   * Saves what discarding a table's old snapshots would lose: removed rows that are under a legal hold, and who owned
   * the codes (such as customer numbers) in removed rows. With `isDropped`, the current rows count as removed too. Call
   * it before discarding snapshots. Safe to interrupt and to repeat.
   */
  readonly keep: (table: string, options?: { isDropped?: boolean }) => Promise<HeldCopy[]>;
  /** Deletes the copied rows whose holds were lifted. */
  readonly release: () => Promise<void>;
};

/** A table as it was when it was loaded. Immutable: load again to see later commits. */
export type Table = {
  readonly name: TableName;
  readonly metadata: TableMetadata;
  readonly metadataLocation: string;
};

/**
 * A partition field, such as `{ column: 'at', transform: 'day' }` or `{ column: 'id', transform: 'bucket[16]'
 * }`.
 */
export type PartitionBy = {
  readonly column: string;
  readonly transform: Transform;
  /**
   * Name of the partition field. Default: the column's name, with a suffix such as `_day` or `_bucket` unless
   * the transform is identity.
   */
  readonly name?: string;
};

/** A sort column, in ascending order with nulls first. */
export type SortBy = { readonly column: string };

export type TableDefinition = {
  readonly columns: readonly Column[];
  readonly partitionBy?: readonly PartitionBy[];
  readonly sortBy?: readonly SortBy[];
  readonly properties?: Readonly<Record<string, string>>;
  /**
   * For a table whose name a user chooses: the only writer allowed, such as `pipeline bcb_sgs`. `ensureTable`
   * refuses any other writer. Omit it for Lastro's own tables, whose names are fixed.
   */
  readonly owner?: string;
  /** Who may read the table over the API. Default: administrators, unless a policy names the table. */
  readonly readers?: Readers | undefined;
};

export type CommitOptions = {
  /**
   * Idempotency key: a second commit with the same id changes nothing and returns the first, as long as that
   * snapshot has not expired (see `expireSnapshots`). Default: a new id.
   */
  readonly commitId?: string;
  /** Joins the caller's transaction: the commit exists when, and only when, the transaction commits. */
  readonly tx?: Tx;
  /**
   * Drops the column bounds from the manifest entries of removed files. Erasures need this, because bounds
   * contain row values. The change can still be reverted while the files exist, but scans can then no longer
   * prune those files.
   */
  readonly forgetBounds?: boolean;
  /** Further keys of the snapshot summary, for example `lastro.run`. */
  readonly summary?: Readonly<Record<string, string>>;
  /** Table properties to set in the metadata file of the new snapshot. Without a new snapshot, they are not set. */
  readonly properties?: Readonly<Record<string, string>> | undefined;
};

export type Committed = {
  readonly snapshotId: string;
  readonly commitId: string;
  /**
   * True if a snapshot with this commit id already existed, for example after a lost response. Nothing was
   * changed.
   */
  readonly already: boolean;
  readonly table: Table;
};

export type Replacement = {
  /** The table as it was when the caller read the files that this commit replaces. */
  readonly basis: Table;
  readonly remove: readonly LiveFile[];
  readonly add: readonly DataFile[];
};
