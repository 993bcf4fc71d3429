import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decimalOf, decimalText, dividedRound } from './decimal.ts';

describe('fixed-point decimals', () => {
  it.each([
    ['30000', 2, 3_000_000n],
    ['300000.0001', 2, 30_000_000n],
    ['0.005', 2, 1n],
    ['-0.0050', 2, -1n],
    ['1.9500', 4, 19_500n],
    ['922337203685477.5807', 4, 9_223_372_036_854_775_807n],
  ])('parses the decimal text %s into an integer scaled to %i decimal places', (text, places, value) => {
    expect(decimalOf(text, places)).toBe(value);
  });

  it.each(['', '.5', '1,5', '1e3', ' 1', '1.', 'NaN'])('rejects "%s" as a decimal', (text) => {
    expect(decimalOf(text, 2)).toBeUndefined();
  });

  it('any decimal keeps its value when it is formatted as text and parsed again', () => {
    fc.assert(
      fc.property(fc.bigInt(-(10n ** 20n), 10n ** 20n), fc.integer({ min: 0, max: 13 }), (value, places) => {
        expect(decimalOf(decimalText(value, places), places)).toBe(value);
      }),
    );
  });

  it('rounds a division to the nearest integer, with ties upwards', () => {
    expect([dividedRound(5n, 2n), dividedRound(4n, 3n), dividedRound(5n, 3n)]).toEqual([3n, 1n, 2n]);
  });
});
