// A change of columns needs a table's exclusive lock. While a request for that lock waits for one long report, every
// later reader waits behind the request. So it is made only for a change that can succeed, and briefly at first.

import { DatabaseError, escapeIdentifier } from 'pg';
import { ExpectedError } from '../platform/errors.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { retry } from '../platform/retry.ts';

/** The timeout for all other locks, whose requests block no reader. */
export const setUsualLockTimeout = `SET LOCAL lock_timeout = '30s'`;

const lockNotAvailable = '55P03';
const dependentObjects = '2BP01';

/** Returns false, and leaves the transaction as it was, if the statements fail with this SQLSTATE. */
const tryStatements = async (tx: Tx, statements: string, code: string): Promise<boolean> => {
  await tx.query('SAVEPOINT attempt');
  try {
    await tx.query(statements);
    return true;
  } catch (error) {
    if (!(error instanceof DatabaseError) || error.code !== code) throw error;
    await tx.query('ROLLBACK TO attempt');
    return false;
  }
};

/**
 * Takes a table's exclusive lock until the transaction ends. The default wait exceeds PostgreSQL's `deadlock_timeout`,
 * after which autovacuum gives way. The last attempt waits longer, since readers that overlap never leave a gap.
 * @throws ExpectedError that names the sessions that hold the table
 */
export const lockExclusively = async (
  tx: Tx,
  relation: string,
  { waitMs = 1_500, attempts = 10 } = {},
): Promise<void> => {
  const tryLock = (attempt: number): Promise<boolean> => {
    const timeoutMs = attempt < attempts ? waitMs : 20 * waitMs;
    const lock = `SET LOCAL lock_timeout = ${timeoutMs}; LOCK ${relation}; ${setUsualLockTimeout}`;
    return tryStatements(tx, lock, lockNotAvailable);
  };

  const isLocked = await retry(
    { attempts, isTransient: () => false, isFailure: (isTaken) => !isTaken, waitMs: () => waitMs },
    tryLock,
  );
  if (isLocked) return;

  const { rows } = await tx.query<{ holder: string }>(
    `SELECT DISTINCT concat_ws(', ', 'pid ' || pid, 'role ' || usename, nullif(application_name, '')) AS holder
     FROM pg_locks JOIN pg_stat_activity USING (pid)
     WHERE relation = to_regclass($1) AND datname = current_database() AND granted AND pid <> pg_backend_pid()`,
    [relation],
  );
  const holders = rows.map(({ holder }) => holder).join('; ') || 'other sessions';
  throw new ExpectedError(
    `${relation} cannot be changed while it is in use (${holders}); refresh again when those transactions have ended`,
    1,
  );
};

/** Whether a view or another object prevents a drop. An index or a constraint that would be dropped too does not. */
const hasDependents = async (tx: Tx, relation: string, column: string | undefined): Promise<boolean> => {
  const { rows } = await tx.query(
    `SELECT FROM pg_depend LEFT JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid)
     WHERE refclassid = 'pg_class'::regclass AND refobjid = to_regclass($1) AND ($2::name IS NULL OR attname = $2)
     GROUP BY classid, objid HAVING bool_and(deptype = 'n')`,
    [relation, column],
  );
  return rows.length > 0;
};

/** Drops a table, or one of its columns. Returns false, and drops nothing, if another object depends on it. */
export const tryToDrop = async (tx: Tx, relation: string, column?: string): Promise<boolean> => {
  if (await hasDependents(tx, relation, column)) return false;

  const drop =
    column === undefined
      ? `DROP TABLE ${relation}`
      : `ALTER TABLE ${relation} DROP ${escapeIdentifier(column)}`;
  await tx.query('SAVEPOINT before_lock');
  await lockExclusively(tx, relation);

  // A dependency may be indirect, or newer than the check. The rollback releases the lock.
  const isDropped = await tryStatements(tx, drop, dependentObjects);
  if (!isDropped) await tx.query('ROLLBACK TO before_lock');
  return isDropped;
};
