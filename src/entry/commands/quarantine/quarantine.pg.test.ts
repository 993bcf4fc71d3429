// @module-tag slow
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../../test/services/servers/postgres.ts';
import { commit, createTable, openConfiguredLake } from '../../../lake/lake.ts';
import { writeEvents } from '../../../pipelines/streams/event-tables.ts';
import { parseConfig } from '../../../platform/config.ts';
import { openScreening } from '../../../platform/privacy/screening.ts';
import { commandGroups } from '../groups.ts';

let database: TestDatabase;
let home: string;
let api: Server;

const env = () => ({ LASTRO_HOME: home, LASTRO_PIPELINES: join(home, 'pipelines') });
const lastro = async (...args: string[]) =>
  runCommand((await commandGroups[args[0]].load()).register, args, { pool: database.pool, env: env() });
const json = async (...args: string[]) => JSON.parse((await lastro('quarantine', ...args, '--json')).stdout);

const writePipeline = async (version: number, max: number): Promise<void> => {
  await rm(env().LASTRO_PIPELINES, { recursive: true, force: true });
  await mkdir(env().LASTRO_PIPELINES);
  await writeFile(
    join(env().LASTRO_PIPELINES, `rates-${version}.ts`),
    `export default ({ definePipeline }) => definePipeline({
      name: 'rates', about: 'rates', windows: { full: true, every: 'day' },
      source: { kind: 'http', base: { env: 'RATES_URL', default: 'http://127.0.0.1:${(api.address() as AddressInfo).port}' }, path: '/', records: 'items' },
      silver: { columns: { id: { type: 'int', required: true }, rate: { type: 'int' } }, key: ['id'], budget: { rows: 10 } },
      checks: [{ kind: 'range', column: 'rate', max: ${max}, onFail: 'quarantine' }],
    });`,
  );
};

/** Fills the four kinds of quarantine by running a consolidation, a pipeline, a stream and a load. */
beforeAll(async () => {
  database = await testDatabase();
  home = await mkdtemp(join(tmpdir(), 'lastro-quarantine-'));
  api = createServer((_, response) =>
    response
      .setHeader('content-type', 'application/json')
      .end('{"items":[{"id":1,"rate":5},{"id":2,"rate":50},{"id":3,"rate":500}]}'),
  ).listen(0, '127.0.0.1');
  await once(api, 'listening');
  expect(await json('summary')).toEqual([]);

  await mkdir(join(home, 'inbox'));
  await writeFile(join(home, 'inbox/a.json'), '{"a":1}\n{"a":1,"a":2}\n');
  await lastro('consolidate', join(home, 'inbox'), '--table', 'app.events');
  await writePipeline(1, 10);
  await lastro('pipeline', 'run', 'rates');
  await writeFile(join(home, 'a.csv'), 'id,n\n1,2\n2,x\u001b[2J\n3,4\n');
  await lastro('load', join(home, 'a.csv'), '--table', 'app.rows', '--type', 'n=long');

  const { lake, close } = await openConfiguredLake({ config: parseConfig(env()), pool: database.pool });
  const event = {
    partition: 'p0',
    position: 2n ** 60n + 1n,
    publishedAt: new Date(0),
    headers: [],
    key: null,
  };
  const { files } = await writeEvents(
    { lake, screening: await openScreening(undefined) },
    'clicks',
    [{ ...event, value: Buffer.from([0xff, 0]) }],
    new Date(1_000),
  );
  await commit(
    { lake, pool: database.pool },
    { fence: 'none' },
    files.map(({ table, file }) => ({ table, append: [file] })),
  );
  await createTable(lake, 'app.health_quarantine', { columns: [{ name: 'patient', type: 'string' }] });
  await close();
});

afterAll(async () => {
  api.close();
  await database.drop();
  await rm(home, { recursive: true, force: true });
});

it('counts and lists the entries of consolidation, load, stream and pipeline quarantines, and ignores a similarly named table', async () => {
  expect((await json('summary')).map(({ kind, table, entries }) => [kind, table, entries])).toEqual([
    ['consolidate', 'app.events', 1],
    ['load', 'app.rows', 1],
    ['stream', 'bronze.clicks', 1],
    ['pipeline', 'silver.rates', 2],
  ]);
  const entries = await json();
  expect(entries[0]).toEqual({
    kind: 'stream',
    table: 'bronze.clicks',
    id: expect.stringMatching(/^q_[0-9a-f]{24}$/),
    reason: expect.stringContaining('UTF-8'),
    message: '',
    key: 'p0',
    position: '1152921504606846977',
    faultAt: null,
    runId: null,
    quarantinedAt: '1970-01-01T00:00:01.000Z',
  });
  expect(entries).toHaveLength(5);
  const { stdout, stderr } = await lastro('quarantine', 'list', '--limit', '4');
  expect(stdout.trimEnd().split('\n')).toHaveLength(5);
  expect(stderr).toContain('showing the first 4');
  expect((await lastro('quarantine', '--kind', 'load')).stdout).toMatch(
    /^[^\p{Cc}]+\n[^\p{Cc}]+a\.csv#3[^\p{Cc}]+\n$/u,
  );
});

it('filters entries, and rejects an unknown table or an inapplicable filter', async () => {
  const [row] = await json('list', '--kind', 'load');
  expect(await json('list', '--run', row.runId)).toEqual([row]);
  expect(await json('list', '--key', row.key, '--reason', row.reason)).toEqual([row]);
  expect(await json('list', '--reason', "it's")).toEqual([]);
  await expect(json('list', '--table', 'app.typo')).rejects.toMatchObject({ exitCode: 1 });
  await expect(json('list', '--table', 'silver.rates', '--run', 'x')).rejects.toThrow('no run id');
});

it("lists a consolidated table's entries in the common format, with the invalid byte", async () => {
  const [entry] = await json('--table', 'app.events');
  expect(entry).toMatchObject({ key: 'a.json', position: '1', reason: 'duplicate_key' });
  expect(entry.message).toBe(`at byte ${entry.faultAt}`);
  expect(await json('list', '--kind', 'consolidate')).toEqual([entry]);

  const { stdout, stderr } = await lastro('quarantine', 'show', entry.id, '--table', 'app.events');
  expect([stdout.trim(), JSON.parse(stderr)]).toMatchObject(['{"a":1,"a":2}', { faultAt: entry.faultAt }]);
});

it('replays quarantined entries of consolidations and pipelines, and explains what to do for streams and loads', async () => {
  await expect(json('replay', '--table', 'bronze.clicks')).rejects.toThrow('resend');
  await expect(json('replay', '--table', 'app.rows')).rejects.toThrow('lastro load rollback');
  await expect(json('replay', '--table', 'silver.rates', '--id', 'q_0')).rejects.toThrow(
    '--id does not apply',
  );

  const [{ id }] = await json('list', '--table', 'app.events');
  await writeFile(join(home, 'fixed.json'), '{"a":2}');
  const replay = (...args) => lastro('quarantine', 'replay', '--json', '--table', ...args);
  const whole = await replay('app.events', '--id', id, '--file', join(home, 'fixed.json'));
  expect(JSON.parse(whole.stdout)).toMatchObject({ rows: 1, stillBad: [] });
  expect(whole.exitCode).toBe(0);

  await writePipeline(2, 100);
  const partial = await replay('silver.rates');
  expect(JSON.parse(partial.stdout)).toMatchObject({ replayed: 1, left: 1 });
  expect(partial.exitCode).toBe(1);
  expect((await json('summary')).map(({ kind, entries }) => [kind, entries])).toEqual([
    ['load', 1],
    ['stream', 1],
    ['pipeline', 1],
  ]);
});

it('explains a failed range check in the summary and in the list', async () => {
  const summary = await lastro('quarantine', 'summary', '--kind', 'pipeline');
  const list = await lastro('quarantine', 'list', '--kind', 'pipeline');

  expect(summary.stdout).toContain('verificacao (a data quality check failed)');
  expect(list.stdout).toContain('range rate: expected rate to be at most 10');
});

it.each(['app.events', 'silver.rates', 'app.rows', 'bronze.clicks'])(
  'dismisses the entries of %s, keeps them readable, and returns them',
  async (table) => {
    await writeFile(join(home, 'inbox/b.json'), '{');
    await lastro('consolidate', join(home, 'inbox'), '--table', 'app.events');
    const [{ id }] = await json('list', '--table', table);
    const dismiss = (...args: string[]) => json('dismiss', '--table', table, ...args);

    await expect(dismiss()).rejects.toThrow('--note');
    await expect(dismiss('--note', 'x', '--id', 'q_0')).rejects.toThrow('no open entry');
    await expect(dismiss('--note', 'x')).rejects.toThrow('or pass --all');
    expect(await dismiss('--note', 'x', '--dry-run')).toMatchObject({ entries: 1 });
    expect(await dismiss('--note', 'test data', '--id', id)).toMatchObject({ entries: 1 });
    expect(await dismiss('--note', 'again', '--all')).toMatchObject({ entries: 0 });

    expect(await json('summary', '--table', table)).toEqual([]);
    expect(await json('list', '--table', table, '--dismissed')).toMatchObject([{ id, note: 'test data' }]);
    expect(await json('show', id, '--table', table)).toMatchObject({ id, note: 'test data' });
    if (table === 'app.events' || table === 'silver.rates') {
      expect(await lastro('quarantine', 'replay', '--table', table)).toMatchObject({ exitCode: 0 });
    }

    expect(await dismiss('--undo')).toMatchObject({ entries: 1 });
    expect(await json('list', '--table', table)).toMatchObject([{ id }]);
  },
);

it('says that a query of the events table finds the payload in `document`', async () => {
  await expect(lastro('sql', 'SELECT payload FROM app.events')).rejects.toThrow(
    'CAST(document AS JSON) AS payload',
  );
});
