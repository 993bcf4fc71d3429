/** The dependency graph of SQL models, whichever way they are declared. */
import type { SqlModel } from '../model-registry/model.ts';

export type Dependency = Pick<SqlModel, 'table' | 'reads'>;

export type ModelNode = {
  readonly model: Dependency;
  /** The error in the model's definition that prevents a build, if any. */
  readonly fault?: string;
};

export type Cycle = {
  /** A dependency path that ends in a cycle, such as [a, b, c, b]. Each table reads the next. */
  readonly path: readonly string[];
  /** All tables that are in a cycle or depend on one. */
  readonly blocked: readonly string[];
};

export const describeCycle = ({ path }: Cycle): string => `circular dependency: ${path.join(' reads ')}`;

const pathToCycle = (start: Dependency, blocked: readonly Dependency[]): string[] => {
  const path: string[] = [];
  let next: Dependency | undefined = start;
  while (next && !path.includes(next.table)) {
    const { table, reads }: Dependency = next;
    path.push(table);
    next = blocked.find((each) => reads.includes(each.table));
  }
  return next ? [...path, next.table] : path;
};

/**
 * Sorts models topologically, sources first. Invalid models (with a `fault`) go at the start. Models that are in a
 * cycle or depend on one go at the end, with the error from `cycleFault`.
 * @param others models declared elsewhere, which may connect two of `nodes`
 */
export const inDependencyOrder = <Node extends ModelNode>(
  nodes: readonly Node[],
  cycleFault: (node: Node, cycle: Cycle) => string,
  others: readonly Dependency[] = [],
): Node[] => {
  const ordered = nodes.filter(({ fault }) => fault !== undefined);
  const sound = nodes.filter(({ fault }) => fault === undefined);
  const declared = new Set(nodes.map(({ model }) => model.table));

  let left = [...sound.map(({ model }) => model), ...others.filter(({ table }) => !declared.has(table))];
  for (;;) {
    const pending = new Set(left.map(({ table }) => table));
    const ready = new Set(left.filter(({ reads }) => !reads.some((table) => pending.has(table))));
    if (ready.size === 0) break;

    ordered.push(...sound.filter(({ model }) => ready.has(model)));
    left = left.filter((model) => !ready.has(model));
  }

  const blocked = left.map(({ table }) => table);
  const circular = sound
    .filter(({ model }) => left.includes(model))
    .map((node) => ({ ...node, fault: cycleFault(node, { path: pathToCycle(node.model, left), blocked }) }));
  return [...ordered, ...circular];
};

/**
 * Returns the models that match `isStart` and their transitive dependants, except invalid models.
 * `graph` must be sorted.
 */
export const downstream = <Node extends ModelNode>(
  graph: readonly Node[],
  isStart: (node: Node) => boolean,
): Node[] => {
  const reached = new Set<string>();
  return graph.filter((node) => {
    const { table, reads } = node.model;
    const isReached = node.fault === undefined && (isStart(node) || reads.some((each) => reached.has(each)));
    if (isReached) reached.add(table);
    return isReached;
  });
};

/**
 * Returns the lower-case names of some tables, of all tables downstream, and of all tables upstream of both. `models`
 * need not be sorted, and may have cycles.
 */
export const relatedTables = (models: readonly Dependency[], tables: readonly string[]): Set<string> => {
  const edges = models.flatMap(({ table, reads }) =>
    reads.map((source) => ({ reader: table.toLowerCase(), source: source.toLowerCase() })),
  );
  const related = new Set(tables.map((table) => table.toLowerCase()));

  for (const [from, to] of [
    ['source', 'reader'],
    ['reader', 'source'],
  ] as const) {
    const leaving = Map.groupBy(edges, (edge) => edge[from]);
    // A Set's iterator also visits the names added during the loop.
    for (const table of related) {
      for (const edge of leaving.get(table) ?? []) related.add(edge[to]);
    }
  }
  return related;
};

/** Returns the models that match `isEnd` and their transitive dependencies. `graph` must be sorted. */
export const upstream = <Node extends ModelNode>(
  graph: readonly Node[],
  isEnd: (node: Node) => boolean,
): Node[] => {
  const needed = new Set<string>();
  const isNeeded = (node: Node): boolean => isEnd(node) || needed.has(node.model.table);
  for (const node of graph.toReversed()) {
    if (isNeeded(node)) for (const table of node.model.reads) needed.add(table);
  }
  return graph.filter(isNeeded);
};
