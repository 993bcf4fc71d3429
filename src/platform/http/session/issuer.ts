import * as oauth from 'oauth4webapi';
import { messageOf } from '../../../shared/errors.ts';
import { secretAuth } from '../../connections/oauth.ts';
import type { PresetName } from '../../identity/presets.ts';
import { namesOf } from '../../identity/rights.ts';
import { Problem } from '../problem.ts';

export type IssuerClient = {
  readonly issuer: string;
  readonly clientId: string;
  /** The client secret; absent for a public client. */
  readonly clientSecret?: string | undefined;
  /** Space-separated scopes to request. */
  readonly scope: string;
  /** Further parameters of the authorization request. */
  readonly parameters?: Readonly<Record<string, string>>;
  readonly preset?: PresetName | undefined;
};

export type Tokens = {
  readonly access: string;
  readonly id: string;
  /**
   * The refresh token, or null if the issuer gives none. The session then ends when the access token expires.
   */
  readonly refresh: string | null;
  /** Expiry of the access token, in milliseconds since 1970. */
  readonly expiresAt: number;
};

/** Sign-in state that the browser stores while the user is at the issuer. */
export type Pending = { readonly state: string; readonly nonce: string; readonly verifier: string };

/**
 * The issuer refused to issue tokens. `code` is its OAuth error (RFC 6749, sections 4.1.2.1 and 5.2), if it
 * sent one.
 */
export class SignInRefused extends Error {
  readonly code: string | undefined;

  /** `secret` is masked in the issuer's error description, which may quote the request. */
  constructor(cause: unknown, secret?: string) {
    const sent =
      cause instanceof oauth.AuthorizationResponseError || cause instanceof oauth.ResponseBodyError
        ? cause
        : cause instanceof oauth.WWWAuthenticateChallengeError
          ? { error: 'invalid_client', error_description: cause.cause[0]?.parameters.error_description }
          : undefined;
    const reason = sent ? [sent.error, sent.error_description ?? []].flat().join(': ') : messageOf(cause);
    const shown = secret
      ? reason.replaceAll(secret, '***').replaceAll(encodeURIComponent(secret), '***')
      : reason;
    super(`the issuer rejected the sign-in: ${shown.slice(0, 500)}`);
    this.name = 'SignInRefused';
    this.code = sent?.error;
  }
}

const discoveryMs = 10 * 60_000;
const timeoutMs = 5_000;
/**
 * After the issuer fails to respond, refreshes fail immediately for this long, so that they do not queue
 * behind timeouts.
 */
const failFastMs = 5_000;

const unavailable = (cause: unknown): Problem =>
  Object.assign(
    new Problem('unavailable', 'The identity provider is unavailable. Try again.', {
      headers: { 'retry-after': '5' },
    }),
    { cause },
  );

/**
 * Chooses how to send the client secret: HTTP Basic by default (OpenID Connect Discovery, section 3), or in
 * the request body if the issuer offers only `client_secret_post`.
 */
const clientAuthAt = (server: oauth.AuthorizationServer, secret: string | undefined): oauth.ClientAuth => {
  if (secret === undefined) return oauth.None();
  const methods = server.token_endpoint_auth_methods_supported ?? [];
  const isPostOnly = methods.includes('client_secret_post') && !methods.includes('client_secret_basic');
  return secretAuth(secret, isPostOnly ? 'post' : 'basic');
};

/**
 * Signs users in at an OpenID provider: authorization code with PKCE, state and nonce (RFC 9700, OpenID
 * Connect Core). If the issuer does not respond, methods throw Problem `unavailable`, which does not mean
 * that the user is signed out.
 */
export const openIssuerClient = ({
  issuer,
  clientId,
  clientSecret,
  scope,
  parameters: extra,
  preset,
}: IssuerClient) => {
  const client: oauth.Client = { client_id: clientId };
  const options = () => ({
    signal: AbortSignal.timeout(timeoutMs),
    // Plain HTTP is allowed if the configured issuer URL uses it: it is local, or the operator's choice.
    [oauth.allowInsecureRequests]: issuer.startsWith('http:'),
  });

  let found: { server: Promise<oauth.AuthorizationServer>; until: number } | undefined;
  const discover = (): Promise<oauth.AuthorizationServer> => {
    if (found && found.until > Date.now()) return found.server;
    const url = new URL(issuer);
    const server = oauth
      .discoveryRequest(url, { algorithm: 'oidc', ...options() })
      .then((answer) => oauth.processDiscoveryResponse(url, answer))
      .catch((error: unknown) => {
        found = undefined;
        throw unavailable(error);
      });
    found = { server, until: Date.now() + discoveryMs };
    return server;
  };

  const tokensOf = (given: oauth.TokenEndpointResponse, before?: Tokens): Tokens => ({
    access: given.access_token,
    id: given.id_token ?? before?.id ?? '',
    refresh: given.refresh_token ?? before?.refresh ?? null,
    expiresAt: Date.now() + (given.expires_in ?? 300) * 1_000,
  });

  let failFastUntil = 0;

  /**
   * Maps an explicit rejection by the issuer to `SignInRefused`, and a missing or invalid response to
   * `unavailable`.
   */
  const refusal = (error: unknown): Error =>
    (error instanceof oauth.ResponseBodyError && error.status < 500) ||
    error instanceof oauth.WWWAuthenticateChallengeError
      ? new SignInRefused(error, clientSecret)
      : unavailable(error);

  return {
    /**
     * Returns the authorization URL to redirect the user to, and the state that `finish` needs afterwards.
     */
    start: async (redirectUri: string): Promise<{ url: string; pending: Pending }> => {
      const { authorization_endpoint: endpoint } = await discover();
      if (!endpoint) throw new Error(`${issuer} publishes no authorization endpoint`);
      const pending = {
        state: oauth.generateRandomState(),
        nonce: oauth.generateRandomNonce(),
        verifier: oauth.generateRandomCodeVerifier(),
      };
      const url = new URL(endpoint);
      const parameters = {
        ...extra,
        client_id: clientId,
        redirect_uri: redirectUri,
        response_type: 'code',
        scope,
        state: pending.state,
        nonce: pending.nonce,
        code_challenge: await oauth.calculatePKCECodeChallenge(pending.verifier),
        code_challenge_method: 'S256',
      };
      for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
      return { url: url.href, pending };
    },

    /** Exchanges the callback's authorization code for tokens. @throws SignInRefused */
    finish: async (
      answer: URLSearchParams,
      { state, nonce, verifier }: Pending,
      redirectUri: string,
    ): Promise<{ tokens: Tokens; name: string; names: string[] }> => {
      const server = await discover();
      let parameters: URLSearchParams;
      try {
        parameters = oauth.validateAuthResponse(server, client, answer, state);
      } catch (error) {
        throw new SignInRefused(error);
      }
      try {
        const response = await oauth.authorizationCodeGrantRequest(
          server,
          client,
          clientAuthAt(server, clientSecret),
          parameters,
          redirectUri,
          verifier,
          options(),
        );
        const given = await oauth.processAuthorizationCodeResponse(server, client, response, {
          expectedNonce: nonce,
          requireIdToken: true,
        });
        const claims = oauth.getValidatedIdTokenClaims(given);
        if (!claims) throw new Error('the issuer returned no ID token');
        const named = [claims.name, claims.preferred_username].find((text) => typeof text === 'string');
        return {
          tokens: tokensOf(given),
          name: named ?? claims.sub,
          names: namesOf({ ...claims }, ['preferred_username', 'email', 'cognito:username']),
        };
      } catch (error) {
        throw refusal(error);
      }
    },

    /** Refreshes the tokens. @throws SignInRefused if the issuer has ended the user's session */
    refresh: async (tokens: Tokens): Promise<Tokens> => {
      if (performance.now() < failFastUntil) throw unavailable('a recent request to the issuer failed');
      try {
        const server = await discover();
        const response = await oauth.refreshTokenGrantRequest(
          server,
          client,
          clientAuthAt(server, clientSecret),
          tokens.refresh ?? '',
          // Entra ID needs the `scope` parameter on a refresh too (AADSTS90009). Other issuers reject it if
          // they granted only some of the requested scopes.
          { ...options(), additionalParameters: preset === 'entra' ? { scope } : {} },
        );
        return tokensOf(await oauth.processRefreshTokenResponse(server, client, response), tokens);
      } catch (error) {
        const refused = refusal(error);
        if (!(refused instanceof SignInRefused)) failFastUntil = performance.now() + failFastMs;
        throw refused;
      }
    },

    /**
     * Returns the issuer's logout URL, which redirects to `home`, or `home` itself if the issuer has no
     * logout endpoint.
     */
    endAddress: async (idToken: string, home: string): Promise<string> => {
      const server = await discover().catch(() => undefined);
      if (!server?.end_session_endpoint) return home;
      const url = new URL(server.end_session_endpoint);
      // Cognito's endpoint does not follow RP-Initiated Logout.
      const parameters =
        preset === 'cognito'
          ? { client_id: clientId, logout_uri: home }
          : { id_token_hint: idToken, client_id: clientId, post_logout_redirect_uri: home };
      for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
      return url.href;
    },
  };
};

export type OpenIssuerClient = ReturnType<typeof openIssuerClient>;
