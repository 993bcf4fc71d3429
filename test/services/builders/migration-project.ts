import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import pg from 'pg';
import { afterAll, beforeEach } from 'vitest';
import { register } from '../../../src/migrate/cli.ts';
import type { Certificate } from '../../../src/migrate/state/certificate.ts';
import { openPool } from '../../../src/platform/postgres/pool.ts';
import { type OwnPostgres, ownPostgres } from '../servers/own-postgres.ts';
import { runCommand } from './command-line.ts';
import { acceptCase, type StandInFixture, standInZone, withMigration } from './sqlserver.ts';

const oldestBin = process.env['LASTRO_TEST_POSTGRES_15'] ?? '/usr/lib/postgresql/15/bin';

/** The versions of the target to test: the embedded PostgreSQL's, and the oldest supported one. */
export const targetVersions = [18, 15];

let oldest: Promise<OwnPostgres> | undefined;

const asSuperuser = async (
  { folder, ownerUrl }: OwnPostgres,
  sql: string,
  database = 'postgres',
): Promise<void> => {
  const client = new pg.Client({
    host: folder,
    port: Number(new URL(ownerUrl).port),
    user: 'postgres',
    database,
  });
  await client.connect();
  await client.query(sql).finally(() => client.end());
};

const startOldest = async (): Promise<OwnPostgres> => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-target-'));
  await chmod(folder, 0o755);
  const server = await ownPostgres(folder, oldestBin);
  await writeFile(join(folder, 'pg_hba.conf'), 'local all all trust\nhost all lastro 127.0.0.1/32 trust\n');

  await server.init();
  await server.start();
  await asSuperuser(server, 'CREATE ROLE lastro LOGIN');
  return server;
};

/** Creates a database on PostgreSQL 15, whose owner is not a superuser. */
const oldestDatabase = async (): Promise<string> => {
  oldest ??= startOldest();
  const server = await oldest;
  const name = `test_${randomBytes(6).toString('hex')}`;

  await asSuperuser(server, `CREATE DATABASE ${name} OWNER lastro`);
  return new URL(name, server.ownerUrl).href;
};

const projectOf = (fixture: StandInFixture, pool: pg.Pool, url: string) => {
  const { plan, server, review } = fixture;
  const lastro = (...args: string[]) =>
    runCommand(register, ['migrate', ...args], {
      pool: fixture.target.pool,
      env: { ...fixture.env, MIGRATE_TARGET: url },
    });

  return {
    plan,
    server,
    review,
    lastro,
    env: fixture.env,
    /** Writes the plan, and accepts that text stops ignoring case. */
    draft: async (...options: string[]) => {
      const output = await lastro('plan', '--into', plan, '--name', 'p', ...standInZone, ...options);
      await review(acceptCase);
      return output;
    },
    update: (...options: string[]) => lastro('plan', '--update', plan, ...options),
    run: (...options: string[]) => lastro('run', plan, ...options),
    validate: async (): Promise<Certificate> =>
      JSON.parse((await lastro('validate', plan, '--json')).stdout).certificate,
    cutover: (...options: string[]) =>
      lastro('cutover', plan, '--freeze', 'true', '--thaw', 'true', '--switch', 'true', ...options),
    /** Runs SQL on the target, and returns all values of its rows in one list. */
    sql: async (text: string): Promise<unknown[]> =>
      [await pool.query({ text, rowMode: 'array' })].flat().flatMap(({ rows }) => rows.flat()),
    asSuperuser: async (text: string): Promise<unknown> =>
      oldest && url !== fixture.target.url
        ? asSuperuser(await oldest, text, new URL(url).pathname.slice(1))
        : pool.query(text),
    read: (path: string) => readFile(join(plan, path), 'utf8'),
    write: async (path: string, text: string): Promise<void> => {
      await mkdir(dirname(join(plan, path)), { recursive: true });
      await writeFile(join(plan, path), text);
    },
  };
};

/** A plan's folder, and the commands that a user runs on it. The migration is named `p`. */
export type MigrationProject = ReturnType<typeof projectOf>;

/** Call it in a suite. Returns a function that runs `work` with a new source, and a new target of this version. */
export const migrationProjects = (version: number) => {
  const isMissing = version === 15 && !existsSync(join(oldestBin, 'pg_ctl'));
  beforeEach(({ skip }) =>
    skip(isMissing, 'PostgreSQL 15 is not installed; LASTRO_TEST_POSTGRES_15 names its bin folder'),
  );

  afterAll(async () => {
    const server = await oldest;
    oldest = undefined;
    await server?.stop('immediate');
    if (server) await rm(server.folder, { recursive: true });
  });

  return (script: string, work: (project: MigrationProject) => Promise<void>): Promise<void> =>
    withMigration(script, async (fixture) => {
      const url = version === 15 ? await oldestDatabase() : fixture.target.url;
      const pool = openPool({ url });
      await work(projectOf(fixture, pool, url)).finally(() => pool.end());
    });
};
