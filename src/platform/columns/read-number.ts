import { readNumber } from '../../shared/written/number.ts';
import { plainNumber } from './json.ts';
import { type ColumnRule, decimalDigits, type ReadValue } from './rule.ts';

/** Whether the text is infinity as Python, R or PostgreSQL print it. */
export const isInfinity = (text: string): boolean => /^-?(inf|Inf|Infinity)$/.test(text);

/** Returns the number with a decimal point and without grouping. */
type Notation = (text: string, isNumber?: boolean) => string | undefined;

const writtenNotation =
  ({ decimal }: ColumnRule): Notation =>
  (text, isNumber) =>
    decimal === undefined && text.includes(',')
      ? undefined
      : readNumber(text)?.[isNumber ? '.' : (decimal ?? '.')];

/**
 * A number with a decimal comma. Points may only separate thousands, so that 1,234.56 is rejected rather than
 * misread.
 */
const commaNumber = /^[+-]?(?:\d{1,3}(?:\.\d{3})+|\d+)(?:,\d*)?$/;

const plainNotation =
  ({ decimal }: ColumnRule): Notation =>
  (text, isNumber) => {
    if (isNumber) return plainNumber(text);
    if (decimal !== ',') return text;
    return commaNumber.test(text) ? text.replaceAll('.', '').replace(',', '.') : undefined;
  };

const integerBounds = { int: 2n ** 31n, long: 2n ** 63n } as const;

/** Fits a number into an integer or decimal type. Trailing zeros beyond the scale may be dropped. */
const exactFit = ({ type }: ColumnRule): ((number: string) => string | undefined) => {
  const bound = type === 'int' || type === 'long' ? integerBounds[type] : undefined;
  const { precision, scale } = decimalDigits(type) ?? { precision: type === 'int' ? 9 : 18, scale: 0 };
  const room = precision - scale;
  const canonical = new RegExp(
    `^-?(?:0${room > 0 ? `|[1-9]\\d{0,${room - 1}}` : ''})${scale > 0 ? `\\.\\d{${scale}}` : ''}$`,
  );
  return (number) => {
    if (canonical.test(number)) return number;
    const [, sign, digits, fraction = ''] = /^(?:\+|(-))?(\d+)(?:\.(\d*))?$/.exec(number) ?? [];
    if (digits === undefined || /[1-9]/.test(fraction.slice(scale))) return undefined;
    const significant = digits.replace(/^0+/, '');
    const whole = `${sign ?? ''}${significant || '0'}`;
    if (bound)
      return significant.length < 20 && BigInt(whole) >= -bound && BigInt(whole) < bound ? whole : undefined;
    if (significant.length > room) return undefined;
    return scale === 0 ? whole : `${whole}.${fraction.slice(0, scale).padEnd(scale, '0')}`;
  };
};

const significantDigits = (number: string): string => number.replace(/e.*|\D/g, '').replace(/^0+|0+$/g, '');

/** Whether an integer survives conversion to a float: the float equals it, or prints with the same digits. */
const keepsDigits = (integer: string, value: number, round: (value: number) => number): boolean => {
  if (BigInt(integer) === BigInt(value)) return true;
  for (let digits = 1; digits <= 17; digits++) {
    const printed = value.toPrecision(digits);
    if (round(Number(printed)) === value) return significantDigits(printed) === significantDigits(integer);
  }
  return false;
};

const floatNumber = /^[ \t\n\f\r]*[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[ \t\n\f\r]*$/;
const floatWord = /^[ \t\n\f\r]*[+-]?(?:nan|inf|infinity)[ \t\n\f\r]*$/i;

/**
 * Fits a number into a float type. Fractions may be rounded. Overflow is rejected, and so are underflow and
 * integers that lose digits, unless the rule accepts `roundedFloats`.
 */
const floatFit = ({ type, accept }: ColumnRule): ((number: string) => string | undefined) => {
  const [round, exactBelow] = type === 'float' ? [Math.fround, 2 ** 24] : [Number, 2 ** 53];
  const mayRound = accept.includes('roundedFloats');
  return (number) => {
    if (!floatNumber.test(number)) return floatWord.test(number) ? number.trim() : undefined;
    const value = round(Number(number));
    if (!Number.isFinite(value)) return undefined;
    const isChanged =
      value === 0
        ? /^[^eE]*[1-9]/.test(number)
        : Math.abs(value) >= exactBelow && /^[+-]?\d+$/.test(number) && !keepsDigits(number, value, round);
    return isChanged && !mayRound ? undefined : number.trim();
  };
};

export const numberReader = (rule: ColumnRule): ReadValue => {
  const isFloat = rule.type === 'float' || rule.type === 'double';
  const notation = rule.accept.includes('writtenNumbers') ? writtenNotation(rule) : plainNotation(rule);
  const fitted = isFloat ? floatFit(rule) : exactFit(rule);
  const hasWords = isFloat && rule.accept.includes('writtenNumbers');
  return (text, isNumber) => {
    const number = notation(text, isNumber);
    if (number !== undefined) return fitted(number);
    return hasWords && (isInfinity(text) || /^nan$/i.test(text)) ? text : undefined;
  };
};
