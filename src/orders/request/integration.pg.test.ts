// @module-tag slow
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { eventually, orderOf } from '../../../test/services/builders/desk.ts';
import { type MandatesDesk, openMandatesDesk } from '../../../test/services/builders/mandates.ts';
import { readOutput } from '../../partners/adapters/outputs.ts';

let desk: MandatesDesk;
beforeAll(async () => {
  desk = await openMandatesDesk({ PARTNERS_URL: undefined, MANDATES_FIRST: 'true' });
});
afterAll(() => desk.close());

const place = (query: string, body: object, headers = {}) =>
  desk.call('POST', `/v1/orders${query}`, { body, headers });

describe('waiting for the decision', () => {
  it('returns the decided order, also to a retry', async () => {
    const key = { 'idempotency-key': 'wait-1' };
    const first = await place('?wait=30', orderOf('alone'), key);
    const retry = await place('?wait=30', orderOf('alone'), key);

    expect([first.status, first.body.verdict, first.body.presentation.signable]).toEqual([
      201,
      'quorum',
      true,
    ]);
    expect(first.headers.get('location')).toBe(`/v1/orders/${first.body.orderKey}`);
    expect([retry.status, retry.body.orderKey]).toEqual([201, first.body.orderKey]);
  });

  it('does not count the wait as latency', async () => {
    const recorded = async (): Promise<number> => {
      const metrics = await (await fetch(`${desk.url}/metrics`)).text();
      return Number(/duration_seconds_sum\{.*"\/v1\/orders",status="201".*\} (.+)/.exec(metrics)?.[1] ?? 0);
    };
    const before = await recorded();

    const start = performance.now();
    await place('?wait=0.5', orderOf('contradictory_answer'));
    const added = (await recorded()) - before;

    expect(added).toBeGreaterThan(0);
    expect(added).toBeLessThan((performance.now() - start) / 1_000 - 0.49);
  });

  it('returns the draft if the time runs out', async () => {
    const late = await place('?wait=0.1', orderOf('contradictory_answer'));

    expect([late.status, late.body.status]).toEqual([201, 'draft']);
  });

  it.each(['soon', '-1'])('refuses `wait=%s`', async (wait) => {
    const response = await place(`?wait=${wait}`, orderOf('alone'));

    expect(response.status).toBe(422);
    expect(response.text).toContain('wait');
  });
});

it.each([
  ['2026-12-01', '`to` is before `from`'],
  ['2026-12-30', 'where the day `to` begins'],
])('says why a list from 2026-12-30 to %s is empty', async (to, why) => {
  expect((await desk.call('GET', `/v1/orders?from=2026-12-30&to=${to}`)).text).toContain(why);
});

it('reads null as an absent field, and an empty JSON body as no body', async () => {
  const fields =
    'contractId contract openAmount requestedBy guarantors representatives signing signers callbackUrl signingUrl metadata';
  const order = await desk.decide(
    orderOf('alone', Object.fromEntries(fields.split(' ').map((name) => [name, null]))),
  );
  expect(order).toMatchObject({ verdict: 'quorum', contractId: null, guarantors: [], metadata: {} });

  const path = `/v1/orders/${order.orderKey}`;
  expect((await desk.call('POST', `${path}/revalidate`, { body: '' })).status).toBe(200);
  expect((await desk.call('POST', `${path}/withdraw`, { body: '' })).status).toBe(400);

  const document = order.parties[0]?.people.find(({ signer }) => signer)?.document;
  const signatures = [{ document, signedAt: new Date().toISOString(), reference: null, paper: null }];
  expect((await desk.call('POST', `${path}/signatures`, { body: { signatures } })).body.signingState).toBe(
    'signed',
  );
});

it('the sandbox has an area whose orders expire in seconds', async () => {
  const as = await desk.token('TST02', 'orders:read orders:write');
  const { signing, decidedAt } = await desk.decide(orderOf('alone', { areaId: 'TST02' }), { as });

  expect(Date.parse(signing?.deadline ?? '') - Date.parse(decidedAt ?? '')).toBe(5_000);
});

describe('the request to sign', () => {
  const textOf = ({ orderKey }: { orderKey: string }) =>
    eventually('a request to sign', async () => {
      const sent = desk.sandbox
        .notifications()
        .find(({ idempotencyKey }) => idempotencyKey.startsWith(orderKey));
      return (sent?.body as { mensagem: { texto: string } } | undefined)?.mensagem.texto;
    });

  it("names the platform, the method and the order's link", async () => {
    const order = await desk.decide(
      orderOf('alone', { signingUrl: 'https://assinar.banco.example/{orderKey}' }),
    );

    expect((await textOf(order)).split('\n').slice(-3)).toEqual([
      'Onde assinar: Bankline Empresas',
      'Como assinar: Assinatura digital (ICP-Brasil)',
      `Confira o documento e assine em https://assinar.banco.example/${order.orderKey}`,
    ]);
  });

  it("has the area's link if the order gives none", async () => {
    const area = {
      id: 'JUR01',
      name: 'Jurídico',
      product: 'credit',
      signingUrl: 'https://sign.example/?c={contractId}',
    };
    await desk.apply({ areas: [area] });

    const order = await desk.orderFor(orderOf('alone').requester.document, { contractId: 'CCB 1/2' });

    expect(order.verdict).toBe('quorum');
    expect(order.signingUrl).toBe('https://sign.example/?c=CCB%201%2F2');
    expect(await textOf(order)).toContain('assine em https://sign.example/?c=CCB%201%2F2');
    await expect(desk.orderFor(orderOf('alone').requester.document)).rejects.toThrow(
      'the signing URL contains {contractId}',
    );
  });

  it.each([
    'https://other.example/',
    'https://assinar.banco.example.other.example/',
    'https://assinar.banco.example@other.example/',
    'https://assinar.banco.example/ https://other.example',
    'https://assinar.banco.example/{order}',
    'http://assinar.banco.example/',
  ])('cannot link to %s', async (signingUrl) => {
    const { body } = await place('', orderOf('alone', { signingUrl }));

    expect(body).toMatchObject({ status: 422, violations: [{ pointer: '/signingUrl' }] });
  });
});

it("gives the signers' contacts to their own scope and area while the order is open, and audits the read", async () => {
  const { orderKey, parties } = await desk.decide(orderOf('alone'));
  const read = async (area: string, scope: string) =>
    (await desk.call('GET', `/v1/orders/${orderKey}/contacts`, { as: await desk.token(area, scope) })).body;

  const signers = parties[0]?.people.filter(({ signer }) => signer) ?? [];
  expect(signers).not.toEqual([]);
  expect(await read('CRD01', 'orders:contacts')).toMatchObject({
    items: signers.map(({ id, name }) => ({ id, name, email: expect.stringMatching(/^[^*]+@/) })),
  });
  expect(await read('CRD01', 'orders:read orders:write')).toMatchObject({ status: 403 });
  expect(await read('CRD02', 'orders:contacts')).toMatchObject({ status: 404 });

  await desk.call('POST', `/v1/orders/${orderKey}/not-signed`);
  expect(await read('CRD01', 'orders:contacts')).toMatchObject({ status: 409, reason: 'withdrawn' });

  const { rows } = await desk.db.query(
    `SELECT recurso, area_id FROM trilha_auditoria WHERE acao = 'order.contacts'`,
  );
  expect(rows).toEqual([{ recurso: orderKey, area_id: 'CRD01' }]);
});

it.each([undefined, null, '-'])(
  'takes names from the people partner if the powers partner gives %s',
  async (name) => {
    const named = await desk.decide(orderOf('alone'));
    const { partners } = desk.parts;
    const { powers } = partners;
    const adapter = vi.spyOn(partners, 'powers').mockImplementation(async (input, call) => {
      const response = await powers(input, call);
      const { representatives, groups, rules } = response.value;
      const output = {
        groups,
        rules,
        representatives: representatives.map((person) => ({ ...person, name })),
      };
      return { ...response, value: readOutput.powers(output, input) };
    });
    onTestFinished(() => adapter.mockRestore());

    const unnamed = await desk.decide(orderOf('alone'));

    expect(adapter).toHaveBeenCalled();
    expect(unnamed.parties[0]?.presentation.headline).toBe(named.parties[0]?.presentation.headline);
  },
);
