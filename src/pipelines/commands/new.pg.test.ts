// @module-tag slow
// @module-tag extended
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import * as lists from '../../../test/services/servers/public-apis/lists.ts';
import { asaas, github, stripe } from '../../../test/services/servers/public-apis/stand-ins.ts';
import {
  type Handler,
  json,
  type ScriptedApi,
  scriptedApi,
} from '../../../test/services/servers/scripted-api.ts';
import { register } from '../cli.ts';
import { loadPipelines, pipelineNamed, scheduledPipelines } from '../registry.ts';

let api: ScriptedApi;
let home: string;
beforeAll(async () => {
  api = await scriptedApi();
  home = join(api.fixture.folder, 'home');
});
afterAll(() => api.close());

const create = (name: string, from: string, ...options: string[]) =>
  runCommand(
    register,
    ['pipeline', 'new', name, '--from', from, '--folder', api.fixture.folder, ...options],
    {
      pool: api.database.pool,
      env: { LASTRO_HOME: home, KEY: 'k' },
    },
  );

/** Runs a registered pipeline as it was proposed, and returns its number of rows or its error. */
const load = async (name: string, env = {}): Promise<number | string> => {
  const pipeline = pipelineNamed(await loadPipelines(undefined, home), name);
  const { windows } = await api.run(pipeline, { KEY: 'k', ...env });
  return windows[0]?.error ?? (await api.fixture.rows(`silver.${name}`, 'id')).length;
};

const rows = Array.from({ length: 130 }, (_, at) => ({ id: at + 1, status: 'open' }));
const charges = rows.map(({ id, status }) => ({
  id: `ch_${id}`,
  status,
  amount: 1,
  currency: 'brl',
  created: id,
}));
const issues = rows.map(({ id }) => ({
  id,
  number: id,
  title: 't',
  state: 'open',
  updated_at: '2024-01-01',
  comments: 0,
}));
const payments = charges.map(({ id, status }) => ({
  id,
  status,
  dateCreated: '2024-01-01',
  customer: 'c',
  value: 1,
}));
/** The US Treasury's `links.next` is only a query. */
const treasury: Handler = (request, response) => {
  const page = Number(new URL(request.url ?? '', api.url).searchParams.get('page[number]') ?? 1);
  json(response, {
    data: rows.slice((page - 1) * 50, page * 50),
    meta: { 'total-count': rows.length },
    links: { next: page < 3 ? `&page%5Bnumber%5D=${page + 1}&page%5Bsize%5D=50` : null },
  });
};
/** Zendesk's last page links to an empty one, which links to itself. */
const zendesk: Handler = (request, response) => {
  const start = Number(new URL(request.url ?? '', api.url).searchParams.get('cursor')?.slice(1) ?? 0);
  const end = Math.min(start + 30, rows.length);
  json(response, {
    tickets: rows.slice(start, end),
    after_cursor: `c${end}`,
    after_url: `${api.url}/tickets/cursor.json?cursor=c${end}`,
    end_of_stream: end === rows.length,
  });
};
/** The USGS counts offsets from 1, and refuses 0. */
const usgs: Handler = (request, response) => {
  const offset = Number(new URL(request.url ?? '', api.url).searchParams.get('offset') ?? 1);
  if (offset < 1) response.writeHead(400).end();
  else json(response, { features: rows.slice(offset - 1, offset + 49) });
};
const bearer = ['--header', 'Authorization: Bearer $KEY'];

it.each<[string, Handler, string, string[]?]>([
  ['stripe', stripe('k', charges), '/v1/charges', bearer],
  ['github', github('k', issues), '/repos/acme/app/issues?page=3', bearer],
  ['asaas', asaas('k', payments), '/v3/payments?limit=50', ['--header', 'access_token: $KEY']],
  ['open_finance', lists.openFinance(rows), '/branches'],
  ['slack', lists.slack(rows), '/api/users.list?limit=50'],
  ['ckan', lists.ckan(rows), '/api/3/action/datastore_search?resource_id=a'],
  ['spring', lists.spring(rows), '/vendas?page=1'],
  ['portuguese', lists.portuguese('pagina')(rows), '/pagamentos'],
  ['odata', lists.odata(rows), '/Taxas?$top=100&$format=json'],
  ['treasury', treasury, '/rates_of_exchange'],
  ['zendesk', zendesk, '/tickets/cursor.json'],
  ['usgs', usgs, '/query?limit=50&offset=1'],
  ['usgs_bare', usgs, '/query'],
  ['pair', lists.pair(rows), '/country'],
  ['unpaged', (_, response) => json(response, rows), '/bancos'],
])('the unedited proposal for the %s API loads its whole list', async (name, handler, path, options = []) => {
  api.handler = handler;
  await create(name, `${api.url}${path}`, ...options);
  expect(await load(name)).toBe(130);
});

it.each([
  ['saved_spring', lists.spring(rows)],
  ['saved_portuguese', lists.portuguese('pagina')(rows)],
])('the proposal from the response %s needs only the address', async (name, handler) => {
  api.handler = handler;
  const file = join(api.fixture.folder, `${name}.json`);
  await writeFile(file, await (await fetch(api.url)).text());

  await create(name, file);
  expect(await load(name, { [`${name.toUpperCase()}_URL`]: api.url })).toBe(130);
});

it('finds the pagination of a list that still fits one page, and schedules it only after a successful run', async () => {
  const scheduled = async (): Promise<string[]> =>
    (await scheduledPipelines({ db: api.database.pool, folder: undefined, home })).listed.map(
      ({ pipeline }) => pipeline.name,
    );
  api.handler = github('s3cret', issues.slice(0, 5));
  const { stdout } = await create(
    'small',
    `${api.url}/repos/acme/app/issues`,
    '--header',
    'authorization: Bearer s3cret',
  );

  expect(stdout).toContain('SMALL_TOKEN');
  expect(stdout + (await readFile(join(api.fixture.folder, 'small.ts'), 'utf8'))).not.toContain('s3cret');
  expect(await load('small')).toContain('SMALL_TOKEN is not set');
  expect(await scheduled()).not.toContain('small');

  api.handler = github('s3cret', issues);
  expect(await load('small', { SMALL_TOKEN: 's3cret' })).toBe(130);
  expect(await scheduled()).toContain('small');
});

it('proposes no pagination for one object whose timing differs in each response', async () => {
  let calls = 0;
  api.handler = (_, response) =>
    json(response, { latitude: -23.5, generationtime_ms: ++calls / 8, rain: [0, 2] });

  const { stdout } = await create('clima', `${api.url}/archive`, '--print');

  expect(stdout).toContain("path: '/archive'");
  expect(stdout).not.toContain("kind: 'page'");
});

it('proposes nothing for a list whose second page it cannot reach, or without credentials', async () => {
  api.handler = lists.portuguese('folha')(rows);
  await expect(create('odd', api.url)).rejects.toThrow('returned 25 records and it states a total of 130');
  api.handler = stripe('k', charges);
  await expect(create('odd', api.url)).rejects.toThrow('status 401; pass its credentials');
  await expect(load('odd')).rejects.toThrow('unknown pipeline');
});

it('pipeline run tries again at once after five failed trials', async () => {
  api.handler = lists.spring(rows);
  await create('stubborn', api.url);
  api.handler = (_, response) => json(response, {}, 403);
  for (let trial = 0; trial < 5; trial++) await load('stubborn');
  const pipeline = pipelineNamed(await loadPipelines(undefined, home), 'stubborn');
  expect(await api.states(pipeline)).toEqual(['hole']);

  api.handler = lists.spring(rows);
  await api.fixture.run(pipeline, { retryNow: true }, { send: api.transport.send });
  expect(await api.states(pipeline)).toEqual(['done']);
});

const entries = Array.from({ length: 250 }, (_, at) => ({ id: at + 1, nome: `Cliente ${at + 1}` }));

const byQuery =
  (body: (parameter: (name: string, otherwise: number) => number) => object): Handler =>
  (request, response) => {
    const { searchParams } = new URL(request.url ?? '', api.url);
    json(
      response,
      body((name, otherwise) => Number(searchParams.get(name) ?? otherwise)),
    );
  };

const bancoDoBrasil = byQuery((parameter) => {
  const page = parameter('numeroPaginaSolicitacao', 1);
  const listaLancamento = entries.slice((page - 1) * 200, page * 200);
  return {
    numeroPaginaAtual: page,
    quantidadeRegistroPaginaAtual: listaLancamento.length,
    numeroPaginaProximo: page < 2 ? page + 1 : 0,
    quantidadeTotalPagina: 2,
    quantidadeTotalRegistro: 250,
    listaLancamento,
  };
});

const arcgis = byQuery((parameter) => {
  const from = parameter('resultOffset', 0);
  return {
    fields: [{ name: 'id' }],
    features: entries.slice(from, from + 100),
    ...(from < 150 && { exceededTransferLimit: true }),
  };
});

const pix = byQuery((parameter) => {
  const paginaAtual = parameter('paginacao.paginaAtual', 0);
  const paginacao = { paginaAtual, itensPorPagina: 100, quantidadeDePaginas: 3, quantidadeTotalDeItens: 250 };
  return { parametros: { paginacao }, pix: entries.slice(paginaAtual * 100, (paginaAtual + 1) * 100) };
});

it.each([
  ['bb', '/extrato?numeroPaginaSolicitacao=1', bancoDoBrasil],
  ['bb_plain', '/extrato', bancoDoBrasil],
  ['arcgis', '/query', arcgis],
  ['pix', '/pix', pix],
])('the proposal for %s loads all 250 records', async (name, path, handler) => {
  api.handler = handler;
  await create(name, `${api.url}${path}`);
  expect(await load(name)).toBe(250);
});

it.each([
  ['counted', { totalCount: 100 }],
  ['uncounted', {}],
])(
  'the types for a %s list also come from its older pages, and names are split at each word',
  async (name, total) => {
    const records = entries.slice(0, 100).map(({ id }) => ({
      id,
      dataDePagamento: id > 90 ? '2026-01-01' : null,
      daysToPay: id > 90 ? 12 : null,
      valorIOFTotal: 1.5,
      taxa: 0,
    }));
    api.handler = byQuery((parameter) => ({
      ...total,
      data: records.slice(20 * parameter('page', 1) - 20).slice(0, 20),
    }));

    const { stdout } = await create(name, `${api.url}/payments`, '--print');
    expect(stdout).toContain("data_de_pagamento: { type: 'date'");
    expect(stdout).toContain("days_to_pay: { type: 'long'");
    expect(stdout).toContain("valor_iof_total: { type: 'decimal(18,4)'");
    expect(stdout).toContain("taxa: { type: 'decimal(18,6)' }");
  },
);

it('declares a column of CPFs and the names beside it', async () => {
  const file = join(api.fixture.folder, 'titulares.json');
  await writeFile(
    file,
    JSON.stringify([{ id: 1, titular: '529.982.247-25', nome: 'Ana Lima', conta: '12345678901' }]),
  );

  const { stdout } = await create('titulares', file, '--print');
  expect(stdout).toContain("personal: { titular: 'masked', nome: 'hidden' },");
});

it("reports the proposed windows, and keeps the URL's dates on request", async () => {
  api.handler = (_, response) => json(response, rows);
  const path = '/vendas?start_date=2024-01-01&end_date=2024-01-02';
  const proposed = async (...flags: string[]) =>
    JSON.parse((await create('periodo', api.url + path, '--print', '--json', ...flags)).stdout);

  expect(await proposed()).toMatchObject({ windows: [{ every: 'day', from: '2024-01-01' }] });
  expect(await proposed('--keep-dates')).toMatchObject({
    windows: { full: true },
    content: expect.stringContaining(path),
  });
});

it('prints the time zone that it chose, and the time of the next run', async () => {
  api.handler = (_, response) => json(response, rows);
  const { stdout } = await create('fuso', `${api.url}/vendas?start_date=2024-01-01&end_date=2024-01-02`);

  expect(stdout).toContain('time zone: America/Sao_Paulo');
  expect(stdout).toMatch(/next scheduled run: \d{4}-\d\d-\d\d 02:00 in America\/Sao_Paulo \(05:00 UTC\)/);
});
