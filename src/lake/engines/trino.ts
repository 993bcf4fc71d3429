import { Agent, request } from 'undici';
import { z } from 'zod';
import { retryAfterMs } from '../../platform/connections/retry-after.ts';
import { openEgress } from '../../platform/egress.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { retry } from '../../platform/retry.ts';
import { messageOf } from '../../shared/errors.ts';
import { type LakeEngine, limitRows, QueryError, type QueryOptions, querySignal } from '../query/engine.ts';
import { readOnly } from '../query/read-only.ts';
import { fromTrino, parseExact, parseTrinoType, type TrinoType, textLiteral } from '../query/trino-types.ts';
import type { Batch } from '../result-rows.ts';
import { copyBatches } from './export-file.ts';

export type TrinoOptions = {
  /** Coordinator URL, such as `https://trino.bank.example:8443`. */
  readonly url: string;
  readonly user: string;
  /** Password for basic authentication. Requires https. */
  readonly password?: string;
  /** Bearer token, such as a JWT, which is sent if there is no password. Requires https. */
  readonly token?: string;
  /** The Iceberg catalog that the lake's tables are in, so that `namespace.table` finds them. */
  readonly catalog: string;
  /** Accepts statements that write. Only for Lastro's own SQL. */
  readonly writable?: boolean;
};

// https://trino.io/docs/current/develop/client-protocol.html
const responseSchema = z.object({
  id: z.string(),
  nextUri: z.string().optional(),
  columns: z.array(z.object({ name: z.string(), type: z.string() })).optional(),
  data: z.array(z.array(z.unknown())).optional(),
  error: z
    .object({ message: z.string(), errorName: z.string(), errorType: z.string().optional() })
    .optional(),
});
type Answer = z.output<typeof responseSchema>;

/**
 * A client for a Trino cluster's REST protocol: it posts one statement, then follows each result page's link
 * to the next. One page is in memory at a time; Trino itself waits for a slow reader. The session's time zone
 * is the query's, or UTC.
 */
export const openTrinoEngine = (options: TrinoOptions): LakeEngine => {
  const base = new URL(options.url);
  const dispatcher = new Agent({ headersTimeout: 60_000, bodyTimeout: 60_000, connect: openEgress() });
  const headers = headersOf(options, base);
  const closing = new AbortController();

  const call = (
    method: 'POST' | 'GET' | 'DELETE',
    url: URL,
    signal: AbortSignal,
    body?: string,
    timeZone = 'UTC',
  ): Promise<Answer | undefined> =>
    callTrino(
      { dispatcher, headers: { ...headers, 'x-trino-time-zone': timeZone }, signal },
      method,
      url,
      body,
    );

  async function* pages(sql: string, queryOptions: QueryOptions): AsyncGenerator<Omit<Batch, 'truncated'>> {
    const text = withParameters(
      options.writable ? sql : readOnly(sql, queryOptions),
      queryOptions.parameters ?? [],
    );
    const { signal, clear } = querySignal(queryOptions, closing.signal);
    let next: URL | undefined;
    try {
      let page = await call('POST', new URL('/v1/statement', base), signal, text, queryOptions.timeZone);
      let columns: Answer['columns'];
      let types: readonly TrinoType[] = [];
      while (page) {
        next = nextOf(page, base);
        if (page.error) throw failure(page.id, page.error);
        const { data = [] } = page;
        const isFirst = columns === undefined;
        if (isFirst) {
          columns = page.columns;
          types = (columns ?? []).map(({ type }) => parseTrinoType(type));
        }
        if (columns && (isFirst || data.length > 0)) {
          const rows = data.map((row) => row.map((value, n) => fromTrino(value, types[n] ?? unknownType)));
          yield { columns, rows };
        }
        if (!next) return;
        page = await call('GET', next, signal);
      }
    } catch (error) {
      signal.throwIfAborted();
      throw error;
    } finally {
      clear();
      // Cancel the query if it is still running after an error, an abort, or a reader that stopped early.
      if (next) await call('DELETE', next, AbortSignal.timeout(5_000)).catch(() => undefined);
    }
  }

  const query = (sql: string, queryOptions: QueryOptions = {}): AsyncGenerator<Batch> =>
    limitRows(pages(sql, queryOptions), queryOptions.maxRows);

  return {
    query,
    copyTo: (sql, target, copyOptions) => copyBatches(query(sql, copyOptions), target),
    close: async () => {
      closing.abort(new Error('the SQL engine was closed'));
      await dispatcher.close();
    },
  };
};

/**
 * Binds parameters with EXECUTE IMMEDIATE … USING (Trino 418 and later), because the protocol has no field
 * for values. Trino parses these literals separately from the query. A prepared statement in a header would
 * be subject to the header size limit.
 */
const withParameters = (sql: string, parameters: readonly string[]): string =>
  parameters.length === 0
    ? sql
    : `EXECUTE IMMEDIATE ${textLiteral(sql)} USING ${parameters.map(textLiteral).join(', ')}`;

const unknownType: TrinoType = { name: 'unknown', children: [], fieldNames: [] };

const credentialOf = ({
  user,
  password,
  token,
}: TrinoOptions): { kind: string; header: string } | undefined => {
  if (password !== undefined) {
    return { kind: 'password', header: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` };
  }
  return token === undefined ? undefined : { kind: 'token', header: `Bearer ${token}` };
};

const headersOf = (options: TrinoOptions, base: URL): Record<string, string> => {
  const { user, catalog } = options;
  const credential = credentialOf(options);
  if (credential && base.protocol !== 'https:') {
    throw new ExpectedError(
      `a Trino ${credential.kind} requires https, found ${base.origin}; the ${credential.kind} would be sent unencrypted`,
    );
  }

  return {
    'x-trino-user': user,
    'x-trino-source': 'lastro',
    'x-trino-catalog': catalog,
    'x-trino-client-capabilities': 'PARAMETRIC_DATETIME',
    ...(credential && { authorization: credential.header }),
  };
};

const failure = (id: string, { errorName, errorType, message }: NonNullable<Answer['error']>): QueryError =>
  new QueryError(`${errorName}: ${message} (Trino query ${id})`, {
    fault: errorType === 'USER_ERROR' ? 'query' : 'engine',
  });

/**
 * Returns the next page's URL. It must have the coordinator's origin, because the request carries the
 * password or token.
 */
const nextOf = ({ nextUri }: Answer, base: URL): URL | undefined => {
  if (nextUri === undefined) return undefined;
  const next = new URL(nextUri);
  if (next.origin === base.origin) return next;
  throw new QueryError(
    `Trino returned result pages at ${next.origin}, expected ${base.origin}: behind a proxy, set http-server.process-forwarded=true in its configuration`,
  );
};

type Call = { dispatcher: Agent; headers: Record<string, string>; signal: AbortSignal };

/** `askedMs` is the delay in the response's Retry-After. */
type Reply = { readonly status: number; readonly text: string; readonly askedMs: number | undefined };

/**
 * Sends one request, with the protocol's retry rules: 502, 503 and 504 after 50–100 ms, and 429 after its
 * Retry-After. A page is retried after a network error, but a POST is not, because the statement may already
 * be running.
 */
const callTrino = async (
  { dispatcher, headers, signal }: Call,
  method: 'POST' | 'GET' | 'DELETE',
  url: URL,
  body?: string,
): Promise<Answer | undefined> => {
  let lost = 0;
  const send = async (): Promise<Reply> => {
    signal.throwIfAborted();
    try {
      const response = await request(url, {
        method,
        headers,
        dispatcher,
        // A POST is never aborted: the statement would keep running, and could not be cancelled without its
        // id.
        ...(method === 'POST' ? {} : { signal }),
        body,
      });
      const text = await response.body.text();
      return {
        status: response.statusCode,
        text,
        askedMs: retryAfterMs(response.headers['retry-after'], new Date()),
      };
    } catch (error) {
      signal.throwIfAborted();
      lost += 1;
      throw new QueryError(`Trino at ${url.origin} is unavailable: ${reasonOf(error)}`, {
        cause: error,
        fault: 'engine',
      });
    }
  };

  const waitMs = (_attempt: number, failure: unknown): number => {
    const usualMs = 50 + Math.random() * 50;
    if (failure instanceof QueryError) return usualMs * lost;
    return Math.min((failure as Reply).askedMs || usualMs, 30_000);
  };

  const { status, text } = await retry(
    {
      attempts: 100,
      isTransient: (error) => error instanceof QueryError && method === 'GET' && lost < 5,
      isFailure: (reply) => method !== 'DELETE' && [429, 502, 503, 504].includes(reply.status),
      waitMs,
      signal,
    },
    send,
  );
  if (method === 'DELETE') return undefined;
  if (status === 200) return parseResponse(text, url);

  throw new QueryError(
    `Trino returned ${status} for ${method} ${url.origin}${url.pathname}: ${text.slice(0, 300)}`,
    { fault: 'engine' },
  );
};

const parseResponse = (text: string, { origin }: URL): Answer => {
  try {
    return responseSchema.parse(parseExact(text));
  } catch {
    // Do not quote the response, which may contain row data.
    throw new QueryError(
      `the response from ${origin} is not in Trino's protocol: is TRINO_URL the coordinator's address?`,
      { fault: 'engine' },
    );
  }
};

const reasonOf = (error: unknown): string => {
  const code = error instanceof Error && 'code' in error ? `${String(error.code)} ` : '';
  return `${code}${messageOf(error)}`.trim();
};
