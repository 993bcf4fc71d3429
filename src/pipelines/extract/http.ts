import type { HttpConnection } from '../../platform/connections/definition.ts';
import { ConnectionError } from '../../platform/connections/errors.ts';
import { openHttpClients } from '../../platform/connections/http-client.ts';

export type HttpRequest = {
  readonly method: 'GET' | 'POST';
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs: number;
  readonly maxBytes: number;
  readonly signal: AbortSignal;
};

/** A response as it was received, whatever its status. */
export type HttpResponse = {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
};

/** Sends one request. Redirects are returned, not followed. @throws Refusal */
export type Transport = (request: HttpRequest) => Promise<HttpResponse>;

/**
 * A rejected response, or a request without a complete response (`timeout`, `connection`, `too_large`).
 * Bronze stores `kind` as the reason.
 */
export class Refusal extends Error {
  readonly kind: string;

  constructor(kind: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'Refusal';
    this.kind = kind;
  }
}

/**
 * Converts a ConnectionError to a Refusal, the error for a failed request that bronze records. Other errors
 * are returned unchanged.
 */
export const asRefusal = (error: unknown): unknown => {
  if (!(error instanceof ConnectionError)) return error;
  const kinds = {
    timeout: 'timeout',
    too_large: 'too_large',
    bad_encoding: 'truncated',
    connection: 'connection',
    credentials: 'connection',
  } as const;
  return new Refusal(kinds[error.kind], error.message, { cause: error });
};

/**
 * Opens an HTTP transport. Each request uses the configured connection whose URL is a prefix of the request's
 * URL. `close` closes the sockets.
 */
export const openTransport = (
  connections: readonly HttpConnection[] = [],
): { send: Transport; close: () => Promise<void> } => {
  const { send, close } = openHttpClients(connections, { sockets: 16 });
  return {
    send: (request) => send(request).catch((error: unknown) => Promise.reject(asRefusal(error))),
    close,
  };
};
