// @module-tag slow
import { spawnSync } from 'node:child_process';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

it('a query of a table whose files are missing names the object store, without a stack trace', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-lost-store-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  // If the tests run as root, PostgreSQL runs as another user, who must be able to enter this folder.
  await chmod(folder, 0o711);
  const lastro = (...args: string[]) =>
    spawnSync(process.execPath, [join(import.meta.dirname, 'lastro.ts'), ...args], {
      cwd: folder,
      env: { ...process.env, LASTRO_HOME: join(folder, 'home') },
      encoding: 'utf8',
    });
  await writeFile(join(folder, 'banks.csv'), 'code,name\n1,Aurora\n');
  expect(lastro('load', 'banks.csv', '--table', 'ref.banks').status).toBe(0);

  await rm(join(folder, 'home/store'), { recursive: true });
  const { status, stderr } = lastro('sql', 'FROM ref.banks');

  expect(stderr).toMatch(/^lastro: no object .* Check OBJECT_STORE\./m);
  expect(stderr).not.toContain('    at ');
  expect(status).toBe(1);
});
