import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';

it('if a cutover is killed during the freeze, the thaw runs only after the freeze has ended', async () => {
  const program = `
    import { guardThaw } from ${JSON.stringify(new URL('./hooks.ts', import.meta.url).href)};
    await guardThaw('echo thaw').freeze('echo begins; kill -9 ' + process.pid + '; sleep 0.3; echo ends');`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const [output, [, signal]] = await Promise.all([child.stderr.toArray(), once(child, 'exit')]);
  expect(signal).toBe('SIGKILL');
  expect(output.join('')).toBe('begins\nends\nthaw\n');
});
