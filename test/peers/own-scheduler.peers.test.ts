// Ten days under `lastro worker --role data --once`, on PostgreSQL with the documented roles and on SeaweedFS.
// libfaketime moves the clocks of PostgreSQL and Lastro. LASTRO_TEST_LAUNCHER names an installed package's `lastro`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import { ownPostgres, ownPostgresMissing } from '../services/servers/own-postgres.ts';
import { hasSeaweed, seaweedKeys, startSeaweed } from '../services/servers/seaweed.ts';

const launcher = process.env['LASTRO_TEST_LAUNCHER'] ?? join(import.meta.dirname, '../../bin/lastro.js');
const [faketime] = globSync('/usr/lib/*/faketime/libfaketime.so.1');
const missing =
  ownPostgresMissing ?? (faketime && hasSeaweed() ? undefined : 'needs libfaketime and SeaweedFS');

/** Noon on a day of March 2025. */
const noonOf = (day: number): Date => new Date(Date.UTC(2025, 2, day, 12));
const dateOf = (day: number): string => noonOf(day).toISOString().slice(0, 10);
const patience = { timeout: 600_000, interval: 500 };

const files = {
  'pipelines/pagamentos.mjs': `export default ({ definePipeline }) => definePipeline({
    name: 'pagamentos', about: 'Payments', windows: [{ every: 'day', from: '${dateOf(0)}' }],
    source: { kind: 'http', base: { env: 'BANK_URL', default: 'https://bank.example' }, path: '/pagamentos?de={from:date}&ate={to:date}' },
    silver: { columns: { dia: { type: 'date' }, valor: { type: 'int' } }, key: ['dia'] },
    gold: [{ name: 'pago', key: ['mes'], sql: 'SELECT month(dia) AS mes, sum(valor)::bigint AS total FROM silver.pagamentos GROUP BY ALL' }],
  });`,
  // Each day brings one event.
  'transforms/gold/volume.sql':
    'SELECT count(*) AS n FROM raw.events\n-- alert: volume (critical)\nSELECT n FROM result WHERE n BETWEEN 3 AND 7\n',
  'routes.yml':
    '{ receivers: { ana: { name: Ana, addresses: [{ webhook: PAGER }] } }, routes: [{ tell: ana }] }',
  'visitas.csv': `dia\n${Array.from({ length: 20 }, (_, at) => dateOf(at - 25)).join('\n')}\n`,
};

const tablesSql = `SELECT (SELECT list(document ORDER BY document) FROM raw.events)::text AS events,
  (SELECT list((dia, valor) ORDER BY dia) FROM silver.pagamentos)::text AS payments,
  (SELECT sum(total) FROM gold.pago)::int AS paid, (SELECT n FROM gold.volume)::int AS volume,
  (SELECT list(dia ORDER BY dia) FROM loja.visitas)::text AS visits`;

/** The bank's payments API, with one payment a day, and its pager. */
const startBank = async () => {
  const bank = { pages: [] as string[], onRead: (): void => {} };
  const server = createServer(async (request, response) => {
    if (request.method === 'POST') {
      for (const { labels, status } of JSON.parse(await text(request)).alerts)
        bank.pages.push(`${labels.alertname} ${status}`);
      return response.end();
    }

    bank.onRead();
    const { de = '', ate = '' } = Object.fromEntries(new URL(request.url ?? '', 'http://bank').searchParams);
    const payments = Array.from({ length: 11 }, (_, day) => ({ dia: dateOf(day), valor: day }));
    return response.end(JSON.stringify(payments.filter(({ dia }) => de <= dia && dia < ate)));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');

  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return Object.assign(bank, { url, [Symbol.dispose]: () => server.close().closeAllConnections() });
};

/** Installs Lastro on day 1. Every command has a new LASTRO_HOME. */
const install = async (
  opened: AsyncDisposableStack,
  folder: string,
  name: string,
  settings: NodeJS.ProcessEnv,
) => {
  const server = opened.use(await ownPostgres(join(folder, name)));
  let clock: NodeJS.ProcessEnv = {};
  const beginDay = async (day: number): Promise<void> => {
    if (day > 1) await server.stop();
    const seconds = Math.round((noonOf(day).getTime() - Date.now()) / 1_000);
    clock = {
      LD_PRELOAD: faketime,
      FAKETIME: String(seconds),
      DONT_FAKE_MONOTONIC: '1',
      NO_FAKE_STAT: '1',
      FAKETIME_FORCE_MONOTONIC_FIX: '0',
    };
    await server.start(clock);
  };

  const start = async (args: string[], url = server.deskUrl) => {
    const env = {
      ...settings,
      ...clock,
      DATABASE_URL: url,
      OBJECT_STORE: `s3://lake/${name}`,
      LASTRO_HOME: await mkdtemp(join(folder, 'home-')),
    };
    const child = spawn(process.execPath, [launcher, ...args], { cwd: folder, env, detached: true });
    const kill = (): void => {
      if (child.pid && child.exitCode === null && child.signalCode === null)
        process.kill(-child.pid, 'SIGKILL');
    };
    opened.defer(kill);

    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    return { kill, ended: ended.then(([stdout, stderr]) => ({ stdout, stderr, code: child.exitCode })) };
  };
  const run = async (args: string[], url?: string): Promise<string> => {
    const { code, stdout, stderr } = await (await start(args, url)).ended;
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  };

  await server.init();
  await beginDay(1);
  await server.createRoles();
  await run(['schema', 'upgrade', '--grant-to', 'lastro_desk'], server.ownerUrl);
  await run([
    'consolidate',
    'schedule',
    'add',
    's3://lake/inbox',
    '--table',
    'raw.events',
    '--cron',
    '30 2 * * *',
  ]);
  await run(['load', 'visitas.csv', '--table', 'loja.visitas']);
  await run(['retention', 'loja.visitas', '--period', '1mo', '--column', 'dia', '--confirm', '0']);
  return { server, beginDay, start, run };
};

it('ten days of passes, with a missed day, a kill and two at once, give the tables of a permanent worker', {
  timeout: 1_500_000,
}, async ({ skip }) => {
  if (missing) skip(missing);
  await using opened = new AsyncDisposableStack();
  const { path: folder } = opened.use(await mkdtempDisposable(join(tmpdir(), 'lastro-scheduler-')));
  await chmod(folder, 0o755);
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), content);
  }

  // Its clock cannot be moved, so it would refuse the signatures' dates.
  const s3 = await startSeaweed({ checksSignatures: false });
  opened.defer(s3.stop);
  const bank = opened.use(await startBank());
  const settings = {
    PATH: process.env['PATH'],
    NODE_COMPILE_CACHE: join(folder, 'compiled'),
    MIGRATE_AT_START: 'false',
    AWS_ENDPOINT_URL: s3.endpoint,
    AWS_ACCESS_KEY_ID: seaweedKeys.accessKeyId,
    AWS_SECRET_ACCESS_KEY: seaweedKeys.secretAccessKey,
    PERSON_ID_KEY: 'ab'.repeat(32),
    LASTRO_PIPELINES: 'pipelines',
    LASTRO_TRANSFORMS: 'transforms',
    LASTRO_WORKER_PORT: '0',
    BANK_URL: bank.url,
  };
  const paging = {
    ALERT_ROUTES: 'routes.yml',
    PAGER: bank.url,
    WEBHOOK_ALLOW_PRIVATE: 'true',
    WEBHOOK_SECRET: `whsec_${'a'.repeat(32)}`,
  };

  const scheduled = await install(opened, folder, 'scheduled', { ...settings, ...paging });
  const pass = ['worker', '--role', 'data', '--once', '--json'];
  const kindsRun = async (): Promise<string[]> => {
    const { runs }: { runs: { kind: string; subject: string }[] } = JSON.parse(await scheduled.run(pass));
    // The built-in list of holidays needs no source, so every worker with pipelines loads it.
    return runs.filter(({ subject }) => !subject.includes('feriados')).map(({ kind }) => kind);
  };
  const everything = [
    'consolidate',
    'table_retention',
    'pipeline',
    // One run for each derived table: gold.pago and gold.volume.
    'transform',
    'transform',
    'maintenance',
    'maintenance',
  ];

  for (let day = 1; day <= 10; day++) {
    await fetch(`${s3.endpoint}/lake/inbox/${day}.json`, { method: 'PUT', body: JSON.stringify({ day }) });
    if (day === 4) continue;
    if (day > 1) await scheduled.beginDay(day);

    if (day === 3) {
      expect((await Promise.all([kindsRun(), kindsRun()])).flat()).toEqual(everything);
      const checked = await (await scheduled.start([...pass, '--check'])).ended;
      expect(checked).toMatchObject({ code: 1, stderr: expect.stringContaining('--check: TransformAlert') });
    } else if (day === 6) {
      const killed = await scheduled.start(pass);
      bank.onRead = killed.kill;
      expect((await killed.ended).code).toBeNull();
      expect(await kindsRun()).toEqual(everything.slice(2));
    } else {
      expect(await kindsRun(), `day ${day}`).toEqual(everything);
    }
  }
  expect(bank.pages).toEqual(['TransformAlert firing', 'TransformAlert resolved']);

  const query = ['sql', tablesSql, '--json'];
  const tables = await scheduled.run(query);
  expect(tables).toMatch(/"paid": ?45,\s*"volume": ?10,\s*"visits": ?"\[2025-02-1[01],/);

  // The permanent worker starts on the first day, and catches up on the tenth.
  const permanent = await install(opened, folder, 'permanent', settings);
  await permanent.run(['consolidate', 's3://lake/empty', '--table', 'raw.events']);
  const workUntil = async (...awaited: string[]): Promise<void> => {
    const doneToday = `SELECT CASE kind WHEN 'transform' THEN subject ELSE kind END FROM runs
      WHERE state = 'done' AND started_at > current_date`;
    const worker = await permanent.start(['worker', '--role', 'data']);
    await vi.waitFor(
      async () => expect(await permanent.server.query(doneToday)).toEqual(expect.arrayContaining(awaited)),
      patience,
    );
    worker.kill();
    await worker.ended;
  };
  await workUntil('gold.pago', 'gold.volume');
  await permanent.beginDay(10);
  await workUntil('table_retention', 'gold.pago', 'gold.volume');

  expect(await permanent.run(query)).toBe(tables);
});
