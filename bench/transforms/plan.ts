// npm run bench -- plan [--tables 50] [--rows 1000000] [--tests 20] [--runs 3] [--memory 400MB]
// Times `lastro plan` against the pass that applies the same change, and `lastro test` against `lastro sql 'select 1'`.
import { execFileSync } from 'node:child_process';
import { chmod, glob, mkdir, mkdtempDisposable, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { writeFiles } from '../../test/services/builders/transforms.ts';
import { machine } from '../machine.ts';
import { checkout, type Measured, measure, median } from '../processes.ts';

const { values } = parseArgs({
  options: {
    tables: { type: 'string', default: '50' },
    rows: { type: 'string', default: '1000000' },
    tests: { type: 'string', default: '20' },
    runs: { type: 'string', default: '3' },
    memory: { type: 'string', default: '400MB' },
  },
});

await using opened = new AsyncDisposableStack();
const { path: folder } = opened.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-')));
await chmod(folder, 0o755);
await mkdir(join(folder, 'store'));
const server = await startEmbeddedPostgres({ home: join(folder, 'database') });
opened.defer(server.stop);

await mkdir(join(checkout, 'portal/dist'), { recursive: true });
execFileSync(process.execPath, ['scripts/build-package.ts'], { cwd: checkout, stdio: 'inherit' });

const config = join(folder, 'config');
const env = {
  DATABASE_URL: server.url,
  OBJECT_STORE: `file://${folder}/store`,
  PERSON_ID_KEY: 'ab'.repeat(32),
  LASTRO_CONFIG: config,
  LASTRO_HOME: join(folder, 'home'),
  LAKE_MEMORY: values.memory,
};
const lastro = async (expected: string, ...args: string[]): Promise<Measured> => {
  const measured = await measure(process.execPath, [join(checkout, 'dist/src/entry/lastro.js'), ...args], {
    env,
  });
  if (!measured.stdout.includes(expected)) throw new Error(`lastro ${args[0]} printed: ${measured.stdout}`);
  return measured;
};
const pass = (): Promise<Measured> => lastro('vendas', 'worker', '--role', 'data', '--once');

const pipeline = (field: string, ignored: string): string => `
const sale = (id) => ({ id, dia: '2024-01-' + (10 + (id % 20)), loja: 'loja ' + (id % 300), bruto: id % 997 + 1, liquido: id % 997 + 0.5 });
const read = async ({ next }) => {
  const [start, end] = [Number(next), Math.min(Number(next) + 20000, ${values.rows})];
  const page = Array.from({ length: end - start }, (_, at) => sale(start + at));
  return { body: Buffer.from(JSON.stringify(page)), address: 'page ' + start, next: end < ${values.rows} ? String(end) : null };
};
export default ({ definePipeline }) => definePipeline({
  name: 'vendas', about: 'Sales', windows: { full: true, every: 'day' }, source: { kind: 'custom', name: 'sales', read },
  silver: { key: ['id'], ignore: ['${ignored}'],
    columns: { id: { type: 'long' }, dia: { type: 'date' }, loja: { type: 'string' }, valor: { type: 'decimal(12,2)', from: '${field}' } } },
});`;

// Every fifth SQL file reads the table that changes. Each test goes from a response to the first of them.
const files: Record<string, string> = { 'pipelines/vendas.ts': pipeline('bruto', 'liquido') };
for (let table = 1; table < Number(values.tables); table++) {
  const reader = `-- key: dia\nSELECT dia, sum(valor) * ${table} AS total FROM silver.vendas GROUP BY dia`;
  files[`transforms/gold/t${table}.sql`] = table % 5 === 1 ? reader : `SELECT ${table} AS n`;
}
for (let test = 1; test <= Number(values.tests); test++) {
  const response = `[{ id: 1, dia: 2024-01-10, loja: a, bruto: ${test}, liquido: ${test} }]`;
  files[`tests/t${test}.yml`] =
    `given: { bronze.vendas: [${response}] }\nexpect: { gold.t1: [{ total: ${test} }] }`;
}
await writeFiles(config, files);
await pass();

const timed: Record<'plan' | 'pass' | 'test' | 'query', Measured[]> = {
  plan: [],
  pass: [],
  test: [],
  query: [],
};
for (let run = 0; run < Number(values.runs); run++) {
  const edited = run % 2 === 0 ? pipeline('liquido', 'bruto') : pipeline('bruto', 'liquido');
  await writeFiles(config, { 'pipelines/vendas.ts': edited });

  timed.plan.push(await lastro(`"changed":${values.rows},`, 'plan', '--json'));
  timed.pass.push(await pass());
  timed.test.push(await lastro('passed.', 'test'));
  timed.query.push(await lastro('1', 'sql', 'select 1'));
}

for await (const file of glob(join(folder, 'store/**/*.parquet'))) await rm(file);
const idle = await lastro('No table would change', 'plan');

const compare = (one: keyof typeof timed, other: keyof typeof timed, limit: number): string => {
  const [a, b] = [median(timed[one]), median(timed[other])];
  const ratio = `${(a.seconds / b.seconds).toFixed(2)}x (limit ${limit})`;
  return `${one} ${a.seconds.toFixed(2)} s, ${other} ${b.seconds.toFixed(2)} s: ${ratio}`;
};
console.log(machine());
console.log(`${values.tables} tables, ${values.rows} rows change: ${compare('plan', 'pass', 1.5)}`);
console.log(
  `peak memory of the plan's process: ${Math.round(median(timed.plan).peakMb)} MB, with LAKE_MEMORY=${values.memory}`,
);
console.log(`no change, and all data files deleted: ${idle.seconds.toFixed(2)} s`);
console.log(`${values.tests} tests: ${compare('test', 'query', 10)}`);
