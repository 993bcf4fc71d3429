import { type Cell, type ColumnOptions, cellText, optionFor } from '../../files/files.ts';
import { excerpt, quoted } from '../../platform/io/file-error.ts';
import { decimalText } from '../../shared/decimal.ts';
import { searchWords } from '../../shared/search-words.ts';
import type { CodedViolation } from '../../shared/wording/violations/violations.ts';
import { readDate } from '../../shared/written/date.ts';
import { readDocument } from '../../shared/written/document.ts';
import { readCents } from '../../shared/written/number.ts';
import type { Field } from './columns.ts';

export type ValueOptions = Pick<ColumnOptions, 'decimal' | 'dateOrder' | 'centuryStart'>;

/**
 * Stands in for a cell that could not be parsed, and holds the error message. No field's schema accepts it,
 * so validation fails.
 */
export type Unreadable = { readonly unreadable: CodedViolation & { found: string } };

export const isUnreadable = (value: unknown): value is Unreadable =>
  typeof value === 'object' && value !== null && 'unreadable' in value;

/**
 * Builds an error that quotes the cell. Use it only for dates and amounts, because other cells hold personal
 * data that errors must not repeat.
 */
const unreadable = (
  code: 'date' | 'integer' | 'amount' | 'cell_error',
  expected: string,
  text: string,
): Unreadable => ({
  unreadable: { code, message: `expected ${expected}; found ${quoted(text)}`, found: excerpt(text) },
});

const dayOf = (text: string, title: string, { dateOrder, centuryStart }: ValueOptions): unknown => {
  const date = readDate(text, centuryStart);
  const day = date?.[optionFor(dateOrder, title) ?? 'dmy'];
  if (date && !day) return unreadable('date', 'a date such as 31/12/2026 (see --date-order)', text);
  if (date?.shortYear && centuryStart === undefined)
    return unreadable(
      'date',
      'a date such as 31/12/2026, with four digits in the year (see --century-start)',
      text,
    );
  return day ?? unreadable('date', 'a date such as 31/12/2026, or "sem prazo" for an open term', text);
};

/**
 * The words that clear each field that can restrict a power, without accents. An empty cell keeps such a field, because
 * a sheet is often filled only in part.
 */
const clearingWords: Partial<Record<Field, readonly string[]>> = {
  upTo: ['sem limite', 'sem alcada', 'ilimitado', 'ilimitada'],
  from: ['sem inicio'],
  until: ['sem prazo', 'indeterminado', 'prazo indeterminado'],
  reservations: ['sem ressalva', 'sem ressalvas'],
  weight: ['sem quotas'],
};

/** Whether a cell leaves its field as it is stored. */
export const keepsStored = (field: Field, cell: Cell | undefined): boolean =>
  field in clearingWords && cellText(cell).trim() === '';

/** Converts a cell to the value format of the mandates file. Returns undefined for a cell that is empty or clears its field. */
export const fieldValue = (
  { field, title }: { field: Field; title: string },
  cell: Cell | undefined,
  options: ValueOptions,
): unknown => {
  const text = cellText(cell).trim();
  if (text === '' || clearingWords[field]?.includes(searchWords(text).join(' '))) return undefined;
  const isTyped = typeof cell !== 'string';
  if (isTyped && cell?.kind === 'error')
    return unreadable('cell_error', 'a value, not a failed formula', text);
  switch (field) {
    case 'cpf':
    case 'cnpj':
      return readDocument(text, field) ?? text;
    case 'from':
    case 'until':
      return dayOf(text, title, options);
    case 'weight':
      return (isTyped || optionFor(options.decimal, title) === '.'
        ? /^\d+$/
        : /^(\d+|\d{1,3}(\.\d{3})+)$/
      ).test(text)
        ? Number(text.replaceAll('.', ''))
        : unreadable('integer', 'a whole number of quotas', text);
    case 'upTo': {
      const cents = readCents(text, isTyped ? '.' : optionFor(options.decimal, title));
      return cents === undefined
        ? unreadable('amount', 'an amount in reais such as 50.000,00, or "sem limite"', text)
        : decimalText(cents, 2);
    }
    case 'reservations':
      return [text];
    default:
      return text;
  }
};
