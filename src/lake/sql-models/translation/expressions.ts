import { constantOf } from '../../query/duckdb-statement.ts';
import { functionCall, scalarCall, windowCall } from './calls.ts';
import { clauses } from './constructs/clauses.ts';
import { compare, equalityKey, isAmong } from './constructs/comparisons.ts';
import { as, nullType, nullValue, refuse, type Value } from './constructs/value.ts';
import { condition, operand, operands } from './operands.ts';
import { aliased, findColumn, foldCase, innerScope, isSameName, type Scope } from './scope.ts';
import type { Expression, Subquery } from './syntax.ts';
import { comparable, constantSource, convert, evaluate, unify, writtenType } from './typing.ts';

const comparisonOperators: Readonly<Record<string, string>> = {
  COMPARE_EQUAL: '=',
  COMPARE_NOTEQUAL: '<>',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>=',
  COMPARE_DISTINCT_FROM: 'IS DISTINCT FROM',
  COMPARE_NOT_DISTINCT_FROM: 'IS NOT DISTINCT FROM',
};

/** DuckDB parses these keywords as column names. */
const clockKeywords = new Map([
  ['current_date', 'today'],
  ['current_timestamp', 'now'],
  ['localtimestamp', 'current_localtimestamp'],
]);

const boolean = (sql: string): Value => ({ sql: `(${sql})`, type: 'BOOLEAN' });

/** A name is a column, or else an earlier item's alias, or else a name of the enclosing query. */
const reference = async (scope: Scope, path: readonly string[]): Promise<Value> => {
  const name = path.at(-1) ?? '';
  const table = path.at(-2);
  const column = findColumn(scope.columns, name, table);
  const at = table === undefined ? scope.aliases.findLastIndex(({ alias }) => isSameName(alias, name)) : -1;
  const item = scope.aliases[at];

  const isHiddenByAlias = item && column && scope.isHaving && !scope.keys?.has(column.value.sql);
  if (column && !isHiddenByAlias) {
    scope.seen?.add('column');
    return column.value;
  }
  if (item)
    return translateExpression({ ...scope, aliases: scope.aliases.slice(0, at), isHaving: false }, item);
  if (scope.outer) return reference(scope.outer, path);

  const clock = clockKeywords.get(foldCase(path.join('.')));
  return clock ? scalarCall(scope, clock, []) : refuse(`the name ${path.join('.')}`);
};

const operator = async (scope: Scope, type: string, children: readonly Expression[]): Promise<Value> => {
  const values = await operands(scope, children);
  const [first = nullValue, ...rest] = values;

  switch (type) {
    case 'OPERATOR_NOT':
      return boolean(`NOT ${(await convert(scope, first, 'BOOLEAN')).sql}`);
    case 'OPERATOR_IS_NULL':
      return boolean(`${first.sql} IS NULL`);
    case 'OPERATOR_IS_NOT_NULL':
      return boolean(`${first.sql} IS NOT NULL`);
    case 'COMPARE_IN':
    case 'COMPARE_NOT_IN': {
      const [value, ...list] = await comparable(scope, [first, ...rest]);
      return boolean(`${type === 'COMPARE_IN' ? '' : 'NOT '}${isAmong(scope, value, list)}`);
    }
    case 'OPERATOR_COALESCE': {
      scope.use(clauses.conditionals);
      const unified = await unify(scope, [first, ...rest]);
      return { sql: `coalesce(${unified.map(({ sql }) => sql).join(', ')}, NULL)`, type: unified[0].type };
    }
    case 'GROUPING_FUNCTION':
      return { sql: as(`grouping(${values.map(({ sql }) => sql).join(', ')})`, 'BIGINT'), type: 'BIGINT' };
    default:
      return refuse(type.toLowerCase().replace('operator_', ''));
  }
};

/** Trino turns `a = 1 OR a = b` into an IN list, which must not hold a null (see `isAmong`). The CASE prevents that. */
const alternative = async (scope: Scope, node: Expression): Promise<string> => {
  const sql = await condition(scope, node);
  const isEquality = node.class === 'COMPARISON' && node.type === 'COMPARE_EQUAL';
  return isEquality && !constantOf(node.right)
    ? `CASE ${sql} WHEN true THEN true WHEN false THEN false END`
    : sql;
};

const subquery = async (scope: Scope, node: Subquery): Promise<Value> => {
  scope.use(clauses.subqueries);
  const relation = await scope.query(innerScope(scope), node.subquery.node);
  if (node.subquery_type === 'EXISTS') return boolean(`EXISTS ${relation.sql}`);

  const from = aliased(scope, relation);
  const column = from.columns[0]?.value ?? nullValue;
  if (node.subquery_type === 'SCALAR') return { sql: relation.sql, type: column.type };
  if (!node.child || node.comparison_type !== 'COMPARE_EQUAL') return refuse('ANY and ALL');

  const [value, member] = await comparable(scope, [await operand(scope, node.child), column]);
  return boolean(`${equalityKey(value)} IN (SELECT ${equalityKey(member)} FROM ${from.sql})`);
};

const print = async (scope: Scope, node: Expression): Promise<Value> => {
  switch (node.class) {
    case 'COLUMN_REF':
      return reference(scope, node.column_names);
    case 'CONSTANT':
      return evaluate(scope, constantSource(node.value));
    case 'CAST':
      return convert(
        scope,
        await translateExpression(scope, node.child),
        writtenType(node.cast_type),
        node.try_cast,
      );
    case 'COMPARISON': {
      const [left, right] = await comparable(scope, [
        await operand(scope, node.left),
        await operand(scope, node.right),
      ]);
      return boolean(compare(scope, left, comparisonOperators[node.type] ?? refuse(node.type), right));
    }
    case 'BETWEEN': {
      const [value, low, high] = await comparable(scope, [
        await operand(scope, node.input),
        await operand(scope, node.lower),
        await operand(scope, node.upper),
      ]);
      return boolean(`${compare(scope, low, '<=', value)} AND ${compare(scope, value, '<=', high)}`);
    }
    case 'CONJUNCTION': {
      const isAnd = node.type === 'CONJUNCTION_AND';
      const conditions = await Array.fromAsync(node.children, (child) =>
        (isAnd ? condition : alternative)(scope, child),
      );
      return boolean(conditions.join(isAnd ? ' AND ' : ' OR '));
    }
    case 'CASE': {
      scope.use(clauses.conditionals);
      const conditions = await Array.fromAsync(node.case_checks, (check) =>
        condition(scope, check.when_expr),
      );
      const written = await Array.fromAsync(node.case_checks, (check) => operand(scope, check.then_expr));
      const [otherwise, ...results] = await unify(scope, [await operand(scope, node.else_expr), ...written]);
      const branches = results.map(({ sql }, at) => `WHEN ${conditions[at]} THEN ${sql}`);
      return { sql: `CASE ${branches.join(' ')} ELSE ${otherwise.sql} END`, type: otherwise.type };
    }
    case 'OPERATOR':
      return operator(scope, node.type, node.children);
    case 'SUBQUERY':
      return subquery(scope, node);
    case 'FUNCTION':
      return functionCall(scope, node);
    case 'WINDOW':
      return windowCall(scope, node);
    // No translated function takes a lambda, so this is JSON's `->`.
    case 'LAMBDA':
      return scalarCall(scope, 'json_extract', [node.lhs, node.expr]);
    default:
      return refuse(node.class);
  }
};

/** Returns the column that holds a value after grouping, if the value is a key. */
export const asKey = ({ keys }: Scope, { sql, type, constant }: Value): Value | undefined => {
  const key = constant ? undefined : keys?.get(sql);
  return key === undefined ? undefined : { sql: key, type };
};

/** Translates an expression. After grouping, each part of it that is a key reads the key's column. */
export const translateExpression = async (scope: Scope, node: Expression): Promise<Value> => {
  const keys = [...(scope.keys ?? [])];
  if (keys.some(([sql, column]) => sql !== column)) {
    const unreplaced = { ...scope, keys: new Map(keys.map(([sql]) => [sql, sql])) };
    const key = asKey(scope, await print(unreplaced, node));
    if (key) return key;
  }

  const value = await print(scope, node);
  return value.type === nullType ? nullValue : value;
};
