import type pg from 'pg';
import { formatLsn, parseLsn } from '../../platform/postgres/lsn.ts';
import {
  isLogData,
  requestsReply,
  statusUpdate,
  type Wire,
  withReplication,
} from '../../platform/postgres/replication-protocol.ts';
import { receiverName } from '../../platform/postgres/wal-copy.ts';
import type { Store } from '../../platform/store/store.ts';
import { listWal, putPart, putSegment, removeParts, type WalArchive } from './archive.ts';
import { closeWhenIdle } from './idle-timeout.ts';
import { parseHistory, type Segment, segmentOf, segmentSizeOf } from './segments.ts';
import { claimServerTimeline } from './timelines.ts';

/** Maximum bytes received but not yet stored. Beyond it the stream is paused. */
const maxWaiting = 64 * 1024 ** 2;
/**
 * After this many partial uploads of a segment, they are merged into one object, so that a quiet hour does
 * not leave thousands of objects.
 */
const partsJoined = 64;
/**
 * Interval of status updates. The server closes a connection that is silent for `wal_sender_timeout` (60 s by
 * default).
 */
const beatMs = 2_000;
/** Each status update asks for a reply, so a working connection is never silent for this long. */
const defaultSilenceMs = 10_000;

export type ReceiveWal = {
  readonly url: string;
  readonly db: Pick<pg.Pool, 'query'>;
  readonly store: Store;
  readonly signal: AbortSignal;
  /**
   * Whether a base backup exists to replay the WAL on. Until then no flush is confirmed, since the WAL alone
   * is not a second copy.
   */
  readonly isRestorable: () => boolean;
  /** Called when streaming starts. `stored` returns the position up to which the WAL is stored. */
  readonly onStart?: (start: WalStart, stored: () => bigint) => void;
  /**
   * Shared between reconnects: the PID of the server process that last held the replication slot for this
   * receiver.
   */
  readonly sender: { pid?: number };
  /** Overrides the timeouts, so that tests run faster. */
  readonly timing?: { readonly idleTimeoutMs?: number; readonly quietMs?: number } | undefined;
};

/** The WAL archive, timeline and position at which the receiver starts. */
export type WalStart = { readonly archive: WalArchive; readonly timeline: number; readonly from: bigint };

/**
 * Streams a server's WAL to the backup store, and confirms each stored position to the server. Commits that
 * wait for `lastro_wal` are thus acknowledged only once they are in the store. Resolves when `signal` aborts.
 * @throws the connection's or the store's error; a new call resumes at the end of the archive
 * @throws TimelineConflictError
 */
export const receiveWal = async (deps: ReceiveWal): Promise<void> => {
  const { url, db, signal, isRestorable, onStart, sender } = deps;
  const idleTimeoutMs = deps.timing?.idleTimeoutMs ?? defaultSilenceMs;
  await releaseSlot(db, sender.pid);
  const received = openReceived();
  signal.addEventListener('abort', received.end, { once: true });
  if (signal.aborted) received.end();
  const connection = { name: receiverName, onError: received.fail };
  await withReplication(url, connection, async (client, wire) => {
    using _ = closeWhenIdle(client, wire, idleTimeoutMs);
    const start = await findStart(client, deps);
    received.begin(start.from, start.archive.segmentBytes);
    const confirm = (askForReply = false): void => {
      const stored = received.stored();
      wire.sendCopyFromChunk(statusUpdate(stored, askForReply, isRestorable() ? stored : 0n));
    };
    wire.on('copyData', ({ chunk }) => {
      if (isLogData(chunk)) received.add(chunk.readBigUInt64BE(1), chunk.subarray(25));
      else if (requestsReply(chunk)) confirm();
      if (received.waiting() > maxWaiting) wire.stream.pause();
    });
    await startStream(client, wire, start, received.fail);
    sender.pid = (client as pg.Client & { processID: number }).processID;
    onStart?.(start, received.stored);
    const beat = setInterval(() => confirm(true), Math.min(beatMs, idleTimeoutMs / 5));
    await storeReceived(start, received, () => {
      confirm();
      wire.stream.resume();
    }).finally(() => clearInterval(beat));
  }).finally(() => signal.removeEventListener('abort', received.end));
};

/** After a silent disconnect the server keeps the slot for the old connection until its `wal_sender_timeout`. */
const releaseSlot = async (db: ReceiveWal['db'], pid: number | undefined): Promise<void> => {
  if (pid === undefined) return;
  await db.query(
    'SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = $1 AND active_pid = $2',
    [receiverName, pid],
  );
};

/**
 * Finds where to resume: at the last stored segment of this timeline, or at the oldest one that the server
 * retains if that is later.
 */
const findStart = async (
  client: pg.Client,
  { db, store, signal, timing, sender }: ReceiveWal,
): Promise<WalStart> => {
  const { rows: systems } = await client.query<{ systemid: string; timeline: string }>('IDENTIFY_SYSTEM');
  const system = systems[0];
  if (!system) throw new Error('the server did not report its identity');
  const segmentBytes = await segmentSizeOf(db);
  const archive: WalArchive = { store, system: system.systemid, segmentBytes };
  const timeline = Number(system.timeline);
  const first = [await reserveLog(client, db)];
  // If this receiver was streaming from the previous server, it knows that the stream has ended, so it need
  // not wait to see whether the old timeline is still being written.
  const quietMs = sender.pid === undefined ? timing?.quietMs : 0;
  const history = await claimServerTimeline({ db, replication: client }, archive, timeline, {
    signal,
    quietMs,
  });
  // Do not start streaming before the point where this timeline branched from its parent: it has no earlier
  // segments.
  first.push(parseHistory(history).at(-1)?.at ?? 0n);

  const { segments } = await listWal(archive);
  const own = segments.filter((segment) => segment.timeline === timeline);
  const numbers = [
    ...first.map((lsn) => segmentOf(lsn, segmentBytes)),
    ...own.map((segment) => segment.number),
  ].sort((one, next) => (one < next ? -1 : 1));
  return { archive, timeline, from: (numbers.at(-1) ?? 0n) * BigInt(segmentBytes) };
};

/** Ensures that the replication slot exists, and returns the position from which it retains WAL. */
const reserveLog = async (client: pg.Client, db: ReceiveWal['db']): Promise<bigint> => {
  const find = async () => {
    const { rows } = await db.query<{ lsn: string | null }>(
      `SELECT CASE WHEN wal_status <> 'lost' THEN restart_lsn END::text AS lsn
       FROM pg_replication_slots WHERE slot_name = $1`,
      [receiverName],
    );
    return rows[0];
  };
  const found = await find();
  if (found?.lsn) return parseLsn(found.lsn);
  // The server invalidated the slot (`max_slot_wal_keep_size`) to keep an absent receiver from filling its
  // disk, so recreate it.
  if (found) await client.query(`DROP_REPLICATION_SLOT ${receiverName}`);
  await client.query(`CREATE_REPLICATION_SLOT ${receiverName} PHYSICAL RESERVE_WAL`);
  return parseLsn((await find())?.lsn ?? '');
};

/**
 * Starts replication. The statement returns only when the stream ends, so the start is detected from the
 * protocol event.
 */
const startStream = (
  client: pg.Client,
  wire: Wire,
  { timeline, from }: WalStart,
  onEnd: (reason: Error) => void,
): Promise<void> =>
  new Promise((resolve, reject) => {
    wire.once('replicationStart', resolve);
    client
      .query(`START_REPLICATION SLOT ${receiverName} PHYSICAL ${formatLsn(from)} TIMELINE ${timeline}`)
      .then(() => onEnd(new Error('the server ended the WAL stream')))
      .catch((error: Error) => {
        onEnd(error);
        reject(error);
      });
  });

/** Stores received WAL one write at a time. WAL that arrives during a write is batched into the next. */
const storeReceived = async (
  { archive, timeline, from }: WalStart,
  received: Received,
  confirm: () => void,
): Promise<void> => {
  const size = archive.segmentBytes;
  let parts = 0;
  let joinedTo = 0;
  let cleaning = Promise.resolve();
  try {
    for (let stored = from; ; ) {
      const upTo = await received.next();
      if (upTo === undefined) return;
      const segment: Segment = { timeline, number: segmentOf(stored, size) };
      const begin = segment.number * BigInt(size);
      const bytes = received.segment(segment.number);
      const to = Math.min(Number(upTo - begin), size);
      let joined: { from: number; to: number } | undefined;
      if (to === size) await putSegment(archive, segment, bytes);
      else {
        const joins = ++parts % partsJoined === 0;
        const part = { from: joins ? joinedTo : Number(stored - begin), to };
        await putPart(archive, segment, { ...part, bytes: bytes.subarray(part.from, to) });
        if (joins) joined = part;
      }
      stored = begin + BigInt(to);
      received.keep(stored);
      confirm();
      if (to < size && !joined) continue;
      [parts, joinedTo] = to === size ? [0, 0] : [parts, to];
      // Remove the replaced partial uploads in the background, so that no commit waits. Any leftovers are
      // removed when their segment is complete.
      cleaning = cleaning.then(() => removeParts(archive, segment, joined)).catch(() => {});
    }
  } finally {
    await cleaning;
  }
};

type Received = ReturnType<typeof openReceived>;

/** Buffers WAL that was received but not yet stored, in one buffer per segment. */
const openReceived = () => {
  const segments = new Map<bigint, Buffer>();
  let size = 0;
  let position = 0n;
  let stored = 0n;
  let ended = false;
  let failure: Error | undefined;
  let wake = (): void => {};
  const segment = (number: bigint): Buffer => {
    const found = segments.get(number) ?? Buffer.alloc(size);
    segments.set(number, found);
    return found;
  };
  const received = {
    begin: (from: bigint, segmentBytes: number): void => {
      [size, position, stored] = [segmentBytes, from, from];
    },
    fail: (error: Error): void => {
      failure ??= error;
      wake();
    },
    end: (): void => {
      ended = true;
      wake();
    },
    add: (at: bigint, data: Buffer): void => {
      if (at !== position)
        received.fail(new Error(`expected the WAL at ${formatLsn(position)}, found ${formatLsn(at)}`));
      for (let taken = 0; taken < data.length && !failure; ) {
        const offset = Number(position % BigInt(size));
        const copied = data.copy(segment(segmentOf(position, size)), offset, taken);
        taken += copied;
        position += BigInt(copied);
      }
      wake();
    },
    segment,
    /** Records that everything before `upTo` is stored, and frees those buffers. */
    keep: (upTo: bigint): void => {
      stored = upTo;
      for (const number of segments.keys()) if (number < segmentOf(upTo, size)) segments.delete(number);
    },
    stored: (): bigint => stored,
    waiting: (): number => Number(position - stored),
    /** Waits for unstored WAL and returns the received position, or undefined once the stream is stopped. */
    next: async (): Promise<bigint | undefined> => {
      for (;;) {
        if (failure) throw failure;
        if (ended) return undefined;
        if (position > stored) return position;
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    },
  };
  return received;
};
