import { writeFile } from 'node:fs/promises';
import { type DuckOptions, openDuckDb } from '../../../platform/duckdb/session.ts';
import { messageOf } from '../../../shared/errors.ts';
import { type CopyTarget, QueryError } from '../../query/engine.ts';
import type { Batch } from '../../result-rows.ts';
import { copyPreparedQuery, type PreparedQuery, runPreparedQuery } from './run-query.ts';

/** A job that the parent sends to this process. It sends the next one only after this one has succeeded. */
export type Job = {
  readonly query: PreparedQuery;
  /** If set, the result goes to this file instead of the parent. */
  readonly target?: CopyTarget;
  readonly limits: DuckOptions;
  /**
   * Memory limit of the whole process, in bytes. DuckDB's own limit counts its buffers, but not the strings
   * that functions create.
   */
  readonly maxMemory: number;
};

export type Reply =
  | { readonly batch: Batch }
  | { readonly copied: number }
  /** The job succeeded. `memory` is what the process still holds, in bytes. */
  | { readonly end: true; readonly memory: number }
  /**
   * A failed query. For a QueryError, `fault` says whether the query or the engine is to blame. Without
   * `fault`, `error` is DuckDB's raw message.
   */
  | { readonly error: string; readonly fault?: QueryError['fault'] };

const send = (reply: Reply): Promise<void> =>
  new Promise((resolve, reject) => {
    process.send?.(reply, undefined, undefined, (error) => (error ? reject(error) : resolve()));
  });

const work = async ({ query, target, limits, maxMemory }: Job): Promise<void> => {
  // If the host runs out of memory before the check below notices, the OOM killer should pick this process,
  // not the API.
  await writeFile('/proc/self/oom_score_adj', '1000').catch(() => {});
  const watch = setInterval(() => {
    if (process.memoryUsage.rss() <= maxMemory) return;
    clearInterval(watch);
    void send({ error: 'Out of Memory Error: the query exceeded its memory limit' }).finally(() =>
      process.kill(process.pid, 'SIGKILL'),
    );
  }, 20);
  try {
    const { connection, close } = await openDuckDb(limits);
    const { signal } = new AbortController();
    if (target) await send({ copied: await copyPreparedQuery(connection, query, target, signal) });
    else for await (const batch of runPreparedQuery(connection, query, signal)) await send({ batch });

    await close();
    await send({ end: true, memory: process.memoryUsage.rss() });
  } catch (error) {
    const fault = error instanceof QueryError ? { fault: error.fault } : {};
    await send({ error: messageOf(error), ...fault });
    // Exit without closing DuckDB: nothing needs saving, and the parent removes the temporary folder.
    process.exit();
  }
  clearInterval(watch);
};

// Exit if the parent disconnects, since nobody would read the result.
process.once('disconnect', () => process.exit());
process.on('message', (job) => void work(job as Job));
