// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
  rawResponse,
  type TestApi,
} from '../../../test/services/builders/pipelines.ts';
import { isCrashSuite } from '../../../test/services/runner/times.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { definePipeline } from '../define.ts';
import type { HttpSource, Pipeline, PipelineDeclaration } from '../definition/declaration.ts';
import type { HttpResponse } from './http.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let api: TestApi;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, { api: (request) => api(request) });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

let made = 0;
const make = (source: Partial<HttpSource>, rest: Partial<PipelineDeclaration> = {}) =>
  definePipeline({
    name: `list_${++made}`,
    about: 'a list',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://api.test' },
      path: '/',
      records: 'data',
      ...source,
    },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: { type: 'long' } }, key: ['id'] },
    ...rest,
  });

const run = async (pipeline: Pipeline, day = 2) => {
  fixture.setClock(`2024-01-0${day}T02:00:00Z`);
  return (await fixture.run(pipeline)).windows[0];
};
const ids = (count: number) => Array.from({ length: count }, (_, at) => ({ id: at + 1 }));
const at = (url: string): number => Number(new URL(url).searchParams.get('at'));
const failure = (text: string) => ({ state: 'failed', error: expect.stringContaining(text) });

describe('a server that caps pages at 100 records', () => {
  const pages = { path: '/?at={page}', pagination: { kind: 'page', size: 200 } } as const;
  const page = (n: number) => ids(250).slice((n - 1) * 100, n * 100);

  it('if the server returns smaller pages than requested, pagination reads up to the reported total, and fails if the records end early', async () => {
    const source = { ...pages, pagination: { ...pages.pagination, total: 'total' } };
    api = ({ url }) => jsonResponse({ total: 250, data: page(at(url)) });
    expect(await run(make(source))).toMatchObject({ report: { calls: 3, added: 250 } });
    api = ({ url }) => jsonResponse({ total: 300, data: page(at(url)) });
    expect(await run(make(source))).toMatchObject(
      failure('after 250 records (no new records), but its total is 300'),
    );
  });

  it.each<[string, HttpResponse]>([
    ['an empty page', jsonResponse({ data: [] })],
    ['a page with only its counters', jsonResponse({ page: 4, count: 0 })],
    ['a 404', rawResponse('no such page', 404)],
    ['a 400', rawResponse('no such page', 400)],
    ['a 422', jsonResponse({ error: 'no such page' }, 422)],
    ['the last page again', jsonResponse({ data: page(3) })],
    ['the first page again', jsonResponse({ data: page(1) })],
  ])(
    'if the server returns smaller pages than requested, pagination reads all records and stops when it gets %s',
    async (_, pastEnd) => {
      api = ({ url }) => (at(url) > 3 ? pastEnd : jsonResponse({ data: page(at(url)) }));
      expect(await run(make(pages))).toMatchObject({ report: { records: 250, added: 250 } });
    },
  );

  it('a 400 after a short page is no end if the response states a higher total', async () => {
    api = ({ url }) =>
      at(url) > 3 ? jsonResponse({}, 400) : jsonResponse({ total: 300, data: page(at(url)) });
    expect(await run(make(pages))).toMatchObject(failure('status 400'));
  });

  it('a run says that its second page repeats the first, and fails if the response states a higher total', async () => {
    api = () => jsonResponse({ data: ids(23) });
    expect((await run(make(pages)))?.report.notices).toEqual([
      expect.stringContaining('page 2 repeats page 1'),
    ]);

    api = () => jsonResponse({ data: ids(25), paginacao: { totalRegistros: 704 } });
    for (const source of [pages, {}])
      expect(await run(make(source))).toMatchObject(
        failure('25 records were read, but "paginacao.totalRegistros" is 704'),
      );
  });

  it('a repeated first page with a usual page size fails, unless the response or the definition says that it is all', async () => {
    for (const size of [15, 20]) {
      api = () => jsonResponse({ data: ids(size) });
      expect(await run(make(pages))).toMatchObject(failure('the API may ignore the page parameter'));
    }

    const declared = { ...pages, pagination: { ...pages.pagination, ignoreCounts: true } };
    expect(await run(make(declared))).toMatchObject({ report: { added: 20 } });

    for (const envelope of [{ total: 20 }, { per_page: 200 }]) {
      api = () => jsonResponse({ ...envelope, data: ids(20) });
      expect(await run(make(pages))).toMatchObject({ report: { added: 20 } });
    }
  });

  it.each([
    [{ totalPaginas: 1 }, {}, true],
    [{ meta: { last_page: 1 } }, {}, true],
    [{ last: true }, {}, true],
    [{ has_more: false }, {}, true],
    [{}, { 'x-total-count': '20' }, true],
    [{}, { 'x-total-pages': '1' }, true],
    [{}, { 'x-total-count': '704' }, false],
    [{ count: 20 }, {}, false],
  ])(
    'a repeated page of 20 records with %j and the headers %j is the whole list: %s',
    async (envelope, headers, isAll) => {
      const response = jsonResponse({ ...envelope, data: ids(20) });
      api = () => ({ ...response, headers: { ...response.headers, ...headers } });
      expect(await run(make(pages))).toMatchObject(isAll ? { report: { added: 20 } } : { state: 'failed' });
    },
  );

  it('pagination fails if a page smaller than requested is followed by an HTTP error, or if the server repeats a full page', async () => {
    api = ({ url }) => (at(url) > 1 ? jsonResponse({}, 400) : jsonResponse({ data: page(1) }));
    expect(await run(make(pages))).toMatchObject(failure('declare emptyOn'));
    api = () => jsonResponse({ data: ids(200) });
    expect(await run(make(pages))).toMatchObject(failure('repeats an earlier page'));
  });
});

it.each(isCrashSuite ? [80, 1] : [80])(
  'a full snapshot loses no row when the server lowers its page size to %i',
  async (lowered) => {
    let cap = 100;
    api = ({ url }) => jsonResponse({ data: ids(150).slice(at(url), at(url) + cap) });
    const pipeline = make({ path: '/?at={offset}', pagination: { kind: 'offset', size: 100 } });
    await run(pipeline);
    cap = lowered;
    expect(await run(pipeline, 3)).toMatchObject({ report: { records: 150, removed: 0 } });
  },
);

it('offset pagination stops at an empty page, but reads again if the previous page has changed meanwhile, so no row is missed', async () => {
  const source = { path: '/?at={offset}', pagination: { kind: 'offset', size: 200 } } as const;
  api = ({ url }) => jsonResponse({ data: at(url) === 0 ? ids(3) : [] });
  expect(await run(make(source))).toMatchObject({ report: { added: 3 } });
  let calls = 0;
  api = ({ url }) =>
    jsonResponse({
      data: ids(101)
        .slice(calls++ === 0 ? 0 : 2)
        .slice(at(url), at(url) + 100),
    });
  const pipeline = make(source);
  await run(pipeline);
  expect(await fixture.rows(`silver.${pipeline.name}`, 'max(id) AS id')).toEqual([{ id: '101' }]);
});

it('a full snapshot without declared pagination fails if the API reports more pages', async () => {
  api = () => jsonResponse({ has_more: true, data: ids(100) });
  expect(await run(make({}))).toMatchObject(failure('declare its pagination'));
});

describe('cursor pagination', () => {
  const afterId: TestApi = ({ url }) =>
    jsonResponse({ more: at(url) < 150, count: 250, data: ids(250).slice(at(url), at(url) + 100) });
  const by = (pagination: object) =>
    make({ path: '/?at={cursor}', pagination: { kind: 'cursor', at: 'next', ...pagination } });

  it("cursor pagination can use the last record's id as the cursor, and keeps every digit of a large id", async () => {
    api = afterId;
    expect(await run(by({ at: 'data.-1.id' }))).toMatchObject({ report: { added: 250 } });
    const pages: Record<string, string> = {
      '': '{"id":9007199254740993}',
      '9007199254740993': '{"id":1}',
      '1': '',
    };
    api = ({ url }) => rawResponse(`{"data":[${pages[url.split('=')[1] ?? '']}]}`);
    expect(await run(by({ at: 'data.-1.id' }))).toMatchObject({ report: { added: 2 } });
  });

  it.each([
    [{ size: 100 }, 'the first page is full'],
    [{ total: 'count' }, 'its total is 250'],
    [{ hasMore: 'more' }, 'says that it has more'],
    [{ at: 'data.-1.id', hasMore: 'mroe' }, 'expected true or false at "mroe"'],
  ])(
    'cursor pagination with the options %j fails if the response lacks the declared cursor or has-more field while more pages may exist',
    async (declared, message) => {
      api = afterId;
      expect(await run(by(declared))).toMatchObject(failure(message));
    },
  );

  it('a run fails instead of removing the unread rows if the API renames its next-page cursor field', async () => {
    const named =
      (name: string): TestApi =>
      ({ url }) =>
        jsonResponse(at(url) ? { data: ids(150).slice(100) } : { data: ids(100), [name]: 100 });
    const pipeline = by({});
    api = named('next');
    expect(await run(pipeline)).toMatchObject({ report: { added: 150 } });
    api = named('following');
    expect(await run(pipeline, 3)).toMatchObject(failure('nothing at "next"'));
  });

  it.each(['', 'data.id', 'data', 'data[-1].id', '$.next', 'meta..next'])(
    'rejects a pipeline definition whose path to the next-page cursor, %j, can never match a cursor in a response',
    (path) => {
      expect(() => by({ at: path })).toThrow('can never match');
    },
  );
});

describe('requests made for each record of a parent list', () => {
  const source = {
    path: '/orders/{slice.order}/items',
    parent: { path: '/orders?at={offset}', pagination: { kind: 'offset', size: 2 }, slice: { order: 'id' } },
  } as const;
  const silver = {
    columns: { id: { type: 'int' }, pedido: { type: 'int', from: { slice: 'order' } } },
    key: ['pedido', 'id'],
  } as const;

  it('a nested endpoint is requested once per record of its parent list, and the rows of a deleted parent record are removed', async () => {
    let orders = ids(5);
    api = ({ url }) =>
      jsonResponse(url.endsWith('/items') ? { data: ids(2) } : orders.slice(at(url), at(url) + 2));
    const pipeline = make(source, { silver });
    expect(await run(pipeline)).toMatchObject({ report: { records: 10, added: 10 } });
    orders = ids(4);
    expect(await run(pipeline, 3)).toMatchObject({ report: { removed: 2 } });
  });

  it.each([{}, { id: '..' }])(
    'a run that makes one request per parent record fails if a parent record (%j) has no usable id',
    async (order) => {
      api = () => jsonResponse([order]);
      expect(await run(make(source, { silver }))).toMatchObject(failure('no id at "id"'));
    },
  );
});

it('an incremental source needs time windows, a {since} placeholder in its request, and a last-modified field that the records really have', async () => {
  const source = { path: '/?since={since}', incremental: { field: 'updatedAt' } };
  const daily = { windows: [{ every: 'day', from: '2024-01-01' }] } as const;
  expect(() => make({ ...source, path: '/' }, daily)).toThrow('require each other');
  expect(() => make(source)).toThrow('requires time windows');
  api = () => jsonResponse({ data: [{ id: 1, updated_at: '2024-01-01T10:00:00Z' }] });
  expect(await run(make(source, daily))).toMatchObject(failure('at "updatedAt"'));
});

describe('a list served in pages of 10 rows', () => {
  type Row = { id: number };
  /** Serves `list()` by page number, with a total and a Link header. */
  const served =
    (list: () => Row[], total: (page: number) => boolean = () => true): TestApi =>
    ({ url }) => {
      const [page, rows] = [Number(new URL(url).searchParams.get('page') ?? 1), list()];
      const { headers, ...response } = jsonResponse({
        data: rows.slice(page * 10 - 10, page * 10),
        total: total(page) ? rows.length : null,
      });
      const link = page * 10 < rows.length ? `<?page=${page + 1}>; rel="next"` : '';
      return new URL(url).pathname === '/v1/rows'
        ? { ...response, headers: { ...headers, link } }
        : rawResponse('', 404);
    };
  const linked = (rest = {}) => ({ path: '/v1/rows', pagination: { kind: 'link', ...rest } }) as const;
  const numbered = (rest = {}) =>
    ({ path: '/v1/rows?page={page}', pagination: { kind: 'page', size: 10, ...rest } }) as const;
  const deleted = ids(25).slice(1);
  const moved = [...deleted, { id: 1 }];

  it.each([
    ['a misspelt total', numbered({ total: 'totl' }), deleted],
    ['a total', numbered({ total: 'total' }), moved],
    ['no fixed order', numbered({ ordered: false }), moved],
    ['links', linked(), deleted],
    ['links and a total', linked({ total: 'total' }), deleted],
  ])(
    'pagination with %s loses no row if the list changes after the first page',
    async (_, source, changed) => {
      let calls = 0;
      api = served(() => (calls++ === 0 ? ids(25) : changed));
      const pipeline = make(source);
      await run(pipeline);
      expect(await fixture.rows(`silver.${pipeline.name}`, 'id::INTEGER AS id')).toEqual(
        changed.toSorted((a, b) => a.id - b.id),
      );
    },
  );

  it('pagination fails if the row order keeps changing, but accepts a duplicate key that appears in every read', async () => {
    let calls = 0;
    api = served(() => {
      const shift = (calls++) ** 2 % 25;
      return [...ids(25).slice(shift), ...ids(shift)];
    });
    expect(await run(make(numbered({ total: 'total' })))).toMatchObject(failure('on more than one page'));
    api = served(() => [...ids(24), { id: 1 }]);
    expect(await run(make(numbered({ total: 'total' })))).toMatchObject({ report: { added: 24 } });
  });

  it('pagination accepts a total that appears only on the first page', async () => {
    api = served(
      () => ids(25),
      (page) => page === 1,
    );
    expect(await run(make(numbered({ total: 'total' })))).toMatchObject({ report: { added: 25 } });
  });

  it('rows are removed from silver when the last page of a list disappears, even if the other pages are unchanged', async () => {
    let count = 13;
    api = served(
      () => ids(count),
      () => false,
    );
    const pipeline = make(linked());
    await run(pipeline);
    await run(pipeline, 3);
    expect(await run(pipeline, 4)).toMatchObject({ state: 'skipped' });
    count = 10;
    expect(await run(pipeline, 5)).toMatchObject({ report: { removed: 3 } });
  });

  it('pagination by next-page links loads every row even if a field of the records, such as a signature, changes in every response', async () => {
    let calls = 0;
    api = served(() => ids(25).map((row) => ({ ...row, signature: calls++ })));
    expect(await run(make(linked()))).toMatchObject({ report: { added: 25 } });
  });

  it('a response with a next link fails if no pagination is declared, and loads if pagination is declared as none', async () => {
    api = served(() => ids(25));
    expect(await run(make({ path: '/v1/rows' }))).toMatchObject(failure('the Link header names a next page'));
    expect(await run(make({ path: '/v1/rows', pagination: { kind: 'none' } }))).toMatchObject({
      report: { added: 10 },
    });
  });
});

it('an incremental source without pagination fails if the API has more pages; its "changed since" parameter is sent in whole seconds', async () => {
  const pipeline = make(
    { path: '/?since={since}', incremental: { field: 'at' } },
    { windows: [{ every: 'day', from: '2024-01-01' }] },
  );
  const asked: (string | null)[] = [];
  let hasMore = true;
  api = ({ url }) => {
    asked.push(new URL(url).searchParams.get('since'));
    return jsonResponse({ hasMore, data: [{ id: 1, at: '2024-01-01T10:00:00.123Z' }] });
  };
  expect(await run(pipeline)).toMatchObject(failure('declare its pagination'));
  hasMore = false;
  await run(pipeline);
  await run(pipeline, 3);
  expect(asked.at(-1)).toBe('2024-01-01T09:59:00Z');
});

it('listing a silver column name among the fields to ignore fails, and the error names the source field to list instead', async () => {
  api = () => jsonResponse({ data: [{ id: 1, 'CPF Cliente': 'x' }] });
  const silver = { rules: 'common', columns: { id: { type: 'long' } }, key: ['id'] } as const;
  const pipeline = make({}, { silver: { ...silver, ignore: ['cpf_cliente'] } });
  await expect(run(pipeline)).rejects.toThrow('cpf_cliente is the column of the field "CPF Cliente"');
  const corrected = definePipeline({ ...pipeline, silver: { ...silver, ignore: ['CPF Cliente'] } });
  expect(await run(corrected)).toMatchObject({ report: { added: 1, notices: [] } });
});

describe('a list whose further pages cannot be requested', () => {
  const next = 'http://api.test/?page=2';
  const withLink = (body: object): HttpResponse => ({
    ...jsonResponse(body),
    headers: { link: `<${next}>; rel="next"` },
  });
  const stuck = { pagination: { kind: 'page', size: 10 } } as const;

  it("if a paginated source's request has no page number, rows missing from the response stay in silver until pagination is declared as none", {
    tags: ['long'],
  }, async () => {
    const pipeline = make(stuck);
    const rows = async () => (await fixture.rows(`silver.${pipeline.name}`)).length;
    api = () => jsonResponse({ data: ids(8) });
    await run(pipeline);
    api = () => jsonResponse({ data: ids(5) });
    expect(await run(pipeline, 3)).toMatchObject({
      report: { removed: 0, notices: [expect.stringContaining('the request has no {page}')] },
    });
    const whole = make({ pagination: { kind: 'none' } }, { name: pipeline.name });
    // No window is fetched, as the edited request otherwise would be at once.
    await fixture.run(whole, { rebuild: true, windows: [] });
    expect(await rows()).toBe(8);
    await run(whole, 4);
    expect(await rows()).toBe(5);
  });

  it('a list declared as a single response removes no rows if it links to a next page', async () => {
    const pipeline = make({ pagination: { kind: 'none' } });
    api = () => jsonResponse({ data: ids(8) });
    await run(pipeline);
    api = () => withLink({ data: ids(5) });
    expect(await run(pipeline, 3)).toMatchObject({ state: 'done', report: { removed: 0 } });
  });

  it.each<[Partial<HttpSource>, HttpResponse, string]>([
    [stuck, jsonResponse({ data: ids(10) }), 'the page is full (10 records), and the request has no {page}'],
    [stuck, jsonResponse({ data: ids(5), has_more: true }), 'the API says that it has more'],
    [stuck, withLink({ data: ids(5) }), 'the Link header names a next page'],
    [
      { pagination: { kind: 'offset', size: 10, total: 'n' } },
      jsonResponse({ data: ids(5), n: 8 }),
      'total is 8',
    ],
    [{}, jsonResponse({ data: ids(5), links: { next } }), "at: 'links.next'"],
    [{ pagination: { kind: 'link' } }, jsonResponse({ data: ids(5), next }), "at: 'next'"],
    [
      { pagination: { kind: 'link', at: 'nxt', total: 'n' } },
      jsonResponse({ data: ids(5) }),
      'no number at "n"',
    ],
  ])(
    'a run fails if the response suggests more pages that the declared pagination %j cannot request (case %#)',
    async (source, response, message) => {
      api = () => response;
      expect(await run(make(source))).toMatchObject(failure(message));
    },
  );

  it('a definition is rejected if its request has a placeholder that its kind of pagination does not fill', () => {
    expect(() => make({ path: '/?at={page}', pagination: { kind: 'offset', size: 5 } })).toThrow(
      "{page} requires kind: 'page'",
    );
  });
});

it.each<Partial<HttpSource>>([
  { path: '/?at={page}', pagination: { kind: 'page', size: 1, first: 0 } },
  { path: '/?at=0', pagination: { kind: 'link', at: 'next' } },
])("pagination by $pagination.kind goes on past another API's end_of_stream", async (source) => {
  api = ({ url }) => {
    const page = at(url);
    const next = page < 2 ? `/?at=${page + 1}` : null;
    return jsonResponse({ data: ids(3).slice(page, page + 1), next, end_of_stream: true });
  };
  const pipeline = make(source);
  await run(pipeline);

  expect(await fixture.rows(`silver.${pipeline.name}`, 'id')).toHaveLength(3);
});
