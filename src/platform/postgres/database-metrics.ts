import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { Gauge } from 'prom-client';
import { openPool } from './pool.ts';
import { type GaugeDeps, queriedGauge } from './queried-gauge.ts';

/** Timeout of the database liveness probe. */
const probeTimeoutMs = 3_000;

/**
 * How the length of the pool's wait queue is sampled. The minimum of the recent samples is reported, since a
 * metrics scrape itself causes a brief burst of queries.
 */
const waits = { everyMs: 1_000, samples: 5 };

/** Whether the database answers within the probe's timeout. */
export const isReachable = (pool: pg.Pool): Promise<boolean> => {
  const late = sleep(probeTimeoutMs, false, { ref: false });
  return Promise.race([pool.query('SELECT 1').then(() => true), late]).catch(() => false);
};

/**
 * Opens the connection of the liveness probe and the alerts. It works while the main pool is busy, and while other
 * commits are blocked on a replica. `lastro status` counts processes by its name.
 */
export const openProbe = (url: string, service = '', setUp?: string): pg.Pool =>
  openPool({
    url,
    max: 1,
    min: 1,
    name: `lastro-probe ${service}`.trim(),
    statementSeconds: 60,
    commitsLocally: true,
    setUp,
  });

/**
 * Registers gauges for database reachability and the process's connections. Returns a function that stops the
 * sampling.
 */
export const watchDatabase = (
  deps: GaugeDeps & { readonly db: pg.Pool; readonly probe: pg.Pool },
): (() => void) => {
  const { db: pool, probe, metrics } = deps;
  const registers = [metrics];
  const waiting = new Array<number>(waits.samples).fill(0);
  const timer = setInterval(() => {
    waiting.push(pool.waitingCount);
    waiting.shift();
  }, waits.everyMs).unref();
  new Gauge({
    name: 'lastro_database_up',
    help: '1 if this process can reach the database, otherwise 0.',
    registers,
    async collect() {
      this.set(Number(await isReachable(probe)));
    },
  });
  new Gauge({
    name: 'lastro_database_connections',
    help: 'Database connections of this process that are in use or idle, and requests or jobs that have waited seconds for one.',
    labelNames: ['state'] as const,
    registers,
    collect() {
      this.set({ state: 'used' }, pool.totalCount - pool.idleCount);
      this.set({ state: 'idle' }, pool.idleCount);
      this.set({ state: 'waiting' }, Math.min(...waiting));
    },
  });
  queriedGauge(
    deps,
    {
      name: 'lastro_database_oldest_transaction_seconds',
      help: 'Age of the oldest open write transaction. Later messages and audit seals are delayed until it ends.',
    },
    // Transactions of other roles are visible only with `pg_monitor`.
    `SELECT coalesce(max(extract(epoch FROM now() - xact_start)), 0)::float AS value
     FROM pg_stat_activity WHERE backend_xid IS NOT NULL AND datname = current_database()`,
  );
  queriedGauge(
    { ...deps, db: probe },
    {
      name: 'lastro_database_commit_wait_seconds',
      help: 'Age of the oldest statement whose commit is waiting for `lastro backup` or a synchronous standby.',
    },
    `SELECT coalesce(max(extract(epoch FROM now() - query_start)), 0)::float AS value
     FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND datname = current_database()`,
  );
  new Gauge({
    name: 'lastro_database_connections_limit',
    help: 'Max database connections for the requests and jobs of this process: their share of DATABASE_POOL.',
    registers,
  }).set(pool.options.max ?? 10);
  return () => clearInterval(timer);
};
