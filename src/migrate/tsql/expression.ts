import { aggregate, aggregateNames, stringAggregate } from './aggregates.ts';
import { collationOf } from './collations.ts';
import { convert, stringSql, tryConvert } from './convert.ts';
import { clock, clockTypes, dateAdd, dateDiff, datePart, datePartOf } from './date-functions.ts';
import { builtins } from './functions.ts';
import { orGap } from './gaps.ts';
import { groupKeySql } from './grouping.ts';
import { readsYearDayMonth } from './language.ts';
import { calculate, choose, comparable, compare, condition, like } from './operators.ts';
import {
  attempt,
  type Call,
  type Expression,
  type Ordering,
  UntranslatableError,
  unsupported,
} from './syntax.ts';
import { familyOf, isNumber, lengthOf, type Scope, stringType, type Typed } from './typed.ts';
import { neighbour } from './windows.ts';

/** Types a numeric constant by "Constants (Transact-SQL)": an integer above 2,147,483,647 is a decimal. */
const numberConstant = (text: string): Typed => {
  if (text.startsWith('$')) return { type: 'money', sql: `${text.slice(1)}::numeric(19,4)` };
  if (/e/i.test(text)) return { type: 'float', sql: `${text}::double precision` };
  const [digits = '', fraction] = text.split('.');
  const whole = digits.replace(/^0+/, '');
  if (fraction === undefined && Number(text) <= 2_147_483_647)
    return { type: 'int', sql: whole || '0', literal: whole || '0' };
  const scale = fraction?.length ?? 0;
  const literal = `${whole || '0'}${scale > 0 ? `.${fraction}` : ''}`;
  const type = `decimal(${Math.max(1, whole.length + scale)},${scale})`;
  return { type, literal, sql: scale > 0 ? literal : `${literal}::numeric` };
};

const negative = ({ sql, type, literal }: Typed): Typed => {
  if (!isNumber(type)) return unsupported(`the negative of ${type}`);
  const isPositive = literal !== undefined && !literal.startsWith('-');
  return {
    sql: `(-${sql})`,
    type: type === 'tinyint' ? 'smallint' : type,
    ...(isPositive && { literal: `-${literal}` }),
  };
};

/** An item of ORDER BY. SQL Server sorts NULL lowest. */
export const orderingSql = (scope: Scope, value: Typed, { descending }: Ordering): string =>
  `${comparable(scope, [value], true)[0]} ${descending ? 'DESC NULLS LAST' : 'NULLS FIRST'}`;

const orderBySql = (scope: Scope, order: readonly Ordering[] = []): string =>
  order.length > 0
    ? `ORDER BY ${order.map((each) => orderingSql(scope, translate(scope, each.value), each)).join(', ')}`
    : '';

/** Notes that a result depends on the order of rows, unless these expressions leave no ties. */
const requireNoTies = (scope: Scope, nodes: readonly Expression[]): void => {
  if (!scope.identifiesRows?.(nodes.map((node) => translate(scope, node)))) {
    scope.volatility.add('order');
  }
};

/** The window functions that give tied rows different results. So does any function over a frame of ROWS. */
const positional = /^(row_number|ntile|lag|lead)$/i;

const windowSql = (scope: Scope, { over, path }: Call): string => {
  if (!over) return '';
  if (positional.test(path.join('.')) || /^rows/i.test(over.frame)) {
    requireNoTies(scope, [...over.partition, ...over.order.map(({ value }) => value)]);
  }

  const partition = over.partition.flatMap((each) => comparable(scope, [translate(scope, each)]));
  const clauses = [
    partition.length > 0 ? `PARTITION BY ${partition.join(', ')}` : '',
    orderBySql(scope, over.order),
    over.frame,
  ];
  return ` OVER (${clauses.filter(Boolean).join(' ')})`;
};

const dateCall = (scope: Scope, name: string, [first, ...rest]: readonly Expression[]): Typed => {
  const part = datePartOf(first?.kind === 'column' ? first.path.join('.').toLowerCase() : '');
  const [one, other] = rest.map((each) => translate(scope, each));
  if (one && name === 'datepart') return datePart(scope, part, one);
  if (!one || !other) return unsupported(`this call of ${name.toUpperCase()}`);
  return (name === 'dateadd' ? dateAdd : dateDiff)(scope, part, one, other);
};

const translateCall = (scope: Scope, call: Call): Typed => {
  const name = call.path.join('.').toLowerCase();
  const args = (within = scope): Typed[] => call.args.map((each) => translate(within, each));
  // An aggregate's arguments refer to the rows before grouping; a window function's arguments refer to the
  // grouped rows.
  const rows = call.over ? scope : (scope.grouped?.rows ?? scope);
  if (name === 'string_agg' && !call.over)
    return stringAggregate(scope, args(rows), orderBySql(rows, call.within));
  if (name === 'lag' || name === 'lead') return neighbour(scope, name, args(), windowSql(scope, call));
  if (name === 'ntile')
    return {
      type: 'bigint',
      sql: `(ntile(${args().map((each) => convert(scope, each, 'int').sql)})${windowSql(scope, call)})::bigint`,
    };
  if (name === 'grouping')
    return {
      type: 'tinyint',
      sql: `GROUPING(${args(rows).map((each) => groupKeySql(rows, each))})::smallint`,
    };
  if (aggregateNames.has(name))
    return aggregate(scope, name, {
      value: args(rows)[0],
      distinct: call.distinct ?? false,
      over: windowSql(scope, call),
    });
  if (/^date(part|add|diff)$/.test(name)) return dateCall(scope, name, call.args);
  const clockType = clockTypes.get(name);
  if (clockType) return clock(scope, name, clockType);
  const builtin = call.over ? undefined : builtins.get(name);
  if (!builtin) return unsupported(`the function ${call.path.join('.')}`);
  return builtin(scope, ...args());
};

type Cast = Extract<Expression, { kind: 'cast' }>;

/** Whether a conversion prints a whole day, year first, and no time. */
const printsDay = ({ type, style = 0 }: Cast): boolean => {
  if (familyOf(type) !== 'text') return false;
  return style === 112
    ? lengthOf(type) >= 8
    : [20, 21, 23, 120, 121].includes(style) && lengthOf(type) === 10;
};

/** Translates a cast's operand. In `CAST(CONVERT(char(8), d, 112) AS datetime)`, the text only removes the time. */
const castOperand = (scope: Scope, { value, type, style, isTry }: Cast): Typed => {
  const readsDate = familyOf(type) === 'date' && style === undefined && !isTry;
  const readsAsPrinted =
    value.kind === 'cast' && (value.style === 112 || !readsYearDayMonth(scope.language, type));
  const printed = readsDate && readsAsPrinted && printsDay(value) && translate(scope, value.value);

  return printed && familyOf(printed.type) === 'date'
    ? convert(scope, printed, 'date')
    : translate(scope, value);
};

const translateCast = (scope: Scope, node: Cast): Typed => {
  const operand = castOperand(scope, node);
  const result = attempt(() => (node.isTry ? tryConvert : convert)(scope, operand, node.type, node.style));
  if (result instanceof UntranslatableError) return unsupported(`${result.what} in \`${node.text}\``);

  // A cast constant is no literal: it has the full precision of its type, not just the digits that it needs.
  const { literal: _, ...converted } = result;
  return converted;
};

const translateOperator = (scope: Scope, node: Extract<Expression, { kind: 'operator' }>): Typed => {
  const { operator } = node;
  if (operator === 'and' || operator === 'or') {
    const [left, right] = [translateOrGap(scope, node.left), translateOrGap(scope, node.right)];
    const isChain = node.left.kind === 'operator' && node.left.operator === operator;
    return condition(`${isChain ? left.sql.slice(1, -1) : left.sql} ${operator.toUpperCase()} ${right.sql}`);
  }

  const [left, right] = [translate(scope, node.left), translate(scope, node.right)];
  if (scope.keyJoins?.has(node)) return condition(`${left.sql} = ${right.sql}`);

  const result = (/[<=>]/.test(operator) ? compare : calculate)(scope, operator, left, right);
  if (
    operator === '=' &&
    node.left.kind === 'column' &&
    node.right.kind === 'column' &&
    result.sql.startsWith('(rtrim(')
  ) {
    scope.trimmedJoins?.add(`${node.left.path.join('.')} = ${node.right.path.join('.')}`);
  }
  return result;
};

const translateSubquery = (scope: Scope, node: Extract<Expression, { query: unknown }>): Typed => {
  const { sql, columns } = scope.subquery(node.query);
  if (node.kind === 'exists') return condition(`EXISTS (${sql})`);
  const { type, companion } = columns[0] ?? unsupported('a subquery without columns');
  const label = collationOf(columns.slice(0, 1));
  const column = (name: string): string => `(SELECT ${name} FROM (${sql}) AS subquery (value, companion))`;
  if (node.kind === 'in-query') {
    if (scope.equatesNulls) return unsupported('IN with a subquery under SET ANSI_NULLS OFF');
    const [one, other] = comparable(scope, [translate(scope, node.value), { type, ...label, sql: 'value' }]);
    return condition(`${one} IN (SELECT ${other} FROM (${sql}) AS subquery (value))`);
  }
  return companion
    ? { type, sql: column('value'), companion: column('companion') }
    : { type, ...label, sql: `(${sql})` };
};

/** Translates a parsed expression so that PostgreSQL computes what SQL Server does. @throws UntranslatableError */
export const translate = (scope: Scope, node: Expression): Typed => {
  const inner = (each: Expression): Typed => translate(scope, each);
  const key = scope.grouped?.key(node);
  if (key) return key;
  switch (node.kind) {
    case 'unparsed':
      return unsupported(node.what);
    case 'null':
      return { type: 'null', sql: 'NULL' };
    case 'number':
      return numberConstant(node.text);
    case 'string':
      return {
        type: stringType(node.unicode, node.text.length),
        sql: stringSql(node.text),
        literal: node.text,
      };
    case 'binary': {
      const hex = `${node.text.length % 2 ? '0' : ''}${node.text.slice(2)}`;
      return { type: `varbinary(${Math.max(1, hex.length / 2)})`, sql: `decode('${hex}', 'hex')` };
    }
    case 'column':
      return scope.column(node.path);
    case 'next-value': {
      const { target, type } = scope.sequence(node.path);
      scope.volatility.add('generates');
      return { type, sql: `nextval(${stringSql(target)})` };
    }
    case 'not':
      return condition(`NOT ${inner(node.value).sql}`);
    case 'negative':
      return negative(inner(node.value));
    case 'is-null':
    case 'is-not-null':
      return condition(`${inner(node.value).sql} IS ${node.kind === 'is-null' ? '' : 'NOT '}NULL`);
    case 'operator':
      return translateOperator(scope, node);
    case 'like':
      return like(scope, inner(node.value), inner(node.pattern), node.escape);
    case 'in': {
      const [value, ...list] = comparable(scope, [node.value, ...node.list].map(inner));
      return condition(`${value} IN (${list.join(', ')})`);
    }
    case 'cast':
      return translateCast(scope, node);
    case 'collate': {
      const collation = /^database_default$/i.test(node.collation) ? scope.collation : node.collation;
      return { ...inner(node.value), collation, isExplicit: true, isCollated: false };
    }
    case 'case': {
      const tests = node.branches.map(({ when }) => inner(when).sql);
      const results = [...node.branches.map(({ result }) => result), node.otherwise].map(inner);
      const branches = (sql: string[]): string =>
        tests.map((test, at) => `WHEN ${test} THEN ${sql[at]}`).join(' ');
      return choose(scope, results, (sql) => `CASE ${branches(sql)} ELSE ${sql.at(-1)} END`);
    }
    case 'call':
      return translateCall(scope, node);
    default:
      return translateSubquery(scope, node);
  }
};

/** Translates a select item, condition or key, which in a draft may become a gap. */
export const translateOrGap = (scope: Scope, node: Expression): Typed =>
  orGap(scope, node, () => translate(scope, node));
