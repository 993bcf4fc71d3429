// Money and percentages as integers scaled to their last decimal place, so that they never pass through a
// double.

/**
 * Parses a decimal into an integer scaled by 10^`places`: `decimalOf('1.5', 4)` is 15000n. Extra digits are
 * rounded, with ties away from zero. Returns undefined for invalid text.
 */
export const decimalOf = (text: string, places: number): bigint | undefined => {
  const [, sign, whole = '', fraction = ''] = /^(-?)(\d+)(?:\.(\d+))?$/.exec(text) ?? [];
  if (sign === undefined) return undefined;
  const digits = BigInt(whole + fraction.slice(0, places).padEnd(places, '0'));
  const rounded = (fraction[places] ?? '0') >= '5' ? digits + 1n : digits;
  return sign === '-' ? -rounded : rounded;
};

/** Formats a scaled integer as a decimal: `decimalText(15000n, 4)` is `1.5000`. */
export const decimalText = (value: bigint, places: number): string => {
  const digits = String(value < 0n ? -value : value).padStart(places + 1, '0');
  const whole = digits.slice(0, digits.length - places);
  return `${value < 0n ? '-' : ''}${whole}${places > 0 ? `.${digits.slice(-places)}` : ''}`;
};

/** Divides and rounds to the nearest integer, with ties upwards. Both operands must be non-negative. */
export const dividedRound = (dividend: bigint, divisor: bigint): bigint =>
  (2n * dividend + divisor) / (2n * divisor);
