import { type CopyText, writeAscii } from './copy-text.ts';

// Like JavaScript, PostgreSQL prints the fewest digits that parse back to the same float (since version 12,
// with the Ryu algorithm). They differ in two cases. If the text lies exactly halfway between two floats,
// JavaScript uses it when the mantissa is even, and PostgreSQL never does. If two texts are equally close,
// PostgreSQL picks the even digit.

type Precision = { readonly bits: number; readonly maxDigits: number };

const double: Precision = { bits: 53, maxDigits: 15 };
const single: Precision = { bits: 24, maxDigits: 6 };

/**
 * Whether the decimal number with these `digits` and `exponent`, in scientific notation, lies exactly halfway
 * between the float `value` and an adjacent float. `bits` is the mantissa size; `value` must be at least
 * 2^(bits-1).
 */
const isHalfWay = (value: number, digits: string, exponent: number, bits: number): boolean => {
  const exact = BigInt(value);
  const below = exact.toString(2).length - bits;
  if (below < 0) return false;
  const scale = digits.length - 1 - exponent;
  const factor = scale > 0 ? 10n ** BigInt(scale) : 1n;
  const shown = BigInt(digits) * (scale < 0 ? 10n ** BigInt(-scale) : 1n);
  const gap = 2n * (shown - exact * factor);
  const step = (1n << BigInt(below)) * factor;
  // Below a power of two the floats are twice as dense.
  const isPower = exact === 1n << BigInt(below + bits - 1);
  return gap === step || gap === -step || (isPower && 2n * gap === -step);
};

/** Like `toExponential`, but rounds an exact half to the even digit instead of up. */
const toEvenExponential = (value: number, digits: number): string => {
  const rounded = value.toExponential(digits - 1);
  const [mantissa = '', exponent] = value.toExponential(40).split('e');
  const exact = mantissa.replace('.', '');
  const isHalf = exact[digits] === '5' && /^0*$/.test(exact.slice(digits + 1));
  if (!isHalf || Number(exact[digits - 1]) % 2 === 1) return rounded;
  return `${exact[0]}.${exact.slice(1, digits)}e${exponent}`;
};

const shortest = (value: number, precision: Precision): { digits: string; exponent: number } => {
  const { bits, maxDigits } = precision;
  const isSame = (text: string): boolean =>
    precision === double ? Number(text) === value : Math.fround(Number(text)) === value;
  let count = precision === double ? value.toExponential().replace(/e.*|\./g, '').length : 1;
  for (; ; count++) {
    const text = count >= maxDigits ? toEvenExponential(value, count) : value.toExponential(count - 1);
    if (!isSame(text)) continue;
    const [mantissa = '', power] = text.split('e');
    const digits = mantissa.replace('.', '');
    const exponent = Number(power);
    if (value >= 2 ** (bits - 1) && isHalfWay(value, digits, exponent, bits)) continue;
    return { digits: digits.replace(/0+$/, '') || '0', exponent };
  }
};

const zero = { digits: '0', exponent: 0 };

/** Writes a float of 4 or 8 bytes as PostgreSQL prints `real` and `double precision`. */
export const writeFloat = (out: CopyText, value: number, size: number): void => {
  // SQL Server has no NaN or infinity, so the bytes are corrupt. The search for the shortest digits would
  // never end on NaN.
  if (!Number.isFinite(value)) throw new RangeError(`invalid float value ${value}`);
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  const precision = size === 8 ? double : single;
  const { digits, exponent } = value === 0 ? zero : shortest(Math.abs(value), precision);
  writeAscii(out, sign + layOut(digits, exponent, precision.maxDigits));
};

const layOut = (digits: string, exponent: number, maxDigits: number): string => {
  if (exponent < -4 || exponent >= maxDigits) {
    const fraction = digits.length > 1 ? `.${digits.slice(1)}` : '';
    const power = String(Math.abs(exponent)).padStart(2, '0');
    return `${digits[0]}${fraction}e${exponent < 0 ? '-' : '+'}${power}`;
  }
  if (exponent < 0) return `0.${'0'.repeat(-exponent - 1)}${digits}`;
  if (digits.length <= exponent + 1) return digits.padEnd(exponent + 1, '0');
  return `${digits.slice(0, exponent + 1)}.${digits.slice(exponent + 1)}`;
};
