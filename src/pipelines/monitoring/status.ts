import { readStaleness, type TransformNode } from '../../lake/lake.ts';
import { listRuns } from '../../platform/jobs/runs.ts';
import { keptOutWindows } from '../../platform/ledger/kept-out.ts';
import { findHoles, frontier, listIntervals } from '../../platform/ledger/queries.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { cadencesOf, isoWindow } from '../definition/windows.ts';
import { dueWindows } from '../due-windows.ts';
import { goldName } from '../gold/refresh.ts';
import { findOutdated } from '../outdated/outdated.ts';
import { failingChecks } from '../quality/outcomes.ts';
import { isModelChanged, pipelineKind } from '../runs.ts';
import { withLazySession } from '../session.ts';
import { countQuarantine } from '../transform/4-commit/quarantine.ts';
import { describeRejectedUpdates } from '../transform/rejected-updates.ts';
import type { PipelineDeps } from '../types.ts';
import { measureFreshness, tableAges, windowAge } from './freshness.ts';
import { fetchRetention, isRetentionCritical } from './replication-lag.ts';

export type PipelineStatus = Awaited<ReturnType<typeof pipelineStatus>>;

/** The reason of a hole that has no window in the ledger. */
export const neverPlanned = 'never planned';

/** Whether the status shows anything that an operator should look at. */
export const needsAttention = ({
  cadences,
  stale,
  tables,
  hold,
  incomplete,
  failingChecks: checks,
}: PipelineStatus): boolean =>
  stale ||
  incomplete.length > 0 ||
  checks.some(({ failsStatus }) => failsStatus) ||
  cadences.some(({ failed, holes }) => failed > 0 || holes.length > 0) ||
  tables.some((table) => table.stale) ||
  (hold !== null && isRetentionCritical(hold));

export const pipelineStatus = async (
  deps: PipelineDeps,
  pipeline: Pipeline,
  graph: readonly TransformNode[],
) => {
  const { pool } = deps;
  const now = deps.clock();
  const cadences = await Array.fromAsync(cadencesOf(pipeline), async ({ name }) => {
    const place = { pipeline: pipeline.name, source: name };
    const done = await frontier(pool, place);
    const holes = await findHoles(pool, place);
    const keptOut = await keptOutWindows(pool, place);
    return {
      cadence: name,
      // End of the contiguous range of completed windows.
      doneTo: done?.to.toISOString() ?? null,
      watermark: done?.watermark ?? null,
      due: (await dueWindows(pool, pipeline, { now, cadence: name })).length,
      failed: (await listIntervals(pool, { ...place, states: ['failed'] })).length,
      holes: holes.map((hole) => ({ ...isoWindow(hole), reason: hole.interval?.error ?? neverPlanned })),
      ...(keptOut.length > 0 && { keptOut: keptOut.map(isoWindow) }),
    };
  });
  const hours = await windowAge(pool, pipeline, now);
  const age = Number.isFinite(hours) ? Math.round(hours) : null;
  const freshness = pipeline.freshness?.hours ?? null;
  const staleGold: string[] = [];
  for (const { table, transform } of graph.filter((node) => node.pipeline === pipeline.name)) {
    if (!transform || (await readStaleness(pool, transform.model))) staleGold.push(goldName(table));
  }
  await withLazySession(deps, (session) => measureFreshness(deps, session, pipeline));
  const { hold, error: holdError } = await fetchRetention(pipeline, deps.env);
  const outdated = await findOutdated(deps, pipeline);
  return {
    pipeline: pipeline.name,
    cadences,
    // Hours since the newest completed window ended (`age`), and the maximum that the pipeline allows
    // (`freshness`).
    age,
    freshness,
    stale: freshness !== null && (age === null || age > freshness),
    // If true, the next run rebuilds silver.
    modelChanged: await isModelChanged(pool, pipeline),
    ...(outdated && { outdated }),
    quarantined: await countQuarantine(deps, pipeline),
    failingChecks: await failingChecks(pool, pipeline),
    incomplete: await describeRejectedUpdates(pool, pipeline),
    // Names of the stale gold tables.
    goldOwed: staleGold,
    lastRuns: await listRuns(pool, { kinds: [pipelineKind], subject: pipeline.name, limit: 5 }),
    // Age of the newest row of each table with a freshness target, or of each group of its rows, such as a
    // series.
    tables: await tableAges(pool, pipeline, now),
    // The WAL that the source retains, or the error from querying it.
    hold,
    holdError,
  };
};
