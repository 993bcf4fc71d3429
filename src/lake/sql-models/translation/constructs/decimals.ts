/**
 * Exact decimal arithmetic. Since release 477, Trino drops decimal places if a result's type would exceed 38 digits,
 * however small the values are (trinodb/trino#26422). Every decimal `sum` has 38.
 */
import type { Context } from './construct.ts';
import { as, bind, decimal, guard, lastPlace, precision, scale, type Value } from './value.ts';

export const maxDigits = 38;

/** The decimal places that the rounding rule always leaves to a product or a quotient. */
export const keptPlaces = 6;

/** A type's digits before and after the point. */
export type Width = { readonly whole: number; readonly places: number };

export const widthOf = (type: string): Width => ({
  whole: precision(type) - scale(type),
  places: scale(type),
});

/** The digits that the exact result of `+`, `-` or `*` needs, without a sum's carry. */
export const resultWidth = (a: Width, operator: string, b: Width): Width =>
  operator === '*'
    ? { whole: a.whole + b.whole, places: a.places + b.places }
    : { whole: Math.max(a.whole, b.whole), places: Math.max(a.places, b.places) };

/** Whether the rounding rule drops places from the result of `+`, `-` or `*`. */
export const isRounded = (a: Width, operator: string, b: Width): boolean => {
  const { whole, places } = resultWidth(a, operator, b);
  return whole + places > maxDigits && (operator !== '*' || places > keptPlaces);
};

/** A constant needs only the digits that it has, whatever its type. */
const wholeDigits = ({ type, constant }: Value): number =>
  constant?.text?.replace(/^-?0*|\..*/g, '').length ?? widthOf(type).whole;

const narrowed = (value: Value, whole: number): string => {
  const places = scale(value.type);
  const type = `DECIMAL(${whole + places},${places})`;
  if (wholeDigits(value) <= whole) return as(value.sql, type);

  const limit = decimal(10n ** BigInt(whole));
  return bind(
    [value.sql],
    (x) => `IF(abs(${x}) >= ${limit}, ${guard('multiply such long decimals exactly')}, ${as(x, type)})`,
  );
};

/** The factors share the digits that the product's places leave. The shorter one gets what it needs, up to half. */
const narrowedProduct = (a: Value, b: Value): string => {
  const [shorter, longer] = wholeDigits(a) <= wholeDigits(b) ? [a, b] : [b, a];
  const available = maxDigits - scale(a.type) - scale(b.type);
  const share = Math.min(Math.max(wholeDigits(shorter), 1), Math.floor(available / 2));

  return `${narrowed(shorter, share)} * ${narrowed(longer, available - share)}`;
};

/** Prints `+`, `-` or `*` of exact numbers so that the result keeps its scale. An operand that does not fit fails the statement. */
export const exactArithmetic = (context: Context, a: Value, operator: string, b: Value): string => {
  const keepsScale =
    context.decimalRule === 'exact' || !isRounded(widthOf(a.type), operator, widthOf(b.type));
  if (keepsScale) return `${a.sql} ${operator} ${b.sql}`;

  if (operator === '*') return narrowedProduct(a, b);

  const common = `DECIMAL(${maxDigits},${Math.max(scale(a.type), scale(b.type))})`;
  return `${as(a.sql, common)} ${operator} ${as(b.sql, common)}`;
};

/** Prints the decimal of this type that has so many units of its last place. */
export const fromUnits = (context: Context, units: Value, type: string): string => {
  const places = scale(type);
  const keepsScale =
    context.decimalRule === 'exact' || !isRounded(widthOf(units.type), '*', { whole: 0, places });
  if (keepsScale) return as(`${units.sql} * ${lastPlace(places)}`, type);

  // Narrowing would leave a DECIMAL(38,18) only two whole digits, so the point is moved in text.
  return as(`${as(units.sql, 'VARCHAR')} || 'E-${places}'`, type);
};
