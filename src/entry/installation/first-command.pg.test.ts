// @module-tag slow
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../../test/services/runner/free-port.ts';

it('`lastro sandbox consorcio --serve` works as the first command of an installation', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-first-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  // If the tests run as root, PostgreSQL runs as another user, who must be able to enter this folder.
  await chmod(folder, 0o711);
  const port = String(await freePort());
  const args = ['sandbox', 'consorcio', '--serve', '--json', '--parcelas', '4000', '--port', port];
  const child = spawn(process.execPath, [join(import.meta.dirname, '../lastro.ts'), ...args], {
    env: { ...process.env, LASTRO_HOME: join(folder, 'home') },
  });
  const [stderr, closed] = [text(child.stderr), once(child, 'close')];
  const [printed] = await Promise.race([once(child.stdout, 'data'), closed]);
  child.kill('SIGINT');
  await closed;
  expect(String(printed), await stderr).toContain(port);
});
