/** Translates an expression for a particular use. */
import { cast } from './constructs/casts.ts';
import { sortKey } from './constructs/comparisons.ts';
import { isFloat, nullType, typeName, type Value } from './constructs/value.ts';
import type { Scope } from './scope.ts';
import type { Expression, Order } from './syntax.ts';

/** Translates an expression that must have a type of Trino, unlike an interval or a list. */
export const operand = async (scope: Scope, node: Expression): Promise<Value> => {
  const value = await scope.expression(scope, node);
  if (value.type !== nullType) typeName(value.type);
  return value;
};

export const operands = (scope: Scope, nodes: readonly Expression[]): Promise<Value[]> =>
  Array.fromAsync(nodes, (node) => operand(scope, node));

export const condition = async (scope: Scope, node: Expression): Promise<string> =>
  cast(scope, await operand(scope, node), 'BOOLEAN');

/** Prints an item of ORDER BY. With NULLS FIRST, Trino would sort NaN below the numbers. */
export const sortItem = (value: Value, { type, null_order: nulls }: Order): string => {
  const direction = `${type === 'DESCENDING' ? 'DESC' : 'ASC'} NULLS ${nulls.includes('FIRST') ? 'FIRST' : 'LAST'}`;
  const item = `${sortKey(value)} ${direction}`;
  return isFloat(value.type) ? `is_nan(${value.sql}) ${direction}, ${item}` : item;
};

/** Prints a clause such as `ORDER BY a, b`, or nothing if it has no items. */
export const clause = (keyword: string, items: readonly string[]): string =>
  items.length > 0 ? ` ${keyword} ${items.join(', ')}` : '';

export const orderBy = async (scope: Scope, orders: readonly Order[]): Promise<string> =>
  clause(
    'ORDER BY',
    await Array.fromAsync(orders, async (order) => sortItem(await operand(scope, order.expression), order)),
  );
