// Upgrade-test steps that use the commands, fields and routes added in release 0.8.0, as its manual describes them.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { cpfNumber } from '../../../services/builders/document-numbers.ts';
import { put, until } from '../../driver.ts';
import type { OpenScripts } from '../../second-day.ts';
import { type BankApi, startBankApi } from '../closing/bank-api.ts';
import { alice, breno, gil, hilda, inDays, osmar } from '../companies.ts';
import { words } from '../daily.ts';
import { applyMandates, verify } from '../lender.ts';
import { awaitAlert, type Bank, step } from './calls.ts';
import { act, bakery, place, sign } from './desk.ts';

const mandates = {
  areas: [{ id: 'JUR01', name: 'Jurídico' }],
  people: [
    {
      ...gil,
      born: '1960-04-03',
      maritalStatus: 'unmarried',
      instruments: [
        { id: 'p', kind: 'procuracao', issued: inDays(-30), until: inDays(300), powers: ['sign_guarantee'] },
      ],
      people: [{ ...alice, role: 'procurador', instrument: 'p' }],
    },
  ],
  companies: [
    {
      cnpj: bakery,
      name: 'Serra Azul Ltda',
      instruments: [{ id: 'reducao', kind: 'ata', issued: inDays(-99), capital: 80 }],
      people: [
        { ...hilda, role: 'sócio', weight: 40 },
        { cpf: osmar.cpf, name: osmar.name, role: 'sócio', weight: 40 },
        { ...breno, role: 'sócio', weight: 20, until: inDays(-100) },
      ],
      rules: [{ power: '*', allow: [{ sócio: 'all' }] }],
    },
  ],
};

const deskSteps = {
  "a reduced capital and an individual's attorney are applied": step(
    async ({ lastro }) => {
      const { companies, people } = await applyMandates(lastro, mandates);
      return [companies.unchanged, people.unchanged];
    },
    [0, 0],
    [1, 1],
  ),
  "the guarantor's attorney and the remaining partners sign over two days": step(
    async (bank) => {
      const guarantors = [{ type: 'person', document: gil.cpf }];
      const order = await bank.fromFirstDay('guaranteed', () => place(bank, 'CCB', { guarantors }));
      return Array.fromAsync(bank.day === 1 ? [alice, hilda] : [osmar], (person) =>
        sign(bank, order, person),
      );
    },
    ['awaiting_signatures', 'awaiting_signatures'],
    ['signed'],
  ),
  'an order shows who was invited, and who has no address': step(
    async (bank) => {
      const order = await place(bank, 'small', { amountCents: 100_000 });
      return until('the invitation', async () => {
        const statuses = (await act(bank, order, 'invitations')).items.map(({ status }) => status);
        return statuses.includes('sent') && statuses.sort();
      });
    },
    ['no_address', 'sent'],
  ),
  "a signature's violation has a code": step(async (bank) => {
    const order = await place(bank, 'small', { amountCents: 100_000 });
    const signatures = [{ document: hilda.cpf, signedAt: `${inDays(30)}T00:00:00Z` }];
    return (await act(bank, order, 'signatures', { signatures })).violations[0].code;
  }, 'signed_in_future'),
  'orders are searched by POST, and by amount': step(
    async ({ system }) => {
      const { items } = await system.call('/v1/orders/search', { maxAmountCents: 100_000 });
      return items.map(({ contractId }) => contractId);
    },
    ['small-1'],
    ['small-2', 'small-1'],
  ),
  'a customer lists their own orders': step(
    async ({ lastro, system }) => {
      const token = await lastro.text('token', '--client', bakery, '--scope', 'reports:read reports:write');
      const asCustomer = { authorization: `Bearer ${token.trim()}` };

      const { total, awaiting } = await system.call('/v1/client-orders/search', { limit: 10 }, asCustomer);
      return { total, awaiting };
    },
    { total: 2, awaiting: 2 },
    { total: 3, awaiting: 2 },
  ),
  "a customer's export takes a day as its start, and keeps its columns": step(
    async ({ admin, fromFirstDay }) => {
      const { file } = await admin.report({
        kind: 'client-overview',
        parameters: { clientId: bakery },
        from: inDays(-2),
        format: 'csv',
      });

      const [header, ...rows] = String(file).trim().split('\n');
      return [rows.length, header === (await fromFirstDay('header', () => header))];
    },
    [2, true],
    [3, true],
  ),
};

const recentDay = inDays(-3).replaceAll('-', '');

const loadMovements = ({ cli }: Bank) =>
  cli('load diario --table banco.mov --from-name mov_{dia:yyyyMMdd}* --replace-by dia');

const balancesTransform = `-- key: conta
-- zone: America/Sao_Paulo
-- readers: JUR01
SELECT conta, sum(valor) AS saldo FROM banco.mov GROUP BY ALL
-- test: no negative balance
SELECT * FROM result WHERE saldo < 0
-- alert: saldo alto
-- label: conta
SELECT conta, saldo FROM result WHERE saldo > 50
`;

const joiningDomain = `-- key: conta
SELECT conta, max(saldo) + sum(CAST(json_decimal(payload, '$.valor', 2) AS DECIMAL(18, 2))) AS previsto
FROM events JOIN gold.saldos ON conta = (payload ->> '$.conta') GROUP BY conta
`;

const paymentsPipeline = ({ url }: BankApi): string => `import { definePipeline } from 'lastro';

export default definePipeline({
  name: 'pagamentos',
  about: 'Made-up payments',
  source: {
    kind: 'http',
    base: { env: 'BANK_API', default: '${url}' },
    path: '/pagamentos',
    method: 'POST',
    body: { limit: 2, after: '{cursor}' },
    records: 'data',
    pagination: { kind: 'cursor', at: 'next' },
  },
  windows: { full: true, every: 'day' },
  silver: { columns: { id: { type: 'long' }, total: { type: 'decimal(18,2)', from: ['total', 'valor'] } }, key: ['id'] },
});
`;

const tableSteps = {
  'a corrected file replaces its day, and keeps the others': step(
    async (bank) => {
      bank.write('diario/mov_20100101.csv', 'conta,valor\nB,5.00\n');
      bank.write(`diario/mov_${recentDay}.csv`, `conta,valor\nA,${bank.day}00.00\n`);
      bank.write(`diario/mov_2011010${bank.day}.csv`, `conta,valor\nC,${bank.day}.00\n`);

      await loadMovements(bank);
      return bank.admin.sql('SELECT conta, valor FROM banco.mov ORDER BY conta');
    },
    ['A,100.00', 'B,5.00', 'C,1.00'],
    ['A,200.00', 'C,2.00'],
  ),
  "the first day's retention period deletes old rows": step(
    async ({ cli, admin, day }) => {
      if (day === 1) await cli('retention banco.mov --period 5y --column dia --confirm 2');

      await cli('retention banco.mov --apply');
      return admin.sql('SELECT conta FROM banco.mov');
    },
    ['A'],
  ),
  "the first day's deletion is undone": step(
    async ({ write, cli, admin, day, fromFirstDay }) => {
      const { runId, rows } = await fromFirstDay('deletion', async () => {
        write('contas.csv', 'conta,limite\nA,10\nTESTE,1\n');
        await cli('load contas.csv --table banco.contas');
        return cli('table delete banco.contas --where', "conta = 'TESTE'");
      });
      if (day === 2) await cli(`table undelete ${runId}`);

      return [rows, await admin.sql('SELECT conta FROM banco.contas ORDER BY conta')];
    },
    [1, ['A']],
    [1, ['A', 'TESTE']],
  ),
  'a transform follows its source': step(
    async ({ write, cli, admin, day }) => {
      if (day === 1) write('transforms/gold/saldos.sql', balancesTransform);

      await cli('transform run');
      const { tables } = await cli('transform list');
      return [tables.map(({ table }) => table), await admin.sql('SELECT conta, saldo FROM gold.saldos')];
    },
    [['gold.saldos'], ['A,100.00']],
    [['gold.saldos'], ['A,200.00']],
  ),
  'a domain joins another table, and reads decimals exactly': step(
    async ({ write, cli, admin, day }) => {
      write('domains/previstos.sql', joiningDomain);
      write(`pix/${day}.jsonl`, `{"id":${day},"conta":"A","valor":1000000000000000.01}\n`);

      await cli('consolidate ./pix --table pix.eventos --domains domains');
      return admin.sql('SELECT previsto FROM pix.previstos');
    },
    ['1000000000000100.01'],
    ['2000000000000200.02'],
  ),
};

const marta = cpfNumber(101);
const joaquim = cpfNumber(102);

const peopleSteps = {
  "a block keeps out an erased customer's old and new contracts": step(
    async ({ write, cli, admin, day }) => {
      write('clientes.csv', `cod_cliente,cpf,limite\nC1,${marta},${day}000\nC2,${joaquim},500\n`);
      write('contratos.csv', `contrato,cod_cliente\nM0,C1\nM${day},C1\nJ${day},C2\n`);
      await cli('load clientes.csv --table core.clientes --key cod_cliente --personal cpf:delete');
      await cli(
        'load contratos.csv --table core.contratos --key contrato --personal cod_cliente:delete:via=core.clientes',
      );

      if (day === 1) {
        const personal = 'de:anonymise:with=nome_de,para:anonymise:with=nome_para';
        write('teds.csv', `id,de,para,nome_de,nome_para\n1,${marta},${joaquim},Marta Sampaio,Joaquim Dias\n`);
        await cli(`load teds.csv --table core.teds --key id --personal ${personal}`);
        await cli(`erase ${marta} --reference LGPD-1 --block`);
      }
      return admin.sql('SELECT contrato FROM core.contratos ORDER BY 1');
    },
    ['J1'],
    ['J1', 'J2'],
  ),
  "an access answer follows the customer's code": step(async ({ admin, day }) => {
    const answer = await admin.call('/v1/reports/subject', {
      document: joaquim,
      purpose: 'Pedido do titular',
    });
    return JSON.stringify(answer).includes(`"J${day}"`);
  }, true),
  'each erasure follows the stored link, and empties its own side of a transfer': step(
    async ({ cli, admin, day }) => {
      if (day === 2) await cli(`erase ${joaquim} --reference LGPD-2`);

      return {
        contracts: await admin.sql('SELECT contrato FROM core.contratos'),
        transfers: await admin.sql('SELECT count(*), count(nome_de), count(nome_para) FROM core.teds'),
      };
    },
    { contracts: ['J1'], transfers: ['1,0,1'] },
    { contracts: [], transfers: ['1,0,0'] },
  ),
  "the first day's receipt verifies": step(async ({ lastro, write, system, day }) => {
    if (day === 1) await lastro.text(...words(`report erasure LGPD-1 --cpf ${marta} --out receipt.pdf`));

    write('jwks.json', await system.call('/.well-known/jwks.json'));
    return verify(lastro, 'receipt.pdf');
  }, '0 verified'),
};

const operationSteps = {
  "the transform's alert keeps its id": step(async (bank) => {
    const { id } = await awaitAlert(bank, 'TransformAlert');
    return id === (await bank.fromFirstDay('alert', () => id));
  }, true),
  'a drill passes, and is listed beside the earlier one': step(
    async ({ cli, lastro }) => {
      const stopBackups = await lastro.serve(['backup']);
      await until('a base backup', async () => (await cli('backup list')).length > 0);
      await until('the backup service to catch up', async () =>
        (await lastro.run('doctor')).stdout.includes('once their WAL is in the backup store'),
      );
      await cli('drill');
      await stopBackups();

      return (await cli('drill list')).map(({ passed }) => passed);
    },
    [true],
    [true, true],
  ),
};

export const eighthReleaseScripts: OpenScripts = async (folder, stack) => {
  const api = await startBankApi(stack);

  return {
    scripts: {
      ...deskSteps,
      ...tableSteps,
      'a pipeline posts an object, and reads a renamed field': step(
        async ({ cli, admin, day }) => {
          api.restateLastPayment(`${day}.50`);
          await cli('pipeline run pagamentos --refill');
          return admin.sql('SELECT sum(total) FROM silver.pagamentos');
        },
        ['36.50'],
        ['37.50'],
      ),
      ...peopleSteps,
      ...operationSteps,
    },
    configure: (site) => {
      put(site, 'pipelines/pagamentos.ts', paymentsPipeline(api));
      mkdirSync(join(folder, 'transforms'));

      Object.assign(site.env, {
        LASTRO_TRANSFORMS: join(folder, 'transforms'),
        BACKUP_STORE: pathToFileURL(join(folder, 'backups')).href,
        SQL_API_SECONDS: '240',
      });
    },
  };
};
