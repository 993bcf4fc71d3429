import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import { type ConnectionBudget, connectionBudget } from '../platform/connection-budget.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { openJobs } from '../platform/jobs/open-jobs.ts';
import { type WorkerRole, watchRoles } from '../platform/jobs/roles.ts';
import { type Log, openLog } from '../platform/log.ts';
import { watchDisk } from '../platform/machine-metrics.ts';
import { type Metrics, openMetrics } from '../platform/metrics.ts';
import { openDatabaseClock } from '../platform/postgres/clock.ts';
import { openProbe, watchDatabase } from '../platform/postgres/database-metrics.ts';
import { openPool } from '../platform/postgres/pool.ts';
import { startTelemetry } from '../platform/telemetry.ts';
import { refuseRestoredCopy } from '../recovery/recovery.ts';
import { showLoadedFiles } from './installation/loaded-files.ts';
import { watchSizes } from './installation/sizes.ts';
import { allQueues } from './queues.ts';

/** The inputs of a process: its settings and the URL of the configured or embedded database. */
export type ProcessDeps = { config: Config; databaseUrl: string };

/** The services of every API and worker, whatever its role. */
export type BaseParts = {
  config: Config;
  role?: WorkerRole | undefined;
  log: Log;
  metrics: Metrics;
  db: Pool;
  budget: ConnectionBudget;
  jobs: Jobs;
  /** The database's time, which all processes share. */
  clock: () => Date;
  close: () => Promise<void>;
};

/** `works` is true if the process polls for jobs, and so also supervises the job queue. */
export type ProcessKind = { service: string; works: boolean; role?: WorkerRole | undefined };

export const openBaseParts = async (
  { config, databaseUrl }: ProcessDeps,
  { service, works, role }: ProcessKind,
): Promise<BaseParts> => {
  await using opening = new AsyncDisposableStack();
  const log = openLog({ level: config.LASTRO_LOG_LEVEL, service });
  const metrics = openMetrics(service);
  if (config.OTEL_EXPORTER_OTLP_ENDPOINT) {
    const telemetry = await startTelemetry({
      endpoint: config.OTEL_EXPORTER_OTLP_ENDPOINT,
      service: `lastro-${service}`,
    });
    opening.defer(telemetry.close);
  }

  const budget = connectionBudget(config, { api: service !== 'worker' && !role, worker: works });
  if (service !== 'lastro' && budget.total > config.DATABASE_POOL)
    log.warn(`DATABASE_POOL is too small for this process, which uses up to ${budget.total} connections`);
  const db = openPool({
    url: databaseUrl,
    max: budget.main,
    // A new connection plans each prepared statement five times, which would slow every burst after a short pause.
    idleSeconds: 60,
    name: `lastro-${service}`,
    // Requests must not wait long for a locked row. Workers get more time, because their statements do more
    // work.
    statementSeconds: works ? 600 : 60,
  });
  opening.defer(() => db.end());
  await refuseRestoredCopy(db);

  const { now: clock, close: closeClock } = await openDatabaseClock(db);
  opening.defer(closeClock);
  const jobs = await openJobs({
    url: databaseUrl,
    queues: allQueues,
    works,
    role,
    connections: budget.jobs,
    log,
    metrics,
  });
  opening.defer(() => jobs.close());

  const opened = opening.move();
  return { config, role, log, metrics, db, budget, jobs, clock, close: () => opened.disposeAsync() };
};

/** Registers a permanent process's gauges. Its `probe` connection is also what makes it count as running. */
export const watchProcess = (
  { config, db, metrics, log }: BaseParts,
  databaseUrl: string,
  service: string,
): { probe: Pool; close: () => Promise<void> } => {
  const opened = new AsyncDisposableStack();
  const probe = openProbe(databaseUrl, service, showLoadedFiles(config));
  opened.defer(() => probe.end());
  opened.defer(watchDatabase({ db, probe, metrics, log }));
  watchDisk(metrics, config.LASTRO_HOME);
  opened.defer(watchSizes({ config, db, metrics }));
  watchRoles({ db, metrics, log });

  return { probe, close: () => opened.disposeAsync() };
};
