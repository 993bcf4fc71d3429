import { plainDatePattern } from './read-date.ts';
import { type ColumnRule, decimalDigits, isTemporal } from './rule.ts';

/**
 * Regular expressions for the JSON values that need no parsing by `ruleReader`, because a DuckDB cast gives the same
 * result. `string` is matched against the bytes between the quotes, decoded as Latin-1.
 */
export type CastablePatterns = Partial<Record<'string' | 'number' | 'boolean', string>>;

/** Any text without an escape, number without an exponent, or boolean. */
export const simpleValues = {
  string: String.raw`[^"\\]+`,
  number: String.raw`-?\d+(?:\.\d+)?`,
  boolean: '(?:true|false)',
} as const;

const numberPattern = (wholeDigits: number, scale: number): string => {
  const whole = wholeDigits > 0 ? String.raw`(?:[1-9]\d{0,${wholeDigits - 1}}|0)` : '0';
  return scale > 0 ? String.raw`-?${whole}(?:\.\d{1,${scale}})?` : `-?${whole}`;
};

const fittingNumber = ({ type }: ColumnRule): string => {
  // Exclude negative zero, such as `-0.0`. Whether it keeps its sign depends on the rule, so `ruleReader` must read it.
  if (type === 'float' || type === 'double')
    return String.raw`(?!-[0.]+[^\d.])${numberPattern(type === 'float' ? 7 : 15, 30)}`;

  const { precision, scale } = decimalDigits(type) ?? { precision: type === 'int' ? 9 : 18, scale: 0 };
  return numberPattern(precision - scale, scale);
};

/**
 * Returns patterns for the values of a column that DuckDB can cast directly. Returns undefined if the column's typical
 * values need `ruleReader`, such as dates with a custom `format`.
 */
export const castablePatterns = (rule: ColumnRule): CastablePatterns | undefined => {
  const { type, accept, format, decimal, document } = rule;
  if (document || decimal === ',' || type === 'binary' || type === 'time') return undefined;
  if (isTemporal(type)) return format === undefined ? { string: plainDatePattern(type) } : undefined;

  switch (type) {
    case 'string':
      // Exclude text with combining accents, which needs normalising. In UTF-8, they start with byte 0xCC or 0xCD.
      return accept.includes('normalizedText')
        ? { ...simpleValues, string: String.raw`[^"\\\xcc\xcd]+` }
        : simpleValues;
    case 'boolean':
      return { string: simpleValues.boolean, boolean: simpleValues.boolean };
    case 'uuid':
      return { string: String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}` };
    default:
      return { string: fittingNumber(rule), number: fittingNumber(rule) };
  }
};
