import { expect, it } from 'vitest';
import { cataloguedTables, readCatalogue, treatments } from '../../src/platform/privacy/catalogue.ts';
import { testDatabase } from '../services/servers/postgres.ts';

it("every text, JSON and binary column is declared once in its capability's personal-data.yaml", async () => {
  const database = await testDatabase();
  try {
    const { rows } = await database.pool.query<{ name: string }>(
      `SELECT relname || '.' || attname AS name FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
       WHERE relkind IN ('r', 'p') AND relnamespace = current_schema()::regnamespace AND attnum > 0
         AND format_type(atttypid, NULL) ~ '^(text|character|json|bytea|tsvector|xml)'`,
    );
    const present = rows.map(({ name }) => name);
    const declared = cataloguedTables().flatMap((table) =>
      [...treatments, 'plain' as const].flatMap((kind) =>
        table[kind].map((column) => `${table.table}.${column}`),
      ),
    );
    expect({
      undeclared: present.filter((name) => !declared.includes(name)),
      unknown: declared.filter((name) => !present.includes(name)),
      twice: declared.filter((name, at) => declared.indexOf(name) !== at),
    }).toEqual({ undeclared: [], unknown: [], twice: [] });
  } finally {
    await database.drop();
  }
});

it('every processing activity is also described in Portuguese', () => {
  expect(readCatalogue().flatMap(({ name, pt }) => (pt ? [] : [name]))).toEqual([]);
});
