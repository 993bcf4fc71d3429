import { randomUUID } from 'node:crypto';
import type { Store } from '../../platform/store/store.ts';
import { parseTableName, type TableName } from './catalog.ts';
import { type CurrentTable, commitTable, requireCurrent } from './commit.ts';
import { indexDeletes } from './deletes.ts';
import { liveFiles } from './live-files.ts';
import type { DataFile, LiveFile } from './manifests/data-file.ts';
import { ancestry, currentSnapshot, type Snapshot, type TableMetadata } from './metadata.ts';
import { withGcGuard } from './restored-files.ts';
import { type FileToAdd, type Operation, stageFiles, TableConflictError, withSnapshot } from './snapshots.ts';
import type { CommitOptions, Committed, Lake, Replacement, Table } from './table.ts';

/** Builds a `Table` from a name and its loaded catalog entry and metadata. */

export const toTable = (name: TableName, { entry, metadata }: CurrentTable): Table => ({
  name,
  metadata,
  metadataLocation: entry.metadataLocation,
});

export type Change = {
  readonly operation: Operation;
  readonly add: readonly FileToAdd[];
  /** True if `add` has files that an earlier snapshot removed. */
  readonly restoresFiles?: boolean;
  /**
   * Returns the paths of the files to remove. Called again for every commit attempt.
   * @throws TableConflictError
   */
  readonly remove: (metadata: TableMetadata) => Promise<ReadonlySet<string>>;
};

/**
 * Commits a change idempotently: if an ancestor of the current snapshot already has the commit id, that
 * snapshot is returned.
 * @throws ExpectedError if the table does not exist; any error of `change.remove`
 */
export const commitChange = async (
  lake: Lake,
  name: string,
  change: Change,
  options: CommitOptions,
): Promise<Committed> => {
  const parsed = parseTableName(name);
  const commitId = options.commitId ?? randomUUID();
  const loaded = await requireCurrent(lake, parsed, options.tx);
  const before = toTable(parsed, loaded);
  const found = committedAs(before.metadata, commitId);
  if (found) return { snapshotId: found['snapshot-id'], commitId, already: true, table: before };
  const staged = await stageFiles(lake.store, before.metadata, change.add);
  const done = await commitTable(lake, parsed, options.tx, async ({ metadata }) => {
    if (committedAs(metadata, commitId)) return null;
    const remove = await change.remove(metadata);
    const { operation } = change;
    const built = await withSnapshot(lake, metadata, {
      operation,
      staged,
      remove,
      commitId,
      summary: options.summary ?? {},
      ...(options.forgetBounds ? { forgetBounds: true } : {}),
    });
    const next = { ...built, properties: { ...built.properties, ...options.properties } };
    return change.restoresFiles ? withGcGuard(next) : next;
  });
  const after = toTable(parsed, done);
  const snapshot = committedAs(after.metadata, commitId);
  return {
    snapshotId: snapshot?.['snapshot-id'] ?? staged.snapshotId,
    commitId,
    // Another process may have committed the same commit id between our check for it and our catalog update.
    already: snapshot !== undefined && snapshot['snapshot-id'] !== staged.snapshotId,
    table: after,
  };
};

/**
 * Finds the snapshot with this commit id in the current ancestry of the table. A rolled-back commit
 * is not found, so it can be applied again.
 */
export const committedAs = (metadata: TableMetadata, commitId: string): Snapshot | undefined =>
  ancestry(metadata, metadata['current-snapshot-id']).find(
    (snapshot) => snapshot.summary['lastro.commit-id'] === commitId,
  );

export const removeNothing = async (): Promise<ReadonlySet<string>> => new Set();

/**
 * Commits a replacement of files. The same commit removes the delete files that no longer apply to any data
 * file.
 */
export const rewriteFiles = async (
  lake: Lake,
  name: string,
  operation: Operation,
  { basis, remove, add }: Replacement,
  options: CommitOptions,
): Promise<Committed> => {
  const sequence = currentSnapshot(basis.metadata)?.['sequence-number'] ?? 0;
  // The new files keep the sequence number of the snapshot that they were computed from (`basis`), so that
  // deletes committed meanwhile by another engine still apply to them.
  const aged = add.map((file) =>
    file.content === 'data' ? { ...file, dataSequenceNumber: sequence } : file,
  );
  const targets = await deleteTargets(lake.store, basis.metadata, add);
  const leaving = async (metadata: TableMetadata): Promise<ReadonlySet<string>> => {
    const paths = new Set(remove.map((file) => file.path));
    const snapshot = currentSnapshot(metadata);
    const deletes = await liveFiles(lake.store, metadata, snapshot, ({ content }) => content === 'deletes');
    if (deletes.length === 0 && targets.length === 0) return paths;
    const data = await liveFiles(lake.store, metadata, snapshot, ({ content }) => content === 'data');
    const live = new Set(data.map(({ path }) => path));
    const moved = targets.find(({ path }) => !live.has(path));
    if (moved)
      throw new TableConflictError(`${moved.path} was replaced while rows were being deleted from it`);
    const newer = indexDeletes(
      metadata,
      deletes.filter(({ sequenceNumber }) => sequenceNumber > sequence),
    );
    if ([...remove, ...targets].some((file) => file.content === 'data' && newer(file).length > 0)) {
      throw new TableConflictError(
        `rows of ${metadata.location} were deleted while its files were rewritten`,
      );
    }
    const needed = new Set(
      data.filter(({ path }) => !paths.has(path)).flatMap(indexDeletes(metadata, deletes)),
    );
    for (const file of deletes)
      if (file.sequenceNumber <= sequence && !needed.has(file)) paths.add(file.path);
    return paths;
  };
  return commitChange(lake, name, { operation, add: aged, remove: leaving }, options);
};

/**
 * The data files that new delete files may refer to: those of the snapshot that the change was computed from
 * (`basis`). They must still be in the table at the commit.
 */
const deleteTargets = async (
  store: Store,
  basis: TableMetadata,
  add: readonly DataFile[],
): Promise<LiveFile[]> => {
  const deletes = add.filter(({ content }) => content !== 'data');
  if (deletes.length === 0) return [];
  const deletesOf = indexDeletes(
    basis,
    deletes.map((file) => ({ ...file, sequenceNumber: Number.POSITIVE_INFINITY })),
  );
  const data = await liveFiles(store, basis, currentSnapshot(basis), ({ content }) => content === 'data');
  return data.filter((file) => deletesOf(file).length > 0);
};
