/** The copies that upgrades make of the embedded database. They hold personal data, so they expire as backups do. */
import { readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreMissing, messageOf } from '../../../shared/errors.ts';
import type { Config } from '../../config.ts';

type Settings = Pick<Config, 'LASTRO_HOME' | 'BACKUP_KEEP_DAYS'>;

export type UpgradeCopy = { readonly folder: string; readonly expiresAt: Date };

const dayMs = 86_400_000;

/** Marks a copy whose deletion has begun, so that nobody restores what an interrupted deletion left. */
const expiredSuffix = '.expired';

export const copiesFolder = (home: string): string => join(home, 'before-upgrade');

/** Lists the copies, finished or not. Each expires when it leaves the recovery window. */
export const listCopies = async ({ LASTRO_HOME, BACKUP_KEEP_DAYS }: Settings): Promise<UpgradeCopy[]> => {
  const names = (await readdir(copiesFolder(LASTRO_HOME)).catch(ignoreMissing)) ?? [];

  const copies: UpgradeCopy[] = [];
  for (const name of names.filter((each) => each.startsWith('postgres-'))) {
    const folder = join(copiesFolder(LASTRO_HOME), name);
    const found = await stat(folder).catch(ignoreMissing);
    if (found) {
      const keptMs = name.endsWith(expiredSuffix) ? 0 : BACKUP_KEEP_DAYS * dayMs;
      copies.push({ folder, expiresAt: new Date(Math.floor(found.mtimeMs) + keptMs) });
    }
  }
  return copies;
};

const removeCopy = async (folder: string): Promise<void> => {
  const marked = folder.endsWith(expiredSuffix) ? folder : `${folder}${expiredSuffix}`;
  await rename(folder, marked).catch(ignoreMissing);
  await rm(marked, { recursive: true, force: true });
};

/** Deletes the copies that have expired. A failure is only reported, since no other work depends on it. */
export const expireCopies = async (settings: Settings, notice: (line: string) => void): Promise<void> => {
  try {
    for (const { folder, expiresAt } of await listCopies(settings)) {
      if (expiresAt <= new Date()) {
        await removeCopy(folder);
        notice(`deleted ${folder}, which was older than BACKUP_KEEP_DAYS`);
      }
    }
  } catch (error) {
    notice(
      `could not delete the expired copies in ${copiesFolder(settings.LASTRO_HOME)}: ${messageOf(error)}`,
    );
  }
};
