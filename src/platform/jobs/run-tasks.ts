import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Pool } from 'pg';
import { z } from 'zod';
import { ExpectedError } from '../errors.ts';
import type { Fence } from '../ledger/leases.ts';
import type { Db } from '../postgres/pool.ts';
import type { RunKind } from './run-kinds.ts';
import { runLeaseTtlMs } from './run-lease.ts';

/**
 * A large run splits its work into tasks. Other processes (assistants) may claim some of them and commit with
 * the run's fencing token. The run also works on the tasks itself, so it never depends on an assistant.
 */

/**
 * Lets a run ask up to `max` workers to help with its tasks. Without this, the run does all its tasks itself.
 */
export type Assistance = {
  readonly max: number;
  readonly request: (runId: string, count: number) => Promise<void>;
};

export type Task<Input> = {
  readonly index: number;
  readonly input: Input;
  readonly fence: Fence;
  /**
   * Marks the task as done. Call it in the transaction that commits the task's work.
   * @throws ExpectedError if another process has taken over the task, or the run has ended
   */
  readonly finish: (db: Db, result: object) => Promise<void>;
};

type OwningRun = { readonly runId: string; readonly fence: Fence };

export const addTask = async (
  db: Db,
  { runId, fence }: OwningRun,
  index: number,
  input: object,
): Promise<void> => {
  await db.query(
    'INSERT INTO run_tasks (run_id, task, lease_name, fence, input) VALUES ($1, $2, $3, $4, $5)',
    [runId, index, fence.name, String(fence.token), zstdCompressSync(JSON.stringify(input))],
  );
};

/** Removes a run's tasks, and any left by earlier holders of its lease that were killed. */
export const removeTasks = async (db: Db, { fence }: OwningRun): Promise<void> => {
  await db.query('DELETE FROM run_tasks WHERE lease_name = $1 AND fence <= $2', [
    fence.name,
    String(fence.token),
  ]);
};

/** The results of a run's tasks, in their order. @throws Error one of them is not done */
export const taskResults = async <Result>(db: Db, runId: string, expected: number): Promise<Result[]> => {
  const { rows } = await db.query<{ result: Result }>(
    'SELECT result FROM run_tasks WHERE run_id = $1 AND result IS NOT NULL ORDER BY task',
    [runId],
  );
  if (rows.length !== expected)
    throw new Error(`run ${runId}: expected ${expected} finished tasks, found ${rows.length}`);
  return rows.map(({ result }) => result);
};

export type TaskOptions = {
  readonly pool: Pool;
  readonly runId: string;
  readonly signal: AbortSignal;
  /**
   * `owner` is the run's own process. It waits for tasks that helping processes (assistants) have claimed,
   * and takes them over if an assistant dies or gives up.
   */
  readonly role: 'owner' | 'assistant';
  /** How long a task stays claimed by a process that has died. */
  readonly ttlMs?: number | undefined;
};

const pollMs = 100;

/**
 * Claims and handles a run's tasks one after the other, and returns how many it handled. If `handle` throws, the task is
 * released and the error is passed on.
 */
export const workOnTasks = async <Input>(
  options: TaskOptions,
  handle: (task: Task<Input>) => Promise<void>,
): Promise<number> => {
  const { pool, runId, signal, role, ttlMs = runLeaseTtlMs } = options;
  for (let handled = 0; ; ) {
    signal.throwIfAborted();
    const claim = randomUUID();
    const task = await claimTask<Input>(options, claim, ttlMs);
    if (!task) {
      const open = await pool.query('SELECT FROM run_tasks WHERE run_id = $1 AND result IS NULL LIMIT 1', [
        runId,
      ]);
      if (role === 'assistant' || open.rowCount === 0) return handled;
      await sleep(pollMs, undefined, { signal });
      continue;
    }
    // Safety does not depend on this heartbeat: `finish` checks that this process still holds the task.
    const extend = (ms: number): Promise<unknown> =>
      pool
        .query(
          `UPDATE run_tasks SET claimed_until = clock_timestamp() + $4 * interval '1 ms' WHERE run_id = $1 AND task = $2 AND claim = $3`,
          [runId, task.index, claim, ms],
        )
        .catch(() => {});
    const heartbeat = setInterval(() => void extend(ttlMs), ttlMs / 3);
    try {
      await handle(task);
      handled++;
    } finally {
      clearInterval(heartbeat);
      await extend(0);
    }
  }
};

const claimTask = async <Input>(
  { pool, runId, role }: TaskOptions,
  claim: string,
  ttlMs: number,
): Promise<Task<Input> | undefined> => {
  const { rows } = await pool.query<{ task: number; lease_name: string; fence: string; input: Buffer }>(
    `UPDATE run_tasks SET claim = $2, claimed_until = clock_timestamp() + $3 * interval '1 ms'
     WHERE run_id = $1 AND task = (
       SELECT task FROM run_tasks t WHERE run_id = $1 AND result IS NULL AND (claim IS NULL OR claimed_until <= clock_timestamp())
         AND ($4 OR EXISTS (SELECT FROM leases l WHERE l.name = t.lease_name AND l.token = t.fence AND l.expires_at > clock_timestamp()))
       ORDER BY task LIMIT 1 FOR UPDATE SKIP LOCKED)
     RETURNING task, lease_name, fence, input`,
    [runId, claim, ttlMs, role === 'owner'],
  );
  const [row] = rows;
  if (!row) return undefined;
  return {
    index: row.task,
    input: JSON.parse(zstdDecompressSync(row.input).toString()) as Input,
    fence: { name: row.lease_name, token: BigInt(row.fence) },
    finish: async (db, result) => {
      const done = await db.query(
        'UPDATE run_tasks SET result = $4 WHERE run_id = $1 AND task = $2 AND claim = $3 AND result IS NULL',
        [runId, row.task, claim, JSON.stringify(result)],
      );
      if (done.rowCount !== 1)
        throw new ExpectedError(`task ${row.task} of run ${runId} was taken over by another process`, 1);
    },
  };
};

/**
 * Defines the kind of job in which a worker takes over some tasks of a run in another process, by executing
 * `lastro COMMAND assist RUN`.
 */
export const assistKind = (command: string, docs: string): RunKind<{ runId: string; slot: number }> => ({
  name: `${command}_assist`,
  role: 'data',
  input: z.strictObject({ runId: z.string(), slot: z.int() }),
  // `subject` also identifies the ServiceNow incident of a failed job. It omits the run id, so that a later
  // successful job resolves that incident.
  subject: ({ slot }) => `assistant ${slot}`,
  command: ({ runId }) => [command, 'assist', runId, '--json'],
  failure: () => `A worker could not assist a run of lastro ${command}`,
  docs,
  assists: true,
  // No retries: the run's own process takes over the tasks that a helping worker leaves unfinished.
  retry: { retryLimit: 0 },
});
