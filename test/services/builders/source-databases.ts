import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { register } from '../../../src/pipelines/cli.ts';
import { startLoading } from '../../files/loading.ts';
import { startLogicalPostgres } from '../servers/logical-postgres.ts';
import { type MysqlServer, mysqlMissing, startMysql, usesPeers } from '../servers/mysql.ts';
import { pgbouncerMissing, startPgbouncer } from '../servers/pgbouncer.ts';
import { runCommand } from './command-line.ts';

/** The reason to skip the tests of each source, if there is one. */
export const sourceMissing = { postgres: usesPeers ? pgbouncerMissing() : undefined, mysql: mysqlMissing() };

/**
 * Starts a lake and two source databases in São Paulo time. In `test:peers` they are MySQL 8, and PostgreSQL behind
 * PgBouncer in transaction mode; otherwise MariaDB and PostgreSQL.
 */
export const startSources = async () => {
  const [lake, direct, mysql] = await Promise.all([
    startLoading(),
    startLogicalPostgres(),
    sourceMissing.mysql ? undefined : startMysql(),
  ]);
  await direct.run("ALTER ROLE ALL SET timezone = 'America/Sao_Paulo'");
  const pooler =
    usesPeers && !sourceMissing.postgres
      ? await startPgbouncer(direct.url, ['pool_mode = transaction', 'server_round_robin = 1'])
      : undefined;
  const postgres = { ...direct, url: pooler?.url ?? direct.url, directUrl: direct.url };
  const env: NodeJS.ProcessEnv = { LASTRO_HOME: lake.home, ERP_URL: postgres.url, LOJA_URL: mysql?.url };

  /** Runs `lastro pipeline …`, and returns its output, followed by its error if it failed. */
  const pipeline = async (...args: string[]): Promise<string> => {
    let output = '';
    const recording: typeof register = (program, context) => {
      const write = context.stdout.write.bind(context.stdout) as (...all: unknown[]) => boolean;
      context.stdout.write = (text: unknown, ...rest: unknown[]) => {
        output += String(text);
        return write(text, ...rest);
      };
      register(program, context);
    };
    return runCommand(recording, ['pipeline', ...args], { pool: lake.database.pool, env }).then(
      () => output,
      (error: Error) => `${output}FAILED: ${error.message}`,
    );
  };

  return {
    ...lake,
    postgres,
    mysql: mysql as MysqlServer,
    env,
    pipeline,
    propose: (name: string, url: string, table = name, ...options: string[]): Promise<string> =>
      pipeline('new', name, '--from', url, '--source-table', table, '--folder', lake.folder, ...options),
    definition: (name: string): Promise<string> => readFile(join(lake.folder, `${name}.ts`), 'utf8'),
    close: () => Promise.all([lake.close(), pooler?.close(), direct.close(), mysql?.close()]),
  };
};

export type Sources = Awaited<ReturnType<typeof startSources>>;
