import { constants } from 'node:fs';
import { chmod, chown, copyFile, mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type pg from 'pg';
import { codeOf, messageOf } from '../../../shared/errors.ts';
import { ExpectedError } from '../../errors.ts';
import { syncFolder } from '../../sync-folder.ts';

/** What a base backup leaves out. WAL is copied last, when it is complete. */
const skipped = /^(server\.log|data\/postmaster\.(pid|opts)|data\/(pg_wal|pg_replslot|pg_stat_tmp)\/.*)/;

const isRoot = process.getuid?.() === 0;

/**
 * Copies a file's mode and owner, which PostgreSQL checks. If Lastro runs as root, PostgreSQL runs as another
 * user.
 */
const copyAccess = async (from: string, to: string): Promise<void> => {
  const { mode, uid, gid } = await stat(from);
  await chmod(to, mode);
  if (isRoot) await chown(to, uid, gid);
};

const copyDurably = async (from: string, to: string): Promise<void> => {
  await copyFile(from, to, constants.COPYFILE_FICLONE);
  await copyAccess(from, to);
  await using file = await open(to, 'r');
  await file.sync();
};

const copyTree = async (from: string, to: string, path = ''): Promise<void> => {
  await mkdir(join(to, path));
  await copyAccess(join(from, path), join(to, path));
  for (const entry of await readdir(join(from, path), { withFileTypes: true })) {
    const child = join(path, entry.name);
    if (skipped.test(child)) continue;
    // Use `stat`, which follows symbolic links, since a folder may be a link to another disk.
    const copy = async (): Promise<void> =>
      (await stat(join(from, child))).isDirectory()
        ? copyTree(from, to, child)
        : copyDurably(join(from, child), join(to, child));
    // The server may delete a file meanwhile; replaying the WAL accounts for that.
    await copy().catch((error: unknown) => {
      if (codeOf(error) !== 'ENOENT') throw error;
    });
  }
  await syncFolder(join(to, path));
};

/** PostgreSQL's low-level base backup: the data folder, then the WAL that makes the copy consistent. */
const baseBackup = async (client: pg.PoolClient, from: string, to: string): Promise<void> => {
  const started = await client.query<{ first: string }>(
    `SELECT pg_walfile_name(pg_backup_start('lastro upgrade', true)) AS first`,
  );
  const stop = () =>
    client.query<{ last: string; label: string }>(
      'SELECT pg_walfile_name(lsn) AS last, labelfile AS label FROM pg_backup_stop(false)',
    );
  await copyTree(from, to).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  const { first = '', last = '', label = '' } = { ...started.rows[0], ...(await stop()).rows[0] };
  const wal = 'data/pg_wal';
  for (const name of await readdir(join(from, wal)))
    if (name.endsWith('.history') || (/^[0-9A-F]{24}$/.test(name) && name >= first && name <= last))
      await copyDurably(join(from, wal, name), join(to, wal, name));
  await writeFile(join(to, 'data/backup_label'), label, { flush: true });
  await copyAccess(join(from, 'data/PG_VERSION'), join(to, 'data/backup_label'));
  for (const folder of [wal, 'data']) await syncFolder(join(to, folder));
};

/**
 * Copies the running embedded PostgreSQL in `home` (LASTRO_HOME) to `target`, a folder that can later replace
 * `<home>/postgres`. `target` appears only when it is complete and on disk, and replaces an earlier copy.
 * @throws ExpectedError if the copy fails, for example on a full disk
 */
export const copyCluster = async (client: pg.PoolClient, home: string, target: string): Promise<void> => {
  const partial = `${target}.partial`;
  const remove = (folder: string) => rm(folder, { recursive: true, force: true });
  // The replication slot keeps the WAL from being recycled before it is copied, and is dropped when the
  // session ends.
  const slot = 'lastro_upgrade_copy';
  await client.query('SELECT pg_create_physical_replication_slot($1, true, true)', [slot]);
  try {
    await mkdir(dirname(target), { recursive: true });
    await remove(partial);
    await baseBackup(client, join(home, 'postgres'), partial);
    await remove(target);
    await rename(partial, target);
    await syncFolder(dirname(target));
  } catch (error) {
    await remove(partial).catch(() => {});
    throw new ExpectedError(
      `the database could not be copied to ${target} before the upgrade: ${messageOf(error)}. Nothing was changed. ` +
        'Free some disk space, or back up LASTRO_HOME yourself and run `lastro schema upgrade --no-copy`.',
      1,
    );
  } finally {
    await client.query('SELECT pg_drop_replication_slot($1)', [slot]);
  }
};
