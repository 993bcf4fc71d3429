// @module-tag slow
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type Desk, demo, isDecided, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { notified } from '../../../test/services/builders/signing.ts';
import { PartnerUnavailable } from '../../partners/partners.ts';
import { placeOrder } from './place-order.ts';

let desk: Desk;

beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

const newContract = (company = 'alone') => orderOf(company, { contractId: randomUUID() });

const post = (body: object, options = {}) => desk.call('POST', '/v1/orders', { ...options, body });

const keyOf = async (body: object, options = {}) => {
  const answer = await post(body, options);
  expect(answer.status, answer.text).toBe(201);
  return answer.body.orderKey;
};

describe('a request that is repeated without an idempotency key', () => {
  it('gets the first response, and the signer is invited once', async () => {
    const request = newContract();
    const first = await post(request);
    await notified(desk, first.body.orderKey, 'signature_requested', 1);

    const second = await post(request);

    expect([second.status, second.text]).toEqual([201, first.text]);
    expect(second.headers.get('idempotent-replayed')).toBe('true');
    const { rows } = await desk.db.query('SELECT FROM envelopes WHERE contrato_id = $1', [
      request.contractId,
    ]);
    expect(rows).toHaveLength(1);
  });

  it.each([
    ['one process', () => desk.parts.orders],
    // Orders share a transaction only if they have the same dependencies.
    ['several processes', () => ({ ...desk.parts.orders })],
  ])('places one order if its copies arrive together at %s', async (_, depsOf) => {
    const request = newContract();
    const principal = {
      clientId: 'app',
      subject: 'app',
      scopes: new Set(),
      areas: new Set(['CRD01']),
      clients: new Set(),
    };

    const placed = await Promise.all(
      Array.from({ length: 6 }, () =>
        placeOrder(depsOf(), { principal, requestId: 'req' }, request, undefined),
      ),
    );

    expect(new Set(placed.map(({ location }) => location)).size).toBe(1);
    expect(placed.filter(({ replayed }) => !replayed)).toHaveLength(1);
  });

  it('gets its order after it is signed, and while the parameters are down', async () => {
    const request = newContract();
    const { orderKey } = await desk.decide(request);
    const signatures = [
      { document: demo('alone').company.representantes[0].cpf, signedAt: new Date().toISOString() },
    ];
    const signed = await desk.call('POST', `/v1/orders/${orderKey}/signatures`, { body: { signatures } });
    using _ = vi
      .spyOn(desk.parts.partners, 'parameters')
      .mockRejectedValue(new PartnerUnavailable('parameters', 'timeout', 'no response'));

    expect([signed.body.state, await keyOf(request)]).toEqual(['signed', orderKey]);
    expect((await post(newContract())).status).toBe(503);
  });

  it('places a new order once the first is refused or withdrawn', async () => {
    const [refused, withdrawn] = [newContract('half'), newContract()];
    const first = [(await desk.decide(refused)).orderKey, (await desk.decide(withdrawn)).orderKey];
    await desk.call('POST', `/v1/orders/${first[1]}/withdraw`, { body: { reason: 'Desistência' } });

    expect(new Set([...first, await keyOf(refused), await keyOf(withdrawn)]).size).toBe(4);
  });
});

it.each([
  ['another amount', { amountCents: 1_000_000 }, {}],
  ['other metadata', { metadata: { lot: '2' } }, {}],
  ['another area', { areaId: 'CRD02' }, {}],
  ['a key of its own', {}, { 'idempotency-key': randomUUID() }],
])('a request for the same contract with %s places another order', async (_, change, headers) => {
  const as = await desk.token('*', 'orders:write');
  const request = { ...newContract(), amountCents: 2_000_000 };

  const first = await keyOf(request, { as });

  expect(await keyOf({ ...request, ...change }, { as, headers })).not.toBe(first);
});

it("does not give an order to a caller who lacks the order's area", async () => {
  const request = newContract();
  await keyOf(request);

  expect((await post(request, { as: await desk.token('CRD02', 'orders:write') })).status).toBe(403);
});

it('places a request without a contract id as often as it is sent', async () => {
  expect(await keyOf(orderOf('alone'))).not.toBe(await keyOf(orderOf('alone')));
});

it('reads empty lists as absent', async () => {
  const request = newContract();
  const lists = {
    guarantors: [],
    guarantorDetails: [],
    furtherActs: [],
    signers: [],
    representatives: [],
    signing: [],
  };

  const orderKey = await keyOf({ ...request, ...lists });

  expect((await desk.until(orderKey, isDecided)).verdict).toBe('quorum');
});
