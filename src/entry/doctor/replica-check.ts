import type { Db } from '../../platform/postgres/pool.ts';
import { type Finding, fail, ok, warn } from './finding.ts';

/** A running Lastro commits several times a minute, even without orders. */
const usualCommitAgeSeconds = 60;

type Replication = { readonly isStreaming: boolean; readonly commitAgeSeconds: number | null };

/** Returns undefined on Aurora, which replicates its storage, so its replicas neither receive nor replay WAL. */
const readReplication = async (db: Db): Promise<Replication | undefined> => {
  const aurora = await db.query(`SELECT WHERE to_regproc('aurora_version') IS NOT NULL`);
  if (aurora.rowCount === 1) return undefined;

  // Every role sees the row of a connected receiver, but only privileged roles see its status.
  const { rows } = await db.query<Replication>(
    `SELECT EXISTS (SELECT FROM pg_stat_wal_receiver) AS "isStreaming",
       extract(epoch FROM now() - pg_last_xact_replay_timestamp())::int AS "commitAgeSeconds"`,
  );
  return rows[0];
};

/** A replica cannot tell an idle primary from a stalled sender, so it knows only an upper bound of its lag. */
const lagText = (commitAgeSeconds: number | null): string =>
  commitAgeSeconds === null
    ? 'lag unknown: it has replayed no commit since it started'
    : `up to ${Math.max(0, commitAgeSeconds)} s behind (the age of its last replayed commit)`;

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
  const replication = await readReplication(db);
  if (!replication) return ok(`${found}; lag not checked on Aurora`);

  const lag = lagText(replication.commitAgeSeconds);
  if (!replication.isStreaming) {
    return warn(
      `${found}, is not streaming from its primary; ${lag}`,
      "Check the primary, and the replica's primary_conninfo and log; see docs/operations/regions.md.",
    );
  }

  if ((replication.commitAgeSeconds ?? 0) <= usualCommitAgeSeconds) return ok(`${found}; ${lag}`);

  return warn(
    `${found}; ${lag}`,
    'Unless the active region is stopped, replication is slow or stalled: check pg_stat_replication on the primary.',
  );
};
