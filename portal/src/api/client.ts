import type { Api } from '../../../src/client/openapi.ts';
import { creatingOperations, sendOnce } from './idempotency.ts';
import { ApiProblem, problemOf } from './problem.ts';

type Operation = keyof Api;
type Part<O extends Operation, Name extends string> = Api[O] extends { [N in Name]: infer P } ? P : never;

export type Query<O extends Operation> = Part<O, 'query'>;
export type Body<O extends Operation> = Part<O, 'body'>;
/** The response body of an operation. */
export type ResponseOf<O extends Operation> = Api[O]['answer'];

export type CallOptions<O extends Operation> = {
  /** Path parameters, such as `{ orderKey: 'ord_…' }`. */
  path?: Record<string, string>;
  query?: Query<O>;
  body?: Body<O>;
  headers?: Record<string, string>;
  signal?: AbortSignal;
};

/**
 * Calls the API.
 * @throws ApiProblem on an error response or a network failure
 */
export type Call = <O extends Operation>(operation: O, options?: CallOptions<O>) => Promise<ResponseOf<O>>;

const addressOf = (template: string, path: Record<string, string>, query: unknown): string => {
  const address = template.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent(path[name] ?? ''),
  );
  const parameters = Object.entries((query ?? {}) as object).flatMap(([name, value]) =>
    value === undefined || value === '' ? [] : [value].flat().map((one) => [name, String(one)]),
  );
  return parameters.length === 0 ? address : `${address}?${new URLSearchParams(parameters)}`;
};

/** Maps each GET search to its POST equivalent, which keeps a searched CPF out of the URLs that load balancers log. */
const searchesByPost: Partial<Record<Operation, Operation>> = {
  'GET /v1/orders': 'POST /v1/orders/search',
  'GET /v1/search': 'POST /v1/search',
  'GET /v1/audit': 'POST /v1/audit/search',
};

type Sent = { operation: Operation; query: unknown; body: unknown };

/** Moves the parameters of a request with a search text (`q`) from its URL to its body. */
const withSearchInBody = (request: Sent): Sent => {
  const operation = searchesByPost[request.operation];
  const given = Object.entries(request.query ?? {}).filter(
    ([, value]) => value !== undefined && value !== '',
  );
  const hasText = given.some(([name]) => name === 'q');

  return operation && hasText ? { operation, query: undefined, body: Object.fromEntries(given) } : request;
};

const noAnswer = (): ApiProblem => new ApiProblem({ type: 'no-answer', status: 0, title: 'no answer' });

type Request = Sent & Pick<CallOptions<Operation>, 'path' | 'headers' | 'signal'>;

const send = async ({ operation, path = {}, query, body, headers, signal }: Request): Promise<unknown> => {
  const [method = '', template = ''] = operation.split(' ');
  const lost = (cause: unknown): never => {
    throw signal?.aborted ? cause : noAnswer();
  };

  const response = await fetch(addressOf(template, path, query), {
    method,
    headers: {
      ...headers,
      accept: 'application/json',
      'accept-language': 'pt-BR',
      ...(body === undefined
        ? {}
        : { 'content-type': body instanceof Blob ? 'application/octet-stream' : 'application/json' }),
    },
    body: body instanceof Blob ? body : JSON.stringify(body),
    signal,
    cache: 'no-store',
    credentials: 'same-origin',
    redirect: 'error',
  }).catch(lost);
  if (!response.ok) throw await problemOf(response);

  return response.status === 204 ? null : response.json().catch(lost);
};

/**
 * Creates an API client that authenticates with the session cookie, and gives each request that creates something an
 * Idempotency-Key. Calls `refused` on a 401.
 */
export const createCall =
  ({ refused }: { refused: () => void }): Call =>
  async (operation, { path, query, body, headers, signal } = {}) => {
    const request = { ...withSearchInBody({ operation, query, body }), path, headers, signal };
    const sending = creatingOperations.has(operation)
      ? sendOnce([operation, path, body], (key) =>
          send({ ...request, headers: { ...headers, 'idempotency-key': key } }),
        )
      : send(request);

    try {
      return (await sending) as ResponseOf<typeof operation>;
    } catch (error) {
      if (error instanceof ApiProblem && error.status === 401) refused();
      throw error;
    }
  };
