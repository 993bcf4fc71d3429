// @module-tag slow
import { expect, test } from 'vitest';
import { impactOf } from '../../../src/mandates/analysis/impact.ts';
import { openBudget } from '../../../src/mandates/model/acts.ts';
import { checkEntry } from '../../../src/mandates/model/check.ts';
import { fewerSigners } from '../../../src/mandates/model/departure-warnings.ts';
import { mandateAsWritten } from '../../../src/mandates/model/powers.ts';
import { caseFor, caseOf, openIds } from '../../../src/mandates/model/quorum-case.ts';
import type { Company } from '../../../src/mandates/model/schema.ts';
import { decideUnhashed } from '../../../src/quorum/quorum.ts';
import { times } from '../../services/runner/times.ts';
import { compiled, cpfOf, nameOfDocument } from '../records.ts';
import { type Order, signs, subsetsOf } from './brute-force.ts';
import { type Group, signersFor } from './random-company.ts';
import { groupWithDepartures, lastDay, nextDay } from './random-departures.ts';

const seeds = (count: number): number[] => Array.from({ length: count }, (_, seed) => seed);
const isWithin = (set: readonly string[], other: readonly string[]): boolean =>
  set.every((name) => other.includes(name));

const ordersOn = (day: string): Order[] => [
  { power: 'sign_guarantee', reais: 100, day, facts: [] },
  { power: 'sign_credit_contract', reais: 101, day, facts: [] },
];

const byBruteForce = ({ head, holding }: Group, order: Order): string[][] => {
  const names = [...head.people, ...(holding?.people ?? [])].flatMap(({ cpf, name }) => (cpf ? name : []));
  const minimal: string[][] = [];
  for (const set of subsetsOf([...new Set(names)].sort()))
    if (!minimal.some((one) => isWithin(one, set)) && signs(head, order, set, holding)) minimal.push(set);
  return minimal.sort();
};

test('companies with holdings and departures have the signers that brute force finds', () => {
  for (const seed of seeds(times(40, 1_500))) {
    const group = groupWithDepartures(seed);
    const orders = [lastDay, nextDay].flatMap(ordersOn);

    expect(checkEntry('companies', group.head).issues, `seed ${seed}`).toEqual([]);
    expect(signersFor(group, orders), `seed ${seed}`).toEqual(
      orders.map((order) => byBruteForce(group, order)),
    );
  }
});

const monthBefore = '2026-05-01T15:00:00.000Z';

/**
 * Whether the change preview, a month before people leave the company, shows that new sets of people will be able to
 * sign from a future date.
 */
const previewsGain = ({ head, holding }: Group): boolean => {
  const people = head.people.flatMap(({ until: _, ...entry }) => (entry.from ? [] : entry));
  const idOf = openIds();
  const inputOf = (record: Company) => caseOf(compiled(record, { holding }), monthBefore, idOf);

  const { rows } = impactOf(inputOf({ ...head, people, instruments: [] }), inputOf(head), openBudget(60_000));
  return rows.some(({ from, gained }) => from && gained.length > 0);
};

test('law 12: if a date passes and a smaller set can then sign, the preview or the work list has said so', () => {
  const seen = new Set<string>();

  for (const seed of seeds(times(40, 1_500))) {
    const group = groupWithDepartures(seed);
    const [before = [], after = []] = [lastDay, nextDay].map((day) => signersFor(group, ordersOn(day)));
    const isSmaller = after.some((sets, index) =>
      sets.some((set) => before[index]?.some((old) => set.length < old.length && isWithin(set, old))),
    );
    if (!isSmaller) continue;

    // Fewer people can sign after the departures, so users must be warned in advance. If a user recorded a capital
    // reduction, the effect is deliberate, and it is enough that the change preview shows it.
    const isWarned = fewerSigners({ content: group.head, version: 1 }, new Date(monthBefore)).some(
      ({ day }) => day === nextDay,
    );
    expect(isWarned || (group.head.instruments.length > 0 && previewsGain(group)), `seed ${seed}`).toBe(true);
    seen.add(isWarned ? 'warning' : 'preview');
  }
  expect([...seen].sort()).toEqual(['preview', 'warning']);
});

test('law 12: a death takes away the sets with that person, and lets no other set sign', () => {
  for (const seed of seeds(times(15, 500))) {
    const group = groupWithDepartures(seed);
    const { head, holding } = group;
    const dead = 'ABCDH'.charAt(seed % 5);
    const mandate = mandateAsWritten(
      { content: head, version: 1, deceased: [cpfOf(dead)] },
      new Map(holding && [[holding.cnpj, { content: holding, version: 1 }]]),
    );
    const input = caseOf(mandate, `${lastDay}T15:00:00.000Z`, nameOfDocument);

    for (const order of ordersOn(lastDay)) {
      const act = { power: order.power, amountCents: Number(order.reais) * 100, channel: 'any' };
      expect(decideUnhashed(caseFor(input, act)).coalitions.minimal.toSorted(), `seed ${seed}`).toEqual(
        byBruteForce(group, order).filter((set) => !set.includes(dead)),
      );
    }
  }
});
