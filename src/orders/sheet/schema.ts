import { z } from 'zod';
import { skipReasons } from '../../files/files.ts';
import { fileErrorCodes } from '../../platform/io/file-error.ts';

export const maxSheetRows = 100;
export const maxSheetBytes = 5 * 1024 * 1024;

const position = z.number().int().min(0).nullable();

const columns = z
  .strictObject({
    cnpj: position,
    cpf: position,
    document: position.describe('A column that has both CPFs and CNPJs.'),
    amount: position,
    contractId: position,
    act: position,
  })
  .describe('The column of each field, from 0, or null.');

export const sheetRequestSchema = z
  .strictObject({
    content: z.base64().describe('A CSV, XLSX or XLS file, or pasted text, of at most 5 MiB.'),
    sheet: z.string().max(100).optional().describe('Default: the active sheet.'),
    headerLine: z.number().int().min(0).max(1_000).optional().describe('0: no header. Default: detected.'),
    separator: z.enum([';', ',', '\t', '|']).optional(),
    encoding: z.enum(['utf-8', 'utf-16le', 'windows-1252', 'cp850', 'macintosh']).optional(),
    hiddenRows: z.boolean().optional().describe('Also read hidden rows.'),
    columns: columns.optional(),
  })
  .meta({
    title: 'OrderSheetRequest',
    examples: [
      { content: Buffer.from('CNPJ;Valor;Contrato\n70.000.002/0001-66;1.000,00;CT-1\n').toString('base64') },
    ],
  });

const problem = z.enum(['shortened', 'ambiguous', 'no-column', 'cell-error', 'not-an-amount', 'misaligned']);

export const orderSheetSchema = z
  .object({
    failure: z
      .object({ code: z.enum(fileErrorCodes), line: z.number().nullable(), message: z.string() })
      .nullable()
      .describe('Why the file could not be read. If set, there are no rows.'),
    sheet: z.string().nullable(),
    sheets: z.array(z.object({ name: z.string(), hidden: z.boolean() })),
    encoding: z.string().nullable(),
    separator: z.string().nullable(),
    headerLine: z.number().nullable(),
    skipped: z.array(
      z.object({ reason: z.enum(skipReasons), count: z.number(), lines: z.array(z.number()) }),
    ),
    titles: z.array(z.string()),
    columns,
    rows: z.array(
      z.object({
        line: z.number(),
        document: z.string(),
        documentType: z.enum(['company', 'person']).nullable(),
        amount: z.string().describe('As written in Brazil: `1.250,50`.'),
        contractId: z.string(),
        act: z.string(),
        problems: z
          .object({
            document: problem.optional(),
            amount: problem.optional(),
            contractId: problem.optional(),
          })
          .describe('Cells that a person must correct before the row can be an order.'),
      }),
    ),
    moreRows: z.number().describe(`Rows after the first ${maxSheetRows}, which are not returned.`),
  })
  .meta({
    title: 'OrderSheet',
    examples: [
      {
        failure: null,
        sheet: null,
        sheets: [],
        encoding: 'utf-8',
        separator: ';',
        headerLine: 1,
        skipped: [],
        titles: ['CNPJ', 'Valor', 'Contrato'],
        columns: { cnpj: 0, cpf: null, document: null, amount: 1, contractId: 2, act: null },
        rows: [
          {
            line: 2,
            document: '70.000.002/0001-66',
            documentType: 'company',
            amount: '1.000,00',
            contractId: 'CT-1',
            act: '',
            problems: {},
          },
        ],
        moreRows: 0,
      },
    ],
  });

export type SheetRequest = z.output<typeof sheetRequestSchema>;
export type OrderSheet = z.output<typeof orderSheetSchema>;
export type SheetColumns = OrderSheet['columns'];
export type SheetRow = OrderSheet['rows'][number];
export type CellProblem = z.output<typeof problem>;
