import { type Cell, cellText } from '../../files/files.ts';
import { decimalOf, decimalText } from '../../shared/decimal.ts';
import { type DocumentKind, plainDocument, readDocument } from '../../shared/written/document.ts';
import { type DecimalMark, isShortenedNumber, readCents, readNumber } from '../../shared/written/number.ts';
import type { CellProblem, SheetRow } from './schema.ts';

/** A cell's text for a form field, and the problem that makes it unusable, if any. */
export type ReadCell = { readonly text: string; readonly problem?: CellProblem };

/**
 * Returns a cell's text, with a `problem` if the cell holds an error or a number that the spreadsheet has
 * shortened.
 */
export const plainCell = (cell: Cell | undefined): ReadCell => {
  const text = cellText(cell).trim().slice(0, 500);
  if (typeof cell === 'object' && cell?.kind === 'error') return { text: '', problem: 'cell-error' };
  return isShortenedNumber(text) ? { text, problem: 'shortened' } : { text };
};

/**
 * Reads a CPF or CNPJ cell. `kind` comes from the column title. Without it, the check digits determine the
 * type, provided that they are valid for only one of CPF and CNPJ.
 */
export const documentCell = (
  cell: Cell | undefined,
  kind: DocumentKind | undefined,
): ReadCell & Pick<SheetRow, 'documentType'> => {
  const { text, problem } = plainCell(cell);
  const written = /^\d{3}\.\d{3}\.\d{3}-\d\d$/.test(text) ? 'cpf' : text.includes('/') ? 'cnpj' : kind;
  const valid = (written ? [written] : (['cpf', 'cnpj'] as const)).filter((one) => readDocument(text, one));
  if (valid.length > 1) return { text, documentType: null, problem: 'ambiguous' };
  const found = valid[0] ?? written;
  const whole = (found && readDocument(text, found)) ?? text;
  const documentType = found === undefined ? null : found === 'cpf' ? 'person' : 'company';
  return { text: whole === plainDocument(text) ? text : whole, documentType, problem };
};

/**
 * Detects a column's decimal separator. Defaults to a comma, as in Brazil, unless the column's values or a
 * comma-delimited file imply a dot.
 */
export const decimalMarkOf = (
  cells: readonly (Cell | undefined)[],
  separator: string | null,
): DecimalMark => {
  const numbers = cells.flatMap((cell) =>
    typeof cell === 'string' && !isShortenedNumber(cell) ? (readNumber(cell) ?? []) : [],
  );
  if (numbers.some((number) => number['.'] === undefined)) return ',';
  return separator === ',' || numbers.some((number) => number[','] === undefined) ? '.' : ',';
};

export const amountCell = (cell: Cell | undefined, mark: DecimalMark): ReadCell => {
  const plain = plainCell(cell);
  if (plain.problem || plain.text === '') return plain;
  const stored = typeof cell === 'object' && cell?.kind === 'number' ? cell : undefined;
  // A formula's result is rounded only if the cell shows it rounded to cents.
  const cents = stored?.places === 2 ? decimalOf(stored.text, 2) : readCents(plain.text, stored ? '.' : mark);
  if (cents === undefined || cents < 0n)
    return { text: stored ? plain.text.replace('.', ',') : plain.text, problem: 'not-an-amount' };
  return {
    text: decimalText(cents, 2)
      .replace('.', ',')
      .replace(/\B(?=(\d{3})+,)/g, '.'),
  };
};
