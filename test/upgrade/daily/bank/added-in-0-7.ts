// Upgrade-test steps that use the commands, fields and routes added in release 0.7.0, as its manual describes them.
import { cpfNumber } from '../../../services/builders/document-numbers.ts';
import { until } from '../../driver.ts';
import { hilda, osmar } from '../companies.ts';
import { verify } from '../lender.ts';
import { step } from './calls.ts';
import { act, bakery, place, powerless, sign } from './desk.ts';

const mill = {
  cnpj: bakery,
  name: 'Moinho Ltda',
  people: [
    { ...hilda, role: 'sócio-administrador' },
    { ...osmar, role: 'sócio' },
  ],
  rules: [
    { power: '*', allow: [{ administrador: 1 }] },
    { power: 'encumber_real_estate', require: [{ sócio: 'all' }] },
  ],
};

const inDays = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString();

export const seventhReleaseSteps = {
  'rules with allow and require are applied': step(
    async ({ write, cli }) => {
      const areas = [{ id: 'JUR01', name: 'Jurídico', signingDeadlineDays: 10, maxSigningDeadlineDays: 60 }];
      write('mandates.json', { areas, companies: [mill] });
      return (await cli('mandates apply mandates.json')).companies.unchanged;
    },
    0,
    1,
  ),
  'a loan with a mortgage is signed by both partners, over two days, and verifies': step(
    async (bank) => {
      const mortgage = { furtherActs: [{ power: 'encumber_real_estate' }], securesOwnDebt: true };
      const order = await bank.fromFirstDay('mortgage', () => place(bank, 'CCB', mortgage));
      const state = await sign(bank, order, bank.day === 1 ? hilda : osmar);

      bank.write('order.json', await bank.system.call(`/v1/orders/${order.orderKey}`));
      bank.write('jwks.json', await bank.system.call('/.well-known/jwks.json'));
      return [state, await verify(bank.lastro, 'order.json')];
    },
    ['awaiting_signatures', '0 verified'],
    ['signed', '0 verified'],
  ),
  "an order's own deadline is extended": step(async (bank) => {
    const order = await bank.fromFirstDay('deadline', () =>
      place(bank, 'late', { signingDeadline: inDays(3) }),
    );
    const signingDeadline = inDays(10 * bank.day);
    return (await act(bank, order, 'extend', { signingDeadline })).signing.deadline === signingDeadline;
  }, true),
  'a preview names a rule with two readings by its code': step(async ({ staff }) => {
    const people = [hilda, osmar].map((person) => ({ ...person, role: 'diretor' }));
    const rules = [1, 2].map((diretor) => ({ power: '*', signers: [{ diretor }] }));
    const companies = [{ cnpj: powerless, name: 'Outra Ltda', people, rules }];
    return JSON.stringify(
      await staff.call('/v1/mandates/changes/preview', { records: { companies } }),
    ).includes('"code":"two_readings"');
  }, true),
  "the orders' amounts are read from ordens, without a namespace": step(
    ({ staff }) =>
      until('the export', async () => {
        const amounts = await staff.sql('SELECT valor FROM ordens').catch(() => []);
        return amounts.length === 2 && amounts;
      }),
    ['80000.00', '80000.00'],
  ),
  'equal files in two dt= folders are two days': step(
    async ({ write, cli, admin, day }) => {
      write(`saldos/dt=2026-12-0${day}/part-0.csv`, 'conta,saldo\nA,10.50\n');
      await cli('load saldos/**/*.csv --table core.saldos');
      return admin.sql('SELECT dt FROM core.saldos ORDER BY dt');
    },
    ['2026-12-01'],
    ['2026-12-01', '2026-12-02'],
  ),
  '--no-partitions leaves the folder out': step(
    async ({ cli, admin, day }) => {
      await cli(`load saldos/dt=2026-12-0${day}/ --table core.dia_${day} --no-partitions`);
      return admin.columns(`core.dia_${day}`);
    },
    ['conta', 'saldo'],
  ),
  "an erased customer stays out of the next day's extract": step(
    async ({ lastro, write, cli, admin, day }) => {
      write(
        'clientes.csv',
        `cod_cliente,cpf,limite\n1,${cpfNumber(101)},${day}000\n2,${cpfNumber(102)},${day}500\n`,
      );
      await cli(
        'load clientes.csv --table core.clientes --key cod_cliente --personal cpf:masked:delete --readers lake',
      );
      if (day === 1) await lastro.text('erase', cpfNumber(101), '--reference', 'LGPD-1');

      return admin.sql('SELECT cod_cliente, limite::INTEGER FROM core.clientes');
    },
    ['2,1500'],
    ['2,2500'],
  ),
  'a pseudonym stays the same, and grouping by a mask gets a notice': step(
    async ({ staff, fromFirstDay }) => {
      const [pseudonym] = await staff.sql('SELECT cpf_pseudonimo FROM core.clientes');
      const { notices } = await staff.call('/v1/sql', {
        sql: 'SELECT count(*) FROM core.clientes GROUP BY cpf',
      });
      return [pseudonym === (await fromFirstDay('pseudonym', () => pseudonym)), notices[0].code];
    },
    [true, 'masked_column'],
  ),
  'the customer is loaded again once her suppression has ended': step(
    async ({ cli, admin, day }) => {
      if (day === 2) await cli('suppression LGPD-1 --end --reason', 'Abriu nova conta');
      await cli('load clientes.csv --table core.clientes --key cod_cliente --force');
      return admin.sql('SELECT count(*) FROM core.clientes');
    },
    ['1'],
    ['2'],
  ),
  'a held row outlasts a replacement of its table': step(
    async ({ write, cli, day }) => {
      write('pix.csv', `cpf,valor\n${cpfNumber(300 + day)},10\n`);
      await cli('load pix.csv --table core.pix --personal cpf:delete --replace');
      if (day === 1) await cli(`hold ${cpfNumber(301)} --reason Processo-1`);

      return JSON.stringify(await cli('tables')).includes('guarda_legal.');
    },
    false,
    true,
  ),
};
