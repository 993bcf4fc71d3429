import { fork } from 'node:child_process';
import { on } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DuckOptions } from '../../../platform/duckdb/session.ts';
import { type Batch, QueryError } from '../engine.ts';
import type { Job, Reply } from './process.ts';
import type { PreparedQuery } from './run-query.ts';

const script = fileURLToPath(new URL('./process.ts', import.meta.url));

/** Baseline memory of the child process (Node and DuckDB), in bytes. */
const ownMemory = 300 * 1024 ** 2;

const bytesOf = (size: string): number =>
  Number.parseInt(size, 10) * (size.endsWith('GB') ? 1024 ** 3 : 1024 ** 2);

/**
 * Runs a prepared query in a child process, which is killed when the signal aborts or it exceeds its memory limit.
 * DuckDB's own limits are not enough for untrusted queries: `repeat('x', 1e9)` is neither counted as memory nor
 * interrupted.
 * @throws QueryError; an Error with DuckDB's message; the signal's reason
 */
export async function* runInChildProcess(
  query: PreparedQuery,
  limits: DuckOptions,
  signal: AbortSignal,
): AsyncGenerator<Batch> {
  signal.throwIfAborted();
  const folder = await mkdtemp(join(limits.temporaryParent ?? tmpdir(), 'lastro-query-'));
  // The child gets an empty environment: it needs no settings, and some are secrets.
  const child = fork(script, {
    env: {},
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
  // A failed spawn emits two errors, one for the spawn and one for `child.send`. The `events.on` iterator
  // below handles only the first, and an unhandled error would crash this process.
  child.on('error', () => {});
  try {
    const maxMemory = ownMemory + bytesOf(limits.memoryLimit ?? '400MB');
    const job: Job = { query, limits: { ...limits, temporaryParent: folder }, maxMemory };
    const replies = on(child, 'message', { signal, close: ['disconnect'] });
    child.send(job);
    for await (const [reply] of replies as AsyncIterable<[Reply]>) {
      if ('end' in reply) return;
      if ('error' in reply)
        throw reply.fault ? new QueryError(reply.error, { fault: reply.fault }) : new Error(reply.error);
      yield reply.batch;
    }
    throw new QueryError('Out of Memory Error: the query process was killed', { fault: 'engine' });
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    child.kill('SIGKILL');
    await ended;
    await rm(folder, { recursive: true, force: true });
  }
}
