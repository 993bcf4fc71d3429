import type { Db, Tx } from '../pool.ts';

/**
 * The migration that blocks a downgrade: while it is marked incompatible in the database, release 0.3.0
 * refuses to start.
 */
const guard = { number: 55, name: '0055_rollback_guard.sql' };

/**
 * Makes releases up to 0.3.0 refuse to start on this database. Call it before storing a restriction that
 * those releases would not enforce, such as the rejection of a signature, or in the same transaction.
 * Database triggers do the same for restrictions on signing mandates, for orders put on hold, and for records
 * of what a database restore lost.
 */
export const forbidRollback = async (db: Db): Promise<void> => {
  await db.query('SELECT forbid_rollback()');
};

/**
 * Lets releases up to 0.3.0 start on this database again. They ignore newer restrictions, such as a hold on
 * an order. No such restriction can be committed until this transaction ends: look for stored ones after this
 * call, and abort the transaction if there are any. Needs the role that owns the tables.
 */
export const allowRollback = async (tx: Tx): Promise<void> => {
  await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('rollback guard', 0))");
  await tx.query('UPDATE lastro_migrations SET compatible = true, name = $2 WHERE number = $1', [
    guard.number,
    guard.name,
  ]);
};
