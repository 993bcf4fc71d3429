import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { pythonPrograms } from '../runner/python.ts';

const run = promisify(execFile);
const version = '0.12.0';

/** Runs one command of `test/peers/pyiceberg_peer.py` and returns its JSON output. */
export type PyIceberg = (command: string, table: string, argument?: string) => Promise<unknown>;

/** PyIceberg in a virtual environment of its own, installed at the first use (Python 3 with venv, and its package index). */
export const openPyIceberg = async (databaseUrl: string, warehouse: string): Promise<PyIceberg> => {
  const programs = await pythonPrograms('pyiceberg', version, '[sql-postgres,pyarrow,pyiceberg-core]');
  const uri = databaseUrl.replace(/^postgres(ql)?:/, 'postgresql+psycopg2:');
  const script = fileURLToPath(new URL('../../peers/pyiceberg_peer.py', import.meta.url));
  return async (command, table, argument) => {
    const call = [script, uri, warehouse, command, table, ...(argument === undefined ? [] : [argument])];
    const { stdout } = await run(join(programs, 'python'), call, { maxBuffer: 64 * 1024 * 1024 });
    return JSON.parse(stdout);
  };
};
