import { describe, expect, it } from 'vitest';
import { group, newCase, requires, rule } from '../../../test/quorum/case.ts';
import { decided } from '../../../test/quorum/engine-case.ts';
import type { QuorumInput } from '../contract.ts';

describe('rules', () => {
  const applies = (more: object, act: Partial<QuorumInput['act']> = {}): boolean =>
    decided({
      act: { ...newCase().act, ...act },
      rules: [rule('r1', [{ id: 'a1', requires: requires({ A: 1 }) }], more)],
    }).alternatives.length === 1;

  it('applies a rule by power, channel and product', () => {
    expect(applies({ channels: [], products: [] })).toBe(true);
    expect(applies({ channels: ['app', 'bankline'], products: ['credit'] })).toBe(true);
    expect(applies({ power: 'pay' })).toBe(false);
    expect(applies({ channels: ['app'] })).toBe(false);
    expect(applies({ products: ['fx'] })).toBe(false);
  });

  it('a rule applies to an act that names no product only if the rule is not limited to certain products', () => {
    const act = { power: 'sign', amountCents: 1, channel: 'bankline' };
    const total = (products: string[]): number =>
      decided({ act, rules: [rule('r1', [{ id: 'a1', requires: requires({ A: 1 }) }], { products })] })
        .alternatives.length;
    expect(total([])).toBe(1);
    expect(total(['credit'])).toBe(0);
  });

  it('applies a rule from its start, inclusive, to its end, exclusive', () => {
    const at = '2026-11-22T15:00:00Z';
    expect(applies({ from: at, to: null })).toBe(true);
    expect(applies({ from: null, to: at })).toBe(false);
    expect(applies({ from: '2026-11-22T15:00:01Z' })).toBe(false);
  });

  it('applies a rule to amounts in its half-open band, or to any act if it has no band', () => {
    const band = { minCents: 100, maxCents: 200 };
    expect([99, 100, 199, 200].map((amountCents) => applies({ band }, { amountCents }))).toEqual([
      false,
      true,
      true,
      false,
    ]);
    expect(applies({ band }, { amountCents: null })).toBe(false);
    expect(applies({ band: {} }, { amountCents: null })).toBe(false);
    expect(applies({ band: { minCents: null, maxCents: null } }, { amountCents: 0 })).toBe(true);
    expect(applies({}, { amountCents: null })).toBe(true);
  });

  it('accepts a coalition that satisfies any one of several rules', () => {
    const output = decided({
      groups: [group('A', 'p1', 'p2'), group('B', 'p3')],
      rules: [
        rule('r1', [{ id: 'a1', requires: requires({ A: 2 }) }]),
        rule('r2', [{ id: 'a1', requires: requires({ B: 1 }) }], { version: 7 }),
      ],
    });
    expect(output.coalitions.minimal).toEqual([['p3'], ['p1', 'p2']]);
    expect(output.alternatives.map((one) => [one.rule, one.version, one.alternative])).toEqual([
      ['r1', 1, 'a1'],
      ['r2', 7, 'a1'],
    ]);
  });
});
