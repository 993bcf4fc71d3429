// Upgrade-test steps that use the commands, fields and formats added in release 0.9.0, as its manual describes them.
import { join } from 'node:path';
import type { Pool } from 'pg';
import {
  dynamoDbExport,
  firehoseKey,
  firehoseObject,
  logRecord,
  writeFiles,
} from '../../../files/aws-files.ts';
import { cpfNumber } from '../../../services/builders/document-numbers.ts';
import { type Lastro, put } from '../../driver.ts';
import type { OpenScripts } from '../../second-day.ts';
import { openBankDatabase } from '../bank-database.ts';
import { hilda, inDays, osmar } from '../companies.ts';
import { attempt, withSettings, words } from '../daily.ts';
import { applyMandates } from '../lender.ts';
import { type Bank, step } from './calls.ts';
import { act, bakery, place } from './desk.ts';

const mandates = {
  areas: [{ id: 'JUR01', name: 'Jurídico', tracksSignatures: false }],
  people: [{ ...osmar, born: '1950-04-03', diedOn: inDays(-10) }],
  companies: [
    {
      cnpj: bakery,
      name: 'Serra Azul Ltda',
      people: [hilda, osmar].map((person) => ({ ...person, role: 'diretor' })),
      rules: [{ power: '*', allow: [{ diretor: 1 }] }],
    },
  ],
};

const deskSteps = {
  'an area that ends at the quorum, and a date of death, are applied': step(
    async ({ lastro }) => {
      const { areas, people } = await applyMandates(lastro, mandates);
      return [areas.unchanged, people.unchanged];
    },
    [0, 0],
    [1, 1],
  ),
  'an order ends at its quorum': step(async (bank) => (await place(bank, 'CCB')).state, 'not_tracked'),
  "the first day's order takes no signature": step(async (bank) => {
    const order = await bank.fromFirstDay('order', () => place(bank, 'CCB'));
    const signatures = [{ document: hilda.cpf, signedAt: new Date().toISOString() }];

    return (await act(bank, order, 'signatures', { signatures })).status;
  }, 409),
};

const loadDays = 'load diario --table banco.mov --replace-by dt';
const fourRows = 'conta,valor\nA,1\nB,2\nC,3\nD,4\n';

const loadSteps = {
  'a cut and a much smaller correction are held back, while a new day loads': step(
    async ({ write, cli, lastro, admin, day }) => {
      if (day === 1) {
        for (const dt of [1, 2]) write(`diario/dt=${dt}/mov.csv`, fourRows);
        await cli(loadDays);
      }
      write('diario/dt=1/mov.csv', 'conta,valor\nA,1\nB,2\nC,3\nD');
      write('diario/dt=2/mov.csv', 'conta,valor\nA,1\n');
      write(`diario/dt=${2 + day}/mov.csv`, fourRows);

      const { code, outcome, heldBack } = await attempt(lastro, `${loadDays} --max-shrink 50%`);
      return [code, outcome, heldBack.length, await admin.sql('SELECT sum(valor) FROM banco.mov')];
    },
    [1, 'incomplete', 2, ['30.00']],
    [1, 'incomplete', 2, ['40.00']],
  ),
  'a failed run prints its outcome': step(
    async ({ lastro }) => {
      const { code, outcome, error } = await attempt(lastro, 'load ausente.csv --table banco.mov');
      return [code, outcome, typeof error];
    },
    [2, 'failed', 'string'],
  ),
  'a DynamoDB export replaces the previous one': step(
    async ({ cli, lastro, admin, day }) => {
      const items = [{ id: { S: `p${day}` }, valor: { N: `${day}0.25` } }];
      await writeFiles(join(lastro.site.folder, `export-${day}`), dynamoDbExport([items]));

      await cli(`load export-${day} --format dynamodb --table credito.propostas --replace --key id`);
      return admin.sql('SELECT id, valor FROM credito.propostas');
    },
    ['p1,10.25'],
    ['p2,20.25'],
  ),
  "an open contract keeps its customer's row from an erasure": step(
    async ({ write, cli, lastro, admin, day }) => {
      if (day === 1) {
        write('clientes.csv', `cod,cpf\nC1,${cpfNumber(101)}\nC2,${cpfNumber(102)}\n`);
        write('contratos.csv', 'id,cod,fim\nA1,C1,\nF1,C1,2015-03-31\nA2,C2,\nF2,C2,2015-03-31\n');
        await cli('load clientes.csv --table core.clientes --key cod --personal cpf:delete');
        await cli(
          'load contratos.csv --table core.contratos --key id --personal cod:delete:via=core.clientes --retain fim:1825:linked',
        );
      }

      await lastro.run('erase', cpfNumber(100 + day), '--reference', `LGPD-${day}`);
      return [
        await admin.sql('SELECT id FROM core.contratos ORDER BY 1'),
        await admin.sql('SELECT count(*) FROM core.clientes'),
      ];
    },
    [['A1', 'A2', 'F2'], ['2']],
    [['A1', 'A2'], ['2']],
  ),
};

const accountsPipeline = `import { databaseSource, definePipeline } from 'lastro';

export default definePipeline({
  name: 'contas',
  about: 'Made-up accounts',
  source: databaseSource({ urlFrom: 'ERP_URL', table: 'credito.contas', readAs: { montante: 'saldo' } }),
  windows: { full: true, every: 'day' },
  silver: { columns: { id: { type: 'long' }, saldo: { type: 'decimal(18,2)' } }, key: ['id'] },
});
`;

/** A second installation, which has no permanent worker. */
const scheduledLake = ({ lastro }: Bank): Lastro =>
  withSettings(lastro, {
    LASTRO_HOME: join(lastro.site.folder, 'lake-home'),
    LASTRO_PIPELINES: 'lake/pipelines',
    LASTRO_TRANSFORMS: 'lake/transforms',
    // Nothing serves this built-in pipeline here.
    BCB_SGS_URL: '',
  });

const pass = 'worker --role data --once --check';

const passSteps = (database: Pool) => ({
  'a pass builds a SQL file over CloudWatch Logs and a renamed column': step(
    async (bank) => {
      const { day } = bank;
      const lake = scheduledLake(bank);
      await database.query('INSERT INTO credito.contas VALUES ($1, 10.50)', [day]);
      await writeFiles(join(lake.site.folder, 'logs'), {
        [firehoseKey(day)]: firehoseObject(logRecord({ [day]: 'ok' })),
      });

      // No time passes between the days, so the schedule changes to become due, and the pipeline is refilled.
      await lake.text(
        ...words('consolidate schedule add ./logs --table app.logs --format cloudwatch-logs --cron'),
        `0 ${day} 1 1 *`,
      );
      await lake.text(...words('pipeline run contas --refill --check'));

      const { code, outcome } = await attempt(lake, pass);
      const csv = await lake.text('sql', 'FROM gold.resumo', '--format', 'csv');
      return [code, outcome, csv.trim().split('\n').at(-1)];
    },
    [0, 'done', '10.50,1'],
    [0, 'done', '21.00,2'],
  ),
  'the next pass repeats none of that work': step(
    async (bank) => {
      const { code, runs } = await attempt(scheduledLake(bank), pass);
      return [code, runs.filter(({ kind }) => ['consolidate', 'transform'].includes(kind))];
    },
    [0, []],
  ),
});

export const ninthReleaseScripts: OpenScripts = async (folder, stack) => {
  const { database, connect } = await openBankDatabase(folder, stack);
  await database.query('CREATE TABLE credito.contas (id int PRIMARY KEY, montante numeric(18, 2))');

  return {
    scripts: { ...deskSteps, ...loadSteps, ...passSteps(database) },
    configure: (site) => {
      connect(site);
      put(site, 'lake/pipelines/contas.ts', accountsPipeline);
      put(
        site,
        'lake/transforms/gold/resumo.sql',
        'SELECT sum(saldo) AS saldo, (SELECT count(*) FROM app.logs) AS eventos FROM silver.contas',
      );
      site.env.SQL_API_SECONDS = '240';
    },
  };
};
