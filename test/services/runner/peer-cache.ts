import { existsSync } from 'node:fs';
import { mkdir, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { processExists } from '../../../src/platform/cli/temp-dir.ts';
import { codeOf } from '../../../src/shared/errors.ts';

// Not under `tmpdir()`, because each test run has its own temporary folder and removes it.
const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'lastro-peers');

/** The folder of a third-party program. `install` fills it on first use, in one test worker while the others wait. */
export const installedPeer = async (
  name: string,
  install: (folder: string) => Promise<unknown>,
): Promise<string> => {
  const folder = join(cache, name);
  const marker = join(folder, 'installed');
  if (existsSync(marker)) return folder;
  await mkdir(cache, { recursive: true });
  const lock = `${folder}.lock`;
  while (!(await tryLock(lock))) await sleep(500);
  try {
    if (existsSync(marker)) return folder;
    await rm(folder, { recursive: true, force: true });
    await mkdir(folder);
    await install(folder);
    await writeFile(marker, '');
    return folder;
  } finally {
    await rm(lock, { force: true });
  }
};

/** The lock is a symbolic link to its holder's process id. A dead holder's lock is removed for the next attempt. */
const tryLock = async (lock: string): Promise<boolean> => {
  try {
    await symlink(String(process.pid), lock);
    return true;
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
    const holder = await readlink(lock).catch(() => undefined);
    if (holder !== undefined && !processExists(Number(holder))) await rm(lock, { force: true });
    return false;
  }
};
