// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import * as apis from '../../../test/services/servers/public-apis/searches.ts';
import { type Handler, type ScriptedApi, scriptedApi } from '../../../test/services/servers/scripted-api.ts';
import { register } from '../cli.ts';
import type { Pipeline } from '../definition/declaration.ts';
import type { HttpSourceInput } from '../definition/input.ts';
import { loadPipelines, pipelineNamed } from '../registry.ts';

let api: ScriptedApi;
beforeAll(async () => {
  api = await scriptedApi();
  api.fixture.setClock('2024-01-04T12:00:00Z');
});
afterAll(() => api.close());

const id = { type: 'string' } as const;
const load = async (pipeline: Pipeline): Promise<number | string> =>
  (await api.run(pipeline)).windows[0]?.error ?? (await api.fixture.rows(`silver.${pipeline.name}`)).length;

const changedSince = { propertyName: 'lastmodifieddate', operator: 'GTE', value: '{since:epoch_ms}' };

it.each<[string, Handler, Partial<HttpSourceInput>]>([
  [
    'HubSpot',
    apis.hubspot,
    {
      headers: { authorization: 'Bearer token' },
      body: { limit: 10, after: '{cursor}', filterGroups: [{ filters: [changedSince] }] },
      records: 'results',
      pagination: { kind: 'cursor', at: 'paging.next.after' },
      incremental: { field: 'updatedAt' },
    },
  ],
  [
    'Notion',
    apis.notion,
    {
      headers: { authorization: 'Bearer token', 'Notion-Version': '2022-06-28' },
      body: { page_size: '{limit}', start_cursor: '{cursor}' },
      records: 'results',
      pagination: { kind: 'cursor', at: 'next_cursor', hasMore: 'has_more', size: 10 },
    },
  ],
  [
    'Plaid',
    apis.plaid,
    {
      headers: { 'PLAID-CLIENT-ID': 'client', 'PLAID-SECRET': 'secret' },
      body: {
        access_token: 'access-sandbox-1',
        start_date: '{from:date}',
        end_date: '{last:date}',
        options: { count: '{limit}', offset: '{offset}' },
      },
      records: 'transactions',
      pagination: { kind: 'offset', size: 10, total: 'total_transactions' },
    },
  ],
  [
    'GitLab',
    apis.pagedByHeader('x-next-page', 'page'),
    { pagination: { kind: 'cursor', at: 'X-Next-Page', in: 'header', param: 'page' } },
  ],
])('a declared pipeline loads the whole list of %s', async (name, handler, source) => {
  api.handler = handler;
  const columns = { id: { ...id, from: name === 'Plaid' ? 'transaction_id' : 'id' } };

  expect(await load(api.makePipeline({ source: { path: '/list', ...source }, silver: { columns } }))).toBe(
    25,
  );
});

it.each([
  ['solr', apis.solr, '?q=*:*&sort=id+asc&cursorMark=*', 'endsOnRepeat: true'],
  ['header', apis.pagedByHeader('x-next-cursor', 'cursor'), '', "at: 'x-next-cursor', in: 'header'"],
  ['sgs', apis.sgs, '?dataInicial=09/12/2023&dataFinal=20/12/2023', 'each day from 2023-12-09'],
])('the pipeline that is proposed for %s loads the whole list', async (name, handler, query, note) => {
  api.handler = handler;
  const { folder } = api.fixture;
  const command = ['pipeline', 'new', name, '--from', `${api.url}/list${query}`, '--folder', folder];

  const { stdout } = await runCommand(register, command, {
    pool: api.database.pool,
    env: { LASTRO_HOME: folder },
  });

  expect(stdout).toContain(note);
  expect(await load(pipelineNamed(await loadPipelines(undefined, folder), name))).toBe(25);
});

it('a day without values in SGS fails until the source declares emptyOn', async () => {
  api.handler = apis.sgs;
  const source = {
    path: '/?dataInicial=08/12/2023&dataFinal=08/12/2023',
    pagination: { kind: 'none' },
  } as const;
  const mended = api.makePipeline({ source: { ...source, emptyOn: [404] } });

  expect(await load(api.makePipeline({ source }))).toContain('status 404');
  await api.run(mended);
  expect(await api.states(mended)).toEqual(['done']);
});
