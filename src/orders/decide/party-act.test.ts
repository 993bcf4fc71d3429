import { describe, expect, it } from 'vitest';
import type { QuorumInput, Rule } from '../../quorum/contract.ts';
import { decide } from '../../quorum/quorum.ts';
import type { OrderParty, OrderTerms } from '../model.ts';
import { partyPower, withGuarantorDoubt, withMissingAmountOpen } from './party-act.ts';

const power = 'sign_credit_contract';
const orderWith = (terms: Partial<OrderTerms>) => ({
  request: { power },
  terms: { consultsPowers: true, ...terms } as OrderTerms,
});
const guarantor: OrderParty = { role: 'guarantor', type: 'company', document: '11222333000181', index: 1 };
const rule: Rule = {
  id: 'r',
  version: 1,
  coverage: 'complete',
  power,
  alternatives: [{ id: 'a', mandatory: ['ana'], requires: [{ group: 'g', min: 1 }] }],
};
const input: QuorumInput = {
  at: '2026-01-01T00:00:00Z',
  act: { power, amountCents: null, channel: 'mobile' },
  requiresChannelAccess: false,
  groups: [{ id: 'g', members: [{ person: 'ana' }] }],
  rules: [rule],
  people: [{ id: 'ana' }],
};

describe('partyPower', () => {
  it.each([
    ['a guarantor company', {}, {}, 'sign_guarantee'],
    ["a guarantor company, by the area's setting", { guarantorPower: 'avalizar' }, {}, 'avalizar'],
    ['the requester', {}, { role: 'requester' }, power],
    ['an individual guarantor', {}, { type: 'person' }, power],
    ['a guarantor with declared signers', { consultsPowers: false }, {}, power],
  ] as const)(
    "checks a guarantor company's mandate for the power to give guarantees, and any other party for the order's own power: %s",
    (_, terms, party, expected) => {
      expect(partyPower(orderWith(terms), { ...guarantor, ...party })).toBe(expected);
    },
  );
});

describe('a missing amount with declared rules of version 1', () => {
  const verdictUnder = (rules: Rule[]) =>
    decide(withMissingAmountOpen({ ...input, rules }, orderWith({ consultsPowers: false }), guarantor))
      .verdict;

  it('an order without an amount has no quorum under a rule with a maximum amount, but has one under a rule with only a minimum', () => {
    expect(verdictUnder([{ ...rule, band: { maxCents: 100 } }])).toBe('no_quorum');
    expect(verdictUnder([{ ...rule, band: { minCents: 100 } }])).toBe('quorum');
  });
});

it("a guarantor company stays undetermined if the power configured for guarantees is unknown, whatever its rules say about the borrower's act", () => {
  const forbidding: Rule = { id: 'f', version: 1, coverage: 'complete', power, effect: 'forbid' };
  const order = orderWith({ lacksGuarantorPower: true });
  for (const rules of [[], [rule], [rule, forbidding]])
    expect(decide(withGuarantorDoubt({ ...input, rules }, order, guarantor)).verdict).toBe('undetermined');
});
