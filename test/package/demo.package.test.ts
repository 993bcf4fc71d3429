import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { freePort } from '../services/runner/free-port.ts';
import { processesNaming } from '../services/servers/lastro-process.ts';
import { examplesOf, missingLine, runScript } from './examples.ts';
import { emptyFolder, installed, launcher, run, start } from './install.ts';

const expectNoRemains = async (temporary: string): Promise<void> => {
  expect((await readdir(temporary)).filter((name) => name.startsWith('lastro'))).toEqual([]);
  await expect.poll(() => processesNaming(temporary), { timeout: 30_000 }).toEqual([]);
};

it("the demo prints the README's output, ignores the user's settings, and leaves nothing behind", async () => {
  const [{ script, expected }] = await examplesOf('README.md');
  const [temporary, own] = [await emptyFolder('demo'), await emptyFolder('demo-own-installation')];
  const env = {
    TMPDIR: temporary,
    LASTRO_HOME: join(own, 'home'),
    LASTRO_CONFIG: join(own, 'missing'),
    OBJECT_STORE: `file://${own}/store`,
    DATABASE_URL: 'invalid',
  };

  const { code, output } = await runScript(await installed(), script, {}, env);

  expect(expected.filter((line) => line.includes('Your data:'))).toHaveLength(6);
  expect({ code, missing: missingLine(output, expected) }, output).toEqual({ code: 0, missing: undefined });
  expect(await readdir(own)).toEqual([]);
  await expectNoRemains(temporary);
});

it('the demo cleans up if its output is closed early', async () => {
  const temporary = await emptyFolder('demo-closed');
  const script = 'set -o pipefail; npx lastro demo | true';

  const { code, output } = await runScript(await installed(), script, {}, { TMPDIR: temporary });

  expect(code, output).toBe(0);
  await expectNoRemains(temporary);
});

it('`sandbox demo` finds the examples in the installed package', async () => {
  const folder = await installed();
  const env = {
    LASTRO_HOME: join(folder, 'sandbox-demo-home'),
    LASTRO_PORT: String(await freePort()),
    LASTRO_SANDBOX_PORT: String(await freePort()),
  };
  const lastro = (line: string): Promise<string> => run(folder, [launcher(folder), ...line.split(' ')], env);

  const up = await start(folder, [launcher(folder), 'up'], env);
  try {
    await lastro('sandbox demo --only companies');
    expect(await lastro('mandates show 11222333000181')).toContain('Padaria Aurora Ltda');
  } finally {
    await up.stop();
  }
});
