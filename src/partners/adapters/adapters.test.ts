// @module-tag slow

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Registry } from 'prom-client';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { startGateway } from '../../../test/services/servers/gateway.ts';
import { checkPartnerAdapter, definePartnerAdapter } from '../../library/partners.ts';
import { silentLog } from '../../platform/log.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { register } from '../cli.ts';
import { loadAdapters, openPartners } from '../partners.ts';
import { partnerOf } from './adapter.ts';
import { builtInNotices } from './coverage.ts';

const asked = { company: '12ABC34501DE35', power: 'sign' };
const cpf = '52998224725';
const call = { requestId: 'req-1' };
const none = { representatives: [], groups: [], rules: [] };

const partnersOf = (connection, ask?, metrics = new Registry()) => {
  const partners = openPartners({
    connections: { powers: connection },
    adapters: ask && { powers: definePartnerAdapter('powers', ask) },
    timeoutMs: 60_000,
    resilience: { retryDelayMs: 1 },
    metrics,
    log: silentLog(),
  });
  onTestFinished(partners.close);
  return partners;
};

describe('an adapter', () => {
  it('each HTTP request of an adapter is retried separately, and the recorded responses can be replayed without the adapter', async () => {
    await using gateway = await startGateway((_, response) =>
      response
        .writeHead(gateway.seen.length === 2 ? 503 : 200, { 'content-type': 'application/json' })
        .end('"Aurora"'),
    );
    const answer = await partnersOf({ url: gateway.url }, async (_, http) => {
      await http.get('/a', { query: { q: 'x y', skipped: null } });
      return { ...none, name: (await http.post('/b', {})).json };
    }).powers(asked, call);
    expect(gateway.seen.map(({ path }) => path)).toEqual(['/a?q=x+y', '/b', '/b']);
    expect(JSON.parse(answer.raw).responses).toMatchObject([{ path: '/a?q=x+y' }, { body: '"Aurora"' }]);
    expect(await partnersOf({ url: gateway.url }).powers(asked, { ...call, recorded: answer })).toEqual(
      answer,
    );
    expect(gateway.seen).toHaveLength(3);
  });

  it.each([
    ['swallows a failure', (_, http) => http.get('/api').catch(() => null), 'status 401'],
    ['allows 401', (_, http) => http.get('/api', { allow: [401] }).then(() => null), 'status 401'],
    ['returns nothing', async () => {}, 'returned nothing'],
    [
      'pages for ever',
      async (_, http) => {
        for (;;) await http.get('/page');
      },
      'exceeds 200 requests',
    ],
    [
      'misspells a field',
      async () => ({
        ...none,
        rules: [{ id: 'r', version: 1, power: '*', coverage: 'complete', efect: 'forbid' }],
      }),
      '/rules/0/efect',
    ],
    [
      'formats a CPF',
      async () => ({ ...none, representatives: [{ document: '529.982.247-25', name: 'A' }] }),
      '/representatives/0/document',
    ],
    [
      'names a stranger',
      async () => ({ ...none, groups: [{ id: 'g', members: [{ person: cpf }] }] }),
      '/groups/0/members/0/person',
    ],
    ['returns a zero byte', async () => ({ ...none, name: 'a\0' }), 'U+0000'],
  ])(
    'reports the partner as unavailable, with the cause and no CPF, if its adapter misbehaves: the adapter %s',
    async (_, ask, reason) => {
      await using gateway = await startGateway();
      const failure = await partnersOf({ url: gateway.url }, ask)
        .powers(asked, call)
        .catch((error) => error);
      expect(failure).toMatchObject({ name: 'PartnerUnavailable', message: expect.stringContaining(reason) });
      expect(failure.message).not.toContain('529');
    },
  );

  it('an adapter can follow only links below the base URL of its connection', async () => {
    await using gateway = await startGateway();
    const following = (link: string) =>
      partnersOf({ url: `${gateway.url}/v1` }, (_, http) => http.get(link).then(() => null)).powers(
        asked,
        call,
      );
    await following(`${gateway.url}/v1/page?n=2`);
    for (const link of [`${gateway.url}/other`, '/../other'])
      await expect(following(link)).rejects.toThrow('a URL outside');
    expect(gateway.seen).toHaveLength(1);
  });
});

it('takes null from a powers adapter for no representatives, and not for an unknown company', async () => {
  await using gateway = await startGateway();
  const { value } = await partnersOf({ url: gateway.url }, async () => null).powers(asked, call);

  expect(value.representatives).toEqual([]);
  expect(value).not.toHaveProperty('isUnknown');
});

it('counts in a metric the consecutive requests that a partner rejects', async () => {
  await using gateway = await startGateway();
  const metrics = new Registry();
  const partners = partnersOf(
    { url: `${gateway.url}/api`, auth: { type: 'bearer', token: 'expired' } },
    undefined,
    metrics,
  );
  for (let count = 0; count < 3; count++)
    await expect(partners.powers(asked, call)).rejects.toMatchObject({
      reason: 'rejected',
      rejectedOperation: 'powers',
    });
  expect(await metrics.metrics()).toContain('lastro_partner_consecutive_rejections{partner="powers"} 3');
});

describe('the conformance suite', () => {
  const checks = async (operation, input, ask, response) =>
    (await checkPartnerAdapter(definePartnerAdapter(operation, ask), input, [response])).map(
      ({ check }) => check,
    );

  it('the conformance suite flags an adapter that treats any 404 as "not found"', async () => {
    const ask = async (_, http) =>
      (await http.get('/a', { allow: [404] })).status === 404 ? null : Promise.reject(new Error('x'));
    expect(await checks('powers', asked, ask, { status: 404, body: '{"errors":[{"code":"X"}]}' })).toEqual([
      'wrong-address',
    ]);
  });

  it('the conformance suite flags an adapter that treats a missing list as empty and puts a CPF in its URL', async () => {
    const ask = async (_, http) => (await http.get(`/people/${cpf}`)).json.people ?? [];
    const body = JSON.stringify({
      people: [{ document: cpf, name: 'A', email: null, phone: null, alive: null }],
    });
    expect(await checks('people', { documents: [cpf] }, ask, { status: 200, body })).toEqual([
      'empty-body',
      'personal-data',
    ]);
  });

  it('the conformance suite flags a notification adapter that omits the idempotency key and returns a random result', async () => {
    const ask = (_, http) => http.post('/send', {}).then(() => ({ id: crypto.randomUUID(), channel: null }));
    expect(await checks('notify', { idempotencyKey: 'key-1' }, ask, { status: 200, body: '{}' })).toEqual([
      'deterministic',
      'idempotency',
    ]);
  });
});

it('every generated adapter template loads and passes the conformance suite, and a broken or duplicate adapter file prevents startup', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-adapters-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const create = (operation: string) =>
    runCommand(register, ['partner', 'new', operation, '--folder', folder], { pool: undefined });
  for (const operation of Object.keys(partnerOf)) await create(operation);
  expect(await readFile(join(folder, 'powers.ts'), 'utf8')).toContain("signers: 'representante'");
  await expect(create('powers')).rejects.toThrow('already exists');
  const person = {
    document: cpf,
    cpf,
    name: 'A',
    email: null,
    phone: null,
    born: '1990-12-31',
    capacity: 'full',
    marriage: { spouse: null, regime: 'comunhao_parcial' },
    active: true,
    accountAccess: true,
  };
  const body = {
    ...{
      id: 'n1',
      name: 'Área',
      active: true,
      required: 1,
      signers: [person],
      people: [person],
      operators: [person],
    },
    companies: [{ document: asked.company, name: 'Aurora' }],
    messages: [{ id: 'message-1', arrived: true, at: '2026-01-01T00:00:00Z' }],
  };
  const adapters = Object.values(await loadAdapters(folder));
  expect(adapters).toHaveLength(9);
  for (const adapter of adapters) {
    const powers = adapter.operation === 'domains' ? [{ key: 'sign', name: 'Assinar' }] : ['sign'];
    const responses = [{ status: 200, body: JSON.stringify({ ...body, powers }) }];
    expect(await checkPartnerAdapter(adapter, adapter.examples[0].input, responses)).toEqual([]);
  }
  await writeFile(join(folder, 'z.ts'), "export { default } from './powers.ts';");
  await expect(loadAdapters(folder)).rejects.toThrow('powers already has an adapter');
  await writeFile(join(folder, 'a.ts'), 'export default 1;');
  await expect(loadAdapters(folder)).rejects.toThrow('a.ts: expected the default export');
});

it("names a partner's operations that are left on the built-in protocol", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-adapters-'));
  onTestFinished(() => rm(folder, { recursive: true }));

  const { stdout } = await runCommand(register, ['partner', 'new', 'people', '--folder', folder], {
    pool: undefined,
  });

  expect(stdout).toContain('lastro partner new civilRecords');
  expect(noticeTexts(builtInNotices(await loadAdapters(folder)))).toContainEqual(
    expect.stringContaining('civilRecords has no adapter'),
  );

  const second = await runCommand(register, ['partner', 'new', 'civilRecords', '--folder', folder], {
    pool: undefined,
  });
  expect(second.stdout).not.toContain('lastro partner new');
});
