// @module-tag slow
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openRunLastro } from './child-process.ts';

const definition = `import { note } from './parts/note.mjs';
if (note === 'timer') setTimeout(() => {}, 1_000);
const about = JSON.stringify({ pid: process.pid, note, leaked: process.env.LEAKED });
process.env.LEAKED = 'yes';
export default ({ definePipeline }) => definePipeline({
  name: 'own', about, source: { kind: 'custom', name: 'none', read: async () => ({}) },
  windows: { full: true, every: 'day' }, silver: { columns: { id: { type: 'int' } }, key: ['id'] },
});`;

it('a child process is reused with fresh pipeline definitions and environment, until a command fails or leaves a timer running', async () => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-warm-'));
  const stopping = new AbortController();
  onTestFinished(async () => {
    stopping.abort();
    vi.unstubAllEnvs();
    await rm(home, { recursive: true, force: true });
  });
  await mkdir(join(home, 'parts'));
  await writeFile(join(home, 'own.mjs'), definition);
  vi.stubEnv('LASTRO_PIPELINES', home);
  const runLastro = openRunLastro({ home, stopping: stopping.signal });
  const options = { signal: new AbortController().signal, warm: true };
  const seen = async (note: string): Promise<{ pid: number }> => {
    await writeFile(join(home, 'parts/note.mjs'), `export const note = '${note}';`);
    const { stdout } = await runLastro(['pipeline', 'list', '--json'], options);
    return JSON.parse((JSON.parse(stdout) as { about: string }[]).at(-1)?.about ?? '') as { pid: number };
  };

  const { pid } = await seen('first');
  expect(await seen('second')).toEqual({ pid, note: 'second' });
  expect(await runLastro(['pipeline', 'nothing'], options)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('unknown command'),
  });
  const second = await seen('timer');
  expect(second.pid).not.toBe(pid);
  expect(() => process.kill(second.pid, 0)).toThrow('ESRCH');
});

it('an idle process does not outlive the jobs', async () => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-idle-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  await writeFile(join(home, 'own.mjs'), definition.replace(/^import .*/, "const note = '';"));

  const { signal } = new AbortController();
  const afterJobs = new AsyncDisposableStack();
  const runLastro = openRunLastro({ home, stopping: signal, afterJobs });
  const { stdout } = await runLastro(['pipeline', 'list', '--json'], {
    signal,
    warm: true,
    env: { LASTRO_PIPELINES: home },
  });
  const { pid } = JSON.parse((JSON.parse(stdout) as { about: string }[]).at(-1)?.about ?? '') as {
    pid: number;
  };
  expect(process.kill(pid, 0)).toBe(true);

  await afterJobs.disposeAsync();
  expect(() => process.kill(pid, 0)).toThrow('ESRCH');
});

it('a command that does not stop is killed, and fails with the reason', async () => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-hanging-'));
  const [stopping, killing] = [new AbortController(), new AbortController()];
  onTestFinished(() => {
    killing.abort();
    return rm(home, { recursive: true, force: true });
  });
  const mark = join(home, 'hanging');
  await writeFile(
    join(home, 'own.mjs'),
    `(await import('node:fs')).writeFileSync('${mark}', ''); await new Promise(() => setInterval(() => {}, 1000));`,
  );

  const runLastro = openRunLastro({ home, stopping: stopping.signal, killing: killing.signal });
  const ended = runLastro(['pipeline', 'list'], { signal: stopping.signal, env: { LASTRO_PIPELINES: home } });
  await expect.poll(() => existsSync(mark), { timeout: 60_000 }).toBe(true);
  stopping.abort();
  killing.abort(new Error('too late'));

  expect(await ended).toMatchObject({ code: 1, killedBecause: 'too late', isStopped: false });
});
