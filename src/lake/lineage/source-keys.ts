/**
 * Finds the unchanged source columns by which a query groups, counts or joins. If one is masked, only the others of
 * its key can keep different people apart.
 */

import { constantOf } from '../query/duckdb-statement.ts';
import { isNode, lower, type Node, nodes } from '../query/parse-tree/node.ts';
import { comparesRows, groupsByAll, isAggregate, ownNodes, termsOf } from './comparisons.ts';
import { allOrigins, candidates, names, type Scope } from './expressions.ts';
import type { Flow, Origin } from './lineage.ts';

/** The columns that each part of a key may stand for. A part that is no plain column has none. */
type Key = readonly (readonly Flow[])[];

const isCopy = (part: readonly Flow[]): boolean =>
  part.length > 0 && part.every(({ copies, uses }) => copies.length > 0 && uses.length === 0);

const columnOf = (node: unknown, scope: Scope): Flow[] =>
  isNode(node) && node.class === 'COLUMN_REF' ? candidates(names(node.column_names), scope) : [];

const countsDistinct = (node: Node): boolean => {
  const name = lower(node.function_name);
  return name === 'approx_count_distinct' || (name === 'count' && node.distinct === true);
};

const groupingKeys = (query: Node, scope: Scope): Key[] => {
  const byName = (list: unknown): Key => nodes(list).map((node) => columnOf(node, scope));
  const byNameOrPosition = (list: unknown): Key =>
    nodes(list).map((node) => {
      const selected = scope.selected[Number(constantOf(node)?.value) - 1];
      return selected ? [selected] : columnOf(node, scope);
    });

  const inner = ownNodes([query.select_list, query.modifiers, query.having, query.qualify]);
  const unaggregated = nodes(query.select_list).filter((item) => !ownNodes(item).some(isAggregate));

  return [
    groupsByAll(query) ? byName(unaggregated) : byNameOrPosition(query.group_expressions),
    comparesRows(query) ? scope.selected.map((flow) => [flow]) : [],
    ...inner.map((node) => byNameOrPosition(node.distinct_on_targets)),
    ...inner.map((node) => byName(countsDistinct(node) ? node.children : node.partitions)),
  ];
};

const joinsIn = (from: unknown): Node[] =>
  isNode(from) && from.type === 'JOIN' ? [from, ...joinsIn(from.left), ...joinsIn(from.right)] : [];

export type SourceKey = {
  /** The source columns of each part that has only unchanged ones. */
  readonly parts: readonly (readonly Origin[])[];
  /** Every source column that is compared unchanged, in the key or in a condition that completes it. */
  readonly compared: readonly Origin[];
};

/** Returns an observer for `traceQuery`, which calls `found` for each key. */
export const observeKeys = (found: (key: SourceKey) => void) => {
  const report = (key: Key, completion: Key = []): void =>
    found({
      parts: key.filter(isCopy).map((part) => allOrigins(part)),
      compared: [...key, ...completion].flat().flatMap(({ copies }) => copies),
    });

  const results = new Map<unknown, readonly Flow[]>();
  const joinKeys = new Map<Node, Key>();

  /** The key by which one term of a condition matches rows. It is empty unless the term equates two columns. */
  const termKey = (term: Node, scope: Scope): Key => {
    if (
      term.type === 'COMPARE_EQUAL' &&
      [term.left, term.right].every((side) => columnOf(side, scope).length > 0)
    ) {
      return [[...columnOf(term.left, scope), ...columnOf(term.right, scope)]];
    }

    const [tested = term] = term.type === 'OPERATOR_NOT' ? nodes(term.children) : [];
    const sides =
      tested.subquery_type === 'ANY' && isNode(tested.subquery)
        ? [columnOf(tested.child, scope), results.get(tested.subquery.node) ?? []]
        : [[]];
    return sides.every((side) => side.length > 0) ? [sides.flat()] : [];
  };
  const conditionKey = (condition: unknown, scope: Scope): Key =>
    termsOf([condition]).flatMap((term) => termKey(term, scope));

  return (node: Node, scope: Scope): void => {
    if (node.type === 'JOIN') {
      const using = names(node.using_columns).map((name) => candidates([name], scope));
      joinKeys.set(node, [...using, ...conditionKey(node.condition, scope)]);
      return;
    }
    results.set(node, scope.selected);

    // WHERE may complete the key of any join.
    const where = conditionKey(node.where_clause, scope);
    const joins = joinsIn(node.from_table).map((join) => joinKeys.get(join) ?? []);

    for (const key of groupingKeys(node, scope)) {
      report(key);
    }
    for (const key of joins) {
      report(key, where);
    }
    report(where, joins.flat());
  };
};
