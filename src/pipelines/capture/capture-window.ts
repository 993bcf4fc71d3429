import type { Pool } from 'pg';
import { commit, type Lake } from '../../lake/lake.ts';
import { widenHeapRoom } from '../../platform/heap-room.ts';
import { keptOutWindows } from '../../platform/ledger/kept-out.ts';
import type { Fence } from '../../platform/ledger/leases.ts';
import type { Window } from '../../platform/ledger/ledger.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { openScreening } from '../../platform/privacy/screening.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { newId } from '../../shared/ids.ts';
import { type NoticeText, noticeTexts } from '../../shared/notice.ts';
import type { CustomSource, HttpSource, Pipeline, SourcePage } from '../definition/declaration.ts';
import { type FetchedAs, fetchedAs } from '../definition/fetched-as.ts';
import { requestBody } from '../definition/http-requests.ts';
import {
  type CadenceName,
  cadencesOf,
  isoWindow,
  type RangeRequest,
  requestsOf,
  stepsOf,
} from '../definition/windows.ts';
import { PaginationLostError } from '../errors.ts';
import {
  bronzeTable,
  captureIdOf,
  findSame,
  indexCaptures,
  type PositionedCapture,
  type SetFacts,
  writeBronze,
} from '../extract/bronze.ts';
import {
  abandonSets,
  advanceSet,
  type Captured,
  findOpenSet,
  initialProgress,
  knownPageSizes,
  openSet,
  type Progress,
} from '../extract/capture-sets.ts';
import { baseOf, type Capture, openPageReader, type ReaderDeps, sha256 } from '../extract/page-reader.ts';
import { afterPause } from '../extract/pagination.ts';
import type { FailpointHook } from '../fault-injection.ts';
import { withoutErased } from './erased-records.ts';
import { sinceOfSlices } from './new-slices.ts';
import { nextStep, sinceOf } from './next-request.ts';
import { type RenameDeps, watchColumnNames } from './renamed-columns.ts';
import { keyPathsOf, type RepeatedKeys, type StoredPage, watchRepeatedKeys } from './repeated-keys.ts';

/**
 * Bytes of response bodies per bronze commit. It bounds memory use, and the data refetched after a SIGKILL.
 */
export const flushBytes = 8 * 1024 * 1024;
const flushPages = 500;

/**
 * An unfinished extraction (capture set) older than this is not resumed, because its cursors and offsets may
 * be outdated.
 */
const resumeMs = 6 * 3_600_000;

export type CaptureDeps = ReaderDeps & {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly failpoint?: FailpointHook;
  /** Reads from bronze the accepted responses of one extraction of a window (capture set). */
  readonly storedPages: (setId: string) => AsyncIterable<StoredPage>;
  readonly isReplacedColumn?: RenameDeps['isReplacedColumn'];
  readonly onPage?: (capture: Capture) => void;
};

export type CaptureRequest = {
  readonly pipeline: Pipeline;
  readonly cadence: CadenceName;
  readonly window: Window;
  readonly fence: Fence;
  readonly runId: string;
  /** Watermark of the last completed window, for incremental sources. */
  readonly watermark: string | null;
  /** The columns that the source had at the watermark; see `CustomSource.read`. */
  readonly knownColumns?: readonly string[] | undefined;
  readonly knownLayout?: SourcePage['layout'];
  /** The window is not the next one in order: it is repeated, retried, or fills a gap. */
  readonly isBackfill?: boolean;
  readonly signal: AbortSignal;
};

/**
 * Hashes the requests and the pagination settings, since a stored page position is valid only while they are
 * unchanged.
 */
const planHash = (
  source: HttpSource | CustomSource,
  requests: readonly RangeRequest[],
  {
    env,
    since,
    knownColumns,
  }: { env: NodeJS.ProcessEnv; since: Date | undefined } & Pick<CaptureRequest, 'knownColumns'>,
): string => {
  const plan = canonicalJson(requests.map((request) => ({ slice: request.slice, ...isoWindow(request) })));
  if (source.kind !== 'http') {
    // Releases up to 0.6.0 stored a table's position in another order.
    const order = source.readTable ? 'by key' : '';
    return sha256(plan + order + (JSON.stringify(knownColumns) ?? '')).slice(0, 16);
  }

  const lists = [source, source.parent].map(
    (list) => list && [list.method, list.path, requestBody(list), list.records, list.pagination],
  );
  return sha256(plan + JSON.stringify([baseOf(source, env), since, lists, source.parent?.slice])).slice(
    0,
    16,
  );
};

const resumedProgress = ({ children, ...progress }: Progress): Progress => ({
  ...afterPause(progress),
  children: children && { ...children, parent: children.parent && afterPause(children.parent) },
});

/** Resumes the window's unfinished extraction (capture set), or starts a new one. */
const openReading = async (
  deps: CaptureDeps,
  { pipeline, cadence, window }: CaptureRequest,
  plan: string,
  fetched: FetchedAs,
): Promise<{ setId: string; progress: Progress; resumed: boolean; openedAt: Date }> => {
  const place = { pipeline: pipeline.name, source: cadence, from: window.from, to: window.to };
  return transaction(deps.pool, async (tx) => {
    const open = await findOpenSet(tx, place);
    const now = deps.clock();
    if (open) {
      const isRecent = now.getTime() - open.openedAt.getTime() < resumeMs;
      if (isRecent && open.progress.plan === plan && open.requestHash === fetched.requestHash) {
        return { ...open, progress: resumedProgress(open.progress), resumed: true };
      }
      await abandonSets(tx, [open]);
    }

    const setId = newId('set', now);
    const progress = initialProgress(plan);
    await openSet(tx, place, { setId, progress, at: now, fetchedAs: fetched });
    return { setId, progress, resumed: false, openedAt: now };
  });
};

/** Max attempts to read a window when rows keep moving during pagination. */
const maxReadings = 3;

/**
 * Fetches every page of a window into bronze. Pages are committed in batches, together with the progress. If
 * a page fails permanently, the earlier pages are committed and the next call resumes at the failed one.
 * @throws PipelineError
 * @throws FenceLostError
 */
export const captureWindow = async (deps: CaptureDeps, request: CaptureRequest): Promise<Captured> => {
  const { pipeline, cadence, window } = request;
  const repeats = watchRepeatedKeys(pipeline);
  for (let reading = 1; ; reading++) {
    try {
      repeats.begin();
      return await readWindow(deps, request, repeats);
    } catch (error) {
      if (!(error instanceof PaginationLostError)) throw error;
      // The stored pagination position is no longer valid, so abandon this extraction of the window (capture
      // set): neither this run nor the next can resume it.
      await transaction(deps.pool, async (tx) => {
        const open = await findOpenSet(tx, { pipeline: pipeline.name, source: cadence, ...window });
        if (open) await abandonSets(tx, [open]);
      });
      if (reading === maxReadings) throw error;
    }
  }
};

const readWindow = async (
  deps: CaptureDeps,
  request: CaptureRequest,
  repeats: RepeatedKeys,
): Promise<Captured> => {
  const { pipeline, cadence, window, knownColumns, signal } = request;
  const { source } = pipeline;
  if (source.kind === 'stream') throw new Error(`the events of stream ${source.name} are already in bronze`);
  const keptOut = await keptOutWindows(deps.pool, { pipeline: pipeline.name, source: cadence });
  const requests = requestsOf(pipeline, cadence, window, keptOut);
  const since = sinceOf(source, request);
  const sinceFor = await sinceOfSlices(deps.pool, request, since);
  const fetched = fetchedAs(pipeline, deps.env, { from: requests[0]?.from ?? window.from, to: window.to });
  const reading = await openReading(
    deps,
    request,
    planHash(source, requests, { env: deps.env, since, knownColumns }),
    fetched,
  );
  if (reading.resumed) await repeats.resume(() => deps.storedPages(reading.setId));
  const steps = stepsOf(
    pipeline,
    cadencesOf(pipeline).find(({ name }) => name === cadence) ?? { every: 'day' },
  );
  const facts: SetFacts = { pipeline: pipeline.name, setId: reading.setId, cadence, ...window };
  // A snapshot requested as of a past date (`asOf`) is timestamped at the end of its window, regardless of
  // when it is fetched.
  const isAsOf = 'full' in pipeline.windows && pipeline.windows.asOf === true;
  const isOld = isAsOf && window.to <= deps.clock();
  const clock = isOld ? () => new Date(window.to.getTime() - 1_000) : deps.clock;
  await using scope = new AsyncDisposableStack();
  const read = openPageReader(source, { ...deps, scope, clock: risingClock(clock) });
  const batch = openBatch(deps, request, facts);
  const requireKnownNames = watchColumnNames(deps, pipeline, signal);
  const sizes =
    'full' in pipeline.windows && source.kind === 'http' && !source.parent
      ? await knownPageSizes(deps.pool, pipeline.name, fetched.requestHash)
      : undefined;
  let progress = reading.progress;
  let heapRoom: Disposable | undefined;
  try {
    while (progress.request < requests.length) {
      const range = requests[progress.request];
      if (!range) break;
      const at = progress;
      const slice = { ...range.slice, ...at.children?.slices[0] };
      const add = (capture: Capture): void => batch.add(at.request, { ...range, slice }, capture);
      const isParent = source.kind === 'http' && source.parent !== undefined && !at.children;
      const pageRequest = {
        ...range,
        slice,
        since: sinceFor(range.slice),
        last: steps.add(range.to, -1),
        isAsOf,
        zone: pipeline.zone,
        watermark: request.watermark,
        knownColumns,
        knownLayout: request.knownLayout,
        silver: pipeline.silver,
        isParent,
        keyPaths: keyPathsOf(pipeline, isParent),
        isFullList: 'full' in pipeline.windows,
        knownSize: sizes?.get(at.request),
      };
      const page = await read(pageRequest, at, add, signal);
      await requireKnownNames({ address: page.capture.address, layout: page.layout }, at.layout);
      const step = nextStep(source, { ...pageRequest, openedAt: reading.openedAt }, at, page);
      repeats.add(pageRequest, page);
      add(step.capture);
      deps.onPage?.(step.capture);
      progress = step.progress;
      await deps.failpoint?.('after-page');
      if (!batch.isFull()) continue;

      if (!heapRoom) heapRoom = scope.use(widenHeapRoom());
      await batch.flush(progress, false);
    }
    repeats.requireStable();
  } catch (error) {
    // Commit the earlier pages. If this run was superseded or the database is unavailable, they are refetched
    // later.
    await batch
      .flush(progress, false)
      .then(batch.settled)
      .catch(() => {});
    throw error;
  }
  if (keptOut.length > 0) progress = { ...progress, keptOut: keptOut.map(isoWindow) };
  await batch.flush(progress, true);
  await batch.settled();
  await deps.failpoint?.('after-bronze');
  const { totals, notices } = batch;
  return { resumed: reading.resumed, ...totals, ...(notices.length > 0 && { notices }) };
};

/** Wraps a clock to be strictly increasing, so that captures within a run never tie. */
const risingClock = (clock: () => Date): (() => Date) => {
  let last = 0;
  return () => {
    last = Math.max(last + 1, clock().getTime());
    return new Date(last);
  };
};

const openBatch = (deps: CaptureDeps, { pipeline, fence, runId }: CaptureRequest, facts: SetFacts) => {
  const commitBatch = async (
    fetched: readonly PositionedCapture[],
    progress: Progress,
    complete: boolean,
    seen: { watermark: string | null; completedAt: Date },
  ): Promise<void> => {
    const screening = await openScreening(deps.lake.erasures);
    const batch = await withoutErased({ lake: deps.lake, screening }, pipeline, fetched);
    const same = await findSame(deps.pool, pipeline.name, batch);
    const news = batch.filter(({ captureId }) => !same.has(captureId));
    const files = await writeBronze(deps.lake, facts, news);
    const change = { table: bronzeTable(pipeline.name), append: [...files.values()] };
    await commit(deps, { fence, id: `${runId}-${facts.setId}-${flushes}` }, [change], async (tx) => {
      await indexCaptures(tx, { facts, captures: batch, same, files });
      notices.push(...noticeTexts(await screening.record(tx, change.table)));
      await advanceSet(tx, facts.setId, {
        progress,
        watermark: seen.watermark,
        completedAt: complete ? seen.completedAt : null,
      });
      await deps.failpoint?.('at-bronze-commit');
    });
    flushes++;

    for (const { capture } of fetched) {
      capture.release?.();
    }
  };
  let committing: Promise<void> = Promise.resolve();
  let captures: PositionedCapture[] = [];
  let held = 0;
  let flushes = 0;
  let watermark: string | null = null;
  let completedAt = deps.clock();
  const notices: NoticeText[] = [];
  const totals = { calls: 0, bytes: 0 };
  return {
    add: (request: number, range: RangeRequest, capture: Capture): void => {
      captures.push({ captureId: captureIdOf(pipeline.name, capture), request, range, capture });
      held += capture.body.length;
      totals.calls++;
      totals.bytes += capture.body.length;
      watermark = capture.watermark ?? watermark;
      completedAt = capture.fetchedAt;
    },
    isFull: (): boolean => held >= flushBytes || captures.length >= flushPages,
    /** Waits for the previous commit, then starts the next in the background while more pages are fetched. */
    flush: async (progress: Progress, complete: boolean): Promise<void> => {
      const batch = captures;
      const seen = { watermark, completedAt };
      captures = [];
      held = 0;
      await committing;
      if (batch.length === 0 && !complete) return;
      committing = commitBatch(batch, progress, complete, seen);
      // Avoids an unhandled rejection. The error is thrown when the promise is awaited.
      committing.catch(() => {});
    },
    settled: (): Promise<void> => committing,
    totals,
    notices,
  };
};
