// A release job repeats these tests on DuckDB's next version, whose trees must have the same form.
import { afterAll, expect, it } from 'vitest';
import { allRows, openDuckDb } from '../../../platform/duckdb/session.ts';
import { refuseUnknownNodes } from './known-nodes.ts';
import { visit } from './node.ts';
import { parseTree, redirectTable, toSql } from './parser.ts';

const { connection, close } = await openDuckDb();
afterAll(close);

const queryOf = async (sql) => (await parseTree(connection, sql)).statements[0].node;
const column = (name) => ({ class: 'COLUMN_REF', column_names: [name] });
const constant = (id, value, type_info = null) => ({
  class: 'CONSTANT',
  value: { type: { id, type_info }, value },
});

it.each([
  ['7', constant('INTEGER', 7)],
  ['-2147483648', constant('BIGINT', -2147483648)],
  ['9007199254740993', constant('BIGINT', 9007199254740993n)],
  ['18446744073709551617', constant('HUGEINT', { upper: 1, lower: 1 })],
  ['-1_0.50', constant('DECIMAL', -1050, { width: 4, scale: 2 })],
  ['1e3', constant('DOUBLE', 1000)],
  ["'it''s'", constant('VARCHAR', "it's")],
  ['NULL', { value: { is_null: true } }],
  ['true', { class: 'CAST', child: constant('VARCHAR', 't'), cast_type: { id: 'BOOLEAN' } }],
  ['a::int8', { cast_type: { id: 'BIGINT' } }],
  ['a::numeric', { cast_type: { id: 'DECIMAL', type_info: { width: 18, scale: 3 } } }],
  ['a::timestamptz[]', { cast_type: { type_info: { child_type: { id: 'TIMESTAMP WITH TIME ZONE' } } } }],
  ['a::json', { cast_type: { id: 'UNBOUND', type_info: { name: 'json' } } }],
  ['f(a, k := b)', { function_name: 'f', children: [column('a'), { ...column('b'), alias: 'k' }] }],
  [
    'if(a, b, c)',
    { case_checks: [{ when_expr: column('a'), then_expr: column('b') }], else_expr: column('c') },
  ],
  ['NOT a < b', { type: 'COMPARE_GREATERTHANOREQUALTO', left: column('a') }],
  [
    'lag(a, 2, b) OVER ()',
    { children: [column('a')], offset_expr: constant('INTEGER', 2), default_expr: column('b') },
  ],
  ["a -> 'b' ->> 'c'", { function_name: '->>', children: [{ lhs: column('a') }, constant('VARCHAR', 'c')] }],
])('parses the expression %s', async (sql, expected) => {
  expect((await queryOf(`SELECT ${sql}`)).select_list).toMatchObject([expected]);
});

it('parses CTEs, a long UNION and a percentage limit', async () => {
  const query = await queryOf('WITH c AS (FROM t1) FROM t2 UNION ALL FROM t3 UNION ALL FROM t4 LIMIT 5%');
  const leaves = ({ left, right, from_table }) =>
    left ? [...leaves(left), ...leaves(right)] : [from_table.table_name];

  expect(leaves(query.cte_map.map[0].value.query.node)).toEqual(['t1']);
  expect(leaves(query)).toEqual(['t2', 't3', 't4']);
  expect(query.modifiers).toMatchObject([{ type: 'LIMIT_PERCENT_MODIFIER' }]);
});

it('counts characters, not bytes, in the position of a syntax error', async () => {
  await expect(queryOf("SELECT 'ação' FROM FROM")).rejects.toThrow('(line 1, column 20)');
});

it('writes a query again with a redirected table', async () => {
  await connection.run('CREATE SCHEMA n; CREATE TABLE n."t@1" AS SELECT 2 AS a');
  const tree = await parseTree(connection, 'SELECT if(true, t.a * 1000, 0) AS b FROM n.t AT (VERSION => 1)');
  visit(tree, (node) => node.type === 'BASE_TABLE' && redirectTable(node, 't@1'));

  expect(await allRows(connection, await toSql(connection, tree))).toEqual([{ b: 2000 }]);
});

it.each(['FROM a.b.c.d', 'SELECT a.b.c.d.f()', 'WITH d AS (DELETE FROM t RETURNING *) FROM d'])(
  'refuses %s, although DuckDB can parse it',
  async (sql) => {
    await expect(queryOf(sql)).rejects.toThrow();
  },
);

it.each([
  ['an expression of the kind PATTERN', { class: 'PATTERN', type: 'PATTERN' }],
  ['an expression of the kind CONSTANT', { class: 'CONSTANT', literal: { kind: 'POINTER' } }],
  ['a source of the kind MATCH_RECOGNIZE', { type: 'MATCH_RECOGNIZE', alias: '', sample: null }],
  ['a NEAREST join', { type: 'JOIN', ref_type: 'NEAREST', alias: '', sample: null }],
  ['the clause LOCK_MODIFIER', { type: 'LOCK_MODIFIER' }],
])('refuses a tree with %s', (construct, node) => {
  expect(() => refuseUnknownNodes({ statements: [{ node }] })).toThrow(`the query has ${construct}`);
});
