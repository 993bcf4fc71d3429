import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { guardThaw } from './hooks.ts';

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

it('a slow thaw is reported while it runs, and not before or after', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const guard = guardThaw('true');
  vi.advanceTimersByTime(60_000);

  const thawing = guard.thaw();
  vi.advanceTimersByTime(15_000);
  await thawing;
  vi.advanceTimersByTime(60_000);

  expect(write).toHaveBeenCalledExactlyOnceWith(
    expect.stringContaining('--thaw command is still running after 15 s'),
  );
});
