// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { listIntervals } from '../../platform/ledger/queries.ts';
import { definePipeline } from '../define.ts';
import type { Failpoint } from '../fault-injection.ts';
import { planPipeline } from '../plan.ts';
import { showRun } from './run.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let served: object[] | undefined;
let minute = 0;

const row = (id: number, valor = 10) => ({ id, valor });
const first = [row(1), row(2), row(3), row(4)];
const corrected = [row(1, 11), row(2), row(3), row(5), row(6)];

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: ({ url }) => {
      const page = Number(new URL(url).searchParams.get('page'));
      return served ? jsonResponse(served.slice(2 * page - 2, 2 * page)) : jsonResponse({}, 503);
    },
  });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

/** Changes what the API returns, a minute later on the same day. */
const serve = (rows: object[] | undefined): void => {
  served = rows;
  fixture.setClock(new Date(Date.UTC(2024, 0, 10, 9, ++minute)).toISOString());
};

const loaded = async (name: string) => {
  const pipeline = definePipeline({
    name,
    about: 'a list',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://127.0.0.1:9' },
      path: '/rows?page={page}&size={limit}',
      pagination: { kind: 'page', size: 2, first: 1 },
      retry: { tries: 1 },
    },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: { type: 'int' }, valor: { type: 'int' } }, key: ['id'] },
  });
  serve(first);
  await fixture.run(pipeline);
  serve(corrected);
  return pipeline;
};

const stored = async (name: string) => ({
  rows: await fixture.rows(`silver.${name}`, 'id, valor'),
  windows: (await listIntervals(database.pool, { pipeline: name })).map(({ state }) => state),
});

it('a run with nothing due names --refill, which fetches a full list again on the same day', async () => {
  const pipeline = await loaded('lista');
  expect(showRun(await fixture.run(pipeline), pipeline)).toBe(
    'lista: nothing is due\n  to fetch again: lastro pipeline run lista --refill',
  );

  const plan = await planPipeline({ ...fixture.deps, pipelines: [pipeline] }, pipeline, { refill: true });
  expect(plan.windows).toMatchObject([{ reason: 'again' }]);
  expect(showRun(await fixture.run(pipeline, { refill: true }))).toContain('2 new, 1 restated, 1 removed');
  expect(await stored('lista')).toEqual({ rows: corrected, windows: ['done'] });

  serve(first);
  await fixture.run(pipeline, { refill: true });
  expect(await stored('lista')).toEqual({ rows: first, windows: ['done'] });
});

it('a run names the readers that it applied, once', async () => {
  const pipeline = { ...(await loaded('aberta')), readers: { areas: ['CRD01'] } };

  expect(showRun(await fixture.run(pipeline))).toBe(
    'aberta\n  changed the readers of silver.aberta to areas:CRD01',
  );
  expect(showRun(await fixture.run(pipeline))).toBe('aberta: nothing is due');
});

it('a failed reload leaves the table and its window as they were, and plain runs repeat it until it succeeds', async () => {
  const pipeline = await loaded('fora');
  serve(undefined);

  expect((await fixture.run(pipeline, { refill: true })).windows).toMatchObject([{ state: 'failed' }]);
  expect(await stored('fora')).toEqual({ rows: first, windows: ['done'] });
  expect((await fixture.run(pipeline)).windows).toMatchObject([{ state: 'failed' }]);

  serve(corrected);
  await fixture.run(pipeline);
  expect(await stored('fora')).toEqual({ rows: corrected, windows: ['done'] });
  expect((await fixture.run(pipeline)).windows).toEqual([]);
});

it.each<Failpoint>(['after-page', 'after-bronze', 'at-silver-commit'])(
  'a reload that stops %s changes no row, and the next one stores each row once',
  async (point) => {
    const name = point.replaceAll('-', '_');
    const pipeline = await loaded(name);
    const failpoint = (reached: Failpoint): void => {
      if (reached === point) throw new Error('killed');
    };
    await expect(fixture.run(pipeline, { refill: true }, { failpoint })).rejects.toThrow('killed');
    expect(await stored(name)).toEqual({ rows: first, windows: ['done'] });

    serve(corrected);
    await fixture.run(pipeline, { refill: true });
    expect(await stored(name)).toEqual({ rows: corrected, windows: ['done'] });
    expect(await fixture.rows(`silver.${name}_historico`, 'id')).toEqual([{ id: 1 }, { id: 4 }]);
  },
);
