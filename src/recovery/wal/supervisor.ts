import { openPool, prepared } from '../../platform/postgres/pool.ts';
import { isWalCopied, receiverName } from '../../platform/postgres/wal-copy.ts';
import { codeOf } from '../../shared/errors.ts';
import { type Region, renewLease } from '../region/records.ts';

/** Advisory lock key. Only the process that holds the lock changes the server's settings. */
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
  /** Bytes of WAL written but not yet stored; null if the receiver is not streaming. */
  readonly behindBytes: number | null;
  /** The WAL position that the receiver has confirmed as stored. */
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
    const isNear = connected === true && behindBytes !== null && behindBytes <= nearBytes;
    if (!waits) return isNear && at >= distrustedUntil ? 'wait' : undefined;
    const isHealthy = behindBytes !== null && (behindBytes === 0 || stored !== lastStored);
    lastStored = stored;
    if (isHealthy || healthyAt === undefined) healthyAt = at;
    if (at - healthyAt < timeoutSeconds) return undefined;
    if (connected) distrustedUntil = at + 60;
    healthyAt = undefined;
    return 'go on';
  };
};

export type SuperviseWal = {
  readonly url: string;
  readonly timeoutSeconds: number;
  readonly notice: (line: string) => void;
  /**
   * Set if there are standby regions. The active region's lease then records whether every acknowledged order
   * is also in the backup store.
   */
  readonly region?: Region | undefined;
};

/**
 * Makes commits wait for the WAL receiver (`lastro backup`) while it keeps up, and stops waiting when it
 * fails, so that a lost backup does not stop the desk. Every process runs this on a dedicated connection,
 * because all others may be blocked on the receiver.
 */
export const superviseWal = (deps: SuperviseWal): { readonly close: () => Promise<void> } => {
  const { url, notice, timeoutSeconds, region } = deps;
  const db = openPool({ url, max: 1, name: 'lastro-wal', statementSeconds: 10 });
  const decide = openSyncPolicy(timeoutSeconds);
  let isAlone = true;
  const poll = async (): Promise<void> => {
    const { rows } = await db.query<ReceiverState & { mine: boolean }>(
      receiverStateSql([supervisorKey, receiverName]),
    );
    const now = rows[0];
    if (!now?.mine) {
      // Another process holds the advisory lock and may change the region lease, so assume that the
      // lease's `alone` flag is set: orders are being accepted before they are backed up.
      isAlone = true;
      return;
    }
    if (region && isAlone && now.waits && (await isWalCopied(db, 1_000)))
      isAlone = !(await renewLease(region, { alone: false }));
    const step = decide(now, performance.now() / 1_000);
    if (step === undefined) return;
    if (region && step === 'go on') {
      // Before commits stop waiting for the WAL receiver, record in the active region's lease that orders may
      // be missing from the backup store. Otherwise another region could take over without the orders
      // acknowledged here.
      if (!(await renewLease(region, { alone: true }))) return;
      isAlone = true;
    }
    // ALTER SYSTEM takes no parameters. It writes no WAL, so it does not itself wait for the receiver.
    await db.query(`ALTER SYSTEM SET synchronous_standby_names = '${step === 'wait' ? receiverName : ''}'`);
    await db.query('SELECT pg_reload_conf()');
    notice(
      step === 'wait'
        ? 'orders are now acknowledged only after their WAL is in the backup store'
        : `the WAL receiver did not respond for ${timeoutSeconds} s, so orders are accepted without a second copy; check lastro backup`,
    );
  };
  let polling = Promise.resolve();
  const timer = setInterval(() => {
    polling = polling.then(poll).catch((error: unknown) => {
      // Only a permission error ends supervision. Other errors, such as an outage, are retried at the next
      // poll.
      if (codeOf(error) !== '42501') return;
      clearInterval(timer);
      notice(
        'orders do not wait for WAL replication, because the database role may not enable it; see docs/operations/recovery.md',
      );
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

/**
 * Queries the WAL receiver's state, and tries to take the advisory lock unless the operator has configured
 * other synchronous standbys. The WAL position is read only if a receiver is connected, because Aurora
 * rejects that call unless logical replication is on.
 */
const receiverStateSql = prepared(
  'wal.receiver',
  `SELECT current_setting('synchronous_standby_names') IN ('', $2) AND pg_try_advisory_lock($1) AS mine,
    current_setting('synchronous_standby_names') = $2 AS waits,
    (SELECT active FROM pg_replication_slots WHERE slot_name = $2) AS connected,
    CASE WHEN receiver.flush_lsn IS NOT NULL
      THEN pg_wal_lsn_diff(pg_current_wal_flush_lsn(), receiver.flush_lsn)::float8 END AS "behindBytes",
    receiver.flush_lsn::text AS stored
  FROM (VALUES (1)) one LEFT JOIN pg_stat_replication receiver ON application_name = $2 AND state = 'streaming'
  LIMIT 1`,
);
