/** A data worker may lack the desk's rules, routes and channels, so it must not take the desk's place in alerting. */
import { dataService, hasPart, type WorkerRole } from '../platform/jobs/roles.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Routes } from './routing/routes-file.ts';

/** Whether a data worker may evaluate and notify: if there is no desk, or it has routes and the whole desk is down. */
export const mayNotify = async (
  { db, routes }: { readonly db: Db; readonly routes: Routes },
  now: Date,
): Promise<boolean> => {
  if (!(await hasPart(db, 'desk'))) return true;
  if (routes.routes.length === 0) return false;

  const desk = await db.query(
    `SELECT FROM metric_readings WHERE read_at > $1::timestamptz - interval '45 seconds' AND service <> $2 LIMIT 1`,
    [now, dataService],
  );
  return desk.rowCount === 0;
};

/** Lets the alerts about a removed role's machines, such as a full disk, resolve although those never report again. */
export const forgetReporters = async (db: Db, role: WorkerRole): Promise<void> => {
  await db.query(
    `UPDATE alerts SET reporters = '{}' WHERE state = 'firing' AND type = 'infrastructure' AND reporters <@ $1`,
    [role === 'data' ? [dataService] : ['api', 'worker']],
  );
};
