import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { isDecided, openDesk, orderOf } from '../services/builders/desk.ts';
import { startService } from '../services/servers/service-process.ts';

const pipeline = `export default ({ definePipeline }) => definePipeline({
  name: 'lista', about: 'A list', windows: { full: true, every: 'day' },
  source: { kind: 'custom', name: 'list', read: async () => ({ body: Buffer.from('[{"id":1}]'), address: 'test', next: null }) },
  silver: { columns: { id: { type: 'int' } }, key: ['id'] },
  checks: [{ kind: 'sql', name: 'teto', sql: 'SELECT * FROM silver.lista', severity: 'critical' }],
});`;

it('beside a desk worker, a data worker that starts, works and dies takes no order, resolves no alert and removes no schedule', {
  timeout: 900_000,
}, async () => {
  await using opened = new AsyncDisposableStack();
  const desk = await openDesk({ worker: false });
  opened.defer(desk.close);
  const folder = join(desk.home, 'files');
  await mkdir(join(folder, 'sql/gold'), { recursive: true });
  await mkdir(join(folder, 'pipelines'));
  await writeFile(join(folder, 'pipelines/lista.mjs'), pipeline);
  await writeFile(
    join(folder, 'sql/gold/um.sql'),
    'SELECT id FROM silver.lista\n-- alert: um (critical)\nSELECT id FROM result\n',
  );

  const names = async (sql: string): Promise<string[]> =>
    (await desk.db.query(sql)).rows.map(({ name }) => name);
  const schedules = () => names('SELECT name FROM pgboss.schedule');
  const untilFiring = (...expected: string[]) =>
    vi.waitFor(
      async () =>
        expect(await names(`SELECT name FROM alerts WHERE state = 'firing'`)).toEqual(
          expect.arrayContaining(expected),
        ),
      { timeout: 400_000, interval: 1_000 },
    );
  const startWorker = async (env: Record<string, string>) => {
    const worker = await startService('worker', {
      DATABASE_URL: desk.databaseUrl,
      LASTRO_HOME: desk.home,
      CERTIFICATE_KEYS: join(desk.home, 'signing-keys.json'),
      LASTRO_WORKER_PORT: '0',
      ...env,
    });
    opened.defer(worker.stop);
    return worker;
  };
  const deskSettings = {
    WORKER_ROLE: 'desk',
    OIDC_ISSUER: desk.sandbox.issuer,
    PARTNERS_URL: desk.sandbox.url,
    PARTNERS_TIMEOUT_MS: '30000',
    DRILL_SCHEDULE: 'weekly',
    ARCHIVE_SCHEDULE: 'weekly',
    AWS_ENDPOINT_URL: desk.sandbox.url,
  };

  await (await startWorker(deskSettings)).stop();
  const before = await schedules();
  expect(before).toEqual(expect.arrayContaining(['archive', 'drill']));

  const { orderKey } = await desk.place(orderOf('alone'));
  const data = await startWorker({
    WORKER_ROLE: 'data',
    LASTRO_PIPELINES: join(folder, 'pipelines'),
    LASTRO_TRANSFORMS: join(folder, 'sql'),
  });
  await vi.waitFor(async () => expect(await names('SELECT kind AS name FROM runs')).toContain('pipeline'), {
    timeout: 300_000,
    interval: 1_000,
  });
  expect(await names(`SELECT state AS name FROM pgboss.job WHERE name = 'assembly'`)).toEqual(['created']);

  await startWorker(deskSettings);
  expect(await desk.until(orderKey, isDecided)).toMatchObject({ status: 'completed' });
  await untilFiring('CheckFailed', 'TransformAlert');

  process.kill(data.line.pid, 'SIGKILL');
  expect(await desk.decide(orderOf('joint'))).toMatchObject({ status: 'completed' });
  await untilFiring('CheckFailed', 'TransformAlert', 'DataWorkerGone');

  expect(await names(`SELECT name FROM alerts WHERE state = 'resolved'`)).toEqual([]);
  expect(await schedules()).toEqual(expect.arrayContaining(before));
});
