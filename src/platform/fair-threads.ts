import { availableParallelism } from 'node:os';
import type { TransferListItem } from 'node:worker_threads';
import { Piscina } from 'piscina';
import { openSerialQueue, type SerialQueue } from './concurrency.ts';

export type ThreadOptions = {
  /**
   * Time limit, counted from when the caller's earlier tasks have finished. After it, the thread is stopped
   * with an `AbortError`.
   */
  readonly timeoutMs?: number;
  /** Stops the task, or keeps it from starting. */
  readonly signal?: AbortSignal;
  /** Buffers that are transferred to the thread instead of copied. */
  readonly transfer?: readonly TransferListItem[];
};

export type RunInThread<Task, Result> = (
  caller: string,
  task: Task,
  options?: ThreadOptions,
) => Promise<Result>;

/**
 * Runs a module's default export in threads, so that large input does not block the event loop. Each caller
 * has at most one task running or queued in the pool, so a new caller waits for at most one task of every
 * other caller. Threads start on demand, end when idle, and do not keep the process alive.
 */
export const openFairThreads = <Task, Result>(module: URL): RunInThread<Task, Result> => {
  let pool: Piscina<Task, Result> | undefined;
  const callers = new Map<string, { readonly queue: SerialQueue; tasks: number }>();
  const run = (task: Task, { timeoutMs, signal, transfer = [] }: ThreadOptions): Promise<Result> => {
    pool ??= new Piscina<Task, Result>({
      filename: module.href,
      minThreads: 0,
      maxThreads: Math.max(4, availableParallelism()),
      idleTimeout: 30_000,
      // If CPUs are scarce, requests and the database come first. Linux only: other systems have no priority per thread.
      niceIncrement: process.platform === 'linux' ? 5 : 0,
      resourceLimits: { maxOldGenerationSizeMb: 1_024 },
      // Some flags of the parent process (an inspector, --input-type) make a thread exit.
      execArgv: [],
    });
    const timeout = timeoutMs === undefined ? null : AbortSignal.timeout(timeoutMs);
    const stop = signal ? AbortSignal.any(timeout ? [signal, timeout] : [signal]) : timeout;
    return pool.run(task, { signal: stop, transferList: [...transfer] });
  };
  return async (caller, task, options = {}) => {
    const line = callers.get(caller) ?? { queue: openSerialQueue(), tasks: 0 };
    callers.set(caller, line);
    line.tasks++;
    try {
      return await line.queue(() => run(task, options));
    } finally {
      if (--line.tasks === 0) callers.delete(caller);
    }
  };
};
