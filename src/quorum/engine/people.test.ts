import { describe, expect, it } from 'vitest';
import { eligible, group } from '../../../test/quorum/case.ts';
import { asking, decided, uncertain } from '../../../test/quorum/engine-case.ts';
import type { QuorumInput, QuorumOutput, Reservation } from '../contract.ts';

describe('members', () => {
  const at = '2026-11-22T12:00:00-03:00';
  const member = (span: { from?: string | null; to?: string | null }): string[][] =>
    decided({ groups: [{ id: 'A', members: [{ person: 'p1', ...span }] }] }).coalitions.minimal;

  it('counts a membership from its start, inclusive, to its end, exclusive', () => {
    expect(member({})).toEqual([['p1']]);
    expect(member({ from: at })).toEqual([['p1']]);
    expect(member({ from: '2026-11-22T15:00:00.0000000001Z' })).toEqual([]);
    expect(member({ to: at })).toEqual([]);
    expect(member({ to: '2026-11-22T15:00:00.0000000001Z' })).toEqual([['p1']]);
  });

  it('counts a person with several memberships once', () => {
    const members = [{ person: 'p1', to: at }, { person: 'p1', from: at }, { person: 'p2' }];
    expect(decided({ groups: [{ id: 'A', members }], ...asking({ A: 'all' }) }).coalitions.minimal).toEqual([
      ['p1', 'p2'],
    ]);
  });
});

describe('people', () => {
  const reserved = (
    reservations: Reservation[],
    more: Partial<QuorumInput> = {},
  ): QuorumOutput['people'][number] | undefined =>
    decided({ people: [{ ...eligible('p1'), reservations }, ...['p2', 'p3', 'p4'].map(eligible)], ...more })
      .people[0];

  it('blocks a person whose limit is below the amount, unless the act has no amount', () => {
    const act = { power: 'sign', channel: 'bankline', amountCents: 100 };
    const limit = (maxCents: number): Reservation[] => [{ kind: 'value_limit', maxCents }];
    expect(reserved(limit(100), { act })?.status).toBe('eligible');
    expect(reserved(limit(99), { act })).toEqual({
      id: 'p1',
      status: 'blocked',
      reasons: [{ code: 'value_limit', reservation: 0 }],
    });
    expect(reserved(limit(0), { act: { ...act, amountCents: null } })?.status).toBe('eligible');
  });

  it('blocks a person outside a validity period or while suspended', () => {
    const at = '2026-11-22T12:00:00-03:00';
    expect(reserved([{ kind: 'validity', from: at, to: null }])?.status).toBe('eligible');
    expect(reserved([{ kind: 'validity', to: at }])?.reasons).toEqual([{ code: 'validity', reservation: 0 }]);
    expect(reserved([{ kind: 'validity', from: '2026-11-22T12:00:01-03:00' }])?.status).toBe('blocked');
    expect(reserved([{ kind: 'suspended' }])?.reasons).toEqual([{ code: 'suspended', reservation: 0 }]);
  });

  it('applies only those restrictions (reservations) of a person that match the act', () => {
    const suspended = (scope: object): string | undefined =>
      reserved([{ kind: 'suspended', ...scope }])?.status;
    expect(suspended({ powers: ['sign'], channels: ['app', 'bankline'], products: ['credit'] })).toBe(
      'blocked',
    );
    expect(suspended({ powers: [], channels: [], products: [] })).toBe('blocked');
    expect(suspended({ powers: ['pay'] })).toBe('eligible');
    expect(suspended({ channels: ['app'] })).toBe('eligible');
    expect(suspended({ products: ['fx'] })).toBe('eligible');
    const act = { power: 'sign', channel: 'bankline', amountCents: 1 };
    expect(reserved([{ kind: 'suspended', products: ['credit'] }], { act })?.status).toBe('eligible');
  });

  it('reports all reasons why a person cannot sign: restrictions in input order, then the operator status', () => {
    const [person] = decided({
      people: [
        {
          id: 'p1',
          operator: { active: false, accountAccess: false },
          reservations: [
            { kind: 'other', text: 'with the board' },
            { kind: 'value_limit', maxCents: 10_000_000 },
            { kind: 'suspended' },
            { kind: 'validity', from: '2027-01-01T00:00:00Z' },
          ],
        },
        ...['p2', 'p3', 'p4'].map(eligible),
      ],
    }).people;
    expect(person).toEqual({
      id: 'p1',
      status: 'blocked',
      reasons: [
        { code: 'other', reservation: 0 },
        { code: 'suspended', reservation: 2 },
        { code: 'validity', reservation: 3 },
        { code: 'operator_inactive' },
        { code: 'no_account_access' },
      ],
    });
  });

  it('marks a person as uncertain if information is missing, unless something blocks them', () => {
    expect(reserved([{ kind: 'other', text: '?' }])?.status).toBe('uncertain');
    const people = (operator: null | undefined, reservations: Reservation[] = []) =>
      decided({
        people: [
          { id: 'p1', ...(operator === null && { operator }), reservations },
          ...['p2', 'p3', 'p4'].map(eligible),
        ],
      }).people[0];
    expect(people(null)).toEqual({ id: 'p1', status: 'uncertain', reasons: [{ code: 'operator_unknown' }] });
    expect(people(undefined)?.status).toBe('uncertain');
    expect(people(null, [{ kind: 'suspended' }])?.status).toBe('blocked');
  });

  it('treats people with inactive or unknown online-banking access as eligible if the case does not require channel access', () => {
    const people = [
      uncertain('p1'),
      { id: 'p2', operator: { active: false, accountAccess: true } },
      { id: 'p3' },
    ];
    const output = decided({ requiresChannelAccess: false, people, groups: [group('A', 'p1', 'p2', 'p3')] });
    expect(output.people.map(({ status }) => status)).toEqual(['eligible', 'eligible', 'eligible']);
    expect(output.coalitions.total).toBe(3);
  });

  it('lists people in input order', () => {
    const people = ['p4', 'p1', 'p3', 'p2'].map(eligible);
    expect(decided({ people }).people.map(({ id }) => id)).toEqual(['p4', 'p1', 'p3', 'p2']);
  });
});
