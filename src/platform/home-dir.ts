import { existsSync, readdirSync, statSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { messageOf } from '../shared/errors.ts';
import { ExpectedError } from './errors.ts';

const homeName = '.lastro';

/**
 * The entries that identify a Lastro installation. A data folder with none of them holds only caches and
 * temporary files.
 */
const contents = ['postgres', 'database-created', 'store', 'signing-keys.json', 'person-id-key'];

/** Whether a folder holds the database, the object store or the keys of an installation. */
export const isHome = (folder: string): boolean => contents.some((name) => existsSync(join(folder, name)));

const isOwn = (folder: string): boolean =>
  process.getuid === undefined || statSync(folder).uid === process.getuid();

/**
 * Returns the absolute path of Lastro's data folder: `LASTRO_HOME`, else the nearest `.lastro` in the working
 * directory or above it, else `./.lastro`. Like git, it skips a folder in a parent directory that belongs to
 * another user, who could otherwise plant keys and cached code.
 */
export const findHome = (env: NodeJS.ProcessEnv): string => {
  if (env['LASTRO_HOME']) return resolve(env['LASTRO_HOME']);
  const here = resolve(homeName);
  for (let folder = dirname(here); ; folder = dirname(folder)) {
    const home = join(folder, homeName);
    if (isHome(home) && (home === here || isOwn(home))) return home;
    if (folder === dirname(folder)) return here;
  }
};

/**
 * The file mode of the folders that hold the embedded services' data: closed to other users. Under root,
 * PostgreSQL runs as another user, who must be able to traverse them.
 */
export const homeMode = (): number => (process.getuid?.() === 0 ? 0o711 : 0o700);

/** Whether everything in the folder is, or will be, Lastro's. `LASTRO_HOME` may also name a folder with other files. */
export const isDedicated = (home: string): boolean => {
  try {
    return basename(home) === homeName || !existsSync(home) || readdirSync(home).length === 0;
  } catch {
    return false;
  }
};

/**
 * Writes a `.gitignore` that keeps keys and personal data out of git. Does nothing if the data folder is
 * missing or read-only, or already has one.
 */
export const ignoreInGit = (home: string): Promise<void> =>
  writeFile(join(home, '.gitignore'), '*\n', { flag: 'wx' }).catch(() => {});

/** Creates LASTRO_HOME if it is missing. @throws ExpectedError if that fails */
export const makeHome = async (home: string): Promise<void> => {
  const dedicated = isDedicated(home);
  try {
    await mkdir(home, { recursive: true, mode: homeMode() });
  } catch (error) {
    throw new ExpectedError(`cannot create the data folder (LASTRO_HOME): ${messageOf(error)}`, 1);
  }
  if (dedicated) await ignoreInGit(home);
};
