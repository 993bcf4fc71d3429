import pg from 'pg';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../services/servers/postgres.ts';
import { codeOf, isTest, isTypeScript, readTree, type SourceFile } from './source-tree.ts';

/** Code whose statements run on another database, or on tables that it creates first. */
const otherSchemas = [
  'src/migrate/',
  'src/platform/databases/mysql/',
  'src/mandates/store/staging.ts',
  'src/mandates/doubts/staged-doubts.ts',
];

const queryCall = /\.query(?:<([^`()]*?)>)?\(\s*(?:`([^`]*)`|'([^'\n]*)'|"([^"\n]*)")\s*[,)]/g;

/** Returns the required fields of a row type that is a flat object, written in place or declared in the same file. */
const fieldsOf = (type: string, file: string): string[] => {
  const declared = /^\w+$/.test(type) ? new RegExp(`type ${type} = (\\{[^{}]*\\});`).exec(file)?.[1] : type;
  const [, members = ''] = /^\{([^{}]*)\}$/.exec(codeOf(declared ?? '')) ?? [];

  return members.split(';').flatMap((member) => /^\s*(?:readonly )?(\w+):/.exec(member)?.[1] ?? []);
};

/** Returns the single DML statements that a file passes to `query` as literals, without interpolation or escapes. */
const statementsOf = ({ path, text }: SourceFile) =>
  [...text.matchAll(queryCall)]
    .map((call) => ({
      place: `${path}:${text.slice(0, call.index).split('\n').length}`,
      sql: call[2] ?? call[3] ?? call[4],
      fields: fieldsOf(call[1] ?? '', text),
    }))
    .filter(({ sql }) => /^\s*(SELECT|INSERT|UPDATE|DELETE|WITH)\b/.test(sql) && !/\$\{|[;\\]/.test(sql));

let database: TestDatabase;

beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());

/** Has PostgreSQL parse a statement and name its result columns, without running it. */
const columnsOf = (client: pg.PoolClient, text: string): Promise<string[]> =>
  new Promise((resolve, reject) => {
    const query = new pg.Query(text, (error, result) =>
      error ? reject(error) : resolve(result.fields.map(({ name }) => name)),
    );
    query.submit = (connection) => {
      connection.parse({ name: '', text, types: [] }, true);
      connection.describe({ type: 'S' }, true);
      connection.sync();
    };
    client.query(query);
  });

const errorsOf = async (statements: ReturnType<typeof statementsOf>): Promise<string[]> => {
  const client = await database.pool.connect();
  const errors: string[] = [];

  for (const { place, sql, fields } of statements) {
    const problems = await columnsOf(client, sql).then(
      (columns) =>
        fields.filter((field) => !columns.includes(field)).map((field) => `the result has no "${field}"`),
      (error: Error) => [error.message],
    );
    errors.push(...problems.map((problem) => `${place}: ${problem}`));
  }

  client.release();
  return errors;
};

it('PostgreSQL accepts every constant SQL statement against the current schema, and returns the declared fields', async () => {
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

it('a field of the row type that the statement does not return is reported', async () => {
  const text = "type Row = { kind: string; count: number };\nawait db.query<Row>('SELECT kind FROM runs');";

  expect(await errorsOf(statementsOf({ path: 'a.ts', text }))).toEqual(['a.ts:2: the result has no "count"']);
});
