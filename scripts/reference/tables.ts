import { readFile } from 'node:fs/promises';
import { code, page, table } from './markdown.ts';

/** Reads the columns from the generated public surface, so run `npm run surface` first. */
export const tablesPage = async (): Promise<string> => {
  const file = new URL('../../surface/current/lake-tables.json', import.meta.url);
  const tables: Record<string, Record<string, string>> = JSON.parse(await readFile(file, 'utf8'));
  return page(
    'Lake tables',
    'The built-in tables and their Iceberg types. Column names are Portuguese; see the [glossary](../start/glossario.md). `lastro table NAME` describes any table, including your own.',
    Object.entries(tables).flatMap(([name, columns]) => [
      `## ${code(name)}`,
      table(
        ['Column', 'Type'],
        Object.entries(columns).map(([column, type]) => [code(column), type]),
      ),
    ]),
  );
};
