import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { readUpRecord } from '../../src/entry/home-lock.ts';
import { eventually, orderOf } from '../services/builders/desk.ts';
import { freePort } from '../services/runner/free-port.ts';

const program = fileURLToPath(new URL('../../src/entry/lastro.ts', import.meta.url));

/** The commands of the runbook's section on the embedded database, as they are printed. */
const runbookCommands = async (): Promise<string[]> => {
  const text = await readFile(new URL('../../docs/runbooks/database-lost.md', import.meta.url), 'utf8');
  const section = text.split('\n## ').find((part) => part.startsWith('Embedded PostgreSQL')) ?? '';
  return [...section.matchAll(/```sh\n(.*?)\n *```/gs)].flatMap(([, block = '']) =>
    block.split('\n').map((line) => line.trim()),
  );
};

const isService = (command: string): boolean => /^npx lastro (up|backup)$/.test(command);

it('the runbook for a lost database, followed as typed, ends with a working installation', async () => {
  await using opened = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-runbook-'));
  opened.defer(() => rm(folder, { recursive: true, force: true }));
  // Put a fake `npx` on the PATH, so that `npx lastro` runs this checkout.
  await mkdir(join(folder, 'bin'));
  await writeFile(
    join(folder, 'bin', 'npx'),
    `#!/bin/sh\nshift\nexec "${process.execPath}" "${program}" "$@"\n`,
    { mode: 0o755 },
  );
  const home = join(folder, 'home');
  const env = {
    ...process.env,
    PATH: `${join(folder, 'bin')}:${process.env['PATH']}`,
    LASTRO_HOME: home,
    BACKUP_STORE: pathToFileURL(join(folder, 'backups')).href,
    LASTRO_PORT: '0',
    LASTRO_SANDBOX_PORT: String(await freePort()),
  };
  const run = async (command: string): Promise<string> =>
    (await promisify(execFile)('sh', ['-c', command], { env })).stdout;
  const stop = async (child: ChildProcess, signal: NodeJS.Signals): Promise<void> => {
    if (child.exitCode === null && child.signalCode === null && child.kill(signal)) await once(child, 'exit');
  };
  const startService = async (command: string): Promise<ChildProcess> => {
    const child = spawn('sh', ['-c', `exec ${command}`], { env, stdio: ['ignore', 'pipe', 'ignore'] });
    opened.defer(() => stop(child, 'SIGTERM'));
    await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
    expect(child.exitCode, command).toBeNull();
    return child;
  };
  const call = async (path: string, body?: object): Promise<Response> => {
    const token = (await run('npx lastro token --area CRD01')).trim();
    return fetch(`${(await readUpRecord(home))?.api}${path}`, {
      method: body ? 'POST' : 'GET',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: body && JSON.stringify(body),
    });
  };
  const decide = async (): Promise<string> => {
    const path = (await call('/v1/orders', orderOf('alone'))).headers.get('location') ?? '';
    await eventually(
      'a decision',
      async () => (await (await call(path)).text()).includes('"status":"completed"') || undefined,
    );
    return path;
  };
  const untilCopied = () =>
    eventually('orders that wait for their copy', async () => {
      const metrics = await (await fetch(`${(await readUpRecord(home))?.api}/metrics`)).text();
      return /^lastro_wal_copied\S* 1$/m.test(metrics) || undefined;
    });
  const untilExported = (orders: number) =>
    eventually('orders in the lake', async () => {
      const csv = await run('npx lastro sql --csv "SELECT count(*) FROM gold.envelopes"').catch(() => '');
      return Number(csv.trim().split('\n').at(-1)) === orders || undefined;
    });

  const services = [await startService('npx lastro up'), await startService('npx lastro backup')];
  await untilCopied();
  const before = await decide();
  await untilExported(1);
  await run('npx lastro access withdraw area-CRD02 --reason "Chave vazada"');
  const server = Number(
    (await readFile(join(home, 'postgres', 'data', 'postmaster.pid'), 'utf8')).split('\n')[0],
  );
  for (const service of services) await stop(service, 'SIGKILL');
  process.kill(server, 'SIGKILL');
  await rm(join(home, 'postgres', 'data'), { recursive: true, force: true, maxRetries: 10 });
  await expect(run('npx lastro up')).rejects.toThrow('docs/runbooks/database-lost.md');

  const commands = await runbookCommands();
  expect(commands).toContain('npx lastro restore');
  for (const command of commands) {
    if (isService(command)) await startService(command);
    else if (command === 'npx lastro restore')
      expect(await run(command)).toMatch(/The database and the object store agree\.\n$/);
    else await run(command);
  }

  expect(await (await call(before)).json()).toMatchObject({ status: 'completed' });
  await untilCopied();
  await decide();
  await untilExported(2);
  expect(await run('npx lastro access list')).toContain('area-CRD02');
  expect(JSON.parse(await run('npx lastro drill --json'))).toMatchObject({
    lostSeconds: 0,
    earlier: { backup: expect.any(String) },
  });
});
