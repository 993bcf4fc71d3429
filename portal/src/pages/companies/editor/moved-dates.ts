import { date, isoDay, startOfDay } from '../../../format.ts';
import { entryLists } from './company-form.ts';
import { isGrant } from './entry-fields.ts';
import { type Row, rowsIn, textIn } from './rows.ts';

/** Moves the dates that were derived from a paper's date (see `withBoard`) when that date is corrected. */

const lists = ['instruments', ...entryLists] as const;
type List = (typeof lists)[number];

/** In `Row.edited`, prefixes a field that was moved and not typed, so that the row is sent and the move can be undone. */
const mark = 'moved:';

const storedIn = ({ stored }: Row, name: string): string => String(stored?.[name] ?? '');
const storedStart = (paper: Row): string => storedIn(paper, 'from') || storedIn(paper, 'issued');
const dayBefore = (day: string): string => startOfDay(day, -1)?.slice(0, 10) ?? '';

const mapEntries = (form: Row, change: (row: Row, list: List) => Row): Row => {
  const changed = lists.map((list) => [list, rowsIn(form.values, list).map((row) => change(row, list))]);
  return { ...form, values: { ...form.values, ...Object.fromEntries(changed) } };
};

/** Replaces a stored value, unless the user has typed in its field. */
const moved = (row: Row, name: string, wrong: string, right: string): Row =>
  wrong === right || storedIn(row, name) !== wrong || row.edited.includes(name)
    ? row
    : { ...row, values: { ...row.values, [name]: right }, edited: [...row.edited, mark + name] };

const unmoved = (row: Row): Row => {
  const restored = Object.keys(row.values)
    .filter((name) => row.edited.includes(mark + name) && !row.edited.includes(name))
    .map((name) => [name, storedIn(row, name)]);
  return {
    ...row,
    values: { ...row.values, ...Object.fromEntries(restored) },
    edited: row.edited.filter((name) => !name.startsWith(mark)),
  };
};

const redatedPaper = (paper: Row): Row => {
  const [wrong, right] = [storedIn(paper, 'issued'), textIn(paper.values, 'issued')];
  if (!wrong || !startOfDay(right)) return paper;

  const title = storedIn(paper, 'title');
  return moved(moved(paper, 'from', wrong, right), 'title', title, title.replace(date(wrong), date(right)));
};

const redatedRevocation = (person: Row, wrong: string, right: string): Row => {
  const at = storedIn(person, 'revokedAt');
  if (!at || isoDay(new Date(at)) !== wrong) return person;

  // A revocation during the day may have another cause, so it is never postponed.
  const follows = right < wrong || Date.parse(at) === Date.parse(startOfDay(wrong) ?? '');
  return follows ? moved(person, 'revokedAt', at, startOfDay(right) ?? at) : person;
};

const followPaper = (form: Row, paper: Row): Row => {
  const [wrong, right] = [storedStart(paper), textIn(paper.values, 'from') || textIn(paper.values, 'issued')];
  if (!wrong || wrong === right || !startOfDay(right)) return form;

  const papers = rowsIn(form.values, 'instruments');
  const grants = papers.filter(({ values }) => isGrant(values)).map(({ values }) => values.id);
  // The record does not say which paper ended an entry, so ends follow only the sole corporate paper of that day.
  const sameDay = papers.filter((other) => !isGrant(other.values) && storedStart(other) === wrong);
  const movesEnds = sameDay.length === 1 && !isGrant(paper.values);

  const isOwn = ({ values }: Row): boolean => values.instrument === paper.values.id;
  const elected = rowsIn(form.values, 'people').filter(isOwn);
  const ended = (row: Row, name: string): Row => moved(row, name, dayBefore(wrong), dayBefore(right));

  return mapEntries(form, (row, list) => {
    const { instrument, cpf, role } = row.values;
    if (isOwn(row)) return moved(row, 'from', wrong, right);
    if (!movesEnds || grants.includes(instrument)) return row;
    if (list === 'rules') return ended(row, 'until');
    if (list !== 'people' || role === 'procurador') return row;

    const isReelected = elected.some(({ values }) => values.cpf === cpf && values.role === role);
    const lastDay = storedIn(row, 'afterTerm') ? 'afterTermUntil' : 'until';
    return redatedRevocation(isReelected ? ended(row, lastDay) : row, wrong, right);
  });
};

/**
 * Returns the form with the dates that follow each corrected paper, and whether such a paper's date has changed.
 * It starts from the stored values, so it can be applied to its own result after each keystroke.
 */
export const withMovedDates = (
  form: Row,
  isCorrected: (instrumentId: string) => boolean,
): { company: Row; isRedated: boolean } => {
  const applies = (paper: Row): boolean =>
    isCorrected(storedIn(paper, 'id')) &&
    ['issued', 'from'].some((name) => storedIn(paper, name) && storedIn(paper, name) !== paper.values[name]);

  const redated = mapEntries(mapEntries(form, unmoved), (row, list) =>
    list === 'instruments' && applies(row) ? redatedPaper(row) : row,
  );
  const papers = rowsIn(redated.values, 'instruments').filter(applies);
  return { company: papers.reduce(followPaper, redated), isRedated: papers.length > 0 };
};
