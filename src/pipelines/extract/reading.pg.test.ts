// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
  rawResponse,
  type TestApi,
} from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import type { FileCache } from '../../lake/file-cache.ts';
import { loadTable } from '../../lake/iceberg/tables.ts';
import { compactTable } from '../../lake/maintenance/compact.ts';
import { autoCompactionProperty } from '../../lake/maintenance/maintain.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { definePipeline, secret } from '../define.ts';
import type { HttpSource, PipelineDeclaration } from '../definition/declaration.ts';
import { backfillWindows } from '../due-windows.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let api: TestApi;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: (request) => api(request),
    at: '2024-01-02T02:00:00Z',
  });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const make = (name: string, source: Partial<HttpSource>, rest: Partial<PipelineDeclaration> = {}) =>
  definePipeline({
    name,
    about: 'an API that is read page by page',
    source: { kind: 'http', base: { env: 'X', default: 'http://api.test' }, path: '/', ...source },
    windows: [{ every: 'day', from: '2024-01-01' }],
    silver: { columns: { id: { type: 'int' } }, key: ['id'] },
    ...rest,
  });

const parameter = (url: string, name: string): number => Number(new URL(url).searchParams.get(name));

describe('rows removed during pagination', () => {
  /**
   * A test API that removes its first row after each of the first `times` requests, until seven rows remain.
   */
  const shrinking = (times: number, respond: (url: string, rows: { id: number }[]) => unknown): TestApi => {
    let left = times;
    let rows = Array.from({ length: 7 + times }, (_, id) => ({ id }));
    return ({ url }) => {
      const answer = jsonResponse(respond(url, rows));
      if (left-- > 0) rows = rows.slice(1);
      return answer;
    };
  };
  const byOffset = (url: string, rows: { id: number }[]) => {
    const offset = parameter(url, 'o');
    return rows.slice(offset, offset + 3);
  };
  const pages = { path: '/?o={offset}', pagination: { kind: 'offset', size: 3 } } as const;

  it('rereads the whole window if rows shift between offset pages, which it detects by overlapping consecutive pages by one record', async () => {
    api = shrinking(1, byOffset);
    const { windows } = await fixture.run(make('deslocada', pages));
    expect(windows).toMatchObject([{ state: 'done', report: { records: 7, added: 7 } }]);
    const refused = await fixture.rows('bronze.deslocada', 'recusada');
    expect(refused.filter(({ recusada }) => recusada === 'moved')).toHaveLength(1);
  });

  it('fails the window if rows keep moving during pagination', async () => {
    api = shrinking(50, byOffset);
    const { windows } = await fixture.run(make('inquieta', pages));
    expect(windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('some may have been missed') },
    ]);
    api = shrinking(0, byOffset);
    expect((await fixture.run(make('inquieta', pages))).windows).toMatchObject([{ report: { added: 7 } }]);
  });

  it.each([
    ['the total', 'total'],
    ['the page before, where there is no total', undefined],
  ])(
    'loses no row if rows shift between numbered pages during a read, detecting the shift by checking %s',
    async (_, total) => {
      api = shrinking(1, (url, rows) => {
        const from = (parameter(url, 'p') - 1) * 3;
        return { total: rows.length, items: rows.slice(from, from + 3) };
      });
      const pagination = { kind: 'page', size: 3, ...(total ? { total } : {}) } as const;
      const pipeline = make(`numerada_${total}`, { path: '/?p={page}', records: 'items', pagination });
      expect((await fixture.run(pipeline)).windows).toMatchObject([{ state: 'done', report: { added: 7 } }]);
    },
  );
});

it('fails the window on an invalid next-page URL, and restarts it in the next run', async () => {
  const pipeline = make('sem_rumo', { records: 'items', pagination: { kind: 'link', at: 'next' } });
  api = () => jsonResponse({ items: [{ id: 1 }], next: 'http://[' });
  expect((await fixture.run(pipeline)).windows).toMatchObject([{ state: 'failed' }]);
  api = () => jsonResponse({ items: [{ id: 1 }] });
  expect((await fixture.run(pipeline)).windows).toMatchObject([{ state: 'done' }]);
});

it('reuses an OAuth token until it is rejected, and stores neither token nor secret in bronze', async () => {
  const asked: string[] = [];
  let good = 't1';
  api = ({ url, headers, body }) => {
    asked.push(url);
    if (url === 'http://login.test/token') {
      expect(headers['authorization']).toBe(`Basic ${Buffer.from('me:s%3Acret').toString('base64')}`);
      expect(body).toBe('grant_type=client_credentials&scope=read');
      return jsonResponse({ access_token: good, expires_in: 3600 });
    }
    if (headers['authorization'] !== `Bearer ${good}`) return rawResponse('{}', 401);
    if (parameter(url, 'p') === 2) good = 't2';
    return jsonResponse(parameter(url, 'p') < 4 ? [{ id: parameter(url, 'p') }] : []);
  };
  const url = { env: 'LOGIN_URL', default: 'http://login.test/token' };
  const pipeline = make('com_senha', {
    path: '/?p={page}',
    pagination: { kind: 'page', size: 1 },
    auth: { kind: 'client_credentials', url, id: secret('ID'), secret: secret('SECRET'), scope: 'read' },
  });
  const env = { ID: 'me', SECRET: 's:cret' };
  expect((await fixture.run(pipeline, {}, { env })).windows).toMatchObject([{ report: { added: 3 } }]);
  expect(asked.filter((each) => each.includes('login'))).toHaveLength(2);
  const bronze = JSON.stringify(await fixture.rows('bronze.com_senha', '* EXCLUDE (corpo)'));
  expect(bronze).toContain('(token for ID)');
  expect(bronze).not.toMatch(/Bearer|cret|t1/);
});

it('when past daily snapshots are backfilled, the history table dates each row version by the day of its snapshot', async () => {
  const prices: Record<string, number> = {
    '2024-01-01': 1,
    '2024-01-02': 1,
    '2024-01-03': 2,
    '2024-01-04': 3,
  };
  api = ({ url }) => jsonResponse([{ id: 7, preco: prices[url.slice(-10)] }]);
  const pipeline = make(
    'tabela',
    { path: '/?d={from:date}' },
    {
      windows: { full: true, every: 'day', asOf: true },
      silver: { columns: { id: { type: 'int' }, preco: { type: 'int' } }, key: ['id'] },
    },
  );
  fixture.setClock('2024-01-04T12:00:00Z');
  await fixture.run(pipeline);
  const range = { cadence: 'full' as const, from: new Date('2024-01-01'), to: new Date('2024-01-04') };
  const windows = await backfillWindows(database.pool, pipeline, range);
  expect((await fixture.run(pipeline, { windows })).windows.map(({ state }) => state)).toEqual([
    'done',
    'done',
    'done',
  ]);
  expect(await fixture.rows('silver.tabela', 'id, preco')).toEqual([{ id: 7, preco: 3 }]);
  const held = 'preco, CAST(valido_desde AS DATE) AS de, CAST(valido_ate AS DATE) AS ate';
  expect(await fixture.rows('silver.tabela_historico', held)).toEqual([
    { preco: 1, de: '2024-01-01', ate: '2024-01-03' },
    { preco: 2, de: '2024-01-03', ate: '2024-01-04' },
  ]);
});

it('compacts small files, even during a merge, and can still rebuild silver', async () => {
  api = ({ url }) => jsonResponse([{ id: parameter(url, 'd'), valor: 1 }]);
  const pipeline = make(
    'miuda',
    { path: '/?d={from:dd}' },
    {
      windows: [{ every: 'day', from: '2024-01-01', catchUpSpan: 1 }],
      silver: { columns: { id: { type: 'int' }, valor: { type: 'int' } }, key: ['id'] },
    },
  );
  // Advance the clock: responses with equal timestamps would trigger a rebuild of silver into one file.
  let now = Date.parse('2024-01-04T02:00:00Z');
  const clock = (): Date => {
    now += 1_000;
    return new Date(now);
  };
  await fixture.run(pipeline, {}, { clock });
  const session = await openDuckDb();
  const deps = { ...fixture.deps, session };
  expect(await compactTable(deps, 'bronze.miuda')).toMatchObject({ filesBefore: 3, filesAfter: 1 });
  const { metadata } = await loadTable(fixture.lake, 'silver.miuda');
  expect(metadata.properties).toMatchObject({ [autoCompactionProperty]: 'true' });

  let joined = 0;
  const holdScan: FileCache['holdScan'] = async (scanned) => {
    const isSilver = scanned.length > 1 && scanned.every(({ file }) => file.path.includes('/silver/'));
    if (isSilver && joined === 0) joined = (await compactTable(deps, 'silver.miuda')).filesBefore;
    return fixture.deps.files.holdScan(scanned);
  };
  api = () => jsonResponse([1, 2, 3].map((id) => ({ id, valor: 2 })));
  now = Date.parse('2024-01-05T02:00:00Z');
  const files = { ...fixture.deps.files, holdScan };
  expect((await fixture.run(pipeline, {}, { clock, files })).windows).toMatchObject([
    { report: { restated: 3 } },
  ]);
  expect(joined).toBe(3);
  await session.close();

  const again = await fixture.run(pipeline, { rebuild: true, windows: [] }, { clock });
  expect(again.windows).toMatchObject([{ state: 'done', report: { records: 6 } }]);
  expect(await fixture.rows('silver.miuda', 'sum(valor) AS soma')).toEqual([{ soma: '6' }]);
});

it("applies a source's rate limit across all the windows of a run", async () => {
  api = () => jsonResponse([]);
  const pipeline = make(
    'devagar',
    { rateLimit: { requests: 1, perSeconds: 60 } },
    { windows: [{ every: 'day', from: '2024-01-01', catchUpSpan: 1 }] },
  );
  fixture.setClock('2024-01-04T02:00:00Z');
  const waits: number[] = [];
  const { windows } = await fixture.run(pipeline, {}, { sleep: async (ms) => void waits.push(ms) });
  expect([windows.length, waits.length]).toEqual([3, 2]);
});

it('cancels a run without waiting for a source that never responds', async () => {
  const ending = new AbortController();
  const read = (): Promise<never> => {
    ending.abort(new Error('enough'));
    return new Promise(() => {});
  };
  const pipeline = make('muda', {}, { source: { kind: 'custom', name: 'never', read } });
  await expect(fixture.run(pipeline, { signal: ending.signal })).rejects.toThrow('enough');
});
