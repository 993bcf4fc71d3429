import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { installedPeer } from './peer-cache.ts';

const run = promisify(execFile);

/**
 * Returns the `bin` folder of a virtual environment with a package, its extras and `others`, installing it on first
 * use. Needs Python 3 with venv and access to a package index.
 */
export const pythonPrograms = async (
  name: string,
  version: string,
  extras = '',
  others: readonly string[] = [],
): Promise<string> => {
  const installed = await installedPeer(
    [`${name}-${version}`, ...others].join('+').replaceAll('==', '-'),
    async (folder) => {
      await run('python3', ['-m', 'venv', folder]);
      await run(join(folder, 'bin', 'python'), [
        '-m',
        'pip',
        'install',
        '-q',
        `${name}${extras}==${version}`,
        ...others,
      ]);
    },
  );
  return join(installed, 'bin');
};
