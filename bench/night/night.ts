import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { sumOf } from '../../src/shared/sum.ts';
import { machine } from '../machine.ts';
import { cpuSecondsOf, measure, postmasterPid } from '../processes.ts';
import type { Business } from './data.ts';
import { dbtVersion, openDbt } from './dbt.ts';
import type { NightReport } from './night-process.ts';
import { deliverEvents, editFile, type Installation, install, publishResponses } from './project.ts';

// Measures nights of the medallion project, with maintenance, after histories of several lengths, and its SQL files beside dbt.
// The last `--warm-up` days of each history are real nights. The earlier ones are seeded (see history.ts), unless `--real` is set.
// npm run bench -- night [--days 20,200,1000] [--rows 25000] [--nights 10] [--warm-up 6] [--dbt 200] [--real]

const { values } = parseArgs({
  options: {
    days: { type: 'string', default: '20,200,1000' },
    rows: { type: 'string', default: '25000' },
    nights: { type: 'string', default: '10' },
    'warm-up': { type: 'string', default: '6' },
    dbt: { type: 'string', default: '200' },
    real: { type: 'boolean', default: false },
  },
});
const nights = Number(values.nights);

/** The nights lie in the future, so that their clock is never behind the files' times. */
const now = new Date();
const firstDay = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + 1, 1))
  .toISOString()
  .slice(0, 10);
const business: Business = { firstDay, rows: Number(values.rows) };

await using session = await openDuckDb({ memoryLimit: '1GB' });
const { connection } = session;

type Night = NightReport & { readonly peakMb: number };

const runNight = async (
  { home, env }: Installation,
  postmaster: number,
  day: number,
  seeded = 0,
): Promise<Night> => {
  await publishResponses(connection, home, business, day);
  await deliverEvents(connection, home, business, { from: day, to: day });

  const args = [firstDay, business.rows, day, ...(seeded > 0 ? [seeded] : [])].map(String);
  const before = cpuSecondsOf(postmaster);
  const { stdout, peakMb } = await measure(
    process.execPath,
    [join(import.meta.dirname, 'night-process.ts'), ...args],
    {
      env,
      capSeconds: 3_600,
    },
  );

  const { parts, computedAll } = JSON.parse(stdout) as NightReport;
  const PostgreSQL = { cpuSeconds: cpuSecondsOf(postmaster) - before, readMb: 0 };
  return { parts: { ...parts, PostgreSQL }, computedAll, peakMb };
};

const mean = <Item>(items: readonly Item[], of: (item: Item) => number): number =>
  sumOf(items, of) / items.length;

const cpuOf = (measured: readonly Night[], ...names: string[]): number =>
  mean(measured, ({ parts }) => sumOf(names, (name) => parts[name]?.cpuSeconds ?? 0));

/** Starting the process is left out: it would add the same to every night, and so flatter the ratio. */
const work = ['pipelines', 'events', 'SQL files', 'maintenance', 'PostgreSQL'];

const totals = 'SELECT concat_ws(chr(32), count(*), sum(receita), sum(liquidado)) AS total FROM';

const compareWithDbt = async (
  lake: Installation,
  measured: readonly Night[],
  first: number,
  length: number,
): Promise<void> => {
  await using cleanup = new AsyncDisposableStack();
  const dbt = await openDbt(cleanup, connection, business);
  await dbt.night({ from: first - length, to: first - 1 });
  const runs = await Array.fromAsync({ length: measured.length }, (_, at) =>
    dbt.night({ from: first + at - 2, to: first + at }),
  );

  const [ours, theirs] = [
    (await lake.lastro('sql', `${totals} gold.conciliacao`)).stdout,
    await dbt.value(`${totals} conciliacao`),
  ];
  if (!ours.includes(theirs)) throw new Error(`dbt has ${theirs}, and Lastro ${ours}`);

  const [own, peer] = [cpuOf(measured, 'start-up', 'SQL files'), mean(runs, (run) => run.cpuSeconds)];
  console.log(
    `  the SQL files with start-up: ${own.toFixed(2)} CPU s; dbt-duckdb ${dbtVersion}: ${peer.toFixed(2)} CPU s, ` +
      `with ${mean(runs, (run) => run.modelSeconds).toFixed(2)} s in its models; ${(own / peer).toFixed(2)} x its CPU time, same totals`,
  );
};

/** Returns the mean CPU seconds of a night after so many days. */
const measureHistory = async (length: number, shortest: number | undefined): Promise<number> => {
  await using cleanup = new AsyncDisposableStack();
  const lake = await install(cleanup);
  await editFile(join(lake.home, 'config/files/calendar.ts'), (text) => text.replace('2026-01-01', firstDay));
  await editFile(join(lake.home, 'config/pipelines/vendas.ts'), (text) =>
    text.replace('size: 10,', 'size: 5000,'),
  );
  const pool = openPool({ url: lake.env.DATABASE_URL, max: 1 });
  const postmaster = await postmasterPid(pool).finally(() => pool.end());

  const first = values.real ? length : Math.min(length, Number(values['warm-up']));
  for (let day = 0; day < first; day++) await runNight(lake, postmaster, day, day === 0 ? length - first : 0);
  const measured = await Array.fromAsync({ length: nights }, (_, at) =>
    runNight(lake, postmaster, first + at),
  );
  const [reason] = measured.flatMap(({ computedAll }) => computedAll);
  if (reason !== undefined) throw new Error(`a night computed all partitions, because ${reason}`);

  const cpu = cpuOf(measured, ...work);
  const readMb = mean(measured, ({ parts }) => sumOf(work, (name) => parts[name]?.readMb ?? 0));
  const peakMb = Math.max(...measured.map((night) => night.peakMb));
  console.log(
    `${measured.length} nights after ${length} days: ${cpu.toFixed(2)} CPU s${shortest ? ` (${(cpu / shortest).toFixed(2)} x the first)` : ''}, ` +
      `${readMb.toFixed(0)} MB read, ${peakMb.toFixed(0)} MB at most in memory`,
  );
  for (const name of ['start-up', ...work]) {
    const read = mean(measured, ({ parts }) => parts[name]?.readMb ?? 0);
    console.log(`  ${name}: ${cpuOf(measured, name).toFixed(2)} CPU s, ${read.toFixed(0)} MB`);
  }

  if (length === Number(values.dbt)) await compareWithDbt(lake, measured, first, length);
  return cpu;
};

console.log(`${machine()}; ${business.rows} sales and events a day; means`);
let shortest: number | undefined;
for (const length of values.days.split(',').map(Number)) {
  const cpu = await measureHistory(length, shortest);
  shortest ??= cpu;
}
