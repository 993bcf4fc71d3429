import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { freePort } from './free-port.ts';

it('gives no port twice, even to another process before a program listens on it', async () => {
  // Two random samples of this size have eight ports in common, on average.
  const length = 400;
  const ours = await Promise.all(Array.from({ length }, freePort));

  const script = `
    import { freePort } from ${JSON.stringify(import.meta.resolve('./free-port.ts'))};
    console.log(JSON.stringify(await Promise.all(Array.from({ length: ${length} }, freePort))));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);

  expect(new Set([...ours, ...JSON.parse(stdout)]).size).toBe(2 * length);
});
