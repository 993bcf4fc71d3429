// @module-tag slow
import { spawnSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

/** A folder with an installation that has one table, and a function that runs the command there. */
const newInstallation = async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-command-line-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  // If the tests run as root, PostgreSQL runs as another user, who must be able to enter this folder.
  await chmod(folder, 0o711);
  await mkdir(join(folder, 'models'));
  const lastro = (...args: string[]) =>
    spawnSync(process.execPath, [join(import.meta.dirname, 'lastro.ts'), ...args], {
      cwd: folder,
      env: { ...process.env, LASTRO_HOME: join(folder, 'home'), LASTRO_MODELS: join(folder, 'models') },
      encoding: 'utf8',
    });

  await writeFile(join(folder, 'banks.csv'), 'code,name\n1,Aurora\n');
  expect(lastro('load', 'banks.csv', '--table', 'ref.banks').status).toBe(0);
  return { folder, lastro };
};

it('a query of a table whose files are missing names the object store, without a stack trace', async () => {
  const { folder, lastro } = await newInstallation();

  await rm(join(folder, 'home/store'), { recursive: true });
  const { status, stderr } = lastro('sql', 'FROM ref.banks');

  expect(stderr).toMatch(/^lastro: no object .* Check OBJECT_STORE\./m);
  expect(stderr).not.toContain('    at ');
  expect(status).toBe(1);
});

it("a definition file's console.log does not precede a command's JSON", async () => {
  const { folder, lastro } = await newInstallation();
  const example = new URL('../../examples/models/giro-pj.ts', import.meta.url);
  await writeFile(
    join(folder, 'models/noisy.ts'),
    `export { default } from '${example}'; console.log('loading'); new console.Console(process.stderr);
     import { info } from 'node:console'; info('imported'); console.dirxml('tree');`,
  );

  const { stdout, stderr } = lastro('model', 'list', '--json');

  expect(stderr).toContain('loading');
  expect(JSON.stringify(JSON.parse(stdout))).toContain('noisy.ts');
});
