/** Finds DuckDB's signed `httpfs` extension for tests and benchmarks, which never use DuckDB's own download address. */
import { execFile } from 'node:child_process';
import { cp, mkdir, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { version } from '@duckdb/node-api';
import { installedPeer } from './peer-cache.ts';

const run = promisify(execFile);
const checkout = join(import.meta.dirname, '../../..');

/** The newest DuckDB whose extension is known to be on PyPI. */
const fallback = { version: '1.5.5', driver: '@duckdb/node-api@1.5.5-r.5' };

/** The wheel is a third party's, so only the extension's file is used. DuckDB checks its own signature on it. */
const fromPypi = async (wanted: string): Promise<string> => {
  const installed = await installedPeer(`httpfs-${wanted}`, async (cwd) => {
    const download = ['download', '--no-deps', '--only-binary=:all:', `duckdb-extension-httpfs==${wanted}`];
    await run('python3', ['-m', 'pip', ...download], { cwd });
    await run('python3', ['-m', 'zipfile', '-e', ...(await readdir(cwd)), '.'], { cwd });
  });
  return join(installed, `duckdb_extension_httpfs/extensions/v${wanted}/httpfs.duckdb_extension`);
};

/** Returns the extension's file for this process's DuckDB: `LASTRO_TEST_HTTPFS`, or else PyPI's if there is one. */
export const ownHttpfs = async (): Promise<string | undefined> =>
  process.env['LASTRO_TEST_HTTPFS'] ?? fromPypi(version().slice(1)).catch(() => undefined);

/** Copies this checkout into `folder` with a DuckDB that has an extension, and returns that extension's file. */
export const copyWithOlderDuckDb = async (folder: string): Promise<string> => {
  const driver = await installedPeer(`duckdb-${fallback.version}`, (prefix) =>
    run('npm', ['install', '--ignore-scripts', '--prefix', prefix, fallback.driver]),
  );

  // Node resolves a module's imports from its real path, so code is copied. The rest is linked.
  const code = ['bench', 'bin', 'sandbox', 'src', 'test', 'package.json', 'vitest.config.ts'];
  for (const name of await readdir(checkout)) {
    if (code.includes(name)) await cp(join(checkout, name), join(folder, name), { recursive: true });
    else if (name !== 'node_modules') await symlink(join(checkout, name), join(folder, name));
  }

  await mkdir(join(folder, 'node_modules'));
  for (const name of await readdir(join(checkout, 'node_modules'))) {
    const source = name === '@duckdb' ? driver : checkout;
    await symlink(join(source, 'node_modules', name), join(folder, 'node_modules', name));
  }
  return fromPypi(fallback.version);
};
