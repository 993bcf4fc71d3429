import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { expect } from 'vitest';
import { startSqlServer } from '../../sandbox/sqlserver/database.ts';
import type { MigrateRequest } from '../../src/migrate/copy/deps.ts';
import { runMigration } from '../../src/migrate/copy/run.ts';
import { designMigration } from '../../src/migrate/plan/design.ts';
import type { ValidateDeps } from '../../src/migrate/proof/issue.ts';
import { validateMigration } from '../../src/migrate/proof/validate.ts';
import { readModel } from '../../src/migrate/sqlserver/catalogue.ts';
import { withSqlServer } from '../../src/migrate/sqlserver/connection.ts';
import { cutOver } from '../../src/migrate/switch/cutover.ts';
import { confirmReturn, rollBack } from '../../src/migrate/switch/rollback.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { ExpectedError } from '../../src/platform/errors.ts';
import { installationKeys } from '../../src/platform/security/installation-secrets.ts';
import { acceptCase } from '../services/builders/sqlserver.ts';
import { openMemoryStore } from '../services/servers/memory-store.ts';
import { testDatabase } from '../services/servers/postgres.ts';
import { doomedAt, expireLeases, type Random, random } from './dying.ts';

// A model of migration cutovers, in which two Lastro installations work on two target databases. The model
// knows only what a DBA sees: which hooks ran, which commands succeeded, and what applications and people
// wrote. It never reads the migration's own state.

const script = `
CREATE TABLE dbo.Conta (Id int PRIMARY KEY, Nome varchar(20) NOT NULL);
CREATE TABLE dbo.Aviso (Id int NOT NULL, Nome varchar(20) NOT NULL);
INSERT INTO dbo.Conta SELECT n, 'conta' FROM generate_series(1, 20) n;
INSERT INTO dbo.Aviso VALUES (1, 'aviso');
ALTER TABLE dbo.Conta ENABLE CHANGE_TRACKING`;

const pick = <Item>(chance: Random, items: readonly Item[]): Item =>
  items[Math.floor(chance() * items.length)] as Item;

const openWorld = async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-cutover-'));
  const events = { onQuery: async (): Promise<void> => {} };
  const rows = await testDatabase();
  const server = await startSqlServer({
    url: rows.url,
    recorded: () => events.onQuery().then(() => undefined),
  });
  await server.run(script);
  const { plan, files } = designMigration(await withSqlServer(server.url, undefined, readModel), {
    name: 'p',
  });
  acceptCase(plan);
  const ddl = Object.entries(files).map(([path, sql]) => ({ path, sql }));
  const request: MigrateRequest = {
    plan,
    files: { before: ddl.slice(0, 1), after: ddl.slice(1), transform: [] },
  };
  const installations = await Promise.all(
    ['a', 'b'].map(async (name) => {
      const database = await testDatabase();
      const keys = await installationKeys(parseConfig({ LASTRO_HOME: join(folder, name) }), database.pool);
      return { name, database, keys, store: openMemoryStore().store };
    }),
  );
  const targets = await Promise.all(
    ['staging', 'production'].map(async (name) => ({
      ...{ name, database: await testDatabase() },
      /**
       * Whether applications use this target database: the `--switch` hook has run, and no rollback to the
       * source database has been confirmed since.
       */
      isLive: false,
      /** The rows that applications wrote to this target database after the cutover. */
      written: [] as string[],
      /**
       * Queries for database objects that the migration did not create and must not drop. Each must keep
       * returning a row.
       */
      foreign: [] as string[],
    })),
  );
  const close = async (): Promise<void> => {
    await server.close();
    const databases = [rows, ...[...installations, ...targets].map(({ database }) => database)];
    await Promise.all([...databases.map(({ drop }) => drop()), rm(folder, { recursive: true })]);
  };
  const counts = { switches: 0, writesAfter: 0, returns: 0, removals: 0, kills: 0 };
  const state = { nextId: 100, carriedBack: [] as string[], log: [] as string[] };
  return {
    server,
    request,
    installations,
    targets,
    events,
    counts,
    state,
    close,
    marks: join(folder, 'hooks'),
  };
};

type World = Awaited<ReturnType<typeof openWorld>>;
type Place = { installation: World['installations'][number]; target: World['targets'][number] };

const rowsIn = async (pool: Pool, schema: string): Promise<string[]> => {
  const sql = ['conta', 'aviso'].map(
    (table) => `SELECT '${table} ' || id || ' ' || nome AS row FROM ${schema}.${table}`,
  );
  return (await pool.query<{ row: string }>(sql.join(' UNION ALL '))).rows.map(({ row }) => row).sort();
};

const hasCopy = async ({ database }: Place['target']): Promise<boolean> =>
  (await database.pool.query("SELECT WHERE to_regclass('p.conta') IS NOT NULL")).rowCount === 1;

const insertRow = async ({ state }: World, chance: Random, pool: Pool, schema: string): Promise<string> => {
  const [table, id] = [pick(chance, ['conta', 'conta', 'aviso']), state.nextId++];
  await pool.query(`INSERT INTO ${schema}.${table} VALUES (${id}, 'novo')`);
  return `${table} ${id} novo`;
};

const writeSource = (world: World, chance: Random): Promise<unknown> => {
  const id = 1 + Math.floor(chance() * 20);
  const change = pick(chance, [
    `UPDATE dbo.conta SET nome = 'n${world.state.nextId++}'`,
    'DELETE FROM dbo.conta',
    '',
  ]);
  return change
    ? world.server.pool.query(`${change} WHERE id = ${id}`)
    : insertRow(world, chance, world.server.pool, 'dbo');
};

/**
 * Runs a command and kills it at its `dieAt`-th query or failpoint, or never if `dieAt` is 0. Returns
 * undefined if the command did not succeed.
 */
const attempt = async <Result>(
  world: World,
  { installation, target }: Place,
  dieAt: number,
  command: (deps: ValidateDeps) => Promise<Result>,
): Promise<{ result: Result } | undefined> => {
  const doomed = ({ url, pool }: Place['target']['database']) => doomedAt(dieAt, { url, admin: pool });
  const [own, remote] = [doomed(installation.database), doomed(target.database)];
  const failpoint = async (): Promise<void> => {
    await Promise.allSettled([own.failpoint(), remote.failpoint()]);
  };
  world.events.onQuery = failpoint;
  try {
    const sides = { pool: own.pool, target: remote.pool, targetName: target.name, source: world.server.url };
    return {
      result: await command({
        ...installation,
        ...sides,
        failpoint,
        rangeBytes: 100,
        clock: () => new Date(),
      }),
    };
  } catch (error) {
    if (!(error instanceof ExpectedError || own.hasDied())) throw error;
    world.state.log.push(`  ${own.hasDied() ? 'killed' : String(error)}`);
    return undefined;
  } finally {
    world.events.onQuery = async () => {};
    if (own.hasDied()) world.counts.kills++;
    await Promise.all([own.close(), remote.close(), expireLeases(installation.database.pool)]);
  }
};

const cutover = async (
  world: World,
  place: Place,
  { failing = '', dieAt = 0, isRehearsal = false },
): Promise<boolean> => {
  await rm(world.marks, { force: true });
  const hook = (name: string): string => `echo ${name} >> ${world.marks}; exit ${Number(name === failing)}`;
  const hooks = {
    freeze: hook('freeze'),
    thaw: hook('thaw'),
    switch: isRehearsal ? undefined : hook('switch'),
  };
  const done = await attempt(world, place, dieAt, (deps) =>
    cutOver(deps, { ...world.request, ...hooks, maxFreezeMs: 600_000 }),
  );
  const ran = await readFile(world.marks, 'utf8').catch(() => '');
  if (place.target.isLive) expect(ran).not.toContain('thaw');
  if (ran.includes('switch')) {
    expect(await rowsIn(place.target.database.pool, 'p')).toEqual(await rowsIn(world.server.pool, 'dbo'));
    place.target.isLive = true;
    world.counts.switches++;
  }
  return done !== undefined && ran.includes('switch');
};

const returnToSource = async (world: World, place: Place, dieAt: number): Promise<void> => {
  if (!(await attempt(world, place, dieAt, (deps) => confirmReturn(deps, world.request)))) return;
  if (place.target.isLive) world.counts.returns++;
  world.state.carriedBack.push(...place.target.written.splice(0));
  place.target.isLive = false;
};

type Step = (world: World, place: Place, chance: Random, dieAt: number) => Promise<unknown>;

const steps: Readonly<Record<string, Step>> = {
  run: (world, place, _, dieAt) => attempt(world, place, dieAt, (deps) => runMigration(deps, world.request)),
  validate: async (world, place, _, dieAt) => {
    if (await attempt(world, place, dieAt, (deps) => validateMigration(deps, world.request)))
      expect(await rowsIn(place.target.database.pool, 'p')).toEqual(await rowsIn(world.server.pool, 'dbo'));
  },
  cutover: (world, place, _, dieAt) => cutover(world, place, { dieAt }),
  'cutover with a failing hook': (world, place, chance, dieAt) =>
    cutover(world, place, { dieAt, failing: pick(chance, ['freeze', 'switch', 'switch']) }),
  rehearse: (world, place, chance, dieAt) =>
    cutover(world, place, { dieAt, isRehearsal: true, failing: pick(chance, ['', '', 'thaw']) }),
  rollback: async (world, place, chance, dieAt) => {
    const done = await attempt(world, place, dieAt, (deps) =>
      rollBack(deps, { ...world.request, thaw: 'true' }),
    );
    if (done && 'removed' in done.result) world.counts.removals += Math.sign(done.result.removed.length);
    if (!done || 'removed' in done.result || chance() < 0.3) return;
    // If the rollback script has already run, it fails on its first duplicate key.
    await world.server
      .run(done.result.statements.join('\n'))
      .catch((error) => expect(error).toMatchObject({ code: '23505' }));
    await returnToSource(world, place, 0);
  },
  'rollback --returned': (world, place, _, dieAt) => returnToSource(world, place, dieAt),
  'write to the source': (world, _, chance) => writeSource(world, chance),
  'write to the target': async (world, { target }, chance) => {
    if (!(await hasCopy(target))) return;
    const row = await insertRow(world, chance, target.database.pool, 'p');
    if (!target.isLive) return;
    target.written.push(row);
    world.counts.writesAfter++;
  },
  'create an object': async ({ state }, { target }, chance) => {
    const { pool } = target.database;
    const name = `p.own${state.nextId++}`;
    const oidIn = async (catalog: string, oid: string): Promise<number> =>
      target.foreign.push(
        `SELECT FROM ${catalog} WHERE oid = ${(await pool.query(`SELECT ${oid}::oid`)).rows[0].oid}`,
      );
    if ((await pool.query("SELECT FROM pg_namespace WHERE nspname = 'p'")).rowCount === 0) {
      await pool.query('CREATE SCHEMA p');
      return oidIn('pg_namespace', "'p'::regnamespace");
    }
    const isView = (await hasCopy(target)) && chance() < 0.3;
    await pool.query(isView ? `CREATE VIEW ${name} AS TABLE p.conta` : `CREATE TABLE ${name} ()`);
    return oidIn('pg_class', `'${name}'::regclass`);
  },
};

const choices = [...Object.keys(steps), 'cutover', 'rollback', 'write to the target', 'write to the target'];

const checkInvariants = async ({ server, targets, state }: World): Promise<void> => {
  expect(await rowsIn(server.pool, 'dbo')).toEqual(expect.arrayContaining(state.carriedBack));
  for (const { database, isLive, written, foreign } of targets) {
    if (isLive) expect(await rowsIn(database.pool, 'p')).toEqual(expect.arrayContaining(written));
    for (const sql of foreign) expect((await database.pool.query(sql)).rowCount, sql).toBe(1);
  }
};

/** Checks that the documented recovery steps lead to a new cutover from any state. */
const checkRecovery = async (world: World, place: Place): Promise<void> => {
  for (const target of world.targets) {
    const giveUp = (deps: ValidateDeps) => confirmReturn(deps, { ...world.request, discardChanges: true });
    await attempt(world, { ...place, target }, 0, giveUp);
    target.isLive = false;
  }
  // Try twice, because the first cutover may fail on finding rows in the target database that the source does
  // not have.
  expect((await cutover(world, place, {})) || (await cutover(world, place, {}))).toBe(true);
};

/**
 * Runs a random command sequence and checks that the `--switch` hook never runs while the target database
 * differs from the source, that no row written after a cutover is lost, and that only objects created by the
 * migration are dropped. Returns the counts of switches, later writes, rollbacks, removals and kills.
 */
export const checkCutoverModel = async (seed: number, length: number): Promise<World['counts']> => {
  const chance = random(seed);
  const world = await openWorld();
  let place = { installation: pick(chance, world.installations), target: pick(chance, world.targets) };
  try {
    for (let step = 0; step < length; step++) {
      if (chance() < 0.25) place = { ...place, installation: pick(chance, world.installations) };
      if (chance() < 0.25) place = { ...place, target: pick(chance, world.targets) };
      const [name, dieAt] = [
        pick(chance, choices),
        chance() < 0.25 ? 1 + Math.floor(chance() ** 2 * 130) : 0,
      ];
      world.state.log.push(`${place.installation.name} on ${place.target.name}: ${name}`);
      await steps[name]?.(world, place, chance, dieAt);
      await checkInvariants(world);
    }
    await checkRecovery(world, place);
    return world.counts;
  } catch (cause) {
    throw new Error(`seed ${seed}, after:\n${world.state.log.join('\n')}`, { cause });
  } finally {
    await world.close();
  }
};
