import { describePartitions, parseTableName } from '../../lake/lake.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import type { CommandResult } from '../../platform/jobs/conclude-run.ts';
import { showBytes } from '../../shared/bytes.ts';
import { messageOf } from '../../shared/errors.ts';
import { noticeTexts, type OnNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Consolidated, type ConsolidateRequest, consolidate, planOnly } from '../consolidate.ts';
import { type CommandDeps, withDeps } from '../dependencies.ts';
import { storedFolder } from '../domains/stored-folder.ts';
import type { Delivered } from '../feedback/deliver.ts';
import { ignoredNotices } from '../ignored-files.ts';
import type { Limits } from '../limits.ts';
import { loadEventSchemas } from '../parsing/event-schemas.ts';
import type { Plan } from '../plan.ts';
import { openProgress } from '../progress.ts';
import type { Readers } from '../reading/pool.ts';
import { rememberedSchema } from '../remembered.ts';
import { formerEntries, refuseRenamedEvents } from '../renaming.ts';
import { parsePartitionBy } from '../writing/tables.ts';
import { feedbackDeadNotice, feedbackFailedNotice, feedbackWaitingNotice } from './notices.ts';
import { inputOf, type RunOptions } from './options.ts';

/** A source that reader threads have begun to list. */
export type Started = Pick<ConsolidateRequest, 'source' | 'table' | 'signal'> & {
  readonly readers: Readers;
  readonly limits: Limits;
};

const buildRequest = (options: RunOptions, started: Started): ConsolidateRequest => {
  const { partition, waitMb, waitMinutes } = options;
  parseTableName(started.table);
  return {
    ...started,
    isDeclared: options.isDeclared,
    hasOwnSchema: options.hasOwnSchema,
    readBin: options.readBin,
    changedFiles: options.changedFiles,
    format: options.format,
    input: inputOf(started.source.url, started.table, options),
    partitionBy: partition === undefined ? undefined : parsePartitionBy(partition),
    wait: waitMb === undefined ? undefined : { bytes: waitMb * 1e6, forMs: waitMinutes * 60_000 },
  };
};

/** Returns a run's schemas, and the path that its table remembers afterwards. */
const chooseSchemas = async (
  deps: CommandDeps,
  table: string,
  { schema, hasEntry, hasOwnSchema, forgetsSchema }: RunOptions,
): Promise<Pick<CommandDeps, 'schemas'> & Pick<ConsolidateRequest, 'schemaPath'>> => {
  const path = schema ?? (hasEntry || forgetsSchema ? undefined : await rememberedSchema(deps, table));
  if (path === undefined) {
    return { schemas: undefined, schemaPath: null };
  }

  const isForOneRun = hasEntry && hasOwnSchema;
  return {
    schemas: deps.schemas ?? (await loadEventSchemas(path)),
    schemaPath: isForOneRun ? undefined : storedFolder(path),
  };
};

/** Shows what a consolidation would ingest. */
export const preview = (context: CliContext, options: RunOptions, started: Started): Promise<void> => {
  const request = buildRequest(options, started);
  return withDeps(context, options, async (deps) =>
    showPlan(context, await planOnly({ ...deps, limits: started.limits }, request), options),
  );
};

/**
 * Consolidates once, and sends the queued Kafka feedback. The run's failure is part of the result.
 * @throws if the options are invalid, or the database or the lake cannot be opened
 */
export const runOnce = (
  context: CliContext,
  options: RunOptions,
  started: Started,
): Promise<CommandResult> => {
  const request = buildRequest(options, started);
  return withDeps(context, options, async (deps) => {
    const progress = openProgress(context.stderr);
    try {
      const input = inputOf(started.source.url, started.table, options);
      const former = options.hasEntry ? await formerEntries(deps.pool, context.config(), input.domains) : [];
      await refuseRenamedEvents(deps, input, former);

      const { schemas, schemaPath } = await chooseSchemas(deps, started.table, options);
      const consolidated = await consolidate(
        { ...deps, schemas, limits: started.limits, report: progress },
        { ...request, schemaPath },
      );
      if (deps.deliver) await deliverAndReport(deps.deliver, progress.notice);
      return describeRun(started.table, consolidated);
    } catch (error) {
      return { result: { subject: started.table, error } };
    } finally {
      progress.end();
    }
  });
};

/** Kafka's errors become notices, and never fail the run. */
export const deliverAndReport = async (
  deliver: () => Promise<Delivered>,
  notice: OnNotice,
): Promise<void> => {
  try {
    const { dead, pending, error } = await deliver();
    if (error !== undefined) notice(feedbackWaitingNotice({ pending, error }));
    else if (dead > 0) notice(feedbackDeadNotice({ dead }));
  } catch (error) {
    notice(feedbackFailedNotice({ cause: messageOf(error) }));
  }
};

/** Approximate size of zstd Parquet relative to nested JSON input, measured on webhooks and order events. */
const outputPerInput = 1 / 5.5;

const showPlan = (context: CliContext, planned: Plan, { json }: RunOptions): Promise<void> => {
  const { batches, files, bytes, skipped, ignored, deferred } = planned;
  const shown = batches.map((batch) => ({
    files: batch.files.length,
    bytes: batch.bytes,
    expectedBytesOut: Math.round(batch.format ? batch.bytes : batch.bytes * outputPerInput),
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
  return writeOutput(
    context,
    json,
    plan,
    [head, ...lines, ...noticeTexts(ignoredNotices(planned))].join('\n'),
  );
};

const describeRun = (
  subject: string,
  {
    runId,
    summary,
    domains,
    domainNotices,
    notices,
    unread,
    incomplete,
    overwritten,
    tombstones,
  }: Consolidated,
): CommandResult => {
  const { files, skipped, documents, rows, quarantined, duplicates, gaps } = summary;
  const loaded = `${plainCount(documents, 'document')} from ${plainCount(files - skipped - unread, 'file')} → ${plainCount(rows, 'row')}, ${quarantined} quarantined, ${plainCount(duplicates, 'duplicate')}`;
  const built = domains.map(
    ({ table, rows, state, partitions }) =>
      `${table}: ${plainCount(rows, 'row')}, ${state}${partitions ? `; ${describePartitions(partitions)}` : ''}`,
  );
  const remarks = [
    ...(skipped > 0 ? [`${plainCount(skipped, 'file')} already loaded`] : []),
    ...(gaps > 0 ? [`${plainCount(gaps, 'gap')} in the Kafka offsets`] : []),
  ];
  const lines = [
    `${runId}: ${loaded}`,
    ...(remarks.length > 0 ? [remarks.join('; ')] : []),
    `${showBytes(summary.bytesIn)} → ${showBytes(summary.bytesOut)} in ${plainCount(summary.dataFiles, 'data file')}, ${summary.seconds} s, snapshot ${summary.snapshotId ?? 'none'}`,
    ...built,
    ...notices,
  ];

  const optional = {
    ...(overwritten > 0 && { overwritten }),
    ...(tombstones > 0 && { tombstones }),
    ...(notices.length > 0 && { notices }),
  };
  const fields = {
    ...summary,
    ...(unread > 0 && { unread }),
    ...(domains.length > 0 && { domains }),
    ...optional,
  };
  const forPass = {
    ...(quarantined > 0 && { quarantined }),
    ...optional,
    ...(domainNotices.length > 0 && { notices: [...domainNotices, ...notices] }),
  };
  // A source without new files is news too, so its line is always printed.
  const result = { subject, runId, fields, incomplete, forPass };
  return { result, text: lines.join('\n'), summary: [loaded, ...built] };
};
