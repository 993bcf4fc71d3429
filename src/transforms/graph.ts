/** Builds one dependency graph of all SQL models: transforms, pipelines' gold tables and consolidations' domains. */
import {
  builtInTables,
  describeCycle,
  downstream,
  findTable,
  formatTableName,
  heldNamespace,
  inDependencyOrder,
  listTables,
  type ModelDeps,
  ownerProperty,
  registeredModels,
  type SqlModel,
  transformOwner,
  upstream,
} from '../lake/lake.ts';
import { type GoldNode, goldGraph, type Pipeline, silverTable } from '../pipelines/pipelines.ts';
import { ExpectedError } from '../platform/errors.ts';
import { faultAt, loadTransforms, type TransformFile } from './folder.ts';
import { LineError, type Transform } from './parse-file.ts';
import { type Names, type Reference, resolveReferences } from './references.ts';
import { knownFiles } from './store.ts';

export type GraphDeps = Pick<ModelDeps, 'lake' | 'pool' | 'session'> & {
  /** The folder of SQL files, from LASTRO_TRANSFORMS. */
  readonly folder: string | undefined;
  readonly pipelines: readonly Pipeline[];
  readonly clock: () => Date;
};

export type FileNode = {
  readonly table: string;
  readonly path: string;
  readonly model: Pick<SqlModel, 'table' | 'reads'>;
  readonly references: readonly Reference[];
  /** Absent if the file itself is invalid. */
  readonly transform?: Transform;
  readonly fault?: string;
};

export type GraphNode = FileNode | GoldNode;

export const isFile = (node: GraphNode): node is FileNode => 'path' in node;

/** Returns the table names reserved for pipelines, views and Lastro itself, each with the reason for refusing it. */
const reservedNames = async (
  { pipelines }: GraphDeps,
  gold: readonly GoldNode[],
  views: Names['views'],
): Promise<Map<string, string>> => {
  const reserved = new Map<string, string>();
  for (const { name } of pipelines) {
    const silver = silverTable(name);
    for (const table of [
      silver,
      `${silver}_historico`,
      `${silver}_quarentena`,
      `bronze.${name}`,
      `mudancas.${name}`,
    ])
      reserved.set(table, `it belongs to pipeline ${name}`);
  }
  for (const { model, owner } of gold) reserved.set(model.table, `it belongs to pipeline ${owner}`);
  for (const name of await builtInTables()) reserved.set(name, "it is one of Lastro's own tables");
  for (const { name } of views) reserved.set(name, 'a view has this name');
  return reserved;
};

/** Returns why a file may not write its table, or undefined if it may. */
const whyTaken = async (
  { lake }: GraphDeps,
  name: string,
  tables: readonly string[],
  reserved: ReadonlyMap<string, string>,
): Promise<string | undefined> => {
  if (name.startsWith(`${heldNamespace}.`)) return 'its namespace is for legal holds';

  const stored = tables.find((each) => each.toLowerCase() === name);
  const table = stored === undefined ? null : await findTable(lake, stored);
  if (!table) return reserved.get(name);

  const owner = table.metadata.properties[ownerProperty];
  if (owner === transformOwner) return undefined;
  return reserved.get(name) ?? `it belongs to ${owner ?? 'another writer'}`;
};

const nodeOf = async (names: Names, file: TransformFile, taken: string | undefined): Promise<FileNode> => {
  const { table, path } = file;
  const faulty = { table, path, model: { table, reads: [] }, references: [] };
  if (taken !== undefined) {
    // The file names a table that something else, such as a load, writes. Put the file in the graph under its path, not
    // the table's name, so that its error does not block the models that read the real table.
    const fault = `${path}:1: cannot write to ${table}: ${taken}. Rename the file`;
    return { ...faulty, model: { table: path, reads: [] }, fault };
  }
  if (!file.transform) return { ...faulty, fault: file.fault };

  try {
    const { transform, references } = await resolveReferences(names, file.transform);
    return { table, path, transform, references, model: transform.model };
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    return { ...faulty, fault: faultAt(path, error) };
  }
};

/** Returns the folder's files and the pipelines' gold tables in dependency order. */
export const transformGraph = async (deps: GraphDeps): Promise<GraphNode[]> => {
  const { lake, pool, session } = deps;
  const files = await loadTransforms(deps.folder);
  const gold = await goldGraph(session.connection, deps.pipelines);
  const tables = (await listTables(lake)).map(formatTableName);
  const views = (await lake.catalog.views?.()) ?? [];
  const reserved = await reservedNames(deps, gold, views);

  // A source that was dropped with `--keep-models` is no typing error: its models wait for it.
  const registered = await registeredModels(pool);
  const sources = registered.filter(({ table }) => tables.includes(table)).flatMap(({ reads }) => reads);

  const known = [...new Set([...tables, ...sources, ...reserved.keys(), ...files.map(({ table }) => table)])];
  const names = { connection: session.connection, known, views };
  const nodes = await Array.fromAsync(files, async (file) =>
    nodeOf(names, file, await whyTaken(deps, file.table, tables, reserved)),
  );

  // A dependency may pass through a model defined outside this folder, such as a consolidation's SQL model. The model
  // registry says which tables those read. Its entries for transforms are ignored, because the files are more recent.
  const formerFiles = new Set((await knownFiles(pool)).map(({ table }) => table));
  const others = registered.filter(({ table }) => !formerFiles.has(table));
  const goldNodes = gold.filter((each) => !nodes.some(({ model }) => model.table === each.model.table));

  return inDependencyOrder<GraphNode>(
    [...goldNodes, ...nodes],
    (node, cycle) => {
      if (!isFile(node)) return `${node.model.table}: ${describeCycle(cycle)}`;
      const line = node.references.find(({ table }) => table === cycle.path[1])?.line ?? 1;
      return `${node.path}:${line}: ${describeCycle(cycle)}`;
    },
    others,
  );
};

/** Finds a file by its table's full or short name, or by its path. */
const fileNamed = (files: readonly FileNode[], name: string): FileNode => {
  const matches = files.filter(
    ({ table, path }) => table === name || table.endsWith(`.${name}`) || `/${name}`.endsWith(`/${path}`),
  );
  const [found, other] = matches;
  if (found && !other) return found;

  const tables = (found ? matches : files).map(({ table }) => table).join(', ');
  throw new ExpectedError(
    found
      ? `${name} matches ${tables}; give the full name`
      : `no file in LASTRO_TRANSFORMS declares ${name} (tables: ${tables || 'none'})`,
  );
};

/**
 * Selects the models for a command. `targets` are the named files (by default, all). `nodes` adds their dependants, and
 * the dependencies of both.
 * @throws ExpectedError if a name is unknown or ambiguous
 */
export const selectNodes = (
  graph: readonly GraphNode[],
  names: readonly string[],
): { targets: Set<GraphNode>; nodes: GraphNode[] } => {
  const files = graph.filter(isFile);
  const targets = new Set<GraphNode>(
    names.length === 0 ? files : names.map((name) => fileNamed(files, name)),
  );
  const readers = downstream(graph, (node) => targets.has(node));

  return { targets, nodes: upstream(graph, (node) => targets.has(node) || readers.includes(node)) };
};
