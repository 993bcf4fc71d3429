import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { OutputColumn, OutputFile } from '../../platform/io/writers/report-file.ts';
import { brazilZone } from '../../shared/brazil-time.ts';
import type { ResultColumn, StagedResult } from './staged-result.ts';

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

const forPrograms = ({ type, value }: ResultColumn): Written => {
  if (type === 'TIMESTAMP WITH TIME ZONE') return { type: 'timestamp', value };
  if (/INT(EGER)?$/.test(type)) return { type: 'integer', value };

  const isLiteral = isNumber(type) || type === 'BOOLEAN';
  return { type: isLiteral ? 'json' : 'text', value: `${value}::VARCHAR` };
};

/** Spreadsheets show instants in Brasília time. In any other zone they become local times, and the title names it. */
const inZone = (column: ResultColumn, zone: string): ResultColumn =>
  zone === brazilZone || column.type !== 'TIMESTAMP WITH TIME ZONE'
    ? column
    : {
        name: `${column.name} (${zone})`,
        type: 'TIMESTAMP',
        value: `timezone(${quoteText(zone)}, ${column.value})`,
      };

/** How a result's values are written: as cells, as text for a Brazilian Excel, as text for programs, or unchanged. */
export type ResultStyle = 'xlsx' | 'excel-csv' | 'text' | 'native';

/** Prepares a staged result for the file writers. Text never becomes a formula. */
export const resultFile = async (
  { session: { connection }, relation, columns: staged, rows }: StagedResult,
  { style, timeZone = brazilZone }: { style: ResultStyle; timeZone?: string | undefined },
  output: Pick<OutputFile, 'path' | 'signal' | 'progress'>,
): Promise<OutputFile> => {
  const file = { ...output, connection, expectedRows: rows };
  if (style === 'native') return { ...file, rows: relation, columns: [] };

  const columns: (OutputColumn & Written)[] = [];
  for (const each of staged) {
    const column = style === 'text' ? each : inZone(each, timeZone);
    const written =
      style === 'xlsx'
        ? await fitted(connection, relation, column)
        : { 'excel-csv': forCsv, text: forPrograms }[style](column);
    columns.push({ name: column.name, title: column.name, ...written });
  }

  const values = columns.map(({ name, value }) => `${value} AS ${quoteName(name)}`);
  await connection.run(`CREATE VIEW result AS SELECT ${values.join(', ')} FROM ${relation}`);
  return { ...file, rows: 'result', columns };
};
