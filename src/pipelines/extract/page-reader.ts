import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { unlessAborted } from '../../platform/concurrency.ts';
import { retryAfterMs } from '../../platform/connections/retry-after.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { retry } from '../../platform/retry.ts';
import { messageOf } from '../../shared/errors.ts';
import type { NoticeText } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { secretName } from '../definition/body-template.ts';
import type {
  BaseUrl,
  CustomSource,
  HttpSource,
  Secret,
  Silver,
  SourcePage,
} from '../definition/declaration.ts';
import { hasPlaceholder, type TemplateValues } from '../definition/url-template.ts';
import type { RangeRequest } from '../definition/windows.ts';
import { PaginationLostError, PipelineError } from '../errors.ts';
import { openTokens, type Tokens } from './client-credentials.ts';
import { cursorHeaders } from './envelope.ts';
import { type HttpResponse, Refusal, type Transport } from './http.ts';
import { endNotice, followsShortPage, refuseIgnoredPaging, requireOnlyPage, whyPartial } from './list-end.ts';
import { buildRequest } from './page-request.ts';
import {
  hasMoved,
  mayBePastEnd,
  newRecords,
  type PageState,
  type PagingFacts,
  pageAfter,
  pageToCompare,
} from './pagination.ts';
import { countRecords } from './records.ts';
import { type ParsedResponse, parseResponse } from './response.ts';
import { shortfallOf, statedCounts } from './shortfall.ts';

/**
 * The record of one request and its response, and whether the response was accepted or why it was rejected.
 */
export type Capture = {
  readonly method: string;
  /** The request's URL. It contains no secrets, which are sent only in headers. */
  readonly address: string;
  /** The request headers, with each secret replaced by its name. */
  readonly sent: Readonly<Record<string, string>>;
  /** HTTP status, or null if there was no response. */
  readonly status: number | null;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  /** Tells the source that its body is in bronze. */
  readonly release?: (() => void) | undefined;
  readonly bodyHash: string;
  readonly requestHash: string;
  readonly page: number;
  readonly fetchedAt: Date;
  readonly ms: number;
  readonly records: number | null;
  readonly refused: string | null;
  readonly detail: string | null;
  readonly watermark: string | null;
};

export type ReaderDeps = {
  readonly send: Transport;
  readonly clock: () => Date;
  readonly env: NodeJS.ProcessEnv;
  /** Collects the clean-up functions for resources that a custom source reuses across pages, such as a connection. */
  readonly scope?: AsyncDisposableStack;
  readonly sleep?: (ms: number, signal: AbortSignal) => Promise<void>;
};

const defaultTimeoutMs = 30_000;

const keptHeaders =
  /^(date|etag|last-modified|content-(type|length|encoding|language)|retry-after|link|x-total(-count)?|x-(ratelimit|request|correlation)-.*|ratelimit.*|age|cache-control)$/;

/** Rejection reasons that are transient, and so are retried. */
const retryableReasons = new Set([
  'throttled',
  'server_error',
  'timeout',
  'connection',
  'not_json',
  'truncated',
  'not_utf8',
]);

const rowsMoved = 'rows were added or removed during pagination, so some may have been missed';

export const sha256 = (data: Uint8Array | string): string => createHash('sha256').update(data).digest('hex');

const revealed = (value: string | Secret, env: NodeJS.ProcessEnv, place: string): string => {
  if (typeof value === 'string') return value;
  const found = env[value.secret];
  if (!found) {
    throw new PipelineError(`${place}: the environment variable ${value.secret} is not set`);
  }
  return `${value.prefix ?? ''}${found}`;
};

/** Returns the base URL from the environment, or else the declared default. */
export const baseOf = ({ base }: HttpSource, env: NodeJS.ProcessEnv): string =>
  (env[base.env] || base.default).replace(/\/+$/, '');

/** Creates a sliding-window rate limiter of `requests` per `perSeconds`. */
export const openRateLimit = (
  limit: HttpSource['rateLimit'],
  now: () => number = () => performance.now(),
): ((wait: (ms: number) => Promise<void>) => Promise<void>) => {
  /** Start times of the most recent requests, at most `limit.requests` of them. */
  const times: number[] = [];
  return async (wait) => {
    if (!limit) return;
    const first = times.length < limit.requests ? undefined : times.shift();
    const at = first === undefined ? now() : Math.max(now(), first + limit.perSeconds * 1_000);
    times.push(at);
    if (at > now()) await wait(Math.ceil(at - now()));
  };
};

/** One rate limiter per source and process, so that the limit applies across windows. */
const rateLimits = new WeakMap<HttpSource, ReturnType<typeof openRateLimit>>();

const rateLimitOf = (source: HttpSource): ReturnType<typeof openRateLimit> => {
  const limit = rateLimits.get(source) ?? openRateLimit(source.rateLimit);
  rateLimits.set(source, limit);
  return limit;
};

export type PageRead = {
  readonly capture: Capture;
  readonly after: PageState | undefined;
  /** The parsed body, if an HTTP response was accepted. */
  readonly response?: ParsedResponse | undefined;
  /** The reason why a full snapshot may be incomplete, if there is one. */
  readonly partial?: string | undefined;
  readonly notice?: NoticeText | undefined;
  readonly isEveryRow?: boolean | undefined;
  readonly snapshotRows?: number | undefined;
  readonly columns?: readonly string[] | undefined;
  readonly types?: SourcePage['types'];
  readonly layout?: SourcePage['layout'];
};

/** The parameters of a page request, including the template values shared by all pages. */
export type PageRequest = RangeRequest &
  Pick<TemplateValues, 'last' | 'isAsOf' | 'zone' | 'since'> &
  Pick<PagingFacts, 'knownSize' | 'isFullList' | 'keyPaths'> & {
    readonly watermark: string | null;
    readonly silver?: Silver;
    readonly knownColumns?: readonly string[] | undefined;
    readonly knownLayout?: SourcePage['layout'];
    /**
     * True to request the parent list (such as orders) instead of the source's own records (such as each
     * order's items).
     */
    readonly isParent?: boolean;
  };

/**
 * Derives the source that requests the parent list, such as the orders whose items are requested. It shares
 * the base URL, headers and limits of `source`.
 */
const parentOf = (source: HttpSource): HttpSource => {
  const {
    method: _method,
    body: _body,
    jsonBody: _jsonBody,
    records: _records,
    pagination: _pages,
    emptyOn: _empty,
    ...shared
  } = source;
  return { ...shared, ...source.parent };
};

export type PageReader = (
  request: PageRequest,
  state: PageState,
  onRefused: (capture: Capture) => void,
  signal: AbortSignal,
) => Promise<PageRead>;

/**
 * Creates a page reader with retries. Every rejected response is passed to `onRefused`, so that bronze
 * records it too.
 * @throws PipelineError after the last attempt, or at once if the error is not transient
 * @throws PaginationLostError if the capture must restart
 */
export const openPageReader = (source: HttpSource | CustomSource, deps: ReaderDeps): PageReader => {
  const lookUp = (what: BaseUrl | Secret): string =>
    'env' in what ? deps.env[what.env] || what.default : revealed(what, deps.env, 'header authorization');
  const tokens =
    source.kind === 'http' && source.auth
      ? openTokens(source.auth, { send: deps.send, timeoutMs: source.timeoutMs ?? defaultTimeoutMs, lookUp })
      : undefined;
  const { tries = 5, delayMs = 500, maxDelayMs = 30_000 } = source.retry ?? {};
  const pause = deps.sleep ?? ((ms: number, signal: AbortSignal) => sleep(ms, undefined, { signal }));
  const waitMs = (attempt: number, { capture }: PageRead): number => {
    const askedMs = retryAfterMs(capture.headers['retry-after'], new Date());
    const backoff = delayMs * 2 ** (attempt - 1) * (0.75 + Math.random() / 2);
    return Math.min(maxDelayMs, askedMs === undefined ? backoff : Math.max(askedMs, delayMs));
  };

  return async (request, state, onRefused, signal) => {
    const endpoint = source.kind === 'http' && request.isParent ? parentOf(source) : source;
    const readOnce = async (place: PageState): Promise<PageRead> => {
      if (source.kind === 'http') await rateLimitOf(source)((ms) => pause(ms, signal));
      signal.throwIfAborted();
      return endpoint.kind === 'http'
        ? readHttp(endpoint, { ...deps, tokens }, request, place, signal)
        : readCustom(endpoint, deps, request, place, signal);
    };
    const pagination = endpoint.kind === 'http' ? endpoint.pagination : undefined;
    // A refusal that may be retried is the attempt's result. Any other is thrown.
    const attemptRead = async (attempt: number): Promise<PageRead> => {
      const read = await readOnce(state);
      let { capture } = read;
      const before = read.response && pagination && pageToCompare(pagination, state, read.response, request);
      if (before) {
        const again = await readOnce(before.state);
        if (!again.response) capture = again.capture;
        else if (!before.isSame(again.response))
          capture = { ...capture, records: null, refused: 'moved', detail: rowsMoved };
      }
      if (capture.refused === null) return read;
      onRefused(capture);
      if (capture.refused === 'moved' || capture.refused === 'incomplete')
        throw new PaginationLostError(`${capture.address}: ${capture.detail}`);
      if (attempt >= tries || !retryableReasons.has(capture.refused)) {
        const place = `${capture.method} ${capture.address}, page ${state.page + 1}`;
        // The body is not quoted, since it may hold personal data.
        const hint =
          capture.refused === 'unexpected_shape'
            ? "; the API may have sent an error: a run keeps the response in the column corpo of the pipeline's bronze table"
            : '';
        throw new PipelineError(
          `${place}: ${capture.refused} (${capture.detail}) after ${plainCount(attempt, 'try', 'tries')}${hint}`,
        );
      }
      return { ...read, capture };
    };

    return retry(
      {
        attempts: tries,
        isTransient: () => false,
        isFailure: ({ capture }) => capture.refused !== null,
        waitMs: (attempt, refused) => waitMs(attempt, refused as PageRead),
        sleep: (ms) => pause(ms, signal),
      },
      attemptRead,
    );
  };
};

/**
 * Validates a response as the page at the pagination position `state`, and computes the next page's position.
 * @throws Refusal if the response is rejected
 */
const acceptPage = (
  source: HttpSource,
  { knownSize, isFullList, keyPaths }: PageRequest,
  state: PageState,
  httpResponse: HttpResponse,
) => {
  const pagination = source.pagination ?? { kind: 'none' };
  const response = {
    ...parseResponse(
      source,
      httpResponse,
      mayBePastEnd(pagination, state),
      followsShortPage(pagination, state),
    ),
    headers: httpResponse.headers,
  };
  if (hasMoved(pagination, state, response, { keyPaths })) throw new Refusal('moved', rowsMoved);
  const canCount = hasPlaceholder(source, 'page', 'offset');
  try {
    if (
      !source.pagination &&
      (isFullList || source.parent || hasPlaceholder(source, 'from', 'to', 'last', 'since'))
    )
      requireOnlyPage(response, isFullList);
    const after = pageAfter(pagination, state, response, { canCount, knownSize, isFullList, keyPaths });
    const partial = isFullList ? whyPartial(pagination, response, { canCount }) : undefined;
    const records = newRecords(pagination, state, response);
    const stated = statedCounts(state.stated, response);
    if (after) return { response, records, after: { ...after, stated }, partial };

    const read = {
      stated,
      records: state.offset + records,
      pages: state.page + Math.sign(records),
      lastPage: response,
    };
    const shortfall = partial ? undefined : shortfallOf(source.pagination, read);
    if (shortfall) throw new PaginationLostError(shortfall);
    refuseIgnoredPaging(pagination, state, response, { knownSize });
    return { response, records, partial, notice: endNotice(source.pagination, state, response) };
  } catch (error) {
    throw error instanceof PaginationLostError ? new Refusal('incomplete', error.message) : error;
  }
};

const readHttp = async (
  source: HttpSource,
  deps: ReaderDeps & { readonly tokens: Tokens | undefined },
  request: PageRequest,
  state: PageState,
  signal: AbortSignal,
): Promise<PageRead> => {
  const {
    method,
    address,
    body,
    bodyToSend,
    headers: declared,
  } = buildRequest(source, baseOf(source, deps.env), state, request);
  const sent = declared.map(([name, value]) => [name, typeof value === 'string' ? value : secretName(value)]);
  if (source.auth) sent.push(['authorization', `(token for ${source.auth.id.secret})`]);
  const begun = performance.now();
  const limits = { timeoutMs: source.timeoutMs ?? defaultTimeoutMs, signal };
  let token: string | undefined;
  const sendRequest = async (): Promise<HttpResponse> => {
    token = await deps.tokens?.(signal, token);
    const headers = declared.map(([name, value]) => [name, revealed(value, deps.env, `header ${name}`)]);
    return deps.send({
      ...limits,
      method,
      url: address,
      maxBytes: source.maxBytes ?? 64 * 1024 * 1024,
      headers: { ...Object.fromEntries(headers), ...(token ? { authorization: `Bearer ${token}` } : {}) },
      body: bodyToSend((secret) => revealed(secret, deps.env, 'body')),
    });
  };
  let httpResponse: HttpResponse | undefined;
  let accepted: ReturnType<typeof acceptPage> | undefined;
  let refusal: Refusal | undefined;
  try {
    httpResponse = await sendRequest();
    // A token may be revoked before it expires, so retry once with a new one.
    if (httpResponse.status === 401 && source.auth) httpResponse = await sendRequest();
    accepted = acceptPage(source, request, state, httpResponse);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    refusal = error;
  }
  const bytes = httpResponse?.body ?? new Uint8Array();
  const headers = Object.fromEntries(
    Object.entries(httpResponse?.headers ?? {}).filter(
      ([name]) => keptHeaders.test(name) || cursorHeaders.test(name),
    ),
  );
  const capture: Capture = {
    method,
    address,
    sent: Object.fromEntries(sent),
    status: httpResponse?.status ?? null,
    headers,
    body: bytes,
    bodyHash: sha256(bytes),
    requestHash: sha256(`${method} ${address} ${body ?? ''}`),
    page: state.page,
    fetchedAt: deps.clock(),
    ms: Math.round(performance.now() - begun),
    records: accepted?.records ?? null,
    refused: refusal?.kind ?? null,
    detail: refusal?.message ?? null,
    watermark: null,
  };
  const { after, response, partial, notice } = accepted ?? {};
  return { capture, after, response, partial, notice };
};

const readCustom = async (
  source: CustomSource,
  deps: ReaderDeps,
  request: PageRequest,
  state: PageState,
  signal: AbortSignal,
): Promise<PageRead> => {
  const { from, to, slice, watermark, knownColumns, knownLayout, silver } = request;
  const { page, offset, next } = state;
  const begun = performance.now();
  const place = `${source.name} ${from.toISOString()} ${JSON.stringify(slice)} ${next ?? ''}`;
  const captureOf = (body: Uint8Array, rest: Partial<Capture>): Capture => ({
    method: 'READ',
    address: source.name,
    sent: {},
    status: null,
    headers: {},
    body,
    bodyHash: sha256(body),
    requestHash: sha256(place),
    page,
    fetchedAt: deps.clock(),
    ms: Math.round(performance.now() - begun),
    records: null,
    refused: null,
    detail: null,
    watermark: null,
    ...rest,
  });
  try {
    // A cancelled run must not wait for a custom source that may never return.
    const given = await unlessAborted(
      source.read({
        from,
        to,
        slice,
        next,
        watermark,
        knownColumns,
        knownLayout,
        silver,
        env: deps.env,
        scope: deps.scope,
        signal,
      }),
      signal,
    );
    const records = countRecords(given.body, source.records);
    const capture = captureOf(given.body, {
      address: given.address,
      release: given.release,
      records,
      watermark: given.watermark ?? null,
      ...(given.takenAt && { fetchedAt: given.takenAt }),
    });
    const after =
      given.next === null ? undefined : { page: page + 1, offset: offset + records, next: given.next };
    const { isEveryRow, snapshotRows, columns, types, layout, notice } = given;
    return { capture, after, isEveryRow, snapshotRows, columns, types, layout, notice };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof PaginationLostError) throw error;
    const refused = error instanceof FileError ? 'bad_file' : 'connection';
    return { capture: captureOf(new Uint8Array(), { refused, detail: messageOf(error) }), after: undefined };
  }
};
