import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { consolidateFixture } from '../../../test/services/builders/consolidate.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../../test/services/builders/transforms.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { startTrinoServer } from '../../../test/services/servers/trino-server.ts';
import { awkwardRows, randomSql } from '../../../test/services/suites/random-sql.ts';
import {
  compareExpressions,
  compareQuery,
  type Engines,
  expressionQuery,
  takeValid,
  type Verdict,
} from '../../../test/services/suites/translation-oracle.ts';
import { parseDomain } from '../../consolidate/domains/models.ts';
import { planTransforms } from '../../transforms/plan.ts';
import { openTrinoEngine } from '../engines/trino.ts';
import type { Cluster } from '../iceberg/cluster.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { loadTable } from '../iceberg/tables.ts';
import { lineageProperty } from '../lineage/lineage.ts';
import type { LakeEngine } from '../query/engine.ts';
import { scan } from '../scan.ts';

const seed = Number(process.env['LASTRO_TEST_SEED'] ?? 1);
const root = join(import.meta.dirname, '../../..');

const opened = new AsyncDisposableStack();
const notices: string[] = [];
let fixture: PipelineFixture;
let engine: LakeEngine;
let deps: PipelineFixture['deps'];
let inZones: Engines[];

beforeAll(async () => {
  const database = await testDatabase();
  opened.defer(database.drop);
  fixture = await pipelineFixture(database.pool);
  opened.defer(fixture.close);

  const folder = opened.use(await openTransforms(fixture, {}));
  const { connection } = folder.deps.session;
  await connection.run(`CREATE SCHEMA probe; CREATE TABLE probe.t AS ${awkwardRows(seed)}`);
  await folder.put('probe.t', 'FROM probe.t');

  // Both engines must read the stored rows, because a Parquet dictionary gives all zeros of a column the same sign.
  using stored = await scan(folder.deps, await loadTable(fixture.lake, 'probe.t'));
  await connection.run(`CREATE OR REPLACE TABLE probe.t AS FROM ${stored.relation}`);

  const trino = await startTrinoServer(database.url, fixture.lake.warehouse);
  opened.defer(trino.stop);
  engine = openTrinoEngine({ url: trino.url, user: 'test', catalog: 'lake', writable: true });
  opened.defer(engine.close);

  const cluster: Cluster = {
    name: 'trino',
    catalog: fixture.lake.catalog,
    publish: async () => {},
    engine: async () => engine,
  };
  deps = { ...fixture.deps, lake: { ...fixture.lake, cluster }, notice: (text) => notices.push(text) };
  inZones = ['America/Sao_Paulo', 'UTC'].map((zone) => ({ connection, engine, zone }));
}, 1_800_000);

afterAll(() => opened.disposeAsync());

const fallbacks = (): string[] => notices.splice(0).filter((text) => text.includes('on DuckDB'));

/** Compares the rows, the column types and the lineage of a table with those of its copy built on DuckDB. */
const expectAsOnDuckDb = async (name: string): Promise<void> => {
  const read = async (table: string) => {
    const { metadata } = await loadTable(fixture.lake, table);
    return {
      rows: await fixture.rows(table),
      fields: currentSchema(metadata).fields,
      lineage: metadata.properties[lineageProperty],
    };
  };
  const expected = await read(`${name}_duck`);

  expect(expected.rows).not.toEqual([]);
  expect(await read(name)).toEqual(expected);
};

const withCopy = (name: string, sql: string): Record<string, string> => ({
  [`${name}.sql`]: sql,
  [`${name}_duck.sql`]: `-- dialect: duckdb\n${sql}`,
});

const guideModels = async (page: string): Promise<string[]> =>
  (await readFile(join(root, 'docs/data', page), 'utf8')).match(/(?<=\.sql <<'EOF'\n).*?(?=\nEOF)/gs) ?? [];

describe('translated models on a real Trino', () => {
  it("builds the guide's transform, and rewrites only the changed partitions of another, with tests and alerts", async () => {
    const [guide = ''] = await guideModels('transforms.md');
    const daily = `-- zone: America/Sao_Paulo
-- partition: inicio
SELECT date_trunc('day', decidida_em) AS inicio, sum(aprovada::int) AS "Aprovações" FROM credito.decisoes GROUP BY ALL
-- test: meia-noite
FROM result WHERE hour(inicio) <> 0
-- alert: em ordem
SELECT inicio FROM result ORDER BY inicio DESC`;
    await using folder = await openTransforms(
      { deps },
      { ...withCopy('guia/a', guide), ...withCopy('guia/b', daily) },
    );

    for (const hours of [200, 230]) {
      await folder.put(
        'credito.decisoes',
        `SELECT current_date::TIMESTAMPTZ - to_hours(range) AS decidida_em, range % 4 = 0 AS aprovada FROM range(${hours})`,
      );
      const [a, aDuck, b, bDuck] = (await folder.run()).map(({ state, partitions, alerts }) => ({
        state,
        partitions,
        alerts: alerts.map(({ values }) => values),
      }));

      expect([a, b]).toEqual([aDuck, bDuck]);
      expect(a).toMatchObject({ state: 'done', alerts: [expect.stringContaining('taxa')] });
      expect(fallbacks()).toEqual([]);
      await expectAsOnDuckDb('guia.a');
      await expectAsOnDuckDb('guia.b');
    }
  });

  it('builds the domains of the guide and the examples', async () => {
    const examples = ['pull_requests', 'repository_activity'].map((name) =>
      readFile(join(root, `examples/domains/github/${name}.sql`), 'utf8'),
    );
    const models = [...(await guideModels('consolidate.md')), ...(await Promise.all(examples))];
    const files = models.flatMap((sql, at) => Object.entries(withCopy(`d${at}`, sql)));
    const inbox = await consolidateFixture(deps.pool);
    opened.defer(inbox.close);

    for (const id of [1, 2]) {
      const ts = `2024-03-0${id}T01:00:00Z`;
      const pix = { id, ts, valor: 30.1 };
      const change = { op: 'c', after: { id, saldo: 'MDk=' }, source: { lsn: id } };
      const github = {
        repository: { full_name: 'a/b' },
        pull_request: { id, state: 'open', merged: false, updated_at: ts, user: { login: 'ana' } },
      };
      await inbox.put(
        `topics/core.public.contas/partition=0/core.public.contas+0+000000000${id}.json`,
        JSON.stringify({ ...pix, ...change, ...github }),
      );
      await inbox.run({
        lake: deps.lake,
        files: deps.files,
        report: { notice: deps.notice },
        domains: files.map(([file, sql]) => parseDomain(file, sql)),
      });
    }

    expect(fallbacks()).toEqual([]);
    for (const at of models.keys()) await expectAsOnDuckDb(`kconnect.d${at}`);
  });

  it('builds a model on DuckDB if a guard fires in its query or in a test, and still fails a test that finds a row', async () => {
    await using folder = await openTransforms(
      { deps },
      {
        'guarda/a.sql': 'SELECT texto::INT AS n FROM guarda.fonte',
        'guarda/b.sql': 'SELECT texto FROM guarda.fonte\n-- test: positivo\nFROM result WHERE texto::INT < 0',
        'guarda/c.sql':
          '-- key: n\nSELECT length(texto) AS n FROM guarda.fonte\n-- test: par\nFROM result WHERE n / 2 = 2.5',
      },
    );
    await folder.put('guarda.fonte', "SELECT '1_000' AS texto");

    expect(await folder.run()).toMatchObject([
      { state: 'done' },
      { state: 'done' },
      { error: expect.stringContaining('test "par" found 1 row; for example {"n":') },
    ]);
    expect(await fixture.rows('guarda.a')).toEqual([{ n: 1000 }]);
    expect(fallbacks()).toEqual(
      ['a', 'b'].map(
        (name) => `guarda/${name}.sql runs on DuckDB: only DuckDB can read one of the texts as INTEGER`,
      ),
    );
  });

  it('plans and builds SQL that only Trino accepts, and says that it was not translated', async () => {
    await using folder = await openTransforms(
      { deps },
      {
        'so/trino.sql': 'SELECT 7 / 2 AS n, approx_distinct(id) AS ids FROM probe.t',
      },
    );

    const plans = await planTransforms(folder.deps, { names: [], signal: new AbortController().signal });
    expect(plans).toMatchObject([{ state: 'stale', change: { rows: 1 } }]);

    notices.length = 0;
    expect(await folder.run()).toMatchObject([{ state: 'done' }]);
    expect(notices).toEqual([expect.stringContaining('so/trino.sql ran untranslated')]);
  });

  it('moves no further model for SQL_ENGINE alone, but corrects a comparison with NaN', async () => {
    await using folder = await openTransforms(
      { deps: { ...deps, lake: fixture.lake, queryEngine: async () => engine } },
      {
        'consulta/media.sql': 'SELECT avg(id) AS n FROM consulta.fonte',
        'consulta/nan.sql': 'SELECT sum(id) AS n FROM consulta.fonte WHERE taxa > 5',
      },
    );
    await folder.put('consulta.fonte', 'SELECT 7 AS id, 0 / 0 AS taxa');
    await folder.run();

    expect(await fixture.rows('consulta.nan', 'n, typeof(n) AS type')).toEqual([{ n: '7', type: 'BIGINT' }]);
    expect(fallbacks()).toEqual([expect.stringContaining('consulta/media.sql runs on DuckDB: avg')]);
  });
});

describe('random SQL on a real Trino', { timeout: 1_200_000 }, () => {
  const expectEqualOrRefused = (verdicts: readonly Verdict[]): void => {
    const refused = verdicts.filter(({ outcome }) => outcome === 'refused');
    process.stdout.write(`${refused.length} of ${verdicts.length} refused\n`);

    expect(verdicts.filter(({ outcome }) => outcome === 'different')).toEqual([]);
    expect(refused.length, JSON.stringify(refused.slice(0, 10))).toBeLessThanOrEqual(verdicts.length / 5);
  };

  it("gives DuckDB's values for 2,000 expressions, and refuses at most one in five", async () => {
    const candidates = randomSql('any', seed);
    const verdicts = await Array.fromAsync(inZones, async (engines) =>
      compareExpressions(engines, await takeValid(engines, candidates, 1_000, expressionQuery)),
    );

    expectEqualOrRefused(verdicts.flat());
  });

  it("gives DuckDB's rows for 200 queries, and refuses at most one in five", async () => {
    const candidates = randomSql('query', seed);
    const verdicts = await Array.fromAsync(inZones, async (engines) =>
      Array.fromAsync(await takeValid(engines, candidates, 100), (sql) => compareQuery(engines, sql)),
    );

    expectEqualOrRefused(verdicts.flat());
  });
});
