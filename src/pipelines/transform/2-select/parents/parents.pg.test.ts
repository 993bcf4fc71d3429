// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { random as seeded } from '../../../../../sandbox/random.ts';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
  type TestApi,
} from '../../../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../../../test/services/servers/postgres.ts';
import { definePipeline } from '../../../define.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import { backfillWindows } from '../../../due-windows.ts';
import { describeRejectedUpdates } from '../../rejected-updates.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let api: TestApi;
let now = 0;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, { api: (request) => api(request) });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const clock = () => new Date(Date.UTC(2024, 1, 1) + ++now);
const windows = [{ every: 'day', from: '2024-01-01', catchUpSpan: 1 }] as const;

/** Loads a day of January 2024. */
const run = async (pipeline: Pipeline, day: number) => {
  const [from, to] = [day, day + 1].map((each) => new Date(Date.UTC(2024, 0, each)));
  const due = await backfillWindows(database.pool, pipeline, { cadence: 'daily', from, to });
  return fixture.run(pipeline, { windows: due }, { clock });
};

/** Returns the error of a day's load, if it had one. */
const load = (pipeline: Pipeline, day: number): Promise<string | undefined> =>
  run(pipeline, day).then(({ windows }) => windows[0]?.error, String);

const rebuild = (pipeline: Pipeline) => fixture.run(pipeline, { windows: [], rebuild: true }, { clock });

const rowsOf = async (table: string, columns = "order_id, ':', item"): Promise<string[]> =>
  (await fixture.rows(`silver.${table}`, `concat(${columns}) AS line`)).map(({ line }) => String(line));

const unnesting = (name: string, silver: object = {}): Pipeline =>
  definePipeline({
    name,
    about: 'the items of the orders that changed on a day',
    source: { kind: 'http', base: 'http://api.test', path: '/orders?from={from:date}&to={to:date}' },
    windows,
    silver: {
      columns: {
        id: { type: 'int' },
        v: { type: 'int' },
        status: { type: 'string' },
        items: { type: 'string' },
      },
      sql: `SELECT _registro, id AS order_id, v, i ->> 'id' AS item FROM registros, unnest(items::JSON[]) t(i)`,
      key: ['item'],
      parentKey: ['order_id'],
      deletes: { field: 'status', value: 'deleted' },
      ...silver,
    },
  });

const order = (id: number, items: string, more: object = {}) => ({
  id,
  v: null,
  status: 'open',
  items: [...items].map((each) => ({ id: each })),
  ...more,
});

const answer = (...records: object[]): void => {
  api = () => jsonResponse(records);
};

describe('records that silver.sql unnests', () => {
  it('replace all the rows of their parent, and the removed rows go to the history', async () => {
    const pipeline = unnesting('items');
    answer(order(1, 'ab'), order(2, 'cd'), order(3, 'e'), order(4, 'f'), order(5, 'g'));
    await load(pipeline, 1);

    answer(order(1, 'ac'), order(2, 'd'), order(3, ''), order(4, 'f', { status: 'deleted' }));
    await load(pipeline, 2);

    for (const _ of ['merged', 'rebuilt']) {
      expect(await rowsOf('items')).toEqual(['1:a', '1:c', '2:d', '5:g']);
      expect(await rowsOf('items_historico', "item, ' ', motivo")).toEqual([
        'b removida',
        'c atualizada',
        'e removida',
        'f removida',
      ]);
      await rebuild(pipeline);
    }
  });

  it.each([
    `SELECT _registro, id AS order_id, unnest(items::JSON[]) ->> 'id' AS item FROM registros`,
    `SELECT r._registro, r.id AS order_id, i.value ->> 'id' AS item FROM registros r, json_each(r.items) i`,
    `WITH o AS (SELECT *, unnest(items::JSON[]) AS i FROM registros) SELECT _registro, id AS order_id, i ->> 'id' AS item FROM o`,
  ])('are found in %s', async (sql) => {
    const pipeline = unnesting(`spelling_${sql.length}`, { sql });
    answer(order(1, 'ab'));
    await load(pipeline, 1);

    answer(order(1, 'b'));
    expect(await load(pipeline, 2)).toBeUndefined();
    expect(await rowsOf(pipeline.name)).toEqual(['1:b']);
  });

  it('remove nothing if they are quarantined, and leave the pipeline incomplete until the next version', async () => {
    const pipeline = unnesting('rejected', { budget: { rows: 5 } });
    answer(order(1, 'ab'));
    await load(pipeline, 1);

    answer(order(1, 'a', { v: 'new' }));
    await load(pipeline, 2);

    expect(await rowsOf('rejected')).toEqual(['1:a', '1:b']);
    expect(await describeRejectedUpdates(database.pool, pipeline)).toHaveLength(1);

    answer(order(1, 'ab'), order(2, 'c', { note: 'not selected' }));
    expect(JSON.stringify(await run(pipeline, 3))).not.toContain('new field');
    expect(await describeRejectedUpdates(database.pool, pipeline)).toEqual([]);
  });

  it.each([
    ['named', ['order_id'], ['1:a']],
    ['declined', false, ['1:a', '1:b']],
  ])('stop the run until the parent key is %s', async (name, parentKey, rows) => {
    answer(order(1, 'ab'));
    expect(await load(unnesting(name, { parentKey: undefined }), 1)).toMatch(
      /parentKey: \[.*parentKey: false/s,
    );
    expect(await rowsOf(name)).toEqual([]);

    answer(order(1, 'a'));
    expect(await load(unnesting(name, { parentKey }), 2)).toBeUndefined();
    expect(await rowsOf(name)).toEqual(rows);
  });

  it('stop the run if the list was renamed, until its new name is declared', async () => {
    const orders = [...'abcd'].map((item, id) => order(id, item));
    answer(...orders);
    await load(unnesting('renamed'), 1);

    answer(...orders.map(({ items, ...rest }) => ({ ...rest, lines: items })));
    expect(await load(unnesting('renamed'), 2)).toContain('items');
    expect(await rowsOf('renamed')).toHaveLength(4);

    const { columns } = unnesting('renamed').silver;
    const repaired = unnesting('renamed', {
      columns: { ...columns, items: { type: 'string', from: ['lines', 'items'] } },
    });
    expect(await load(repaired, 2)).toBeUndefined();
    expect(await rowsOf('renamed')).toHaveLength(4);
  });

  it.each([
    ['versions', ['v']],
    ['days', undefined],
  ])(
    'give the rows of the latest of their %s, in whatever order the days are loaded',
    async (name, newest) => {
      const random = seeded(Number(process.env.LASTRO_TEST_SEED ?? 1));
      const below = (limit: number): number => random.int(0, limit - 1);
      const days = [1, 2, 3, 4, 5, 6];
      const someItems = (id: number) =>
        [0, 1, 2].filter(() => below(2)).map((at) => String.fromCharCode(97 + 3 * id + at));
      const feed = days.map((day) =>
        [0, 1, 2, 3, 4, 5, 0, 1].flatMap((id, at) => {
          const more = {
            v: (newest ? below(1_000) * 100 : 0) + day * 10 + at,
            status: below(6) ? 'open' : 'deleted',
          };
          return below(3) ? [order(id, below(4) ? someItems(id).join('') : '', more)] : [];
        }),
      );

      const pipeline = unnesting(name, { newest });
      const seen: ReturnType<typeof order>[] = [];
      const expected = (): string[] =>
        [...new Map(seen.toSorted((a, b) => a.v - b.v).map((each) => [each.id, each])).values()]
          .filter(({ status }) => status !== 'deleted')
          .flatMap(({ id, items }) => items.map((item) => `${id}:${item.id}`))
          .sort();

      const shuffled = days
        .map((day) => [below(10), day])
        .sort()
        .map(([, day]) => day);
      for (const day of [...shuffled, shuffled[0]]) {
        answer(...feed[day - 1]);
        seen.push(...feed[day - 1]);
        expect(await load(pipeline, day)).toBeUndefined();
        expect(await rowsOf(name), `after day ${day}`).toEqual(expected());
      }

      const history = await fixture.rows(`silver.${name}_historico`);
      await rebuild(pipeline);
      expect(await rowsOf(name)).toEqual(expected());
      expect(await fixture.rows(`silver.${name}_historico`)).toEqual(history);
    },
  );
});

const requesting = (name: string, path = '/orders/{slice.order}/items'): Pipeline =>
  definePipeline({
    name,
    about: 'the items of the orders that changed on a day',
    source: {
      kind: 'http',
      base: 'http://api.test',
      parent: { path: '/orders?from={from:date}&to={to:date}', slice: { order: 'id' } },
      path,
      pagination: { kind: 'link' },
      emptyOn: [404],
    },
    windows,
    silver: {
      columns: { order_id: { type: 'int', from: { slice: 'order' } }, item: { type: 'string' } },
      key: ['order_id', 'item'],
      parentKey: ['order_id'],
    },
  });

/** Lists these orders, with one item on each page. An order without items is not found. */
const serve = (orders: Record<number, string | undefined>): void => {
  api = ({ url }) => {
    const { pathname, searchParams } = new URL(url);
    if (pathname === '/orders') return jsonResponse(Object.keys(orders).map((id) => ({ id })));

    const items = orders[Number(pathname.split('/')[2])];
    if (items === undefined) return jsonResponse({ error: 'not found' }, 404);

    const at = Number(searchParams.get('after') ?? 0);
    const response = jsonResponse([...items.slice(at, at + 1)].map((item) => ({ item })));
    const link = `<http://api.test${pathname}?after=${at + 1}>; rel="next"`;
    return at + 1 < items.length ? { ...response, headers: { ...response.headers, link } } : response;
  };
};

describe('child requests', () => {
  it('replace the rows of each parent that is listed, unless the API did not find it', async () => {
    const pipeline = requesting('children');
    serve({ 1: 'abc', 2: 'a', 3: 'a', 4: 'a' });
    await load(pipeline, 1);

    serve({ 1: 'ac', 2: '', 3: undefined });
    await load(pipeline, 2);

    for (const _ of ['merged', 'rebuilt']) {
      expect(await rowsOf('children')).toEqual(['1:a', '1:c', '3:a', '4:a']);
      expect(await rowsOf('children_historico')).toEqual(['1:b', '2:a']);
      await rebuild(pipeline);
    }
  });

  it('notice a lost last page, although every response was seen before', async () => {
    const pipeline = requesting('shorter');
    serve({ 1: 'ab' });
    await load(pipeline, 1);
    await load(pipeline, 1);

    serve({ 1: 'a' });
    await load(pipeline, 1);

    expect(await rowsOf('shorter')).toEqual(['1:a']);
  });
});

it.each([
  ['a request for a period', () => requesting('period', '/orders/{slice.order}/items?day={from:date}')],
  [
    'a series',
    () =>
      definePipeline({
        ...unnesting('series'),
        source: { ...unnesting('series').source, records: 'rates.*' },
      }),
  ],
  [
    'a silver.sql that unnests',
    () => unnesting('flat', { sql: 'SELECT _registro, id AS order_id, v AS item FROM registros' }),
  ],
])('refuses a parent key whose rows do not arrive together (%s)', (reason, define) => {
  expect(define).toThrow(new RegExp(`silver.parentKey: .*${reason}`));
});
