import { isProcessRunning } from '../../platform/cli/temp-dir.ts';
import type { Config } from '../../platform/config.ts';
import { findEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { receiverName } from '../../platform/postgres/wal-copy.ts';
import { openInspectionPool } from '../../recovery/recovery.ts';
import { readUpRecord, type UpRecord } from '../home-lock.ts';

/**
 * Returns the `lastro up` process that is running for a LASTRO_HOME. A stale `up.json` from a killed process
 * is ignored, even if its PID has been reused.
 */
export const findUp = async (home: string): Promise<UpRecord | undefined> => {
  const record = await readUpRecord(home);
  return record?.process && isProcessRunning(record.process) ? record : undefined;
};

/**
 * Runs `work` on the installation's database without starting or upgrading it. Returns undefined if the
 * embedded database is stopped.
 */
export const withRunningDatabase = async <Result>(
  config: Config,
  work: (db: Db) => Promise<Result>,
): Promise<Result | undefined> => {
  const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(config.LASTRO_HOME));
  if (url === undefined) return undefined;
  const pool = openInspectionPool(config, { url, max: 1, name: 'lastro status' });
  return work(pool).finally(() => pool.end());
};

/** The number of long-running processes of each kind that are connected to the database, on any machine. */
export type Connected = {
  readonly api: number;
  readonly worker: number;
  readonly backup: number;
  /** Permanent data workers, if there are any. `worker` counts only those that take orders. */
  readonly dataWorker?: number;
};

/**
 * Counts the connected processes. Each API and worker keeps one probe connection, and `lastro backup` keeps
 * one replication connection.
 */
export const connectedProcesses = async (db: Db): Promise<Connected> => {
  const { rows } = await db.query<Connected>(
    `SELECT count(*) FILTER (WHERE application_name IN ('lastro-probe api', 'lastro-probe lastro'))::int AS api,
       count(*) FILTER (WHERE application_name IN ('lastro-probe worker', 'lastro-probe lastro'))::int AS worker,
       count(*) FILTER (WHERE application_name = 'lastro-probe data-worker')::int AS "dataWorker",
       (SELECT count(*)::int FROM pg_replication_slots WHERE slot_name = $1 AND active) AS backup
     FROM pg_stat_activity WHERE datname = current_database()`,
    [receiverName],
  );
  const { dataWorker, ...others }: Connected = rows[0] ?? { api: 0, worker: 0, backup: 0 };
  return dataWorker ? { ...others, dataWorker } : others;
};
