// @module-tag slow
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import type { Command } from 'commander';
import { expect, it, onTestFinished } from 'vitest';
import { register } from '../../src/migrate/cli.ts';
import type { CliContext } from '../../src/platform/cli/context.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { freePort } from '../../test/services/runner/free-port.ts';
import { testDatabase } from '../../test/services/servers/postgres.ts';
import { registerSqlServer } from './sqlserver-cli.ts';

it.each([
  ['utf16le', '\ufeff', []],
  ['latin1', '', [expect.stringContaining('was read as windows-1252')]],
] as const)('runs a %s script, and reports what it skipped or assumed', async (encoding, mark, notices) => {
  const { pool, drop } = await testDatabase();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-script-'));
  onTestFinished(async () => {
    await pool.query('DROP DATABASE IF EXISTS sandbox_sqlserver');
    await Promise.all([drop(), rm(folder, { recursive: true })]);
  });
  const file = join(folder, 'script.sql');
  await writeFile(
    file,
    `${mark}CREATE TABLE Ação (Id int)\r\nGO\r\nINSERT Ação VALUES (1)\r\nCREATE ROLE Gerência`,
    encoding,
  );

  const args = ['sqlserver', file, '--json', '--port', String(await freePort())];
  const { stdout, stderr } = await runCommand(registerSqlServer, args, { pool, signal: AbortSignal.abort() });

  expect(JSON.parse(stdout).skipped).toMatchObject([{ line: 4 }]);
  expect(JSON.parse(stdout).notices).toEqual(notices);
  expect(stderr).toContain('line 4: CREATE ROLE Gerência');
});

it('serves two scripts at once, and certifies each under a name of its own', async () => {
  const { pool, drop } = await testDatabase();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-script-'));
  const stop = new AbortController();
  const servers: Promise<unknown>[] = [];
  onTestFinished(async () => {
    stop.abort();
    await Promise.allSettled(servers);
    for (const name of ['sandbox_sqlserver', 'sandbox_sqlserver_instance_2'])
      await pool.query(`DROP DATABASE IF EXISTS ${name}`);
    await Promise.all([drop(), rm(folder, { recursive: true })]);
  });

  const serve = async (table: string): Promise<string> => {
    const file = join(folder, `${table}.sql`);
    await writeFile(file, `CREATE TABLE ${table} (Id int PRIMARY KEY) INSERT ${table} VALUES (1)`);

    const stdout = new PassThrough();
    const listening = (program: Command, context: CliContext): void =>
      registerSqlServer(program, { ...context, stdout });
    const args = ['sqlserver', file, '--json', '--port', String(await freePort())];
    const server = runCommand(listening, args, { pool, signal: stop.signal });
    servers.push(server);
    return JSON.parse(String(await Promise.race([once(stdout, 'data'), server]))).url;
  };
  const migrate = (source: string, ...args: string[]) =>
    runCommand(register, ['migrate', ...args], {
      pool,
      env: { LASTRO_HOME: join(folder, 'home'), MIGRATE_SOURCE: source },
    });
  const certify = async (source: string, plan: string): Promise<string> => {
    const { stderr } = await migrate(source, 'plan', '--into', join(folder, plan));
    await migrate(source, 'run', join(folder, plan));
    await migrate(source, 'validate', join(folder, plan));
    return stderr;
  };

  const [first, second] = await Promise.all([serve('Loja'), serve('Conta')]);
  expect(second).toContain('/sandbox_sqlserver?');
  expect(await certify(first, 'loja')).toBe('');

  expect((await migrate(second, 'assess')).stdout).not.toContain('schema:');
  expect((await migrate(second, 'assess', '--name', 'sandbox_sqlserver')).stdout).toContain('will refuse');
  expect(await certify(second, 'conta')).toContain('are named sandbox_sqlserver_2');
  expect(
    (await pool.query('TABLE sandbox_sqlserver.loja UNION ALL TABLE sandbox_sqlserver_2.conta')).rowCount,
  ).toBe(2);

  const again = await migrate(second, 'plan', '--into', join(folder, 'again'), '--json');
  expect(JSON.parse(again.stdout).name).toBe('sandbox_sqlserver_2');
});
