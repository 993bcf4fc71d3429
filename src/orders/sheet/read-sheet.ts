import { setImmediate } from 'node:timers/promises';
import { type Cell, isEmpty, openTable, type Row } from '../../files/files.ts';
import { FileError } from '../../platform/io/file-error.ts';
import type { DecimalMark } from '../../shared/written/number.ts';
import { amountCell, decimalMarkOf, documentCell, plainCell } from './cells.ts';
import { columnsInOrder, findColumns, noColumns } from './columns.ts';
import {
  maxSheetBytes,
  maxSheetRows,
  type OrderSheet,
  type SheetColumns,
  type SheetRequest,
  type SheetRow,
} from './schema.ts';

const maxWorkbookBytes = 20 * 1024 * 1024;

const cellAt = ({ cells }: Row, position: number | null): Cell | undefined =>
  position === null ? undefined : cells[position];

const toSheetRow = (
  row: Row,
  columns: SheetColumns,
  undecided: readonly string[],
  mark: DecimalMark,
): SheetRow => {
  const fields = (['cnpj', 'cpf', 'document'] as const).filter((field) => columns[field] !== null);
  const field = fields.find((one) => !isEmpty(cellAt(row, columns[one]))) ?? fields[0];
  const document = documentCell(
    field && cellAt(row, columns[field]),
    field === 'document' ? undefined : field,
  );
  const own = { line: row.line, document: document.text, documentType: document.documentType };
  // The cells of a misaligned row may be in the wrong columns, so they are left empty.
  if (row.problem) return { ...own, amount: '', contractId: '', act: '', problems: { amount: 'misaligned' } };
  const amount = amountCell(cellAt(row, columns.amount), mark);
  const contract = plainCell(cellAt(row, columns.contractId));
  const unless = (name: string) => (undecided.includes(name) ? ('no-column' as const) : undefined);
  return {
    ...own,
    amount: amount.text,
    contractId: contract.text,
    act: plainCell(cellAt(row, columns.act)).text,
    problems: {
      document: field ? document.problem : 'no-column',
      amount: amount.problem ?? unless('amount'),
      contractId: contract.problem ?? unless('contractId'),
    },
  };
};

const read = async ({
  content,
  headerLine,
  columns: chosen,
  ...options
}: SheetRequest): Promise<OrderSheet> => {
  const source = { name: 'the file', bytes: Buffer.from(content, 'base64') };
  if (source.bytes.length > maxSheetBytes)
    throw new FileError('too-large', source, 'larger than the limit of 5 MiB');
  await using table = await openTable(source, {
    ...options,
    headerLine: headerLine === 0 ? false : headerLine,
    shortRows: true,
    maxWorkbookBytes,
  });
  const rows: Row[] = [];
  let total = 0;
  for await (const batch of table.batches) {
    rows.push(...batch.slice(0, maxSheetRows - rows.length));
    total += batch.length;
    // Yield to the event loop: the file is in memory, so reading it would otherwise block other requests.
    await setImmediate();
  }
  const assumed = table.assumptions();
  const separator = assumed.separator ?? null;
  const found =
    assumed.headerLine === null
      ? { columns: columnsInOrder(table.header.length), undecided: [] }
      : findColumns(table.header);
  const { columns, undecided } = chosen ? { columns: chosen, undecided: [] } : found;
  const mark = decimalMarkOf(
    rows.map((row) => (row.problem ? null : cellAt(row, columns.amount))),
    separator,
  );
  return {
    failure: null,
    sheet: assumed.sheet ?? null,
    sheets: [...(assumed.sheets ?? [])],
    encoding: assumed.encoding ?? null,
    separator,
    headerLine: assumed.headerLine,
    skipped: [...assumed.skipped],
    titles: table.header.map((title) => title.slice(0, 100)),
    columns,
    rows: rows.map((row) => toSheetRow(row, columns, undecided, mark)),
    moreRows: total - rows.length,
  };
};

/**
 * Parses the orders in a spreadsheet into rows for the portal's form, and reports what it inferred, such as
 * the sheet, encoding and columns. Nothing is stored.
 */
export const readOrderSheet = (request: SheetRequest): Promise<OrderSheet> =>
  read(request).catch((error: unknown) => {
    if (!(error instanceof FileError)) throw error;
    const failure = { code: error.code, line: error.line ?? null, message: error.message };
    const nothing = {
      sheet: null,
      encoding: null,
      separator: null,
      headerLine: null,
      columns: noColumns,
      moreRows: 0,
    };
    return { failure, ...nothing, sheets: [], skipped: [], titles: [], rows: [] };
  });
