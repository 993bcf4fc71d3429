import type { Db } from '../../platform/postgres/pool.ts';
import { type Finding, fail, ok, warn } from './finding.ts';

const hasStoppedStreaming = async (db: Db): Promise<boolean> => {
  // Aurora replicates its storage, so its replicas have no WAL receiver.
  const aurora = await db.query(`SELECT WHERE to_regproc('aurora_version') IS NOT NULL`);
  if (aurora.rowCount === 1) return false;

  // Every role sees the row of a connected receiver, but only privileged roles see its status.
  return (await db.query('SELECT FROM pg_stat_wal_receiver')).rowCount === 0;
};

/** Checks that a replica belongs to a standby region and follows its primary. `server` describes it in the finding. */
export const checkReplica = async (db: Db, region: string, server: string): Promise<Finding> => {
  const active = await db.query('SELECT FROM active_region WHERE region = $1', [region]);
  if (active.rowCount !== 0) {
    return fail(
      `${server} is a replica, but ${region} is the active region`,
      'Check DATABASE_URL and AWS_REGION; see docs/operations/regions.md.',
    );
  }

  const found = `${server}, the replica of a standby region`;
  if (!(await hasStoppedStreaming(db))) return ok(found);

  return warn(
    `${found}, is not streaming from its primary`,
    "Check the primary, and the replica's primary_conninfo and log; see docs/operations/regions.md.",
  );
};
