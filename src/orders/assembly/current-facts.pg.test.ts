// @module-tag slow
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { areas } from '../../../sandbox/areas.ts';
import { type Desk, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { notified } from '../../../test/services/builders/signing.ts';
import { startBankServices } from '../../../test/services/servers/bank-services.ts';
import { areaSchema } from '../../partners/parameters.ts';
import { openDecisions } from '../../quorum/quorum.ts';
import { assemble } from './assembly.ts';

const [ana, bia] = ['90000000094', '90000000175'];
const alternatives = [{ id: 'both', requires: [{ group: 'A', min: 2 }] }];
const powers = {
  representatives: [{ document: ana }, { document: bia }],
  groups: [{ id: 'A', members: [{ person: ana }, { person: bia }] }],
  rules: [{ id: 'r', version: 1, power: 'sign_credit_contract', coverage: 'complete', alternatives }],
};
const withBiaSuspended = {
  ...powers,
  representatives: [{ document: ana }, { document: bia, reservations: [{ kind: 'suspended' }] }],
};
const operators = [ana, bia].map((document) => ({ document, active: true, accountAccess: true }));
const people = [ana, bia].map((document) => ({
  document,
  name: 'Nome',
  email: `${document}@example.com`,
  phone: null,
  alive: true,
}));
const lowLimit = { amount: { required: true, minCents: null, maxCents: 20_000_000 } };

const decisions = openDecisions();
let bank: Awaited<ReturnType<typeof startBankServices>>;
let desk: Desk;
let as: string;
let areaCount = 0;

beforeAll(async () => {
  bank = await startBankServices(['companies', 'civilRecords'], { servesParameters: true });
  desk = await openDesk({ env: bank.env, worker: false, resilience: { breakAfter: 1_000 } });
  as = await desk.token('*', 'orders:read orders:write');
});
afterAll(() => Promise.all([decisions.close(), desk.close(), bank[Symbol.asyncDispose]()]));

/** Serves a new area, so that nothing of it is cached, and returns a function that places its orders. */
const openArea = (settings = {}) => {
  const areaId = `A${++areaCount}`;
  const parameters = { ...areaSchema.parse(areas[0]), areaId, ...settings };
  Object.assign(bank.answers, { parameters, powers, people, registry: operators });

  return async () =>
    (await desk.place(orderOf('joint', { areaId, amountCents: 90_000_000 }), { as })).orderKey;
};

const changeArea = (change: object) => Object.assign(bank.answers.parameters, change);

const attempt = async (orderKey: string, { secondsLater = 0 } = {}) => {
  const clock = () => new Date(desk.parts.clock().getTime() + secondsLater * 1_000);
  const deps = { ...desk.parts, idOf: desk.parts.orders.idOf, decisions, clock };

  await assemble(deps, { orderKey, requestId: 'req' }, new AbortController());
  return desk.order(orderKey, { as });
};

/** Makes an attempt while `registry` is down. */
const waitForRegistry = async (orderKey: string) => {
  bank.answers.registry = 503;
  expect((await attempt(orderKey)).waiting).toMatchObject({ partner: 'registry' });
  bank.answers.registry = operators;
};

const invitationsOf = (orderKey: string) =>
  desk.sandbox
    .notifications()
    .filter(({ body }) => body.ordem_id === orderKey && body.modelo !== 'order_refused');

describe('with the default evidenceMaxAgeSeconds', () => {
  it('refuses an order whose signer was suspended while it waited for another partner', async () => {
    const orderKey = await openArea()();
    await waitForRegistry(orderKey);
    bank.answers.powers = withBiaSuspended;

    expect(await attempt(orderKey)).toMatchObject({ state: 'refused', failureReason: 'no_grouping' });
    expect(invitationsOf(orderKey)).toEqual([]);
  });

  it('refuses an order that was accepted on a cached limit, and says why', async () => {
    const place = openArea();
    expect((await attempt(await place())).verdict).toBe('quorum');
    changeArea(lowLimit);

    const order = await attempt(await place());

    expect(order).toMatchObject({
      state: 'refused',
      verdict: 'no_quorum',
      failureReason: 'outside_area_limits',
      certificate: null,
      presentation: { headline: 'A ordem está fora dos limites atuais da área', signable: false },
    });
    expect(order.evidence).toContainEqual(expect.objectContaining({ partner: 'parameters' }));
    expect(invitationsOf(order.orderKey)).toEqual([]);
    expect(JSON.stringify(await notified(desk, order.orderKey, 'order_refused', 1))).toContain(
      'fora dos limites atuais da área',
    );
  });

  it.each([
    ['closed', { active: false }, { failureReason: 'area_closed' }],
    ['unchanged', {}, { verdict: 'quorum' }],
  ])('waits while the parameters are down, and then decides by the %s area', async (_, change, outcome) => {
    const place = openArea();
    await place();
    const parameters = changeArea(change);
    bank.answers.parameters = 503;
    const orderKey = await place();

    expect(await attempt(orderKey)).toMatchObject({
      state: 'deciding',
      waiting: { reason: 'waiting_partner', partner: 'parameters' },
    });
    expect(invitationsOf(orderKey)).toEqual([]);

    bank.answers.parameters = parameters;
    expect(await attempt(orderKey)).toMatchObject(outcome);
  });

  it('refuses an order without a quorum while the parameters are down', async () => {
    const orderKey = await openArea()();
    Object.assign(bank.answers, { parameters: 503, powers: withBiaSuspended });

    expect((await attempt(orderKey)).state).toBe('refused');
  });

  it.each([
    ['closes', { active: false }, 'area_closed'],
    ['lowers its limit', lowLimit, 'outside_area_limits'],
    ['gives up the platform', { platforms: [] }, 'outside_area_limits'],
    ['gives up the power', { powers: [] }, 'outside_area_limits'],
    ['begins to require a guarantor', { guarantors: { min: 1, max: 2 } }, 'outside_area_limits'],
    ['only changes its name and callbacks', { name: 'Outra', callbackAllowed: false }, null],
  ])('decides a waiting order by the present parameters if its area %s', async (_, change, failureReason) => {
    const orderKey = await openArea()();
    await waitForRegistry(orderKey);
    changeArea(change);

    expect(await attempt(orderKey)).toMatchObject({ failureReason, waiting: null });
    expect(invitationsOf(orderKey)).toHaveLength(failureReason ? 0 : 2);
  });

  it('reads the area once for attempts that begin together, and again for a later one', async () => {
    const place = openArea();
    const [first, second, later] = [await place(), await place(), await place()];
    using parameters = vi.spyOn(desk.parts.partners, 'parameters');

    await Promise.all([attempt(first), attempt(second)]);
    expect(parameters).toHaveBeenCalledTimes(1);

    await attempt(later);
    expect(parameters).toHaveBeenCalledTimes(2);
  });
});

describe('with an evidenceMaxAgeSeconds of 30', () => {
  it.each([
    ['powers', 20, 'awaiting_signatures'],
    ['powers', 40, 'refused'],
    ['parameters', 20, 'awaiting_signatures'],
    ['parameters', 40, 'refused'],
  ])('an order whose %s change is, %i seconds later, %s', async (changed, secondsLater, state) => {
    const orderKey = await openArea({ evidenceMaxAgeSeconds: 30 })();
    await waitForRegistry(orderKey);
    if (changed === 'powers') bank.answers.powers = withBiaSuspended;
    else changeArea({ active: false });

    expect((await attempt(orderKey, { secondsLater })).state).toBe(state);
  });
});
