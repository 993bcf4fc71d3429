import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { definePipeline } from '../define.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { definitionFor, propose, readSample } from './propose.ts';

const folder = await mkdtemp(join(tmpdir(), 'lastro-sample-'));
afterAll(() => rm(folder, { recursive: true }));

/**
 * Generates a pipeline file from a sample response, evaluates it, and returns the pipeline that it defines.
 */
const proposed = async (sample: unknown): Promise<Pipeline> => {
  const file = join(folder, 'sample.json');
  await writeFile(file, typeof sample === 'string' ? sample : JSON.stringify(sample));
  const body = definitionFor('api', await readSample(file))
    .replace(/^import .*/, '')
    .replace('export default', 'return');
  return new Function('definePipeline', body)(definePipeline) as Pipeline;
};

it('a pipeline generated from a sample response gets column types that hold every sample value, with codes such as CPFs as text', async () => {
  const { silver } = await proposed(`\uFEFF[
    {"id": 9007199254740993, "cpf": "01234567890", "value": 10, "rate": 0.1234, "fee": "2.50", "paid": true, "dueDate": "2024-01-31",
     "created": 1704067200, "updated_at": "2024-01-01T10:00:00-03:00", "user": {"login": "a"}, "tags": [1], "motivo": null, "it's": 1},
    {"id": 2, "value": 7, "user": null, "it's": "x"}]`);
  expect(silver).toMatchObject({ key: ['id'], newest: ['updated_at'] });
  expect(silver.columns).toEqual({
    id: { type: 'long' },
    cpf: { type: 'string' },
    value: { type: 'decimal(18,4)' },
    rate: { type: 'decimal(18,6)' },
    fee: { type: 'decimal(18,4)' },
    paid: { type: 'boolean' },
    due_date: { type: 'date', from: 'dueDate' },
    created: { type: 'timestamptz', format: 'epoch' },
    updated_at: { type: 'timestamptz' },
    user_login: { type: 'string', from: 'user.login' },
    tags: { type: 'string' },
    motivo_2: { type: 'string', from: 'motivo' },
    it_s: { type: 'string', from: "it's" },
  });
});

const rows = [{ id: 'a' }, { id: 'b' }];

it.each([
  [{ has_more: true, data: rows }, 'data', { kind: 'cursor', at: 'data.-1.id', hasMore: 'has_more' }],
  [{ hasMore: true, totalCount: 9, offset: 0, data: rows }, 'data', { kind: 'offset', total: 'totalCount' }],
  [{ errors: [], body: { orders: rows, page: 0 } }, 'body.orders', { kind: 'page', first: 0 }],
  [{ links: { next: 'https://a.test/2' }, results: rows }, 'results', { kind: 'link', at: 'links.next' }],
  [{ next_page: 'https://a.test/2', tickets: rows }, 'tickets', { kind: 'link', at: 'next_page' }],
  [{ _links: { next: { href: '/2' } }, items: rows }, 'items', { kind: 'link', at: '_links.next.href' }],
  [{ next_page: 2, data: rows }, 'data', { kind: 'page' }],
  [
    { has_more: true, next_page: 'abc', data: rows },
    'data',
    { kind: 'cursor', at: 'next_page', param: 'page' },
  ],
  [{ number: 0, totalElements: 9, content: rows }, 'content', { kind: 'page', first: 0 }],
])(
  'a pipeline generated from the sample API response %j has the right path to the records and the right pagination',
  async (sample, records, pagination) => {
    expect((await proposed(sample)).source).toMatchObject({ records, pagination });
  },
);

it('a pipeline generated from a sample is keyed by two columns if no single column is unique, and is invalid if no pair is unique either', async () => {
  const rates = ['USD', 'EUR'].flatMap((currency) =>
    ['2024-01-01', '2024-01-02'].map((day) => ({ currency, day })),
  );
  expect((await proposed(rates)).silver.key).toEqual(['currency', 'day']);
  await expect(proposed([{ a: 1 }, { a: 1 }])).rejects.toThrow('silver.key: expected at least one column');
});

it('proposes no key from a single record', async () => {
  await expect(proposed({ base: 'EUR', amount: 1 })).rejects.toThrow(
    'silver.key: expected at least one column',
  );
});

it.each([
  ['<html>', 'it is not JSON'],
  ['', 'it is not JSON'],
  ['[1, 2]', 'has no records'],
  ['{"data": []}', 'has no records'],
])(
  'generating a pipeline fails for the sample response %j, which is not JSON or has no records',
  async (text, message) => {
    await expect(proposed(text)).rejects.toThrow(message);
  },
);

it.each([
  ['daily', ['02/01/2026', '05/01/2026', '06/01/2026'], 3],
  ['weekly', ['02/01/2026', '09/01/2026', '16/01/2026'], 21],
  ['monthly', ['01/03/2026', '01/02/2026', '01/01/2026'], 84],
  ['quarterly', ['2026-01-01', '2026-04-01'], 270],
  ['monthly, with a time,', ['2026-01-01T00:00:00Z', '2026-02-01T00:00:00Z'], 93],
  ['unrelated to the requested range', ['1970-05-01', '1984-11-28'], 3],
])('a sample whose dates are %s gets a lookback that finds late values', (_, dates, lookback) => {
  const path = '/dados?dataInicial=01/01/2026&dataFinal=31/12/2026';
  const proposal = propose({
    rows: dates.map((data) => ({ data, valor: '0.21' })),
    records: undefined,
    timeField: undefined,
    paging: undefined,
    request: { origin: 'https://api.example', path, headers: {} },
  });

  expect(definitionFor('serie', proposal)).toContain(`lookback: ${lookback},`);
});
