// Ordinary scripts of past releases, with the results that those releases gave. Their input files are in fixtures/.
// A script is never edited to suit a new release: if its result was wrong, the upgrade guide lists the correction.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';
import { contractPdf } from '../services/builders/signed-pdfs.ts';
import { type Lastro, put, until } from './driver.ts';
import type { Version } from './releases.ts';

export type Script = {
  /** Runs on the old release. What it returns is passed to `secondDay`. */
  readonly firstDay?: (lastro: Lastro) => Promise<unknown>;
  readonly secondDay: (lastro: Lastro, kept: unknown) => Promise<unknown>;
  readonly result: unknown;
  /** The expected result on a new installation, with no upgrade, if a documented fix makes it differ from `result`. */
  readonly resultIfNew?: unknown;
  /** The release that broke this script of its predecessor. It does not run there. */
  readonly brokenIn?: Version;
  /** The first release that has its commands. */
  readonly since?: Version;
};

const load = (lastro: Lastro, file: string, table: string, ...options: string[]): Promise<string> =>
  lastro.text('load', `inputs/${file}`, '--table', table, ...options);

/** Returns a query's rows as CSV lines, without the header. */
export const csv = async (lastro: Lastro, sql: string): Promise<string[]> =>
  (await lastro.text('sql', sql, '--format', 'csv')).trim().split(/\r?\n/).slice(1);

/** Returns the rows that a token gets from a table, or the HTTP status of the refusal. */
const readAs = async (lastro: Lastro, area: string, scope: string, table: string): Promise<unknown> => {
  const { status, body } = await lastro.http('POST', '/v1/sql', {
    area,
    scope,
    body: { sql: `FROM ${table}` },
  });
  return status === 200 ? body.rows : status;
};

/** The same file is loaded with the same options on both days. */
const reload = (file: string, options: string[], select: string, result: string[]): Script => {
  const table = `diario.${file.split('.')[0]}`;
  return {
    firstDay: (lastro) => load(lastro, file, table, ...options),
    secondDay: async (lastro) => {
      await load(lastro, file, table, '--replace', '--force', ...options);
      return csv(lastro, `SELECT ${select} FROM ${table}`);
    },
    result,
    brokenIn: '0.4.0',
  };
};

const cnpj = cnpjNumber(1);
const directors = [cpfNumber(1), cpfNumber(2)];
const company = {
  cnpj,
  name: 'Aurora',
  people: directors.map((cpf, at) => ({ cpf, name: `Diretor ${at}`, role: 'diretor' })),
  rules: [
    { power: '*', upTo: '50000.00', signers: [{ diretor: 1 }] },
    { power: '*', signers: [{ diretor: 2 }] },
  ],
};

const placeLoan = async (lastro: Lastro): Promise<string> => {
  const body = {
    areaId: 'CRD01',
    platform: 'bankline',
    signatureMethod: 'digital',
    power: 'sign_credit_contract',
    amountCents: 8_000_000,
    requester: { type: 'company', document: cnpj },
  };
  const { orderKey } = (await lastro.http('POST', '/v1/orders', { body })).body;

  assert.equal((await lastro.decided(orderKey)).verdict, 'quorum');
  return orderKey;
};

const sign = async (lastro: Lastro, orderKey: unknown, document: unknown): Promise<string> => {
  const body = { signatures: [{ document, signedAt: new Date().toISOString() }] };
  await lastro.http('POST', `/v1/orders/${orderKey}/signatures`, { body });
  return (await lastro.http('GET', `/v1/orders/${orderKey}`)).body.signingState;
};

const applications = Array.from({ length: 3_000 }, (_, n) => {
  const income = 1_000 + 50 * ((n * 7_919) % 180);
  return `${n},${income},${Number(((n * 104_729) % 997) / 997 < (10_000 - income) / 18_000)}`;
});

const order = (lastro: Lastro, ...args: string[]) => lastro.json('order', ...args, '--area', 'CRD01');

const placeByCommand = (lastro: Lastro, contract: string) =>
  order(
    lastro,
    'place',
    cnpj,
    '--amount',
    '80.000,00',
    '--contract-id',
    contract,
    '--power',
    'sign_credit_contract',
    '--platform',
    'bankline',
    '--signature-method',
    'digital',
    '--idempotency-key',
    contract,
  );

/** They run in this order on each day, and the dashboards count the orders of the first. */
export const scripts: Record<string, Script> = {
  'a half-signed order': {
    firstDay: async (lastro) => {
      put(lastro.site, 'mandates.json', { companies: [company] });
      await lastro.text('mandates', 'apply', 'mandates.json');
      const orderKey = await placeLoan(lastro);
      await sign(lastro, orderKey, directors[0]);
      return orderKey;
    },
    secondDay: (lastro, orderKey) => sign(lastro, orderKey, directors[1]),
    result: 'signed',
  },
  'dashboards over SQL models, which are not run again': {
    firstDay: async (lastro) => {
      await until('the export of the order', async () => {
        const rows = await readAs(lastro, 'CRD01', 'lake:read', 'gold.envelopes');
        return Array.isArray(rows) && rows.length > 0;
      });
      await lastro.text('pipeline', 'run', 'tarifas');
    },
    secondDay: async (lastro) => [
      await readAs(lastro, 'CRD01', 'lake:read', 'gold.soma'),
      await readAs(lastro, 'CRD01', 'lake:read', 'gold.por_area'),
      await readAs(lastro, '*', 'admin', 'gold.diretoria'),
    ],
    result: [[[1, 3510]], [['CRD01', 1]], [[1]]],
  },
  "a dashboard over one area's orders": {
    secondDay: (lastro) =>
      Array.fromAsync(['CRD01', 'CRD02'], (area) => readAs(lastro, area, 'lake:read', 'gold.minhas_ordens')),
    result: [[[1]], 422],
    brokenIn: '0.4.0',
  },
  'a status check of a pipeline with a warning': {
    secondDay: async (lastro) => (await lastro.run('pipeline', 'status', 'tarifas', '--check')).code,
    result: 0,
  },
  'an API that answers 400 after its last page': {
    secondDay: async (lastro) => {
      await lastro.text('pipeline', 'run', 'paginas');
      return csv(lastro, 'SELECT count(*) FROM silver.paginas');
    },
    result: ['26'],
    brokenIn: '0.4.0',
  },
  "a bank's CSV, by key": {
    firstDay: (lastro) => load(lastro, 'balances-1.csv', 'diario.saldos', '--key', 'agencia'),
    secondDay: async (lastro) => {
      await load(lastro, 'balances-2.csv', 'diario.saldos', '--key', 'agencia');
      return csv(lastro, 'SELECT agencia, data, saldo FROM diario.saldos ORDER BY 1');
    },
    result: ['0001,2025-12-30,1200.50', '0002,2025-12-31,450.25', '0003,2025-12-31,-10.00'],
  },
  'month 01 after month 12': {
    firstDay: (lastro) => load(lastro, 'december.csv', 'diario.meses'),
    secondDay: async (lastro) => {
      for (const file of ['december.csv', 'january.csv']) await load(lastro, file, 'diario.meses');
      return csv(lastro, 'SELECT count(*), count(*) FILTER (mes >= 7) FROM diario.meses');
    },
    result: ['4,2'],
    brokenIn: '0.4.0',
  },
  'a total that is an average': reload('average.csv', [], 'count(*)', ['3']),
  'a total of distinct customers': reload('distinct.csv', [], 'count(*)', ['3']),
  'decimals in JSON strings': reload('rates.ndjson', ['--type', 'cotacao=decimal(18,4)'], 'min(cotacao)', [
    '5.4320',
  ]),
  'fixed-width lines as one column': reload('lines.txt', ['--no-header'], 'count(column_1)', ['3']),
  'one JSON document': reload('proposal.json', [], 'proposta, valor', ['P2,300.00']),
  'a sheet of directors with other columns': {
    secondDay: async (lastro) => {
      put(
        lastro.site,
        'directors.csv',
        `cnpj;cpf;nome;cargo;Data de cadastro;Gerente\n${cnpj};${cpfNumber(3)};Lia Dias;diretor;05/03/2024;Rui\n`,
      );
      await lastro.text('mandates', 'import', 'directors.csv');
      const { body } = await lastro.http('GET', `/v1/mandates/companies/${cnpj}`, {
        area: '*',
        scope: 'mandates:read',
      });
      return body.record.people.map(({ name, until = null }) => [name, until]).sort();
    },
    result: [
      ['Diretor 0', null],
      ['Diretor 1', null],
      ['Lia Dias', null],
    ],
    brokenIn: '0.4.0',
  },
  'a credit model from a file': {
    secondDay: async (lastro) => {
      put(lastro.site, 'inputs/credit.csv', `id,renda,mau\n${applications.join('\n')}\n`);
      await load(lastro, 'credit.csv', 'credito.propostas');
      await lastro.text('model', 'new', 'varejo', '--from', 'credito.propostas', '--target', 'mau');
      await lastro.text('model', 'train', 'varejo');
      return (await lastro.json('model', 'promote', 'varejo', 1, '--reason', 'Primeira versão')).champion;
    },
    result: 1,
    brokenIn: '0.4.0',
  },
  'a reworded reason': {
    secondDay: async (lastro) => {
      const path = join(lastro.site.folder, 'models/varejo.ts');
      writeFileSync(path, readFileSync(path, 'utf8').replace(/reason: (['"]).*?\1/, "reason: 'Renda baixa'"));

      await lastro.text('model', 'reword', 'varejo');
      return (await lastro.json('model', 'promote', 'varejo', 2, '--reason', 'Texto mais claro')).champion;
    },
    result: 2,
    since: '0.5.0',
  },
  'orders from the command line': {
    secondDay: async (lastro) => {
      const [placed] = [await placeByCommand(lastro, 'CCB-1'), await placeByCommand(lastro, 'CCB-2')];
      const repeated = await placeByCommand(lastro, 'CCB-1');
      const byStranger = await lastro.run('order', 'sign', 'CCB-1', cpfNumber(9), '--area', 'CRD01');
      await order(lastro, 'sign', 'CCB-1', ...directors);
      await order(lastro, 'withdraw', 'CCB-2', '--reason', 'O cliente desistiu');

      const { items } = await order(lastro, 'list', '--search', 'CCB-');
      const shown = await order(lastro, 'show', 'CCB-1');
      return [
        repeated.orderKey === placed.orderKey,
        byStranger.code,
        items.map(({ state }) => state),
        shown.state,
      ];
    },
    result: [true, 1, ['withdrawn', 'signed'], 'signed'],
    since: '0.5.0',
  },
  'several unsigned files in one check': {
    secondDay: async (lastro) => {
      const files = ['a.pdf', 'b.pdf'];
      for (const file of files) writeFileSync(join(lastro.site.folder, file), contractPdf([file]));
      const { code, stdout } = await lastro.run('signatures', 'check', ...files);
      return [code, files.filter((file) => stdout.includes(file))];
    },
    result: [1, ['a.pdf', 'b.pdf']],
    since: '0.5.0',
  },
};
