import { z } from 'zod';
import type { Queue } from '../platform/jobs/jobs.ts';
import {
  type RunKind,
  type RunWorkDeps,
  runQueue,
  scheduleRun,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';
import type { ConfiguredLake } from './open-lake.ts';

/**
 * Queue of the job that publishes every table's Glue entry and Hive manifests. It needs no retries, because
 * it runs every minute.
 */
const publishQueue: Queue<object> = {
  name: 'catalog',
  role: 'data',
  retryLimit: 0,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 600,
};

const everyMinute = '* * * * *';

export const maintenanceInput = z.strictObject({ scope: z.enum(['metadata', 'files']) });

/** The scheduled job that runs `lastro table maintain`; see `maintainTable`. */
export const maintenanceRun: RunKind<z.output<typeof maintenanceInput>> = {
  name: 'maintenance',
  role: 'data',
  input: maintenanceInput,
  subject: ({ scope }) => scope,
  command: ({ scope }) => ['table', 'maintain', '--scope', scope, '--json'],
  failure: (scope) => `Table maintenance (${scope}) failed`,
  docs: 'docs/data/lake.md',
  // No retries: the next scheduled run catches up.
  retry: { retryLimit: 0 },
};

export const lakeQueues: readonly Queue<object>[] = [publishQueue, runQueue(maintenanceRun)];

/**
 * Registers the lake's background jobs. One job publishes all tables for other engines (Glue entries, Hive
 * manifests) every minute, which also covers commits of other or crashed processes; it opens the lake on its
 * first run. Table maintenance runs hourly and nightly in child processes. Returns a `close` function for the
 * lake.
 */
export const workOnLake = async (
  deps: RunWorkDeps & { readonly openLake: () => Promise<ConfiguredLake> },
): Promise<{ close: () => Promise<void> }> => {
  const { jobs, log, openLake } = deps;
  let lake: ConfiguredLake | undefined;
  await jobs.work(publishQueue, 1, async () => {
    lake ??= await openLake();
    const { published, removed } = await lake.publish();
    if (published.length + removed.length > 0) log.info({ published, removed }, 'tables published to Glue');
  });
  await jobs.schedule({ queue: publishQueue, cron: everyMinute });
  await workOnRuns(deps, maintenanceRun);
  await scheduleRun(jobs, maintenanceRun, { cron: '17 * * * *', input: { scope: 'metadata' } });
  await scheduleRun(jobs, maintenanceRun, { cron: '40 5 * * *', input: { scope: 'files' } });
  return { close: async () => lake?.close() };
};
