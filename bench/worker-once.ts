// npm run bench -- worker-once [--tables 50] [--runs 7]
// Times a pass with nothing due against `lastro sql 'select 1'`: compiled, with a new LASTRO_HOME each time.
import { execFileSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startEmbeddedPostgres } from '../src/platform/postgres/embedded.ts';
import { machine } from './machine.ts';
import { checkout, type Measured, measure, median } from './processes.ts';

const { values } = parseArgs({
  options: { tables: { type: 'string', default: '50' }, runs: { type: 'string', default: '7' } },
});

await using opened = new AsyncDisposableStack();
const { path: folder } = opened.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-')));
await chmod(folder, 0o755);
const server = await startEmbeddedPostgres({ home: join(folder, 'database') });
opened.defer(server.stop);

await mkdir(join(checkout, 'portal/dist'), { recursive: true });
execFileSync(process.execPath, ['scripts/build-package.ts'], { cwd: checkout, stdio: 'inherit' });

const lastro = async (...args: string[]): Promise<Measured> =>
  measure(process.execPath, [join(checkout, 'dist/src/entry/lastro.js'), ...args], {
    env: {
      DATABASE_URL: server.url,
      OBJECT_STORE: `file://${folder}/store`,
      PERSON_ID_KEY: 'ab'.repeat(32),
      LASTRO_TRANSFORMS: join(folder, 'transforms'),
      LASTRO_PIPELINES: join(folder, 'pipelines'),
      LASTRO_HOME: await mkdtemp(join(folder, 'home-')),
      NODE_COMPILE_CACHE: undefined,
    },
  });

/** Repeats a pass until it finds nothing due. Maintenance is due in the first one, and then once an hour. */
const idlePass = async (): Promise<Measured> => {
  for (let attempt = 1; ; attempt++) {
    const passed = await lastro('worker', '--role', 'data', '--once', '--json');
    if (JSON.parse(passed.stdout).runs.length === 0) return passed;
    if (attempt === 3) throw new Error(`the passes keep finding work: ${passed.stdout}`);
  }
};

// All but one of the tables are transforms, since a pass must parse each of those to see whether it is stale.
for (const name of ['store', 'pipelines', 'transforms/gold'])
  await mkdir(join(folder, name), { recursive: true });
await writeFile(join(folder, 'rows.csv'), 'n\n1\n2\n');
for (let table = 1; table < Number(values.tables); table++) {
  await writeFile(
    join(folder, `transforms/gold/t${table}.sql`),
    `SELECT n + ${table} AS n FROM bench.source`,
  );
}
await lastro('load', join(folder, 'rows.csv'), '--table', 'bench.source');
await lastro('transform', 'run');

const passes: Measured[] = [];
const queries: Measured[] = [];
while (passes.length < Number(values.runs)) {
  passes.push(await idlePass());
  queries.push(await lastro('sql', 'select 1'));
}

const idle = median(passes);
const query = median(queries);
const ratio = (of: 'seconds' | 'cpuSeconds'): string => (idle[of] / query[of]).toFixed(1);
console.log(machine());
console.log(
  `${values.tables} tables, nothing due: ${idle.seconds.toFixed(2)} s; select 1: ${query.seconds.toFixed(2)} s`,
);
console.log(`${ratio('seconds')}x its time (limit 10), ${ratio('cpuSeconds')}x its CPU`);
console.log(`peak memory ${Math.round(Math.max(...passes.map(({ peakMb }) => peakMb)))} MB (limit 400)`);
