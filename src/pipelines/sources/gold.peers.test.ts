import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Sandbox, startSandbox } from '../../../sandbox/sandbox.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { startTrinoServer, type TrinoServer } from '../../../test/services/servers/trino-server.ts';
import { openTrinoEngine } from '../../lake/engines/trino.ts';
import { formatTableName } from '../../lake/iceberg/catalog.ts';
import { listTables } from '../../lake/iceberg/tables.ts';
import type { LakeEngine } from '../../lake/query/engine.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { openTransport } from '../extract/http.ts';
import { loadPipelines } from '../registry.ts';
import type { PipelineRun } from '../run.ts';

let home: string;
let sandbox: Sandbox;
let database: TestDatabase;
let fixture: PipelineFixture;
let trino: TrinoServer;
let engines: { duckdb: LakeEngine; trino: LakeEngine };
let pipelines: Pipeline[];
const notices: string[] = [];
const transport = openTransport();

/** Returns the pipeline starting on the given day, without the rate limit that only the real APIs need. */
const from = (pipeline: Pipeline, first: string): Pipeline => {
  if (pipeline.source.kind !== 'http') return pipeline;
  const { rateLimit: _, ...source } = pipeline.source;
  const windows = Array.isArray(pipeline.windows)
    ? pipeline.windows.map((cadence) => ({ ...cadence, from: first }))
    : pipeline.windows;
  return { ...pipeline, source, windows };
};

const apis = { BCB_SGS_URL: 'sgs', BCB_PTAX_URL: 'ptax', IBGE_URL: 'ibge', BRASILAPI_URL: 'brasilapi' };

const runAll = async (at: string, engine: LakeEngine): Promise<PipelineRun[]> => {
  fixture.setClock(at);
  const env = Object.fromEntries(
    Object.entries(apis).map(([name, api]) => [name, `${sandbox.url}/apis/${api}`]),
  );
  const runs: PipelineRun[] = [];
  for (const pipeline of pipelines)
    runs.push(
      await fixture.run(
        pipeline,
        {},
        {
          send: transport.send,
          env,
          pipelines,
          notice: ({ message }) => notices.push(message),
          queryEngine: engine === engines?.trino ? async () => engine : undefined,
        },
      ),
    );
  return runs;
};

const now = '2026-06-24T05:00:00Z';
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-gold-peers-'));
  sandbox = await startSandbox({ port: 0, home, companies: 1, clock: () => new Date(now) });
  database = await testDatabase();
  pipelines = (await loadPipelines(undefined)).listed.map(({ pipeline }) =>
    from(pipeline, pipeline.name === 'bcb_ptax' ? '2026-03-20' : '2020-01-01'),
  );
  fixture = await pipelineFixture(database.pool, { pipelines, at: now });
  const duckdb = await fixture.deps.engine();
  await runAll(now, duckdb);
  trino = await startTrinoServer(database.url, fixture.folder);
  engines = { duckdb, trino: openTrinoEngine({ url: trino.url, user: 'ana', catalog: 'lake' }) };
}, 1_800_000);
afterAll(async () => {
  await engines?.trino.close();
  await trino?.stop();
  await fixture.close();
  await database.drop();
  await transport.close();
  await sandbox.close();
  await rm(home, { recursive: true, force: true });
});

/** Returns a query's column names and its rows as sorted JSON strings. */
const answer = async (engine: LakeEngine, sql: string): Promise<{ columns: string[]; rows: string[] }> => {
  const batches = await Array.fromAsync(engine.query(sql));
  return {
    columns: (batches[0]?.columns ?? []).map(({ name }) => name),
    rows: batches.flatMap((batch) => batch.rows.map((row) => JSON.stringify(row))).sort(),
  };
};

const same = async (sql: string): Promise<number> => {
  const [here, there] = [await answer(engines.duckdb, sql), await answer(engines.trino, sql)];
  expect(there, sql).toEqual(here);
  return here.rows.length;
};

describe('built-in pipelines on a real Trino', () => {
  it('reads the same rows from every bronze, silver and gold table on Trino as on DuckDB', async () => {
    const names = (await listTables(fixture.lake)).map(formatTableName);
    expect(names.filter((name) => name.startsWith('gold.')).length).toBeGreaterThanOrEqual(6);
    for (const name of names) {
      const [namespace = '', table = ''] = name.split('.');
      await same(`SELECT * FROM "${namespace}"."${table}"`);
    }
  });

  it('returns the same rows for every gold query and SQL check on Trino as on DuckDB', async () => {
    let rows = 0;
    for (const { gold = [], checks = [] } of pipelines) {
      for (const { sql } of gold) rows += await same(sql);
      for (const check of checks) if (check.kind === 'sql') await same(check.sql.replace(/;\s*$/, ''));
    }
    expect(rows).toBeGreaterThan(5_000);
  });

  it('Trino and DuckDB return the same first and last exchange rate of each year with min_by and max_by', () =>
    same(
      'SELECT year(data) AS ano, min_by(venda, data) AS primeira, max_by(venda, data) AS ultima FROM silver.bcb_ptax GROUP BY year(data)',
    ));

  it('rebuilding with Trino the gold tables that DuckDB built leaves all of them unchanged', async () => {
    await database.pool.query('DELETE FROM sql_models');
    const runs = await runAll('2026-06-24T03:00:00Z', engines.trino);
    const outcomes = runs.flatMap(({ gold }) => gold);
    const wanted = pipelines.flatMap(({ gold = [] }) => gold.map(({ name }) => name));
    expect(
      outcomes
        .filter(({ state }) => state === 'unchanged')
        .map(({ gold }) => gold)
        .sort(),
    ).toEqual(wanted.sort());
    expect(notices.filter((text) => text.includes('on DuckDB'))).toEqual([]);
  });
});
