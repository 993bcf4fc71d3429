import { describe, expect, it } from 'vitest';
import { isInside } from '../../../test/quorum/brute-force.ts';
import { eligible, group, newCase, requires, rule } from '../../../test/quorum/case.ts';
import { asking, blocked, decided, uncertain } from '../../../test/quorum/engine-case.ts';
import { newRandom } from '../../../test/quorum/random.ts';
import { randomCase } from '../../../test/quorum/random-case.ts';
import type { Alternative, QuorumInput } from '../contract.ts';
import { decideUnhashed } from './engine.ts';
import { prepare } from './prepare.ts';
import { decideByClasses, type StepLimits } from './search/interchangeable/engine.ts';
import type { Decision } from './verdict.ts';
import { decidePrepared } from './version-1.ts';

const names = (count: number): string[] => Array.from({ length: count }, (_, i) => `p${100 + i}`);

describe('cumulative counting with too many assignments to enumerate', () => {
  const ids = names(12);
  const [first = '', second = ''] = ids;
  const managers = ids.slice(0, 6);
  const setsOfFive = Array.from({ length: 2 ** 12 }, (_, mask) =>
    ids.filter((_, i) => (mask >> i) & 1),
  ).filter((set) => set.length === 5);

  it.each<[string, Partial<Alternative>, string[], (set: string[]) => boolean]>([
    ['no other condition', {}, [], () => true],
    ['a blocked person', {}, ['p111'], (set) => !set.includes('p111')],
    ['a mandatory person', { mandatory: [first] }, [], (set) => set.includes(first)],
    ['a pair', { notTogether: [[first, second]] }, [], (set) => !isInside([first, second], set)],
  ])(
    'if one person may count for several requirements, lists every allowed set of five signers with two or more managers, given %s',
    (_, more, suspended, isAllowed) => {
      const { coalitions } = decided({
        people: ids.map((id) => (suspended.includes(id) ? blocked(id) : eligible(id))),
        groups: [group('all', ...ids), group('managers', ...managers)],
        ...asking({ all: 5, managers: 2 }, { counting: 'cumulative', ...more }),
        limit: 1_000,
      });
      const expected = setsOfFive.filter(
        (set) => isAllowed(set) && set.filter((id) => managers.includes(id)).length >= 2,
      );
      expect(coalitions.minimal.map(String)).toEqual(expected.map(String).sort());
    },
  );
});

describe('thousands of coalitions', () => {
  /** Each alternative needs `min` of the people at the positions `[from, to)`. */
  type Range = [min: number, from: number, to: number];

  const decideRanges = (ranges: Range[]) => {
    const ids = names(Math.max(...ranges.map(([, , to]) => to)));
    const alternatives = ranges.map(([min], i) => ({ id: `a${i}`, requires: requires({ [`g${i}`]: min }) }));
    return decided({
      people: ids.map(eligible),
      groups: ranges.map(([, from, to], i) => group(`g${i}`, ...ids.slice(from, to))),
      rules: [rule('r1', alternatives)],
      limit: 1,
    });
  };

  it.each<[string, Range[], number, number]>([
    ['6 of 12, stated five times', new Array(5).fill([6, 0, 12]), 924, 6],
    ['7 of 14', [[7, 0, 14]], 3_432, 7],
    ['4 of 17', [[4, 0, 17]], 2_380, 13],
    // The 210 coalitions among the ten people in both groups count only once. The largest set without a
    // coalition has six people.
    [
      '4 of either of two overlapping groups of 17',
      [
        [4, 0, 17],
        [4, 7, 24],
      ],
      2 * 2_380 - 210,
      17,
    ],
  ])(
    'counts the valid signer combinations, and how many people may be absent, exactly even with thousands of combinations: %s',
    (_, ranges, total, toleratedAbsences) => {
      expect(decideRanges(ranges)).toMatchObject({
        verdict: 'quorum',
        coalitions: { total, totalExact: true },
        toleratedAbsences,
        inexact: [],
      });
    },
  );

  it("reports the coalition total as a lower bound if each alternative's count is below 2^53 - 1 but their sum is not", () => {
    expect(
      decideRanges([
        [28, 0, 56],
        [28, 56, 112],
      ]),
    ).toMatchObject({
      verdict: 'quorum',
      coalitions: { total: Number.MAX_SAFE_INTEGER, totalExact: false },
    });
  });
});

describe('a search that runs out of steps', () => {
  const decideWithin = (input: QuorumInput, limits: StepLimits): Decision =>
    decidePrepared(prepare(input), (problem) => decideByClasses(problem, limits));

  it('the verdict is undetermined, not no_quorum, if the search runs out of steps before knowing whether uncertain people suffice', () => {
    const input = newCase({
      people: ['p1', 'p2', 'p3', 'p4'].map(uncertain),
      ...asking({ A: 2 }, { notTogether: [['p1', 'p2']] }),
    });
    const limits = { verdict: 0, coalitions: 1e3, ways: 1e3, indispensable: 1e3, absences: 1e3 };
    expect(decideWithin(input, limits)).toMatchObject({ verdict: 'undetermined', reasons: ['too_complex'] });
  });

  it('a search that runs out of steps reports nothing that the exact decision contradicts', () => {
    const inexact = new Set<string>();
    for (let seed = 0; seed < 600; seed++) {
      const random = newRandom(seed);
      const input = { ...randomCase(random), limit: 1_000 };
      const steps = (): number => random.pick([0, 3, 10, 40]);
      const found = decideWithin(input, {
        verdict: random.pick([0, 1e6]),
        coalitions: steps(),
        ways: steps(),
        indispensable: steps(),
        // A search budget of -200 million steps also uses up the extra steps allowed for the lower bound on
        // how many absent signers would break the quorum.
        absences: random.pick([steps(), -200_000_000]),
      });
      const exact = decideUnhashed(input);
      const suffices = (set: string[], { coalitions } = exact): boolean =>
        coalitions.minimal.some((coalition) => isInside(coalition, set));
      const withRepairs = (repairs: { person: string }[]): Decision => {
        const isRepaired = (id: string): boolean => repairs.some(({ person }) => person === id);
        return decideUnhashed({
          ...input,
          people: input.people.map((one) => (isRepaired(one.id) ? eligible(one.id) : one)),
        });
      };
      const claims = {
        verdict:
          found.verdict === exact.verdict ||
          (found.verdict === 'undetermined' && found.reasons.includes('too_complex')),
        coalitions: found.coalitions.minimal.every((set) => suffices(set)),
        total: found.coalitions.total <= exact.coalitions.total,
        indispensable: isInside(found.indispensable, exact.indispensable),
        toleratedAbsences: (found.toleratedAbsences ?? -1) <= (exact.toleratedAbsences ?? -1),
        sufficient: !found.signed?.sufficient || exact.signed?.sufficient,
        completions: (found.signed?.completions ?? []).every((set) =>
          suffices([...set, ...(input.signed ?? [])]),
        ),
        nearest: found.nearest.every(({ repairs, coalition }) => suffices(coalition, withRepairs(repairs))),
      };
      expect
        .soft(
          Object.entries(claims).filter(([, isTrue]) => !isTrue),
          `seed ${seed}`,
        )
        .toEqual([]);
      for (const field of found.inexact) inexact.add(field);
    }
    expect([...inexact].sort()).toEqual([
      'coalitions',
      'indispensable',
      'nearest',
      'signed',
      'toleratedAbsences',
    ]);
  });
});

describe('version 2 beyond its work limits', () => {
  it('the verdict is undetermined, not no_quorum, if uncertain shareholders can form too many majorities to enumerate', () => {
    const ids = names(24);
    const members = ids.map((person, i) => ({ person, weight: 50 + i }));
    const output = decided({
      version: 2,
      people: ids.map(uncertain),
      groups: [{ id: 'A', members }],
      rules: [rule('r1', [{ id: 'a1', requires: [{ group: 'A', min: 'majority', by: 'weight' }] }])],
    });
    expect(output).toMatchObject({ verdict: 'undetermined', reasons: ['too_complex'], inexact: ['nearest'] });
  });

  it('the verdict stays no_quorum, and the suggested fixes (nearest) are marked inexact, if there are too many combinations to try', () => {
    const ids = names(500);
    const suspended = ids.slice(0, 4);
    const alternatives = names(200).map((id) => ({ id, requires: requires({ A: 'all' }) }));
    const output = decided({
      version: 2,
      people: ids.map((id) => (suspended.includes(id) ? blocked(id) : eligible(id))),
      groups: [group('A', ...suspended)],
      rules: [rule('r1', alternatives)],
    });
    expect(output).toMatchObject({ verdict: 'no_quorum', nearest: [], inexact: ['nearest'] });
  });
});
