import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openDuckDb, quoteName } from '../../duckdb/session.ts';
import { writeCsv } from './copy-formats.ts';
import type { OutputFile } from './report-file.ts';
import { writeXlsx } from './xlsx.ts';

type TextRow = readonly (string | null)[];

/**
 * Returns rows of text as a CSV or XLSX file, in their order. No cell is read as a formula. The CSV has semicolons and
 * a byte order mark, as Excel in Brazil expects.
 */
export const textTableFile = async (
  format: 'csv' | 'xlsx',
  titles: readonly string[],
  rows: Iterable<TextRow> | AsyncIterable<TextRow>,
): Promise<Buffer> => {
  await using session = await openDuckDb({ threads: 1 });
  const { connection } = session;
  await connection.run('SET preserve_insertion_order = true');
  await connection.run(
    `CREATE TABLE cells (${titles.map((title) => `${quoteName(title)} VARCHAR`).join(', ')})`,
  );
  const appender = await connection.createAppender('cells');
  let expectedRows = 0;
  try {
    for await (const row of rows) {
      for (const cell of row) cell ? appender.appendVarchar(cell) : appender.appendNull();
      appender.endRow();
      expectedRows += 1;
    }
  } finally {
    appender.closeSync();
  }
  const file: OutputFile = {
    connection,
    rows: 'cells',
    columns: titles.map((title) => ({ name: title, title, type: 'text', wraps: true })),
    expectedRows,
    path: join(session.folder, `table.${format}`),
    signal: new AbortController().signal,
    progress: () => {},
  };
  await (format === 'csv' ? writeCsv(file, { separator: ';', bom: true }) : writeXlsx(file));
  return await readFile(file.path);
};
