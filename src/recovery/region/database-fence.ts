import type { Pool } from 'pg';
import { ensureEpoch } from '../../platform/journal/epochs.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { codeOf } from '../../shared/errors.ts';
import { skipRepeatedLines } from '../../shared/repeated-lines.ts';
import { liftInheritedWait } from '../wal/inherited-wait.ts';

/** The region that last used a database, and the age of its claim by that database's clock. */
export type DatabaseClaim = { readonly region: string; readonly ageMs: number };

/**
 * Fencing through an external database that fails over by itself (`DATABASE_URL`). Only the writer instance
 * can accept orders, so it keeps a second region out even when the lease store is unreachable. Every function
 * rejects if the database is unreachable or read-only.
 */
export type DatabaseFence = {
  /** Returns the current claim, or undefined if no region has claimed this database yet. */
  readonly read: () => Promise<DatabaseClaim | undefined>;
  /**
   * Claims the database for this region.
   * @param previous the region whose database had all orders until now
   * @param isTakeover this process has just taken the lease from another region
   */
  readonly claim: (previous: string, isTakeover: boolean) => Promise<void>;
  /** Renews this region's claim, unless another region has replaced it. */
  readonly renew: () => Promise<void>;
};

const takeoverLock = 5_278_000_012;

/** A region takes the lease before it migrates, so the tables may not exist yet. */
const ignoreMissingTable = (error: unknown): undefined => {
  if (codeOf(error) !== '42P01') throw error;
  return undefined;
};

export const readClaim = async (db: Db): Promise<DatabaseClaim | undefined> => {
  const found = await db
    .query<DatabaseClaim>(
      `SELECT region, extract(epoch FROM now() - renewed_at)::float8 * 1000 AS "ageMs" FROM active_region`,
    )
    .catch(ignoreMissingTable);
  return found?.rows[0];
};

/** Opens the database fence for region `name`. `pool` must allow at least two connections. */
export const openDatabaseFence = (
  pool: Pool,
  name: string,
  notice: (line: string) => void = () => {},
): DatabaseFence => {
  const noticeOnce = skipRepeatedLines(notice);
  const write = async (replace: boolean): Promise<void> => {
    await pool
      .query(
        `INSERT INTO active_region (region) VALUES ($1)
         ON CONFLICT (only_row) DO UPDATE SET region = $1, renewed_at = now() WHERE $2 OR active_region.region = $1`,
        [name, replace],
      )
      .catch(ignoreMissingTable);
  };
  return {
    read: async () => {
      // The pool refuses new read-only connections, but a database can also turn read-only under an open one. An error
      // makes the pool discard that connection, and the next one may reach the new writer.
      await pool.query('DELETE FROM active_region WHERE false').catch(ignoreMissingTable);
      return readClaim(pool);
    },
    renew: () => write(false),
    claim: async (previous, isTakeover) => {
      await liftInheritedWait(pool, noticeOnce);

      await transaction(pool, async (tx) => {
        // All processes of the region get here at once. The lock ensures that only one of them starts a new
        // transaction-id epoch.
        await tx.query('SELECT pg_advisory_xact_lock($1)', [takeoverLock]);
        const claimed = (await readClaim(pool))?.region ?? previous;
        const from = claimed === name && isTakeover ? previous : claimed;
        // A promoted replica may lack the last commits and reuse their transaction ids. Jobs that read tables
        // incrementally keep their position as an epoch number and a transaction id, so starting a new epoch
        // keeps those positions valid.
        if (from !== name)
          await ensureEpoch(pool, { by: 'lastro', reason: `failover from ${from}` }).catch(
            ignoreMissingTable,
          );
        await write(true);
      });
    },
  };
};
