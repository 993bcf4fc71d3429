// A restored database has the original's pending jobs and messages, so a process on it would send them a second time.
// `lastro restore` therefore marks the data folder as a copy before PostgreSQL first starts on it. The mark is a server
// setting, which Lastro's database roles may not remove, so a takeover records in the database which mark it accepted.

import { ExpectedError } from '../platform/errors.ts';
import type { Db } from '../platform/postgres/pool.ts';

/** The server setting that holds the time at which `lastro restore` wrote the data folder. */
export const restoredAtSetting = 'lastro.restored_at';

const restoredAtSql = `nullif(current_setting('${restoredAtSetting}', true), '')`;

/** Records that this database replaces the one that it was restored from. */
export const recordTakeover = async (db: Db): Promise<void> => {
  await db.query(`UPDATE recovery_state SET accepted_restore = ${restoredAtSql}`);
};

/** Whether `lastro restore` wrote this database. One that was created on the server after the restore does not count. */
export const wasRestored = async (db: Db): Promise<boolean> => {
  const { rowCount } = await db.query(
    `SELECT FROM recovery_state WHERE created_at < ${restoredAtSql}::timestamptz`,
  );
  return rowCount === 1;
};

/**
 * Checks that an API or worker may run on this database. One that was created on the server after the restore is no copy.
 * @throws ExpectedError if the database is a restored copy that has not taken over
 */
export const refuseRestoredCopy = async (db: Db): Promise<void> => {
  const { rowCount } = await db.query(
    `SELECT FROM recovery_state, ${restoredAtSql} AS restored_at
     WHERE created_at < restored_at::timestamptz AND accepted_restore IS DISTINCT FROM restored_at`,
  );
  if (rowCount === 0) {
    return;
  }

  throw new ExpectedError(
    "not starting: this database is a restored copy, and would send the original's notifications and webhooks again. " +
      'If it replaces the original, stop the original and run `lastro database restored --reason TEXT`. ' +
      'To test the backups, use `lastro drill`; see docs/runbooks/database-lost.md',
    1,
  );
};
