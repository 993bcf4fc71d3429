import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CommandRun, runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { register } from '../../entry/commands/archive.ts';

let database: TestDatabase;
let folder: string;

beforeAll(async () => {
  database = await testDatabase();
  folder = await mkdtemp(join(tmpdir(), 'lastro-hold-'));
});
afterAll(async () => {
  await database.drop();
  await rm(folder, { recursive: true, force: true });
});

const archive = (...args: string[]): Promise<CommandRun> =>
  runCommand(register, ['archive', ...args], {
    pool: database.pool,
    env: { LASTRO_HOME: folder },
  });

it('`archive hold` without --reason or --release warns that it changed nothing, and says whether a legal hold is in place', async () => {
  await database.pool.query("INSERT INTO areas VALUES ('CRD01', 'CRD', '1', 'Crédito')");
  const none = await archive('hold', 'CRD01', '--json');
  expect(JSON.parse(none.stdout)).toEqual([]);
  expect(none.stderr).toMatch(/nothing was changed: CRD01 has NO legal hold.*--reason/);

  expect((await archive('hold', 'CRD01', '--reason', 'Processo 123')).stderr).toBe('');
  const held = await archive('hold', 'CRD01');
  expect(held.stdout).toContain('LEGAL HOLD');
  expect(held.stderr).toMatch(/nothing was changed: CRD01 is under a legal hold.*--release/);

  expect((await archive('hold', 'CRD01', '--release')).stderr).toBe('');
  expect((await archive('area', 'CRD01')).stderr).toBe('');
});

it('holds an area that has no orders yet, and warns that this protects no order', async () => {
  const { stdout, stderr } = await archive('hold', 'CDR01', '--reason', 'Processo 123');

  expect(stdout).toMatch(/CDR01 .*LEGAL HOLD/);
  expect(stderr).toMatch(/order of area CDR01, so this legal hold protects no order yet.*Known areas: /);
  expect((await archive('hold', 'CDR01', '--release')).stderr).toBe('');
});

it('warns of an age for an unknown area', async () => {
  const { stderr } = await archive('area', 'PORD2', '--older-than', '12mo');

  expect(stderr).toMatch(/order of area PORD2, so this age applies to no order yet.*Known areas: /);
  expect((await archive('area', 'PORD2', '--older-than', 'default')).stderr).toBe('');
});

it('refuses a retention period for a customer instead of an area', async () => {
  await expect(archive('area', '43464097000104', '--retention-months', '60')).rejects.toThrow(
    /that is a CPF or CNPJ.*client-orders.*lastro archive area AREA --re/,
  );
  expect(JSON.parse((await archive('area', '43464097000104', '--json')).stdout)).toEqual([]);
});

it('`archive hold` refuses a company, and names the command that holds one', async () => {
  await expect(archive('hold', '43.464.097/0001-04', '--reason', 'Processo 123')).rejects.toThrow(
    'For this company, run `lastro hold`',
  );
  expect(JSON.parse((await archive('area', '43.464.097/0001-04', '--json')).stdout)).toEqual([]);
});
