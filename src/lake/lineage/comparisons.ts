// Finds the columns by which a query joins, groups, filters or counts distinct values. Showing and sorting a column
// do not count. Only notices depend on this, not access decisions.

import { columnsNamed, receiverOf } from '../query/duckdb-columns.ts';
import { constantOf } from '../query/duckdb-statement.ts';
import { isNode, lower, type Node, nodes, text, visit } from '../query/parse-tree/node.ts';
import { allOrigins, candidates, names, type Scope, UntraceableError } from './expressions.ts';
import type { Flow, Origin } from './lineage.ts';

const countsValues =
  /^(approx_count_distinct|approx_top_k|count_?if|entropy|histogram|mode|list_(distinct|unique))$/;

/** The usual aggregates, whose arguments GROUP BY ALL does not group by. */
const aggregate =
  /^(any_value|arbitrary|arg_?(min|max)|(min|max)(_by)?|first|last|count(_star)?|sum|avg|list|\w+agg)$/;

export const isAggregate = (node: Node): boolean =>
  node.class === 'WINDOW' || aggregate.test(lower(node.function_name));

/** The expressions that a node tests as conditions. */
const conditionsOf = (node: Node): unknown[] => {
  if (/^COMPARE_/.test(text(node.type)) || node.subquery_type === 'ANY') return [node];

  const using = names(node.using_columns).map((name) => ({ class: 'COLUMN_REF', column_names: [name] }));
  return [
    using,
    node.condition,
    node.where_clause,
    node.having,
    node.qualify,
    node.filter,
    node.filter_expr,
    node.when_expr,
  ];
};

/** Splits conditions at AND and OR. */
export const termsOf = (conditions: unknown): Node[] =>
  nodes(conditions).flatMap((node) => (node.class === 'CONJUNCTION' ? termsOf(node.children) : [node]));

/** The lists of expressions by which a node puts rows together. */
const groupingsOf = (node: Node): Node[][] => {
  const isDistinct = node.distinct === true || countsValues.test(lower(node.function_name));
  const lists = [node.group_expressions, node.partitions, node.distinct_on_targets, node.pivot_expressions];
  return [...lists, isDistinct && node.children].map(nodes);
};

export const groupsByAll = (node: Node): boolean => node.aggregate_handling === 'FORCE_AGGREGATES';

/** Whether a query compares its whole result rows, as DISTINCT, UNION and EXCEPT do. */
export const comparesRows = (node: Node): boolean => {
  if (node.type === 'SET_OPERATION_NODE')
    return !(node.setop_all && text(node.setop_type).startsWith('UNION'));
  return nodes(node.modifiers).some(
    (each) => each.type === 'DISTINCT_MODIFIER' && nodes(each.distinct_on_targets).length === 0,
  );
};

/** Returns the nodes of expressions, without those in subqueries, which have their own scope, or under `skips`. */
export const ownNodes = (value: unknown, skips?: (node: Node) => boolean): Node[] => {
  if (Array.isArray(value)) return value.flatMap((each) => ownNodes(each, skips));
  if (!isNode(value) || skips?.(value)) return [];
  return [value, ...ownNodes(value.class === 'SUBQUERY' ? value.child : Object.values(value), skips)];
};

/** The limit on the columns and expression nodes that one query's trace examines. */
const maxWork = 20_000;

/**
 * Returns an observer for `traceQuery`.
 * @param found called with the source columns of each grouping, and with each source column of a condition alone,
 * together with that condition
 */
export const observeComparisons = (found: (key: readonly Origin[], condition?: Node) => void) => {
  const results = new Map<unknown, readonly Flow[]>();
  let work = 0;
  const spend = (amount: number): void => {
    work += amount;
    if (work > maxWork) throw new UntraceableError('too many columns or expressions');
  };

  return (query: Node, scope: Scope): void => {
    spend(scope.fields.length + scope.selected.length);
    results.set(query, scope.selected);

    const flowsOf = (node: Node): readonly Flow[] => {
      spend(1);
      if (node.class === 'STAR') return scope.selected;
      if (isNode(node.subquery))
        return node.subquery_type === 'EXISTS' ? [] : (results.get(node.subquery.node) ?? []);

      const path = node.class === 'COLUMN_REF' ? names(node.column_names) : receiverOf(node);
      return path.length === 0 ? [] : candidates(path, scope);
    };
    const originsOf = (value: unknown, skips?: (node: Node) => boolean): Origin[] =>
      allOrigins(ownNodes(value, skips).flatMap(flowsOf));
    const keyOrigins = (key: Node): Origin[] => {
      const byPosition = scope.selected[Number(constantOf(key)?.value) - 1];
      return byPosition ? allOrigins([byPosition]) : originsOf(key);
    };
    // HAVING count(cpf) > 1 compares a number of rows. A count of distinct values is found as a grouping.
    const isCount = (node: Node): boolean => /^(count|row_number)$/.test(lower(node.function_name));

    for (const node of [
      query,
      ...ownNodes([query.select_list, query.modifiers, query.having, query.qualify]),
    ]) {
      for (const term of termsOf(conditionsOf(node).flat()))
        for (const origin of originsOf(term, isCount)) found([origin], term);
      for (const keys of groupingsOf(node)) found(keys.flatMap(keyOrigins));
    }
    if (groupsByAll(query)) found(originsOf(query.select_list, isAggregate));
    if (comparesRows(query)) found(allOrigins(scope.selected));
  };
};

/** For a query that cannot be traced: the names in its comparisons, or `all` if it may compare a column unnamed. */
export const comparedNames = (tree: Node): ReadonlySet<string> | 'all' => {
  const compared = new Set<string>();
  const aliased: Node[] = [];
  let isUnnamed = false;

  visit(tree, (node) => {
    const keys = groupingsOf(node).flat();
    for (const name of [...columnsNamed([conditionsOf(node), keys]), ...names(node.groups)])
      compared.add(name);
    if (node.class !== undefined && node.alias) aliased.push(node);

    const usesEveryColumn = node.ref_type === 'NATURAL' || node.show_type === 'SUMMARY';
    isUnnamed ||= usesEveryColumn || groupsByAll(node) || comparesRows(node) || keys.some(constantOf);
  });

  const renamed = columnsNamed(aliased.filter(({ alias }) => compared.has(lower(alias))));
  return isUnnamed ? 'all' : new Set([...compared, ...renamed]);
};
