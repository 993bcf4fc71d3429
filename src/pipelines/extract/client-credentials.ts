import { unlessAborted } from '../../platform/concurrency.ts';
import { openTokenSource, type TokenSource } from '../../platform/connections/oauth.ts';
import type { ClientCredentials } from '../definition/declaration.ts';
import { asRefusal, type Transport } from './http.ts';

/**
 * Returns a bearer token. Pass a rejected token to get a new one.
 * @throws Refusal if no token can be obtained
 */
export type Tokens = (signal: AbortSignal, refused?: string) => Promise<string>;

/**
 * Creates the OAuth token provider for a source's `auth` option. `lookUp` resolves the option's environment
 * variables at the first request.
 */
export const openTokens = (
  { url, id, secret, scope }: ClientCredentials,
  {
    send,
    timeoutMs,
    lookUp,
  }: { send: Transport; timeoutMs: number; lookUp: (what: typeof url | typeof id) => string },
): Tokens => {
  let source: TokenSource | undefined;
  return (signal, refused) => {
    source ??= openTokenSource(
      { type: 'oauth', tokenUrl: lookUp(url), clientId: lookUp(id), clientSecret: lookUp(secret), scope },
      (request) => send({ ...request, method: 'POST', timeoutMs, maxBytes: 100_000, signal }),
    );
    return unlessAborted(source(refused), signal).catch((error: unknown) => {
      signal.throwIfAborted();
      throw asRefusal(error);
    });
  };
};
