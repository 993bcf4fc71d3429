import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { readingThreads } from '../../src/consolidate/reading/pool.ts';
import { loadTable, openConfiguredLake, tableFiles } from '../../src/lake/lake.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { showBytes } from '../../src/shared/bytes.ts';
import { machine } from '../machine.ts';
import { cpuSecondsOf, type Measured, measure, median } from '../processes.ts';
import { smallFiles } from './consolidate-data.ts';

// npm run bench -- consolidate [--files 70000 --runs 3 --sizes 7000,70000,280000 --cap 120 --parts
// compare,linear,s3]
// [-- --parts shared --shared-sizes 500000,1000000]: two processes share one consolidation
// [-- --parts parquet --files 1000000]: the sizes of the files that are written
const { values } = parseArgs({
  options: {
    files: { type: 'string', default: '70000' },
    runs: { type: 'string', default: '3' },
    sizes: { type: 'string', default: '7000,70000,280000' },
    cap: { type: 'string', default: '120' },
    's3-files': { type: 'string', default: '70000' },
    latency: { type: 'string', default: '20' },
    'shared-sizes': { type: 'string', default: '500000,1000000' },
    parts: { type: 'string', default: 'compare,linear,s3' },
  },
});
const runs = Number(values.runs);
const root = join(import.meta.dirname, '../..');
const dataFolder = join(import.meta.dirname, '../.data');
await mkdir(dataFolder, { recursive: true });
const scratch = await mkdtemp(join(tmpdir(), 'lastro-bench-'));

const repeat = async (times: number, work: () => Promise<Measured>): Promise<Measured> => {
  const results: Measured[] = [];
  for (let turn = 0; turn < times; turn++) results.push(await work());
  return median(results);
};

const row = (name: string, { seconds, peakMb, ended }: Measured, detail = ''): void => {
  const time = ended ? `${seconds.toFixed(2)} s` : `killed after ${seconds.toFixed(0)} s`;
  const memory = peakMb > 0 ? `${peakMb.toFixed(0)} MB` : '';
  console.log(`${name.padEnd(46)} ${time.padStart(18)} ${memory.padStart(8)}  ${detail}`);
};

const cat = (folder: string): Promise<Measured> =>
  measure('sh', ['-c', `find '${folder}' -type f -print0 | xargs -0 cat > /dev/null`]);

const duckdb = (how: string, folder: string): Promise<Measured> =>
  measure(
    process.execPath,
    [join(import.meta.dirname, 'consolidate-duckdb.ts'), how, folder, join(scratch, 'duckdb.parquet')],
    {
      capSeconds: Number(values.cap),
    },
  );

let table = 0;
const lastro = async (
  source: string,
  env: NodeJS.ProcessEnv,
  into = ++table,
): Promise<Measured & { summary: Summary }> => {
  const entry = join(root, 'src/entry/lastro.ts');
  const args = [entry, 'consolidate', source, '--table', `bench.events_${into}`, '--json'];
  const measured = await measure(process.execPath, args, { env });
  return { ...measured, summary: JSON.parse(measured.stdout) as Summary };
};
type Summary = { rows: number; documents: number; bytesIn: number; bytesOut: number };

const home = join(scratch, 'home');
const started = await startEmbeddedPostgres({ home });
const env = { LASTRO_HOME: home, DATABASE_URL: started.url };
const compare = async (): Promise<void> => {
  const files = Number(values.files);
  const folder = smallFiles(dataFolder, files);
  console.log(`${files} files; ${machine()}; median of ${runs}\n`);
  await cat(folder);
  // Warm-up: the first run loads the modules into the disk cache and prepares the database, as in daily use.
  await lastro(folder, env);
  const floor = await repeat(runs, () => cat(folder));
  row('find | xargs cat (the floor)', floor);
  const whole = (await repeat(runs, () => lastro(folder, env))) as Measured & { summary: Summary };
  const { summary } = whole;
  const sizes = `${(summary.bytesIn / 1e6).toFixed(0)} MB in, ${(summary.bytesOut / 1e6).toFixed(1)} MB out`;
  row(
    'lastro consolidate, whole',
    whole,
    `${(whole.seconds / floor.seconds).toFixed(2)} x the floor, ${sizes}`,
  );
  if (summary.rows !== files) throw new Error(`expected ${files} rows, found ${summary.rows}`);
  for (const [how, name] of [
    ['columns', 'DuckDB, explicit columns, tuned'],
    ['documents', 'DuckDB, whole documents, tuned'],
  ] as const) {
    const tuned = await repeat(runs, () => duckdb(how, folder));
    row(name, tuned, `${(tuned.seconds / whole.seconds).toFixed(1)} x lastro`);
  }
  row("DuckDB, read_json('**/*.json')", await duckdb('manual', folder));
  const coldHome = join(scratch, 'cold');
  // Create the database before measuring, as an existing installation has it.
  await measure(process.execPath, [join(root, 'src/entry/lastro.ts'), 'schema', 'upgrade'], {
    env: { LASTRO_HOME: coldHome },
  });
  const cold = await repeat(runs, () => lastro(folder, { LASTRO_HOME: coldHome }));
  row(
    'lastro, its PostgreSQL started and stopped too',
    cold,
    `${(cold.seconds / floor.seconds).toFixed(2)} x the floor`,
  );
};

const linear = async (): Promise<void> => {
  console.log('\nlinear in the number of files (cost of each additional file, without process start-up)');
  let before: { size: number; seconds: number } | undefined;
  for (const size of values.sizes.split(',').map(Number)) {
    const place = smallFiles(dataFolder, size);
    await cat(place);
    const measured = (await repeat(runs, () => lastro(place, env))) as Measured & { summary: Summary };
    const more = before && ((measured.seconds - before.seconds) * 1e6) / (size - before.size);
    const input = `${(measured.summary.bytesIn / 1e6).toFixed(0)} MB`;
    row(
      `  ${size} files`,
      measured,
      more === undefined ? input : `${more.toFixed(1)} µs a further file, ${input}`,
    );
    before = { size, seconds: measured.seconds };
  }
};

// S3 Standard's list prices in us-east-1, as of November 2024.
const dollarsPerGet = 0.0004 / 1_000;
const dollarsPerList = 0.005 / 1_000;

const fromS3 = async (): Promise<void> => {
  const s3Files = Number(values['s3-files']);
  const place = smallFiles(dataFolder, s3Files);
  console.log(
    `\nS3: ${s3Files} objects from a stand-in on node:http, ${values.latency} ms per response, on the same cores; median of ${runs}`,
  );
  using standIn = spawn(process.execPath, [
    join(import.meta.dirname, 'consolidate-s3.ts'),
    place,
    values.latency,
  ]);
  const [port] = (await once(standIn.stdout, 'data')) as [Buffer];
  const origin = `http://127.0.0.1:${String(port).trim()}`;
  const keysOf = { AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test', AWS_REGION: 'us-east-1' };
  // Only the input files come from the S3 stand-in. The lake is still written to a local folder.
  const s3Env = { ...env, ...keysOf, AWS_ENDPOINT_URL: origin };
  /**
   * Measures `work` and reports the S3 stand-in's CPU time separately, because it runs on the same cores as
   * the measured process.
   */
  const beside = async (name: string, work: () => Promise<Measured>): Promise<Measured> => {
    const before = cpuSecondsOf(standIn.pid as number);
    const measured = await repeat(runs, work);
    const served = (cpuSecondsOf(standIn.pid as number) - before) / runs;
    row(name, measured, `CPU ${measured.cpuSeconds.toFixed(1)} s, the stand-in's ${served.toFixed(1)} s`);
    return measured;
  };
  await lastro('s3://bucket/topics/orders/year=2026/month=11/day=21/hour=00', s3Env);
  const floorArgs = [
    join(import.meta.dirname, 'consolidate-s3-floor.ts'),
    origin,
    place,
    String(readingThreads()),
  ];
  const floor = await beside("  GETs alone by undici's dispatch (the floor)", () =>
    measure(process.execPath, floorArgs),
  );
  const takeRequests = async () =>
    (await (await fetch(`${origin}/requests`)).json()) as { gets: number; lists: number };
  await takeRequests();
  const whole = await beside('  lastro consolidate, whole', () => lastro('s3://bucket', s3Env));
  const each = ((whole.cpuSeconds / s3Files) * 1e6).toFixed(0);
  console.log(
    `  ${(whole.seconds / floor.seconds).toFixed(2)} x the floor's time, ${(whole.cpuSeconds / floor.cpuSeconds).toFixed(2)} x its CPU; ${each} µs of CPU per object`,
  );

  const showRequests = async (times: number): Promise<void> => {
    const { gets, lists } = await takeRequests();
    const dollars = (gets * dollarsPerGet + lists * dollarsPerList) / times;
    console.log(`    ${gets / times} GET and ${lists / times} LIST requests: US$ ${dollars.toFixed(4)}`);
  };
  await showRequests(runs);

  await fetch(`${origin}/next-day`);
  const nextDay = await lastro('s3://bucket', s3Env, table);
  assert.equal(nextDay.summary.rows, s3Files);
  row(
    '  the next day, with as many new objects',
    nextDay,
    `${(nextDay.seconds / floor.seconds).toFixed(2)} x the floor's time`,
  );
  await showRequests(1);
  row('  again, with nothing new', await lastro('s3://bucket', s3Env, table));
  await showRequests(1);
};

const parquetSizes = async (): Promise<void> => {
  const { summary } = await lastro(smallFiles(dataFolder, Number(values.files)), env);
  const pool = openPool({ url: started.url, max: 1 });
  const { lake, close } = await openConfiguredLake({ config: parseConfig(env), pool });
  const files = await tableFiles(lake, await loadTable(lake, `bench.events_${table}`));
  await close();
  await pool.end();

  const sizes = files.map(({ bytes }) => showBytes(bytes)).join(', ');
  console.log(`${summary.rows} files of ${showBytes(summary.bytesIn)} give Parquet files of ${sizes}`);
};

/**
 * Measures two processes that share one consolidation run.
 * @throws Error unless both processed batches and the table has each document exactly once
 */
const shared = async (): Promise<void> => {
  const entry = join(root, 'src/entry/lastro.ts');
  const pool = openPool({ url: started.url, max: 1 });
  for (const files of values['shared-sizes'].split(',').map(Number)) {
    const folder = smallFiles(dataFolder, files);
    let isOver = false;
    const running = lastro(folder, { ...env, LAKE_ASSISTANTS: '1' }).finally(() => {
      isOver = true;
    });
    // Start the second process (`consolidate assist`) once the first has claimed a batch of files, as a
    // worker would when asked to share the run.
    const jobs = `SELECT run_id FROM runs WHERE state = 'running' AND EXISTS (SELECT FROM run_tasks WHERE claim IS NOT NULL)`;
    let runId: string | undefined;
    while (runId === undefined && !isOver) {
      await sleep(200);
      runId = (await pool.query<{ run_id: string }>(jobs).catch(() => undefined))?.rows[0]?.run_id;
    }
    const assistant = await measure(
      process.execPath,
      [entry, 'consolidate', 'assist', runId ?? '', '--json'],
      { env },
    );
    const run = await running;
    const { batches } = JSON.parse(assistant.stdout) as { batches: number };
    // A measurement counts every child process that exits during it, so the measurement that ends last has
    // the CPU time of both processes.
    const cpu = Math.max(run.cpuSeconds, assistant.cpuSeconds);
    row(`${files} files, the run`, run, `CPU of both ${cpu.toFixed(1)} s`);
    row(`${files} files, its assistant`, assistant, `${batches} batches`);
    const sql = `SELECT count(*) AS n, count(DISTINCT object_key) AS keys FROM bench.events_${table}`;
    const { stdout } = await measure(process.execPath, [entry, 'sql', '--json', sql], { env });
    if (batches === 0 || stdout.match(/\d+/g)?.join() !== `${files},${files}`)
      throw new Error(`${batches} batches were shared, and the table has ${stdout}`);
  }
  await pool.end();
};

try {
  for (const part of values.parts.split(',')) {
    if (part === 'compare') await compare();
    else if (part === 'linear') await linear();
    else if (part === 's3') await fromS3();
    else if (part === 'parquet') await parquetSizes();
    else if (part === 'shared') await shared();
    else throw new Error(`--parts: expected compare, linear, s3, parquet, shared, found ${part}`);
  }
} finally {
  await started.stop();
  await rm(scratch, { recursive: true, force: true });
}
