/** Completes a query with QUALIFY, DISTINCT, ORDER BY and LIMIT, each in a layer around its body. */
import { clauses } from './constructs/clauses.ts';
import { sortKey } from './constructs/comparisons.ts';
import { constantText, refuse, type Value } from './constructs/value.ts';
import { clause, operand, sortItem } from './operands.ts';
import { type Column, isSameName, type Relation, type Scope } from './scope.ts';
import type { Expression, Modifier, Order } from './syntax.ts';
import { convert } from './typing.ts';

/** The query `SELECT columns FROM source`, and the scope in which its ORDER BY is resolved. */
export type Body = {
  readonly scope: Scope;
  readonly columns: readonly Column[];
  readonly source: string;
  readonly qualify?: string | undefined;
};

/** Returns the item that a key such as the 2 of `GROUP BY 2` stands for. */
export const itemAt = <Item>(items: readonly Item[], key: Expression): Item | undefined =>
  key.class === 'CONSTANT' && key.value.type.id === 'INTEGER'
    ? items[Number(key.value.value) - 1]
    : undefined;

/** In ORDER BY and DISTINCT ON, a bare name is first that of a select item. */
const resolveKey = async ({ scope, columns }: Body, key: Expression): Promise<Value[]> => {
  if (key.class === 'STAR' && key.columns && !key.expr) return columns.map(({ value }) => value);

  const bare = key.class === 'COLUMN_REF' && key.column_names.length === 1 ? key.column_names[0] : undefined;
  const named = columns.filter(({ name }) => isSameName(bare, name));
  if (named.length > 1) return refuse(`the ambiguous name ${bare}`);
  return [(named[0] ?? itemAt(columns, key))?.value ?? (await operand(scope, key))];
};

const rowCount = async (
  scope: Scope,
  keyword: string,
  node: Expression | null | undefined,
): Promise<string> =>
  node
    ? ` ${keyword} ${constantText(await convert(scope, await operand(scope, node), 'BIGINT'), `a ${keyword}`)}`
    : '';

/** With `isNumbered`, a last column has each row's position in the query's order. */
export const applyModifiers = async (
  body: Body,
  modifiers: readonly Modifier[],
  isNumbered: boolean,
): Promise<Relation> => {
  const { scope, columns, source, qualify } = body;
  if (modifiers.some(({ type }) => type === 'LIMIT_PERCENT_MODIFIER'))
    return refuse('LIMIT with a percentage');

  const distinct = modifiers.find((each) => each.type === 'DISTINCT_MODIFIER');
  const limit = modifiers.find((each) => each.type === 'LIMIT_MODIFIER');
  const targets = distinct?.distinct_on_targets ?? [];
  // A table has no order, so ORDER BY matters only where it selects or numbers rows.
  const needsOrder = limit !== undefined || targets.length > 0 || isNumbered;
  const orders: Order[] =
    (needsOrder && modifiers.find((each) => each.type === 'ORDER_MODIFIER')?.orders) || [];
  const fields = columns.map(({ name, value }) => ({ name, type: value.type }));
  const list = columns.map(({ value }) => value.sql);
  if (!needsOrder && !distinct && !qualify)
    return { sql: `(SELECT ${list.join(', ')} FROM ${source})`, fields };

  scope.use(clauses.modifiers);
  const outputs = list.map((_, at) => `s${at}`);
  const select = (sql: string): string => {
    if (!list.includes(sql)) list.push(sql);
    return `s${list.indexOf(sql)}`;
  };
  const selectKey = async (key: Expression): Promise<Value[]> =>
    (await resolveKey(body, key)).map(({ sql, type }) => ({ sql: select(sql), type }));

  const sorts = await Array.fromAsync(orders, async (each) =>
    (await selectKey(each.expression)).map((key) => sortItem(key, each)),
  );
  const order = clause('ORDER BY', sorts.flat());
  const partition = clause('PARTITION BY', (await Array.fromAsync(targets, selectKey)).flat().map(sortKey));
  if (distinct && !partition && list.length > outputs.length)
    return refuse('DISTINCT ordered by another column');
  if (partition && !order) return refuse('DISTINCT ON without ORDER BY');

  const filter = qualify ? ` WHERE ${select(qualify)}` : '';
  let rows = `(SELECT ${list.map((sql, at) => `${sql} AS s${at}`).join(', ')} FROM ${source})${filter}`;
  if (partition)
    rows = `(SELECT *, row_number() OVER (${partition}${order}) AS nth FROM ${rows}) WHERE nth = 1`;
  else if (distinct) rows = `(SELECT DISTINCT ${outputs.join(', ')} FROM ${rows})`;

  if (limit)
    rows +=
      order + (await rowCount(scope, 'OFFSET', limit.offset)) + (await rowCount(scope, 'LIMIT', limit.limit));
  if (isNumbered) {
    outputs.push(`row_number() OVER (${order})`);
    fields.push({ name: '', type: 'BIGINT' });
  }
  return { sql: `(SELECT ${outputs.join(', ')} FROM ${rows})`, fields };
};
