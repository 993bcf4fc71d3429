import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { expect } from 'vitest';
import { ExpectedError } from '../../src/platform/errors.ts';
import { openMigrationFrom, type StandInFixture, withMigration } from '../services/builders/sqlserver.ts';
import { type Random, random } from './dying.ts';
import { contentsOf, runOrDie } from './migration-updates.ts';

// A model of the weeks before a cutover. It knows only what people wrote and which commands succeeded.

const script = `CREATE TABLE dbo.Cliente (Id int PRIMARY KEY, Renda int NOT NULL);
  INSERT INTO dbo.Cliente SELECT n, n * 100 FROM generate_series(1, 9) n;
  ALTER TABLE dbo.Cliente ENABLE CHANGE_TRACKING`;

/** What another tool has created in every target. */
const emptyTables = 'CREATE SCHEMA app; CREATE TABLE app.conta (id serial PRIMARY KEY, valor numeric)';

const columns = (scale: number): string => `(id int PRIMARY KEY, valor numeric(9, ${scale}))`;
const repeatable = (scale: number): string =>
  `CREATE SCHEMA IF NOT EXISTS novo; CREATE TABLE IF NOT EXISTS novo.pessoa ${columns(scale)};`;
const fill = 'INSERT INTO novo.pessoa SELECT id, renda / 3.0 FROM cliente';

/** The versions of each file. `undefined` removes it. */
const versions: Readonly<Record<string, readonly (string | undefined)[]>> = {
  '10-pessoa.sql': [0, 2].flatMap((scale) => [
    `CREATE SCHEMA novo; CREATE TABLE novo.pessoa ${columns(scale)}; ${fill}`,
    `${repeatable(scale)} TRUNCATE novo.pessoa CASCADE; ${fill}`,
    `${repeatable(scale)} ${fill} ON CONFLICT DO NOTHING`,
    `${repeatable(scale)} ${fill} ON CONFLICT (id) DO UPDATE SET valor = excluded.valor`,
  ]),
  '20-lance.sql': [
    `CREATE TABLE novo.lance (id serial PRIMARY KEY, valor numeric, cliente int REFERENCES cliente ON DELETE CASCADE);
     INSERT INTO novo.lance (valor, cliente) SELECT renda, id FROM cliente ORDER BY id`,
    'CREATE TABLE IF NOT EXISTS novo.lance AS SELECT id, valor * 2 AS valor FROM novo.pessoa',
    `CREATE TABLE IF NOT EXISTS novo.lance (id int, valor numeric);
     DO $$ BEGIN INSERT INTO novo.lance TABLE novo.pessoa; EXCEPTION WHEN unique_violation THEN END $$`,
    undefined,
  ],
  '30-conta.sql': [
    'INSERT INTO app.conta (valor) SELECT valor FROM novo.pessoa ORDER BY id',
    'DELETE FROM app.conta; INSERT INTO app.conta TABLE novo.pessoa; CREATE INDEX extra ON app.conta (valor)',
    undefined,
  ],
  '40-extra.sql': [
    'ALTER TABLE cliente ADD dobro int; UPDATE cliente SET dobro = renda * 2',
    'DELETE FROM crm.nota',
    'CREATE VIEW novo.resumo AS SELECT sum(valor) FROM novo.pessoa',
    undefined,
    undefined,
  ],
};

const pick = <Item>(chance: Random, items: readonly Item[]): Item =>
  items[Math.floor(chance() * items.length)] as Item;

type World = StandInFixture & {
  readonly chance: Random;
  /** For each thing that others made: its table, and a query that must go on returning a row. */
  readonly foreign: { table: string; query: string }[];
  readonly counts: { certified: number; stops: number; next: number };
};

/** Runs what another person does. They do without if its objects are not there. */
const act = async ({ target, foreign }: World, sql: string, table: string, query: string): Promise<void> => {
  const isDone = await target.pool.query(sql).then(Boolean, () => false);
  if (isDone && (await target.pool.query(query)).rowCount !== 0) {
    foreign.push({ table, query });
  }
};

/** Returns the command's refusal, if it refuses. */
const refusalOf = (command: Promise<unknown>): Promise<string | undefined> =>
  command.then(
    () => undefined,
    (error: unknown) => {
      if (!(error instanceof ExpectedError)) throw error;
      return error.message;
    },
  );

const edit = async ({ plan, chance }: World, share: number): Promise<void> => {
  for (const [name, texts] of Object.entries(versions).filter(() => chance() < share)) {
    const [path, text] = [join(plan, 'transform', name), pick(chance, texts)];
    await (text === undefined ? rm(path, { force: true }) : writeFile(path, text));
  }
};

/** The copy, the new model and the filled table, if the files fill it. The indexes of others are left out. */
const modelOf = async (pool: Pool, fillsAccounts: boolean): Promise<string[]> => {
  const schemas = ['p', 'novo', ...(fillsAccounts ? ['app'] : [])];
  const lines = await Array.fromAsync(schemas, (schema) => contentsOf(pool, schema));
  return lines.flat().filter((line) => !line.includes('alheio'));
};

const expectFresh = async ({ server, plan, target }: World, fillsAccounts: boolean): Promise<void> => {
  const fresh = await openMigrationFrom(server.url);
  try {
    await cp(plan, fresh.plan, { recursive: true });
    await fresh.target.pool.query(`${emptyTables}; CREATE SCHEMA crm; CREATE TABLE crm.nota (id int)`);
    await fresh.migrate('run', fresh.plan);

    expect(await modelOf(target.pool, fillsAccounts)).toEqual(
      await modelOf(fresh.target.pool, fillsAccounts),
    );
  } finally {
    await fresh.close();
  }
};

const validate = async (world: World): Promise<void> => {
  const signed = world.migrate<{ certificate: object }>('validate', world.plan);
  if ((await refusalOf(signed)) === undefined) {
    world.counts.certified++;
    await expectFresh(world, JSON.stringify((await signed).certificate).includes('30-conta.sql'));
  }
};

const forget = ({ foreign }: World, tables: readonly string[]): void => {
  foreign.splice(0, foreign.length, ...foreign.filter(({ table }) => !tables.includes(table)));
};

/** Runs the plan, and does what each refusal advises. A team whose foreign key is in the way empties its table. */
const runAsAdvised = async (world: World): Promise<void> => {
  const discarded: string[] = [];

  for (let attempt = 0; attempt < 6; attempt++) {
    const options = discarded.flatMap((table) => ['--discard', table]);
    const refusal = await refusalOf(world.migrate('run', world.plan, ...options));
    if (refusal === undefined) {
      return;
    }

    world.counts.stops++;
    await expectNothingLost(world);
    discarded.push(...(refusal.match(/(?<=--discard )\S+/g) ?? []));
    forget(world, discarded);

    for (const table of refusal.match(/(?<=key \w+ on )crm\.\w+/) ?? []) {
      await world.target.pool.query(`TRUNCATE ${table}`);
      forget(world, [table]);
    }
  }
  throw new Error('the run still refuses after its advice was followed');
};

const steps: Readonly<Record<string, (world: World, n: number) => Promise<unknown>>> = {
  'change the source': ({ server, chance }, n) =>
    server.run(
      pick(chance, [
        `UPDATE dbo.Cliente SET Renda = ${n} WHERE Id = ${1 + (n % 9)}`,
        `DELETE FROM dbo.Cliente WHERE Id = ${2 + (n % 8)}`,
        `INSERT INTO dbo.Cliente VALUES (${n}, ${n})`,
      ]),
    ),
  'edit the files': (world) => edit(world, 0.4),
  'write as a tester': (world, n) => {
    const table = pick(world.chance, ['novo.pessoa', 'novo.lance', 'app.conta']);
    const write = pick(world.chance, [
      `INSERT INTO ${table} (id, valor) VALUES (${-n}, ${-n})`,
      `UPDATE ${table} SET valor = ${-n} WHERE id = (SELECT min(id) FROM ${table} WHERE valor >= 0)`,
    ]);
    return act(world, write, table, `SELECT FROM ${table} WHERE valor = ${-n}`);
  },
  'delete as a tester': ({ target }) =>
    target.pool.query('DELETE FROM novo.lance WHERE valor > 500').catch(() => {}),
  "write another team's table": (world, n) =>
    act(world, `INSERT INTO crm.nota VALUES (${n})`, 'crm.nota', `SELECT FROM crm.nota WHERE id = ${n}`),
  'add a view and an index': (world, n) =>
    act(
      world,
      `CREATE VIEW crm.v${n} AS SELECT id, valor FROM novo.pessoa; GRANT SELECT ON crm.v${n} TO PUBLIC; CREATE INDEX alheio${n} ON novo.pessoa (valor)`,
      '',
      `SELECT 'novo.alheio${n}'::regclass WHERE has_table_privilege('public', 'crm.v${n}', 'SELECT')`,
    ),
  'add a foreign key': async (world, n) => {
    const parent = pick(world.chance, ['novo.pessoa', 'app.conta']);
    const create = `CREATE TABLE crm.k${n} (id int REFERENCES ${parent} ON DELETE CASCADE)`;
    await act(world, create, '', `SELECT FROM pg_constraint WHERE conrelid = 'crm.k${n}'::regclass`);
    await act(
      world,
      `INSERT INTO crm.k${n} VALUES (1)`,
      `crm.k${n}`,
      `SELECT FROM crm.k${n} JOIN ${parent} USING (id)`,
    );
  },
  run: (world) => refusalOf(world.migrate('run', world.plan)),
  'kill a run': (world) => refusalOf(runOrDie(world, world.chance)),
  'roll back': (world) =>
    refusalOf(world.migrate('rollback', world.plan, ...(world.chance() < 0.5 ? ['--drop-transformed'] : []))),
  validate,
};

const expectNothingLost = async ({ target, foreign }: World): Promise<void> => {
  for (const { query } of foreign) {
    expect((await target.pool.query(query)).rowCount, query).toBeGreaterThan(0);
  }
};

/**
 * Mixes changes of the source, edited files and the work of others over several nights. Checks that whatever is certified
 * equals a fresh target, and that nothing of others is lost unless `--discard` names its table.
 */
export const checkRandomNights = async (seed: number): Promise<World['counts']> => {
  const counts = { certified: 0, stops: 0, next: 1_000 };
  const log: string[] = [];

  await withMigration(script, async (fixture) => {
    const world: World = { ...fixture, chance: random(seed), foreign: [], counts };
    await world.migrate('plan', '--into', world.plan, '--name', 'p');
    await world.target.pool.query(`${emptyTables}; CREATE SCHEMA crm; CREATE TABLE crm.nota (id int)`);
    await mkdir(join(world.plan, 'transform'));
    await edit(world, 1);

    for (let night = 0; night < 4; night++) {
      await runAsAdvised(world);
      await expectNothingLost(world);
      const { certified } = counts;
      await validate(world);
      expect(counts.certified).toBe(certified + 1);

      for (let step = 0; step < (night < 3 ? 7 : 0); step++) {
        const name = pick(world.chance, Object.keys(steps));
        log.push(name);
        await steps[name]?.(world, counts.next++);
        await expectNothingLost(world);
      }
    }
  }).catch((cause: unknown) => {
    throw new Error(`seed ${seed}, after: ${log.join(', ')}`, { cause });
  });
  return counts;
};
