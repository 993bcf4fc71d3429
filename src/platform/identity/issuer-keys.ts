import { setTimeout as sleep } from 'node:timers/promises';
import { createRemoteJWKSet, errors, type JWTVerifyGetKey } from 'jose';
import { openOnce } from '../concurrency.ts';

/**
 * How long a verified token and the issuer's keys are used before they are checked again. A key that the issuer
 * withdraws is refused after twice that: a token may be verified just before the keys are fetched.
 */
export const recheckMs = 30_000;

/** How long the last fetched keys stay valid while the issuer is unavailable. */
const keysMaxAgeMs = 600_000;

/**
 * Min time between fetches of the issuer's keys that are triggered by an unknown key id, so that a flood of
 * such tokens does not reach the issuer.
 */
const reloadPauseMs = 1_000;

const timeoutMs = 3_000;

/** Fetches an issuer's JWKS URL, name and supported claims (OpenID Connect Discovery 1.0, section 4). */
export const discoverIssuer = async (
  issuer: string,
): Promise<{ jwksUrl: string; issuer: unknown; claims: unknown[] }> => {
  const address = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
  const response = await fetch(address, { signal: AbortSignal.timeout(timeoutMs) });
  const body: unknown = await response.json().catch(() => undefined);
  if (typeof body === 'object' && body !== null && 'jwks_uri' in body && typeof body.jwks_uri === 'string')
    return {
      jwksUrl: body.jwks_uri,
      issuer: 'issuer' in body ? body.issuer : undefined,
      claims: 'claims_supported' in body ? [body.claims_supported].flat() : [],
    };
  throw new Error(`${address} is not an OIDC discovery document (status ${response.status})`);
};

/** The issuer's keys. A failed discovery is retried by the next call, and an unknown key id reloads the keys. */
export const remoteKeys = (issuer: string, jwksUrl: string | undefined): (() => Promise<JWTVerifyGetKey>) =>
  openOnce(async () => {
    const keys = createRemoteJWKSet(new URL(jwksUrl ?? (await discoverIssuer(issuer)).jwksUrl), {
      timeoutDuration: timeoutMs,
      cacheMaxAge: keysMaxAgeMs,
      cooldownDuration: Number.POSITIVE_INFINITY,
    });
    let fetchedAt = 0;
    let reloadedAt = Number.NEGATIVE_INFINITY;
    let nextReload: Promise<void> | undefined;
    const reloadSoon = (): Promise<void> => {
      nextReload ??= sleep(Math.max(0, reloadedAt + reloadPauseMs - performance.now())).then(() => {
        nextReload = undefined;
        reloadedAt = performance.now();
        return keys.reload();
      });
      return nextReload;
    };
    return async (header, token) => {
      if (keys.fresh && Date.now() - fetchedAt > recheckMs) {
        fetchedAt = Date.now();
        // If the issuer is unavailable, keep using the cached keys.
        await keys.reload().catch(() => {});
      }
      try {
        return await keys(header, token);
      } catch (error) {
        if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
        await reloadSoon();
        return keys(header, token);
      }
    };
  });
