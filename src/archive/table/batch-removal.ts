import { z } from 'zod';
import { ancestry, type Change, type Lake, type Snapshot, type Table, tableFiles } from '../../lake/lake.ts';

type CommittedBatch = { readonly batchId: string; readonly files: readonly string[] };

const batchesProperty = 'lastro.archive-batches';
const filesByBatch = z.record(z.string(), z.array(z.string()));

/** The snapshot summary of a commit, by which a restored database finds its batches even without the journal. */
export const batchesSummary = (batches: readonly CommittedBatch[]): Record<string, string> => ({
  [batchesProperty]: JSON.stringify(
    Object.fromEntries(batches.map(({ batchId, files }) => [batchId, files])),
  ),
});

/** The batches that a snapshot added. Up to release 0.11.0, each batch had a commit of its own, with the batch's id. */
export const batchesAddedBy = ({ summary }: Snapshot): CommittedBatch[] => {
  const commitId = summary['lastro.commit-id'];
  if (commitId?.startsWith('arc_')) return [{ batchId: commitId, files: [] }];

  const listed = filesByBatch.parse(JSON.parse(summary[batchesProperty] ?? '{}'));
  return Object.entries(listed).map(([batchId, files]) => ({ batchId, files }));
};

/** The ids of the commits whose snapshots are still in the table's history. */
const commitIdsOf = ({ metadata }: Table): Set<string> =>
  new Set(
    ancestry(metadata, metadata['current-snapshot-id']).flatMap(
      ({ summary }) => summary['lastro.commit-id'] ?? [],
    ),
  );

/**
 * Returns the change that removes an unverified batch from the archive table, or undefined if the table does
 * not contain it. Unless the batch has a snapshot of its own, its rows are found by their files, which
 * compaction and erasure never rewrite before verification.
 */
export const batchRemoval = async (
  lake: Lake,
  table: Table,
  { batchId, files }: CommittedBatch,
): Promise<Change | undefined> => {
  const commits = commitIdsOf(table);
  if (commits.has(`revert:${batchId}`)) return undefined;
  if (commits.has(batchId)) return { table, revert: batchId };
  const live = (await tableFiles(lake, table)).filter(({ path }) => files.includes(path));
  return live.length === 0 ? undefined : { table, replace: live, with: [], forgetBounds: true };
};
