import type { Pool } from 'pg';
import { type Db, openPool, prepared } from '../../platform/postgres/pool.ts';
import { isWalCopied, receiverName } from '../../platform/postgres/wal-copy.ts';
import { skipRepeatedLines } from '../../shared/repeated-lines.ts';
import { type Region, renewLease } from '../lease-store/records.ts';
import { liftBackupWait, setBackupWait } from '../server-settings.ts';
import { recordMissingCopy } from '../service-state.ts';
import { hasWalRightsSql } from './rights.ts';

/**
 * Advisory lock key. Only its holder changes the server's settings. One API or worker that has the rights holds it
 * for as long as it runs, so a free lock means that no such process is running.
 */
const supervisorKey = 5_278_000_011;

const pollIntervalMs = 1_000;
/**
 * Commits start to wait for the WAL receiver only once it is at most this many bytes behind. Otherwise they
 * would wait for its whole backlog.
 */
const nearBytes = 4 * 1024 ** 2;

/** The server's view of WAL replication to the receiver. */
export type ReceiverState = {
  /** Whether commits currently wait for the receiver. */
  readonly waits: boolean;
  /** Whether the receiver is connected; null if there has never been one. */
  readonly connected: boolean | null;
  /** Bytes of WAL written but not yet stored; null if the receiver is not connected. */
  readonly behindBytes: number | null;
  /** The WAL position that the receiver has confirmed as stored; null if it is not connected. */
  readonly stored: string | null;
};

/** A policy decision: make commits wait for the receiver, stop waiting, or change nothing. */
export type Step = 'wait' | 'go on' | undefined;

/**
 * Creates the policy, called once a second, that decides whether commits wait for the receiver. They wait
 * from when it has caught up until it has been disconnected or stalled for `timeoutSeconds`. A stalled
 * receiver is retried only after a minute, since each attempt delays orders by that timeout.
 */
export const openSyncPolicy = (timeoutSeconds: number): ((now: ReceiverState, atSeconds: number) => Step) => {
  let healthyAt: number | undefined;
  let lastStored: string | null = null;
  let distrustedUntil = Number.NEGATIVE_INFINITY;
  return ({ waits, connected, behindBytes, stored }, at) => {
    // A new slot has a position before the receiver has confirmed anything, so only movement proves that it works.
    const hasAdvanced = stored !== null && lastStored !== null && stored !== lastStored;
    const isHealthy = behindBytes === 0 || hasAdvanced;
    lastStored = stored;

    if (!waits) {
      healthyAt = undefined;
      const isNear = isHealthy && behindBytes !== null && behindBytes <= nearBytes;
      return isNear && at >= distrustedUntil ? 'wait' : undefined;
    }

    if (isHealthy || healthyAt === undefined) healthyAt = at;
    if (at - healthyAt < timeoutSeconds) return undefined;
    if (connected) distrustedUntil = at + 60;
    return 'go on';
  };
};

export type SuperviseWal = {
  readonly url: string;
  readonly timeoutSeconds: number;
  readonly notice: (line: string) => void;
  /**
   * True in an API or worker. Any other process may lift the wait but never sets it, because it would not be there
   * to lift it later.
   */
  readonly isService: boolean;
  /**
   * Set if there are standby regions. The active region's lease then records whether every acknowledged order
   * is also in the backup store.
   */
  readonly region?: Region | undefined;
};

/**
 * Makes commits wait for the WAL receiver (`lastro backup`) while it keeps up, and stops waiting when it
 * fails, so that a lost backup does not stop the desk. Every process runs this on a dedicated connection,
 * because all others may be blocked on the receiver. Rights that are granted later take effect without a restart.
 */
export const superviseWal = (deps: SuperviseWal): { readonly close: () => Promise<void> } => {
  const { url, notice, timeoutSeconds, isService, region } = deps;
  const db = openPool({ url, max: 1, name: 'lastro-wal', statementSeconds: 10 });
  const noticeOnce = skipRepeatedLines(notice);
  let decide = openSyncPolicy(timeoutSeconds);
  /** The region lease's `alone` flag: orders may be accepted before they are backed up. */
  let isAlone = true;

  const lift = async (state: WalState): Promise<void> => {
    // Record it in the active region's lease first. Otherwise another region could take over without the orders
    // acknowledged here.
    if (region && !(await renewLease(region, { alone: true }))) return;
    isAlone = true;

    await stopWaiting(db, state);
    notice(
      `the WAL receiver did not respond for ${timeoutSeconds} s, so orders are accepted without a second copy; check lastro backup`,
    );
  };

  const poll = async (): Promise<void> => {
    const state = await readWalState(db);
    if (state.hasOwnStandbys) return;

    const step = decide(state, performance.now() / 1_000);
    if (!state.hasRights) {
      if (isService ? state.waits || state.connected : step === 'go on') noticeOnce(withoutRights(state));
      return;
    }
    if (!isService) return step === 'go on' ? whileUnsupervised(db, () => lift(state)) : undefined;

    if (!(await tryLock(db))) {
      // The lock's holder may change the region lease, so assume that the flag is set.
      isAlone = true;
      return;
    }
    if (region && isAlone && state.waits && (await isWalCopied(db, 1_000)))
      isAlone = !(await renewLease(region, { alone: false }));

    if (step === 'go on') await lift(state);
    if (step === 'wait') {
      await setBackupWait(db);
      notice('orders are now acknowledged only after their WAL is in the backup store');
    }
  };

  let polling: Promise<void> | undefined;
  const timer = setInterval(() => {
    polling ??= poll()
      .catch(() => {
        // After a database outage, the receiver gets the whole timeout to reconnect.
        decide = openSyncPolicy(timeoutSeconds);
      })
      .finally(() => {
        polling = undefined;
      });
  }, pollIntervalMs);

  return {
    close: async () => {
      clearInterval(timer);
      await polling;
      await db.end();
    },
  };
};

const withoutRights = ({ waits }: ReceiverState): string =>
  waits
    ? 'orders wait for lastro backup, and this database role may not lift the wait if the backup stops; `lastro doctor` prints the missing grants'
    : 'orders have no second copy: this database role may not make them wait for lastro backup; `lastro doctor` prints the missing grants';

/**
 * Lifts the wait if no running API or worker could lift it when the receiver stops. The next one that has the rights
 * sets it again. Returns whether it was lifted.
 */
export const liftUnsupervisedWait = async (url: string): Promise<boolean> => {
  const db = openPool({ url, max: 1, name: 'lastro-wal', statementSeconds: 10 });
  let isLifted = false;
  try {
    const state = await readWalState(db);
    if (state.waits && state.hasRights)
      await whileUnsupervised(db, async () => {
        await stopWaiting(db, state);
        isLifted = true;
      });
    return isLifted;
  } finally {
    await db.end();
  }
};

const stopWaiting = async (db: Pool, state: ReceiverState): Promise<void> => {
  const isInherited = state.connected === null;
  if (isInherited) await recordMissingCopy(db, state);
  await liftBackupWait(db);
};

const tryLock = async (db: Db): Promise<boolean> =>
  (await db.query<{ mine: boolean }>(tryLockSql([supervisorKey]))).rows[0]?.mine === true;

/** Runs `work` under the lock, unless an API or worker holds it. `db` must have a single connection. */
const whileUnsupervised = async (db: Db, work: () => Promise<void>): Promise<void> => {
  if (!(await tryLock(db))) return;
  try {
    await work();
  } finally {
    await db.query('SELECT pg_advisory_unlock($1)', [supervisorKey]);
  }
};

export type WalState = ReceiverState & {
  /** The session's role, and whether it may set and lift the wait. */
  readonly role: string;
  readonly hasRights: boolean;
  /** Whether the operator has configured other synchronous standbys, which Lastro leaves alone. */
  readonly hasOwnStandbys: boolean;
};

/** Reads the state of the WAL receiver and of the wait. Every role may. */
export const readWalState = async (db: Db): Promise<WalState> => {
  const { rows } = await db.query<WalState>(walStateSql([receiverName]));
  if (!rows[0]) throw new Error('the server did not report the state of the WAL receiver');
  return rows[0];
};

const tryLockSql = prepared('wal.lock', 'SELECT pg_try_advisory_lock($1) AS mine');

/**
 * It reads the slot, not `pg_stat_replication`, which needs the right to see every session's statements. The WAL
 * position is read only if a receiver is connected, because Aurora rejects that call unless logical replication is on.
 */
const walStateSql = prepared(
  'wal.state',
  `SELECT current_user AS role, ${hasWalRightsSql} AS "hasRights",
    standbys NOT IN ('', $1::text) AS "hasOwnStandbys", standbys = $1::text AS waits, slot.active AS connected,
    CASE WHEN slot.active THEN pg_wal_lsn_diff(pg_current_wal_flush_lsn(), slot.restart_lsn)::float8 END AS "behindBytes",
    CASE WHEN slot.active THEN slot.restart_lsn::text END AS stored
  FROM current_setting('synchronous_standby_names') AS standbys
  LEFT JOIN pg_replication_slots slot ON slot.slot_name = $1::text`,
);
