import { describe, expect, it } from 'vitest';
import { eligible, group, requires, rule } from '../../../test/quorum/case.ts';
import { asking, blocked, decided, uncertain } from '../../../test/quorum/engine-case.ts';
import type { Alternative, Requirement } from '../contract.ts';

describe('coalitions', () => {
  it('lists coalitions that are minimal over all alternatives, sorted by size and then by ids in UTF-16 order', () => {
    const ids = ['b', 'B', 'a', 'ä', '\u{1f600}', '\ufffd', 'a1', 'a10'];
    const output = decided({
      people: ids.map(eligible),
      groups: [group('A', ...ids), group('C', 'a', 'b')],
      rules: [
        rule('r1', [{ id: 'a1', requires: requires({ A: 2 }) }]),
        rule('r2', [{ id: 'a1', requires: requires({ C: 1 }) }]),
      ],
      limit: 6,
    });
    expect(output.coalitions).toEqual({
      total: 2 + 15,
      totalExact: true,
      minimal: [['a'], ['b'], ['B', 'a1'], ['B', 'a10'], ['B', 'ä'], ['B', '\u{1f600}']],
    });
  });

  it('reports who is needed in every valid signer combination, and how many people can be absent without losing quorum', () => {
    const output = (mins: Record<string, Requirement['min']>, more: Partial<Alternative> = {}) => {
      const { indispensable, toleratedAbsences } = decided(asking(mins, more));
      return [indispensable, toleratedAbsences];
    };
    expect(output({ A: 1 })).toEqual([[], 3]);
    expect(output({ A: 3 })).toEqual([[], 1]);
    expect(output({ A: 'all' })).toEqual([['p1', 'p2', 'p3', 'p4'], 0]);
    expect(output({ A: 2 }, { mandatory: ['p4', 'p2'] })).toEqual([['p2', 'p4'], 0]);
    expect(output({ A: 5 })).toEqual([[], null]);
  });

  it('given who has already signed, lists the sets of further signers that would complete the quorum', () => {
    const signed = (...ids: string[]) => decided({ ...asking({ A: 2 }), signed: ids }).signed;
    expect(signed()).toEqual({
      sufficient: false,
      completions: [
        ['p1', 'p2'],
        ['p1', 'p3'],
        ['p1', 'p4'],
        ['p2', 'p3'],
        ['p2', 'p4'],
      ],
    });
    expect(signed('p4')).toEqual({ sufficient: false, completions: [['p1'], ['p2'], ['p3']] });
    expect(signed('p4', 'p1')).toEqual({ sufficient: true, completions: [] });
    expect('signed' in decided()).toBe(false);
  });

  it('does not count signers who are not eligible', () => {
    const people = [blocked('p1'), uncertain('p2'), eligible('p3'), eligible('p4')];
    expect(decided({ people, signed: ['p1', 'p2'] }).signed).toEqual({
      sufficient: false,
      completions: [['p3'], ['p4']],
    });
    expect(
      decided({ people: [blocked('p1'), ...['p2', 'p3', 'p4'].map(uncertain)], signed: ['p1'] }).signed,
    ).toEqual({
      sufficient: false,
      completions: [],
    });
  });
});

describe('the smallest sets of fixes that would create a quorum (nearest)', () => {
  it("suggests the smallest sets of fixes to signers' eligibility that would create a quorum first, with every fix that each signer needs", () => {
    const output = decided({
      ...asking({ A: 2 }),
      people: [
        eligible('p4'),
        {
          id: 'p1',
          operator: { active: false, accountAccess: false },
          reservations: [
            { kind: 'value_limit', maxCents: 999_999_999 },
            { kind: 'other', text: '?' },
            { kind: 'suspended' },
            { kind: 'suspended', powers: ['pay'] },
          ],
        },
        uncertain('p3'),
        { id: 'p2', operator: { active: true, accountAccess: false } },
      ],
    });
    expect(output.nearest).toEqual([
      { repairs: [{ person: 'p2', action: 'grant_account_access' }], coalition: ['p2', 'p4'] },
      { repairs: [{ person: 'p3', action: 'confirm_operator' }], coalition: ['p3', 'p4'] },
      {
        repairs: [
          { person: 'p1', action: 'lift_reservation', reservation: 1 },
          { person: 'p1', action: 'lift_reservation', reservation: 2 },
          { person: 'p1', action: 'activate_operator' },
          { person: 'p1', action: 'grant_account_access' },
        ],
        coalition: ['p1', 'p4'],
      },
    ]);
  });

  it('lists at most five sets of fixes for a missing quorum, and none if a coalition exists or no fix helps', () => {
    const ids = ['p1', 'p2', 'p3', 'p4', 'p5', 'p6'];
    const people = ids.map(blocked);
    const groups = [group('A', ...ids)];
    expect(decided({ people, groups }).nearest).toHaveLength(5);
    expect(decided().nearest).toEqual([]);
    expect(decided({ people, groups, ...asking({ A: 7 }) }).nearest).toEqual([]);
    expect(decided({ people, groups, rules: [] }).nearest).toEqual([]);
  });

  it('lists the fixes that would make blocked signers eligible, even if a rule forbids the act', () => {
    const forbid = {
      id: 'f',
      version: 1,
      effect: 'forbid' as const,
      coverage: 'complete' as const,
      power: 'sign',
    };
    const people = [blocked('p1'), ...['p2', 'p3', 'p4'].map(eligible)];
    const output = decided({ people, rules: [...asking({ A: 'all' }).rules, forbid] });
    expect(output.verdict).toBe('no_quorum');
    expect(output.nearest).toEqual([
      {
        repairs: [{ person: 'p1', action: 'lift_reservation', reservation: 0 }],
        coalition: ['p1', 'p2', 'p3', 'p4'],
      },
    ]);
  });
});
