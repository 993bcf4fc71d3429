import type { FastifyRequest } from 'fastify';
import {
  createLocalJWKSet,
  decodeJwt,
  errors,
  type JSONWebKeySet,
  type JWTPayload,
  type JWTVerifyGetKey,
  jwtVerify,
} from 'jose';
import { recheckMs, remoteKeys } from '../identity/issuer-keys.ts';
import { type CallerKind, type Preset, presets } from '../identity/presets.ts';
import { type Grant, type Rights, type RightsRules, rightsOf } from '../identity/rights.ts';
import { isForEveryArea } from './every-area.ts';
import { Problem } from './problem.ts';

export const scopes = [
  'orders:read',
  'orders:write',
  'orders:review',
  'orders:contacts',
  'mandates:read',
  'mandates:write',
  'mandates:approve',
  'quorum:decide',
  'reports:read',
  'reports:write',
  'reports:unmasked',
  'lake:read',
  'consorcios:read',
  'models:read',
  'models:decide',
  'models:write',
  'ops:read',
  'ops:write',
  'audit:read',
  'privacy:read',
  'privacy:write',
  'admin',
] as const;

export type Scope = (typeof scopes)[number];

/**
 * The authenticated caller: its OAuth client, the token's subject, its scopes and its bank departments
 * (areas). `clients` holds the CPFs or CNPJs of the bank customers that it may act for.
 */
export type Principal = {
  readonly clientId: string;
  readonly subject: string;
  /** Another spelling of both `clientId` and `subject`, under which access may have been withdrawn. */
  readonly encodedId?: string;
  readonly scopes: ReadonlySet<string>;
  readonly areas: ReadonlySet<string>;
  readonly clients: ReadonlySet<string>;
  /**
   * Whether the caller is a person or a system; if absent, it is not treated as a person. Four-eyes rules
   * check it with `requirePerson`.
   */
  readonly kind?: CallerKind;
  /** When the caller's token was issued, in milliseconds since 1970. Absent for work that has no token. */
  readonly issuedAt?: number;
  /** The subject's user names and e-mail addresses, in lower case. */
  readonly names?: readonly string[];
  /**
   * Present if the scopes come from several roles, each with its own bank departments (areas); see
   * `forScope`.
   */
  readonly grants?: readonly Grant[];
  /**
   * True if a right in the token was withdrawn and has been removed from this principal (`withdrawals.ts`).
   */
  readonly withdrawn?: boolean;
  /** The ids of the access withdrawals (rights revoked by an operator) that apply to the caller. */
  readonly withdrawalIds?: readonly string[];
  /** The principal that report routes use, if rights were withdrawn for reports only. */
  readonly forReports?: Principal;
};

/**
 * Returns the key that scopes a caller's rate limits, request queue and idempotency keys: the client id, plus
 * the subject if the token is a user's. Two users of one portal thus share neither stored responses nor
 * quotas. A newline is a safe separator, since neither id can contain one (RFC 6749, appendix A.1).
 */
export const callerKey = ({ clientId, subject }: Pick<Principal, 'clientId' | 'subject'>): string =>
  subject === clientId ? clientId : `${clientId}\n${subject}`;

export type Authenticate = {
  /**
   * Authenticates an `Authorization` header. `session` means that the token comes from a portal session, so a
   * person signed in.
   */
  (authorization: string | undefined, options?: { session: boolean }): Promise<Principal>;
  /**
   * Whether this exact token was verified before and has not expired; it may have been revoked since. Such a
   * token cannot be forged, so it is still checked from a blocked IP address, and a flood of invalid tokens
   * cannot lock its holder out.
   */
  wasGood?: (authorization: string | undefined) => boolean;
};

/** Returns the `Authorization` value for a request's session cookie, or undefined if nobody is signed in. */
export type SessionAuthorization = (request: FastifyRequest) => Promise<string | undefined>;

const challenge = (error: string): Record<string, string> => ({
  'www-authenticate': `Bearer realm="lastro", error="${error}"`,
});

export const refused = (reason: string): Problem =>
  new Problem('unauthenticated', `The token was rejected: ${reason}.`, {
    headers: challenge('invalid_token'),
  });

/** Builds a principal from a token's rights. */
export const principalFrom = ({ clientId, subject, kind, names, grants, ...rights }: Rights): Principal => ({
  clientId,
  subject,
  kind,
  names,
  issuedAt: rights.issuedAt,
  ...(rights.encodedId !== undefined && { encodedId: rights.encodedId }),
  scopes: new Set(grants.flatMap((grant) => grant.scopes)),
  areas: new Set(
    (grants.length > 0 ? grants : [{ areas: rights.sharedAreas }]).flatMap(({ areas }) => areas),
  ),
  clients: new Set(rights.clients),
  ...(grants.length > 1 ? { grants } : {}),
});

const maxVerified = 1_000;

/**
 * Cache of recently verified tokens. A client sends the same token with every request, and verifying it took
 * a tenth of the API's time. No entry is used after the token expires.
 */
const verifiedTokens = () => {
  const cache = new Map<string, { principal: Principal; until: number; expires: number }>();
  return {
    find: (token: string): Principal | undefined => {
      const found = cache.get(token);
      return found && found.until > Date.now() ? found.principal : undefined;
    },
    has: (token: string): boolean => (cache.get(token)?.expires ?? 0) > Date.now(),
    keep: (token: string, principal: Principal, expires: number): Principal => {
      const oldest = cache.size >= maxVerified ? cache.keys().next().value : undefined;
      if (oldest !== undefined) cache.delete(oldest);
      const until = Math.min(expires * 1_000, Date.now() + recheckMs);
      cache.set(token, { principal, until, expires: expires * 1_000 });
      return principal;
    },
  };
};

const tokenOf = (authorization: string | undefined): string | undefined =>
  /^Bearer +([\w-]+\.[\w-]+\.[\w-]+)$/i.exec(authorization ?? '')?.[1];

/** An issuer whose tokens are accepted. */
export type TrustedIssuer = RightsRules & {
  readonly issuer: string;
  readonly jwksUrl?: string | undefined;
  /** The issuer's public keys, if they are supplied directly instead of fetched from its JWKS URL. */
  readonly jwks?: JSONWebKeySet;
};

/** Cognito's access tokens have no `aud`: their client id takes its place. */
const checkAudience = (payload: JWTPayload, { audience, preset }: TrustedIssuer): void => {
  const found = [payload.aud ?? [], preset === 'cognito' ? String(payload.client_id) : []].flat();
  const expected = [audience].flat();
  if (!found.some((name) => expected.includes(name)))
    throw refused(
      `expected the audience ("aud") ${expected.join(' or ')}, found ${found.join(', ') || 'none'}`,
    );
};

/**
 * Verifies a token's signature, issuer, audience and expiry, and reads its rights. The function throws Problem
 * `unauthenticated`, or `unavailable` (503) if the issuer's keys cannot be fetched: the token may be valid.
 */
export const openVerifier = (
  issuers: readonly TrustedIssuer[],
): ((token: string, session: boolean) => Promise<Rights & { issuer: string; expires: number }>) => {
  const keysOf = ({ issuer, jwks, jwksUrl }: TrustedIssuer): (() => Promise<JWTVerifyGetKey>) =>
    jwks ? async () => createLocalJWKSet(jwks) : remoteKeys(issuer, jwksUrl);
  const known = new Map(issuers.map((trusted) => [trusted.issuer, { trusted, keys: keysOf(trusted) }]));
  return async (token, session) => {
    try {
      const { iss = '' } = decodeJwt(token);
      const found = known.get(iss);
      if (!found) throw refused(`its issuer ("iss") ${JSON.stringify(iss).slice(0, 200)} is not trusted`);
      const { payload } = await jwtVerify(token, await found.keys(), {
        issuer: iss,
        clockTolerance: 5,
        requiredClaims: ['exp'],
        algorithms: [
          'RS256',
          'RS384',
          'RS512',
          'PS256',
          'PS384',
          'PS512',
          'ES256',
          'ES384',
          'ES512',
          'EdDSA',
        ],
      });
      const { isAccessToken }: Preset = presets[found.trusted.preset ?? 'generic'];
      // Session tokens skip this check: the issuer returned them as access tokens, and Dex's access tokens
      // have the claims of an ID token.
      if (!session && !isAccessToken(payload, found.trusted.portalClientId))
        throw refused('it is not an access token');
      checkAudience(payload, found.trusted);
      const rights = rightsOf(payload, found.trusted, session);
      if (!rights) throw refused('it has no client_id claim');
      return { ...rights, issuer: iss, expires: payload.exp ?? 0 };
    } catch (error) {
      if (error instanceof Problem) throw error;
      const isTokenError =
        error instanceof errors.JOSEError &&
        !(error instanceof errors.JWKSTimeout) &&
        !(error instanceof errors.JWKSInvalid) &&
        error.code !== 'ERR_JOSE_GENERIC';
      if (isTokenError) throw refused(error.message);
      throw new Problem('unavailable', "The issuer's public keys could not be fetched. Try again.", {
        headers: { 'retry-after': '5' },
      });
    }
  };
};

/**
 * Authenticates bearer tokens from the given issuers. Every route still checks the scope that it needs
 * (`requireScope`).
 */
export const openAuthentication = (...issuers: readonly TrustedIssuer[]): Authenticate => {
  const verify = openVerifier(issuers);
  const [ofBearers, ofSessions] = [verifiedTokens(), verifiedTokens()];
  const authenticate: Authenticate = async (authorization, { session } = { session: false }) => {
    const token = tokenOf(authorization);
    if (!token)
      throw new Problem('unauthenticated', 'Send the header "Authorization: Bearer <token>".', {
        headers: challenge('invalid_request'),
      });
    const verified = session ? ofSessions : ofBearers;
    const known = verified.find(token);
    if (known) return known;
    const rights = await verify(token, session);
    return verified.keep(token, principalFrom(rights), rights.expires);
  };
  authenticate.wasGood = (authorization) => {
    const token = tokenOf(authorization) ?? '';
    return ofBearers.has(token) || ofSessions.has(token);
  };
  return authenticate;
};

/**
 * Guards an action that only a person may take: a four-eyes approval, or the human review of an automated
 * decision. It needs positive evidence: a portal session or a sign-in claim in the token
 * (docs/operations/identity.md).
 * @param action completes "Only a person can …"
 * @throws Problem `forbidden`
 */
export const requirePerson = ({ kind }: Pick<Principal, 'kind'>, action: string): void => {
  if (kind === 'person') return;
  const found = kind === 'system' ? 'belongs to a system' : 'does not show that a person signed in';
  throw new Problem(
    'forbidden',
    `Only a person can ${action}, and this token ${found}. Sign in at the portal.`,
  );
};

/** Whether the claim `clients` limits a token to some of the bank's customers. */
export const isLimitedToCustomers = ({ clients }: Pick<Principal, 'clients'>): boolean =>
  clients.size > 0 && !clients.has('*');

/** Scopes whose routes filter responses by the token's customers, or read no stored data. */
const customerScopes = /^(reports|mandates|consorcios|quorum):/;

/**
 * Whether a scope would show other customers' data to a token that is limited to certain customers. `orders:`
 * scopes do so only if the token also names a bank department (area).
 */
const exceedsCustomers = (principal: Principal, scope: Scope): boolean =>
  isLimitedToCustomers(principal) &&
  !customerScopes.test(scope) &&
  (principal.areas.size > 0 || !scope.startsWith('orders:'));

/**
 * Narrows a principal for use with one scope. It keeps only the bank departments (areas) of the roles that
 * grant that scope, and only the other scopes that apply in all of those departments. Otherwise a role that
 * reads everywhere and a role that writes in one department would combine to write everywhere.
 */
export const forScope = (principal: Principal, scope: Scope): Principal => {
  if (exceedsCustomers(principal, scope)) return { ...principal, scopes: new Set(), areas: new Set() };
  const { grants } = principal;
  if (!grants) return principal;
  const areasOf = (wanted: string): Pick<Principal, 'areas'> => ({
    areas: new Set(
      grants
        .filter((grant) =>
          grant.scopes.some((name) => [wanted, 'admin'].includes(name) && principal.scopes.has(name)),
        )
        .flatMap((grant) => grant.areas),
    ),
  });
  const own = areasOf(scope);
  const areas = own.areas.has('*')
    ? [...principal.areas]
    : [...own.areas].filter((area) => mayUseArea(principal, area));
  // Clear the token's list of bank customers (`clients`) too: with no bank departments (areas) left, it would
  // give access to those customers in every department.
  if (areas.length === 0 && own.areas.size > 0)
    return { ...principal, scopes: new Set(), areas: new Set(), clients: new Set() };
  const held = [...principal.scopes].filter((other) =>
    areas.every((area) => mayUseArea(areasOf(other), area)),
  );
  return {
    ...principal,
    scopes: new Set(hasScope(principal, scope) ? [...held, scope] : held),
    areas: new Set(areas),
  };
};

/** Whether the principal has a scope. `admin` implies every scope. */
export const hasScope = ({ scopes }: Principal, scope: Scope): boolean =>
  scopes.has(scope) || scopes.has('admin');

/** @throws Problem `forbidden` naming the missing scope */
export const requireScope = (principal: Principal, scope: Scope): void => {
  if (hasScope(principal, scope)) return;
  const why = principal.withdrawn
    ? `The scope ${scope} is required, and this client's permissions were revoked. Contact the bank's order desk.`
    : isLimitedToCustomers(principal) && !customerScopes.test(scope)
      ? `The scope ${scope} is required, on a token without the claim clients: this route cannot limit its answer to some customers.`
      : `The scope ${scope} is required.`;
  throw new Problem('forbidden', why, {
    headers: { 'www-authenticate': `Bearer realm="lastro", error="insufficient_scope", scope="${scope}"` },
  });
};

/**
 * A `catch` handler that returns null if the token or session is no longer valid. Other errors, such as
 * unavailable issuer keys, are rethrown.
 */
export const nullIfSignedOut = (error: unknown): null => {
  if (error instanceof Problem && error.type === 'unauthenticated') return null;
  throw error;
};

/**
 * Whether the principal may act in a bank department (area). `*` in the token's `areas` means every
 * department.
 */
export const mayUseArea = ({ areas }: Pick<Principal, 'areas'>, areaId: string): boolean =>
  areas.has(areaId) || areas.has('*');

/**
 * Requires access to all bank departments (areas), for resources that belong to no single department.
 * @throws Problem `forbidden`
 */
export const requireEveryArea = (principal: Pick<Principal, 'areas'>, what: string): void => {
  if (!isForEveryArea(principal))
    throw new Problem('forbidden', `${what} covers all areas, so it requires a token for all areas (*).`);
};

/** The bank departments (areas) whose rows a principal may see, or null for all of them. */
export const visibleAreas = ({ areas }: Pick<Principal, 'areas'>): string[] | null =>
  areas.has('*') ? null : [...areas];

/**
 * The bank departments (areas) to filter a request by: the requested department, or else all that the
 * principal may see. Null means no filter.
 * @throws Problem `forbidden` for a department that the principal may not see
 */
export const requestedAreas = (
  principal: Principal,
  areaId: string | undefined,
  what: 'orders' | 'figures',
): string[] | null => {
  if (areaId === undefined) return visibleAreas(principal);
  if (mayUseArea(principal, areaId)) return [areaId];
  throw new Problem('forbidden', `The token does not allow access to ${what} of area ${areaId}.`);
};
