import { stat } from 'node:fs/promises';
import type { DuckDBConnection } from '@duckdb/node-api';
import { ExpectedError } from '../../../platform/cli/errors.ts';
import { allRows, quoteName } from '../../../platform/duckdb/session.ts';
import { writeCsv } from '../../../platform/io/writers/copy-formats.ts';
import type { OutputColumn } from '../../../platform/io/writers/report-file.ts';
import { ReportTooLargeError } from '../../../platform/io/writers/too-large.ts';
import { writeXlsx } from '../../../platform/io/writers/xlsx.ts';
import type { QueryOptions } from '../../engines/engine.ts';
import type { ExportDeps, Exported } from '../sql-export.ts';
import { type ResultColumn, stageResult } from './staged-result.ts';

type Written = Pick<OutputColumn, 'type' | 'cell' | 'shows' | 'width'> & { readonly value: string };

const isNumber = (type: string): boolean => /^(DECIMAL|DOUBLE|FLOAT)|INT(EGER)?$/.test(type);

const forWorkbook = ({ type, value }: ResultColumn): Written => {
  if (type === 'TIMESTAMP WITH TIME ZONE') return { type: 'timestamp', value };

  const text = { type: 'text', value: `${value}::VARCHAR` } as const;
  if (isNumber(type))
    return {
      ...text,
      cell: type.endsWith(',2)')
        ? 'money'
        : type.startsWith('DECIMAL') || type.includes('INT')
          ? 'number'
          : 'float',
    };
  if (type.startsWith('TIMESTAMP')) return { ...text, cell: 'datetime' };
  if (type === 'DATE') return { ...text, cell: 'date' };
  return type === 'BOOLEAN' ? { ...text, cell: 'boolean' } : text;
};

const maxWidth = 80;

/** Fractions from this size on are shown as amounts, with thousands separators and cents. */
const largeAmount = 1e6;

/** Gives a column the number format and the width that show its values and its title in full. */
const fitted = async (
  connection: DuckDBConnection,
  relation: string,
  column: ResultColumn,
): Promise<Written> => {
  const written = forWorkbook(column);
  const { name, type, value } = column;
  const size = isNumber(type) ? `max(abs(${value}::DOUBLE)) FILTER (isfinite(${value}::DOUBLE))` : '0';
  const [found] = await allRows(
    connection,
    `SELECT max(length(${value}::VARCHAR)) AS length, ${size} AS size FROM ${relation}`,
  );
  const largest = Number(found?.['size']);

  const isWhole = /INT(EGER)?$|,0\)$/.test(type);
  const isAmount = written.cell === 'money' || (largest >= largeAmount && largest < 1e15);
  const shows = !isNumber(type) ? undefined : isWhole ? 'whole' : isAmount ? 'cents' : undefined;

  const length =
    shows === 'cents'
      ? `-${Math.round(largest).toLocaleString('en-US')}.00`.length
      : Number(found?.['length']);
  const title = written.type === 'timestamp' ? `${name} (Brasília)` : name;
  // A width counts digits. Capitals are wider, and the filter's button covers the end of the title.
  const width = Math.ceil(1.2 * Math.max(length, title.length + 2)) + 1;
  return { ...written, shows, width: Math.min(maxWidth, width) };
};

const forCsv = ({ type, value }: ResultColumn): Written => {
  // Only `text` is guarded against formulas, so a number keeps its minus sign.
  if (isNumber(type)) return { type: 'integer', value: `replace(${value}::VARCHAR, '.', ',')` };
  if (type === 'BOOLEAN')
    return { type: 'text', value: `CASE ${value} WHEN true THEN 'VERDADEIRO' WHEN false THEN 'FALSO' END` };
  if (type === 'DATE') return { type: 'text', value: `strftime(${value}, '%d/%m/%Y')` };
  if (!type.startsWith('TIMESTAMP')) return { type: 'text', value: `${value}::VARCHAR` };

  const local = type.endsWith('ZONE') ? `timezone('America/Sao_Paulo', ${value})` : value;
  return { type: 'text', value: `strftime(${local}, '%d/%m/%Y %H:%M:%S')` };
};

/**
 * Writes a query's result as a workbook, or as CSV that a Brazilian Excel opens. Text never becomes a formula.
 * @throws ExpectedError if a workbook cannot hold the result
 */
export const exportForExcel = async (
  deps: ExportDeps,
  sql: string,
  { file: path, format }: { file: string; format: 'xlsx' | 'excel-csv' },
  options: QueryOptions,
): Promise<Exported> => {
  await using result = await stageResult(deps, sql, options);
  const { connection } = result.session;

  const columns: (OutputColumn & Written)[] = [];
  for (const column of result.columns) {
    const written = format === 'xlsx' ? await fitted(connection, result.relation, column) : forCsv(column);
    columns.push({ name: column.name, title: column.name, ...written });
  }

  const values = columns.map(({ name, value }) => `${value} AS ${quoteName(name)}`);
  await connection.run(`CREATE VIEW result AS SELECT ${values.join(', ')} FROM ${result.relation}`);

  const { signal = new AbortController().signal } = options;
  const file = {
    connection,
    rows: 'result',
    columns,
    expectedRows: result.rows,
    path,
    signal,
    progress: () => {},
  };
  try {
    const rows = await (format === 'xlsx' ? writeXlsx(file) : writeCsv(file, { separator: ';', bom: true }));
    return { rows, bytes: (await stat(path)).size, truncated: result.truncated };
  } catch (error) {
    if (!(error instanceof ReportTooLargeError)) throw error;
    throw new ExpectedError(`${error.message.split(';')[0]}; write a .csv or .parquet file`);
  }
};
