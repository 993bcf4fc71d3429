// @module-tag slow
// @module-tag extended
import fc from 'fast-check';
import pg from 'pg';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { times } from '../../../test/services/runner/times.ts';
import {
  type LogicalPostgres,
  startLogicalPostgres,
} from '../../../test/services/servers/logical-postgres.ts';
import { type MysqlServer, mysqlMissing, startMysql } from '../../../test/services/servers/mysql.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { pgCursorSource } from '../cdc/pg-cursor.ts';
import { pgLogicalSource } from '../cdc/pg-logical.ts';
import { databaseSource } from '../database/database-source.ts';
import { definePipeline } from '../define.ts';
import type { Pipeline, Silver } from '../definition/declaration.ts';
import { dueWindows } from '../due-windows.ts';
import type { RunOptions } from '../run.ts';
import { withSession } from '../session.ts';
import { compareWithSource } from './compare.ts';

// Changes real tables at random. What silver lacks is computed here from plain SELECTs, and the comparison must name
// exactly those rows.

let database: TestDatabase;
let fixture: PipelineFixture;
let postgres: LogicalPostgres;
let mysql: MysqlServer;

beforeAll(async () => {
  [database, postgres] = await Promise.all([
    testDatabase(),
    startLogicalPostgres({ max_replication_slots: '200' }),
  ]);
  fixture = await pipelineFixture(database.pool);
  if (!mysqlMissing()) mysql = await startMysql();
}, 120_000);

afterAll(async () => {
  await Promise.all([fixture.close(), postgres.close(), mysql?.close()]);
  await database.drop();
});

type Row = Record<string, unknown>;
type Server = {
  readonly url: string;
  readonly run: (sql: string) => Promise<Row[]>;
  readonly connect: () => Promise<{ query: (sql: string) => Promise<unknown>; end: () => Promise<void> }>;
};

const servers: Record<'PostgreSQL' | 'MySQL', () => Server> = {
  PostgreSQL: () => ({
    url: postgres.url,
    run: async (sql) => (await postgres.run(sql)).rows,
    connect: async () => {
      const client = new pg.Client(postgres.url);
      await client.connect();
      return client;
    },
  }),
  MySQL: () => mysql,
};

const windowKinds = {
  full: { full: true, every: 'day', guard: { minShare: 0, minRows: 0 } },
  daily: [{ every: 'day', from: '2024-01-01', lookback: 2, requestSpan: 1 }],
  'hourly and daily': [
    { every: 'hour', from: '2024-01-09' },
    { every: 'day', from: '2024-01-01' },
  ],
} satisfies Record<string, Pipeline['windows']>;

const columns: Silver['columns'] = {
  id: { type: 'long' },
  valor: { type: 'decimal(14,2)' },
  em: { type: 'timestamp' },
};
const shared = { urlFrom: 'SOURCE_URL', pageRows: 4 };
const byTime = { cursor: 'em', overlap: '10 minutes' };

const sourceKinds = {
  cursor: (table) => ({
    source: databaseSource({ ...shared, ...byTime, table }),
    silver: { columns, key: ['id'] },
  }),
  'cursor with newest': (table) => ({
    source: pgCursorSource({ ...shared, ...byTime, table }),
    silver: { columns, key: ['id'], newest: ['em'] },
  }),
  table: (table) => ({ source: databaseSource({ ...shared, table }), silver: { columns, key: ['id'] } }),
  log: (table) => ({
    source: pgLogicalSource({ ...shared, table, publication: table }),
    silver: {
      columns: { ...columns, lsn: { type: 'long', from: '_lsn' }, seq: { type: 'int', from: '_seq' } },
      key: ['id'],
      newest: ['lsn', 'seq'],
      deletes: { field: '_op', value: 'delete', all: 'truncate' },
    },
  }),
} satisfies Record<string, (table: string) => Pick<Pipeline, 'source' | 'silver'>>;

/** A table without a cursor needs full windows: `definePipeline` refuses the others. */
const cases = [
  ['PostgreSQL', 'cursor', 'full'],
  ['PostgreSQL', 'cursor with newest', 'daily'],
  ['PostgreSQL', 'cursor', 'hourly and daily'],
  ['PostgreSQL', 'table', 'full'],
  ['PostgreSQL', 'log', 'full'],
  ['PostgreSQL', 'log', 'daily'],
  ['PostgreSQL', 'log', 'hourly and daily'],
  ['MySQL', 'cursor', 'full'],
  ['MySQL', 'cursor', 'daily'],
  ['MySQL', 'cursor', 'hourly and daily'],
  ['MySQL', 'table', 'full'],
] as const;

const id = fc.integer({ min: 1, max: 9 });
const round = fc.record({
  changes: fc.array(fc.tuple(fc.constantFrom('insert', 'update', 'update', 'delete', 'silent update'), id), {
    maxLength: 5,
  }),
  addsColumn: fc.boolean(),
  /** A transaction that stays open during the run, and whose row is older than the others by so many minutes. */
  lateMinutes: fc.constantFrom(undefined, 2, 600),
  isNextDay: fc.boolean(),
});
type Round = typeof round extends fc.Arbitrary<infer Value> ? Value : never;

let tables = 0;

const follow = async (
  server: Server,
  kind: keyof typeof sourceKinds,
  windows: Pipeline['windows'],
  rounds: Round[],
) => {
  const name = `t${++tables}`;
  const pipeline = definePipeline({ name, about: 'a changing table', windows, ...sourceKinds[kind](name) });
  const env = { SOURCE_URL: server.url };
  const added: string[] = [];
  let now = Date.parse('2024-01-10T03:00:00Z');
  const stamp = (minutesAgo = 0): string =>
    `'${new Date(now - minutesAgo * 60_000).toISOString().slice(0, 19).replace('T', ' ')}'`;
  const insert = (key: number, minutesAgo = 0): string =>
    `INSERT INTO ${name} (id, valor, em) VALUES (${key}, ${key}.25, ${stamp(minutesAgo)})`;

  const run = async (options: Partial<RunOptions>): Promise<void> => {
    now += 1_000;
    fixture.setClock(new Date(now).toISOString());
    const { windows: outcomes } = await fixture.run(pipeline, options, { env });
    expect(outcomes.map(({ error }) => error).filter(Boolean)).toEqual([]);
  };
  const differingKeys = async (): Promise<number[]> => {
    const selected = ['id', 'valor', ...added];
    const source = await server.run(
      `SELECT ${selected.map((column) => `concat(${column}) AS ${column}`)} FROM ${name}`,
    );
    const silver = await fixture.rows(`silver.${name}`);
    const line = (rows: Row[], key: number): string =>
      selected.map((column) => rows.find((row) => Number(row.id) === key)?.[column]).join();
    const keys = new Set([...source, ...silver].map((row) => Number(row.id)));
    return [...keys].filter((key) => line(source, key) !== line(silver, key)).sort();
  };
  const namedKeys = async (): Promise<number[]> => {
    const { differences } = await withSession(fixture.deps, (session) =>
      compareWithSource({ ...fixture.deps, env, session }, pipeline, AbortSignal.timeout(60_000)),
    );
    return Object.values(differences)
      .flatMap(({ keys }) => keys.map((key) => Number(key.id)))
      .sort();
  };

  await server.run(
    `CREATE TABLE ${name} (id bigint PRIMARY KEY, valor decimal(14,2), em ${server === mysql ? 'datetime' : 'timestamp'} NOT NULL)`,
  );
  if (kind === 'log') await server.run(`CREATE PUBLICATION ${name} FOR TABLE ${name}`);
  for (let key = 1; key <= 6; key++) await server.run(insert(key, 60 * key));
  await run({});

  // The keys that a cursor is documented to miss.
  const missable = new Set<number>();
  for (const [number, { changes, addsColumn, lateMinutes, isNextDay }] of rounds.entries()) {
    now += isNextDay ? 86_400_000 : 20 * 60_000;
    for (const [change, key] of changes) {
      const statements = {
        insert: `DELETE FROM ${name} WHERE id = ${key}; ${insert(key)}`,
        update: `UPDATE ${name} SET valor = valor + 1, em = ${stamp()} WHERE id = ${key}`,
        'silent update': `UPDATE ${name} SET valor = valor + 1 WHERE id = ${key}`,
        delete: `DELETE FROM ${name} WHERE id = ${key}`,
      };
      await server.run(statements[change]);
      if (change === 'delete' || change === 'silent update') missable.add(key);
    }
    if (addsColumn) {
      added.push(`iof${number}`);
      await server.run(`ALTER TABLE ${name} ADD COLUMN iof${number} decimal(4,2) DEFAULT 0.38`);
    }

    const late = lateMinutes === undefined ? undefined : await server.connect();
    await late?.query(`BEGIN; ${insert(100 + number, lateMinutes)}`);
    await run({ refill: true });
    await late?.query('COMMIT');
    await late?.end();
    if (late) await run({ refill: true });
    if (lateMinutes === 600) missable.add(100 + number);

    const differing = await differingKeys();
    expect(differing.filter((key) => !kind.startsWith('cursor') || !missable.has(key))).toEqual([]);
    expect(await namedKeys()).toEqual(differing);
  }

  const latest = await dueWindows(database.pool, pipeline, { now: new Date(now), refill: true });
  await run({ windows: latest.map((window) => ({ ...window, readsAll: true })), lostKeys: 'remove' });
  expect(await differingKeys()).toEqual([]);
  await run({ rebuild: true });
  expect(await differingKeys()).toEqual([]);
};

/** The others run in the long suite. */
const everyday = ['PostgreSQL cursor full', 'PostgreSQL log hourly and daily', 'MySQL cursor daily'];

for (const [at, [server, kind, windows]] of cases.entries()) {
  const title = `silver equals a changing ${server} table, by ${kind} with ${windows} windows, or the comparison names the rows`;
  const tags = everyday.includes(`${server} ${kind} ${windows}`) ? [] : ['long'];

  it(title, { tags, timeout: 600_000 }, async ({ skip }) => {
    skip(server === 'MySQL' && mysqlMissing() !== undefined, mysqlMissing());
    const seed = (fc.readConfigureGlobal().seed ?? Date.now()) + at;
    await fc.assert(
      fc.asyncProperty(fc.array(round, { minLength: 2, maxLength: 2 }), (rounds) =>
        follow(servers[server](), kind, windowKinds[windows], rounds),
      ),
      { numRuns: times(1, 4), seed, unbiased: true, endOnFailure: true },
    );
  });
}

it('a run that waits for the server between pages of the log does not advance its own slot', () => {
  const changes: Round['changes'] = [
    ['update', 5],
    ['insert', 6],
    ['update', 8],
    ['insert', 3],
    ['silent update', 5],
  ];
  return follow(servers.PostgreSQL(), 'log', windowKinds.full, [
    { changes, addsColumn: true, lateMinutes: 600, isNextDay: false },
  ]);
});

it('definePipeline refuses the windows that a database source cannot follow', () => {
  const declaration = { name: 'x', about: 'x', windows: windowKinds.daily, ...sourceKinds.table('x') };
  expect(() => definePipeline(declaration)).toThrow('needs { full: true');
});
