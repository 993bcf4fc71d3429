import pg from 'pg';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import type { Site } from './driver.ts';

/** Keeps a home's embedded database running, without upgrading it, so that each command need not start and stop it. */
export const holdDatabase = async ({ env }: Site): Promise<AsyncDisposable & { url: string }> => {
  const { url, stop } = await startEmbeddedPostgres({ home: env.LASTRO_HOME });
  return { url, [Symbol.asyncDispose]: stop };
};

export const queryOnce = async (
  url: string,
  sql: string,
  values: unknown[] = [],
): Promise<pg.QueryResultRow[]> => {
  const client = new pg.Client(url);
  await client.connect();

  const { rows } = await client.query(sql, values).finally(() => client.end());
  return rows;
};

/** Reads a home's database, for stored values that no command or route shows. */
export const queryHome = async (
  site: Site,
  sql: string,
  values: unknown[] = [],
): Promise<pg.QueryResultRow[]> => {
  await using database = await holdDatabase(site);
  return await queryOnce(database.url, sql, values);
};
