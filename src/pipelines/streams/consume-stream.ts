import type { Pool } from 'pg';
import { commit, type Lake, requireTransactions } from '../../lake/lake.ts';
import { runLease, runLeaseTtlMs } from '../../platform/jobs/run-lease.ts';
import { type Fence, holderName, withLease } from '../../platform/ledger/leases.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { openScreening } from '../../platform/privacy/screening.ts';
import type { OnNotice } from '../../shared/notice.ts';
import type { EventSource, PartitionProgress, StreamEvent } from './event-source.ts';
import { eventTable, writeEvents } from './event-tables.ts';

export type InCommit = (tx: Tx, stream: string, keys: readonly (string | null)[], at: Date) => Promise<void>;

export type ConsumeDeps = {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly clock: () => Date;
  /** How long events are buffered before a commit, since each commit writes a file. Default 5,000 ms. */
  readonly gatherMs?: number;
  /** Lease timeout: how long a dead consumer blocks the next one. Default: the same as for runs. */
  readonly leaseTtlMs?: number;
  /**
   * Called with the events' keys, inside the transaction that commits the events. `at` is the read time
   * recorded for them.
   */
  readonly inCommit?: InCommit | undefined;
  /** Called with the number of events after each non-empty commit. */
  readonly onCommit?: (events: number) => void;
  /** Called with each notice about events of erased people. */
  readonly notice?: OnNotice;
};

/** A batch is held in memory, so it is committed early at this size. */
const batchBytes = 16 * 1024 ** 2;

/** Estimated overhead per event, in bytes, besides its document. */
const eventBytes = 200;

/** Max wait of one read, so that a worker can stop promptly. */
const waitMs = 1_000;

/**
 * Writes a source's events to `bronze.<name>` exactly once, until `signal` aborts. One process consumes at a time,
 * under a lease; if it dies, another continues from the last commit.
 *
 * Any error ends the call and releases the lease. The release waits for a commit whose response was lost, so the next
 * consumer starts after that commit.
 * @throws LeaseHeldError while another process consumes; any error of the source or the lake
 */
export const consumeStream = async (
  deps: ConsumeDeps,
  name: string,
  open: () => EventSource | Promise<EventSource>,
  signal: AbortSignal,
): Promise<void> => {
  requireTransactions(deps.lake, `stream ${name}`);
  const lease = { pool: deps.pool, name: runLease('stream', name), holder: holderName('stream'), signal };
  await withLease({ ...lease, ttlMs: deps.leaseTtlMs ?? runLeaseTtlMs }, async (held) => {
    const source = await open();
    try {
      let { positions, committedAt } = await readState(deps.pool, name);
      while (!held.signal.aborted) {
        const batch = await gather(source, positions, deps.gatherMs ?? 5_000, held.signal);
        held.signal.throwIfAborted();
        // Commit times strictly increase, even if clocks go back, so that readers who filter by this time
        // miss nothing.
        committedAt = new Date(Math.max(deps.clock().getTime(), committedAt.getTime() + 1));
        await commitBatch(deps, name, held.fence, batch, committedAt);
        positions = positionsOf(batch.reached);
        if (batch.events.length > 0) deps.onCommit?.(batch.events.length);
      }
    } catch (error) {
      // A requested stop is not an error. Uncommitted events are read again later.
      if (!signal.aborted) throw error;
    } finally {
      await source.close();
    }
  });
};

type State = { readonly positions: ReadonlyMap<string, string>; readonly committedAt: Date };

const readState = async (pool: Pool, stream: string): Promise<State> => {
  const { rows } = await pool.query<{ partition: string; next_position: string; committed_at: Date }>(
    'SELECT partition, next_position, committed_at FROM stream_positions WHERE stream = $1',
    [stream],
  );
  return {
    positions: new Map(rows.map(({ partition, next_position }) => [partition, next_position])),
    committedAt: new Date(Math.max(0, ...rows.map(({ committed_at }) => committed_at.getTime()))),
  };
};

const positionsOf = (reached: ReadonlyMap<string, PartitionProgress>): ReadonlyMap<string, string> =>
  new Map([...reached].map(([partition, { next }]) => [partition, next]));

type Batch = {
  readonly events: readonly StreamEvent[];
  readonly reached: ReadonlyMap<string, PartitionProgress>;
};

const gather = async (
  source: EventSource,
  from: ReadonlyMap<string, string>,
  gatherMs: number,
  signal: AbortSignal,
): Promise<Batch> => {
  const end = performance.now() + gatherMs;
  const events: StreamEvent[] = [];
  const reached = new Map<string, PartitionProgress>();
  let bytes = 0;
  do {
    const left = Math.max(0, Math.ceil(end - performance.now()));
    const read = await source.read(reached.size > 0 ? positionsOf(reached) : from, Math.min(waitMs, left));
    for (const event of read.events) {
      events.push(event);
      bytes += eventBytes + (event.value?.length ?? 0);
    }
    for (const [partition, state] of read.reached) {
      reached.set(partition, { ...state, lost: state.lost + (reached.get(partition)?.lost ?? 0n) });
    }
  } while (performance.now() < end && bytes < batchBytes && !signal.aborted);
  return { events, reached };
};

/** Commits events, quarantine entries and positions in one transaction, fenced by the lease. */
const commitBatch = async (
  { pool, lake, inCommit, notice }: ConsumeDeps,
  stream: string,
  fence: Fence,
  { events, reached }: Batch,
  committedAt: Date,
): Promise<void> => {
  const screening = await openScreening(events.length > 0 ? lake.erasures : undefined);
  const { files, keys, quarantined } = await writeEvents({ lake, screening }, stream, events, committedAt);
  const rows = [...reached].map(([partition, { next, readUntil, lost }]) => ({
    partition,
    next_position: next,
    read_until: readUntil,
    lost: String(lost),
    quarantined: quarantined.get(partition) ?? 0,
  }));
  const changes = files.map(({ table, file }) => ({ table, append: [file] }));
  const notices = await commit({ lake, pool }, { fence }, changes, async (tx) => {
    await inCommit?.(tx, stream, keys, committedAt);
    await tx.query(
      `INSERT INTO stream_positions AS p (stream, committed_at, partition, next_position, read_until, quarantined, lost, quarantined_at, lost_at)
       SELECT $1, $3, r.*, CASE WHEN r.quarantined > 0 THEN clock_timestamp() END,
         CASE WHEN r.lost > 0 THEN clock_timestamp() END FROM jsonb_to_recordset($2::jsonb)
         AS r (partition text, next_position text, read_until timestamptz, quarantined bigint, lost bigint)
       ON CONFLICT (stream, partition) DO UPDATE
         SET next_position = excluded.next_position, committed_at = excluded.committed_at,
             read_until = greatest(p.read_until, excluded.read_until), quarantined = p.quarantined + excluded.quarantined, lost = p.lost + excluded.lost,
             quarantined_at = coalesce(excluded.quarantined_at, p.quarantined_at),
             lost_at = coalesce(excluded.lost_at, p.lost_at)`,
      [stream, JSON.stringify(rows), committedAt],
    );
    return screening.record(tx, eventTable(stream));
  });
  for (const each of notices) notice?.(each);
};
