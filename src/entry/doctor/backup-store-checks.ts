import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { usesSandbox } from '../../platform/real-systems.ts';
import { configuredStoreUrl } from '../../platform/store/configured-store.ts';
import {
  type BackupSummary,
  backupLines,
  backupPace,
  drillLine,
  findServerPrograms,
  hasTables,
  identifyServer,
  ifReachable,
  maxBackupAgeDays,
  otherSystemText,
  readBackupRole,
  readBackupSummary,
  readLastDrill,
  readServiceState,
  readWalState,
} from '../../recovery/recovery.ts';
import { messageOf } from '../../shared/errors.ts';
import { checkBucket } from './bucket-check.ts';
import { type Checks, type Finding, fail, ok, warn } from './finding.ts';
import { checkStoredData, checkWriter } from './stored-data.ts';

const guide = 'See docs/operations/recovery.md.';

/** Returns the store to which `lastro backup` is streaming now, if it is. */
const streamedStore = async (db: Db): Promise<string | null> =>
  (await readWalState(db)).connected ? (await readServiceState(db)).store : null;

const ownDataSql = `SELECT WHERE EXISTS (SELECT FROM mandatos)
  OR EXISTS (SELECT FROM runs WHERE kind IN ('load', 'consolidate', 'migrate', 'archive'))`;

/** Whether there is something to lose. A trial that has only the sandbox's data has not. */
const needsBackups = async (config: Config): Promise<boolean> => {
  if (config.BACKUP_STORE !== undefined) {
    return true;
  }

  const isDemo = existsSync(join(config.LASTRO_HOME, 'sandbox-demo'));
  const hasData = async (db: Db): Promise<boolean> =>
    (await hasTables(db)) &&
    (!usesSandbox(config) || (!isDemo && (await db.query(ownDataSql)).rowCount === 1));
  return (await ifReachable(config, hasData)) ?? false;
};

const hourMs = 3_600_000;

/** While `lastro backup` streams, it stores something at least once a minute. */
const maxStreamedLagMs = 10 * 60_000;

/** Returns what to do if the backups would not bring back a recent state of the installation. */
const findLack = (
  config: Config,
  summary: BackupSummary,
  streamed: string | null | undefined,
): string | undefined => {
  const { store, newestBackup, restorable } = summary;
  const ageOf = (time: string | undefined): number =>
    Date.now() - (time === undefined ? 0 : Date.parse(time));

  if (!newestBackup && streamed && streamed !== store) {
    return `\`lastro backup\` writes to ${streamed}: correct BACKUP_STORE.`;
  }
  if (!newestBackup) {
    return 'Set BACKUP_STORE to another disk, check that it is mounted, and run `lastro backup base`. If another tool makes the backups, set BACKUP_SCHEDULE=external.';
  }

  const objectStore = configuredStoreUrl(config);
  if (objectStore.startsWith('file:') && (config.BACKUP_STORE ?? objectStore) === objectStore) {
    return "The backups are in the object store's own folder, and would be lost with it: set BACKUP_STORE to another disk.";
  }
  if (ageOf(newestBackup.finishedAt) > (maxBackupAgeDays(config) * 24 + 12) * hourMs) {
    return 'The newest base backup is too old: run `lastro backup base`, and keep a worker or `lastro backup` running.';
  }
  if (!restorable || (streamed === store && ageOf(restorable.to) > maxStreamedLagMs)) {
    return "The object store's latest files are not in the backups: see the log of `lastro backup`, and run `lastro backup verify`.";
  }
  return undefined;
};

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

  if (config.BACKUP_SCHEDULE === 'external' && !streamed) {
    return ok('another tool makes the backups (BACKUP_SCHEDULE=external)');
  }

  const lack = findLack(config, summary, streamed);
  if (lack && streamed === store && !newestBackup) {
    return warn(
      found,
      '`lastro backup` is taking the first one. Run `lastro doctor` again when it has finished.',
    );
  }
  if (lack) {
    return (await needsBackups(config)) ? fail(found, `${lack} ${guide}`) : ok(found);
  }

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
  const [backups, drills] = [backupPace(config), config.DRILL_SCHEDULE];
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
  const isScheduled = backupPace(config) !== 'off' || config.DRILL_SCHEDULE !== 'off';
  const bucket = config.OBJECT_STORE?.startsWith('s3:') ? config.OBJECT_STORE : undefined;

  return {
    ...(bucket && { bucket: () => checkBucket(config, bucket) }),
    'backup store': async () => checkStore(config, await summary()),
    drill: () => checkStoredData(config, checkDrill),
    ...(isScheduled &&
      config.DATABASE_URL && {
        'backup schedules': () => checkWriter(config, (db) => checkSchedules(config, db)),
      }),
  };
};
