// @module-tag slow

import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../../test/services/builders/transforms.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import type { Notice } from '../../shared/notice.ts';
import { planTransforms } from '../../transforms/plan.ts';
import { listTransforms } from '../../transforms/status.ts';
import { listText, planText } from '../../transforms/text.ts';
import type { Cluster } from '../iceberg/cluster.ts';
import { QueryError } from '../query/engine.ts';
import { constructs } from './translation/constructs/constructs.ts';

let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
  await using folder = await openTransforms(fixture, {});
  await folder.put('banco.taxas', 'SELECT range AS id, range / range AS taxa FROM range(3)');
  await folder.put('banco.contas', 'SELECT 1 AS id, 1000.55::DECIMAL(18,2) AS saldo');
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
});

/** Opens transforms on a cluster that accepts every query without WITHIN GROUP, and fails when it must write. */
const onFailingCluster = async (
  name: Cluster['name'],
  files: Record<string, string>,
  failure = new QueryError('NOT_SUPPORTED: no writes'),
) => {
  const notices: string[] = [];
  const inserts: string[] = [];
  // The engine's answer to 1 + 0.25, which shows its decimal rule.
  const probe = { total: '1', isDown: false, count: 0 };
  const cluster: Cluster = {
    name,
    catalog: fixture.lake.catalog,
    publish: async () => {},
    engine: async () => ({
      async *query(sql) {
        if (sql.includes('WITHIN GROUP')) throw new QueryError('SYNTAX_ERROR: mismatched input');
        if (sql.includes("DECIMAL '0.25'")) {
          probe.count += 1;
          if (probe.isDown) throw new QueryError('unavailable', { fault: 'engine' });
          yield { columns: [], rows: [[probe.total]], truncated: false };
        }
        if (sql.startsWith('INSERT')) {
          inserts.push(sql);
          throw failure;
        }
        yield { columns: [], rows: [], truncated: false };
      },
    }),
  };

  const deps = {
    ...fixture.deps,
    lake: { ...fixture.lake, cluster },
    notice: ({ message }: Notice) => notices.push(message),
  };
  return { ...(await openTransforms({ deps }, files)), notices, inserts, probe };
};

it('builds a translated model on DuckDB if the cluster fails, and quotes no value in the notice', async () => {
  const files = {
    'falha/media.sql': 'SELECT avg(id)::INT AS n FROM banco.taxas\n-- alert: um\nSELECT n FROM result',
  };
  await using folder = await onFailingCluster(
    'trino',
    files,
    new QueryError("no memory for 'Ana'", { fault: 'engine' }),
  );

  expect(await folder.run()).toMatchObject([{ state: 'done', alerts: [{ values: 'n = 1' }] }]);
  expect(folder.notices).toEqual([
    'falha/media.sql runs on DuckDB: trino failed (no memory for …)',
    'falha/media.sql:2: the alert is evaluated on DuckDB: trino failed (no memory for …)',
  ]);
});

it('sends a portable model as it is written if its translation fails, and never to DuckDB', async () => {
  const sql = 'SELECT sum(id) AS n FROM banco.taxas';
  await using folder = await onFailingCluster('trino', { 'falha/soma.sql': sql });

  expect(await folder.run()).toMatchObject([{ state: 'failed' }]);
  expect(folder.inserts.map((insert) => insert.includes(sql))).toEqual([false, true]);
});

it('says in the list and in the plan where each model runs, and names the construct that keeps one on DuckDB', async () => {
  await using folder = await onFailingCluster('trino', {
    'onde/a.sql': '-- zone: America/Sao_Paulo\n-- dialect: portable\nSELECT id / 2 AS n FROM banco.taxas',
    'onde/b.sql': 'SELECT id FROM banco.taxas\n-- test: log\nFROM result WHERE exp(id) < 0',
    'onde/c.sql': 'SELECT round(n) AS n FROM onde.a',
  });
  const stays = 'runs on DuckDB: there is no exact translation for exp, in the test "log"';
  const plans = await planTransforms(folder.deps, { names: [], signal: new AbortController().signal });
  const list = listText(await listTransforms(folder.deps));

  expect(plans.map(planText)).toEqual(
    [
      'runs on Trino\n  if a value needs DuckDB or the engine fails: built on DuckDB',
      stays,
      'runs on Trino',
    ].map((text) => expect.stringContaining(text)),
  );
  expect(list).toMatch(/onde\.a .* trino/);
  expect(list).toContain(stays);
});

it('sends Athena new constructs only after its check, and none that differed', async () => {
  await using folder = await onFailingCluster('athena', {
    'athena/a.sql': 'SELECT id * 1.15 AS n FROM banco.taxas',
    'athena/b.sql': 'SELECT avg(id) AS n FROM banco.taxas',
    'athena/c.sql': 'SELECT round(taxa) AS n FROM banco.taxas',
  });
  const places = async () =>
    (await listTransforms(folder.deps)).flatMap(({ runsOn }) => runsOn?.reason ?? runsOn?.engine ?? []);
  const unchecked = expect.stringContaining('only after `lastro doctor --engine`');

  expect(await places()).toEqual(['athena', unchecked, unchecked]);
  await folder.run('athena.a');
  expect(folder.inserts).toEqual([expect.stringContaining("DECIMAL '1.15'")]);

  const passed = constructs.map(({ name }) => name).filter((name) => name !== 'round');
  await database.pool.query("INSERT INTO engine_checks VALUES ('athena ', $1, '{round}')", [passed]);
  expect(await places()).toEqual(['athena', 'athena', expect.stringContaining('round differed on athena')]);
});

it("reports DuckDB's error too, with its line, if both engines reject a model", async () => {
  await using folder = await onFailingCluster('trino', {
    'erro/nome.sql': 'SELECT mode() WITHIN GROUP (ORDER BY id) AS m,\nmax(txa) AS t FROM banco.taxas',
  });

  expect(await folder.run()).toMatchObject([
    {
      error: expect.stringMatching(/nome.sql:2: its model failed on trino: .*DuckDB rejects it too: .*"txa"/),
    },
  ]);
});

const tax = 'SELECT sum(saldo) * 0.000082 AS n FROM banco.contas';
const topTwo = 'SELECT id FROM (SELECT id FROM banco.taxas ORDER BY id DESC) LIMIT 2';

it('asks for the decimal rule once, and never sends as written what the engine would round', async () => {
  await using folder = await onFailingCluster('trino', {
    'iof/a.sql': tax,
    'iof/sem_traducao.sql': `${tax} WHERE id < ALL (SELECT 3)`,
  });

  expect(await folder.run()).toMatchObject([{ state: 'done' }, { state: 'done' }]);
  expect(folder.inserts.map((insert) => insert.includes(tax))).toEqual([false]);
  expect(folder.probe.count).toBe(1);
});

it('still retries wide arithmetic as written on an engine that keeps its scale', async () => {
  await using folder = await onFailingCluster('trino', { 'iof/antigo.sql': tax });
  folder.probe.total = '1.25';
  await folder.run();

  expect(folder.inserts.map((insert) => insert.includes(tax))).toEqual([false, true]);
});

it.each(['trino', 'athena'] as const)(
  'builds on DuckDB if %s does not tell its decimal rule',
  async (name) => {
    await using folder = await onFailingCluster(name, { [`iof/${name}.sql`]: tax });
    folder.probe.isDown = true;

    expect(await folder.run()).toMatchObject([{ state: 'done' }]);
    expect(folder.inserts).toEqual([]);
    expect(folder.notices).toEqual([`iof/${name}.sql runs on DuckDB: ${name} failed (unavailable)`]);
  },
);

it('warns of a portable model whose arithmetic the engine rounds', async () => {
  await using folder = await onFailingCluster('trino', {
    'iof/portavel.sql': `-- dialect: portable\n${tax}`,
  });
  await folder.run();

  expect(folder.inserts).toEqual([expect.stringContaining(tax)]);
  expect(folder.notices).toEqual([expect.stringContaining('It has decimal arithmetic wider than 38 digits')]);
});

it("keeps a LIMIT that relies on a subquery's order on DuckDB", async () => {
  await using folder = await onFailingCluster('trino', { 'ordem/a.sql': topTwo });
  await folder.run();

  expect(folder.inserts).toEqual([]);
  expect(await fixture.rows('ordem.a')).toEqual([{ id: '1' }, { id: '2' }]);
});

it('numbers the first rows of a subquery on DuckDB, and never on the cluster', async () => {
  await using folder = await onFailingCluster('trino', {
    'ordem/b.sql': 'SELECT row_number() OVER () AS n, id FROM (FROM banco.taxas ORDER BY id DESC LIMIT 2)',
  });
  await folder.run();

  expect(folder.inserts).toEqual([]);
  expect((await listTransforms(folder.deps)).find(({ table }) => table === 'ordem.b')?.runsOn).toMatchObject({
    reason: expect.stringContaining('ORDER BY … LIMIT'),
    ways: [{ way: 'duckdb' }],
  });
});
