import { hash } from 'node:crypto';
import { callbackify } from 'node:util';
import type pg from 'pg';
import manifest from 'pg-boss/package.json' with { type: 'json' };
import { commandJobConnections } from '../connection-budget.ts';
import type { Log } from '../log.ts';
import type { Metrics } from '../metrics.ts';
import { connectionOptions } from '../postgres/connection.ts';
import { type Db, openPool, type PreparedStatement, prepared, type Tx } from '../postgres/pool.ts';
import { withChosenTls } from '../postgres/tls-client.ts';
import { allowRetry, type Execution, workOn, workOnce } from './job-execution.ts';
import type { Jobs, Queue } from './jobs.ts';
import { deadLetterOf, declareQueues } from './queue.ts';
import { releaseOverdue, startMaintenance, tidyDead } from './queue-maintenance.ts';
import { deadJobs, jobDuration, queueOverview, repeatableJobs, watchDepth } from './queue-status.ts';
import type { WorkerRole } from './roles.ts';

/**
 * Turns pg-boss's SQL into prepared statements named by their hash. The statements are few and long, and each
 * is then planned only once per connection.
 */
const openStatements = (): ((text: string, values: unknown[]) => PreparedStatement) => {
  const known = new Map<string, ReturnType<typeof prepared>>();
  return (text, values) => {
    let statement = known.get(text);
    if (!statement) {
      statement = prepared(`jobs.${hash('sha256', text).slice(0, 32)}`, text);
      known.set(text, statement);
    }
    return statement(values);
  };
};

/**
 * Whether pg-boss's tables exist at the schema version that this release needs, or at a later one, which also
 * works.
 */
export const hasJobTables = async (db: Db): Promise<boolean> => {
  const { rows: tables } = await db.query("SELECT to_regclass('pgboss.version') IS NOT NULL AS there");
  if (tables[0]?.there !== true) return false;
  const { rows } = await db.query<{ version: number }>('SELECT version FROM pgboss.version');
  return Number(rows[0]?.version) >= manifest.pgboss.schema;
};

/**
 * Whether the `pgboss` schema exists. It is checked first, because `CREATE SCHEMA IF NOT EXISTS` needs the
 * right to create schemas even if the schema exists.
 */
const hasJobSchema = async (url: string): Promise<boolean> => {
  const pool = openPool({ url, max: 1, name: 'lastro-jobs' });
  try {
    return (await pool.query("SELECT FROM pg_namespace WHERE nspname = 'pgboss'")).rowCount === 1;
  } finally {
    await pool.end();
  }
};

/**
 * The options of pg-boss's connections. pg-boss replaces the pool's `onConnect` hook with its own, so the hook
 * `verify` prepares each new connection instead.
 */
const bossConnection = async (url: string, acceptsReadOnly: boolean): Promise<pg.PoolConfig> => {
  const { onConnect, ...options } = connectionOptions(url, { acceptsReadOnly });
  return withChosenTls({ ...options, verify: callbackify(onConnect) });
};

/**
 * Opens the job system on PostgreSQL (pg-boss) and declares the queues.
 * `works: false` is for processes that only add jobs (the API): no maintenance, no polling, no schedules.
 */
export const openJobs = async ({
  url,
  queues,
  works,
  isReadOnly = false,
  upgrades = false,
  role,
  connections = works ? 6 : commandJobConnections,
  log,
  metrics,
}: {
  url: string;
  queues: readonly Queue<object>[];
  works: boolean;
  /** Leaves the stored queues as they are, for a role that can only read. */
  isReadOnly?: boolean;
  /** Looks for unfinished index builds more often than other processes do; see `upgradeJobTables`. */
  upgrades?: boolean;
  role?: WorkerRole | undefined;
  /** Size of pg-boss's connection pool. A worker opens one more connection for LISTEN. */
  connections?: number;
  log: Log;
  metrics?: Metrics;
}): Promise<Jobs> => {
  // Imported here, because most commands that import this module add no job.
  const { PgBoss } = await import('pg-boss');
  const boss = new PgBoss({
    ...(await bossConnection(url, isReadOnly)),
    application_name: 'lastro-jobs',
    createSchema: !isReadOnly && !(await hasJobSchema(url)),
    migrate: !isReadOnly,
    max: connections,
    supervise: works,
    schedule: works,
    // A full pass rewrites the row of every queue. `releaseOverdue` covers the time between passes.
    superviseIntervalSeconds: 180,
    monitorIntervalSeconds: 5,
    maintenanceIntervalSeconds: 300,
    useListenNotify: works,
    reindex: works,
    ...(upgrades && { bamIntervalSeconds: 10 }),
    // Lastro has its own list of processes, and its own spans.
    registerInstance: false,
    openTelemetry: { enabled: false },
  });
  boss.on('error', (error) => log.error({ err: error }, 'job system'));
  boss.on('warning', (warning) => log.warn({ warning: warning.message }, 'job system'));
  try {
    await boss.start();
    if (!isReadOnly) await declareQueues(boss, queues);
  } catch (error) {
    // Stop pg-boss, since its timers and connections would keep the failed process alive.
    await boss.stop({ graceful: false });
    throw error;
  }

  let closed: Promise<void> | undefined;
  const statementOf = openStatements();
  const within = (tx: Tx) => ({
    executeSql: (text: string, values?: unknown[]) => tx.query(statementOf(text, values ?? [])),
  });
  const duration = metrics && jobDuration(metrics);
  const shutdown = new AbortController();
  const execution: Execution = { boss, log, duration, shutdown: shutdown.signal, running: new Map() };
  if (metrics && works) watchDepth(boss, queues, metrics, log);
  const stopMaintenance = works ? startMaintenance(boss, log) : undefined;

  return {
    enqueue: async (tx, queue, data, options = {}) => {
      await boss.send(queue.name, data, {
        db: within(tx),
        startAfter: options.afterSeconds,
        singletonKey: options.key,
        ...(options.group ? { group: { id: options.group } } : {}),
      });
    },
    enqueueAll: async (tx, queue, data, priorities = []) => {
      if (data.length === 0) return;
      const jobs = data.map((item, index) => ({ data: item, priority: priorities[index] ?? 0 }));
      await boss.insert(queue.name, jobs, { db: within(tx) });
    },
    work: (queue, concurrency, handler) => {
      const isOwn = role === undefined || queue.role === role || queue.role === 'any';
      if (!isOwn) throw new Error(`a ${role} worker must not take the jobs of ${queue.name}`);
      return workOn(execution, queue, concurrency, handler);
    },
    workOnce: (queue, handler) => workOnce(boss, queue, handler),
    tidy: async () => {
      await releaseOverdue(boss);
      await tidyDead(boss);
    },
    nextTime: (cron, from) => boss.previewSchedule(cron, { from, count: 1 })[0],
    schedule: async ({ queue, cron, key, data = {} }) => {
      const options = { tz: 'UTC', missed: 'once', key } as const;
      await boss.schedule(queue.name, cron, data, options);
    },
    schedules: async (queueName) =>
      (await boss.getSchedules(queueName))
        .filter(({ key }) => key !== '')
        .map(({ key, cron, data }) => ({ key, cron, data })),
    unschedule: (queueName, key) => boss.unschedule(queueName, key),
    ping: async () => {
      await boss.getDb().executeSql('SELECT 1');
    },
    overview: () => queueOverview(boss, queues),
    dead: (limit, queueName) =>
      deadJobs(
        boss,
        queues.filter(({ name }) => name === (queueName ?? name)),
        limit,
      ),
    redrive: async (queueName, selection) => {
      const ids = selection === 'repeatable' ? await repeatableJobs(boss, queueName) : selection;
      return ids?.length === 0 ? 0 : boss.redrive(deadLetterOf(queueName), ids ? { ids } : {});
    },
    beginShutdown: () => shutdown.abort(),
    close: (graceMs = 20_000) => {
      shutdown.abort();
      stopMaintenance?.();
      // pg-boss itself fails the jobs that outlast the grace period. It must stop fetching at once, even if the
      // database is slow to answer.
      closed ??= Promise.all([
        allowRetry(execution, [...execution.running]),
        boss.stop({ graceful: true, timeout: graceMs, close: true }),
      ]).then(() => {});
      return closed;
    },
  };
};
