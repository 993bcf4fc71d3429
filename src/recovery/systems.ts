// A major PostgreSQL upgrade changes the database's system identifier, so backups start again in a new folder. Backups
// under the old identifier never expire automatically, because they could belong to another installation.

import { mapSettled } from '../platform/concurrency.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Store } from '../platform/store/store.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { type BaseBackup, baseFolderOf, listBaseBackups, removeBaseBackup } from './base-backup.ts';
import { filesFolderOf } from './files/file-index.ts';
import { identifyServer } from './server.ts';
import { walFoldersOf } from './wal/archive.ts';
import { findActiveTimeline, type Watch } from './wal/timelines.ts';

/** The base backups in the store that share one PostgreSQL system identifier. */
export type StoredSystem = {
  readonly system: string;
  readonly version: string;
  readonly backups: number;
  readonly newestAt: string;
};

/** Groups backups by PostgreSQL system identifier. `backups` must be sorted oldest first. */
export const systemsOf = (backups: readonly BaseBackup[]): StoredSystem[] =>
  [...Map.groupBy(backups, ({ system }) => system)].flatMap(([system, own]) =>
    own
      .slice(-1)
      .map(({ version, finishedAt }) => ({ system, version, backups: own.length, newestAt: finishedAt })),
  );

export const systemText = ({ system, version, backups, newestAt }: StoredSystem): string =>
  `${system} (PostgreSQL ${version}, ${plainCount(backups, 'base backup')}, the newest from ${newestAt})`;

/** Describes backups whose PostgreSQL system identifier is not the running server's, and how to remove them. */
export const otherSystemText = (other: StoredSystem): string =>
  `Backups of another database never expire: ${systemText(other)}. If they are from before an upgrade, ` +
  `remove them with \`lastro backup remove --system ${other.system}\`.`;

/**
 * Returns the base backups of a database cluster that this installation used earlier, such as before a major upgrade.
 * @throws ExpectedError if removing them is unsafe: `system` was never this installation's, is still in use, or the
 * running server has no backup of its own
 */
export const requireFormerSystem = async (
  db: Db,
  store: Store,
  system: string,
  watch: Watch,
): Promise<BaseBackup[]> => {
  const refuse = (reason: string): never => {
    throw new ExpectedError(`${reason}. Nothing was removed`, 1);
  };

  const running = await identifyServer(db);
  if (system === running.system)
    refuse(`${system} is the running database, whose backups expire after BACKUP_KEEP_DAYS`);

  const { rowCount } = await db.query(`SELECT FROM epocas WHERE split_part(servidor, '/', 1) = $1`, [system]);
  if (rowCount === 0)
    refuse(`this installation never ran on database ${system}; check the id with \`lastro backup list\``);

  if ((await listBaseBackups(store, running.system)).length === 0)
    refuse('the running database has no backup yet: start `lastro backup` first');

  const backups = await listBaseBackups(store, system);
  const archive = backups[0] && { store, system, segmentBytes: backups[0].segmentBytes };
  if (archive && (await findActiveTimeline(archive, undefined, watch)) !== undefined)
    refuse(`a server is still writing the WAL of database ${system}`);

  return backups;
};

/** Removes a system's base backups, files and WAL. If it is interrupted, the next call removes the rest. */
export const removeSystem = async (store: Store, system: string): Promise<void> => {
  // Delete base backups first: a backup left without its WAL would restore to an earlier time than expected.
  for (const backup of await listBaseBackups(store, system)) await removeBaseBackup(store, backup);

  for (const folder of [baseFolderOf(system), filesFolderOf(system), ...walFoldersOf(system)])
    await mapSettled(await Array.fromAsync(store.list(folder)), 8, ({ key }) => store.remove(key));
};
