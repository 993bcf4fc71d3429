// @module-tag slow
import { fork } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-sandbox-'));
});
afterEach(() => rm(home, { recursive: true }));

const start = async (...args: string[]) => {
  const child = fork(fileURLToPath(new URL('./main.ts', import.meta.url)), ['--home', home, ...args], {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    execArgv: [],
  });
  let errors = '';
  child.stderr?.on('data', (chunk) => {
    errors += String(chunk);
  });
  const ended = new Promise<number | null>((resolve) => child.once('close', resolve));
  const ready = await Promise.race([
    new Promise<{ url: string; issuer: string }>((resolve) => child.once('message', resolve as never)),
    ended.then(() => undefined),
  ]);
  return { child, ready, ended, errors: () => errors };
};

describe('sandbox process', () => {
  it('the sandbox process reports its addresses, serves requests and exits on SIGTERM', async () => {
    const { child, ready, ended, errors } = await start('--port', '0', '--companies', '10');
    const areas = await fetch(`${ready?.url}/parametrizador/v1/areas/CRD01`);
    expect(areas.status).toBe(200);
    expect(ready?.issuer).toBe(`${ready?.url}/oidc`);
    child.kill('SIGTERM');
    expect(await ended).toBe(0);
    expect(errors()).toBe('');
  });

  it('the sandbox process exits when its parent process disconnects', async () => {
    const { child } = await start('--port', '0', '--companies', '0');
    // Do not wait for 'close': Node does not emit it for a child process whose IPC channel the parent closed.
    const gone = new Promise((resolve) => child.once('exit', resolve));
    child.disconnect();
    expect(await gone).toBe(0);
  });

  it('the sandbox process prints a one-line error if it cannot start', async () => {
    const { ready, ended, errors } = await start('--port', '0', '--host', '0.0.0.0');
    expect(ready).toBeUndefined();
    expect(await ended).toBe(1);
    expect(errors()).toMatch(/^lastro sandbox: the sandbox must listen on a loopback address[^\n]*\n$/);
  });
});
