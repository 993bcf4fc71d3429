// @module-tag slow

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  type CodedBank,
  declarations,
  openCodedBank,
  regina,
  zilda,
} from '../../../test/erasure/coded-bank.ts';
import { openBiDatabase } from '../../../test/services/servers/bi-database.ts';
import { erasureText } from '../erasure-text.ts';
import type { Receipt } from '../receipt/receipts.ts';

let bank: CodedBank;
beforeEach(async () => {
  bank = await openCodedBank();
});
afterEach(() => bank.close());

const long = { tags: ['long'] };

const retainContracts = (period: string): Promise<string> => bank.reload('contratos', [], '--retain', period);

it("--retain alone sets a declared table's period, which also keeps the borrower and the payments, unless it is unlinked", async () => {
  await bank.loadDeclared();

  await retainContracts('fim:30');
  const linked = await bank.erase(zilda, '--dry-run');
  expect(linked).toMatchObject({ exitCode: 0, toDo: [] });
  expect(linked.lake.remaining).toContainEqual(
    expect.objectContaining({ table: 'core.pagamentos', rows: 1 }),
  );
  expect(erasureText(linked)).toContain(
    'core.clientes: 1 row, linked to rows of core.contratos whose retention period ends on 2999-01-31',
  );

  await retainContracts('fim:30:unlinked');
  expect((await bank.erase(zilda, '--dry-run')).lake.remaining).toMatchObject([{ table: 'core.contratos' }]);
});

it("table delete counts retained rows, and a load counts those that the table's period would delete", async () => {
  const payments = ['id,contrato,dia', '1,ZIL1,2001-01-01', '2,ZIL2,2001-01-01', '3,R1,2999-01-01'];
  const deletion = async (table: string) =>
    (await bank.attempt('table', 'delete', table, '--where', 'true', '--dry-run')).stdout;
  await bank.loadDeclared('clientes', 'contratos');
  await retainContracts('fim:30:linked');
  await bank.load('core.pagamentos', payments, ...declarations.pagamentos);

  expect(await deletion('core.contratos')).toContain('includes 1 row within a `retain` period');
  expect(await deletion('core.pagamentos')).toContain('includes 1 row within a `retain` period');

  await bank.lastro('retention', 'core.pagamentos', '--period', '2y', '--column', 'dia', '--confirm', '1');
  expect(await bank.load('core.pagamentos', payments, '--replace')).toMatch(
    /stored 1 row past .*`lastro retention core.pagamentos --apply`/,
  );
  expect(await bank.load('core.pagamentos', ['id,contrato,dia', '4,R1,2999-01-01'])).not.toContain('past');
  await bank.lastro('retention', 'core.pagamentos', '--apply');
  expect(await bank.payments()).toBe('2,3,4');
});

it(
  '--retain is refused if nothing may be erased, or if the policy file would override it',
  long,
  async () => {
    await bank.loadDeclared('clientes');
    const file = await bank.file('contratos.csv', 'cod_cliente,fim\n770077,2999-01-01');
    const load = async (period: string) =>
      (await bank.attempt('load', file, '--table', 'core.contratos', '--retain', period)).error;
    const link = { shown: 'clear', erase: 'delete', via: 'core.clientes' };

    expect(await load('fim:30')).toContain('it needs --personal');
    expect(await load('fim:30:link')).toContain('COLUMN:DAYS[:linked|unlinked]');

    await bank.setPolicy('core.contratos', { cod_cliente: { ...link, retain: { from: 'fim', days: 1 } } });
    expect(await load('fim:30')).toContain('the policy file sets the period');

    await bank.setPolicy('core.contratos', { cod_cliente: link });
    expect(await load('fim:30:linked')).toBeUndefined();
    expect((await bank.erase(zilda)).lake.remaining).toMatchObject([
      { until: '2999-01-31' },
      { until: '2999-01-31' },
    ]);
  },
);

it.for([
  { role: 'a joint holder', holders: ['A,770077', 'A,2'], guarantor: '2' },
  { role: 'a guarantor', holders: ['A,2'], guarantor: '770077' },
])(
  'a kept loan keeps the customer row of $role, also after a restore',
  long,
  async ({ holders, guarantor }) => {
    await bank.loadDeclared('clientes');
    await bank.load('core.contas', ['conta,cod_cliente', ...holders], ...declarations.contratos);
    await bank.load(
      'core.contratos',
      ['conta,avalista,fim', `A,${guarantor},2999-01-01`],
      ...['--personal', 'conta:delete:via=core.contas,avalista:anonymise:via=core.clientes.cod_cliente'],
      ...['--retain', 'fim:30:linked'],
    );
    const customers = () => bank.lines('SELECT cod_cliente FROM core.clientes');

    const restore = await bank.snapshots.take();
    await bank.erase(zilda);
    expect(await customers()).toEqual(['2', '770077']);

    await restore();
    await bank.lastro('database', 'restored', '--reason', 'test');
    expect(await customers()).toEqual(['2', '770077']);
  },
);

it('a receipt awaits the build of each model, and a refresh that follows the build', long, async () => {
  await using opened = new AsyncDisposableStack();
  const bi = await openBiDatabase(bank.snapshots.url(), ['painel']);
  opened.defer(bi.close);
  await mkdir(join(bank.folder, 'transforms/gold'), { recursive: true });
  for (const name of ['a', 'b']) {
    await bank.file(
      `transforms/gold/${name}.sql`,
      '-- readers: lake\nSELECT 1 AS n, upper(nome) AS nome FROM core.clientes',
    );
  }
  bank.env['LASTRO_TRANSFORMS'] = join(bank.folder, 'transforms');
  bank.env['LASTRO_CONNECTIONS'] = JSON.stringify({ databases: { bi: bi.connection } });
  await bank.loadDeclared('clientes');
  await bank.lastro('transform', 'run');
  await bank.lastro('publish', 'set', 'painel', '--to', 'bi', '--area', 'CRD01', 'gold.a');
  const remainingAfter = async (...command: string[]): Promise<readonly string[]> => {
    await bank.lastro(...command);
    return (await bank.lastro<Receipt>('report', 'erasure', 'L1')).remaining;
  };

  await bank.erase(regina);

  expect(await remainingAfter('publish', 'refresh', 'painel')).toEqual([
    'lake gold.a',
    'lake gold.b',
    'publication painel',
  ]);
  expect(await remainingAfter('transform', 'run', 'gold.b')).toEqual(['lake gold.a', 'publication painel']);
  expect(await remainingAfter('transform', 'run')).toEqual(['publication painel']);
  expect(await remainingAfter('publish', 'refresh', 'painel')).toEqual([]);
});
