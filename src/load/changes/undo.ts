// Chooses how a load is undone: by returning to the snapshot before it, by removing its files, or, if those were
// compacted or rewritten since, by removing its rows. Choosing writes nothing, so a dry run makes the same choice.

import {
  ancestry,
  type Change,
  countAll,
  currentSchema,
  duckType,
  formatTableName,
  planFiles,
  projectToTable,
  type RewriteDeps,
  restoredColumns,
  rolledBackSnapshots,
  type ScanPlan,
  scanRanges,
  streamDataFiles,
  type Table,
} from '../../lake/lake.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Run } from '../../platform/jobs/runs.ts';
import { needsZone } from '../inputs/conversions.ts';
import { columnIn, columnsOf, recipeOf } from '../recipe/recipe.ts';
import { type Retyped, retypedRows } from '../writing/retype.ts';

/** `scans` keeps the files that an undo reads until the caller has staged it. */
type UndoDeps = RewriteDeps & { readonly scans: DisposableStack };

/** A way to undo a load. `stage` writes the files that it needs, and returns the changes to commit. */
type Method = { readonly stage: () => Promise<Change[]> };

export type Undo = Method & {
  /** The number of replaced or updated rows that return. */
  readonly restored: number;
  /** False if the table has nothing to undo, for example after `lastro table rollback`. */
  readonly changesTable: boolean;
};

/** The table's files now, and just after the load. `own` has only those that the load wrote. */
type Plans = { readonly now: ScanPlan; readonly after: ScanPlan; readonly own: ScanPlan };

type Snapshot = Table['metadata']['snapshots'][number];

const nothing: Undo = { stage: async () => [], restored: 0, changesTable: false };
const by = (change: Change): Method => ({ stage: async () => [change] });
const pathsIn = ({ files }: ScanPlan): Set<string> => new Set(files.map(({ file }) => file.path));

const runOf = ({ summary }: Snapshot): string | undefined => summary['lastro.run'];
const isRetype = ({ summary }: Snapshot): boolean => summary['lastro.retype'] !== undefined;

const byRewriting = (deps: UndoDeps, { table, files }: ScanPlan, rows: string): Method => ({
  stage: async () => [
    { table, replace: files.map(({ file }) => file), with: await streamDataFiles(deps, table, rows) },
  ],
});

/** Filters out the snapshots of compactions, of rolled-back loads and of their rollbacks. */
const inEffect = (snapshots: readonly Snapshot[]): Snapshot[] => {
  const undoneBy = ({ summary }: Snapshot): string | undefined =>
    /^(.+)-rollback$/.exec(summary['lastro.commit-id'] ?? '')?.[1];
  const rolledBack = new Set(snapshots.map(undoneBy));
  const undone = new Set(snapshots.flatMap((one) => runOf(one) ?? []).filter((run) => rolledBack.has(run)));
  return snapshots.filter(
    (one) => one.summary['operation'] !== 'replace' && !undone.has(undoneBy(one) ?? runOf(one) ?? ''),
  );
};

/**
 * Removes a snapshot's appended rows from the files that were rewritten since. Identical rows are
 * interchangeable, so any of them may be removed. Returns undefined if one of the rows has since been changed
 * or deleted.
 */
const withoutRows = async (deps: UndoDeps, { now, own: loaded }: Plans): Promise<Method | undefined> => {
  const { table } = now;
  const appends = new Set(
    table.metadata.snapshots.flatMap((one) =>
      one.summary['operation'] === 'append' ? [one['snapshot-id']] : [],
    ),
  );
  appends.delete(loaded.snapshotId ?? '');
  const files = now.files.filter(({ file }) => !appends.has(file.snapshotId));
  const mixed = deps.scans.use(await scanRanges(deps, { ...now, files }));
  const own = deps.scans.use(await scanRanges(deps, loaded));

  const ids = new Map(currentSchema(table.metadata).fields.map(({ name, id }) => [name, id]));
  const values = columnsOf(table).map(({ name, type }) => {
    const { fields } = loaded.schema;
    const field = fields.find(({ id }) => id === ids.get(name)) ?? fields.find((one) => one.name === name);
    return `TRY_CAST(${field ? quoteName(field.name) : 'NULL'} AS ${duckType(type)}) AS ${quoteName(name)}`;
  });
  const removed = `(SELECT ${values.join(', ')} FROM ${own.relation})`;
  const missing = await allRows(
    deps.session.connection,
    `SELECT 1 FROM (FROM ${removed} EXCEPT ALL FROM ${mixed.relation}) LIMIT 1`,
  );
  if (missing.length > 0) return undefined;
  return byRewriting(deps, { ...now, files }, `(FROM ${mixed.relation} EXCEPT ALL FROM ${removed})`);
};

/** Finds a field in a later state of the table. A change of type gives a field a new id, under its latest name. */
const successorOf = (id: number, { table, schema }: ScanPlan) => {
  const latest = table.metadata.schemas.flatMap(({ fields }) => fields).findLast((field) => field.id === id);
  return (
    schema.fields.find((field) => field.id === id) ?? schema.fields.find(({ name }) => name === latest?.name)
  );
};

/** Returns the columns that got another type, and with it a new field id, between two states of a table. */
const retypedColumns = (before: ScanPlan, after: ScanPlan): Retyped[] =>
  before.schema.fields.flatMap(({ id, name, type: from }) => {
    const successor = successorOf(id, after);
    const to = successor?.id === id ? undefined : successor?.type;
    return typeof from === 'string' && typeof to === 'string' ? [{ name, from, to }] : [];
  });

/**
 * Undoes a load that replaced rows and changed types, and so rewrote the whole table. The earlier rows return in the
 * new types, which later loads may need. Returns undefined if they cannot be converted exactly.
 */
const withEarlierRows = async (
  deps: UndoDeps,
  { now, after, own }: Plans,
  before: ScanPlan,
): Promise<Method | undefined> => {
  const recipe = await recipeOf(deps.lake, now.table);
  const retyped = retypedColumns(before, after).map((column) => ({
    ...column,
    zone: needsZone(column) ? (columnIn(recipe, column.name)?.timeZone ?? recipe.timeZone) : undefined,
  }));
  if (retyped.some((column) => needsZone(column) && !column.zone)) return undefined;

  const earlier = deps.scans.use(await scanRanges(deps, before));
  const converted = await retypedRows(
    deps.session,
    formatTableName(now.table.name),
    earlier.relation,
    retyped,
  ).catch((error: unknown) => {
    if (!(error instanceof ExpectedError)) throw error;
  });
  if (!converted) return undefined;

  // A column may have been renamed or dropped since the load.
  const values = before.schema.fields.flatMap(({ id, name }) => {
    const successor = successorOf(id, after);
    const current = now.schema.fields.find((field) => field.id === successor?.id);
    return current ? [`${quoteName(name)} AS ${quoteName(current.name)}`] : [];
  });
  const renamed = `(SELECT ${values.join(', ')} FROM ${converted})`;
  return byRewriting(deps, own, `(${await projectToTable(deps.session.connection, now.table, renamed)})`);
};

/** A load's place in the table's history. `before` is undefined for the first load, or if that state has expired. */
type Position = {
  readonly snapshot: Snapshot;
  readonly isFirstLoad: boolean;
  readonly before: ScanPlan | undefined;
  readonly later: readonly Snapshot[];
};

const chooseMethod = async (
  deps: UndoDeps,
  runId: string,
  plans: Plans,
  { snapshot, isFirstLoad, before, later }: Position,
): Promise<Method | undefined> => {
  const { now, after, own } = plans;
  const { table } = now;
  const parent = before?.snapshotId;
  const ownPaths = pathsIn(own);
  const live = pathsIn(now);
  const isIntact = own.files.every(({ file }) => live.has(file.path));
  const schema = parent ? restoredColumns(table, parent, { dropped: false }) : [];
  const isCompacted = later.some(({ summary }) => summary['operation'] === 'replace');

  // If no later change is in effect, restore the previous snapshot together with its column types.
  if (inEffect(later).length === 0 && (schema.length > 0 || isCompacted || !isIntact)) {
    if (parent) return by({ table, rollbackTo: parent, schema });
    if (isFirstLoad) return by({ table, replace: 'all', with: [] });
  }
  if (isRetype(snapshot)) return nothing;

  const isAppend = snapshot.summary['operation'] === 'append';
  if (!isIntact) {
    const updatesRows = (one: Snapshot): boolean =>
      runOf(one) !== undefined && one.summary['operation'] !== 'append' && !isRetype(one);
    return isAppend && !inEffect(later).some(updatesRows) ? withoutRows(deps, plans) : undefined;
  }

  const hasLostRows = now.files.some(({ file, deletes }) => ownPaths.has(file.path) && deletes.length > 0);
  if (hasLostRows) return undefined;

  const revert = by({ table, revert: runId });
  if (isAppend) return revert;
  if (!before) return Number(snapshot.summary['deleted-data-files']) > 0 ? undefined : revert;

  // A revert restores old files, which have no values for a column whose type has changed since.
  if (retypedColumns(after, now).length > 0) return undefined;
  return retypedColumns(before, after).length > 0 ? withEarlierRows(deps, plans, before) : revert;
};

/**
 * Plans how to undo a load. Returns undefined if later changes prevent it.
 * @throws ExpectedError if the load's snapshot has expired; `advice` ends its message
 */
export const planUndo = async (
  deps: UndoDeps,
  table: Table,
  { runId, subject, details, counts }: Run,
  advice: string,
): Promise<Undo | undefined> => {
  const { metadata } = table;
  const id = details['snapshotId'];
  if (typeof id !== 'string') return nothing;

  const history = ancestry(metadata, metadata['current-snapshot-id']);
  const at = history.findIndex((snapshot) => snapshot['snapshot-id'] === id);
  const [snapshot, previous] = [history[at], history[at + 1]];
  if (!snapshot) {
    if (metadata.snapshots.some((one) => one['snapshot-id'] === id)) return nothing;
    if (rolledBackSnapshots(metadata).includes(id)) return nothing;
    throw new ExpectedError(
      `the snapshot of ${runId} has expired, by age or in an erasure; load ${subject} again with --replace${advice}`,
      1,
    );
  }

  const first = previous && runOf(previous) === runId ? previous : snapshot;
  const parent = history[history.indexOf(first) + 1]?.['snapshot-id'];
  const before = parent ? await planFiles(deps.lake, table, { snapshotId: parent }) : undefined;
  const after = await planFiles(deps.lake, table, { snapshotId: id });
  const own = { ...after, files: after.files.filter(({ file }) => file.snapshotId === id) };
  const plans = { now: await planFiles(deps.lake, table), after, own };

  const position = {
    snapshot,
    isFirstLoad: !first['parent-snapshot-id'],
    before,
    later: history.slice(0, at),
  };
  const method = await chooseMethod(deps, runId, plans, position);
  if (!method) return undefined;

  const { rows = 0 } = counts as { rows?: number };
  const restored = before ? (await countAll(deps, before)) + rows - (await countAll(deps, after)) : 0;
  return { stage: method.stage, restored, changesTable: method !== nothing };
};
