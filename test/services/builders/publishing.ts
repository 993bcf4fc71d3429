import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { register as load } from '../../../src/load/cli.ts';
import type { RegisterCommands } from '../../../src/platform/cli/context.ts';
import { openDuckDb, quoteText } from '../../../src/platform/duckdb/session.ts';
import { register as publish } from '../../../src/publish/cli.ts';
import { asDelivery } from '../../files/delivery.ts';
import { openBiDatabase } from '../servers/bi-database.ts';
import { runCommand } from './command-line.ts';
import { openDesk } from './desk.ts';

/** Opens a desk without a worker, and a database named `bi` with one schema for each publication. */
export const openPublishing = async (schemas: readonly string[]) => {
  const desk = await openDesk({ worker: false });
  const bi = await openBiDatabase(desk.databaseUrl, schemas);
  const databases = { bi: bi.connection, desk: { url: desk.databaseUrl.replace(/\/\/.*@/, '//') } };
  const { username, password } = new URL(desk.databaseUrl);
  Object.assign(databases.desk, { auth: { type: 'basic', username, password: password || 'none' } });

  const env = {
    DATABASE_URL: desk.databaseUrl,
    LASTRO_HOME: desk.home,
    LASTRO_CONNECTIONS: JSON.stringify({ databases }),
    LAKE_POLICIES: join(desk.home, 'policies.json'),
  };
  const setPolicies = (tables: object): Promise<void> =>
    writeFile(env.LAKE_POLICIES, JSON.stringify({ purposes: {}, tables: { ...tables, '*': { about: '' } } }));
  await setPolicies({});

  const run = async (commands: RegisterCommands, ...args: string[]): Promise<string> =>
    (await runCommand(commands, args, { pool: desk.db, env })).stdout;

  return {
    desk,
    bi,
    env,
    run,
    setPolicies,
    publish: (...args: string[]) => run(publish, 'publish', ...args),
    /** Loads the result of a DuckDB query into a table that every area may read. */
    load: async (table: string, select: string, ...flags: string[]): Promise<void> => {
      await using session = await openDuckDb();
      const file = join(session.folder, 'rows.parquet');
      await session.connection.run(`COPY (${select}) TO ${quoteText(file)}`);
      await run(load, 'load', file, '--table', table, '--readers', 'lake', ...asDelivery(flags));
    },
    close: async (): Promise<void> => {
      await bi.close();
      await desk.close();
    },
  };
};

export type Publishing = Awaited<ReturnType<typeof openPublishing>>;
