import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { writeFiles } from '../../test/services/builders/transforms.ts';
import { machine, quantile } from '../machine.ts';
import { checkout, measure } from '../processes.ts';

// Times the refresh of a gold table that is incremental by day, after one row changes in 100 days of sales.
// Compares it with the table's first build, and reads each duration from the `runs` table.
// npm run bench -- incremental-gold [--rows 3000000] [--runs 9]

const { values } = parseArgs({
  options: { rows: { type: 'string', default: '3000000' }, runs: { type: 'string', default: '9' } },
});
const [rows, runs] = [Number(values.rows), Number(values.runs)];
const [yesterday = '', today = ''] = [1, 0].map((days) =>
  new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10),
);

// The sales begin at midnight in São Paulo, where the gold table cuts its days.
const definition = `
const sale = (id, valor) => ({ id, valor, em: new Date(Date.UTC(2026, 0, 1, 3) + Math.floor(id / ${rows} * 8.64e9)) });
const page = (records, next) => ({ body: Buffer.from(JSON.stringify(records)), address: 'generated', next });

const read = async ({ next, env }) => {
  if (env.NEW_VALUE) return page([sale(0, Number(env.NEW_VALUE))], null);
  const [from, to] = [Number(next), Math.min(${rows}, Number(next) + 50000)];
  return page(Array.from({ length: to - from }, (_, at) => sale(from + at, at % 900)), to < ${rows} ? String(to) : null);
};

export default ({ definePipeline }) => definePipeline({
  name: 'vendas',
  about: 'Sales',
  source: { kind: 'custom', name: 'generated', read },
  windows: [{ every: 'day', from: '${yesterday}' }],
  silver: { columns: { id: { type: 'long' }, em: { type: 'timestamptz' }, valor: { type: 'long' } }, key: ['id'] },
  gold: [{
    name: 'por_dia',
    key: ['dia'],
    sql: 'SELECT CAST(em AS DATE) AS dia, sum(valor) AS total FROM silver.vendas GROUP BY 1',
    incremental: { column: 'dia', of: 'CAST(em AS DATE)' },
  }],
});`;

await using cleanup = new AsyncDisposableStack();

const home = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'))).path;
const server = await startEmbeddedPostgres({ home });
cleanup.defer(server.stop);
const pool = openPool({ url: server.url, max: 1 });
cleanup.defer(() => pool.end());

await writeFiles(home, { 'definitions/vendas.ts': definition });
const env = { LASTRO_HOME: home, DATABASE_URL: server.url, LASTRO_PIPELINES: join(home, 'definitions') };
const entry = join(checkout, 'src/entry/lastro.ts');
await measure(process.execPath, [entry, 'schema', 'upgrade'], { env });

/** Loads the sales, or only one changed sale, and returns how many seconds the gold table then took. */
const goldSeconds = async (days: number, changedValue?: number): Promise<number> => {
  const backfill = [entry, 'pipeline', 'backfill', 'vendas', '--from', yesterday, '--to', today];
  await measure(process.execPath, backfill, { env: { ...env, NEW_VALUE: changedValue?.toString() } });

  const latest = await pool.query<{ counts: { records: number; seconds: number } }>(
    "SELECT counts FROM runs WHERE kind = 'transform' ORDER BY seq DESC LIMIT 1",
  );
  const counts = latest.rows[0]?.counts;
  if (counts?.records !== days) throw new Error(`expected ${days} computed days, found ${counts?.records}`);
  return counts.seconds;
};

const whole = await goldSeconds(100);
const refreshes = await Array.fromAsync({ length: runs }, (_, round) => goldSeconds(1, round + 1));

const oneDay = quantile(refreshes, 0.5);
console.log(`${machine()}; ${rows} rows; median of ${runs}`);
console.log(`one day: ${oneDay} s; all days: ${whole} s; ${(oneDay / whole).toFixed(2)} x its time`);
