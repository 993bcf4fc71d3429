import type { Db, Tx } from '../pool.ts';

/** The migration that is marked incompatible while release 0.3.0 must not start. */
const guard = { number: 55, name: '0055_rollback_guard.sql' };

/**
 * Makes releases up to 0.3.0 refuse to start. Call it before, or in the transaction of, storing a restriction that
 * they would ignore. The guard's triggers call it for mandates, holds and what a restore lost.
 */
export const forbidRollback = async (db: Db): Promise<void> => {
  await db.query('SELECT forbid_rollback()');
};

/**
 * Lets those releases start again. Until the transaction ends, no new restriction can be committed: look for stored
 * ones after this call, and roll back if there are any. Needs the role that owns the tables.
 */
export const allowRollback = async (tx: Tx): Promise<void> => {
  await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('rollback guard', 0))");
  await tx.query('UPDATE lastro_migrations SET compatible = true, name = $2 WHERE number = $1', [
    guard.number,
    guard.name,
  ]);
};
