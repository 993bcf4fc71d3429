import type { Tx } from '../postgres/pool.ts';
import type { Role } from './roles.ts';

/** A kind of job. Its jobs must be idempotent: one may run again after a crash, late, or concurrently with a duplicate. */
export type Queue<Data extends object> = {
  readonly name: string;
  /** The workers that may take its jobs. */
  readonly role: Role;
  /** Retries after the first attempt; then the job moves to the dead-letter queue with its last error. */
  readonly retryLimit: number;
  readonly retryDelaySeconds: number;
  readonly retryDelayMaxSeconds: number;
  readonly expireInSeconds: number;
  /**
   * Wakes a worker at once. Use it sparingly: PostgreSQL serializes the commits of transactions that notify,
   * each with its own WAL flush.
   */
  readonly urgent?: boolean;
  /**
   * Jobs with the same key run one at a time, in the order in which they were enqueued. A job that awaits a
   * retry blocks the later ones; a dead job does not.
   */
  readonly orderedByKey?: boolean;
  /**
   * For jobs that may run long: the max number of jobs with the same `group` that a process runs at once.
   * Keep it below half the concurrency passed to `work`.
   */
  readonly maxPerGroup?: number;
  /** Never set at run time. It only declares the payload type of this queue's jobs. */
  readonly data?: Data;
};

/** What a handler receives besides the payload. */
export type JobContext = {
  readonly id: string;
  /** Counts from 0. */
  readonly attempt: number;
  readonly signal: AbortSignal;
  /** Names the job's order in the log line of a failure, if the payload has no `orderKey`. */
  readonly setOrder: (orderKey: string) => void;
};

/** Thrown by a handler whose job can never succeed: it moves to the dead-letter queue without retries. */
export class PermanentJobError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'PermanentJobError';
  }
}

/**
 * Thrown by a handler that was asked to wait. The next attempt comes after the back-off or after `afterMs`, whichever is
 * later, but no later than the queue's longest delay.
 */
export class RetryLaterError extends Error {
  readonly afterMs: number;

  constructor(message: string, afterMs: number) {
    super(message);
    this.name = 'RetryLaterError';
    this.afterMs = afterMs;
  }
}

/** `group` names the job's group, if the queue has `maxPerGroup`. */
export type EnqueueOptions = { afterSeconds?: number; key?: string; group?: string };

export type Schedule = {
  queue: Queue<object>;
  cron: string;
  /** Distinguishes the schedules of a queue that has several. */
  key?: string;
  /** The payload of every job that the schedule creates. */
  data?: object;
};

export type Jobs = {
  /** Adds a job in the caller's transaction, so it exists only if that transaction commits. */
  enqueue: <Data extends object>(
    tx: Tx,
    queue: Queue<Data>,
    data: Data,
    options?: EnqueueOptions,
  ) => Promise<void>;
  /**
   * Adds a job for each of `data`, in one statement. Not for a queue that is `orderedByKey`.
   * @param priorities one per job, default 0; the highest run first
   */
  enqueueAll: <Data extends object>(
    tx: Tx,
    queue: Queue<Data>,
    data: readonly Data[],
    priorities?: readonly number[],
  ) => Promise<void>;
  /** Processes a queue until `close`. A handler that throws is retried; `PermanentJobError` dead-letters at once. */
  work: <Data extends object>(
    queue: Queue<Data>,
    concurrency: number,
    handler: (data: Data, context: JobContext) => Promise<void>,
  ) => Promise<void>;
  /** Runs a queue's job at the cron's times (UTC), once for all processes. Missed times are caught up with one job. */
  schedule: (schedule: Schedule) => Promise<void>;
  /** Lists those schedules of a queue that were created with a `key`. */
  schedules: (queueName: string) => Promise<{ key: string; cron: string; data: unknown }[]>;
  unschedule: (queueName: string, key: string) => Promise<void>;
  /** The first time after `from` at which a schedule is due. */
  nextTime: (cron: string, from: Date) => Date | undefined;
  /** For a process that does not poll: releases the jobs of lost workers, and removes redundant dead ones. */
  tidy: () => Promise<void>;
  /** For a process that does not poll: handles one ready job as `work` would, and returns whether there was one. */
  workOnce: <Data extends object>(
    queue: Queue<Data>,
    handler: (data: Data, id: string) => Promise<void>,
  ) => Promise<boolean>;
  /** Rejects if the job system's own connections cannot reach the database. */
  ping: () => Promise<void>;
  overview: () => Promise<QueueOverview[]>;
  /** The newest dead jobs, of one queue or of all. */
  dead: (limit: number, queue?: string) => Promise<DeadJob[]>;
  /**
   * Moves dead jobs back to their original queue and returns their number. `repeatable` selects those that
   * Lastro may repeat without being asked.
   */
  redrive: (queueName: string, ids?: string[] | 'repeatable') => Promise<number>;
  /** From now on, a job that fails is presumed interrupted, and is retried even after its last attempt. `close` implies it. */
  beginShutdown: () => void;
  /** Stops fetching jobs and waits at most `graceMs` for running ones. */
  close: (graceMs?: number) => Promise<void>;
};

/** The job counts of one queue. */
export type QueueOverview = {
  queue: string;
  waiting: number;
  deferred: number;
  active: number;
  dead: number;
};

/** A job in a dead-letter queue; `queue` is its original queue. */
export type DeadJob = { id: string; queue: string; data: unknown; error: unknown; diedAt: string };
