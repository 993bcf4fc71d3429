// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import {
  type LogicalPostgres,
  startLogicalPostgres,
} from '../../../test/services/servers/logical-postgres.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import type { Log } from '../../platform/log.ts';
import { openMetrics } from '../../platform/metrics.ts';
import { showRun } from '../commands/run.ts';
import { definePipeline } from '../define.ts';
import { slotsOf } from '../dropping.ts';
import { alertOn } from '../monitoring/alerts.ts';
import { watchPipelines } from '../monitoring/metrics.ts';
import { needsAttention, pipelineStatus } from '../monitoring/status.ts';
import { withSession } from '../session.ts';
import { pgLogicalSource } from './pg-logical.ts';

let database: TestDatabase;
let source: LogicalPostgres;
let fixture: PipelineFixture;

beforeAll(async () => {
  [database, source] = await Promise.all([testDatabase(), startLogicalPostgres()]);
  fixture = await pipelineFixture(database.pool);
});

afterAll(async () => {
  await fixture.close();
  await source.close();
  await database.drop();
});

const pipeline = definePipeline({
  name: 'contas',
  about: 'a table of another PostgreSQL, by its log',
  source: pgLogicalSource({
    urlFrom: 'SOURCE_URL',
    table: 'contas',
    publication: 'lastro',
    keptBytesLimit: 5_000_000,
  }),
  windows: [{ every: 'hour', from: '2024-01-01', catchUpSpan: 100_000 }],
  silver: {
    columns: {
      id: { type: 'long' },
      saldo: { type: 'decimal(38,10)', required: true },
      lsn: { type: 'long', from: '_lsn' },
      seq: { type: 'int', from: '_seq' },
    },
    key: ['id'],
    newest: ['lsn', 'seq'],
    deletes: { field: '_op', value: 'delete', all: 'truncate' },
    contract: { columns: 'evolve' },
    sql: 'SELECT _registro, id, saldo, lsn, seq FROM registros',
  },
});

const run = async (at: string) => {
  fixture.setClock(at);
  const { windows } = await fixture.run(pipeline, {}, { env: { SOURCE_URL: source.url } });
  expect(windows.map(({ state, error }) => error ?? state)).not.toContain('failed');
  return windows;
};

const statusOf = (url: string) =>
  pipelineStatus({ ...fixture.deps, env: { SOURCE_URL: url }, pipelines: [pipeline] }, pipeline, []);

it('replicates the rows, updates and deletes of a PostgreSQL table exactly once and at full precision', async () => {
  await source.run('CREATE TABLE contas (id bigint PRIMARY KEY, saldo numeric NOT NULL)');
  await source.run('CREATE PUBLICATION lastro FOR TABLE contas');
  expect(await statusOf(source.url)).toMatchObject({ hold: null, holdError: null });
  await source.run('INSERT INTO contas VALUES (1, 10.5), (2, 12345678901234567890.1234567891), (3, 1)');
  await run('2024-01-01T01:05:00Z');
  expect(await fixture.rows('silver.contas', 'id, saldo')).toEqual([
    { id: '1', saldo: '10.5000000000' },
    { id: '2', saldo: '12345678901234567890.1234567891' },
    { id: '3', saldo: '1.0000000000' },
  ]);

  await source.run('UPDATE contas SET saldo = 11 WHERE id = 1');
  await source.run('UPDATE contas SET saldo = 12 WHERE id = 1');
  await source.run('DELETE FROM contas WHERE id = 3');
  await source.run('INSERT INTO contas VALUES (4, 4)');
  await run('2024-01-01T02:05:00Z');
  expect(await fixture.rows('silver.contas', 'id, saldo')).toMatchObject([
    { id: '1', saldo: '12.0000000000' },
    { id: '2' },
    { id: '4', saldo: '4.0000000000' },
  ]);
  expect(await fixture.rows('silver.contas_historico', 'id, saldo, motivo')).toEqual([
    { id: '1', saldo: '10.5000000000', motivo: 'atualizada' },
    { id: '3', saldo: '1.0000000000', motivo: 'removida' },
  ]);
  await run('2024-01-01T03:05:00Z');
  expect(await fixture.rows('silver.contas', 'count(*) AS n')).toEqual([{ n: '3' }]);

  // TRUNCATE moves the rows to the history table. Rows inserted after it in the same transaction survive.
  await source.run(
    'BEGIN; INSERT INTO contas VALUES (5, 5); TRUNCATE contas; INSERT INTO contas VALUES (1, 12), (6, 6); COMMIT',
  );
  await run('2024-01-01T04:05:00Z');
  const rows = await fixture.rows('silver.contas', 'id, saldo');
  expect(rows).toEqual([
    { id: '1', saldo: '12.0000000000' },
    { id: '6', saldo: '6.0000000000' },
  ]);
  const removed = await fixture.rows('silver.contas_historico', 'id, saldo, motivo');
  expect(removed.filter(({ motivo }) => motivo === 'removida')).toEqual([
    { id: '2', saldo: '12345678901234567890.1234567891', motivo: 'removida' },
    { id: '3', saldo: '1.0000000000', motivo: 'removida' },
    { id: '4', saldo: '4.0000000000', motivo: 'removida' },
  ]);
  expect(await fixture.rows('silver.contas_quarentena')).toEqual([]);
  // Neither a run without changes nor a rebuild from the whole log repeats the truncation.
  await run('2024-01-01T05:05:00Z');
  fixture.setClock('2024-01-01T06:05:00Z');
  await fixture.run(pipeline, { rebuild: true }, { env: { SOURCE_URL: source.url } });
  expect(await fixture.rows('silver.contas', 'id, saldo')).toEqual(rows);
  expect(await fixture.rows('silver.contas_historico', 'id, saldo, motivo')).toEqual(removed);

  await source.run('TRUNCATE contas');
  await run('2024-01-01T07:05:00Z');
  expect(await fixture.rows('silver.contas')).toEqual([]);
  expect(
    (await fixture.rows('silver.contas_historico', 'id, motivo')).filter(
      ({ motivo }) => motivo === 'removida',
    ),
  ).toHaveLength(5);
});

it('reports the WAL retained by an unread slot in the status, metrics and alerts', async () => {
  const env = { SOURCE_URL: source.url };
  const [db, clock] = [database.pool, () => new Date()];
  const alerts = async (): Promise<string[]> => {
    const warnings: string[] = [];
    const log = { warn: (_: unknown, text: string) => warnings.push(text) } as unknown as Log;
    await alertOn({ db, clock, log, env }, pipeline);
    return warnings;
  };
  const read = await statusOf(source.url);
  const slot = { what: 'slot lastro_public_contas', limitBytes: 5_000_000, state: 'reserved' };
  expect(read.hold).toMatchObject(slot);
  expect(read.hold?.unreadSeconds).toBeGreaterThanOrEqual(0);
  expect(needsAttention(read)).toBe(false);
  expect(await alerts()).toEqual([]);

  await source.run("CREATE TABLE outra AS SELECT repeat('x', 1000) FROM generate_series(1, 20000)");
  const full = await statusOf(source.url);
  expect(full.hold?.bytes).toBeGreaterThan(5_000_000);
  expect(needsAttention(full)).toBe(true);
  expect(await alerts()).toEqual([
    expect.stringMatching(
      /retains too much WAL: slot lastro_public_contas retains [\d.]+ MB of WAL on the source \(limit 5.0 MB/,
    ),
  ]);
  const metrics = openMetrics('test');
  const catalogue = { listed: [{ pipeline, file: 'x.ts', own: true }], broken: [] };
  watchPipelines({ db, metrics, clock, log: console as unknown as Log, env }, async () => catalogue);
  const text = await metrics.metrics();
  expect(Number(/source_kept_bytes\{[^}]*\} (\d+)/.exec(text)?.[1])).toBeGreaterThan(5_000_000);
  expect(text).toContain('lastro_pipeline_source_unread_seconds{pipeline="contas"');

  // If the source is unreachable, the status reports the error instead of throwing.
  const unreachable = await statusOf('postgres://127.0.0.1:9/x');
  expect(unreachable.holdError).toContain('ECONNREFUSED');
  expect(unreachable.hold).toBeNull();
});

it("a new table has the transaction's fields unless it ignores them, and no excluded column", {
  tags: ['slow'],
}, async () => {
  await source.run(`CREATE TABLE logins (id bigint PRIMARY KEY, saldo int, senha text);
    CREATE PUBLICATION logins FOR TABLE logins; INSERT INTO logins VALUES (1, 1, 'a')`);
  const logins = definePipeline({
    name: 'logins',
    about: 'a table with a secret',
    windows: pipeline.windows,
    source: pgLogicalSource({
      urlFrom: 'SOURCE_URL',
      table: 'logins',
      publication: 'logins',
      exclude: ['senha'],
    }),
    silver: { ...pipeline.silver, sql: undefined, ignore: ['_commit'] },
  });
  const runAt = (at: string) => {
    fixture.setClock(at);
    return fixture.run(logins, {}, { env: { SOURCE_URL: source.url } });
  };

  await runAt('2024-02-01T01:05:00Z');
  const { rows } = await source.run("INSERT INTO logins VALUES (2, 2, 'b') RETURNING xmin");
  await runAt('2024-02-01T02:05:00Z');

  const stored = await fixture.rows('silver.logins', "id, COLUMNS('xid|commit|senha')");
  expect(stored.map(Object.values)).toEqual([
    ['1', null],
    ['2', rows[0].xmin],
  ]);
});

let hour = 0;

/** Runs a pipeline of the table and publication `name` an hour later, and returns what the command would print. */
const follow = async (
  name: string,
  { exclude = [] as string[], readAs = {}, url = source.url, columns = {} } = {},
) => {
  const followed = definePipeline({
    name,
    about: 'a table that changes its shape',
    windows: pipeline.windows,
    source: pgLogicalSource({
      urlFrom: 'SOURCE_URL',
      table: name,
      publication: name,
      exclude,
      readAs,
    }),
    silver: { ...pipeline.silver, sql: undefined, columns: { ...pipeline.silver.columns, ...columns } },
  });
  fixture.setClock(new Date(Date.UTC(2024, 2, 1, ++hour, 5)).toISOString());
  return showRun(await fixture.run(followed, {}, { env: { SOURCE_URL: url } }));
};

it('an excluded column is not stored after it is renamed or dropped', { tags: ['slow'] }, async () => {
  await source.run(`CREATE TABLE tokens (id bigint PRIMARY KEY, saldo int, v1 text);
    CREATE PUBLICATION tokens FOR TABLE tokens`);
  await follow('tokens', { exclude: ['v1'] });

  await source.run(`INSERT INTO tokens VALUES (1, 1, 'SEGREDO'); ALTER TABLE tokens RENAME v1 TO v2;
    INSERT INTO tokens VALUES (2, 2, 'SEGREDO'); ALTER TABLE tokens RENAME v2 TO v3`);
  await follow('tokens', { exclude: ['v3'] });
  await source.run("INSERT INTO tokens VALUES (3, 3, 'SEGREDO'); ALTER TABLE tokens DROP v3");
  await follow('tokens');

  expect(await fixture.rows('silver.tokens', 'id')).toHaveLength(3);
  expect(JSON.stringify(await fixture.rows('bronze.tokens', 'decode(corpo)'))).not.toContain('SEGREDO');
});

it("a renamed column stops the run, and readAs joins the log's two names", { tags: ['slow'] }, async () => {
  await source.run(`CREATE TABLE notas (id bigint PRIMARY KEY, saldo int, texto text);
    CREATE PUBLICATION notas FOR TABLE notas; INSERT INTO notas VALUES (1, 1, 'a')`);
  await follow('notas');
  await source.run(`INSERT INTO notas VALUES (2, 2, 'b'); ALTER TABLE notas RENAME texto TO nota;
    INSERT INTO notas VALUES (3, 3, 'c')`);

  expect(await follow('notas')).toContain("add readAs: { 'nota': 'texto' }");
  await follow('notas', { readAs: { nota: 'texto' } });

  expect((await fixture.rows('silver.notas', 'texto')).map(({ texto }) => texto).sort()).toEqual([
    'a',
    'b',
    'c',
  ]);
});

it('follows the partitions that are attached, detached, truncated or dropped', {
  tags: ['slow'],
}, async () => {
  await source.run(`CREATE TABLE pix (id bigint PRIMARY KEY, saldo int) PARTITION BY LIST (id);
    CREATE TABLE pix_1 PARTITION OF pix FOR VALUES IN (1); CREATE TABLE pix_2 PARTITION OF pix DEFAULT;
    CREATE PUBLICATION pix FOR TABLE pix; INSERT INTO pix VALUES (1, 1)`);
  const [, remedy = ''] = /(ALTER .*true\))/.exec(await follow('pix')) ?? [];

  await source.run(remedy);
  expect(await follow('pix')).toContain('1 new');

  const idsAfter = async (sql: string): Promise<number[]> => {
    await source.run(sql);
    expect(await follow('pix')).not.toContain('failed');
    return (await fixture.rows('silver.pix', 'id')).map(({ id }) => Number(id));
  };
  const attach = 'ALTER TABLE pix ATTACH PARTITION pix_3 FOR VALUES IN (3, 4, 5)';

  await source.run('CREATE TABLE pix_6 PARTITION OF pix FOR VALUES IN (6)');
  expect(await follow('pix')).not.toContain('partitions');

  const filled = 'CREATE TABLE pix_3 (LIKE pix); INSERT INTO pix_3 VALUES (3, 3), (4, 4), (5, 5)';
  expect(await idsAfter(`${filled}; ${attach}; INSERT INTO pix VALUES (2, 2)`)).toEqual([1, 2, 3, 4, 5]);
  expect(await idsAfter('INSERT INTO pix VALUES (6, 6); DROP TABLE pix_6, pix_1')).toEqual([2, 3, 4, 5]);
  expect(await idsAfter('TRUNCATE pix_2')).toEqual([3, 4, 5]);

  await source.run('ALTER TABLE pix DETACH PARTITION pix_3');
  expect(await follow('pix')).toMatch(/failed: .*3 of 3 rows.*--remove-missing/);
  expect(await follow('pix')).toMatch(/failed: .*3 of 3 rows/);
  expect(await fixture.rows('silver.pix', 'id')).toHaveLength(3);

  expect(await idsAfter(`DELETE FROM pix_3 WHERE id = 5; ${attach}`)).toEqual([3, 4]);
  expect(await follow('pix')).not.toMatch(/partitions|silver:/);
});

it('names the remedy for an infinite date', { tags: ['slow'] }, async () => {
  await source.run(`CREATE TABLE prazos (id bigint PRIMARY KEY, saldo int, fim date);
    CREATE PUBLICATION prazos FOR TABLE prazos; INSERT INTO prazos VALUES (1, 1, 'infinity')`);

  expect(await follow('prazos', { columns: { fim: { type: 'date' } } })).toContain("fim the type 'string'");
});

it('a run that a widened column stops names its new type', { tags: ['slow'] }, async () => {
  const columns = { taxa: { type: 'decimal(9,2)' } };
  await source.run(`CREATE TABLE taxas (id bigint PRIMARY KEY, saldo int, taxa numeric(9,2));
    CREATE PUBLICATION taxas FOR TABLE taxas; INSERT INTO taxas VALUES (1, 1, 5.12)`);
  await follow('taxas', { columns });

  await source.run('ALTER TABLE taxas ALTER taxa TYPE numeric(20,4); UPDATE taxas SET taxa = 5.1234');
  expect(await follow('taxas', { columns })).toMatch(/failed: .*changed columns: taxa numeric\(20,4\)/);
});

it('a refused login is named, and tried again in case of a rotation', { tags: ['slow'] }, async () => {
  const url = Object.assign(new URL(source.url), { username: 'ninguem' }).href;

  expect(await follow('recusada', { url })).toMatch(/: connection .*ninguem.* after \d tries/);
});

it('bronze names the slot that a dropped pipeline leaves at its source', async () => {
  const slots = await withSession(fixture.deps, (session) => slotsOf({ ...fixture.deps, session }, 'contas'));

  expect(slots).toEqual([
    { slot: 'lastro_public_contas', source: expect.stringMatching(/^postgres:\/\/[^@]+$/) },
  ]);
});
