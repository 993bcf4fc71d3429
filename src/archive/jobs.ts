import { z } from 'zod';
import type { Config } from '../platform/config.ts';
import {
  commandOptions,
  type RunKind,
  type RunWorkDeps,
  runQueue,
  type ScheduleSettings,
  scheduledRuns,
  scheduleRun,
  unscheduleRun,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';

/** The command-line options of an archive run. */
const archiveInput = z.strictObject({
  /** Name of the DynamoDB table. */
  table: z.string(),
  area: z.string().optional(),
  olderThan: z.string().optional(),
  removeAfter: z.string().optional(),
  scan: z.boolean().optional(),
});

export type ArchiveInput = z.output<typeof archiveInput>;

export const archiveRun: RunKind<ArchiveInput> = {
  name: 'archive',
  role: 'any',
  input: archiveInput,
  subject: ({ table }) => table,
  command: (input) => ['archive', 'run', ...commandOptions(input), '--compact', '--check', '--json'],
  failure: (table) => `Archiving of ${table} failed`,
  docs: 'docs/desk/archive.md',
  retry: { retryDelaySeconds: 300, retryDelayMaxSeconds: 1_800 },
};

export const archiveQueues = [runQueue(archiveRun)];

/** 03:00 UTC is midnight in Brasília. */
const crons = { daily: '0 3 * * *', weekly: '0 3 * * 0' } as const;

/** Starts the archive's worker, schedules runs according to the settings, and removes outdated schedules. */
export const workOnArchive = async (
  deps: RunWorkDeps &
    ScheduleSettings & { readonly config: Pick<Config, 'ARCHIVE_SCHEDULE' | 'LASTRO_ORDERS_TABLE'> },
): Promise<void> => {
  const { config, jobs, isLeftToOthers } = deps;
  const { ARCHIVE_SCHEDULE: pace, LASTRO_ORDERS_TABLE: table } = config;
  if (isLeftToOthers?.('ARCHIVE_SCHEDULE')) return;

  await workOnRuns(deps, archiveRun);
  for (const { input } of await scheduledRuns(jobs, archiveRun)) {
    const isReplaced = input.table !== table && !isLeftToOthers?.('LASTRO_ORDERS_TABLE');
    if (pace === 'off' || isReplaced) await unscheduleRun(jobs, archiveRun, input.table);
  }
  if (pace !== 'off') await scheduleRun(jobs, archiveRun, { cron: crons[pace], input: { table } });
};
