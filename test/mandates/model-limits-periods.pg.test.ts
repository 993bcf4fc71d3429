// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cnpjOf } from '../../sandbox/documents.ts';
import { followChanges } from '../../src/orders/changes/follow.ts';
import { recheckOrder } from '../../src/orders/recheck/recheck.ts';
import { reportSignatures } from '../../src/orders/signing/signatures.ts';
import { withdrawOrder } from '../../src/orders/signing/withdrawal.ts';
import { getOrder } from '../../src/orders/view/find-orders.ts';
import { combinationsOf } from '../services/builders/mandates.ts';
import { type DeclaredPerson, declaredOrder, declaredPeople } from '../services/builders/signing.ts';
import { openTimedDesk, type TimedDesk } from '../services/builders/timed-desk.ts';
import {
  dailyLimit,
  dayOf,
  hasRoom,
  isExceeded,
  type Order,
  type Step,
  storyOf,
} from './model-limits-periods.ts';

let timed: TimedDesk;
let companies = 0;
beforeAll(async () => {
  timed = await openTimedDesk();
});
afterAll(() => timed.close());

/** Day 0 is the last of a year, so the first midnight ends every period but the week. */
const instant = (day: number, minute = 0): string =>
  new Date(Date.UTC(2025, 11, 31 + day, 15, minute)).toISOString();
const goTo = (at: string): void => {
  timed.state.now = new Date(at);
};

const centsPerUnit = 1_000;
const limitedTo = (units: number) => ({
  reservations: [{ kind: 'period_limit', period: 'day', maxCents: units * centsPerUnit, usedCents: 0 }],
});

/** Returns a function that places orders for a new company. */
const openCompany = (signers = 1, bia: object = {}) => {
  companies += 1;
  const requester = { type: 'company', document: cnpjOf(`73${String(companies).padStart(6, '0')}0001`) };
  return (amount: number) =>
    timed.decide(
      declaredOrder({ ana: limitedTo(dailyLimit), bia, caio: {} }, signers, {
        requester,
        amountCents: amount * centsPerUnit,
      }),
    );
};

const read = (key: string) => getOrder(timed.deps, timed.reader, key);
const asksAna = async (key: string): Promise<boolean> => combinationsOf(await read(key)).includes('ana');
const withdraw = (key: string) =>
  withdrawOrder(timed.deps, timed.reader, key, { cause: 'requested', reason: 'Desistência' });
const sign = (key: string, when: { signedAt: string } | { signedOn: string }, who: DeclaredPerson = 'ana') =>
  reportSignatures(timed.deps, timed.reader, key, {
    signatures: [{ document: declaredPeople[who], ...when }],
  });

const play = async (steps: readonly Step[]): Promise<void> => {
  const place = openCompany();
  const orders = new Map<number, Order & { key: string; askedAt: number[] }>();

  for (const [now, step] of steps.entries()) {
    const story = JSON.stringify(steps.slice(0, now + 1));
    const today = dayOf(steps, now);
    goTo(instant(today, now));

    if (step.do === 'place')
      orders.set(now, { amount: step.amount, key: await place(step.amount), askedAt: [] });
    const order = orders.get('order' in step ? step.order : now);
    if (!order) continue;

    const others = [...orders.values()].filter((one) => one !== order);
    const fits = (day: number): boolean => hasRoom(others, day, order.amount);

    if (step.do === 'withdraw') {
      await withdraw(order.key);
      orders.delete(step.order);
    }
    if (step.do === 'revalidate') {
      await recheckOrder(timed.deps, order.key, { cause: 'request', author: 'test', requestId: 'req_test' });
    }
    if (step.do === 'place' || step.do === 'revalidate') {
      expect(await asksAna(order.key), story).toBe(fits(today));
      order.decidedOn = today;
      if (fits(today)) {
        order.askedOn = today;
        order.askedAt.push(now);
      }
    }
    if (step.do === 'sign' || step.do === 'paper') {
      const signedOn = step.do === 'paper' ? step.on : dayOf(steps, step.at);
      const when =
        step.do === 'paper'
          ? { signedOn: instant(signedOn).slice(0, 10) }
          : { signedAt: instant(signedOn, step.at) };
      const { state } = await sign(order.key, when);

      const asking = order.askedAt.findLast((at) =>
        step.do === 'paper' ? dayOf(steps, at) < signedOn : at <= step.at,
      );
      const wasCovered = asking !== undefined && dayOf(steps, asking) < signedOn;
      const signed = { ...order, signedOn, wasCovered, askedOn: order.askedOn ?? today };
      const hasRoomAfter = fits(signed.askedOn) && !isExceeded([...others, signed], signedOn);
      // A blocked person also needs room in the signature's period. A paper of somebody who was asked ignores its reservations.
      const isAskedPaper = step.do === 'paper' && order.askedOn !== undefined;
      const hadRoom = isAskedPaper || fits(Math.min(signedOn, signed.askedOn));
      const isAskedOrFreed = order.askedOn !== undefined || fits(order.decidedOn);

      expect(state === 'signed', story).toBe(hasRoomAfter && hadRoom && isAskedOrFreed);
      if (state === 'signed') Object.assign(order, signed);
    }
  }

  while (await followChanges(timed.deps));
  for (const { key } of orders.values())
    expect((await read(key)).contradicted, JSON.stringify(steps)).toBe(false);
};

it("papers that are reported the next day share their own day's limit", () =>
  play([
    { do: 'place', amount: 60 },
    { do: 'place', amount: 60 },
    { do: 'withdraw', order: 0 },
    { do: 'place', amount: 90 },
    { do: 'midnight' },
    { do: 'paper', order: 3, on: 0 },
    { do: 'paper', order: 1, on: 0 },
    { do: 'place', amount: 30 },
    { do: 'paper', order: 7, on: 0 },
    { do: 'place', amount: 10 },
    { do: 'paper', order: 9, on: 0 },
    { do: 'place', amount: 70 },
  ]));

it("a paper ignores its day's reservations, and is charged to the day of its decision", () =>
  play([
    { do: 'place', amount: 80 },
    { do: 'midnight' },
    { do: 'place', amount: 80 },
    { do: 'paper', order: 2, on: 0 },
    { do: 'place', amount: 80 },
    { do: 'sign', order: 0, at: 5 },
  ]));

it('a reservation does not admit a late report if a paper has used up its day', () =>
  play([
    { do: 'place', amount: 80 },
    { do: 'midnight' },
    { do: 'place', amount: 80 },
    { do: 'paper', order: 2, on: 0 },
    { do: 'sign', order: 0, at: 0 },
  ]));

it('a new period frees a blocked person only on an order that is revalidated', () =>
  play([
    { do: 'place', amount: 80 },
    { do: 'place', amount: 80 },
    { do: 'place', amount: 80 },
    { do: 'midnight' },
    { do: 'sign', order: 1, at: 4 },
    { do: 'revalidate', order: 2 },
    { do: 'sign', order: 2, at: 6 },
  ]));

it("revalidation keeps a signature that an earlier day's reservation covered", async () => {
  const place = openCompany(2);
  goTo(instant(0));
  const first = await place(80);

  goTo(instant(1));
  await sign(first, { signedAt: instant(1) });
  goTo(instant(1, 10));
  const second = await place(80);
  await sign(second, { signedAt: instant(1, 10) });

  goTo(instant(2));
  await recheckOrder(timed.deps, first, { cause: 'request', author: 'test', requestId: 'req_test' });
  for (const key of [first, second])
    expect((await sign(key, { signedAt: instant(2) }, 'bia')).state).toBe('signed');
});

it('a late paper does not displace a signature that already counts on an open order', async () => {
  const place = openCompany(2);
  goTo(instant(0));
  const first = await place(80);
  await sign(first, { signedAt: instant(0) });

  goTo(instant(1));
  const second = await place(80);
  await sign(second, { signedOn: instant(0).slice(0, 10) });

  expect((await sign(second, { signedAt: instant(1) }, 'bia')).state).toBe('awaiting_signatures');
  expect((await sign(first, { signedAt: instant(1) }, 'bia')).state).toBe('signed');
});

it('joint signatures that are completed the next day do not exceed the limit of the first', {
  tags: ['long'],
}, async () => {
  const place = openCompany(2);
  goTo(instant(0));
  const [blocker, first, second] = [await place(90), await place(60), await place(60)];
  await withdraw(blocker);

  goTo(instant(1));
  await sign(second, { signedAt: instant(0, 20) });
  expect((await sign(second, { signedAt: instant(1) }, 'bia')).state).toBe('signed');

  goTo(instant(1, 10));
  await sign(first, { signedAt: instant(0, 10) });
  expect((await sign(first, { signedAt: instant(1, 10) }, 'bia')).state).toBe('awaiting_signatures');
});

it("a blocked person's signature of the next day uses that day, whatever the order reserved for others", {
  tags: ['long'],
}, async () => {
  const place = openCompany(1, limitedTo(2 * dailyLimit));
  goTo(instant(0));
  const [blocker, blocked] = [await place(90), await place(60)];
  await withdraw(blocker);

  goTo(instant(1));
  expect((await sign(blocked, { signedAt: instant(1) })).state).toBe('signed');
  expect(await asksAna(await place(60))).toBe(false);
});

it.each(Array.from({ length: 30 }, (_, index) => index + 1))(
  'a signature counts only if its period has room (seed %i)',
  { tags: ['long'] },
  (seed) => play(storyOf(seed)),
);
