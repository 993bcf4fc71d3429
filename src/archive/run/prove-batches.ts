import { commit, loadTable } from '../../lake/lake.ts';
import { mapSettled } from '../../platform/concurrency.ts';
import { publishJournal } from '../../platform/journal/journal.ts';
import { preparing, transaction } from '../../platform/postgres/pool.ts';
import { type Batch, markVerified, rejectBatch, requireBatches } from '../journal/batches.ts';
import type { Receipts } from '../journal/receipts.ts';
import { storeReceipts } from '../receipts/stored-receipts.ts';
import { batchRemoval } from '../table/batch-removal.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { planBatches, publishRoot, statementOf, VerificationError, verifyBatch } from '../writing/verify.ts';
import type { RunContext } from './context.ts';

type Passed = { readonly batch: Batch; readonly receipts: Receipts; readonly root: Buffer };

export type Failed = { readonly batch: Batch; readonly error: VerificationError };

const putsAtOnce = 8;

const verifyEach = async (
  { deps: { lake, pool }, rebuilder }: RunContext,
  batches: readonly Batch[],
): Promise<{ passed: Passed[]; failed: Failed[] }> => {
  const filesOf = await planBatches(lake, batches);
  const passed: Passed[] = [];
  const failed: Failed[] = [];

  for (const batch of batches) {
    try {
      passed.push({ batch, ...(await verifyBatch({ lake, db: pool, filesOf, rebuilder }, batch)) });
    } catch (error) {
      if (!(error instanceof VerificationError)) throw error;
      failed.push({ batch, error });
    }
  }
  return { passed, failed };
};

const rollBack = async ({ deps, run }: RunContext, { batch, error }: Failed): Promise<void> => {
  const removal = await batchRemoval(deps.lake, await loadTable(deps.lake, archivedOrdersTable), batch);
  // The batch's rows were not found for removal: another engine may have moved them to other files. Marking
  // the batch as rejected would then archive its orders twice.
  if (!removal) return;

  await commit(deps, { fence: run.fence }, [removal], (tx) =>
    rejectBatch(tx, run.fence, batch.batchId, { differences: error.differences.slice(0, 1_000) }),
  );
};

const sign = async ({ deps, run, counts }: RunContext, passed: readonly Passed[]): Promise<void> => {
  const { store } = deps.lake;
  await deps.failpoint?.('after-verify');

  // Store the receipts and the journal before publishing the Merkle roots, so that a restored database can
  // recover every batch whose root is published.
  await mapSettled(passed, putsAtOnce, ({ batch, receipts }) =>
    storeReceipts(store, batch.batchId, receipts),
  );
  await publishJournal(deps.journal);
  const signed = await mapSettled(passed, putsAtOnce, async ({ batch, root }) => {
    const published = await publishRoot({ store, keys: deps.keys }, statementOf(batch, root));
    await deps.failpoint?.('after-publish');
    return { batchId: batch.batchId, root, ...published };
  });

  const verifiedAt = deps.clock();
  const removeAfter = new Date(verifiedAt.getTime() + deps.removeDelayMs);
  await transaction(deps.pool, async (tx) => {
    for (const { batchId, ...proof } of signed) {
      await markVerified(preparing(tx), run.fence, batchId, { ...proof, verifiedAt, removeAfter });
    }
  });
  await deps.failpoint?.('after-proof');

  for (const { batch, receipts } of passed) {
    counts.archived += receipts.count;
    counts.batches++;
    deps.report?.proven?.(batch.areaId, batch.month, receipts.count);
  }
};

/**
 * Verifies committed batches by reading them back, then signs and publishes the Merkle root of each.
 * @returns the batches that failed verification, whose rows were removed from the table again
 */
export const proveBatches = async (context: RunContext, batchIds: readonly string[]): Promise<Failed[]> => {
  const batches = await requireBatches(context.deps.pool, batchIds);
  await context.deps.failpoint?.('before-verify');
  const { passed, failed } = await context.queues.verify(() => verifyEach(context, batches));

  for (const failure of failed) await rollBack(context, failure);
  if (passed.length > 0) await sign(context, passed);
  return failed;
};
