import type { S3StandIn } from '../../../services/servers/s3.ts';
import type { Lastro } from '../../driver.ts';
import { csv } from '../../scripts.ts';
import { type Bank, changedStep, step } from '../bank/calls.ts';
import { read, withSettings, words } from '../daily.ts';

const prefix = 's3://extratos/vendas/';
const pattern = `${prefix}**/*.csv`;

const replaceSales = ({ lastro }: Bank, { endpoint, credentials }: S3StandIn, source: string) =>
  withSettings(lastro, {
    AWS_ENDPOINT_URL: endpoint,
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
  }).json(...words(`load ${source} --table core.vendas --replace --force`));

const sumSales = async ({ admin }: Bank): Promise<string> =>
  (await admin.sql('SELECT sum(valor) FROM core.vendas'))[0];

export const loadSteps = (s3: S3StandIn) => ({
  'a dt= tree gains a day, with its column': step(
    async ({ write, cli, admin, day }) => {
      write(`saldos/dt=2025-12-0${day}/part-0.csv`, `conta,saldo\nA,${day}0.50\nB,${day}1.50\n`);
      await cli('load saldos --table core.saldos');
      return admin.sql('SELECT count(DISTINCT dt), sum(saldo) FROM core.saldos');
    },
    ['1,22.00'],
    ['2,64.00'],
  ),
  "a rollback brings back the first day's row": step(
    async ({ write, cli, admin, day }) => {
      write(`extra-${day}.csv`, `conta,saldo\nZ,${day}.25\n`);
      const { runId } = await cli(
        `load extra-${day}.csv --table core.extra --key conta --type saldo=decimal(18,2)`,
      );
      if (day === 2) await cli(`load rollback ${runId}`);

      return admin.sql('SELECT saldo FROM core.extra');
    },
    ['1.25'],
  ),
  'an S3 prefix has real rows in the folder _sem_uf': changedStep(
    async (bank) => {
      bank.write('replaced.json', await replaceSales(bank, s3, prefix));
      return sumSales(bank);
    },
    { '0.7.0': '107.00', later: '100.00' },
  ),
  'the load that removes them names the folder, the pattern and a rollback that works': {
    secondDay: async (lastro: Lastro) => {
      const { runId, notices } = JSON.parse(read(lastro, 'replaced.json'));
      const rollback = `load rollback ${runId}`;
      const unnamed = ['_sem_uf/', pattern, rollback].filter((part) => !notices.join().includes(part));

      await lastro.text(...words(rollback));
      return [unnamed, await csv(lastro, 'SELECT sum(valor) FROM core.vendas')];
    },
    result: [[], ['107.00']],
  },
  'that pattern reads the folder': step(async (bank) => {
    await replaceSales(bank, s3, pattern);
    return sumSales(bank);
  }, '107.00'),
});

const domains = {
  por_dia: `-- key: day
SELECT day, count(*) AS n FROM events GROUP BY day
-- test: no empty day
SELECT * FROM result WHERE n = 0`,
  contas: `-- key: id
SELECT CAST(coalesce(payload ->> '$.after.id', payload ->> '$.before.id') AS BIGINT) AS id,
       CAST(connect_decimal(payload ->> '$.after.saldo', 2) AS DECIMAL(18, 2)) AS saldo
FROM events WHERE topic = 'core.public.contas' AND id IS NOT NULL
QUALIFY row_number() OVER (PARTITION BY id ORDER BY kafka_offset DESC) = 1 AND (payload ->> '$.op') <> 'd'`,
  operacoes: `-- key: op
-- about: Changes by kind
-- severity: only a comment
-- unwrap: true
WITH contas AS (SELECT payload ->> '$.op' AS op FROM events) SELECT op, count(*) AS n FROM contas GROUP BY op`,
};

const eventsByDay = {
  1: [
    { op: 'c', after: { id: 1, saldo: '+x4=' } },
    { op: 'c', after: { id: 2, saldo: 'AA==' } },
    { op: 'u', after: { id: 1, saldo: 'Aeh6' } },
    { op: 'd', before: { id: 2 }, after: null },
  ],
  2: [{ op: 'c', after: { id: 3, saldo: '+x4=' } }],
};

export const consolidationSteps = {
  'a consolidation loads only the new events': step(
    async ({ write, cli, day }) => {
      for (const [name, sql] of Object.entries(domains)) write(`domains/${name}.sql`, sql);

      const offset = day === 1 ? '0000000000' : '0000000004';
      const lines = eventsByDay[day].map((event) => `${JSON.stringify(event)}\n`);
      write(`cdc/core.public.contas+0+${offset}.json`, lines.join(''));

      const { rows, skipped } = await cli('consolidate ./cdc --table cdc.eventos --domains domains');
      return { rows, skipped };
    },
    { rows: 4, skipped: 0 },
    { rows: 1, skipped: 1 },
  ),
  "the guide's Debezium domain": step(
    ({ admin }) => admin.sql('FROM cdc.contas ORDER BY id'),
    ['1,1250.50'],
    ['1,1250.50', '3,-12.50'],
  ),
  'a domain by day': step(({ admin }) => admin.sql('SELECT sum(n) FROM cdc.por_dia'), ['4'], ['5']),
  'a domain with a CTE that is named like another domain': step(
    ({ admin }) => admin.sql("SELECT n FROM cdc.operacoes WHERE op = 'c'"),
    ['2'],
    ['3'],
  ),
  "a consolidation's schedule is kept": step(async ({ cli, day }) => {
    const cron = '0 3 1 7 *';
    if (day === 1)
      await cli('consolidate schedule add ./cdc --table cdc.eventos --domains domains --cron', cron);

    return JSON.stringify(await cli('consolidate schedule list')).includes(cron);
  }, true),
  'table drop --yes refuses a consolidated table': step(
    async ({ lastro, admin }) => {
      const { code } = await lastro.run(...words('table drop cdc.eventos --yes'));
      return [code !== 0, await admin.sql('SELECT count(*) FROM cdc.eventos')];
    },
    [true, ['4']],
    [true, ['5']],
  ),
};
