import { randomUUID } from 'node:crypto';
import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { backoff, retry } from '../../platform/retry.ts';
import type { Store } from '../../platform/store/store.ts';
import { messageOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Catalog, type CatalogEntry, formatTableName, type TableName } from './catalog.ts';
import { withoutEmptiedSummaries } from './emptied-specs.ts';
import { cacheMetadata, MetadataError, readMetadata, writeLocation } from './io.ts';
import { formatMetadata, type TableMetadata } from './metadata.ts';
import { countRetirable, retireMetadata, withoutOldest } from './retention.ts';

export type CommitDeps = {
  readonly store: Store;
  readonly catalog: Catalog;
  readonly clock: () => Date;
  readonly holds?: SnapshotGuard;
};

export type SnapshotGuard = {
  /**
   * Whether the table's metadata may be replaced by `shortened`, which has fewer snapshots. False if a dropped
   * snapshot may contain rows that are under a legal hold and have not been copied yet.
   */
  readonly mayShorten: (
    table: { name: TableName; metadata: TableMetadata },
    shortened: TableMetadata,
    tx?: Tx,
  ) => Promise<boolean>;
};

export type CurrentTable = { readonly entry: CatalogEntry; readonly metadata: TableMetadata };

const attempts = 30;

export const loadCurrent = async (
  deps: CommitDeps,
  name: TableName,
  tx?: Tx,
): Promise<CurrentTable | null> => {
  const entry = await deps.catalog.load(name, tx);
  if (!entry) return null;

  try {
    return { entry, metadata: await readMetadata(deps.store, entry.metadataLocation) };
  } catch (error) {
    throw error instanceof MetadataError ? new UnreadableTableError(name, error) : error;
  }
};

/** A table is in the catalog, but Lastro cannot read its metadata, as with Iceberg format version 3. */
export class UnreadableTableError extends ExpectedError {
  constructor(name: TableName, cause: Error) {
    super(`table ${formatTableName(name)} cannot be read: ${cause.message}`, 1, { cause });
    this.name = 'UnreadableTableError';
  }
}

/**
 * Loads a table's catalog entry and metadata.
 * @throws ExpectedError if the table does not exist
 */
export const requireCurrent = async (deps: CommitDeps, name: TableName, tx?: Tx): Promise<CurrentTable> => {
  const current = await loadCurrent(deps, name, tx);
  if (!current) throw new ExpectedError(`table ${formatTableName(name)} not found in the catalog`, 1);
  return current;
};

/**
 * Commits one change to a table, with optimistic retries. `build` maps the current metadata to the next, or
 * to null if there is nothing to do. It may run several times, so its only side effect may be writing files.
 *
 * The commit point is the catalog's compare-and-set of the metadata location. Each attempt has a unique
 * location, and a late swap fails because its `from` is outdated. After any outcome but "done" (even
 * "conflict", since a client library may have retried a request whose response was lost), the table is
 * reloaded. The attempt counts as committed exactly if its location is current or in the metadata log. Files
 * of failed attempts are left to `removeOrphans`.
 *
 * With `tx`, the swap is part of the caller's transaction. An error aborts that transaction and is rethrown;
 * the caller retries with the same commit id.
 */
export const commitTable = async (
  deps: CommitDeps,
  name: TableName,
  tx: Tx | undefined,
  build: (current: CurrentTable) => Promise<TableMetadata | null>,
): Promise<CurrentTable & { readonly changed: boolean }> => {
  let failure: unknown;
  const tryCommit = async (): Promise<(CurrentTable & { readonly changed: boolean }) | null> => {
    const current = await requireCurrent(deps, name, tx);
    const built = await build(current);
    if (!built) return { ...current, changed: false };

    const next = await withoutEmptiedSummaries(deps.store, current.metadata, built);
    const shortened = withoutOldest(next, deps.clock());
    const isHeld =
      shortened !== next && (await deps.holds?.mayShorten({ name, metadata: next }, shortened, tx)) === false;
    const to = await writeNext(deps, current, isHeld ? next : shortened);
    try {
      if ((await deps.catalog.swap(name, { from: current.entry, to }, tx)) === 'done') {
        return { entry: { metadataLocation: to }, metadata: next, changed: true };
      }
      failure = new Error('concurrent commits conflicted');
    } catch (error) {
      if (tx) throw error;
      failure = error;
    }
    const landed = await findLanded(deps, name, to, tx);
    return landed && { ...landed, changed: true };
  };

  const committed = await retry(
    { attempts, isTransient: () => false, isFailure: (table) => table === null, waitMs: backoff(40, 2_000) },
    tryCommit,
  );
  if (committed) return committed;

  const reason = messageOf(failure);
  throw new Error(
    `could not commit to ${formatTableName(name)} in ${plainCount(attempts, 'attempt')}: ${reason}`,
    {
      cause: failure,
    },
  );
};

/**
 * Returns the current table if the metadata file at `location` was committed, otherwise null. Retries while
 * the catalog is unavailable.
 */
const findLanded = async (
  deps: CommitDeps,
  name: TableName,
  location: string,
  tx: Tx | undefined,
): Promise<CurrentTable | null> => {
  const policy = { attempts: tx ? 1 : 10, waitMs: backoff(100) };
  const current = await retry(policy, () => loadCurrent(deps, name, tx)).catch((error: unknown) => {
    throw new Error(
      `the outcome of a commit to ${formatTableName(name)} is unknown and the catalog is unavailable; retry with the same commit id, which applies the commit only once`,
      { cause: error },
    );
  });

  const history = current?.metadata['metadata-log'].map((entry) => entry['metadata-file']) ?? [];
  return current && [current.entry.metadataLocation, ...history].includes(location) ? current : null;
};

const writeNext = async (
  deps: CommitDeps,
  { entry, metadata }: CurrentTable,
  next: TableMetadata,
): Promise<string> => {
  const now = deps.clock();
  const minKept = Math.max(1, Number(next.properties['write.metadata.previous-versions-max'] ?? 20));
  const log = [
    ...metadata['metadata-log'],
    { 'metadata-file': entry.metadataLocation, 'timestamp-ms': metadata['last-updated-ms'] },
  ];
  const version = Number(/\/v?(\d+)[^/]*$/.exec(entry.metadataLocation)?.[1] ?? 0) + 1;
  const unread = countRetirable(log, minKept, now);
  // Old metadata files are deleted, or rewritten with a shorter snapshot history, before the commit. If the
  // commit is rolled back, the only effect is that the metadata log still names them.
  for (const old of log.slice(0, unread))
    await retireMetadata(deps, old['metadata-file'], metadata).catch(() => {});
  return writeMetadata(deps.store, version, {
    ...next,
    'last-updated-ms': Math.max(now.getTime(), metadata['last-updated-ms'], next['last-updated-ms']),
    'metadata-log': log.slice(unread),
  });
};

/** Writes a metadata file under a new name. @returns its location */
export const writeMetadata = async (
  store: Store,
  version: number,
  metadata: TableMetadata,
): Promise<string> => {
  const location = `${metadata.location}/metadata/${String(version).padStart(5, '0')}-${randomUUID()}.metadata.json`;
  const length = await writeLocation(store, location, formatMetadata(metadata));
  cacheMetadata(store, { location, metadata, length });
  return location;
};
