import { z } from 'zod';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { scheduleRun } from '../platform/jobs/run-kinds.ts';
import { type Chore, everyMinute, type WorkKind } from '../platform/jobs/work.ts';
import type { ConfiguredLake } from './open-lake.ts';

export const maintenanceInput = z.strictObject({ scope: z.enum(['metadata', 'files']) });

/** The scheduled job that runs `lastro table maintain`; see `maintainTable`. */
export const maintenanceRun: WorkKind<z.output<typeof maintenanceInput>, RunWorkDeps> = {
  name: 'maintenance',
  role: 'data',
  input: maintenanceInput,
  subject: ({ scope }) => scope,
  command: ({ scope }) => ['table', 'maintain', '--scope', scope, '--json'],
  failure: (scope) => `Table maintenance (${scope}) failed`,
  docs: 'docs/data/lake.md',
  // No retries: the next scheduled run catches up.
  retry: { retryLimit: 0 },
  warm: true,
  prepare: async ({ jobs }) => {
    await scheduleRun(jobs, maintenanceRun, { cron: '17 * * * *', input: { scope: 'metadata' } });
    await scheduleRun(jobs, maintenanceRun, { cron: '40 5 * * *', input: { scope: 'files' } });
  },
};

type CatalogDeps = RunWorkDeps & {
  readonly openLake: () => Promise<ConfiguredLake>;
  /** Disposed of after the worker's last job. */
  readonly afterJobs: Pick<AsyncDisposableStack, 'defer'>;
};

/** Publishes every table's Glue entry and Hive manifests, which also covers commits of other or crashed processes. */
export const catalogChore: Chore<CatalogDeps> = {
  poll: everyMinute('catalog'),
  isInEveryPass: true,
  open: ({ log, openLake, afterJobs }) => {
    let lake: ConfiguredLake | undefined;
    afterJobs.defer(() => lake?.close());

    return async () => {
      lake ??= await openLake();
      const { published, removed } = await lake.publish();
      if (published.length + removed.length > 0) log.info({ published, removed }, 'tables published to Glue');
    };
  },
};
