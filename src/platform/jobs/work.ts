/**
 * What a worker does, as each capability declares it. A permanent worker (`workOn`) polls for what is due and queues
 * it. A pass (pass.ts) asks the same declarations, and performs the runs itself.
 */
import { transaction } from '../postgres/pool.ts';
import type { Queue } from './jobs.ts';
import { type PerformOptions, perform, type RunWorkDeps } from './perform.ts';
import { enqueueRun, type RunJob, type RunKind, runQueue } from './run-kinds.ts';

/** A schedule that queues one job for all workers. */
export type Poll = { readonly queue: Queue<object>; readonly cron: string };

/** A poll that needs no retries, since the next one is a minute away. */
export const everyMinute = (name: string): Poll => ({
  queue: {
    name,
    role: 'data',
    retryLimit: 0,
    retryDelaySeconds: 1,
    retryDelayMaxSeconds: 1,
    expireInSeconds: 600,
  },
  cron: '* * * * *',
});

export type Need<Deps> = {
  /** How a worker names what it leaves to others, such as `pipelines (LASTRO_PIPELINES)`. */
  readonly name?: string;
  readonly isMet: (deps: Deps) => boolean | Promise<boolean>;
};

export type WithRole = { readonly role?: RunWorkDeps['permanentRole'] };

/** A need of workers with a role. A worker without one takes all work. */
export const roleNeeds = <Deps>(name: string, has: Need<Deps>['isMet']): Need<Deps & WithRole> => ({
  name,
  isMet: (deps) => deps.role === undefined || has(deps),
});

/** Whether a worker has a role and lacks a setting. It then neither takes that setting's jobs nor changes their schedule. */
export const isLeftToOthers = ({ role }: WithRole, setting: string): boolean =>
  role !== undefined && !process.env[setting];

/** Only a pass takes `flags`. */
export type DueRun<Input extends object> = RunJob<Input> & Pick<PerformOptions, 'flags'>;

export type WorkKind<Input extends object, Deps> = RunKind<Input> & {
  readonly needs?: Need<Deps>;
  /** Runs when a worker that takes this kind starts, for example to store its schedules. */
  readonly prepare?: (deps: Deps) => Promise<void>;
  /**
   * Returns a function that finds the due runs in stored state, besides those of stored schedules. A permanent worker
   * keeps the function, which may remember what it has yielded.
   */
  readonly due?: (deps: Deps) => () => AsyncIterable<DueRun<Input>>;
  /** When a permanent worker asks `due`. */
  readonly poll?: Poll;
  /** Whether a job must not run, because another schedule has taken its place. */
  readonly isReplaced?: (deps: Deps, job: RunJob<object>) => boolean;
  /** Whether this worker lacks the definition of a job's subject. One with a role then leaves the job to others. */
  readonly lacksDefinition?: (deps: Deps, job: RunJob<object>) => Promise<boolean>;
  /** If true, a command may also perform the runs of related subjects, which a pass then reports. */
  readonly runsRelated?: boolean;
  /** How many subjects one worker runs at once. Default: 1. */
  readonly concurrency?: (deps: Deps) => number;
};

/** Short work in the worker's own process, which records no run. */
export type Chore<Deps> = {
  readonly poll: Poll;
  readonly needs?: Need<Deps>;
  readonly isInEveryPass?: boolean;
  /** Returns the function that does it once. */
  readonly open: (deps: Deps) => () => Promise<void>;
};

export type Work<Deps> = WorkKind<object, Deps> | Chore<Deps>;

export const isKind = <Deps>(work: Work<Deps>): work is WorkKind<object, Deps> => 'command' in work;

const pollsOf = <Deps>(works: readonly Work<Deps>[]): Poll[] => [
  ...new Set(works.flatMap(({ poll }) => poll ?? [])),
];

export const queuesOf = (works: readonly Work<never>[]): Queue<object>[] => [
  ...pollsOf(works).map(({ queue }) => queue),
  ...works.filter(isKind).map(runQueue),
];

/** Prepares and returns the work whose needs this process meets. `lacking` names the rest. */
export const prepareWork = async <Deps extends RunWorkDeps>(
  deps: Deps,
  works: readonly Work<Deps>[],
): Promise<{ taken: Work<Deps>[]; lacking: string[] }> => {
  const unmet: Need<Deps>[] = [];
  for (const need of new Set(works.flatMap(({ needs }) => needs ?? []))) {
    if (!(await need.isMet(deps))) unmet.push(need);
  }

  const taken = works.filter(({ needs }) => !needs || !unmet.includes(needs));
  for (const kind of taken.filter(isKind)) await kind.prepare?.(deps);
  for (const poll of pollsOf(taken)) await deps.jobs.schedule(poll);

  return { taken, lacking: unmet.flatMap(({ name }) => name ?? []) };
};

/** Processes the queued jobs of one kind of run, each in a child process, until the job system is closed. */
export const workOnRuns = async <Deps extends RunWorkDeps>(
  deps: Deps,
  kind: RunKind<object> & Pick<WorkKind<object, Deps>, 'isReplaced' | 'lacksDefinition'>,
  concurrency = 1,
): Promise<void> => {
  const { db, jobs } = deps;

  // Each concurrency slot fetches its own jobs. Jobs fetched in one batch are completed together, so a short
  // run would wait for a long one.
  for (let slot = 0; slot < concurrency; slot++) {
    await jobs.work(runQueue(kind), 1, async (job, context) => {
      if (kind.isReplaced?.(deps, job)) return;

      const lacksDefinition = deps.permanentRole !== undefined && (await kind.lacksDefinition?.(deps, job));
      const { report, failure } = await perform(deps, kind, job, { ...context, lacksDefinition });
      if (failure) throw failure;

      const hasFinished =
        !report?.stopped && (report?.outcome === 'done' || report?.outcome === 'incomplete');
      if (hasFinished) await transaction(db, async (tx) => kind.onDone?.(tx, jobs, job.input));
    });
  }
};

/** Returns the function that queues a kind's due runs. */
export const openPoll = <Deps extends RunWorkDeps>(
  deps: Deps,
  kind: WorkKind<object, Deps>,
): (() => Promise<void>) => {
  const findDue = kind.due?.(deps);

  return async () => {
    for await (const { input, ...job } of findDue?.() ?? []) {
      await transaction(deps.db, (tx) => enqueueRun(deps.jobs, tx, kind, input, job));
    }
  };
};

/** Does this work until the job system is closed. Returns the names of what it leaves to other workers. */
export const workOn = async <Deps extends RunWorkDeps>(
  deps: Deps,
  works: readonly Work<Deps>[],
): Promise<string[]> => {
  const { taken, lacking } = await prepareWork(deps, works);
  for (const kind of taken.filter(isKind)) await workOnRuns(deps, kind, kind.concurrency?.(deps));

  for (const poll of pollsOf(taken)) {
    const polled = taken.filter((work) => work.poll === poll);
    const steps = polled.map((work) => (isKind(work) ? openPoll(deps, work) : work.open(deps)));
    await deps.jobs.work(poll.queue, 1, async () => {
      for (const step of steps) await step();
    });
  }
  return lacking;
};
