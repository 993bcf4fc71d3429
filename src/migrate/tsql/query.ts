import { collationOf, ignoresCase } from './collations.ts';
import { convert } from './convert.ts';
import { orderingSql, translate, translateOrGap } from './expression.ts';
import { gapType } from './gaps.ts';
import { groupKeyOf, groupKeySql, isOwnKey, representative, rolledRepresentative } from './grouping.ts';
import { reading, selected } from './inexact.ts';
import { coverKeys, keyGroups, keyJoins, keysThrough } from './keys.ts';
import { quoted } from './names.ts';
import {
  attempt,
  type Derived,
  type Expression,
  type FromItem,
  type Query,
  type Select,
  type SelectItem,
  unsupported,
} from './syntax.ts';
import {
  baseOf,
  commonType,
  type Environment,
  familyOf,
  type OutputColumn,
  type Scope,
  type Typed,
  type Volatility,
} from './typed.ts';

/**
 * A table, view or derived table in the target. `columns` returns its columns qualified with a prefix such as
 * `"t".`.
 */
export type Relation = {
  readonly sql: string;
  readonly columns: (prefix: string) => readonly OutputColumn[];
};

/** The tables and views that a query may read. `relation` throws UntranslatableError for any other. */
export type Catalog = Environment & { readonly relation: (path: readonly string[]) => Relation };

/**
 * A translated query. In `sql`, each column is followed by its companion column (such as the offset of a
 * `datetimeoffset`), if it has one.
 */
export type TranslatedQuery = { readonly sql: string; readonly columns: readonly OutputColumn[] };

/** A table in a FROM clause. `sql` is its PostgreSQL expression. */
type Source = { readonly alias: string; readonly sql?: string; readonly columns: readonly OutputColumn[] };

/**
 * The context in which a query is translated. `levels` holds the FROM tables of each enclosing query,
 * innermost first.
 */
type Context = {
  readonly catalog: Catalog;
  readonly levels: readonly (readonly Source[])[];
  readonly volatility: Set<Volatility>;
  readonly trimmedJoins: Set<string>;
  readonly gaps: Scope['gaps'];
};

const isSame = (one: string | undefined, other: string | undefined): boolean =>
  one?.toLowerCase() === other?.toLowerCase();

/**
 * Resolves a column reference, innermost query first. For a schema-qualified reference, `table` is the
 * PostgreSQL name of the table that must contain the column.
 */
const findColumn = (levels: Context['levels'], path: readonly string[], table?: string): OutputColumn => {
  for (const sources of levels) {
    const found = sources
      .filter(({ alias }) => path.length === 1 || isSame(alias, path.at(-2)))
      .filter(({ sql }) => table === undefined || sql === table)
      .flatMap(({ columns }) => columns.filter(({ name }) => isSame(name, path.at(-1))));
    const exact = found.length > 1 ? found.filter(({ name }) => name === path.at(-1)) : found;
    if (exact[0] && exact.length === 1) return exact[0];
    if (found.length > 0) break;
  }
  return unsupported(`the reference to ${path.join('.')}`);
};

const scopeOf = (context: Context): Scope => ({
  ...context.catalog,
  isImmutable: false,
  volatility: context.volatility,
  gaps: context.gaps,
  column: (path) => {
    const table = path.length > 2 ? context.catalog.relation(path.slice(0, -1)).sql : undefined;
    return reading(context, findColumn(context.levels, path, table));
  },
  subquery: (query) => {
    const { sql, columns } = translateIn(context, query);
    return { sql, columns: columns.map((column) => reading(context, column)) };
  },
});

/** Translates an ON or WHERE clause. */
const filterSql = (context: Context, condition: Expression): string => {
  const scope = scopeOf(context);
  return translateOrGap(
    { ...scope, keyJoins: keyJoins(scope, condition), trimmedJoins: context.trimmedJoins },
    condition,
  ).sql;
};

/** A translated GROUP BY. `nodes` and `keys` include those inside a ROLLUP. */
type Grouping = {
  readonly nodes: readonly Expression[];
  readonly keys: readonly Typed[];
  readonly hasRollup: boolean;
  readonly sql: string;
};

const translateGroupBy = (rows: Scope, groupBy: readonly Expression[]): Grouping => {
  const items = groupBy
    .map(groupKeyOf)
    .map((item) => ({ ...item, keys: item.nodes.map((node) => translateOrGap(rows, node)) }));
  const keys = items.flatMap((item) => item.keys);
  const hasRollup = items.some(({ isRollup }) => isRollup);

  const plainKeys = new Set(hasRollup ? [] : keyGroups(keys).map(({ sql }) => sql));
  const lists = items.map((item) => {
    const list = item.keys
      .map((key) => (plainKeys.has(key.sql) ? key.sql : groupKeySql(rows, key)))
      .join(', ');
    return item.isRollup ? `ROLLUP (${list})` : list;
  });
  return { nodes: items.flatMap(({ nodes }) => nodes), keys, hasRollup, sql: lists.join(', ') };
};

/**
 * Returns the name scope after GROUP BY. In it, and in its subqueries, each grouping key resolves to one
 * value chosen from the group, whose strings may differ in case or trailing blanks.
 */
const groupedScope = (context: Context, { nodes: groupBy, keys, hasRollup }: Grouping): Scope => {
  const rows = scopeOf(context);
  const [sources = [], ...outer] = context.levels;
  const asKey = <Value extends Typed>(value: Value): Value | undefined =>
    keys.some(({ sql }) => sql === value.sql)
      ? (hasRollup ? rolledRepresentative : representative)(rows, value)
      : undefined;
  const plain = hasRollup ? [] : keyGroups(keys);
  const asColumn = (column: OutputColumn): OutputColumn => {
    const parts = plain.filter(({ sql }) => sql === column.sql);
    if (parts.length === 0) return asKey(column) ?? column;

    const hasSpellings = ignoresCase(column.collation) && parts.every(({ isForeign }) => isForeign);
    return hasSpellings ? { ...column, inexact: ['spelling'] } : column;
  };
  const grouped = sources.map((source) => ({
    ...source,
    columns: source.columns.map(asColumn),
  }));
  const key = (node: Expression): Typed | undefined => {
    if (node.kind === 'column' || !groupBy.some(({ kind }) => kind === node.kind)) return undefined;
    const value = attempt(() => translate(rows, node));
    return value instanceof Error ? undefined : asKey(value);
  };

  const scope = { ...scopeOf({ ...context, levels: [grouped, ...outer] }), grouped: { key, rows } };
  const identifiesRows = (values: readonly Typed[]): boolean =>
    !hasRollup &&
    groupBy.every((node) => {
      const own = attempt(() => translate({ ...scope, volatility: new Set() }, node));
      return !(own instanceof Error) && values.some(({ sql }) => sql === own.sql);
    });
  return { ...scope, identifiesRows };
};

const hasCompanion = ({ type, companion }: Typed): boolean =>
  companion !== undefined && (familyOf(type) === 'other' || baseOf(type) === 'datetimeoffset');

const listSql = (columns: readonly Typed[], separator = ', '): string =>
  columns
    .flatMap((column) => (hasCompanion(column) ? [column.sql, column.companion] : [column.sql]))
    .join(separator);

/** A subquery as a table. Its columns get the names `c1`, `c2` …, because T-SQL names may collide in PostgreSQL. */
const relationOf = ({ sql, columns }: TranslatedQuery, names: readonly string[] = []) => {
  const under = (prefix: string): OutputColumn[] =>
    columns.map((column, at) => ({
      name: names[at] ?? column.name,
      type: column.type,
      collation: column.collation,
      columnCollations: column.columnCollations,
      inexact: column.inexact,
      keys: keysThrough(column, prefix, `${prefix}c${at + 1}`),
      sql: `${prefix}c${at + 1}`,
      companion: hasCompanion(column) ? `${prefix}c${at + 1}_companion` : undefined,
    }));
  return { sql: `(${sql})`, list: `(${listSql(under(''))})`, columns: under };
};

const joinWords = {
  ...{ inner: 'JOIN', left: 'LEFT JOIN', right: 'RIGHT JOIN', full: 'FULL JOIN', cross: 'CROSS JOIN' },
  ...{ 'cross apply': 'CROSS JOIN LATERAL', 'outer apply': 'LEFT JOIN LATERAL' },
} as const;

const translateFrom = (context: Context, item: FromItem): { sql: string; sources: Source[] } => {
  if (item.kind !== 'join') {
    // If a subquery reuses an outer table's alias, T-SQL can still reach the outer table's columns but
    // PostgreSQL cannot, so the inner alias gets a prefix.
    const hidden = context.levels.flat().filter((outer) => isSame(outer.alias, item.alias)).length;
    const alias = quoted(`${hidden > 0 ? `${hidden + 1}:` : ''}${item.alias.toLowerCase()}`);
    const relation: Relation & { list?: string } =
      item.kind === 'table'
        ? context.catalog.relation(item.path)
        : relationOf(translateIn(context, item.query), item.names);
    return {
      sql: `${relation.sql} AS ${alias}${relation.list ? ` ${relation.list}` : ''}`,
      sources: [{ alias: item.alias, sql: relation.sql, columns: relation.columns(`${alias}.`) }],
    };
  }
  const within = (sources: Source[]): Context => ({ ...context, levels: [sources, ...context.levels] });
  const left = translateFrom(context, item.left);
  const right = translateFrom(item.join.endsWith('apply') ? within(left.sources) : context, item.right);
  const sources = [...left.sources, ...right.sources];
  const on = item.on ? filterSql(within(sources), item.on) : item.join === 'outer apply' && 'true';
  const joined = item.right.kind === 'join' ? `(${right.sql})` : right.sql;
  return { sources, sql: `${left.sql}\n  ${joinWords[item.join]} ${joined}${on ? ` ON ${on}` : ''}` };
};

const outputOf = (scope: Scope, sources: readonly Source[], item: SelectItem): OutputColumn[] => {
  if ('value' in item) {
    const name = item.alias ?? (item.value.kind === 'column' ? item.value.path.at(-1) : undefined) ?? '';
    return [selected(scope, () => ({ ...translateOrGap(scope, item.value), name }))];
  }
  return sources
    .filter(({ alias }) => item.all === undefined || isSame(alias, item.all))
    .flatMap(({ alias, columns }) =>
      columns.map(({ name }) => selected(scope, () => ({ ...scope.column([alias, name]), name }))),
    );
};

/**
 * Builds ORDER BY and LIMIT for a TOP query; without TOP, ORDER BY has no effect in a view or subquery.
 * `columns` is the select list. If the clauses go in an enclosing query, `shown` holds that query's
 * references to the same columns.
 */
const limitSql = (
  scope: Scope,
  { top, withTies, orderBy }: Select,
  columns: readonly OutputColumn[],
  shown = columns,
): string[] => {
  if (top === undefined) return [];
  const sorted = (node: Expression): Typed => {
    const at =
      node.kind === 'number'
        ? Number(node.text) - 1
        : columns.findIndex(({ name }) => node.kind === 'column' && isSame(name, node.path.join('.')));
    if (shown[at]) return reading(scope, shown[at]);
    const value = translateOrGap(scope, node);
    return shown[columns.findIndex(({ sql }) => sql === value.sql)] ?? value;
  };
  const values: Typed[] = [];
  const order = orderBy.flatMap((each) => {
    const value = sorted(each.value);
    values.push(columns[shown.findIndex(({ sql }) => sql === value.sql)] ?? value);
    // Drops constants, which do not affect the order and which PostgreSQL would read as a column position.
    if (/^[-(\d.)]+$/.test(value.sql)) return [];
    return value.type === gapType
      ? `${value.sql}${each.descending ? ' DESC NULLS LAST' : ' NULLS FIRST'}`
      : orderingSql(scope, value, each);
  });
  if (withTies) {
    return order.length > 0
      ? [`ORDER BY ${order.join(', ')}`, `FETCH FIRST ${top} ROWS WITH TIES`]
      : unsupported('WITH TIES without an order');
  }

  // Rows that tie may be exchanged without any effect if they are sorted by everything that they show.
  const showsOnlySorted = columns.every((column) => values.some(({ sql }) => sql === column.sql));
  if (!showsOnlySorted && !scope.identifiesRows?.(values)) scope.volatility.add('order');
  return [...(order.length > 0 ? [`ORDER BY ${order.join(', ')}`] : []), `LIMIT ${top}`];
};

/**
 * Builds a query that removes duplicate rows. If `side` is given, the input combines the operands of a set
 * operator, and its last column is the zero-based index of the operand that each row came from.
 */
const distinctRows = (scope: Scope, query: TranslatedQuery, side?: { having: string }): TranslatedQuery => {
  const relation = relationOf(query);
  const values = relation.columns('');
  const columns = values.map((value) => representative(scope, value, side && 'side = 0'));
  const keys = values.map((value) => ({ ...value, sql: groupKeySql(scope, value) }));
  const list = side ? `${relation.list.slice(0, -1)}, side)` : relation.list;
  return {
    columns,
    sql: `SELECT ${listSql(columns)} FROM ${relation.sql} AS candidates ${list} GROUP BY ${listSql(keys)}${side ? ` HAVING ${side.having}` : ''}`,
  };
};

const translateSelect = (outer: Context, select: Select): TranslatedQuery => {
  const from = select.from.map((item) => translateFrom(outer, item));
  const sources = from.flatMap((item) => item.sources);
  const context = { ...outer, levels: [sources, ...outer.levels] };
  const rows: Scope = { ...scopeOf(context), identifiesRows: (values) => coverKeys(values, sources) };
  const grouping = translateGroupBy(rows, select.groupBy);
  const groups = grouping.keys;
  const scope = groups.length > 0 ? groupedScope(context, grouping) : rows;
  const columns = select.items.flatMap((item) => outputOf(scope, sources, item));
  const isRegrouped = select.distinct && !columns.every((column) => isOwnKey(scope, column));
  if ([...groups, ...(select.distinct ? columns : [])].some(hasCompanion))
    return unsupported('grouping by a value that the target stores in two columns');
  for (const column of select.distinct ? columns : []) reading(scope, column);

  const where = select.where && filterSql(context, select.where);
  // Over no rows, SQL Server returns no grand total either.
  const having = [
    select.having && translateOrGap(scope, select.having).sql,
    grouping.hasRollup && 'count(*) > 0',
  ].filter(Boolean);
  const clauses = [
    `SELECT ${select.distinct && !isRegrouped ? 'DISTINCT ' : ''}${listSql(columns, ',\n  ')}`,
    ...(from.length > 0 ? [`FROM ${from.map(({ sql }) => sql).join(', ')}`] : []),
    ...(where ? [`WHERE ${where}`] : []),
    ...(groups.length > 0 ? [`GROUP BY ${grouping.sql}`] : []),
    ...(having.length > 0 ? [`HAVING ${having.join(' AND ')}`] : []),
  ];
  const separator = outer.levels.length > 0 ? ' ' : '\n';
  const plain = { columns, sql: clauses.join(separator) };
  const query = isRegrouped ? distinctRows(scope, plain) : plain;
  return { ...query, sql: [query.sql, ...limitSql(scope, select, columns, query.columns)].join(separator) };
};

/** Flattens a chain of one set operator, such as `a UNION b UNION c`, into its operand queries. */
const operandsOf = (query: Query, operator: string): Query[] =>
  query.kind === 'set' && query.operator === operator
    ? [...operandsOf(query.left, operator), query.right]
    : [query];

const translateSet = (context: Context, query: Extract<Query, { kind: 'set' }>): TranslatedQuery => {
  const scope = scopeOf(context);
  const queries = operandsOf(query, query.operator).map((each) => translateIn(context, each));
  const operands = queries.map((each) => relationOf(each));
  const rows = operands.map((operand) => operand.columns(''));
  const shapes = (rows[0] ?? []).map(({ name }, at) => {
    const type = commonType(rows.flatMap((row) => row[at] ?? []));
    // Take the result's collation from the set operator's operands before they are wrapped as derived tables,
    // because a COLLATE clause loses its precedence once it becomes a table column.
    const own = queries.flatMap(({ columns }) => columns[at] ?? []);
    return {
      name,
      type,
      ...collationOf(own),
      keys: undefined,
      inexact: own.flatMap(({ inexact = [] }) => inexact),
    };
  });
  const converted = rows.map((row) =>
    shapes.map((shape, at): OutputColumn => {
      const value = {
        ...convert(scope, row[at] ?? unsupported('a set of unequal rows'), shape.type),
        ...shape,
      };
      if (baseOf(shape.type) === 'datetimeoffset' && !value.companion)
        return unsupported('this set of datetimeoffset');
      return value;
    }),
  );
  const columns = converted[0] ?? [];
  for (const column of query.operator === 'UNION ALL' ? [] : columns) reading(scope, column);

  const united = (operator: string, isNumbered = false): TranslatedQuery => ({
    columns,
    sql: operands
      .map(
        ({ sql, list }, at) =>
          `SELECT ${listSql(converted[at] ?? [])}${isNumbered ? `, ${at}` : ''} FROM ${sql} AS operand ${list}`,
      )
      .join(`\n${operator}\n`),
  });
  if (query.operator === 'UNION ALL' || columns.every((column) => isOwnKey(scope, column)))
    return united(query.operator);
  if (query.operator === 'UNION') return distinctRows(scope, united('UNION ALL'));
  const having = query.operator === 'EXCEPT' ? 'max(side) = 0' : `count(DISTINCT side) = ${operands.length}`;
  return distinctRows(scope, united('UNION ALL', true), { having });
};

/** Inlines a common table expression. A recursive one is reported as untranslatable. */
const withTable = (context: Context, { alias, names, query }: Derived): Context => {
  const hidden = (path: readonly string[]): boolean => isSame(path.join('.'), alias);
  const resolving = (own: () => Relation): Context => ({
    ...context,
    catalog: {
      ...context.catalog,
      relation: (path) => (hidden(path) ? own() : context.catalog.relation(path)),
    },
  });
  const inner = resolving(() => unsupported(`the recursive query ${alias}`));
  const relation = relationOf(translateIn(inner, query), names);
  return resolving(() => relation);
};

const translateIn = (context: Context, query: Query): TranslatedQuery => {
  if (query.kind === 'with') return translateIn(query.tables.reduce(withTable, context), query.query);
  const { sql, columns } =
    query.kind === 'set' ? translateSet(context, query) : translateSelect(context, query);
  return {
    sql,
    columns: columns.map((column) => (hasCompanion(column) ? column : { ...column, companion: undefined })),
  };
};

/** Translates a parsed SELECT, as a draft if `gaps` is given. @throws UntranslatableError */
export const translateQuery = (
  catalog: Catalog,
  query: Query,
  gaps?: Set<string>,
): TranslatedQuery & {
  readonly volatility: ReadonlySet<Volatility>;
  readonly trimmedJoins: ReadonlySet<string>;
} => {
  const found = { volatility: new Set<Volatility>(), trimmedJoins: new Set<string>() };
  const translated = translateIn({ catalog, levels: [], gaps, ...found }, query);

  // The spellings of a group compare as equal, so they do not decide which rows there are.
  found.volatility.delete('spelling');
  return { ...translated, ...found };
};

/** The scope of an expression that belongs to one row: a default, check, computed column or index filter. */
export const rowScope = (
  environment: Environment,
  columns: readonly OutputColumn[],
  isImmutable = false,
): Scope => ({
  ...environment,
  isImmutable,
  volatility: new Set(),
  column: (path) => findColumn([[{ alias: '', columns }]], path),
  subquery: () => unsupported('a subquery'),
});
