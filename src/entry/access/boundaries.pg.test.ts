// @module-tag slow
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { pdfOf } from '../../../test/services/builders/mandates.ts';
import { eventsOf, smallReports } from '../../../test/services/builders/reports.ts';
import { type StandInIssuer, startIssuer } from '../../../test/services/servers/issuer.ts';
import type { AuditPage } from '../../orders/view/audit-search.ts';
import { withdrawRight } from '../../platform/http/withdrawals.ts';

let issuer: StandInIssuer;
let desk: Desk;
beforeAll(async () => {
  issuer = await startIssuer();
  desk = await openDesk({
    env: { OIDC_ISSUER: issuer.url, OIDC_FILTERS_SCOPES: 'true' },
    maker: smallReports(),
  });
});
afterAll(async () => {
  await desk.close();
  await issuer.close();
});

const cnpj = orderOf('alone').requester.document;

const token = (sub: string, scope: string, areas: string[], more: object = {}): Promise<string> =>
  issuer.token({ aud: desk.parts.config.OIDC_AUDIENCE, client_id: 'app', sub, scope, areas, ...more });

const statusOf = async (path: string, as: string | null, method = 'GET'): Promise<number> =>
  (await desk.call(method, path, { as })).status;

const withdraw = async (subject: string, scope?: string): Promise<void> => {
  const right = scope === undefined ? null : ({ type: 'scope', value: scope } as const);
  await withdrawRight(desk.parts, 'test', { clientId: '*', subject, right, reason: 'Desligada' });
};

it('a data-access request that ends in the past is told to give a future time', async () => {
  const { body } = await desk.call('POST', '/v1/data-access', {
    as: await token('c', 'lake:read', ['CRD01']),
    body: { table: 'gold.envelopes', purpose: 'fraude', reason: 'Caso 4711', until: '2020-01-01T00:00:00Z' },
  });

  expect(body).toMatchObject({
    violations: [{ pointer: '/until', message: expect.stringContaining('future') }],
  });
});

describe('tokens limited to a bank department (area) or a customer', () => {
  it("denies the administrator of one bank area access to /v1/feedback and to other areas' data-access requests", async () => {
    const [own, all] = [await token('a', 'admin', ['CRD02']), await token('b', 'admin', ['*'])];
    const until = new Date(Date.now() + 86_400_000).toISOString();
    const { body } = await desk.call<{ id: string }>('POST', '/v1/data-access', {
      as: await token('c', 'lake:read', ['CRD01']),
      body: { table: 'gold.envelopes', purpose: 'fraude', reason: 'Caso 4711', until },
    });
    expect((await desk.call('GET', '/v1/data-access', { as: own })).body).toEqual({ items: [] });
    expect(await statusOf(`/v1/data-access/${body.id}/refuse`, own, 'POST')).toBe(403);
    expect(await statusOf(`/v1/data-access/${body.id}/refuse`, all, 'POST')).toBe(200);
    expect([await statusOf('/v1/feedback', own), await statusOf('/v1/feedback', all)]).toEqual([403, 200]);
  });

  it('rejects a token limited to one customer on routes that show all customers', async () => {
    const scopes = 'orders:read orders:write lake:read reports:read';
    const limited = await token('d', scopes, ['CRD01'], { clients: [cnpj] });
    for (const path of ['/v1/orders', '/v1/messages', '/v1/tables'])
      expect(await desk.call('GET', path, { as: limited })).toMatchObject({
        status: 403,
        text: expect.stringContaining('without the claim clients'),
      });
    expect(await statusOf('/v1/reports', limited)).toBe(200);
    expect(await statusOf('/v1/orders', await token('d', scopes, ['CRD01'], { clients: ['*'] }))).toBe(200);
  });
});

describe('withdrawing access', () => {
  it('withdrawing a scope stops an already open event stream as soon as new requests are refused', async () => {
    const [as, other] = [
      await token('eva', 'orders:read', ['CRD01']),
      await token('f', 'orders:write', ['CRD01']),
    ];
    const stop = new AbortController();
    const { body } = await fetch(`${desk.url}/v1/events?topics=orders`, {
      headers: { authorization: `Bearer ${as}` },
      signal: stop.signal,
    });
    let events = '';
    const write = (chunk: Uint8Array): void => {
      events += Buffer.from(chunk).toString();
    };
    const reading = body?.pipeTo(new WritableStream({ write })).catch(() => {});
    const before = await desk.place(orderOf('alone'), { as: other });
    await eventually('an event', async () => events.includes(before.orderKey) || undefined);
    await withdraw('eva', 'orders:read');
    await eventually('a refusal', async () => (await statusOf('/v1/orders', as)) === 403 || undefined);
    const after = await desk.place(orderOf('alone'), { as: other });
    await sleep(1_500);
    stop.abort();
    await reading;
    expect(events).not.toContain(after.orderKey);
  });

  it("withdrawing a person's access invalidates that person's download links, and nobody else's", async () => {
    const linkFor = async (subject: string): Promise<string> => {
      const as = await token(subject, 'reports:read reports:write', ['CRD01']);
      const asked = await desk.call<{ reportId: string }>('POST', '/v1/reports', {
        as,
        body: eventsOf(subject),
      });
      const path = `/v1/reports/${asked.body.reportId}/download`;
      return eventually(
        'a link',
        async () => (await desk.call('GET', path, { as })).headers.get('location') ?? undefined,
      );
    };
    // An earlier test withdrew another of Eva's rights, which must not block a link issued afterwards.
    const [gil, eva] = [await linkFor('gil'), await linkFor('eva')];
    expect(await statusOf(gil, null)).toBe(200);
    await withdraw('gil');
    await eventually('a refusal', async () => (await statusOf(gil, null)) === 410 || undefined);
    expect(await statusOf(eva, null)).toBe(200);
    expect(await statusOf(gil.replace(/holder=[^&]+&/, ''), null)).toBe(403);
  });
});

describe('an auditor', () => {
  it('an auditor searches and exports the audit trail with a scope that allows nothing else', async () => {
    const clerk = await token('h', 'orders:read orders:write', ['CRD01']);
    const { orderKey } = await desk.decide(orderOf('alone'), { as: clerk });
    expect(await statusOf(`/v1/orders/${orderKey}/document`, clerk)).toBe(200);
    const as = await token('auditora', 'audit:read', ['*']);
    const found = await desk.call<AuditPage>('GET', '/v1/audit?q=order.download', { as });
    expect(found.body).toMatchObject({ partial: false, items: [{ by: 'h', resource: orderKey }] });
    const exported = await fetch(`${desk.url}/v1/audit/export?from=2020-01-01T00:00:00Z`, {
      headers: { authorization: `Bearer ${as}` },
    });
    const entries = (await exported.text())
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as AuditPage['items'][0]);
    expect(entries.map(({ action }) => action)).toEqual(
      expect.arrayContaining(['audit.search', 'order.create']),
    );
    expect(entries.find(({ action }) => action === 'access.withdraw')?.detail.reason).toBe('Desligada');
    const recorded = await desk.db.query(`SELECT quem FROM trilha_auditoria WHERE acao = 'audit.export'`);
    expect(recorded.rows).toEqual([{ quem: 'auditora' }]);
    expect([await statusOf('/v1/orders', as), await statusOf('/v1/audit', clerk)]).toEqual([403, 403]);
  });

  it('an auditor limited to one bank area is told that the list of audit entries is partial', async () => {
    const as = await token('i', 'audit:read', ['CRD02']);
    expect((await desk.call('GET', '/v1/audit', { as })).body).toMatchObject({ partial: true, items: [] });
  });

  it('an auditor is not shown audit text that was altered after it was recorded', async () => {
    await desk.db.query(`UPDATE textos_auditoria SET texto = replace(texto, 'Desligada', 'Outra')`);
    const as = await token('auditora', 'audit:read', ['*']);
    const { text } = await desk.call('GET', '/v1/audit?q=access.withdraw', { as });
    expect(text).toContain('textSha256');
    expect(text).not.toContain('Outra');
  });
});

it("adds the extension of the detected file type to an uploaded document's name", async () => {
  const authorization = `Bearer ${await token('j', 'mandates:read mandates:write', ['CRD01'])}`;
  const path = `${desk.url}/v1/mandates/companies/${cnpj}/documents`;
  const uploaded = await fetch(`${path}?name=contrato.bat`, {
    method: 'POST',
    headers: { authorization, 'content-type': 'application/octet-stream' },
    body: new Uint8Array(pdfOf('contrato')),
  });
  const { name, sha256 } = (await uploaded.json()) as { name: string; sha256: string };
  const { headers } = await fetch(`${path}/${sha256}`, { headers: { authorization } });
  expect([name, headers.get('content-disposition')?.split("''")[1]]).toEqual([
    'contrato.bat.pdf',
    'contrato.bat.pdf',
  ]);
});
