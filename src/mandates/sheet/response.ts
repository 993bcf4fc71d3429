import { z } from 'zod';
import { skipReasons } from '../../files/files.ts';
import { queryInteger } from '../../platform/http/query-number.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { FileError } from '../../platform/io/file-error.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { violationCodeShape } from '../../shared/schema-violations.ts';
import { maxChangeRecords, recordsSchema } from '../changes/schema.ts';
import { checkEntry } from '../model/check.ts';
import type { Company } from '../model/schema.ts';
import { fileName } from '../uploads.ts';
import { suggestions } from './columns.ts';
import { questionText, UnsettledSheet } from './rows.ts';
import { assumedTexts, fieldAt, noticeCodes, readSheet, type Sheet } from './sheet.ts';

const flag = z.enum(['true', 'false']).optional();
const repeatable = z.union([storableText(300), z.array(storableText(300)).max(200)]).optional();

export const querySchema = z.strictObject({
  name: fileName,
  replace: flag.describe('Remove people who have no row.'),
  sheet: storableText(100).optional().describe('A name, or a position from 1.'),
  hiddenRows: z.enum(['read', 'skip']).optional().describe('Required if the sheet has hidden rows.'),
  map: repeatable.describe('`TITLE=FIELD`: reads a column as that field. Repeatable.'),
  ignore: repeatable.describe('The title of a column to leave out. Repeatable.'),
  encoding: storableText(40).optional(),
  separator: z.enum([';', ',', '\t', '|']).optional(),
  quote: z.enum(['"', "'", 'none']).optional(),
  headerLine: queryInteger.optional().describe('0: no header.'),
  columns: repeatable.describe('The title of each column in turn, in place of the header. Repeatable.'),
  decimal: z.enum([',', '.']).optional(),
  dateOrder: z.enum(['dmy', 'mdy']).optional().describe('Default: `dmy`.'),
  centuryStart: queryInteger
    .refine((year) => year >= 1000 && year <= 9900, 'expected a year')
    .optional()
    .describe('The earliest year that two digits stand for. Without it they are refused.'),
  keepTotals: flag.describe('Read total and footer rows as data.'),
  shortRows: flag.describe('Treat missing cells at the end of a row as empty.'),
});

const questionSchema = z.discriminatedUnion('about', [
  z.object({ about: z.literal('sheet'), sheets: z.array(z.string()) }),
  z.object({ about: z.literal('hidden-rows'), count: z.int(), lines: z.array(z.int()) }),
  z.object({ about: z.literal('column'), title: z.string(), suggests: z.enum(suggestions) }),
]);

const readingSchema = z.object({
  sheet: z.string().nullable(),
  otherSheets: z.array(z.string()),
  headerLine: z.int().nullable(),
  skipped: z.array(z.object({ reason: z.enum(skipReasons), count: z.int(), lines: z.array(z.int()) })),
  mergedColumns: z.array(z.string()).describe('Columns in which a merged cell applies to several rows.'),
  dayFirstColumns: z.array(z.string()).describe('Columns with dates that fit both orders.'),
  texts: z.array(z.string()).describe('All assumptions, in English.'),
});

export const sheetSchema = z.object({
  records: recordsSchema,
  basedOn: z.record(z.string(), z.int()),
  ignoredColumns: z.array(z.string()),
  errors: z
    .array(
      z.object({
        line: z.int().nullable(),
        field: z.string(),
        message: z.string(),
        ...violationCodeShape,
        found: z.string().optional().describe('The start of a cell that could not be read.'),
      }),
    )
    .describe('If this list is not empty, `records` is empty.'),
  questions: z
    .array(questionSchema)
    .describe('What an option must settle. Each is also in `errors`, with the field `unsettled`.'),
  assumed: readingSchema.nullable().describe('How the file was read; null if it was not.'),
  notices: z
    .array(
      z.object({
        line: z.int(),
        code: z.enum(noticeCodes),
        field: z.string(),
        message: z.string(),
        title: z.string().optional().describe('For `title`: what the row says.'),
        role: z.string().optional().describe('For `title`: the role that it may mean.'),
      }),
    )
    .describe('Rows that are read but may be mistaken, such as one whose empty cell removes a ceiling.'),
});

type SheetResponse = z.output<typeof sheetSchema>;
export type SheetQuery = z.output<typeof querySchema>;

const maxErrors = 100;
const maxWorkbookBytes = 100 * 2 ** 20;
export const nothing = {
  records: {},
  basedOn: {},
  ignoredColumns: [],
  questions: [],
  assumed: null,
  notices: [],
};

const optionsOf = (query: SheetQuery): Parameters<typeof readSheet>[2] => {
  const list = (given: string | string[] | undefined) => (typeof given === 'string' ? [given] : given);
  return {
    ...query,
    replace: query.replace === 'true',
    hiddenRows: query.hiddenRows === 'read',
    skipHiddenRows: query.hiddenRows === 'skip',
    map: list(query.map),
    ignore: list(query.ignore),
    columns: list(query.columns),
    headerLine: query.headerLine === 0 ? false : query.headerLine,
    keepTotals: query.keepTotals === 'true',
    shortRows: query.shortRows && query.shortRows === 'true',
    maxWorkbookBytes,
  };
};

const readingOf = (sheet: Sheet): SheetResponse['assumed'] => {
  const { assumptions, mergedColumns, dayFirstColumns } = sheet;
  const { sheet: read = null, sheets = [] } = assumptions;
  return {
    sheet: read,
    otherSheets: sheets.map(({ name }) => name).filter((name) => name !== read),
    headerLine: assumptions.headerLine,
    skipped: [...assumptions.skipped],
    mergedColumns,
    dayFirstColumns,
    texts: assumedTexts(sheet),
  };
};

const responseOf = (sheet: Sheet): SheetResponse => {
  const { entries, basedOn, ignoredColumns, notices } = sheet;
  if (entries.length > maxChangeRecords) {
    const message = `expected at most ${maxChangeRecords} companies; use lastro mandates import`;
    return { ...nothing, errors: [{ line: null, field: 'too-large', message }] };
  }
  const checked = entries.map((raw) => ({ raw, ...checkEntry('companies', raw.value) }));
  const errors = checked
    .flatMap(({ raw, issues }) => issues.map((issue) => ({ raw, issue })))
    .slice(0, maxErrors)
    .map(({ raw, issue: { path, ...detail } }) => ({
      line: raw.lineOf(path),
      field: fieldAt(path),
      ...(raw.explain?.({ path, ...detail }) ?? detail),
    }));
  const read = { ...nothing, assumed: readingOf(sheet), errors };
  if (errors.length > 0) return read;
  const companies = checked.map(({ entry }) => entry?.content as Company);
  return { ...read, records: { companies }, basedOn, ignoredColumns, notices };
};

const refusalOf = (error: unknown): SheetResponse => {
  if (error instanceof UnsettledSheet)
    return {
      ...nothing,
      questions: [...error.questions],
      errors: error.questions.map((one) => ({ line: null, field: 'unsettled', message: questionText(one) })),
    };
  if (!(error instanceof FileError)) throw error;
  return { ...nothing, errors: [{ line: error.line ?? null, field: error.code, message: error.message }] };
};

/** Converts an uploaded sheet into records for a change, or says what is wrong with it. */
export const respondToSheet = (db: Db, query: SheetQuery, bytes: Buffer): Promise<SheetResponse> =>
  readSheet(db, { name: query.name, bytes }, optionsOf(query)).then(responseOf, refusalOf);
