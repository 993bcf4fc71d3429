import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { readWithdrawals } from '../../platform/http/withdrawals.ts';
import { recordCallers } from '../../platform/identity/known-callers.ts';
import { register } from '../cli.ts';

let database: TestDatabase;
let home: string;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-report-rights-'));
  database = await testDatabase();
  await recordCallers(database.pool, [
    { clientId: 'portal', subject: 'id-1', names: ['maria'] },
    { clientId: 'portal', subject: 'id-2', names: ['maria'] },
  ]);
});
afterAll(async () => {
  await database.drop();
  await rm(home, { recursive: true, force: true });
});

const rights = (...args: string[]) =>
  runCommand(register, ['report', 'rights', ...args], { pool: database.pool, env: { LASTRO_HOME: home } });
const withdraw = (...args: string[]) => rights('withdraw', ...args, '--reason', 'Em apuração', '--json');

it.each([
  ['--scope', 'report:read', '--scope: expected one of'],
  ['--document', '529.982.247-26', '--document: expected a valid CPF or CNPJ'],
  ['--area', 'CRD01 CRD02', '--area: expected the id of an area'],
  ['--subject', 'maria', 'matches several subjects'],
])(
  'refuses to withdraw a right if an option has an invalid or ambiguous value (%s %s), and stores nothing',
  async (option, value, message) => {
    const before = await readWithdrawals(database.pool);
    await expect(withdraw('portal', option, value)).rejects.toThrow(message);
    expect(await readWithdrawals(database.pool)).toEqual(before);
  },
);

it("withdrawing an API client's access to a company stores the CNPJ in upper case, and marks the withdrawal as affecting only reports", async () => {
  const { stdout, stderr } = await withdraw('portal', '--document', '12abc34501de35');
  expect(JSON.parse(stdout)).toMatchObject({
    right: { type: 'client', value: '12ABC34501DE35' },
    reportsOnly: true,
  });
  expect(stderr).toBe('');
});

it('warns about an unknown API client and still stores the withdrawal of its rights', async () => {
  const { stdout, stderr } = await withdraw('protal');
  expect(stderr).toContain('no record of the client protal');
  expect((await readWithdrawals(database.pool)).map(({ id }) => id)).toContain(JSON.parse(stdout).id);
});

it.each(['--area', '--document'])(
  'withdrawing a right accepts the wildcard * for %s, as release 0.1.0 did',
  async (option) => {
    expect(JSON.parse((await withdraw('portal', option, '*')).stdout).right.value).toBe('*');
  },
);

it('withdrawing a right and restoring it each leave no entry waiting to be written to the recovery journal', async () => {
  const unpublished = async () => (await database.pool.query('SELECT FROM journal_entries')).rowCount;
  const { id } = JSON.parse((await withdraw('portal', '--scope', 'reports:read')).stdout);
  expect(await unpublished()).toBe(0);
  await rights('restore', id);
  expect(await unpublished()).toBe(0);
});
