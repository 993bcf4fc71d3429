import { expect, it } from 'vitest';
import { z } from 'zod';
import { centsFromReais, decimalCents } from './money.ts';

const noLimit = Number.MAX_SAFE_INTEGER - 1;

it.each([
  ['1500.00', 150_000],
  ['500000.0000', 50_000_000],
  ['500000.000', 50_000_000],
  ['5E+5', 50_000_000],
  ['1.2345e2', 12_345],
  ['0E-8', 0],
  ['99999999999999.99', noLimit],
  ['1.7976931348623157E308', noLimit],
])('reads the text %j as %i cents', (amount, cents) => expect(decimalCents.parse(amount)).toBe(cents));

it.each(['1500.001', '5E-3', '-1', '1,50', '200.000', '1.500.000', null])(
  'refuses the text %j, which is not exact in cents or has two readings',
  (amount) => expect(decimalCents.safeParse(amount).success).toBe(false),
);

it('leaves a number to another schema, and names the one for reais', () => {
  expect(z.union([decimalCents, z.int()]).parse(150_000)).toBe(150_000);
  expect(() => decimalCents.parse(150_000)).toThrow('centsFromReais');
});

it.each([
  [2_000_000, 200_000_000],
  [0.29, 29],
  [1.1, 110],
  [9_999_999_999_999.99, 999_999_999_999_999],
  [1e21, noLimit],
])('reads %j reais as %i cents', (amount, cents) => expect(centsFromReais.parse(amount)).toBe(cents));

it.each([1.005, 0.1 + 0.2, -1, '1500.00', null])('refuses %j as a number of reais', (amount) =>
  expect(centsFromReais.safeParse(amount).success).toBe(false),
);
