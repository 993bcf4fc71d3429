import { describe, expect, it } from 'vitest';
import type { QuorumInput } from '../../../quorum/contract.ts';
import type { RedecidedOrder } from '../../judge/check-signatures.ts';
import { isFromOtherData } from '../../judge/decisions.ts';
import { checkResolutions } from '../../review/check-resolutions.ts';
import type { OrderView } from '../../view/view.ts';
import { applyResolutions } from './resolution.ts';
import type { Resolution } from './schema.ts';

const inputWith = (text: string): QuorumInput => ({
  at: '2026-11-22T12:00:00Z',
  act: { power: 'sign', amountCents: 100, channel: 'bankline' },
  requiresChannelAccess: false,
  groups: [{ id: 'A', members: [{ person: 'p1' }] }],
  rules: [
    {
      id: 'r1',
      version: 1,
      coverage: 'complete',
      power: 'sign',
      alternatives: [{ id: 'a1', requires: [{ group: 'A', min: 1 }] }],
    },
  ],
  people: [{ id: 'p1', reservations: [{ kind: 'other', text, powers: ['sign'] }] }],
});

const seen = inputWith('depende do conselho');

/** The minimal order view that `checkResolutions` needs. */
const order = {
  requester: { type: 'company', document: '11222333000181' },
  guarantors: [],
  parties: [{ people: [{ id: 'p1', reasons: [{ code: 'other', reservation: 0 }] }] }],
} as unknown as OrderView;

const settled = (outcome: 'applies' | 'does_not_apply') => {
  const settlement = { kind: 'reservation', party: 0, person: 'p1', reservation: 0, outcome } as const;
  const { violations, bound } = checkResolutions(order, [seen], [settlement]);
  expect(violations).toEqual([]);
  return bound;
};

describe('a reviewed free-text restriction on a signer (reservation)', () => {
  it('a free-text restriction on a signer becomes a suspension if the reviewer confirms it, and a limit that no amount exceeds if not', () => {
    expect(applyResolutions(seen, settled('applies')).people[0]?.reservations).toEqual([
      { kind: 'suspended', powers: ['sign'] },
    ]);
    expect(applyResolutions(seen, settled('does_not_apply')).people[0]?.reservations).toEqual([
      { kind: 'value_limit', maxCents: Number.MAX_SAFE_INTEGER, powers: ['sign'] },
    ]);
  });

  it('an order that was decided without the note of upheld restrictions is not taken to have changed', () => {
    const upheld = applyResolutions(seen, settled('applies'));
    const { upheldReservations, ...context } = upheld.context ?? {};
    const stored = { ...upheld, context };
    const again = {
      inputs: [JSON.stringify(stored)],
      decision: { parties: [{ input: JSON.stringify(upheld) }] },
    };

    expect(upheldReservations).toEqual([{ person: 'p1', reservation: 0, text: 'depende do conselho' }]);
    expect(isFromOtherData(again as unknown as RedecidedOrder)).toBe(false);
  });

  it("ignores the reviewer's answer if the partner has since changed the restriction's text", () => {
    const now = inputWith('suspenso por decisão judicial');
    expect(applyResolutions(now, settled('does_not_apply'))).toEqual(now);
  });
});

it.each<[string, Resolution, string]>([
  ['a fact that is on record', { kind: 'fact', party: 0, fact: 'ata', outcome: 'holds' }, '/fact'],
  [
    'a term that is not in doubt',
    { kind: 'term', party: 0, person: 'p1', group: 'A', outcome: 'renewed' },
    '',
  ],
  ['a term in an unknown role', { kind: 'term', party: 0, person: 'p1', group: 'B', outcome: 'renewed' }, ''],
  [
    "a relative for a company's reservation",
    { kind: 'relative', party: 0, person: 'p1', reservation: 0, name: 'Bia', email: 'bia@example.com' },
    '/kind',
  ],
])('refuses a review answer that matches no open question of the order: %s', (_, settlement, member) => {
  const input: QuorumInput = { ...seen, version: 2, facts: [{ id: 'ata', holds: false }] };
  expect(checkResolutions(order, [input], [settlement]).violations).toMatchObject([
    { pointer: `/settlements/0${member}` },
  ]);
});
