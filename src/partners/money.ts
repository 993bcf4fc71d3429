import { z } from 'zod';

/**
 * Parses decimal text with a point (`"200000.00"`, `"0.5"`, `"7"`) into cents, without floating-point
 * rounding. Returns undefined if the text is not such an amount, has a third decimal, or exceeds 2^53 − 2
 * cents (one cent is added to inclusive limits, and the result must remain a safe integer).
 */
export const centsOf = (text: string): number | undefined => {
  const match = /^(\d{1,14})(?:\.(\d{1,2}))?$/.exec(text);
  if (!match) return undefined;
  const cents = Number(`${match[1]}${(match[2] ?? '').padEnd(2, '0')}`);
  return cents < Number.MAX_SAFE_INTEGER ? cents : undefined;
};

/** An amount in BRL as partners write it, read into cents. */
export const amount = z.string().transform((text, context) => {
  const cents = centsOf(text);
  if (cents !== undefined) return cents;
  context.addIssue('expected an amount in BRL as text, such as "200000.00"');
  return z.NEVER;
});

/** A JSON number of up to 15 digits prints as it was written, so its cents are exact below this amount. */
const maxExactNumber = 1e13;

/**
 * An amount in BRL, as text or as a JSON number that is exact in cents, read into cents. Its declared input is text, because
 * `.pipe()` on a schema of text accepts no wider one.
 */
export const decimalCents = z.union([z.string(), z.number()]).transform((value, context) => {
  const isExact = typeof value === 'string' || value < maxExactNumber;
  const cents = isExact ? centsOf(String(value)) : undefined;
  if (cents !== undefined) {
    return cents;
  }

  context.addIssue('expected an amount in BRL with at most two decimals, such as "200000.00" or 200000');
  return z.NEVER;
}) as unknown as typeof amount;
