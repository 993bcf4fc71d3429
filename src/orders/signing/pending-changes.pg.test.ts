// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  openChangingDesk,
  reasonsOf,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { OrderView } from '../view/view.ts';

const [A, B, C] = [
  representative('A', 'diretor'),
  representative('B', 'diretor'),
  representative('C', 'diretor'),
];
const directors = (count: number, power = 'sign_credit_contract') => ({
  power,
  signers: [{ diretor: count }],
});
const revocation = { people: [{ ...A, revokedAt: new Date(Date.now() - 86_400_000).toISOString() }, B, C] };
const changes = '/v1/mandates/changes';

let desk: ChangingDesk;
let clerk: string;
let approver: string;
beforeAll(async () => {
  desk = await openChangingDesk();
  clerk = await desk.own('orders:read mandates:read mandates:write');
  approver = await desk.token('*', 'mandates:read mandates:approve');
});
afterAll(() => desk.close());

const open = async (awaitPendingChanges?: true) => {
  await desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: false, awaitPendingChanges }] });
  const company = await desk.company([A, B, C], [directors(2), directors(1, 'open_account')]);
  return { company, order: await desk.orderFor(company.cnpj) };
};

const propose = async (records: object) => {
  const { status, body } = await desk.call<{ id: string }>('POST', changes, {
    as: clerk,
    body: { records, reason: 'Ata de ontem.' },
  });
  expect(status, JSON.stringify(body)).toBe(201);
  return `${changes}/${body.id}`;
};
const withdraw = (change: string) =>
  desk.call('POST', `${change}/reject`, { as: clerk, body: { reason: 'Foi engano.' } });

type Pending = { items: { people: { name: string }[]; change: object | null }[] };
const pending = ({ orderKey }: OrderView, as = clerk) =>
  desk.call<Pending>('GET', `/v1/orders/${orderKey}/pending-changes`, { as });
const threatened = async (order: OrderView): Promise<string> =>
  (await pending(order)).body.items
    .flatMap(({ people }) => people.map(({ name }) => name))
    .sort()
    .join('');

it.each([
  ['a revocation', revocation, 'A'],
  ['a removal', { people: [B, C] }, 'A'],
  ['the loss of both co-signers', { people: [C] }, 'AB'],
  ['a stricter rule', { rules: [directors(3)] }, 'ABC'],
  ['a looser rule', { rules: [directors(1)] }, ''],
  ['the loss of another act', { rules: [directors(2)] }, ''],
  ['a new e-mail address', { people: [{ ...A, email: 'nova@empresa.example' }, B, C] }, ''],
  [
    'a term that ends next month',
    { people: [{ ...A, until: dayInBrazil(new Date(Date.now() + 30 * 86_400_000)) }, B, C] },
    '',
  ],
])('an open order names who would lose a power by %s', async (_, edit, expected) => {
  const { company, order } = await open();
  await propose({ companies: [{ ...company, ...edit }] });

  expect(await threatened(order)).toBe(expected);
});

it('names a signer whose death awaits approval, until the proposal ends', async () => {
  const { order } = await open();
  const change = await propose({ people: [{ cpf: A.cpf, name: 'A', deceased: true }] });
  const meanwhile = await threatened(order);
  await withdraw(change);

  expect([meanwhile, await threatened(order)]).toEqual(['A', '']);
});

it('shows the change only to readers of mandates', async () => {
  const { company, order } = await open();
  await propose({ companies: [{ ...company, ...revocation }] });

  expect((await pending(order)).body.items).toMatchObject([{ change: { reason: 'Ata de ontem.' } }]);
  expect((await pending(order, await desk.own())).body.items).toMatchObject([{ change: null }]);
  expect((await pending(order, await desk.token('CRD01', 'orders:read mandates:read'))).status).toBe(404);
});

const inDays = (days: number): string => dayInBrazil(new Date(Date.now() + days * 86_400_000));

it.each([
  ['a revocation of yesterday', revocation, ['unconfirmed', null]],
  ['a term that ended yesterday', { people: [{ ...A, until: inDays(-1) }, B, C] }, ['unconfirmed', null]],
  ['a term that ends today', { people: [{ ...A, until: inDays(0) }, B, C] }, [null, null]],
  [
    'the revocation of somebody else',
    { people: [A, B, { ...C, revokedAt: revocation.people[0].revokedAt }] },
    [null, null],
  ],
  [
    'a suspension, which starts with its approval',
    { people: [{ ...A, suspended: true }, B, C] },
    [null, null],
  ],
])(
  'by default, a signature awaits only a change that would take effect before it: %s',
  async (_, edit, expected) => {
    const { company, order } = await open();
    await propose({ companies: [{ ...company, ...edit }] });

    await desk.sign(order, 'A');
    expect(reasonsOf(await desk.sign(order, 'B'))).toEqual(expected);
  },
);

it('by default, a signature does not await a revocation that is dated after it', async () => {
  const { company, order } = await open();
  await desk.sign(order, 'A');
  const revokedAt = (await desk.instant()).toISOString();
  await propose({ companies: [{ ...company, people: [{ ...A, revokedAt }, B, C] }] });

  expect((await desk.sign(order, 'B')).state).toBe('signed');
});

it('by default, a signature awaits a death that is dated before it, and counts once the proposal is withdrawn', async () => {
  const { order } = await open();
  const change = await propose({ people: [{ cpf: A.cpf, name: 'A', diedOn: inDays(-2) }] });

  await desk.sign(order, 'A');
  expect(reasonsOf(await desk.sign(order, 'B'))).toEqual(['unconfirmed', null]);

  await withdraw(change);
  expect((await confirmed(order)).state).toBe('signed');
});

it('with `awaitPendingChanges`, a signature also awaits a change that would start after it', async () => {
  const { company, order } = await open(true);
  await propose({ companies: [{ ...company, people: [{ ...A, suspended: true }, B, C] }] });

  expect(reasonsOf(await desk.sign(order, 'A'))).toEqual(['unconfirmed']);
});

/** A signs, her revocation is proposed, and B signs. */
const signDuringProposal = async () => {
  const { company, order } = await open();
  await desk.sign(order, 'A');
  const change = await propose({ companies: [{ ...company, ...revocation }] });

  const waiting = await desk.sign(order, 'B');
  expect(reasonsOf(waiting)).toEqual(['unconfirmed', null]);
  expect(waiting).toMatchObject({ state: 'awaiting_signatures', progress: { missingText: 'C' } });
  return { order, change };
};

const confirmed = ({ orderKey }: OrderView) =>
  desk.until(orderKey, (order) => !reasonsOf(order)?.includes('unconfirmed'), { as: clerk });

it('an awaited signature completes the order when the proposal is withdrawn', async () => {
  const { order, change } = await signDuringProposal();
  await withdraw(change);

  expect((await confirmed(order)).state).toBe('signed');
});

it('others complete the order meanwhile, and the approval rejects the awaited signature', async () => {
  const { order, change } = await signDuringProposal();
  const signed = await desk.sign(order, 'C');
  expect([signed.state, reasonsOf(signed)]).toEqual(['signed', ['unconfirmed', null, null]]);

  const { digest } = (await desk.call<{ digest: string }>('GET', change, { as: approver })).body;
  expect((await desk.call('POST', `${change}/approve`, { as: approver, body: { digest } })).status).toBe(200);

  const after = await confirmed(order);
  expect([reasonsOf(after), after.signing?.contradictedAt]).toEqual([['no_power', null, null], null]);
});
