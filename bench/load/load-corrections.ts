import { randomBytes } from 'node:crypto';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openDuckDb, quoteText } from '../../src/platform/duckdb/session.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate } from '../../src/platform/postgres/migrations.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { machine } from '../machine.ts';
import { type Measured, measure, median } from '../processes.ts';

// Times three commands on a table of daily files, in turns: appending a day, replacing one, and deleting one.

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '10000000' },
    days: { type: 'string', default: '100' },
    runs: { type: 'string', default: '5' },
    compact: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write(
    'npm run bench -- load-corrections [--rows 10000000] [--days 100] [--runs 5] [--compact]\n',
  );
  process.exit(0);
}

const [days, runs] = [Number(values.days), Number(values.runs)];
const rowsPerDay = Math.ceil(Number(values.rows) / days);

await using opened = new AsyncDisposableStack();
const { path: folder } = opened.use(await mkdtempDisposable(join(tmpdir(), 'lastro-load-corrections-')));
const session = opened.use(await openDuckDb({ threads: 2 }));
const postgres = await startEmbeddedPostgres({ home: folder });
opened.defer(postgres.stop);
const pool = openPool({ url: postgres.url, max: 2 });
opened.defer(() => pool.end());
await migrate(pool);

const env = {
  DATABASE_URL: postgres.url,
  LASTRO_HOME: folder,
  PERSON_ID_KEY: randomBytes(32).toString('hex'),
};
const lastro = (...args: string[]): Promise<Measured> =>
  measure(process.execPath, [join(import.meta.dirname, '../../src/entry/lastro.ts'), ...args, '--json'], {
    env,
  });
const load = (source: string, ...flags: string[]) => lastro('load', source, '--table', 'b.mov', ...flags);

const dateOf = (day: number): string => new Date(Date.UTC(2026, 0, 1 + day)).toISOString().slice(0, 10);

const writeDay = async (day: number, version = 0): Promise<string> => {
  const path = join(folder, `mov_${dateOf(day)}.csv`);
  await session.connection.run(
    `COPY (SELECT range AS id, 'C' || hash(range) % 500000 AS conta, 'Pagamento ' || range % 977 AS historico,
       (hash(range, ${version}) % 1000000 / 100)::DECIMAL(12, 2) AS valor
     FROM range(${day * rowsPerDay}, ${(day + 1) * rowsPerDay})) TO ${quoteText(path)}`,
  );
  return path;
};

for (let day = 0; day < days; day++) await writeDay(day);
await load(join(folder, '*.csv'), '--from-name', 'mov_{dia:yyyy-MM-dd}.csv');
if (values.compact) await lastro('table', 'compact', 'b.mov');

const results: Record<'append' | 'replace' | 'delete', Measured[]> = { append: [], replace: [], delete: [] };
for (let run = 0; run < runs; run++) {
  results.append.push(await load(await writeDay(days + run), '--append'));
  results.replace.push(await load(await writeDay(2 * run, 1), '--replace-by', 'dia'));
  results.delete.push(await lastro('table', 'delete', 'b.mov', '--where', `dia = '${dateOf(2 * run + 1)}'`));
}

const [{ n }]: [{ n: number }] = JSON.parse((await lastro('sql', 'SELECT count(*) AS n FROM b.mov')).stdout);
if (n !== days * rowsPerDay) throw new Error(`expected ${days * rowsPerDay} rows, found ${n}`);

process.stdout.write(`${machine()}\n`);
console.table(
  Object.entries(results).map(([command, measured]) => ({
    command,
    'median seconds': Number(median(measured).seconds.toFixed(2)),
    'CPU seconds': Number(median(measured).cpuSeconds.toFixed(2)),
    'peak MB': Math.round(Math.max(...measured.map(({ peakMb }) => peakMb))),
    'ratio to append': Number((median(measured).seconds / median(results.append).seconds).toFixed(2)),
  })),
);
