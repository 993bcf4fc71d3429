import { setTimeout as sleep } from 'node:timers/promises';
import { erasedProperty, findTable, scan } from '../../lake/lake.ts';
import { allRows, quoteText, type RowObject } from '../../platform/duckdb/session.ts';
import { assertFence, type Fence } from '../../platform/ledger/leases.ts';
import type { Window } from '../../platform/ledger/ledger.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import type { FetchedAs } from '../definition/fetched-as.ts';
import type { CadenceName } from '../definition/windows.ts';
import { PipelineError } from '../errors.ts';
import {
  advanceSet,
  type Captured,
  type IndexedCapture,
  initialProgress,
  openSet,
} from '../extract/capture-sets.ts';
import { sha256 } from '../extract/page-reader.ts';
import type { ReadDeps } from '../table-files.ts';
import type { PipelineDeps } from '../types.ts';
import { eventTable } from './event-tables.ts';

/**
 * Silver reads a stream's events from their bronze table, without copying them. Each commit of the stream
 * counts as one response.
 */

/** The metadata fields that a stream event has besides its payload (`documento`). */
export const eventFields: readonly string[] = [
  'particao',
  'posicao',
  'publicado_em',
  'chave',
  'cabecalhos',
  'apagado',
];

/** SQL that builds an event's JSON record by concatenation, which keeps the document's numbers exact. */
const recordSql = `'{"particao":' || to_json(particao) || ',"posicao":' || posicao
  || strftime(publicado_em AT TIME ZONE 'UTC', ',"publicado_em":"%Y-%m-%dT%H:%M:%S.%gZ"')
  || ',"chave":' || coalesce(to_json(chave)::VARCHAR, 'null') || ',"cabecalhos":' || cabecalhos
  || ',"apagado":' || (documento IS NULL) || ',"documento":' || coalesce(documento, 'null') || '}'`;

/**
 * Runs an aggregate over the events committed in a time range, with one row per commit. Returns no rows if
 * the table does not exist.
 */
const queryEvents = async (
  deps: ReadDeps,
  stream: string,
  { from, to, where = 'true' }: Window & { where?: string },
  select: string,
): Promise<RowObject[]> => {
  const table = await findTable(deps.lake, eventTable(stream));
  if (!table) return [];
  const [first, end] = [from.toISOString(), to.toISOString()];
  using held = await scan(deps, table, {
    filter: [
      { column: 'lido_em', op: '>=', value: first },
      { column: 'lido_em', op: '<', value: end },
    ],
  });
  return await allRows(
    deps.session.connection,
    `SELECT epoch_ms(lido_em) AS at, ${select} FROM ${held.relation}
     WHERE lido_em >= TIMESTAMPTZ ${quoteText(first)} AND lido_em < TIMESTAMPTZ ${quoteText(end)} AND ${where}
     GROUP BY lido_em ORDER BY lido_em`,
  );
};

/**
 * How many times to poll, once a second, for the stream to commit past a window's end. A stream commits every
 * few seconds, even without events, so a minute is enough.
 */
const tries = 60;

/**
 * Waits until the stream has committed past the window's end.
 * @throws PipelineError if it is stalled or has no consumer
 */
const untilCommitted = async (
  { pool, sleep: pause }: Pick<PipelineDeps, 'pool' | 'sleep'>,
  { stream, to, signal }: { stream: string; to: Date; signal: AbortSignal },
): Promise<void> => {
  let reached: Date | null = null;
  for (let attempt = 1; attempt <= tries; attempt++) {
    const { rows } = await pool.query<{ at: Date | null }>(
      'SELECT max(committed_at) AS at FROM stream_positions WHERE stream = $1',
      [stream],
    );
    reached = rows[0]?.at ?? null;
    if (reached !== null && reached >= to) return;
    if (attempt < tries) await (pause?.(1_000, signal) ?? sleep(1_000, undefined, { signal }));
  }
  throw new PipelineError(
    reached === null
      ? `stream ${stream} has never been read; add it to LASTRO_STREAMS on the workers`
      : `stream ${stream} has been read up to ${reached.toISOString()}, but the window ` +
          `ends at ${to.toISOString()}; see the worker's log for the cause`,
  );
};

export type EventWindow = {
  readonly pipeline: string;
  readonly stream: string;
  readonly cadence: CadenceName;
  readonly window: Window;
  readonly fetchedAs: FetchedAs;
  readonly fence: Fence;
  readonly signal: AbortSignal;
};

/**
 * Registers the stream's commits within a time window as a set of captured responses, ready to merge into
 * silver.
 * @throws PipelineError
 * @throws FenceLostError
 */
export const captureEvents = async (
  deps: ReadDeps & Pick<PipelineDeps, 'pool' | 'clock' | 'sleep'>,
  { pipeline, stream, cadence, window, fetchedAs, fence, signal }: EventWindow,
): Promise<Captured> => {
  await untilCommitted(deps, { stream, to: window.to, signal });
  const commits = (
    await queryEvents(
      deps,
      stream,
      window,
      'count(*)::INT AS n, sum(200 + strlen(documento))::BIGINT AS size',
    )
  ).map(({ at, n, size }) => ({
    capture_id: `cap_${sha256(`${pipeline} ${stream} ${at}`).slice(0, 32)}`,
    body_hash: sha256(`${stream} ${at}`),
    fetched_at: new Date(Number(at)),
    records: Number(n),
    bytes: Number(size),
  }));
  const now = deps.clock();
  const setId = newId('set', now);
  const progress = initialProgress('');
  await transaction(deps.pool, async (tx) => {
    await assertFence(tx, fence);
    await openSet(tx, { pipeline, source: cadence, ...window }, { setId, progress, at: now, fetchedAs });
    await tx.query(
      `INSERT INTO pipeline_captures (pipeline, set_id, capture_id, request, page, request_hash, slice, range_from, range_to,
         fetched_at, body_hash, bytes, records, file)
       SELECT $1, $2, r.capture_id, 0, 0, r.body_hash, '{}', $3, $4, r.fetched_at, r.body_hash, r.bytes, r.records, $5
       FROM jsonb_to_recordset($6::jsonb) AS r (capture_id text, body_hash text, fetched_at timestamptz, bytes bigint, records int)`,
      [pipeline, setId, window.from, window.to, eventTable(stream), JSON.stringify(commits)],
    );
    await advanceSet(tx, setId, { progress, watermark: null, completedAt: now });
  });
  const bytes = commits.reduce((sum, commit) => sum + commit.bytes, 0);
  return { calls: commits.length, bytes, resumed: false };
};

/**
 * Returns each commit's events as a JSON array, ordered by partition and position, and keyed by capture id.
 */
export const eventsOfCommits = async (
  deps: ReadDeps,
  stream: string,
  commits: readonly IndexedCapture[],
): Promise<Map<string, Uint8Array>> => {
  const captures = new Map(commits.map(({ fetchedAt, bodyOf }) => [fetchedAt.getTime(), bodyOf]));
  const instants = [...captures.keys()].sort((one, next) => one - next);
  const window = {
    from: new Date(instants[0] ?? 0),
    to: new Date((instants.at(-1) ?? 0) + 1),
    where: `epoch_ms(lido_em) IN (${instants.join(', ')})`,
  };
  const list = `'[' || string_agg(${recordSql}, ',' ORDER BY particao, posicao) || ']' AS body`;
  const rows = await queryEvents(deps, stream, window, list);
  // An erasure may have removed all events of a commit.
  const wasErased = (await findTable(deps.lake, eventTable(stream)))?.metadata.properties[erasedProperty];
  return new Map([
    ...(wasErased ? commits.map(({ bodyOf }) => [bodyOf, Buffer.from('[]')] as const) : []),
    ...rows.map(({ at, body }) => [captures.get(Number(at)) ?? '', Buffer.from(String(body))] as const),
  ]);
};
