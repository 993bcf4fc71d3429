import { dateOfSerial } from '../../shared/written/date.ts';
import { readNumber } from '../../shared/written/number.ts';
import type { Cell } from '../tables/rows.ts';

/** What a cell's number format says about its meaning. */
export type CellFormat =
  | { readonly kind: 'date' | 'time' }
  /**
   * A format for identifiers with leading zeros or punctuation, such as `000.000.000-00`. In `mask`, `\0`
   * stands for a digit.
   */
  | { readonly kind: 'code'; readonly mask: string }
  | { readonly kind: 'number'; readonly places?: number };

/** The formats that workbooks refer to by number alone (ECMA-376, 18.8.30), reduced to what matters here. */
const builtIn: readonly (readonly [ids: readonly number[], code: string])[] = [
  [[1, 3, 5, 6, 37, 38, 41, 42], '0'],
  [[2, 4, 7, 8, 39, 40, 43, 44], '0.00'],
  [[14, 15, 16, 17, 22, 27, 28, 29, 30, 31, 36, 50, 51, 54, 57, 58], 'yyyy'],
  [[18, 19, 20, 21, 45, 46, 47], 'h:mm'],
];

/** Classifies a number format by its id, or by its code if the workbook defines one. */
export const cellFormat = (id: number, defined: string | undefined): CellFormat => {
  const code = (defined ?? builtIn.find(([ids]) => ids.includes(id))?.[1] ?? '').slice(0, 255);
  const [first = ''] = code.replace(/\[(?![hms]+\])[^\]]*\]/gi, '').split(';');
  const bare = first.replace(/"[^"]*"|[\\_*].|General/gi, '');
  if (/[dy]|mmm/i.test(bare)) return { kind: 'date' };
  if (/[hs]/i.test(bare)) return { kind: 'time' };
  if (/^0[-0/ ]*0$/.test(bare)) {
    const mask = first.replace(/"([^"]*)"|\\(.)|[_*].|(0)/g, (_, text, one, digit) =>
      digit ? '\0' : (text ?? one ?? ''),
    );
    if (mask.startsWith('\0')) return { kind: 'code', mask };
  }
  if (!/[0#]/.test(bare) || /[%E]/i.test(bare)) return { kind: 'number' };
  return { kind: 'number', places: /\.([0#]+)/.exec(bare)?.[1]?.length ?? 0 };
};

const masked = (digits: string, mask: string): string => {
  const slots = mask.split('\0').length - 1;
  const padded = digits.padStart(slots, '0');
  let next = padded.length - slots;
  return padded.slice(0, next) + mask.replaceAll('\0', () => padded.charAt(next++));
};

const duration = (days: number): string => {
  const seconds = Math.round(days * 86_400);
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts.map((part) => String(part).padStart(2, '0')).join(':');
};

/**
 * Interprets a stored number by its cell format. Like a spreadsheet, it keeps 15 significant digits: 0.1 +
 * 0.2 is 0.3.
 */
export const numberCell = (stored: string, format: CellFormat | undefined, from1904: boolean): Cell => {
  const value = Number(stored);
  if (!Number.isFinite(value)) return { kind: 'error', text: stored };
  if (format?.kind === 'time' && value >= 0) return duration(value);
  const date = format?.kind === 'date' ? dateOfSerial(from1904 ? value + 1462 : value) : undefined;
  if (date !== undefined) return { kind: 'date', text: date };
  // A spreadsheet replaces every digit after the 15th by zero, so a longer identifier stored as a number has
  // already lost digits.
  if (Math.abs(value) >= 1e15) return Number(value.toPrecision(15)).toExponential().toUpperCase();
  const text = readNumber(String(Number(value.toPrecision(15))))?.['.'] ?? stored;
  if (format?.kind === 'code' && /^\d+$/.test(text)) return { kind: 'text', text: masked(text, format.mask) };
  const places = format?.kind === 'number' ? format.places : undefined;
  return places === undefined ? { kind: 'number', text } : { kind: 'number', text, places };
};
