// @module-tag slow
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { withCutover } from '../../../test/services/builders/cutover.ts';
import { openMigrationFrom } from '../../../test/services/builders/sqlserver.ts';

const script = 'CREATE TABLE dbo.Conta (Id int PRIMARY KEY)';
const lastro = fileURLToPath(new URL('../../entry/lastro.ts', import.meta.url));

it('a cutover rejects an empty hook, and reports the original error if the thaw also fails', () =>
  withCutover(script, async ({ cutover }) => {
    for (const hook of ['--freeze', '--thaw', '--switch'])
      await expect(cutover(hook, '')).rejects.toThrow(`${hook}: the command is empty`);
    await expect(cutover('--freeze', 'exit 3', '--thaw', 'exit 4')).rejects.toThrow(
      /MAY STILL BE FROZEN.*failed with 4.*--freeze command failed with 3/,
    );
  }));

it('a cutover that exceeds --max-freeze ends its session on the source, even if that hangs', () =>
  withCutover(script, async ({ cutover, when, hooks }) => {
    const answered = Promise.withResolvers<void>();
    when('freeze', /@@VERSION/, () => answered.promise);

    await expect(cutover('--max-freeze', '0.3').finally(answered.resolve)).rejects.toThrow(
      'longer than 0.3 s',
    );
    expect(await hooks()).toEqual(['freeze', 'thaw']);
  }));

it(
  'another installation is locked out until a killed cutover has thawed the source',
  { tags: ['long'] },
  () =>
    withCutover(script, async ({ plan, env, target, server }) => {
      const marks = join(plan, '..', 'marks');
      const cutover = (freeze: string): string[] => [
        ...['cutover', plan, '--target', target.url, '--freeze', freeze],
        ...['--thaw', `echo thaw >> ${marks}`, '--switch', `echo switch >> ${marks}`],
      ];
      const slow = `touch ${marks}; until [ -e ${marks}.end ]; do sleep 0.1; done`;
      const other = await openMigrationFrom(server.url);
      const child = spawn(process.execPath, [lastro, 'migrate', ...cutover(slow)], {
        env: { ...process.env, ...env, DATABASE_URL: target.url },
        stdio: 'ignore',
      });
      try {
        await expect.poll(() => readFile(marks, 'utf8'), { timeout: 60_000 }).toBe('');
        child.kill('SIGKILL');
        await once(child, 'exit');
        await expect(other.migrate(...cutover('true'))).rejects.toThrow('Another command is working');
        await writeFile(`${marks}.end`, '');
        await other.migrate(...cutover('true'));
        expect(await readFile(marks, 'utf8')).toBe('thaw\nthaw\nswitch\n');
      } finally {
        child.kill('SIGKILL');
        await Promise.all([writeFile(`${marks}.end`, ''), other.close()]);
      }
    }),
  90_000,
);
