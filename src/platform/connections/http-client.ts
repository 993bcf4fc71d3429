import type { Agent, Dispatcher } from 'undici';
import { unlessAborted } from '../concurrency.ts';
import { acceptedEncodings } from './brotli.ts';
import { connectionFor } from './connections.ts';
import type { HttpConnection, OAuthSettings, TlsSettings } from './definition.ts';
import { ConnectionError, connectionErrorOf } from './errors.ts';
import type { ClientOptions } from './http-agent.ts';
import { openTokenSource, type TokenSource } from './oauth.ts';
import { readBody } from './response-body.ts';
import { secretValue } from './secrets.ts';

export type OutboundRequest = {
  readonly method: string;
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | undefined;
  /** Aborts the request, which then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Timeout for the whole request. The connection's own timeout takes precedence. */
  readonly timeoutMs?: number | undefined;
  /** Max size of the response body. Default 1 MiB; 0 discards the body. */
  readonly maxBytes?: number | undefined;
};

/** A response with any status. The body is decompressed, and header names are in lower case. */
export type OutboundResponse = {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
};

export type HttpClient = {
  /** Sends one request. Redirects are returned, not followed. @throws ConnectionError */
  readonly send: (request: OutboundRequest) => Promise<OutboundResponse>;
  /** Ends the connections; requests in progress fail. */
  readonly close: () => Promise<void>;
};

/**
 * Opens the OAuth token source of a connection. Token requests use the connection's client certificate, but
 * not its headers or network limits.
 */
export const openConnectionTokens = (
  auth: OAuthSettings,
  tls: TlsSettings | undefined,
): { token: TokenSource; close: () => Promise<void> } => {
  const client = openHttpClient({ tls: tls && { ...tls, serverName: undefined } }, { publicToo: true });
  const token = openTokenSource(auth, (request) =>
    client.send({ ...request, method: 'POST', timeoutMs: 10_000 }),
  );
  return { token, close: client.close };
};

const responseOf = async (
  { statusCode: status, headers: given, body }: Dispatcher.ResponseData,
  maxBytes: number,
  signal: AbortSignal | undefined,
): Promise<OutboundResponse> => {
  const headers: Record<string, string> = {};
  for (const [name, value] of Object.entries(given)) headers[name] = String(value ?? '');
  if (maxBytes === 0) {
    // Drain the body, since the connection can be reused only if the body is read to its end.
    await body.dump({ limit: 65_536, ...(signal ? { signal } : {}) }).catch(() => {});
    return { status, headers, body: new Uint8Array() };
  }
  const { 'content-encoding': encoding, ...plain } = headers;
  const bytes = await readBody(body, encoding ?? '', maxBytes);
  return {
    status,
    headers: encoding ? { ...plain, 'content-length': String(bytes.length) } : plain,
    body: bytes,
  };
};

const fixedAuthorization = ({ auth }: Pick<HttpConnection, 'auth'>): string | undefined => {
  if (auth?.type === 'bearer') return `Bearer ${secretValue(auth.token)}`;
  if (auth?.type !== 'basic') return undefined;
  return `Basic ${Buffer.from(`${secretValue(auth.username)}:${secretValue(auth.password)}`).toString('base64')}`;
};

/**
 * An HTTP client that applies a connection's settings to every request: credentials, TLS, headers,
 * compression, limits and the proxy. After a 401 it renews the OAuth token and repeats the request once.
 */
export const openHttpClient = (
  connection: Omit<HttpConnection, 'url'>,
  options: ClientOptions = {},
): HttpClient => {
  const { auth, compression = true } = connection;
  let opened: Promise<Agent> | undefined;
  let isClosed = false;
  // undici is imported for the first request, because most commands open a client but send nothing.
  const loadAgent = async (): Promise<Agent> => {
    const agent = (await import('./http-agent.ts')).openAgent(connection, options);
    if (isClosed) {
      await agent.destroy();
    }
    return agent;
  };
  const tokens = auth?.type === 'oauth' ? openConnectionTokens(auth, connection.tls) : undefined;

  const sendOnce = async (
    agent: Agent,
    request: OutboundRequest,
    signal: AbortSignal | undefined,
    token?: string,
  ) => {
    const headers: Record<string, string> = {
      'accept-encoding': compression ? acceptedEncodings() : 'identity',
    };
    for (const [name, value] of Object.entries({ ...request.headers, ...connection.headers }))
      headers[name.toLowerCase()] = secretValue(value);
    const authorization = token === undefined ? fixedAuthorization(connection) : `Bearer ${token}`;
    if (authorization !== undefined) headers.authorization = authorization;
    const { origin, pathname, search } = new URL(request.url);
    const { method, body = null, maxBytes = 1024 ** 2 } = request;
    const sent = agent.request({ origin, path: pathname + search, method, headers, body, signal });
    // undici heeds the signal only once it is connected.
    return responseOf(await unlessAborted(sent, signal), maxBytes, signal);
  };

  return {
    send: async (request) => {
      opened ??= loadAgent();
      const agent = await opened;

      const timeoutMs = connection.timeoutMs ?? request.timeoutMs;
      const timeout = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
      const signal =
        timeout && request.signal ? AbortSignal.any([timeout, request.signal]) : (timeout ?? request.signal);
      try {
        const token = tokens && (await unlessAborted(tokens.token(), signal));
        const response = await sendOnce(agent, request, signal, token);
        if (response.status !== 401 || !tokens) return response;
        const renewed = await unlessAborted(tokens.token(token), signal);
        return renewed === token ? response : await sendOnce(agent, request, signal, renewed);
      } catch (error) {
        request.signal?.throwIfAborted();
        if (timeout?.aborted)
          throw new ConnectionError('timeout', `no complete response within ${timeoutMs} ms`);
        const failure = connectionErrorOf(error);
        // With TLS 1.3 a server refuses a client certificate after the handshake, and its alert may be lost.
        if (request.url.startsWith('https:') && /^(UND_ERR_SOCKET|ECONNRESET)/.test(failure.message))
          failure.message +=
            ' (if this always happens, the server may require a client certificate that it trusts)';
        throw failure;
      }
    },
    close: async () => {
      isClosed = true;
      await Promise.all([opened?.then((agent) => agent.destroy()), tokens?.close()]);
    },
  };
};

/** A client for any address: it applies the connection whose URL the address starts with, or else none. */
export const openHttpClients = (
  connections: readonly HttpConnection[],
  options: ClientOptions = {},
): HttpClient => {
  const other = openHttpClient({}, options);
  // The URLs of configured connections are trusted, so the IP address filter (`isAllowed`) does not apply to
  // them.
  const listed = new Map(
    connections.map((each) => [each, openHttpClient(each, { ...options, isAllowed: undefined })]),
  );
  return {
    send: async (request) => {
      const connection = connectionFor(connections, new URL(request.url));
      return ((connection && listed.get(connection)) ?? other).send(request);
    },
    close: async () => {
      await Promise.all([other, ...listed.values()].map((client) => client.close()));
    },
  };
};
