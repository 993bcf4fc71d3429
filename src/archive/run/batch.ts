import { commit, loadTable } from '../../lake/lake.ts';
import type { SerialQueue } from '../../platform/concurrency.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import { addJournalEntry, publishJournal } from '../../platform/journal/journal.ts';
import * as ledger from '../../platform/ledger/ledger.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { messageOf } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import type { Notice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { recordedKey } from '../erasure/live-copies.ts';
import type { IdKinds } from '../items/party-ids.ts';
import {
  type Batch,
  committedEntry,
  findBatch,
  finishBatch,
  insertBatch,
  markVerified,
  type NewBatch,
  openBatches,
  rejectBatch,
} from '../journal/batches.ts';
import { type ArchiveRun, type Counts, restartWindow, sourceOf, startWindow } from '../journal/runs.ts';
import { makeLeaves } from '../receipts/receipt.ts';
import { storeReceipts } from '../receipts/stored-receipts.ts';
import { batchRemoval } from '../table/batch-removal.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import type { ArchiveDeps } from '../writing/dependencies.ts';
import { writeStage } from '../writing/parquet.ts';
import type { Stage } from '../writing/staging.ts';
import {
  publishRoot,
  statementOf,
  VerificationError,
  verifiedOrders,
  verifyBatch,
} from '../writing/verify.ts';
import type { Rebuilder } from '../writing/verify-pool.ts';
import { removeVerified } from './delete.ts';
import { deletionAwaitsReplicationNotice } from './notices.ts';

/** What the steps of a run share. */
export type RunContext = {
  readonly deps: ArchiveDeps;
  readonly run: ArchiveRun;
  /** The DuckDB session, opened lazily because most small runs have nothing to write. */
  readonly session: () => Promise<DuckSession>;
  readonly rebuilder: Rebuilder;
  /**
   * One queue for each step (DuckDB write, commit, verification, DynamoDB deletion), so that a step handles
   * one batch at a time.
   */
  readonly queues: Readonly<Record<'write' | 'commit' | 'verify' | 'remove', SerialQueue>>;
  readonly counts: Counts;
  /**
   * The attribute names of the orders seen in this run. An order that gains one of them after it was read is
   * not deleted from DynamoDB.
   */
  readonly knownNames: Set<string>;
  /** How the ids of each page of orders were read, if it had any to archive. */
  readonly usedIdKinds: IdKinds[];
  readonly signal: AbortSignal;
};

/**
 * Archives the staged orders of one area and month: write Parquet, commit, verify, delete from DynamoDB. The
 * next batch is written while the previous one is verified, at most one ahead. After a crash, the next run
 * finds committed batches through `openBatches` and selects the other orders again.
 * @throws VerificationError if a committed batch does not read back correctly; its commit is then reverted
 */
export const archiveWindow = async (context: RunContext, stages: readonly Stage[]): Promise<void> => {
  const { deps, run, queues } = context;
  const [first] = stages;
  if (!first) return;
  const intervalId = await queues.commit(() => transaction(deps.pool, (tx) => startWindow(tx, run, first)));
  await runInterval(context, intervalId, async () => {
    let verifying: Promise<void> = Promise.resolve();
    try {
      for (const stage of stages) {
        context.signal.throwIfAborted();
        const batchId = await commitStage(context, intervalId, stage);
        const former = verifying;
        verifying = verifyAndPublish(context, batchId);
        verifying.catch(() => {});
        await deps.failpoint?.('ahead-commit');
        await former;
      }
      await verifying;
    } finally {
      // Wait for the last verification even if an earlier batch failed, so that no work continues after this
      // function returns.
      await verifying.catch(() => {});
    }
  });
  for (const batch of await dueForRemoval(context, intervalId))
    await queues.remove(() => removeBatch(context, batch));
};

/** Runs `work` for a ledger interval, and marks the interval as done or failed. */
const runInterval = async (
  { deps, run }: RunContext,
  id: string,
  work: () => Promise<void>,
): Promise<void> => {
  const { fence, runId } = run;
  try {
    await work();
  } catch (error) {
    const message = messageOf(error);
    // Recording the failure can itself fail, after a lost lease or in a database outage. Keep the original
    // error.
    await transaction(deps.pool, (tx) => ledger.markFailed(tx, { id, fence, runId, error: message })).catch(
      () => {},
    );
    throw error;
  }
  await transaction(deps.pool, (tx) => ledger.markDone(tx, { id, fence, runId, output: { run: runId } }));
};

const commitStage = async (
  { deps, run, session, queues, counts }: RunContext,
  intervalId: string,
  stage: Stage,
): Promise<string> => {
  const { lake, pool } = deps;
  const archivedAt = deps.clock();
  const batchId = newId('arc', archivedAt);
  const table = await loadTable(lake, archivedOrdersTable);
  const file = await queues.write(async () =>
    writeStage({ lake, session: await session() }, table, stage, archivedAt),
  );
  await deps.failpoint?.('after-parquet');
  const { orders } = stage;
  const receipts = { orders, ...makeLeaves(orders, archivedAt.toISOString()) };
  const batch: Omit<NewBatch, 'snapshotId'> = {
    batchId,
    runId: run.runId,
    intervalId,
    source: sourceOf(run.table),
    areaId: stage.areaId,
    month: stage.month,
    orders: orders.ids.length,
    bytes: file.bytes,
    files: [file.path],
    tableKey: deps.mapping && recordedKey(deps.mapping),
    archivedAt,
  };
  // The Iceberg catalog entry, the batch record and its receipts commit atomically. If the database's
  // response is lost, the next run checks whether the batch exists.
  const request = { fence: run.fence, id: batchId, runId: run.runId };
  const commitBatch = (): Promise<void> =>
    commit(
      { lake, pool },
      request,
      [{ table: archivedOrdersTable, append: [file] }],
      async (tx, { snapshots }) => {
        await insertBatch(
          tx,
          run.fence,
          { ...batch, snapshotId: snapshots[archivedOrdersTable] ?? '' },
          receipts,
        );
        await addJournalEntry(tx, committedEntry.kind, { batchId, files: batch.files });
        await deps.failpoint?.('before-commit');
      },
    );
  await queues.commit(commitBatch);
  await deps.failpoint?.('after-commit');
  counts.bytes += file.bytes;
  return batchId;
};

const requireBatch = async ({ deps }: RunContext, batchId: string): Promise<Batch> => {
  const batch = await findBatch(deps.pool, batchId);
  if (!batch) throw new Error(`batch ${batchId} is missing from the database after its commit`);
  return batch;
};

/**
 * Verifies a committed batch by reading it back, then signs and publishes its Merkle root. Reverts the commit
 * if verification fails.
 */
const verifyAndPublish = async (context: RunContext, batchId: string): Promise<void> => {
  const { deps, run, counts } = context;
  const { lake, pool, keys } = deps;
  const batch = await requireBatch(context, batchId);
  await deps.failpoint?.('before-verify');
  try {
    const { receipts, root } = await context.queues.verify(() =>
      verifyBatch({ lake, db: pool, rebuilder: context.rebuilder }, batch),
    );
    await deps.failpoint?.('after-verify');
    // Store the receipts and the journal before publishing the Merkle root, so that a restored database can
    // recover every batch whose root is published.
    await Promise.all([storeReceipts(lake.store, batchId, receipts), publishJournal(deps.journal)]);
    const published = await publishRoot({ store: lake.store, keys }, statementOf(batch, root));
    await deps.failpoint?.('after-publish');
    const verifiedAt = deps.clock();
    const removeAfter = new Date(verifiedAt.getTime() + deps.removeDelayMs);
    await transaction(pool, (tx) =>
      markVerified(tx, run.fence, batchId, { root, ...published, verifiedAt, removeAfter }),
    );
    await deps.failpoint?.('after-proof');
    counts.archived += receipts.count;
    counts.batches++;
    deps.report?.proven?.(batch.areaId, batch.month, receipts.count);
  } catch (error) {
    if (!(error instanceof VerificationError)) throw error;
    const removal = await batchRemoval(lake, await loadTable(lake, archivedOrdersTable), batch);
    // The batch's rows were not found for removal: another engine may have moved them to other files. Marking
    // the batch as rejected would then archive its orders twice.
    if (!removal) throw error;
    await commit({ lake, pool }, { fence: run.fence }, [removal], async (tx) => {
      await rejectBatch(tx, run.fence, batchId, { differences: error.differences.slice(0, 1_000) });
    });
    throw error;
  }
};

const dueForRemoval = async ({ deps, run }: RunContext, intervalId: string): Promise<Batch[]> => {
  const open = await openBatches(deps.pool, sourceOf(run.table));
  return open.filter((batch) => batch.intervalId === intervalId && mayRemove(batch, deps.clock()));
};

export const mayRemove = (batch: Batch, now: Date): boolean =>
  batch.state === 'verified' && batch.removeAfter !== null && batch.removeAfter <= now;

const removeBatch = async (context: RunContext, batch: Batch): Promise<void> => {
  const { deps, run, counts, knownNames, signal } = context;
  const { lake, pool, keys, table } = deps;
  const removal = {
    pool,
    table,
    fence: run.fence,
    knownNames,
    isLogCopied: deps.isLogCopied,
    notice: (notice: Notice) => deps.report?.notice?.(notice),
    failpoint: deps.failpoint,
  };
  for await (const orders of verifiedOrders({ lake, db: pool, jwks: publicJwks(keys) }, batch)) {
    signal.throwIfAborted();
    const outcomes = await removeVerified(removal, orders);
    if (!outcomes) {
      const which = `${plainCount(batch.orders, 'archived order')} of ${batch.areaId}`;
      deps.report?.notice?.(deletionAwaitsReplicationNotice({ which }));
      return;
    }
    for (const name of ['removed', 'removedBytes', 'gone', 'changed', 'unprovable'] as const)
      counts[name] += outcomes[name] ?? 0;
    deps.report?.removed?.(outcomes.removed ?? 0);
  }
  await transaction(pool, (tx) => finishBatch(tx, run.fence, batch.batchId));
  await deps.failpoint?.('after-finish');
};

/**
 * Resumes a batch from an earlier run: verifies it if necessary, and deletes its orders from DynamoDB if the
 * configured deletion delay has passed.
 */
export const resumeBatch = async (
  context: RunContext,
  { batchId, state, intervalId }: Batch,
): Promise<void> => {
  const { deps, run } = context;
  context.signal.throwIfAborted();
  if (state === 'committed') {
    const interval = await ledger.readInterval(deps.pool, intervalId);
    if (!interval) throw new Error(`batch ${batchId} refers to interval ${intervalId}, which does not exist`);
    const id = await transaction(deps.pool, (tx) => restartWindow(tx, run, interval));
    await runInterval(context, id, () => verifyAndPublish(context, batchId));
  }
  const now = await requireBatch(context, batchId);
  if (mayRemove(now, deps.clock())) await removeBatch(context, now);
};
