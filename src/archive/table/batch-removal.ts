import { ancestry, type Change, type Lake, type Table, tableFiles } from '../../lake/lake.ts';

/** The ids of the commits whose snapshots are still in the table's history. */
export const commitIdsOf = ({ metadata }: Table): Set<string> =>
  new Set(
    ancestry(metadata, metadata['current-snapshot-id']).flatMap(
      ({ summary }) => summary['lastro.commit-id'] ?? [],
    ),
  );

/**
 * Returns the change that removes an unverified batch from the archive table, or undefined if the table does
 * not contain it. Once the batch's snapshot has expired, its rows are found by their files, which compaction
 * and erasure never rewrite before verification.
 */
export const batchRemoval = async (
  lake: Lake,
  table: Table,
  { batchId, files }: { readonly batchId: string; readonly files: readonly string[] },
): Promise<Change | undefined> => {
  const commits = commitIdsOf(table);
  if (commits.has(`revert:${batchId}`)) return undefined;
  if (commits.has(batchId)) return { table, revert: batchId };
  const live = (await tableFiles(lake, table)).filter(({ path }) => files.includes(path));
  return live.length === 0 ? undefined : { table, replace: live, with: [], forgetBounds: true };
};
