import { violation } from '../../shared/wording/violations/violations.ts';
import { comparedNames, observeComparisons } from '../lineage/comparisons.ts';
import { type Relation, UntraceableError } from '../lineage/expressions.ts';
import { type Origin, originOf } from '../lineage/lineage.ts';
import { observeKeys, type SourceKey } from '../lineage/source-keys.ts';
import { type Trace, traceQuery } from '../lineage/trace-query.ts';
import { givenValue, type Statement } from '../query/duckdb-statement.ts';
import { QueryError } from '../query/engine.ts';
import type { MaskNotice, TableAccess, TableRead } from '../query/guard.ts';
import { type Node, nodes, text } from '../query/parse-tree/node.ts';
import { visibleCnpj } from './column-masks.ts';
import { tellsPeopleApart } from './identifying-columns.ts';
import { pseudonymName, pseudonymSuffix } from './pseudonyms.ts';

type TableSource = Pick<TableRead, 'table' | 'schema' | 'columns'> & { readonly access: TableAccess };

/** What a table reference stands for: a table as the reader sees it, or the syntax tree of a lake view. */
export type QuerySource = TableSource | { readonly view: Node };

const has = (names: TableRead['columns'], column: string): boolean =>
  names === 'all' || names.has(column.toLowerCase());

/** A table's columns. Only masked ones, pseudonyms and the `alsoTraced` have an origin. */
const tableRelation = (
  { table, schema, access: { masks, added } }: TableSource,
  alsoTraced: readonly Origin[],
): Relation => ({
  columns: [...schema.fields.map(({ name }) => name), ...(added?.keys() ?? [])].map((name) => {
    const origin = originOf(table, name);
    const isTraced = masks.has(name) || added?.has(name) || alsoTraced.includes(origin);
    return { name: name.toLowerCase(), copies: isTraced ? [origin] : [], uses: [], pins: [] };
  }),
  reads: [],
});

/** The masked text columns, which show a CNPJ unchanged. Hidden and numeric columns do not. */
const columnsShowingCnpjs = ({ table, schema, access }: TableSource): Origin[] =>
  schema.fields
    .filter(({ name, type }) => type === 'string' && access.pseudonyms?.includes(pseudonymName(name)))
    .map(({ name }) => originOf(table, name));

/** Whether a condition is `column = CNPJ` or `column IN (CNPJ, …)`. */
const isCnpjFilter = ({ type, left, right, children }: Node, named: Statement['named']): boolean => {
  if (type !== 'COMPARE_EQUAL' && type !== 'COMPARE_IN') return false;

  const operands = nodes([left, right, children].flat());
  const others = operands.filter((node) => !visibleCnpj.test(text(givenValue(node, named))));
  return others.length === 1 && others[0]?.class === 'COLUMN_REF';
};

const relationIn = (
  sources: ReadonlyMap<Node, QuerySource>,
  node: Node,
  trace: Trace,
  alsoTraced: readonly Origin[] = [],
): Relation => {
  const source = sources.get(node);
  if (!source) throw new UntraceableError('a table with the name of a CTE');
  return 'view' in source ? traceQuery(source.view, trace) : tableRelation(source, alsoTraced);
};

/** Returns the positions of the result's columns that come from a column whose values the reader gets as null. */
export const findHiddenColumns = ({ tree }: Statement, sources: ReadonlyMap<Node, QuerySource>): number[] => {
  const hidden = [...sources.values()].flatMap((source) =>
    'table' in source ? (source.access.hidden ?? []).map((name) => originOf(source.table, name)) : [],
  );
  if (hidden.length === 0) return [];

  const trace: Trace = {
    conditions: new Set(),
    matches: [],
    relationOf: (node) => relationIn(sources, node, trace),
  };
  try {
    const { columns, mayShift } = traceQuery(tree, trace);
    return (mayShift ? [] : columns).flatMap(({ copies, uses }, at) =>
      [...copies, ...uses].some((origin) => hidden.includes(origin)) ? [at] : [],
    );
  } catch (error) {
    if (!(error instanceof UntraceableError)) throw error;
    return [];
  }
};

/** Returns a test of whether the query compares a column. */
const comparisonTest = (
  { tree, named }: Statement,
  sources: ReadonlyMap<Node, QuerySource>,
): ((notice: MaskNotice) => boolean) => {
  const showsCnpjs = new Set(
    [...sources.values()].filter((source) => 'table' in source).flatMap(columnsShowingCnpjs),
  );
  const compared = new Set<Origin>();
  const trace: Trace = {
    conditions: new Set(),
    matches: [],
    relationOf: (node) => relationIn(sources, node, trace),
    observe: observeComparisons((origins, condition) => {
      if (condition && origins.every((origin) => showsCnpjs.has(origin)) && isCnpjFilter(condition, named))
        return;

      // Grouping by a mask together with its pseudonym keeps people apart.
      const key = new Set(origins);
      for (const origin of key) if (!key.has(origin + pseudonymSuffix)) compared.add(origin);
    }),
  };

  try {
    traceQuery(tree, trace);
    return ({ table, column }) => compared.has(originOf(table, column));
  } catch (error) {
    if (!(error instanceof UntraceableError)) throw error;

    const names = comparedNames(tree);
    return ({ column }) => has(names, column);
  }
};

const noticeOf = ({ table, access }: TableSource, column: string): MaskNotice => {
  const pseudonym = access.pseudonyms?.find((name) => name === pseudonymName(column)) ?? null;
  const remedy = pseudonym
    ? `To join, group or count CPFs, use ${pseudonym}, which is null for other codes; to join by CNPJ, which masks leave whole, remove the punctuation on both sides; to find one person, request access`
    : 'Request access';
  const message = `${table}.${column} is masked for you, so the query compared masks, and its result may be wrong. ${remedy} (POST /v1/data-access).`;

  return { code: 'masked_column', table, column, pseudonym, message };
};

/** Returns a notice for each masked or hidden column by which a query joins, groups, filters or counts values. */
export const findMaskNotices = (
  statement: Statement,
  sources: ReadonlyMap<Node, QuerySource>,
): MaskNotice[] => {
  const possible = [...sources.values()].flatMap((source) => {
    if ('view' in source) return [];
    const read = [...source.access.masks.keys()].filter((column) => has(source.columns, column));
    return read.map((column) => noticeOf(source, column));
  });

  return possible.length === 0 ? [] : possible.filter(comparisonTest(statement, sources));
};

/** Returns the keys of a query. It has none if it cannot be traced. */
const keysOf = ({ tree }: Statement, sources: ReadonlyMap<Node, QuerySource>): SourceKey[] => {
  const identifying = [...sources.values()]
    .filter((source) => 'table' in source)
    .flatMap(({ table, schema }) =>
      schema.fields.filter(tellsPeopleApart).map(({ name }) => originOf(table, name)),
    );

  const keys: SourceKey[] = [];
  const collect = observeKeys((key) => keys.push(key));
  const limitWork = observeComparisons(() => {});

  // A reader cannot correct the SQL of a view, so its own keys do not count.
  const ofViews: Trace = {
    conditions: new Set(),
    matches: [],
    relationOf: (node) => relationIn(sources, node, ofViews, identifying),
  };
  const observe: Trace['observe'] = (node, scope) => {
    limitWork(node, scope);
    collect(node, scope);
  };

  try {
    traceQuery(tree, { ...ofViews, observe });
    return keys;
  } catch (error) {
    if (!(error instanceof UntraceableError)) throw error;
    return [];
  }
};

/** @throws QueryError if a query groups, counts or joins by the mask of a CPF, and nothing else in that key tells people apart */
export const refuseMaskedKeys = (statement: Statement, sources: ReadonlyMap<Node, QuerySource>): void => {
  const tables = [...sources.values()].filter((source) => 'table' in source);
  const cpfs = tables.flatMap(({ table, access }) =>
    (access.maskedCpfs ?? []).map((column) => ({ table, column })),
  );
  if (cpfs.length === 0) return;

  const masked = new Set(
    tables.flatMap(({ table, access }) => [...access.masks.keys()].map((column) => originOf(table, column))),
  );
  const areMasked = (origins: readonly Origin[]): boolean => origins.every((origin) => masked.has(origin));
  const origins = keysOf(statement, sources)
    .filter(({ compared }) => areMasked(compared))
    .flatMap(({ parts }) => parts.flat());

  const used = cpfs.find(({ table, column }) => origins.includes(originOf(table, column)));
  if (used) {
    throw new QueryError(violation('masked_key', { ...used, pseudonym: pseudonymName(used.column) }));
  }
};
