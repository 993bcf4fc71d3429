/** Plans a run's batches and commits them, alone or with other workers. */

import { loadTable, type Table } from '../lake/lake.ts';
import { markIncomplete } from '../platform/jobs/outcomes/outcome.ts';
import { removeTasks, taskResults, workOnTasks } from '../platform/jobs/run-tasks.ts';
import type { LeasedRun } from '../platform/jobs/runs.ts';
import { type Tx, transaction } from '../platform/postgres/pool.ts';
import { noticeTexts } from '../shared/notice.ts';
import { sumOf } from '../shared/sum.ts';
import { applyPartitioning, editNotices, type RunDetails } from './edits.ts';
import { chooseFormat, prepareTables, readsBin } from './events-table.ts';
import { emptySourceNotices, ignoredNotices } from './ignored-files.ts';
import { type BatchTools, ingestBatch } from './ingest-batch.ts';
import type { Readers } from './reading/pool.ts';
import type { ConsolidateDeps, Consolidated, ConsolidateRequest, HeldRequest } from './request.ts';
import { addPlans, emptyPlan, planRounds, type Round } from './rounds.ts';
import { finishIngestion } from './runs.ts';
import { addBatchTask, type BatchTask, ingestTask } from './shared-batches.ts';
import { unreadFiles } from './unread-files.ts';
import { refuseMisnamedSchemas, unusedSchemaNotices } from './warnings.ts';
import { type BatchCounts, summarize } from './writing/batch.ts';
import { countGaps } from './writing/offsets.ts';
import { partitionColumns } from './writing/partition.ts';
import { defaultPartitionBy } from './writing/tables.ts';

/** Logs arrive compressed, at about a tenth of the size that a batch has to stage. */
const logCompression = 10;

export async function* planRun(
  { pool, limits, clock, report }: Pick<ConsolidateDeps, 'pool' | 'limits' | 'clock' | 'report'>,
  request: ConsolidateRequest & Partial<RunDetails>,
  readers: Readers,
  table: Table | null,
): AsyncGenerator<Round> {
  const { source, table: name, partitionBy = defaultPartitionBy, readBin, wait, signal } = request;
  const format = await chooseFormat(pool, request, table);
  const columns = table ? partitionColumns(table) : partitionBy.map(({ column }) => column);
  const listing = await readers.listing;
  signal?.throwIfAborted();
  for (const notice of listing.notices) report?.notice?.(notice);
  yield* planRounds(
    { pool, table: name, sourceUrl: source.url, formerSources: request.formerSources },
    listing,
    {
      split: { topic: columns.includes('topic'), kafkaPartition: columns.includes('kafka_partition') },
      readBin: readBin || !table || readsBin(table),
      format,
      batchBytes: format ? limits.batchBytes / logCompression : limits.batchBytes,
      batchFiles: limits.batchFiles,
      wait: wait && { ...wait, now: clock() },
    },
  );
}

/**
 * Max files per batch when other workers take batches of the run. Smaller than usual, so that there are
 * enough batches to share.
 */
const sharedBatchFiles = 100_000;

type Ingested = Omit<Consolidated, 'runId' | 'domains' | 'domainNotices'>;

export const runBatches = async (
  given: ConsolidateDeps,
  request: HeldRequest,
  tools: BatchTools & { readonly run: LeasedRun },
  interval: string,
): Promise<Ingested> => {
  const { assistance, limits } = given;
  const deps = assistance
    ? { ...given, limits: { ...limits, batchFiles: Math.min(limits.batchFiles, sharedBatchFiles) } }
    : given;
  const { run } = tools;
  const started = performance.now();
  const { pool, lake } = deps;
  const { table: name, readers } = request;
  const { table: events, notices: partitionNotices } = await applyPartitioning(
    lake,
    await prepareTables(deps, request),
    request,
  );
  const committed: BatchCounts[] = [];
  let total = emptyPlan;
  /** Records the run's summary, in the transaction of the last commit. */
  const finish = async (tx: Tx): Promise<Ingested> => {
    const unread = unreadFiles(run.source, committed);
    const incomplete = [...noticeTexts((await readers.listing).notices), ...unread.reasons];
    await markIncomplete(tx, run.runId, incomplete);

    const summary = summarize(committed, {
      files: total.files + total.skipped + total.deferred,
      skipped: total.skipped,
      gaps: await countGaps(tx, name, total.places),
      ms: performance.now() - started,
      snapshotId: (await loadTable(lake, name, tx)).metadata['current-snapshot-id'] ?? null,
    });
    const recognised = sumOf(committed, ({ unchanged }) => unchanged);
    const notices = noticeTexts([
      ...partitionNotices,
      ...ignoredNotices(total),
      ...(await emptySourceNotices(tx, run, total)),
      // An entry's unused schemas are among the warnings about definitions.
      ...(request.isDeclared
        ? await editNotices(tx, run, { schemaHash: request.schemaHash ?? null, recognised })
        : await unusedSchemaNotices(tx, name, deps.schemas)),
    ]);
    for (const notice of notices) run.note(notice);
    await finishIngestion(tx, run, { interval, summary });

    const overwritten = committed.reduce((sum, { rewritten }) => sum + rewritten, 0);
    return {
      summary,
      notices,
      unread: unread.count,
      incomplete,
      overwritten,
      tombstones: total.tombstones ?? 0,
    };
  };

  await using shared = new AsyncDisposableStack();
  shared.defer(() => removeTasks(pool, run).catch(() => {}));
  let [index, tasks] = [0, 0];
  let ingested: Ingested | undefined;
  for await (const round of planRun(deps, request, readers, events)) {
    total = addPlans(total, round);
    await refuseMisnamedSchemas(pool, name, deps.schemas, total.places);
    deps.report?.planned?.({ ...total, batches: round.batches });
    for (const batch of round.batches) {
      const isLast = round.isLast && batch === round.batches.at(-1);
      if (assistance && !(isLast && index === 0)) {
        await addBatchTask(deps, run, index++, batch);
        tasks++;
        continue;
      }
      const also = async (tx: Tx, { counts }: { counts: BatchCounts }): Promise<void> => {
        committed.push(counts);
        if (isLast) ingested = await finish(tx);
      };
      // After the last read, close the reader threads to free their memory for DuckDB.
      await ingestBatch(deps, tools, {
        index: index++,
        batch,
        afterRead: isLast ? readers.close : undefined,
        also,
      });
    }
  }
  if (tasks > 0) {
    await assistance?.request(run.runId, tasks - 1);
    await workOnTasks<BatchTask>({ pool, runId: run.runId, signal: tools.signal, role: 'owner' }, (task) =>
      ingestTask(deps, tools, task),
    );
    committed.push(...(await taskResults<BatchCounts>(pool, run.runId, tasks)));
  }
  return ingested ?? (await transaction(pool, finish));
};
