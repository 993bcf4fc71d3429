// Runs an external PostgreSQL server, as a bank would. As on Debian, its configuration is outside the data folder.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { freePort } from '../runner/free-port.ts';

const run = promisify(execFile);
const deployed = (name: string): Promise<string> =>
  readFile(join(import.meta.dirname, '../../../deploy/postgres', name), 'utf8');

/**
 * The `bin` folders of the installed PostgreSQL versions, oldest first. LASTRO_TEST_POSTGRES_<major> overrides Debian's
 * default path.
 */
export const installedServers = [16, 17, 18]
  .map((major) => process.env[`LASTRO_TEST_POSTGRES_${major}`] ?? `/usr/lib/postgresql/${major}/bin`)
  .filter((bin) => existsSync(join(bin, 'pg_ctl')));
const [installed] = installedServers;

/** Why the tests that need an installed PostgreSQL server are skipped, or undefined if there is one. */
export const ownPostgresMissing = installed
  ? undefined
  : 'needs PostgreSQL 16 or later: set LASTRO_TEST_POSTGRES_16 to its bin folder';

/** PostgreSQL refuses to run as root. */
const serverUser = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

const password = 'test-password';

export type OwnPostgres = Awaited<ReturnType<typeof ownPostgres>>;

const writeConfiguration = async (folder: string, port: number): Promise<void> => {
  const settings = [
    `data_directory = '${folder}/data'`,
    `hba_file = '${folder}/pg_hba.conf'`,
    `ident_file = '${folder}/pg_ident.conf'`,
    `unix_socket_directories = '${folder}'`,
    `listen_addresses = '127.0.0.1'`,
    `port = ${port}`,
    'max_connections = 200',
  ];
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'postgresql.conf'), `${settings.join('\n')}\n`);
  await writeFile(join(folder, 'pg_hba.conf'), await deployed('pg_hba.conf'));
  await writeFile(join(folder, 'pg_ident.conf'), '');
};

/** Configures a server in a new folder. It has no data until `init`, `follow` or a restore into `data`. */
export const ownPostgres = async (folder: string, bin = installed ?? '') => {
  const port = await freePort();
  const data = join(folder, 'data');
  await writeConfiguration(folder, port);

  let serverEnv: NodeJS.ProcessEnv = {};
  const program = async (name: string, ...args: string[]): Promise<void> => {
    const env = {
      PATH: process.env['PATH'],
      OWNER_PASSWORD: password,
      DESK_PASSWORD: password,
      ...serverEnv,
    };
    await run(join(bin, name), args, { ...serverUser, cwd: folder, env });
  };
  const giveToServer = async (): Promise<void> => {
    if (serverUser) await run('chown', ['-R', `${serverUser.uid}:${serverUser.gid}`, folder]);
  };
  await giveToServer();

  const server = {
    folder,
    data,
    bin,
    program,
    ownerUrl: `postgres://lastro:${password}@127.0.0.1:${port}/lastro`,
    deskUrl: `postgres://lastro_desk:${password}@127.0.0.1:${port}/lastro`,
    init: async (): Promise<void> => {
      await program('initdb', '-D', data, '-U', 'postgres', '-E', 'UTF8', '--locale=C', '--no-sync', '-k');
      for (const name of ['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf']) await rm(join(data, name));
    },
    /** Creates the roles and the database with deploy/postgres/roles.sql. */
    createRoles: async (): Promise<void> => {
      await writeFile(join(folder, 'roles.sql'), await deployed('roles.sql'));
      await program('psql', `host=${folder} port=${port} user=postgres`, '-vON_ERROR_STOP=1', '-froles.sql');
    },
    start: async (env: NodeJS.ProcessEnv = {}): Promise<void> => {
      serverEnv = env;
      await giveToServer();
      await program('pg_ctl', 'start', '-D', folder, '-l', 'server.log');
    },
    stop: (mode: 'fast' | 'immediate' = 'fast') => program('pg_ctl', 'stop', '-D', data, '-m', mode),
    promote: () => program('pg_ctl', 'promote', '-D', data),
    /** Replaces the data by a streaming replica of another server, and starts it. */
    follow: async (ownerUrl: string): Promise<void> => {
      await rm(data, { recursive: true, force: true });
      await program('pg_basebackup', '-d', ownerUrl, '-D', data, '-R', '-c', 'fast', '--no-sync');
      await server.start();
    },
    /** Runs a statement as the superuser, and returns the first column. */
    query: async (text: string): Promise<unknown[]> => {
      const client = new pg.Client({ host: folder, port, user: 'postgres', database: 'lastro' });
      await client.connect();
      const { rows } = await client.query({ text, rowMode: 'array' }).finally(() => client.end());
      return rows.map(([first]) => first);
    },
    [Symbol.asyncDispose]: (): Promise<void> => server.stop('immediate').catch(() => {}),
  };
  return server;
};
