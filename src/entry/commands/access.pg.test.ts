// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { type StandInIssuer, startIssuer } from '../../../test/services/servers/issuer.ts';
import { wasSeen } from '../../platform/identity/known-callers.ts';
import { register } from './access.ts';

let issuer: StandInIssuer;
let desk: Desk;
let env: Record<string, string>;
beforeAll(async () => {
  issuer = await startIssuer();
  const roles = {
    auditor: { scopes: ['orders:read'], areas: ['*'] },
    cards: { scopes: ['orders:write'], areas: ['CRD02'] },
  };
  env = {
    OIDC_ISSUER: issuer.url,
    OIDC_IDENTITY_FILE: JSON.stringify({ issuers: [{ preset: 'keycloak', roles }] }),
  };
  desk = await openDesk({ worker: false, env });
});
afterAll(() => Promise.all([desk.close(), issuer.close()]));

const access = (...args: string[]) =>
  runCommand(register, ['access', ...args], { pool: desk.db, env: { ...env, LASTRO_HOME: desk.home } });

const person = (name: string, sub = `id-of-${name}`) =>
  issuer.token({
    aud: 'lastro',
    azp: 'portal',
    sub,
    auth_time: 1,
    scope: 'openid admin',
    preferred_username: name,
    email: `${name}@bank.example`,
    realm_access: { roles: ['auditor', 'cards', 'offline_access'] },
  });

const status = async (as: string): Promise<number> => (await desk.call('GET', '/v1/orders', { as })).status;
const refused = (token: string) => eventually('403', async () => (await status(token)) === 403 || undefined);
const visit = async (token: string, subject: string): Promise<void> => {
  expect(await status(token)).toBe(200);
  await eventually('the caller', async () => (await wasSeen(desk.db, 'portal', [subject])) || undefined);
};

describe('access withdraw for a person', () => {
  it.each([
    ['maria', ['portal', '--subject', 'maria']],
    ['joana', ['--subject', 'Joana@bank.example']],
  ])(
    '`access withdraw` finds the user %s by name, and the withdrawal stays in force after the user is renamed',
    async (name, args) => {
      const token = await person(name);
      await visit(token, `id-of-${name}`);
      const { stdout, stderr } = await access('withdraw', ...args, '--reason', 'x', '--json');
      expect(JSON.parse(stdout)).toMatchObject({ seen: true, subjectIds: [`id-of-${name}`] });
      expect(stderr).toBe('');
      await refused(token);
      expect(await status(await person('renamed', `id-of-${name}`))).toBe(403);
      expect(await status(await person('colleague'))).toBe(200);
    },
  );

  it("`access withdraw` names an unknown user, and the withdrawal applies to that user's first request", async () => {
    const { stderr } = await access('withdraw', 'portal', '--subject', 'nova', '--reason', 'x');
    expect(stderr).toContain('Lastro has no record of nova on the client portal.');
    await refused(await person('nova'));
  });

  it.each([
    ['fernanda.lmia@bank.example', 'fernanda.lima@bank.example'],
    ['fernada.lima', 'fernanda.lima'],
    ['id-of-fernamda.lina', 'id-of-fernanda.lima'],
  ])('`access withdraw` stores the misspelt %s, names %s and fails', async (given, known) => {
    await visit(await person('fernanda.lima'), 'id-of-fernanda.lima');

    expect(await access('withdraw', '--subject', given, '--reason', 'x')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining(`it knows ${known},`),
    });
    expect((await access('list')).stdout).toContain(given);
  });

  it('`access withdraw` rejects an ambiguous user name and a withdrawal from all clients', async () => {
    for (const sub of ['one', 'two']) await visit(await person('silva', sub), sub);
    await expect(access('withdraw', '--subject', 'silva', '--reason', 'x')).rejects.toThrow(
      'several subjects',
    );
    await expect(access('withdraw', '*', '--reason', 'x')).rejects.toThrow('expected a client');
  });
});

it('does not let a person use the write scope of one role in the bank areas of another role', async () => {
  const answer = await desk.call('POST', '/v1/orders', { as: await person('ana'), body: orderOf('joint') });
  expect(answer.status).toBe(403);
});

it.each([
  [
    '/v1/decisions/dec_00000000000000000000000000/review/answer',
    { outcome: 'upheld', answer: 'Mantida a decisão.' },
  ],
  ['/v1/data-access/acc_00000000000000000000000000/grant', undefined],
  [
    '/v1/orders/ord_00000000000000000000000000/review',
    {
      reason: 'Conferido no contrato.',
      evidence: 'doc-1',
      settlements: [{ kind: 'rule', party: 0, rule: 'r', outcome: 'applies' }],
    },
  ],
])('rejects a service account at %s, where a second person must review or approve', async (path, body) => {
  const as = await issuer.token({
    aud: 'lastro',
    azp: 'motor',
    sub: 'f3a9d7e0',
    preferred_username: 'service-account-motor',
    scope: 'admin',
    areas: ['*'],
  });
  const { status, text } = await desk.call('POST', path, { as, body });
  expect(text).toContain('Only a person can');
  expect(status).toBe(403);
});

describe('access explain', () => {
  it("`access explain` shows a token's rights, the role that grants each one, and the claims that are ignored", async () => {
    const { stdout } = await access('explain', await person('ana'));
    expect(stdout).toContain('kind      person (the claim auth_time shows a sign-in)');
    expect(stdout).toContain('from      role cards: orders:write in CRD02');
    expect(stdout).toContain("The token's scopes are ignored");
    expect(stdout).toContain('not mapped: offline_access');
  });

  it('`access explain` says why a token is rejected, naming the expected and the actual audience', async () => {
    await expect(access('explain', await issuer.token({ aud: 'account', sub: 'x' }))).rejects.toThrow(
      'expected the audience ("aud") lastro, found account',
    );
  });
});

it('after `access restore`, a token from before stays refused, and a new one works', async () => {
  const leaked = await person('carla');
  await visit(leaked, 'id-of-carla');
  const withdrawn = await access('withdraw', '--subject', 'carla', '--reason', 'Leaked password');
  expect(withdrawn.stdout + withdrawn.stderr).not.toMatch(/rotate|WARNING/);

  const id = /wdr_\w+/.exec(withdrawn.stdout)?.[0] ?? '';
  expect(await access('restore', id)).toMatchObject({ stderr: '' });

  const renewed = await person('carla');
  await expect.poll(() => Promise.all([status(leaked), status(renewed)])).toEqual([401, 200]);
});
