import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Pool } from 'pg';
import { exportDeskChanges } from '../src/insights/export/export-desk.ts';
import {
  adoptionFigures,
  orderFigures,
  partnerFigures,
  stageFigures,
} from '../src/insights/figures/figures.ts';
import { type Period, periodBefore } from '../src/insights/figures/period.ts';
import { openCallCounter } from '../src/insights/insights.ts';
import { jdbcCatalog } from '../src/lake/catalog/jdbc.ts';
import { openDuckDbEngine } from '../src/lake/engines/duckdb.ts';
import { openFileCache } from '../src/lake/file-cache.ts';
import { openLake } from '../src/lake/iceberg/tables.ts';
import { guardTables } from '../src/lake/policies/guard-tables.ts';
import { readPolicies } from '../src/lake/policies/policies.ts';
import type { Guard } from '../src/lake/query/guard.ts';
import { silentLog } from '../src/platform/log.ts';
import { startEmbeddedPostgres } from '../src/platform/postgres/embedded.ts';
import { migrate, readMigrations } from '../src/platform/postgres/migrations.ts';
import { openPool } from '../src/platform/postgres/pool.ts';
import { openDirectoryStore } from '../src/platform/store/directory.ts';
import { machine } from './machine.ts';

// npm run bench -- insights [--orders 1000000]
const { values } = parseArgs({ options: { orders: { type: 'string', default: '1000000' } } });
const count = Number(values.orders);

/**
 * Inserts a year of orders up to the end of November 2026, with time-prefixed ids like real ones. Of every
 * 100, 84 have quorum, 11 do not, 2 are cancelled and 3 are open.
 */
const ordersSql = `
  INSERT INTO envelopes (envelope_id, area_id, status_envelope, plataforma_id, meio_assinatura_id, poder, requisitante_id,
    tipo_requisitante, numero_participantes, coro_completo, motivo_falha, pedido, parametros, prazo_decisao, data_criacao,
    criado_por, data_atualizacao, atualizado_por)
  SELECT 'ord_' || to_hex((extract(epoch FROM at) * 1000)::bigint) || lpad(i::text, 15, '0'), 'AREA' || i % 12,
    CASE WHEN i % 100 < 84 THEN 'concluido' WHEN i % 100 < 97 THEN 'falha' WHEN i % 100 < 99 THEN 'em_processamento' ELSE 'rascunho' END,
    (ARRAY['bankline', 'app', 'api'])[1 + i % 3], (ARRAY['digital', 'token'])[1 + i % 2], 'sign', lpad((i % 40000)::text, 14, '1'),
    'pessoa_juridica', 1 + i % 4,
    CASE WHEN i % 100 < 84 THEN true WHEN i % 100 < 95 THEN false END,
    CASE WHEN i % 100 BETWEEN 84 AND 94 THEN (ARRAY['no_grouping', 'all_reserved', 'no_channel_access'])[1 + i % 3]
         WHEN i % 100 IN (95, 96) THEN 'cancelada' END,
    '{}', '{}', at, at, 'bench', at, 'bench'
  FROM (SELECT i, timestamptz '2025-12-01 00:00:00-03' + i * (interval '364 days' / $1::int) AS at FROM generate_series(1, $1::int) i) o`;

const eventsSql = `
  INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor, detalhe)
  SELECT envelope_id, e.tipo, data_criacao + e.depois * interval '1 ms', 'bench', e.detalhe::jsonb
  FROM (SELECT *, right(envelope_id, 9)::int AS i FROM envelopes) o
  CROSS JOIN LATERAL (VALUES
    (1, 'order_created', 0, '{}'),
    (2, CASE WHEN i % 20 = 0 THEN 'waiting' END, 100, '{"reason": "waiting_partner", "partner": "powers"}'),
    (3, CASE WHEN status_envelope IN ('concluido', 'falha') THEN CASE WHEN coro_completo IS NULL THEN 'cancelled' ELSE 'decided' END END,
        200 + i % 1000 + CASE WHEN i % 20 = 0 THEN 60000 ELSE 0 END, '{}')) e (n, tipo, depois, detalhe)
  WHERE e.tipo IS NOT NULL ORDER BY envelope_id, e.n`;

/**
 * Records one simulated partner system call per order, through the code that counts such calls in production.
 */
const countCalls = async (pool: Pool): Promise<void> => {
  const prices = { powers: 0.2 };
  const first = Date.parse('2025-12-01T00:00:00-03:00');
  let i = 1;
  // A counter reads the date only when it opens or flushes, so each simulated day needs its own.
  for (let day = 0; i <= count; day++) {
    const clock = (): Date => new Date(first + day * 86_400_000);
    const counter = openCallCounter({ db: pool, clock, log: silentLog(), prices });
    for (; Math.floor((i * 364) / count) === day && i <= count; i++)
      counter.count({
        partner: i % 2 === 0 ? 'powers' : 'people',
        outcome: i % 50 === 0 ? 'timeout' : 'ok',
        milliseconds: 50 + ((i * 7) % 900),
        account: { flow: 'assembly', areaId: `AREA${i % 12}` },
      });
    await counter.close();
  }
};

/** Computes the expected figures for the calls of `countCalls` from individual rows. */
const callsSql = `
  SELECT CASE WHEN i % 2 = 0 THEN 'powers' ELSE 'people' END AS partner, count(*)::int AS calls,
    count(*) FILTER (WHERE i % 50 = 0)::int AS failures, CASE WHEN i % 2 = 0 THEN count(*)::int * 20 END AS "costCents",
    percentile_disc(0.5) WITHIN GROUP (ORDER BY 50 + i * 7 % 900)::int AS median
  FROM generate_series(1, $3::bigint) i
  WHERE date '2025-12-01' + (i * 364 / $3)::int BETWEEN $1 AND $2 GROUP BY i % 2 ORDER BY 1`;

const seconds = async <T>(work: () => Promise<T>): Promise<{ value: T; seconds: number }> => {
  const begun = performance.now();
  const value = await work();
  return { value, seconds: (performance.now() - begun) / 1_000 };
};

/** Runs `work` repeatedly and returns the median and maximum duration, in ms. */
const timeRepeatedly = async (
  work: () => Promise<unknown>,
  turns = 15,
): Promise<{ median: number; most: number }> => {
  const times: number[] = [];
  for (let turn = 0; turn < turns; turn++) times.push(1_000 * (await seconds(work)).seconds);
  times.sort((a, b) => a - b);
  return { median: times[turns >> 1] ?? 0, most: times.at(-1) ?? 0 };
};

const inPeriod = `(data_criacao AT TIME ZONE 'America/Sao_Paulo')::date BETWEEN $1 AND $2`;

/** Computes the expected order figures directly from the operational table. */
const ownFigures = async (pool: Pool, { from, to }: Period, key: string) => {
  const { rows } = await pool.query<Record<string, unknown>>(
    `SELECT ${key} AS key, count(*)::int AS orders, count(*) FILTER (WHERE coro_completo)::int AS quorum,
       count(*) FILTER (WHERE NOT coro_completo)::int AS "noQuorum",
       count(*) FILTER (WHERE status_envelope IN ('rascunho', 'em_processamento'))::int AS undecided
     FROM envelopes WHERE ${inPeriod} GROUP BY 1 ORDER BY 1`,
    [from, to],
  );
  return rows;
};

const compare = async (pool: Pool, period: Period): Promise<void> => {
  const figures = await orderFigures(pool, period);
  const groups = {
    byDay: `(data_criacao AT TIME ZONE 'America/Sao_Paulo')::date::text`,
    byArea: 'area_id',
    byPlatform: 'plataforma_id',
    byMethod: 'meio_assinatura_id',
  } as const;
  for (const [name, key] of Object.entries(groups) as [keyof typeof groups, string][]) {
    const found = figures[name]
      .map(({ key: of, orders, quorum, noQuorum, undecided }) => ({
        key: of,
        orders,
        quorum,
        noQuorum,
        undecided,
      }))
      .sort((a, b) => (a.key < b.key ? -1 : 1));
    assert.deepEqual(found, await ownFigures(pool, period, key), name);
  }
  const { rows: reasons } = await pool.query(
    `SELECT motivo_falha AS reason, count(*)::int AS orders FROM envelopes WHERE NOT coro_completo AND ${inPeriod}
     GROUP BY 1 ORDER BY 2 DESC, 1`,
    [period.from, period.to],
  );
  assert.deepEqual(figures.reasons, reasons);
  await compareAdoption(pool, period);
  await compareCalls(pool, period);
  const { decision } = await stageFigures(pool, period);
  const { rows: ended } = await pool.query<{ count: number; median: number }>(
    `SELECT count(*)::int AS count, percentile_disc(0.5) WITHIN GROUP (ORDER BY extract(epoch FROM d.data_evento - e.data_criacao) * 1000)::float8 AS median
     FROM envelopes e JOIN eventos_envelope d USING (envelope_id) WHERE d.tipo_evento = 'decided' AND ${inPeriod}`,
    [period.from, period.to],
  );
  assert.equal(decision.count, ended[0]?.count);
  expectStep(decision.medianMs, ended[0]?.median);
};

/**
 * Asserts that a reported median matches the exact one. The reported value is rounded up to a histogram
 * bucket, so it may be up to 12% higher.
 */
const expectStep = (found: number | null, exact: number | undefined): void => {
  const ratio = (found ?? 0) / (exact ?? 1);
  assert.ok(ratio >= 1 && ratio < 1.13, `expected the median within a step of 12%, found ${ratio} times it`);
};

const compareAdoption = async (pool: Pool, period: Period): Promise<void> => {
  const { items } = await adoptionFigures(pool, period);
  const { from, to } = periodBefore(period);
  const { rows } = await pool.query(
    `SELECT area_id AS "areaId", area_id AS name, min(dia)::text AS "firstDay", max(dia)::text AS "lastDay",
       count(DISTINCT dia) FILTER (WHERE atual)::int AS "activeDays", count(*) FILTER (WHERE atual)::int AS orders,
       count(*) FILTER (WHERE dia BETWEEN $3 AND $4)::int AS "previousOrders",
       count(DISTINCT plataforma_id) FILTER (WHERE atual)::int AS platforms,
       count(DISTINCT meio_assinatura_id) FILTER (WHERE atual)::int AS methods
     FROM (SELECT *, dia BETWEEN $1 AND $2 AS atual
           FROM (SELECT *, (data_criacao AT TIME ZONE 'America/Sao_Paulo')::date AS dia FROM envelopes) d WHERE dia <= $2) e
     GROUP BY 1 ORDER BY orders DESC, 1`,
    [period.from, period.to, from, to],
  );
  assert.deepEqual(items, rows);
};

const compareCalls = async (pool: Pool, period: Period): Promise<void> => {
  const { items } = await partnerFigures(pool, period);
  const { rows } = await pool.query<{ median: number }>(callsSql, [period.from, period.to, count]);
  const found = items
    .map(({ partner, calls, failures, costCents }) => ({ partner, calls, failures, costCents }))
    .sort((one, next) => (one.partner < next.partner ? -1 : 1));
  assert.deepEqual(
    found,
    rows.map(({ median, ...figures }) => figures),
  );
  for (const [index, { partner }] of found.entries())
    expectStep(items.find((item) => item.partner === partner)?.medianMs ?? null, rows[index]?.median);
};

const scratch = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
const postgres = await startEmbeddedPostgres({ home: join(scratch, 'home'), durable: false });
const pool = openPool({ url: postgres.url, max: 4 });
try {
  await migrate(pool, await readMigrations());
  await pool.query(ordersSql, [count]);
  await pool.query(eventsSql);
  await countCalls(pool);
  await pool.query('ANALYZE');
  console.log(`${machine()}; ${count.toLocaleString('en-US')} orders of a year`);

  const store = await openDirectoryStore(join(scratch, 'store'));
  const lake = openLake({ store, catalog: jdbcCatalog({ db: pool }) });
  const files = await openFileCache({ store, folder: join(scratch, 'files'), maxBytes: 1e10 });
  const exportChanges = () =>
    exportDeskChanges({
      pool,
      lake,
      files,
      folder: join(scratch, 'work'),
      signal: new AbortController().signal,
    });
  const first = await seconds(exportChanges);
  const copy = await seconds(() => pool.query(`COPY envelopes TO '${join(scratch, 'floor.csv')}'`));
  console.log(
    `first load ${first.seconds.toFixed(1)} s, ${(first.seconds / copy.seconds).toFixed(1)} times COPY of the table by PostgreSQL alone`,
  );
  await pool.query(
    `UPDATE envelopes SET status_envelope = 'falha', motivo_falha = 'cancelada' WHERE envelope_id IN
       (SELECT envelope_id FROM envelopes WHERE status_envelope = 'em_processamento' ORDER BY envelope_id DESC LIMIT 1000)`,
  );
  const change = await seconds(exportChanges);
  console.log(`1,000 changed orders in the lake after ${change.seconds.toFixed(2)} s`);

  const month: Period = { from: '2026-10-31', to: '2026-11-29', areas: null };
  const year: Period = { from: '2025-12-01', to: '2026-11-30', areas: null };
  for (const period of [month, year]) await compare(pool, period);
  console.log('figures equal those of SQL over the operational tables, for a month and a year');
  for (const [name, period] of Object.entries({ month, year })) {
    const times: string[] = [];
    for (const [what, read] of Object.entries({
      orders: orderFigures,
      partners: partnerFigures,
      stages: stageFigures,
      adoption: adoptionFigures,
    })) {
      const { median, most } = await timeRepeatedly(() => read(pool, period));
      times.push(`${what} ${median.toFixed(0)} ms (most ${most.toFixed(0)})`);
    }
    const plain = await timeRepeatedly(() => ownFigures(pool, period, 'area_id'), 3);
    console.log(
      `${name}: ${times.join(', ')}; one group by SQL over the orders ${plain.median.toFixed(0)} ms`,
    );
  }
  const engine = openDuckDbEngine({ open: async () => ({ lake, cache: files }) });
  const readers = { scopes: new Set(['lake:read']), granted: new Set<string>() };
  const policies = await readPolicies();
  const asReader = (...areas: string[]) =>
    guardTables(policies, { ...readers, areas: new Set(areas) }, async () => {});
  for (const view of ['gold.resultado_das_ordens', 'gold.tempo_por_etapa', 'gold.adocao_por_area']) {
    const countRows = (guard?: Guard) => () =>
      Array.fromAsync(engine.query(`SELECT count(*) FROM ${view}`, { guard }));
    const [free, all, one] = [
      await timeRepeatedly(countRows(), 5),
      await timeRepeatedly(countRows(asReader('*')), 5),
      await timeRepeatedly(countRows(asReader('AREA1')), 5),
    ];
    console.log(
      `${view} in DuckDB: ${free.median.toFixed(0)} ms; as somebody who sees all areas ${all.median.toFixed(0)} ms, one of twelve ${one.median.toFixed(0)} ms`,
    );
  }
  await engine.close();
} finally {
  await pool.end();
  await postgres.stop();
  await rm(scratch, { recursive: true, force: true });
}
