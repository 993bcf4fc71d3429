// Loads one window of a pipeline: records it in the ledger, captures it into bronze and merges it into silver.

import { markIncomplete } from '../platform/jobs/outcomes/outcome.ts';
import { type LeasedRun, trackRun } from '../platform/jobs/runs.ts';
import type { Fence } from '../platform/ledger/leases.ts';
import * as ledger from '../platform/ledger/ledger.ts';
import { frontier } from '../platform/ledger/queries.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { type CaptureRequest, captureWindow } from './capture/capture-window.ts';
import { isReplacedColumn } from './compare/replaced-column.ts';
import type { Pipeline } from './definition/declaration.ts';
import { fetchedAs } from './definition/fetched-as.ts';
import { type CadenceName, returnsChanges } from './definition/windows.ts';
import type { DueWindow } from './due-windows.ts';
import { PipelineError } from './errors.ts';
import { capturesOf, latestWatermarked } from './extract/capture-sets.ts';
import { pagesReadNotice, positionUnacknowledgedNotice, windowEndedNotice } from './notices.ts';
import { newRun, type RunReport, runDetails } from './runs.ts';
import type { LazySession } from './session.ts';
import { captureEvents } from './streams/captured-events.ts';
import { type Body, bodiesOf } from './transform/bodies.ts';
import { ExpectationError, mergeSilver } from './transform/transform.ts';
import type { PipelineDeps } from './types.ts';

/** The context of a run that holds the pipeline's lease. */
export type LeasedPipeline = {
  readonly deps: PipelineDeps;
  readonly pipeline: Pipeline;
  readonly session: LazySession;
  readonly fence: Fence;
  readonly signal: AbortSignal;
};

/** The outcome of one window. */
export type WindowOutcome = {
  readonly runId: string;
  readonly cadence: CadenceName | 'silver';
  readonly from: Date | null;
  readonly to: Date | null;
  readonly state: 'done' | 'skipped' | 'failed';
  readonly report: RunReport;
  readonly error?: string;
};

/** @param missing the earlier windows that are not loaded, which the run records */
export const loadWindow = async (
  held: LeasedPipeline,
  due: DueWindow,
  mayDefer: boolean,
  missing: readonly string[],
): Promise<WindowOutcome & { retryOthers: boolean; isDeferred?: boolean }> => {
  const { deps, pipeline, session } = held;
  const { name, source } = pipeline;
  const { cadence, from, to } = due;
  const window = { from, to };
  // A run stores the arguments with which it can be restarted. A manual reload of a completed window stores
  // none, since a scheduled run would not load that window.
  const input = due.reason === 'again' ? undefined : { pipeline: name, cadence };
  let runId = '';
  let interval: string | undefined;
  try {
    const { state, report } = await trackRun(
      { ...deps, ...held },
      {
        ...newRun(name, cadence, { window, ...runDetails(deps, pipeline) }, input),
        onStart: async (tx, run) => {
          runId = run.runId;
          interval = await beginWindow(tx, name, due, run);
          await markIncomplete(tx, runId, missing);
        },
        onFailure: async (tx, run, error) => {
          if (interval !== undefined) await ledger.markFailed(tx, { ...run, id: interval, error });
        },
      },
      async (run) => {
        const begun = performance.now();
        const position = {
          ...(await positionOf(deps, pipeline, cadence)),
          ...(due.readsAll && { knownColumns: [] }),
        };
        const totals =
          source.kind === 'stream'
            ? await captureEvents(
                { ...deps, session: await session() },
                {
                  ...run,
                  pipeline: name,
                  stream: source.name,
                  cadence,
                  window,
                  fetchedAs: fetchedAs(pipeline, deps.env, window),
                },
              )
            : await captureWindow(
                {
                  ...deps,
                  isReplacedColumn: async (suspected) =>
                    isReplacedColumn({ ...deps, session: await session() }, suspected),
                  onPage: pageProgress(held, cadence, run),
                  storedPages: storedPages(held),
                },
                {
                  ...run,
                  pipeline,
                  cadence,
                  window,
                  ...position,
                  isBackfill: due.reason !== 'due',
                },
              );
        await deps.failpoint?.('between-layers');
        const seconds = Math.round(performance.now() - begun) / 1000;
        const captured = { ...totals, seconds };
        return mergeSilver(deps, { pipeline, session, run, report: captured, mayDefer });
      },
    );
    await acknowledge(held, cadence);
    deps.notice?.(
      windowEndedNotice({ name, cadence, from: from.toISOString(), to: to.toISOString(), state }),
    );
    const isDeferred = state === 'deferred';
    return {
      runId,
      cadence,
      from,
      to,
      state: isDeferred ? 'done' : state,
      report,
      retryOthers: true,
      isDeferred,
    };
  } catch (error) {
    if (!(error instanceof PipelineError)) throw error;
    // A response with too few records fails only this window, so the run continues. Other errors, such as an
    // API outage, would hit the next windows too.
    const retryOthers = error instanceof ExpectationError;
    return { runId, cadence, from, to, state: 'failed', report: {}, error: error.message, retryOthers };
  }
};

const storedPages = ({ deps, pipeline, session }: LeasedPipeline) =>
  async function* (setId: string): AsyncGenerator<Body> {
    yield* bodiesOf(
      { ...deps, session: await session() },
      pipeline,
      await capturesOf(deps.pool, [{ setId }]),
    );
  };

const progressEveryMs = 5_000;

/** Returns a callback that counts pages and reports progress every few seconds. */
const pageProgress = (
  { deps, pipeline }: LeasedPipeline,
  cadence: CadenceName,
  run: Pick<LeasedRun, 'progress'>,
): (() => void) => {
  let pages = 0;
  let shownAt = performance.now();
  return () => {
    pages++;
    run.progress({ done: pages, unit: 'pages' });
    if (performance.now() - shownAt < progressEveryMs) return;
    shownAt = performance.now();
    deps.notice?.(pagesReadNotice({ name: pipeline.name, pages, cadence }));
  };
};

/**
 * Returns where the next read starts: the watermark at the end of the contiguous completed windows. A source of changes
 * has one position for all windows and cadences, that of its latest merged read.
 */
const positionOf = async (
  { pool }: PipelineDeps,
  pipeline: Pipeline,
  cadence: CadenceName,
): Promise<Pick<CaptureRequest, 'watermark' | 'knownColumns' | 'knownLayout'>> => {
  const { name, source, windows } = pipeline;
  if (source.kind !== 'custom' && !(source.kind === 'http' && source.incremental)) return { watermark: null };
  if (!returnsChanges(pipeline))
    return { watermark: (await frontier(pool, { pipeline: name, source: cadence }))?.watermark ?? null };

  // Release 0.5.0 recorded no columns. With full windows, it also removed unchanged rows, which a whole read restores.
  const set = await latestWatermarked(pool, name);
  const knownColumns = set?.progress.columns ?? ('full' in windows ? [] : undefined);
  return { watermark: set?.watermark ?? null, knownColumns, knownLayout: set?.progress.layout };
};

/** Acknowledges the committed watermark to the source. If this fails, the next run acknowledges it. */
const acknowledge = async ({ deps, pipeline }: LeasedPipeline, cadence: CadenceName): Promise<void> => {
  const { name, source } = pipeline;
  if (source.kind !== 'custom' || !source.acknowledge) return;
  const { watermark } = await positionOf(deps, pipeline, cadence);
  if (watermark === null) return;
  // Use try/await, because a custom source may throw synchronously or return no promise.
  try {
    await source.acknowledge(watermark, deps.env);
  } catch (error) {
    deps.notice?.(positionUnacknowledgedNotice({ name, watermark, cause: String(error) }));
  }
};

const maxAttempts = 5;

/**
 * Marks a window as running in the ledger and returns the id of its ledger interval. Returns undefined when a
 * completed window is reloaded: the ledger then changes only when the new responses are merged.
 */
const beginWindow = async (
  tx: Tx,
  pipeline: string,
  { cadence, from, to, reason }: DueWindow,
  { runId, fence }: Pick<LeasedRun, 'runId' | 'fence'>,
): Promise<string | undefined> => {
  if (reason === 'again') return undefined;
  const place = { pipeline, source: cadence, windows: [{ from, to }] };
  const [interval] = (await ledger.plan(tx, { ...place, maxAttempts })).intervals;
  if (!interval) throw new Error(`the ledger did not plan a window for ${pipeline}`);
  if (interval.state === 'hole') await ledger.refill(tx, { id: interval.id, reason: `run ${runId}` });
  if (interval.state === 'done') return undefined;
  await ledger.start(tx, { id: interval.id, fence, runId });
  return interval.id;
};
