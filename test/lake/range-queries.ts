import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import { makeArchivedOrders } from '../../sandbox/archived-orders.ts';
import { installExtension } from '../../src/lake/cache/install-extension.ts';
import { openDuckDbEngine } from '../../src/lake/engines/duckdb.ts';
import { type FileCacheDeps, openFileCache } from '../../src/lake/file-cache.ts';
import {
  changeSchema,
  commit,
  createTable,
  type Lake,
  type LakeEngine,
  loadTable,
  openUpsert,
  planFiles,
  writeDataFiles,
} from '../../src/lake/lake.ts';
import type { QueryOptions } from '../../src/lake/query/engine.ts';
import type { Guard } from '../../src/lake/query/guard.ts';
import { scan } from '../../src/lake/scan.ts';
import { loadHttpfs } from '../../src/platform/duckdb/httpfs.ts';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { openStore } from '../../src/platform/store/open-store.ts';
import { StoreAccessError } from '../../src/platform/store/store.ts';
import { produceReport } from '../../src/reports/reports.ts';
import { type LakeFixture, openLakeFixture } from '../services/builders/lake-fixture.ts';
import { startPlainS3 } from '../services/servers/s3.ts';
import { type SlowLink, startSlowLink } from '../services/servers/slow-link.ts';

const table = 'banco.contas';

const rowsSql = (range: string, amount: string): string =>
  `(SELECT id, 'A' || hash(id) % 4 AS area, sha256(id::VARCHAR) || sha256('x' || id) || sha256('y' || id) AS nome,
     nullif(hash(id, '${range}') % 1000, 7)::BIGINT AS ${amount} FROM range(${range}) t(id))`;

const guard: Guard = async () => ({
  rows: [{ column: 'area', op: 'in', values: ['A1', 'A2'] }],
  masks: new Map([['nome', "left(nome, 2) || '***'"]]),
});

const condition = fc.oneof(
  fc.constantFrom('true', "area = 'A1'", 'saldo IS NULL', "nome LIKE 'a%'", 'saldo = 500'),
  fc.nat(180_000).map((id) => `id >= ${id}`),
  fc.nat(180_000).map((id) => `id BETWEEN ${id} AND ${id + 5_000}`),
);

const query = fc
  .tuple(fc.shuffledSubarray(['id', 'area', 'nome', 'saldo'], { minLength: 1 }), condition)
  .chain(([columns, where]) =>
    fc.constantFrom(
      `SELECT count(*), sum(hash(${columns})) FROM ${table} WHERE ${where}`,
      `SELECT ${columns} FROM ${table} WHERE ${where} ORDER BY ALL LIMIT 50`,
      `SELECT area, sum(hash(${columns})) FROM ${table} WHERE ${where} GROUP BY 1 ORDER BY 1`,
      `SELECT sum(hash(${columns})) FROM ${table} WHERE id IN (SELECT saldo * 170 FROM ${table} WHERE ${where})`,
    ),
  );

const rowsOf = async (engine: LakeEngine, sql: string, options?: QueryOptions): Promise<unknown[]> =>
  (await Array.fromAsync(engine.query(sql, options))).flatMap(({ rows }) => rows);

export const rangeQueriesSuite = (extension: string): void => {
  const cleanup = new AsyncDisposableStack();
  let fixture: LakeFixture;
  let lake: Lake;
  let link: SlowLink;
  let extensions: string;

  const openCache = async (options: Partial<FileCacheDeps> = {}) =>
    openFileCache({ store: lake.store, folder: await mkdtemp(join(fixture.folder, 'cache-')), ...options });

  const openEngine = async (options: Partial<FileCacheDeps>, isolated = false): Promise<LakeEngine> => {
    const cache = await openCache(options);
    const engine = openDuckDbEngine({ open: async () => ({ lake, cache }), concurrency: 6, isolated });
    cleanup.defer(engine.close);
    return engine;
  };

  const writerDeps = async () => ({
    lake,
    pool: fixture.database.pool,
    session: fixture.session,
    files: await openCache(),
  });

  /** Writes files of many row groups, renames a column, and updates rows so that some files get delete files. */
  const writeTable = async (): Promise<void> => {
    const deps = await writerDeps();
    const types = { id: 'long', area: 'string', nome: 'string', valor: 'long' } as const;
    const created = await createTable(lake, table, {
      columns: Object.entries(types).map(([name, type]) => ({ name, type })),
    });
    for (const range of ['0, 60000', '60000, 120000', '120000, 180000']) {
      const append = await writeDataFiles(deps, created, rowsSql(range, 'valor'), { rowGroupSize: 4096 });
      await commit(deps, { fence: 'none' }, [{ table, append }]);
    }

    const renamed = await changeSchema(lake, table, [{ rename: 'valor', to: 'saldo' }]);
    const add = rowsSql('0, 100000, 37', 'saldo');
    await using upsert = await openUpsert(deps, renamed, { key: ['id'], keys: add });
    await commit(deps, { fence: 'none' }, [await upsert.write({ add })]);

    const { files } = await planFiles(lake, await loadTable(lake, table));
    expect(files.flatMap(({ deletes }) => deletes)).toHaveLength(2);
  };

  beforeAll(async () => {
    fixture = cleanup.adopt(await openLakeFixture(), (each) => each.close());
    const s3 = cleanup.adopt(await startPlainS3(), (each) => each.close());
    link = cleanup.use(await startSlowLink(s3.endpoint));
    const { store, close } = await openStore('s3://lake/prod', { s3: { ...s3, endpoint: link.endpoint } });
    cleanup.defer(close);

    lake = fixture.with({ store });
    extensions = join(fixture.folder, 'extensions');
    await installExtension(extensions, extension);
    await writeTable();
  });
  afterEach(() => void Object.assign(link.traffic, { cuts: () => false, requests: 0, bytes: 0 }));
  afterAll(() => cleanup.disposeAsync());

  it('random concurrent queries give the rows of whole files, also if connections break inside a range', async () => {
    const whole = await openEngine({});
    const scenario = fc.record({
      queries: fc.array(fc.record({ sql: query, guard: fc.constantFrom(guard, undefined) }), {
        minLength: 1,
        maxLength: 5,
      }),
      // Each is smaller than a data file, so that every query reads ranges.
      maxBytes: fc.constantFrom(100e3, 5e6),
      isolated: fc.boolean(),
      cutEvery: fc.constantFrom(Infinity, 11, 23),
    });

    await rowsOf(whole, `SELECT count(*) FROM ${table}`);
    await fc.assert(
      fc.asyncProperty(scenario, async ({ queries, maxBytes, isolated, cutEvery }) => {
        const ranged = await openEngine({ extensions, maxBytes }, isolated);
        const runAll = (engine: LakeEngine) =>
          Promise.all(queries.map((each) => rowsOf(engine, each.sql, each)));
        link.traffic.cuts = (request) => request % cutEvery === 0;

        expect(await runAll(ranged)).toEqual(await runAll(whole));
      }),
      { numRuns: 12 },
    );
  });

  it('more statements than Node has threads do not block each other', async () => {
    const engine = await openEngine({ extensions });
    const counts = Array.from({ length: 6 }, () => rowsOf(engine, `SELECT count(DISTINCT id) FROM ${table}`));

    expect((await Promise.all(counts)).flat(2)).toEqual(Array(6).fill(180_000));
  });

  it.each([false, true])(
    'a store that fails midway gives its error, not fewer rows (isolated: %s)',
    async (isolated) => {
      const engine = await openEngine({ extensions }, isolated);
      const started = link.traffic.bytes;
      link.traffic.cuts = () => link.traffic.bytes - started > 8e6;

      await expect(rowsOf(engine, `FROM ${table}`)).rejects.toThrow(StoreAccessError);
    },
  );

  it('a query can be left early, and times out if the store does not answer', async () => {
    expect(await rowsOf(await openEngine({ extensions }), `FROM ${table}`, { maxRows: 3 })).toHaveLength(3);

    const stalled = await openEngine({
      extensions,
      store: { ...lake.store, get: () => new Promise(() => {}) },
    });
    await expect(rowsOf(stalled, `FROM ${table}`, { timeoutMs: 3_000 })).rejects.toThrow('timed out');
  });

  it('ranges are cached, and files that are read again become local', async () => {
    const cache = await openCache({ extensions, warmsUntil: new AbortController().signal });
    const engine = await openEngine({ extensions });
    await rowsOf(engine, `SELECT sum(saldo) FROM ${table}`);
    link.traffic.cuts = () => true;
    await rowsOf(engine, `SELECT max(saldo + 1) FROM ${table}`);
    link.traffic.cuts = () => false;

    const { files } = await planFiles(lake, await loadTable(lake, table));
    const isLocal = async (): Promise<boolean> => {
      using opened = await cache.read(files, fixture.session);
      return opened.http === undefined;
    };
    expect(await isLocal()).toBe(false);
    expect(await isLocal()).toBe(true);
  });

  it("a query cannot read its files' addresses", async () => {
    const sql = `SELECT pg_get_viewdef(id) FROM ${table}`;

    await expect(rowsOf(await openEngine({ extensions }), sql)).rejects.toThrow('not allowed');
  });

  it("a model's session reaches neither another server nor the environment's proxy", async () => {
    const other = await startPlainS3();
    onTestFinished(other.close);
    const environment = { ...process.env };
    Object.assign(process.env, { http_proxy: other.endpoint, HTTP_PROXY: other.endpoint });
    onTestFinished(() => {
      for (const name of ['http_proxy', 'HTTP_PROXY']) delete process.env[name];
      Object.assign(process.env, environment);
    });

    const files = await openCache({ extensions });
    const elsewhere = `FROM '${other.endpoint}/x.parquet'`;
    await using session = await openDuckDb();
    using rows = await scan({ lake, files, session }, await loadTable(lake, table));
    await session.connection.run(`SELECT sum(saldo) FROM ${rows.relation}`);
    await expect(session.connection.run(elsewhere)).rejects.toThrow('Permission Error');

    // Even without the list of allowed addresses, the request ends at the range server.
    await using unconfined = await openDuckDb();
    using opened = await files.read(rows.plan.files, unconfined);
    await loadHttpfs(unconfined.connection, opened.http ?? expect.unreachable());
    await expect(unconfined.connection.run(elsewhere)).rejects.toThrow('404');
    expect(other.requests()).toBe(0);
  });

  it('a report on an archive larger than the cache equals the one from whole files', async () => {
    await makeArchivedOrders(await writerDeps(), { count: 90, months: 2, areas: 2 });
    const produce = async (options: Partial<FileCacheDeps>) => {
      const { rows, sha256 } = await produceReport(
        { lake, files: await openCache(options), limits: {} },
        {
          request: { kind: 'area-orders', format: 'csv', parameters: { areaId: 'ARE01' }, options: {} },
          viewer: { areas: 'all', clients: 'all', unmasked: false, scopes: ['reports:read'] },
          asOf: new Date('2026-11-25T12:00:00Z'),
        },
        { folder: await mkdtemp(join(fixture.folder, 'report-')), signal: new AbortController().signal },
      );
      expect(rows).toBeGreaterThan(0);
      return { rows, sha256 };
    };

    expect(await produce({ extensions, maxBytes: 1_000 })).toEqual(await produce({}));
  });
};
