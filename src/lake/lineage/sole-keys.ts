/**
 * Finds where a query groups, counts or joins by nothing but unchanged source columns. If those are masked, nothing
 * else in the query keeps different people apart.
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

/**
 * Returns an observer for `traceQuery`.
 * @param found called with the source columns of each such key
 */
export const observeSoleKeys = (found: (key: readonly Origin[]) => void) => {
  const results = new Map<unknown, readonly Flow[]>();
  const joinKeys = new Map<Node, Key>();

  /** The key by which one term of a condition matches rows. It is empty for a filter on one column. */
  const termKey = (term: Node, scope: Scope): Key => {
    if (
      term.type === 'COMPARE_EQUAL' &&
      [term.left, term.right].every((side) => columnOf(side, scope).length > 0)
    ) {
      return [columnOf(term.left, scope), columnOf(term.right, scope)];
    }

    const [tested = term] = term.type === 'OPERATOR_NOT' ? nodes(term.children) : [];
    if (tested.subquery_type === 'ANY' && isNode(tested.subquery)) {
      return [columnOf(tested.child, scope), results.get(tested.subquery.node) ?? []];
    }

    const columns = ownNodes(term).filter((node) => node.class === 'COLUMN_REF');
    return columns.length > 1 ? [[]] : [];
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
    const keys = [
      ...groupingKeys(node, scope),
      ...joins.filter((key) => key.length > 0).map((key) => [...key, ...where]),
      [...where, ...joins.flat()],
    ];

    for (const key of keys.filter((each) => each.length > 0 && each.every(isCopy))) {
      found(allOrigins(key.flat()));
    }
  };
};
