// node s3-reads-process.ts FOLDER
// Runs each message's statements together, on the API's engine of the installation in FOLDER, and replies with their rows.
import { join } from 'node:path';
import { Pool } from 'pg';

const source = join(process.argv[2] ?? '', 'src');
const { openConfiguredLake, openEngine }: typeof import('../../src/lake/lake.ts') = await import(
  join(source, 'lake/lake.ts')
);
const { parseConfig }: typeof import('../../src/platform/config.ts') = await import(
  join(source, 'platform/config.ts')
);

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
