import {
  type Assumptions,
  cellText,
  checkColumnOptions,
  isEmpty,
  openTable,
  readTable,
  type TableOptions,
  type WholeTable,
} from '../../files/files.ts';
import { FileError, quoted } from '../../platform/io/file-error.ts';
import type { Source } from '../../platform/io/source.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { readDate } from '../../shared/written/date.ts';
import {
  type ColumnChoices,
  checkColumns,
  columnSuggests,
  type Field,
  likelyField,
  listsPeople,
  readColumns,
  type SheetColumn,
  type Suggestion,
} from './columns.ts';
import { fieldValue, keepsStored, type ValueOptions } from './values.ts';

export type SheetOptions = Omit<TableOptions, 'repeatMerged'> &
  ValueOptions &
  ColumnChoices & { readonly skipHiddenRows?: boolean | undefined };

/** A field is absent if the row leaves it as it is stored, and undefined if the row clears it. */
export type SheetRow = { line: number; values: Partial<Record<Field, unknown>> };

/** An ambiguity in a spreadsheet. It could change who may sign, so it must be resolved by an explicit option. */
export type SheetQuestion =
  | { about: 'sheet'; sheets: string[] }
  | { about: 'hidden-rows'; count: number; lines: number[] }
  | { about: 'column'; title: string; suggests: Suggestion };

export const questionText = (question: SheetQuestion): string => {
  if (question.about === 'sheet')
    return `several sheets may list representatives: ${question.sheets.map(quoted).join(', ')}. Choose one with --sheet.`;
  if (question.about === 'hidden-rows') {
    const { count, lines } = question;
    const rows =
      count === 1 ? `line ${lines[0]} is` : `${plainCount(count, 'row')}, from line ${lines[0]}, are`;
    return `${rows} hidden or filtered out. Pass --hidden-rows to read hidden rows, or --skip-hidden-rows to leave them out.`;
  }
  const { title, suggests } = question;
  const field = likelyField(title, suggests);
  const [map, ignore] = [
    `--map ${JSON.stringify(`${title}=${field ?? 'FIELD'}`)}`,
    `--ignore ${JSON.stringify(title)}`,
  ];
  const advice = field
    ? `Read it with ${map} or as another field, or leave it out with ${ignore}`
    : `If it is neither the first nor the last day of a term, leave it out with ${ignore}; otherwise read it with ${map}`;
  return `the unknown column ${quoted(title)} may hold a ${suggests}. ${advice}.`;
};

export class UnsettledSheet extends FileError {
  readonly questions: readonly SheetQuestion[];

  constructor(source: Source, questions: readonly SheetQuestion[]) {
    super('ambiguous', source, questions.map(questionText).join(`\n${source.name}: `));
    this.questions = questions;
  }
}

export type SheetRows = {
  rows: SheetRow[];
  columns: SheetColumn[];
  ignoredColumns: string[];
  assumptions: Assumptions;
  /** The titles of columns in which a merged cell gave its value to several rows. */
  mergedColumns: string[];
  /** The titles of columns with an ambiguous date such as 03/04/2026, if no option set the date order. */
  dayFirstColumns: string[];
};

/** Maximum number of sheets to inspect, since each must be opened to read its titles. */
const maxSheets = 30;

/**
 * Returns the only visible sheet that may list representatives, or undefined to use the table reader's
 * default.
 */
const chooseSheet = async (source: Source, options: SheetOptions): Promise<string | undefined> => {
  const open = (sheet?: string) => openTable(source, { ...options, sheet, repeatMerged: true });
  await using active = await open();
  const visible = active.assumptions().sheets?.filter(({ hidden }) => !hidden) ?? [];
  if (visible.length < 2) return undefined;
  const isCandidate = async (sheet: string): Promise<boolean> => {
    try {
      await using table = await open(sheet);
      return listsPeople(readColumns(source, table.header, options));
    } catch (error) {
      if (error instanceof FileError) return true;
      throw error;
    }
  };
  const sheets: string[] = [];
  for (const { name } of visible)
    if (visible.length > maxSheets || (await isCandidate(name))) sheets.push(name);
  if (sheets.length > 1) throw new UnsettledSheet(source, [{ about: 'sheet', sheets }]);
  return sheets[0];
};

const isRead = (column: SheetColumn): column is { title: string; field: Field } =>
  column.field !== undefined && column.field !== 'ignored';

/**
 * Returns the titles of the columns that have a cell merged across data rows.
 * @throws FileError if a merged cell extends into another imported column
 */
const mergedColumns = (
  { name }: Source,
  { rows, merged }: WholeTable,
  columns: readonly SheetColumn[],
): string[] => {
  const [first, last] = [rows[0]?.line ?? Infinity, rows.at(-1)?.line ?? 0];
  const lines = new Set(rows.map(({ line }) => line));
  const titles = new Set<string>();
  for (const { top, bottom, left, right } of merged) {
    if (bottom < first || top > last || (top === bottom && !lines.has(top))) continue;
    const covered = columns.slice(Math.max(0, left + 1), Math.max(0, right + 1)).find(isRead);
    if (covered)
      throw new FileError(
        'value',
        { name, line: top },
        `a merged cell reaches into the column ${quoted(covered.title)}; unmerge it and fill each column`,
      );
    const column = columns[left];
    if (column && isRead(column) && bottom > top) titles.add(column.title);
  }
  return [...titles];
};

const openQuestions = (
  { rows, assumptions }: WholeTable,
  columns: readonly SheetColumn[],
  { skipHiddenRows }: SheetOptions,
): SheetQuestion[] => [
  ...assumptions.skipped.flatMap(({ reason, count, lines }): SheetQuestion[] =>
    reason === 'hidden' && !skipHiddenRows ? [{ about: 'hidden-rows', count, lines }] : [],
  ),
  ...columns.flatMap(({ title, field }, index): SheetQuestion[] => {
    const suggests = field === undefined ? columnSuggests(title, index, rows) : undefined;
    return suggests ? [{ about: 'column', title, suggests }] : [];
  }),
];

/**
 * Reads a CSV or XLSX file with one row per representative and role. The values are not yet validated.
 * @throws UnsettledSheet, FileError
 */
export const readSheetRows = async (source: Source, options: SheetOptions): Promise<SheetRows> => {
  const sheet = options.sheet ?? (await chooseSheet(source, options));
  const table = await readTable(source, { ...options, sheet, repeatMerged: true });
  const { header, rows, assumptions } = table;
  const where = { name: source.name, line: assumptions.headerLine ?? 1 };
  const columns = readColumns(where, header, options);
  checkColumns(where, columns, options);
  checkColumnOptions(options, header);
  const questions = openQuestions(table, columns, options);
  if (questions.length > 0) throw new UnsettledSheet(source, questions);
  const read = columns.flatMap((column, index) => (isRead(column) ? [{ ...column, index }] : []));
  const hasEitherOrder = (index: number): boolean =>
    rows.some(({ cells }) => {
      const date = readDate(cellText(cells[index]));
      return date?.dmy && date.mdy && date.dmy !== date.mdy;
    });
  return {
    rows: rows.map(({ line, cells }) => ({
      line,
      values: Object.fromEntries(
        read
          .filter(({ field, index }) => !keepsStored(field, cells[index]))
          .map((one) => [one.field, fieldValue(one, cells[one.index], options)]),
      ),
    })),
    columns,
    ignoredColumns: columns
      .filter(
        (column, index) =>
          !isRead(column) && (header[index] || rows.some(({ cells }) => !isEmpty(cells[index]))),
      )
      .map(({ title }) => title),
    assumptions,
    mergedColumns: mergedColumns(source, table, columns),
    dayFirstColumns: read
      .filter(({ field }) => (field === 'from' || field === 'until') && options.dateOrder === undefined)
      .filter(({ index }) => hasEitherOrder(index))
      .map(({ title }) => title),
  };
};
