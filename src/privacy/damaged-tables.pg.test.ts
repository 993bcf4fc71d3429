// @module-tag slow
import { readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type CodedBank, openCodedBank, regina, zilda } from '../../test/erasure/coded-bank.ts';
import { checkPersonalData } from '../entry/doctor/privacy-checks.ts';
import { loadTable, tableFiles } from '../lake/iceberg/tables.ts';
import { parseConfig } from '../platform/config.ts';

let bank: CodedBank;
beforeEach(async () => {
  bank = await openCodedBank();
});
afterEach(() => bank.close());

const pathOf = (location = ''): string => location.replace(/^file:\/\//, '');

const filesOf = (name: string): Promise<{ data: string; manifests: string }> =>
  bank.withLake(async (lake) => {
    const table = await loadTable(lake, name);
    const [file] = await tableFiles(lake, table);
    return {
      data: pathOf(file?.path),
      manifests: pathOf(table.metadata.snapshots.at(-1)?.['manifest-list']),
    };
  });

const damages: Record<string, (files: { data: string; manifests: string }) => Promise<void>> = {
  'a data file that is cut short': ({ data }) => truncate(data, 100),
  'a missing list of manifests': ({ manifests }) => rm(manifests),
  'an overwritten page': async ({ data }) => writeFile(data, (await readFile(data)).fill(0xff, 4, 60)),
};

it.each(Object.entries(damages))('beside %s, an erasure does what its dry run said', async (_, damage) => {
  await bank.loadDeclared();
  await bank.load(
    'core.visitas',
    ['cpf,loja', `${zilda},Centro`, `${regina},Sul`],
    '--personal',
    'cpf:delete',
  );
  await damage(await filesOf('core.visitas'));

  const plan = await bank.erase(zilda, '--dry-run');
  const done = await bank.erase(zilda);

  const outcomeOf = ({ exitCode, toDo, lake: { erased, remaining } }: typeof plan) => ({
    exitCode,
    toDo,
    remaining,
    erased: erased.map(({ table, rows }) => `${table} ${rows}`).sort(),
  });
  expect(outcomeOf(done)).toEqual(outcomeOf(plan));
  expect(outcomeOf(done)).toEqual({
    exitCode: 1,
    toDo: [{ place: 'core.visitas', text: expect.stringContaining('not searched') }],
    remaining: [],
    erased: ['core.clientes 2', 'core.contratos 2', 'core.pagamentos 2'],
  });
  expect(await bank.payments()).toBe('3,4');
  expect(await bank.lastro('report', 'erasure', 'L1')).toMatchObject({ isComplete: false });
  expect((await bank.answer(regina)).unreadable).toMatchObject([{ table: 'core.visitas' }]);
});

it('`doctor` and `tables` name a damaged table of loans, and the rows that its period may keep are not erased', async () => {
  await bank.loadDeclared();
  await bank.reload('contratos', [], '--retain', 'fim:30');
  await truncate((await filesOf('core.contratos')).data, 100);

  expect(await checkPersonalData(parseConfig(bank.env))).toMatchObject({
    status: 'fail',
    found: expect.stringContaining('core.contratos'),
  });
  const { stdout, stderr } = await bank.attempt('tables');
  expect(stdout + stderr).toMatch(/core.contratos.*cannot be read/);

  expect(await bank.erase(zilda)).toMatchObject({ exitCode: 1, lake: { erased: [] } });
  expect(await bank.payments()).toBe('1,2,3,4');
});
