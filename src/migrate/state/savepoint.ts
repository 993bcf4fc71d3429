import pg from 'pg';
import type { Tx } from '../../platform/postgres/pool.ts';

/**
 * Runs a statement that may fail with one of these SQLSTATEs, in which case the transaction goes on without it. Returns
 * whether it succeeded.
 */
export const runUnless = async (tx: Tx, sql: string, codes: readonly string[]): Promise<boolean> => {
  await tx.query('SAVEPOINT optional');
  const hasRun = await tx.query(sql).then(
    () => true,
    (error: unknown) => {
      if (error instanceof pg.DatabaseError && codes.includes(error.code ?? '')) {
        return false;
      }
      throw error;
    },
  );

  await tx.query(hasRun ? 'RELEASE optional' : 'ROLLBACK TO optional; RELEASE optional');
  return hasRun;
};

/** The SQLSTATEs of a missing schema, table, column, routine or other object. */
export const missingObject = ['3F000', '42P01', '42703', '42883', '42704'];
