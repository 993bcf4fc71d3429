// Numbers as people and spreadsheets write them. Results are decimal text, so no digit passes through a double.

export type DecimalMark = '.' | ',';

export type WrittenNumber = {
  /** The value if the decimal mark is a point, such as `-1234.50`; undefined if it cannot be read that way. */
  readonly '.': string | undefined;
  /** The value if the decimal mark is a comma. */
  readonly ',': string | undefined;
  readonly unit?: 'R$' | '%';
  readonly exponent?: number;
};

const maxLength = 80;
const plainInteger = /^-?(?:0|[1-9]\d*)$/;
/**
 * A plain decimal such as `12.50`, the most common format after integers. It excludes a leading zero, and
 * exactly three decimals, where the point could be a thousands separator.
 */
const plainFraction = /^-?[1-9]\d*\.(?:\d\d?|\d{4,})$/;
const decorated =
  /^(\()?([-+−])?\s?(R\$\s*)?([-−(])?([\d.,](?:[\d.,\s]*\d)?)(?:[eE]([-+]?\d{1,3}))?\s?(%)?([-)])?$/;
/**
 * An amount with a credit or debit suffix, as on a bank statement (`1,00 D`). Cents are required, because `12
 * C` may be an apartment number.
 */
const debitCredit = /^(R\$\s*)?\d[\d.,]*[.,]\d\d\s?[CD]$/;
const bodies = {
  '.': /^(\d*|[1-9]\d{0,2}(?:,\d{3})+|[1-9]\d{0,2}(?:\s\d{3})+)(?:\.(\d+))?$/,
  ',': /^(\d*|[1-9]\d{0,2}(?:\.\d{3})+|[1-9]\d{0,2}(?:\s\d{3})+)(?:,(\d+))?$/,
} as const;

/**
 * Parses a number both with a decimal point and with a decimal comma: `1.234` is 1.234 or 1234, whereas
 * `1.234,5` has only one value. Accepts thousands separators, `R$`, `%` (12,5% is 0.125), exponents, and
 * negatives as `-1`, `1-`, `(1,00)` or `1,00 D`. Undefined if the text is not a number.
 */
export const readNumber = (text: string): WrittenNumber | undefined => {
  if (text.length > maxLength) return undefined;
  if (plainInteger.test(text)) return { '.': text, ',': text };
  if (plainFraction.test(text)) return { '.': text, ',': undefined };
  const parts = decorated.exec(text.trim());
  if (!parts && debitCredit.test(text))
    return readNumber(`${text.endsWith('D') ? '-' : ''}${text.slice(0, -1).trim()}`);
  if (!parts) return /[０-９]/.test(text) ? readNumber(text.normalize('NFKC')) : undefined;
  const [, open, sign, currency, inner, body = '', power, percent, close] = parts;
  const bracketed = open !== undefined || inner === '(';
  const signs = [open, sign, inner, close === '-' ? close : undefined].filter(Boolean).length;
  if (signs > 1 || bracketed !== (close === ')')) return undefined;
  // Reject text such as `(11)` and `11 987 654`, which is part of a telephone number rather than an amount.
  if (!currency && (bracketed ? /^\d\d$/ : /^\d+( \d+)+$/).test(body)) return undefined;
  const negative = signs === 1 && sign !== '+';
  const exponent = power === undefined ? undefined : Number(power);
  const shift = (exponent ?? 0) - (percent ? 2 : 0);
  const read = (mark: DecimalMark): string | undefined => {
    const [, whole, fraction = ''] = bodies[mark].exec(body) ?? [];
    if (whole === undefined || (exponent !== undefined && /\D/.test(whole))) return undefined;
    return shifted(negative, whole.replace(/\D/g, ''), fraction, shift);
  };
  const number = { '.': read('.'), ',': read(','), exponent };
  if (number['.'] === undefined && number[','] === undefined) return undefined;
  return currency || percent ? { ...number, unit: currency ? 'R$' : '%' } : number;
};

const shifted = (negative: boolean, whole: string, fraction: string, places: number): string => {
  const point = whole.length + places;
  const digits = '0'.repeat(Math.max(0, -point)) + (whole + fraction).padEnd(point, '0');
  const before = digits.slice(0, Math.max(0, point)).replace(/^0+/, '') || '0';
  const after = digits.slice(Math.max(0, point));
  return `${negative && /[1-9]/.test(digits) ? '-' : ''}${before}${after === '' ? '' : `.${after}`}`;
};

/** Whether a spreadsheet replaced a long number by its first digits, as in `2,02612E+11`. The rest is lost. */
export const isShortenedNumber = (text: string): boolean => {
  if (text.length > 22 || !text.includes('E+')) return false;
  const [, fraction = '', exponent] = /^\d(?:[.,](\d+))?E\+(\d\d)$/.exec(text) ?? [];
  return Number(exponent) >= 10 && fraction.length < Number(exponent);
};

/**
 * Parses an amount of money into cents: `1.250,50`, `R$ 1250.5`, `25.000`. Money has at most two decimals, so
 * a point or comma before exactly three digits separates thousands, unless `mark` names it as the decimal
 * separator. Undefined if the text is not an amount or has a fraction of a cent.
 */
export const readCents = (text: string, mark?: DecimalMark): bigint | undefined => {
  const number = readNumber(text);
  if (!number || number.unit === '%' || isShortenedNumber(text)) return undefined;
  // With an exponent, allow extra trailing zeros: they do not indicate a thousands separator.
  const digits = number.exponent === undefined ? /^(-?\d+)(?:\.(\d{1,2}))?$/ : /^(-?\d+)(?:\.(\d{1,2})0*)?$/;
  for (const value of mark ? [number[mark]] : [number[','], number['.']]) {
    const [, whole, fraction = ''] = digits.exec(value ?? '') ?? [];
    if (whole !== undefined) return BigInt(whole + fraction.padEnd(2, '0'));
  }
  return undefined;
};

/** Whether a number in an option, a setting or a query string is written like `30.000`, which may mean 30 or 30000. */
export const mayHaveThousands = (text: string): boolean => /^\s*[-+]?[1-9]\d{0,2}[.,]\d{3}\s*$/.test(text);

/** The error message for an ambiguous number such as `30.000`, which may mean 30 or 30000. */
export const thousandsSeparatorMessage =
  'expected a number without a thousands separator, such as 30000 or 1.5';
