import { existsSync } from 'node:fs';
import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { expect } from 'vitest';
import { type Plan, readPlan } from '../../src/migrate/plan/plan-file.ts';
import { readPlanFiles } from '../../src/migrate/plan/plan-folder.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { openConfiguredStore } from '../../src/platform/store/configured-store.ts';
import {
  acceptCase,
  type MigrationFixture,
  openMigrationFrom,
  type StandInFixture,
  withMigration,
} from '../services/builders/sqlserver.ts';
import { type Random, random } from './dying.ts';
import { runAndDie } from './migration.ts';

const script = `CREATE TABLE dbo.Grupo (Codigo varchar(8) PRIMARY KEY, Taxa money NOT NULL, Nota varchar(9) NULL);
  CREATE TABLE dbo.Cota (Id int PRIMARY KEY, Grupo varchar(8) NOT NULL CONSTRAINT FK_Cota REFERENCES dbo.Grupo, Paga bit NOT NULL DEFAULT 0);
  CREATE TABLE dbo.Aviso (N int NOT NULL);
  INSERT INTO dbo.Grupo SELECT 'G' || n, n, 'nota' FROM generate_series(0, 9) n;
  INSERT INTO dbo.Cota SELECT n, 'G' || n % 10, n % 2 FROM generate_series(1, 90) n;
  INSERT INTO dbo.Aviso SELECT n FROM generate_series(1, 200) n;
  ALTER TABLE dbo.Cota ENABLE CHANGE_TRACKING
  GO
  CREATE VIEW dbo.vCota AS SELECT c.Id, g.Taxa FROM dbo.Cota c JOIN dbo.Grupo g ON g.Codigo = c.Grupo WHERE c.Paga = 1
  GO
  CREATE VIEW dbo.vTotal AS SELECT SUM(Taxa) AS Taxa FROM dbo.vCota`;

/** Changes to the source's schema, each with the statement that takes it back. */
const releases = [
  [
    'ALTER TABLE dbo.Grupo ADD Prazo int NULL; UPDATE dbo.Grupo SET Prazo = 60',
    'ALTER TABLE dbo.Grupo DROP COLUMN Prazo',
  ],
  ['ALTER TABLE dbo.Cota ADD Dobro AS Id * 2', 'ALTER TABLE dbo.Cota DROP COLUMN Dobro'],
  [
    'ALTER TABLE dbo.Grupo ALTER COLUMN Nota nvarchar(40) NOT NULL',
    'ALTER TABLE dbo.Grupo ALTER COLUMN Nota varchar(9) NULL',
  ],
  ['CREATE INDEX IX ON dbo.Cota (Grupo DESC)', 'DROP INDEX IX ON dbo.Cota'],
  ['CREATE INDEX IX ON dbo.Aviso (N)', 'DROP INDEX IX ON dbo.Aviso'],
  [
    'ALTER TABLE dbo.Aviso ADD CONSTRAINT PK_Aviso PRIMARY KEY (N)',
    'ALTER TABLE dbo.Aviso DROP CONSTRAINT PK_Aviso',
  ],
  [
    'ALTER TABLE dbo.Grupo ADD CONSTRAINT UQ UNIQUE (Codigo, Taxa)',
    'ALTER TABLE dbo.Grupo DROP CONSTRAINT UQ',
  ],
  [
    'ALTER TABLE dbo.Grupo WITH NOCHECK ADD CONSTRAINT CK CHECK (Taxa >= 0)',
    'ALTER TABLE dbo.Grupo DROP CONSTRAINT CK',
  ],
  [
    'ALTER TABLE dbo.Cota DROP CONSTRAINT FK_Cota',
    'ALTER TABLE dbo.Cota ADD CONSTRAINT FK_Cota FOREIGN KEY (Grupo) REFERENCES dbo.Grupo',
  ],
  [
    "CREATE TABLE dbo.Lance (Id int IDENTITY PRIMARY KEY, Grupo varchar(8) REFERENCES dbo.Grupo); INSERT INTO dbo.Lance VALUES ('G1')",
    'DROP TABLE dbo.Lance',
  ],
  [
    'CREATE VIEW dbo.vAlta AS SELECT Taxa FROM dbo.vCota WHERE Taxa > 5\nGO\nALTER VIEW dbo.vTotal AS SELECT SUM(Taxa) AS Taxa FROM dbo.vAlta',
    'ALTER VIEW dbo.vTotal AS SELECT MAX(Taxa) AS Taxa FROM dbo.vCota\nGO\nDROP VIEW dbo.vAlta',
  ],
];

const writes = (n: number): string[] => [
  `UPDATE dbo.Grupo SET Taxa = Taxa + 0.25 WHERE Codigo = 'G${n % 10}'`,
  `DELETE FROM dbo.Cota WHERE Id % 17 = ${n}`,
  `INSERT INTO dbo.Cota (Id, Grupo, Paga) VALUES (${1_000 + n}, 'G2', 1)`,
  `DELETE FROM dbo.Aviso WHERE N % 31 = ${n}`,
];

const edit = (table: string, column: string | undefined, change: object) => (plan: Plan) => {
  const entry = plan.tables.find(({ source }) => source === table);
  Object.assign((column ? entry?.columns.find(({ source }) => source === column) : entry) ?? {}, change);
};

const decisions = [
  edit('dbo.Grupo', undefined, { target: 'p.turma' }),
  edit('dbo.Grupo', 'Codigo', { target: 'sigla' }),
  edit('dbo.Grupo', 'Taxa', { targetType: 'numeric(12,2)' }),
  edit('dbo.Cota', 'Paga', { targetType: 'smallint' }),
];

const draft = async ({ migrate, plan, review }: MigrationFixture): Promise<void> => {
  await migrate('plan', '--into', plan, '--name', 'p');
  await review(acceptCase);
  await mkdir(join(plan, 'transform'));
  await writeFile(
    join(plan, 'transform/10-venda.sql'),
    `CREATE TABLE IF NOT EXISTS venda (id int REFERENCES cota ON DELETE CASCADE, centavos bigint);
     TRUNCATE venda; INSERT INTO venda SELECT id, taxa * 100 FROM vcota`,
  );
};

/** The definitions and rows of a schema, read without the product. */
export const contentsOf = async (pool: Pool, schema = 'p'): Promise<string[]> => {
  const linesOf = async (text: string): Promise<string[]> =>
    (await pool.query({ text, rowMode: 'array' })).rows.map((row) => row.join(' '));
  const relations = await linesOf(
    `SELECT table_name FROM information_schema.tables WHERE table_schema = '${schema}'`,
  );

  const queries = [
    `SELECT table_name, rank() OVER (PARTITION BY table_name ORDER BY ordinal_position), column_name, data_type, character_maximum_length, numeric_scale, collation_name,
       is_nullable, column_default, generation_expression FROM information_schema.columns WHERE table_schema = '${schema}'`,
    `SELECT conrelid::regclass, conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = to_regnamespace('${schema}')`,
    `SELECT indexdef FROM pg_indexes WHERE schemaname = '${schema}'`,
    `SELECT viewname, definition FROM pg_views WHERE schemaname = '${schema}'`,
    ...relations.map((name) => `SELECT '${name}', t::text FROM ${schema}.${name} t`),
  ];
  return (await Array.fromAsync(queries, linesOf)).flat().sort();
};

/** The versions of hand-written files. `undefined` removes the file. */
const versions: Readonly<Record<string, readonly (string | undefined)[]>> = {
  'transform/20-taxa.sql': [
    ...['numeric(9,0)', 'numeric(9,2) CHECK (taxa >= 0)', 'text NOT NULL'].map(
      (
        type,
      ) => `CREATE TABLE IF NOT EXISTS taxa (id int PRIMARY KEY REFERENCES cota ON DELETE CASCADE, taxa ${type});
        TRUNCATE taxa; INSERT INTO taxa SELECT id, taxa + 0.25 FROM vcota`,
    ),
    'CREATE TABLE IF NOT EXISTS preco AS TABLE extra WITH NO DATA; TRUNCATE preco; INSERT INTO preco TABLE extra',
    undefined,
  ],
  'transform/05-resumo.sql': [
    'CREATE OR REPLACE VIEW resumo AS SELECT count(*) AS cotas FROM cota',
    'CREATE OR REPLACE VIEW resumo AS SELECT max(n)::text AS aviso FROM aviso',
    'CREATE INDEX IF NOT EXISTS par ON aviso ((n % 2))',
    undefined,
  ],
  'transform/30.check.sql': ['SELECT FROM venda WHERE id IS NULL', undefined],
  'views/900-extra.sql': ['id', 'id, taxa', 'id::text'].map(
    (list) => `CREATE VIEW extra AS SELECT ${list} FROM vcota`,
  ),
  'views/910-outra.sql': [
    'CREATE VIEW outra AS SELECT id FROM extra',
    'CREATE VIEW outra AS SELECT 1 AS um',
    undefined,
  ],
};

const editFiles = async (plan: string, chance: Random, share: number): Promise<void> => {
  for (const [path, texts] of Object.entries(versions).filter(() => chance() < share)) {
    const text = texts[Math.floor(chance() * texts.length)];
    await (text === undefined ? rm(join(plan, path), { force: true }) : writeFile(join(plan, path), text));
  }
};

/** Runs the plan in small ranges, and kills the run at a random point, unless it ends before. */
export const runOrDie = async (
  { target, server, env, plan }: StandInFixture,
  chance: Random,
): Promise<void> => {
  const { store, close } = await openConfiguredStore(parseConfig(env));
  const { pool } = target;
  const deps = {
    pool,
    store,
    target: pool,
    targetName: "Lastro's own database",
    source: server.url,
    rangeBytes: 300,
    clock: () => new Date(),
  };
  const request = {
    plan: await readPlan(plan),
    files: await readPlanFiles(plan),
    input: { name: 'p', plan },
  };

  await runAndDie({ target, deps, request }, 1 + Math.floor(chance() ** 2 * 30)).finally(close);
};

/**
 * Changes a source, its plan and the hand-written files several times, with killed runs and rollbacks between, and
 * compares the target with a fresh migration's.
 */
export const checkRandomUpdates = (seed: number): Promise<void> =>
  withMigration(script, async (fixture) => {
    const { server, migrate, review, plan, target } = fixture;
    const chance = random(seed);
    const some = <Item>(items: readonly Item[], share: number): Item[] =>
      items.filter(() => chance() < share);
    const pending = releases.map((pair) => [...pair]);
    const decided = new Set<(plan: Plan) => void>();
    await draft(fixture);
    await editFiles(plan, chance, 1);
    await migrate('run', plan);
    // Views can be edited before the plan's first update too.
    await editFiles(plan, chance, 0.5);
    await runOrDie(fixture, chance);

    for (let round = 0; round < 5; round++) {
      if (chance() < 0.2) {
        await migrate('rollback', plan, ...some(['--drop-transformed'], 0.3));
      }
      await editFiles(plan, chance, 0.4);
      for (const pair of some(pending, 0.25)) {
        await server.run(pair[0]);
        pair.reverse();
      }
      for (const sql of some(writes(round), 0.5)) await server.run(sql);
      for (const decision of some(decisions, 0.15)) {
        await review(decision);
        decided.add(decision);
      }

      await migrate('plan', '--update', plan);
      await runOrDie(fixture, chance);
    }
    await migrate('run', plan);
    await migrate('validate', plan);

    const fresh = await openMigrationFrom(server.url);
    try {
      await draft(fresh);
      for (const decision of decided) await fresh.review(decision);
      if (decided.size > 0) await fresh.migrate('plan', '--update', fresh.plan);
      for (const path of Object.keys(versions).filter((each) => existsSync(join(plan, each)))) {
        await cp(join(plan, path), join(fresh.plan, path));
      }
      await fresh.migrate('run', fresh.plan);

      expect(await contentsOf(target.pool)).toEqual(await contentsOf(fresh.target.pool));
    } finally {
      await fresh.close();
    }

    // A rollback refuses if the updates have lost track of an object.
    await migrate('rollback', plan, '--drop-transformed');
    expect(await contentsOf(target.pool)).toEqual([]);
  });
