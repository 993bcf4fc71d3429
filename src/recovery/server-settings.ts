// Every setting that Lastro writes into a PostgreSQL server. Replicas and base backups copy `postgresql.auto.conf`,
// so each setting needs somebody who removes it:
//
//   Setting                     Written by           Removed by
//   synchronous_standby_names   the WAL supervisor   the supervisor, a region's takeover, a restore
//   the recovery target         a restore            PostgreSQL itself, when the recovery ends
//   archive_mode = off          a restore            the operator, once the copy replaces the original
//   lastro.restored_at          `lastro restore`     the next restore; a takeover cancels its effect (takeover.ts)
//   a replica's catch-up        a promotion          that promotion, or its repetition after a kill
//   a drill's configuration     the drill            the drill, with its whole copy

import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatLsn } from '../platform/postgres/lsn.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { receiverName } from '../platform/postgres/wal-copy.ts';
import { codeOf } from '../shared/errors.ts';
import { restoredAtSetting } from './takeover.ts';

type Settings = Readonly<Record<string, string | number>>;

const autoFile = 'postgresql.auto.conf';
const recoveryFile = 'lastro-recovery.conf';
const includeRecovery = { include_if_exists: recoveryFile };
const removeRecoveryFile = `rm -f ${recoveryFile}`;

const linesOf = (settings: Settings): string[] =>
  Object.entries(settings).map(([name, value]) => `${name} = '${String(value).replaceAll("'", "''")}'`);

const writeLines = (data: string, file: string, lines: readonly string[]): Promise<void> =>
  writeFile(join(data, file), lines.map((line) => `${line}\n`).join(''), { mode: 0o600 });

const waitFor = async (db: Db, standby: typeof receiverName | ''): Promise<void> => {
  // ALTER SYSTEM takes no parameters. It writes no WAL, so it does not itself wait for the receiver.
  await db.query(`ALTER SYSTEM SET synchronous_standby_names = '${standby}'`);
  await db.query('SELECT pg_reload_conf()');
};

/** Makes commits wait until `lastro backup` has stored their WAL. */
export const setBackupWait = (db: Db): Promise<void> => waitFor(db, receiverName);

/** Lets commits return without `lastro backup`, including those that are waiting now. */
export const liftBackupWait = (db: Db): Promise<void> => waitFor(db, '');

/** Where replay stops: at a time, at a WAL position or, with neither, where the WAL ends. */
export type RecoveryTarget = {
  readonly timeline: number;
  readonly at?: Date | undefined;
  readonly lsn?: bigint | undefined;
};

const recoverySettings = ({ timeline, at, lsn }: RecoveryTarget): Settings => {
  const time = { recovery_target_time: at?.toISOString().replace('Z', '+00') ?? '' };
  const position = { recovery_target_lsn: lsn === undefined ? '' : formatLsn(lsn) };

  return {
    // Let `restore_command` fail: PostgreSQL then looks in pg_wal, which already has all the WAL.
    restore_command: 'false',
    recovery_target_timeline: timeline,
    // The unused recovery target is cleared first: PostgreSQL reports "multiple recovery targets" if an empty
    // target follows the one that is set.
    ...(at ? { ...position, ...time } : { ...time, ...position }),
    recovery_target_inclusive: 'on',
    recovery_target_action: 'promote',
    hot_standby: 'off',
  };
};

const recoverySettingNames = Object.keys(recoverySettings({ timeline: 1 }));

/** Matches the lines that an earlier restore left in `postgresql.auto.conf`. */
const earlierRecoveryLine =
  /^(recovery_target|restore_command = 'false'|hot_standby = 'off'|lastro\.restored_at)/;

/**
 * Makes a restored data folder replay its WAL at the first start. The settings go in a separate file that the server
 * deletes after recovery. If they stayed, a standby cloned from this server would inherit them and never start, and
 * Lastro's database roles lack the right to reset them.
 * @param marksAsCopy if true, no API or worker starts on the database until it has taken over
 */
export const writeRecoverySettings = async (
  data: string,
  target: RecoveryTarget,
  { marksAsCopy = false } = {},
): Promise<void> => {
  const added = linesOf({
    // An external server's WAL archive belongs to that server; its restored copy must never write there.
    archive_mode: 'off',
    // No WAL receiver is connected to the restored server yet, so synchronous commits would wait for ever.
    synchronous_standby_names: '',
    ...(marksAsCopy && { [restoredAtSetting]: new Date().toISOString() }),
    ...includeRecovery,
  });
  const original = await readFile(join(data, autoFile), { encoding: 'utf8', flag: 'a+' });
  const kept = original
    .trimEnd()
    .split('\n')
    .filter((line) => !earlierRecoveryLine.test(line) && !added.includes(line));

  // The last line for a setting wins, so the added lines override whatever the original server had.
  await writeLines(data, autoFile, [...kept, ...added]);
  await writeLines(
    data,
    recoveryFile,
    linesOf({ ...recoverySettings(target), recovery_end_command: removeRecoveryFile }),
  );
  await writeLines(data, 'recovery.signal', []);
};

const catchUpFile = 'lastro-promotion.conf';
const includeCatchUp = `\ninclude_if_exists = '${catchUpFile}'\n`;
const catchUpRetryInterval = '100ms';

type DataFolder = { readonly data: string; readonly write: (file: string, content: string) => Promise<void> };

/**
 * Makes a replica replay what is in `pg_wal`, from its next reload. It stops streaming, because it would otherwise wait
 * for a lost primary for minutes before it looks there.
 */
export const writeCatchUpSettings = async ({ data, write }: DataFolder): Promise<void> => {
  const settings = {
    primary_conninfo: '',
    recovery_min_apply_delay: 0,
    wal_retrieve_retry_interval: catchUpRetryInterval,
  };
  await write(catchUpFile, `${linesOf(settings).join('\n')}\n`);

  const original = await readFile(join(data, autoFile), 'utf8');
  await write(autoFile, `${original.replace(includeCatchUp, '')}${includeCatchUp}`);
};

/** Tests the retry interval, because most roles may not read `primary_conninfo`. */
export const areCatchUpSettingsLoaded = async (db: Db): Promise<boolean> => {
  const { rowCount } = await db.query("SELECT WHERE current_setting('wal_retrieve_retry_interval') = $1", [
    catchUpRetryInterval,
  ]);
  return rowCount === 1;
};

/** Undoes `writeCatchUpSettings`. Returns whether there was anything to undo. */
export const removeCatchUpSettings = async ({ data, write }: DataFolder): Promise<boolean> => {
  await rm(join(data, catchUpFile), { force: true });

  const changed = await readFile(join(data, autoFile), 'utf8');
  if (!changed.includes(includeCatchUp)) return false;

  await write(autoFile, changed.replace(includeCatchUp, ''));
  return true;
};

/**
 * Returns the statements that remove the recovery settings from a server that release 0.7.0 or earlier restored.
 * Those releases left them in `postgresql.auto.conf`. Returns none for any other server.
 */
export const leftoverRecoveryResets = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ name: string; setting: string }>(
    `SELECT name, setting FROM pg_settings WHERE name IN ('restore_command', 'recovery_end_command', 'hot_standby')`,
  );
  const now = Object.fromEntries(rows.map(({ name, setting }) => [name, setting]));
  const wasRestored = now['restore_command'] === 'false' && now['hot_standby'] === 'off';
  if (!wasRestored || now['recovery_end_command'] === removeRecoveryFile) return [];

  return [...recoverySettingNames.map((name) => `ALTER SYSTEM RESET ${name};`), 'SELECT pg_reload_conf();'];
};

/** Runs the statements from `leftoverRecoveryResets` that this role may run. Returns the rest, for a superuser. */
export const resetRecoverySettings = async (db: Db): Promise<string[]> => {
  const statements = await leftoverRecoveryResets(db);
  for (const [index, statement] of statements.entries()) {
    try {
      await db.query(statement);
    } catch (error) {
      if (codeOf(error) === '42501') return statements.slice(index);
      throw error;
    }
  }
  return [];
};

/**
 * Replaces a drill copy's configuration, except the recovery target. The live server's configuration may point to live
 * data, logs or a WAL archive, or load extensions that run jobs. The copy requires no password and listens only on a
 * socket in `socketFolder`, so that folder must be private.
 */
export const writeDrillSettings = async (
  data: string,
  { socketFolder, capacity }: { readonly socketFolder: string; readonly capacity: Settings },
): Promise<void> => {
  const settings = {
    ...capacity,
    listen_addresses: '',
    port: 5432,
    unix_socket_directories: socketFolder,
    // Otherwise a subscription copied from the live server would consume changes from the real publisher.
    max_logical_replication_workers: 0,
    autovacuum: 'off',
    // Failed statements may contain personal data.
    log_min_error_statement: 'panic',
  };

  await writeLines(data, 'postgresql.conf', linesOf(settings));
  await writeLines(data, autoFile, linesOf(includeRecovery));
  await writeLines(data, 'pg_hba.conf', ['local all all trust']);
  await writeLines(data, 'pg_ident.conf', []);
};
