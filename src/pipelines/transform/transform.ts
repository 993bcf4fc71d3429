import { createHash } from 'node:crypto';
import { commit, retryConflicts } from '../../lake/lake.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError, expectedError } from '../../platform/errors.ts';
import { assertFence } from '../../platform/ledger/leases.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import type { Screening } from '../../platform/privacy/screening.ts';
import { messageOf } from '../../shared/errors.ts';
import { type NoticeText, noticeTexts } from '../../shared/notice.ts';
import { sumOf } from '../../shared/sum.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Pipeline, Slice } from '../definition/declaration.ts';
import { layoutHash, silverHash } from '../definition/fingerprints.ts';
import { parentKeyOf, requestsPeriod } from '../definition/parent-key.ts';
import { isDeclaredSlice, readsFullLists, requestsOf, returnsChanges } from '../definition/windows.ts';
import { PipelineError } from '../errors.ts';
import {
  abandonSets,
  allSets,
  type CaptureSet,
  capturesOf,
  keptOutOf,
  waitingSets,
  whyIncomplete,
} from '../extract/capture-sets.ts';
import { recordOutcomes } from '../quality/outcomes.ts';
import { qualityChanges, type StagedQuality, stageQuality } from '../quality/quality-tables.ts';
import { blockingResults, type QualityReport } from '../quality/run-checks.ts';
import { isRedefined, type RunReport, readSilverState, type SilverState } from '../runs.ts';
import { ensureSilver } from '../schema/silver-tables.ts';
import type { PipelineDeps } from '../types.ts';
import { type Lines, readLines, type SilverDeps } from './2-select/lines.ts';
import { LateVersionError } from './2-select/order/order-lines.ts';
import { type MergedSilver, type MergeScope, mergeLines } from './3-merge/merge-lines.ts';
import { commitSilver, type MergeSilverRequest } from './4-commit/commit.ts';
import { writeQuarantine } from './4-commit/quarantine.ts';
import { appendChanges, type StagedChanges, stageChanges } from './changes/change-table.ts';
import { diffSnapshots, guardSnapshot } from './changes/snapshot-diff.ts';
import { checkSilver, qualityNotices, quarantineByChecks, requireQuality } from './checks.ts';
import { requireFields } from './lost-fields.ts';
import { lateResponsesNotice, listIncompleteNotice } from './notices.ts';
import { budgetNotices } from './quarantine-budget.ts';
import { findRejectedUpdates, readRejectedUpdates } from './rejected-updates.ts';
import { describeWidenedColumns } from './widened-columns.ts';
import { clearWorkspace } from './workspace.ts';

/** A successful response has fewer records than `silver.expects` requires. */
export class ExpectationError extends PipelineError {
  constructor(message: string) {
    super(message);
    this.name = 'ExpectationError';
  }
}

/**
 * `deferred`: the responses stay in bronze, to be merged into silver together with a later window of the same
 * run.
 */
export type MergeSilverResult = {
  readonly state: 'done' | 'skipped' | 'deferred';
  readonly report: RunReport;
};

/**
 * Brings silver up to date with bronze. All waiting capture sets are merged in one transaction, with the
 * watermark, the ledger's windows, the quarantine and the invalidation of gold.
 *
 * If a waiting response or a row version in it is older than what silver has, or the code has changed, silver
 * is rebuilt from all responses, so the result does not depend on their order.
 * @throws PipelineError if `silver.expects`, the contract, the limit on quarantined rows, the size guard of a
 * full list or a check stops the merge. The capture sets are then abandoned so that they are fetched again,
 * and silver is unchanged.
 */
export const mergeSilver = async (
  deps: PipelineDeps,
  request: MergeSilverRequest,
): Promise<MergeSilverResult> => {
  const { pipeline } = request;
  const waiting = await waitingSets(deps.pool, pipeline.name);
  let suspects = waiting;
  try {
    for (const set of waiting.filter(({ progress }) => !progress.removes)) {
      suspects = [set];
      await requireExpected(deps, pipeline, suspects);
      await requireSlices(deps, pipeline, suspects);
    }
    suspects = waiting;
    // Retry on conflicts, because a compaction may commit at any time.
    return await retryConflicts(() =>
      merge(deps, request, waiting, false).catch((error: unknown) => {
        if (error instanceof LateVersionError) return merge(deps, request, waiting, true);
        throw error;
      }),
    );
  } catch (error) {
    if (error instanceof PipelineError) {
      await transaction(deps.pool, async (tx) => {
        await assertFence(tx, request.run.fence);
        await abandonSets(tx, suspects);
      });
    }
    throw error;
  }
};

const requireExpected = async (
  deps: PipelineDeps,
  pipeline: Pipeline,
  sets: readonly CaptureSet[],
): Promise<void> => {
  const { expects } = pipeline.silver;
  if (!expects) return;
  for (const set of sets) {
    const captures = await capturesOf(deps.pool, [set]);
    for (const [index, { slice, from, to }] of requestsOf(
      pipeline,
      set.source,
      set,
      keptOutOf(set),
    ).entries()) {
      const found = captures
        .filter(({ request }) => request === index)
        .reduce((sum, { records }) => sum + records, 0);
      const minRecords = expects({ from, to, slice });
      if (found < minRecords) {
        throw new ExpectationError(
          `${sliceLabel(pipeline.name, slice)} [${from.toISOString()}, ${to.toISOString()}): expected at least ${plainCount(minRecords, 'record')}, ` +
            `found ${found} in a successful response; the window stays open`,
        );
      }
    }
  }
};

/**
 * Checks that no slice (one combination of request parameters) of a full list has shrunk too much. A slice
 * that is empty or has lost most of its rows would delete them from silver, even if the other slices are
 * complete.
 * @throws PipelineError
 */
const requireSlices = async (
  { pool }: PipelineDeps,
  pipeline: Pipeline,
  sets: readonly CaptureSet[],
): Promise<void> => {
  const { name, windows, source } = pipeline;
  if (!('full' in windows) || returnsChanges(pipeline)) return;
  for (const { setId, completedAt } of sets) {
    const { rows } = await pool.query<{ slice: Slice; before: number; after: number }>(
      `SELECT slice - $4::text[] AS slice, coalesce(sum(records) FILTER (WHERE set_id <> $2), 0)::int AS before,
         coalesce(sum(records) FILTER (WHERE set_id = $2), 0)::int AS after
       FROM pipeline_captures WHERE refused IS NULL AND (set_id = $2 OR set_id = (
         SELECT set_id FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged' AND completed_at < $3
         ORDER BY completed_at DESC LIMIT 1))
       GROUP BY 1 ORDER BY 1`,
      // Do not group by the parameters taken from the parent request: when a parent record disappears, all of
      // its child records legitimately do too.
      [name, setId, completedAt, Object.keys((source.kind === 'http' && source.parent?.slice) || {})],
    );
    for (const { slice, ...counts } of rows.filter((row) => isDeclaredSlice(pipeline, row.slice))) {
      guardSnapshot(counts, { ...windows.guard, minRows: 0 }, sliceLabel(name, slice));
    }
  }
};

/** The pipeline's name in a message, followed by the slice's values if it has any. */
const sliceLabel = (name: string, slice: object): string =>
  Object.keys(slice).length === 0 ? name : `${name} ${JSON.stringify(slice)}`;

const merge = async (
  deps: PipelineDeps,
  request: MergeSilverRequest,
  waiting: readonly CaptureSet[],
  hasLateVersion: boolean,
): Promise<MergeSilverResult> => {
  const { pipeline } = request;
  const state = await readSilverState(deps.pool, pipeline.name);
  const codeHash = silverHash(pipeline);
  const captures = await capturesOf(deps.pool, waiting);
  const first = captures[0]?.fetchedAt;
  const isLate = hasLateVersion || (first !== undefined && state?.seenTo != null && first <= state.seenTo);
  // Late responses force a rebuild of silver, so leave them for the run's last window. Once one window's
  // merge is deferred, the following ones are too.
  if (request.mayDefer && (isLate || waiting.length > 1))
    return { state: 'deferred', report: request.report };
  const reshape = request.rebuild === true || isRedefined(state, pipeline);
  const rebuild = reshape || isLate;
  const sets = rebuild ? await allSets(deps.pool, pipeline.name) : waiting;
  const inputHash = hashInputs(captures.map(({ bodyHash }) => bodyHash));
  const seenTo = newest(state?.seenTo, captures.at(-1)?.fetchedAt);
  const seen = { codeHash, layoutHash: layoutHash(pipeline), seenTo, changedTo: state?.changedTo ?? null };
  if (
    !rebuild &&
    (await saysNothingNew(deps, waiting, state)) &&
    !(await lacksPages(deps, pipeline, waiting, state)) &&
    (await readRejectedUpdates(deps.pool, pipeline.name)).length === 0
  ) {
    await commitSilver(deps, request, { waiting, inputHash, seen, report: request.report });
    return { state: 'skipped', report: request.report };
  }

  const session = await request.session();
  const tools = { ...deps, session, run: request.run, signal: request.run.signal };
  return withProposal(tools, pipeline, { sets, rebuild, reshape }, async (proposal) => {
    const { merged, checks, notices, incomplete, screening } = proposal;
    const quality = await stageReports(tools, request, checks);
    await requireGood(deps, request, checks, quality);
    const tables = await ensureSilver(deps.lake, pipeline, merged.columns, reshape);
    const [current, ...history] = merged.changed ? (await merged.write(tables)).map(tables.withSchema) : [];
    const quarantine = await writeQuarantine(tools, pipeline, tables.quarantine, merged, { sets, codeHash });
    const late = isLate ? [lateResponsesNotice()] : [];
    const report = {
      ...request.report,
      ...merged.counts,
      ...(rebuild && state && { newEntries: sumOf(quarantine.add, ({ records }) => records) }),
      notices: [...(request.report.notices ?? []), ...noticeTexts(late), ...notices],
      ...(incomplete.length > 0 && { incomplete }),
    };
    const listChanges = await stageSnapshotChanges(tools, pipeline, merged, {
      runId: request.run.runId,
      at: sets.at(-1)?.completedAt ?? new Date(0),
    });
    const mergedSets = {
      waiting,
      inputHash,
      seen: merged.changed ? { ...seen, changedTo: seenTo } : seen,
      report,
    };
    const changes = [
      ...(current ? [current] : []),
      ...history,
      { table: tables.quarantine, append: quarantine.add },
      ...quality.flatMap(qualityChanges),
      ...(listChanges ? [appendChanges(listChanges)] : []),
    ];
    await commitSilver(deps, request, mergedSets, {
      changes,
      using: tools,
      quarantine,
      checks,
      screening,
      deletions: merged.deletions,
      rejectedUpdates: await findRejectedUpdates(tools, pipeline, proposal, quarantine.entries),
    });
    return { state: 'done', report };
  });
};

/** The merged, uncommitted silver, with the results of the row-level and table-level checks. */
export type Proposal = {
  readonly merged: MergedSilver;
  readonly lines: Lines;
  /** Why some rows of silver stay behind the source. */
  readonly incomplete: readonly string[];
  readonly checks: readonly QualityReport[];
  readonly notices: readonly NoticeText[];
  readonly screening: Screening;
};

/**
 * Computes the merged silver without committing it, and applies the contract, the size guard of full lists,
 * the limit on quarantined rows and the checks. Plans (dry runs) and runs both use it, so they agree. The
 * caller enforces blocking checks (`requireQuality`).
 * @throws PipelineError
 */
export const withProposal = async <T>(
  deps: SilverDeps & Pick<PipelineDeps, 'clock' | 'failpoint'>,
  pipeline: Pipeline,
  scope: MergeScope,
  work: (proposal: Proposal) => Promise<T>,
): Promise<T> => {
  try {
    const lines = await asPipelineError(pipeline, () => readLines(deps, pipeline, scope));
    await deps.failpoint?.('after-typing');
    const ofRows = await quarantineByChecks(deps, pipeline, lines);
    await using merged = await asPipelineError(pipeline, () => mergeLines(deps, pipeline, lines, scope));

    await requireFields(deps, pipeline, lines, merged);

    const latest = scope.sets.at(-1);
    const [partial, notice] = [latest && whyIncomplete(latest), latest?.progress.notice];
    const incomplete = await describeWidenedColumns(deps, pipeline, scope.sets, merged);
    const budget = await budgetNotices(deps, pipeline, merged, [...(notice ? [notice] : []), ...incomplete]);
    const ofTables = await checkSilver(deps, pipeline, merged);
    const kept = partial ? [listIncompleteNotice({ partial })] : [];
    return await work({
      lines,
      incomplete,
      merged,
      screening: lines.screening,
      notices: [
        ...noticeTexts(lines.notices),
        ...(notice ? [notice] : []),
        ...noticeTexts([...kept, ...budget, ...qualityNotices(ofTables)]),
      ],
      checks: [ofRows, ofTables].filter((report) => report !== undefined),
    });
  } finally {
    await clearWorkspace(deps.session);
  }
};

/**
 * Converts an unexpected error caused by a response to PipelineError, so that the response is discarded
 * instead of blocking later windows. System and PostgreSQL errors, which have a `code`, are rethrown.
 */
const asPipelineError = async <T>(pipeline: Pipeline, step: () => Promise<T>): Promise<T> => {
  try {
    return await step();
  } catch (error) {
    if (expectedError(error) || (error instanceof Error && 'code' in error)) throw error;
    const [reason = ''] = messageOf(error).split('\n');
    if (/^(Out of Memory|IO) Error/.test(reason)) {
      // DuckDB ran out of memory or had an I/O error. A PipelineError would discard the responses and refetch
      // them, which would not help; with this error they stay pending in bronze.
      throw new ExpectedError(
        `${pipeline.name}: ${reason}; raise LAKE_MEMORY or LAKE_SPILL and run again`,
        1,
        { cause: error },
      );
    }
    throw new PipelineError(
      `${pipeline.name}: cannot merge the responses; nothing was committed to silver: ${reason}`,
      { cause: error },
    );
  }
};

/** Writes the check results as uncommitted data files. */
const stageReports = async (
  { lake, session }: SilverDeps,
  { pipeline, run }: MergeSilverRequest,
  reports: readonly QualityReport[],
): Promise<StagedQuality[]> => {
  const staged: StagedQuality[] = [];
  for (const [index, report] of reports.entries()) {
    const part = { runId: `${run.runId}-${index}`, pipeline: pipeline.name };
    staged.push(await stageQuality({ lake, session }, part, report));
  }
  return staged;
};

/**
 * Enforces the quality checks that can stop a merge. If one failed, it commits only the check results and
 * failing rows, and throws.
 */
const requireGood = async (
  deps: PipelineDeps,
  { pipeline, run }: MergeSilverRequest,
  reports: readonly QualityReport[],
  staged: readonly StagedQuality[],
): Promise<void> => {
  try {
    for (const report of reports) requireQuality(pipeline, report);
  } catch (error) {
    // Silver is unchanged, so the other checks keep their earlier outcomes.
    const stopped = reports.map((report) => ({ ...report, results: blockingResults(report) }));
    await commit(deps, { fence: run.fence, runId: run.runId }, staged.flatMap(qualityChanges), (tx) =>
      recordOutcomes(tx, pipeline, stopped),
    );
    throw error;
  }
};

const newest = (one: Date | null | undefined, other: Date | undefined): Date | null =>
  one && (!other || one > other) ? one : (other ?? null);

const hashInputs = (bodies: readonly string[]): string =>
  createHash('sha256').update(bodies.toSorted().join(' ')).digest('hex').slice(0, 32);

/**
 * Whether every new response repeats an already merged response, and silver has not changed since the merged
 * one was fetched. The merge would then change nothing and can be skipped.
 */
const saysNothingNew = async (
  { pool }: PipelineDeps,
  waiting: readonly CaptureSet[],
  state: SilverState | undefined,
): Promise<boolean> => {
  if (waiting.length === 0) return true;
  if (!state || waiting.some(whyIncomplete)) return false;
  // A change to a database table is noticed only once, and only a merge reports it.
  if (waiting.some(({ progress }) => progress.layout && progress.notice)) return false;

  const found = await pool.query(
    `SELECT 1 FROM pipeline_captures c WHERE c.set_id = ANY ($1) AND c.refused IS NULL AND NOT EXISTS (
       SELECT 1 FROM pipeline_captures p JOIN pipeline_sets s USING (set_id)
       WHERE s.state = 'merged' AND NOT s.progress ?| '{partial,shortfall}' AND p.pipeline = c.pipeline AND p.request_hash = c.request_hash AND p.body_hash = c.body_hash
         AND p.refused IS NULL AND ($2::timestamptz IS NULL OR p.fetched_at >= $2))
     LIMIT 1`,
    [waiting.map(({ setId }) => setId), state.changedTo],
  );
  return found.rowCount === 0;
};

/**
 * Whether a full list, or a parent's list of rows, may lack pages that an earlier one had. If the next page is announced only in an HTTP
 * header, the list can lose pages while the remaining bodies stay identical.
 */
const lacksPages = async (
  { pool }: PipelineDeps,
  pipeline: Pipeline,
  waiting: readonly CaptureSet[],
  state: SilverState | undefined,
): Promise<boolean> => {
  if (waiting.length === 0) return false;
  if (!readsFullLists(pipeline)) return parentKeyOf(pipeline) !== undefined && !requestsPeriod(pipeline);
  const found = await pool.query(
    `SELECT request_hash FROM pipeline_sets s JOIN pipeline_captures USING (set_id)
     WHERE s.pipeline = $1 AND state = 'merged' AND refused IS NULL AND records > 0 AND set_id = (
       SELECT set_id FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged' AND completed_at >= coalesce($3::timestamptz, '-infinity')
       ORDER BY completed_at LIMIT 1)
     EXCEPT SELECT request_hash FROM pipeline_captures WHERE set_id = ANY ($2) AND refused IS NULL LIMIT 1`,
    [pipeline.name, waiting.map(({ setId }) => setId), state?.changedTo ?? null],
  );
  return found.rowCount !== 0;
};

/**
 * For a source that returns full lists, writes the inserts, updates and deletes that the merge found, without
 * committing them. A rebuild writes none, since they are already recorded.
 */
const stageSnapshotChanges = async (
  tools: SilverDeps,
  pipeline: Pipeline,
  merged: MergedSilver,
  { runId, at }: { runId: string; at: Date },
): Promise<StagedChanges | undefined> => {
  if (!('full' in pipeline.windows) || !merged.changed || merged.rebuild) return undefined;
  const { key } = pipeline.silver;
  const columns = merged.columns.map(({ name }) => name);
  const rows = `SELECT ${columns.map(quoteName).join(', ')} FROM ${await merged.versions()}`;
  await diffSnapshots(tools.session, {
    before: `(${rows} WHERE _stored)`,
    after: `(${rows} WHERE valido_ate IS NULL)`,
    key,
    columns,
  });
  return stageChanges(tools, { pipeline: pipeline.name, runId, key, at });
};
