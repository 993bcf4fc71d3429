import type { Api } from '../../../src/client/openapi.ts';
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
  idempotencyKey?: string;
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

/** Creates an API client that authenticates with the session cookie. Calls `refused` on a 401. */
export const createCall =
  ({ refused }: { refused: () => void }): Call =>
  async (operation, { path = {}, headers, idempotencyKey, signal, ...given } = {}) => {
    const {
      query,
      body,
      operation: sent,
    } = withSearchInBody({ operation, query: given.query, body: given.body });
    const [method = '', template = ''] = sent.split(' ');
    const response = await fetch(addressOf(template, path, query), {
      method,
      headers: {
        ...headers,
        accept: 'application/json',
        'accept-language': 'pt-BR',
        ...(body === undefined
          ? {}
          : { 'content-type': body instanceof Blob ? 'application/octet-stream' : 'application/json' }),
        ...(idempotencyKey === undefined ? {} : { 'idempotency-key': idempotencyKey }),
      },
      body: body instanceof Blob ? body : JSON.stringify(body),
      signal,
      cache: 'no-store',
      credentials: 'same-origin',
      redirect: 'error',
    }).catch((cause: unknown) => {
      if (signal?.aborted) throw cause;
      throw new ApiProblem({ type: 'no-answer', status: 0, title: 'no answer' });
    });
    if (!response.ok) {
      const problem = await problemOf(response);
      if (problem.status === 401) refused();
      throw problem;
    }
    return (response.status === 204 ? null : await response.json()) as ResponseOf<typeof operation>;
  };
