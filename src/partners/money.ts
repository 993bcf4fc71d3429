import { z } from 'zod';

/** One cent is added to an inclusive limit, and the result must remain a safe integer. */
const maxCents = Number.MAX_SAFE_INTEGER - 1;

const decimal = /^(\d{1,40})(?:\.(\d{1,40}))?(?:e([+-]?\d{1,3}))?$/i;

/** `"200.000"` is R$ 200 with three decimals, or R$ 200,000 as Brazilians write it. */
const ambiguous = /^[1-9]\d{0,2}\.\d{3}$/;

/**
 * Parses decimal text with a point (`"200000.00"`, `"7"`, `"500000.0000"`, `"5E+5"`) into cents, without
 * floating-point rounding. Returns undefined if the text is not such an amount, or has a fraction of a cent. An amount
 * above `maxCents`, which services use to mean "no limit", is read as `maxCents`.
 */
export const centsOf = (text: string): number | undefined => {
  const match = decimal.exec(text);
  if (!match || ambiguous.test(text)) return undefined;

  const [, whole = '', fraction = '', exponent = '0'] = match;
  const shift = Number(exponent) + 2 - fraction.length;
  const digits = BigInt(whole + fraction);
  const scale = 10n ** BigInt(Math.abs(shift));
  if (shift < 0 && digits % scale !== 0n) return undefined;

  const cents = shift < 0 ? digits / scale : digits * scale;
  return cents > maxCents ? maxCents : Number(cents);
};

const toCents =
  (expected: string) =>
  (given: string | number, context: z.RefinementCtx): number => {
    const cents = centsOf(String(given));
    if (cents !== undefined) return cents;

    context.addIssue(expected);
    return z.NEVER;
  };

const expectedText = 'expected an amount in BRL as text with two decimals, such as "200000.00"';

/** An amount in BRL as text, such as `"1500.00"`, read into cents. A number is refused, because its unit is unknown. */
export const decimalCents = z
  .string({
    error: ({ input }) =>
      typeof input === 'number'
        ? `${expectedText}; an adapter reads a number of reais with centsFromReais`
        : expectedText,
  })
  .transform(toCents(expectedText));

/** A JSON number of reais, such as `1500.5`, read into cents. */
export const centsFromReais = z
  .number()
  .transform(toCents('expected a number of reais with at most two decimals, such as 1500.5'));
