import { appendFile, chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { startEmbeddedPostgres } from '../../../src/platform/postgres/embedded.ts';
import { copyTemplateCluster } from './template-cluster.ts';

export type LogicalPostgres = {
  readonly url: string;
  readonly run: (sql: string) => Promise<pg.QueryResult>;
  readonly close: () => Promise<void>;
};

const query = async (url: string, sql: string): Promise<pg.QueryResult> => {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    return await client.query(sql);
  } finally {
    await client.end();
  }
};

/** Starts a dedicated PostgreSQL with `wal_level = logical` and these settings. */
export const startLogicalPostgres = async (
  settings: Record<string, string> = {},
): Promise<LogicalPostgres> => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-source-'));
  if (process.getuid?.() === 0) await chmod(home, 0o711);
  const lines = Object.entries({ wal_level: 'logical', ...settings }).map(
    ([name, value]) => `${name} = '${value}'\n`,
  );
  await appendFile(join(await copyTemplateCluster(home), 'postgresql.conf'), lines.join(''));
  const server = await startEmbeddedPostgres({ home, durable: false });
  return {
    url: server.url,
    run: (sql) => query(server.url, sql),
    close: async () => {
      await server.stop();
      await rm(home, { recursive: true, force: true });
    },
  };
};
