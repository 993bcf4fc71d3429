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

/** Creates an API client that authenticates with the session cookie. Calls `refused` on a 401. */
export const createCall =
  ({ refused }: { refused: () => void }): Call =>
  async (operation, { path = {}, query, body, headers, idempotencyKey, signal } = {}) => {
    const [method = '', template = ''] = operation.split(' ');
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
