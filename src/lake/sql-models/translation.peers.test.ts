import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { consolidateFixture } from '../../../test/services/builders/consolidate.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../../test/services/builders/transforms.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { type TrinoVersion, trinoVersions } from '../../../test/services/servers/trino-install.ts';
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
import { installationZone } from '../zone.ts';
import { checkEngine } from './engine-check.ts';
import { decimalRuleOf } from './other-engine.ts';

const seed = Number(process.env['LASTRO_TEST_SEED'] ?? 1);
const root = join(import.meta.dirname, '../../..');

let opened: AsyncDisposableStack;
const notices: string[] = [];
let fixture: PipelineFixture;
let cluster: Cluster;
let engine: LakeEngine;
let deps: PipelineFixture['deps'];
let engines: Engines;

const start = async (version: TrinoVersion): Promise<void> => {
  opened = new AsyncDisposableStack();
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

  const trino = await startTrinoServer(database.url, fixture.lake.warehouse, undefined, { version });
  opened.defer(trino.stop);
  engine = openTrinoEngine({ url: trino.url, user: 'test', catalog: 'lake', writable: true });
  opened.defer(engine.close);

  cluster = {
    name: 'trino',
    catalog: fixture.lake.catalog,
    publish: async () => {},
    engine: async () => engine,
  };
  deps = {
    ...fixture.deps,
    lake: { ...fixture.lake, cluster },
    notice: ({ message }) => notices.push(message),
  };
  const decimalRule = await decimalRuleOf(cluster);
  engines = { connection, engine, zone: 'UTC', decimalRule };
};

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

const modelTests = (): void => {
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

  it("takes a file's days in the installation's zone", async () => {
    await using folder = await openTransforms(
      { deps: { ...deps, lake: { ...deps.lake, zone: installationZone({ LASTRO_ZONE: undefined }) } } },
      withCopy('zona/a', 'SELECT em::DATE::TEXT AS dia FROM zona.vendas'),
    );
    await folder.put('zona.vendas', "SELECT TIMESTAMPTZ '2027-02-28 22:30:00-03' AS em");
    await folder.run();

    expect(fallbacks()).toEqual([]);
    expect(await fixture.rows('zona.a')).toEqual([{ dia: '2027-02-28' }]);
    await expectAsOnDuckDb('zona.a');
  });

  it('builds the domains of the guide and the examples', async () => {
    const examples = ['github/pull_requests', 'github/repository_activity', 'cloudwatch/log_events'].map(
      (name) => readFile(join(root, `examples/domains/${name}.sql`), 'utf8'),
    );
    const models = [...(await guideModels('consolidate.md')), ...(await Promise.all(examples))];
    const files = models.flatMap((sql, at) => Object.entries(withCopy(`d${at}`, sql)));
    const inbox = await consolidateFixture(deps.pool);
    opened.defer(inbox.close);

    for (const id of [1, 2]) {
      const ts = `2024-03-0${id}T01:00:00Z`;
      const pix = { id, ts, valor: 30.1 };
      const change = { op: 'c', after: { id, saldo: 'MDk=' }, source: { lsn: id } };
      const log = { timestamp: Date.parse(ts), logGroup: 'api', message: { level: 'info' } };
      const github = {
        repository: { full_name: 'a/b' },
        pull_request: { id, state: 'open', merged: false, updated_at: ts, user: { login: 'ana' } },
      };
      await inbox.put(
        `topics/core.public.contas/partition=0/core.public.contas+0+000000000${id}.json`,
        JSON.stringify({ ...pix, ...change, ...log, ...github }),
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
    await folder.put('consulta.fonte', "SELECT 7 AS id, 'nan'::DOUBLE AS taxa");
    await folder.run();

    expect(await fixture.rows('consulta.nan', 'n, typeof(n) AS type')).toEqual([{ n: '7', type: 'BIGINT' }]);
    expect(fallbacks()).toEqual([expect.stringContaining('consulta/media.sql runs on DuckDB: avg')]);
  });
};

const exactnessTests = (version: TrinoVersion): void => {
  const accounts =
    'SELECT range AS id, 1000.55::DECIMAL(18,2) AS saldo, 3 AS qtd, 1798652712345 AS ms FROM range(1)';

  it("finds the decimal rule, and gives DuckDB's values for every example", async () => {
    await using folder = await openTransforms({ deps }, {});
    const { differing } = await checkEngine(folder.deps, cluster);

    expect(await decimalRuleOf(cluster)).toBe(version === '476' ? 'exact' : 'rounding');
    expect(differing).toEqual([]);
  });

  it('computes amounts exactly on the engine', async () => {
    await using folder = await openTransforms(
      { deps },
      {
        'exato/a.sql': `SELECT sum(saldo) - sum(qtd) AS a, sum(saldo) - sum(saldo * 0.0038) AS b, sum(saldo) * 0.000082 AS c,
        max(CAST(saldo / qtd AS DECIMAL(20,8))) AS d, avg(saldo) AS e, epoch_ms(max(ms)) AS f FROM exato.contas`,
      },
    );
    await folder.put('exato.contas', accounts);
    await folder.run();

    expect(fallbacks()).toEqual([]);
    expect(await fixture.rows('exato.a', 'COLUMNS(*)::TEXT')).toEqual([
      {
        a: '997.55',
        b: '996.747910',
        c: '0.08204510',
        d: '333.51666667',
        e: '1000.55',
        f: '2026-12-30 17:45:12.345',
      },
    ]);
  });

  it('keeps the places of an amount with SQL_ENGINE alone', async () => {
    await using folder = await openTransforms(
      { deps: { ...deps, lake: fixture.lake, queryEngine: async () => engine } },
      { 'leitura/a.sql': 'SELECT sum(saldo) - sum(saldo * 0.0038) AS n FROM leitura.contas' },
    );
    await folder.put('leitura.contas', accounts);
    await folder.run();

    expect(fallbacks()).toEqual([]);
    expect(await fixture.rows('leitura.a', 'n::TEXT AS n')).toEqual([{ n: '996.747910' }]);
  });

  it('builds a product on DuckDB if a factor does not fit its narrowed type', async () => {
    await using folder = await openTransforms(
      { deps },
      { 'longo/a.sql': 'SELECT a * b AS n FROM longo.fonte' },
    );
    await folder.put(
      'longo.fonte',
      'SELECT 1000000000000000.01::DECIMAL(38,2) AS a, 0.00000003::DECIMAL(38,8) AS b',
    );
    await folder.run();

    expect(await fixture.rows('longo.a', 'n::TEXT AS n')).toEqual([{ n: '30000000.0000000003' }]);
    expect(fallbacks()).toEqual(
      version === '476'
        ? []
        : ['longo/a.sql runs on DuckDB: only DuckDB can multiply such long decimals exactly'],
    );
  });

  it.each([
    'ids LEFT JOIN nobody ON true',
    'ids LEFT JOIN nobody ON a = b',
    'ids LEFT JOIN nobody ON k = a WHERE k = 1',
    'ids LEFT JOIN nobody ON k < a WHERE k = 1',
    '(SELECT 1 AS k) LEFT JOIN nobody ON k = a',
    '(SELECT 1 AS k) LEFT JOIN nobody ON k < a',
    'ids LEFT JOIN (FROM nobody WHERE a = k) ON true',
    'nobody RIGHT JOIN ids ON true',
    'ids FULL JOIN nobody ON true WHERE k > 0',
  ])('counts the preserved rows of %s', async (join) => {
    const sql = `WITH ids AS (SELECT DISTINCT a AS k FROM probe.t), nobody AS (FROM probe.t WHERE id % 2 = 2)
      SELECT k, count(*) FROM ${join} GROUP BY k`;

    expect(await compareQuery(engines, sql)).toEqual({ sql, outcome: 'equal' });
  });
};

const randomTests = (): void => {
  const expectEqualOrRefused = (verdicts: readonly Verdict[]): void => {
    const refused = verdicts.filter(({ outcome }) => outcome === 'refused');
    process.stdout.write(`${refused.length} of ${verdicts.length} refused\n`);

    expect(verdicts.filter(({ outcome }) => outcome === 'different')).toEqual([]);
    expect(refused.length, JSON.stringify(refused.slice(0, 10))).toBeLessThanOrEqual(verdicts.length / 10);
  };

  describe.each([
    { zone: 'America/Sao_Paulo', zoneSeed: seed },
    { zone: 'UTC', zoneSeed: -seed },
  ])('in $zone', ({ zone, zoneSeed }) => {
    it("gives DuckDB's values for 1,000 expressions, and refuses at most one in ten", async () => {
      const zoned = { ...engines, zone };
      const expressions = await takeValid(zoned, randomSql('any', zoneSeed), 1_000, expressionQuery);

      expectEqualOrRefused(await compareExpressions(zoned, expressions));
    });

    it("gives DuckDB's rows for 130 queries, and refuses at most one in ten", async () => {
      const zoned = { ...engines, zone };
      const queries = await takeValid(zoned, randomSql('query', zoneSeed), 130);

      expectEqualOrRefused(await Array.fromAsync(queries, (sql) => compareQuery(zoned, sql)));
    });
  });
};

describe.each(trinoVersions)('Trino %s', { timeout: 1_200_000 }, (version) => {
  beforeAll(() => start(version), 1_800_000);
  afterAll(() => opened.disposeAsync());
  beforeEach(async () => {
    notices.length = 0;
    await deps.pool.query('DELETE FROM engine_checks');
  });

  describe('translated models', modelTests);
  describe('exact results', () => exactnessTests(version));
  describe('random SQL', randomTests);
});
