import { Client, type Dispatcher } from 'undici';
import { openEgress } from '../egress.ts';
import type { S3Location } from './s3-location.ts';
import {
  idleTimeoutMs,
  isRetryableStatus,
  isTransient,
  maxGetAttempts,
  ObjectChangedError,
  responseError,
  retriesExhausted,
  retryWaitMs,
  TruncatedError,
} from './s3-responses.ts';
import { type AwsCredentials, encodeS3Path, getSigner } from './sigv4.ts';
import type { StoredObject } from './store.ts';

/** An object to fetch, with the size and ETag that it had when the bucket was listed. */
export type BulkObject = Pick<StoredObject, 'key' | 'size' | 'etag'>;

export type BulkRead = {
  readonly count: number;
  /** Returns the object at an index from 0 to `count - 1`. Called just before that object is fetched. */
  readonly object: (index: number) => BulkObject;
  /** The maximum number of bytes to fetch per object. A larger object is truncated. */
  readonly maxBytes: number;
  /**
   * Receives an object's content in `bytes[0, length)`. The buffer is reused after the call; until then the
   * callback may overwrite the content and the byte after it.
   */
  readonly onContent: (index: number, bytes: Buffer, length: number) => void;
  /**
   * Called if an object cannot be read, with ObjectNotFoundError, ObjectChangedError (changed since the
   * listing) or the last attempt's error. Other objects are still read.
   */
  readonly onFailure: (index: number, error: Error) => void;
};

export type S3Bulk = {
  /**
   * Fetches the objects in any order. Concurrent calls share the connections. Resolves when every object was
   * delivered or has failed.
   * @throws the error of `onContent`; the call's remaining objects are then skipped
   */
  readonly read: (work: BulkRead) => Promise<void>;
  /** Aborts the reads in progress. */
  readonly close: () => Promise<void>;
};

export type S3BulkDeps = {
  readonly location: S3Location;
  readonly region: string;
  /** Returns the current credentials. Called for each request. */
  readonly credentials: () => AwsCredentials;
  readonly connections: number;
  readonly clock: () => Date;
};

/**
 * Reads many small objects concurrently, at little more than the cost of undici's dispatcher. Each connection
 * requests its next object as it delivers the last, with no promise, stream or timer per object. A connection
 * retries transient failures itself after a back-off, so throttling reduces concurrency.
 *
 * An object that changed since the listing is detected by its ETag (`If-Match` and the response's), or by its
 * length if it has none. A truncated response is detected by its length.
 */
export const openS3Bulk = (deps: S3BulkDeps): S3Bulk => {
  /**
   * `queue` holds the bulk reads that still have objects to request, and `open` holds all unfinished bulk
   * reads.
   */
  const queue: OpenRead[] = [];
  const open = new Set<OpenRead>();
  const idle: (() => void)[] = [];
  const lanes: Client[] = [];
  const scratch = openScratch();
  const sign = getSigner({ region: deps.region, host: new URL(deps.location.origin).host });
  const take = (): Task | undefined => {
    for (let read = queue[0]; read; read = queue[0]) {
      if (open.has(read) && read.next < read.work.count) {
        const index = read.next++;
        return { read, index, object: read.work.object(index) };
      }
      queue.shift();
    }
    return undefined;
  };
  const settle = ({ read }: Task, deliver: () => void): void => {
    if (!open.has(read)) return;
    try {
      deliver();
      if (--read.left > 0) return;
      read.resolve();
    } catch (error) {
      read.reject(error);
    }
    open.delete(read);
  };
  const connect = openEgress();
  const openLane = (): void => {
    const client = new Client(deps.location.origin, {
      headersTimeout: idleTimeoutMs,
      bodyTimeout: idleTimeoutMs,
      connect,
    });
    lanes.push(client);
    runLane({ ...deps, client, sign, scratch, take, settle, rest: (wake) => void idle.push(wake) });
  };
  return {
    read: async (work) => {
      if (work.count === 0) return;
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const read = { work, next: 0, left: work.count, resolve, reject };
      queue.push(read);
      open.add(read);
      for (const wake of idle.splice(0, work.count)) wake();
      for (let more = work.count; more > 0 && lanes.length < deps.connections; more--) openLane();
      await promise;
    },
    close: async () => {
      const reason = new Error(`reading ${deps.location.storeUrl} was broken off`);
      for (const read of open) read.reject(reason);
      open.clear();
      await Promise.all(lanes.map((client) => client.destroy(reason)));
    },
  };
};

type OpenRead = {
  readonly work: BulkRead;
  next: number;
  left: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
};

type Task = { readonly read: OpenRead; readonly index: number; readonly object: BulkObject };

/** Returns a function that joins chunks in one reused buffer, which grows to fit the largest object. */
const openScratch = () => {
  let buffer = Buffer.allocUnsafeSlow(256 * 1024);
  return (chunks: readonly Buffer[], length: number): Buffer => {
    if (length >= buffer.length) buffer = Buffer.allocUnsafeSlow(length * 2);
    let filled = 0;
    for (const chunk of chunks) filled += chunk.copy(buffer, filled);
    return buffer;
  };
};

type Lane = S3BulkDeps & {
  readonly client: Client;
  readonly sign: ReturnType<typeof getSigner>;
  readonly scratch: ReturnType<typeof openScratch>;
  readonly take: () => Task | undefined;
  /** Delivers the result for one object, unless the bulk read that it belongs to has already ended. */
  readonly settle: (task: Task, deliver: () => void) => void;
  /** Parks the connection when there is no work. Calling `wake` resumes it. */
  readonly rest: (wake: () => void) => void;
};

/** Runs one connection's loop: requests an object, delivers it, and requests the next. */
const runLane = ({ location, credentials, clock, client, sign, scratch, take, settle, rest }: Lane): void => {
  let task: Task;
  let attempt = 1;
  let status = 0;
  let chunks: Buffer[] = [];
  let filled = 0;

  const expected = (): number => Math.min(task.object.size, task.read.work.maxBytes);

  const sendRequest = (): void => {
    const { key, size, etag } = task.object;
    const path = `${location.basePath}/${encodeS3Path(`${location.prefix}${key}`)}`;
    const headers = sign(credentials(), clock(), path);
    if (etag !== undefined) headers.push('if-match', `"${etag}"`);
    if (size > task.read.work.maxBytes) headers.push('range', `bytes=0-${expected() - 1}`);
    chunks = [];
    filled = 0;
    client.dispatch({ path, method: 'GET', headers }, handler);
  };

  const next = (): void => {
    const taken = take();
    if (!taken) {
      rest(next);
      return;
    }
    task = taken;
    attempt = 1;
    sendRequest();
  };

  const deliver = (hand: () => void): void => {
    settle(task, hand);
    next();
  };

  const fail = (error: Error): void => deliver(() => task.read.work.onFailure(task.index, error));

  const again = (failure: Error): void => {
    if (attempt === maxGetAttempts) fail(retriesExhausted(location.storeUrl, task.object.key, failure));
    else setTimeout(sendRequest, retryWaitMs(attempt++));
  };

  const changed = (): Error => new ObjectChangedError(task.object.key, location.storeUrl);

  const isOther = (headers: Record<string, string | string[] | undefined>): boolean => {
    const { etag } = task.object;
    const length = headers['content-length'];
    return (
      (etag !== undefined && headers.etag !== undefined && headers.etag !== `"${etag}"`) ||
      (length !== undefined && Number(length) !== expected())
    );
  };

  const handler: Dispatcher.DispatchHandler = {
    onRequestStart: () => {},
    onResponseStart: (controller, statusCode, headers) => {
      status = statusCode;
      if (isBody(status) && isOther(headers)) controller.abort(changed());
    },
    onResponseData: (controller, chunk) => {
      filled += chunk.length;
      if (isBody(status) && filled > expected()) controller.abort(changed());
      // Only the start of an error response is kept.
      else if (isBody(status) || filled <= 16 * 1024) chunks.push(chunk);
    },
    onResponseEnd: () => {
      if (isBody(status)) {
        if (filled < expected()) again(new TruncatedError(`${expected()} bytes`, filled));
        else deliver(() => task.read.work.onContent(task.index, scratch(chunks, filled), filled));
        return;
      }
      const text = Buffer.concat(chunks).toString('utf8');
      const failure = responseError(location.storeUrl, task.object.key, status, text);
      if (isRetryableStatus(status)) again(failure);
      else fail(failure);
    },
    onResponseError: (_, error) => {
      if (isTransient(error)) again(error);
      else fail(error);
    },
  };
  next();
};

const isBody = (status: number): boolean => status === 200 || status === 206;
