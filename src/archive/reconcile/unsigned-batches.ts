import { ancestry, type Change, checkTable, findTable, type Lake, type Table } from '../../lake/lake.ts';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import { type Batch, committedEntry, finishedEntry } from '../journal/batches.ts';
import { batchesAddedBy, batchRemoval } from '../table/batch-removal.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { rootKey, rootsFolder } from '../writing/verify.ts';
import type { RecoverDeps } from './recover-batch.ts';

type Candidate = Pick<Batch, 'batchId' | 'files'> & { readonly state?: Batch['state'] };

/**
 * A batch that was committed but never signed. `removal` is the change that deletes its rows from the archive
 * table, or undefined if only the batch's database record is left.
 */
export type UnsignedBatch = { readonly batchId: string; readonly removal: Change | undefined };

/**
 * Finds the batches without a signed Merkle root that are still in the archive table or await verification.
 * If such a batch's orders have left DynamoDB, it was signed and its root was lost. Its rows are then the
 * only copy, so it is reported in `problems` instead.
 */
export const findUnsignedBatches = async (
  { pool, lake }: Pick<RecoverDeps, 'pool' | 'lake'>,
  backlog: Backlog,
): Promise<{ unsigned: UnsignedBatch[]; problems: string[] }> => {
  const table = await findTable(lake, archivedOrdersTable).catch(() => null);
  // Release 0.3.0 did not journal the commits of batches, so the table's history is searched too.
  const history = table ? ancestry(table.metadata, table.metadata['current-snapshot-id']) : [];
  const later: Candidate[] = [
    ...history.flatMap(batchesAddedBy),
    ...entriesOf(backlog, committedEntry.kind, committedEntry.shape),
  ];
  // Include rejected batches: repeating an interrupted reconciliation brings their files back into the table.
  const { rows: recorded } = await pool.query<Candidate>(
    `SELECT batch_id AS "batchId", files, state FROM archive_batches
     WHERE state IN ('committed', 'rejected') OR batch_id = ANY ($1)`,
    [later.map(({ batchId }) => batchId)],
  );
  const signed = new Set(await Array.fromAsync(lake.store.list(rootsFolder), ({ key }) => key));
  const finished = new Set(
    entriesOf(backlog, finishedEntry.kind, finishedEntry.shape).map(({ batchId }) => batchId),
  );
  const unsigned: UnsignedBatch[] = [];
  const problems: string[] = [];
  for (const [batchId, batch] of new Map([...later, ...recorded].map((each) => [each.batchId, each]))) {
    if (signed.has(rootKey(batchId)) || batch.state === 'verified' || batch.state === 'finished') continue;
    if (finished.has(batchId)) {
      problems.push(
        `batch ${batchId} has no signed root, and its orders have left DynamoDB; restore ${rootKey(batchId)}`,
      );
      continue;
    }
    const removal = table ? await removalIfReadable(lake, table, batch) : undefined;
    if (removal || batch.state === 'committed') unsigned.push({ batchId, removal });
  }
  return { unsigned, problems };
};

/**
 * Returns the change that removes a batch's rows, or undefined if the archive table is damaged. The damage is
 * not an error here, because the reconciliation after a database restore reports it later.
 */
const removalIfReadable = (lake: Lake, table: Table, batch: Candidate): Promise<Change | undefined> =>
  batchRemoval(lake, table, batch).catch(async (error: unknown) => {
    if ((await checkTable(lake, table)).problem === null) throw error;
    return undefined;
  });
