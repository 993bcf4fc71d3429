/** Reads the rows that a test gives or expects, and converts them to a table's types. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { currentSchema, type Draft, duckType, type Table } from '../../lake/lake.ts';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { type TableEntry, TestError, type TestFile, type Value } from './test-file.ts';

/** A value, and the DuckDB type that it suggests. */
type Cell = { readonly text: string | null; readonly type: string };

/** `cells` are keyed by the column's name in lower case. `line` is in the test's file. */
export type TestRow = { readonly line: number; readonly cells: ReadonlyMap<string, Cell> };

export type TypedColumn = { readonly name: string; readonly type: string };

export const columnsOf = ({ metadata }: Table): TypedColumn[] =>
  currentSchema(metadata).fields.map(({ name, type }) => ({ name, type: duckType(type) }));

const suggestedType = ({ text, isString, fields, items }: Value): string => {
  if (text === null || fields || items) return 'VARCHAR';

  if (isString) {
    const [isDate, time, zone] = /^\d{4}-\d\d-\d\d(?:([T ]\d\d:[\d:.]+)(Z|[-+][\d:]+)?)?$/.exec(text) ?? [];
    if (zone) return 'TIMESTAMPTZ';
    if (time) return 'TIMESTAMP';
    return isDate ? 'DATE' : 'VARCHAR';
  }

  if (text === 'true' || text === 'false') return 'BOOLEAN';
  if (/e/i.test(text)) return 'DOUBLE';

  const [, fraction = ''] = text.split('.');
  if (text.length > 18) return `DECIMAL(38, ${fraction.length})`;
  return fraction ? `DECIMAL(18, ${fraction.length})` : 'BIGINT';
};

const rowsOfFile = async ({ session, signal }: Draft, path: string, line: number): Promise<TestRow[]> => {
  const { stageForQuery } = await import('../../files/files.ts');
  const scratch = { folder: join(session.folder, randomUUID()), signal };
  const relation = await stageForQuery(session, scratch, path, {});
  await session.connection.run('SET preserve_insertion_order = false');

  const columns = await allRows(session.connection, `DESCRIBE FROM ${relation}`);
  const rows = await allRows(session.connection, `SELECT COLUMNS(*)::VARCHAR FROM ${relation}`);
  return rows.map((row) => {
    const cells = columns.map(({ column_name: name, column_type: type }): [string, Cell] => [
      String(name).toLowerCase(),
      { text: row[String(name)] as string | null, type: String(type) },
    ]);
    return { line, cells: new Map(cells) };
  });
};

export const readRows = async (
  draft: Draft,
  test: TestFile,
  { table, items }: TableEntry,
): Promise<TestRow[]> => {
  const parts = await Array.fromAsync(items, (item) => {
    if (item.isString) return rowsOfFile(draft, test.pathOf(item), item.line);
    if (!item.fields)
      throw new TestError(`${table}: expected a row such as { id: 1 }, or a file's name`, item.line);

    const cells = [...item.fields].map(([name, value]): [string, Cell] => [
      name.toLowerCase(),
      { text: value.text, type: suggestedType(value) },
    ]);
    return [{ line: item.line, cells: new Map(cells) }];
  });
  return parts.flat();
};

/** Infers columns from their values, for a table that no definition describes. */
export const inferColumns = ({ session }: Draft, rows: readonly TestRow[]): Promise<TypedColumn[]> =>
  Array.fromAsync(new Set(rows.flatMap(({ cells }) => [...cells.keys()])), async (name) => {
    const values = rows.flatMap(({ cells }) => cells.get(name) ?? []).filter(({ text }) => text !== null);
    const nulls = [...new Set(values.map(({ type }) => `SELECT NULL::${type}`))];

    const [common] = await allRows(
      session.connection,
      `DESCRIBE ${nulls.join(' UNION ALL ') || "SELECT ''"}`,
    );
    return { name, type: String(common?.['column_type']) };
  });

/**
 * Returns the columns that any of the rows names.
 * @throws TestError if the table lacks one
 */
export const namedColumns = (
  table: string,
  columns: readonly TypedColumn[],
  rows: readonly TestRow[],
): TypedColumn[] => {
  const names = columns.map(({ name }) => name.toLowerCase());
  for (const { cells, line } of rows) {
    const unknown = cells.keys().find((name) => !names.includes(name));
    if (unknown !== undefined)
      throw new TestError(`${table} has no column ${unknown} (columns: ${names.join(', ')})`, line);
  }
  return columns.filter(({ name }) => rows.some(({ cells }) => cells.has(name.toLowerCase())));
};

export const textIn = ({ cells }: TestRow, { name }: TypedColumn): string | null =>
  cells.get(name.toLowerCase())?.text ?? null;

/** Returns a relation with the rows' texts, and each row's index in `lastro_row`. */
export const textRelation = (rows: readonly TestRow[], columns: readonly TypedColumn[]): string => {
  const json = JSON.stringify(rows.map((row) => columns.map((column) => textIn(row, column))));
  const cells = columns.map(({ name }, at) => `, cells[${at + 1}] AS ${quoteName(name)}`);

  return `(SELECT lastro_row${cells.join('')} FROM (
    SELECT unnest(from_json(${quoteText(json)}, '[["VARCHAR"]]')) AS cells, unnest(range(${rows.length})) AS lastro_row))`;
};

/** Returns SQL that tells whether a column's text is a value of its type. A cast alone would round `5.105` to `5.11`. */
export const fitsSql = ({ name, type }: TypedColumn): string => {
  const column = quoteName(name);
  const [isExact, scale = '0'] = /^(?:INTEGER|BIGINT|DECIMAL\(\d+, ?(\d+)\))$/.exec(type) ?? [];
  const keepsDigits = isExact ? ` AND NOT regexp_matches(${column}, '\\.\\d{${scale}}\\d*[1-9]')` : '';

  return `(${column} IS NULL OR TRY_CAST(${column} AS ${type}) IS NOT NULL${keepsDigits})`;
};
