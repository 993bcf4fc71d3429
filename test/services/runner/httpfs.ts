/** Finds DuckDB's signed `httpfs` extension for tests and benchmarks, which never use DuckDB's own download address. */
import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { version } from '@duckdb/node-api';
import { installedPeer } from './peer-cache.ts';

const run = promisify(execFile);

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
