// @module-tag slow
import { describe, expect, it } from 'vitest';
import { caseOf, disagreementsOf } from '../../../../../test/quorum/compare-2.ts';
import { newRandom } from '../../../../../test/quorum/random.ts';
import { runs } from '../../../../../test/services/runner/times.ts';
import { canonicalJson } from '../../../../shared/canonical-json.ts';
import type { Alternative, Group, QuorumInput, Restriction, Rule } from '../../../contract.ts';
import { parseInput } from '../../../input/parse.ts';
import { decide } from '../../engine.ts';
import { checkSigners } from '../../verdict.ts';

const seeds = Array.from({ length: runs(250) }, (_, seed) => seed);

const naturalPeople = ({ people }: QuorumInput): string[] =>
  people.flatMap(({ id, company }) => (company ? [] : id));

/** Removes what version 3 reads differently: delegations, and the memberships of people whom a rule names. */
const commonGround = (input: QuorumInput): QuorumInput => {
  const named = input.rules.flatMap(({ alternatives = [] }) =>
    alternatives.flatMap((one) => one.mandatory ?? []),
  );
  return {
    ...input,
    groups: input.groups.map(({ id, members }) => ({
      id,
      members: members.map(({ source: _, reservations, extension, ...member }) =>
        named.includes(member.person)
          ? member
          : { ...member, ...(reservations && { reservations }), ...(extension && { extension }) },
      ),
    })),
  };
};

describe('on the cases of version 2', () => {
  it('version 3 decides alike', () => {
    for (const seed of seeds) {
      const input = commonGround(caseOf(seed));
      const [second, third] = [decide(input), JSON.parse(canonicalJson(decide({ ...input, version: 3 })))];
      const differences = disagreementsOf(seed, input, second, third).filter(
        ({ field }) => field !== 'inputHash',
      );
      expect(differences.map(({ input: _, ...difference }) => difference)).toEqual([]);
    }
  });

  it('the direct check of given signers agrees with the decision', () => {
    for (const seed of seeds) {
      const input = caseOf(seed);
      const signed = newRandom(seed).some(naturalPeople(input), 0.6);
      const output = decide({ ...input, signed });
      expect(checkSigners(input, signed), `seed ${seed}`).toBe(
        output.verdict === 'quorum' && output.signed?.sufficient,
      );
    }
  });
});

const group = (id: string, people: readonly string[], more: Partial<Group> = {}): Group => ({
  id,
  members: people.map((person) => ({ person })),
  ...more,
});
const asking = (counts: Record<string, number | 'all'>): Alternative => ({
  id: 'a',
  requires: Object.entries(counts).map(([id, min]) => ({ group: id, min })),
});
const rule = (id: string, counts: Record<string, number | 'all'>, more: Partial<Rule> = {}): Rule => ({
  id,
  version: 1,
  coverage: 'complete',
  power: '*',
  alternatives: [asking(counts)],
  ...more,
});
const restriction = (
  id: string,
  metBy: Restriction['metBy'],
  more: Partial<Restriction> = {},
): Restriction => ({
  id,
  version: 1,
  kind: 'special_clause',
  power: '*',
  metBy,
  ...more,
});

const inputOf = (groups: Group[], rules: Rule[], more: Partial<QuorumInput> = {}): QuorumInput => {
  const people = [...new Set(groups.flatMap(({ members }) => members.map(({ person }) => person)))];
  const input: QuorumInput = {
    version: 3,
    at: '2026-06-15T12:00:00Z',
    act: { power: 'borrow', amountCents: 100, channel: 'any' },
    requiresChannelAccess: false,
    people: people.map((id) => ({ id })),
    groups,
    rules,
    ...more,
  };
  expect(parseInput(input)).toMatchObject({ ok: true });
  return input;
};
const signers = (input: QuorumInput): string[] =>
  decide(input).coalitions.minimal.map((set) => set.join('+'));

describe('a restriction', () => {
  const groups = [group('directors', ['ana', 'bia', 'caio']), group('partners', ['ana', 'bia'])];
  const rules = [rule('two', { directors: 2 }), rule('owners', { partners: 'all' })];

  it('is checked separately against the same signers, and is stated in the decision', () => {
    const restrictions = [restriction('r1', [{ rule: 'two' }]), restriction('r2', [{ rule: 'owners' }])];
    const input = inputOf(groups, rules, { restrictions });

    expect(signers(input)).toEqual(['ana+bia']);
    expect(decide(input)).toMatchObject({
      engineVersion: '3',
      restrictions: [
        { id: 'r1', version: 1, status: 'met' },
        { id: 'r2', version: 1, status: 'met' },
      ],
    });
    expect(checkSigners(input, ['ana', 'caio'])).toBe(false);
  });

  it.each([
    [null, 'undetermined', 'open'],
    [true, 'quorum', 'met'],
    [false, 'no_quorum', 'unmet'],
  ])('that a fact lifts gives, if the fact is %s, %s', (holds, verdict, status) => {
    const restrictions = [restriction('r', [{ needs: ['board'] }])];
    const input = inputOf(groups, rules, { restrictions, facts: [{ id: 'board', holds }] });
    expect(decide(input)).toMatchObject({ verdict, restrictions: [{ status }] });
  });

  it('stays unmet if its rule is missing or does not apply', () => {
    const withRule = (more: Partial<Rule>, as?: string) =>
      inputOf(groups, [rule('two', { directors: 2 }), rule('owners', { partners: 'all' }, more)], {
        restrictions: [restriction('r', [{ rule: 'owners', ...(as && { as }) }])],
      });

    expect(decide(withRule({ id: 'other' })).verdict).toBe('no_quorum');
    expect(decide(withRule({ power: 'sell' })).verdict).toBe('no_quorum');
    expect(signers(withRule({ power: 'sell' }, 'sell'))).toEqual(['ana+bia']);
  });

  it('is refused in version 2', () => {
    expect(parseInput({ ...inputOf(groups, rules), version: 2, restrictions: [] })).toMatchObject({
      ok: false,
    });
  });
});

it('a delegator and her sub-delegate fill one seat', () => {
  const members = [{ person: 'ana' }, { person: 'bia', source: { group: 'attorneys', person: 'ana' } }];
  const groups = [{ id: 'attorneys', members: [...members, { person: 'caio' }] }];

  expect(signers(inputOf(groups, [rule('r', { attorneys: 2 })]))).toEqual(['ana+caio', 'bia+caio']);
  expect(signers(inputOf(groups, [rule('r', { attorneys: 'all' })]))).toEqual(['ana+caio', 'bia+caio']);
});

describe('400 attorneys with a power of attorney each', () => {
  const ids = Array.from({ length: 400 }, (_, index) => `a${String(index).padStart(3, '0')}`);
  const groups = [
    group('attorneys', []),
    ...ids.map((id) => group(id, [id], { partOf: ['attorneys'], under: [id] })),
  ];

  it('are counted exactly', () => {
    expect(decide(inputOf(groups, [rule('r', { attorneys: 2 })], { signed: ids.slice(-2) }))).toMatchObject({
      verdict: 'quorum',
      coalitions: { total: 79_800, totalExact: true },
      toleratedAbsences: 398,
      signed: { sufficient: true },
      inexact: [],
    });
  });

  it('keep their quorum if each has a rule of its own and the list is cut', () => {
    const input = inputOf(
      groups,
      ids.map((id) => rule(id, { attorneys: 2 }, { under: id })),
      { restrictions: ids.map((id) => restriction(id, [{ rule: id }], { under: id })), signed: ['a399'] },
    );
    const output = decide(input);

    expect(output).toMatchObject({ verdict: 'quorum', coalitions: { totalExact: false } });
    expect(output.signed?.completions[0]).toEqual(['a000']);
    expect([checkSigners(input, ids.slice(-2)), checkSigners(input, ids.slice(-1))]).toEqual([true, false]);
  });
});
