import { describe, expect, it } from 'vitest';
import { newCase, requires, rule } from '../../../test/quorum/case.ts';
import { asking, decided } from '../../../test/quorum/engine-case.ts';
import type { QuorumInput } from '../contract.ts';
import { decide } from './engine.ts';
import { toVersion2 } from './upgrade-input.ts';

it('a decision holds only until (stableUntil) the start of a restriction, even if the restriction is on a membership that begins later', () => {
  const members = [
    { person: 'p1', to: '2028-01-01T00:00:00Z' },
    {
      person: 'p1',
      from: '2028-01-01T00:00:00Z',
      reservations: [{ kind: 'validity' as const, from: '2027-01-01T00:00:00Z' }],
    },
  ];
  expect(decided({ version: 2, groups: [{ id: 'A', members }] })).toMatchObject({
    verdict: 'quorum',
    stableUntil: '2027-01-01T00:00:00Z',
  });
});

describe('a version 1 rule for the power "*", after conversion to version 2', () => {
  it.each([
    ['sign', 'no_quorum'],
    ['*', 'quorum'],
  ])(
    'converting a rule for the power "*" from input version 1 to 2 keeps "*" literal, not a wildcard: the power "%s" gives %s in both',
    (power, verdict) => {
      const input = newCase({
        act: { power, amountCents: null, channel: 'bankline' },
        rules: [rule('r1', [{ id: 'a1', requires: requires({ A: 1 }) }], { power: '*' })],
      });
      expect([decide(input).verdict, decide(toVersion2(input)).verdict]).toEqual([verdict, verdict]);
    },
  );
});

describe('a case that was not validated', () => {
  it.each<[string, Partial<QuorumInput>, string]>([
    ['an invalid instant', { at: 'today' }, 'today'],
    ['an unknown person', asking({ A: 1 }, { mandatory: ['nobody'] }), 'nobody'],
    ['an unknown group', asking({ missing: 1 }), 'missing'],
    ['an unknown fact', { version: 2, ...asking({ A: 1 }, { needs: ['approval'] }) }, 'approval'],
  ])('deciding an unvalidated case throws an error if the case has %s', (_, more, found) => {
    expect(() => decide(newCase(more))).toThrow(`found "${found}"`);
  });
});
