// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { definePipeline } from '../define.ts';
import type { HttpSource, Pipeline, Silver } from '../definition/declaration.ts';
import { rollbackPipeline } from '../rollback.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
/** Returns the mock API's body for a query and a path, or undefined to respond with status 500. */
let answer: (query: Record<string, string>, path: string) => object | undefined;
let now = 0;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: ({ url }) => {
      const { searchParams, pathname } = new URL(url);
      const body = answer(Object.fromEntries(searchParams), pathname);
      return jsonResponse(body ?? {}, body ? 200 : 500);
    },
  });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const make = (name: string, source: Partial<HttpSource>, columns: Silver['columns'] = {}): Pipeline =>
  definePipeline({
    name,
    about: 'a list',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://api.test' },
      path: '/?page={page}',
      records: 'data',
      retry: { tries: 1 },
      ...source,
    },
    windows: source.incremental ? [{ every: 'day', from: '2024-01-01' }] : { full: true, every: 'day' },
    silver: { columns: { id: { type: 'int' }, ...columns }, key: ['id'] },
  });
const run = async (pipeline: Pipeline, day = 2) =>
  (await fixture.run(pipeline, {}, { clock: () => new Date(Date.UTC(2024, 0, day, 2) + ++now) })).windows.at(
    -1,
  );
const ids = async ({ name }: Pipeline) => (await fixture.rows(`silver.${name}`, 'id')).map(({ id }) => id);
const pageOf = (list: number[], page: unknown, size = 2) => ({
  total: list.length,
  data: list.slice((Number(page) - 1) * size, Number(page) * size).map((id) => ({ id })),
});
const counted = { kind: 'page', size: 2, total: 'total' } as const;

it.each(['list', 'parent'])(
  'a resumed run loses no row if the API reordered its pages before the interruption, in a plain list or a list of parent records (%s)',
  async (name) => {
    const parent = { path: '/?page={page}', records: 'data', pagination: counted, slice: { of: 'id' } };
    const pipeline = make(
      name,
      name === 'list' ? { pagination: counted } : { path: '/child?of={slice.of}', parent },
    );
    const serve = (list: (page: unknown) => number[] | undefined): void => {
      answer = ({ page, of }) => {
        const rows = list(page);
        return of ? { data: [{ id: Number(of) }] } : rows && pageOf(rows, page);
      };
    };
    const moved = [2, 3, 4, 5, 6, 1];
    serve((page) => (page === '1' ? [1, 2, 3, 4, 5, 6] : page === '2' ? moved : undefined));
    expect(await run(pipeline)).toMatchObject({ state: 'failed' });
    serve(() => moved);
    await run(pipeline);
    expect(await ids(pipeline)).toEqual([1, 2, 3, 4, 5, 6]);
  },
);

it.each([
  ['shifted', [2, 3, 4, 5], false],
  ['unchanged', [1, 2, 3, 4], true],
])(
  'a run resumes an interrupted paginated read only if the rows already read are unchanged, and restarts otherwise (rows %s)',
  async (name, list, resumed) => {
    const pipeline = make(name, { pagination: counted });
    answer = ({ page }) => (page === '1' ? pageOf([1, 2, 3, 4], page) : undefined);
    await run(pipeline);
    answer = ({ page }) => pageOf(list, page);
    expect(await run(pipeline)).toMatchObject({ report: { resumed } });
    expect(await ids(pipeline)).toEqual(list);
  },
);

it('a failed run restarts from the beginning if its request has changed', async () => {
  const pagination = { kind: 'cursor', at: 'next', param: 'after' } as const;
  answer = ({ after }) => (after ? undefined : { data: [{ id: 2 }], next: 2 });
  await run(make('edited', { path: '/?status=open', pagination }));
  answer = ({ after }) => (after ? { data: [{ id: 3 }] } : { data: [{ id: 1 }, { id: 2 }], next: 2 });
  const edited = make('edited', { path: '/', pagination });
  await run(edited);
  expect(await ids(edited)).toEqual([1, 2, 3]);
});

it('a resumed incremental run sends its saved page cursor with the same "changed since" time as the request that returned the cursor', async () => {
  const pipeline = make('since', {
    path: '/?since={since}',
    pagination: { kind: 'cursor', at: 'next', param: 'token' },
    incremental: { field: 'at' },
  });
  const at = '2024-01-02T01:30:00Z';
  answer = () => ({ data: [{ id: 1, at }] });
  await run(pipeline);
  answer = ({ since, token }) => (token ? undefined : { data: [{ id: 2, at }], next: since });
  await run(pipeline, 3);
  const first = answer;
  answer = (query, path) =>
    query['token'] === query['since'] ? { data: [{ id: 3, at }] } : first(query, path);
  await run(pipeline, 3);
  expect(await ids(pipeline)).toEqual([1, 2, 3]);
});

it.each(['page', 'offset'] as const)(
  '%s pagination loads a list shorter than one page even if a field, such as a signed URL, changes in every response',
  async (kind) => {
    answer = ({ page = 1, offset = 0 }) => ({
      data: [1, 2, 3]
        .slice(Number(offset) + (Number(page) - 1) * 9)
        .map((id) => ({ id, url: `signed-${++now}` })),
    });
    const pipeline = make(`signed_${kind}`, { path: `/?${kind}={${kind}}`, pagination: { kind, size: 9 } });
    await run(pipeline);
    expect(await ids(pipeline)).toEqual([1, 2, 3]);
  },
);

it("loads every record if the API's total field counts pages instead of records", async () => {
  answer = ({ page }) => ({ ...pageOf([1, 2, 3], page), total_pages: 2 });
  const pipeline = make('pages', { pagination: { ...counted, total: 'total_pages' } });
  await run(pipeline);
  expect(await ids(pipeline)).toEqual([1, 2, 3]);
});

it.each([
  ['int', 'long', 'INTEGER'],
  ['string', 'int', 'VARCHAR'],
] as const)(
  'a pipeline runs again after a column type change from %s to %s is rolled back',
  async (before, after, type) => {
    const name = `was_${before}`;
    const original = make(name, { path: '/' }, { v: { type: before } });
    answer = () => ({ data: [{ id: 1, v: 1 }] });
    await run(original);
    const changed = await run(make(name, { path: '/' }, { v: { type: after } }));
    const { signal } = new AbortController();
    await rollbackPipeline(fixture.deps, original, { run: changed?.runId ?? '', before: true, signal });
    answer = () => ({ data: [{ id: 1, v: 2 }] });
    expect(await run(original, 3)).toMatchObject({ state: 'done' });
    expect(await fixture.rows(`silver.${name}_historico`, 'typeof(v) AS type')).toEqual([{ type }]);
  },
);
