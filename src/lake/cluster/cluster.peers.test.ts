import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startSandbox } from '../../../sandbox/sandbox.ts';
import { silverEqualsTruth } from '../../../test/crash/source-truth.ts';
import { changingTable, randomChanges, record } from '../../../test/services/builders/changing-table.ts';
import { consolidateFixture } from '../../../test/services/builders/consolidate.ts';
import { openDesk } from '../../../test/services/builders/desk.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { pythonPrograms } from '../../../test/services/runner/python.ts';
import { type LakeCluster, startLakeCluster } from '../../../test/services/servers/lake-cluster.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { hasSeaweed } from '../../../test/services/servers/seaweed.ts';
import { athenaSuite } from '../../../test/services/suites/athena-suite.ts';
import { partitionedModelsEqualFullBuilds } from '../../../test/services/suites/partitioned-models.ts';
import { checkedEngine, transformsOnCluster } from '../../../test/services/suites/transforms-on-cluster.ts';
import { parseDomain } from '../../consolidate/domains/models.ts';
import type { Gold, Pipeline, PipelineDeclaration } from '../../pipelines/definition/declaration.ts';
import { openTransport } from '../../pipelines/extract/http.ts';
import { planPipeline } from '../../pipelines/plan.ts';
import { loadPipelines } from '../../pipelines/registry.ts';
import { parseConfig } from '../../platform/config.ts';
import { FenceLostError } from '../../platform/ledger/leases.ts';
import { workNamespace } from '../iceberg/catalog.ts';
import {
  type ConfiguredLake,
  compactTable,
  formatTableName,
  type Lake,
  listTables,
  loadTable,
  openSession,
  tableFiles,
} from '../lake.ts';
import { maintainTables } from '../maintenance/maintain.ts';
import { openConfiguredLake } from '../open-lake.ts';

const run = promisify(execFile);
const root = join(import.meta.dirname, '../../..');

describe.skipIf(!hasSeaweed()).each([
  ['a real two-node Trino cluster', 'trino'],
  ["a stand-in of Athena's API in front of a real Trino", 'athena'],
] as const)(
  'pipelines and SQL models running on %s, with a real S3 server (needs `weed` of SeaweedFS)',
  (_title, engineName) => {
    const isAthena = engineName === 'athena';
    const opened = new AsyncDisposableStack();
    let database: TestDatabase;
    let cluster: LakeCluster;
    let fixture: PipelineFixture;
    let configured: ConfiguredLake;
    let home: string;
    const statements: string[] = [];

    /** Returns a copy of the lake that calls `before` ahead of each SQL statement sent to the cluster. */
    const watched = (before: (sql: string) => unknown): Lake => {
      const { lake } = configured;
      const own = lake.cluster;
      if (!own) throw new Error('expected a cluster');
      const engine: typeof own.engine = async () => ({
        query: async function* (sql, options) {
          await before(sql);
          yield* (await own.engine()).query(sql, options);
        },
      });
      return { ...lake, cluster: { ...own, engine } };
    };

    beforeAll(async () => {
      database = await testDatabase();
      opened.defer(database.drop);
      cluster = await startLakeCluster(database.url, engineName);
      opened.defer(cluster.stop);
      home = await mkdtemp(join(tmpdir(), 'lastro-cluster-'));
      opened.defer(() => rm(home, { recursive: true, force: true }));
      // The AWS SDK reads its credentials from the environment.
      const before = { ...process.env };
      opened.defer(() => void Object.assign(process, { env: before }));
      for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'])
        process.env[name] = cluster.env[name];
      configured = await openConfiguredLake({
        config: parseConfig({ ...cluster.env, LASTRO_HOME: home }),
        pool: database.pool,
      });
      opened.defer(configured.close);
      fixture = await pipelineFixture(database.pool, { lake: watched((sql) => statements.push(sql)) });
      opened.defer(fixture.close);
    }, 1_800_000);
    afterAll(() => opened.disposeAsync());

    const workTables = () => (fixture.lake.cluster ?? fixture.lake).catalog.list(workNamespace);
    const load = (rows: number) => Array.from({ length: rows }, (_, id) => record(id));
    const compact = async (name: string, lake = fixture.lake) => {
      await using session = await openSession(lake, { temporaryParent: home });
      return await compactTable({ ...fixture.deps, lake, session }, name);
    };

    if (isAthena) athenaSuite(() => ({ fixture, statements, home, env: cluster.env }));

    it("a silver table equals the source API's data for any page size, result cap and sort order, even with skipped or repeated days", async () => {
      const before = statements.length;
      await silverEqualsTruth(fixture, 3, 49);
      expect(statements.length).toBeGreaterThan(before);
    }, 1_800_000);

    it('the cluster produces the same rows as DuckDB for every built-in pipeline', async () => {
      await using own = new AsyncDisposableStack();
      const now = '2026-06-24T05:00:00Z';
      const sandbox = await startSandbox({ port: 0, home, companies: 1, clock: () => new Date(now) });
      own.defer(() => sandbox.close());
      const transport = openTransport();
      own.defer(transport.close);
      const other = await testDatabase();
      own.defer(other.drop);
      const local = await pipelineFixture(other.pool);
      own.defer(local.close);
      const pipelines = (await loadPipelines(undefined)).listed.map(({ pipeline }): Pipeline => {
        if (pipeline.source.kind !== 'http') return pipeline;
        const { rateLimit: _, ...source } = pipeline.source;
        const from = pipeline.name === 'bcb_ptax' ? '2026-05-20' : '2026-01-01';
        return {
          ...pipeline,
          source,
          windows: Array.isArray(pipeline.windows)
            ? pipeline.windows.map((each) => ({ ...each, from }))
            : pipeline.windows,
        };
      });
      const apis = { BCB_SGS_URL: 'sgs', BCB_PTAX_URL: 'ptax', IBGE_URL: 'ibge', BRASILAPI_URL: 'brasilapi' };
      const env = Object.fromEntries(
        Object.entries(apis).map(([name, api]) => [name, `${sandbox.url}/apis/${api}`]),
      );
      const notices: string[] = [];
      for (const each of [local, fixture]) {
        // The second run is incremental, and refreshes only some partitions of the gold tables.
        for (const [at, names] of [
          ['2026-06-19T05:00:00Z', /./],
          [now, /^bcb_ptax/],
        ] as const) {
          each.setClock(at);
          for (const pipeline of pipelines.filter(({ name }) => names.test(name))) {
            const { windows } = await each.run(
              pipeline,
              {},
              { send: transport.send, env, pipelines, notice: ({ message }) => notices.push(message) },
            );
            expect(windows.filter(({ error }) => error)).toEqual([]);
          }
        }
      }
      expect(notices.filter((message) => message.includes('DuckDB'))).toEqual([]);
      const tables = (await listTables(local.lake))
        .map(formatTableName)
        .filter((name) => /^(silver|gold)\./.test(name));
      expect(tables.filter((name) => name.startsWith('gold.'))).toHaveLength(6);
      // Leave out the columns with fetch ids and times, which depend on the order in which concurrent requests
      // were answered.
      const columns =
        "COLUMNS(lambda name: name NOT IN ('captura_id', 'valido_desde', 'valido_ate', 'visto_em'))";
      for (const name of tables)
        expect(await fixture.rows(name, columns), name).toEqual(await local.rows(name, columns));
      expect(await workTables()).toEqual([]);
    });

    const layouts: [string, Partial<PipelineDeclaration>][] = [
      ['plain', { readers: 'lake', checks: [{ kind: 'unique', columns: ['id'], onFail: 'stop' }] }],
      [
        'partitioned',
        { silver: { partition: { column: 'dia', by: 'month' } } } as Partial<PipelineDeclaration>,
      ],
      ['listed', { windows: { full: true, every: 'day', guard: { minShare: 0 } } }],
    ];

    it.each(layouts)(
      "a %s table has the expected rows after the cluster or DuckDB merges each day's random changes into it, and after any compaction",
      async (name, more) => {
        const table = changingTable(fixture, name, more);
        // Make one table large, because only in a large table does DuckDB write Iceberg delete files, as the
        // cluster does.
        const [rows, days] = name === 'plain' ? [22_000, 5] : [300, 2];
        await table.take(load(rows));
        const onDuckDb = { lake: { ...fixture.lake, cluster: undefined } };
        for (let day = 1; day <= days; day++) {
          const changes = randomChanges(day + name.length, rows, 200);
          statements.length = 0;
          await table.take(
            name === 'listed' ? changes.filter(({ op }) => !op) : changes,
            day === 3 ? onDuckDb : {},
          );
          expect(statements.some((sql) => sql.startsWith('MERGE'))).toBe(day !== 3);
          // No statement may inline a VALUES list, which would grow with the number of full extracts from the
          // source API.
          expect(statements.filter((sql) => sql.includes('VALUES'))).toEqual([]);
          await table.expectRight();
        }
        if (name === 'plain') return;
        statements.length = 0;
        await compact(`silver.${name}`);
        // Athena does not compact silver tables: each has a timestamp column, which Athena would truncate to
        // milliseconds.
        expect(statements.some((sql) => sql.startsWith('INSERT'))).toBe(!isAthena);
        const files = await tableFiles(fixture.lake, await loadTable(fixture.lake, `silver.${name}`));
        expect(files.filter(({ content }) => content !== 'data')).toEqual([]);
        await table.expectRight();
      },
    );

    it("runs a SQL model on Trino only if it gives the same results as on DuckDB, and the pipeline's plan shows what would differ", async () => {
      const share =
        'SELECT 1 AS k, CAST(100 * count(CASE WHEN id < 2 THEN 1 END) / count(*) AS DECIMAL(9, 2)) AS pct FROM silver.motores WHERE id < 3';
      const gold: Gold[] = [
        { name: 'parte', key: ['k'], sql: share },
        { name: 'parte_trino', key: ['k'], sql: share, dialect: 'trino' },
        { name: 'so_trino', key: ['n'], sql: 'SELECT approx_distinct(estado) AS n FROM silver.motores' },
        {
          name: 'por_id',
          key: ['id'],
          sql: 'SELECT id, count(*) AS n FROM silver.motores GROUP BY id',
          incremental: { column: 'id', of: 'id' },
        },
      ];
      const table = changingTable(fixture, 'motores', { gold });
      const notices: string[] = [];
      // 230 ids give `gold.por_id` more partitions than one INSERT may write.
      await table.take(load(230), { notice: ({ message }) => notices.push(message) });
      expect(await fixture.rows('gold.parte', 'pct')).toEqual([{ pct: '66.67' }]);
      expect(await fixture.rows('gold.parte_trino', 'pct')).toEqual([{ pct: '66.00' }]);
      expect(await fixture.rows('gold.so_trino')).toEqual([{ n: '1' }]);
      expect(await fixture.rows('gold.por_id')).toHaveLength(230);
      expect(notices.filter((message) => message.includes('DuckDB'))).toEqual(
        isAthena
          ? [expect.stringContaining('gold.parte runs on DuckDB: Athena gets translated SQL only after')]
          : [],
      );
      const { engines } = await planPipeline(
        { ...fixture.deps, pipelines: [table.pipeline] },
        table.pipeline,
      );
      expect(engines).toMatchObject([
        { table: 'gold.parte', difference: { changed: isAthena ? 1 : 0 } },
        { table: 'gold.so_trino', error: expect.stringContaining('approx_distinct') },
        { table: 'gold.por_id', difference: { changed: 0, same: 230 } },
      ]);
    });

    it('gives SQL files with portable SQL the same rows as DuckDB', () => transformsOnCluster(fixture));

    if (!isAthena)
      it('keeps random partitioned models equal to their full builds', async () => {
        const before = statements.length;
        await partitionedModelsEqualFullBuilds(fixture, { histories: 1, files: 4, domains: 1, nights: 4 });

        const sent = statements.slice(before);
        expect(sent.filter((sql) => /AS changed$/.test(sql))).not.toEqual([]);
        expect(sent.filter((sql) => /^INSERT .* AS model WHERE \(?"p" IN/s.test(sql))).not.toEqual([]);
      }, 1_800_000);

    it(
      'passes `doctor --engine`, and then builds translated models on a source larger than the cache',
      () => checkedEngine(fixture, { ...cluster.env, LASTRO_HOME: home }),
      600_000,
    );

    it("refreshes a SQL model written in Trino's dialect", async () => {
      const inbox = await consolidateFixture(database.pool);
      opened.defer(inbox.close);
      const sql =
        "-- key: day, n\n-- dialect: trino\nSELECT day, CAST(json_extract_scalar(payload, '$.n') AS bigint) AS n FROM events\n-- test: positive\nSELECT * FROM result WHERE n < 1";
      const deps = {
        lake: fixture.lake,
        files: fixture.deps.files,
        domains: [parseDomain('numeros.sql', sql)],
      };
      for (const n of [1, 2]) {
        await inbox.put(`${n}.json`, JSON.stringify({ n }));
        await inbox.run(deps);
      }
      await inbox.put('0.json', '{"n":0}');
      await expect(inbox.run(deps)).rejects.toThrow('test "positive" found a row');
      expect(await fixture.rows('kconnect.numeros', 'n')).toEqual([{ n: '1' }, { n: '2' }]);
    });

    it.skipIf(isAthena)(
      'lets PyIceberg and Trino list and read the tables that a token permits through the REST catalog',
      async () => {
        const { TRANSFORM_ENGINE: _, DATABASE_URL: __, ...env } = cluster.env;
        const desk = await openDesk({ env, worker: false, database: { ...database, drop: async () => {} } });
        opened.defer(desk.close);
        const token = await desk.token('CRD01', 'lake:read');
        const [sums] = await fixture.rows('silver.plain', 'count(*)::INT AS rows, sum(id)::DOUBLE AS ids');
        const python = join(
          await pythonPrograms('pyiceberg', '0.12.0', '[sql-postgres,pyarrow,pyiceberg-core]'),
          'python',
        );
        const read = async (table: string) => {
          const args = [join(root, 'test/peers/pyiceberg_rest.py'), `${desk.url}/iceberg`, token, table];
          return JSON.parse((await run(python, args, { env: { ...process.env, ...env } })).stdout);
        };
        // This table has delete files from both Trino and Lastro.
        expect(await read('silver.plain')).toMatchObject({
          ...sums,
          tables: expect.arrayContaining(['silver.plain']),
        });
        expect(await read('silver.listed')).toMatchObject({
          error: 'ForbiddenError',
          tables: expect.not.arrayContaining(['silver.listed']),
        });

        const properties = {
          'iceberg.catalog.type': 'rest',
          'iceberg.rest-catalog.uri': `${desk.url}/iceberg`,
          'iceberg.rest-catalog.security': 'OAUTH2',
          'iceberg.rest-catalog.oauth2.token': token,
          'iceberg.rest-catalog.oauth2.token-refresh-enabled': 'false',
          'fs.native-s3.enabled': 'true',
          's3.endpoint': env['AWS_ENDPOINT_URL'],
          's3.region': env['AWS_REGION'],
          's3.path-style-access': 'true',
          's3.aws-access-key': env['AWS_ACCESS_KEY_ID'],
          's3.aws-secret-key': env['AWS_SECRET_ACCESS_KEY'],
        };
        const list = Object.entries(properties).map(([name, value]) => `"${name}" = '${value}'`);
        expect(
          await cluster.ask(`CREATE CATALOG rest USING iceberg WITH (${list.join(', ')})`),
        ).not.toBeNull();
        expect((await cluster.ask('SHOW TABLES FROM rest.silver'))?.flat()).toEqual(
          expect.arrayContaining(['plain', 'plain_historico']),
        );
        expect(await cluster.ask('SELECT count(*), sum(id) FROM rest.silver.plain')).toEqual([
          [sums?.['rows'], sums?.['ids']],
        ]);
        expect(await cluster.ask('SELECT count(*) FROM rest.silver.listed')).toBeNull();
        expect(await cluster.ask('DELETE FROM rest.silver.plain')).toBeNull();
        await cluster.ask('DROP CATALOG rest');
      },
    );

    it('no rows are lost or duplicated when the lease is lost, the worker is killed or a Trino node dies', async () => {
      const table = changingTable(fixture, 'falhas');
      await table.take(load(300));
      const expire = () =>
        database.pool.query("UPDATE leases SET token = token + 1, holder = NULL WHERE name LIKE '%falhas'");
      const recover = async (): Promise<void> => {
        expect((await fixture.run(table.pipeline, { windows: [] })).windows).toMatchObject([
          { state: 'done' },
        ]);
        await table.expectRight();
      };
      const snapshot = async () =>
        (await loadTable(fixture.lake, 'silver.falhas')).metadata['current-snapshot-id'];

      const before = await snapshot();
      const losing = watched((sql) => sql.startsWith('MERGE') && expire());
      await expect(table.take(randomChanges(1, 300, 200), { lake: losing })).rejects.toThrow(FenceLostError);
      expect(await snapshot()).toBe(before);

      const args = [join(root, 'test/crash/cluster-process.ts'), 'falhas', home];
      await expect(
        run(process.execPath, args, { env: { ...process.env, ...cluster.env, LASTRO_HOME: home } }),
      ).rejects.toMatchObject({ signal: 'SIGKILL' });
      expect(await snapshot()).toBe(before);
      expect(await workTables()).not.toEqual([]);
      await expire();
      await recover();

      // Kill a Trino worker as the MERGE starts. The coordinator still assigns it work, so the statement
      // fails half way.
      const killing = watched((sql) => sql.startsWith('MERGE') && cluster.killWorker());
      await expect(table.take(randomChanges(2, 300, 200), { lake: killing })).rejects.toMatchObject({
        fault: 'engine',
      });
      while (
        (await cluster.ask("SELECT node_id FROM system.runtime.nodes WHERE state = 'active'"))?.length !== 1
      )
        await sleep(1_000);
      await recover();

      // Days later, table maintenance removes the temporary tables and files that the three failed writes
      // left, and nothing else.
      const later = { ...fixture.lake, clock: () => new Date(Date.now() + 6 * 86_400_000) };
      await using session = await openSession(later, { temporaryParent: home });
      const rewriteDeps = async () => ({ ...fixture.deps, lake: later, session });
      const maintained = await maintainTables(later, {
        scope: 'files',
        signal: new AbortController().signal,
        rewriteDeps,
      });
      expect(maintained.filter(({ error }) => error)).toEqual([]);
      expect(await workTables()).toEqual([]);
      expect(await Array.fromAsync(later.store.list(`warehouse/${workNamespace}/`))).toEqual([]);
      await table.expectRight();
    });
  },
);
