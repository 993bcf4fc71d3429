import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { Gauge } from 'prom-client';
import { addressOf, openPool } from './pool.ts';
import { type GaugeDeps, queriedGauge } from './queried-gauge.ts';

/** Timeout of the database liveness probe. */
const probeTimeoutMs = 3_000;

/**
 * How the length of the pool's wait queue is sampled. The minimum of the recent samples is reported, since a
 * metrics scrape itself causes a brief burst of queries.
 */
const waits = { everyMs: 1_000, samples: 5 };

const isReachable = (pool: pg.Pool): Promise<boolean> => {
  const late = sleep(probeTimeoutMs, false, { ref: false });
  return Promise.race([pool.query('SELECT 1').then(() => true), late]).catch(() => false);
};

/**
 * Registers gauges for database reachability and the process's connections. Returns a function that stops the
 * sampling.
 */
export const watchDatabase = (
  deps: GaugeDeps & { readonly db: pg.Pool; readonly service?: string },
): (() => Promise<void>) => {
  const { db: pool, metrics } = deps;
  const registers = [metrics];
  // The liveness probe has its own connection, because those of the main pool may all be busy. `lastro
  // status` counts processes by this connection's name.
  const name = `lastro-probe ${deps.service ?? ''}`.trim();
  const probe = openPool({ url: addressOf(pool), max: 1, min: 1, name });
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
  new Gauge({
    name: 'lastro_database_connections_limit',
    help: 'Max database connections for the requests and jobs of this process: their share of DATABASE_POOL.',
    registers,
  }).set(pool.options.max ?? 10);
  return async () => {
    clearInterval(timer);
    await probe.end();
  };
};
