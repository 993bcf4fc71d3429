import { codeOf } from '../../shared/errors.ts';
import { ExpectedError } from '../errors.ts';
import { backoff } from '../retry.ts';
import { rangeError } from './ranges.ts';
import { type GetOptions, ObjectNotFoundError, StoreAccessError } from './store.ts';

/** How many times one GET is attempted. */
export const maxGetAttempts = 6;

/**
 * A connection that is idle for this long counts as broken. Headers and body share one timeout, so the client keeps one
 * timer per connection instead of creating two per request.
 */
export const idleTimeoutMs = 30_000;

/** Returns the delay after a failed attempt (counted from 1): exponential back-off with jitter. */
export const retryWaitMs = backoff(50, 5_000);

/** undici's codes for misuse or a closed client, which a retry would not fix. */
const final = ['UND_ERR_INVALID_ARG', 'UND_ERR_CLOSED', 'UND_ERR_DESTROYED', 'UND_ERR_ABORTED'];
const broken = ['ECONNRESET', 'ECONNREFUSED', 'EPIPE', 'ETIMEDOUT', 'EAI_AGAIN'];

/** Whether an error is a connection failure, so that a retry may succeed. */
export const isTransient = (error: Error): boolean => {
  const code = codeOf(error);
  return (
    error instanceof TruncatedError ||
    (code.startsWith('UND_ERR_') && !final.includes(code)) ||
    // undici's parser errors, for invalid HTTP or a truncated response.
    code.startsWith('HPE_') ||
    broken.includes(code)
  );
};

/** Whether a status is retryable: throttling or a server error. */
export const isRetryableStatus = (status: number): boolean => status >= 500 || status === 429;

/** The response body was shorter than expected. */
export class TruncatedError extends Error {
  constructor(expected: string, found: number) {
    super(`expected ${expected}, found ${found} bytes`);
    this.name = 'TruncatedError';
  }
}

/** The object has changed since it was listed. */
export class ObjectChangedError extends Error {
  constructor(key: string, storeUrl: string) {
    super(`${JSON.stringify(key)} in ${storeUrl} was written again since it was listed`);
    this.name = 'ObjectChangedError';
  }
}

/** The error for a response other than 200 or 206. */
export const responseError = (
  storeUrl: string,
  key: string,
  status: number,
  text: string,
  range?: GetOptions['range'],
): Error => {
  const code = /<Code>([^<]*)<\/Code>/.exec(text)?.[1] ?? '';
  if (status === 404 && code !== 'NoSuchBucket') return new ObjectNotFoundError(key, storeUrl);
  if (code === 'InvalidObjectState')
    return new ExpectedError(
      `${JSON.stringify(key)} in ${storeUrl} is archived (Glacier or an archive tier) and must be restored first: ` +
        'no run can read it until you run `aws s3api restore-object`',
      1,
    );
  if (status === 412) return new ObjectChangedError(key, storeUrl);
  if (status === 416 && range) return rangeError(key, range, 'beyond the end of the object');
  const message = /<Message>([^<]*)<\/Message>/.exec(text)?.[1] ?? text.slice(0, 200);
  return new StoreAccessError(
    `${storeUrl} refused to read ${JSON.stringify(key)}: ${status} ${code} ${message}`.trim(),
  );
};

/** The error for a GET whose last attempt has failed. */
export const retriesExhausted = (storeUrl: string, key: string, failure: Error): Error =>
  new StoreAccessError(
    `could not read ${JSON.stringify(key)} from ${storeUrl} in ${maxGetAttempts} attempts: ${failure.message}`,
    { cause: failure },
  );
