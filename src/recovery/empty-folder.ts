import { chmod, mkdir, mkdtemp, readdir, rename, rm, rmdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ExpectedError } from '../platform/errors.ts';
import { homeMode } from '../platform/home-dir.ts';
import { messageOf } from '../shared/errors.ts';

/** PostgreSQL refuses to start on a folder without this file. */
const versionFile = 'PG_VERSION';

/**
 * Fills a new or empty folder with the PostgreSQL data files that `write` creates. They are staged in a subfolder,
 * because the folder itself may be a mount point. A failure removes only the staged files, and the folder if it is new.
 * @throws ExpectedError if the folder is not empty or cannot be used
 */
export const fillEmptyFolder = async <Result>(
  folder: string,
  write: (staging: string) => Promise<Result>,
): Promise<Result> => {
  const unusable = (error: unknown): never => {
    throw new ExpectedError(`cannot restore into ${folder}: ${messageOf(error)}`, 1, { cause: error });
  };
  const requireEmpty = async (except?: string): Promise<void> => {
    const found = (await readdir(folder).catch(unusable)).find((name) => name !== except);
    if (found !== undefined)
      throw new ExpectedError(
        `${folder} is not empty (it contains ${found}), and a restore replaces nothing: choose a new or empty folder`,
      );
  };
  const isNew = (await mkdir(folder, { recursive: true, mode: homeMode() }).catch(unusable)) !== undefined;
  await requireEmpty();
  await chmod(folder, 0o700).catch(unusable);
  const staging = await mkdtemp(join(folder, 'restoring-')).catch(unusable);
  try {
    const result = await write(staging);
    // A restore can take hours, in which something else may have started to use the folder.
    await requireEmpty(basename(staging));
    const names = (await readdir(staging)).filter((name) => name !== versionFile);
    for (const name of [...names, versionFile]) await rename(join(staging, name), join(folder, name));
    await rmdir(staging);
    return result;
  } catch (error) {
    await rm(staging, { recursive: true, force: true });
    // `rmdir` fails, as intended, if the folder now contains files that this restore did not create.
    if (isNew) await rmdir(folder).catch(() => {});
    throw error;
  }
};
