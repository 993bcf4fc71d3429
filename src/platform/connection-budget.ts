import type { Config } from './config.ts';

/** How a process divides `DATABASE_POOL` among its pools. */
export type ConnectionBudget = {
  /** Connections for requests, jobs and commands. */
  readonly main: number;
  /** Connections for the job system, whose heartbeats must not wait for the main pool. */
  readonly jobs: number;
  /** Connections for the consórcio tables, which need different session settings. */
  readonly consorcio: number;
  /**
   * All connections, including those outside pools. It exceeds `DATABASE_POOL` only if that is below the
   * working minimum.
   */
  readonly total: number;
};

type Settings = Pick<Config, 'DATABASE_POOL' | 'CONSORCIO_URL' | 'REGION_LEASE'>;

const between = (least: number, most: number, value: number): number =>
  Math.min(most, Math.max(least, Math.floor(value)));

/** A CLI command only enqueues and lists jobs, so one connection is enough. */
export const commandJobConnections = 1;

/**
 * Divides a process's database connections among its pools. `lastro up` runs the API and a worker, and counts
 * as two processes.
 * @param parts whether the process runs the API and a worker; both are false for a CLI command
 */
export const connectionBudget = (
  { DATABASE_POOL, CONSORCIO_URL, REGION_LEASE }: Settings,
  { api = false, worker = false } = {},
): ConnectionBudget => {
  const limit = api && worker ? 2 * DATABASE_POOL : DATABASE_POOL;
  const isService = api || worker;
  // Connections outside the pools: the WAL supervisor, the probe (health and alerts), the listener for urgent jobs,
  // and the check of the region's lease.
  const single = 1 + Number(isService) + Number(worker) + (isService && REGION_LEASE ? 2 : 0);
  const jobs = worker ? between(2, 6, limit / 4) : api ? between(1, 2, limit / 8) : commandJobConnections;
  const consorcio = api && CONSORCIO_URL === undefined ? between(1, 4, limit / 10) : 0;
  const main = Math.max(2, limit - single - jobs - consorcio);
  return { main, jobs, consorcio, total: main + single + jobs + consorcio };
};
