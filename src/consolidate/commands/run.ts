import { setTimeout as sleep } from 'node:timers/promises';
import { parseTableName } from '../../lake/lake.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { showBytes } from '../../shared/bytes.ts';
import { messageOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Consolidated, type ConsolidateRequest, planOnly } from '../consolidate.ts';
import { type CommandDeps, withDeps } from '../dependencies.ts';
import { ignoredNotices } from '../ignored-files.ts';
import type { Limits } from '../limits.ts';
import type { Plan } from '../plan.ts';
import { openProgress } from '../progress.ts';
import type { Readers } from '../reading/pool.ts';
import { consolidateUnattended } from '../unattended.ts';
import { parsePartitionBy } from '../writing/tables.ts';
import { inputOf, type RunOptions } from './options.ts';

type StartedRequest = ConsolidateRequest & { readonly signal: AbortSignal; readonly readers: Readers };

/** With `--dry-run`, shows what a consolidation would ingest; otherwise runs it. */
export const planOrRun = (
  context: CliContext,
  options: RunOptions,
  limits: Limits,
  started: Pick<StartedRequest, 'source' | 'table' | 'signal' | 'readers'>,
): Promise<void> => {
  const { partition, waitMb, waitMinutes } = options;
  parseTableName(started.table);
  const request = {
    ...started,
    readBin: options.readBin,
    input: inputOf(started.source.url, started.table, options),
    partitionBy: partition === undefined ? undefined : parsePartitionBy(partition),
    wait: waitMb === undefined ? undefined : { bytes: waitMb * 1e6, forMs: waitMinutes * 60_000 },
  };
  return withDeps(context, options, async (deps) => {
    if (options.dryRun) return showPlan(context, await planOnly({ ...deps, limits }, request), options);
    await runRepeatedly(context, { ...deps, limits }, request, options);
  });
};

/**
 * Runs consolidation once, or repeatedly with `--every` until stopped. Only the first run uses the already
 * started reader threads in `readers`.
 */
const runRepeatedly = async (
  context: CliContext,
  deps: CommandDeps,
  { readers, ...request }: StartedRequest,
  options: RunOptions,
): Promise<void> => {
  const { signal } = request;
  for (let first = true; ; first = false) {
    const progress = openProgress(context.stderr);
    try {
      const round = first ? { ...request, readers } : request;
      const result = await consolidateUnattended({ ...deps, report: progress }, round);
      progress.end();
      await showSummary(context, result, options);
    } catch (error) {
      progress.end();
      // With `--every`, a failure does not end the command: the next run ingests the remaining files, and an
      // incident has already been opened.
      if (options.every === undefined || signal.aborted) throw error;
      progress.notice(`the run failed: ${messageOf(error)}`);
    }
    if (options.every === undefined) return;
    // Publish the changed tables to Glue and as Hive manifests now; by default this happens only when the
    // command ends.
    await deps.publishChanged();
    await sleep(options.every * 60_000, undefined, { signal }).catch(() => {});
    if (signal.aborted) return;
  }
};

/** Approximate size of zstd Parquet relative to nested JSON input, measured on webhooks and order events. */
const outputPerInput = 1 / 5.5;

const showPlan = (context: CliContext, planned: Plan, { json }: RunOptions): Promise<void> => {
  const { batches, files, bytes, skipped, ignored, deferred } = planned;
  const shown = batches.map((batch) => ({
    files: batch.files.length,
    bytes: batch.bytes,
    expectedBytesOut: Math.round(batch.bytes * outputPerInput),
    ...batch.group,
  }));
  const lines = shown.map(({ topic, kafkaPartition, expectedBytesOut, ...batch }, index) => {
    const group = [topic, kafkaPartition === null ? null : `partition ${kafkaPartition}`]
      .filter(Boolean)
      .join(', ');
    return `  ${index + 1}. ${plainCount(batch.files, 'file')}, ${showBytes(batch.bytes)} → one Parquet file of about ${showBytes(expectedBytesOut)}${group && ` (${group})`}`;
  });
  const head = `${plainCount(files, 'file')} to load, ${showBytes(bytes)}; ${skipped} already loaded, ${deferred} deferred, ${ignored} ignored (other file types)`;
  const plan = { files: files + skipped + deferred, skipped, ignored, deferred, bytes, batches: shown };
  return writeOutput(context, json, plan, [head, ...lines, ...ignoredNotices(planned)].join('\n'));
};

const showSummary = (
  context: CliContext,
  { runId, summary, domains, notices }: Consolidated,
  { json }: RunOptions,
): Promise<void> => {
  const { files, skipped, documents, rows, quarantined, duplicates, gaps } = summary;
  const lines = [
    `${runId}: ${plainCount(documents, 'document')} from ${plainCount(files - skipped, 'file')} → ${plainCount(rows, 'row')}, ${quarantined} quarantined, ${plainCount(duplicates, 'duplicate')}`,
    `${plainCount(skipped, 'file')} already loaded; ${plainCount(gaps, 'gap')} in the Kafka offsets`,
    `${showBytes(summary.bytesIn)} → ${showBytes(summary.bytesOut)} in ${plainCount(summary.dataFiles, 'data file')}, ${summary.seconds} s, snapshot ${summary.snapshotId ?? 'none'}`,
    ...domains.map(({ table, rows, state }) => `${table}: ${plainCount(rows, 'row')}, ${state}`),
    ...notices,
  ];

  const result = {
    ...summary,
    ...(domains.length > 0 && { domains }),
    ...(notices.length > 0 && { notices }),
  };
  return writeOutput(context, json, result, lines.join('\n'));
};
