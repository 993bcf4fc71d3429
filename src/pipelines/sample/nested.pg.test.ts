// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { json, type ScriptedApi, scriptedApi } from '../../../test/services/servers/scripted-api.ts';
import { register } from '../cli.ts';
import { loadPipelines, pipelineNamed } from '../registry.ts';

let api: ScriptedApi;
beforeAll(async () => {
  api = await scriptedApi();
});
afterAll(() => api.close());

const answer = (body: unknown): void => {
  api.handler = (_, response) => json(response, body);
};

/** Drafts a pipeline, and returns a function that runs the unedited draft so many days from now. */
const draft = async (name: string, path: string) => {
  const { folder } = api.fixture;
  const home = join(folder, 'home');
  await runCommand(register, ['pipeline', 'new', name, '--from', `${api.url}${path}`, '--folder', folder], {
    pool: api.database.pool,
    env: { LASTRO_HOME: home },
  });

  const pipeline = pipelineNamed(await loadPipelines(undefined, home), name);
  return (days: number) => {
    api.fixture.setClock(new Date(Date.now() + days * 86_400_000).toISOString());
    return api.run(pipeline, {}, 9);
  };
};

const rowsOf = async (table: string, columns: string): Promise<string[]> =>
  (await api.fixture.rows(table, `concat_ws(' ', ${columns}) AS line`)).map(({ line }) => String(line));

it.each([
  [
    'rates',
    (days: string[]) => ({ base: 'EUR', rates: Object.fromEntries(days.map((day) => [day, { BRL: 6.25 }])) }),
    'date, brl::DOUBLE',
  ],
  ['closes', (days: string[]) => Object.fromEntries(days.map((day) => [day, 6.25])), 'date, value::DOUBLE'],
  [
    'weather',
    (days: string[]) => ({
      utc_offset_seconds: 0,
      daily_units: { time: 'iso8601', rain: 'mm' },
      daily: { time: days, rain: days.map(() => 6.25) },
    }),
    'time, rain::DOUBLE',
  ],
])('the draft of the series %s has a row for each day, and keeps past days', async (name, body, columns) => {
  answer(body(['2027-01-04', '2027-01-05']));
  const run = await draft(name, `/${name}`);
  await run(0);

  answer(body(['2027-01-05', '2027-01-06']));
  await run(1);

  expect(await rowsOf(`silver.${name}`, columns)).toEqual([
    '2027-01-04 6.25',
    '2027-01-05 6.25',
    '2027-01-06 6.25',
  ]);
});

it('refuses parallel lists of different lengths', async () => {
  answer({ daily: { time: ['2027-01-04', '2027-01-05'], rain: [1, 2] } });
  const run = await draft('uneven', '/uneven');

  answer({ daily: { time: ['2027-01-04', '2027-01-05'], rain: [2] } });
  expect((await run(0)).windows[0]?.error).toContain('2 values in "time" and 1 in "rain"');
});

it('drafts a child table for each list of objects, which follows its parents and rounds no number', async () => {
  const item = (sku: string, quantity = 1) => ({
    sku,
    quantity,
    price: '10.50',
    order: { 'a/b': 'x' },
    "it`s ${1}'": 'y',
    created: 1_704_103_200,
  });
  const orders = (items: object[]) => [
    { id: 1, tags: ['a'], items },
    { id: 2, tags: [], items: [] },
    { id: 3, tags: [] },
  ];
  const items = () =>
    rowsOf(
      'gold.orders_items',
      'parent_id, position, sku, quantity, price, order_a_b, it_s_1, year(created)',
    );

  answer(orders([item('A'), item('B', 2)]));
  const run = await draft('orders', '/orders');
  await run(0);
  expect(await items()).toEqual(['1 1 A 1 10.5000 x y 2024', '1 2 B 2 10.5000 x y 2024']);

  answer(orders([item('B', 2)]));
  await run(1);
  expect(await items()).toEqual(['1 1 B 2 10.5000 x y 2024']);

  answer(orders([item('B', 2.5)]));
  await expect(run(2)).rejects.toThrow(/no number needs a wider type.*parent_id/);
  expect(await items()).toEqual(['1 1 B 2 10.5000 x y 2024']);
});

it('drafts {since} for a lone start time, and follows the time of change', async () => {
  const start = Math.floor(Date.now() / 1_000) - 5 * 86_400;
  const ticket = (id: number, changed: number) => ({ id, created_at: start, updated_at: changed });
  const tickets = [ticket(1, start + 100), ticket(2, start + 5_000)];
  const asked: number[] = [];
  api.handler = (request, response) => {
    asked.push(Number(new URL(request.url ?? '', api.url).searchParams.get('start_time')));
    json(response, { tickets: tickets.filter((each) => each.updated_at >= (asked.at(-1) ?? 0)) });
  };

  const run = await draft('tickets', `/tickets?start_time=${start}`);
  expect(await readFile(join(api.fixture.folder, 'tickets.ts'), 'utf8')).toContain(
    'start_time={since:epoch}',
  );
  await run(0);

  tickets.push(ticket(3, start + 9_000));
  await run(1);
  expect(asked.at(-1)).toBe(start + 5_000 - 60);
  expect(await rowsOf('silver.tickets', 'id')).toEqual(['1', '2', '3']);
});
