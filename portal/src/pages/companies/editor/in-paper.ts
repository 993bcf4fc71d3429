import { money } from '../../../../../src/shared/wording/formats.ts';
import { centsOf, count, date, plainDocument, wholeDocument } from '../../../format.ts';
import { datesIn, termsIn } from '../../../parts/paper/dates.ts';
import { findWhole, type PaperText } from '../../../parts/paper/text.ts';
import { type Field, type Item, type Row, textIn } from './rows.ts';

/** Checks the values that are copied from a paper against its text, for the clerk and the approver alike. */

type Copied = { readonly label: string; readonly isIn: (paper: PaperText) => boolean };

type Dates = { readonly days: ReadonlySet<string>; readonly statesTerm: boolean };

const knownDates = new WeakMap<PaperText, Dates>();

const datesOf = (paper: PaperText): Dates => {
  const dates = knownDates.get(paper) ?? {
    days: new Set(datesIn(paper).map(({ value }) => value)),
    statesTerm: termsIn(paper).length > 0,
  };
  knownDates.set(paper, dates);
  return dates;
};

const written = (label: string, wanted = label): Copied => ({
  label,
  isIn: (paper) => findWhole(paper, wanted) !== undefined,
});

const copiedAmount = (cents: number | null): Copied | undefined =>
  cents === null ? undefined : written(money(cents), count(Math.floor(cents / 100)));

const copiedText = (field: string, value: string): Copied | undefined => {
  if (field === 'name') return written(value);
  if (field === 'cpf' || field === 'cnpj') return written(wholeDocument(plainDocument(value)), value);
  if (!['issued', 'until'].includes(field) || !/^\d{4}-\d\d-\d\d$/.test(value)) return undefined;

  return {
    label: date(value),
    // A term such as "por 12 meses" has no date to compare.
    isIn: (paper) => datesOf(paper).days.has(value) || (field === 'until' && !datesOf(paper).statesTerm),
  };
};

/** Returns the names, numbers, amounts and dates of a stored entry, with its limits and its clause's amounts. */
export const copiedValuesOf = (entry: Item | null): Copied[] =>
  Object.entries(entry ?? {}).flatMap(([field, value]) => {
    if (field === 'limits' || field === 'with') return ([value].flat() as Item[]).flatMap(copiedValuesOf);
    if (typeof value !== 'string' || ['id', 'instrument', 'clause', 'registry'].includes(field)) return [];

    const isAmount = field === 'upTo' || field === 'above' || /^[\d.]+[.,]\d\d$/.test(value);
    return (
      (isAmount ? copiedAmount(centsOf(value.replace(/\.(\d\d?)$/, ',$1'))) : copiedText(field, value)) ?? []
    );
  });

/** Whether a row has a value of a rejected proposal, which is checked even if it is not edited. */
export type IsDoubted = (label: string, row: Row) => boolean;

/**
 * Whether the user entered a value that none of the opened papers contains.
 */
export const isMissingFrom = (
  papers: readonly PaperText[],
  { name, control }: Field,
  row: Row,
  doubted?: IsDoubted,
): boolean => {
  const typed = textIn(row.values, name).trim();
  if (papers.length === 0 || typed === '') return false;

  const copied = control === 'money' ? copiedAmount(centsOf(typed)) : copiedText(name, typed);
  if (!copied) return false;

  const isEntered = !row.stored || row.edited.includes(name) || (doubted?.(copied.label, row) ?? false);
  return isEntered && !papers.some(copied.isIn);
};
