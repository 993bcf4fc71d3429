import { awaitsReconciliation } from '../../platform/journal/state.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { dueDeskOrders } from '../desk/due.ts';
import { deleteErasedFiles } from '../desk/files.ts';
import { removeDeskBatch } from '../desk/remove.ts';
import { writeDeskBatch } from '../desk/write.ts';
import { deskSource, findBatch, openBatches } from '../journal/batches.ts';
import { type ArchiveRun, type Counts, closeEmptyWindows } from '../journal/runs.ts';
import type { ArchiveDeps, ArchiveRequest } from '../writing/dependencies.ts';
import { mayRemove } from './batch.ts';
import { deskOrdersSkippedNotice } from './notices.ts';

/** The orders of a batch are locked together while their bodies are removed, so a batch is small. */
const maxBatchOrders = 500;

/**
 * Archives the desk's due orders. After a crash at any point, each order is whole in the database, or has a verified
 * copy and its key.
 * @throws VerificationError
 */
export const archiveDeskOrders = async (
  deps: ArchiveDeps,
  request: ArchiveRequest,
  held: ArchiveRun,
  counts: Counts,
): Promise<void> => {
  const { pool, clock, report } = deps;
  const run = { ...held, source: deskSource };
  if (await awaitsReconciliation(pool)) return report?.notice?.(deskOrdersSkippedNotice());

  const removeIfDue = async (batchId: string): Promise<void> => {
    request.signal?.throwIfAborted();
    const batch = await findBatch(pool, batchId);
    if (!batch || !mayRemove(batch, clock())) return;

    const { removed, changed } = await removeDeskBatch(deps, run, batch);
    counts.deskArchived += removed;
    counts.deskChanged += changed;
    report?.deskArchived?.(counts.deskArchived);
  };

  for (const { batchId } of await openBatches(pool, deskSource)) await removeIfDue(batchId);

  const size = Math.min(maxBatchOrders, deps.limits.batchOrders);
  for await (const due of dueDeskOrders(pool, request, run.at))
    for (let at = 0; at < due.orderKeys.length; at += size) {
      const written = await writeDeskBatch(deps, run, {
        ...due,
        orderKeys: due.orderKeys.slice(at, at + size),
      });
      counts.deskBytes += written?.bytes ?? 0;
      if (written) await removeIfDue(written.batchId);
    }

  // Even a run for one area has seen all of its months, so the ledger's gaps are months with nothing due.
  await transaction(pool, (tx) => closeEmptyWindows(tx, run, undefined));

  const waiting = await openBatches(pool, deskSource);
  counts.deskWaiting = waiting.reduce((sum, { orders }) => sum + orders, 0);
  await deleteErasedFiles(pool, deps.lake, clock());
};
