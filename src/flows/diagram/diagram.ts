/** The lake as a diagram: its sources, tables and publications, each with the nodes that it reads. Pure functions. */
import { sideTableOf } from '../../lake/lake.ts';
import type { LakeNode } from '../../transforms/transforms.ts';
import { type FlowKey, tableOf } from '../access.ts';
import type { DiagramNode } from '../schema.ts';

export type Diagram = readonly DiagramNode[];

/** What an installation has stored. It adds the tables that have no definition here, such as loaded ones. */
export type StoredLake = {
  /** The flows that have run, and whose tables exist or whose last run failed. */
  readonly flows: readonly FlowKey[];
  /** The tables that Lastro itself writes, such as the desk's. */
  readonly ownTables?: readonly string[];
  /** The SQL models that were built, with the tables that they read then. */
  readonly models: readonly { readonly table: string; readonly reads: readonly string[] }[];
  readonly publications: readonly { readonly name: string; readonly reads: readonly string[] }[];
};

const sourceNode = (flow: FlowKey, name: string, source: DiagramNode['source']): DiagramNode => ({
  id: `source:${flow.kind}:${name}`,
  kind: 'source',
  name,
  source,
  flow,
  reads: [],
});

const tableNode = (table: string, flow: FlowKey | null, reads: readonly string[]): DiagramNode => ({
  id: table,
  kind: 'table',
  name: table,
  flow,
  reads: [...reads],
});

/** A stream's events are in the stream's own bronze table, which several pipelines may read. */
const pipelineNodes = (name: string, source: DiagramNode['source'], stream?: string): DiagramNode[] => {
  const flow: FlowKey = { kind: 'pipeline', name };
  const origin = sourceNode(flow, stream ?? name, source);
  const bronze = tableNode(`bronze.${stream ?? name}`, flow, [origin.id]);

  return [origin, bronze, tableNode(tableOf(flow), flow, [bronze.id])];
};

const importNodes = (flow: FlowKey): DiagramNode[] => {
  const origin = sourceNode(flow, flow.name, flow.kind === 'load' ? 'load' : 'files');
  return [origin, tableNode(flow.name, flow, [origin.id])];
};

const definedNodes = (node: LakeNode): DiagramNode[] => {
  const { table, reads } = node.model;

  switch (node.kind) {
    case 'pipeline': {
      const { name, source } = node.pipeline;
      return pipelineNodes(name, source.kind, source.kind === 'stream' ? source.name : undefined);
    }
    case 'consolidation':
      return importNodes({ kind: 'consolidate', name: table });
    case 'transform':
      // A definition that may not write its table is in the graph under its path.
      return table === node.table ? [tableNode(table, { kind: 'transform', name: table }, reads)] : [];
  }
};

const mainTable = (table: string): string => sideTableOf(table, {})?.of ?? table;

const storedNodes = ({ flows, ownTables = [], models, publications }: StoredLake): DiagramNode[] => {
  const imported = flows.flatMap((flow) => {
    if (flow.kind === 'pipeline') return pipelineNodes(flow.name, 'custom');
    return flow.kind === 'load' || flow.kind === 'consolidate' ? importNodes(flow) : [];
  });
  const derived = models.map(({ table, reads }) =>
    tableNode(table, flows.find((flow) => tableOf(flow) === table) ?? null, reads.map(mainTable)),
  );
  const copies = publications.map(
    ({ name, reads }): DiagramNode => ({
      id: `publication:${name}`,
      kind: 'publication',
      name,
      flow: null,
      reads: reads.map(mainTable),
    }),
  );
  return [...imported, ...derived, ...ownTables.map((table) => tableNode(table, null, [])), ...copies];
};

/** Returns the nodes of the definitions and of what is stored. A definition wins, because it may be newer. */
export const buildDiagram = (graph: readonly LakeNode[], stored?: StoredLake): Diagram => {
  const nodes = new Map<string, DiagramNode>();
  for (const node of [...graph.flatMap(definedNodes), ...(stored ? storedNodes(stored) : [])]) {
    if (!nodes.has(node.id)) nodes.set(node.id, { ...node, reads: [...new Set(node.reads)] });
  }

  for (const table of [...nodes.values()].flatMap(({ reads }) => reads)) {
    if (!nodes.has(table)) nodes.set(table, tableNode(table, null, []));
  }

  // A stored pipeline adds a source and a bronze table, which its definition may have under other names.
  const read = new Set([...nodes.values()].flatMap(({ reads }) => reads));
  const isUnused = ({ id, flow }: DiagramNode): boolean =>
    flow?.kind === 'pipeline' && id.startsWith('bronze.') && !read.has(id);
  const unused = [...nodes.values()].filter(isUnused).flatMap(({ id, reads }) => [id, ...reads]);

  return [...nodes.values()].filter(({ id }) => !unused.includes(id));
};
