import pg from 'pg';
import { mapSettled } from '../../platform/concurrency.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { LeasedRun, Progress } from '../../platform/jobs/runs.ts';
import * as ledger from '../../platform/ledger/ledger.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { messageOf } from '../../shared/errors.ts';
import { accessFindings, requireNone } from '../plan/access.ts';
import { requireNoParsedDates } from '../plan/conversions.ts';
import { driftNotices } from '../plan/drift.ts';
import { requireConsistent } from '../plan/entry-notices.ts';
import { requireSameModel } from '../plan/fingerprint.ts';
import { byName, type SourceModel } from '../plan/model.ts';
import type { Plan } from '../plan/plan-file.ts';
import { readModel } from '../sqlserver/catalogue.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { retryDeadlocks } from '../sqlserver/errors.ts';
import { restoreAccess } from '../state/grants.ts';
import {
  changeJournal,
  readJournal,
  recordLanguage,
  recordStage,
  sizeOf,
  type TableJournal,
} from '../state/journal.ts';
import { recordCreated, requireTables } from '../state/objects.ts';
import { withRealTypes } from '../state/real-types.ts';
import { applyFile, runFile } from './apply-file.ts';
import type { Changes } from './changed-rows.ts';
import { isTracked, trackingVersion } from './changes.ts';
import type { CopyDeps } from './copy-table.ts';
import { type Counters, counterStatements, readCounters, skipTakenIdentities } from './counters.ts';
import type { MigrateDeps, MigrateRequest } from './deps.ts';
import { missingParts } from './dropped-parts.ts';
import { advance, type LeasedMigration, migrateKind, pairJournal, withMigrationLease } from './lease.ts';
import { prepareTarget } from './prepare-target.ts';
import { requireLanguage, withPlanSession } from './session.ts';
import { stagingPrefix } from './stage.ts';
import {
  analyseTables,
  changeTarget,
  dropConstraints,
  isConstraintViolation,
  restoreConstraint,
  unfinished,
} from './target.ts';
import { markTransformationDue, requireTransformable, transform } from './transform/transform.ts';
import { updateTable } from './update-table.ts';

type Request = Pick<MigrateRequest, 'plan' | 'files' | 'discard'>;

/**
 * Reads the source database's structure from its catalog.
 * @throws ExpectedError if the login cannot see every object in the plan, or the structure does not match the
 * plan
 */
export const readPlannedModel = async (server: SqlServer, plan: Plan): Promise<SourceModel> => {
  const model = await readModel(server);
  requireNone(accessFindings(plan, model), plan);
  requireSameModel(plan, model);
  return model;
};

/** Returns a callback that adds up copied rows and reports the progress. */
const openProgress = ({ report }: MigrateDeps, run: LeasedRun, total: number) => {
  let done = 0;
  return (rows: number): void => {
    done += rows;
    // The total row count comes from SQL Server's statistics and is only an estimate.
    const progress: Progress = { done, total: Math.max(total, done), unit: 'rows' };
    run.progress(progress);
    report?.(progress);
  };
};

/** Number of tables copied concurrently, each over its own connection. */
const tablesAtOnce = 2;

/**
 * Copies all tables of the plan. If `snapshot` is given, they are read one at a time through that session.
 */
const copyTables = async (
  deps: MigrateDeps,
  { run, journal, target }: LeasedMigration,
  {
    plan,
    model,
    version,
    snapshot,
  }: { plan: Plan; model: SourceModel; version: string | null; snapshot: SqlServer | undefined },
): Promise<Map<string, Changes>> => {
  const sources = byName(model.tables);
  const rowsOf = ({ source }: { source: string }): number => sources.get(source)?.rows ?? 0;
  const copyDeps: CopyDeps = {
    ...{ journal, target, plan, store: deps.store, failpoint: deps.failpoint, rangeBytes: deps.rangeBytes },
    dropConstraints: (table) => dropConstraints(target, plan, { table }),
    progress: openProgress(
      deps,
      run,
      plan.tables.reduce((sum, table) => sum + rowsOf(table), 0),
    ),
  };
  // Change tracking reports no row whose computed values differ only because the language does.
  const computedBySource = plan.tables.filter(({ source, columns }) =>
    columns.some(
      (column) =>
        column.read !== undefined ||
        sources
          .get(source)
          ?.columns.some(({ name, computed }) => name === column.source && computed !== null),
    ),
  );
  await recordLanguage(journal, plan, computedBySource);

  const changes = new Map<string, Changes>();
  // Largest tables first, so that a large one does not finish alone at the end.
  const tables = plan.tables.toSorted((one, other) => rowsOf(other) - rowsOf(one));
  await mapSettled(tables, snapshot ? 1 : tablesAtOnce, async (table) => {
    const since = isTracked(table, sources.get(table.source)) ? version : null;
    const update = (server: SqlServer) => retryDeadlocks(() => updateTable(copyDeps, server, table, since));
    const changed = await (snapshot ? update(snapshot) : withPlanSession(deps, plan, run.signal, update));
    if (changed) changes.set(table.source, changed);
  });
  return changes;
};

/**
 * Records in the ledger (the `intervals` table) that the target has the source's data up to the start of this
 * migration run.
 */
const recordWindow = async (
  tx: Tx,
  { runId, fence, at }: LeasedRun,
  { name, version }: { name: string; version: string | null },
): Promise<void> => {
  const of = { pipeline: migrateKind, source: name };
  const { rows } = await tx.query<{ to: Date | null }>(
    'SELECT max(window_to) AS "to" FROM intervals WHERE pipeline = $1 AND source = $2',
    [of.pipeline, of.source],
  );
  const from = rows[0]?.to ?? new Date(0);
  if (from >= at) return;
  const { intervals } = await ledger.plan(tx, { ...of, windows: [{ from, to: at }] });
  for (const { id } of intervals) {
    await ledger.start(tx, { id, fence, runId });
    await ledger.markDone(tx, { id, fence, runId, output: null, ...(version ? { watermark: version } : {}) });
  }
};

/**
 * A key constraint that the copied rows violate. `detail` contains a row's value, and so must stay out of
 * logs.
 */
export type Conflict = { readonly message: string; readonly detail: string };

/**
 * The copied rows violate a key constraint although the source has not changed, so copying again will not
 * help.
 */
export class ConflictError extends ExpectedError {
  readonly conflict: Conflict;

  constructor(conflict: Conflict) {
    super(`${conflict.message}. Fix the rows in the source, or change the constraint in the plan's ddl/`, 1);
    this.name = 'ConflictError';
    this.conflict = conflict;
  }
}

/**
 * Restores the constraints that the copy or a person dropped, and runs the post-load SQL files. Stops at the first
 * constraint violation and returns it.
 */
const finishTarget = async (
  { run, target }: LeasedMigration,
  request: Request,
): Promise<Conflict | undefined> => {
  try {
    for (let isLeft = true; isLeft; ) isLeft = await restoreConstraint(target);
    for (const file of request.files.after) await applyFile(target, request.plan, file);

    for (const sql of await missingParts(target.pool, request)) {
      await changeTarget(target, (tx) =>
        recordCreated(tx, target.migration, () => runFile(tx, `Cannot restore \`${sql}\``, sql)),
      );
    }
    return undefined;
  } catch (error) {
    if (!isConstraintViolation(error)) throw error;
    const cause = error instanceof ExpectedError ? error.cause : error;
    run.note(`A constraint was not created: ${messageOf(error)}`);
    return { message: messageOf(error), detail: (cause instanceof pg.DatabaseError && cause.detail) || '' };
  }
};

/**
 * The result of copying all tables: the source's structure, its identity and sequence values, the changed
 * rows, and any key constraint that the copied rows violate.
 */
export type Copied = {
  readonly model: SourceModel;
  /** The source's change tracking version, taken before the first row was read. */
  readonly version: string | null;
  readonly counters: Counters;
  /** The changed rows, by table, for tables that were copied incrementally. */
  readonly changes: ReadonlyMap<string, Changes>;
  readonly conflict: Conflict | undefined;
};

type Reading = {
  readonly server: SqlServer;
  /** Whether the `server` session is in a snapshot transaction. */
  readonly isSnapshot?: boolean;
  readonly isFrozen?: boolean;
};

const copyIntoPrepared = async (
  deps: MigrateDeps,
  held: LeasedMigration,
  { plan: planned, files, discard }: Request,
  { server, isSnapshot, model, version }: Reading & Pick<Copied, 'model' | 'version'>,
): Promise<Copied> => {
  const { run, journal, target } = held;
  const stage = (name: 'copy' | 'transform', edge: 'from' | 'to') =>
    changeJournal(journal, (tx) => recordStage(tx, planned.name, name, edge));

  await requireTables(target.pool, planned);
  const plan = await withRealTypes(target.pool, planned, deps.notify);
  requireNoParsedDates(plan);

  const request = { plan, files, discard };
  await advance(held, 'copy');
  await pairJournal(held);
  await markTransformationDue(target, request);

  await stage('copy', 'from');
  const snapshot = isSnapshot ? server : undefined;
  const changes = await copyTables(deps, held, { plan, model, version, snapshot });
  await analyseTables(target, plan);
  await stage('copy', 'to');

  await stage('transform', 'from');
  const conflict = await finishTarget(held, request);
  await changeTarget(target, (tx) => restoreAccess(tx, plan.name, false));

  // Read after the copy, because identities and sequences advance while rows are copied.
  const counters = await readCounters(server, model);
  for (const { sql } of counterStatements(plan, counters)) {
    await changeTarget(target, (tx) => runFile(tx, 'identities and sequences', sql));
  }
  await changeTarget(target, (tx) => skipTakenIdentities(tx, plan, counters));

  if (!conflict) {
    await transform(target, request, deps);
  }
  await stage('transform', 'to');

  await advance(held, 'settle', { also: (tx) => recordWindow(tx, run, { name: plan.name, version }) });
  return { model, version, counters, changes, conflict };
};

/** Copies new and changed rows, then creates keys and views and runs the transformations. */
export const copyAll = async (
  deps: MigrateDeps,
  held: LeasedMigration,
  request: Request,
  reading: Reading,
): Promise<Copied> => {
  requireConsistent(request.plan);
  const model = await readPlannedModel(reading.server, request.plan);
  const version = await trackingVersion(reading.server, model);
  for (const notice of driftNotices(request, model)) {
    deps.notify?.(notice);
  }

  // The same cutover has checked these before the freeze, and the transformation checks its tables again.
  if (!reading.isFrozen) {
    await requireLanguage(deps.source, request.plan, model);
    await requireTransformable(held.target, request);
  }

  await prepareTarget(deps, held, request);
  return copyIntoPrepared(deps, held, request, { ...reading, model, version });
};

/**
 * Deletes the staged row files in the object store that the copy journal does not reference. They are left by
 * crashed runs, or by key ranges that were copied again.
 */
const removeStrays = async ({ store, pool }: MigrateDeps, name: string): Promise<void> => {
  const journal = await readJournal(pool, name);
  const known = new Set(
    [...journal.values()].flatMap(({ ranges }) => ranges.map((range) => range.objectKey)),
  );
  for await (const { key } of store.list(stagingPrefix(name))) if (!known.has(key)) await store.remove(key);
};

/** A table whose rows in the source differed from the last copy. `rowsBefore` is null if there was none. */
export type ChangedTable = {
  readonly source: string;
  readonly rowsBefore: number | null;
  readonly rows: number;
};

type Journals = ReadonlyMap<string, TableJournal>;

const changedTables = ({ tables }: Plan, before: Journals, after: Journals): ChangedTable[] =>
  tables.flatMap(({ source }) => {
    const earlier = before.get(source)?.ranges ?? [];
    const now = after.get(source)?.ranges ?? [];
    if (earlier.length === now.length && now.every(({ sha256 }, at) => sha256 === earlier[at]?.sha256)) {
      return [];
    }

    return {
      source,
      rowsBefore: before.get(source)?.complete ? sizeOf(earlier).rows : null,
      rows: sizeOf(now).rows,
    };
  });

/**
 * Brings the target up to date with the source. The first run copies everything, a run after an interruption
 * resumes, and later runs copy only changes.
 * @throws LeaseHeldError
 * @throws FenceLostError
 * @throws SourceUnavailableError
 * @throws ExpectedError if the source's structure has changed, a loss was not accepted, or the target rejects
 * the SQL
 */
export const runMigration = (deps: MigrateDeps, request: MigrateRequest) =>
  withMigrationLease(deps, request, 'run', async (held) => {
    const { name } = request.plan;
    const before = await readJournal(deps.pool, name);
    const { conflict } = await withPlanSession(deps, request.plan, held.run.signal, (server) =>
      copyAll(deps, held, request, { server }),
    );
    const after = await readJournal(deps.pool, name);
    const ranges = request.plan.tables.flatMap(({ source }) => after.get(source)?.ranges ?? []);
    const changed = changedTables(request.plan, before, after);
    const counts = { tables: request.plan.tables.length, ...sizeOf(ranges) };
    await removeStrays(deps, name);
    const paths = request.files.after.map(({ path }) => path);
    const result = {
      runId: held.run.runId,
      ...counts,
      waiting: await unfinished(held.target, paths),
      conflict: conflict ?? null,
      changed,
    };
    // Tables are not read at the same instant, so writes to the source can cause a constraint violation that
    // the next run resolves. It is an error only if no row changed.
    if (conflict && changed.length === 0) throw new ConflictError(conflict);
    await changeJournal(held.journal, (tx) => held.run.finish(tx, { counts }));
    return result;
  });
