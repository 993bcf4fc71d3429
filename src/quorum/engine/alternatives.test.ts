import { describe, expect, it } from 'vitest';
import { eligible, group } from '../../../test/quorum/case.ts';
import { asking, blocked, decided } from '../../../test/quorum/engine-case.ts';
import type { Alternative, QuorumOutput, Requirement } from '../contract.ts';

describe('alternatives', () => {
  const groups = [group('A', 'p1', 'p2'), group('B', 'p2', 'p3'), { id: 'none', members: [] }];
  const coalitions = (
    mins: Record<string, Requirement['min']>,
    more: Partial<Alternative> = {},
  ): string[][] => decided({ groups, ...asking(mins, more) }).coalitions.minimal;

  it('an alternative needs different people for each of its requirements, unless counting is cumulative', () => {
    expect(coalitions({ A: 1, B: 1 })).toEqual([
      ['p1', 'p2'],
      ['p1', 'p3'],
      ['p2', 'p3'],
    ]);
    expect(coalitions({ A: 1, B: 1 }, { counting: 'cumulative' })).toEqual([['p2'], ['p1', 'p3']]);
    expect(coalitions({ A: 2, B: 2 })).toEqual([]);
    expect(coalitions({ A: 2, B: 2 }, { counting: 'cumulative' })).toEqual([['p1', 'p2', 'p3']]);
  });

  it('allows an alternative to require the same group twice', () => {
    const twice = [
      { group: 'A', min: 1 },
      { group: 'A', min: 1 },
    ];
    expect(coalitions({}, { requires: twice })).toEqual([['p1', 'p2']]);
    expect(coalitions({}, { requires: twice, counting: 'cumulative' })).toEqual([['p1'], ['p2']]);
    const thrice = [...twice, { group: 'A', min: 1 }];
    expect(decided({ groups, ...asking({}, { requires: thrice }) }).alternatives[0]).toMatchObject({
      satisfied: false,
      missing: [],
      causes: ['overlap'],
    });
  });

  it('includes mandatory people in every coalition, and counts them towards requirements', () => {
    expect(coalitions({ A: 1 }, { mandatory: ['p1'] })).toEqual([['p1']]);
    expect(coalitions({ A: 1 }, { mandatory: ['p4'] })).toEqual([
      ['p1', 'p4'],
      ['p2', 'p4'],
    ]);
    expect(coalitions({}, { requires: [], mandatory: ['p4', 'p1'] })).toEqual([['p1', 'p4']]);
  });

  it('excludes signer combinations that contain two people who may not sign together', () => {
    expect(coalitions({ A: 1, B: 1 }, { notTogether: [['p1', 'p3']] })).toEqual([
      ['p1', 'p2'],
      ['p2', 'p3'],
    ]);
  });

  it("an alternative can exclude the requester from signing, which has no effect if the requester is not among the case's people", () => {
    const excluding = { ...asking({ A: 1 }, { excludesRequester: true }), groups };
    expect(decided({ ...excluding, requester: 'p1' }).coalitions.minimal).toEqual([['p2']]);
    expect(decided({ ...excluding, requester: 'a stranger' }).coalitions.total).toBe(2);
  });

  it('computes "all" and "majority" over all registered members, eligible or not', () => {
    const people = [blocked('p1'), ...['p2', 'p3', 'p4'].map(eligible)];
    const minimal = (min: Requirement['min']): QuorumOutput => decided({ people, ...asking({ A: min }) });
    expect(minimal('all').coalitions.total).toBe(0);
    expect(minimal('all').alternatives[0]?.missing).toEqual([{ group: 'A', have: 3, need: 4 }]);
    expect(minimal('majority').coalitions.minimal).toEqual([['p2', 'p3', 'p4']]);
    expect(
      decided({ ...asking({ A: 'majority' }), groups: [group('A', 'p1', 'p2', 'p3')] }).coalitions.minimal,
    ).toEqual([
      ['p1', 'p2'],
      ['p1', 'p3'],
      ['p2', 'p3'],
    ]);
  });

  it("never satisfies a requirement on an empty group or above the group's size", () => {
    const causes = (min: Requirement['min'], name = 'none') =>
      decided({ groups, ...asking({ [name]: min }) }).alternatives[0];
    expect(causes('all')).toMatchObject({
      missing: [{ group: 'none', have: 0, need: 1 }],
      causes: ['empty_group'],
    });
    expect(causes('majority')).toMatchObject({
      missing: [{ group: 'none', have: 0, need: 1 }],
      causes: ['empty_group'],
    });
    expect(causes(3)).toMatchObject({
      missing: [{ group: 'none', have: 0, need: 3 }],
      causes: ['empty_group', 'above_group_size'],
    });
    expect(causes(3, 'A')).toMatchObject({
      missing: [{ group: 'A', have: 2, need: 3 }],
      causes: ['above_group_size'],
    });
  });

  it('reports how many signers each group lacks for an unsatisfied alternative, and every other cause that prevents it, in a fixed order', () => {
    const people = [eligible('p1'), blocked('p2'), eligible('p3'), eligible('p4')];
    const first = (mins: Record<string, Requirement['min']>, more: Partial<Alternative> = {}) =>
      decided({ groups, people, requester: 'p1', ...asking(mins, more) }).alternatives[0];
    expect(first({ A: 2, B: 1 })).toEqual({
      rule: 'r1',
      version: 1,
      alternative: 'a1',
      satisfied: false,
      missing: [{ group: 'A', have: 1, need: 2 }],
      causes: [],
    });
    expect(first({ A: 1 }, { excludesRequester: true })?.missing).toEqual([{ group: 'A', have: 0, need: 1 }]);
    expect(first({ B: 1 }, { mandatory: ['p2'] })?.causes).toEqual(['mandatory_unavailable']);
    expect(first({ B: 1 }, { mandatory: ['p1'], excludesRequester: true })?.causes).toEqual([
      'mandatory_unavailable',
    ]);
    expect(first({ A: 1, B: 1 }, { notTogether: [['p1', 'p3']] })?.causes).toEqual(['not_together']);
    expect(first({ none: 1, B: 1 }, { mandatory: ['p2'], notTogether: [['p1', 'p3']] })?.causes).toEqual([
      'mandatory_unavailable',
      'empty_group',
      'above_group_size',
    ]);
  });

  it('reports both causes if two requirements compete for the same people and a mandatory person is unavailable', () => {
    const same = [group('A', 'p1', 'p2'), group('B', 'p1', 'p2')];
    const output = decided({
      groups: same,
      people: [eligible('p1'), eligible('p2'), blocked('p3'), eligible('p4')],
      ...asking({ A: 2, B: 1 }, { mandatory: ['p3'] }),
    });
    expect(output.alternatives[0]).toMatchObject({
      missing: [],
      causes: ['mandatory_unavailable', 'overlap'],
    });
  });
});
