import fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { jsonResponse, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { definePipeline } from '../define.ts';
import { fillTemplate } from './url-template.ts';

const hourMs = 3_600_000;

/** Each zone with a day on which its clocks changed: forward at midnight, back at midnight, back at night, or not at all. */
const places = [
  { zone: 'America/Sao_Paulo', from: '2017-10-14' },
  { zone: 'America/Sao_Paulo', from: '2018-02-16' },
  { zone: 'Europe/Berlin', from: '2023-10-28' },
  { zone: 'UTC', from: '2024-02-28' },
] as const;

const localText = (ms: number, timeZone: string): string =>
  new Date(ms).toLocaleString('sv-SE', { timeZone });

/** How an API that takes this format writes a row's time, so that the texts sort as the times do. */
const formats: Record<string, (ms: number, zone: string) => string> = {
  iso: (ms) => `${new Date(ms).toISOString().slice(0, 19)}Z`,
  epoch: (ms) => String(Math.floor(ms / 1_000)),
  epoch_ms: (ms) => String(ms),
  date: (ms, zone) => localText(ms, zone).slice(0, 10),
  yyyyMMdd: (ms, zone) => localText(ms, zone).slice(0, 10).replaceAll('-', ''),
  'yyyy-MM-dd HH': (ms, zone) => localText(ms, zone).slice(0, 13),
  'yyyy-MM-dd HH:mm': (ms, zone) => localText(ms, zone).slice(0, 16),
  'yyyy-MM-dd HH:mm:ss': localText,
};

let served: { id: number; time: string }[] = [];

const { pool, drop } = await testDatabase();
const fixture = await pipelineFixture(pool, {
  api: ({ url }) => {
    const { from = '', to, last = '' } = Object.fromEntries(new URL(url).searchParams);
    const rows = served.filter(({ time }) => time >= from && (to === undefined ? time <= last : time < to));
    return jsonResponse(url.includes('/total') ? [{ n: rows.length }] : rows.map(({ id }) => ({ id })));
  },
});
afterAll(() => fixture.close().then(drop));

/** The first and last millisecond of every hour of three local days, and some other instants. */
const instantsOf = ({ zone, from }: (typeof places)[number], others: readonly number[]): number[] => {
  const start = Date.parse(from) - 12 * hourMs;
  const hours = Array.from({ length: 96 }, (_, hour) => start + hour * hourMs);
  const end = new Date(Date.parse(from) + 72 * hourMs).toISOString().slice(0, 10);

  return [...hours, ...hours.map((ms) => ms - 1), ...others.map((ms) => start + ms)].filter((ms) => {
    const day = localText(ms, zone).slice(0, 10);
    return day >= from && day < end;
  });
};

const cases = places.flatMap((place) =>
  Object.keys(formats).flatMap((format) => ['to', 'last'].map((end) => ({ ...place, format, end }))),
);

it('every row is loaded once, with each placeholder and format, across changes of the clocks', {
  tags: ['slow'],
  timeout: 360_000,
}, async () => {
  const choices = fc.record({
    requestSpan: fc.integer({ min: 1, max: 3 }),
    others: fc.array(fc.integer({ min: 0, max: 96 * hourMs }), { maxLength: 20 }),
  });
  const samples = fc.sample(choices, {
    numRuns: cases.length,
    seed: Number(process.env['LASTRO_TEST_SEED'] ?? 1),
  });

  for (const [index, { format, end, ...place }] of cases.entries()) {
    const { requestSpan = 1, others = [] } = samples[index] ?? {};
    const write = formats[format] ?? String;
    served = instantsOf(place as (typeof places)[number], others).map((ms, id) => ({
      id,
      time: write(ms, place.zone),
    }));
    fixture.setClock(new Date(Date.parse(place.from) + 84 * hourMs).toISOString());

    const { windows } = await fixture.run(
      definePipeline({
        name: `p${index}`,
        about: 'events',
        zone: place.zone,
        source: {
          kind: 'http',
          base: 'http://127.0.0.1:9',
          path: `/?from={from:${format}}&${end}={${end}:${format}}`,
        },
        windows: [{ every: 'day', from: place.from, requestSpan }],
        silver: { columns: { id: { type: 'int' } }, key: ['id'] },
      }),
    );

    const counts = { records: served.length, added: served.length };
    expect(windows, JSON.stringify({ ...place, format, end, requestSpan })).toMatchObject([
      { report: counts },
    ]);
  }
});

it('{last} is the last instant that its format can print, except for a list as of a date', () => {
  const [from, to] = [new Date('2024-01-01'), new Date('2024-01-02')];
  const values = { from, to, last: from, slice: {} };
  const template = '{last} {last:epoch_ms} {last:date}';

  expect(fillTemplate(template, values, String)).toBe('2024-01-01T23:59:59Z 1704153599999 2024-01-01');
  expect(fillTemplate(template, { ...values, isAsOf: true }, String)).toBe(
    '2024-01-01T00:00:00Z 1704067200000 2024-01-01',
  );
});

it('a report whose key is the requested day gets one row for each day', async () => {
  served = ['2024-01-01', '2024-01-02', '2024-01-02'].map((time, id) => ({ id, time }));
  fixture.setClock('2024-01-03T03:00:00Z');

  await fixture.run(
    definePipeline({
      name: 'totals',
      about: 'calls per day',
      source: { kind: 'http', base: 'http://127.0.0.1:9', path: '/total?from={from:date}&to={to:date}' },
      windows: [{ every: 'day', from: '2024-01-01' }],
      silver: {
        columns: { dia: { type: 'date', from: { request: 'from' } }, n: { type: 'int' } },
        key: ['dia'],
      },
    }),
  );

  expect(await fixture.rows('silver.totals', 'dia::VARCHAR AS dia, n')).toEqual([
    { dia: '2024-01-01', n: 1 },
    { dia: '2024-01-02', n: 2 },
  ]);
});

it('a report whose key has both ends of the request gets one row for the period', async () => {
  served = ['2024-01-01', '2024-01-02', '2024-01-02'].map((time, id) => ({ id, time }));
  fixture.setClock('2024-01-03T03:00:00Z');

  await fixture.run(
    definePipeline({
      name: 'periods',
      about: 'calls per period',
      source: { kind: 'http', base: 'http://127.0.0.1:9', path: '/total?from={from:date}&to={to:date}' },
      windows: [{ every: 'day', from: '2024-01-01' }],
      silver: {
        columns: {
          de: { type: 'date', from: { request: 'from' } },
          ate: { type: 'date', from: { request: 'to' } },
          n: { type: 'int' },
        },
        key: ['de', 'ate'],
      },
    }),
  );

  expect(await fixture.rows('silver.periods', 'de::VARCHAR AS de, n')).toEqual([{ de: '2024-01-01', n: 3 }]);
});
