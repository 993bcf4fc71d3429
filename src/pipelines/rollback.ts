import {
  ancestry,
  type Change,
  commit,
  currentSchema,
  findTable,
  isSameType,
  type SchemaChange,
  type Table,
} from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { findRun } from '../platform/jobs/runs.ts';
import { keepOut } from '../platform/ledger/kept-out.ts';
import type { Fence } from '../platform/ledger/leases.ts';
import * as ledger from '../platform/ledger/ledger.ts';
import { allIntervals, newestEnd } from '../platform/ledger/queries.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import type { Pipeline } from './definition/declaration.ts';
import { type CadenceName, isoWindow, lookbackOf } from './definition/windows.ts';
import { refreshDependentGold } from './gold/refresh.ts';
import { downstreamFailedNotice, lookbackReturnsNotice } from './notices.ts';
import { rebuildSilver, recordFreshness, underLease } from './run.ts';
import { doneRuns, type RunSnapshots, writeSilverState } from './runs.ts';
import { historyTable, quarantineTable, silverTable } from './schema/silver-tables.ts';
import { withSession } from './session.ts';
import type { PipelineDeps } from './types.ts';

/**
 * Restores silver and its watermark to the state after (or before) a run, then refreshes gold. Later runs are
 * undone: the ledger marks their time windows as missing (holes), and their captured responses stay in bronze
 * but are excluded from silver.
 *
 * If the Iceberg snapshots of that time have expired, silver is rebuilt from bronze without the undone runs.
 *
 * The missing windows are not due, since the source's data may still be wrong. Use `lastro pipeline run --refill`.
 * A `lookback` requests them again, unless `keepsOut` is set.
 * @throws ExpectedError if the run does not exist
 */
export const rollbackPipeline = (
  deps: PipelineDeps,
  pipeline: Pipeline,
  {
    run: id,
    before,
    keepsOut = false,
    signal,
  }: { run: string; before: boolean; keepsOut?: boolean | undefined; signal: AbortSignal },
) =>
  withSession(deps, async (session) => {
    const { target, undone, windows, returning } = await underLease(deps, pipeline, signal, async (held) => {
      const { fence } = held;
      const { target, later } = await chooseRuns(deps, pipeline, id, before);
      const undone = later.map(({ runId }) => runId);
      const snapshots = target?.snapshots ?? null;
      const { changes, isExpired, wasRetyped } = await restoreTables(deps, pipeline, snapshots);
      const wasRedefined = later.some(
        (run) => run.snapshots && run.snapshots.codeHash !== snapshots?.codeHash,
      );
      const needsRebuild = isExpired || (wasRetyped && wasRedefined);
      const done = await commit(deps, { fence }, changes, async (tx) => {
        // 'rolled back' matches no pipeline's code hash, so the next run rebuilds silver if this rollback
        // does not get to do it.
        await restoreState(
          tx,
          pipeline,
          snapshots && needsRebuild ? { ...snapshots, codeHash: 'rolled back' } : snapshots,
        );
        const windows = await reopenWindows(tx, pipeline, undone, {
          fence,
          reason: `rolled back to ${target?.runId ?? 'the beginning'}`,
        });
        const returning = await leaveSets(tx, pipeline, undone, { holes: windows, keepsOut });
        await tx.query('UPDATE pipeline_sets SET replaced_by = NULL WHERE replaced_by = ANY ($1)', [undone]);
        await tx.query('DELETE FROM pipeline_refills WHERE pipeline = $1', [pipeline.name]);
        await tx.query('DELETE FROM pipeline_replays WHERE run_id = ANY ($1)', [undone]);
        await tx.query(`UPDATE runs SET state = 'rolled_back' WHERE run_id = ANY ($1)`, [undone]);
        return { target, undone, windows, returning };
      });
      if (isExpired) await rebuildSilver({ deps, pipeline, session: async () => session, ...held }, true);
      return done;
    });
    if (returning)
      deps.notice?.(lookbackReturnsNotice({ name: pipeline.name, from: returning.toISOString() }));

    const { gold, failures, ownError } = await refreshDependentGold(deps, async () => session, pipeline, {
      signal,
    });
    await recordFreshness(deps, async () => session, pipeline, gold);
    if (ownError) throw ownError;
    for (const { error } of failures) deps.notice?.(downstreamFailedNotice({ error }));
    // `to` is the run whose state was restored, or null for the state before the first run. `windows` are the
    // time windows that the ledger now marks as missing.
    return { pipeline: pipeline.name, to: target?.runId ?? null, undone, windows, gold };
  });

type DoneRun = Awaited<ReturnType<typeof doneRuns>>[number];

const chooseRuns = async (
  { pool }: PipelineDeps,
  pipeline: Pipeline,
  id: string,
  before: boolean,
): Promise<{ target: DoneRun | undefined; later: DoneRun[] }> => {
  const done = await doneRuns(pool, pipeline.name);
  const at = done.findIndex(({ runId, contentId }) => runId === id || contentId === id);
  if (at < 0) {
    const run = await findRun(pool, id);
    throw run?.subject === pipeline.name && !('isDropped' in run.details)
      ? new ExpectedError(`run ${id} is ${run.state}, so silver has no data from it`, 1)
      : new ExpectedError(
          `pipeline ${pipeline.name} has no run ${id}; see lastro runs --subject ${pipeline.name}`,
        );
  }
  const keep = before ? at : at + 1;
  const later = done.slice(keep);
  if (later.length === 0)
    throw new ExpectedError(`nothing to roll back: silver has not changed since run ${id}`, 1);
  // A run that found nothing new records no table snapshots, so go back to the last run that recorded them.
  return { target: done.slice(0, keep).findLast(({ snapshots }) => snapshots !== null), later };
};

const restoreTables = async (
  { lake }: PipelineDeps,
  { name }: Pipeline,
  snapshots: RunSnapshots | null,
): Promise<{ changes: Change[]; isExpired: boolean; wasRetyped: boolean }> => {
  const changes: Change[] = [];
  let isExpired = false;
  let wasRetyped = false;
  for (const tableName of [silverTable(name), historyTable(name), quarantineTable(name)]) {
    const table = await findTable(lake, tableName);
    const current = table?.metadata['current-snapshot-id'];
    if (table && hadOtherTypes(table)) wasRetyped = true;
    if (!table || !current) continue;
    const id = snapshots?.tables[tableName] ?? null;
    const snapshot = ancestry(table.metadata, current).find((each) => each['snapshot-id'] === id);
    if (id === null) changes.push({ table, replace: 'all', with: [] });
    else if (snapshot)
      changes.push({ table, rollbackTo: id, schema: schemaOf(table, snapshot['schema-id']) });
    else isExpired = true;
  }
  return { changes: isExpired ? [] : changes, isExpired, wasRetyped };
};

/**
 * Whether any column of the table has ever changed type. A rollback then needs a rebuild to restore the
 * earlier types, if a column was widened or if the table had no snapshot at the run that is restored.
 */
const hadOtherTypes = ({ metadata }: Table): boolean =>
  currentSchema(metadata).fields.some(({ name, type }) =>
    metadata.schemas.some(({ fields }) =>
      fields.some((old) => old.name === name && !isSameType(old.type, type)),
    ),
  );

/**
 * Restores the snapshot's schema if a rebuild has since replaced columns, because the old files use the old
 * field ids.
 */
const schemaOf = ({ metadata }: Table, schemaId: number | undefined): SchemaChange[] => {
  const earlier = metadata.schemas.find((schema) => schema['schema-id'] === schemaId);
  const present = new Set(currentSchema(metadata).fields.map(({ id }) => id));
  return earlier?.fields.some(({ id }) => !present.has(id)) ? [{ restore: earlier }] : [];
};

const restoreState = async (tx: Tx, { name }: Pipeline, snapshots: RunSnapshots | null): Promise<void> => {
  if (!snapshots) {
    await tx.query('DELETE FROM pipeline_silver WHERE pipeline = $1', [name]);
    return;
  }
  await writeSilverState(tx, name, {
    codeHash: snapshots.codeHash,
    seenTo: snapshots.seenTo === null ? null : new Date(snapshots.seenTo),
    changedTo: snapshots.changedTo === null ? null : new Date(snapshots.changedTo),
  });
};

const reopenWindows = async (
  tx: Tx,
  { name }: Pipeline,
  runIds: readonly string[],
  as: { fence: Fence; reason: string },
): Promise<{ cadence: string; from: string; to: string }[]> => {
  const windows: { cadence: string; from: string; to: string }[] = [];
  const done = allIntervals(tx, { pipeline: name, states: ['done'], runIds });
  for (const interval of await Array.fromAsync(done)) {
    await ledger.reopen(tx, { id: interval.id, to: 'hole', ...as });
    windows.push({ cadence: interval.source, ...isoWindow(interval) });
  }
  return windows;
};

type Undone = { readonly cadence: string; readonly from: Date | string; readonly to: Date | string };

/** Excludes the undone runs' responses from silver. Returns from when the next lookback will request their windows again. */
const leaveSets = async (
  tx: Tx,
  pipeline: Pipeline,
  runIds: readonly string[],
  { holes, keepsOut }: { holes: readonly Undone[]; keepsOut: boolean },
): Promise<Date | undefined> => {
  // A backfill of part of a window leaves no hole.
  const { rows: fetched } = await tx.query<Undone>(
    `UPDATE pipeline_sets SET state = 'left' WHERE merged_by = ANY ($1)
     RETURNING source AS cadence, window_from AS "from", window_to AS "to"`,
    [runIds],
  );

  let returning: Date | undefined;
  for (const { cadence, from, to } of [...holes, ...fetched]) {
    const window = { pipeline: pipeline.name, source: cadence, from: new Date(from), to: new Date(to) };
    if (keepsOut) {
      await keepOut(tx, window);
      continue;
    }

    const next = lookbackOf(pipeline, cadence as CadenceName, (await newestEnd(tx, window)) ?? window.to);
    if (next.from < next.to && next.from < window.to) returning = next.from;
  }
  return returning;
};
