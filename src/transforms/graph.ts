/** The one dependency graph of the lake's definitions: pipelines, consolidations, and the transforms of every origin. */
import {
  type Consolidation,
  domainDefinition,
  domainsOf,
  quarantineTable,
} from '../consolidate/consolidate.ts';
import {
  builtHashes,
  builtInTables,
  type Definition,
  downstream,
  type GraphOptions,
  linkedTables,
  type ModelDeps,
  type SqlModel,
  type TransformNode,
  transformGraph,
  transformOwner,
  upstream,
  withWaits,
} from '../lake/lake.ts';
import {
  goldDefinitions,
  isModelChanged,
  outdatedTables,
  type Pipeline,
  pipelineTables,
  silverTable,
} from '../pipelines/pipelines.ts';
import { ExpectedError } from '../platform/errors.ts';
import { loadTransforms } from './folder.ts';

/** The definitions at hand. */
export type Sources = {
  /** The folder of SQL files, from LASTRO_TRANSFORMS. */
  readonly folder: string | undefined;
  readonly pipelines: readonly Pipeline[];
  readonly consolidations?: readonly Consolidation[];
  readonly fileOf?: (pipeline: string) => string | undefined;
};

export type GraphDeps = Pick<ModelDeps, 'lake' | 'pool' | 'session'> &
  Sources &
  Omit<GraphOptions, 'declared'> & {
    readonly clock: () => Date;
    /** Where pipelines look up their addresses. Without it, no table waits for an outdated pipeline. */
    readonly env?: NodeJS.ProcessEnv;
    /** Given in a pass, which has applied the changed pipelines: the tables of the pipeline files that do not load. */
    readonly skippedInPass?: readonly string[] | undefined;
  };

type SourceNode = (
  | { readonly kind: 'pipeline'; readonly pipeline: Pipeline }
  | { readonly kind: 'consolidation'; readonly consolidation: Consolidation }
) & {
  /** For a pipeline, the table is silver. */
  readonly model: Pick<SqlModel, 'table' | 'reads'>;
  /** The tables that a pipeline's personal columns link to with `via`. They must exist first, but are not read. */
  readonly links?: readonly string[];
  readonly fault?: string;
};

/** A transform's edges name the main table for a side table, such as silver for its history. */
export type LakeNode = SourceNode | (TransformNode & { readonly kind: 'transform' });

/** Returns a derived table's SQL model. A source and an invalid definition have none. */
export const sqlModelOf = (node: LakeNode): SqlModel | undefined =>
  node.kind === 'transform' ? node.transform?.model : undefined;

/** Returns all tables that a node writes, the main one first. */
export const tablesOf = (node: LakeNode): string[] => {
  const { table } = node.model;
  if (node.kind === 'consolidation') return [table, quarantineTable(table)];
  return node.kind === 'pipeline' ? pipelineTables(node.pipeline.name) : [table];
};

export const isFile = ({ owner }: Definition): boolean => owner === transformOwner;

/** Reads the definitions, without parsing any SQL. */
export const loadDefinitions = async (
  given: Sources,
): Promise<{ sources: SourceNode[]; definitions: Definition[] }> => {
  const sources = given.pipelines.map(
    (pipeline): SourceNode => ({
      kind: 'pipeline',
      pipeline,
      model: { table: silverTable(pipeline.name), reads: [] },
      links: linkedTables(pipeline.personal),
    }),
  );

  const domains: Definition[] = [];
  for (const consolidation of given.consolidations ?? []) {
    const { table } = consolidation.input;
    const events = { kind: 'consolidation', consolidation, model: { table, reads: [] } } as const;
    try {
      domains.push(
        ...((await domainsOf(consolidation)) ?? []).map((domain) => domainDefinition(table, domain)),
      );
      sources.push(events);
    } catch (error) {
      if (!(error instanceof ExpectedError)) throw error;
      sources.push({ ...events, fault: error.message });
    }
  }
  return {
    sources,
    definitions: [...domains, ...goldDefinitions(given), ...(await loadTransforms(given.folder))],
  };
};

/** Makes the tables wait whose sources differ from their definitions. */
const withSourceWaits = async (
  { pool, env, pipelines, skippedInPass }: GraphDeps,
  graph: readonly TransformNode[],
): Promise<TransformNode[]> => {
  const read = new Set(graph.flatMap(({ model }) => model.reads));
  const feeding = pipelines.filter(({ name }) => pipelineTables(name).some((table) => read.has(table)));
  const waits = env ? await outdatedTables({ pool, env }, feeding) : new Map<string, string>();

  for (const pipeline of skippedInPass ? feeding : []) {
    const tables = (await isModelChanged(pool, pipeline)) ? pipelineTables(pipeline.name) : [];
    for (const table of tables) waits.set(table, `${silverTable(pipeline.name)} to be rebuilt`);
  }

  // An edited table may need what the edit of a broken pipeline file would have added. The others go on.
  const built = await builtHashes(pool, skippedInPass?.length ? graph.map(({ table }) => table) : []);
  return withWaits(graph, ({ table, model, transform }) => {
    const isEdited = built.has(table) && built.get(table) !== transform?.model.hash;
    const skipped = isEdited ? model.reads.find((name) => skippedInPass?.includes(name)) : undefined;
    return skipped ? `${skipped} to be rebuilt` : model.reads.map((name) => waits.get(name)).find(Boolean);
  });
};

/** Returns every definition at hand in dependency order. An invalid one has a `fault`. */
export const lakeGraph = async (deps: GraphDeps): Promise<LakeNode[]> => {
  const { sources, definitions } = await loadDefinitions(deps);
  const declared = new Map(
    [...(await builtInTables())].map((name) => [name, "it is one of Lastro's own tables"]),
  );
  const mainTables = new Map<string, string>();
  for (const node of sources) {
    for (const table of tablesOf(node)) {
      declared.set(
        table,
        `it belongs to ${node.kind === 'pipeline' ? `pipeline ${node.pipeline.name}` : node.kind}`,
      );
      mainTables.set(table, node.model.table);
    }
  }

  const graph = await withSourceWaits(deps, await transformGraph(deps, definitions, { ...deps, declared }));
  const transforms = graph.map((node): LakeNode => {
    const reads = new Set(node.model.reads.map((name) => mainTables.get(name) ?? name));
    return { ...node, kind: 'transform', model: { table: node.model.table, reads: [...reads] } };
  });
  return [
    ...sources.filter(({ model }) => !graph.some((node) => node.model.table === model.table)),
    ...transforms,
  ];
};

export const transformNodes = async (deps: GraphDeps): Promise<TransformNode[]> =>
  (await lakeGraph(deps)).filter((node) => node.kind === 'transform');

/** Whether `name` is a table's full or short name, or its file's path. */
export const isNamed = ({ table, path }: Definition, name: string): boolean =>
  table === name || table.endsWith(`.${name}`) || `/${name}`.endsWith(`/${path}`);

/** Two definitions may claim one table. */
const nodesNamed = (graph: readonly TransformNode[], name: string): TransformNode[] => {
  const matches = graph.filter((node) => isNamed(node, name));
  const tables = new Set((matches.length > 0 ? matches : graph.filter(isFile)).map(({ table }) => table));
  if (matches.length > 0 && tables.size === 1) return matches;

  const list = [...tables].join(', ');
  throw new ExpectedError(
    matches.length > 0
      ? `${name} matches ${list}; give the full name`
      : `no definition declares ${name} (files in LASTRO_TRANSFORMS: ${list || 'none'})`,
  );
};

/**
 * Selects the tables for a command. `targets` are the named ones, by default those of all SQL files. `nodes` adds their
 * downstream tables, and the upstream tables of both.
 * @throws ExpectedError if a name is unknown or ambiguous
 */
export const selectNodes = (
  graph: readonly TransformNode[],
  names: readonly string[],
): { targets: Set<TransformNode>; nodes: TransformNode[] } => {
  const targets = new Set(
    names.length === 0 ? graph.filter(isFile) : names.flatMap((name) => nodesNamed(graph, name)),
  );
  const readers = downstream(graph, (node) => targets.has(node));

  return { targets, nodes: upstream(graph, (node) => targets.has(node) || readers.includes(node)) };
};
