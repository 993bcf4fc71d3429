import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { findForeignStore, isBehind, readHead } from '../../platform/journal/state.ts';
import { isReplica } from '../../platform/postgres/connection.ts';
import { startEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import type { Store } from '../../platform/store/store.ts';
import {
  findEarlierDatabase,
  findFormerPrimary,
  hasEmbeddedDatabase,
  hasTables,
  openInspectionPool,
} from '../../recovery/recovery.ts';
import { type Finding, uncheckedOnReplica } from '../doctor/finding.ts';

const behind: Finding = {
  status: 'fail',
  found: 'the database is older than the object store',
  advice: 'Run `lastro database restored`; see docs/runbooks/database-behind.md.',
};

/** Checks that the database is not lost, a former primary or older than the object store, and that no backups are lost. */
export const checkRecovery = async (config: Config): Promise<Finding> => {
  if (!config.DATABASE_URL && !hasEmbeddedDatabase(config.LASTRO_HOME)) return checkMissing(config);

  const former = await findFormerPrimary(config);
  if (former) return { status: 'fail', ...former };

  return withOpened(openConfiguredStore(config), async ({ store }) => {
    await using opened = new AsyncDisposableStack();
    const server = config.DATABASE_URL
      ? { url: config.DATABASE_URL, stop: async () => {} }
      : await startEmbeddedPostgres({ home: config.LASTRO_HOME });
    opened.defer(server.stop);
    const db = openInspectionPool(config, { url: server.url, max: 1, name: 'lastro doctor' });
    opened.defer(() => db.end());

    // Skip the check on a replica, which always lags slightly behind the object store.
    if (await isReplica(db)) return uncheckedOnReplica;
    return (await hasTables(db)) ? await checkState(db, store) : await checkMissing(config);
  });
};

const checkMissing = async (config: Config): Promise<Finding> => {
  const proof = await findEarlierDatabase(config);
  if (proof === undefined) return { status: 'ok', found: 'a new installation' };
  const advice = 'Run `lastro restore`; see docs/runbooks/database-lost.md.';
  return { status: 'fail', found: `there is no database, but ${proof}`, advice };
};

const checkState = async (db: Db, store: Store): Promise<Finding> => {
  const { rows } = await db.query<{ found: boolean }>(
    `SELECT to_regclass('recovery_state') IS NOT NULL AS found`,
  );
  if (!rows[0]?.found)
    return (await readHead(store)) === undefined ? { status: 'ok', found: 'no journal yet' } : behind;
  const foreign = await findForeignStore({ db, store });
  if (foreign !== undefined)
    return { status: 'fail', found: foreign, advice: 'See docs/runbooks/database-behind.md.' };
  if (await isBehind({ db, store }, 'all')) return behind;
  const { rowCount } = await db.query('SELECT FROM recovery_state WHERE backup_lost_at IS NOT NULL');
  if (rowCount === 0) return { status: 'ok', found: 'the database and the object store agree' };
  const advice = 'Run `lastro backup verify`; see docs/runbooks/backup-lost.md.';
  return { status: 'fail', found: 'backups have disappeared from the backup store, or are damaged', advice };
};
