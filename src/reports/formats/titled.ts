import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { OutputColumn, OutputFile } from '../../platform/io/writers/report-file.ts';
import type { ReportRequest } from '../contract.ts';
import { area, status } from '../kinds/columns.ts';
import { amount } from '../kinds/outcome.ts';
import { signedOn } from '../kinds/overview.ts';
import { statusWords } from '../kinds/words.ts';
import { jsonWordsFunction, registerJsonWords } from './spreadsheet.ts';

type Titled = { readonly column: OutputColumn; readonly sql: string };

const titledColumn = (
  { name, title, type }: OutputColumn,
  { format, options }: ReportRequest,
  names: ReadonlyMap<string, string>,
): Titled => {
  const value = quoteName(name);
  if (name === amount.name) {
    // Excel in Brazil, for which the semicolon is chosen, reads a decimal comma.
    const point = options.separator === ';' ? ',' : '.';
    return {
      column: { name: `${title} (R$)`, title, type: 'text', cell: 'money' },
      sql: `(${value} // 100) || printf('${point}%02d', ${value} % 100)`,
    };
  }
  const words = name === status.name ? Object.entries(statusWords) : name === area.name ? [...names] : [];
  if (words.length > 0) {
    const cases = words.map(([id, text]) => `WHEN ${quoteText(id)} THEN ${quoteText(text)}`);
    return {
      column: { name: title, title, type, wraps: true },
      sql: `CASE ${value} ${cases.join(' ')} ELSE ${value} END`,
    };
  }
  if (type === 'list' || type === 'json') {
    return {
      column: { name: title, title, type: 'text', wraps: true },
      sql:
        type === 'list'
          ? `array_to_string(${value}, ', ')`
          : `${jsonWordsFunction}(${value}, ${quoteText(name)})`,
    };
  }
  if (type === 'flat') {
    return { column: { name, title, type }, sql: value };
  }
  if (name === signedOn.name && format === 'xlsx')
    return {
      column: { name: title, title, type, cell: 'date' },
      sql: `strftime(strptime(${value}, '%d/%m/%Y'), '%Y-%m-%d')`,
    };
  if (type === 'timestamp' && format === 'csv' && options.timeZone !== 'UTC')
    return {
      column: { name: `${title} (Brasília)`, title, type: 'text' },
      sql: `strftime(timezone('America/Sao_Paulo', ${value}), '%d/%m/%Y %H:%M:%S')`,
    };
  return { column: { name: title, title, type, wraps: type === 'text' }, sql: value };
};

/**
 * Returns a spreadsheet's rows as people read them: under their Portuguese titles, with amounts in reais, areas by name,
 * and statuses, lists and JSON in words.
 * `sortColumns` are the columns that `file.rows` sorts by.
 */
export const withTitles = async (
  file: OutputFile,
  request: ReportRequest,
  sortColumns: readonly string[],
  names: ReadonlyMap<string, string>,
): Promise<OutputFile> => {
  registerJsonWords(file.connection);

  const titled = file.columns.map((column) => titledColumn(column, request, names));
  const list = [...titled.map(({ column, sql }) => `${sql} AS ${quoteName(column.name)}`), ...sortColumns];
  await file.connection.run(`CREATE TEMP VIEW titled_rows AS SELECT ${list.join(', ')} FROM report_rows`);

  return {
    ...file,
    rows: file.rows.replace('report_rows', 'titled_rows'),
    columns: titled.map(({ column }) => column),
  };
};
