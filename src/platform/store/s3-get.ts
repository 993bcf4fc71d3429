import { Readable } from 'node:stream';
import { type Dispatcher, Pool } from 'undici';
import { openEgress } from '../egress.ts';
import { retry } from '../retry.ts';
import { type ListPage, type ListRequest, listParameters, parseListPage } from './s3-list.ts';
import type { S3Location } from './s3-location.ts';
import {
  idleTimeoutMs,
  isRetryableStatus,
  isTransient,
  maxGetAttempts,
  responseError,
  retriesExhausted,
  retryWaitMs,
} from './s3-responses.ts';
import { type AwsCredentials, encodeS3Path, encodeS3Query, getSigner } from './sigv4.ts';
import type { GetOptions, ObjectBody } from './store.ts';

/**
 * Bodies up to this size are buffered before `get` resolves, so they can be retried. Larger ones are
 * streamed.
 */
const bufferedBytes = 4 * 1024 * 1024;

export type S3GetDeps = {
  readonly location: S3Location;
  readonly region: string;
  readonly credentials: () => Promise<AwsCredentials>;
  readonly clock: () => Date;
};

type Wanted = {
  /** The key or prefix, for error messages. */
  readonly what: string;
  readonly path: string;
  readonly query?: string;
  readonly options?: GetOptions | undefined;
};

export type S3Get = {
  /**
   * Gets an object.
   * @throws ObjectNotFoundError; RangeError; Error if S3 rejects the request or all attempts fail
   */
  readonly get: (key: string, options?: GetOptions) => Promise<ObjectBody>;
  /**
   * Gets one page of a listing. Its prefix, folders and keys are relative to the store's prefix.
   * @throws Error as `get`
   */
  readonly list: (request: ListRequest, signal?: AbortSignal) => Promise<ListPage>;
  readonly close: () => Promise<void>;
};

/**
 * Sends S3 GET requests without the AWS SDK. Throttling, server errors and broken connections are retried
 * with exponential back-off and jitter.
 */
export const openS3Get = ({ location, region, credentials, clock }: S3GetDeps): S3Get => {
  const pool = new Pool(location.origin, {
    // Bulk reads of thousands of objects use s3-bulk.ts instead of this pool.
    connections: 192,
    headersTimeout: idleTimeoutMs,
    bodyTimeout: idleTimeoutMs,
    connect: openEgress(),
  });
  const sign = getSigner({ region, host: new URL(location.origin).host });

  const send = async ({ path, query, options: { range, signal } = {} }: Wanted) => {
    const headers = sign(await credentials(), clock(), path, query);
    if (range) headers.push('range', `bytes=${range.start}-${range.end === undefined ? '' : range.end - 1}`);
    const target = query === undefined ? path : `${path}?${query}`;
    return pool.request({ path: target, method: 'GET', headers, signal, highWaterMark: 1024 * 1024 });
  };

  const requestWithRetries = async <T>(
    wanted: Wanted,
    read: (body: ObjectBody) => T | Promise<T>,
  ): Promise<T> => {
    const { range, signal } = wanted.options ?? {};
    let status = 0;
    const isRetryable = (error: unknown): error is Error =>
      error instanceof Error && (isRetryableStatus(status) || isTransient(error));

    const attempt = async (): Promise<T> => {
      status = 0;
      signal?.throwIfAborted();
      const response = await send(wanted);
      if (response.statusCode === 200 || response.statusCode === 206) return read(await bodyOf(response));

      const text = await response.body.text();
      status = response.statusCode;
      throw responseError(location.storeUrl, wanted.what, status, text, range);
    };

    try {
      return await retry(
        { attempts: maxGetAttempts, isTransient: isRetryable, waitMs: retryWaitMs, signal },
        attempt,
      );
    } catch (error) {
      signal?.throwIfAborted();
      throw isRetryable(error) ? retriesExhausted(location.storeUrl, wanted.what, error) : error;
    }
  };

  return {
    get: (key, options) => {
      const path = `${location.basePath}/${encodeS3Path(`${location.prefix}${key}`)}`;
      return requestWithRetries({ what: key, path, options }, (body) => body);
    },
    list: (request, signal) => {
      const prefix = `${location.prefix}${request.prefix}`;
      const query = encodeS3Query(listParameters({ ...request, prefix }));
      const options = signal ? { signal } : undefined;
      return requestWithRetries(
        { what: prefix, path: `${location.basePath}/`, query, options },
        async (body) => relativeTo(location.prefix, parseListPage((await body.bytes()).toString('utf8'))),
      );
    },
    close: () => pool.close(),
  };
};

const relativeTo = (prefix: string, { objects, folders, ...page }: ListPage): ListPage => ({
  ...page,
  objects: objects
    // Skip the empty objects with a trailing slash that the AWS console creates as "folders".
    .filter(({ key }) => !key.endsWith('/'))
    .map((object) => ({ ...object, key: object.key.slice(prefix.length) })),
  folders: folders.map((folder) => folder.slice(prefix.length)),
});

const bodyOf = async ({ headers, body }: Dispatcher.ResponseData): Promise<ObjectBody> => {
  const size = Number(headers['content-length']);
  if (size > bufferedBytes)
    return { size, bytes: async () => Buffer.from(await body.arrayBuffer()), stream: () => body };
  const bytes = Buffer.from(await body.arrayBuffer());
  return { size: bytes.length, bytes: async () => bytes, stream: () => Readable.from([bytes]) };
};
