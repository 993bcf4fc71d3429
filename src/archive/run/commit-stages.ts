import { commit, type DataFile, loadTable, type Table } from '../../lake/lake.ts';
import { addJournalEntry } from '../../platform/journal/journal.ts';
import { preparing } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { sumOf } from '../../shared/sum.ts';
import { recordedKey } from '../erasure/live-copies.ts';
import { committedEntry, insertBatch, type NewBatch } from '../journal/batches.ts';
import type { NewReceipts } from '../journal/receipts.ts';
import { sourceOf } from '../journal/runs.ts';
import { makeLeaves } from '../receipts/receipt.ts';
import { batchesSummary } from '../table/batch-removal.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { writeStage } from '../writing/parquet.ts';
import type { Stage } from '../writing/staging.ts';
import type { RunContext } from './context.ts';

/** The staged orders of one batch, and the ledger interval of their area and month. */
export type StagedBatch = { readonly stage: Stage; readonly intervalId: string };

type WrittenBatch = {
  readonly batch: Omit<NewBatch, 'snapshotId'>;
  readonly file: DataFile;
  readonly receipts: NewReceipts;
};

const writeBatch = async (
  { deps, run, session }: RunContext,
  table: Table,
  { stage, intervalId }: StagedBatch,
): Promise<WrittenBatch> => {
  // Each batch has its own time, by which its rows are recognised after a compaction.
  const archivedAt = deps.clock();
  const file = await writeStage({ lake: deps.lake, session: await session() }, table, stage, archivedAt);
  await deps.failpoint?.('after-parquet');

  const { orders } = stage;
  const batch = {
    batchId: newId('arc', archivedAt),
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
  return { batch, file, receipts: { orders, ...makeLeaves(orders, archivedAt.toISOString()) } };
};

/**
 * Writes a file for each batch, and commits the files, the batches' records and their receipts atomically. If the
 * database's response is lost, the next run checks whether the batches exist.
 * @returns the batches' ids
 */
export const commitStages = async (
  context: RunContext,
  staged: readonly StagedBatch[],
): Promise<string[]> => {
  const { deps, run, queues, counts } = context;
  const table = await loadTable(deps.lake, archivedOrdersTable);
  const written = await queues.write(() =>
    Array.fromAsync(staged, (each) => writeBatch(context, table, each)),
  );

  const batches = written.map(({ batch }) => batch);
  const change = {
    table: archivedOrdersTable,
    append: written.map(({ file }) => file),
    summary: batchesSummary(batches),
  };
  await queues.commit(() =>
    commit(deps, { fence: run.fence, runId: run.runId }, [change], async (client, { snapshots }) => {
      const tx = preparing(client);
      const snapshotId = snapshots[archivedOrdersTable] ?? '';

      for (const { batch, receipts } of written) {
        await insertBatch(tx, run.fence, { ...batch, snapshotId }, receipts);
        await addJournalEntry(tx, committedEntry.kind, { batchId: batch.batchId, files: batch.files });
      }
      await deps.failpoint?.('before-commit');
    }),
  );
  await deps.failpoint?.('after-commit');

  counts.bytes += sumOf(batches, ({ bytes }) => bytes);
  return batches.map(({ batchId }) => batchId);
};
