import { mkdir, mkdtempDisposable, readdir, stat, writeFile } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { LoadSummary } from '../../src/load/load.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { machine } from '../machine.ts';
import { type Measured, measure, median } from '../processes.ts';
import { bankCsv, portfolioCsv, respelledCsv } from './load-data.ts';

// npm run bench -- load [--sizes 100,1000 --runs 1 --parts ordinary,clean,bank,key,upsert,dlt]
// Whole processes are timed, from start to exit. dlt runs only for the first value of --sizes, and the upsert
// only for the last.
// To time the compiled package, run `npm run build` and pass --entry dist/src/entry/lastro.js.
const { values } = parseArgs({
  options: {
    entry: { type: 'string', default: join(import.meta.dirname, '../../src/entry/lastro.ts') },
    sizes: { type: 'string', default: '100,1000' },
    runs: { type: 'string', default: '1' },
    parts: { type: 'string', default: 'ordinary,clean,bank,key,upsert,dlt' },
  },
});
const parts = values.parts.split(',');
const dataFolder = join(import.meta.dirname, '../.data');
await mkdir(dataFolder, { recursive: true });
await using scratch = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
const postgres = await startEmbeddedPostgres({ home: join(scratch.path, 'home') });
const env = { LASTRO_HOME: join(scratch.path, 'home'), DATABASE_URL: postgres.url };
let loads = 0;

const repeat = async (work: () => Promise<Measured>): Promise<Measured> => {
  const results: Measured[] = [];
  for (let count = 0; count < Number(values.runs); count++) results.push(await work());
  return median(results);
};

const show = (name: string, { seconds, cpuSeconds, peakMb }: Measured, duckdb?: Measured): void => {
  const ratio = duckdb
    ? `  ${(seconds / duckdb.seconds).toFixed(2)}x DuckDB's time, ${(cpuSeconds / duckdb.cpuSeconds).toFixed(2)}x its CPU`
    : '';
  console.log(
    `${name.padEnd(40)} ${seconds.toFixed(2).padStart(7)} s ${cpuSeconds.toFixed(1).padStart(6)} s CPU ${peakMb.toFixed(0).padStart(5)} MB${ratio}`,
  );
};

const run = (...args: string[]): Promise<Measured> =>
  measure(process.execPath, [values.entry, ...args], { env });

const lastro = async (path: string, rows: number, ...options: string[]): Promise<Measured> => {
  const measured = await run('load', path, '--table', `bench.t${loads++}`, '--json', ...options);
  const summary = JSON.parse(measured.stdout) as LoadSummary;
  if (summary.rows !== rows) throw new Error(`expected ${rows} rows, loaded ${summary.rows}`);
  return measured;
};

const bytesOfTable = async (name: string): Promise<number> => {
  const entries = await readdir(env.LASTRO_HOME, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile() && entry.parentPath.includes(`/bench/${name}`));
  const sizes = await Promise.all(files.map(({ parentPath, name }) => stat(join(parentPath, name))));
  return sizes.reduce((sum, { size }) => sum + size, 0);
};

/** Updates 1,000 rows spread across the most recently loaded table, then rolls the update back. */
const upsert = async (rows: number): Promise<void> => {
  const name = `t${loads - 1}`;
  const state = async (): Promise<string> =>
    (await run('sql', '--json', `SELECT count(*) AS n, sum(hash(t)) AS digest FROM bench.${name} t`)).stdout;
  const changes = join(scratch.path, 'changes.csv');
  const lines = Array.from(
    { length: 1_000 },
    (_, at) => `${2 * Math.floor((at * rows) / 2_000)},renegociado\n`,
  );
  await writeFile(changes, `id,situacao\n${lines.join('')}`);
  const [before, bytes] = [await state(), await bytesOfTable(name)];
  const measured = await run('load', changes, '--table', `bench.${name}`, '--key', 'id', '--json');
  const { runId, updated } = JSON.parse(measured.stdout) as LoadSummary;
  show(`lastro load --key, ${updated} of ${rows} rows`, measured);
  const written = (await bytesOfTable(name)) - bytes;
  console.log(`  wrote ${written} bytes, ${((100 * written) / bytes).toFixed(3)}% of the table's ${bytes}`);
  show('lastro load rollback', await run('load', 'rollback', runId ?? ''));
  if ((await state()) !== before) throw new Error('the rollback did not restore the table');
};

const dlt = async (path: string, rows: number): Promise<Measured> => {
  const python = join(await pythonPrograms('dlt', '1.31.0', '[duckdb,parquet]'), 'python');
  const measured = await measure(python, [
    join(import.meta.dirname, 'load-dlt.py'),
    path,
    join(scratch.path, `dlt${loads++}`),
  ]);
  if (Number(measured.stdout) !== rows)
    throw new Error(`expected ${rows} rows from dlt, found ${measured.stdout}`);
  return measured;
};

type Input = { path: string; rows: number };

const copy = ({ path }: Input): Promise<Measured> =>
  measure(process.execPath, [
    join(import.meta.dirname, 'load-duckdb.ts'),
    path,
    join(scratch.path, 'copy.parquet'),
  ]);

/** Compares CPU time with DuckDB's COPY of the clean rows. Each command's time on a tiny file is taken as its start-up. */
const ordinary = async (clean: Input, tiny: Input, duckdb: Measured): Promise<void> => {
  const baseline = duckdb.cpuSeconds - (await repeat(() => copy(tiny))).cpuSeconds;
  const load = ({ path, rows }: Input) => lastro(path, rows);
  const cases: [string, typeof load, Input][] = [
    ['load, clean', load, clean],
    ['load, padded names', load, await respelledCsv(clean, 'padded')],
    ['load, R$', load, await respelledCsv(clean, 'currency')],
    [
      'sum, one odd value',
      ({ path }) => run('sql', `SELECT sum(valor) FROM '${path}'`),
      await respelledCsv(clean, 'odd'),
    ],
    ['LIMIT 5', ({ path }) => run('sql', `FROM '${path}' LIMIT 5`), clean],
  ];

  for (const [name, command, input] of cases) {
    const [startUp, whole] = [await repeat(() => command(tiny)), await repeat(() => command(input))];
    const ratio = (whole.cpuSeconds - startUp.cpuSeconds) / baseline;
    console.log(
      `${name.padEnd(40)} ${ratio.toFixed(2)}x COPY's CPU without start-up, ${whole.peakMb.toFixed(0)} MB`,
    );
  }
};

try {
  console.log(`${machine()}; load average ${loadavg()[0]?.toFixed(1)}`);
  // The first load also creates the database's schema.
  const tiny = await portfolioCsv(dataFolder, 0.01);
  await lastro(tiny.path, tiny.rows);
  show('lastro load, 10 kB', await repeat(() => lastro(tiny.path, tiny.rows)));
  const sizes = values.sizes.split(',').map(Number);
  for (const [at, size] of sizes.entries()) {
    const clean = await portfolioCsv(dataFolder, size);
    const duckdb = await repeat(() => copy(clean));
    show(`DuckDB COPY, ${size} MB`, duckdb);
    const compare = async (name: string, { path, rows }: typeof clean, ...options: string[]): Promise<void> =>
      show(`lastro load, ${size} MB${name}`, await repeat(() => lastro(path, rows, ...options)), duckdb);
    if (parts.includes('ordinary')) await ordinary(clean, tiny, duckdb);
    if (parts.includes('clean')) await compare('', clean);
    if (parts.includes('bank')) await compare(', bank export', await bankCsv(clean));
    if (parts.includes('key')) await compare(', bank export, --key', await bankCsv(clean), '--key', 'id');
    if (at === sizes.length - 1 && parts.includes('upsert')) await upsert(clean.rows);
    if (at === 0 && parts.includes('dlt'))
      show(`dlt, ${size} MB`, await repeat(() => dlt(clean.path, clean.rows)), duckdb);
  }
} finally {
  await postgres.stop();
}
