import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type SqlServerStandIn,
  type StandInOptions,
  startSqlServer,
} from '../../../sandbox/sqlserver/database.ts';
import { type Assessment, assess } from '../../../src/migrate/assess/assess.ts';
import { register } from '../../../src/migrate/cli.ts';
import type { DesignOptions } from '../../../src/migrate/plan/design.ts';
import type { Plan } from '../../../src/migrate/plan/plan-file.ts';
import { readModel } from '../../../src/migrate/sqlserver/catalogue.ts';
import { withSqlServer } from '../../../src/migrate/sqlserver/connection.ts';
import type { Certificate } from '../../../src/migrate/state/certificate.ts';
import type { Config } from '../../../src/platform/config.ts';
import { type TestDatabase, testDatabase } from '../servers/postgres.ts';
import { runCommand } from './command-line.ts';

/** The options that name the stand-in's time zone. */
export const standInZone = ['--time-zone', 'America/Sao_Paulo'];

/** Accepts in a plan that text outside keys stops ignoring case. */
export const acceptCase = ({ accepted }: Plan): void => {
  accepted.push({ finding: 'case:*', by: 'the test', reason: 'known' });
};

/** A target PostgreSQL for a SQL Server migration, with helpers that run `lastro migrate`. */
export type MigrationFixture = {
  readonly target: TestDatabase;
  /** The folder that `plan` writes to. */
  readonly plan: string;
  readonly env: Readonly<Partial<Record<keyof Config, string>>>;
  /** Runs `lastro migrate … --json` and returns the parsed output. */
  readonly migrate: <Answer>(...args: string[]) => Promise<Answer>;
  /** Returns the findings of `lastro migrate assess`, even if the command would exit with 1. */
  readonly assess: (options?: Partial<DesignOptions>) => Promise<Assessment>;
  /** Changes plan.json, as a reviewer does. */
  readonly review: (change: (plan: Plan) => void) => Promise<void>;
  /**
   * Plans a migration named `p` with these options, accepts its losses and its findings on case and on inexact views, then runs and validates
   * it.
   */
  readonly move: (...options: string[]) => Promise<Certificate>;
  readonly close: () => Promise<void>;
};

/** An existing installation to use as the target instead of a new database. */
export type Installation = { readonly target: TestDatabase; readonly home: string };

/** Opens a migration fixture for an existing SQL Server. */
export const openMigrationFrom = async (source: string, given?: Installation): Promise<MigrationFixture> => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-migrate-'));
  const target = given?.target ?? (await testDatabase());
  const env = { LASTRO_HOME: given?.home ?? folder, MIGRATE_SOURCE: source };
  const plan = join(folder, 'plan');
  const migrate: MigrationFixture['migrate'] = async (...args) => {
    const { stdout } = await runCommand(register, ['migrate', ...args, '--json'], { pool: target.pool, env });
    return JSON.parse(stdout);
  };
  const assessOn = (pool: TestDatabase['pool'] | undefined, options: Partial<DesignOptions> = {}) =>
    withSqlServer(source, undefined, async (server) =>
      assess({ server, target: pool, progress: () => {} }, await readModel(server), {
        name: 'p',
        ...options,
      }),
    );
  const review: MigrationFixture['review'] = async (change) => {
    const content = JSON.parse(await readFile(join(plan, 'plan.json'), 'utf8')) as Plan;
    change(content);
    await writeFile(join(plan, 'plan.json'), JSON.stringify(content));
  };
  return {
    ...{ target, env, plan, migrate, review },
    assess: (options) => assessOn(target.pool, options),
    move: async (...options) => {
      const { findings, inventory } = await assessOn(undefined);
      const views = inventory.filter(({ kind, status }) => kind === 'view' && status === 'moved');
      const losses = findings.filter(
        ({ id, kind }) => kind === 'loses' || views.some(({ name }) => id === `view:${name}`),
      );
      await migrate('plan', '--into', plan, '--name', 'p', ...standInZone, ...options);
      await review(acceptCase);
      await review(({ accepted }) =>
        accepted.push(...losses.map(({ id }) => ({ finding: id, by: 'the test', reason: 'known' }))),
      );
      await migrate('run', plan);
      return (await migrate<{ certificate: Certificate }>('validate', plan)).certificate;
    },
    close: async () => {
      await Promise.all([target.drop(), rm(folder, { recursive: true })]);
    },
  };
};

/** Opens a migration fixture with a SQL Server stand-in initialised by `script`. */
export const openMigrationFixture = async (
  script: string,
  given?: Installation,
  options: StandInOptions = {},
): Promise<MigrationFixture & { readonly server: SqlServerStandIn }> => {
  const rows = await testDatabase();
  const server = await startSqlServer({ url: rows.url, ...options });
  await server.run(script);
  const fixture = await openMigrationFrom(server.url, given);
  return {
    ...fixture,
    server,
    close: async () => {
      await server.close();
      await Promise.all([rows.drop(), fixture.close()]);
    },
  };
};

export type StandInFixture = Awaited<ReturnType<typeof openMigrationFixture>>;

/** Runs `work` with a new migration fixture, and closes the fixture afterwards. */
export const withMigration = async (
  script: string,
  work: (fixture: StandInFixture) => Promise<void>,
  options: StandInOptions = {},
): Promise<void> => {
  const fixture = await openMigrationFixture(script, undefined, options);
  try {
    await work(fixture);
  } finally {
    await fixture.close();
  }
};
