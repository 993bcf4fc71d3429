import { centsOf, count, date } from '../../../format.ts';
import { datesIn } from '../../../parts/paper/dates.ts';
import { findWhole, type PaperText } from '../../../parts/paper/text.ts';
import { type Field, type Row, textIn } from './rows.ts';

const copiedFields = ['name', 'cpf', 'cnpj'];

/** Whether the user entered a name, number, amount or date of issue that none of the opened papers contains. */
export const isMissingFrom = (papers: readonly PaperText[], { name, control }: Field, row: Row): boolean => {
  const typed = textIn(row.values, name).trim();
  if (papers.length === 0 || typed === '' || (row.stored && !row.edited.includes(name))) return false;

  if (name === 'issued') return date(typed) !== typed && !papers.some((paper) => datesOf(paper).has(typed));

  const cents = control === 'money' ? centsOf(typed) : null;
  if (cents === null && !copiedFields.includes(name)) return false;
  const wanted = cents === null ? typed : count(Math.floor(cents / 100));
  return !papers.some((paper) => findWhole(paper, wanted));
};

const knownDates = new WeakMap<PaperText, Set<string>>();

const datesOf = (paper: PaperText): Set<string> => {
  const dates = knownDates.get(paper) ?? new Set(datesIn(paper).map(({ value }) => value));
  knownDates.set(paper, dates);
  return dates;
};
