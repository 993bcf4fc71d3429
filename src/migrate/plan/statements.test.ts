import { expect, it } from 'vitest';
import { remainingSql, statementsOf } from './statements.ts';

it.each([
  "INSERT INTO t VALUES ('a;''b', E'\\';')",
  'CREATE TABLE "a;b" (n int) -- ; it\'s\n',
  'CREATE FUNCTION f() RETURNS int AS $f$ BEGIN RETURN $$;$$; END $f$ /* ; */',
  'CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END',
  "SELECT /* a /* nested */ comment; it's one */ ';'",
])('takes %j as one statement', (sql) => {
  expect(statementsOf(`${sql}; SELECT 1;`).map(({ text }) => text)).toEqual([expect.any(String), 'SELECT 1']);
});

it('finds references outside strings only', () => {
  const [table] = statementsOf(
    `CREATE TABLE IF NOT EXISTS p.t (a int REFERENCES "B" DEFAULT nextval('p.s'), b text DEFAULT 'references c')`,
  );

  expect(table).toMatchObject({ subject: 'p . t', part: undefined, references: ['"B"', 'p.s'] });
});

it('removes a kept statement whatever its layout, and keeps the numbers of lines', () => {
  const kept = new Set(statementsOf('CREATE TABLE a (n int)').map(({ text }) => text));

  expect(remainingSql('CREATE TABLE a ( -- why\n  n int);\nCREATE TABLE b ();', kept)).toBe(
    '\n;\nCREATE TABLE b ()',
  );
});
