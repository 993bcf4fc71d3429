import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runs } from '../../../test/services/runner/times.ts';
import type { CivilRecord } from '../../partners/partners.ts';
import { decide, parseInput } from '../../quorum/quorum.ts';
import type { OrderTerms } from '../model.ts';
import type { OrderRequest } from '../request/request.ts';
import { personInput } from './person-input.ts';

const at = new Date('2026-06-15T12:00:00Z');
const inYears = (years: number): string => `${2026 + years}-01-01T03:00:00Z`;

const record = (document: string): fc.Arbitrary<CivilRecord> =>
  fc.record({
    document: fc.constant(document),
    name: fc.constant(document),
    email: fc.constant(null),
    phone: fc.constant(null),
    alive: fc.constantFrom(true, true, true, false, null),
    birthdays: fc.oneof(
      { weight: 1, arbitrary: fc.constant(null) },
      {
        weight: 5,
        arbitrary: fc
          .integer({ min: -30, max: 10 })
          .map((years) => ({ sixteenth: inYears(years), eighteenth: inYears(years + 2) })),
      },
    ),
    emancipated: fc.boolean(),
    capacity: fc.constantFrom('full', 'full', 'full', 'assisted', 'represented', null),
    assistants: fc.constantFrom(null, [], ['parent'], ['parent', 'stranger']),
    marriage: fc.constantFrom(
      null,
      { married: false } as const,
      { married: true, separate: true, spouse: 'spouse' } as const,
      { married: true, separate: false, spouse: 'spouse' } as const,
      { married: true, separate: false, spouse: null } as const,
    ),
  });

const scenario = fc.record({
  person: record('self'),
  others: fc.tuple(record('parent'), record('spouse')),
  isKnown: fc.constantFrom(true, true, true, false),
  role: fc.constantFrom('requester' as const, 'guarantor' as const),
  guarantee: fc.constantFrom('fianca' as const, 'aval' as const),
});

type Scenario = typeof scenario extends fc.Arbitrary<infer S> ? S : never;

const decided = ({ person, others, isKnown, role, guarantee }: Scenario) => {
  const known = [...(isKnown ? [person] : []), ...others];
  const { input } = personInput(
    {
      orderKey: 'ord_1',
      request: { power: 'sign', amountCents: 1, platform: 'bankline' } as OrderRequest,
      terms: { product: null, guarantee } as OrderTerms,
      party: { type: 'person', document: 'self', index: 1, role },
      at,
      settlements: [],
      uses: [],
      idOf: (document) => document,
    },
    new Map(known.map((one) => [one.document, one])),
  );
  expect(parseInput(input)).toMatchObject({ ok: true });
  return decide(input);
};

const isOver = (instant: string | undefined): boolean => instant !== undefined && new Date(instant) <= at;

describe('a person who signs for themselves', () => {
  it('gives a quorum only to a person who is known, alive, capable, and of age or assisted', () => {
    fc.assert(
      fc.property(scenario, (given) => {
        const { verdict, coalitions } = decided(given);
        if (verdict !== 'quorum') return;
        const { person, isKnown } = given;
        expect([isKnown, person.alive]).toEqual([true, true]);
        expect(['full', 'assisted']).toContain(person.capacity);
        expect(isOver(person.birthdays?.sixteenth)).toBe(true);
        const isFree = person.emancipated || isOver(person.birthdays?.eighteenth);
        const isAlone = !coalitions.minimal.some((set) => set.includes('parent'));
        if (isAlone) expect([person.capacity, isFree]).toEqual(['full', true]);
        for (const set of coalitions.minimal) expect(set).toContain('self');
      }),
      { numRuns: runs(50) },
    );
  });

  it("requires a living spouse for a guarantor's fiança unless property is separate, and never for an aval", () => {
    fc.assert(
      fc.property(scenario, (given) => {
        const { verdict, coalitions } = decided(given);
        if (verdict !== 'quorum') return;
        const { role, guarantee, person, others } = given;
        const { marriage } = person;
        const isAsked = role === 'guarantor' && guarantee === 'fianca';
        if (isAsked) expect(marriage).not.toBeNull();
        const needsSpouse =
          isAsked && marriage?.married === true && !marriage.separate && others[1].alive !== false;
        for (const set of coalitions.minimal) expect(set.includes('spouse')).toBe(needsSpouse);
      }),
      { numRuns: runs(50) },
    );
  });

  it('returns undetermined instead of no quorum if the only obstacle is missing data', () => {
    fc.assert(
      fc.property(scenario, (given) => {
        const { person } = given;
        fc.pre(given.isKnown && person.alive !== false && person.capacity !== 'represented');
        fc.pre(person.birthdays === null || isOver(person.birthdays.eighteenth));
        fc.pre(person.capacity !== 'assisted');
        expect(decided(given).verdict).not.toBe('no_quorum');
      }),
      { numRuns: runs(50) },
    );
  });
});
