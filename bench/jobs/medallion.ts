import { copied, filesOf, type Site, type Step, series, type Workload } from './site.ts';

const sentence = 'O cliente pediu a renegociação do contrato, e a agência respondeu em três dias úteis. ';

/** A pipeline whose source returns the files `pages/0.json`, `pages/1.json`… */
const pipelineOf = ({ path }: Site, pages: number, columns: object): string => `
import { readFile } from 'node:fs/promises';

const read = async ({ next }) => {
  const page = Number(next);
  const body = await readFile(${JSON.stringify(path('pages/'))} + page + '.json');
  return { body, address: 'page ' + page, next: page + 1 < ${pages} ? String(page + 1) : null };
};
export default ({ definePipeline }) => definePipeline({
  name: 'fonte', about: 'A source', windows: { full: true, every: 'day' }, source: { kind: 'custom', name: 'files', read },
  silver: { key: ['id'], columns: ${JSON.stringify(columns)} },
});`;

const pageRows = 100;

const pipelineSteps = async (
  site: Site,
  rows: number,
  columns: object,
  recordAt: (id: number) => object,
): Promise<Step[]> => {
  const { lastro, path, write } = site;
  const pages = Math.ceil(rows / pageRows);
  const writePage = (page: number, change: object = {}): Promise<void> => {
    const records = series(pageRows, (at) => ({ ...recordAt(page * pageRows + at), ...change }));
    return write({ [`pages/${page}.json`]: JSON.stringify(records) });
  };

  for (let page = 0; page < pages; page++) await writePage(page);
  await write({ 'config/pipelines/fonte.ts': pipelineOf(site, pages, { id: { type: 'long' }, ...columns }) });
  const floor = copied(site, `FROM read_json('${path('pages/*.json')}', maximum_depth = 2)`);

  const again = async (): Promise<unknown> => {
    await writePage(0, { c0: '7' });
    return lastro(/restated/, 'pipeline', 'run', 'fonte', '--refill');
  };
  return [
    {
      job: 'pipeline run, the first',
      via: 'command',
      run: () => lastro(/ new/, 'pipeline', 'run', 'fonte'),
      floor,
    },
    { job: 'pipeline run, one page changed', via: 'command', run: again, floor },
  ];
};

const wideRecords: Workload = {
  shape: 'records of 200 fields',
  size: 1_000,
  prepare: (site, size) => {
    const names = series(200, (at) => `c${at}`);
    const columns = Object.fromEntries(names.map((name, at) => [name, { type: at % 2 ? 'long' : 'string' }]));
    const valuesOf = (id: number) => names.map((name, at) => [name, at % 2 ? id * at : `v${(id + at) % 97}`]);
    return pipelineSteps(site, size, columns, (id) => ({ id, ...Object.fromEntries(valuesOf(id)) }));
  },
};

const longRecords: Workload = {
  shape: 'records of 20 kB',
  size: 500,
  prepare: (site, size) =>
    pipelineSteps(site, size, { c0: { type: 'string' } }, (id) => ({
      id,
      c0: `${sentence}${id}\n`.repeat(220),
    })),
};

const longEvents: Workload = {
  shape: 'event files of 20 kB',
  size: 500,
  prepare: async (site, size) => {
    const { lastro, path, write } = site;
    const eventAt = (id: number): string => JSON.stringify({ id, texto: `${sentence}${id}\n`.repeat(220) });
    await write(Object.fromEntries(series(size, (id) => [`inbox/${id}.json`, eventAt(id)])));

    const consolidate = (expected: RegExp) => () =>
      lastro(expected, 'consolidate', path('inbox'), '--table', 'k.eventos');
    const floor = copied(site, `FROM read_text('${path('inbox/*.json')}')`);
    return [
      { job: 'consolidate', via: 'command', run: consolidate(/0 quarantined/), floor },
      { job: 'consolidate, nothing new', via: 'command', run: consolidate(/^/) },
    ];
  },
};

const sqlFiles: Workload = {
  shape: 'SQL files',
  size: 20,
  prepare: async (site, size) => {
    const { duckdb, lastro, path, write } = site;
    await copied(
      site,
      "SELECT i AS id, 'loja ' || i % 30 AS loja, i % 997 AS valor FROM range(10000) t(i)",
    )();
    await lastro(/Loaded/, 'load', path('floor.parquet'), '--table', 'base.vendas');

    const selectAt = (at: number, source: string): string =>
      `SELECT loja, sum(valor)::BIGINT + ${at} AS valor FROM ${source} GROUP BY loja`;
    const fileAt = (at: number): string =>
      `-- key: loja\n${selectAt(at, at % 5 ? `gold.t${at - 1}` : 'base.vendas')}`;
    const testAt = (at: number): string =>
      `given: { base.vendas: [{ id: 1, loja: a, valor: 1 }] }\nexpect: { gold.t${5 * at}: [{ valor: ${1 + 5 * at} }] }`;
    await write({
      ...Object.fromEntries(series(size, (at) => [`config/transforms/gold/t${at}.sql`, fileAt(at)])),
      ...Object.fromEntries(series(Math.ceil(size / 5), (at) => [`config/tests/t${at}.yml`, testAt(at)])),
    });

    const pass = () => lastro(/^/, 'worker', '--role', 'data', '--once');
    const floor = () =>
      duckdb(
        series(
          size,
          (at) => `COPY (${selectAt(at, filesOf(site, 'base.vendas'))}) TO '${path('floor.parquet')}'`,
        ).join(';'),
      );
    const command = (job: string, expected: RegExp, ...args: string[]): Step => ({
      job,
      via: 'command',
      run: () => lastro(expected, ...args),
    });
    return [
      { job: 'a pass that builds all', via: 'command', run: pass, floor },
      { job: 'a pass with nothing due', via: 'command', run: pass },
      command('plan without changes', /No table would change/, 'plan'),
      command('test', /passed/, 'test'),
      command('table maintain', /^/, 'table', 'maintain'),
      command('doctor --config-only', /^/, 'doctor', '--config-only'),
      command('erase', /LGPD-1/, 'erase', '52998224725', '--reference', 'LGPD-1'),
    ];
  },
};

export const medallionWorkloads: readonly Workload[] = [wideRecords, longRecords, longEvents, sqlFiles];
