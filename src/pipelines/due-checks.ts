import { commit, currentSnapshot, findTable } from '../lake/lake.ts';
import { runLeaseFor } from '../platform/jobs/run-lease.ts';
import { whenFree } from '../platform/jobs/when-free.ts';
import { shrinksTooMuch } from '../shared/completeness.ts';
import { messageOf } from '../shared/errors.ts';
import { newId } from '../shared/ids.ts';
import { noticeTexts } from '../shared/notice.ts';
import {
  type CompareDeps,
  type Comparison,
  compareWithSource,
  differencesTable,
  explainMissingColumns,
} from './compare/compare.ts';
import { checkName } from './definition/check-name.ts';
import type { Pipeline } from './definition/declaration.ts';
import { returnsChanges } from './definition/windows.ts';
import { allSets } from './extract/capture-sets.ts';
import type { CheckTarget } from './quality/check-sql.ts';
import { dueChecks, recordOutcomes, untriedChecks } from './quality/outcomes.ts';
import { qualityChanges, stageQuality } from './quality/quality-tables.ts';
import { silverTable } from './schema/silver-tables.ts';
import type { LazySession } from './session.ts';
import { checkCommitted, qualityNotices } from './transform/checks.ts';
import { clearWorkspace } from './transform/workspace.ts';
import type { PipelineDeps } from './types.ts';

export type DueChecks = {
  /** A message for each check that failed. */
  readonly failures: readonly string[];
  /** Whether silver differs from a source of changes, and a whole read would remove no more rows than its guard allows. */
  readonly isCorrectable: boolean;
};

export const isCorrectable = (
  pipeline: Pipeline,
  { rows, differences: { missing, extra, changed } }: Comparison,
): boolean => {
  const minShare = 'full' in pipeline.windows ? pipeline.windows.guard?.minShare : undefined;
  const percent = minShare === undefined ? undefined : 100 * (1 - minShare);
  const differs = missing.count + extra.count + changed.count > 0;

  return (
    differs && returnsChanges(pipeline) && !shrinksTooMuch(rows.silver, rows.silver - extra.count, percent)
  );
};

/** Whether silver has only the pipeline's first read, with a row for each row of its snapshot, and was never compared. */
const hasFirstReadWhole = async ({ pool, lake }: CompareDeps, pipeline: Pipeline): Promise<boolean> => {
  const isFirstCheck = (await untriedChecks(pool, pipeline)).some(({ kind }) => kind === 'source');
  const [first, ...later] = isFirstCheck ? await allSets(pool, pipeline.name) : [];
  if (first?.progress.snapshotRows === undefined || later.length > 0) return false;

  const silver = await findTable(lake, silverTable(pipeline.name));
  const stored = silver && currentSnapshot(silver.metadata)?.summary['total-records'];
  return Number(stored ?? 0) === first.progress.snapshotRows;
};

/** The rows that differ from the source and that the next run will not correct, or why they are unknown. */
const differences = async (
  deps: CompareDeps,
  pipeline: Pipeline,
  signal: AbortSignal,
): Promise<{ rows: CheckTarget['source']; isCorrectable?: boolean }> => {
  if (await hasFirstReadWhole(deps, pipeline)) return { rows: { counted: true } };

  try {
    const comparison = await compareWithSource(deps, pipeline, signal);
    const problem = explainMissingColumns(comparison);
    if (problem) return { rows: new Error(problem) };

    const rows = `(SELECT * FROM ${differencesTable} WHERE _difference <> 'pending')`;
    return { rows, isCorrectable: isCorrectable(pipeline, comparison) };
  } catch (error) {
    signal.throwIfAborted();
    return { rows: new Error(messageOf(error)) };
  }
};

/**
 * Runs the checks that no merge has covered: those on gold or the source, and those added since silver last changed.
 */
export const runDueChecks = async (
  deps: PipelineDeps,
  session: LazySession,
  pipeline: Pipeline,
  signal: AbortSignal,
): Promise<DueChecks> => {
  const checks = await dueChecks(deps.pool, pipeline);
  if (checks.length === 0 || !(await findTable(deps.lake, silverTable(pipeline.name)))) {
    return { failures: [], isCorrectable: false };
  }

  const tools = { ...deps, session: await session() };
  const lease = runLeaseFor({ pool: deps.pool }, 'checks', pipeline.name);
  return whenFree(lease, async ({ fence }) => {
    const source = checks.some(({ kind }) => kind === 'source')
      ? await differences(tools, pipeline, signal)
      : undefined;
    const report = await checkCommitted(tools, pipeline, checks, source?.rows);
    if (source) await clearWorkspace(tools.session);

    const staged = await stageQuality(
      tools,
      { runId: newId('run', deps.clock()), pipeline: pipeline.name },
      report,
    );

    await commit(deps, { fence }, qualityChanges(staged), (tx) => recordOutcomes(tx, pipeline, [report]));

    const differs = report.results.some(({ kind, outcome }) => kind === 'source' && outcome === 'fail');
    const stopping = (pipeline.checks ?? []).filter(({ onFail }) => onFail === 'stop').map(checkName);
    const wouldStop = report.results.filter(
      ({ name, outcome }) => outcome !== 'pass' && stopping.includes(name),
    );

    const failures = [
      ...noticeTexts(qualityNotices(report)),
      ...wouldStop.map(
        ({ name }) =>
          `check "${name}" only warns about the stored rows, but will stop the next load that keeps them`,
      ),
      ...(differs ? [`for the rows: lastro pipeline compare ${pipeline.name}`] : []),
    ];
    return { failures, isCorrectable: source?.isCorrectable ?? false };
  });
};
