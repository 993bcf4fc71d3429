import { tokenize } from '../tsql/tokens.ts';
import { baseOf, digitsOf, familyOf, integerLimits, isUnicode, lengthOf } from '../tsql/typed.ts';

// Values on which an expression is evaluated, as PostgreSQL prints them.

/** Returns sample numbers: the limits of the type, and each constant with its two neighbours. */
const exactValues = (type: string, constants: readonly string[]): string[] => {
  const [precision, scale] = digitsOf({ type });
  const one = 10n ** BigInt(scale);
  const [min, max] = integerLimits[type] ?? [1n - 10n ** BigInt(precision), 10n ** BigInt(precision) - 1n];
  const near = constants.flatMap((text) => {
    const [whole = '', fraction = ''] = text.split('.');
    const units = BigInt(`0${whole}${fraction.padEnd(scale, '0').slice(0, scale)}`);
    return [units, units - 1n, units + 1n, -units];
  });
  return [0n, one, -one, 3n * one, (5n * one) / 2n, (-5n * one) / 2n, ...near, min, max]
    .filter((units) => units >= min && units <= max)
    .map((units) => {
      const digits = String(units < 0n ? -units : units).padStart(scale + 1, '0');
      return `${units < 0n ? '-' : ''}${scale > 0 ? `${digits.slice(0, -scale)}.${digits.slice(-scale)}` : digits}`;
    });
};

/**
 * Returns sample strings: the constants in upper and lower case and with a trailing blank, and strings that
 * match a LIKE pattern.
 */
const textValues = (type: string, constants: readonly string[]): string[] => {
  const length = Math.min(lengthOf(type), 200);
  const near = constants.flatMap((text) => {
    const matching = text
      .replace(/\[\^?(.)[^\]]*\]/g, '$1')
      .replaceAll('%', '')
      .replaceAll('_', 'x');
    return [matching, matching.toLowerCase(), matching.toUpperCase(), `${matching} `];
  });
  const all = ['', 'a', 'A ', ' b', 'ç', 'É', '0', '12', '1a', 'a-b', '9'.repeat(length), ...near];
  return all.filter((text) => text.length <= length && (isUnicode(type) || /^[ -ÿ]*$/.test(text)));
};

const dateValues = (type: string, constants: readonly string[]): string[] => {
  const near = constants.flatMap((text) => {
    const [, year, month, day] = /^((?:19|20)\d\d)-?(0[1-9]|1[0-2])-?([0-3]\d)/.exec(text) ?? [];
    const at = Date.UTC(Number(year), Number(month) - 1, Number(day));
    return Number.isNaN(at)
      ? []
      : [-1, 0, 1].map((days) => new Date(at + days * 86_400_000).toISOString().slice(0, 10));
  });
  const days = ['1900-01-01', '2024-02-29', '2026-01-31', '2026-12-31', '2027-01-03', ...near];
  if (type === 'date') return days;
  const last = { datetime: '23:59:59.997', smalldatetime: '23:59:00' }[type] ?? '23:59:59';
  return days.flatMap((day) => [`${day} 00:00:00`, `${day} ${last}`]);
};

/**
 * Returns test values for a type: its boundary values, and values derived from the constants in the
 * expression `definition`.
 */
export const boundaryValues = (type: string, definition: string): string[] => {
  const tokens = tokenize(definition);
  const numbers = tokens
    .filter(({ kind, text }) => kind === 'number' && /^[\d.]+$/.test(text))
    .map(({ text }) => text);
  const strings = tokens
    .filter(({ kind }) => kind === 'string')
    .map(({ text }) => text.slice(text.indexOf("'") + 1, -1).replaceAll("''", "'"));
  const values: Readonly<Record<string, () => string[]>> = {
    bit: () => ['f', 't'],
    integer: () => exactValues(type, numbers),
    decimal: () => exactValues(type, numbers),
    money: () => exactValues(type, numbers),
    float: () => ['0', '1', '-1', '0.1', '2.5', '-2.5', '1.005', '2.675', ...numbers],
    text: () => textValues(type, strings),
    date: () =>
      dateValues(type, strings).map((text) => (baseOf(type) === 'datetimeoffset' ? `${text}+00` : text)),
    time: () => ['00:00:00', '12:30:00', '23:59:59'],
    guid: () => ['00000000-0000-0000-0000-000000000000', '15fb045f-db6a-269d-6473-0123456789ab'],
    binary: () =>
      ['00', 'ff'].map(
        (byte) =>
          `\\x${byte.repeat(type.startsWith('binary') ? lengthOf(type) : type === 'rowversion' ? 8 : 1)}`,
      ),
  };
  return [...new Set(values[familyOf(type)]?.() ?? [])].slice(0, 40);
};

/**
 * Builds sample rows in which each column takes each of its values. Values are first paired by index, then
 * with each column's list rotated by a different amount, to vary the combinations.
 */
export const combine = (columns: readonly (readonly (string | null)[])[]): (string | null)[][] => {
  const longest = Math.max(1, ...columns.map(({ length }) => length));
  return (columns.length > 1 ? [0, 1, 2] : [0]).flatMap((shift) =>
    Array.from({ length: longest }, (_, row) =>
      columns.map((values, at) => values[(row + shift * at) % values.length] ?? null),
    ),
  );
};
