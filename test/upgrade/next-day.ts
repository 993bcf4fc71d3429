// Fills a home with a release, and runs its next day on this checkout, whose DuckDB may be another. Nothing that is
// stored may change because of the upgrade alone.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { cpfNumber } from '../services/builders/document-numbers.ts';
import { type Lastro, newSite, openLastro, put, type Site } from './driver.ts';
import { checkout, installRelease, type Version } from './releases.ts';
import { trainModel, writeModel } from './stores/models.ts';

const account = (id: number) => ({
  id,
  cpf: cpfNumber(id),
  nome: `Conceição "${id}"`,
  saldo: (id * 1.01).toFixed(2),
  taxa: id / 7 ** (id % 30),
  ativa: id % 2 === 0,
  dia: `2026-01-0${(id % 5) + 1}`,
  aberta: `2026-01-01T10:00:00.${id}-03:00`,
  extra: { limites: [id, null, 0.1] },
});

const definitions = {
  'pipelines/contas.ts': `import { definePipeline } from 'lastro';

export default definePipeline({
  name: 'contas',
  about: 'Accounts',
  source: { kind: 'http', base: { env: 'CONTAS_URL', default: 'https://contas.example' }, path: '/contas' },
  windows: { full: true, every: 'day' },
  silver: {
    columns: {
      id: { type: 'int' }, cpf: { type: 'string' }, nome: { type: 'string' }, saldo: { type: 'decimal(18,2)' },
      taxa: { type: 'double' }, ativa: { type: 'boolean' }, dia: { type: 'date' }, aberta: { type: 'timestamptz' },
      extra: { type: 'string' },
    },
    key: ['id'],
  },
});`,
  'transforms/gold/saldos.sql': `-- partition: dia
SELECT dia, sum(saldo) AS saldo, sum(id // (id % 2)) AS impares, count(*) FILTER (nome ~ 'Conc') AS iguais,
  list_sum(list_transform(list(id), x -> x + 1)) AS soma
FROM silver.contas GROUP BY dia`,
  'files/domains/pagos.sql': `-- key: id
SELECT payload ->> 'id' AS id, (payload -> 'valor' ->> 'total')::DECIMAL(18, 2) AS valor FROM events`,
  'consolidations.yml': 'pix.eventos:\n  source: ../inbox\n  cron: "* * * * *"\n  domains: files/domains\n',
};

const deliver = (site: Site, day: number): void => {
  put(site, `inbox/${day}.json`, { id: `p${day}`, valor: { total: day + 0.5 } });
  put(site, `cotas/${day}.csv`, `id,valor\n${day},${day}.25\n`);
};

const runNight = async (lastro: Lastro): Promise<void> => {
  await lastro.text('load', 'cotas', '--table', 'banco.cotas', '--key', 'id');
  await lastro.text('pipeline', 'run', 'contas', '--refill');
  await lastro.text('worker', '--role', 'data', '--once');
};

const derivedTables = ['gold.saldos', 'pix.pagos'];

const storedState = async (lastro: Lastro) => ({
  accounts: await lastro.rows('FROM silver.contas ORDER BY id'),
  versions: await lastro.rows('SELECT count(*) FROM silver.contas_historico'),
  snapshots: await Array.fromAsync([...derivedTables, 'banco.cotas'], (table) => lastro.json('table', table)),
});

export const runNextDay = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  const { LASTRO_PIPELINES, BCB_SGS_URL, AWS_ENDPOINT_URL_DYNAMODB, ...env } = site.env;
  site.env = {
    ...env,
    LASTRO_CONFIG: join(folder, 'config'),
    LASTRO_SANDBOX_PIPELINES: 'false',
    CONTAS_URL: `http://127.0.0.1:${site.ports.sources}`,
  };
  for (const [path, text] of Object.entries(definitions)) {
    put(site, `config/${path}`, text);
  }

  const accounts = Array.from({ length: 200 }, (_, at) => account(at + 1));
  await using server = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'application/json', connection: 'close' });
    response.end(JSON.stringify(accounts));
  });
  await once(server.listen(site.ports.sources, '127.0.0.1'), 'listening');

  const [before, after] = [openLastro(installRelease(version), site), openLastro(checkout, site)];
  deliver(site, 1);
  await runNight(before);
  writeModel(site);
  await trainModel(before);
  const stored = await storedState(before);

  // Another order makes a new response, whose rows must all be recognised.
  accounts.reverse();
  await runNight(after);
  assert.deepEqual(await storedState(after), stored, 'a row was restated, or a table was rebuilt');
  await after.text('model', 'reproduce', 'kept', 1);

  deliver(site, 2);
  accounts.push(account(201));
  await runNight(after);
  await after.text('consolidate', 'inbox', '--table', 'pix.eventos', '--domains', 'config/files/domains');

  const totals = `SELECT (SELECT count(*) FROM silver.contas_historico) AS replaced, sum(saldo) AS saldo,
    sum(impares) AS impares, sum(iguais) AS iguais, sum(soma) AS soma,
    (SELECT sum(valor) FROM pix.pagos) AS pagos, (SELECT sum(valor) FROM banco.cotas) AS cotas FROM gold.saldos`;
  assert.deepEqual(await after.rows(totals), ['0,20504.01,10201,0,20502,4.00,3.50']);

  console.log(
    `the day after ${version}: no row was restated, no table was rebuilt, and the credit model reproduces`,
  );
};
