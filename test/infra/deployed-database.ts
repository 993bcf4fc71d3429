import { randomBytes } from 'node:crypto';
import { deployment } from '../../infra/description/deployment.ts';
import { register } from '../../src/entry/commands/schema.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { testDatabase } from '../services/servers/postgres.ts';

/**
 * Creates a local database as a deployment does: it runs the deployment description's bootstrap SQL, then its
 * schema upgrade command. `url` connects with the database role of the API and workers, using a password
 * instead of an IAM token.
 */
export const deployedDatabase = async (): Promise<AsyncDisposable & { url: string }> => {
  const database = await testDatabase();
  const url = new URL(database.url);
  // Use a unique role name, because roles are server-wide and other tests share the server.
  const role = `desk_${randomBytes(4).toString('hex')}`;
  const local = (text: string): string =>
    text
      .replace(deployment.database.role, role)
      .replace('rds_iam', `${role}_iam`)
      .replace(`DATABASE ${deployment.database.name}`, `DATABASE ${url.pathname.slice(1)}`);
  await database.pool.query(`CREATE ROLE ${role}_iam`);
  for (const sql of deployment.database.bootstrap_sql) await database.pool.query(local(sql));
  await database.pool.query(`ALTER ROLE ${role} PASSWORD 'test'`);
  await runCommand(register, deployment.tasks.upgrade.command.map(local), {
    pool: database.pool,
    env: { DATABASE_URL: database.url },
  });
  url.username = role;
  url.password = 'test';
  return { url: url.href, [Symbol.asyncDispose]: database.drop };
};
