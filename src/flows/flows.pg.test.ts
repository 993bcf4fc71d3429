// @module-tag slow

import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type Desk, openDesk } from '../../test/services/builders/desk.ts';
import { writeFiles } from '../../test/services/builders/transforms.ts';
import { commandGroups } from '../entry/commands/groups.ts';
import { registerFile } from '../platform/cli/registered-files.ts';
import { runUnderLease } from '../platform/jobs/runs.ts';
import type { Flow, LineageNode, QuarantinePage, RunSummary, RunView } from './schema.ts';

let desk: Desk;
const tokens = { analyst: '', admin: '', area: '', viewer: '' };

const lastro = async (...args: string[]) =>
  runCommand((await commandGroups[args[0]].load()).register, args, {
    pool: desk.db,
    env: { LASTRO_HOME: desk.home },
  });

const load = async (name: string, text: string, table: string, ...options: string[]) => {
  await writeFile(join(desk.home, name), text);
  return lastro('load', join(desk.home, name), '--table', table, ...options).catch((error: unknown) => error);
};

const get = <Body>(path: string, as = tokens.analyst) => desk.call<Body>('GET', `/v1${path}`, { as });
const flows = async (as?: string) => (await get<{ items: Flow[] }>('/flows', as)).body.items;
const flow = async (name: string) => (await flows()).find((one) => one.name === name);
const retry = (runId = '', as = tokens.analyst) => desk.call('POST', `/v1/runs/${runId}/retry`, { as });

const runPipeline = async (): Promise<void> => {
  await using api = createServer((_, response) =>
    response
      .setHeader('content-type', 'application/json')
      .end('[{"id":1,"rate":5},{"id":2,"rate":50},{"id":3,"rate":500}]'),
  ).listen(0, '127.0.0.1');
  await once(api, 'listening');

  const file = join(desk.home, 'rates.mjs');
  await writeFile(
    file,
    `export default ({ definePipeline }) => definePipeline({
      name: 'rates', about: 'Taxas', windows: { full: true, every: 'day' }, freshness: { hours: 1000 },
      source: { kind: 'http', base: { env: 'RATES_URL', default: 'http://127.0.0.1:${(api.address() as AddressInfo).port}' }, path: '/' },
      silver: { columns: { id: { type: 'int', required: true }, rate: { type: 'int' } }, key: ['id'], budget: { rows: 10 } },
      checks: [
        { kind: 'range', column: 'rate', max: 100, onFail: 'quarantine' },
        { kind: 'range', name: 'low rates', column: 'rate', max: 10 },
        { kind: 'row_count', name: 'enough', min: 50 },
      ],
    });`,
  );
  await registerFile({ config: () => desk.parts.config, stderr: process.stderr }, 'pipelines', file);
  await lastro('pipeline', 'run', 'rates');
};

beforeAll(async () => {
  desk = await openDesk({ worker: false });
  tokens.analyst = await desk.token('*', 'ops:read ops:write lake:read');
  tokens.admin = await desk.token('*', 'admin');
  tokens.area = await desk.token('CRD01', 'ops:read ops:write lake:read');
  tokens.viewer = await desk.token('*', 'ops:read');

  await load('a.csv', 'id,Valor Pago\n1,10\n2,20\n', 'app.paid', '--readers', 'lake');
  await load('b.csv', 'id,Valor Pago\n3,30\n4,Marta Viana\n5,50\n', 'app.paid');
  await load('c.csv', 'id,n\n1,Nuno Teles\n', 'app.closed', '--type', 'n=long', '--readers', 'admin');
  await mkdir(join(desk.home, 'inbox'));
  await writeFile(join(desk.home, 'inbox/a.json'), '{"a":1}\n');
  await lastro('consolidate', join(desk.home, 'inbox'), '--table', 'app.events');
  await runPipeline();
});
afterAll(() => desk.close());

it('lists every data flow with its last run, those with the worst problems first', async () => {
  expect(await flows()).toMatchObject([
    { kind: 'load', name: 'app.closed', problems: ['failed'], succeededAt: null },
    {
      kind: 'pipeline',
      table: 'silver.rates',
      problems: ['checks', 'quarantine'],
      failingChecks: [
        { name: 'low rates', failingRows: 1, figure: null },
        { name: 'enough', failingRows: 0, figure: '2' },
      ],
      freshness: { targetHours: 1_000, isLate: false },
      quarantine: { entries: 1 },
    },
    {
      name: 'app.paid',
      problems: ['quarantine'],
      lastRun: { rows: 2, quarantined: 1 },
      quarantine: { entries: 1 },
    },
    { kind: 'consolidate', name: 'app.events', problems: [], lastRun: { state: 'done', rows: 1 } },
  ]);
});

it("pages through a flow's runs, newest first", async () => {
  type Page = { items: RunSummary[]; next: string | null };
  const first = (await get<Page>('/flows/load/app.paid/runs?limit=1')).body;
  const second = (await get<Page>(`/flows/load/app.paid/runs?limit=1&cursor=${first.next}`)).body;

  expect([...first.items, ...second.items].map(({ source }) => source.slice(-5))).toEqual(['b.csv', 'a.csv']);
  expect(second.next).toBeNull();
});

it('says where and why a row was quarantined, and shows its values only to a reader of the quarantine table', async () => {
  const path = '/flows/load/app.paid/quarantine';
  const plain = await get<QuarantinePage>(path);
  expect(plain.body).toMatchObject({
    reasons: [{ reason: 'value', entries: 1 }],
    mayReadContent: false,
    items: [{ position: '3', column: 'valor_pago', columnType: 'decimal(18, 2)' }],
  });
  expect(plain.text).not.toContain('Marta');
  expect((await get(`${path}?content=true`)).status).toBe(403);
  expect((await get('/flows/pipeline/rates/quarantine?content=true', tokens.viewer)).status).toBe(403);
  expect((await get(path, tokens.admin)).text).not.toContain('Marta');

  const whole = await get<QuarantinePage>(`${path}?content=true`, tokens.admin);
  expect(whole.body.items).toMatchObject([{ content: '["4","Marta Viana"]' }]);
  const { rows } = await desk.db.query(
    `SELECT recurso FROM trilha_auditoria WHERE acao = 'lake.read_personal'`,
  );
  expect(rows).toEqual([{ recurso: 'app.paid_quarantine' }]);
});

it("leaves the rejected value out of a run's error", async () => {
  const { error } = (await flow('app.closed'))?.lastRun ?? {};

  expect(error).toContain('Line 2: column "n": expected long, found "…"');
  expect(error).not.toContain('Nuno');
});

it('shows a token of one area only the flows of tables that it may read', async () => {
  const { runId } = (await flow('app.closed'))?.lastRun ?? {};
  const names = (await flows(tokens.area)).map(({ name }) => name);

  expect(names).toContain('app.paid');
  expect(names).not.toContain('app.closed');
  for (const path of [`/runs/${runId}`, '/flows/load/app.closed/runs', '/flows/load/app.closed/quarantine'])
    expect((await get(path, tokens.area)).status).toBe(404);
});

it('queues a failed run again for a token of all areas with ops:write, and audits it', async () => {
  const { runId } = (await flow('app.closed'))?.lastRun ?? {};
  const queued = async () =>
    (await desk.parts.jobs.overview()).find(({ queue }) => queue === 'load')?.waiting;

  for (const as of [tokens.viewer, tokens.area]) expect((await retry(runId, as)).status).toBe(403);
  expect((await retry((await flow('app.paid'))?.lastRun?.runId)).status).toBe(409);
  expect(await queued()).toBe(0);

  expect((await retry(runId)).status).toBe(202);
  expect(await queued()).toBe(1);
  const { rows } = await desk.db.query(`SELECT recurso FROM trilha_auditoria WHERE acao = 'run.retry'`);
  expect(rows).toEqual([{ recurso: runId }]);
});

it('refuses to retry a load that would replace what a later run wrote', async () => {
  await load('d.csv', 'n\nx\n', 'app.daily', '--replace', '--type', 'n=long');
  const { runId } = (await flow('app.daily'))?.lastRun ?? {};
  expect((await get<RunView>(`/runs/${runId}`)).body.retry).toBe('possible');

  await load('e.csv', 'n\n1\n', 'app.daily', '--replace');

  expect((await get<RunView>(`/runs/${runId}`)).body.retry).toBe('would_overwrite');
  expect((await retry(runId)).status).toBe(409);
});

it('stops counting the quarantined rows of a load that was rolled back', async () => {
  await lastro('load', 'rollback', (await flow('app.paid'))?.lastRun?.runId ?? '');

  expect(await flow('app.paid')).toMatchObject({ problems: [], quarantine: null });
});

it('marks a table as behind until the consolidation that it reads has recovered', async () => {
  const folder = join(desk.home, 'transforms');
  await mkdir(join(folder, 'app'), { recursive: true });
  await writeFile(join(folder, 'app/total.sql'), 'SELECT count(*) AS n FROM app.events');
  const env = { LASTRO_HOME: desk.home, LASTRO_TRANSFORMS: folder };
  await runCommand((await commandGroups.transform.load()).register, ['transform', 'run'], {
    pool: desk.db,
    env,
  });

  const run = {
    kind: 'consolidate',
    subject: 'app.events',
    source: 'inbox',
    origin: { trigger: 'schedule', startedBy: 'lastro' },
  } as const;
  await runUnderLease({ pool: desk.db, clock: () => new Date() }, run, () =>
    Promise.reject(new Error('denied')),
  ).catch(() => {});
  expect(await flow('app.total')).toMatchObject({ problems: [], behind: ['app.events'] });

  await lastro('consolidate', join(desk.home, 'inbox'), '--table', 'app.events');
  expect(await flow('app.total')).not.toHaveProperty('behind');
});

it('shows each token only its own part of the lineage', async () => {
  const folder = join(desk.home, 'transforms');
  await writeFiles(folder, {
    'app/open.sql': '-- readers: lake\nSELECT count(*) AS n FROM app.paid',
    'app/secret.sql': '-- readers: admin\nSELECT count(*) AS n FROM app.paid, app.events',
  });
  const env = { LASTRO_HOME: desk.home, LASTRO_TRANSFORMS: folder };
  await runCommand((await commandGroups['transform'].load()).register, ['transform', 'run'], {
    pool: desk.db,
    env,
  });
  const lineage = async (as: string) => (await get<{ items: LineageNode[] }>('/lineage', as)).body.items;

  expect(await lineage(tokens.viewer)).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ id: 'app.secret', reads: ['app.events', 'app.paid'], mayQuery: false }),
      expect.objectContaining({ id: 'app.closed', flow: expect.objectContaining({ kind: 'load' }) }),
      expect.objectContaining({ id: 'silver.rates', reads: ['bronze.rates'], state: 'stored' }),
    ]),
  );

  const ofArea = await lineage(tokens.area);
  expect(ofArea.map(({ id }) => id)).toEqual(expect.arrayContaining(['source:load:app.paid', 'app.open']));
  expect(JSON.stringify(ofArea)).not.toMatch(/secret|events|rates/);

  expect(await lineage(await desk.token('*', 'lake:read'))).toMatchObject([
    { id: 'app.paid', reads: [], flow: null, mayQuery: true },
    { id: 'app.open', reads: ['app.paid'], flow: null },
  ]);
  expect((await get('/lineage', await desk.token('*', 'orders:read'))).status).toBe(403);
});
