import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import {
  type BackupSummary,
  backupLines,
  drillLine,
  findServerPrograms,
  identifyServer,
  ifReachable,
  otherSystemText,
  readBackupRole,
  readBackupSummary,
  readLastDrill,
  readServiceState,
  readWalState,
} from '../../recovery/recovery.ts';
import { messageOf } from '../../shared/errors.ts';
import { type Checks, type Finding, fail, ok, warn } from './finding.ts';
import { checkStoredData, checkWriter } from './stored-data.ts';

const guide = 'See docs/operations/recovery.md.';

/** Returns the store to which `lastro backup` is streaming now, if it is. */
const streamedStore = async (db: Db): Promise<string | null> =>
  (await readWalState(db)).connected ? (await readServiceState(db)).store : null;

const checkStore = async (config: Config, summary: BackupSummary): Promise<Finding> => {
  const { store, problem, newestBackup, otherSystems } = summary;
  const found = `${store}: ${backupLines(summary).join('; ')}`;
  const streamed = await ifReachable(config, streamedStore);

  if (problem !== null) {
    // If `lastro backup` is using this store, warn instead of failing: the bank may allow access only from the machine
    // that runs the backups.
    if (streamed === store)
      return warn(
        found,
        '`lastro backup` is connected and uses this store. Check the credentials and the network of this machine.',
      );
    return fail(found, `Check BACKUP_STORE, that its bucket or folder exists, and the credentials. ${guide}`);
  }

  if (!newestBackup) {
    if (streamed && streamed !== store)
      return warn(found, `\`lastro backup\` writes to ${streamed}: correct BACKUP_STORE.`);
    const isExpected = config.BACKUP_STORE !== undefined || otherSystems.length > 0;
    return isExpected
      ? warn(
          found,
          `If you expected backups here, check BACKUP_STORE, including its prefix. Otherwise, \`lastro backup\` takes the first one when it starts. ${guide}`,
        )
      : ok(found);
  }

  // `lastro backup` takes a base backup when the newest is BACKUP_KEEP_DAYS old. Allow it one more day.
  const ageDays = (Date.now() - Date.parse(newestBackup.finishedAt)) / 86_400_000;
  if (ageDays > config.BACKUP_KEEP_DAYS + 1)
    return warn(
      found,
      `The newest backup is older than BACKUP_KEEP_DAYS: run \`lastro backup base\`. ${guide}`,
    );

  const advice = otherSystems.map(otherSystemText);
  if (summary.gaps.length > 0) {
    advice.unshift('The recovery window has a gap. See docs/runbooks/recovery-gap.md.');
  }
  return advice.length > 0 ? warn(found, advice.join(' ')) : ok(found);
};

const checkDrill = async (db: Db): Promise<Finding> => {
  const lastDrill = await readLastDrill(db);
  const found = drillLine({ lastDrill, checkedAt: new Date().toISOString() });
  return lastDrill?.passed === false
    ? warn(found, `Correct the cause, and run \`lastro drill\` again. ${guide}`)
    : ok(found);
};

/** Checks that some process can run the scheduled base backups and restore drills of an external PostgreSQL server. */
const checkSchedules = async (config: Config, db: Db): Promise<Finding> => {
  const { BACKUP_SCHEDULE: backups, DRILL_SCHEDULE: drills } = config;
  const found = `base backups ${backups}, drills ${drills}`;

  const needsService = drills !== 'off' || !(await readBackupRole(db)).mayBackUp;
  if (needsService && !(await readServiceState(db)).isRunning)
    return warn(`${found}, but nothing runs them`, `Start \`lastro backup\` with the owner's role. ${guide}`);
  if (drills === 'off') return ok(found);

  const { version } = await identifyServer(db);
  return findServerPrograms(version, config.LASTRO_POSTGRES_BIN).then(
    ({ postgres }) => ok(`${found} with ${postgres}`),
    (error: unknown) =>
      warn(`${found}: ${messageOf(error)}`, 'This matters only on the machine that runs `lastro backup`.'),
  );
};

/**
 * Returns the checks of the backup store, the last restore drill, and the backup and drill schedules. The store check
 * runs even if the database is unreachable.
 */
export const backupStoreChecks = (config: Config): Checks => {
  const summary = openOnce(
    async () =>
      (await ifReachable(config, (db) => readBackupSummary(config, db))) ??
      readBackupSummary(config, undefined),
  );
  const isScheduled = config.BACKUP_SCHEDULE !== 'off' || config.DRILL_SCHEDULE !== 'off';

  return {
    'backup store': async () => checkStore(config, await summary()),
    drill: () => checkStoredData(config, checkDrill),
    ...(isScheduled &&
      config.DATABASE_URL && {
        'backup schedules': () => checkWriter(config, (db) => checkSchedules(config, db)),
      }),
  };
};
