import { z } from 'zod';
import type { ConfiguredLake } from '../lake/lake.ts';
import { withOpened } from '../platform/cli/context.ts';
import type { Config } from '../platform/config.ts';
import type { Queue } from '../platform/jobs/jobs.ts';
import {
  enqueueRun,
  type RunKind,
  type RunWorkDeps,
  runQueue,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';
import { listRuns } from '../platform/jobs/runs.ts';
import { awaitsReconciliation } from '../platform/journal/state.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { isDue, planPublication } from './plan.ts';
import { listPublications } from './publications.ts';

export const publishRun: RunKind<{ name: string }> = {
  name: 'publish',
  role: 'data',
  input: z.strictObject({ name: z.string() }),
  subject: ({ name }) => name,
  command: ({ name }) => ['publish', 'refresh', name, '--json'],
  failure: (name) => `Refreshing the publication ${name} failed`,
  docs: 'docs/data/publish.md',
  // No retries: a publication stays due until it is refreshed.
  retry: { retryLimit: 0 },
};

const dueQueue: Queue<object> = {
  name: 'publish-due',
  role: 'data',
  retryLimit: 0,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 600,
};

export const publishQueues: readonly Queue<object>[] = [dueQueue, runQueue(publishRun)];

const pauseAfterFailureMs = 5 * 60_000;

type DueDeps = Pick<RunWorkDeps, 'jobs' | 'db'> & {
  readonly config: Config;
  readonly ignoresPauses?: boolean | undefined;
  readonly clock: () => Date;
  readonly openLake: () => Promise<ConfiguredLake>;
};

const isPaused = async ({ db, clock, ignoresPauses }: DueDeps, name: string): Promise<boolean> => {
  if (ignoresPauses) return false;

  const [last] = await listRuns(db, { kinds: [publishRun.name], subject: name, limit: 1 });
  const hasFailed = last?.state === 'failed' || last?.state === 'cancelled';

  return hasFailed && clock().getTime() - (last.finishedAt ?? last.startedAt).getTime() < pauseAfterFailureMs;
};

/** Queues a refresh of each publication that needs one, and returns their names. */
export const enqueueDuePublications = async (deps: DueDeps): Promise<string[]> => {
  const { db, jobs, config, clock } = deps;
  const publications = await listPublications(db);
  if (publications.length === 0 || (await awaitsReconciliation(db))) return [];

  return withOpened(deps.openLake(), async ({ lake }) => {
    const queued: string[] = [];
    for (const publication of publications) {
      const { name } = publication;
      // One that cannot be planned must not hold up the others. Its run reports the error.
      const plan = await planPublication({ db, lake, config }, publication).catch(() => undefined);
      if ((plan && !isDue(publication, plan, clock())) || (await isPaused(deps, name))) continue;

      await transaction(db, (tx) => enqueueRun(jobs, tx, publishRun, { name }));
      queued.push(name);
    }
    return queued;
  });
};

/** Checks each minute which publications need a refresh, and runs each in a child process. */
export const workOnPublications = async (deps: RunWorkDeps & DueDeps): Promise<void> => {
  await workOnRuns(deps, publishRun);
  await deps.jobs.work(dueQueue, 1, async () => {
    await enqueueDuePublications(deps);
  });
  await deps.jobs.schedule({ queue: dueQueue, cron: '* * * * *' });
};
