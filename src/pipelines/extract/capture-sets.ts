import type { Window } from '../../platform/ledger/ledger.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { NoticeText } from '../../shared/notice.ts';
import type { Pipeline, SilverColumn, Slice, SourcePage } from '../definition/declaration.ts';
import type { FetchedAs } from '../definition/fetched-as.ts';
import { type CadenceName, returnsChanges } from '../definition/windows.ts';
import { firstPage, type PageState } from './pagination.ts';

/**
 * How far a window's extraction (capture set) has progressed: its next request, and the page within that
 * request. `plan` is the hash of the list of requests.
 */
export type Progress = PageState & {
  readonly request: number;
  readonly plan: string;
  /**
   * While a request is repeated for each record of a parent list (such as each order's items): the parameters
   * (slices) of the requests still to be sent for the current parent page, and the position of the next
   * parent page.
   */
  readonly children?: { readonly slices: readonly Slice[]; readonly parent: PageState | null } | undefined;
  /**
   * For an incremental source: the latest change time seen in this extraction, in milliseconds since 1970.
   */
  readonly latest?: number | undefined;
  /**
   * For a full snapshot: the reason why it may be incomplete. If set, rows missing from the snapshot are not
   * deleted from silver.
   */
  readonly partial?: string | undefined;
  /** A doubt about where the list ended, for the run's report. */
  readonly notice?: NoticeText | undefined;
  /** For a source that returns only changes: true if this extraction has every row anyway. */
  readonly isEveryRow?: boolean | undefined;
  readonly snapshotRows?: SourcePage['snapshotRows'] | undefined;
  /** Set if an earlier release merged a list that stated more records or pages than arrived. Rows that the list lacks are then not deleted. */
  readonly shortfall?: string | undefined;
  /** The columns that a database table had. */
  readonly columns?: readonly string[] | undefined;
  readonly types?: SourcePage['types'];
  readonly layout?: SourcePage['layout'];
  /** True if the set is no extraction, but the keys that a backfill removed (see `removals.ts`). */
  readonly removes?: boolean | undefined;
  /** The ranges that were kept out of the lookback, in ISO 8601. */
  readonly keptOut?: readonly { readonly from: string; readonly to: string }[] | undefined;
};

export const initialProgress = (plan: string): Progress => ({ ...firstPage, request: 0, plan });

/** A capture set: one extraction of a window, complete or in progress. */
export type CaptureSet = Window & {
  readonly setId: string;
  readonly source: CadenceName;
  readonly progress: Progress;
  readonly watermark: string | null;
  readonly openedAt: Date;
  readonly completedAt: Date | null;
  /** See `requestHash`. Null for removals, and until a run has seen the sets of an earlier release. */
  readonly requestHash?: string | null;
};

export const keptOutOf = ({ progress }: CaptureSet): Window[] =>
  (progress.keptOut ?? []).map(({ from, to }) => ({ from: new Date(from), to: new Date(to) }));

/** Whether an extraction was meant to be the source's whole list, whose size is then guarded. */
export const isFullList = (pipeline: Pipeline, { progress }: CaptureSet): boolean =>
  'full' in pipeline.windows && (!returnsChanges(pipeline) || progress.isEveryRow === true);

/** The reason why an extraction may lack rows that its source has, if there is one. */
export const whyIncomplete = ({ progress }: CaptureSet): string | undefined =>
  progress.partial ?? progress.shortfall;

const selectSets = `SELECT set_id AS "setId", source, window_from AS "from", window_to AS "to", progress, watermark,
    opened_at AS "openedAt", completed_at AS "completedAt", fetched_as AS "requestHash" FROM pipeline_sets`;

/**
 * Identifies what an extraction (capture set) is for: its pipeline, its cadence (such as hourly or daily) and
 * its window.
 */
export type SetKey = Window & { readonly pipeline: string; readonly source: CadenceName };

/** Returns the window's unfinished extraction (capture set), or undefined. */
export const findOpenSet = async (db: Db, key: SetKey): Promise<CaptureSet | undefined> => {
  const { rows } = await db.query<CaptureSet>(
    `${selectSets} WHERE pipeline = $1 AND source = $2 AND window_from = $3 AND window_to = $4 AND state = 'open'`,
    [key.pipeline, key.source, key.from, key.to],
  );
  return rows[0];
};

export const openSet = async (
  tx: Tx,
  key: SetKey,
  { setId, progress, at, fetchedAs }: { setId: string; progress: Progress; at: Date; fetchedAs?: FetchedAs },
): Promise<void> => {
  await tx.query(
    `INSERT INTO pipeline_sets (set_id, pipeline, source, window_from, window_to, state, progress, opened_at, fetched_as, declared_from)
     VALUES ($1, $2, $3, $4, $5, 'open', $6, $7, $8, $9)`,
    [
      setId,
      key.pipeline,
      key.source,
      key.from,
      key.to,
      JSON.stringify(progress),
      at,
      fetchedAs?.requestHash,
      fetchedAs?.declaredFrom,
    ],
  );
};

/** Abandons extractions (capture sets), so that new ones replace them. Their responses stay in bronze. */
export const abandonSets = async (tx: Tx, sets: readonly CaptureSet[]): Promise<void> => {
  await tx.query(
    `UPDATE pipeline_sets SET state = 'left' WHERE set_id = ANY ($1) AND state IN ('open', 'complete')`,
    [sets.map(({ setId }) => setId)],
  );
};

/**
 * Records how far a window's extraction (capture set) has got, in the transaction that commits its bronze
 * rows. A non-null `completedAt` marks the extraction complete.
 */
export const advanceSet = async (
  tx: Tx,
  setId: string,
  {
    progress,
    watermark,
    completedAt,
  }: { progress: Progress; watermark: string | null; completedAt: Date | null },
): Promise<void> => {
  const moved = await tx.query(
    `UPDATE pipeline_sets SET progress = $2, watermark = coalesce($3, watermark), completed_at = $4,
       state = CASE WHEN $4::timestamptz IS NULL THEN 'open' ELSE 'complete' END
     WHERE set_id = $1 AND state = 'open'`,
    [setId, JSON.stringify(progress), watermark, completedAt],
  );
  if (moved.rowCount !== 1) throw new Error(`capture set ${setId} was closed by another run`);
};

const setsIn = async (db: Db, pipeline: string, states: string): Promise<CaptureSet[]> =>
  (
    await db.query<CaptureSet>(
      `${selectSets} WHERE pipeline = $1 AND state IN (${states}) ORDER BY completed_at, set_id`,
      [pipeline],
    )
  ).rows;

/**
 * Returns the complete extractions of windows (capture sets) that are not yet merged into silver, oldest
 * first.
 */
export const waitingSets = (db: Db, pipeline: string): Promise<CaptureSet[]> =>
  setsIn(db, pipeline, `'complete'`);

/**
 * Returns every complete extraction of a window (capture set), whether it is already merged into silver or
 * still waiting to be merged.
 */
export const allSets = (db: Db, pipeline: string): Promise<CaptureSet[]> =>
  setsIn(db, pipeline, `'complete', 'merged'`);

/** Returns the merged extractions that no reload has replaced, oldest first. */
export const unreplacedSets = async (db: Db, pipeline: string): Promise<CaptureSet[]> => {
  const { rows } = await db.query<CaptureSet>(
    `${selectSets} WHERE pipeline = $1 AND state = 'merged' AND replaced_by IS NULL AND NOT progress ? 'removes'
     ORDER BY completed_at, set_id`,
    [pipeline],
  );
  return rows;
};

/** Returns the latest type that the source has reported for each field. */
export const reportedTypes = async (db: Db, pipeline: string): Promise<Map<string, SilverColumn['type']>> => {
  const { rows } = await db.query<Required<Pick<SourcePage, 'types'>>>(
    `SELECT progress -> 'types' AS types FROM pipeline_sets
     WHERE pipeline = $1 AND state IN ('complete', 'merged') AND progress ? 'types' GROUP BY 1 ORDER BY max(completed_at)`,
    [pipeline],
  );
  return new Map(rows.flatMap(({ types }) => types));
};

/** Returns the layout that a database table had at its latest merged extraction. */
export const latestLayout = async (db: Db, pipeline: string): Promise<SourcePage['layout']> => {
  const { rows } = await db.query<Pick<SourcePage, 'layout'>>(
    `SELECT progress -> 'layout' AS layout FROM pipeline_sets
     WHERE pipeline = $1 AND state = 'merged' AND NOT progress ? 'removes' ORDER BY completed_at DESC LIMIT 1`,
    [pipeline],
  );
  return rows[0]?.layout ?? undefined;
};

/** Whether a database table's column had this type at any merged extraction. */
export const hadColumn = async (
  db: Db,
  pipeline: string,
  column: { name: string; type: string },
): Promise<boolean> => {
  const { rowCount } = await db.query(
    `SELECT FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged' AND progress #> '{layout,columns}' @> $2 LIMIT 1`,
    [pipeline, JSON.stringify([column])],
  );
  return rowCount === 1;
};

/** Returns the latest merged extraction that has a watermark. */
export const latestWatermarked = async (db: Db, pipeline: string): Promise<CaptureSet | undefined> => {
  const { rows } = await db.query<CaptureSet>(
    `${selectSets} WHERE pipeline = $1 AND state = 'merged' AND watermark IS NOT NULL
     ORDER BY completed_at DESC, window_to DESC LIMIT 1`,
    [pipeline],
  );
  return rows[0];
};

/** Returns the latest merged extraction of each window, in the windows' order. */
export const latestSetsOf = async (
  db: Db,
  pipeline: string,
  windows: readonly (Window & { readonly cadence: CadenceName })[],
): Promise<CaptureSet[]> => {
  const { rows } = await db.query<CaptureSet>(
    `SELECT s.* FROM unnest($2::text[], $3::timestamptz[], $4::timestamptz[]) AS w (cadence, starts, ends), LATERAL (
       ${selectSets} WHERE pipeline = $1 AND state = 'merged' AND (source, window_from, window_to) = (cadence, starts, ends)
       ORDER BY completed_at DESC LIMIT 1) s ORDER BY starts`,
    [
      pipeline,
      windows.map(({ cadence }) => cadence),
      windows.map(({ from }) => from),
      windows.map(({ to }) => to),
    ],
  );
  return rows;
};

export const mergeSets = async (tx: Tx, sets: readonly CaptureSet[], runId: string): Promise<void> => {
  await tx.query(
    `UPDATE pipeline_sets SET state = 'merged', merged_by = $2 WHERE set_id = ANY ($1) AND state = 'complete'`,
    [sets.map(({ setId }) => setId), runId],
  );
};

/**
 * Returns the page size of each request in the last merged capture set with this request: the records on
 * the request's first page, if more pages followed. A first page of that size is therefore full.
 */
export const knownPageSizes = async (
  db: Db,
  pipeline: string,
  requestHash: string,
): Promise<Map<number, number>> => {
  const { rows } = await db.query<{ request: number; size: number }>(
    `SELECT request, max(records) FILTER (WHERE page = 0) AS size FROM pipeline_captures
     WHERE refused IS NULL AND records > 0 AND set_id = (
       SELECT set_id FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged' AND fetched_as = $2
       ORDER BY completed_at DESC LIMIT 1)
     GROUP BY request HAVING min(page) = 0 AND max(page) > 0`,
    [pipeline, requestHash],
  );
  return new Map(rows.map(({ request, size }) => [request, size]));
};

/** The metadata of a captured response, as listed in the PostgreSQL table `pipeline_captures`. */
export type IndexedCapture = {
  readonly captureId: string;
  readonly setId: string;
  readonly request: number;
  readonly slice: Slice;
  readonly rangeFrom: Date;
  readonly rangeTo: Date;
  readonly fetchedAt: Date;
  /** The HTTP status, if there was one. */
  readonly status?: number | null;
  readonly bodyHash: string;
  readonly bytes: number;
  readonly records: number;
  /**
   * The id of the capture whose bronze row stores the response body, and the data file that contains that
   * row.
   */
  readonly bodyOf: string;
  readonly file: string;
};

const selectCaptures = `SELECT c.capture_id AS "captureId", c.set_id AS "setId", c.request, c.slice, c.range_from AS "rangeFrom",
    c.range_to AS "rangeTo", c.fetched_at AS "fetchedAt", c.status, c.body_hash AS "bodyHash", c.bytes::float8 AS bytes,
    coalesce(c.records, 0) AS records, coalesce(c.same_as, c.capture_id) AS "bodyOf", coalesce(c.file, b.file) AS file
  FROM pipeline_captures c LEFT JOIN LATERAL (
    SELECT file FROM pipeline_captures WHERE capture_id = c.same_as AND file IS NOT NULL LIMIT 1) b ON true`;

/** Returns the accepted responses of the given extractions (capture sets), in fetch order. */
export const capturesOf = async (
  db: Db,
  sets: readonly Pick<CaptureSet, 'setId'>[],
): Promise<IndexedCapture[]> => {
  const { rows } = await db.query<IndexedCapture>(
    `${selectCaptures} WHERE c.set_id = ANY ($1) AND c.refused IS NULL ORDER BY c.fetched_at, c.capture_id`,
    [sets.map(({ setId }) => setId)],
  );
  return rows;
};

/**
 * Returns the non-empty accepted captures that are merged into silver and are listed in `captureIds` or
 * belong to one of `setIds`.
 */
export const mergedCaptures = async (
  db: Db,
  { captureIds, setIds }: { captureIds: readonly string[]; setIds: readonly string[] },
): Promise<IndexedCapture[]> => {
  const { rows } = await db.query<IndexedCapture>(
    `${selectCaptures} JOIN pipeline_sets s ON s.set_id = c.set_id
     WHERE (c.capture_id = ANY ($1) OR c.set_id = ANY ($2)) AND s.state = 'merged' AND c.refused IS NULL AND c.records > 0
     ORDER BY c.fetched_at, c.capture_id`,
    [captureIds, setIds],
  );
  return rows;
};

export const findCapture = async (db: Db, captureId: string): Promise<IndexedCapture | undefined> =>
  (await db.query<IndexedCapture>(`${selectCaptures} WHERE c.capture_id = $1 LIMIT 1`, [captureId])).rows[0];

/**
 * Totals of a window's extraction. `resumed` is true if it continued an extraction that an earlier run left
 * unfinished.
 */
export type Captured = {
  readonly calls: number;
  readonly bytes: number;
  readonly resumed: boolean;
  readonly notices?: readonly NoticeText[];
};
