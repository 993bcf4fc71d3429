import type { Db } from './pool.ts';

/** How far the wall and monotonic clocks may drift apart before the database is asked again. */
const toleranceMs = 1_000;

/**
 * A clock synchronised with the database, for irreversible steps: a machine with a wrong clock could
 * otherwise expire orders days early. It syncs once a minute and uses the monotonic clock in between. That
 * clock stops while a machine sleeps, so it syncs at once if the wall and monotonic clocks drift apart.
 */
export const openDatabaseClock = async (db: Db): Promise<{ now: () => Date; close: () => void }> => {
  const ownOffset = (): number => Date.now() - performance.now();
  let own = ownOffset();
  /** The database's time at the zero point of this process's monotonic clock, in milliseconds. */
  let start = performance.timeOrigin;

  // The server reads its clock at some point between the request and the response. The estimate moves only as far as
  // that proves it wrong, so a slow response cannot spoil it, and a host with the right time keeps its own.
  const sample = async (): Promise<void> => {
    const sentAt = performance.now();
    const { rows } = await db.query<{ ms: number }>(
      'SELECT (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS ms',
    );
    const receivedAt = performance.now();

    const serverMs = rows[0]?.ms ?? Number.NaN;
    start = Math.min(Math.max(start, serverMs - receivedAt), serverMs - sentAt);
  };

  const sync = async (): Promise<void> => {
    own = ownOffset();
    // The first sample may include the time to connect.
    await sample();
    await sample();
  };
  const resync = (): void => void sync().catch(() => {});

  await sync();
  const timer = setInterval(resync, 60_000).unref();
  return {
    now: () => {
      if (Math.abs(ownOffset() - own) > toleranceMs) resync();
      return new Date(start + performance.now());
    },
    close: () => clearInterval(timer),
  };
};
