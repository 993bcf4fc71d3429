import { rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { jsonText, parseExact, plainNumber, valueText } from '../platform/columns/json.ts';
import { definePipeline } from './define.ts';
import { csvFile } from './definition/csv-file.ts';
import type { PipelineDeclaration } from './definition/declaration.ts';
import { checkTemplate, fillTemplate, insideJsonString } from './definition/url-template.ts';
import { cutRange, dayMs, gapsIn, requestsOf, stepsOf } from './definition/windows.ts';
import { openRateLimit } from './extract/page-reader.ts';
import { firstPage, pageAfter, pageValues } from './extract/pagination.ts';
import { at, listAt } from './extract/records.ts';

describe('URL templates', () => {
  const values = {
    from: new Date('2024-01-02T00:00:00Z'),
    to: new Date('2024-02-01T00:00:00Z'),
    last: new Date('2024-01-31T00:00:00Z'),
    slice: { serie: 'a b' },
  };

  it('fills a URL template with formatted dates, slice values and page numbers, all percent-encoded', () => {
    const filled = fillTemplate(
      "/{slice.serie}?a={from:dd/MM/yyyy}&b='{last:MM-dd-yyyy}'&c={to:epoch}&p={page}",
      { ...values, page: 3 },
    );
    expect(filled).toBe("/a%20b?a=02%2F01%2F2024&b='01-31-2024'&c=1706745600&p=3");
  });

  it('escapes a cursor so that it cannot inject fields into a request body', () => {
    const hostile = '"},"all":true,"x":{"y":"\\\n';
    const filled = fillTemplate('{"after":"{cursor}"}', { ...values, cursor: hostile }, insideJsonString);
    expect(JSON.parse(filled)).toEqual({ after: hostile });
  });

  it('rejects a URL template placeholder that is unknown or has no value', () => {
    expect(checkTemplate('/{nope}', [])).toHaveLength(1);
    expect(checkTemplate('/{slice.uf}', [{ serie: '1' }])).toHaveLength(1);
    expect(() => fillTemplate('/{page}', values)).toThrow('no value');
  });
});

describe('pagination', () => {
  const answer = (count: number, json: unknown = {}, headers = {}) => ({
    json,
    headers,
    records: Array.from({ length: count }, (_, id) => ({ id })),
  });

  it('continues offset pagination after a short page, and stops at an empty one', () => {
    expect(pageValues({ kind: 'page', size: 2 }, firstPage)).toEqual({ page: 1, limit: 2 });
    expect(pageAfter({ kind: 'offset', size: 2 }, firstPage, answer(2))).toMatchObject({
      page: 1,
      offset: 2,
    });
    expect(pageAfter({ kind: 'offset', size: 2 }, firstPage, answer(1))).toMatchObject({ offset: 1 });
    expect(pageAfter({ kind: 'offset', size: 2 }, firstPage, answer(0))).toBeUndefined();
  });

  it('follows the cursor, link or OData next link in a response', () => {
    expect(
      pageAfter({ kind: 'cursor', at: 'meta.next' }, firstPage, answer(1, { meta: { next: 7 } })),
    ).toMatchObject({ next: '7' });
    expect(
      pageAfter(
        { kind: 'link' },
        firstPage,
        answer(1, [], { link: '<http://x/2>; rel="next", <http://x/9>; rel="last"' }),
      ),
    ).toMatchObject({ next: 'http://x/2' });
    expect(
      pageAfter({ kind: 'odata', size: 5 }, firstPage, answer(2, { '@odata.nextLink': 'http://x/3' })),
    ).toMatchObject({ next: 'http://x/3' });
    expect(pageAfter({ kind: 'link', at: 'next' }, firstPage, answer(1, { next: null }))).toBeUndefined();
  });

  it('rejects a page that links to itself as the next page', () => {
    const state = { page: 1, offset: 0, next: 'c' };
    expect(() => pageAfter({ kind: 'cursor', at: 'n' }, state, answer(1, { n: 'c' }))).toThrow(
      'links to itself',
    );
  });
});

describe('records', () => {
  it('preserves every digit of a number, including trailing zeros', () => {
    expect(valueText(at(parseExact('{"v":5.07730}'), 'v'))).toEqual({ text: '5.07730', kind: 'number' });
    expect(jsonText(parseExact('{"a":[1.10,{"b":12345678901234567890.1}]}'))).toBe(
      '{"a":[1.10,{"b":12345678901234567890.1}]}',
    );
  });

  it('expands exponent notation without changing the value', () => {
    expect(['1.5E3', '-2e-3', '1e0', '0.5e1'].map(plainNumber)).toEqual(['1500', '-0.002', '1', '5']);
    fc.assert(
      fc.property(
        fc.integer({ min: -99_999, max: 99_999 }),
        fc.integer({ min: -12, max: 12 }),
        (mantissa, power) => {
          expect(Number(plainNumber(`${mantissa}e${power}`))).toBeCloseTo(Number(`${mantissa}e${power}`), 12);
        },
      ),
    );
  });

  it('finds the list of records at a path in a response, and fails if the path holds a number or nothing', () => {
    expect(listAt({ a: { b: [1] } }, 'a.b')).toEqual([1]);
    expect(listAt({ id: 1 }, undefined)).toEqual([{ id: 1 }]);
    expect(() => listAt({ a: 1 }, 'a')).toThrow('found number');
    expect(() => listAt({}, 'value')).toThrow('found nothing');
  });
});

describe('ranges', () => {
  const day = (n: number): Date => new Date(n * dayMs);
  const windows = fc.uniqueArray(fc.integer({ min: 0, max: 30 }), { maxLength: 12 });

  it('the gaps computed for a time range cover exactly the days that no existing window covers, each day once', () => {
    fc.assert(
      fc.property(windows, fc.integer({ min: 1, max: 7 }), (starts, span) => {
        const covered = starts.map((n) => ({ from: day(n), to: day(n + 1) }));
        const gaps = gapsIn({ from: day(0), to: day(31) }, covered).flatMap((gap) =>
          cutRange(gap, stepsOf({}, { every: 'day' }), span),
        );
        const seen = [...covered, ...gaps].flatMap(({ from, to }) =>
          Array.from(
            { length: (to.getTime() - from.getTime()) / dayMs },
            (_, n) => from.getTime() / dayMs + n,
          ),
        );
        expect(seen.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 31 }, (_, n) => n));
        expect(gaps.every(({ from, to }) => to.getTime() - from.getTime() <= span * dayMs)).toBe(true);
      }),
    );
  });
});

it('delays requests that exceed the rate limit', async () => {
  let now = 0;
  const limit = openRateLimit({ requests: 2, perSeconds: 1 }, () => now);
  const waits: number[] = [];
  for (let call = 0; call < 5; call++) {
    await limit(async (ms) => {
      waits.push(ms);
      now += ms;
    });
  }
  expect(waits).toEqual([1000, 1000]);
});

it('rejects a CSV file that is missing, has a short line or has duplicate columns', async () => {
  const path = join(tmpdir(), `lastro-columns-${process.pid}.csv`);
  const request = { from: new Date(), to: new Date(), slice: {}, next: null, watermark: null };
  const { signal } = new AbortController();
  const read = () => csvFile({ pathFrom: 'FILE' }).read({ ...request, env: { FILE: path }, signal });
  await expect(read()).rejects.toThrow('no such file');
  await writeFile(path, 'uf,dia,nome\nSP,07-09\n');
  await expect(read()).rejects.toThrow(`${path} (FILE), line 2: expected 3 cells, found 2`);
  // The two headers differ only in whitespace, so one would overwrite the other.
  await writeFile(path, 'valor, valor\n1,2\n');
  await expect(read()).rejects.toThrow('duplicate column valor');
  await rm(path);
});

it('reports all errors of an invalid declaration at once', () => {
  expect(() =>
    definePipeline({
      name: 'Bad Name',
      about: '',
      source: { kind: 'http', base: { env: 'X', default: 'nope' }, path: 'rows/{what}' },
      windows: [{ every: 'day', from: 'yesterday' }],
      silver: { columns: { id: { type: 'int' } }, key: ['nope'] },
    }),
  ).toThrow(
    /name:[\s\S]*source.base[\s\S]*begins with[\s\S]*windows.0.from[\s\S]*silver: unknown column nope[\s\S]*\{what\}/,
  );
});

it('rejects invalid and misspelled options in a pipeline definition, and names the path of each option', () => {
  const base = {
    name: 'x',
    about: '',
    source: { kind: 'http', base: { env: 'X', default: 'http://x' }, path: '/' },
    windows: [{ every: 'day', from: '2024-01-01' }],
    silver: { columns: { id: { type: 'int' } }, key: ['id'] },
  } as const;
  const refused: [object, RegExp][] = [
    [{ windows: [{ every: 'day', from: '2024-01-01', lookBack: 3 }] }, /windows\.0: .*"lookBack"/],
    [
      { windows: [{ every: 'day', from: '2024-01-01', cron: '0 25 * * *' }] },
      /windows\.0\.cron: expected five/,
    ],
    [{ windows: { full: true, every: 'week' } }, /windows\.every: /],
    [{ zone: 'Sao_Paulo' }, /zone: expected a time zone/],
    [{ checks: [{ kind: 'range', column: 'id', min: 1, onfail: 'stop' }] }, /checks\.0: .*"onfail"/],
    [
      { silver: { columns: { id: { type: 'date', format: 'YYYY-MM-DD' } }, key: ['id'] } },
      /id\.format: expected epoch/,
    ],
    [
      { silver: { columns: { id: { type: 'date', decimal: ',' } }, key: ['id'] } },
      /decimal applies only to numeric columns/,
    ],
    [{ source: { ...base.source, pagination: { kind: 'pages' } } }, /source\.pagination\.kind/],
  ];
  for (const [change, message] of refused)
    expect(() => definePipeline({ ...base, ...change } as PipelineDeclaration), String(message)).toThrow(
      message,
    );
  expect(definePipeline({ ...base, zone: 'America/Sao_Paulo' })).toMatchObject({ checked: true });
});

describe('days in a time zone', () => {
  const steps = stepsOf({ zone: 'America/Sao_Paulo' }, { every: 'day' });

  it('starts each day at local midnight, across daylight saving changes', () => {
    const begins = (text: string): string => steps.floor(new Date(text)).toISOString().slice(0, 16);
    // 02:00 UTC is still the previous evening in São Paulo.
    expect(begins('2024-01-03T02:00:00Z')).toBe('2024-01-02T03:00');
    // Daylight saving time started at midnight, so this day began at 01:00.
    expect(begins('2018-11-04T12:00:00Z')).toBe('2018-11-04T03:00');
    expect(begins('2019-02-17T12:00:00Z')).toBe('2019-02-17T03:00');
    expect(begins('2019-02-16T12:00:00Z')).toBe('2019-02-16T02:00');
  });

  it('consecutive daily windows in a time zone have no gaps between them', () => {
    fc.assert(
      fc.property(
        fc.date({ min: new Date('2015-01-01'), max: new Date('2030-01-01'), noInvalidDate: true }),
        (at) => {
          const from = steps.floor(at);
          const to = steps.add(at, 1);
          expect(from <= at && at < to).toBe(true);
          expect(steps.floor(new Date(to.getTime() - 1))).toEqual(from);
          expect(steps.add(to, -1)).toEqual(from);
        },
      ),
    );
  });

  it('a pipeline that reads from a stream plans a single read for a window, even one that spans a whole day of minutes', () => {
    const pipeline = definePipeline({
      name: 'limites',
      about: 'limits',
      source: { kind: 'stream', name: 'limits' },
      windows: [{ every: 'minute', from: '2024-01-01', catchUpSpan: 1_440, lookback: 5 }],
      silver: { columns: { chave: { type: 'string' } }, key: ['chave'] },
    });
    const window = { from: new Date('2024-01-02T00:00:00Z'), to: new Date('2024-01-03T00:00:00Z') };
    expect(requestsOf(pipeline, 'minutely', window)).toEqual([{ slice: {}, ...window }]);
  });
});
