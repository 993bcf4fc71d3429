import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { cpfOf } from '../../sandbox/documents.ts';
import { register as loadCommands } from '../../src/load/cli.ts';
import { scoreBatch } from '../../src/models/batch/score-batch.ts';
import { defineModel } from '../../src/models/definition/define.ts';
import { openLakeReading } from '../../src/models/dependencies.ts';
import { cpfDigitSql } from '../../src/models/features/key-sql.ts';
import { trainModel } from '../../src/models/lifecycle/train.ts';
import { promote } from '../../src/models/versions/roles.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { quoteText } from '../../src/platform/duckdb/session.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate, readMigrations } from '../../src/platform/postgres/migrations.ts';
import { openPool, transaction } from '../../src/platform/postgres/pool.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { openDesk } from '../../test/services/builders/desk.ts';
import { machine, quantile } from '../machine.ts';

// node bench/models/features.ts [--customers 1000000]
const { values } = parseArgs({ options: { customers: { type: 'string', default: '1000000' } } });
const customers = Number(values.customers);

const asked = Array.from({ length: 500 }, (_, at) => Math.floor(((at + 0.5) * customers) / 500));
const cpf = `lpad((dez * 10 + ${cpfDigitSql('dez', 10)})::VARCHAR, 11, '0')`;
const rows = (each: number): string =>
  `(SELECT i, (1000000 + i) * 10 + ${cpfDigitSql('(1000000 + i)', 9)} AS dez FROM range(${customers}) c (i)), range(${each}) r (n)`;
const tables = {
  clientes: `SELECT i AS id, ${cpf} AS cpf, current_date - 100 AS dia,
    hash(i, 9) % 1000 < 300 - hash(i, 1) % 600 / 3 + 60 * (hash(i, 2) % 3) - hash(i, 3) % 100 AS mau FROM ${rows(1)}`,
  bureau: `SELECT ${cpf} AS cpf, current_date - (5 + 100 * n)::INT AS dia, (300 + hash(i, 1) % 600)::INT AS nota FROM ${rows(2)} ORDER BY dia, hash(i)`,
  // Each customer's third event is recent, because a decision is referred if a table has stopped receiving data.
  eventos: `SELECT ${cpf} AS cpf, now() - to_days((if(n = 2, 1, 101) + hash(i, n) % 60)::INT) AS dia,
    CASE WHEN n < hash(i, 2) % 3 THEN 'atraso' ELSE 'pago' END AS tipo FROM ${rows(3)} ORDER BY dia`,
  folha: `SELECT ${cpf} AS cpf, current_date - 110 AS dia, (1500 + 80 * (hash(i, 3) % 100))::INT AS salario FROM ${rows(1)} ORDER BY hash(i)`,
};

const source = { key: 'cpf', knownAt: 'dia' };
const variable = { kind: 'number', reason: 'Dado', source: 'bench' } as const;
const model = defineModel({
  name: 'bench',
  about: 'bench',
  area: 'CRD01',
  months: 3,
  applications:
    'SELECT id AS proposta_id, dia AS data_proposta, cpf, mau AS inadimplente FROM b.clientes WHERE id < 20000',
  customer: 'cpf',
  features: [
    { ...source, table: 'b.bureau', maxAgeDays: 90, values: { nota: { latest: 'nota' } } },
    {
      ...source,
      table: 'b.eventos',
      values: { atrasos: { aggregate: 'count', days: 180, where: { tipo: 'atraso' } } },
    },
    { ...source, table: 'b.folha', maxAgeDays: 365, values: { salario: { latest: 'salario' } } },
  ],
  variables: { nota: variable, atrasos: variable, salario: variable },
  approve: { maxProbability: 0.2 },
});

/** Returns the minimum CPU time and wall time of three runs, in seconds. */
const timed = async (work: () => Promise<unknown>) => {
  const runs: { cpu: number; wall: number }[] = [];
  for (let round = 0; round < 3; round++) {
    const [usage, start] = [process.cpuUsage(), performance.now()];
    await work();
    const { user, system } = process.cpuUsage(usage);
    runs.push({ cpu: (user + system) / 1e6, wall: (performance.now() - start) / 1e3 });
  }
  return { cpu: Math.min(...runs.map(({ cpu }) => cpu)), wall: Math.min(...runs.map(({ wall }) => wall)) };
};

console.log(machine());
await using opened = new AsyncDisposableStack();
const home = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
opened.defer(() => rm(home, { recursive: true, force: true }));
const postgres = await startEmbeddedPostgres({ home });
opened.defer(postgres.stop);
const pool = openPool({ url: postgres.url });
await migrate(pool, await readMigrations());
const desk = await openDesk({
  worker: false,
  env: { RATE_LIMIT_PER_MINUTE: '1000000' },
  database: { url: postgres.url, pool, drop: () => pool.end() },
});
opened.defer(() => desk.close());
const env = { LASTRO_HOME: desk.home };
const deps = {
  ...desk.parts.orders,
  ...(await openLakeReading(parseConfig(env), pool, opened)),
  pool,
  refreshSources: async () => {},
};
for (const [name, sql] of Object.entries(tables)) {
  const file = join(home, `${name}.parquet`);
  await deps.session.connection.run(`COPY (${sql}) TO ${quoteText(file)}`);
  await runCommand(
    loadCommands,
    ['load', file, '--table', `b.${name}`, '--readers', 'lake', '--personal', 'cpf'],
    { pool, env },
  );
}
const { version } = await trainModel(deps, model, { reason: 'bench' });
await transaction(pool, (tx) => promote(deps, tx, version, { by: 'bench', reason: 'bench', at: new Date() }));

const read = {
  clientes: ['id', 'cpf'],
  bureau: ['cpf', 'dia', 'nota'],
  eventos: ['cpf', 'dia', 'tipo'],
  folha: ['cpf', 'dia', 'salario'],
};
const scanBy = (use: (table: string, columns: string[]) => Promise<unknown>) =>
  timed(async () => {
    for (const [name, columns] of Object.entries(read)) await use(`b.${name}`, columns);
  });
const scan = await scanBy((table, columns) =>
  Array.fromAsync(deps.engine.query(`SELECT max(hash(${columns.join(', ')})) FROM ${table}`)),
);
const exported = await scanBy((table, columns) =>
  deps.engine.copyTo(`SELECT ${columns.join(', ')} FROM ${table}`, {
    file: join(home, 'scan.parquet'),
    format: 'parquet',
  }),
);
const timeBatch = (sql: string, at: 'application' | 'now') =>
  timed(() =>
    scoreBatch(deps, { version, sql, at, key: 'id', table: 'b.notas', personIdKey: Buffer.alloc(32) }),
  );
const batches = {
  'as of now': await timeBatch('SELECT id, cpf FROM b.clientes', 'now'),
  '--at application': await timeBatch('SELECT id, cpf, dia AS data_proposta FROM b.clientes', 'application'),
};

const shown = ({ cpu, wall }: typeof scan): string => `${wall.toFixed(2)} s (${cpu.toFixed(2)} s of CPU)`;
console.log(`Scan of ${customers} customers and ${6 * customers} feature rows: ${shown(scan)}`);
console.log(`Export of the same columns to Parquet: ${shown(exported)}`);
for (const [name, batch] of Object.entries(batches)) {
  const times = ({ cpu }: typeof scan): string => (batch.cpu / cpu).toFixed(1);
  console.log(
    `Batch ${name}: ${shown(batch)}; ${times(scan)} times the scan's CPU (target 8), ${times(exported)} times the export's`,
  );
}

const headers = {
  authorization: `Bearer ${await desk.token('CRD01', 'models:decide')}`,
  'content-type': 'application/json',
};
const decide = async (customer: number): Promise<number> => {
  const start = performance.now();
  const body = JSON.stringify({ applicationId: 'p', customer: cpfOf(1_000_000 + customer) });
  const response = await fetch(`${desk.url}/v1/models/bench/decisions`, { method: 'POST', headers, body });
  const text = await response.text();
  if (response.status !== 201 || JSON.parse(text).referred) throw new Error(text);
  return performance.now() - start;
};
console.log(`First decision by key, from the lake: ${(await decide(asked[0] ?? 0)).toFixed(0)} ms`);
// Wait while the server builds sorted copies of the feature tables.
await sleep(3_000 + customers / 50);
const [usage, times] = [process.cpuUsage(), [] as number[]];
for (const customer of asked) times.push(await decide(customer));
const { user, system } = process.cpuUsage(usage);
console.log(
  `Decision by key: median ${quantile(times, 0.5).toFixed(1)} ms, p99 ${quantile(times, 0.99).toFixed(1)} ms (limit 100 ms); ${((user + system) / 1e3 / times.length).toFixed(1)} ms of CPU each`,
);
