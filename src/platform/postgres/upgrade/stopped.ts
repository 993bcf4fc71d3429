import { setTimeout as sleep } from 'node:timers/promises';
import { ExpectedError } from '../../errors.ts';
import type { Db } from '../pool.ts';

/**
 * The `application_name`s of an API's or worker's connections. A process opens these only once the schema is its own,
 * so while a migration is missing they belong to an earlier release. `lastro backup` may keep running.
 */
const serviceNames = '^lastro(-(probe )?(api|worker|data-worker|lastro)|-jobs| up)$';

/** A connection is still listed for a moment after its process has ended. */
const closingPausesMs = [100, 400, 1_500];

const connectedServices = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ name: string }>(
    `SELECT DISTINCT application_name AS name FROM pg_stat_activity
     WHERE datname = current_database() AND application_name ~ $1 ORDER BY 1`,
    [serviceNames],
  );
  return rows.map(({ name }) => name);
};

/**
 * Fails if an earlier release is running on the database. It checks the schema only when it starts, so it would go on
 * and ignore what this release stores.
 * @throws ExpectedError
 */
export const requireStopped = async (db: Db): Promise<void> => {
  let names = await connectedServices(db);
  for (const pauseMs of closingPausesMs) {
    if (names.length > 0) {
      await sleep(pauseMs);
      names = await connectedServices(db);
    }
  }

  if (names.length > 0) {
    throw new ExpectedError(
      `the database needs an upgrade, but an earlier version of lastro is still connected to it (application_name ${names.join(', ')}). ` +
        'Stop its API and workers on every machine, then try again; see docs/operations/upgrading.md. Nothing was changed.',
      1,
    );
  }
};
