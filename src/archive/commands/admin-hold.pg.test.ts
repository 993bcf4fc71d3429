import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CommandRun, runCommand } from '../../../test/services/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/postgres.ts';
import { registerWith } from '../cli.ts';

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
  runCommand(registerWith({ issuedReports: async () => [] }), ['archive', ...args], {
    pool: database.pool,
    env: { LASTRO_HOME: folder },
  });

it('`archive hold` without --reason or --release warns that it changed nothing, and says whether a legal hold is in place', async () => {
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
