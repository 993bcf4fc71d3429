// Checks of the programs, memory and disk of the machine that Lastro runs on.

import { execFile } from 'node:child_process';
import { access, constants, readFile, statfs } from 'node:fs/promises';
import { cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Config } from '../../platform/config.ts';
import { hasBrotliFix } from '../../platform/connections/brotli.ts';
import { findPostgresBinaries } from '../../platform/postgres/embedded-binaries.ts';
import { codeOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Finding, fail, ok, warn } from './finding.ts';

const run = promisify(execFile);
const megabyte = 1024 * 1024;

export const checkNode = (version: string): Finding => {
  if (Number(version.split('.')[0]) < 24) {
    return fail(
      `v${version}`,
      'Lastro needs Node 24: reinstall it with npm, and start it with `npx lastro up`.',
    );
  }
  if (!version.startsWith('24.')) {
    return warn(
      `v${version}, on which Lastro is not tested; the bundled Node 24 is missing or does not start`,
      'Install the newest Node 24, or install Lastro again with its optional dependencies.',
    );
  }
  if (!hasBrotliFix(version)) {
    return warn(
      `v${version} has a flaw in its Brotli decoder (CVE-2026-111497), so Lastro refuses responses that use Brotli`,
      'Install the newest Node 24; see SECURITY.md.',
    );
  }
  return ok(`v${version}`);
};

export const checkBinaries = async (config: Config): Promise<Finding> => {
  if (config.DATABASE_URL) return ok('not needed: DATABASE_URL is set');

  const { postgres } = await findPostgresBinaries();
  const { stdout } = await run(postgres, ['-V']);
  const root = process.getuid?.() === 0 ? '; runs as a non-root user' : '';
  return ok(`${stdout.trim()}${root}`);
};

/** Checks a program that only development needs. Its absence is not a failure. */
export const checkOptional = async (program: string, args: string[], use: string): Promise<Finding> => {
  const answer = await run(program, args, { timeout: 10_000 }).catch(() => undefined);
  if (!answer) return ok(`not installed; only needed for ${use}`);
  return ok((answer.stdout || answer.stderr).split('\n')[0] ?? program);
};

export const checkMachine = (): Finding => {
  const memory = Math.round(totalmem() / megabyte);
  const found = `${plainCount(cpus().length, 'core')}, ${memory} MB of memory`;
  return memory < 1_500 ? warn(found, 'PostgreSQL and DuckDB need at least 2 GB of memory.') : ok(found);
};

export const checkHome = async (home: string): Promise<Finding> => {
  try {
    await access(home, constants.R_OK | constants.W_OK | constants.X_OK);
    return ok(home);
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return ok(`${home} (created at the first start)`);
    return fail(`${home} is not writable`, 'Run lastro as its owner, or set LASTRO_HOME to another folder.');
  }
};

/**
 * Returns the free space on a folder's disk. If the folder does not exist yet, uses its nearest existing
 * parent.
 */
export const readFreeBytes = async (folder: string): Promise<number> => {
  try {
    const { bavail, bsize } = await statfs(folder);
    return bavail * bsize;
  } catch (error) {
    const parent = join(folder, '..');
    if (parent === folder) throw error;
    return readFreeBytes(parent);
  }
};

/** Rates the free disk space. Below 200 MB, PostgreSQL may stop when it needs new WAL segments. */
export const diskFinding = (bytes: number): Finding => {
  const found = `${Math.round(bytes / megabyte)} MB free`;
  if (bytes < 200 * megabyte) {
    return fail(found, 'Free some space: orders are rejected when the disk is full.');
  }
  return bytes < 2_000 * megabyte ? warn(found, 'Free some space soon.') : ok(found);
};

export const checkDataVersion = async (home: string): Promise<Finding> => {
  const version = await readFile(join(home, 'postgres', 'data', 'PG_VERSION'), 'utf8').catch(() => undefined);
  if (version === undefined) return ok('no embedded database yet');

  const { version: own } = await findPostgresBinaries();
  if (version.trim() === own) return ok(`PostgreSQL ${own}`);

  return fail(
    `created by PostgreSQL ${version.trim()}, but the installed version is ${own}`,
    'Use the Lastro release that created it, or set LASTRO_HOME to another folder.',
  );
};
