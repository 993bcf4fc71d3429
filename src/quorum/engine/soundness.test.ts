import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runs } from '../../../test/services/runner/times.ts';
import type { Alternative, Group, Person, QuorumInput, Reservation, Rule } from '../contract.ts';
import { explain } from '../explain/explain.ts';
import { parseInput } from '../input/parse.ts';
import type { Finding, LintSubject } from '../lint/finding.ts';
import { lintRules } from '../lint/lint.ts';
import { stamped } from '../new-case.ts';
import { decide } from './engine.ts';

// Generates the rules, groups and people of small companies, using every feature of the input format, to test
// the guarantees of explain and lint on arbitrary inputs.

const at = '2026-06-15T12:00:00Z';
const people = ['p1', 'p2', 'p3', 'p4', 'p5'];
const groups = ['A', 'B'];
const person = fc.constantFrom(...people);
const some = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(value, { nil: undefined, freq: 2 });
const defined = <T extends object>(record: T): T =>
  Object.fromEntries(Object.entries(record).filter(([, value]) => value !== undefined)) as T;

const period = fc.constantFrom<{ from?: string; to?: string }>(
  {},
  {},
  { to: '2026-06-20T00:00:00Z' },
  { from: '2026-06-18T00:00:00Z' },
  { to: '2026-06-01T00:00:00Z' },
);

const group = (id: string): fc.Arbitrary<Group> =>
  fc
    .uniqueArray(fc.record({ person, period }), { maxLength: 4, selector: (member) => member.person })
    .map((members) => ({
      id,
      members: members.map((member) => ({ person: member.person, ...member.period })),
    }));

const alternative: fc.Arbitrary<Omit<Alternative, 'id'>> = fc
  .record({
    requires: fc.array(
      fc.record({
        group: fc.constantFrom(...groups),
        min: fc.constantFrom<(number | 'all' | 'majority')[]>(1, 1, 2, 3, 'all', 'majority'),
      }),
      { minLength: 1, maxLength: 2 },
    ),
    counting: some(fc.constantFrom('distinct' as const, 'cumulative' as const)),
    mandatory: some(fc.uniqueArray(person, { minLength: 1, maxLength: 1 })),
    notTogether: some(
      fc.constantFrom<[string, string][][]>(
        [['p1', 'p2']],
        [
          ['p2', 'p3'],
          ['p1', 'p4'],
        ],
      ),
    ),
    excludesRequester: some(fc.boolean()),
  })
  .map((one) => defined(one) as Omit<Alternative, 'id'>);

const rule: fc.Arbitrary<Omit<Rule, 'id'>> = fc
  .record({
    period,
    channels: some(fc.constantFrom(['app'], ['app', 'desk'])),
    band: some(
      fc.constantFrom({ minCents: 0, maxCents: 100 }, { minCents: 100 }, { minCents: 50, maxCents: 150 }),
    ),
    alternatives: fc.array(alternative, { minLength: 1, maxLength: 3 }),
    kind: fc.constantFrom('permit', 'permit', 'permit', 'permit', 'permit', 'unread', 'forbid'),
  })
  .map(({ period: { from, to }, channels, band, alternatives, kind }) =>
    defined({
      version: 1,
      power: 'sign',
      coverage: kind === 'unread' ? ('unknown' as const) : ('complete' as const),
      effect: kind === 'forbid' ? ('forbid' as const) : undefined,
      from,
      to,
      channels: kind === 'forbid' ? ['desk'] : channels,
      band,
      alternatives:
        kind === 'permit' ? alternatives.map((one, index) => ({ ...one, id: `a${index}` })) : undefined,
    } as Omit<Rule, 'id'>),
  );

const reservation = fc.constantFrom<Reservation[]>(
  { kind: 'value_limit', maxCents: 99 },
  { kind: 'validity', to: '2026-06-25T00:00:00Z' },
  { kind: 'suspended', channels: ['desk'] },
  { kind: 'other', text: 'a text' },
);

const subject: fc.Arbitrary<LintSubject> = fc
  .record({
    groups: fc.tuple(...groups.map(group)),
    rules: fc.array(rule, { minLength: 1, maxLength: 3 }),
    reservations: fc.array(fc.array(reservation, { maxLength: 1 }), { minLength: 5, maxLength: 5 }),
  })
  .map(({ groups: ofParty, rules, reservations }) => ({
    at,
    groups: ofParty,
    rules: rules.map((one, index) => ({ ...one, id: `r${index}` })),
    people: people.map((id, index) => ({ id, reservations: reservations[index] ?? [] })),
  }));

const act = fc.record({
  power: fc.constant('sign'),
  amountCents: fc.constantFrom(0, 75, 100, 500, null),
  channel: fc.constantFrom('app', 'desk', 'web'),
});

const inputOf = (one: LintSubject, more: Partial<QuorumInput> & Pick<QuorumInput, 'act'>): QuorumInput => ({
  requester: 'p1',
  requiresChannelAccess: false,
  ...one,
  ...more,
});

const hasQuorum = (input: QuorumInput): boolean => decide(input).verdict === 'quorum';

/**
 * Suspends the people in `absent` and makes all others eligible, to check that a lint finding holds whoever
 * is unable to sign.
 */
const withAbsent = (one: LintSubject, absent: readonly string[]): LintSubject => ({
  ...one,
  people: one.people.map(
    ({ id }): Person => (absent.includes(id) ? { id, reservations: [{ kind: 'suspended' }] } : { id }),
  ),
});

const without = (one: LintSubject, { pointer }: Finding): LintSubject => {
  const [, , ruleIndex, , alternativeIndex] = pointer.split('/');
  return {
    ...one,
    rules: one.rules.map((whole, index) =>
      index === Number(ruleIndex)
        ? {
            ...whole,
            alternatives: (whole.alternatives ?? []).filter(
              (_, position) => position !== Number(alternativeIndex),
            ),
          }
        : whole,
    ),
  };
};

// The linter reads a case as a new one, so the engine must decide it by the same version.
const newSubject = subject.map(stamped);

describe('lint', () => {
  it('lint reports an alternative as redundant or unsatisfiable only if removing it changes no decision', () => {
    fc.assert(
      fc.property(
        newSubject,
        act,
        fc.subarray(people),
        fc.constantFrom('p1', 'p2', 'p9'),
        (one, tried, absent, requester) => {
          const findings = lintRules(one, { days: 0 }).filter(({ code }) =>
            ['redundant_alternative', 'unsatisfiable_alternative'].includes(code),
          );
          for (const finding of findings) {
            const now = withAbsent(one, absent);
            const more = { act: tried, requester };
            expect(hasQuorum(inputOf(without(now, finding), more))).toBe(hasQuorum(inputOf(now, more)));
          }
        },
      ),
      { numRuns: runs(15) },
    );
  });

  it('the rule linter reports an upcoming loss of quorum if and only if some act loses its quorum within the next 30 days', () => {
    const samples = [
      '2026-06-15T12:00:00Z',
      '2026-06-19T00:00:00Z',
      '2026-06-22T00:00:00Z',
      '2026-06-27T00:00:00Z',
    ];
    const acts = [0, 75, 100, 500, null].flatMap((amountCents) =>
      ['app', 'desk', 'web'].map((channel) => ({ power: 'sign', amountCents, channel })),
    );
    fc.assert(
      fc.property(newSubject, (one) => {
        const announced = lintRules(one, { days: 30 }).some(({ code }) => code === 'quorum_ends');
        const isLost = acts.some((tried) => {
          const had = samples.map((instant) =>
            hasQuorum(inputOf({ ...one, at: instant }, { act: tried, requester: '' })),
          );
          return had.some((now, index) => index > 0 && had[index - 1] === true && !now);
        });
        expect(announced).toBe(isLost);
      }),
      { numRuns: runs(15) },
    );
  });
});

describe('explain', () => {
  it('explains any decision with each person listed once, the same outline in both languages, and no unformatted values', () => {
    const outline = (text: string): string[] =>
      text.split('\n').map((line) => /^(\s*(?:-|\d+\.)?)/.exec(line)?.[1] ?? '');
    fc.assert(
      fc.property(
        subject,
        act,
        some(fc.subarray(people)),
        fc.subarray(['rules', 'groups'] as const),
        (one, tried, signed, unavailable) => {
          const input = inputOf(one, {
            act: tried,
            unavailable: [...unavailable],
            ...(signed ? { signed } : {}),
          });
          expect(parseInput(input)).toMatchObject({ ok: true });
          const output = decide(input);
          const english = explain(input, output, { language: 'en' });
          expect(outline(explain(input, output, { language: 'pt-BR' }))).toEqual(outline(english));
          for (const id of people)
            expect(english.split('\n').filter((line) => line === `- ${id}`)).toHaveLength(1);
          expect(english).not.toMatch(/undefined|NaN|\[object|\(\)/);
        },
      ),
      { numRuns: runs(15) },
    );
  });
});
