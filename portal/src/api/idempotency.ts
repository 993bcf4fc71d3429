import type { Api } from '../../../src/client/openapi.ts';
import { ApiProblem } from './problem.ts';

/** The operations that accept an Idempotency-Key. A test compares this list with the API's description. */
export const creatingOperations: ReadonlySet<keyof Api> = new Set([
  'POST /v1/dashboards',
  'POST /v1/data-access',
  'POST /v1/feedback',
  'POST /v1/models/{model}/decisions',
  'POST /v1/orders',
  'POST /v1/orders/batch',
  'POST /v1/queries',
  'POST /v1/reports',
  'POST /v1/reports/schedules',
  'POST /v1/silences',
] as const);

/** The keys of the requests whose outcome is unknown. `sessionStorage` has a copy, which survives a reload. */
const unanswered = new Map<string, string>();

/** Storage may be full or, in some private windows, unavailable. A key then lasts as long as the page. */
const inStorage = <Result>(use: (storage: Storage) => Result): Result | undefined => {
  try {
    return use(window.sessionStorage);
  } catch {
    return undefined;
  }
};

/** Names a request by its hash, because its body may have personal data. */
const nameOf = async (request: unknown): Promise<string> => {
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(JSON.stringify(request)));
  return `lastro.sent.${btoa(String.fromCharCode(...new Uint8Array(digest)))}`;
};

const tries = 6;
const pauseMs = 1_000;

/** Retries while the first attempt is still running. Once it has finished, the API returns its response. */
const retryWhileInProgress = async <Result>(send: () => Promise<Result>): Promise<Result> => {
  for (let left = tries; ; left--) {
    try {
      return await send();
    } catch (error) {
      const isRunning = error instanceof ApiProblem && error.type === 'request-in-progress';
      if (!isRunning || left === 0) throw error;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
};

/**
 * Sends a request that creates something. The same request keeps its key until one attempt succeeds, so a retry after a
 * lost response gets the first attempt's result, also after a reload or a new sign-in.
 */
export const sendOnce = async <Result>(
  request: unknown,
  send: (idempotencyKey: string) => Promise<Result>,
): Promise<Result> => {
  const name = await nameOf(request);
  const key = unanswered.get(name) ?? inStorage((storage) => storage.getItem(name)) ?? crypto.randomUUID();
  unanswered.set(name, key);
  inStorage((storage) => storage.setItem(name, key));

  const forget = (): void => {
    unanswered.delete(name);
    inStorage((storage) => storage.removeItem(name));
  };
  try {
    const result = await retryWhileInProgress(() => send(key));
    forget();
    return result;
  } catch (error) {
    // The first attempt's resource has been deleted since, so the next attempt creates another.
    if (error instanceof ApiProblem && error.type === 'not-found') forget();
    throw error;
  }
};
