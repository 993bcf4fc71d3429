// Upgrade-test steps that use the commands, flags and routes added in release 0.10.0, as its manual describes them.
import { cpfNumber } from '../../../services/builders/document-numbers.ts';
import { type Lastro, put } from '../../driver.ts';
import type { OpenScripts } from '../../second-day.ts';
import { type BankApi, paymentDays, startBankApi } from '../closing/bank-api.ts';
import { gil, hilda, osmar } from '../companies.ts';
import { attempt, type Day, read, withSettings, words } from '../daily.ts';
import { applyMandates } from '../lender.ts';
import { type Bank, step } from './calls.ts';
import { bakery, loan, place } from './desk.ts';

const mandates = {
  areas: [{ id: 'JUR01', name: 'Jurídico', requiresCivilRecords: false }],
  people: [gil],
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
  'an area waives missing civil data': step(async (bank) => {
    await applyMandates(bank.lastro, mandates);
    return (await place(bank, 'PF', { requester: { type: 'person', document: gil.cpf } })).state;
  }, 'awaiting_signatures'),
  'an order has a headline of one line, and its message says how to sign': step(
    async (bank) => {
      const { orderKey, presentation } = await place(bank, 'CCB');
      const { messages } = await bank.system.call(`/v1/messages?orderKey=${orderKey}`);
      const decided = messages.find(({ type }) => type === 'envelope.quorum_decided');

      return [presentation.headline, decided.platform, decided.signatureMethod];
    },
    ['Com quórum: 1 de 2 assina', 'bankline', 'digital'],
  ),
  "the old system's verdicts are compared": step(
    async ({ lastro, write, day }) => {
      const lines = [
        { id: 'igual', request: loan, verdict: 'quorum', enabled: [hilda.cpf, osmar.cpf] },
        { id: 'recusada', request: loan, verdict: 'no_quorum' },
        { id: 'outros', request: loan, verdict: 'quorum', enabled: [hilda.cpf, cpfNumber(99)] },
      ];
      write('antigas.jsonl', lines.map((line) => `${JSON.stringify(line)}\n`).join(''));

      const command = `order compare antigas.jsonl --area JUR01 --rate 20 --out dia-${day}.csv`;
      const { code, equal, groups } = await attempt(lastro, command);
      const rows = read(lastro, `dia-${day}.csv`).trim().split('\n');
      return [code, equal, groups.map(({ kind }) => kind).sort(), rows.length];
    },
    [1, 1, ['new_quorum', 'other_people'], 4],
  ),
  'a report with details has amounts and names': step(
    async ({ system }) => {
      const parameters = { areaId: 'JUR01', details: 'true' };
      const { file } = await system.report({ kind: 'area-orders', parameters, format: 'json' });
      const { valor_centavos, empresa } = file.find(({ contrato_id }) => contrato_id === 'CCB-1');

      return [valor_centavos, empresa];
    },
    [8_000_000, 'Serra Azul Ltda'],
  ),
};

const statementPipeline = (
  { url }: BankApi,
  name: string,
  path: string,
  windows: string,
  columns = '',
): string =>
  `import { definePipeline } from 'lastro';

export default definePipeline({
  name: '${name}',
  about: 'Made-up payments',
  source: { kind: 'http', base: { env: 'BANK_API', default: '${url}' }, path: '${path}', records: 'data' },
  windows: ${windows},
  silver: { columns: { id: { type: 'long' }, valor: { type: 'decimal(18,2)' }, ${columns} }, key: ['id'] },
});
`;

const wholeStatement = (api: BankApi, columns?: string): string =>
  statementPipeline(
    api,
    'extrato',
    '/extrato?start_date=2000-01-01&end_date=2999-12-31',
    "{ full: true, every: 'day' }",
    columns,
  );

const dailyStatement = (api: BankApi): string =>
  statementPipeline(
    api,
    'diario',
    '/extrato?start_date={from:date}&end_date={last:date}',
    `[{ every: 'day', from: '${paymentDays[0]}', lookback: 5, catchUpSpan: 1 }]`,
  );

const revenue = (factor: number): string =>
  `-- key: id\nSELECT id, valor * ${factor} AS total FROM silver.extrato\n`;

const accountsDomain = (extra = ''): string =>
  `-- key: conta\nSELECT payload ->> '$.conta' AS conta, count(*) ${extra} AS n FROM events GROUP BY 1\n`;

/** A second installation, which has a configuration folder and no permanent worker. */
const lakeOf = ({ lastro }: Bank, settings = {}): Lastro =>
  withSettings(lastro, {
    LASTRO_HOME: `${lastro.site.folder}/lake-home`,
    LASTRO_CONFIG: 'config',
    LASTRO_PIPELINES: 'config/pipelines',
    LASTRO_SANDBOX_PIPELINES: 'false',
    // Nothing serves this built-in pipeline here.
    BCB_SGS_URL: '',
    ...settings,
  });

/** Returns the only row of a query, as CSV. */
const readRow = async (lastro: Lastro, sql: string): Promise<string | undefined> =>
  (await lastro.text('sql', sql, '--format', 'csv')).trim().split('\n').at(-1);

const pass = 'worker --role data --once --check';

const passSteps = (api: BankApi) => ({
  'a pass runs the consolidation of consolidations.yml, and counts what its schema quarantines': step(
    async (bank) => {
      const { write, day } = bank;
      write(`pix/${day}.jsonl`, `{"id":${day}1,"conta":"A"}\n{"id":"${day}2","conta":"A"}\n`);
      // No time passes between the days, so the schedule changes to become due.
      write('config/consolidations.yml', {
        'pix.eventos': {
          source: `${bank.lastro.site.folder}/pix`,
          cron: `0 ${day} 1 1 *`,
          domains: 'files/domains',
          schema: 'files/pix.schema.json',
        },
      });

      const { code, outcome, quarantined, overwritten, tombstones, behind } = await attempt(
        lakeOf(bank),
        pass,
      );
      return { code, outcome, quarantined, overwritten, tombstones, behind };
    },
    { code: 0, outcome: 'done', quarantined: 1, overwritten: 0, tombstones: 0, behind: [] },
  ),
  'a replay under another schema refreshes the declared domain': step(
    async (bank) => {
      const lake = lakeOf(bank);
      bank.write('loose.schema.json', { required: ['id'] });

      const { rows } = await attempt(
        lake,
        'quarantine replay --table pix.eventos --schema loose.schema.json',
      );
      return [rows, await readRow(lake, 'SELECT n FROM pix.contas')];
    },
    [1, '2'],
    // The next step's edit of the first day adds 100.
    [1, '104'],
  ),
  'edited definitions are applied without their sources': step(
    async (bank) => {
      const { write, day } = bank;
      const lake = lakeOf(bank);
      write('config/pipelines/extrato.ts', wholeStatement(api, `dia${day}: { type: 'date', from: 'dia' }`));
      write('config/files/domains/contas.sql', accountsDomain(`+ ${day}00`));

      await lake.text(...words('pipeline run extrato --no-fetch'));
      await lake.text(...words('consolidate --table pix.eventos --no-fetch'));
      return readRow(lake, `SELECT count(dia${day}), (SELECT n FROM pix.contas) FROM silver.extrato`);
    },
    '4,102',
    '4,204',
  ),
});

const planSteps = (api: BankApi) => ({
  'the test fails after an edit, and passes once it is updated': step(
    async (bank) => {
      const { write, day } = bank;
      const runTest = async (total: number): Promise<string> => {
        write('config/tests/receita.yml', {
          given: { 'bronze.extrato': [{ data: [{ id: 1, dia: paymentDays[0], valor: '100.00' }] }] },
          expect: { 'gold.receita': [{ id: 1, total }] },
        });
        const { code, tests } = await attempt(lakeOf(bank), 'test');
        return `${code} ${tests[0].state}`;
      };

      write('config/transforms/gold/receita.sql', revenue(day + 1));
      return [await runTest(100 * day), await runTest(100 * (day + 1))];
    },
    ['1 failed', '0 passed'],
  ),
  'a pull request is checked without secrets': step(
    async (bank) => (await lakeOf(bank).run(...words('doctor --config-only --no-secrets'))).code,
    0,
  ),
  'a plan shows the edit as JSON, as a comment and to a query': step(
    async (bank) => {
      const lake = lakeOf(bank);
      const { tables } = await lake.json('plan');
      const { state, difference } = tables.find(({ table }) => table === 'gold.receita');
      const comment = await lake.text('plan', '--markdown');
      const planned = await lake.text('plan', '--sql', 'SELECT sum(total) FROM gold.receita');

      return [state, difference.changed, comment.includes('gold.receita'), planned.match(/\d+\.00/)?.[0]];
    },
    ['changed', 4, true, '72.00'],
    ['changed', 4, true, '108.00'],
  ),
  'one pass applies the edit, and calls no source': step(
    async (bank) => {
      const lake = lakeOf(bank);
      const before = api.listRequests('/extrato').length;

      const { code } = await attempt(lake, pass);
      const calls = api.listRequests('/extrato').length - before;
      return [code, calls, await readRow(lake, 'SELECT sum(total) FROM gold.receita')];
    },
    [0, 0, '72.00'],
    [0, 0, '108.00'],
  ),
  'lineage follows a SQL file to the source': step(
    async (bank) => {
      const tables = await lakeOf(bank).json('pipeline', 'lineage', 'gold.receita');
      const { fields } = tables.find(({ name }) => name === 'gold.receita');

      return [tables.map(({ layer }) => layer).sort(), fields.find(({ name }) => name === 'total').origins];
    },
    [
      ['bronze', 'gold', 'silver', 'source'],
      [{ table: 'silver.extrato', column: 'valor', derivation: 'TRANSFORMATION' }],
    ],
  ),
});

/** The commands see a pipeline and a SQL file that the worker does not, so that only they load its windows. */
const withDailyPipeline = (lastro: Lastro, settings = {}): Lastro =>
  withSettings(lastro, {
    LASTRO_PIPELINES: 'daily/pipelines',
    LASTRO_TRANSFORMS: 'daily/transforms',
    ...settings,
  });

const windowSteps = {
  "a lookback leaves out the first day's undone window, until a refill": step(
    async ({ lastro, admin, day }) => {
      const { json } = withDailyPipeline(lastro);
      const cli = (line: string) => json(...words(line));
      const readIds = async () => (await admin.sql('SELECT id FROM silver.diario ORDER BY 1')).join();

      if (day === 1) {
        await cli('pipeline run diario --limit 1');
        const [{ runId }] = await cli('pipeline run diario --limit 1');
        await cli(`pipeline rollback diario --before ${runId} --keep-out`);
      }
      const [hole] = await cli('ledger list --pipeline diario --state hole');
      await cli(`ledger skip ${hole.id} --keep-out --reason duplicado`);
      await cli('pipeline run diario --limit 1');
      const kept = await readIds();

      if (day === 2) {
        await cli('pipeline run diario --refill');
      }
      return [kept, await readIds()];
    },
    ['1,2,4', '1,2,4'],
    ['1,2,4', '1,2,3,4'],
  ),
  'a table is behind from a failed window until that window is loaded': step(
    async ({ lastro, day }) => {
      const { json } = withDailyPipeline(lastro);
      if (day === 1) {
        await json('transform', 'run');
        // The server of the fees answers this pipeline's path with status 400.
        const failing = withDailyPipeline(lastro, { BANK_API: lastro.site.env.FEES_URL });
        await failing.run(...words('pipeline run diario --limit 1'));
      }

      return (await json('transform', 'list')).tables[0].behind;
    },
    ['silver.diario'],
    [],
  ),
};

const applications = Array.from({ length: 3_000 }, (_, n) => {
  const income = 1_000 + 50 * ((n * 7_919) % 180);
  return `P${n},${income},${Number(((n * 104_729) % 997) / 997 < (10_000 - income) / 18_000)}`;
});

const modelSteps = {
  'a model with a stable id is trained, and its promotion is previewed': step(
    async ({ write, cli, day }) => {
      if (day === 1) {
        write('propostas.csv', `numero,renda,mau\n${applications.join('\n')}\n`);
        await cli('load propostas.csv --table credito.propostas --key numero');
      }
      const { id } = await cli(`model new m${day} --from credito.propostas --target mau --stable-id`);
      await cli(`model train m${day}`);

      const { status, effect } = await cli(`model promote m${day} 1 --dry-run`);
      await cli(`model promote m${day} 1 --reason primeira`);
      return [id, status, effect.before, effect.after.version];
    },
    ['numero', 'dry_run', null, 1],
  ),
  "the command and the route preview the same cut-off of the first day's model": step(
    async ({ lastro, cli, fromFirstDay }) => {
      const { status, effect } = await cli('model cut-off m1 15% --dry-run');
      const path = `/v1/models/m1/versions/1/effect?cutOff=${effect.after.cutOff}`;
      const { body } = await lastro.http('GET', path, { area: '*', scope: 'models:read' });

      const rates = [effect, body, await fromFirstDay('effect', () => effect)].map(
        ({ after }) => after.approvalRate,
      );
      return [status, rates[0] > 0, new Set(rates).size];
    },
    ['dry_run', true, 1],
  ),
  "the first day's training snapshots are released": {
    secondDay: (lastro: Lastro) => lastro.json(...words('model unpin m1 1 --reason LGPD')),
    result: [{ version: 1, tables: ['credito.propostas'] }],
  },
  'a script fills a stand-in database': step(async ({ write, cli, day }) => {
    write('erp.sql', `CREATE TABLE contas_${day} AS SELECT ${day} AS id`);
    return new URL((await cli('sandbox postgres erp.sql')).url).pathname;
  }, '/sandbox_erp'),
};

const plan = 'migracao/config';

const addColumn = (day: Day): string => `ALTER TABLE dbo.Grupo ADD Extra${day} int NOT NULL DEFAULT ${day}`;

const migrationSteps = {
  'an example project is copied, and its migration is transformed and documented': step(
    async ({ lastro, cli, day }) => {
      const { projects } = await cli('init');
      const port = lastro.site.ports.sqlserver;
      // A stand-in answers only its own release's catalogue queries, so each day starts one, with the same rows.
      await lastro.serve(
        words(`sandbox consorcio --serve --parcelas 4000 --until 2026-06-15 --port ${port}`),
      );

      if (day === 1) {
        await cli('init migration migracao');
        await cli(`migrate run ${plan}`);
      } else {
        await cli('sandbox exec source', addColumn(1));
      }

      const { relations } = await cli(`migrate model ${plan} --out modelo-${day}.md`);
      const offer = "SELECT count(*) > 0 FROM simulacao.oferta WHERE grupo = 'A00060'";
      return [
        projects.map(({ kind }) => kind),
        relations.length,
        (await cli('sandbox exec target', offer)).rows,
      ];
    },
    [['credit', 'desk', 'medallion', 'migration'], 11, [['t']]],
  ),
  'the plan follows a new column, and the next run copies it': step(
    async ({ cli, day }) => {
      await cli('sandbox exec source', addColumn(day));
      const { objects } = await cli(`migrate plan --update ${plan}`);
      await cli(`migrate run ${plan}`);
      const { rows } = await cli(
        'sandbox exec target',
        `SELECT DISTINCT extra${day}::text FROM consorcio.grupo`,
      );

      return [objects.map(({ change, name }) => `${change} ${name}`), rows];
    },
    [['changed dbo.Grupo', 'added dbo.Grupo.Extra1'], [['1']]],
    [['changed dbo.Grupo', 'added dbo.Grupo.Extra2'], [['2']]],
  ),
  'a plan copies a view as a table': step(async ({ lastro, cli, day }) => {
    await cli(`migrate plan --into vistas-${day} --name vistas --views-as-tables vTabelaVenda`);
    const { tables } = JSON.parse(read(lastro, `vistas-${day}/plan.json`));

    return tables.some(({ source }) => source === 'dbo.vTabelaVenda');
  }, true),
  "the first day's migration cuts over completely, and returns without its transformed rows": {
    secondDay: async (lastro: Lastro) => {
      const cli = (line: string, ...more: string[]) => lastro.json(...words(line), ...more);
      const setSource = (mode: string) =>
        cli('sandbox exec source', `ALTER DATABASE CURRENT SET ${mode} WITH ROLLBACK IMMEDIATE`);

      await setSource('READ_ONLY');
      const { certificate } = await cli(
        `migrate cutover ${plan} --complete --freeze true --thaw true --switch true`,
      );
      await cli(
        'sandbox exec target',
        "UPDATE consorcio.grupo SET extra1 = 25; UPDATE simulacao.oferta SET bem = 'Moto'",
      );
      const { saved } = await cli(`migrate rollback ${plan} --out changes.sql`);

      await setSource('READ_WRITE');
      await cli('sandbox exec source changes.sql');
      const { phase } = await cli(`migrate rollback ${plan} --returned --discard-transformed`);
      return [certificate.transformation.checks.length, saved.map(({ table }) => table), phase];
    },
    result: [2, ['simulacao.oferta'], 'returned'],
  },
};

export const tenthReleaseScripts: OpenScripts = async (_folder, stack) => {
  const api = await startBankApi(stack);

  return {
    scripts: {
      ...deskSteps,
      ...passSteps(api),
      ...planSteps(api),
      ...windowSteps,
      ...modelSteps,
      ...migrationSteps,
    },
    configure: (site) => {
      put(site, 'config/pipelines/extrato.ts', wholeStatement(api));
      put(site, 'config/transforms/gold/receita.sql', revenue(1));
      put(site, 'config/files/domains/contas.sql', accountsDomain());
      put(site, 'config/files/pix.schema.json', { type: 'object', properties: { id: { type: 'integer' } } });
      put(site, 'daily/pipelines/diario.ts', dailyStatement(api));
      put(site, 'daily/transforms/gold/total.sql', 'SELECT sum(valor) AS total FROM silver.diario');

      Object.assign(site.env, {
        BANK_API: api.url,
        MIGRATE_SOURCE: `sqlserver://sa:sandbox@127.0.0.1:${site.ports.sqlserver}/sandbox_consorcio?encrypt=false`,
        SQL_API_SECONDS: '240',
      });
    },
  };
};
