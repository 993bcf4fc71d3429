import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { testDatabase } from '../services/servers/postgres.ts';
import { isTest, isTypeScript, readTree } from './source-tree.ts';

const file = new URL('../../src/recovery/reconcile/tables.yaml', import.meta.url);
const { reapplied, reported, cleared, back } = parse(await readFile(file, 'utf8'));
const kindsByTable: Record<string, string[]> = { ...reapplied, ...reported };

let database: Awaited<ReturnType<typeof testDatabase>>;
beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());

it('every table declares once what happens to it after a restore', async () => {
  const { rows } = await database.pool.query(
    `SELECT relname FROM pg_class WHERE relkind IN ('r', 'p') AND relnamespace = current_schema()::regnamespace`,
  );
  const declared = [...Object.keys(reapplied), ...Object.keys(reported), ...cleared, ...back];

  expect(declared.sort()).toEqual(rows.map(({ relname }) => relname).sort());
});

it('a table declares every kind of journal entry that its triggers write', async () => {
  const { rows } = await database.pool.query(
    `SELECT tgrelid::regclass::text AS name, pg_get_triggerdef(t.oid) || prosrc AS sql
     FROM pg_trigger t JOIN pg_proc p ON p.oid = tgfoid WHERE prosrc ~ 'journal_entries'`,
  );
  const written = rows.flatMap(({ name, sql }) =>
    [...sql.matchAll(/'([a-z]+\.[a-z-]+)'/g)].map(([, kind]) => ({ name, kind })),
  );

  expect(written).toContainEqual({ name: 'direitos_retirados', kind: 'access.withdrawal' });
  expect(written.filter(({ name, kind }) => !kindsByTable[name]?.includes(kind))).toEqual([]);
});

it('every declared kind of journal entry occurs in the code', async () => {
  const sources = (await readTree(['src'])).filter((file) => isTypeScript(file) && !isTest(file.path));
  const kinds = Object.values(kindsByTable).flat();

  expect(kinds.filter((kind) => !sources.some(({ text }) => text.includes(`'${kind}'`)))).toEqual([]);
});
