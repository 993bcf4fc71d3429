import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { startMariaDb } from '../../test/services/servers/mysql.ts';
import { installRelease, type Version } from '../../test/upgrade/releases.ts';
import { machine } from '../machine.ts';
import { type Measured, measure, median } from '../processes.ts';

// npm run bench -- database-first-read [--sizes 500000,5000000 --servers postgres,mariadb --release 0.6.0 --runs 3]
// Times the first run of a proposed pipeline, with its comparison, on tables whose cursor has no index. With --release,
// also times `lastro load` of the first table beside that release. Whole processes are timed. --memory sets LAKE_MEMORY.
const { values } = parseArgs({
  options: {
    sizes: { type: 'string', default: '500000,5000000' },
    servers: { type: 'string', default: 'postgres,mariadb' },
    memory: { type: 'string' },
    release: { type: 'string' },
    runs: { type: 'string', default: '3' },
  },
});
const sizes = values.sizes.split(',').map(Number);

await using scratch = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
await using opened = new AsyncDisposableStack();
const postgres = await startEmbeddedPostgres({ home: join(scratch.path, 'postgres') });
opened.defer(postgres.stop);
const pool = opened.adopt(openPool({ url: postgres.url }), (each) => each.end());

type Source = { readonly url: string; readonly create: (table: string, rows: number) => Promise<unknown> };
type Lastro = (source: Source, ...args: string[]) => Promise<Measured>;

const tableSql = (table: string, age: string, numbers: string): string =>
  `CREATE TABLE ${table} (id bigint PRIMARY KEY, cliente varchar(60), valor decimal(14,2), updated_at timestamp NOT NULL);
   INSERT INTO ${table} SELECT seq, concat('Comércio São João ', seq % 50000), seq % 99991 / 100.0, now() - ${age} FROM ${numbers}`;

const openSource = async (server: string): Promise<Source> => {
  const seconds = '(seq * 7919 % 30000001)';
  if (server === 'postgres') {
    const create: Source['create'] = (table, rows) =>
      pool.query(
        `${tableSql(table, `${seconds} * interval '1 s'`, `generate_series(1::int8, ${rows}) seq`)}; ANALYZE ${table}`,
      );
    return { url: postgres.url, create };
  }

  const { url, run, close } = await startMariaDb(['--innodb-buffer-pool-size=512M']);
  opened.defer(close);
  return {
    url,
    create: (table, rows) => run(tableSql(table, `INTERVAL ${seconds} SECOND`, `seq_1_to_${rows}`)),
  };
};

/** Gives a checkout a home and a database of its own. */
const install = async (name: string, checkout: string): Promise<Lastro> => {
  await pool.query(`CREATE DATABASE ${name}`);
  const DATABASE_URL = Object.assign(new URL(postgres.url), { pathname: name }).href;
  const env = { LASTRO_HOME: join(scratch.path, name), LAKE_MEMORY: values.memory, DATABASE_URL };
  const entry = join(checkout, 'src/entry/lastro.ts');

  await measure(process.execPath, [entry, 'schema', 'upgrade'], { env });
  return ({ url }, ...args) => measure(process.execPath, [entry, ...args], { env: { ...env, ERP_URL: url } });
};

const current = await install('lastro_current', join(import.meta.dirname, '../..'));
const released =
  values.release && (await install('lastro_released', installRelease(values.release as Version)));

const firstRead = async (source: Source, table: string, rows: number): Promise<Measured> => {
  await source.create(table, rows);
  const folder = join(scratch.path, 'pipelines');
  await current(
    source,
    'pipeline',
    'new',
    table,
    '--from',
    source.url,
    '--source-table',
    table,
    '--folder',
    folder,
  );

  const run = await current(source, 'pipeline', 'run', table);
  const isComplete =
    run.stdout.replaceAll(',', '').includes(` ${rows} new`) && !run.stdout.includes('check "');
  if (!isComplete) throw new Error(`expected ${rows} new rows that equal the source, found: ${run.stdout}`);
  return run;
};

const compareLoads = async (source: Source, table: string, peer: Lastro): Promise<void> => {
  const [own, theirs]: [Measured[], Measured[]] = [[], []];
  for (let run = 0; run < Number(values.runs); run++) {
    const args = ['load', source.url, '--source-table', table, '--table', `bench.${table}_${run}`];
    own.push(await current(source, ...args));
    theirs.push(await peer(source, ...args));
  }

  const [{ seconds, cpuSeconds }, before] = [median(own), median(theirs)];
  console.log(
    `  load of ${sizes[0]} rows: ${seconds.toFixed(2)} s, ${(seconds / before.seconds).toFixed(2)}x ${values.release}; CPU ${(cpuSeconds / before.cpuSeconds).toFixed(2)}x`,
  );
};

console.log(machine());
for (const server of values.servers.split(',')) {
  const source = await openSource(server);
  let baseline: number | undefined;

  console.log(server);
  for (const rows of sizes) {
    const { seconds, peakMb } = await firstRead(source, `${server}${rows}`, rows);
    baseline ??= seconds;
    console.log(
      `  first read of ${rows} rows: ${seconds.toFixed(1)} s (${(seconds / baseline).toFixed(1)}x), ${peakMb.toFixed(0)} MB`,
    );
  }
  if (released) await compareLoads(source, `${server}${sizes[0]}`, released);
}
