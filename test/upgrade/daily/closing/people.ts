import { cpfNumber } from '../../../services/builders/document-numbers.ts';
import { type Bank, step } from '../bank/calls.ts';

const [ana, rui, eva, ivo] = [101, 102, 103, 104].map((number) => cpfNumber(number));

const listCustomers = ({ admin }: Bank): Promise<string[]> =>
  admin.sql('SELECT cod FROM credito.clientes ORDER BY cod');

/** Loads the day's extract, which always has all four customers. Returns the codes of those who are stored. */
const loadCustomers = async (bank: Bank): Promise<string[]> => {
  const lines = [
    'cod,cpf,nome,limite',
    `a,${ana},Ana Lima,${bank.day}000`,
    `r,${rui},Rui Costa,8000`,
    `e,${eva},Eva Melo,1000`,
    `i,${ivo},Ivo Reis,500`,
  ];
  bank.write('clientes.csv', `${lines.join('\n')}\n`);

  await bank.cli(
    'load clientes.csv --table credito.clientes --key cod --personal cpf:delete,nome:hidden --force',
  );
  return listCustomers(bank);
};

export const peopleSteps = {
  'customers are loaded, without those erased before': step(
    loadCustomers,
    ['a', 'e', 'i', 'r'],
    ['e', 'i', 'r'],
  ),
  'a dry run of an erasure names a table that has only customer codes': step(
    async ({ lastro, write, cli, day }) => {
      if (day === 1) {
        write('compras.csv', 'cod,loja,valor\na,sp,5\ne,rj,6\n');
        await cli('load compras.csv --table credito.compras');
      }
      return (await lastro.run('erase', eva, '--dry-run', '--json')).stdout.includes('credito.compras');
    },
    true,
  ),
  'a hold keeps a person from erasure': step(
    async (bank) => {
      if (bank.day === 1) await bank.cli(`hold ${rui} --reason Processo-1`);

      const { code, stdout } = await bank.lastro.run('erase', rui, '--reference', 'LGPD-R', '--json');
      return [code, JSON.parse(stdout).holds.length, (await listCustomers(bank)).includes('r')];
    },
    [1, 1, true],
  ),
  'an erasure deletes a row, and anonymises one side of another': step(
    async (bank) => {
      const { write, cli, admin, day } = bank;
      if (day === 1) {
        write('avais.csv', `contrato,cpf,cpf_avalista,valor\nK1,${ana},${eva},10\nK2,${eva},${ivo},20\n`);
        await cli('load avais.csv --table credito.avais --personal cpf:anonymise,cpf_avalista:anonymise');
      }

      await cli(`erase ${day === 1 ? ana : ivo} --reference LGPD-${day}`);
      return [
        await listCustomers(bank),
        await admin.sql('SELECT count(cpf), count(cpf_avalista), count(*) FROM credito.avais'),
      ];
    },
    [['e', 'i', 'r'], ['1,2,2']],
    [['e', 'r'], ['1,1,2']],
  ),
  'the suppression keeps the erased row out, and names its table': step(
    async (bank) => {
      const customers = await loadCustomers(bank);
      const suppressions = await bank.admin.call('/v1/privacy/suppressions');
      return [customers, JSON.stringify(suppressions).includes('credito.clientes')];
    },
    [['e', 'i', 'r'], true],
    [['e', 'r'], true],
  ),
  'the access answer finds both tables': step(async ({ admin }) => {
    const answer = await admin.call('/v1/reports/subject', { document: eva, purpose: 'Pedido do titular' });
    return ['credito.clientes', 'credito.avais'].every((table) => JSON.stringify(answer).includes(table));
  }, true),
  "the first day's receipt is read": step(
    async ({ cli }) => JSON.stringify(await cli(`report erasure LGPD-1 --cpf ${ana}`)).includes('LGPD-1'),
    true,
  ),
  'a customer is stored again once her suppression has ended': step(
    async (bank) => {
      if (bank.day === 1) return listCustomers(bank);

      await bank.cli('suppression LGPD-1 --end --reason', 'Voltou ao banco');
      return loadCustomers(bank);
    },
    ['e', 'i', 'r'],
    ['a', 'e', 'r'],
  ),
};
