/** Translates a SELECT as far as QUALIFY. `modifiers.ts` adds DISTINCT, ORDER BY and LIMIT. */
import { clauses } from './constructs/clauses.ts';
import { refuse, type Value } from './constructs/value.ts';
import { asKey } from './expressions.ts';
import { translateFrom } from './from.ts';
import { type Body, itemAt } from './modifiers.ts';
import { clause, condition, operand } from './operands.ts';
import { type Column, isSameName, type Scope } from './scope.ts';
import type { Expression, Select, Star } from './syntax.ts';

/** A select item, which is translated once to find the keys, and again after grouping. */
type Item = { readonly name: string; readonly translate: (scope: Scope) => Promise<Value> };

const expressionItem = (name: string, node: Expression, aliases: readonly Expression[]): Item => ({
  name,
  translate: (scope) => operand({ ...scope, aliases }, node),
});

const expandStar = (columns: readonly Column[], star: Star): Item[] => {
  if (star.columns || star.rename_list.length > 0 || star.qualified_exclude_list.length > 0) {
    return refuse('COLUMNS, RENAME or a qualified EXCLUDE');
  }

  const matched = columns.filter(({ table, isHidden }) =>
    star.relation_name ? isSameName(table, star.relation_name) : !isHidden,
  );
  if (matched.length === 0) return refuse(`${star.relation_name}.*`);

  return matched
    .filter(({ name }) => !star.exclude_list.some((excluded) => isSameName(name, excluded)))
    .map(({ name, value }) => {
      const replacement = star.replace_list.find(({ key }) => isSameName(name, key));
      if (replacement) return expressionItem(name, replacement.value, []);

      const translate = async (scope: Scope): Promise<Value> => {
        scope.seen?.add('column');
        return asKey(scope, value) ?? value;
      };
      return { name, translate };
    });
};

const selectItems = (columns: readonly Column[], list: readonly Expression[]): Item[] =>
  list.flatMap((node, at) => {
    if (node.class === 'STAR') return expandStar(columns, node);

    const ownName = node.class === 'COLUMN_REF' ? node.column_names.at(-1) : undefined;
    return expressionItem(node.alias || (ownName ?? ''), node, list.slice(0, at));
  });

const groupKeys = async (scope: Scope, node: Select, items: readonly Item[]): Promise<Value[]> => {
  if (node.aggregate_handling !== 'FORCE_AGGREGATES') {
    return Array.fromAsync(
      node.group_expressions,
      (key) => itemAt(items, key)?.translate(scope) ?? operand(scope, key),
    );
  }

  const keys: Value[] = [];
  for (const item of items) {
    const seen: Scope['seen'] = new Set();
    const value = await item.translate({ ...scope, seen });
    if (seen.has('column') && seen.size === 1) keys.push(value);
  }
  return keys;
};

const groupBy = (scope: Scope, { group_sets: sets }: Select, keys: readonly Value[]): string => {
  const columns = keys.map(({ sql }) => scope.keys?.get(sql) ?? sql);
  if (sets.length <= 1) return clause('GROUP BY', columns);

  scope.use(clauses.groupingSets);
  const isPlain = keys.every(({ constant }) => !constant) && new Set(columns).size === columns.length;
  if (!isPlain) return refuse('a constant or a repeated key in grouping sets');
  return ` GROUP BY GROUPING SETS (${sets.map((set) => `(${set.map((at) => columns[at]).join(', ')})`).join(', ')})`;
};

export const translateSelect = async (outer: Scope, node: Select): Promise<Body> => {
  if (node.sample) return refuse('SAMPLE');
  outer.use(clauses.select);

  const from = await translateFrom(outer, node.from_table);
  const input: Scope = { ...outer, columns: from.columns, aliases: node.select_list, seen: new Set() };
  const items = selectItems(from.columns, node.select_list);
  let source = from.sql;
  if (node.where_clause) source += ` WHERE ${await condition(input, node.where_clause)}`;

  // Keys are computed in a subquery, because Trino does not recognise every repeated expression as a key.
  const keys = await groupKeys(input, node, items);
  const keyColumns = new Map(keys.map(({ sql }) => [sql, /^c\d+$/.test(sql) ? sql : outer.newName('k')]));
  const computed = [...keyColumns].flatMap(([sql, name]) => (sql === name ? [] : `${sql} AS ${name}`));
  if (computed.length > 0) source = `(SELECT *, ${computed.join(', ')} FROM ${source})`;

  const scope: Scope = { ...input, keys: keyColumns };
  const columns = await Array.fromAsync(items, async ({ name, translate }) => ({
    name,
    value: await translate(scope),
  }));
  const having = node.having ? ` HAVING ${await condition({ ...scope, isHaving: true }, node.having)}` : '';
  const qualify = node.qualify ? await condition(scope, node.qualify) : undefined;

  // An aggregate may vanish from the translation, as in `sum(x) + NULL`, and the query must still give one row.
  const isGrouped =
    keys.length > 0 || node.group_sets.length > 0 || having !== '' || scope.seen?.has('aggregate');
  if (isGrouped) {
    outer.use(clauses.groups);
    source += `${groupBy(scope, node, keys) || ' GROUP BY ()'}${having}`;
  }
  return { scope, columns, source, qualify };
};
