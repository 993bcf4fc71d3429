import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import pg from 'pg';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate, readMigrations } from '../../src/platform/postgres/migrations.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { startLakeCluster } from '../../test/services/servers/lake-cluster.ts';
import { machine } from '../machine.ts';
import { postmasterPid, start } from '../processes.ts';
import { besideDlt } from './pipelines-dlt.ts';
import { firstLoad } from './pipelines-first-load.ts';
import { growth } from './pipelines-growth.ts';
import { onWorker } from './pipelines-worker.ts';

// npm run bench -- pipelines [--rows 1000000 --runs 3 --parts layers,dlt,growth --dlt-rows 100000]
// --parts worker: compares a worker's incremental loads with dlt's, on the table named by --beside-dlt.
// --parts first-load: [--rows 3000000 --memory 400MB --without-dlt]
// --parts growth, or trino (the growth benchmark on a real Trino; needs Java 24 and `weed`):
// [--tables narrow:300000,narrow:3000000,wide:100000 --days 30 --memory 400MB|default --beside-dlt
// narrow:3000000]
const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '1000000' },
    runs: { type: 'string', default: '3' },
    parts: { type: 'string', default: 'layers,dlt,growth' },
    tables: { type: 'string', default: 'narrow:300000,narrow:3000000,wide:100000' },
    days: { type: 'string', default: '30' },
    memory: { type: 'string', default: '400MB' },
    'beside-dlt': { type: 'string', default: 'narrow:3000000' },
    'without-dlt': { type: 'boolean', default: false },
    'dlt-rows': { type: 'string', default: '100000' },
  },
});
const rows = Number(values.rows);
const runs = Number(values.runs);
const run = promisify(execFile);
const scratch = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
const script = join(import.meta.dirname, 'pipelines-process.ts');

type Figures = Record<string, number> & { cpuSeconds: number; peakMb: number };

const postgres = await startEmbeddedPostgres({ home: join(scratch, 'home'), durable: false });
const standIn = await start([join(import.meta.dirname, 'pipelines-stand-in.ts')], {});
const base = `http://127.0.0.1:${standIn.line['port']}`;

const freshDatabase = async (server = postgres.url): Promise<string> => {
  const name = `bench_${Date.now()}`;
  const client = new pg.Client({ connectionString: server });
  await client.connect();
  await client.query(`CREATE DATABASE ${name}`);
  await client.end();
  const url = new URL(server);
  url.pathname = `/${name}`;
  const pool = openPool({ url: url.href, max: 1 });
  await migrate(pool, await readMigrations());
  await pool.end();
  return url.href;
};

const measure = async (part: string, url: string, folder: string, count = rows): Promise<Figures> => {
  const { stdout } = await run(process.execPath, [script, part, base, url, folder, String(count)]);
  return JSON.parse(stdout) as Figures;
};

const best = (results: readonly Figures[]): Figures =>
  results.toSorted((a, b) => (a['seconds'] ?? 0) - (b['seconds'] ?? 0))[0] as Figures;

const shown = (name: string, { seconds = 0, cpuSeconds, peakMb }: Figures): string =>
  `${name.padEnd(22)} ${seconds.toFixed(2).padStart(7)} s ${cpuSeconds.toFixed(2).padStart(7)} s CPU ${Math.round(
    rows / seconds,
  )
    .toLocaleString('en-US')
    .padStart(11)} rows/s ${peakMb.toFixed(0).padStart(6)} MB peak`;

const layers = async (): Promise<void> => {
  console.log(`${machine()}; ${rows} rows over ${Math.ceil(rows / 500)} pages; best of ${runs}`);
  const floors: Figures[] = [];
  const bronzes: Figures[] = [];
  let url = '';
  let folder = '';
  for (let turn = 0; turn < runs; turn++) {
    floors.push(await measure('floor', '', ''));
    url = await freshDatabase();
    folder = join(scratch, `run-${turn}`);
    bronzes.push(await measure('bronze', url, folder));
  }
  const [floor, bronze] = [best(floors), best(bronzes)];
  console.log(`${((floor['bytes'] ?? 0) / 1e6).toFixed(0)} MB of responses`);
  console.log(shown('floor', floor));
  console.log(
    `${shown('bronze', bronze)}, ${((bronze['seconds'] ?? 0) / (floor['seconds'] ?? 1)).toFixed(2)} times the floor (CPU ${(bronze.cpuSeconds / floor.cpuSeconds).toFixed(2)})`,
  );
  console.log(shown('silver', await measure('silver', url, folder)));
  console.log(shown('gold', await measure('gold', url, folder)));
  const small = await measure('bronze', await freshDatabase(), join(scratch, 'small'), rows / 4);
  console.log(
    `bronze of a quarter of the rows: ${small.peakMb.toFixed(0)} MB peak, of all ${bronze.peakMb.toFixed(0)} MB`,
  );
  const idle = await measure('idle', await freshDatabase(), join(scratch, 'idle'));
  console.log(
    `50 tables: nothing due ${idle['nothingDue']?.toFixed(2)} s, all fetched again with no changes ${idle['nothingNew']?.toFixed(2)} s`,
  );
};

/** Runs `part` on a separate PostgreSQL with durable commits, since dlt's commits are durable too. */
const durably = async (
  part: (server: { postgresPid: number; freshDatabase: () => Promise<string> }) => Promise<void>,
): Promise<void> => {
  const { url, stop } = await startEmbeddedPostgres({ home: join(scratch, 'durable') });
  const pool = openPool({ url, max: 1 });
  const postgresPid = await postmasterPid(pool);
  await pool.end();
  await part({ postgresPid, freshDatabase: () => freshDatabase(url) }).finally(stop);
};

const growthOptions = {
  tables: values.tables.split(','),
  days: Number(values.days),
  env: values.memory === 'default' ? {} : { LAKE_MEMORY: values.memory },
  besideDlt: values['beside-dlt'],
  scratch,
};

/** Runs the growth benchmark on a real local Trino and S3 server. The figures cover only Lastro's process. */
const growthOnTrino = async (): Promise<void> => {
  const url = await freshDatabase();
  const { env, stop } = await startLakeCluster(url);
  const options = { ...growthOptions, env: { ...growthOptions.env, ...env }, besideDlt: undefined };
  await growth({ ...options, postgresPid: 0, freshDatabase: async () => url }).finally(stop);
};

try {
  for (const part of values.parts.split(',')) {
    if (part === 'layers') await layers();
    else if (part === 'dlt')
      await durably((server) =>
        besideDlt({ ...server, base, scratch, rows: Number(values['dlt-rows']), runs }),
      );
    else if (part === 'growth') await durably((server) => growth({ ...server, ...growthOptions }));
    else if (part === 'worker') await durably((server) => onWorker({ ...server, ...growthOptions }));
    else if (part === 'first-load')
      await durably((server) =>
        firstLoad({ ...server, ...growthOptions, rows, withDlt: !values['without-dlt'] }),
      );
    else if (part === 'trino') await growthOnTrino();
    else throw new Error(`--parts: expected layers, dlt, growth, worker, first-load, trino, found ${part}`);
  }
} finally {
  await standIn.stop();
  await postgres.stop();
  await rm(scratch, { recursive: true, force: true });
}
