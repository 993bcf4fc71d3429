import { readFile } from 'node:fs/promises';
import { cpfOf } from '../../sandbox/documents.ts';
import { openConfiguredLake, openLakeCache } from '../../src/lake/lake.ts';
import { load } from '../../src/load/load.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { clientOf } from '../desk-users.ts';
import { erasePeople } from '../erased-people.ts';
import { copied, filesOf, type Site, type Step, series, type Workload } from './site.ts';

const loadStep = (site: Site, job: string, source: string, relation: string, ...flags: string[]): Step => ({
  job,
  via: 'command',
  run: () =>
    site.lastro(/Loaded/, 'load', site.path(source), '--table', `c.${source.replace(/\W/g, '_')}`, ...flags),
  floor: copied(site, `FROM ${relation}`),
});

const paymentAt = (id: number) => ({
  id,
  loja: `Loja São João ${id % 977}`,
  valor: ((id * 37) % 100_000) / 100,
  dia: `2026-03-${10 + (id % 19)}`,
});

const csvOf = (records: readonly object[]): string =>
  `${[Object.keys(records[0] ?? {}), ...records.map(Object.values)].join('\n')}\n`;

const smallFiles: Workload = {
  shape: 'files of 10 rows',
  size: 250,
  prepare: async (site, size) => {
    const files = series(size, (file) => series(10, (at) => paymentAt(10 * file + at)));
    const formats = { json: JSON.stringify, csv: csvOf };
    const steps: Step[] = [];

    for (const [format, textOf] of Object.entries(formats)) {
      const named = files.map((records, at) => [`${format}/${at}.${format}`, textOf(records)]);
      await site.write({ ...Object.fromEntries(named), [`all.${format}`]: textOf(files.flat()) });

      const relation = (path: string): string => `read_${format}('${site.path(path)}')`;
      steps.push(
        loadStep(site, `load, ${format}`, format, relation(`${format}/*`)),
        loadStep(site, `load, the same ${format} as one file`, `all.${format}`, relation(`all.${format}`)),
      );
    }
    return steps;
  },
};

const oneFile = (shape: string, size: number, recordAt: (id: number) => object): Workload => ({
  shape,
  size,
  prepare: async (site, rows) => {
    await site.write({ 'rows.csv': csvOf(series(rows, recordAt)) });
    const relation = `read_csv('${site.path('rows.csv')}')`;
    return [
      loadStep(site, 'load', 'rows.csv', relation),
      loadStep(site, 'load --key, all rows again', 'rows.csv', relation, '--key', 'id', '--force'),
    ];
  },
});

const wideRows = oneFile('rows of 600 columns', 1_000, (id) => ({
  id,
  ...Object.fromEntries(series(600, (at) => [`v${at}`, at % 3 ? (id * at) % 9_973 : `c${(id + at) % 97}`])),
}));

const longTexts = oneFile('texts of 20 kB in many lines', 500, (id) => ({
  id,
  parecer: `"${`O analista aprovou a proposta ${id}, com a garantia de um avalista.\n`.repeat(300)}"`,
}));

const commits: Workload = {
  shape: 'earlier loads',
  size: 30,
  prepare: async (site, size) => {
    const { desk, env, lastro, path, write } = site;
    const dayOf = (day: number): string => csvOf(series(100, (at) => paymentAt(100 * day + at)));
    await write(Object.fromEntries(series(size + 1, (day) => [`days/${day}.csv`, dayOf(day)])));

    const config = parseConfig(env);
    const { lake, close } = await openConfiguredLake({ config, pool: desk.db });
    const files = await openLakeCache(lake, path('cache'));
    for (let day = 0; day < size; day++) {
      const request = { from: [path(`days/${day}.csv`)], table: 'c.days', readers: 'lake' } as const;
      await load({ pool: desk.db, lake, files, workFolder: path('') }, request);
    }
    await close();

    const api = await clientOf(desk, 'CRD01', 'lake:read');
    const totals = (table: string): string => `SELECT loja, sum(valor) AS valor FROM ${table} GROUP BY loja`;
    const floor = copied(site, totals(filesOf(site, 'c.days')));
    return [
      loadStep(site, 'load of the next file', 'days', `read_csv('${path(`days/${size}.csv`)}')`),
      { job: 'a query', via: 'command', run: () => lastro(/Loja/, 'sql', totals('c.days')), floor },
      { job: 'a query', via: 'HTTP', run: () => api('/v1/sql', { sql: totals('c.days') }), floor },
    ];
  },
};

const erasedPeople: Workload = {
  shape: 'erased people',
  size: 20,
  prepare: async (site, size) => {
    const cpfAt = (id: number): string => cpfOf(100_000_001 + 37 * id);
    const customers = (count: number): string =>
      csvOf(series(count, (id) => ({ cpf: cpfAt(id), limite: id })));
    const step = loadStep(
      site,
      'load of 5,000 customers',
      'rows.csv',
      `read_csv('${site.path('rows.csv')}')`,
      ...['--personal', 'cpf:delete', '--replace', '--force'],
    );

    await site.write({ 'rows.csv': customers(size) });
    await step.run();
    await erasePeople(site.env, site.desk.db, series(size, cpfAt));
    await site.write({ 'rows.csv': customers(5_000) });
    return [step];
  },
};

const applications: Workload = {
  shape: 'applications of 60 variables',
  size: 5_000,
  prepare: async (site, size) => {
    const { desk, duckdb, lastro, path } = site;
    const variables = series(60, (at) => `(hash(i, ${at}) % 1000)::INT AS v${at}`);
    // About 11% default. The signal is strong enough to be confirmed among the 1,000 applications of the smallest run.
    const risk = '0.6 * pow((v0 + v1) / 2000, 3)';
    await duckdb(
      `COPY (SELECT *, (hash(proposta_id) % 10000 < 10000 * ${risk})::INT AS mau FROM (
         SELECT 'p' || i AS proposta_id, ${variables} FROM range(${size}) t(i))) TO '${path('propostas.parquet')}'`,
    );
    await lastro(/Loaded/, 'load', path('propostas.parquet'), '--table', 'c.propostas');

    const folder = path('config/models');
    const api = await clientOf(desk, 'CRD01', 'models:decide');
    const decideMany = async (): Promise<void> => {
      const request = JSON.parse(await readFile(`${folder}/m.request.json`, 'utf8'));
      for (let at = 0; at < size / 100; at++)
        await api('/v1/models/m/decisions', { ...request, applicationId: `a${at}` });
    };

    const floor = copied(site, `FROM ${filesOf(site, 'c.propostas')}`);
    const command = (...args: string[]): Step => ({
      job: `model ${args[0]}`,
      via: 'command',
      run: () => lastro(/^/, 'model', ...args),
      floor,
    });
    return [
      command('new', 'm', '--from', 'c.propostas', '--target', 'mau', '--folder', folder),
      command('train', 'm'),
      command('promote', 'm', '1', '--reason', 'the first version', '--despite-objections'),
      command('score', 'm', '--from', 'c.propostas', '--table', 'c.notas'),
      { job: 'decisions, one in a hundred', via: 'HTTP', run: decideMany },
      command('monitor', 'm'),
    ];
  },
};

export const creditWorkloads: readonly Workload[] = [
  smallFiles,
  wideRows,
  longTexts,
  commits,
  erasedPeople,
  applications,
];
