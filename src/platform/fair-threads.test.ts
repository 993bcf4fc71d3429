import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { openFairThreads } from './fair-threads.ts';

const folder = await mkdtemp(join(tmpdir(), 'lastro-threads-'));
afterAll(() => rm(folder, { recursive: true }));
const file = join(folder, 'wait.mjs');
await writeFile(file, 'export default (gate) => Atomics.wait(gate, 0, 0);');
const run = openFairThreads<Int32Array, string>(pathToFileURL(file));
const gateOf = (isOpen: boolean) => new Int32Array(new SharedArrayBuffer(4)).fill(Number(isOpen));

it('the thread pool serves one caller while another has more blocked tasks than there are threads', async () => {
  const gate = gateOf(false);
  const blocked = Array.from({ length: 300 }, () => run('greedy', gate));
  expect(await run('modest', gateOf(true))).toBe('not-equal');
  Atomics.store(gate, 0, 1);
  Atomics.notify(gate, 0);
  expect(await Promise.all(blocked)).toHaveLength(300);
});

it("the thread pool aborts a task at its timeout, and then runs the caller's next task", async () => {
  const [stuck, next] = [run('one', gateOf(false), { timeoutMs: 50 }), run('one', gateOf(true))];
  await expect(stuck).rejects.toMatchObject({ name: 'AbortError' });
  expect(await next).toBe('not-equal');
});

it.skipIf(process.platform !== 'linux')(
  'the thread pool runs tasks at a lower priority than the main thread',
  async () => {
    const module = join(folder, 'priority.mjs');
    await writeFile(module, "import { getPriority } from 'node:os'; export default () => getPriority();");
    const own = getPriority();
    expect(await openFairThreads<null, number>(pathToFileURL(module))('one', null)).toBe(
      Math.min(19, own + 5),
    );
    expect(getPriority()).toBe(own);
  },
);
