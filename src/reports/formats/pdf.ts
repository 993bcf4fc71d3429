import { open } from 'node:fs/promises';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import type { OutputColumn } from '../../platform/io/writers/report-file.ts';
import { type OutputFile, rowTexts } from '../../platform/io/writers/report-file.ts';
import { ReportTooLargeError } from '../../platform/io/writers/too-large.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { quantity } from '../../shared/wording/formats.ts';
import type { Coverage, DocumentNumber, Letterhead } from '../contract.ts';
import { area, requester } from '../kinds/columns.ts';
import { statusWords } from '../kinds/words.ts';
import { jsonInWords } from './json-words.ts';
import type { PdfHead } from './pages.ts';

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
 * Writes an A4 PDF with a title block, a table header on every page, page numbers and final totals. Numbers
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
  const pages = openPages(file.columns, pdfHead(head));
  const words = file.columns.map((column) => wordsOf(column, head));
  const handle = await open(file.path, 'w');
  let rows = 0;
  try {
    for await (const texts of rowTexts(file, `SELECT ${rowJson(file.columns)} AS cells FROM ${file.rows}`)) {
      for (const text of texts) {
        pages.row((JSON.parse(text) as (string | null)[]).map((cell, at) => words[at]?.(cell) ?? cell));
        rows++;
        if (rows % 200 === 0) {
          file.progress(rows);
          await handle.appendFile(pages.drawn());
          file.signal.throwIfAborted();
        }
      }
    }
    pages.totals(await totals(file));
    await pages.end();
    await handle.appendFile(pages.drawn());
  } finally {
    await handle.close();
  }
  return rows;
};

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

const pdfHead = ({ title, lines, asOf, coverage, letterhead, document }: ReportHead): PdfHead => ({
  title,
  asOf,
  letterhead,
  lines: [
    ...lines,
    `Abrange as ordens criadas até ${timeInBrazil.format(new Date(coverage.until))}, de: ${coverage.sources.map((source) => sourceNames[source]).join(', ')}`,
    ...(coverage.omitted
      ? ['Pode haver outras ordens, ainda não arquivadas, em um sistema que este relatório não consultou']
      : []),
    `Pedido em ${timeInBrazil.format(asOf)}. Todos os horários são de Brasília (America/Sao_Paulo)`,
    ...(document
      ? [`Documento ${document.number}`, `Código de verificação ${document.code}, em ${document.url}`]
      : []),
  ],
});

/** The cells of a row as a JSON list of texts, formatted for people. */
const rowJson = (columns: readonly OutputColumn[]): string =>
  `CAST(to_json([${columns.map(cellText).join(', ')}]) AS VARCHAR)`;

const cellText = ({ name, type }: OutputColumn): string => {
  const value = quoteName(name);
  if (name === 'valor_centavos')
    return `'R$ ' || replace(format('{:,}', ${value} // 100), ',', '.') || printf(',%02d', ${value} % 100)`;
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
 * Returns the closing lines: the number of orders, in total and per status. An order may have several rows,
 * or none.
 */
const totals = async ({ connection, rows, columns, expectedRows }: OutputFile): Promise<string[]> => {
  const [relation = ''] = rows.split(' ');
  // In a totals report, each row already has a count of orders.
  const count = columns.some(({ name }) => name === 'ordens') ? 'sum(ordens)' : 'count(DISTINCT ordem_id)';
  const status = columns.some(({ name }) => name === 'situacao') ? 'situacao' : 'status_ordem';
  const found = await allRows(
    connection,
    `SELECT ${status} AS status_ordem, ${count}::INTEGER AS orders FROM ${relation} GROUP BY ALL ORDER BY orders DESC, status_ordem`,
  );
  if (found.length === 0) return ['Nenhuma ordem atende ao pedido.'];
  const orders = found.reduce((sum, row) => sum + Number(row.orders), 0);
  const shares = found.map(({ status_ordem: status, orders: count }) => {
    const key = String(status);
    return `${statusWords[key] ?? key}: ${Number(count).toLocaleString('pt-BR')}`;
  });
  const lines = expectedRows === orders ? '' : `, em ${quantity(expectedRows, 'linha', 'linhas')}`;
  return [`Total: ${quantity(orders, 'ordem', 'ordens')}${lines}`, `Por situação: ${shares.join(' · ')}`];
};
