import { randomBytes } from 'node:crypto';
import pg from 'pg';

/**
 * Creates a database for publications on the server of `adminUrl`, with the roles and grants of
 * docs/data/publish.md for each schema. The reader may also create views of its own in the schema `analises`.
 */
export const openBiDatabase = async (adminUrl: string, schemas: readonly string[]) => {
  const name = `bi_${randomBytes(6).toString('hex')}`;
  const [publisherRole, readerRole] = [`${name}_publisher`, `${name}_reader`];
  const password = `p@ss/%41 ${randomBytes(6).toString('hex')}`;
  const urlOf = (login?: { username: string; password: string }): string =>
    Object.assign(new URL(adminUrl), { pathname: `/${name}` }, login).href;

  const server = new pg.Pool({ connectionString: adminUrl, max: 1 });
  await server.query(`CREATE DATABASE ${name}`);
  const admin = new pg.Pool({ connectionString: urlOf(), max: 2 });
  await admin.query(`
    CREATE ROLE ${publisherRole} LOGIN PASSWORD '${password}';
    CREATE ROLE ${readerRole} LOGIN PASSWORD 'reader';
    ALTER DATABASE ${name} SET TimeZone = 'America/Sao_Paulo';
    CREATE SCHEMA analises AUTHORIZATION ${readerRole}`);
  for (const schema of schemas)
    await admin.query(`
      CREATE SCHEMA ${schema} AUTHORIZATION ${publisherRole};
      GRANT USAGE ON SCHEMA ${schema} TO ${readerRole};
      ALTER DEFAULT PRIVILEGES FOR ROLE ${publisherRole} IN SCHEMA ${schema} GRANT SELECT ON TABLES TO ${readerRole}`);

  const readerUrl = urlOf({ username: readerRole, password: 'reader' });
  const reader = new pg.Pool({ connectionString: readerUrl, max: 2 });

  return {
    admin,
    adminUrl: urlOf(),
    reader,
    readerRole,
    readerUrl,
    password,
    /** The entry for `databases` in LASTRO_CONNECTIONS. */
    connection: {
      url: urlOf({ username: '', password: '' }),
      auth: { type: 'basic', username: publisherRole, password },
    },
    close: async (): Promise<void> => {
      for (const pool of [admin, reader]) await pool.on('error', () => {}).end();
      await server.query(`DROP DATABASE ${name} WITH (FORCE)`);
      await server.query(`DROP ROLE ${publisherRole}, ${readerRole}`);
      await server.end();
    },
  };
};

export type BiDatabase = Awaited<ReturnType<typeof openBiDatabase>>;
