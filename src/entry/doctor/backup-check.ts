import type { Config } from '../../platform/config.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import {
  leftoverRecoveryResets,
  missingWalGrants,
  readServiceState,
  readWalState,
  wasRestored,
} from '../../recovery/recovery.ts';
import { type Finding, fail, ok, warn } from './finding.ts';
import { checkStoredData, checkWriter } from './stored-data.ts';

const runbook = 'docs/runbooks/orders-not-copied.md';

const notRunning = warn('`lastro backup` is not running', `Start it; see ${runbook}.`);

const backupFinding = async (db: Db, config: Config): Promise<Finding> => {
  const { waits, connected, role, hasRights, hasOwnStandbys } = await readWalState(db);
  const { isRunning, isMissing, error } = await readServiceState(db);
  if (isRunning && !connected && error !== null)
    return warn(`\`lastro backup\` is running, but cannot store the WAL: ${error}`, `See ${runbook}.`);

  if (hasOwnStandbys) return ok('orders wait for your own synchronous standbys');
  const isExpected = connected !== null || waits || isMissing || isRunning;
  if (!isExpected) {
    // A restore brings back neither the replication slot nor the wait, which would show that the service was in use.
    const awaitsRestart = config.BACKUP_STORE !== undefined && (await wasRestored(db));
    return awaitsRestart ? notRunning : ok('`lastro backup` has never streamed this database');
  }

  if (!hasRights) {
    const advice = `Ask a superuser to run in this database: ${(await missingWalGrants(db, role)).join(' ')}`;
    return waits
      ? fail(`${role} may not lift the wait for \`lastro backup\`: without it, orders get no answer`, advice)
      : warn(`orders have no second copy: ${role} may not make them wait for \`lastro backup\``, advice);
  }

  if (!connected && !isRunning) return notRunning;
  if (connected && waits) return ok('orders are acknowledged once their WAL is in the backup store');
  return warn(
    '`lastro backup` is running, but orders do not wait for it yet',
    `They do once it has caught up and an API or worker is running; see ${runbook}.`,
  );
};

/** Checks that orders wait for `lastro backup`, and that the role could lift that wait. */
export const checkBackup = (config: Config): Promise<Finding> =>
  checkWriter(config, (db) => backupFinding(db, config));

/** Warns if a restore left a recovery target in PostgreSQL's settings. A new standby would copy it and not start. */
export const checkServerSettings = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (db) => {
    const resets = await leftoverRecoveryResets(db);
    if (resets.length === 0) return ok('no restore has left settings behind');

    return warn(
      'a restore left its recovery target behind, so a new standby of this server would not start',
      `Ask a superuser to run, one at a time: ${resets.join(' ')}`,
    );
  });
