import { describe, expect, it } from 'vitest';
import { parseInput } from '../input/parse.ts';
import { decide } from './engine.ts';

const decided = ({ reservations = [] as object[], facts = [] as { id: string }[] }) => {
  const parsed = parseInput(
    JSON.stringify({
      version: 2,
      at: '2027-03-10T10:00:00-03:00',
      act: { power: 'sign_credit_contract', amountCents: 4_000_000, channel: 'bankline' },
      requiresChannelAccess: false,
      facts,
      people: [{ id: 'teo' }],
      groups: [{ id: 'attorneys', members: [{ person: 'teo', reservations }] }],
      rules: [
        {
          id: 'power-of-attorney',
          version: 1,
          coverage: 'complete',
          power: '*',
          alternatives: [
            { id: 'one', requires: [{ group: 'attorneys', min: 1 }], needs: facts.map(({ id }) => id) },
          ],
        },
      ],
    }),
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
  return decide(parsed.input);
};

describe.each(['quarter', 'half_year'])(
  'a signer counts towards quorum only while the act fits in what remains of their amount limit per %s',
  (period) => {
    it.each([
      [5_000_000, 'quorum'],
      [5_000_001, 'no_quorum'],
    ])(
      'if a signer has already used %d cents of their amount limit for the period, the verdict is %s',
      (usedCents, verdict) => {
        const limit = { kind: 'period_limit', period, maxCents: 9_000_000, usedCents };
        expect(decided({ reservations: [limit] }).verdict).toBe(verdict);
      },
    );
  },
);

describe('a fact with an expiry date', () => {
  const withEnd = (to: string) => decided({ facts: [{ id: 'board', holds: true, to } as { id: string }] });

  it('treats a recorded fact as true until it expires, and reports the expiry as the time until which the decision holds', () => {
    const { verdict, stableUntil } = withEnd('2027-03-10T10:00:01-03:00');
    expect([verdict, Date.parse(stableUntil ?? '')]).toEqual(['quorum', Date.parse('2027-03-10T13:00:01Z')]);
  });

  it('treats a fact as unknown once it has expired', () => {
    expect(withEnd('2027-03-10T10:00:00-03:00')).toMatchObject({
      verdict: 'undetermined',
      reasons: ['facts_missing'],
    });
  });
});
