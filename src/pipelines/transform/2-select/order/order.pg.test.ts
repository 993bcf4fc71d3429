// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { silverEqualsTruth } from '../../../../../test/crash/source-truth.ts';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../../../test/services/servers/postgres.ts';
import { definePipeline } from '../../../define.ts';
import type { Pipeline, Silver } from '../../../definition/declaration.ts';
import { backfillWindows } from '../../../due-windows.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
/** The API's pages for each day of January. */
let feed: Record<number, object[][]> = {};
let now = 0;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: ({ url }) => {
      const [day = 0, page = 0] = new URL(url).pathname.split('/').slice(1).map(Number);
      return jsonResponse({ data: feed[day]?.[page] ?? [], next: feed[day]?.[page + 1] ? page + 1 : null });
    },
  });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const make = (name: string, silver: Partial<Silver> = {}): Pipeline =>
  definePipeline({
    name,
    about: 'a feed of changes',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://api.test' },
      path: '/{from:dd}/{cursor}',
      records: 'data',
      pagination: { kind: 'cursor', at: 'next' },
    },
    windows: [{ every: 'day', from: '2024-01-01', catchUpSpan: 1 }],
    silver: {
      columns: { id: { type: 'int' }, status: { type: 'string' }, v: { type: 'int' } },
      key: ['id'],
      deletes: { field: 'status', value: 'deleted' },
      ...silver,
    },
  });

/**
 * Runs the pipeline for these days of January 2024, in the given order, and returns the last run's report.
 */
const load = async (pipeline: Pipeline, ...days: number[]) => {
  const reports = [];
  for (const day of days) {
    const range = {
      cadence: 'daily',
      from: new Date(Date.UTC(2024, 0, day)),
      to: new Date(Date.UTC(2024, 0, day + 1)),
    } as const;
    const windows = await backfillWindows(database.pool, pipeline, range);
    const run = await fixture.run(
      pipeline,
      { windows },
      { clock: () => new Date(Date.UTC(2024, 1, 1) + ++now) },
    );
    expect(run.windows.map(({ error }) => error)).toEqual([undefined]);
    reports.push(run.windows[0]?.report);
  }
  return reports.at(-1);
};
const row = (id: number, status: string, v?: number) => ({ id, status, v });
const rows = async (table: string): Promise<unknown[]> =>
  (await fixture.rows(`silver.${table}`, `id || ' ' || status AS line`)).map(({ line }) => line);

it.each([
  ['ranked', { newest: ['v'] }],
  ['unranked', {}],
])(
  'reloading a past day does not overwrite newer silver rows or trigger a rebuild, with or without a version column (%s)',
  async (name, silver) => {
    feed = { 1: [[row(1, 'open', 1), row(2, 'open', 1)]], 2: [[row(1, 'paid', 2), row(2, 'deleted', 2)]] };
    expect(await load(make(name, silver), 1, 2, 1)).toMatchObject({ records: 2, added: 0, restated: 0 });
    expect(await rows(name)).toEqual(['1 paid']);
    feed[2] = [[row(1, 'refunded', 2)]];
    expect(await load(make(name, silver), 2)).toMatchObject({ records: 1, restated: 1 });
    expect(await rows(name)).toEqual(['1 refunded']);
  },
);

it("if a row's older version arrives on a later page, silver keeps the newer one and the history records the older one as never valid", async () => {
  feed = { 1: [[row(2, 'open', 3), row(1, 'paid', 2)], [row(1, 'open', 1)]] };
  await load(make('paged', { newest: ['v'] }), 1);
  expect(await rows('paged')).toEqual(['1 paid', '2 open']);
  expect(await fixture.rows('silver.paged_historico', 'v, valido_desde = valido_ate AS never')).toEqual([
    { v: 1, never: true },
  ]);
});

it('a row that an earlier release deleted is not restored by an older version of it, and a deletion without a version number still applies', async () => {
  feed = { 1: [[row(1, 'deleted', 2), row(2, 'open', 5)]], 2: [[row(1, 'open', 1), row(2, 'deleted')]] };
  const pipeline = make('older', { newest: ['v'], contract: { columns: 'freeze' } });
  await load(pipeline, 1);
  await database.pool.query('DELETE FROM pipeline_deletions; UPDATE pipeline_sets SET indexed_as = NULL');
  await load(pipeline, 2);
  expect(await rows('older')).toEqual([]);
});

it.each([[[1, 2, 3, 1]], [[3, 1, 2]]])(
  'a truncate record (delete all rows) removes only rows with an older version than its own, when daily windows load in the order %j',
  async (days) => {
    feed = { 1: [[row(1, 'open', 1)]], 2: [[{ status: 'all', v: 2 }]], 3: [[row(2, 'open', 3)]] };
    const name = `emptied_${days[0]}`;
    await load(
      make(name, { newest: ['v'], deletes: { field: 'status', value: 'deleted', all: 'all' } }),
      ...days,
    );
    expect(await rows(name)).toEqual(['2 open']);
  },
);

it(
  'silver matches the source for any page size, page cap, record order, skipped day and repeated day',
  () => silverEqualsTruth(fixture, 2, 49),
  120_000,
);
