import { type SqlServerStandIn, startSqlServer } from '../../sandbox/sqlserver/database.ts';
import type { Failpoint } from '../../src/migrate/copy/copy-table.ts';
import type { MigrateDeps, MigrateRequest } from '../../src/migrate/copy/deps.ts';
import { runMigration } from '../../src/migrate/copy/run.ts';
import { designMigration } from '../../src/migrate/plan/design.ts';
import { readModel } from '../../src/migrate/sqlserver/catalogue.ts';
import { openSqlServer } from '../../src/migrate/sqlserver/connection.ts';
import { acceptCase } from '../services/builders/sqlserver.ts';
import { openMemoryStore } from '../services/servers/memory-store.ts';
import { type TestDatabase, testDatabase } from '../services/servers/postgres.ts';
import { doomedAt, expireLeases, type Random } from './dying.ts';

/**
 * A source database that is large enough to be copied in several primary-key ranges, and a migration that can
 * be killed.
 */
export type CrashFixture = {
  /** Number of rows in `dbo.Cota`, the table that tests modify. */
  readonly rows: number;
  readonly server: SqlServerStandIn;
  readonly target: TestDatabase;
  readonly deps: MigrateDeps;
  readonly request: MigrateRequest;
  readonly close: () => Promise<void>;
};

const script = (rows: number, isTracked: boolean): string => `
CREATE TABLE dbo.Grupo (Codigo char(6) NOT NULL PRIMARY KEY, Prazo smallint NOT NULL);
CREATE TABLE dbo.Cota (Grupo char(6) NOT NULL REFERENCES dbo.Grupo, Numero int NOT NULL, Credito money NOT NULL,
  Apelido nvarchar(60) NOT NULL UNIQUE, PRIMARY KEY (Grupo, Numero));
CREATE TABLE dbo.Aviso (Texto nvarchar(40) NULL);
GO
${isTracked ? 'ALTER TABLE dbo.Cota ENABLE CHANGE_TRACKING\nGO' : ''}
INSERT INTO dbo.Grupo SELECT 'G' || n, n FROM generate_series(1, 3) n;
INSERT INTO dbo.Cota SELECT 'G' || 1 + n % 3, n, n * 1.5, 'cota ' || n || ' ' || repeat('x', 40) FROM generate_series(1, ${rows}) n;
INSERT INTO dbo.Aviso SELECT 'a' || n % 7 FROM generate_series(1, 50) n;
`;

export const openCrashFixture = async ({
  rows = 3_000,
  isTracked = false,
}: {
  rows?: number;
  isTracked?: boolean;
} = {}): Promise<CrashFixture> => {
  const [base, target] = await Promise.all([testDatabase(), testDatabase()]);
  const server = await startSqlServer({ url: base.url });
  await server.run(script(rows, isTracked));
  const session = await openSqlServer(server.url);
  const model = await readModel(session);
  session.close();
  const { plan, files } = designMigration(model, { name: 'vendas' });
  acceptCase(plan);
  const ddl = Object.entries(files).map(([path, sql]) => ({ path, sql }));
  return {
    rows,
    server,
    target,
    deps: {
      pool: target.pool,
      target: target.pool,
      targetName: 'test',
      source: server.url,
      rangeBytes: 30_000,
      store: openMemoryStore().store,
      clock: () => new Date(),
    },
    request: { plan, files: { before: ddl.slice(0, 1), after: ddl.slice(1), transform: [] } },
    close: async () => {
      await server.close();
      await Promise.all([base.drop(), target.drop()]);
    },
  };
};

/** Runs the migration with a crash at the `dieAt`-th failpoint. Returns false if it finished first. */
export const runAndDie = async (
  { target, deps, request }: Pick<CrashFixture, 'target' | 'deps' | 'request'>,
  dieAt: number,
): Promise<boolean> => {
  const doomed = doomedAt(dieAt, { url: target.url, admin: target.pool });
  const met: Failpoint[] = [];
  const failpoint = (point: Failpoint): Promise<void> => {
    met.push(point);
    return doomed.failpoint();
  };
  try {
    await runMigration({ ...deps, pool: doomed.pool, target: doomed.pool, failpoint }, request);
  } catch (error) {
    if (!doomed.hasDied()) throw error;
  } finally {
    await doomed.close();
    await expireLeases(target.pool);
  }
  return doomed.hasDied();
};

/** Applies random application writes to the source during the copy. */
export const changeSource = async (
  { rows, server: { pool } }: CrashFixture,
  chance: Random,
): Promise<void> => {
  const some = Math.floor(chance() * rows);
  const statements = [
    ['UPDATE dbo.cota SET credito = credito + 0.0001 WHERE numero = $1', [some]],
    ['DELETE FROM dbo.cota WHERE numero BETWEEN $1 AND $1 + 30', [some]],
    // Update a unique column in two distant rows in one statement.
    [
      `WITH a AS (UPDATE dbo.cota SET apelido = 'era de ' || numero WHERE numero = $1 RETURNING numero)
       UPDATE dbo.cota SET apelido = 'novo ' || a.numero || ' ' || clock_timestamp() FROM a WHERE cota.numero = a.numero + 300`,
      [some],
    ],
    [
      "INSERT INTO dbo.cota SELECT 'G' || 1 + n % 3, n, n, 'mais ' || n FROM generate_series($1::int, $1::int + 20) n ON CONFLICT DO NOTHING",
      [some * 3],
    ],
    ["INSERT INTO dbo.aviso VALUES ('outro')", []],
  ] as const;
  for (const [sql, values] of statements) if (chance() < 0.5) await pool.query(sql, [...values]);
};

/** Returns the source's and the target's rows, read directly from PostgreSQL without the migration code. */
export const rowsOfBoth = async ({ server, target }: CrashFixture): Promise<[string[], string[]]> => {
  const rows = async (pool: CrashFixture['server']['pool'], schema: string): Promise<string[]> => {
    const found = await pool.query<{ row: string }>(
      `SELECT row FROM (SELECT concat_ws('|', grupo, numero, credito, apelido) AS row FROM ${schema}.cota
         UNION ALL SELECT texto FROM ${schema}.aviso) AS rows ORDER BY row COLLATE "C"`,
    );
    return found.rows.map(({ row }) => row);
  };
  return [await rows(server.pool, 'dbo'), await rows(target.pool, 'vendas')];
};
