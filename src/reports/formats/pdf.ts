import { open } from 'node:fs/promises';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import type { Letterhead } from '../../platform/io/writers/pdf-frame.ts';
import type { OutputColumn } from '../../platform/io/writers/report-file.ts';
import { type OutputFile, rowTexts } from '../../platform/io/writers/report-file.ts';
import { ReportTooLargeError } from '../../platform/io/writers/too-large.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { quantity } from '../../shared/wording/formats.ts';
import { skippedItemsWords } from '../../shared/wording/skipped-items.ts';
import type { Coverage, DocumentNumber } from '../contract.ts';
import { role } from '../kinds/client-role.ts';
import { area, requester } from '../kinds/columns.ts';
import { amount } from '../kinds/outcome.ts';
import { statusWords } from '../kinds/words.ts';
import { jsonInWords } from './json-words.ts';
import type { Row } from './page-layout.ts';
import type { PdfHead, Total } from './pages.ts';
import { roleOrderSql } from './spreadsheet.ts';

/**
 * Maximum rows in a PDF: several hundred pages. Nobody reads more on paper, and a PDF viewer must load all
 * pages.
 */
export const pdfRowLimit = 20_000;

/** The header above the table on a PDF's first page. */
export type ReportHead = {
  readonly title: string;
  /** Header lines, such as `Período: …`. */
  readonly lines: readonly string[];
  readonly asOf: Date;
  readonly coverage: Coverage;
  /** Display names of areas and companies, by id. */
  readonly names: ReadonlyMap<string, string>;
  readonly letterhead?: Letterhead | undefined;
  readonly document?: DocumentNumber | undefined;
};

/**
 * Writes an A4 PDF with the subject and totals first, and a table header on every page. Numbers
 * are in pt-BR format and times in Brasília time. Pages are written as they fill, so memory does not grow
 * with the rows.
 * @throws ReportTooLargeError above `pdfRowLimit`
 */
export const writePdf = async (file: OutputFile, head: ReportHead): Promise<number> => {
  if (file.expectedRows > pdfRowLimit) {
    throw new ReportTooLargeError(
      `the report has ${plainCount(file.expectedRows, 'row')}, but the PDF limit is ${pdfRowLimit}; request CSV, which has no limit, or a shorter period`,
    );
  }
  // Imported lazily: the font and shaping code is large, and only PDF needs it.
  const { openPages } = await import('./pages.ts');

  const handle = await open(file.path, 'w');
  let rows = 0;
  try {
    // The rows are read three times: for the totals, to measure the columns, and to draw them.
    await file.connection.run(`CREATE TEMP TABLE printed_rows AS FROM ${file.rows}`);
    const pages = await openPages(
      file.columns,
      printedRows(file, head),
      pdfHead(head, await readTotals(file)),
    );

    for await (const row of printedRows(file, head)) {
      pages.row(row);
      rows++;
      if (rows % 200 === 0) {
        file.progress(rows);
        await handle.appendFile(pages.drawn());
        file.signal.throwIfAborted();
      }
    }
    await pages.end();
    await handle.appendFile(pages.drawn());
  } finally {
    await handle.close();
  }
  return rows;
};

async function* printedRows(file: OutputFile, head: ReportHead): AsyncGenerator<Row> {
  const words = file.columns.map((column) => wordsOf(column, head));
  const sql = `SELECT ${rowJson(file.columns)} AS cells FROM ${file.rows.replace(/^\w+/, 'printed_rows')}`;

  for await (const texts of rowTexts(file, sql)) {
    for (const text of texts) yield (JSON.parse(text) as Row).map((cell, at) => words[at]?.(cell) ?? cell);
  }
}

/**
 * Returns a function that puts a column's values (area ids, requester ids, statuses or JSON) into words, or
 * undefined for any other column.
 */
const wordsOf = (
  { name, type }: OutputColumn,
  { names }: Pick<ReportHead, 'names'>,
): ((key: string | null) => string | undefined) | undefined => {
  if (name === area.name || name === requester.name) return (key) => names.get(key ?? '');
  if (name === 'status_ordem') return (key) => statusWords[key ?? ''];
  if (type === 'json') return (json) => (json === null ? undefined : jsonInWords(json, name !== 'metadados'));
  return undefined;
};

const sourceNames: { readonly [Source in Coverage['sources'][number]]: string } = {
  desk: 'mesa de ordens',
  operational: 'serviço de assinatura',
  archive: 'arquivo',
};

const pdfHead = (
  { title, lines, asOf, coverage, letterhead, document }: ReportHead,
  totals: readonly Total[],
): PdfHead => ({
  title,
  at: asOf,
  letterhead,
  footer: document ? `${title}  ·  Código de verificação ${document.code}` : title,
  lines: [
    ...lines,
    ...(totals.length === 0 ? ['Nenhuma ordem atende ao pedido.'] : []),
    ...(coverage.omitted
      ? ['Pode haver outras ordens, ainda não arquivadas, em um sistema que este relatório não consultou']
      : []),
    ...(coverage.skipped ? [skippedItemsWords(coverage.skipped.count)] : []),
  ],
  totals,
  notes: [
    `Abrange as ordens criadas até ${timeInBrazil(new Date(coverage.until))}, de: ${coverage.sources.map((source) => sourceNames[source]).join(', ')}`,
    `Pedido em ${timeInBrazil(asOf)}. Todos os horários são de Brasília (America/Sao_Paulo)`,
    ...(document ? [`Documento ${document.number}. Confira em ${document.url}`] : []),
  ],
});

const moneySql = (cents: string): string =>
  `'R$ ' || replace(format('{:,}', ${cents} // 100), ',', '.') || printf(',%02d', ${cents} % 100)`;

/** The cells of a row as a JSON list of texts, formatted for people. */
const rowJson = (columns: readonly OutputColumn[]): string =>
  `CAST(to_json([${columns.map(cellText).join(', ')}]) AS VARCHAR)`;

const cellText = ({ name, type }: OutputColumn): string => {
  const value = quoteName(name);
  if (name === amount.name) return moneySql(value);
  switch (type) {
    case 'timestamp':
      return `strftime(timezone('America/Sao_Paulo', ${value}), '%d/%m/%Y %H:%M:%S')`;
    case 'integer':
      return `replace(format('{:,}', ${value}), ',', '.')`;
    case 'list':
      return `array_to_string(${value}, ', ')`;
    default:
      return value;
  }
};

/**
 * Returns the number of orders and their amount, in all and per status. An order may have several rows. A customer's
 * totals are by their role, and have no sum over all roles.
 */
const readTotals = async ({ connection, columns, expectedRows }: OutputFile): Promise<Total[]> => {
  if (expectedRows === 0) return [];

  const has = (column: string): boolean => columns.some(({ name }) => name === column);
  // In a totals report, each row already has a count of orders.
  const count = has('ordens') ? 'sum(ordens)' : 'count(DISTINCT ordem_id)';
  const status = has('situacao') ? 'situacao' : 'status_ordem';
  const cents = has(amount.name) ? amount.name : 'NULL::BIGINT';
  const group = has(role.name) ? role.name : 'NULL::VARCHAR';
  const found = await allRows(
    connection,
    `SELECT grouping(${status}) = 1 AS is_all, ${group} AS role, ${status} AS status, ${count}::INTEGER AS orders,
       ${moneySql(`sum(${cents})`)} AS amount, (count(*) - count(${cents}))::INTEGER AS without_amount
     FROM printed_rows GROUP BY role, ROLLUP (${status}) ORDER BY ${roleOrderSql('role')}, is_all DESC, orders DESC, status`,
  );

  return found.map((row) => {
    const key = String(row.status);
    const missing = row.without_amount
      ? ` (${Number(row.without_amount).toLocaleString('pt-BR')} sem valor)`
      : '';
    const hasOtherRowCount = row.is_all && !row.role && row.orders !== expectedRows;
    const total = row.role ? `Total como ${String(row.role).toLowerCase()}` : 'Total';
    const rowCount = hasOtherRowCount ? `em ${quantity(expectedRows, 'linha', 'linhas')}` : undefined;

    return {
      label: `${row.is_all ? total : (statusWords[key] ?? key)}:`,
      figure: quantity(Number(row.orders), 'ordem', 'ordens'),
      detail: row.amount ? `${row.amount}${missing}` : rowCount,
    };
  });
};
