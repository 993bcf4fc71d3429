import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { formatTableName } from '../../src/lake/iceberg/catalog.ts';
import type { Lake } from '../../src/lake/iceberg/table.ts';
import { listTables } from '../../src/lake/iceberg/tables.ts';
import { removeOrphans } from '../../src/lake/maintenance/expire.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';

// Helpers for crash tests: simulated crashes at failpoints, self-killing processes, and checks for leftovers.

export type Random = () => number;

/** Returns a seeded generator (xorshift) of numbers in [0, 1). */
export const random = (seed: number): Random => {
  let state = (seed * 2654435761 + 1) >>> 0;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    state >>>= 0;
    return state / 2 ** 32;
  };
};

/** Expires all leases now, so that tests need not wait for those of killed runs. */
export const expireLeases = async (admin: Pool): Promise<void> => {
  await admin.query('UPDATE leases SET expires_at = clock_timestamp()');
};

export type Doomed = {
  readonly pool: Pool;
  /** The failpoint callback to pass to the code under test; it triggers the simulated kill. */
  readonly failpoint: () => Promise<void>;
  readonly hasDied: () => boolean;
  readonly close: () => Promise<void>;
};

/**
 * Simulates a kill at the `dieAt`-th failpoint. The run's connections are terminated first, so that, like a
 * killed process, it can neither report a failure nor release its lease. `admin` is a separate pool that
 * survives.
 */
export const doomedAt = (dieAt: number, { url, admin }: { url: string; admin: Pool }): Doomed => {
  const name = `doomed-${Math.random().toString(36).slice(2)}`;
  const pool = openPool({ url, max: 4, name });
  let met = 0;
  let dead = false;
  return {
    pool,
    failpoint: async () => {
      if (dead || ++met !== dieAt) return;
      dead = true;
      await admin.query(
        'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = $1',
        [name],
      );
      // Closing the pool is not awaited, because the open transaction releases its connection only after this
      // function throws.
      void pool.end();
      throw new Error('killed');
    },
    hasDied: () => dead,
    close: async () => {
      if (!pool.ending) await pool.end();
    },
  };
};

/** Runs a script from this folder and returns whether it ended with SIGKILL. */
export const killsItself = async (script: string, args: readonly string[]): Promise<boolean> => {
  const child = spawn(process.execPath, [join(import.meta.dirname, script), ...args], { stdio: 'inherit' });
  const [, signal] = (await once(child, 'exit')) as [number | null, string | null];
  return signal === 'SIGKILL';
};

/** Runs orphan removal, then returns the tables that still have orphan files, with their counts. */
export const orphansAfterCleaning = async (lake: Lake): Promise<string[]> => {
  const later = { ...lake, clock: () => new Date(Date.now() + 86_400_000) };
  const left: string[] = [];
  for (const name of await listTables(lake)) {
    const table = formatTableName(name);
    await removeOrphans(later, table, { guardMs: 3_600_000 });
    const { files } = await removeOrphans(later, table, { guardMs: 3_600_000, dryRun: true });
    if (files > 0) left.push(`${table}: ${files}`);
  }
  return left;
};
