import { titleKey } from '../platform/columns/names.ts';
import { ExpectedError } from '../platform/errors.ts';
import { type NoticeText, noticeTexts } from '../shared/notice.ts';
import { nounFor } from '../shared/wording/counted.ts';
import type { Assumptions } from './reading/table.ts';
import type { Column, ColumnOptions } from './tables/columns.ts';
import { groupTotalsText } from './tables/group-totals.ts';
import type { SkipReason } from './tables/layout.ts';
import { isHalf, type TotalCheck } from './tables/totals.ts';

/** `Assumptions` as they are printed or returned in JSON. */
export type WordedAssumptions = Omit<Assumptions, 'notes'> & { readonly notes?: readonly NoticeText[] };

export const worded = ({ notes, ...others }: Assumptions): WordedAssumptions => ({
  ...others,
  ...(notes && { notes: noticeTexts(notes) }),
});

const separators: Readonly<Record<string, string>> = {
  '\t': 'separator tab',
  ' ': 'separator space',
  '': 'one column',
};

const skipWords: Readonly<Record<SkipReason, readonly [what: string, option?: string]>> = {
  title: ['title', '--header-line'],
  units: ['unit', '--keep-totals'],
  'repeated-header': ['repeated header'],
  total: ['total', '--keep-totals'],
  footer: ['footer', '--keep-totals'],
  hidden: ['hidden', '--hidden-rows'],
  stray: ['stray'],
};

/** How a file was read, in one line: `windows-1252, separator ";", header on line 3`. */
export const formatText = ({
  format,
  encoding,
  separator,
  sheet,
  sheets = [],
  headerLine,
}: Omit<Assumptions, 'notes'>): string => {
  const header = headerLine === null ? 'no header' : `header on line ${headerLine}`;
  if (separator !== undefined)
    return `${encoding}, ${separators[separator] ?? `separator "${separator}"`}, ${header}`;
  if (sheet === undefined) return [format.toUpperCase(), encoding].filter(Boolean).join(', ');
  const others = sheets.filter(({ name }) => name !== sheet).map(({ name }) => `"${name}"`);
  return `sheet "${sheet}"${others.length > 0 ? ` (not read: ${others.join(', ')})` : ''}, ${header}`;
};

/** Describes how one value in a file's totals row compares with the sum of the data rows. */
export const totalText = (check: TotalCheck): string => {
  const { line, column, stated, sum, agrees, isData, rowBelow } = check;
  if (rowBelow) return `line ${rowBelow} was read as data, although it is below the total on line ${line}`;
  if (agrees)
    return isData
      ? `line ${line} was read as data, although its ${stated} for "${column}" is the ${check.isMean ? 'mean' : 'sum'} of the rows above; see --skip-totals`
      : `the total of "${column}" on line ${line} agrees with the rows: ${stated}`;
  const sums = `states ${stated} for "${column}", but the rows add up to ${sum}${isHalf(check) ? ', twice as much: they include subtotals or are repeated' : ''}`;
  return isData
    ? `line ${line} was read as data: it looks like a total and ${sums}; see --skip-totals`
    : `the total on line ${line} DISAGREES: it ${sums}`;
};

/** If totals disagree: the first column that does in each row, without the zeros that agree. */
const tellingChecks = (totals: readonly TotalCheck[]): readonly TotalCheck[] => {
  const isFirstOfRow = (check: TotalCheck): boolean =>
    check === totals.find(({ line, agrees }) => line === check.line && !agrees);

  return totals.every(({ agrees }) => agrees)
    ? totals
    : totals.filter((check) => (check.agrees ? Number(check.stated) !== 0 : isFirstOfRow(check)));
};

const maxAgreeingShown = 3;

const totalTexts = (checks: readonly TotalCheck[]): string[] => {
  const agreeing = checks.filter(({ agrees, isData, rowBelow }) => agrees && !isData && !rowBelow);
  if (agreeing.length <= maxAgreeingShown) return checks.map(totalText);

  const lines = [...new Set(agreeing.map(({ line }) => line))];
  return [
    `${agreeing.length} totals on ${nounFor(lines.length, 'line')} ${lines.join(', ')} agree with the rows`,
    ...checks.filter((check) => !agreeing.includes(check)).map(totalText),
  ];
};

/**
 * Returns one message line for each totals row of a file that was compared with the data rows, and for each
 * note from the file's parser.
 */
export const checkedTexts = ({
  totals = [],
  notes = [],
  disagreement,
  groupTotals,
}: WordedAssumptions): string[] => [
  ...totalTexts(tellingChecks(totals)),
  ...notes,
  ...(disagreement ? [disagreement] : []),
  ...(groupTotals
    ? [
        `${groupTotalsText(groupTotals)}; ${groupTotals.isSkippable ? 'pass --skip-totals' : 'leave such lines out'}, or sums count those rows twice`,
      ]
    : []),
];

/**
 * Returns one message line for each kind of row that was skipped in reading a file, with the count and line
 * numbers.
 */
export const skippedTexts = ({ skipped }: Pick<Assumptions, 'skipped'>): string[] =>
  skipped.map(({ reason, count, lines }) => {
    const [what, option] = skipWords[reason];
    const where = `${nounFor(count, 'line')} ${lines.join(', ')}${count > lines.length ? ', …' : ''}`;
    return `skipped ${count} ${what} ${nounFor(count, 'row')} (${where})${option ? `; see ${option}` : ''}`;
  });

/** A column's notes, as one phrase. Empty if it has none. */
export const notesText = ({ notes = [] }: Pick<Column, 'notes'>): string => noticeTexts(notes).join(', ');

/**
 * Describes the conventions assumed for a column's values, such as a decimal comma. Empty if there are none.
 */
export const conventionText = ({ type, decimal, dateOrder, centuryStart, notes }: Column): string =>
  [
    decimal === ',' && type !== 'string' && 'decimal comma',
    dateOrder && (dateOrder === 'dmy' ? 'day first' : 'month first'),
    centuryStart && `years ${centuryStart} to ${centuryStart + 99}`,
    notesText({ notes }),
  ]
    .filter(Boolean)
    .join(', ');

/** Whether a column's values needed no more than the usual conventions: a decimal comma, or the day first. */
export const isRoutineColumn = ({ dateOrder, centuryStart, notes }: Column): boolean =>
  !notes && (dateOrder ? dateOrder === 'dmy' : !centuryStart);

/** Rejects an option for a column that no file has, which would otherwise be ignored. @throws ExpectedError */
export const checkColumnOptions = (
  { types, decimal, dateOrder, timeZone }: ColumnOptions,
  titles: readonly string[],
): void => {
  const known = new Set(titles.map(titleKey));
  for (const [flag, option] of Object.entries({
    '--type': types,
    '--decimal': decimal,
    '--date-order': dateOrder,
    '--time-zone': timeZone,
  })) {
    const unknown = Object.keys(typeof option === 'object' ? option : {}).find(
      (name) => name !== '*' && !known.has(titleKey(name)),
    );
    if (unknown !== undefined)
      throw new ExpectedError(
        `${flag}: no column "${unknown}"; the columns are ${[...new Set(titles)].join(', ')}`,
      );
  }
};
