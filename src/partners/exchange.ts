import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { context, propagation } from '@opentelemetry/api';
import { isBelow } from '../platform/connections/connections.ts';
import { connectionErrorOf } from '../platform/connections/errors.ts';
import type { HttpClient, OutboundResponse } from '../platform/connections/http-client.ts';
import { retryAfterMs } from '../platform/connections/retry-after.ts';
import { readJsonText } from '../shared/json-text.ts';
import type { PartnerName } from './contract.ts';
import { PartnerUnavailable, type UnavailableReason } from './unavailable.ts';

/**
 * One request to a partner. `notFound` is the `codigo` of the 404 that means "no such record". Any other 404
 * is a failure.
 */
export type Exchange = {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly body?: unknown;
  readonly idempotencyKey?: string;
  readonly notFound?: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /**
   * Set only for requests made by a partner adapter: the 4xx statuses that the adapter handles itself.
   * Responses to such requests may be empty.
   */
  readonly allow?: readonly number[] | undefined;
  /** Set to skip parsing the response as JSON. */
  readonly text?: boolean | undefined;
};

/**
 * A response parsed as JSON but not yet validated against a contract. `found` is false for a "no such record"
 * 404.
 */
export type Reply = {
  readonly found: boolean;
  readonly status: number;
  readonly headers: OutboundResponse['headers'];
  readonly json: unknown;
  readonly raw: string;
  readonly sha256: string;
};

/**
 * Maximum size of a response body. The largest legitimate response (500 people, 200 signing rules) is about a
 * tenth of this size.
 */
export const maxResponseBytes = 4 * 1024 * 1024;

const failureReasons = {
  timeout: 'timeout',
  connection: 'connection',
  credentials: 'rejected',
  too_large: 'malformed',
  bad_encoding: 'malformed',
} as const;

const failureOf = (partner: PartnerName, error: unknown): PartnerUnavailable => {
  const { kind, message } = connectionErrorOf(error);
  return new PartnerUnavailable(partner, failureReasons[kind], message, { cause: error });
};

const readJson = (
  type: string,
  bytes: Uint8Array,
  malformed: (found: string) => PartnerUnavailable,
): { json: unknown; raw: string } => {
  if (!/^application\/(?:[\w.+-]+\+)?json\b/i.test(type)) throw malformed(`content type "${type}"`);
  if (!isUtf8(bytes)) throw malformed('bytes that are not UTF-8');
  const raw = Buffer.from(bytes).toString();
  // Do not put the parser's messages in the error: they may quote the body, which may contain personal data.
  const { value, violations, readable } = readJsonText(raw, { maxViolations: 1 });
  if (!readable) throw malformed(`${bytes.length} bytes that do not parse`);
  const [ambiguous] = violations;
  // Reject ambiguous JSON such as duplicate keys, since parsers disagree on which value wins.
  if (ambiguous) throw malformed(`ambiguous JSON value at ${ambiguous.pointer}`);
  return { json: value, raw };
};

/** The `codigo` of a partner's error body. */
export const codeOf = (json: unknown): unknown =>
  typeof json === 'object' && json !== null && 'codigo' in json ? json.codigo : undefined;

/**
 * HTTP statuses that are always failures, even if a partner's adapter lists them among those that it handles
 * itself.
 */
const neverAnswers = [401, 407, 408];

/**
 * Classifies a response by its status and parses its body.
 * @throws PartnerUnavailable unless it is a usable response
 */
export const classify = (
  partner: PartnerName,
  exchange: Exchange,
  { status, headers, body }: OutboundResponse,
): Reply => {
  const failure = (reason: UnavailableReason, detail: string): PartnerUnavailable =>
    new PartnerUnavailable(partner, reason, detail, {
      retryAfterMs: retryAfterMs(headers['retry-after'], new Date()),
      responseStatus: status,
    });
  if (status === 429) throw failure('throttled', 'status 429');
  if (status >= 500) throw failure('server_error', `status ${status}`);
  if (status < 200 || (status >= 300 && status < 400))
    throw failure('malformed', `unexpected status ${status} (redirects are not followed)`);
  const { notFound, allow, text } = exchange;
  const isExpected = allow
    ? allow.includes(status) && !neverAnswers.includes(status)
    : status === 404 && notFound !== undefined;
  if (status >= 400 && !isExpected) throw failure('rejected', `status ${status}`);
  if (text && !isUtf8(body)) throw failure('malformed', 'the response is not valid UTF-8');
  const { json, raw } =
    text || (allow && body.length === 0)
      ? { json: undefined, raw: Buffer.from(body).toString() }
      : readJson(headers['content-type'] ?? '', body, (found) =>
          failure('malformed', `expected JSON with status ${status}, found ${found}`),
        );
  if (status === 404 && !allow && codeOf(json) !== notFound)
    throw failure(
      'rejected',
      `the 404 response does not have "codigo": "${notFound}"; check the partner's URL`,
    );
  return { found: status !== 404, status, headers, json, raw, sha256: hash('sha256', body) };
};

export type ExchangeDeps = {
  readonly partner: PartnerName;
  readonly http: HttpClient;
  /** Base URL to which request paths are appended. */
  readonly baseUrl: string;
};

/**
 * Resolves a request's URL. A URL requested by an adapter must be under the partner's base URL, so that a
 * next-page link cannot send the credentials elsewhere.
 */
const addressOf = ({ partner, baseUrl }: ExchangeDeps, { path, allow }: Exchange): string => {
  const address = path.startsWith('/') ? `${baseUrl.replace(/\/+$/, '')}${path}` : path;
  if (!allow || (URL.canParse(address) && isBelow(baseUrl, new URL(address)))) return address;
  throw new PartnerUnavailable(partner, 'rejected', `the adapter requested a URL outside ${baseUrl}`);
};

/**
 * Sends one request, without retries.
 * @throws PartnerUnavailable for anything but a usable response; the reason of `signal` if it aborts
 */
export const exchangeOnce = async (
  deps: ExchangeDeps,
  exchange: Exchange,
  requestId: string,
  signal?: AbortSignal,
): Promise<Reply> => {
  const { method, body } = exchange;
  const headers: Record<string, string> = {
    accept: exchange.text ? '*/*' : 'application/json',
    'x-request-id': requestId,
    ...(body !== undefined && { 'content-type': 'application/json' }),
    ...(exchange.idempotencyKey !== undefined && { 'idempotency-key': exchange.idempotencyKey }),
    ...exchange.headers,
  };
  propagation.inject(context.active(), headers);
  try {
    const response = await deps.http.send({
      method,
      url: addressOf(deps, exchange),
      headers,
      body: body === undefined || typeof body === 'string' ? body : JSON.stringify(body),
      maxBytes: maxResponseBytes,
      signal,
    });
    return classify(deps.partner, exchange, response);
  } catch (error) {
    if (signal?.aborted || error instanceof PartnerUnavailable) throw error;
    throw failureOf(deps.partner, error);
  }
};
