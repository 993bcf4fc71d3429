import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Alternative, Membership, QuorumInput, Rule } from '../../../quorum/contract.ts';
import { decideUnhashed, parseInput } from '../../../quorum/quorum.ts';
import { relevanceOf } from './relevance.ts';

type Doubt = { kind: 'reservation' | 'term' | 'fact'; id: string; group?: string };

const keyOf = ({ kind, id, group }: Doubt): string => `${kind} ${id} ${group}`;
const ended = '2020-01-01T00:00:00Z';

const alternative = fc.constantFrom<Omit<Alternative, 'id'>>(
  { requires: [{ group: 'g0', min: 1 }] },
  { requires: [{ group: 'g0', min: 2 }] },
  { requires: [{ group: 'g0', min: 'all' }] },
  { requires: [{ group: 'g0', min: 'majority' }], needs: ['f0'] },
  { requires: [{ group: 'g1', min: 1 }], needs: ['f1'] },
  { requires: [{ group: 'sub', min: 'all' }] },
  { requires: [{ group: 'sub', min: 1 }] },
  { requires: [{ group: 'g0', min: 2 }], mandatory: ['p0'], mandatoryCounts: true },
  { mandatory: ['company'] },
);

const scenario = fc.record({
  people: fc.array(
    fc.record({
      group: fc.constantFrom('g0', 'g0', 'g1'),
      doubt: fc.constantFrom('none', 'person', 'membership', 'term'),
      bar: fc.constantFrom('none', 'none', 'none', 'ended', 'suspended'),
    }),
    { minLength: 3, maxLength: 3 },
  ),
  alternatives: fc.array(alternative, { minLength: 1, maxLength: 2 }),
});

type Scenario = typeof scenario extends fc.Arbitrary<infer Value> ? Value : never;

const doubtsOf = ({ people }: Scenario): Doubt[] => [
  ...people.flatMap(({ group, doubt, bar }, index): Doubt[] => {
    const id = `p${index}`;
    if (doubt === 'term') return bar === 'ended' ? [] : [{ kind: 'term', id, group }];
    return doubt === 'none' ? [] : [{ kind: 'reservation', id, ...(doubt === 'membership' && { group }) }];
  }),
  { kind: 'fact', id: 'f0' },
  { kind: 'fact', id: 'f1' },
];

/**
 * Builds the quorum engine input for a test scenario, with review answers applied. An answer of true resolves
 * its doubt in favour of signing, and a doubt without an answer stays open.
 */
const inputOf = (given: Scenario, answers: ReadonlyMap<string, boolean>): QuorumInput => {
  const open = new Set(doubtsOf(given).map(keyOf));
  const reservations = (doubt: Doubt): NonNullable<Membership['reservations']> => {
    const answer = answers.get(keyOf(doubt));
    if (!open.has(keyOf(doubt)) || answer) return [];
    return [answer === false ? { kind: 'suspended' } : { kind: 'other', text: 'Ressalva' }];
  };
  const members = given.people.map(({ group, bar }, index) => {
    const id = `p${index}`;
    const term = keyOf({ kind: 'term', id, group });
    const member: Membership = {
      person: id,
      reservations: [
        ...reservations({ kind: 'reservation', id, group }),
        ...(bar === 'suspended' ? [{ kind: 'suspended' as const }] : []),
      ],
      ...((bar === 'ended' || open.has(term)) && { to: ended }),
      ...(open.has(term) &&
        answers.get(term) !== false && {
          extension: { status: answers.get(term) ? 'in_force' : 'unconfirmed', to: null },
        }),
    };
    return { group, member };
  });
  const rule = { version: 1, power: '*', coverage: 'complete' } as const;
  const rules: Rule[] = [
    {
      ...rule,
      id: 'own',
      alternatives: given.alternatives.map((one, index) => ({ ...one, id: `a${index}` })),
    },
    {
      ...rule,
      id: 'held',
      for: 'company',
      alternatives: [{ id: 'a', requires: [{ group: 'g1', min: 1 }], needs: ['f0'] }],
    },
  ];
  return {
    version: 2,
    at: '2026-06-15T12:00:00Z',
    act: { power: 'any', amountCents: 1, channel: 'any' },
    requiresChannelAccess: false,
    facts: ['f0', 'f1'].map((id) => ({ id, holds: answers.get(keyOf({ kind: 'fact', id })) ?? null })),
    rules,
    groups: [
      ...['g0', 'g1'].map((id) => ({
        id,
        members: members.filter(({ group }) => group === id).map(({ member }) => member),
      })),
      {
        id: 'sub',
        members: [{ person: 's' }, { person: 't', source: { person: 'p0', group: members[0]?.group ?? '' } }],
      },
    ],
    people: [
      ...members.map(({ member: { person: id } }) => ({
        id,
        reservations: reservations({ kind: 'reservation', id }),
      })),
      { id: 's' },
      { id: 't' },
      { id: 'company', company: true },
    ],
  };
};

const resultOf = (input: QuorumInput): string => {
  const { verdict, coalitions } = decideUnhashed(input);
  return JSON.stringify([verdict, coalitions.minimal]);
};

it('the doubts that are left out of a review can change neither the verdict nor who may sign, however they are answered', () => {
  let omitted = 0;
  fc.assert(
    fc.property(scenario, (given) => {
      const input = inputOf(given, new Map());
      expect(parseInput(input)).toMatchObject({ ok: true });
      const output = decideUnhashed(input);
      fc.pre(output.verdict === 'undetermined');
      const matters = relevanceOf(input, output);
      const doubts = doubtsOf(given);
      const asked = doubts.filter(({ kind, id, group }) => matters[kind](id, group as string)).map(keyOf);
      omitted += doubts.length - asked.length;
      for (let bits = 0; bits < 2 ** doubts.length; bits++) {
        const answers = doubts.map((doubt, index) => [keyOf(doubt), Boolean((bits >> index) & 1)] as const);
        const ofAsked = new Map(answers.filter(([key]) => asked.includes(key)));
        expect(resultOf(inputOf(given, ofAsked))).toBe(resultOf(inputOf(given, new Map(answers))));
      }
    }),
    { seed: 7, numRuns: 60 },
  );
  expect(omitted).toBeGreaterThan(60);
});
