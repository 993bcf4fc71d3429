// @module-tag slow
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { withMigration } from '../../../test/services/builders/sqlserver.ts';
import { register } from '../cli.ts';

const script = `CREATE TABLE dbo.Cliente (Email varchar(20) PRIMARY KEY, Nome varchar(20) NOT NULL);
  INSERT INTO dbo.Cliente VALUES ('ana@x', 'Ana')`;

it.each([
  ["LOCALE 'C'", true],
  ["LOCALE_PROVIDER icu ICU_LOCALE 'und'", false],
])('advises ICU for a target with %s: %s', (locale, isAdvised) =>
  withMigration(script, async ({ target: { pool, url }, env, plan }) => {
    const name = `test_${randomBytes(6).toString('hex')}`;
    const target = new URL(url);
    target.pathname = name;
    const migrate = (...args: string[]) =>
      runCommand(register, ['migrate', ...args], { pool, env: { ...env, MIGRATE_TARGET: target.href } });

    await pool.query(`CREATE DATABASE ${name} TEMPLATE template0 ENCODING 'UTF8' ${locale}`);
    try {
      const assessed = await migrate('assess');
      const planned = await migrate('plan', '--into', plan, '--name', 'p');

      const advice = [assessed, planned].map(({ stdout }) => stdout.includes('LOCALE_PROVIDER icu'));
      expect(advice).toEqual([isAdvised, isAdvised]);
    } finally {
      await pool.query(`DROP DATABASE ${name} WITH (FORCE)`);
    }
  }),
);
