import { setImmediate } from 'node:timers/promises';
import { Piscina } from 'piscina';
import { type Change, caseReplayer, type ReplayResult } from './replay.ts';

export type ReplayOptions = {
  /** Number of worker threads. With 1, cases are decided in the calling thread. */
  threads?: number;
  signal?: AbortSignal;
};

const batchSize = 256;

/**
 * Decides stored inputs (JSON text or parsed) again under changed rules, and yields one result per input, in
 * order. Memory use is bounded: at most a few batches per thread are read ahead of the consumer.
 */
export async function* replay(
  inputs: AsyncIterable<unknown> | Iterable<unknown>,
  change: Change,
  { threads = 1, signal }: ReplayOptions = {},
): AsyncGenerator<ReplayResult> {
  await using deciders = threads > 1 ? openThreads(change, threads) : openInline(change);
  const running: Promise<ReplayResult[]>[] = [];
  for await (const batch of batchesOf(inputs, batchSize)) {
    signal?.throwIfAborted();
    const started = deciders.run(batch);
    // A rejection is thrown when this batch is awaited; until then it must not count as unhandled.
    started.catch(() => {});
    running.push(started);
    if (running.length >= 2 * threads) yield* (await running.shift()) ?? [];
  }
  for (const results of running) {
    signal?.throwIfAborted();
    yield* await results;
  }
}

/** A batch of inputs, with the 1-based index of its first one. */
export type ReplayBatch = { first: number; inputs: unknown[] };

async function* batchesOf(
  inputs: AsyncIterable<unknown> | Iterable<unknown>,
  size: number,
): AsyncGenerator<ReplayBatch> {
  let batch: ReplayBatch = { first: 1, inputs: [] };
  for await (const input of inputs) {
    batch.inputs.push(input);
    if (batch.inputs.length < size) continue;
    yield batch;
    batch = { first: batch.first + size, inputs: [] };
  }
  if (batch.inputs.length > 0) yield batch;
}

/** Runs batches, either in the calling thread or in worker threads. */
type Deciders = { run: (batch: ReplayBatch) => Promise<ReplayResult[]> } & AsyncDisposable;

const openInline = (change: Change): Deciders => {
  const replayOne = caseReplayer(change);
  return {
    run: async ({ first, inputs }) => {
      // Yields to the event loop between batches, so that timers and signals are handled; deciding is
      // synchronous.
      await setImmediate();
      return inputs.map((one, offset) => replayOne(first + offset, one));
    },
    [Symbol.asyncDispose]: async () => {},
  };
};

/** Threads start as batches arrive, so a small portfolio does not pay for all of them. */
const openThreads = (change: Change, threads: number): Deciders => {
  const pool = new Piscina<ReplayBatch, ReplayResult[]>({
    filename: new URL('./worker.ts', import.meta.url).href,
    workerData: change,
    minThreads: 0,
    maxThreads: threads,
    idleTimeout: Number.POSITIVE_INFINITY,
    // Some flags of the parent process (an inspector, --input-type) make a thread exit.
    execArgv: [],
  });
  return { run: (batch) => pool.run(batch), [Symbol.asyncDispose]: () => pool.destroy() };
};
