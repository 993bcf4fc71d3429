/**
 * Measures the WAL that an idle installation writes, and names the tables that change most. Run it beside
 * `lastro up`, once the first pipelines have finished: `LASTRO_HOME=… node bench/idle.ts [MINUTES]`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { withRunningDatabase } from '../src/entry/installation/running.ts';
import { parseConfig } from '../src/platform/config.ts';
import type { Db } from '../src/platform/postgres/pool.ts';

type Counters = { bytes: number; writes: Record<string, number> };

const readCounters = async (db: Db): Promise<Counters | undefined> => {
  const { rows } = await db.query<Counters>(
    `SELECT (pg_current_wal_insert_lsn() - '0/0')::float8 AS bytes,
       json_object_agg(relid::regclass::text, n_tup_ins + n_tup_upd + n_tup_del) AS writes FROM pg_stat_user_tables`,
  );
  return rows[0];
};

const measure = async (): Promise<Counters> => {
  const counters = await withRunningDatabase(parseConfig(process.env), readCounters);
  if (!counters) throw new Error('start lastro up first');
  return counters;
};

const minutes = Number(process.argv[2] ?? 30);
const before = await measure();
await sleep(minutes * 60_000);
const after = await measure();

console.log(`${(((after.bytes - before.bytes) / 1e6 / minutes) * 60).toFixed(1)} MB of WAL an hour`);
const changed = Object.entries(after.writes).map(([table, n]) => ({
  table,
  rows: n - (before.writes[table] ?? 0),
}));
for (const { table, rows } of changed.sort((a, b) => b.rows - a.rows).slice(0, 8))
  console.log(`${table}: ${Math.round(rows / minutes)} rows a minute`);
