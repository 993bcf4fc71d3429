import type { Pool } from 'pg';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { parseLsn } from '../../platform/postgres/lsn.ts';
import type { Store } from '../../platform/store/store.ts';
import { openBackupStore } from '../backup-store.ts';
import { findChain, findLastCommit, planRestore } from '../restore-plan.ts';
import { identifyServer } from '../server.ts';
import { listWal, readSegment } from '../wal/archive.ts';
import { segmentSizeOf } from '../wal/segments.ts';

type Replayed = { readonly lsn: string | null; readonly at: Date | null };

/**
 * A promoted server forgets how far it replayed when it restarts. It then still has the former region's claim, which that
 * region renewed several times in each lease.
 */
const replayedSql = `
  SELECT pg_last_wal_replay_lsn()::text AS lsn,
    coalesce(pg_last_xact_replay_timestamp(), (SELECT renewed_at + make_interval(secs => $1) FROM active_region)) AS at`;

const findIn = async (store: Store, db: Pool, leaseSeconds: number): Promise<Date | undefined> => {
  const { system, timeline: own } = await identifyServer(db);
  const archive = { store, system, segmentBytes: await segmentSizeOf(db) };
  const { ends } = await listWal(archive);
  const timeline = Math.max(0, ...ends.keys());
  const end = ends.get(timeline);
  if (!end || timeline >= own) {
    return undefined;
  }

  const [replayed] = (await db.query<Replayed>(replayedSql, [leaseSeconds])).rows;
  if (!replayed?.at || (replayed.lsn !== null && parseLsn(replayed.lsn) >= end.lsn)) {
    return undefined;
  }

  const chain = await findChain({ store, system, timeline });
  const { backup, ...replay } = planRestore(chain, undefined);
  const lastCommit = await findLastCommit(chain, replay, (segment) => readSegment(archive, segment));
  const stored = lastCommit ?? new Date(backup.startedAt);
  // The two times are rounded to milliseconds differently.
  return +stored > +replayed.at + 1 ? stored : undefined;
};

/** Returns the time of the last commit in the backups, if a promoted replica lacks that commit. */
export const findUnreplayedCommit = (config: Config, db: Pool): Promise<Date | undefined> =>
  withOpened(openBackupStore(config), ({ store }) => findIn(store, db, config.REGION_LEASE_SECONDS));
