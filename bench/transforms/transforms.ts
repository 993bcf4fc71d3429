import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { loadTable, planFiles, scanPlan } from '../../src/lake/lake.ts';
import { describeMachine, jobLimits } from '../../src/lake/limits.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { quoteText } from '../../src/platform/duckdb/session.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../test/services/builders/transforms.ts';
import { machine, quantile } from '../machine.ts';
import { measure } from '../processes.ts';

// Times the first build of a SQL file beside DuckDB's COPY of the same query, from the same files, to Parquet with
// the same compression. Both run in this process, so start-up is left out.
// npm run bench -- transforms [--rows 3000000] [--runs 5]

const { values } = parseArgs({
  options: { rows: { type: 'string', default: '3000000' }, runs: { type: 'string', default: '5' } },
});
const [rows, runs] = [Number(values.rows), Number(values.runs)];

const sales = `SELECT range AS id, (hash(range) % 200000)::BIGINT AS cliente, 'produto ' || range % 40 AS produto,
  TIMESTAMPTZ '2026-01-01 00:00:00+00' + to_seconds(range * 8640000 // ${rows}) AS em,
  (hash(range + 1) % 100000 * 0.01)::DECIMAL(18, 2) AS valor FROM range(${rows})`;

const eachRow =
  'SELECT id, cliente, upper(produto) AS produto, em::DATE AS dia, valor * 0.97 AS liquido FROM loja.vendas';
const cases = [
  {
    name: 'totals by day and product',
    header: '-- key: dia, produto',
    sql: 'SELECT em::DATE AS dia, produto, sum(valor) AS total, count(*) AS n FROM loja.vendas GROUP BY ALL',
  },
  {
    name: 'a running total for each row',
    sql: 'SELECT id, cliente, sum(valor) OVER (PARTITION BY cliente ORDER BY id) AS acumulado FROM loja.vendas',
  },
  { name: 'every row', sql: eachRow },
  { name: 'every row, with a key', header: '-- key: id', sql: eachRow },
  {
    name: 'every row, in 100 partitions',
    header: '-- partition: dia',
    sql: eachRow,
    copy: ', PARTITION_BY dia',
  },
];

type Timing = { readonly seconds: number; readonly cpuSeconds: number };

const timed = async (work: () => Promise<unknown>): Promise<Timing> => {
  const [begun, cpu] = [performance.now(), process.cpuUsage()];
  await work();
  const { user, system } = process.cpuUsage(cpu);
  return { seconds: (performance.now() - begun) / 1e3, cpuSeconds: (user + system) / 1e6 };
};

await using cleanup = new AsyncDisposableStack();
const home = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'))).path;
const server = await startEmbeddedPostgres({ home });
cleanup.defer(server.stop);
await measure(
  process.execPath,
  [join(import.meta.dirname, '../../src/entry/lastro.ts'), 'schema', 'upgrade'],
  {
    env: { LASTRO_HOME: home, DATABASE_URL: server.url },
  },
);

const pool = openPool({ url: server.url, max: 4 });
cleanup.defer(() => pool.end());
const fixture = await pipelineFixture(pool);
cleanup.defer(fixture.close);
const deps = {
  ...fixture.deps,
  lake: { ...fixture.lake, limits: jobLimits(parseConfig(process.env), await describeMachine(home)) },
};
await cleanup.use(await openTransforms({ deps }, {})).put('loja.vendas', sales);
const source = cleanup.use(
  await scanPlan(deps, await planFiles(deps.lake, await loadTable(deps.lake, 'loja.vendas'))),
);

console.log(`${machine()}; ${rows} rows; median of ${runs}`);
for (const [index, { name, header = '', sql, copy = '' }] of cases.entries()) {
  const [ours, theirs]: [Timing[], Timing[]] = [[], []];
  for (let round = 0; round < runs; round++) {
    await using folder = await openTransforms(
      { deps },
      { [`bench/t${index}_${round}.sql`]: `${header}\n${sql}` },
    );
    const { session } = folder.deps;
    const query = sql.replace('loja.vendas', () => source.relation);
    const target = quoteText(join(session.folder, 'peer'));

    theirs.push(
      await timed(() =>
        session.connection.run(`COPY (${query}) TO ${target} (FORMAT parquet, COMPRESSION zstd${copy})`),
      ),
    );
    ours.push(
      await timed(async () => {
        const [outcome] = await folder.run();
        if (outcome?.state !== 'done') throw new Error(JSON.stringify(outcome));
      }),
    );
  }

  const compared = (field: keyof Timing): string => {
    const [own = 0, peer = 0] = [ours, theirs].map((all) =>
      quantile(
        all.map((each) => each[field]),
        0.5,
      ),
    );
    return `${own.toFixed(2)} s, ${(own / peer).toFixed(2)} x DuckDB's`;
  };
  console.log(`${name}: ${compared('seconds')}; CPU ${compared('cpuSeconds')}`);
}
