import { describe, expect, it } from 'vitest';
import { eligible, group, newCase, requires, rule } from '../../../test/quorum/case.ts';
import type { QuorumInput } from '../contract.ts';
import { forecast } from './forecast.ts';

const from = '2026-11-22T12:00:00-03:00';
const END = '2027-01-01T00:00:00-03:00';

const board = (more: Partial<QuorumInput> = {}): QuorumInput =>
  newCase({
    groups: [{ id: 'D', members: [{ person: 'p1', to: END }, { person: 'p2' }] }],
    rules: [rule('by-laws', [{ id: 'two', requires: requires({ D: 2 }) }])],
    people: ['p1', 'p2'].map(eligible),
    ...more,
  });

describe('forecast', () => {
  it('reports the date on which an ending term causes a loss of quorum, and suggests renewing the term', () => {
    expect(forecast(board({ context: { party: 'x' } }), { from, days: 90 })).toEqual({
      outlook: 'lost',
      at: '2027-01-01T03:00:00Z',
      regainedAt: null,
      verdict: 'no_quorum',
      reasons: ['not_enough_people'],
      causes: [{ kind: 'membership', group: 'D', person: 'p1', code: 'ended' }],
      nearest: {
        repairs: [{ person: 'p1', action: 'renew_membership', group: 'D' }],
        facts: [],
        coalition: ['p1', 'p2'],
      },
      context: { party: 'x' },
    });
  });

  it('reports no loss of quorum after the forecast period, or for a term extended by law', () => {
    expect(forecast(board(), { from, days: 30 })).toEqual({ outlook: 'kept' });
    const extended = board({
      version: 2,
      groups: [
        {
          id: 'D',
          members: [{ person: 'p1', to: END, extension: { status: 'in_force' } }, { person: 'p2' }],
        },
      ],
    });
    expect(forecast(extended, { from, days: 90 })).toEqual({ outlook: 'kept' });
  });

  it('the forecast reports the date on which a successor restores the quorum, and identifies a case that already has no quorum', () => {
    const successor = board({
      groups: [
        {
          id: 'D',
          members: [
            { person: 'p1', to: END },
            { person: 'p2' },
            { person: 'p3', from: '2027-01-10T00:00:00-03:00' },
          ],
        },
      ],
      people: ['p1', 'p2', 'p3'].map(eligible),
    });
    expect(forecast(successor, { from, days: 90 })).toMatchObject({
      outlook: 'lost',
      regainedAt: '2027-01-10T03:00:00Z',
    });
    expect(forecast(board(), { from: '2027-02-01T00:00:00Z', days: 90 })).toMatchObject({
      outlook: 'none',
      at: '2027-02-01T00:00:00Z',
    });
  });

  it("names the cause of a forecast loss of quorum: a rule that expires, a person's powers that expire, or a prohibition that starts", () => {
    const alone = [{ id: 'a', requires: requires({ A: 1 }) }];
    const base = { groups: [group('A', 'p1')], people: [eligible('p1')] };
    const causes = (input: QuorumInput): unknown => {
      const found = forecast(input, { from, days: 90 });
      return found.outlook === 'lost' ? found.causes : found;
    };
    expect(causes(newCase({ ...base, rules: [rule('r', alone, { to: END })] }))).toEqual([
      { kind: 'rule', rule: 'r' },
    ]);
    const banned = [rule('r', alone), { ...rule('ban', []), effect: 'forbid' as const, from: END }];
    expect(causes(newCase({ ...base, rules: banned }))).toEqual([{ kind: 'prohibition', rule: 'ban' }]);
    const people = [{ ...eligible('p1'), reservations: [{ kind: 'validity' as const, to: END }] }];
    expect(causes(newCase({ ...base, people, rules: [rule('r', alone)] }))).toEqual([
      { kind: 'person', person: 'p1', code: 'validity' },
    ]);
  });
});
