import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { openBrowser } from '../../../test/services/builders/browser.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { freePort } from '../../../test/services/runner/free-port.ts';
import { startKeycloak } from '../../../test/services/servers/keycloak.ts';
import { register } from '../../entry/commands/access.ts';
import { identityChecks } from '../../entry/doctor/identity-checks.ts';
import { parseConfig } from '../config.ts';

const port = await freePort();
const portal = `http://127.0.0.1:${port}`;
let keycloak: Awaited<ReturnType<typeof startKeycloak>>;
let env: Record<string, string>;

// The realm, the identity file and the settings are those of docs/operations/identity.md, with this test's addresses.
beforeAll(async () => {
  keycloak = await startKeycloak();
  const page = (await readFile(new URL('../../../docs/operations/identity.md', import.meta.url), 'utf8'))
    .replaceAll('https://desk.bank.example', portal)
    .replaceAll('https://login.bank.example', keycloak.url);
  const block = (language: string): string => page.split(`\`\`\`${language}\n`)[1].split('```')[0];
  await keycloak.admin('POST', '', JSON.parse(block('json')));
  const settings = block('ini')
    .trim()
    .split(/\s+/)
    .map((line) => line.split('='));
  env = { ...Object.fromEntries(settings), OIDC_IDENTITY_FILE: block('yaml'), LASTRO_PORT: String(port) };
  for (const [username, role] of [['maria', 'credit-operator'], ['rui', 'credit-reviewer'], ['nobody']]) {
    const credentials = [{ type: 'password', value: 'senha' }];
    const user = {
      username,
      email: `${username}@bank.example`,
      firstName: username,
      lastName: 'Silva',
      enabled: true,
      credentials,
    };
    await keycloak.admin('POST', '/lastro/users', user);
    const [{ id }] = await keycloak.admin('GET', `/lastro/users?username=${username}&exact=true`);
    if (role)
      await keycloak.admin('POST', `/lastro/users/${id}/role-mappings/realm`, [
        await keycloak.admin('GET', `/lastro/roles/${role}`),
      ]);
  }
}, 900_000);
afterAll(() => keycloak?.close());

const signIn = async (username: string) => {
  const browser = openBrowser({ stopAt: `${portal}/portal/` });
  const page = await browser.go(`${portal}/session/start`);
  const action = /action="([^"]+)"/.exec(page.text)?.[1]?.replaceAll('&amp;', '&');
  const { url } = action ? await browser.go(action, { form: { username, password: 'senha' } }) : page;
  const call = (path: string, json?: unknown) =>
    browser.go(`${portal}${path}`, { json, headers: { 'sec-fetch-site': 'same-origin' } });
  return { url, call, person: async () => JSON.parse((await call('/session')).text).person };
};

const systemToken = async (): Promise<string> => {
  const body = new URLSearchParams({
    grant_type: 'client_credentials',
    client_id: 'credit-system',
    client_secret: 'change-this-system-secret',
  });
  return (
    await (await fetch(`${env.OIDC_ISSUER}/protocol/openid-connect/token`, { method: 'POST', body })).json()
  ).access_token;
};

const doctor = async (change = {}) => {
  const checks = Object.entries(identityChecks(parseConfig({ ...env, ...change }), env.OIDC_ISSUER));
  return Object.fromEntries(await Promise.all(checks.map(async ([name, check]) => [name, await check()])));
};

const answerPath = '/v1/decisions/dec_00000000000000000000000000/review/answer';
const answer = { outcome: 'upheld', answer: 'Mantida a decisão.' };

describe('Keycloak set up as documented', () => {
  let desk: Desk;
  beforeAll(async () => {
    desk = await openDesk({ env });
  });
  afterAll(() => desk.close());

  it('lastro doctor passes, and detects a wrong redirect URI', async () => {
    expect(Object.values(await doctor()).map(({ status }) => status)).toEqual(['ok', 'ok', 'ok']);
    expect((await doctor({ PUBLIC_URL: `${portal}/other` }))['portal client'].status).toBe('fail');
  });

  it('a person has the rights of their role, and none without one', async () => {
    const [maria, nobody] = [await signIn('maria'), await signIn('nobody')];
    expect(await maria.person()).toMatchObject({
      name: 'maria Silva',
      scopes: ['orders:read', 'orders:write'],
      areas: ['CRD01'],
    });
    expect(JSON.parse((await maria.call('/v1/orders', orderOf('joint'))).text)).toMatchObject({
      areaId: 'CRD01',
    });
    expect(await nobody.person()).toMatchObject({ scopes: [], areas: [] });
    expect((await nobody.call('/v1/sql', { sql: 'SELECT 1' })).status).toBe(403);
    const { location } = JSON.parse((await maria.call('/session/end', {})).text);
    expect((await fetch(location, { redirect: 'manual' })).headers.get('location')).toBe(`${portal}/portal/`);
  });

  it('a machine client can place orders, and its new token is accepted right after the signing key changes', async () => {
    const before = await systemToken();
    expect((await desk.decide(orderOf('joint'), { as: before })).status).toBe('completed');
    const key = {
      name: 'next',
      providerId: 'rsa-generated',
      providerType: 'org.keycloak.keys.KeyProvider',
      config: { priority: ['200'] },
    };
    await keycloak.admin('POST', '/lastro/components', key);
    const after = await systemToken();
    expect(after.split('.')[0]).not.toBe(before.split('.')[0]);
    expect((await desk.call('GET', '/v1/orders', { as: after })).status).toBe(200);
  });

  it("a service account with a reviewer's role does not count as a person", async () => {
    const [{ id }] = await keycloak.admin('GET', '/lastro/clients?clientId=credit-system');
    const account = await keycloak.admin('GET', `/lastro/clients/${id}/service-account-user`);
    await keycloak.admin('POST', `/lastro/users/${account.id}/role-mappings/realm`, [
      await keycloak.admin('GET', '/lastro/roles/credit-reviewer'),
    ]);
    expect((await desk.call('POST', answerPath, { as: await systemToken(), body: answer })).text).toContain(
      'belongs to a system',
    );
    expect((await (await signIn('rui')).call(answerPath, answer)).status).toBe(404);
  });

  it("a withdrawal by user name ends that user's access", async () => {
    const maria = await signIn('maria');
    const { stderr } = await runCommand(
      register,
      ['access', 'withdraw', 'portal', '--subject', 'maria', '--reason', 'x'],
      { pool: desk.db, env: { LASTRO_HOME: desk.home } },
    );
    expect(stderr).toBe('');
    await eventually('403', async () => (await maria.call('/v1/orders')).status === 403 || undefined);
    expect((await maria.call('/v1/orders', orderOf('joint'))).status).toBe(403);
  });
});

describe('without an identity file', () => {
  const plain = { OIDC_IDENTITY_FILE: '' };
  const open = async (change = {}) => {
    const desk = await openDesk({ worker: false, env: { ...env, ...plain, ...change } });
    onTestFinished(desk.close);
    // Each request logs through a child of this logger, so the children are intercepted.
    const { mock } = vi.spyOn(desk.parts.log, 'child');
    const warnings: unknown[] = [];
    desk.parts.log.child.mockImplementation(() => ({
      ...console,
      info() {},
      warn: (fields) => warnings.push(fields),
    }));
    return () => (mock.calls.length > 0 ? JSON.stringify(warnings) : '');
  };

  it("reports the issuer's rejection of unknown scopes to the user, in the log and in lastro doctor", async () => {
    const log = await open();
    expect((await signIn('rui')).url).toBe(`${portal}/portal/?entrada=configuracao`);
    expect(log()).toContain('invalid_scope: Invalid scopes');
    expect(await doctor(plain)).toMatchObject({
      'portal client': { status: 'fail', found: expect.stringContaining('invalid_scope') },
      'portal rights': { status: 'fail' },
    });
  });

  it.each([
    [{ OIDC_AUDIENCE: 'other' }, 'expected the audience'],
    [{ PORTAL_CLIENT_SECRET: 'wrong' }, '_client'],
  ])(
    'a Keycloak sign-in fails and logs the reason if the audience or client secret is misconfigured: %j',
    async (change, reason) => {
      const log = await open({ ...change, PORTAL_SCOPE: 'openid' });
      expect((await signIn('rui')).url).toBe(`${portal}/portal/?entrada=configuracao`);
      expect(log()).toContain(reason);
    },
  );

  it('a scope that the issuer gives to everyone makes nobody an administrator', async () => {
    await keycloak.admin('POST', '/lastro/client-scopes', { name: 'admin', protocol: 'openid-connect' });
    const scope = (await keycloak.admin('GET', '/lastro/client-scopes')).find(({ name }) => name === 'admin');
    const [{ id }] = await keycloak.admin('GET', '/lastro/clients?clientId=portal');
    await keycloak.admin('PUT', `/lastro/clients/${id}/optional-client-scopes/${scope.id}`);
    await open({ PORTAL_SCOPE: 'openid admin' });
    const nobody = await signIn('nobody');
    expect(await nobody.person()).toMatchObject({ scopes: [] });
    expect((await nobody.call('/v1/sql', { sql: 'SELECT 1' })).status).toBe(403);
  });
});
