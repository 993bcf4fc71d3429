import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import mysql from 'mysql2/promise';
import { freePort } from '../runner/free-port.ts';

const program = (name: string): string | undefined =>
  [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin']
    .map((folder) => join(folder, name))
    .find(existsSync);

/** Returns the reason to skip, or undefined if MariaDB is installed. */
export const mariadbMissing = (): string | undefined =>
  program('mariadbd') && program('mariadb-install-db')
    ? undefined
    : 'no MariaDB: apt-get install mariadb-server';

/** `test:peers` repeats the tests of database sources with MySQL 8 and PgBouncer. */
export const usesPeers = process.env.LASTRO_TEST_SUITE === 'peers';

const mysql8Folder = process.env.LASTRO_TEST_MYSQL;

export const mysql8Program = (name: string): string => join(mysql8Folder ?? '', name);

/** Returns the reason to skip the tests that use `startMysql`, if there is one. */
export const mysqlMissing = (): string | undefined => {
  if (!usesPeers) return mariadbMissing();
  return mysql8Folder ? undefined : 'no MySQL 8: set LASTRO_TEST_MYSQL to the folder of mysqld and mysql';
};

export type MysqlServer = {
  /** The database `loja`, for a user who can only read. Its password needs escaping. */
  readonly url: string;
  readonly pid: number;
  /** Runs statements as the owner of `loja`, and returns the rows of a single query with their values as text. */
  readonly run: (sql: string) => Promise<Record<string, string | null>[]>;
  /** Opens another connection of the owner, as for a transaction that stays open. */
  readonly connect: () => Promise<mysql.Connection>;
  readonly close: () => Promise<void>;
};

type Command = readonly [program: string, ...options: string[]];

/** Starts a server of its own. Its time zone is not UTC, as is usual in Brazil. */
const startServer = async (
  [installer, ...install]: Command,
  [daemon, ...options]: Command,
): Promise<MysqlServer> => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-mysql-'));
  const [port, socketPath] = [await freePort(), join(home, 's')];
  const shared = [
    '--no-defaults',
    `--datadir=${join(home, 'data')}`,
    `--user=${userInfo().username}`,
    '--innodb-log-file-size=16M',
  ];
  await promisify(execFile)(installer, [...shared, ...install]);

  const address = [
    `--port=${port}`,
    '--bind-address=127.0.0.1',
    `--socket=${socketPath}`,
    '--skip-name-resolve',
  ];
  const settings = ['--default-time-zone=-03:00', '--innodb-flush-log-at-trx-commit=0', ...options];
  const server = spawn(daemon, [...shared, ...address, ...settings], { stdio: 'ignore' });
  const stop = async (): Promise<void> => {
    if (server.kill('SIGKILL')) await once(server, 'exit');
    await rm(home, { recursive: true, force: true });
  };

  const open = (database?: string): Promise<mysql.Connection> =>
    mysql.createConnection({
      socketPath,
      user: 'root',
      database,
      charset: 'utf8mb4',
      multipleStatements: true,
      typeCast: (field) => field.string('utf8'),
    });
  let owner: mysql.Connection | undefined;
  for (let attempt = 1; !owner; attempt++) {
    owner = await open().catch(async (cause: unknown) => {
      if (attempt < 600 && server.exitCode === null) return sleep(100, undefined);
      await stop();
      throw new Error(`${daemon} did not start`, { cause });
    });
  }

  const connection = owner;
  await connection.query(
    `CREATE DATABASE loja CHARACTER SET utf8mb4; USE loja;
     CREATE USER leitor@'127.0.0.1' IDENTIFIED BY 's3nh@/secreta'; GRANT SELECT ON *.* TO leitor@'127.0.0.1'`,
  );
  return {
    url: `mysql://leitor:${encodeURIComponent('s3nh@/secreta')}@127.0.0.1:${port}/loja`,
    pid: server.pid ?? 0,
    run: async (sql) => (await connection.query(sql))[0] as Record<string, string | null>[],
    connect: () => open('loja'),
    close: async () => {
      await connection.end();
      await stop();
    },
  };
};

export const startMariaDb = (options: readonly string[] = []): Promise<MysqlServer> =>
  startServer(
    [
      program('mariadb-install-db') ?? '',
      '--auth-root-authentication-method=normal',
      '--skip-test-db',
      '--skip-name-resolve',
    ],
    [program('mariadbd') ?? '', ...options],
  );

/** Starts MySQL 8 in `test:peers`, and MariaDB otherwise. */
export const startMysql = (options: readonly string[] = []): Promise<MysqlServer> => {
  if (!usesPeers) return startMariaDb(options);
  const daemon = mysql8Program('mysqld');
  return startServer(
    [daemon, '--initialize-insecure'],
    [daemon, '--mysqlx=OFF', '--skip-log-bin', ...options],
  );
};
