import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Dashboard } from '../src/client/openapi.ts';
import { openConfiguredLake, openEngine } from '../src/lake/lake.ts';
import { parseConfig } from '../src/platform/config.ts';
import { clientOf, loadRows, otherAreaReader, runCommand } from './desk-users.ts';
import { machine, quantile } from './machine.ts';
import { openDesk } from './orders/desk.ts';

// Times the shipped six-panel dashboard as the portal loads it, beside its queries on the engine of `lastro sql`,
// both without start-up. Then it times another area's order reads while the dashboard is loaded again and again.

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '1000000' },
    runs: { type: 'string', default: '9' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write('npm run bench -- dashboards [--rows 1000000] [--runs 9]\n');
  process.exit(0);
}
const [rows, runs] = [Number(values.rows), Number(values.runs)];

await using desk = await openDesk({});

const day = "DATE '2023-01-01' + (hash(i) % 900)::INT";
const tables = {
  'gold.variaveis_credito': `SELECT 'prop-' || i AS proposta_id, ${day} AS data_proposta,
    (1000 + hash(i + 1) % 200000)::DECIMAL(14, 2) AS valor, i % 10 < 7 AS aprovada,
    ['SP', 'RJ', 'MG', 'BA', 'PR'][1 + i % 5] AS uf, (200 + hash(i + 2) % 750)::INT AS pontuacao_bureau FROM range(${rows}) t(i)`,
  'gold.resultados_credito': `SELECT 'prop-' || i AS proposta_id, ${day} + 3 AS data_contrato,
    CASE WHEN i % 11 = 0 THEN ${day} + 150 END AS data_inadimplencia,
    (CASE WHEN i % 11 = 0 THEN -50000 ELSE 9000 END)::DECIMAL(18, 2) AS resultado FROM range(${rows}) t(i) WHERE i % 10 < 7`,
};
for (const [table, select] of Object.entries(tables))
  await loadRows(desk, select, '--table', table, '--readers', 'areas:CRD01');
await runCommand(desk, 'dashboard', 'apply', 'examples/dashboards/credito.yaml');

const analyst = await clientOf(desk, 'CRD01', 'lake:read');

const loadDashboard = async (): Promise<unknown[]> => {
  const { queries } = await analyst<Dashboard>('/v1/dashboards/credito');
  const results = queries.map(({ sql, parameters, timeZone }) =>
    analyst<{ rows: unknown[] }>('/v1/sql', { sql, parameters, timeZone }),
  );
  return (await Promise.all(results)).map((result) => result.rows);
};

const config = parseConfig(desk.settings);
const { lake, close } = await openConfiguredLake({ config, pool: desk.db, clock: () => new Date() });
const engine = await openEngine({ lake: async () => lake, config });
const { queries } = await analyst<Dashboard>('/v1/dashboards/credito');

const runQueries = async (): Promise<unknown[]> => {
  const results = [];
  for (const { sql, parameters: named, timeZone } of queries)
    results.push(
      (await Array.fromAsync(engine.query(sql, { named, timeZone }))).flatMap((batch) => batch.rows),
    );
  return results;
};

const timed = async (work: () => Promise<unknown>): Promise<number> => {
  const start = performance.now();
  await work();
  return performance.now() - start;
};

const firstMs = await timed(loadDashboard);
if (JSON.stringify(await loadDashboard()) !== JSON.stringify(await runQueries()))
  throw new Error('the dashboard and its queries gave different results');

const times = { dashboard: [] as number[], queries: [] as number[], reads: [] as number[] };
for (let run = 0; run < runs; run++) {
  times.dashboard.push(await timed(loadDashboard));
  times.queries.push(await timed(runQueries));
}
await engine.close();
await close();

const readOrder = await otherAreaReader(desk);

const done = new AbortController();
const loading = (async () => {
  for (let run = 0; run < runs; run++) await loadDashboard();
})().finally(() => done.abort());
while (!done.signal.aborted) {
  times.reads.push(await timed(readOrder));
  await sleep(20);
}
await loading;

const [dashboardMs, queriesMs] = [quantile(times.dashboard, 0.5), quantile(times.queries, 0.5)];
process.stdout.write(`${machine()}; ${rows.toLocaleString('en')} rows; median of ${runs}

| | Result | Limit |
|---|--:|--:|
| The six queries in \`lastro sql\` | ${queriesMs.toFixed(0)} ms | |
| The dashboard | ${dashboardMs.toFixed(0)} ms, ${(dashboardMs / queriesMs).toFixed(2)}× | 1.5× |
| Its first load, which starts the query process | ${firstMs.toFixed(0)} ms | |
| Another area's order reads meanwhile, p99 of ${times.reads.length} | ${quantile(times.reads, 0.99).toFixed(0)} ms | 200 ms |
`);
