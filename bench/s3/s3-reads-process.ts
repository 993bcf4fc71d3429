// Runs each message's statements together, on the API's engine, and replies with their rows.
import { Pool } from 'pg';
import { openConfiguredLake, openEngine } from '../../src/lake/lake.ts';
import { parseConfig } from '../../src/platform/config.ts';

const config = parseConfig(process.env);
const { lake } = await openConfiguredLake({
  config,
  pool: new Pool({ connectionString: config.DATABASE_URL }),
});
const engine = await openEngine({ lake: async () => lake, config, isolated: true });

const rowsOf = async (sql: string): Promise<unknown[]> =>
  (await Array.fromAsync(engine.query(sql))).flatMap(({ rows }) => rows);

process.on('message', async (statements: string[]) =>
  process.send?.(await Promise.all(statements.map(rowsOf))),
);
process.once('disconnect', () => engine.close().then(() => process.exit()));
process.send?.('ready');
