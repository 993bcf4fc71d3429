import { mapSettled } from '../../platform/concurrency.ts';
import { runLease } from '../../platform/jobs/run-lease.ts';
import { isHeld } from '../../platform/ledger/leases.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { sumOf } from '../../shared/sum.ts';
import { type ScanPosition, type Selected, selectOrders } from '../dynamodb/scan.ts';
import { findBatch, openBatches, reopenRemoval } from '../journal/batches.ts';
import { closeEmptyWindows, pipeline, readScan, saveScan, sourceOf, tableOf } from '../journal/runs.ts';
import { usesItemKeys } from '../mapping/mapping.ts';
import { removeStage, type Stage } from '../writing/staging.ts';
import { archiveWindows, resumeBatches } from './batch.ts';
import { type AlreadyArchived, type Chunk, openSink } from './classify.ts';
import type { RunContext } from './context.ts';
import { groupSmall } from './groups.ts';
import { ordersNotIndexedNotice } from './notices.ts';
import type { Selection } from './selection.ts';

/**
 * Number of groups of areas and months archived concurrently: one is written while another is verified and a third
 * is deleted from DynamoDB.
 */
const groupsAtOnce = 3;

/**
 * Selects due orders and archives them in chunks. The next chunk is selected while the previous one is
 * archived, at most one ahead. The scan position is saved once all orders before it are archived, so after a
 * crash only the unfinished chunks are selected again.
 */
export const selectAndArchive = async (
  context: RunContext,
  selection: Selection,
  folder: string,
): Promise<void> => {
  const { deps, run } = context;
  // If archiving one chunk of orders fails, the selection of the next is aborted.
  const failed = new AbortController();
  const signal = AbortSignal.any([context.signal, failed.signal]);
  const { facts, cutoff, areaId, unindexed } = selection;

  context.counts.unindexed = unindexed;
  if (facts.index && unindexed > 0) {
    const { partitionKey, sortKey } = facts.index;
    const keys = deps.mapping
      ? `${partitionKey.name} or ${sortKey.name} of its type`
      : 'area or creation date';
    deps.report?.notice?.(ordersNotIndexedNotice({ unindexed, keys }));
  }

  // A run limited to one area must not read or save the whole table's scan position.
  const isWhole = areaId === undefined;
  // A position is an item's key, and one such as `CUSTOMER#<CPF>` must not be stored.
  const isResumable = isWhole && !usesItemKeys(deps.mapping);
  const from = isResumable && !facts.index ? await readScan(deps.pool, run.table) : undefined;
  const sink = await openSink(context, cutoff, folder);
  const { onPage } = sink;
  const orders = selectOrders(deps.table, { ...selection, segments: deps.segments, from, signal, onPage });
  await inChunks(context, orders, { sink, failed }, async (chunk, position) => {
    await archiveChunk(context, chunk);
    if (isResumable && position !== undefined) await saveScan(deps.pool, run.table, position);
  });
  if (isWhole) await saveScan(deps.pool, run.table, null);
  if (isWhole && !facts.index) context.counts.fullScans++;
  // A resumed scan has not seen the earlier orders, so it cannot tell which areas and months have nothing to
  // archive.
  if (from === undefined) await transaction(deps.pool, (tx) => closeEmptyWindows(tx, run, areaId));
};

type ChunkOptions = {
  readonly sink: Awaited<ReturnType<typeof openSink>>;
  readonly failed: AbortController;
};

/**
 * Selects the next chunk of orders while the previous one is archived. It waits for all work even on failure,
 * because the lease is released afterwards.
 */
const inChunks = async (
  context: RunContext,
  orders: AsyncGenerator<Selected>,
  { sink, failed }: ChunkOptions,
  archive: (chunk: Chunk, position?: ScanPosition) => Promise<void>,
): Promise<void> => {
  const { deps, counts } = context;
  // Staging a full chunk of orders before archiving it gives large files, but archiving starts at a quarter
  // of that if the CPUs would otherwise be idle.
  const minChunkOrders = deps.limits.chunkOrders / 4;
  let isArchiving = false;
  let inWork: Promise<void> = Promise.resolve();
  const handOver = async (position?: ScanPosition): Promise<void> => {
    await deps.failpoint?.('after-select');
    await inWork;
    const chunk = await sink.takeChunk();
    isArchiving = true;
    inWork = archive(chunk, position).finally(() => {
      isArchiving = false;
    });
    inWork.catch((error: unknown) => failed.abort(error));
  };
  try {
    for await (const { items, position } of orders) {
      await sink.take(items);
      deps.report?.selected?.(counts.read, sink.due());
      if (isArchiving) await deps.failpoint?.('ahead-select');
      failed.signal.throwIfAborted();
      if (sink.isFull() || (!isArchiving && sink.staged() >= minChunkOrders)) await handOver(position);
    }
    await sink.warn();
    await handOver();
    await inWork;
  } finally {
    await inWork.catch(() => {});
  }
};

const archiveChunk = async (context: RunContext, { windows, again }: Chunk): Promise<void> => {
  const filled = windows.filter((stages) => stages.length > 0);
  const ordersOf = (stages: readonly Stage[]): number => sumOf(stages, ({ orders }) => orders.ids.length);

  await mapSettled(groupSmall(filled, ordersOf, context.deps.limits), groupsAtOnce, async (group) => {
    await archiveWindows(context, group);
    for (const stage of group.flat()) await removeStage(stage);
  });
  await archiveAgain(context, again);
};

const archiveAgain = async (context: RunContext, again: AlreadyArchived): Promise<void> => {
  const { deps, run } = context;
  if (again.size === 0) return;
  for (const [batchId, positions] of again) {
    const source = (await findBatch(deps.pool, batchId))?.source ?? '';
    // Skip the batch while another archive run holds the lease on the DynamoDB table that the batch came
    // from.
    if (source !== sourceOf(run.table) && (await isHeld(deps.pool, runLease(pipeline, tableOf(source))))) {
      context.counts.waiting += positions.length;
      continue;
    }
    await transaction(deps.pool, (tx) =>
      reopenRemoval(tx, run.fence, batchId, positions, sourceOf(run.table)),
    );
    context.counts.again += positions.length;
  }
  const open = await openBatches(deps.pool, sourceOf(run.table));
  await resumeBatches(
    context,
    open.filter(({ batchId }) => again.has(batchId)),
  );
};
