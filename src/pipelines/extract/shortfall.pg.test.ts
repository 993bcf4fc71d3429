// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { definePipeline } from '../define.ts';
import type { Pagination } from '../definition/declaration.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let respond: (page: number) => object;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: ({ url }) => jsonResponse(respond(Number(new URL(url).searchParams.get('page') ?? 1))),
  });
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const records = (count: number) => Array.from({ length: count }, (_, at) => ({ id: at + 1 }));

let pipelines = 0;

/** Loads a full list of 10 records, and the next day one of `count` records in this envelope. */
const secondDay = async (envelope: (page: number) => object, pagination?: Pagination, count = 8) => {
  const isPaged = pagination?.kind === 'page';
  const pipeline = definePipeline({
    name: `list_${++pipelines}`,
    about: 'a list',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'https://api.example' },
      path: isPaged ? '/?page={page}' : '/',
      records: 'data',
      pagination,
    },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: { type: 'long' } }, key: ['id'] },
  });
  const load = async (day: number, total: number, fields: typeof envelope) => {
    respond = (page) => ({
      ...fields(page),
      data: isPaged ? records(total).slice(4 * page - 4, 4 * page) : records(total),
    });
    fixture.setClock(`2024-01-0${day}T02:00:00Z`);
    return (await fixture.run(pipeline)).windows[0];
  };
  await load(1, 10, () => ({}));
  return load(2, count, envelope);
};

const pages = { kind: 'page', size: 4 } as const;

it.each<[object, Pagination | undefined, string]>([
  [
    { quantidadeTotalRegistro: 10 },
    undefined,
    "declare the pagination, with total: 'quantidadeTotalRegistro'",
  ],
  [{ quantidadeTotalPagina: 2 }, undefined, '1 page arrived, but "quantidadeTotalPagina" is 2'],
  [{ exceededTransferLimit: true }, { kind: 'none' }, '"exceededTransferLimit" is true on the last page'],
  [{ total: 10, limit: 8 }, undefined, '8 records arrived, but "total" is 10'],
  [{ meta: { totalCount: 10 } }, pages, "add total: 'meta.totalCount' to it"],
])(
  'a list that falls short of %j fails its window, and names the setting',
  async (envelope, pagination, notice) => {
    const outcome = await secondDay(() => envelope, pagination);
    expect(outcome).toMatchObject({ state: 'failed', error: expect.stringContaining(notice) });
  },
);

it('a round number of records beside a higher plain total fails, unless the total is their sum', async () => {
  expect(await secondDay(() => ({ total: 704 }), undefined, 20)).toMatchObject({
    state: 'failed',
    error: expect.stringContaining('20 records arrived, but "total" is 704'),
  });

  const sum = records(20).reduce((total, { id }) => total + id, 0);
  expect((await secondDay(() => ({ total: sum }), undefined, 20))?.report).toMatchObject({ added: 10 });
  expect((await secondDay(() => ({ total: 704 }), { kind: 'none' }, 20))?.report).toMatchObject({
    added: 10,
  });
});

it.each<[string, (page: number) => object, Pagination | undefined]>([
  ['is an amount', () => ({ total: 1500, valorTotal: 1500 }), undefined],
  ['is an amount beside a page size', () => ({ total: 1500, limit: 4 }), pages],
  ['moved while paging', (page) => ({ totalCount: 8 + page }), pages],
  ['was reached', () => ({ totalCount: 8, totalPages: 2 }), pages],
  ['is declared wrong', () => ({ totalCount: 99 }), { ...pages, ignoreCounts: true }],
  ['of pages is declared wrong', () => ({ totalPages: 9 }), { kind: 'none', ignoreCounts: true }],
  ['is not of this list', () => ({ totalCount: 99 }), { kind: 'none' }],
])('a list whose total %s still removes the rows that it lacks', async (_, envelope, pagination) => {
  expect((await secondDay(envelope, pagination))?.report).toMatchObject({ removed: 2 });
});
