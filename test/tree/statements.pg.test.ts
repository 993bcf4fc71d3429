import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../services/servers/postgres.ts';
import { isTest, isTypeScript, readTree, type SourceFile } from './source-tree.ts';

/** Code whose statements run on another database, or on tables that it creates first. */
const otherSchemas = ['src/migrate/', 'src/mandates/store/staging.ts'];

const queryCall = /\.query(?:<[^`()]*?>)?\(\s*(?:`([^`]*)`|'([^'\n]*)'|"([^"\n]*)")\s*[,)]/g;

/** Returns the single DML statements that a file passes to `query` as literals, without interpolation or escapes. */
const statementsOf = ({ path, text }: SourceFile) =>
  [...text.matchAll(queryCall)]
    .map((call) => ({
      place: `${path}:${text.slice(0, call.index).split('\n').length}`,
      sql: call[1] ?? call[2] ?? call[3],
    }))
    .filter(({ sql }) => /^\s*(SELECT|INSERT|UPDATE|DELETE|WITH)\b/.test(sql) && !/\$\{|[;\\]/.test(sql));

let database: TestDatabase;

beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());

const errorsOf = async (statements: ReturnType<typeof statementsOf>): Promise<string[]> => {
  const errors: string[] = [];
  for (const { place, sql } of statements) {
    await database.pool
      .query(`PREPARE checked AS ${sql}\n; DEALLOCATE checked`)
      .catch((error) => errors.push(`${place}: ${error.message}`));
  }
  return errors;
};

it('PostgreSQL accepts every constant SQL statement against the current schema', async () => {
  const statements = (await readTree(['src']))
    .filter((file) => isTypeScript(file) && !isTest(file.path))
    .filter(({ path }) => !otherSchemas.some((prefix) => path.startsWith(prefix)))
    .flatMap(statementsOf);

  expect(statements.length).toBeGreaterThan(400);
  expect(await errorsOf(statements)).toEqual([]);
});

it('a misspelt column in a statement is reported with its file and line', async () => {
  const text = "\nawait db.query<{ id: string }>('SELECT idd FROM runs WHERE kind = $1', [kind]);";

  expect(await errorsOf(statementsOf({ path: 'a.ts', text }))).toEqual([
    'a.ts:2: column "idd" does not exist',
  ]);
});
