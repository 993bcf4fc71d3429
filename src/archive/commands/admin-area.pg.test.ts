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
