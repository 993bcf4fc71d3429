import { chmod, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { mintToken } from '../../sandbox/token.ts';
import { runInFolder } from '../services/builders/in-folder.ts';
import { npmStart, processesNaming } from '../services/servers/lastro-process.ts';

const project = await mkdtemp(join(tmpdir(), 'lastro-down-'));
await chmod(project, 0o711);
const [home, subfolder] = [join(project, '.lastro'), join(project, 'scripts')];
await mkdir(subfolder);
const lastro = async (...args: string[]) => {
  const { exitCode, stdout } = await runInFolder(subfolder, [...args, '--json']);
  return { exitCode, ...JSON.parse(stdout) };
};

afterAll(async () => {
  await runInFolder(subfolder, ['down']);
  await rm(project, { recursive: true, force: true });
});

it('from a subfolder, `status`, `access withdraw` and `down` all act on the running `lastro up`', async () => {
  const up = await npmStart(home);
  const { api, portal, issuer, pid } = up.addresses ?? expect.unreachable(up.stderr());
  expect(await lastro('status')).toMatchObject({
    home,
    up: { pid, api, portal },
    processes: { api: 1, worker: 1 },
  });
  const { token } = await mintToken({ issuer: issuer ?? '', home, area: 'CRD01', scope: 'orders:read' });
  const status = async (): Promise<number> =>
    (await fetch(`${api}/v1/areas`, { headers: { authorization: `Bearer ${token}` } })).status;
  expect(await status()).toBe(200);
  await lastro('access', 'withdraw', 'area-CRD01', '--reason', 'Leaked secret');
  await expect.poll(status).toBe(403);
  expect(await lastro('down')).toMatchObject({ exitCode: 0, stopped: ['lastro up', 'PostgreSQL'] });
  expect(await up.ended).toBe(0);
  expect(await processesNaming(home)).toEqual([]);
});

it('`lastro down` stops the database that a killed `lastro up` left running', async () => {
  const up = await npmStart(home);
  process.kill((up.addresses ?? expect.unreachable(up.stderr())).pid, 'SIGKILL');
  await up.ended;
  expect(await lastro('status')).toMatchObject({ up: null, database: { state: 'running' } });
  expect(await lastro('down')).toMatchObject({ exitCode: 0, stopped: ['PostgreSQL'] });
  expect(await lastro('status')).toMatchObject({ database: { state: 'stopped' } });
});
