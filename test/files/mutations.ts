import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const script = fileURLToPath(new URL('./mutation-process.ts', import.meta.url));
const idleTimeoutMs = 120_000;

/**
 * Feeds mutated inputs to the parsers, in a child process with a small heap. Returns a description of what
 * went wrong, or an empty string.
 */
export const runMutations = async (seed: number, count: number, target?: string): Promise<string> => {
  const args = ['--max-old-space-size=256', script, String(seed), String(count), ...(target ? [target] : [])];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const hang = setTimeout(() => child.kill('SIGKILL'), idleTimeoutMs);
  let last = '';
  child.stdout.on('data', (chunk: Buffer) => {
    hang.refresh();
    last = chunk.toString().trimEnd().split('\n').at(-1) ?? '';
  });
  const [errors, [code, signal]] = await Promise.all([text(child.stderr), once(child, 'close')]);
  clearTimeout(hang);
  return code === 0
    ? ''
    : `seed ${seed}, case ${last}, ended with ${code ?? signal}\n${errors.slice(0, 4_000)}`;
};
