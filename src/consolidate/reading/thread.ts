import { getCompileCacheDir } from 'node:module';
import { Worker } from 'node:worker_threads';
import type { FromWorker, ToWorker, WorkerSetup } from './protocol.ts';

/** Starts a worker thread that lists and reads source files (worker.ts). */
export const startReadingThread = (workerData: WorkerSetup): Worker => {
  // A worker thread uses Node's compile cache only if `NODE_COMPILE_CACHE` is set in its environment. The
  // cache saves 150 ms per thread.
  const cache = getCompileCacheDir();
  const env = cache === undefined ? process.env : { ...process.env, NODE_COMPILE_CACHE: cache };
  return new Worker(new URL('./worker.ts', import.meta.url), {
    workerData,
    env,
    resourceLimits: { maxYoungGenerationSizeMb: workerData.source.kind === 's3' ? 24 : 4 },
  });
};

export const unexpected = (message: FromWorker): Error =>
  new Error(
    message.kind === 'failed'
      ? `a reader thread failed: ${message.message}`
      : `a reader thread sent an unexpected ${message.kind} message`,
  );

type Exchange<T> = {
  readonly post: (message: ToWorker) => void;
  readonly end: (result: T) => void;
  readonly fail: (error: unknown) => void;
};

/**
 * Runs one message exchange with a worker. `begin` posts the first messages and returns the handler for
 * replies. Rejects if the worker fails or exits, or on abort.
 */
export const exchange = <T>(
  worker: Worker,
  signal: AbortSignal | undefined,
  begin: (exchange: Exchange<T>) => (message: FromWorker) => void,
): Promise<T> => {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const onExit = (code: number): void => reject(new Error(`a reader thread exited with code ${code}`));
  const onAbort = (): void => reject(signal?.reason);
  const post = (message: ToWorker): void => worker.postMessage(message);
  const onMessage = begin({ post, end: resolve, fail: reject });
  worker.on('message', onMessage);
  worker.on('error', reject);
  worker.on('exit', onExit);
  signal?.addEventListener('abort', onAbort, { once: true });
  if (signal?.aborted) onAbort();
  return promise.finally(() => {
    worker.off('message', onMessage);
    worker.off('error', reject);
    worker.off('exit', onExit);
    signal?.removeEventListener('abort', onAbort);
  });
};
