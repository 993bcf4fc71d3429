import { randomUUID } from 'node:crypto';
import { mapSettled } from '../../platform/concurrency.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import {
  type Catalog,
  formatTableName,
  isLakeTable,
  type LocatedTable,
  parseTableName,
  type TableName,
} from './catalog.ts';
import { type Change, commitChange, committedAs, removeNothing, rewriteFiles, toTable } from './changes.ts';
import { commitTable, loadCurrent, requireCurrent, writeMetadata } from './commit.ts';
import { indexDeletes, rowsIn } from './deletes.ts';
import { readManifest, readManifestList } from './io.ts';
import { hasLiveFiles, liveFile, liveFiles, manifestConcurrency } from './live-files.ts';
import type { DataFile, LiveFile, PartitionValue } from './manifests/data-file.ts';
import {
  ancestry,
  currentSnapshot,
  rolledBackProperty,
  rolledBackSnapshots,
  snapshotById,
  type TableMetadata,
} from './metadata.ts';
import { sameValue } from './partitions/transforms.ts';
import { evolveSchema, type SchemaChange } from './schema/evolution.ts';
import { newTableMetadata, withPartitioning } from './schema/table-definition.ts';
import { TableConflictError } from './snapshots.ts';
import type {
  CommitOptions,
  Committed,
  Lake,
  PartitionBy,
  Replacement,
  Table,
  TableDefinition,
} from './table.ts';

export const openLake = ({
  store,
  catalog,
  clock = () => new Date(),
}: {
  store: Store;
  catalog: Catalog;
  clock?: () => Date;
}): Lake => ({ store, catalog, clock, warehouse: `${store.url}/warehouse` });

/**
 * Fails early if the catalog cannot join a transaction. Call it before work that will commit with `tx`.
 * @throws ExpectedError
 */
export const requireTransactions = ({ catalog }: Lake, work: string): void => {
  if (!catalog.alone) return;
  throw new ExpectedError(
    `${work} commits a table together with its records in one PostgreSQL transaction, which a Glue catalog ` +
      'alone cannot join: expected LAKE_CATALOG=jdbc or jdbc+glue, found glue; nothing was done',
    1,
  );
};

export const listTables = async (lake: Pick<Lake, 'catalog'>, namespace?: string): Promise<TableName[]> =>
  (await lake.catalog.list(namespace)).filter(isLakeTable);

export const locateTables = async ({ catalog }: Pick<Lake, 'catalog'>): Promise<LocatedTable[]> => {
  if (catalog.locations) return (await catalog.locations()).filter(isLakeTable);

  const located = await mapSettled(await listTables({ catalog }), 4, async (name) => {
    const entry = await catalog.load(name);
    return entry ? [{ ...name, metadataLocation: entry.metadataLocation }] : [];
  });
  return located.flat();
};

/** Loads a table, or returns null if it does not exist. With `tx`, it sees that transaction's own commits. */
export const findTable = async (lake: Lake, name: string, tx?: Tx): Promise<Table | null> => {
  const parsed = parseTableName(name);
  const current = await loadCurrent(lake, parsed, tx);
  return current ? toTable(parsed, current) : null;
};

/**
 * Loads a table.
 * @throws ExpectedError if it does not exist
 */
export const loadTable = async (lake: Lake, name: string, tx?: Tx): Promise<Table> => {
  const parsed = parseTableName(name);
  return toTable(parsed, await requireCurrent(lake, parsed, tx));
};

export class TableExistsError extends ExpectedError {
  constructor(name: TableName) {
    super(`table ${formatTableName(name)} already exists in the catalog`, 1);
    this.name = 'TableExistsError';
  }
}

/**
 * Creates an empty table in its own folder. The folder name has a random part, so a re-created table never
 * shares files with a dropped one.
 * @throws TableExistsError
 */
export const createTable = async (
  lake: Lake,
  name: string,
  definition: TableDefinition,
  options: { tx?: Tx } = {},
): Promise<Table> => {
  const parsed = parseTableName(name);
  if (await lake.catalog.load(parsed, options.tx)) throw new TableExistsError(parsed);
  const folder = `${parsed.namespace}/${parsed.name}-${randomUUID().slice(0, 8)}`;
  const metadata = newTableMetadata(definition, `${lake.warehouse}/${folder}`, lake.clock());
  const metadataLocation = await writeMetadata(lake.store, 0, metadata);
  if ((await lake.catalog.swap(parsed, { from: null, to: metadataLocation }, options.tx)) === 'conflict') {
    // A retried catalog request conflicts with the entry that its first attempt created, which counts as
    // success.
    const now = await lake.catalog.load(parsed, options.tx);
    if (now?.metadataLocation !== metadataLocation) throw new TableExistsError(parsed);
  }
  return { name: parsed, metadata, metadataLocation };
};

/**
 * Removes the table from the catalog. Its files stay, so it can be re-registered from its last metadata file,
 * until `purgeDroppedTable` (maintenance/expire.ts) removes them.
 * @throws ExpectedError if the table does not exist
 */
export const dropTable = async (lake: Lake, name: string, options: { tx?: Tx } = {}): Promise<Table> => {
  const parsed = parseTableName(name);
  for (let attempt = 1; attempt <= 10; attempt++) {
    const current = await requireCurrent(lake, parsed, options.tx);
    const dropped = await lake.catalog.swap(parsed, { from: current.entry, to: null }, options.tx);
    if (dropped === 'done') return toTable(parsed, current);
  }
  throw new Error(`${name} is being written to; stop its writers and drop it again`);
};

/** Appends files. An append never conflicts with concurrent commits. */
export const append = (
  lake: Lake,
  name: string,
  change: { add: readonly DataFile[] },
  options: CommitOptions = {},
): Promise<Committed> =>
  commitChange(lake, name, { operation: 'append', add: change.add, remove: removeNothing }, options);

/**
 * Commits a compaction, which replaces files with others that hold the same rows.
 * @throws TableConflictError if a removed file is no longer live or had rows deleted since `basis`
 */
export const replaceFiles = async (
  lake: Lake,
  name: string,
  change: Replacement,
  options: CommitOptions = {},
): Promise<Committed> => {
  const { metadata } = change.basis;
  const live = await liveFiles(
    lake.store,
    metadata,
    currentSnapshot(metadata),
    ({ content }) => content === 'deletes',
  );
  const deletes = [...new Set(change.remove.flatMap(indexDeletes(metadata, live)))];
  const [before, after] = [rowsIn(change.remove), rowsIn(change.add)];
  // A position delete removes at most one row, an equality delete any number.
  const min = deletes.some(({ content }) => content === 'equality-deletes') ? 0 : before - rowsIn(deletes);
  if (after < min || after > before) {
    throw new Error(
      `compaction of ${name} would replace ${plainCount(before, 'row')} with ${after}; nothing was changed`,
    );
  }
  return rewriteFiles(lake, name, 'replace', change, options);
};

/**
 * Replaces files by others with fewer or changed rows (deletion, correction).
 * @throws TableConflictError as replaceFiles
 */
export const overwriteFiles = (
  lake: Lake,
  name: string,
  change: Replacement,
  options: CommitOptions = {},
): Promise<Committed> =>
  rewriteFiles(lake, name, change.add.length === 0 ? 'delete' : 'overwrite', change, options);

/**
 * Replaces all files of the given partitions (raw values in the default spec's order). Pass `basis` if the
 * new rows were computed from the old: the commit then fails if these partitions have changed since.
 * @throws TableConflictError
 */
export const overwritePartition = async (
  lake: Lake,
  name: string,
  change: {
    partitions: readonly (readonly PartitionValue[])[];
    add: readonly DataFile[];
    basis?: Table;
  },
  options: CommitOptions = {},
): Promise<Committed> => {
  const isNamed = (file: DataFile): boolean =>
    change.partitions.some(
      (partition) =>
        partition.length === file.partition.length &&
        partition.every((value, at) => sameValue(value, file.partition[at] ?? null)),
    );
  const stray = change.add.find((file) => !isNamed(file));
  if (stray)
    throw new Error(
      `${stray.path} belongs to partition ${stray.partition.join('/')}, which is not being overwritten`,
    );
  const pathsIn = async (metadata: TableMetadata): Promise<Set<string>> => {
    const files = await liveFiles(
      lake.store,
      metadata,
      currentSnapshot(metadata),
      ({ content }) => content === 'data',
    );
    const other = files.find((file) => file.specId !== metadata['default-spec-id']);
    if (other) {
      throw new Error(
        `${other.path} uses an older partition spec, so its rows cannot be overwritten by partition; compact the table first`,
      );
    }
    return new Set(files.filter(isNamed).map((file) => file.path));
  };
  const basis = change.basis ? await pathsIn(change.basis.metadata) : undefined;
  const remove = async (metadata: TableMetadata): Promise<ReadonlySet<string>> => {
    const paths = await pathsIn(metadata);
    if (basis && (paths.size !== basis.size || [...paths].some((path) => !basis.has(path)))) {
      throw new TableConflictError(`the partitions of ${name} being overwritten were changed concurrently`);
    }
    return paths;
  };
  return commitChange(lake, name, { operation: 'overwrite', add: change.add, remove }, options);
};

/**
 * Reverts one commit anywhere in the history: removes the files that it added and restores those that it
 * removed. Later commits are kept. Idempotent.
 * @throws TableConflictError if its files have since been rewritten or had rows deleted, or the files to
 * restore may have expired
 */
export const revertCommit = async (
  lake: Lake,
  name: string,
  commitId: string,
  options: CommitOptions = {},
): Promise<Committed> => {
  const { metadata } = await loadTable(lake, name, options.tx);
  const snapshot = committedAs(metadata, commitId);
  if (!snapshot)
    throw new Error(`${name} has no snapshot for commit ${commitId}; it never existed or has expired`);
  const manifests = (await readManifestList(lake.store, snapshot)).filter(
    (manifest) => manifest.addedSnapshotId === snapshot['snapshot-id'],
  );
  const entries = (
    await mapSettled(manifests, manifestConcurrency, (manifest) =>
      readManifest(lake.store, metadata, manifest),
    )
  )
    .flat()
    .filter((entry) => entry.snapshotId === snapshot['snapshot-id']);
  const added = new Set(entries.filter((entry) => entry.status === 'added').map((entry) => entry.file.path));
  const back = entries
    .filter((entry) => entry.status === 'deleted')
    .map((entry) => ({
      ...liveFile(entry),
      dataSequenceNumber: entry.sequenceNumber,
    }));
  const parent = snapshot['parent-snapshot-id'];
  const remove = async (current: TableMetadata): Promise<ReadonlySet<string>> => {
    // If the parent snapshot has expired, the files to restore may already be deleted.
    if (back.length > 0 && !current.snapshots.some((kept) => kept['snapshot-id'] === parent)) {
      throw new TableConflictError(`the state of ${name} before commit ${commitId} has expired`);
    }
    const live = await liveFiles(lake.store, current, currentSnapshot(current));
    const later = live.filter(
      (file) => file.content !== 'data' && file.sequenceNumber > snapshot['sequence-number'],
    );
    const deletesOf = indexDeletes(current, later);
    if (live.some((file) => file.content === 'data' && added.has(file.path) && deletesOf(file).length > 0))
      throw new TableConflictError(
        `rows of commit ${commitId} in ${name} have since been updated or deleted`,
      );
    return added;
  };
  const change: Change = { operation: 'overwrite', add: back, remove, restoresFiles: back.length > 0 };
  return commitChange(lake, name, change, { commitId: `revert:${commitId}`, ...options });
};

type PlainCommit = Pick<CommitOptions, 'tx'>;

const commitMetadata = async (
  lake: Lake,
  name: string,
  { tx }: PlainCommit,
  build: (metadata: TableMetadata) => TableMetadata | null,
): Promise<Table> => {
  const parsed = parseTableName(name);
  return toTable(parsed, await commitTable(lake, parsed, tx, async ({ metadata }) => build(metadata)));
};

/** Changes the columns, all changes in one commit. @throws Error as `evolveSchema` */
export const changeSchema = (
  lake: Lake,
  name: string,
  changes: readonly SchemaChange[],
  options: PlainCommit = {},
): Promise<Table> => commitMetadata(lake, name, options, (metadata) => evolveSchema(metadata, changes));

/**
 * Returns the table as it will be after these schema changes. Use it to write the data files for a commit
 * that passes the same changes as its `schema`.
 */
export const withSchemaChanges = (table: Table, changes: readonly SchemaChange[]): Table =>
  changes.length === 0 ? table : { ...table, metadata: evolveSchema(table.metadata, changes) };

/** Changes the partitioning of files written from now on. Existing files keep theirs until they are rewritten. */
export const changePartitioning = (
  lake: Lake,
  name: string,
  partitionBy: readonly PartitionBy[],
): Promise<Table> => commitMetadata(lake, name, {}, (metadata) => withPartitioning(metadata, partitionBy));

/** Sets table properties; null removes one. */
export const setProperties = (
  lake: Lake,
  name: string,
  properties: Readonly<Record<string, string | null>>,
  options: PlainCommit = {},
): Promise<Table> =>
  commitMetadata(lake, name, options, (metadata) => {
    const merged = Object.entries({ ...metadata.properties, ...properties });
    return {
      ...metadata,
      properties: Object.fromEntries(
        merged.flatMap(([key, value]) => (value === null ? [] : [[key, value]])),
      ),
    };
  });

/**
 * Makes an ancestor snapshot current again. Later snapshots remain available for time travel until they
 * expire.
 * @throws ExpectedError if the snapshot is not an ancestor of the current one
 */
export const rollbackTo = (
  lake: Lake,
  name: string,
  snapshotId: string,
  options: PlainCommit = {},
): Promise<Table> =>
  commitMetadata(lake, name, options, (metadata) => {
    if (metadata['current-snapshot-id'] === snapshotId) return null;
    snapshotById(metadata, snapshotId);
    const history = ancestry(metadata, metadata['current-snapshot-id']).map((line) => line['snapshot-id']);
    if (!history.includes(snapshotId))
      throw new ExpectedError(`snapshot ${snapshotId} is not an ancestor of the current snapshot of ${name}`);
    const rolledBack = [...rolledBackSnapshots(metadata), ...history.slice(0, history.indexOf(snapshotId))];
    const now = Math.max(lake.clock().getTime(), metadata['last-updated-ms']);
    return {
      ...metadata,
      properties: { ...metadata.properties, [rolledBackProperty]: rolledBack.join(',') },
      'last-updated-ms': now,
      'current-snapshot-id': snapshotId,
      'snapshot-log': [...metadata['snapshot-log'], { 'snapshot-id': snapshotId, 'timestamp-ms': now }],
      refs: {
        ...metadata.refs,
        main: { ...metadata.refs.main, 'snapshot-id': snapshotId, type: 'branch' },
      },
    };
  });

/** The files of a table's current snapshot. */
export const tableFiles = (lake: Pick<Lake, 'store'>, table: Table): Promise<LiveFile[]> =>
  liveFiles(lake.store, table.metadata, currentSnapshot(table.metadata), hasLiveFiles);
