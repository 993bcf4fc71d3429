// DuckDB's parser. Only this folder sees DuckDB's own tree; the rest of Lastro reads a form that does not change with it.

import type { DuckDBConnection } from '@duckdb/node-api';
import { isLosslessNumber, parse as parseJson, stringify as stringifyJson } from 'lossless-json';
import { quoteText } from '../../../platform/duckdb/session.ts';
import { messageOf } from '../../../shared/errors.ts';
import { type CodedViolation, violation } from '../../../shared/wording/violations/violations.ts';
import { QueryError } from '../engine.ts';
import { refuseUnknownNodes } from './known-nodes.ts';
import { isNode, type Node, text } from './node.ts';
import { fromVersion2 } from './version-2.ts';

export class SqlSyntaxError extends QueryError {
  /** The message without the position. */
  readonly problem: string;
  readonly line: number;

  constructor(problem: string, line: number, column: number) {
    super(`${problem} (line ${line}, column ${column})`);
    this.problem = problem;
    this.line = line;
  }
}

export const unlistedPivot = violation('pivot_values_required');

const notAQuery = (sql: string): CodedViolation => {
  const verb = /^\s*([a-z]+)/im.exec(sql)?.[1]?.toLowerCase() ?? '';
  const advice = new Map([
    [
      'create',
      'To save a result, use lastro sql --into NAMESPACE.NAME "SELECT …"; for one that stays current, write a SQL model (docs/data/transforms.md)',
    ],
    ['copy', 'To write a file, use lastro sql --output FILE'],
    ['insert', 'To add rows, use lastro load'],
    ['update', 'To change rows, use lastro load --key'],
    ['delete', 'To remove rows, use lastro table delete'],
    ['alter', 'See lastro table alter'],
    ['drop', 'See lastro table drop'],
  ]).get(verb);
  if (!advice && /\bpivot\b/i.test(sql)) return unlistedPivot;

  const refusal = violation('not_a_query');
  return advice ? { ...refusal, message: `${refusal.message}. ${advice}` } : refusal;
};

/** The node that DuckDB wrote for each tree and each table reference, from which `toSql` writes the query again. */
const originals = new WeakMap<Node, Node>();

/** Copies a part of DuckDB's own tree in the form that Lastro reads. */
const convert = (value: unknown): unknown => {
  if (isLosslessNumber(value)) {
    return exactNumber(value.value);
  }
  if (Array.isArray(value)) {
    return value.map(convert);
  }
  if (!isNode(value)) {
    return value;
  }

  const copy = Object.fromEntries(Object.entries(value).map(([key, field]) => [key, convert(field)]));
  const node = fromVersion2(copy);
  if (node.type === 'BASE_TABLE' || 'statements' in node) {
    originals.set(node, value);
  }
  return node;
};

const serializedAhead = new WeakMap<DuckDBConnection, ReadonlyMap<string, string>>();

/**
 * Has DuckDB parse several queries in one statement, which costs a fraction of one for each. `parseTree` uses the results
 * until they are disposed of.
 */
export const parseAhead = async (
  connection: DuckDBConnection,
  queries: readonly string[],
): Promise<Disposable> => {
  try {
    const texts = queries.map(quoteText).join(', ');
    const reader = await connection.runAndReadAll(
      `SELECT sql, json_serialize_sql(sql) FROM (SELECT unnest([${texts}]) AS sql)`,
    );
    serializedAhead.set(connection, new Map(reader.getRows().map(([sql, json]) => [text(sql), text(json)])));
  } catch {
    // `parseTree` then parses each query alone, and reports the one that is to blame.
  }

  return { [Symbol.dispose]: () => void serializedAhead.delete(connection) };
};

/** Returns DuckDB's own tree, or its description of an error. */
const serialize = async (connection: DuckDBConnection, sql: string): Promise<unknown> => {
  if (sql.includes('\0')) {
    throw new QueryError('the query has a NUL character; remove it');
  }

  const alone = async (): Promise<string> => {
    const reader = await connection
      .runAndReadAll(`SELECT json_serialize_sql(${quoteText(sql)})`)
      .catch((error: unknown) => {
        throw new QueryError(messageOf(error));
      });
    return text(reader.getRows()[0]?.[0]);
  };
  const serialized = serializedAhead.get(connection)?.get(sql) ?? (await alone());

  const json = serialized.replace(bareInfinity, (token) =>
    token.startsWith('"') ? token : token.replace('Infinity', '1e999'),
  );
  return parseJson(json);
};

/**
 * Parses one query, and returns its tree in the form that Lastro reads; see `version-2.ts`.
 * @throws QueryError if the text is not one query, or the tree has a kind of node that Lastro does not know
 */
export const parseTree = async (connection: DuckDBConnection, sql: string): Promise<Node> => {
  const tree = convert(await serialize(connection, sql));
  if (!isNode(tree)) {
    throw new QueryError('the query could not be parsed');
  }
  if (tree.error === true) {
    throw tree.error_type === 'not implemented'
      ? new QueryError(notAQuery(sql))
      : syntaxError(text(tree.error_message), tree.position, sql);
  }

  const count = Array.isArray(tree.statements) ? tree.statements.length : 0;
  if (count !== 1) {
    throw new QueryError(violation('statement_count', { found: count }));
  }

  refuseUnknownNodes(tree);
  return tree;
};

/** Makes a table reference name another table of its namespace, without an AT clause. Its old name becomes its alias. */
export const redirectTable = (node: Node, table: string): void => {
  const change = { at_clause: null, table_name: table, alias: node.alias || node.table_name };
  const original = originals.get(node) ?? {};
  Object.assign(node, change);
  Object.assign(original, change);

  if (isNode(original.qualified_name) && Array.isArray(original.qualified_name.path)) {
    original.qualified_name.path = original.qualified_name.path.with(-1, table);
  }
};

/**
 * Writes a parsed query as SQL, with the changes of `redirectTable`, and verifies that the SQL parses back to the
 * same tree.
 * @throws QueryError
 */
export const toSql = async (connection: DuckDBConnection, tree: Node): Promise<string> => {
  const json = quoteText(stringifyJson(originals.get(tree)) ?? '');
  const reader = await connection.runAndReadAll(`SELECT json_deserialize_sql(${json})`);
  const sql = text(reader.getRows()[0]?.[0]);

  if (shape(await parseTree(connection, sql)) !== shape(tree)) {
    throw new QueryError(
      'this query cannot be combined with AT: move the table with AT into a separate subquery or CTE',
    );
  }
  return sql;
};

/**
 * Matches DuckDB's bare `Infinity` token, which is invalid JSON. It also matches string literals, so that
 * they can be skipped.
 */
const bareInfinity = /"(?:[^"\\]|\\.)*"|-?Infinity/g;

const exactNumber = (digits: string): number | bigint => {
  const number = Number(digits);
  return /^-?\d+$/.test(digits) && !Number.isSafeInteger(number) ? BigInt(digits) : number;
};

/** The parser's offset counts bytes. Some of its errors have none. */
const syntaxError = (problem: string, offset: unknown, sql: string): QueryError => {
  if (typeof offset !== 'string' || !/^\d+$/.test(offset)) return new QueryError(problem);

  const start = Buffer.from(sql).toString('utf8', 0, Number(offset));
  const before = start.split('\n');
  return new SqlSyntaxError(problem, before.length, (before.at(-1)?.length ?? 0) + 1);
};

/** Fields that say only where and how a node was written, such as `a LIKE b ESCAPE c` or `like_escape(a, b, c)`. */
const spelling = new Set(['query_location', 'is_operator']);

/** Serialises a syntax tree so that two trees can be compared. */
const shape = (tree: Node): string =>
  stringifyJson(tree, (key, value: unknown) => (spelling.has(key) ? undefined : value)) ?? '';
