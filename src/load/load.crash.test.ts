import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Loading, startLoading } from '../../test/files/loading.ts';

const program = fileURLToPath(new URL('../entry/lastro.ts', import.meta.url));

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

// Each lock stops the load at another point: before the table exists, and inside the commit with the rows written.
it.each(['iceberg_tables', 'loaded_files', 'intervals'])(
  'a load that is killed while it waits for a lock on the PostgreSQL table %s loads its rows exactly once when run again',
  async (locked) => {
    const { pool, url } = t.database;
    const table = `crash.${locked}`;
    const file = await t.file('rows.csv', 'id,n\n1,2\n2,3\n3,4,5\n');
    const holder = await pool.connect();
    await holder.query(`BEGIN; LOCK ${locked} IN SHARE MODE`);
    const env = { ...process.env, DATABASE_URL: url, LASTRO_HOME: t.home };
    const child = spawn(process.execPath, [program, 'load', file, '--table', table], {
      env,
      stdio: 'ignore',
    });
    await vi.waitUntil(
      async () =>
        (await pool.query('SELECT FROM pg_locks WHERE NOT granted AND relation = $1::regclass', [locked]))
          .rowCount,
      { timeout: 120_000, interval: 100 },
    );
    child.kill('SIGKILL');
    await once(child, 'exit');
    await holder.query('ROLLBACK');
    holder.release();
    await pool.query(`UPDATE leases SET expires_at = now() WHERE name = $1`, [`load/${table}`]);

    expect(await t.load(file, table)).toMatchObject({ rows: 2, quarantined: 1 });
    expect((await t.load(file, table)).rows).toBe(0);
    expect(await t.rows(`SELECT count(*), (SELECT count(*) FROM ${table}_quarantine) FROM ${table}`)).toEqual(
      [[2, 1]],
    );
  },
);
