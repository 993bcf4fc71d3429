// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { jsonResponse, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { currentSchema, loadTable } from '../../lake/lake.ts';
import { databaseSource } from '../database/database-source.ts';
import { definePipeline, secret } from '../define.ts';
import { csvFile } from '../definition/csv-file.ts';
import type { Pipeline } from '../definition/declaration.ts';
import type { HttpSourceInput, PipelineInput } from '../definition/input.ts';
import { failingChecks, hasNewChecks } from '../quality/outcomes.ts';
import { rollbackPipeline } from '../rollback.ts';
import { isModelChanged } from '../runs.ts';
import { awaitedDecision, findOutdated, keepOutdated, recordDefinition } from './outdated.ts';
import { windowsToReload } from './reload.ts';

/** Two sales on each of the first days of January, at 01:00 and 12:00 UTC. */
const sales = [1, 2, 3, 4].flatMap((day) => [
  { id: 10 * day, uf: 'SP', at: `2024-01-0${day}T01:00:00Z` },
  { id: 10 * day + 1, uf: 'RJ', at: `2024-01-0${day}T12:00:00Z` },
]);

let calls = 0;
let minute = 0;

const { pool, url, drop } = await testDatabase();
const fixture = await pipelineFixture(pool, {
  api: (request) => {
    calls++;
    const { pathname, searchParams } = new URL(request.url);
    const { from = '', since = from, to = '9', uf, page = '1' } = Object.fromEntries(searchParams);
    const v = pathname.startsWith('/live') ? 100 : 1;
    const rows = sales.filter((row) => row.at >= since && row.at < to && row.uf === (uf ?? row.uf));
    const shown = pathname.endsWith('/paged') ? rows.slice(3 * Number(page) - 3, 3 * Number(page)) : rows;
    return jsonResponse(shown.map((row) => ({ ...row, v })));
  },
});
afterAll(() => fixture.close().then(drop));

const tick = (): void => fixture.setClock(new Date(Date.UTC(2024, 0, 5, 6, ++minute)).toISOString());
beforeEach(tick);

type Edit = Partial<Omit<PipelineInput, 'source'>> & {
  http?: Partial<HttpSourceInput>;
  source?: PipelineInput['source'];
};

const range = 'from={from}&to={to}';
const list = { windows: { full: true, every: 'day' } } as const;
const columns = {
  id: { type: 'int' },
  uf: { type: 'string' },
  at: { type: 'string' },
  v: { type: 'int' },
} as const;

const define = (name: string, { http, ...fields }: Edit = {}): Pipeline =>
  definePipeline({
    name,
    about: 'sales',
    source: {
      kind: 'http',
      base: { env: 'SALES_URL', default: 'http://127.0.0.1:9' },
      path: `/?${range}`,
      ...http,
    },
    windows: [{ every: 'day', from: '2024-01-01' }],
    silver: { columns, key: ['id'] },
    ...fields,
  });

const rowsOf = (name: string) => fixture.rows(`silver.${name}`, 'id, v');

const run = (pipeline: Pipeline, env = {}) => {
  tick();
  return fixture.run(pipeline, {}, { env });
};

const reload = async (pipeline: Pipeline) => {
  tick();
  return fixture.run(pipeline, {
    windows: await windowsToReload(fixture.deps, pipeline),
    lostKeys: 'outdated',
  });
};

const byState = (...states: string[]): Edit => ({
  http: { path: `/?${range}&uf={slice.uf}` },
  slices: states.map((uf) => ({ uf })),
});
const onlySp = { http: { path: `/?${range}&uf=SP` } };
const changes = (query: string): Edit => ({
  http: { path: `/?since={since}${query}`, incremental: { field: 'at' } },
});

it.each<[string, Edit, Edit]>([
  ['filter_removed', onlySp, {}],
  ['filter_added', {}, onlySp],
  [
    'pagination',
    { http: { path: `/paged?${range}` } },
    { http: { path: `/paged?${range}&page={page}`, pagination: { kind: 'page', size: 3 } } },
  ],
  ['slice_added', byState('SP'), byState('SP', 'RJ')],
  ['slice_removed', byState('SP', 'RJ'), byState('SP')],
  ['address', {}, { http: { base: 'http://127.0.0.1:9/live' } }],
  ['later_from', {}, { windows: [{ every: 'day', from: '2024-01-03' }] }],
  [
    'later_from_by_day',
    { windows: [{ every: 'day', from: '2024-01-01', catchUpSpan: 1, lookback: 1 }] },
    { windows: [{ every: 'day', from: '2024-01-03', catchUpSpan: 1, lookback: 1 }] },
  ],
  ['zone', {}, { zone: 'America/Sao_Paulo' }],
  ['list_to_windows', { ...list, http: { path: '/' } }, { windows: [{ every: 'day', from: '2024-01-02' }] }],
  ['incremental', changes(''), changes('&uf=SP')],
])('%s: the stored days are named, and their reload gives a fresh table', async (name, before, after) => {
  const edited = define(name, after);
  await run(define(name, before));
  await run(edited);
  await run(define(`${name}_fresh`, after));
  const fresh = await rowsOf(`${name}_fresh`);

  expect(await rowsOf(name)).not.toEqual(fresh);
  expect(await awaitedDecision(fixture.deps, edited)).toMatch(
    new RegExp(`2024-01-0\\d.*lastro pipeline backfill ${name} --outdated; .* lastro pipeline keep ${name}$`),
  );

  expect((await reload(edited)).lost?.keptOutdated).toBeUndefined();
  expect(await rowsOf(name)).toEqual(fresh);
  expect(await findOutdated(fixture.deps, edited)).toBeUndefined();

  await fixture.run(edited, { rebuild: true });
  expect(await rowsOf(name)).toEqual(fresh);
});

const listOf = (...states: string[]): Edit => ({
  ...list,
  ...byState(...states),
  http: { path: '/?uf={slice.uf}' },
});

it.each<[string, Edit, Edit]>([
  [
    'list_address',
    { ...list, http: { path: '/' } },
    { ...list, http: { path: '/', base: 'http://127.0.0.1:9/live' } },
  ],
  [
    'list_slice',
    listOf('SP', 'RJ'),
    { ...listOf('SP'), windows: { ...list.windows, guard: { minShare: 0.9 } } },
  ],
])('%s: the next run fetches a full list again, once', async (name, before, after) => {
  await run(define(name, before));
  expect((await findOutdated(fixture.deps, define(name, after)))?.notice).toContain('the next run fetches');
  await run(define(name, after));
  await run(define(`${name}_fresh`, after));

  expect(await rowsOf(name)).toEqual(await rowsOf(`${name}_fresh`));
  expect((await run(define(name, after))).windows).toEqual([]);
});

it('a file is read again after its reader options change', async () => {
  const env = { DATES: join(fixture.folder, 'dates.csv') };
  await writeFile(env.DATES, 'id,d\n1,03/04/2026\n');
  const silver = {
    rules: 'common',
    columns: { id: { type: 'int' }, d: { type: 'date' } },
    key: ['id'],
  } as const;

  for (const dateOrder of ['dmy', 'mdy'] as const) {
    await run(define('dates', { ...list, silver, source: csvFile({ pathFrom: 'DATES', dateOrder }) }), env);
  }

  expect(await fixture.rows('silver.dates', 'd::VARCHAR AS d')).toEqual([{ d: '2026-03-04' }]);
});

it('secrets, limits, schedules and an earlier first day outdate nothing', async () => {
  const env = { TOKEN: 'a', SALES_URL: 'http://ana:one@127.0.0.1:9/' };
  await run(define('same', { windows: [{ every: 'day', from: '2024-01-02' }] }), env);

  const headers = { 'x-api-key': secret('TOKEN'), 'x-request-id': '7', 'user-agent': 'bank' };
  const edited = define('same', {
    http: {
      headers,
      retry: { tries: 2 },
      timeoutMs: 1,
      rateLimit: { requests: 1, perSeconds: 1 },
      method: 'GET',
    },
    windows: [{ every: 'day', from: '2024-01-01', cron: '0 4 * * *', lookback: 2, requestSpan: 2 }],
  });
  expect(
    await findOutdated({ pool, env: { SALES_URL: 'http://ana:two@127.0.0.1:9' } }, edited),
  ).toBeUndefined();
});

it("a process without the address's variable assumes the address of the last run", async () => {
  const pipeline = define('by_variable');
  await run(pipeline, { SALES_URL: 'http://127.0.0.1:9/live' });
  expect(await findOutdated(fixture.deps, pipeline)).toBeUndefined();

  await run(pipeline);
  expect(await findOutdated(fixture.deps, pipeline)).toBeDefined();
});

it('the windows of an earlier release take the current request without a notice', async () => {
  await run(define('earlier'));
  await pool.query(
    `UPDATE pipeline_sets SET fetched_as = NULL, declared_from = NULL WHERE pipeline = 'earlier'`,
  );
  const current = define('earlier', onlySp);

  await recordDefinition(fixture.deps, current);
  expect(await findOutdated(fixture.deps, current)).toBeUndefined();
  expect(await findOutdated(fixture.deps, define('earlier'))).toBeDefined();
});

it('a reload fetches only what is outdated, and a rollback makes it outdated again', async () => {
  const windows = [{ every: 'day', from: '2024-01-01', catchUpSpan: 1 }] as const;
  await run(define('undone', { windows }));
  const [before, edited] = [await rowsOf('undone'), define('undone', { ...onlySp, windows })];

  tick();
  const [first] = await windowsToReload(fixture.deps, edited);
  const interrupted = await fixture.run(edited, { windows: first ? [first] : [] });
  calls = 0;
  await reload(edited);
  expect(calls).toBe(3);

  const runId = interrupted.windows[0]?.runId ?? '';
  await rollbackPipeline(fixture.deps, edited, {
    run: runId,
    before: true,
    signal: new AbortController().signal,
  });
  expect(await rowsOf('undone')).toEqual(before);
  expect((await findOutdated(fixture.deps, edited))?.notice).toContain('2024-01-01 to 2024-01-04');
});

it('a reload counts the rows whose earlier version still wins', async () => {
  const silver = { columns, key: ['id'], newest: ['v'] };
  await run(define('ranked', { silver, http: { base: 'http://127.0.0.1:9/live' } }));

  expect((await reload(define('ranked', { silver }))).lost).toMatchObject({ count: 0, keptOutdated: 8 });
});

const layoutOf = async (table: string) => {
  const { metadata } = await loadTable(fixture.lake, table);
  const { fields } = currentSchema(metadata);
  const named = (sources: readonly { 'source-id': number }[] = []) =>
    sources.map((source) => fields.find(({ id }) => id === source['source-id'])?.name);

  return {
    columns: fields.map(({ name }) => name),
    partition: named(
      metadata['partition-specs'].find((each) => each['spec-id'] === metadata['default-spec-id'])?.fields,
    ),
    sort: named(
      metadata['sort-orders'].find((each) => each['order-id'] === metadata['default-sort-order-id'])?.fields,
    ),
  };
};

const plain = { columns, key: ['id'] };
const partitioned = { ...plain, partition: { column: 'uf', by: 'identity' } } as const;
const { uf: _uf, ...others } = columns;
const reordered = { ...plain, columns: { v: columns.v, ...columns } };
const withSql = { sql: 'SELECT *, v * 2 AS dobro FROM registros' };

it.each<[string, PipelineInput['silver'], PipelineInput['silver']]>([
  ['partition_added', plain, partitioned],
  ['partition_removed', partitioned, plain],
  ['partition_column_removed', partitioned, { ...plain, columns: others, ignore: ['uf'] }],
  ['key_changed', plain, { ...plain, key: ['at', 'id'] }],
  ['renamed', plain, { ...plain, columns: { estado: { type: 'string', from: 'uf' }, ...others } }],
  ['reordered', plain, reordered],
  ['reordered_sql', { ...plain, ...withSql }, { ...reordered, ...withSql }],
])('%s: the next run gives silver and its history the declared layout', async (name, before, after) => {
  await run(define(name, { silver: before }));
  await run(define(name, { silver: after }));
  await run(define(`${name}_fresh`, { silver: after }));

  for (const suffix of ['', '_historico']) {
    expect(await layoutOf(`silver.${name}${suffix}`)).toEqual(
      await layoutOf(`silver.${name}_fresh${suffix}`),
    );
  }
  expect(await rowsOf(name)).toEqual(await rowsOf(`${name}_fresh`));
});

it('a new order of columns needs no rebuild, which would apply the limits of one run to all of bronze', async () => {
  await run(define('moved', { silver: plain }));
  const checks = [{ kind: 'range', column: 'v', min: 5, onFail: 'stop' }] as const;
  const edited = define('moved', { silver: reordered, checks });
  expect(await isModelChanged(pool, edited)).toBe(false);

  await run(edited);
  const { metadata } = await loadTable(fixture.lake, 'silver.moved');
  expect(currentSchema(metadata).fields[0].name).toBe('v');
});

it('a new stop check runs once on the stored rows, and there it only warns', async () => {
  await run(define('checked'));
  const checks = [{ kind: 'range', column: 'v', min: 5, onFail: 'stop', severity: 'critical' }] as const;
  const edited = define('checked', { checks });
  expect(await hasNewChecks(pool, edited)).toBe(true);

  expect((await run(edited)).checkFailures?.join()).toMatch(/failed.*will stop the next load/);
  expect(await failingChecks(pool, edited)).toMatchObject([{ severity: 'warning', failsStatus: false }]);
  expect(await hasNewChecks(pool, edited)).toBe(false);
  expect((await run(edited)).checkFailures).toBeUndefined();
});

it('a cursor that reads another table needs a whole read', async () => {
  await pool.query(`CREATE TABLE test_rows (id int PRIMARY KEY, v int NOT NULL); INSERT INTO test_rows VALUES (1, 9), (2, 9);
    CREATE TABLE live_rows (id int PRIMARY KEY, v int NOT NULL); INSERT INTO live_rows VALUES (2, 1), (3, 1)`);
  const deps = { ...fixture.deps, env: { ERP_URL: url } };
  const reading = (table: string): Pipeline =>
    define('cursor', {
      ...list,
      source: databaseSource({ urlFrom: 'ERP_URL', table, cursor: 'v', overlap: '0' }),
      silver: { columns: { id: columns.id, v: columns.v }, key: ['id'] },
    });
  await run(reading('test_rows'), deps.env);
  expect(await findOutdated(fixture.deps, reading('test_rows'))).toBeUndefined();

  tick();
  const edited = reading('live_rows');
  await fixture.run(edited, { windows: await windowsToReload(deps, edited), lostKeys: 'outdated' }, deps);
  expect(await rowsOf('cursor')).toEqual([
    { id: 2, v: 1 },
    { id: 3, v: 1 },
  ]);
  expect(await findOutdated(deps, edited)).toBeUndefined();
});

it('gold waits for outdated rows, until they are kept', async () => {
  const gold = (n: number) => [
    { name: 'kept_mark', key: ['n'], sql: `SELECT DISTINCT ${n} AS n FROM silver.kept` },
  ];
  await run(define('kept', { ...onlySp, gold: gold(1) }));

  const edited = define('kept', { gold: gold(2) });
  await run(edited);
  expect(await fixture.rows('gold.kept_mark')).toEqual([{ n: 1 }]);

  await keepOutdated(fixture.deps, edited);
  await run(edited);
  expect(await awaitedDecision(fixture.deps, edited)).toBeUndefined();
  expect(await fixture.rows('gold.kept_mark')).toEqual([{ n: 2 }]);
});
