import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { inject } from 'vitest';
import { findPostgresBinaries } from '../../../src/platform/postgres/embedded-binaries.ts';
import { cluster, prepareCluster } from '../../../src/platform/postgres/embedded-cluster.ts';

/**
 * Copies an empty, stopped PostgreSQL cluster into a `LASTRO_HOME` folder, and returns its data folder. The
 * cluster is created once per test run, because creating it takes longer than most tests that use it.
 */
export const copyTemplateCluster = async (home: string): Promise<string> => {
  const made = join(inject('postgresHome'), 'made');
  await prepareCluster(cluster(made, await findPostgresBinaries(), false), () => {});
  await mkdir(home, { recursive: true });
  // Use `cp -a`, because Node's `fs.cp` would change the files' owner.
  await promisify(execFile)('cp', ['-a', join(made, 'postgres'), home]);
  return join(home, 'postgres', 'data');
};
