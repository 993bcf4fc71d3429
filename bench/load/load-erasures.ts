import { randomBytes } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { cpfOf } from '../../sandbox/documents.ts';
import type { LoadSummary } from '../../src/load/summary.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate } from '../../src/platform/postgres/migrations.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { erasePeople } from '../erased-people.ts';
import { machine } from '../machine.ts';
import { checkout, type Measured, measure, median } from '../processes.ts';

// Times `lastro load --replace` of one file of customers in two installations, in turns: one without erasures, and one
// in which some of those customers were erased.

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '1000000' },
    erasures: { type: 'string', default: '1000' },
    runs: { type: 'string', default: '5' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write('npm run bench -- load-erasures [--rows 1000000] [--erasures 1000] [--runs 5]\n');
  process.exit(0);
}

const [rows, erasures, runs] = [Number(values.rows), Number(values.erasures), Number(values.runs)];

await using opened = new AsyncDisposableStack();
const folder = await mkdtemp(join(tmpdir(), 'lastro-load-erasures-'));
opened.defer(() => rm(folder, { recursive: true, force: true }));

const cpfAt = (id: number): string => cpfOf(100_000_001 + 37 * id);

const writeCustomers = async (name: string, ids: readonly number[]): Promise<string> => {
  const lines = ids.map(
    (id) =>
      `${id},${cpfAt(id)},Cliente ${id},cliente${id}@example.com,Rua ${id % 977},${id % 9_973}.25,2024-03-${10 + (id % 19)}`,
  );
  await writeFile(join(folder, name), `id,cpf,nome,email,endereco,limite,desde\n${lines.join('\n')}\n`);
  return join(folder, name);
};

const erasedIds = Array.from({ length: erasures }, (_, at) => Math.floor((at * rows) / erasures));
const few = await writeCustomers('few.csv', erasedIds);
const all = await writeCustomers('all.csv', [...Array(rows).keys()]);

const install = async (erased: readonly number[]) => {
  const lastro = join(checkout, 'src/entry/lastro.ts');
  const home = await mkdtemp(join(folder, 'home-'));
  const postgres = await startEmbeddedPostgres({ home });
  opened.defer(postgres.stop);
  const pool = openPool({ url: postgres.url, max: 4 });
  opened.defer(() => pool.end());
  await migrate(pool);

  const key = randomBytes(32).toString('hex');
  const env = { DATABASE_URL: postgres.url, LASTRO_HOME: home, PERSON_ID_KEY: key };
  const load = (file: string): Promise<Measured> => {
    const flags =
      '--table credito.clientes --personal cpf:delete,nome:hidden,email --replace --force --json'.split(' ');
    return measure(process.execPath, [lastro, 'load', file, ...flags], { env });
  };
  await load(few);
  const site = { erased: erased.length, load, results: [] as Measured[] };
  if (erased.length === 0) return site;

  const started = performance.now();
  await erasePeople(env, pool, erased.map(cpfAt));
  process.stderr.write(
    `${erased.length} erasures took ${Math.round((performance.now() - started) / 1000)} s\n`,
  );
  return site;
};

const sites = [await install([]), await install(erasedIds)] as const;
for (let run = 0; run < runs; run++)
  for (const { erased, load, results } of sites) {
    const result = await load(all);
    results.push(result);
    const loaded: LoadSummary = JSON.parse(result.stdout);
    if (loaded.rows !== rows - erased)
      throw new Error(`expected ${rows - erased} rows, found ${loaded.rows}`);
  }

process.stdout.write(`${machine()}\n`);
console.table(
  sites.map(({ erased, results }) => ({
    rows,
    erasures: erased,
    'median seconds': Number(median(results).seconds.toFixed(2)),
    'CPU seconds': Number(median(results).cpuSeconds.toFixed(2)),
    'ratio to no erasures': Number((median(results).seconds / median(sites[0].results).seconds).toFixed(2)),
  })),
);
