import * as oauth from 'oauth4webapi';
import type { OAuthSettings } from './definition.ts';
import { ConnectionError, connectionErrorOf } from './errors.ts';
import { secretValue } from './secrets.ts';

/** Posts a token request. */
export type PostForm = (request: {
  url: string;
  headers: Record<string, string>;
  body: string;
}) => Promise<{ readonly status: number; readonly body: Uint8Array }>;

/**
 * Returns a valid access token. Pass a token that a server rejected to force a renewal.
 * @throws ConnectionError
 */
export type TokenSource = (refused?: string) => Promise<string>;

/** A token is renewed this long before it expires, or at 80% of its lifetime if that is later. */
const marginMs = 30_000;

/**
 * Min interval between forced renewals, so that a server that rejects every token does not cause a fetch per
 * request.
 */
const forcedRenewalPauseMs = 1_000;

/**
 * Authenticates a client with its secret (RFC 6749, section 2.3.1). The OAuth library's own Basic encoding is
 * not used: it also percent-encodes `-`, `_` and `.`, so servers that do not decode the credentials reject
 * them.
 */
export const secretAuth = (secret: string, method: OAuthSettings['clientAuth']): oauth.ClientAuth => {
  if (method === 'post') return oauth.ClientSecretPost(secret);
  return (_server, client, _body, headers) =>
    headers.set(
      'authorization',
      `Basic ${btoa([client.client_id, secret].map(encodeURIComponent).join(':'))}`,
    );
};

const clientAuthOf = ({ clientSecret, clientAuth }: OAuthSettings): oauth.ClientAuth =>
  clientSecret === undefined ? oauth.TlsClientAuth() : secretAuth(secretValue(clientSecret), clientAuth);

const objectIn = (body: Uint8Array): Record<string, unknown> => {
  try {
    return { ...JSON.parse(Buffer.from(body).toString()) };
  } catch {
    return {};
  }
};

/**
 * Converts a token error response. Only the error code is quoted, since the description may echo the
 * credentials.
 */
const refusal = (status: number, { error }: Record<string, unknown>): ConnectionError => {
  const code = typeof error === 'string' && /^\w{1,40}$/.test(error) ? ` (${error})` : '';
  const isTransient = status >= 500 || status === 429 || status === 408;
  return new ConnectionError(isTransient ? 'connection' : 'credentials', `status ${status}${code}`);
};

const requestToken = async (
  settings: OAuthSettings,
  post: PostForm,
): Promise<oauth.TokenEndpointResponse> => {
  const { tokenUrl, scope, parameters } = settings;
  const server = { issuer: tokenUrl, token_endpoint: tokenUrl };
  try {
    const client = { client_id: secretValue(settings.clientId) };
    const response = await oauth.clientCredentialsGrantRequest(
      server,
      client,
      clientAuthOf(settings),
      { grant_type: 'client_credentials', ...parameters, ...(scope ? { scope } : {}) },
      {
        [oauth.allowInsecureRequests]: tokenUrl.startsWith('http:'),
        [oauth.customFetch]: async (url, { headers, body }) => {
          const reply = await post({ url, headers, body: String(body) });
          const given = objectIn(reply.body);
          if (reply.status !== 200 || !given.access_token) throw refusal(reply.status, given);
          // Some API gateways omit `token_type` or send a non-standard one (`BearerToken`), so keep only
          // `access_token` and `expires_in` from the response.
          const lifetime = Number(given.expires_in) > 0 ? Number(given.expires_in) : undefined;
          return Response.json({
            access_token: given.access_token,
            token_type: 'bearer',
            expires_in: lifetime,
          });
        },
      },
    );
    return await oauth.processClientCredentialsResponse(server, client, response);
  } catch (error) {
    const { kind, message } = connectionErrorOf(error);
    throw new ConnectionError(kind, `no token from ${tokenUrl}: ${message}`);
  }
};

/** Tokens by client credentials (RFC 6749, section 4.4). Concurrent callers share one request. */
export const openTokenSource = (
  settings: OAuthSettings,
  post: PostForm,
  now: () => number = () => performance.now(),
): TokenSource => {
  let cached: { token: string; renewAt: number; expiresAt: number } | undefined;
  let pending: Promise<string> | undefined;
  let forcedAt = Number.NEGATIVE_INFINITY;
  const fetchToken = async (): Promise<string> => {
    const requestedAt = now();
    const { access_token: token, expires_in: seconds = 60 } = await requestToken(settings, post);
    const expiresAt = requestedAt + seconds * 1_000;
    cached = { token, expiresAt, renewAt: expiresAt - Math.min(marginMs, seconds * 200) };
    return token;
  };
  const renew = (): Promise<string> => {
    pending ??= fetchToken().finally(() => {
      pending = undefined;
    });
    return pending;
  };
  return async (refused) => {
    if (cached && cached.token === refused && now() - forcedAt >= forcedRenewalPauseMs) {
      forcedAt = now();
      cached = undefined;
    }
    if (!cached || now() >= cached.expiresAt) return renew();
    if (now() >= cached.renewAt) {
      // Renew in the background, at most once a second. The current token stays usable even if the endpoint
      // is down.
      cached.renewAt = now() + 1_000;
      renew().catch(() => {});
    }
    return cached.token;
  };
};
