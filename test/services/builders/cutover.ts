import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Certificate } from '../../../src/migrate/state/certificate.ts';
import { type StandInFixture, withMigration } from './sqlserver.ts';

type Hook = 'freeze' | 'thaw' | 'switch';

/** A migration fixture whose fake SQL Server can run a test's action at a chosen moment of a cutover. */
export type CutoverFixture = StandInFixture & {
  readonly cutover: (...options: string[]) => Promise<Certificate>;
  /** Returns the names of the hooks (`freeze`, `thaw`, `switch`) that the last cutover ran. */
  readonly hooks: () => Promise<string[]>;
  /**
   * Runs `action` once, just before the source database answers the `nth` query that matches `query` after
   * `hook` has run. If `hook` is undefined, queries before the first hook are counted.
   */
  readonly when: (
    hook: Hook | undefined,
    query: RegExp,
    action: () => Promise<unknown>,
    nth?: number,
  ) => void;
  /**
   * The queries that the source database received during the cutover's write freeze. `frozenRows` counts the
   * rows that they scanned.
   */
  readonly frozenQueries: readonly string[];
  readonly frozenRows: () => number;
  /** Every batch that the source database has received. */
  readonly queries: readonly string[];
};

/**
 * Runs `work` with a cutover fixture. The source database is migrated and validated first, unless `isMoved`
 * is false.
 */
export const withCutover = (
  script: string,
  work: (fixture: CutoverFixture) => Promise<void>,
  isMoved = true,
): Promise<void> => {
  const waiting = new Set<{
    hook: Hook | undefined;
    query: RegExp;
    action: () => Promise<unknown>;
    left: number;
  }>();
  const queries: string[] = [];
  const frozenQueries: string[] = [];
  let [marks, isFrozen, frozenRows] = ['', false, 0];
  const hooks = async (): Promise<string[]> =>
    (await readFile(marks, 'utf8').catch(() => '')).split('\n').slice(0, -1);
  const recorded = async (sql: string): Promise<undefined> => {
    queries.push(sql);
    const last = (await hooks()).at(-1);
    isFrozen = last === 'freeze';
    if (isFrozen) frozenQueries.push(sql);
    for (const each of waiting)
      if (each.hook === last && each.query.test(sql) && --each.left === 0) {
        waiting.delete(each);
        await each.action();
      }
    return undefined;
  };
  const scanned = (rows: number): void => {
    if (isFrozen) frozenRows += rows;
  };
  const run = async (fixture: StandInFixture): Promise<void> => {
    marks = join(fixture.env.LASTRO_HOME ?? '', 'hooks');
    if (isMoved) await fixture.move();
    await work({
      ...{ ...fixture, hooks, queries, frozenQueries },
      frozenRows: () => frozenRows,
      when: (hook, query, action, left = 1) => void waiting.add({ hook, query, action, left }),
      cutover: async (...options) => {
        await rm(marks, { force: true });
        const commands = ['freeze', 'thaw', 'switch'].flatMap((hook) => [
          `--${hook}`,
          `echo ${hook} >> ${marks}`,
        ]);
        return (
          await fixture.migrate<{ certificate: Certificate }>(
            'cutover',
            fixture.plan,
            ...commands,
            ...options,
          )
        ).certificate;
      },
    });
  };
  return withMigration(script, run, { recorded, scanned });
};

/**
 * Returns how many rows the source database scans during the cutover's write freeze, when 30 rows of a table
 * with a GUID key changed just before the freeze.
 */
export const measureFreeze = async (rows: number): Promise<number> => {
  const guid = (seed: string): string => `CAST(md5(CAST(${seed} AS varchar(9))) AS uniqueidentifier)`;
  const script = `
    CREATE TABLE dbo.Cota (Id uniqueidentifier PRIMARY KEY, Numero int NOT NULL, Nome nvarchar(40) NULL, Dobro AS Numero * 2);
    INSERT INTO dbo.Cota (Id, Numero, Nome) SELECT ${guid('n')}, n, 'cota' FROM generate_series(1, ${rows}) n;
    ALTER TABLE dbo.Cota ENABLE CHANGE_TRACKING
    GO
    CREATE VIEW dbo.vCota AS SELECT Numero FROM dbo.Cota`;
  let measured = 0;
  await withCutover(
    script,
    async ({ server, target, cutover, when, frozenRows, migrate, plan }) => {
      await migrate('plan', '--into', plan, '--name', 'p', '--collation', 'all');
      when('freeze', /./, () =>
        server.run(`INSERT INTO dbo.Cota (Id, Numero) SELECT ${guid('-n')}, -n FROM generate_series(1, 10) n;
        UPDATE dbo.Cota SET Nome = 'outra' WHERE Numero BETWEEN 1 AND 10; DELETE FROM dbo.Cota WHERE Numero BETWEEN 11 AND 20`),
      );
      await cutover();
      const { rowCount } = await target.pool.query(
        "SELECT FROM p.cota WHERE numero < 0 OR nome = 'outra' OR numero BETWEEN 11 AND 20",
      );
      if (rowCount !== 20) throw new Error(`expected 20 changed rows in the target, found ${rowCount}`);
      measured = frozenRows();
    },
    false,
  );
  return measured;
};
