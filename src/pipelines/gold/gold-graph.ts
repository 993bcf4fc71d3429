import type { DuckDBConnection } from '@duckdb/node-api';
import { downstream, inDependencyOrder, parseStatement, type SqlModel } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import type { Gold, Pipeline } from '../definition/declaration.ts';
import { goldModel, goldTable } from './gold.ts';

/** A gold table in the dependency graph, with the tables that it reads, such as `silver.bcb_sgs`. */
export type GoldNode = {
  readonly name: string;
  readonly owner: string;
  readonly gold: Gold;
  readonly reads: readonly string[];
  readonly model: SqlModel;
  /** Why the table cannot be built. It then has no dependencies and does not block other tables. */
  readonly fault?: string;
};

/**
 * Returns all gold tables of the pipelines in dependency order. Unparsable SQL, a duplicate name or a cycle
 * sets `fault` on the affected tables, and only their own pipelines report it.
 */
export const goldGraph = (
  connection: DuckDBConnection,
  pipelines: readonly Pipeline[],
): Promise<GoldNode[]> => {
  const known = graphs.get(pipelines);
  if (known) return known;
  const graph = readGraph(connection, pipelines);
  graphs.set(pipelines, graph);
  graph.catch(() => graphs.delete(pipelines));
  return graph;
};

/**
 * Cache of the gold tables' dependency graph, per list of pipelines. Parsing all SQL for each of many
 * pipelines would take longer than their runs.
 */
const graphs = new WeakMap<readonly Pipeline[], Promise<GoldNode[]>>();

/** Checks a pipeline's gold tables. @throws ExpectedError if one of them cannot be built */
export const requireGold = (graph: readonly GoldNode[], { name }: Pick<Pipeline, 'name'>): void => {
  const faults = graph.flatMap(({ owner, fault }) => (owner === name && fault !== undefined ? [fault] : []));
  if (faults.length > 0) throw new ExpectedError(faults.join('\n'));
};

const readGraph = async (
  connection: DuckDBConnection,
  pipelines: readonly Pipeline[],
): Promise<GoldNode[]> => {
  const nodes: GoldNode[] = [];
  for (const pipeline of pipelines) {
    const owner = pipeline.name;
    for (const gold of pipeline.gold ?? []) {
      const { name } = gold;
      const found = nodes.some((node) => node.name === name)
        ? { reads: [], fault: `gold.${name} is declared twice; the second time by ${owner}` }
        : await tablesOf(connection, gold);
      nodes.push({ name, owner, gold, ...found, model: goldModel(pipeline, gold, found.reads) });
    }
  }

  const ordered = inDependencyOrder(nodes, (_, { blocked }) => {
    const names = blocked.map((table) => table.slice(goldTable('').length));
    return `gold tables have a circular dependency: ${names.join(', ')}`;
  });
  return ordered.map((node) => (node.fault === undefined ? node : { ...node, reads: [] }));
};

const tablesOf = async (
  connection: DuckDBConnection,
  { name, sql }: Gold,
): Promise<Pick<GoldNode, 'reads' | 'fault'>> => {
  try {
    const { tables } = await parseStatement(connection, sql);
    const bare = tables.find(({ namespace }) => namespace === '');
    if (bare)
      throw new Error(`expected a table name as namespace.table, found ${JSON.stringify(bare.table)}`);
    return { reads: [...new Set(tables.map(({ namespace, table }) => `${namespace}.${table}`))] };
  } catch (error) {
    return { reads: [], fault: `gold.${name}: ${messageOf(error)}` };
  }
};

/** The gold tables that read a table, directly or indirectly, in dependency order. */
export const dependentsOf = (graph: readonly GoldNode[], table: string): GoldNode[] =>
  downstream(graph, (node) => node.reads.includes(table));
