// @module-tag slow
// @module-tag extended

import { afterEach, beforeEach, expect, it } from 'vitest';
import { type CodedBank, openCodedBank, regina, zilda } from '../../../test/erasure/coded-bank.ts';
import { parseConfig } from '../../platform/config.ts';
import { receiptDocument } from '../receipt/document.ts';
import type { Receipt } from '../receipt/receipts.ts';

let bank: CodedBank;
beforeEach(async () => {
  bank = await openCodedBank();
  await bank.loadDeclared('clientes');
});
afterEach(() => bank.close());

const receipt = () => bank.lastro<Receipt>('report', 'erasure', 'L1');
const receiptText = async (): Promise<string> =>
  JSON.stringify(receiptDocument(await receipt(), undefined, parseConfig(bank.env)));

it("a blocked person's row that is stored under a hold, on either party, leaves her erasure incomplete", async () => {
  await bank.erase(zilda, '--block');

  for (const [id, held] of [regina, zilda].entries()) {
    await bank.lastro('hold', held, '--reason', 'Processo 456');
    const pix = ['id,de,para', `${id},${zilda},${regina}`];
    expect(await bank.load('core.pix', pix, '--personal', 'de:delete,para:anonymise')).toContain(
      'deferred (L1)',
    );
    expect(await bank.lastro('hold', held, '--release')).toMatchObject({
      incompleteErasures: [{ reference: 'L1' }],
    });
    expect(await receipt()).toMatchObject({
      isComplete: false,
      kept: [{ id: 'core.pix', ground: 'legal_hold' }],
    });

    await bank.erase(zilda);
    expect(await receipt()).toMatchObject({ isComplete: true, kept: [] });
  }
});

it("once a link is corrected to anonymise, another customer's row stays without her, and her own stays out", async () => {
  const policies = ['apolice,cod_cliente,indicador', 'S1,2,770077', 'S2,770077,2'];
  const load = async (erase: string): Promise<void> => {
    const link = { shown: 'clear', via: 'core.clientes.cod_cliente' };
    await bank.setPolicy('core.seguros', {
      cod_cliente: { ...link, erase: 'delete' },
      indicador: { ...link, erase },
    });
    await bank.load('core.seguros', policies, '--replace');
  };
  await load('delete');
  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 1 });
  expect(await bank.lines('FROM core.seguros')).toEqual(policies.slice(1));

  await load('anonymise');
  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 0 });
  await load('anonymise');
  expect(await bank.lines('FROM core.seguros')).toEqual(['S1,2,']);
});

it('the receipt states an ended suppression, and erasing again keeps out the earlier records that need not be retained', async () => {
  await bank.loadDeclared('contratos');
  await bank.erase(zilda);
  expect((await bank.attempt('suppression', 'L1', '--unblock')).stdout).toMatch(
    /To keep the old code.*--end/,
  );
  await bank.lastro('suppression', 'L1', '--end', '--reason', 'Engano');
  expect(await receiptText()).toContain('armazenados de novo');

  await bank.erase(zilda);
  expect(await receiptText()).not.toContain('armazenados de novo');
  expect(await bank.reload('clientes')).toContain('2 records left out, as erased before');
  await bank.reload('contratos', [], '--personal', 'cod_cliente:delete', '--retain', 'fim:1825');
  expect(await bank.lines('SELECT contrato FROM core.contratos')).toEqual(['R1', 'ZIL2']);
  expect(await receipt()).toMatchObject({ kept: [{ id: 'core.contratos', ground: 'retention' }] });
});

it("a declaration takes the file's column names, and a load reports a removed link", async () => {
  const load = (...flags: string[]) =>
    bank.load(
      'core.cartoes',
      ['codCliente,closedOn', '770077,2001-01-01', '2,2001-01-01'],
      '--replace',
      ...flags,
    );
  await load();
  await bank.erase(zilda, '--block');

  const link = ['--personal', 'codCliente:delete:via=core.clientes', '--retain', 'closedOn:1825'];
  await load(...link);
  expect(await bank.lines('SELECT cod_cliente FROM core.cartoes')).toEqual(['2']);
  expect(await load('--personal', 'codCliente:clear:via=none')).toContain(
    'removed the link from cod_cliente',
  );
});

it('a late link records the stored rows of erased people for the officer, and is silent if there are none', async () => {
  await bank.loadDeclared('clientes');
  await bank.erase(zilda);
  const linkLate = async (table: string, ...rows: string[]): Promise<string> => {
    await bank.load(table, ['titular,n', ...rows]);
    return bank.load(
      table,
      ['titular,n', '2,9'],
      '--personal',
      'titular:delete:via=core.clientes.cod_cliente',
    );
  };

  expect(await linkLate('core.outros', '2,1')).not.toMatch(/eras/);
  expect(await receiptText()).not.toContain('core.cartoes');

  expect(await linkLate('core.cartoes', '770077,1')).toContain('1 record of people who were erased (L1)');
  expect(await receiptText()).toContain('core.cartoes');

  await bank.erase(zilda);
  expect(await bank.lines('SELECT titular FROM core.cartoes')).toEqual(['2']);
});
