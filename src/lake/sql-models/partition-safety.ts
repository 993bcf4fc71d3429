/**
 * Decides whether an incremental gold model can recompute only the partitions of changed source rows. The expression
 * `incremental.of` maps a source row to its partition. Recomputing only that partition is safe if the query just
 * filters, projects and groups one table, and its partition column equals that expression.
 */
import { stringify } from 'lossless-json';
import { currentSchema } from '../iceberg/metadata.ts';
import { findTable } from '../iceberg/tables.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { isNode, lower, type Node, parseStatement, visit } from '../query/duckdb-statement.ts';
import { QueryError } from '../query/engine.ts';
import { readsClock } from './clock.ts';
import { engineSpecific } from './portability.ts';
import type { ModelDeps } from './result.ts';

const nodesOf = (value: unknown): Node[] => (Array.isArray(value) ? value.filter(isNode) : []);

const childOf = (parent: unknown, key: string): Node =>
  isNode(parent) && isNode(parent[key]) ? parent[key] : {};

const queryOf = (tree: Node): Node => childOf(nodesOf(tree.statements)[0], 'node');

const randomFunctions = new Set(['random', 'uuid', 'uuidv4', 'uuidv7', 'gen_random_uuid']);

/** SQL constructs that force a build to compute all partitions. Each key is the wording used in the run's report. */
const obstacles: Readonly<Record<string, (node: Node) => boolean>> = {
  'a join': (node) => node.type === 'JOIN',
  'a window function': (node) => node.class === 'WINDOW',
  HAVING: (node) => isNode(node.having),
  'a subquery in an expression': (node) => node.class === 'SUBQUERY',
  'UNION, EXCEPT or INTERSECT': ({ type }) => type === 'SET_OPERATION_NODE' || type === 'RECURSIVE_CTE_NODE',
  LIMIT: ({ type }) => type === 'LIMIT_MODIFIER' || type === 'LIMIT_PERCENT_MODIFIER',
  'DISTINCT ON': (node) => nodesOf(node.distinct_on_targets).length > 0,
  'grouping sets': ({ group_sets: sets }) => Array.isArray(sets) && sets.length > 1,
  'a collation': (node) => node.class === 'COLLATE',
  'a random value': (node) => isNode(node.sample) || randomFunctions.has(lower(node.function_name)),
};

const obstacleIn = (tree: Node): string | undefined => {
  let found: string | undefined;
  visit(tree, (node) => {
    found ??= Object.entries(obstacles).find(([, matches]) => matches(node))?.[0];
  });
  return found;
};

/** A relation's columns, each as an expression over the source table. Empty if the relation is not understood. */
type Columns = readonly { readonly name: string; readonly expression: unknown }[];

const expressionOf = (columns: Columns, name: unknown): unknown =>
  columns.find((column) => column.name === lower(name))?.expression;

const unresolved = '(unresolved column)';

/**
 * Normalises a parsed expression so that it can be compared with another. Replaces each column name with its expression
 * over the source table, and drops aliases and offsets into the SQL text.
 */
const resolve = (value: unknown, input: Columns): unknown => {
  if (Array.isArray(value)) return value.map((each) => resolve(each, input));
  if (!isNode(value)) return value;
  if (value.class === 'POSITIONAL_REFERENCE' || value.class === 'STAR') return unresolved;

  const { column_names: path } = value;
  if (Array.isArray(path)) {
    const isStructField = path.slice(0, -1).some((part) => expressionOf(input, part) !== undefined);
    return isStructField ? unresolved : (expressionOf(input, path.at(-1)) ?? unresolved);
  }

  const members = Object.entries(value).filter(([key]) => key !== 'alias' && key !== 'query_location');
  return Object.fromEntries(members.map(([key, member]) => [key, resolve(member, input)]));
};

const isFilled = (list: unknown): boolean => Array.isArray(list) && list.length > 0;

/** Whether a select item is a `*` with EXCLUDE, REPLACE, RENAME or COLUMNS. */
const isModifiedStar = (item: Node): boolean =>
  item.class === 'STAR' && (item.columns === true || Object.values(item).some(isFilled));

type Scope = { readonly source: Columns; readonly ctes: ReadonlyMap<string, Columns> };

const inputColumns = (from: Node, scope: Scope): Columns => {
  if (isFilled(from.column_name_alias)) return [];
  if (from.type === 'SUBQUERY') return outputColumns(childOf(from.subquery, 'node'), scope);
  if (from.type !== 'BASE_TABLE' || isNode(from.at_clause)) return [];

  return from.schema_name === '' ? (scope.ctes.get(lower(from.table_name)) ?? []) : scope.source;
};

const outputColumns = (query: Node, outer: Scope): Columns => {
  const scope = { source: outer.source, ctes: new Map(outer.ctes) };
  for (const entry of nodesOf(childOf(query, 'cte_map').map)) {
    const { aliases, query: body } = childOf(entry, 'value');
    scope.ctes.set(lower(entry.key), isFilled(aliases) ? [] : outputColumns(childOf(body, 'node'), scope));
  }

  const input = inputColumns(childOf(query, 'from_table'), scope);
  const items = nodesOf(query.select_list);
  if (input.length === 0 || items.some(isModifiedStar)) return [];

  return items.flatMap((item) => {
    if (item.class === 'STAR') return input;
    const name = item.alias || (Array.isArray(item.column_names) ? item.column_names.at(-1) : '');
    return [{ name: lower(name), expression: resolve(item, input) }];
  });
};

/** Returns why a model with `incremental.of` must compute all partitions, or undefined if the stale ones suffice. */
export const whyComputeAll = async (
  { lake, session: { connection } }: Pick<ModelDeps, 'lake' | 'session'>,
  { sql, reads, incremental, dialect }: Pick<SqlModel, 'sql' | 'reads' | 'incremental' | 'dialect'>,
): Promise<string | undefined> => {
  if (incremental?.of === undefined) return undefined;

  const { tree } = await parseStatement(connection, sql);
  const obstacle = obstacleIn(tree);
  if (obstacle !== undefined) return `its SQL has ${obstacle}`;
  if (readsClock(tree)) return 'its SQL reads the clock';

  const [only] = reads;
  const table = only !== undefined && reads.length === 1 ? await findTable(lake, only) : null;
  if (!table) return 'its SQL does not read exactly one table';

  const declared = await parseStatement(connection, `SELECT (${incremental.of})`).catch((error: unknown) => {
    if (error instanceof QueryError) return undefined;
    throw error;
  });
  if (!declared) return '`of` is not a valid expression';
  // DuckDB always evaluates `incremental.of`, so for a model in Trino's dialect both engines must agree on its value.
  if (dialect === 'trino' && engineSpecific(declared.tree).length > 0)
    return '`of` may give other values on DuckDB than on Trino';

  const { fields } = currentSchema(table.metadata);
  const source = fields.map(({ name, id }) => ({ name: lower(name), expression: { field: id } }));
  const result = outputColumns(queryOf(tree), { source, ctes: new Map() });
  const wanted = stringify(resolve(nodesOf(queryOf(declared.tree).select_list)[0], source)) ?? unresolved;
  const isSame =
    !wanted.includes(unresolved) && wanted === stringify(expressionOf(result, incremental.column));

  return isSame ? undefined : `\`of\` is not the expression that its SQL has for ${incremental.column}`;
};
