import type { JWTPayload } from 'jose';

/**
 * The kind of caller that holds a token. `unknown`: the token proves neither a person nor a system, so its
 * holder does not count as a person.
 */
export type CallerKind = 'person' | 'system' | 'unknown';

/**
 * The names of the token claims to read for each field. For `subject` and `client` the first claim present is
 * used; for the other fields the values of all listed claims are merged.
 */
export type ClaimNames = {
  readonly subject: readonly string[];
  readonly client: readonly string[];
  readonly scopes: readonly string[];
  readonly roles: readonly string[];
  readonly areas: readonly string[];
  readonly clients: readonly string[];
  /** The claims that hold user names and e-mail addresses, by which an operator can refer to a person. */
  readonly names: readonly string[];
};

/** How one identity provider's access tokens are read. */
export type Preset = {
  readonly claims: ClaimNames;
  /** The claim that proves that a person signed in, if the token has it. */
  readonly personEvidence: (payload: JWTPayload) => string | undefined;
  /** Tells an access token from an ID token, which has the same audience if the portal and the API share a client. */
  readonly isAccessToken: (payload: JWTPayload, portalClientId: string | undefined) => boolean;
  /** Scopes without which the issuer leaves a person's roles out of the token. */
  readonly roleScopes?: readonly string[];
  /** The `sub` of a client's own token, if the issuer encodes the client's id in it. */
  readonly clientSubject?: (clientId: string) => string;
};

const standard: ClaimNames = {
  subject: ['sub'],
  client: ['client_id', 'azp'],
  scopes: ['scope'],
  roles: ['roles', 'groups'],
  areas: ['areas'],
  clients: ['clients'],
  names: ['preferred_username', 'email'],
};

const firstPresent =
  (...names: string[]): Preset['personEvidence'] =>
  (payload) =>
    names.find((name) => payload[name] !== undefined && String(payload[name] ?? '') !== '');

/**
 * One preset per identity provider, based on its vendor's reference of access token claims;
 * `identity.test.ts` names the pages.
 */
export const presets = {
  /** RFC 9068, section 2.2.1: `auth_time` and `amr` describe the authentication of a resource owner. */
  generic: {
    claims: standard,
    personEvidence: firstPresent('auth_time', 'amr'),
    // Some issuers copy `nonce` into access tokens, so it marks an ID token only if there is no scope or client id.
    isAccessToken: ({ typ, token_use, at_hash, c_hash, nonce, scope, scp, client_id }) =>
      typ !== 'ID' &&
      token_use !== 'id' &&
      (at_hash ?? c_hash) === undefined &&
      (nonce === undefined || (scope ?? scp ?? client_id) !== undefined),
  },
  keycloak: {
    claims: { ...standard, roles: ['realm_access.roles', 'resource_access.{audience}.roles', 'groups'] },
    personEvidence: firstPresent('auth_time'),
    isAccessToken: ({ typ }) => typ !== 'ID',
  },
  entra: {
    // `sub` differs for each application; `oid` is the id that administrators see.
    claims: {
      ...standard,
      subject: ['oid', 'sub'],
      client: ['azp', 'appid'],
      scopes: ['scp'],
      names: ['preferred_username', 'upn', 'email'],
    },
    personEvidence: firstPresent('scp'),
    // An access token may repeat the sign-in's `nonce`, but an ID token never has `scp`.
    isAccessToken: ({ azp, appid, nonce, scp }) =>
      (azp ?? appid) !== undefined && (nonce === undefined || scp !== undefined),
  },
  okta: {
    // Okta's `sub` is the user's login name, which can change, so `uid` is preferred as the subject id.
    claims: {
      ...standard,
      subject: ['uid', 'sub'],
      client: ['cid'],
      scopes: ['scp'],
      names: ['sub', 'email'],
    },
    personEvidence: firstPresent('uid'),
    isAccessToken: ({ cid, client_id }) => (cid ?? client_id) !== undefined,
  },
  auth0: {
    claims: { ...standard, roles: ['permissions'] },
    // Auth0's user ids have the form `connection|id`, so a `|` in `sub` indicates a person.
    personEvidence: ({ sub }) => (sub?.includes('|') ? 'sub' : undefined),
    isAccessToken: ({ azp, client_id, nonce }) => (azp ?? client_id) !== undefined && nonce === undefined,
  },
  cognito: {
    // Cognito's machine tokens also have `auth_time`, so it is no evidence of a person.
    claims: { ...standard, roles: ['cognito:groups'], names: ['username', 'email'] },
    personEvidence: firstPresent('username'),
    isAccessToken: ({ token_use }) => token_use === 'access',
  },
  dex: {
    claims: standard,
    personEvidence: firstPresent('auth_time', 'amr'),
    // Dex's access tokens look like its ID tokens, except that they never have `c_hash`. Tokens issued to the
    // portal are refused, because the portal's ID token can appear in a sign-out URL. Dex names the client in
    // `azp` only if there are several audiences.
    isAccessToken: ({ c_hash, azp, aud }, portalClientId) =>
      c_hash === undefined && ![azp ?? aud].flat().includes(portalClientId),
    roleScopes: ['groups'],
    // A protobuf message whose only field is the id. A person's has a second field, which names the connector.
    clientSubject: (clientId) =>
      Buffer.from([0x0a, Buffer.byteLength(clientId), ...Buffer.from(clientId)]).toString('base64url'),
  },
} as const satisfies Record<string, Preset>;

export type PresetName = keyof typeof presets;

/** The client and the subject that a token's claims name. */
type Named = { readonly client: string | undefined; readonly subject: string | undefined };

/**
 * Returns the evidence that a token was issued to a client for its own use, or undefined. It applies to any
 * issuer.
 */
const systemEvidence = (payload: JWTPayload, client: Named['client']): string | undefined => {
  const { sub, oid, gty, grant_type: grant } = payload;
  if (client !== undefined && (sub === client || sub === `${client}@clients`)) return 'sub is the client';
  if (sub !== undefined && sub === oid && payload.scp === undefined) return 'sub is the service principal';
  if ([gty, grant].some((name) => /^client[-_]credentials$/.test(String(name))))
    return 'the grant is client credentials';
  return undefined;
};

/**
 * Returns weak evidence, if any, that a token belongs to a system rather than a person. Unlike what
 * `systemEvidence` finds, it can also appear in a person's token.
 */
const systemHint = (payload: JWTPayload, { subject }: Named, preset: Preset): string | undefined => {
  const { preferred_username: user } = payload;
  if (typeof user === 'string' && user.startsWith('service-account-')) return 'the user is a service account';
  // Keycloak leaves `sub` and `auth_time` out of a person's token if the client lacks the scope `basic`.
  if (subject === undefined && !firstPresent(...preset.claims.names)(payload)) return 'the token has no sub';
  return undefined;
};

/** Whether a person or a system holds a token, and the evidence. An issuer's explicit `idtyp` decides. */
export const callerKindOf = (
  payload: JWTPayload,
  named: Named,
  preset: Preset,
): { kind: CallerKind; evidence: string } => {
  if (payload.idtyp === 'app') return { kind: 'system', evidence: 'idtyp is app' };
  if (payload.idtyp === 'user') return { kind: 'person', evidence: 'idtyp is user' };
  const system = systemEvidence(payload, named.client);
  if (system) return { kind: 'system', evidence: system };
  const [hint, claim] = [systemHint(payload, named, preset), preset.personEvidence(payload)];
  if (hint && claim) return { kind: 'unknown', evidence: `${hint}, but the claim ${claim} shows a sign-in` };
  if (hint) return { kind: 'system', evidence: hint };
  if (named.client === undefined || named.subject === undefined)
    return { kind: 'unknown', evidence: `no claim names the ${named.client ? 'subject' : 'client'}` };
  if (claim) return { kind: 'person', evidence: `the claim ${claim} shows a sign-in` };
  return { kind: 'unknown', evidence: 'no claim shows that a person signed in' };
};
