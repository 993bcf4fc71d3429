import { type ChildProcess, fork } from 'node:child_process';
import { on } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DuckOptions } from '../../../platform/duckdb/session.ts';
import { type CopyTarget, QueryError } from '../../query/engine.ts';
import type { Batch } from '../../result-rows.ts';
import type { Job, Reply } from './process.ts';
import type { PreparedQuery } from './run-query.ts';

const script = fileURLToPath(new URL('./process.ts', import.meta.url));

/** Baseline memory of the child process (Node and DuckDB), in bytes. */
const ownMemory = 300 * 1024 ** 2;

const bytesOf = (size: string): number =>
  Number.parseInt(size, 10) * (size.endsWith('GB') ? 1024 ** 3 : 1024 ** 2);

type Child = { readonly process: ChildProcess; readonly ended: Promise<void> };

/**
 * Children whose last query succeeded, each with the timer that ends it. Starting one takes longer than most
 * queries, and a dashboard sends several in a row. Each query still gets a new DuckDB instance.
 */
const idle = new Map<Child, NodeJS.Timeout>();
const idleMs = 60_000;

const startChild = (): Child => {
  // The child gets an empty environment: it needs no settings, and some are secrets.
  const process = fork(script, {
    env: {},
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  // A failed spawn emits two errors, one for the spawn and one for `send`. The `events.on` iterator
  // handles only the first, and an unhandled error would crash this process.
  process.on('error', () => {});
  return { process, ended: new Promise((resolve) => process.once('close', () => resolve())) };
};

const takeChild = (): Child => {
  for (const [child, timer] of idle) {
    clearTimeout(timer);
    idle.delete(child);
    if (!child.process.connected) continue;

    child.process.ref();
    child.process.channel?.ref();
    return child;
  }
  return startChild();
};

/** Keeps a child for the next query, without keeping this process alive. */
const keepChild = (child: Child): void => {
  child.process.unref();
  child.process.channel?.unref();
  const end = (): void => {
    idle.delete(child);
    child.process.kill('SIGKILL');
  };
  idle.set(child, setTimeout(end, idleMs).unref());
};

/**
 * Runs a job in a child process, which is killed when the signal aborts or it exceeds its memory limit.
 * DuckDB's own limits are not enough for untrusted queries: `repeat('x', 1e9)` is neither counted as memory nor
 * interrupted.
 * @throws QueryError; an Error with DuckDB's message; the signal's reason
 */
async function* runJob(job: Omit<Job, 'maxMemory'>, signal: AbortSignal): AsyncGenerator<Reply> {
  signal.throwIfAborted();
  const { limits } = job;
  const folder = await mkdtemp(join(limits.temporaryParent ?? tmpdir(), 'lastro-query-'));
  const child = takeChild();
  let isReusable = false;

  try {
    const maxMemory = ownMemory + bytesOf(limits.memoryLimit ?? '400MB');
    const replies = on(child.process, 'message', { signal, close: ['disconnect'] });
    child.process.send({ ...job, limits: { ...limits, temporaryParent: folder }, maxMemory } satisfies Job);

    for await (const [reply] of replies as AsyncIterable<[Reply]>) {
      if ('error' in reply)
        throw reply.fault ? new QueryError(reply.error, { fault: reply.fault }) : new Error(reply.error);
      if ('end' in reply) {
        // Memory that one query left behind must not count against the next.
        isReusable = reply.memory < ownMemory;
        return;
      }
      yield reply;
    }
    throw new QueryError('Out of Memory Error: the query process was killed', { fault: 'engine' });
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    if (isReusable) keepChild(child);
    else {
      child.process.kill('SIGKILL');
      await child.ended;
    }
    await rm(folder, { recursive: true, force: true });
  }
}

/** Streams a prepared query's result from a child process; see `runJob`. */
export async function* runInChildProcess(
  query: PreparedQuery,
  limits: DuckOptions,
  signal: AbortSignal,
): AsyncGenerator<Batch> {
  for await (const reply of runJob({ query, limits }, signal)) if ('batch' in reply) yield reply.batch;
}

/** Has a child process write a prepared query's result to a file, and returns the number of rows; see `runJob`. */
export const copyInChildProcess = async (
  query: PreparedQuery,
  target: CopyTarget,
  limits: DuckOptions,
  signal: AbortSignal,
): Promise<number> => {
  const [reply] = await Array.fromAsync(runJob({ query, target, limits }, signal));
  if (!reply || !('copied' in reply)) throw new Error('COPY returned no result');
  return reply.copied;
};
