import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from 'jose';
import { afterAll, describe, expect, it } from 'vitest';
import { startIssuer } from '../../../test/services/servers/issuer.ts';
import { parseConfig } from '../config.ts';
import { forScope, hasScope, openAuthentication, type Principal, requirePerson } from '../http/auth.ts';
import { readIdentity } from '../http/identity-file.ts';
import { withoutWithdrawn } from '../http/withdrawals.ts';

const [issuer, second] = await Promise.all([startIssuer(), startIssuer()]);
afterAll(() => Promise.all([issuer.close(), second.close()]));

const identityOf = (entries?: object[], env: Record<string, string> = {}) =>
  readIdentity(
    parseConfig({ ...env, ...(entries ? { OIDC_IDENTITY_FILE: JSON.stringify({ issuers: entries }) } : {}) }),
    issuer.url,
  );

const principalOf = async (
  claims: JWTPayload,
  entry?: object,
  { env, session = false }: { env?: Record<string, string>; session?: boolean } = {},
): Promise<Principal> =>
  openAuthentication(...identityOf(entry && [entry], env).issuers)(`Bearer ${await issuer.token(claims)}`, {
    session,
  });

const uuid = 'f3a9d7e0-52b4-4c6e-8f21-9b7c5d3e1a00';
const app = '6b1f0c52-7d1e-4c0a-9a57-0d3c1e2f4a11';
const aud = 'lastro';

// Claims as in the vendors' references:
//   Entra ID  "Access token claims reference" (learn.microsoft.com)
//   Okta      "OIDC Bearer Tokens: List of Reserved Claims" (support.okta.com), "Create API access claims" (help.okta.com)
//   Auth0     "Access Token Profiles" (auth0.com/docs)
//   Cognito   "Understanding the access token" (Amazon Cognito Developer Guide)
// Keycloak's come from the real server in keycloak.peers.test.ts.
const systems: [string, object, JWTPayload][] = [
  ['entra', {}, { aud, ver: '2.0', azp: app, sub: uuid, oid: uuid, roles: ['orders:read'] }],
  ['entra', {}, { aud, ver: '1.0', appid: app, sub: uuid, oid: uuid, idtyp: 'app', roles: ['orders:read'] }],
  ['okta', {}, { aud, ver: 1, cid: '0oa9', sub: '0oa9', scp: ['orders:read'] }],
  ['auth0', {}, { aud, azp: 'M77', sub: 'M77@clients', gty: 'client-credentials', scope: 'orders:read' }],
  ['auth0', {}, { aud, client_id: 'M77', sub: 'M77@clients', scope: 'orders:read' }],
  [
    'cognito',
    { audience: ['5client'], scopePrefix: 'lastro/' },
    {
      token_use: 'access',
      client_id: '5client',
      sub: '5client',
      auth_time: 1,
      scope: 'lastro/orders:read other/admin',
    },
  ],
  ['generic', {}, { aud, client_id: 'motor', scope: ['orders:read'] }],
  [
    'keycloak',
    {},
    { aud, azp: 'motor', sub: uuid, preferred_username: 'service-account-motor', scope: 'orders:read' },
  ],
];

const people: [string, JWTPayload][] = [
  ['entra', { aud, azp: app, sub: 'x1Qp', oid: uuid, scp: 'admin', roles: ['reader'], upn: 'Maria' }],
  ['okta', { aud, cid: '0oa9', uid: uuid, sub: 'maria', scp: ['admin'], groups: ['reader'] }],
  [
    'auth0',
    {
      aud: [aud, 'userinfo'],
      azp: 'M77',
      sub: 'auth0|65',
      scope: 'admin',
      permissions: ['reader'],
      email: 'maria',
    },
  ],
  [
    'cognito',
    {
      aud,
      token_use: 'access',
      client_id: '5',
      sub: uuid,
      username: 'maria',
      scope: 'admin',
      'cognito:groups': ['reader'],
    },
  ],
  [
    'keycloak',
    {
      aud,
      azp: 'web',
      sub: uuid,
      auth_time: 1,
      scope: 'admin',
      preferred_username: 'maria',
      resource_access: { lastro: { roles: ['reader'] }, other: { roles: ['boss'] } },
    },
  ],
];

const roles = { reader: { scopes: ['orders:read'], areas: ['CRD01'] }, boss: { scopes: ['admin'] } };

describe('identity provider presets', () => {
  it.each(systems)(
    '%s: a machine client gets the scopes of its token and does not count as a person',
    async (preset, entry, claims) => {
      const principal = await principalOf({ ...claims, areas: ['CRD01'] }, { preset, ...entry });
      expect(principal).toMatchObject({
        kind: 'system',
        scopes: new Set(['orders:read']),
        areas: new Set(['CRD01']),
      });
      expect(() => requirePerson(principal, 'review')).toThrow('this token belongs to a system');
    },
  );

  it.each(people)(
    'with the identity provider %s, a person gets the rights of their roles, not the scopes that their token carries',
    async (preset, claims) => {
      expect(await principalOf(claims, { preset, roles })).toMatchObject({
        kind: 'person',
        names: ['maria'],
        scopes: new Set(['orders:read']),
        areas: new Set(['CRD01']),
      });
      expect((await principalOf(claims, { preset })).scopes).toEqual(new Set());
    },
  );

  it('with tokenScopes set to all, any token is granted the scopes that it carries', async () => {
    const entra = { aud, azp: app, sub: 'x1Qp', oid: uuid, scp: 'orders:read' };
    const cognito = { aud, token_use: 'access', client_id: '5', sub: uuid, scope: 'lastro/orders:read' };
    for (const principal of [
      await principalOf(entra, { preset: 'entra', tokenScopes: 'all' }),
      await principalOf(cognito, { preset: 'cognito', tokenScopes: 'all', scopePrefix: 'lastro/' }),
    ])
      expect(principal.scopes).toEqual(new Set(['orders:read']));
  });

  it.each([
    ['another app client', { token_use: 'access', client_id: 'other', sub: 'other' }, 'found other'],
    ['an ID token', { token_use: 'id', aud: '5client', sub: uuid }, 'not an access token'],
  ])('the Cognito preset refuses an unsuitable token: %s', async (_, claims, reason) => {
    await expect(principalOf(claims, { preset: 'cognito', audience: '5client' })).rejects.toThrow(reason);
  });

  it('reads claims whose names are URLs, and groups with spaces', async () => {
    const claims = { aud, azp: 'web', sub: 'auth0|1', 'https://bank.example/groups': 'Mesa de Crédito' };
    const entry = {
      claims: { roles: 'https://bank.example/groups' },
      roles: { 'Mesa de Crédito': roles.reader },
    };
    expect((await principalOf(claims, entry)).scopes).toEqual(new Set(['orders:read']));
  });
});

describe('without an identity file', () => {
  const signedIn = { aud, azp: 'portal', sub: uuid, auth_time: 1, scope: 'orders:read admin' };

  it('without an identity file, portal tokens get no scopes unless OIDC_FILTERS_SCOPES declares that the issuer restricts scopes per user', async () => {
    expect((await principalOf(signedIn)).scopes.size).toBe(0);
    expect(
      (await principalOf({ ...signedIn, azp: undefined }, undefined, { session: true })).scopes.size,
    ).toBe(0);
    expect(
      hasScope(await principalOf(signedIn, undefined, { env: { OIDC_FILTERS_SCOPES: 'true' } }), 'admin'),
    ).toBe(true);
  });

  it("a non-portal client's token that may be a person's gets no scopes, and is refused for actions that need a person", async () => {
    const principal = await principalOf({ aud, azp: 'motor', sub: uuid, scope: 'models:write' });
    expect(principal.scopes.size).toBe(0);
    expect((await principalOf({ ...signedIn, azp: 'intranet' })).scopes.size).toBe(0);
    expect((await principalOf({ aud, azp: 'motor', sub: 'motor', scope: 'models:write' })).scopes.size).toBe(
      1,
    );
    expect(() => requirePerson(principal, 'review')).toThrow('does not show that a person signed in');
  });
});

describe('several roles', () => {
  const entry = {
    roles: {
      auditor: { scopes: ['orders:read', 'reports:read'], areas: ['*'] },
      credit: { scopes: ['orders:write', 'reports:read', 'reports:unmasked'], areas: ['CRD01'] },
      reviewer: { scopes: ['orders:review'] },
      cards: { areas: ['CAR01'] },
    },
  };
  const holding = (...groups: string[]) => principalOf({ aud, azp: 'web', sub: uuid, groups }, entry);

  it('each scope applies only in the bank departments (areas) of the role that grants it', async () => {
    const principal = await holding('auditor', 'credit', 'reviewer', 'cards', 'constructor');
    expect(forScope(principal, 'orders:write').areas).toEqual(new Set(['CRD01']));
    expect(forScope(principal, 'orders:review').areas).toEqual(new Set(['CAR01']));
    expect(forScope(principal, 'orders:read').areas).toContain('*');
    expect(hasScope(forScope(principal, 'reports:read'), 'reports:unmasked')).toBe(false);
    expect(hasScope(forScope(principal, 'lake:read'), 'lake:read')).toBe(false);
  });

  it("a caller's other roles do not give back access to a withdrawn bank department (area)", async () => {
    const principal = await holding('credit', 'reviewer', 'cards');
    const right = { type: 'area', value: 'CRD01' } as const;
    const left = withoutWithdrawn(principal, [
      { id: 'w', clientId: 'web', subject: null, right, reason: '', by: '', at: new Date() },
    ]);
    expect(hasScope(forScope(left, 'orders:write'), 'orders:write')).toBe(false);
    expect(forScope(left, 'orders:review').areas).toEqual(new Set(['CAR01']));
  });
});

describe('several issuers', () => {
  it("one issuer's tokens cannot impersonate another issuer's clients", async () => {
    const clients = { motor: { scopes: ['orders:read'], areas: ['CRD02'] } };
    const authenticate = openAuthentication(
      ...identityOf([{ issuer: second.url, name: 'b2b', clients }]).issuers,
    );
    const claims = { aud, client_id: 'motor', sub: 'motor' };
    expect(await authenticate(`Bearer ${await second.token(claims)}`)).toMatchObject({
      clientId: 'b2b:motor',
      subject: 'b2b:motor',
      areas: new Set(['CRD02']),
    });
    expect(await authenticate(`Bearer ${await issuer.token(claims)}`)).toMatchObject({
      clientId: 'motor',
      scopes: new Set(),
    });
  });
});

describe('the identity file', () => {
  it.each([
    [{ roles: { a: { scopes: ['orders:raed'] } } }, 'issuers.0.roles.a.scopes.0'],
    [{ role: {} }, 'Unrecognized key: "role"'],
    [{ issuer: 'https://other.example' }, 'so it needs a name'],
    [{ preset: 'adfs' }, 'issuers.0.preset'],
  ])(
    'rejects an issuer entry in the identity file that has an unknown scope, key or preset, or lacks a required name: %j',
    (entry, reason) => {
      expect(() => identityOf([entry])).toThrow(reason);
    },
  );

  it('the portal requests only the standard OIDC scopes if roles are used', () => {
    expect(identityOf([{ preset: 'auth0' }]).portal).toMatchObject({
      scope: 'openid profile email',
      parameters: { audience: 'lastro' },
    });
    expect(identityOf([{}], { PORTAL_SCOPE: 'openid x' }).portal.scope).toBe('openid x');
  });
});

describe('signing key rotation', () => {
  it('accepts a token signed with a newly rotated key at once, and does not flood the issuer with requests for unknown key ids', async () => {
    const authenticate = openAuthentication({ issuer: second.url, audience: aud });
    const claims = { aud, client_id: 'motor' };
    await authenticate(`Bearer ${await second.token(claims)}`);
    await second.rotate();
    await authenticate(`Bearer ${await second.token(claims)}`);
    const unknown = await Promise.all(Array.from({ length: 30 }, (_, n) => second.token(claims, `no-${n}`)));
    const before = second.keyFetches();
    const results = await Promise.allSettled(unknown.map((token) => authenticate(`Bearer ${token}`)));
    expect(results.every(({ status }) => status === 'rejected')).toBe(true);
    expect(second.keyFetches() - before).toBeLessThanOrEqual(2);
  });
});

it.each<[string, JWTPayload]>([
  ['entra', { sub: 'x1Qp', oid: uuid, nonce: 'n', roles: ['lake:read'] }],
  // After a refresh, an ID token has no nonce.
  ['entra', { sub: 'x1Qp', oid: uuid, roles: ['lake:read'] }],
  ['okta', { sub: '00u1', groups: ['reader'] }],
  ['auth0', { sub: 'auth0|65', nonce: 'n' }],
  ['keycloak', { sub: uuid, azp: aud, typ: 'ID' }],
  ['cognito', { sub: uuid, token_use: 'id' }],
])(
  "refuses an ID token from the provider %s even if it has the API's audience (case %#)",
  async (preset, claims) => {
    await expect(principalOf({ aud, ...claims }, { preset })).rejects.toThrow('it is not an access token');
  },
);

it.each<JWTPayload>([{ nonce: 'n' }, { at_hash: 'h', azp: aud }, { typ: 'ID' }, { token_use: 'id' }])(
  'refuses an ID token with %o if no identity provider preset is configured',
  async (claims) => {
    const token = { aud, sub: uuid, roles: ['reader'], client_id: undefined, scope: undefined, ...claims };
    await expect(principalOf(token, { roles })).rejects.toThrow('not an access token');
  },
);

it("accepts a session's access token that has the claims of an ID token, as Dex issues it", async () => {
  const claims = { aud, sub: uuid, at_hash: 'h', nonce: 'n', groups: ['reader'] };
  expect(hasScope(await principalOf(claims, { roles }, { session: true }), 'orders:read')).toBe(true);
  await expect(principalOf(claims, { roles })).rejects.toThrow('not an access token');
});

describe('the preset for the Dex identity provider', () => {
  // Claims as in Dex's server/oauth2.go.
  const token = { sub: 'CgR1c2Vy', at_hash: 'h', nonce: 'n', groups: ['reader'] };
  const entry = { preset: 'dex', roles, audience: [aud, 'portal'] };
  const system = { sub: 'Cg1jcmVkaXQtc3lzdGVt', aud: 'credit-system', at_hash: 'h' };
  const listing = (id: string) => ({
    preset: 'dex',
    audience: 'credit-system',
    clients: { [id]: { scopes: ['orders:write'], areas: ['CRD01'] } },
  });

  it('the portal asks Dex for the groups', () => {
    expect(identityOf([entry]).portal.scope).toBe('openid profile email groups');
  });

  it.each(['credit-system', system.sub])(
    'a client that is listed as %s gets its rights under that name',
    async (id) => {
      const principal = await principalOf(system, listing(id));
      expect([principal.clientId, hasScope(principal, 'orders:write')]).toEqual([id, true]);
    },
  );

  it('a withdrawal of the encoded subject applies to the client that is listed by its id', async () => {
    const withdrawal = {
      id: 'w',
      clientId: system.sub,
      subject: null,
      right: null,
      reason: '',
      by: '',
      at: new Date(),
    };
    const left = withoutWithdrawn(await principalOf(system, listing('credit-system')), [withdrawal]);
    expect(hasScope(left, 'orders:write')).toBe(false);
  });

  it("a person with a client's name, who signs in through it, does not get its rights", async () => {
    const sub = Buffer.from('\n\x0dcredit-system\x12\x04ldap').toString('base64url');
    expect(hasScope(await principalOf({ ...system, sub }, listing('credit-system')), 'orders:write')).toBe(
      false,
    );
  });

  it.each<JWTPayload>([{ aud }, { aud: [aud, 'cli'], azp: 'cli' }, { aud: ['portal', 'cli'], azp: 'cli' }])(
    'the Dex preset accepts an access token with %j that was issued to a client other than the portal',
    async (claims) => {
      expect(hasScope(await principalOf({ ...token, ...claims }, entry), 'orders:read')).toBe(true);
    },
  );

  it.each<JWTPayload>([{ aud: 'portal' }, { aud: [aud, 'portal'], azp: 'portal' }, { aud, c_hash: 'h' }])(
    'the Dex preset refuses a bearer token with the claims %j, because it is not an access token',
    async (claims) => {
      await expect(principalOf({ ...token, ...claims }, entry)).rejects.toThrow('not an access token');
    },
  );
});

it.each<[object, JWTPayload]>([
  [{ preset: 'entra' }, { azp: app, oid: uuid, scp: 'read', nonce: 'n' }],
  [{ preset: 'okta', claims: { client: 'client_id' } }, { client_id: '0oa9' }],
])(
  'does not mistake an Entra ID or Okta access token for an ID token: issuer settings %j, claims %j',
  async (entry, claims) => {
    const principal = await principalOf(
      { aud, sub: 'x1Qp', groups: ['reader'], ...claims },
      { ...entry, roles },
    );
    expect(hasScope(principal, 'orders:read')).toBe(true);
  },
);

it('accepts an access token into which the issuer copied the nonce claim of the sign-in', async () => {
  const principal = await principalOf({
    aud,
    azp: 'web',
    sub: uuid,
    scopes_filtered: true,
    nonce: 'n',
    scope: 'orders:read',
  });
  expect(hasScope(principal, 'orders:read')).toBe(true);
});

it.each([[[90000000094]], [90000000094], [[{ cpf: '90000000094' }]]])(
  'a token whose list of allowed customers (clients claim) has the non-string value %j is not treated as unrestricted: it cannot read the lake',
  async (clients) => {
    const principal = await principalOf({ aud, azp: 'web', scope: 'lake:read', clients });
    expect(hasScope(forScope(principal, 'lake:read'), 'lake:read')).toBe(false);
  },
);

it.each(['RS512', 'PS384', 'ES512'])('accepts a token signed with %s', async (alg) => {
  const { publicKey, privateKey } = await generateKeyPair(alg);
  const jwks = { keys: [await exportJWK(publicKey)] };
  const token = await new SignJWT({ iss: issuer.url, aud, client_id: 'motor' })
    .setProtectedHeader({ alg })
    .setExpirationTime('1m')
    .sign(privateKey);
  const authenticate = openAuthentication({ issuer: issuer.url, audience: aud, jwks });
  expect(await authenticate(`Bearer ${token}`)).toMatchObject({ clientId: 'motor' });
});

it.each<[string, JWTPayload]>([
  ['generic', { sub: 'maria', auth_time: 1 }],
  ['generic', { sub: 'maria', appid: app }],
  ['generic', { client_id: 'web', auth_time: 1 }],
  ['keycloak', { azp: 'web', preferred_username: 'maria' }],
  ['keycloak', { azp: 'web', sub: uuid, auth_time: 1, preferred_username: 'service-account-rpa' }],
  ['entra', { azp: app, sub: 'x1Qp', oid: uuid, scp: 'admin', preferred_username: 'service-account-rpa' }],
])(
  "with the identity provider %s, a token that may be a person's gets only the rights of its roles, not its own scopes (case %#)",
  async (preset, claims) => {
    const principal = await principalOf(
      { aud, scope: 'admin', groups: ['reader'], ...claims },
      { preset, roles },
    );
    expect(principal).toMatchObject({ kind: 'unknown', scopes: new Set(['orders:read']) });
  },
);

it("a token without a client claim counts as a machine client's if the identity file lists its subject as a client", async () => {
  const claims = { aud, sub: 'motor', scope: 'orders:read' };
  const principal = await principalOf(claims, { clients: { motor: { areas: ['CRD01'] } } });
  expect(principal).toMatchObject({ kind: 'system', scopes: new Set(['orders:read']) });
  expect((await principalOf(claims)).scopes.size).toBe(0);
});
