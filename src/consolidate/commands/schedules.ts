import { parseTableName } from '../../lake/lake.ts';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openCommandJobs } from '../../platform/jobs/command-jobs.ts';
import type { Jobs } from '../../platform/jobs/jobs.ts';
import { scheduleRun } from '../../platform/jobs/run-kinds.ts';
import { declaredNotice } from '../declared.ts';
import { loadDomains } from '../domains/models.ts';
import { withCurrentFolder } from '../domains/stored-folder.ts';
import { consolidateQueues, consolidateRun, unscheduleConsolidation } from '../jobs.ts';
import { openSource, s3Options } from '../listing/source.ts';
import { loadEventSchemas } from '../parsing/event-schemas.ts';
import { parsePartitionBy } from '../writing/tables.ts';
import { inputOf, type RunOptions } from './options.ts';

const withJobs = <T>(context: CliContext, work: (jobs: Jobs) => Promise<T>): Promise<T> =>
  withOpened(openCommandJobs(context, consolidateQueues), work);

export type ScheduleOptions = RunOptions & { cron?: string };

/** `lastro consolidate schedule add` */
export const addScheduleCommand = async (
  context: CliContext,
  location: string,
  options: ScheduleOptions,
): Promise<void> => {
  const { cron, table, partition, domains, schema } = options;
  if (cron === undefined || table === undefined) {
    throw new ExpectedError('expected --table namespace.name and --cron "…"; see --help');
  }
  if (options.readBin)
    throw new ExpectedError(
      '--read-bin is stored in the table: pass it to one run, and leave it out of the schedule',
    );

  // Validate the options now, so that errors reach the person who adds the schedule instead of failing a
  // later run.
  parseTableName(table);
  const source = await openSource(location, s3Options(context.config()));
  if (partition !== undefined) parsePartitionBy(partition);
  const invalid = (domains === undefined ? [] : await loadDomains(domains)).find(({ fault }) => fault);
  if (invalid?.fault) throw new ExpectedError(invalid.fault);
  if (schema !== undefined) await loadEventSchemas(schema);
  const input = inputOf(source.url, table, options);
  await withJobs(context, (jobs) => scheduleRun(jobs, consolidateRun, { cron, input }));

  const notice = declaredNotice(context.config(), table);
  if (notice) context.stderr.write(`${notice.message}\n`);
  const text = `Scheduled ${source.url} → ${table} at "${cron}" (UTC). It runs only while a worker is running. A single pass (lastro worker --role data --once) also runs it.`;
  await writeOutput(context, options.json, { cron, ...withCurrentFolder(input) }, text);
};

/**
 * Removes a table's stored schedule, and returns whether there was one.
 * @throws ExpectedError if only `consolidations.yml` schedules the table
 */
export const removeSchedule = async (context: CliContext, table: string): Promise<boolean> => {
  const notice = declaredNotice(context.config(), table);
  const isRemoved = await withJobs(context, async (jobs) =>
    unscheduleConsolidation({ jobs, db: await context.postgres() }, table),
  );

  if (notice && !isRemoved) throw new ExpectedError(notice.message, 1);
  if (notice) context.stderr.write(`${notice.message}\n`);
  return isRemoved;
};
