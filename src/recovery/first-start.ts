import { existsSync, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withOpened } from '../platform/cli/context.ts';
import type { Config } from '../platform/config.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { openConfiguredStore } from '../platform/store/configured-store.ts';
import { codeOf } from '../shared/errors.ts';
import { openBackupStore } from './backup-store.ts';

const markerOf = (home: string): string => join(home, 'database-created');

/** Whether `LASTRO_HOME` contains the files of an embedded database. */
export const hasEmbeddedDatabase = (home: string): boolean => {
  try {
    return statSync(join(home, 'postgres', 'data', 'PG_VERSION'), { throwIfNoEntry: false }) !== undefined;
  } catch {
    // A folder that this user may not read does not count as missing. Starting the database will report the
    // permission error.
    return true;
  }
};

/** Whether Lastro's tables exist in a database. */
export const hasTables = async (db: Db): Promise<boolean> => {
  const { rows } = await db.query<{ found: boolean }>(
    `SELECT to_regclass('lastro_migrations') IS NOT NULL AS found`,
  );
  return rows[0]?.found === true;
};

/**
 * Writes a marker file in `LASTRO_HOME` saying that an embedded database was created, so that the database's
 * loss is noticed even if the object store and the backups are lost too.
 */
export const markDatabaseCreated = (home: string): Promise<void> =>
  writeFile(
    markerOf(home),
    'Lastro created a database in this folder. See docs/runbooks/database-lost.md.\n',
    {
      flag: 'wx',
      mode: 0o600,
    },
  ).catch((error: unknown) => {
    if (codeOf(error) !== 'EEXIST') throw error;
  });

/** Finds proof that this installation has had a database; undefined if this looks like a first start. Creates nothing. */
export const findEarlierDatabase = async (config: Config): Promise<string | undefined> => {
  const home = config.LASTRO_HOME;
  const inStore = async (
    url: string | undefined,
    open: typeof openBackupStore,
    prefixes: string[],
    what: string,
  ): Promise<string | undefined> => {
    if (url === undefined && !existsSync(join(home, 'store'))) return undefined;
    return withOpened(open(config), async ({ store }) => {
      for (const prefix of prefixes)
        for await (const _ of store.list(prefix)) return `${store.url} has ${what}`;
      return undefined;
      // Errors are ignored, since not every process has access to the backups. The database is compared with
      // the object store's journal again whenever that store is reachable.
    }).catch(() => undefined);
  };
  return (
    (await inStore(
      config.BACKUP_STORE ?? config.OBJECT_STORE,
      openBackupStore,
      ['backup/base/'],
      'backups of one',
    )) ??
    (await inStore(
      config.OBJECT_STORE,
      openConfiguredStore,
      ['journal/', 'audit/seals/', 'archive/roots/'],
      'the records of one',
    )) ??
    (config.DATABASE_URL === undefined && existsSync(markerOf(home)) ? `${home} has had one` : undefined)
  );
};

/**
 * Prevents a lost database from being treated as a first start: an empty one would accept orders without
 * knowing the old ones.
 * @param exists checked again at the end, because another process of a new installation may just have created
 * the database
 * @throws ExpectedError
 */
export const requireDatabaseOrFirstStart = async (
  config: Config,
  exists: () => boolean | Promise<boolean>,
): Promise<void> => {
  if (await exists()) return;
  const proof = await findEarlierDatabase(config);
  if (proof === undefined || (await exists())) return;
  const problem = config.DATABASE_URL
    ? 'the database of DATABASE_URL is empty'
    : `there is no database in ${join(config.LASTRO_HOME, 'postgres')}`;
  const unset = config.DATABASE_URL
    ? ''
    : 'DATABASE_URL is not set: if your database is on a server, set it. Otherwise the database is lost. ';
  throw new ExpectedError(
    `${problem}, but ${proof}. Nothing was started. ${unset}Bring it back with \`lastro restore\` or your own backup tool; see ` +
      'docs/runbooks/database-lost.md. To continue with an empty database instead, run `lastro database init`.',
    1,
  );
};
