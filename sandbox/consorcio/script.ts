import { readFile } from 'node:fs/promises';
import { type DatabaseSize, generateDatabase, type Row, type TableName, tableNames } from './rows.ts';

const schemaFile = new URL('./schema.sql', import.meta.url);

type Column = { readonly name: string; readonly type: string; readonly isGenerated: boolean };

/** Returns a table's non-computed columns from `schema.sql`, which declares one per line. */
const columnsOf = (schema: string, table: TableName): Column[] => {
  const [, body = ''] = new RegExp(`CREATE TABLE dbo\\.${table} \\(\\n([^]*?)\\n\\);`).exec(schema) ?? [];
  return [...body.matchAll(/^ {2}(\w+|\[\w+\]) ([a-z]\w*)(.*)/gm)].map(
    ([, name = '', type = '', more = '']) => ({
      name,
      type,
      isGenerated: more.includes('IDENTITY'),
    }),
  );
};

const isNumber = /^(bit|tinyint|smallint|int|bigint|decimal|money)$/;

const literal = (value: string | null, { type }: Column): string => {
  if (value === null) return 'NULL';
  if (isNumber.test(type)) return value;
  if (type === 'varbinary') return `0x${value}`;
  return /char$|^xml$/.test(type) ? `N'${value.replaceAll("'", "''")}'` : `'${value}'`;
};

/** Rows per INSERT. SQL Server allows at most 1,000. */
const rowsAtOnce = 250;

function* inserts(table: TableName, columns: readonly Column[], rows: Iterable<Row>): Generator<string> {
  const written = columns.filter(({ isGenerated }) => !isGenerated);
  const head = `INSERT INTO dbo.${table} (${written.map(({ name }) => name).join(', ')}) VALUES\n`;
  let lines: string[] = [];
  for (const row of rows) {
    const values = columns.flatMap((column, at) =>
      column.isGenerated ? [] : literal(row[at] ?? null, column),
    );
    lines.push(`(${values.join(', ')})`);
    if (lines.length < rowsAtOnce) continue;
    yield `${head}${lines.join(',\n')};\n`;
    lines = [];
  }
  if (lines.length > 0) yield `${head}${lines.join(',\n')};\n`;
}

/**
 * Yields the synthetic database as T-SQL, in whole batches: tables, rows, then views and the trigger. The
 * table of goods (`Bem`) has an IDENTITY key, and one row is inserted and deleted to leave a gap in its ids.
 * `tables` selects the tables that get rows.
 */
export async function* consorcioScript(
  size: DatabaseSize,
  tables: readonly TableName[] = tableNames,
): AsyncGenerator<string> {
  const schema = await readFile(schemaFile, 'utf8');
  const end = schema.indexOf('GO\n');
  yield `SET DATEFORMAT ymd;\n${schema.slice(0, end)}GO\n`;
  const rowsOf = generateDatabase(size);
  for (const table of tables) {
    for (const insert of inserts(table, columnsOf(schema, table), rowsOf(table))) yield `${insert}GO\n`;
    if (table === 'Bem')
      yield `INSERT INTO dbo.Bem (Descricao, Preco, AtualizadoEm) VALUES (N'Engano', 1, '2026-12-01 10:00:00 -03:00');
DELETE FROM dbo.Bem WHERE Descricao = N'Engano';
GO
`;
  }
  yield schema.slice(end + 'GO\n'.length);
}
