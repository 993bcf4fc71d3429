import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../test/services/command-line.ts';
import { freePort } from '../../test/services/free-port.ts';
import { testDatabase } from '../../test/services/postgres.ts';
import { registerSqlServer } from './sqlserver-cli.ts';

it('runs a UTF-16 script, as SSMS saves it, and reports what it skipped', async () => {
  const { pool, drop } = await testDatabase();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-script-'));
  onTestFinished(async () => {
    await pool.query('DROP DATABASE IF EXISTS sandbox_sqlserver');
    await Promise.all([drop(), rm(folder, { recursive: true })]);
  });
  const file = join(folder, 'script.sql');
  await writeFile(
    file,
    '\ufeffCREATE TABLE Ação (Id int)\r\nGO\r\nINSERT Ação VALUES (1)\r\nCREATE ROLE Gerência',
    'utf16le',
  );

  const args = ['sqlserver', file, '--json', '--port', String(await freePort())];
  const { stdout, stderr } = await runCommand(registerSqlServer, args, { pool, signal: AbortSignal.abort() });

  expect(JSON.parse(stdout).skipped).toMatchObject([{ line: 4 }]);
  expect(stderr).toContain('line 4: CREATE ROLE Gerência');
});
