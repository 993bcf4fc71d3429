import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import autocannon from 'autocannon';
import giro from '../../examples/models/giro-pj.ts';
import { modelKit } from '../../src/models/definition/define.ts';
import { trainModel } from '../../src/models/lifecycle/train.ts';
import { auc, ks } from '../../src/models/scorecard/counts.ts';
import { fitScorecard } from '../../src/models/scorecard/fit-scorecard.ts';
import { promote } from '../../src/models/versions/roles.ts';
import { allRows, openDuckDb, quoteText } from '../../src/platform/duckdb/session.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate, readMigrations } from '../../src/platform/postgres/migrations.ts';
import { openPool, transaction } from '../../src/platform/postgres/pool.ts';
import { creditLake } from '../../test/models/credit-lake.ts';
import { openDesk } from '../../test/services/builders/desk.ts';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { machine, quantile } from '../machine.ts';

// npm run bench -- models [--rows 10000000 --parts figures,training,decisions]
const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '10000000' },
    parts: { type: 'string', default: 'figures,training,decisions' },
  },
});
const run = promisify(execFile);
const seconds = (from: number): number => (performance.now() - from) / 1_000;

/** Times AUC and KS over scores in a Parquet file, including the read, and compares with scikit-learn. */
const figures = async (): Promise<void> => {
  const session = await openDuckDb({ threads: 2 });
  try {
    const file = join(session.folder, 'scored.parquet');
    await session.connection.run(
      `COPY (SELECT (450 + hash(i) % 90 + hash(i, 1) % 90 - CASE WHEN hash(i, 2) % 10 = 0 THEN 40 ELSE 0 END)::INT AS score,
         hash(i, 2) % 10 = 0 AS bad FROM range(${Number(values.rows)}) r(i)) TO ${quoteText(file)} (FORMAT parquet)`,
    );
    const times: number[] = [];
    let found: number | undefined;
    for (let round = 0; round < 5; round++) {
      const start = performance.now();
      const rows = await allRows(
        session.connection,
        `SELECT score, count(*) FILTER (bad) AS bad, count(*) FILTER (NOT bad) AS good FROM ${quoteText(file)} GROUP BY score ORDER BY score`,
      );
      const bands = rows.map(({ good, bad }) => ({ good: Number(good), bad: Number(bad) }));
      found = auc(bands);
      ks(bands);
      times.push(seconds(start));
    }
    const own = Math.min(...times);
    console.log(`AUC and KS of ${values.rows} people, reading included: ${own.toFixed(3)} s (limit 0.5 s)`);
    const programs = await pythonPrograms('scikit-learn', '1.9.1');
    await run(join(programs, 'python'), ['-m', 'pip', 'install', '-q', 'pyarrow==26.0.1']);
    const { stdout } = await run(join(programs, 'python'), [
      join(import.meta.dirname, 'models-sklearn.py'),
      file,
    ]);
    const [read = 0, computed = 0, theirs = 0] = stdout.trim().split(' ').map(Number);
    console.log(
      `  scikit-learn, AUC alone: ${read.toFixed(3)} s to read and ${computed.toFixed(3)} s; ${((read + computed) / own).toFixed(0)} times as long; the values differ by ${Math.abs(theirs - (found ?? 0)).toExponential(1)}`,
    );
  } finally {
    await session.close();
  }
};

const training = async (): Promise<void> => {
  const session = await openDuckDb({ threads: 2 });
  try {
    const names = Array.from({ length: 20 }, (_, at) => `v${at}`);
    const columns = names.map((name, at) => `(hash(i, ${at}) % 1000)::DOUBLE AS ${name}`).join(', ');
    const odds = names.map((name, at) => `${name} * ${((at % 5) + 1) / 4_000}`).join(' + ');
    await session.connection.run(
      `CREATE TABLE people AS SELECT *, 1 AS _peso, (hash(i, 99) % 10000) / 10000.0 < 1 / (1 + exp(5.5 - (${odds}))) AS _mau
       FROM (SELECT i, ${columns} FROM range(50000) r(i))`,
    );
    const start = performance.now();
    const { card } = await fitScorecard(
      { connection: session.connection, relation: 'people' },
      names.map((name) => ({ name, kind: 'number' as const })),
    );
    console.log(
      `A card of ${card.characteristics.length} variables from 50,000 people and 20: ${seconds(start).toFixed(2)} s`,
    );
  } finally {
    await session.close();
  }
};

/** Times credit decisions over HTTP, including storing the evidence: sequentially, then at 300 per second. */
const decisions = async (): Promise<void> => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
  const postgres = await startEmbeddedPostgres({ home });
  const pool = openPool({ url: postgres.url });
  await migrate(pool, await readMigrations());
  const desk = await openDesk({
    worker: false,
    env: { RATE_LIMIT_PER_MINUTE: '1000000' },
    database: { url: postgres.url, pool, drop: () => pool.end() },
  });
  const lake = await creditLake(desk.db, { from: '2024-12-01', to: '2025-12-31' });
  try {
    const clock = (): Date => new Date();
    const model = giro(modelKit);
    const outbox = desk.parts.orders;
    const { version } = await trainModel(
      { ...lake, ...outbox, pool: desk.db, clock, refreshSources: async () => {} },
      model,
      {
        asOf: '2025-12-01',
        reason: 'bench',
      },
    );
    await transaction(desk.db, (tx) =>
      promote(outbox, tx, version, { by: 'bench', reason: 'bench', at: clock() }),
    );
    const body = JSON.stringify({
      applicationId: 'p-1',
      // Every variable is set, because an application with missing values goes to human review instead of
      // being decided automatically.
      variables: {
        pontuacao_bureau: 640,
        atrasos_12m: 1,
        consultas_3m: 2,
        uso_limite: 0.4,
        dias_de_caixa: 20,
        meses_atividade: 48,
        valor_por_faturamento: 0.2,
        setor: 'comercio',
      },
    });
    const headers = {
      authorization: `Bearer ${await desk.token('CRD01', 'models:decide')}`,
      'content-type': 'application/json',
    };
    const url = `${desk.url}/v1/models/${model.name}/decisions`;
    const times: number[] = [];
    for (let call = 0; call < 300; call++) {
      const start = performance.now();
      const answer = await fetch(url, { method: 'POST', headers, body });
      if (answer.status !== 201) throw new Error(await answer.text());
      await answer.arrayBuffer();
      if (call >= 100) times.push(performance.now() - start);
    }
    console.log(
      `One decision, evidence stored: ${quantile(times, 0.5).toFixed(1)} ms, 99 of 100 within ${quantile(times, 0.99).toFixed(1)} ms (limit 20 ms)`,
    );
    const load = await autocannon({
      url,
      method: 'POST',
      headers,
      body,
      connections: 16,
      duration: 10,
      overallRate: 300,
    });
    const unthrottled = await autocannon({
      url,
      method: 'POST',
      headers,
      body,
      connections: 16,
      duration: 10,
    });
    console.log(
      `  at 300 a second: ${load.latency.p50} ms, 99 of 100 within ${load.latency.p99} ms, ${load.non2xx + load.errors} failed; at most ${unthrottled.requests.average.toFixed(0)} a second`,
    );
  } finally {
    await lake.close();
    await desk.close();
    await postgres.stop();
    await rm(home, { recursive: true, force: true });
  }
};

console.log(machine());
const parts = { figures, training, decisions };
for (const part of values.parts.split(',')) {
  if (!Object.hasOwn(parts, part))
    throw new Error(`--parts: expected ${Object.keys(parts).join(', ')}, found ${part}`);
  await parts[part as keyof typeof parts]();
}
