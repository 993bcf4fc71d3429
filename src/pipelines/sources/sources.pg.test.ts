// @module-tag slow
// @module-tag extended
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type Sandbox, startSandbox } from '../../../sandbox/sandbox.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { startGateway } from '../../../test/services/servers/gateway.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import type { RowObject } from '../../platform/duckdb/session.ts';
import type { Cadence, Pipeline } from '../definition/declaration.ts';
import { openTransport } from '../extract/http.ts';
import { loadPipelines } from '../registry.ts';
import type { PipelineRun } from '../run.ts';
import bcbPtax from './bcb-ptax.ts';
import bcbSgs from './bcb-sgs.ts';
import brasilapiBancos from './brasilapi-bancos.ts';
import brasilapiFeriados from './brasilapi-feriados.ts';
import feriadosUf from './feriados-uf.ts';
import ibgeLocalidades from './ibge-localidades.ts';

let home: string;
let sandbox: Sandbox;
let now = '2024-01-01T05:00:00Z';
const transport = openTransport();
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-sources-'));
  sandbox = await startSandbox({ port: 0, home, companies: 1, clock: () => new Date(now) });
});
afterEach(() => {
  sandbox.faults.remove();
  sandbox.changes.clear();
});
afterAll(async () => {
  await transport.close();
  await sandbox.close();
  await rm(home, { recursive: true });
});

let database: TestDatabase;
let fixture: PipelineFixture;
let pipelines: Pipeline[];
const open = async (...of: Pipeline[]): Promise<void> => {
  pipelines = of;
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, { pipelines: of });
};
afterEach(async () => {
  await fixture.close();
  await database.drop();
});

/** Returns the pipeline without the rate limit that only the real API needs. */
const unlimited = (pipeline: Pipeline, windows: Pipeline['windows'] = pipeline.windows): Pipeline => {
  if (pipeline.source.kind !== 'http') return pipeline;
  const { rateLimit: _, ...source } = pipeline.source;
  return { ...pipeline, source, windows };
};
const from = (pipeline: Pipeline, first: string): Pipeline =>
  unlimited(
    pipeline,
    (pipeline.windows as Cadence[]).map((cadence) => ({ ...cadence, from: first })),
  );

const run = async (
  pipeline: Pipeline,
  at: string,
  own: Record<string, string> = {},
): Promise<PipelineRun> => {
  now = at;
  fixture.setClock(at);
  const apis = { BCB_SGS_URL: 'sgs', BCB_PTAX_URL: 'ptax', IBGE_URL: 'ibge', BRASILAPI_URL: 'brasilapi' };
  const env = {
    ...Object.fromEntries(Object.entries(apis).map(([name, api]) => [name, `${sandbox.url}/apis/${api}`])),
    ...own,
  };
  const sleep = async (): Promise<void> => pause(1);
  return fixture.run(pipeline, {}, { send: transport.send, env, sleep, pipelines });
};
const reports = ({ windows }: PipelineRun) => windows.map(({ state, report }) => ({ state, ...report }));
const find = (rows: RowObject[], column: string, value: unknown): RowObject | undefined =>
  rows.find((row) => row[column] === value);

it('loads all built-in pipelines with distinct names', async () => {
  await open(bcbSgs);
  const { listed, broken } = await loadPipelines(undefined);
  expect(broken).toEqual([]);
  expect(listed.map(({ pipeline }) => pipeline.name)).toEqual([
    'bcb_ptax',
    'bcb_sgs',
    'brasilapi_bancos',
    'brasilapi_feriados',
    'feriados_uf',
    'ibge_localidades',
  ]);
});

describe('Banco Central, SGS', () => {
  // Load all years in one window; the default would use one window per year.
  const sgs = unlimited(bcbSgs, [{ every: 'day', from: '2020-01-01', lookback: 45, catchUpSpan: 2_000 }]);
  beforeEach(() => open(sgs));

  it('the Banco Central SGS pipeline loads two years of rates, and their accumulated values match the officially published ones', async () => {
    const done = await run(sgs, '2021-12-31T05:00:00Z');
    expect(reports(done).every(({ state }) => state === 'done')).toBe(true);
    const silver = await fixture.rows('silver.bcb_sgs', 'serie, data, valor');
    expect(silver.filter(({ serie }) => serie === 11)).toHaveLength(501);
    expect(silver.filter(({ serie }) => serie === 433)).toHaveLength(24);
    expect(find(silver, 'data', '2020-01-02')).toEqual({ serie: 11, data: '2020-01-02', valor: '0.017089' });
    const ipca = await fixture.rows('gold.ipca_acumulado');
    const published = ['2020-12-01', '2021-12-01'].map((mes) =>
      Number(find(ipca, 'mes', mes)?.['acumulado_no_ano']).toFixed(2),
    );
    expect(published).toEqual(['4.52', '10.06']);
    expect(find(ipca, 'mes', '2020-11-01')?.['acumulado_12_meses']).toBeNull();
    expect(find(ipca, 'mes', '2021-12-01')?.['acumulado_12_meses']).toBe(
      find(ipca, 'mes', '2021-12-01')?.['acumulado_no_ano'],
    );
    const months = await fixture.rows('gold.selic_mensal', 'mes, dias_uteis, taxa_mes');
    const january = silver.filter(({ serie, data }) => serie === 11 && String(data).startsWith('2020-01'));
    const factor = january.reduce((product, { valor }) => product * (1 + Number(valor) / 100), 1);
    expect(find(months, 'mes', '2020-01-01')).toEqual({
      mes: '2020-01-01',
      dias_uteis: '22',
      taxa_mes: ((factor - 1) * 100).toFixed(6),
    });
    const selic = await fixture.rows('gold.selic_acumulada');
    expect(Number(find(selic, 'mes', '2021-12-01')?.['acumulada_no_ano'])).toBeCloseTo(4.39, 2);
  });

  it('the Banco Central SGS pipeline treats a 404 as an empty date range, and keeps the history of a restated value', {
    tags: ['long'],
  }, async () => {
    // On New Year's Day, series 11 returns 404 and series 433 has its monthly value.
    const first = await run(sgs, '2020-01-02T05:00:00Z');
    expect(reports(first)).toMatchObject([{ state: 'done', calls: 2, records: 1, added: 1 }]);
    await run(sgs, '2020-01-04T05:00:00Z');
    sandbox.changes.add({ api: 'sgs', key: '11/2020-01-02', value: '0.017100' });
    const restated = await run(sgs, '2020-01-07T05:00:00Z');
    expect(reports(restated)).toMatchObject([{ state: 'done', added: 2, restated: 1 }]);
    const [old] = await fixture.rows(
      'silver.bcb_sgs_historico',
      'serie, data, valor, motivo, valido_desde, valido_ate',
    );
    expect(old).toMatchObject({ serie: 11, data: '2020-01-02', valor: '0.017089', motivo: 'atualizada' });
    expect(String(old?.['valido_desde'])).toMatch(/^2020-01-04 05:00/);
    expect(String(old?.['valido_ate'])).toMatch(/^2020-01-07 05:00/);
    const [row] = await fixture.rows('silver.bcb_sgs', 'data, valor');
    expect(row).toEqual({ data: '2020-01-01', valor: '0.210000' });
    expect(await fixture.rows('gold.selic_mensal', 'dias_uteis, taxa_mes')).toEqual([
      { dias_uteis: '3', taxa_mes: '0.051287' },
    ]);

    // The window fails if a successful response is empty, and also if a value has the wrong type.
    const before = await fixture.rows('silver.bcb_sgs');
    sandbox.faults.add({ partner: 'sgs', kind: 'empty' });
    const empty = await run(sgs, '2020-02-21T05:00:00Z');
    expect(empty.windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('expected at least') as string },
    ]);
    sandbox.faults.remove();
    sandbox.faults.add({ partner: 'sgs', kind: 'type_change' });
    const typed = await run(sgs, '2020-02-21T05:00:00Z');
    expect(typed.windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('quarantine') as string },
    ]);
    expect(await fixture.rows('silver.bcb_sgs')).toEqual(before);
    sandbox.faults.remove();
    expect(reports(await run(sgs, '2020-02-21T05:00:00Z'))).toMatchObject([
      { state: 'done', quarantined: 0 },
    ]);
  });
});

describe('Banco Central, PTAX', () => {
  it('the PTAX exchange rate pipeline dates a quote by the day requested, keeps the later of two for one day, and has none on weekends', async () => {
    const ptax = { ...from(bcbPtax, '2025-04-22'), gold: [] };
    await open(ptax);
    const done = await run(ptax, '2025-04-28T05:00:00Z');
    expect(reports(done)).toMatchObject([{ state: 'done', calls: 10, records: 5, added: 4, duplicates: 1 }]);
    const rows = await fixture.rows(
      'silver.bcb_ptax',
      'data, publicada_em::VARCHAR AS publicada_em, compra, venda',
    );
    expect(rows.map(({ data }) => data)).toEqual(['2025-04-22', '2025-04-23', '2025-04-24', '2025-04-25']);
    expect(rows[1]).toEqual({
      data: '2025-04-23',
      publicada_em: '2025-04-23 16:06:30.443+00',
      compra: '5.68740',
      venda: '5.68800',
    });
  });

  it('the PTAX exchange rate pipeline keeps the date of a quote published five days late, and reads its time in the São Paulo zone', async () => {
    const ptax = { ...from(bcbPtax, '1984-11-28'), gold: [] };
    await open(ptax);
    await run(ptax, '1984-11-30T05:00:00Z');
    expect(
      await fixture.rows('silver.bcb_ptax', 'data, publicada_em::VARCHAR AS publicada_em, venda'),
    ).toEqual([
      { data: '1984-11-28', publicada_em: '1984-12-03 14:29:00+00', venda: '2828.00000' },
      { data: '1984-11-29', publicada_em: '1984-12-03 19:38:00+00', venda: '2828.00000' },
    ]);
  });

  it('the PTAX exchange rate pipeline loads a quote published days late, and computes the monthly summary', {
    tags: ['long'],
  }, async () => {
    const ptax = from(bcbPtax, '2026-06-15');
    await open(ptax);
    sandbox.changes.add({ api: 'ptax', key: '2026-06-19', value: null });
    await run(ptax, '2026-06-21T05:00:00Z');
    expect(await fixture.rows('silver.bcb_ptax', 'data')).toHaveLength(4);
    sandbox.changes.clear();
    const late = await run(ptax, '2026-06-24T05:00:00Z');
    expect(reports(late)).toMatchObject([{ state: 'done', added: 3, restated: 0 }]);
    const rows = await fixture.rows('silver.bcb_ptax', 'data, publicada_em::VARCHAR AS publicada_em, venda');
    expect(find(rows, 'data', '2026-06-19')).toEqual({
      data: '2026-06-19',
      publicada_em: '2026-06-19 16:03:25.555497+00',
      venda: '5.14420',
    });
    const [month] = await fixture.rows('gold.ptax_mensal');
    const sales = rows.map(({ venda }) => Number(venda));
    expect(month).toMatchObject({
      mes: '2026-06-01',
      dias: '7',
      venda_media: (sales.reduce((sum, sale) => sum + sale, 0) / 7).toFixed(5),
      venda_menor: Math.min(...sales).toFixed(5),
      venda_primeira: rows[0]?.['venda'],
      venda_ultima: rows.at(-1)?.['venda'],
    });
  });
});

describe('IBGE and BrasilAPI', () => {
  const [ibge, holidays] = [unlimited(ibgeLocalidades), unlimited(brasilapiFeriados)];

  it("detects added, renamed and removed municipalities between two downloads of IBGE's list, and computes business days per state", async () => {
    await open(ibge);
    sandbox.changes.add({ api: 'ibge', key: '5101837', value: null });
    expect(reports(await run(ibge, '2024-06-01T05:00:00Z'))).toMatchObject([{ state: 'done', added: 5_570 }]);
    sandbox.changes.clear();
    sandbox.changes.add({ api: 'ibge', key: '3550308', value: 'São Paulo de Piratininga' });
    sandbox.changes.add({ api: 'ibge', key: '3500105', value: null });
    const next = await run(ibge, '2024-06-02T05:00:00Z');
    expect(reports(next)).toMatchObject([{ state: 'done', added: 2, restated: 1, removed: 1 }]);
    expect(await fixture.rows('silver.ibge_localidades_historico', 'municipio_id, nome, motivo')).toEqual([
      { municipio_id: 3500105, nome: 'Adamantina', motivo: 'removida' },
      { municipio_id: 3550308, nome: 'São Paulo', motivo: 'atualizada' },
    ]);
    const rows = await fixture.rows(
      'silver.ibge_localidades',
      'municipio_id, nome, uf, regiao, microrregiao',
    );
    expect(find(rows, 'municipio_id', 5101837)).toEqual({
      municipio_id: 5101837,
      nome: 'Boa Esperança do Norte',
      uf: 'MT',
      regiao: 'CO',
      microrregiao: null,
    });
    expect(find(await fixture.rows('gold.municipios_por_uf'), 'uf', 'SP')).toMatchObject({
      municipios: '644',
    });
    sandbox.faults.add({ partner: 'ibge', kind: 'empty' });
    const empty = await run(ibge, '2024-06-03T05:00:00Z');
    expect(empty.windows).toMatchObject([{ state: 'failed' }]);
    expect(await fixture.rows('silver.ibge_localidades', 'municipio_id')).toHaveLength(5_570);

    // Next, compute each state's business days, including state holidays from the user's file.
    sandbox.faults.remove();
    pipelines = [holidays, ibge, feriadosUf];
    expect((await run(holidays, '2024-06-01T05:00:00Z')).gold).toMatchObject([{ state: 'waiting' }]);
    // Without a file there are no state holidays.
    const { gold } = await run(feriadosUf, '2024-06-01T03:00:00Z');
    expect(gold).toContainEqual({ gold: 'dias_uteis_uf', state: 'done', rows: 27 * 192 });
    const days = await fixture.rows('gold.dias_uteis_uf');
    const of = (uf: string, mes: string): string | undefined =>
      String(days.find((row) => row['uf'] === uf && row['mes'] === mes)?.['dias_uteis']);
    expect(['2024-01-01', '2024-02-01', '2024-11-01', '2023-11-01'].map((mes) => of('SP', mes))).toEqual([
      '22',
      '19',
      '19',
      '20',
    ]);
    expect(of('SP', '2026-02-01')).toBe('18');
    expect(find(days, 'uf', 'DF')).toMatchObject({ municipios: '1', feriados_estaduais: '0' });
    const silver = await fixture.rows('silver.brasilapi_feriados', 'data, nome');
    expect(silver.filter(({ data }) => data === '2030-04-21').map(({ nome }) => nome)).toEqual([
      'Páscoa',
      'Tiradentes',
    ]);

    const file = join(fixture.folder, 'feriados-uf.csv');
    const own = { LASTRO_STATE_HOLIDAYS: file };
    // The state holidays in the file: one on a Tuesday, one on a Sunday, one only in 2024 and 2025, and one
    // that is also a national holiday.
    const lines = [
      'SP,07-09,Revolução Constitucionalista,1997,',
      'RS,2026-09-20,Revolução Farroupilha,,',
      '"CE",03-25,"Data Magna, do Ceará",2024,2025',
      'RJ,11-15,República,,',
    ];
    await writeFile(file, `\uFEFFuf,dia,nome,desde,ate\r\n${lines.join('\r\n')}\r\n`);
    expect((await run(feriadosUf, '2024-06-02T03:00:00Z', own)).windows).toMatchObject([
      { state: 'done', report: { added: 4 } },
    ]);
    const withOwn = await fixture.rows('gold.dias_uteis_uf');
    const ofOwn = (uf: string, mes: string) => {
      const row = withOwn.find((each) => each['uf'] === uf && each['mes'] === mes);
      return [Number(row?.['dias_uteis']), Number(row?.['feriados_estaduais'])];
    };
    expect([ofOwn('SP', '2024-07-01'), ofOwn('RJ', '2024-07-01')]).toEqual([
      [22, 1],
      [23, 0],
    ]);
    expect(ofOwn('RS', '2026-09-01')).toEqual([21, 0]);
    expect(['2023', '2024', '2025', '2026'].map((year) => ofOwn('CE', `${year}-03-01`)[1])).toEqual([
      0, 1, 1, 0,
    ]);
    expect(ofOwn('RJ', '2024-11-01')).toEqual([19, 0]);

    await writeFile(file, 'uf,dia,nome,desde,ate\nSP,7/9,x,,\n');
    expect((await run(feriadosUf, '2024-06-03T03:00:00Z', own)).windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('1 of 1 row goes to quarantine') as string },
    ]);
    expect(await fixture.rows('silver.feriados_uf', 'uf')).toHaveLength(4);
  });

  it("the BrasilAPI banks pipeline keeps leading zeros in a bank's ISPB identifier, and keeps banks that have no bank code", async () => {
    const banks = unlimited(brasilapiBancos);
    await open(banks);
    await run(banks, '2024-06-01T05:00:00Z');
    const rows = await fixture.rows('silver.brasilapi_bancos', 'ispb, codigo, nome');
    expect(rows[0]).toEqual({ ispb: '00000000', codigo: 1, nome: 'BCO DO BRASIL S.A.' });
    expect(rows.filter(({ codigo }) => codigo === null)).toHaveLength(2);
    sandbox.changes.add({
      api: 'brasilapi',
      key: '60701190',
      value: { ispb: '60701190', name: 'ITAÚ', code: 341 },
    });
    const next = await run(banks, '2024-06-02T05:00:00Z');
    expect(reports(next)).toMatchObject([{ state: 'done', restated: 1 }]);
  });
});

it('decompresses gzip responses, which the real IBGE API sends unrequested', async () => {
  await using packing = await startGateway(async ({ path }, response) => {
    const plain = await (await fetch(`${sandbox.url}/apis${path}`)).bytes();
    response
      .writeHead(200, { 'content-type': 'application/json', 'content-encoding': 'gzip' })
      .end(gzipSync(plain));
  });
  await open(unlimited(ibgeLocalidades));
  const result = await run(pipelines[0], '2024-06-01T05:00:00Z', { IBGE_URL: `${packing.url}/ibge` });
  expect(reports(result)).toMatchObject([{ state: 'done', added: 5_571 }]);
});
