// @module-tag slow
import { describe, expect, it, vi } from 'vitest';
import {
  type MigrationProject,
  migrationProjects,
  targetVersions,
} from '../../../test/services/builders/migration-project.ts';

const script = 'CREATE TABLE dbo.Cota (Id int PRIMARY KEY); INSERT INTO dbo.Cota VALUES (1000)';

const path = 'transform/10-venda.sql';
const create = 'CREATE TABLE IF NOT EXISTS p.venda (id int PRIMARY KEY, nota text);';
const fill = 'INSERT INTO p.venda SELECT id FROM p.cota ON CONFLICT DO NOTHING;';
const restore = 'INSERT INTO p.venda SELECT * FROM salvas;';
const partitioned = `CREATE TABLE IF NOT EXISTS p.venda (id int PRIMARY KEY, nota text) PARTITION BY RANGE (id);
  CREATE TABLE IF NOT EXISTS p.baixa PARTITION OF p.venda FOR VALUES FROM (0) TO (100);
  CREATE TABLE IF NOT EXISTS p.alta PARTITION OF p.venda DEFAULT;`;

const addRow = 'INSERT INTO p.venda VALUES (7)';
const ids = 'SELECT id FROM p.venda ORDER BY id';
const warning = 'p.venda may have been written';

const sleepers =
  "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'";

/** A file that moves the rows of `entrada` to `venda`. */
const moving = (before: string, removal: string): string =>
  `${create} CREATE TABLE IF NOT EXISTS entrada (id int); ${fill} ${before}
   INSERT INTO venda SELECT id FROM entrada ON CONFLICT DO NOTHING; ${removal}`;

const keepingFiles = {
  'saves them, truncates the table and puts them back': `${create}
    CREATE TEMP TABLE salvas AS SELECT * FROM venda WHERE id < 100; TRUNCATE venda; ${restore} ${fill}`,
  'saves them through a routine': `${create}
    CREATE OR REPLACE FUNCTION p.alheias() RETURNS TABLE (id int, nota text) LANGUAGE plpgsql
      AS $$ BEGIN RETURN QUERY EXECUTE 'SELECT * FROM p.ven' || 'da WHERE id < 100'; END $$;
    CREATE TEMP TABLE salvas AS SELECT * FROM p.alheias(); TRUNCATE venda; ${restore} ${fill}`,
  'moves them out before it truncates': `${create} CREATE TEMP TABLE salvas (id int, nota text);
    WITH moved AS (DELETE FROM venda WHERE id < 100 RETURNING *) INSERT INTO salvas SELECT * FROM moved;
    TRUNCATE venda; ${restore} ${fill}`,
  'copies them from the renamed table': `${create} ALTER TABLE venda RENAME TO salvas;
    CREATE TABLE venda (id int UNIQUE, nota text); TRUNCATE venda; ${restore} DROP TABLE salvas; ${fill}`,
  'truncates a temporary table of the same name': `${create}
    CREATE TEMP TABLE venda (id int); TRUNCATE venda; DROP TABLE venda; ${fill}`,
  'truncates a table of the same name on another search path': `${create}
    CREATE SCHEMA IF NOT EXISTS apoio; CREATE TABLE IF NOT EXISTS apoio.venda (id int);
    SET LOCAL search_path = apoio; TRUNCATE venda; SET LOCAL search_path = p; ${fill}`,
  'truncates only another partition': `${partitioned} TRUNCATE alta; ${fill}`,
  'undoes its TRUNCATE': `${create} SAVEPOINT s; TRUNCATE venda; ROLLBACK TO s; ${fill}`,
};

const emptyingFiles = {
  'truncates it, and then reads it': `${create} CREATE INDEX IF NOT EXISTS por_nota ON venda (nota);
    CREATE TABLE IF NOT EXISTS item (id int REFERENCES venda);
    TRUNCATE item, venda -- both
    ; ${fill} INSERT INTO item SELECT id FROM venda`,
  'truncates all its partitions': `${partitioned} TRUNCATE venda; ${fill}`,
  'truncates it in a block': `${create} DO $$ BEGIN TRUNCATE venda; END $$; ${fill}`,
  'drops it': `DROP TABLE IF EXISTS venda; ${create} ${fill}`,
};

describe.each(targetVersions)(
  'rows that others write in a transformed table, on PostgreSQL %i',
  (version) => {
    const withProject = migrationProjects(version);

    /** The second run lets Lastro see what the file does to an existing table. */
    const afterTwoRuns = (file: string, work: (project: MigrationProject) => Promise<void>) =>
      withProject(script, async (project) => {
        await project.draft();
        await project.write(path, file);
        await project.run();
        expect((await project.run()).stderr).not.toContain('Warning');
        await work(project);
      });

    it.each(Object.entries(keepingFiles))('outlast a run and a rollback if the file %s', (_, file) =>
      afterTwoRuns(file, async ({ run, sql, lastro, plan }) => {
        await sql(addRow);
        await run();
        await lastro('rollback', plan);

        expect((await run()).stderr).toContain(warning);
        expect(await sql(ids)).toEqual([7, 1000]);
      }),
    );

    it.each(Object.entries(emptyingFiles))('do not prevent a later rebuild if the file %s', (_, file) =>
      afterTwoRuns(file, async ({ write, run, sql }) => {
        await sql(addRow);
        await run();
        await write(path, file.replace('nota text', 'nota text, nova int'));

        expect((await run()).stderr).not.toContain('Warning');
        expect(await sql('SELECT id, nova FROM p.venda')).toEqual([1000, null]);
      }),
    );

    it('are kept if a file that emptied the table before finds a reason not to', () => {
      const file = `${create} DO $$ BEGIN IF to_regclass('public.manter') IS NULL THEN TRUNCATE venda; END IF; END $$; ${fill}`;

      return afterTwoRuns(file, async ({ write, run, sql }) => {
        await sql(`CREATE TABLE public.manter (); ${addRow}`);
        await run();
        await write(path, `${file} -- edited`);

        expect((await run()).stderr).toContain(warning);
        expect(await sql(ids)).toEqual([7, 1000]);
      });
    });

    it('are kept if they arrive while the files run', () => {
      const file = `${create} ${fill} DO $$ BEGIN
      WHILE to_regclass('public.espera') IS NOT NULL AND NOT EXISTS (SELECT FROM venda WHERE id = 7)
      LOOP PERFORM pg_sleep(0.02); END LOOP; END $$;`;

      return afterTwoRuns(file, async ({ write, run, sql }) => {
        await sql('CREATE TABLE public.espera ()');
        const running = run();
        await vi.waitFor(async () => expect(await sql(sleepers)).toHaveLength(1), { timeout: 60_000 });
        await sql(addRow);
        await running;
        await write(path, `${create} ${fill}`);

        expect((await run()).stderr).toContain(warning);
        expect(await sql(ids)).toEqual([7, 1000]);
      });
    });

    it.each([
      'TRUNCATE entrada',
      'TRUNCATE entrada; INSERT INTO entrada SELECT id FROM cota',
      'DELETE FROM entrada WHERE id < 100; INSERT INTO entrada SELECT id FROM cota EXCEPT TABLE entrada',
    ])('are kept if the files moved them to another table, and ran `%s`', (removal) =>
      afterTwoRuns(moving('', removal), async ({ run, sql, lastro, plan }) => {
        await sql('INSERT INTO p.entrada VALUES (7)');
        await run();
        await sql('DROP TABLE p.entrada');
        await lastro('rollback', plan);

        expect((await run()).stderr).toContain(warning);
        expect(await sql(ids)).toEqual([7, 1000]);
      }),
    );

    it.each(['TRUNCATE entrada', 'DELETE FROM entrada WHERE id < 100'])(
      'are kept if they arrive during a run that moves them, and runs `%s`',
      (removal) => {
        const wait = `DO $$ BEGIN WHILE to_regclass('public.espera') IS NOT NULL AND NOT EXISTS (SELECT FROM entrada)
        LOOP PERFORM pg_sleep(0.02); END LOOP; END $$;`;

        return afterTwoRuns(moving(wait, removal), async ({ write, run, sql }) => {
          await sql('CREATE TABLE public.espera ()');
          const running = run();
          await vi.waitFor(async () => expect(await sql(sleepers)).toHaveLength(1), { timeout: 60_000 });
          await sql("SET LOCAL lock_timeout = '5s'; INSERT INTO p.entrada VALUES (7)").finally(() =>
            sql('DROP TABLE public.espera'),
          );
          await running;
          await write(path, moving('', removal));

          expect((await run()).stderr).toContain(warning);
          expect(await sql(ids)).toEqual([7, 1000]);
        });
      },
    );

    it.each([
      ['DELETE FROM public.entrada', 0],
      ['DELETE FROM public.entrada', 1],
      ['DELETE FROM public.vista', 1],
      ["DO $$ BEGIN EXECUTE format('TRUNCATE public.%I', 'entrada'); END $$", 1],
      ['MERGE INTO public.entrada e USING venda v ON v.id = e.id WHEN MATCHED THEN DELETE', 1],
      ['UPDATE public.entrada SET lida = true', 1],
    ])(
      "are kept if the files took them from an application's table with `%s`, after %i earlier runs",
      (removal, runs) =>
        withProject(script, async ({ draft, write, run, sql }) => {
          const file = `${create} ${fill}
          INSERT INTO venda SELECT id FROM public.entrada WHERE lida IS NULL ON CONFLICT DO NOTHING; ${removal}`;
          await draft();
          await write(path, file);
          await sql(
            'CREATE TABLE public.entrada (id int, lida boolean); CREATE VIEW public.vista AS TABLE public.entrada',
          );
          if (runs > 0) {
            await run();
          }

          await sql('INSERT INTO public.entrada VALUES (7)');
          await run();
          await write(path, `${file} -- edited`);

          expect((await run()).stderr).toContain(warning);
          expect(await sql(ids)).toEqual([7, 1000]);
        }),
    );

    it("are kept if the files took them from an application's table, and dropped that table", () =>
      afterTwoRuns(create + fill, async ({ write, run, sql }) => {
        await sql('CREATE TABLE public.entrada AS SELECT 7 AS id');
        await write(
          path,
          `${create} ${fill} INSERT INTO venda TABLE public.entrada; DROP TABLE public.entrada`,
        );
        await run();
        await write(path, create + fill);

        expect((await run()).stderr).toContain(warning);
        expect(await sql(ids)).toEqual([7, 1000]);
      }));

    it('are not suspected because an application drops one of its own tables during a run', () => {
      const file = `${create} ${fill} DO $$ BEGIN
      WHILE EXISTS (SELECT FROM pg_class WHERE relname = 'espera') LOOP PERFORM pg_sleep(0.02); END LOOP; END $$;`;

      return afterTwoRuns(file, async ({ write, run, sql }) => {
        await sql('CREATE TABLE public.espera ()');
        const running = run();
        await vi.waitFor(async () => expect(await sql(sleepers)).toHaveLength(1), { timeout: 60_000 });
        await sql('DROP TABLE public.espera');
        await running;
        await write(path, `${create} ${fill}`);

        expect((await run()).stderr).not.toContain('Warning');
      });
    });

    it('are not suspected in a staging table that the files fill and then empty', () => {
      const file = moving('INSERT INTO entrada VALUES (1);', 'TRUNCATE entrada');

      return afterTwoRuns(file, async ({ write, run }) => {
        await write(path, `${file} -- edited`);

        expect((await run()).stderr).not.toContain('Warning');
      });
    });

    it('are kept if an edit moved them to a table that replaces theirs', () =>
      afterTwoRuns('CREATE TABLE IF NOT EXISTS antiga (id int)', async ({ write, run, sql }) => {
        await sql('INSERT INTO p.antiga VALUES (7)');
        await write(
          path,
          `${create} CREATE TABLE IF NOT EXISTS antiga (id int); ${fill}
           INSERT INTO venda SELECT id FROM antiga ON CONFLICT DO NOTHING; DROP TABLE antiga`,
        );
        await run();

        expect((await run()).stderr).toContain(warning);
        expect(await sql(ids)).toEqual([7, 1000]);
      }));

    it('are not suspected only because the files no longer empty the table first', () => {
      const file = `${create} DO $$ BEGIN IF to_regclass('public.manter') IS NULL THEN TRUNCATE venda; END IF; END $$; ${fill}`;

      return afterTwoRuns(file, async ({ write, run, sql }) => {
        await sql('CREATE TABLE public.manter ()');
        await run();
        await write(path, `${file} -- edited`);

        expect((await run()).stderr).not.toContain('Warning');
      });
    });

    it('are kept if 0.10.0 ran last, whose hashes include them', () =>
      afterTwoRuns(create + fill, async ({ write, run, sql }) => {
        await sql(addRow);
        await run();
        await sql("UPDATE lastro_migrate.transformations SET outcome = outcome::jsonb - 'build'");
        await write(path, `${create} ${fill} -- edited`);

        expect((await run()).stderr).toContain(warning);
        expect(await sql(ids)).toEqual([7, 1000]);
      }));

    it('are looked for without a change to the values or line numbers of a file', () => {
      const file = `${create} /* a /* nested */ comment that isn't closed yet */ TRUNCATE venda;
      INSERT INTO venda VALUES (1, '; TRUNCATE venda; ');`;

      return afterTwoRuns(file, async ({ write, run, sql }) => {
        expect(await sql('SELECT nota FROM p.venda')).toEqual(['; TRUNCATE venda; ']);

        await write(
          'transform/20-falha.sql',
          'TRUNCATE venda;\n\nINSERT INTO venda VALUES (NULL);\nSELECT 1',
        );
        await expect(run()).rejects.toThrow('transform/20-falha.sql, line 3: PostgreSQL error: null value');
      });
    });
  },
);
