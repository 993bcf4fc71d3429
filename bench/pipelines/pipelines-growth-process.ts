import { join } from 'node:path';
import { openConfiguredLake, openEngine, openFileCache, openSession } from '../../src/lake/lake.ts';
import { compactTable } from '../../src/lake/maintenance/compact.ts';
import { maintainTables } from '../../src/lake/maintenance/maintain.ts';
import { runPipeline } from '../../src/pipelines/run.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import type { Notice } from '../../src/shared/notice.ts';
import { contractsPipeline } from './pipelines-contracts.ts';

// One step of the growth benchmark, with Lastro's settings in the environment:
// <narrow|wide> <rows> <load | gold | recent | scattered | maintain | compact | check> [<first day> <days>]
const [shape = '', size = '0', step = '', firstDay = '1', dayCount = '1'] = process.argv.slice(2);
const rows = Number(size);
const config = parseConfig(process.env);
const name = `${shape}_${rows}`;
const signal = new AbortController().signal;

let day = 0;
const pipeline = contractsPipeline({
  name,
  rows,
  isWide: shape === 'wide',
  isRecent: step === 'recent',
  start: '2024-01-01',
  pages: process.env['BENCH_PAGES'],
});

const pool = openPool({ url: config.DATABASE_URL ?? '', max: 4 });
const { lake, close } = await openConfiguredLake({ config, pool });
const files = await openFileCache({ store: lake.store, folder: join(config.LASTRO_HOME, 'cache') });
const engine = () => openEngine({ lake: async () => lake, config });
const stagingFolder = join(config.LASTRO_HOME, 'staging');

/** Fails if a SQL model falls back from the Trino cluster to DuckDB, which would measure the wrong engine. */
const notice = ({ message }: Notice): void => {
  if (message.includes('runs on DuckDB')) throw new Error(message);
};

const runDay = async (layer: 'silver' | 'gold'): Promise<void> => {
  const clock = () => new Date(Date.UTC(2024, 0, 2 + day, 12));
  const send = () => Promise.reject(new Error('the source is generated'));
  const deps = { pool, lake, files, engine, stagingFolder, clock, send, env: {}, pipelines: [pipeline] };
  const { windows, gold } = await runPipeline({ ...deps, notice }, pipeline, { layer, signal });
  if ([...windows, ...gold].map(({ state }) => state).join() !== 'done')
    throw new Error(JSON.stringify({ windows, gold }));
};

const times: { seconds: number; cpuSeconds: number }[] = [];
const timed = async (work: () => Promise<unknown>): Promise<void> => {
  const [begun, cpu] = [performance.now(), process.cpuUsage()];
  await work();
  const { user, system } = process.cpuUsage(cpu);
  times.push({ seconds: (performance.now() - begun) / 1e3, cpuSeconds: (user + system) / 1e6 });
};

let held: unknown;
if (step === 'load' || step === 'gold') await timed(() => runDay(step === 'load' ? 'silver' : step));
else if (step === 'recent' || step === 'scattered') {
  for (day = Number(firstDay); day < Number(firstDay) + Number(dayCount); day++)
    await timed(() => runDay('silver'));
} else if (step === 'check') {
  const sql = `SELECT count(*), count(DISTINCT id), sum(saldo)::VARCHAR, (SELECT count(*) FROM silver.${name}_historico) FROM silver.${name}`;
  const opened = await engine();
  held = (await Array.fromAsync(opened.query(sql)))[0]?.rows[0];
  await opened.close();
} else {
  await using session = await openSession(lake, { temporaryParent: stagingFolder });
  const deps = { lake, session, files };
  await timed(async () => {
    if (step === 'compact') return compactTable(deps, `silver.${name}`);
    const failed = (
      await maintainTables(lake, { scope: 'files', signal, rewriteDeps: async () => deps })
    ).find(({ error }) => error);
    if (failed) throw new Error(failed.error);
    return undefined;
  });
}
await close();
await pool.end();
console.log(JSON.stringify({ times, held }));
