import type { Api } from './openapi.ts';
import { ApiError } from './problem.ts';

export { ApiError };

export type ClientOptions = {
  /** Address of the API, such as `https://desk.example`. It may include a path prefix. */
  baseUrl: string;
  /** Returns a bearer token. It is called for each request, so it can renew the token. */
  token: () => string | Promise<string>;
  /** Timeout of a request in milliseconds, including its response body. Default: 60,000. */
  timeoutMs?: number;
  /** Replaces the global `fetch`, for example to use a proxy or mTLS. */
  fetch?: typeof fetch;
};

type PathNames<Template> = Template extends `${string}{${infer Name}}${infer Rest}`
  ? Name | PathNames<Rest>
  : never;

type PathPart<O> = [PathNames<O>] extends [never] ? unknown : { path: Record<PathNames<O>, string | number> };
type BodyPart<O extends keyof Api> = Api[O] extends { body: infer Body }
  ? { body: Body }
  : 'body' extends keyof Api[O]
    ? { body?: Api[O]['body'] }
    : unknown;
type QueryPart<O extends keyof Api> = Api[O] extends { query: infer Query }
  ? object extends Query
    ? { query?: Query }
    : { query: Query }
  : unknown;

type CommonOptions = {
  /** Makes a request safe to retry: the same key and body return the first response. */
  idempotencyKey?: string;
  headers?: Record<string, string>;
  /**
   * Cancels the request. If given, the client's timeout does not apply, so it also suits long downloads and
   * event streams.
   */
  signal?: AbortSignal;
};

/** The path parameters, query and body that an operation takes. */
export type CallOptions<O extends keyof Api> = PathPart<O> & QueryPart<O> & BodyPart<O> & CommonOptions;

/** The parsed JSON response of an operation, or the `Response` itself for a file or an event stream. */
export type Result<O extends keyof Api> = Api[O]['answer'];

/**
 * Calls one operation of the API, named by method and path as in `/openapi.json`. It does not retry.
 * @throws ApiError for a response that is not a success; the error of `fetch` if there is no response
 */
export type Client = <O extends keyof Api>(
  operation: O,
  ...options: object extends CallOptions<O> ? [options?: CallOptions<O>] : [options: CallOptions<O>]
) => Promise<Result<O>>;

type UntypedOptions = CommonOptions & {
  path?: Record<string, string | number>;
  query?: Record<string, unknown>;
  body?: unknown;
};

const urlOf = (baseUrl: string, template: string, { path = {}, query = {} }: UntypedOptions): URL => {
  const filled = template.replaceAll(/\{(\w+)\}/g, (_match, name: string) => {
    const value = String(path[name] ?? '');
    // URL parsers resolve dot segments even when they are percent-encoded, which would call another route.
    if (/^\.{0,2}$/.test(value)) throw new TypeError(`path.${name} is missing or invalid for ${template}`);
    return encodeURIComponent(value);
  });
  const url = new URL(baseUrl.replace(/\/+$/, '') + filled);
  for (const [name, values] of Object.entries(query)) {
    for (const value of [values].flat())
      if (value !== undefined) url.searchParams.append(name, String(value));
  }
  return url;
};

const resultOf = async (response: Response): Promise<unknown> => {
  if (!response.ok) throw new ApiError(response, await response.text());
  if (response.status === 204) return undefined;
  const isJson = /^application\/json\b/.test(response.headers.get('content-type') ?? '');
  return isJson && !response.headers.has('content-disposition') ? response.json() : response;
};

/**
 * Creates a client of Lastro's HTTP API.
 * @example
 * const lastro = createClient({ baseUrl: 'https://desk.example', token: getToken });
 * const order = await lastro('GET /v1/orders/{orderKey}', { path: { orderKey } });
 */
export const createClient = ({
  baseUrl,
  token,
  timeoutMs = 60_000,
  fetch: send = fetch,
}: ClientOptions): Client => {
  const call = async (operation: string, options: UntypedOptions = {}): Promise<unknown> => {
    const [method, template = ''] = operation.split(' ');
    const { idempotencyKey, signal } = options;
    const body =
      options.body instanceof Uint8Array
        ? new Blob([new Uint8Array(options.body)], { type: 'application/octet-stream' })
        : options.body;
    const url = urlOf(baseUrl, template, options);
    const headers = new Headers(options.headers);
    headers.set('authorization', `Bearer ${await token()}`);
    if (idempotencyKey !== undefined) headers.set('idempotency-key', idempotencyKey);
    const isFile = body instanceof Blob;
    if (body !== undefined && !isFile) headers.set('content-type', 'application/json');
    return resultOf(
      await send(url, {
        method,
        headers,
        body: isFile ? body : JSON.stringify(body),
        signal: signal ?? AbortSignal.timeout(timeoutMs),
      }),
    );
  };
  return call as Client;
};
