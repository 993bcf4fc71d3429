import type { JWTPayload } from 'jose';
import {
  type CallerKind,
  type ClaimNames,
  callerKindOf,
  type Preset,
  type PresetName,
  presets,
} from './presets.ts';

/**
 * The rights granted to a role or client. Without `areas`, the scopes apply in the caller's default bank
 * departments (`sharedAreas`).
 */
export type Mapping = { readonly scopes?: readonly string[]; readonly areas?: readonly string[] };

/**
 * Rules that map one issuer's tokens to rights. An issuer without an entry in the identity file gets the
 * defaults.
 */
export type RightsRules = {
  readonly audience: string | readonly string[];
  /**
   * The issuer's name. It is prefixed to the issuer's subject and client ids, so that its tokens cannot
   * impersonate the users or clients of another issuer.
   */
  readonly name?: string | undefined;
  readonly preset?: PresetName | undefined;
  readonly claims?: Partial<ClaimNames> | undefined;
  /**
   * Which tokens are granted the scopes that they carry: none, those of systems (not people), those of
   * systems and of tokens that declare their scopes filtered (`api`, the default), or all.
   */
  readonly tokenScopes?: 'none' | 'systems' | 'api' | 'all' | undefined;
  /**
   * A prefix to remove from the token's scopes, such as Cognito's `lastro/`. Scopes without the prefix are
   * ignored.
   */
  readonly scopePrefix?: string | undefined;
  readonly portalClientId?: string | undefined;
  readonly roles?: ReadonlyMap<string, Mapping> | undefined;
  readonly clients?: ReadonlyMap<string, Mapping> | undefined;
};

/**
 * A set of scopes, the bank departments (areas) in which they apply, and what granted them, such as a role.
 */
export type Grant = {
  readonly source: string;
  readonly scopes: readonly string[];
  readonly areas: readonly string[];
};

/** The caller's identity and rights from a verified token, with what granted each scope, such as a role. */
export type Rights = {
  readonly clientId: string;
  readonly subject: string;
  /** The client's id and subject as its token spells them, if they were decoded. */
  readonly encodedId?: string;
  readonly names: readonly string[];
  readonly kind: CallerKind;
  readonly kindEvidence: string;
  /** When the token was issued, in milliseconds since 1970. */
  readonly issuedAt: number;
  readonly grants: readonly Grant[];
  /**
   * The caller's default bank departments (areas), tied to no particular scopes. They come from the token's
   * claim, and from role or client mappings that list no scopes.
   */
  readonly sharedAreas: readonly string[];
  readonly clients: readonly string[];
  /** Explanations of the token's scopes and roles that grant no rights. */
  readonly notes: readonly string[];
};

/**
 * Looks up a token's claim by its exact name, which may contain dots (Auth0's names are URLs), or else as a
 * dotted path into nested claims.
 */
const claimAt = (value: unknown, path: string): unknown => {
  if (typeof value !== 'object' || value === null) return undefined;
  const entries = Object.entries(value);
  const exact = entries.find(([name]) => name === path);
  if (exact) return exact[1];
  const parent = entries.find(([name]) => path.startsWith(`${name}.`));
  return parent && claimAt(parent[1], path.slice(parent[0].length + 1));
};

const textsOf = (payload: JWTPayload, paths: readonly string[]): string[] =>
  paths
    .flatMap((path) => claimAt(payload, path))
    .filter((item): item is string => typeof item === 'string' && item !== '');

/**
 * Reads claims that are arrays or space-separated strings. Not used for roles, since a group name can contain
 * spaces.
 */
const wordsOf = (payload: JWTPayload, paths: readonly string[]): string[] =>
  paths.flatMap((path) => {
    const texts = textsOf(payload, [path]);
    return Array.isArray(claimAt(payload, path))
      ? texts
      : texts.flatMap((text) => text.match(/[^ ]+/g) ?? []);
  });

/**
 * The bank customers to which a token is limited. Non-string values of the claim are kept as JSON text, since
 * dropping them could leave the token unlimited.
 */
const customersOf = (payload: JWTPayload, paths: readonly string[]): string[] => [
  ...wordsOf(payload, paths),
  ...paths
    .flatMap((path) => claimAt(payload, path) ?? [])
    .flatMap((item) => (typeof item === 'string' ? [] : JSON.stringify(item))),
];

/** The user names and e-mail addresses in a token, in lower case. */
export const namesOf = (payload: JWTPayload, paths: readonly string[]): string[] => [
  ...new Set(textsOf(payload, paths).map((name) => name.toLowerCase())),
];

/**
 * Most issuers give a person every scope that the client asks for, whichever application that is. So the scopes
 * of a token that may be a person's count only if the operator, or the issuer in the signed token, declares that the issuer
 * grants each person only their own scopes.
 */
const whyScopesAreIgnored = (
  { tokenScopes = 'api' }: RightsRules,
  { payload, kind, isPortal }: { payload: JWTPayload; kind: CallerKind; isPortal: boolean },
): string | undefined => {
  if (tokenScopes === 'all') return undefined;
  if (tokenScopes === 'none') return 'tokenScopes is none';
  if (kind === 'system' && !isPortal) return undefined;
  if (tokenScopes === 'systems') return 'only systems get permissions from scopes; map a role';
  return payload.scopes_filtered === true
    ? undefined
    : "a person's application can request any scope; map roles in OIDC_IDENTITY_FILE, or set OIDC_FILTERS_SCOPES";
};

/**
 * Replaces an encoded `sub` with the client's id, if the operator has listed the client by that id. A client that is
 * listed by its encoded `sub` keeps it, because its orders and withdrawals are stored under that name.
 */
const withDecodedClient = (token: JWTPayload, { clients }: RightsRules, preset: Preset): JWTPayload => {
  const [id] = textsOf(token, ['azp', 'aud']);
  if (id === undefined || token.sub === undefined || preset.clientSubject?.(id) !== token.sub) return token;

  return clients?.has(id) && !clients.has(token.sub) ? { ...token, sub: id } : token;
};

/** The assumed lifetime of a token that does not say when it was issued. */
const longestLifetimeSeconds = 86_400;

/**
 * Derives the caller's identity and rights from a verified token's claims. `session` is true if the token
 * came from a sign-in at the portal.
 * @returns null if the token names no client
 */
export const rightsOf = (token: JWTPayload, rules: RightsRules, session: boolean): Rights | null => {
  const preset = presets[rules.preset ?? 'generic'];
  const payload = withDecodedClient(token, rules, preset);
  const claims = { ...preset.claims, ...rules.claims };
  const [clientId] = textsOf(payload, [...claims.client, 'sub']);
  if (clientId === undefined) return null;
  const [subject] = textsOf(payload, claims.subject);
  // If no claim names the OAuth client, `sub` counts as the client's id only if the operator has listed it as
  // a client. Otherwise it may be a person's id.
  const [client = rules.clients?.has(clientId) ? clientId : undefined] = textsOf(payload, claims.client);
  const { kind, evidence } = session
    ? ({ kind: 'person', evidence: 'signed in at the portal' } as const)
    : callerKindOf(payload, { client, subject }, preset);
  const rolePaths = claims.roles.flatMap((path) =>
    [rules.audience].flat().map((audience) => path.replace('{audience}', audience)),
  );
  const roles = [...new Set(textsOf(payload, rolePaths))];
  const { scopePrefix = '' } = rules;
  // Entra ID puts the permissions of an application (as opposed to a user) in the `roles` claim, so they
  // count as scopes.
  const carried = [
    ...wordsOf(payload, claims.scopes),
    ...(rules.preset === 'entra' && kind === 'system' ? textsOf(payload, ['roles']) : []),
  ].flatMap((scope) => (scope.startsWith(scopePrefix) ? [scope.slice(scopePrefix.length)] : []));
  const isPortal = session || clientId === rules.portalClientId;
  const ignored = whyScopesAreIgnored(rules, { payload, kind, isPortal });

  const candidates: [string, Mapping | undefined][] = [
    ['token', ignored ? undefined : { scopes: carried }],
    [`client ${clientId}`, kind === 'system' ? rules.clients?.get(clientId) : undefined],
    ...roles.map((role): [string, Mapping | undefined] => [`role ${role}`, rules.roles?.get(role)]),
  ];
  const mappings = candidates.flatMap(([source, mapping]) => (mapping ? [{ source, ...mapping }] : []));
  const sharedAreas = [
    ...wordsOf(payload, claims.areas),
    ...mappings.flatMap(({ scopes, areas = [] }) => (scopes ? [] : areas)),
  ];
  const unmapped = roles.filter((role) => !rules.roles?.has(role));
  const prefixed = (id: string): string => (rules.name ? `${rules.name}:${id}` : id);
  return {
    clientId: prefixed(clientId),
    subject: prefixed(subject ?? clientId),
    ...(payload !== token && { encodedId: prefixed(token.sub ?? '') }),
    names: kind === 'system' ? [] : namesOf(payload, claims.names),
    kind,
    kindEvidence: evidence,
    issuedAt: (payload.iat ?? payload.nbf ?? (payload.exp ?? 0) - longestLifetimeSeconds) * 1_000,
    grants: mappings.flatMap(({ source, scopes = [], areas = sharedAreas }) =>
      scopes.length > 0 ? [{ source, scopes, areas }] : [],
    ),
    sharedAreas,
    clients: customersOf(payload, claims.clients),
    notes: [
      ...(ignored && carried.length > 0 ? [`The token's scopes are ignored: ${ignored}.`] : []),
      ...(unmapped.length > 0 ? [`Roles and groups that are not mapped: ${unmapped.join(', ')}.`] : []),
      ...(claimAt(payload, '_claim_names.groups') === undefined
        ? []
        : ['The issuer left out the groups because there are too many. Use application roles.']),
    ],
  };
};
