import type { Db, Tx } from '../pool.ts';

/** The migration that is marked incompatible while release 0.3.0 must not start. */
const guard = { number: 55, name: '0055_rollback_guard.sql' };

/**
 * Makes releases up to 0.3.0 refuse to start. Call it before storing a restriction that those releases would
 * ignore, or in the same transaction. Database triggers do the same for restrictions on signing mandates, for
 * orders put on hold, and for records of what a database restore lost.
 */
export const forbidRollback = async (db: Db): Promise<void> => {
  await db.query('SELECT forbid_rollback()');
};

/**
 * Lets releases up to 0.3.0 start again. Until the transaction ends, no new restriction that they would
 * ignore can be committed: look for stored restrictions after this call, and roll back if there are any.
 * Needs the role that owns the tables.
 */
export const allowRollback = async (tx: Tx): Promise<void> => {
  await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('rollback guard', 0))");
  await tx.query('UPDATE lastro_migrations SET compatible = true, name = $2 WHERE number = $1', [
    guard.number,
    guard.name,
  ]);
};
