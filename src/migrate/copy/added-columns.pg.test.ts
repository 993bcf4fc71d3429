// @module-tag slow
import { describe, expect, it } from 'vitest';
import {
  type MigrationProject,
  migrationProjects,
  targetVersions,
} from '../../../test/services/builders/migration-project.ts';

const tableOnly = `CREATE TABLE dbo.Cota (Id int PRIMARY KEY, Credito decimal(15,2) NOT NULL, Ativa bit NOT NULL);
  INSERT INTO dbo.Cota VALUES (1000, 78990.90, 1)`;

const script = `${tableOnly}
  GO
  CREATE VIEW dbo.vCota AS SELECT Id, Credito FROM dbo.Cota`;

const path = 'transform/10-modelo.sql';

const model = (scale: number): string => `CREATE SCHEMA IF NOT EXISTS novo;
  CREATE TABLE IF NOT EXISTS novo.cota (id int PRIMARY KEY, credito numeric(15, ${scale}));
  INSERT INTO novo.cota SELECT id, credito FROM cota ON CONFLICT (id) DO UPDATE SET credito = excluded.credito;`;

const mayDiffer = "may differ from a fresh target's";

describe.each(targetVersions)('columns that the files add to a copied table, on PostgreSQL %i', (version) => {
  const withProject = migrationProjects(version);
  const afterRun = (work: (project: MigrationProject) => Promise<void>) =>
    withProject(script, async (project) => {
      await project.draft();
      await project.write(path, model(0));
      expect((await project.run()).stderr).not.toContain('Warning');
      await work(project);
    });

  const addedColumn = (scale: number): string =>
    `ALTER TABLE cota ADD COLUMN IF NOT EXISTS taxa numeric(9, ${scale}) DEFAULT 1;`;
  const rates = 'SELECT taxa FROM p.cota';

  it.each([
    ['UPDATE p.cota SET taxa = 7', 'p.cota.taxa has values', 'UPDATE p.cota SET taxa = DEFAULT'],
    ['CREATE INDEX meu ON p.cota (taxa)', 'index p.meu', 'DROP INDEX p.meu'],
  ])(
    'keeps a column that the files added to a copied table after `%s`, until that is undone',
    (change, reason, undo) =>
      afterRun(async ({ write, run, sql }) => {
        await write(path, addedColumn(0));
        await run();
        await sql(`${change}; GRANT UPDATE (taxa) ON p.cota TO PUBLIC`);
        const before = await sql(rates);
        await run();
        await write(path, addedColumn(2));

        expect((await run()).stderr).toMatch(new RegExp(`${mayDiffer}: .*${reason}`));
        expect(await sql(rates)).toEqual(before);

        await sql(undo);
        expect((await run()).stderr).not.toContain('Warning');
        expect(
          await sql(`${rates}; SELECT has_column_privilege('public', 'p.cota', 'taxa', 'UPDATE')`),
        ).toEqual(['1.00', true]);
      }),
  );

  it.each([
    ["text DEFAULT lower('A')", ''],
    [
      'text',
      'ALTER TABLE cota ADD IF NOT EXISTS type int GENERATED ALWAYS AS (id) STORED, ALTER nota TYPE varchar(9);',
    ],
    ['text', "DO $$ BEGIN EXECUTE format($q$ALTER TABLE cota ALTER %I TYPE varchar(9)$q$, 'nota'); END $$;"],
    [
      'text',
      'ALTER TABLE cota ADD IF NOT EXISTS g int GENERATED ALWAYS AS (id) STORED; CREATE TEMP TABLE cota (); TRUNCATE cota;',
    ],
    [
      'text',
      'ALTER TABLE cota ALTER ativa TYPE boolean USING NOT NOT ativa, ADD IF NOT EXISTS u uuid DEFAULT gen_random_uuid();',
    ],
    ['text', 'PREPARE um AS SELECT 1;'],
    [
      'text',
      'ALTER TABLE cota ADD COLUMN IF NOT EXISTS dobro int GENERATED ALWAYS AS (id * 2) STORED, DROP CONSTRAINT IF EXISTS ck;',
    ],
  ])('keeps the values of an added column of `%s` through a second edit: %s', (type, more) =>
    afterRun(async ({ write, run, sql }) => {
      const file = `ALTER TABLE cota ADD COLUMN IF NOT EXISTS nota ${type}; ${more}`;
      await write(path, file);
      expect((await run()).stderr).not.toContain(mayDiffer);
      await sql("UPDATE p.cota SET nota = 'à mão'");
      await write(path, `${file} -- edited`);

      const named = more.includes('gen_random_uuid') ? 'p.cota.nota, p.cota.u' : 'p.cota.nota';
      expect((await run()).stderr).toContain(`: ${named} has values`);
      expect(await sql('SELECT nota FROM p.cota')).toEqual(['à mão']);
    }),
  );

  it('builds again if a file fills an added column with the same instants in its own time zone', () =>
    afterRun(async ({ write, run }) => {
      const file = `SET timezone = 'America/Sao_Paulo';
        ALTER TABLE cota ADD IF NOT EXISTS desde timestamptz DEFAULT to_timestamp(0);`;
      await write(path, file);
      await run();
      await write(path, `${file} -- edited`);

      expect((await run()).stderr).not.toContain(mayDiffer);
    }));

  it.each([
    "DO $$ BEGIN EXECUTE format('ALTER TABLE cota ALTER %I TYPE numeric(15, 0)', 'credito'); END $$",
    "DO $$ BEGIN EXECUTE format('ALTER TABLE cota ALTER %I TYPE numeric(15, 2) USING 0', 'credito'); END $$",
    'ALTER TABLE cota ADD IF NOT EXISTS nota text, ALTER credito TYPE numeric(15, 2) USING round(credito)',
  ])('says that `%s` changes a copied table', (conversion) =>
    withProject(tableOnly, async ({ draft, write, run }) => {
      await draft();
      await write(path, conversion);

      expect((await run()).stderr).toContain('changes the copied table p.cota');
    }),
  );

  it('takes a generated column for no conversion, although the search path hides the type of a copied one', () =>
    withProject(tableOnly, async ({ draft, write, run, sql }) => {
      await draft();
      await run();
      await sql('CREATE DOMAIN p.marca AS boolean; ALTER TABLE p.cota ADD marca p.marca');
      await write(
        path,
        'SET LOCAL search_path = public; ALTER TABLE p.cota ADD g int GENERATED ALWAYS AS (id) STORED',
      );

      expect((await run()).stderr).not.toContain('changes the copied table');
    }));

  it.each(['PRIMARY KEY', 'NOT NULL'])(
    'keeps the values that someone has exchanged between two rows, whose id is %s',
    (constraint) =>
      withProject(
        `CREATE TABLE dbo.Cota (Id int ${constraint}); INSERT INTO dbo.Cota VALUES (1), (2)`,
        async ({ draft, write, run, sql }) => {
          const file =
            'ALTER TABLE cota ADD IF NOT EXISTS gerente int; UPDATE cota SET gerente = id WHERE gerente IS NULL';
          await draft();
          await write(path, 'SELECT 0');
          await write('transform/20-gerente.sql', file);
          await run();
          await write(path, 'SELECT 1');
          expect((await run()).stderr).not.toContain(mayDiffer);

          await sql('UPDATE p.cota SET gerente = 3 - id');
          await write(path, 'SELECT 2');

          expect((await run()).stderr).toContain('p.cota.gerente has values');
          expect(await sql('SELECT gerente FROM p.cota ORDER BY id')).toEqual([2, 1]);
        },
      ),
  );

  it('builds an added column again whose values the files give back', () =>
    afterRun(async ({ write, run, sql }) => {
      await write('transform/20-taxa.sql', `${addedColumn(0)} UPDATE cota SET taxa = 7`);
      await run();
      await write(path, model(2));

      expect((await run()).stderr).not.toContain(mayDiffer);
      expect(await sql(`${rates}; SELECT credito FROM novo.cota`)).toEqual(['7', '78990.90']);
    }));
});
