/** The dependency graph of transforms. */

import { freezeLake } from '../../catalog/frozen.ts';
import { formatTableName } from '../../iceberg/catalog.ts';
import { heldNamespace, ownerProperty } from '../../iceberg/governance.ts';
import { listTables } from '../../iceberg/tables.ts';
import { inspectTable, isUnreadable } from '../../iceberg/unreadable.ts';
import { sideTableOf } from '../../layouts/side-tables.ts';
import { transformOwner } from '../../model-registry/model.ts';
import {
  isModelOwner,
  mayTakeOver,
  removedDefinitionsSql,
} from '../../model-registry/removed-definitions.ts';
import { registeredModels } from '../../model-registry/staleness.ts';
import { lower } from '../../query/parse-tree/node.ts';
import { type Dependency, describeCycle, inDependencyOrder, relatedTables } from '../graph.ts';
import { takeoverAdvice } from '../ownership.ts';
import { firstProtected } from '../protection.ts';
import { defineMacros } from '../session-tables.ts';
import { sourceTables } from '../sources.ts';
import { LineError } from '../sql-file/errors.ts';
import { outlineOf } from './outline.ts';
import { type Names, prepareReferences, type Reference, resolveReferences } from './references.ts';
import { type Definition, faultAt, type Transform, type TransformGraphDeps } from './transform.ts';
import { checkZone, inInstallationZone, readZoneRecords } from './zone.ts';

export type TransformNode = Definition & {
  /** Its edges, which lead through views. One that may not write its table is in the graph under its path. */
  readonly model: Dependency;
  readonly references: readonly Reference[];
  /** Why it keeps its rows for now, although its definition is valid. */
  readonly wait?: string | undefined;
};

type Complete = (transform: Transform, named: readonly string[]) => Promise<Transform>;

const throughViews = async ({ connection, views }: Names, reads: readonly string[]): Promise<string[]> => {
  // A Set's iterator also visits names added during the loop, so this follows nested views too.
  const names = new Set(reads);
  for (const name of names) {
    const view = views.find((each) => each.name === lower(name));
    const inView = view ? (await outlineOf(connection, { sql: view.sql })).tables : [];
    for (const { namespace, table } of inView) names.add(lower(`${namespace}.${table}`));
  }
  return [...names];
};

const nodeOf = async (names: Names, definition: Definition, complete?: Complete): Promise<TransformNode> => {
  const { table, path, transform: given } = definition;
  const invalid = { ...definition, transform: undefined, model: { table, reads: [] }, references: [] };
  if (!given) return invalid;

  // Trino may read tables outside the lake.
  const acceptsUnknown = given.model.input && given.model.dialect === 'trino' ? 'all' : names.acceptsUnknown;
  try {
    const { references, named, ...resolved } = await resolveReferences({ ...names, acceptsUnknown }, given);
    const transform = (await complete?.(resolved.transform, named)) ?? resolved.transform;
    return {
      ...definition,
      transform,
      references,
      model: { table, reads: await throughViews(names, transform.model.reads) },
    };
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    return { ...invalid, fault: faultAt(path, error) };
  }
};

/** A node that is in the graph under its path, so that it has no edges and is never built. */
const detached = (definition: Definition): TransformNode => {
  const { table, path, pipeline } = definition;
  const model = { table: path === table ? `${table} of ${pipeline}` : path, reads: [] };
  return { ...definition, transform: undefined, model, references: [] };
};

const transformsOf = (definitions: readonly Definition[]): Transform[] =>
  definitions.flatMap(({ transform }) => transform ?? []);

const inOrder = (nodes: readonly TransformNode[], others: readonly Dependency[] = []): TransformNode[] =>
  inDependencyOrder(
    nodes,
    ({ path, references }, cycle) =>
      `${path}:${references.find(({ table }) => table === cycle.path[1])?.line ?? 1}: ${describeCycle(cycle)}`,
    others,
  );

/** Orders definitions without a lake, so it checks their syntax but not the names of their tables. */
export const orderTransforms = async (
  connection: Names['connection'],
  definitions: readonly Definition[],
): Promise<TransformNode[]> => {
  const names: Names = { connection, known: [], views: [], acceptsUnknown: 'all' };
  await prepareReferences(connection, transformsOf(definitions));
  return inOrder(await Array.fromAsync(definitions, (definition) => nodeOf(names, definition)));
};

export type GraphOptions = {
  /** The tables of the other definitions and of Lastro itself, which need not exist yet, each with its owner in words. */
  readonly declared?: ReadonlyMap<string, string>;
  /** True if the lake's tables are not known. Any full name is then accepted. */
  readonly isOffline?: boolean | undefined;
  /** The tables that a plan has found to have lost their definition, besides those that workers have recorded. */
  readonly removed?: readonly string[] | undefined;
  /**
   * For a command about some tables: the graph is complete only for them, their downstream tables, and the upstream tables
   * of both. The other nodes have no edges and no transform, and their stored tables are not read.
   */
  readonly focus?: ((definition: Definition) => boolean) | undefined;
};

/** Returns why a definition may not write its table, or undefined if it may. */
const whyTaken = async (
  { lake, pool }: TransformGraphDeps,
  definition: Definition,
  {
    rivals,
    tables,
    declared,
    removed,
  }: GraphOptions & { rivals: readonly Definition[]; tables: readonly string[] },
): Promise<string | undefined> => {
  const { table: name } = definition;
  if (name.startsWith(`${heldNamespace}.`)) return 'its namespace is for legal holds';

  const stored = tables.find((each) => lower(each) === lower(name));
  const table = stored === undefined ? null : await inspectTable(lake, stored);
  if (isUnreadable(table)) return table.problem;

  const owner = table?.metadata.properties[ownerProperty];
  const writer = rivals.find((each) => each.owner === owner) ?? rivals[0] ?? definition;
  if (writer !== definition)
    return `it belongs to ${writer.pipeline ? `pipeline ${writer.pipeline}` : writer.path}`;

  // Early releases recorded no owner on gold tables and domains; see `claimModelTable`.
  const isFile = definition.owner === transformOwner;
  if (owner === definition.owner || (owner === undefined && !isFile)) return undefined;

  const reserved = isFile ? declared?.get(name) : undefined;
  const isFree =
    !table ||
    (removed?.includes(name) && isModelOwner(owner ?? '')) ||
    (await mayTakeOver(pool, name, owner));
  if (reserved !== undefined || isFree) return reserved;

  const reason = `it belongs to ${owner ?? 'another writer'}`;
  return owner && isModelOwner(owner) ? `${reason}. ${takeoverAdvice(name)}` : reason;
};

/** @throws LineError */
const completeIn = async (
  deps: TransformGraphDeps,
  transform: Transform,
  named: readonly string[],
): Promise<Transform> => {
  await defineMacros(deps.session, transform.model);
  const zoned = inInstallationZone(deps, transform.model);
  const model = (await transform.bind?.(deps, zoned, named)) ?? zoned;

  const others = model.reads.filter((name) => name !== model.input?.table);
  const guarded = transform.feedback
    ? await firstProtected(deps, (await sourceTables(deps, { reads: others })) ?? [])
    : undefined;
  if (guarded !== undefined) {
    throw new LineError(
      `it sends feedback to Kafka, where the masks and row filter of ${guarded} would not apply; remove \`-- feedback: changes\`, or do not read that table`,
      1,
    );
  }
  return { ...transform, model };
};

/** A table that no definition builds would feed its downstream tables outdated rows, unless it was kept on purpose. */
const refuseRemovedSources = (node: TransformNode, removed: readonly string[]): TransformNode => {
  const source = node.model.reads
    .map((name) => sideTableOf(name, {})?.of ?? name)
    .find((name) => removed.includes(name));
  if (source === undefined || node.fault !== undefined) return node;

  const fault = `${node.path}: it reads ${source}, whose definition was removed. Restore that, read another table, or run \`lastro table keep ${source}\``;
  return { ...node, fault };
};

/** Returns the lower-case names of the tables that `focus` needs. It goes by the SQL alone, so it may include too many. */
const tablesInFocus = async (
  names: Names,
  definitions: readonly Definition[],
  { focus, registered }: { focus: (definition: Definition) => boolean; registered: readonly Dependency[] },
): Promise<Set<string>> => {
  const unchecked = await Array.fromAsync(definitions, (definition) => nodeOf(names, definition));

  return relatedTables(
    [...unchecked.map(({ model }) => model), ...registered],
    definitions.filter(focus).map(({ table }) => table),
  );
};

/** Returns the definitions in dependency order. An invalid one has a `fault`, and does not affect the others. */
export const transformGraph = async (
  given: TransformGraphDeps,
  definitions: readonly Definition[],
  options: GraphOptions = {},
): Promise<TransformNode[]> => {
  const deps = { ...given, lake: await freezeLake(given.lake) };
  const { lake, pool, session } = deps;
  const tables = (await listTables(lake)).map(formatTableName);
  const views = (await lake.catalog.views?.()) ?? [];
  const declared = new Map([
    ...(options.declared ?? []),
    ...views.map(({ name }) => [name, 'a view has this name'] as const),
  ]);
  const defined = Map.groupBy(definitions, ({ table }) => table);

  // A source that was dropped with `--keep-models` is no typing error: its models wait for it.
  const registered = await registeredModels(pool);
  const awaited = registered.filter(({ table }) => tables.includes(table)).flatMap(({ reads }) => reads);
  const known = [...new Set([...tables, ...awaited, ...declared.keys(), ...defined.keys()])];

  const names = { connection: session.connection, known, views };
  await prepareReferences(session.connection, transformsOf(definitions));
  const { focus } = options;
  const inFocus =
    focus && (await tablesInFocus({ ...names, acceptsUnknown: 'all' }, definitions, { focus, registered }));
  const zones = await readZoneRecords(pool);

  const nodes = await Array.fromAsync(definitions, async (definition): Promise<TransformNode> => {
    const { table, path } = definition;
    if (inFocus && !inFocus.has(lower(table))) return detached(definition);

    const taken = await whyTaken(deps, definition, {
      ...options,
      declared,
      tables,
      rivals: defined.get(table) ?? [],
    });
    if (taken !== undefined) {
      const fault = `${path}:1: cannot write to ${table}: ${taken}. Rename ${definition.pipeline ? 'it' : 'the file'}`;
      return { ...detached(definition), fault };
    }

    const ofPipeline = options.declared ? 'dissimilar' : 'all';
    const acceptsUnknown = options.isOffline ? 'all' : definition.pipeline ? ofPipeline : undefined;
    const complete: Complete = (transform, named) => completeIn(deps, transform, named);
    return checkZone(deps, await nodeOf({ ...names, acceptsUnknown }, definition, complete), zones);
  });

  const { rows } = await pool.query<{ table_name: string }>(
    `SELECT table_name FROM (${removedDefinitionsSql}) d WHERE table_name NOT IN (SELECT table_name FROM declared_tables WHERE removed_at IS NULL)`,
  );
  const removed = [...rows.map((row) => row.table_name), ...(options.removed ?? [])].filter(
    (name) => !defined.has(name) && !declared.has(name),
  );

  // A dependency may pass through a model that is not at hand, such as a domain that a script refreshes.
  const others = registered.filter(({ table }) => !removed.includes(table));
  return withWaits(inOrder(nodes, others).map((node) => refuseRemovedSources(node, removed)));
};

/** Makes the tables wait for which `reasonOf` has a reason, and their downstream tables with them. */
export const withWaits = <Node extends TransformNode>(
  graph: readonly Node[],
  reasonOf?: (node: Node) => string | undefined,
): Node[] => {
  const waits = new Map<string, string | undefined>();

  return graph.map((node) => {
    const wait =
      node.wait ?? reasonOf?.(node) ?? node.model.reads.map((name) => waits.get(name)).find(Boolean);
    waits.set(node.model.table, wait);
    return { ...node, wait };
  });
};
