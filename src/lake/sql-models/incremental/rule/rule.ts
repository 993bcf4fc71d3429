/**
 * Decides from a model's SQL which partitions a source's row can affect.
 *
 * The analysis starts with the result's partition column, and passes it down through the query as far as it can prove
 * that rows of different partitions never meet. If it reaches a table as an expression of one row, then a changed row
 * affects only the partition that this expression gives, and a partition can be computed from those rows alone.
 * Whatever the analysis does not know stops it.
 */
import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteName } from '../../../../platform/duckdb/session.ts';
import { columnsRead } from '../../../query/duckdb-columns.ts';
import { parseStatement, type Statement } from '../../../query/duckdb-statement.ts';
import { QueryError } from '../../../query/engine.ts';
import { isNode, lower, type Node, text, visit } from '../../../query/parse-tree/node.ts';
import { readsClock } from '../../clock.ts';
import { isDuckDbError } from '../../on-duckdb.ts';
import type { Field } from '../../translation/scope.ts';
import type { Query } from '../../translation/syntax.ts';
import { type FunctionKinds, functionKinds } from './functions.ts';
import { analyseQuery } from './query.ts';
import { type Relation, type Scope, Unprovable, type Untraced } from './relation.ts';
import { isSlot, printTerm, type Slot, slotsOf, type Term } from './terms.ts';

/** One way in which a table's rows reach the result, as DuckDB's SQL over the table's columns. */
export type Feed = {
  /** The partition that a row can affect. */
  readonly key: string;
  /** The column that `key` is, if it is a plain column. */
  readonly column?: string | undefined;
  /** Conditions without which a row affects nothing. */
  readonly filters: readonly string[];
};

/** How a query reads a source. With a `reason`, which continues "its SQL …", a row may affect any partition. */
export type SourceRule = {
  readonly feeds: readonly Feed[];
  readonly reason?: string | undefined;
  /** The columns that the query may read. */
  readonly columns: readonly Field[];
};

/** The rule of each source by its lower-case name, or why every change needs all partitions. */
export type PartitionRule =
  | { readonly sources: ReadonlyMap<string, SourceRule>; readonly reason?: undefined }
  | { readonly sources?: undefined; readonly reason: string };

export type RuleRequest = {
  readonly sql: string;
  /** The result's partition column. */
  readonly partition: string;
  /** The columns of each relation that the SQL may name, by its lower-case name, such as `silver.vendas` or `events`. */
  readonly tables: ReadonlyMap<string, readonly Field[]>;
};

const knownClasses = new Set([
  ...['COLUMN_REF', 'CONSTANT', 'CAST', 'COMPARISON', 'BETWEEN', 'CONJUNCTION', 'OPERATOR', 'CASE', 'LAMBDA'],
  ...['FUNCTION', 'WINDOW', 'STAR', 'SUBQUERY', 'POSITIONAL_REFERENCE'],
]);

/** The parser gives these the class FUNCTION, but DuckDB's catalog need not list them. */
const specialForms = new Set(['unnest', 'unlist']);

/** Refuses what makes a result depend on more than its tables' rows, or makes different values equal. */
const checkNode = (node: Node, kindOf: FunctionKinds): void => {
  if (isNode(node.sample)) throw new Unprovable('has a random value');
  if (node.class === 'COLLATE' || text(node.collation) !== '') throw new Unprovable('has a collation');
  if (typeof node.class === 'string' && !knownClasses.has(node.class))
    throw new Unprovable(`has ${node.class}`);

  const name = lower(node.function_name);
  if (node.class !== 'FUNCTION' || specialForms.has(name)) return;

  const kind = kindOf(name);
  if (kind === 'unstable') throw new Unprovable(`calls ${name}, whose value can change between builds`);
  if (kind === undefined) throw new Unprovable(`calls ${name}, which DuckDB does not know`);
};

const checkedFunctions = async (connection: DuckDBConnection, tree: Node): Promise<FunctionKinds> => {
  if (readsClock(tree)) throw new Unprovable('reads the clock');

  const called: string[] = [];
  visit(tree, (node) => {
    if (node.class === 'FUNCTION') called.push(lower(node.function_name));
  });
  const kindOf = await functionKinds(connection, called);

  visit(tree, (node) => checkNode(node, kindOf));
  return kindOf;
};

const describeTerms = async (
  connection: DuckDBConnection,
  terms: readonly Term[],
): Promise<string | undefined> => {
  const [only] = terms;
  if (terms.length === 1 && only && isSlot(only)) return only.type();

  const slots = [...new Set(terms.flatMap(slotsOf))];
  const types = await Array.fromAsync(slots, (slot) => slot.type());
  if (types.includes(undefined)) return undefined;
  if (terms.every(isSlot) && new Set(types).size === 1) return types[0];

  const row = ['0', ...slots.map(({ id }, at) => `CAST(NULL AS ${types[at]}) AS c${id}`)].join(', ');
  const selects = terms.map((term) => `SELECT ${printTerm(term, ({ id }) => `c${id}`)} FROM (SELECT ${row})`);
  try {
    const [described] = await allRows(connection, `DESCRIBE ${selects.join(' UNION ALL ')}`);
    return String(described?.['column_type']);
  } catch (error) {
    if (isDuckDbError(error)) return undefined;
    throw error;
  }
};

type Use = { readonly table: string; readonly feed?: Feed } & Partial<Untraced>;

/** A CTE is analysed anew for each reference, which a chain of CTEs could multiply without bound. */
const maxSlots = 200_000;

/** Returns the scope of the outermost query. Its tables add their needs to `uses`. */
const openScope = (
  connection: DuckDBConnection,
  { partition, tables }: RuleRequest,
  kindOf: FunctionKinds,
  uses: Use[],
): Scope => {
  let slots = 0;
  const newSlot: Scope['newSlot'] = (findType) => {
    if (++slots > maxSlots) throw new Unprovable('is too large to analyse');

    let type: Promise<string | undefined> | undefined;
    return { id: slots, type: () => (type ??= findType()) };
  };

  const table = (namespace: string, name: string): Relation => {
    const full = lower(namespace === '' ? name : `${namespace}.${name}`);
    const fields = tables.get(full);
    if (!fields) throw new Unprovable(`reads ${full}, which is a view or lies outside the lake`);

    const columns = fields.map((field) => ({
      field,
      name: lower(field.name),
      // A type has several spellings, so DuckDB's own is asked for.
      slot: newSlot(() => describeTerms(connection, [[`CAST(NULL AS ${field.type})`]])),
    }));
    const nameOf = (slot: Slot): string => columns.find((column) => column.slot === slot)?.field.name ?? '';
    const print = (term: Term): string => printTerm(term, (slot) => quoteName(nameOf(slot)));
    return {
      columns,
      isOpen: false,
      need: async (need) => {
        if ('reason' in need) return void uses.push({ table: full, ...need });

        const column = isSlot(need.key) ? nameOf(need.key) : undefined;
        uses.push({ table: full, feed: { key: print(need.key), column, filters: need.filters.map(print) } });
      },
    };
  };

  return {
    partition,
    isScalar: (name) => kindOf(name) === 'scalar',
    newSlot,
    typeOf: (...terms) => describeTerms(connection, terms),
    table,
    ctes: new Map(),
    query: analyseQuery,
  };
};

const readColumns = ({ tree, tables }: Statement, name: string, fields: readonly Field[]): Field[] => {
  const reads = tables
    .filter(({ namespace, table }) => lower(`${namespace}.${table}`) === name)
    .map((mention) => columnsRead(tree, mention));

  return fields.filter(
    (field) => reads.length === 0 || reads.some((read) => read === 'all' || read.has(lower(field.name))),
  );
};

const analyse = async (connection: DuckDBConnection, request: RuleRequest): Promise<PartitionRule> => {
  const statement = await parseStatement(connection, request.sql);
  const kindOf = await checkedFunctions(connection, statement.tree);

  const uses: Use[] = [];
  const [{ node }] = statement.tree.statements as [{ node: Query }];
  const result = await analyseQuery(openScope(connection, request, kindOf, uses), node);
  const column = result.columns.find(({ name }) => name === lower(request.partition));
  if (!column) throw new Unprovable(`does not show where ${request.partition} comes from`);
  await result.need({ key: column.slot, filters: [] });

  const sources = new Map<string, SourceRule>();
  let obstacle: string | undefined;
  for (const [table, own] of Map.groupBy(uses, (use) => use.table)) {
    const feeds = new Map(own.flatMap(({ feed }) => (feed ? [[JSON.stringify(feed), feed] as const] : [])));
    const untraced = own.find((use) => use.reason !== undefined);
    const reason = untraced?.reason;
    if (!untraced?.isUnjoined) {
      obstacle ??= reason;
    }

    const columns = readColumns(statement, table, request.tables.get(table) ?? []);
    sources.set(table, { feeds: reason === undefined ? [...feeds.values()] : [], reason, columns });
  }

  const reasons = [...sources.values()].map(({ reason }) => reason);
  if (reasons.includes(undefined)) return { sources };
  throw new Unprovable(obstacle ?? `does not take ${request.partition} from a table`);
};

/** Finds the rule of a query. It reads no rows, and needs no tables in the session. */
export const partitionRule = async (
  connection: DuckDBConnection,
  request: RuleRequest,
): Promise<PartitionRule> => {
  try {
    return await analyse(connection, request);
  } catch (error) {
    if (error instanceof Unprovable) return { reason: `its SQL ${error.message}` };
    if (error instanceof QueryError) return { reason: 'its SQL is not a plain query of lake tables' };
    throw error;
  }
};
