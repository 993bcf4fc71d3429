import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { installedPeer } from './peer-cache.ts';

const run = promisify(execFile);

/**
 * Returns the `bin` folder of a virtual environment with a package and its extras, installing it on first
 * use. Needs Python 3 with venv and access to a package index.
 */
export const pythonPrograms = async (name: string, version: string, extras = ''): Promise<string> => {
  const installed = await installedPeer(`${name}-${version}`, async (folder) => {
    await run('python3', ['-m', 'venv', folder]);
    await run(join(folder, 'bin', 'python'), ['-m', 'pip', 'install', '-q', `${name}${extras}==${version}`]);
  });
  return join(installed, 'bin');
};
