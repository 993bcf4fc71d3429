import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { openDuckDb, quoteText } from '../src/platform/duckdb/session.ts';
import { openBiDatabase } from '../test/services/servers/bi-database.ts';
import { otherAreaReader } from './desk-users.ts';
import { machine, quantile } from './machine.ts';
import { openDesk } from './orders/desk.ts';
import { type Measured, measure, median } from './processes.ts';

// Times `lastro publish` beside psql's \copy of the same rows from a ready CSV file, and another area's order reads
// meanwhile. The target database is on the desk's own server, which is the worst case for those reads.

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '1000000' },
    runs: { type: 'string', default: '3' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write('npm run bench -- publish [--rows 1000000] [--runs 3]\n');
  process.exit(0);
}
const [rows, runs] = [Number(values.rows), Number(values.runs)];

await using desk = await openDesk({});
await using cleanup = new AsyncDisposableStack();
const bi = await openBiDatabase(desk.settings['DATABASE_URL'] ?? '', ['credito']);
cleanup.defer(bi.close);

// The worker has no connection to the target, so it must not start refreshes of its own.
await desk.db.query("DELETE FROM pgboss.schedule WHERE name = 'publish-due'");
const env = { ...desk.settings, LASTRO_CONNECTIONS: JSON.stringify({ databases: { bi: bi.connection } }) };
const lastro = (...args: string[]) => measure(process.execPath, ['src/entry/lastro.ts', ...args], { env });

const select = `SELECT 'prop-' || i AS proposta_id, DATE '2023-01-01' + (hash(i) % 900)::INT AS data_proposta,
  TIMESTAMPTZ '2023-01-01 00:00:00+00' + to_seconds(i) AS recebida_em, (1000 + hash(i + 1) % 200000)::DECIMAL(14, 2) AS valor,
  i % 10 < 7 AS aprovada, ['SP', 'RJ', 'MG', 'BA', 'PR'][1 + i % 5] AS uf, (200 + hash(i + 2) % 750)::INT AS pontuacao,
  (hash(i + 3) % 1000) / 1000 AS risco, 'Capital de giro, agência ' || i % 400 AS produto FROM range(${rows}) t(i)`;
const [parquet, csv] = [join(desk.home, 'rows.parquet'), join(desk.home, 'rows.csv')];
{
  await using session = await openDuckDb();
  for (const file of [parquet, csv]) await session.connection.run(`COPY (${select}) TO ${quoteText(file)}`);
}
const load = () =>
  lastro('load', parquet, '--table', 'gold.propostas', '--readers', 'areas:CRD01', '--replace', '--force');

const readOrder = await otherAreaReader(desk);

const readsMs: number[] = [];
/** Reads orders until a command ends. psql gets the same company, but its reads are not reported. */
const withReads = async (running: Promise<Measured>, times: number[]): Promise<Measured> => {
  const done = new AbortController();
  const ended = Promise.allSettled([running]).then(() => done.abort());
  while (!done.signal.aborted) {
    const start = performance.now();
    await readOrder();
    times.push(performance.now() - start);
    await sleep(20);
  }
  await ended;
  return running;
};

const results: Record<'first' | 'changed' | 'unchanged' | 'psql', Measured[]> = {
  first: [],
  changed: [],
  unchanged: [],
  psql: [],
};
await load();
for (let run = 0; run < runs; run++) {
  const definition = ['credito', 'gold.propostas', '--to', 'bi', '--area', 'CRD01'];
  results.first.push(await withReads(lastro('publish', 'set', ...definition), readsMs));
  await load();
  results.changed.push(await withReads(lastro('publish', 'refresh', 'credito'), readsMs));
  results.unchanged.push(await withReads(lastro('publish', 'refresh', 'credito'), []));

  await bi.admin.query('CREATE TABLE by_psql (LIKE credito.gold_propostas)');
  const copy = ['-X', bi.adminUrl, '-c', `\\copy by_psql FROM ${quoteText(csv)} (FORMAT csv, HEADER)`];
  results.psql.push(await withReads(measure('psql', copy), []));

  const { rowCount } = await bi.admin.query(
    '(TABLE by_psql EXCEPT ALL TABLE credito.gold_propostas) UNION ALL (TABLE credito.gold_propostas EXCEPT ALL TABLE by_psql) LIMIT 1',
  );
  if (rowCount || !results.changed[run]?.stdout.includes('copied'))
    throw new Error('psql and lastro publish did not copy the same rows');
  await bi.admin.query('DROP TABLE by_psql');
  await lastro('publish', 'remove', 'credito');
}

const [psql, unchanged] = [median(results.psql), median(results.unchanged)];
const ratio = (seconds: number): string => `${(seconds / psql.seconds).toFixed(2)}×`;
const line = ({ seconds, peakMb }: Measured): string =>
  `${seconds.toFixed(2)} s, ${ratio(seconds)} (${ratio(seconds - unchanged.seconds)} without start-up), ${peakMb.toFixed(0)} MB`;

process.stdout.write(`${machine()}; ${rows.toLocaleString('en')} rows; median of ${runs}

| | Result | Limit |
|---|--:|--:|
| psql's \`\\copy\` | ${psql.seconds.toFixed(2)} s | |
| The first copy | ${line(median(results.first))} | 1.5×, 500 MB |
| A refresh, which also deletes the old rows | ${line(median(results.changed))} | 1.5×, 500 MB |
| A refresh with no change (start-up) | ${unchanged.seconds.toFixed(2)} s | |
| Another area's order reads meanwhile, p99 of ${readsMs.length} | ${quantile(readsMs, 0.99).toFixed(0)} ms | 200 ms |
`);
