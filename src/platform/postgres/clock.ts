import type { Db } from './pool.ts';

/** Max round-trip time of a usable clock sample, whose error is up to half of it. */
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
  let start: number | undefined;
  const sync = async (): Promise<void> => {
    own = ownOffset();
    const sentAt = performance.now();
    const { rows } = await db.query<{ ms: number }>(
      'SELECT (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS ms',
    );
    const receivedAt = performance.now();
    if (start === undefined || receivedAt - sentAt < toleranceMs)
      start = (rows[0]?.ms ?? Number.NaN) - (sentAt + receivedAt) / 2;
  };
  const resync = (): void => void sync().catch(() => {});
  await sync();
  const timer = setInterval(resync, 60_000).unref();
  return {
    now: () => {
      if (Math.abs(ownOffset() - own) > toleranceMs) resync();
      return new Date((start ?? Number.NaN) + performance.now());
    },
    close: () => clearInterval(timer),
  };
};
