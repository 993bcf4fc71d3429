// @module-tag slow
import { describe, expect, it } from 'vitest';
import {
  type MigrationProject,
  migrationProjects,
  targetVersions,
} from '../../../test/services/builders/migration-project.ts';

const script = `CREATE TABLE dbo.Cota (Id int PRIMARY KEY, Credito int NOT NULL, Dia varchar(10) NULL);
  INSERT INTO dbo.Cota VALUES (1, 100, '01/02/2026'), (2, 200, NULL)`;

const path = 'transform/10-modelo.sql';
const sale = 'INSERT INTO dbo.Cota VALUES (3, 700, NULL)';

describe.each(targetVersions)('what a run keeps on PostgreSQL %i', (version) => {
  const withProject = migrationProjects(version);
  const withPlan = (work: (project: MigrationProject) => Promise<void>) =>
    withProject(script, async (project) => {
      await project.draft();
      await work(project);
    });

  it('fills the tables of CREATE … IF NOT EXISTS … AS again, also in a cutover', () =>
    withPlan(async ({ write, run, sql, server, cutover, validate }) => {
      await write(
        path,
        `CREATE TABLE IF NOT EXISTS public.a AS SELECT id, credito::numeric * 1.0 AS credito FROM cota; -- one
         ALTER TABLE public.a ADD IF NOT EXISTS nota text;
         CREATE UNLOGGED TABLE IF NOT EXISTS public."B" (credito) WITH (fillfactor = 90) AS (SELECT sum(credito) FROM public.a) WITH DATA;
         CREATE MATERIALIZED VIEW IF NOT EXISTS public.c AS TABLE public."B";
         CREATE TEMP TABLE IF NOT EXISTS passo AS TABLE cota;
         DROP TABLE IF EXISTS public.d;
         CREATE TABLE IF NOT EXISTS public.d AS TABLE passo;
         CREATE TABLE IF NOT EXISTS public.diario AS TABLE cota WITH NO DATA;
         INSERT INTO public.diario SELECT * FROM cota WHERE id = 1`,
      );
      const sums = ['a', '"B"', 'c', 'd'].map((name) => `SELECT sum(credito)::int FROM public.${name}`);
      await run();
      await sql('CREATE VIEW public.painel AS TABLE public.a');

      await server.run(sale);
      expect((await run()).stderr).not.toContain('Warning');
      expect(await sql(sums.join(';'))).toEqual([1000, 1000, 1000, 1000]);
      expect(await sql('SELECT count(*)::int FROM public.diario')).toEqual([2]);
      await validate();

      await server.run('DELETE FROM dbo.Cota WHERE Id = 1');
      await cutover();
      expect(await sql(sums.join(';'))).toEqual([900, 900, 900, 900]);
    }));

  it('names such a table in the run and the certificate if a foreign key needs its rows', () =>
    withPlan(async ({ write, run, sql, server, validate }) => {
      const warning = 'public.a keeps its earlier rows';
      await write(path, 'CREATE TABLE IF NOT EXISTS public.a AS TABLE cota');
      await run();
      await sql(`ALTER TABLE public.a ADD PRIMARY KEY (id);
        CREATE TABLE public.lance (id int REFERENCES public.a ON DELETE CASCADE); INSERT INTO public.lance VALUES (1)`);

      await server.run(sale);
      expect((await run()).stderr).toContain(warning);
      expect((await validate()).notProven?.join()).toContain(warning);
      expect(await sql('TABLE public.lance')).toEqual([1]);
    }));

  it('never refills such a table if the files write it too, and warns only if its query has rows', () =>
    withPlan(async ({ write, run, sql }) => {
      await write(
        path,
        `CREATE TABLE IF NOT EXISTS public.a AS (SELECT id FROM cota WHERE false);
         INSERT INTO public.a SELECT count(*) FROM cota;
         CREATE TABLE IF NOT EXISTS public.b AS SELECT 0 AS id;
         DO $$ BEGIN INSERT INTO public.b SELECT max(id) + 1 FROM public.b; END $$`,
      );
      await run();

      const { stderr } = await run();
      expect(stderr.match(/\S+(?= keeps its earlier rows)/g)).toEqual(['public.b']);
      expect(await sql('TABLE public.a; TABLE public.b ORDER BY id')).toEqual([2, 2, 0, 1, 2]);
    }));

  it('never refills such a table after someone else wrote it, until it is dropped', () =>
    withPlan(async ({ write, run, sql, server }) => {
      const both = ['a', 'b'].map((name) => `CREATE TABLE IF NOT EXISTS public.${name} AS TABLE cota;`);
      const sums = 'SELECT sum(credito)::int FROM public.a; SELECT sum(credito)::int FROM public.b';
      await write(path, both.join(''));
      await run();
      await sql('DELETE FROM public.a WHERE id = 1; UPDATE public.b SET credito = 1 WHERE id = 1');

      await run();
      expect((await run()).stderr).toContain('public.a keeps its earlier rows');
      expect(await sql(sums)).toEqual([200, 201]);

      // Release 0.10.0 recorded the hash of the edited rows, and nothing else.
      await sql(
        "DROP TABLE public.a; UPDATE lastro_migrate.transformations SET outcome = outcome::jsonb - 'build'",
      );
      await run();
      await server.run(sale);
      await run();
      expect(await sql(sums)).toEqual([1000, 201]);
    }));

  it('never refills a backup of a table that the files change, or a table of generated ids', () =>
    withPlan(async ({ write, run, sql, server }) => {
      await sql(
        'CREATE TABLE public.produto AS SELECT 1 AS preco; CREATE TABLE public.taxa AS SELECT 2 AS fator',
      );
      await write(
        path,
        `CREATE TABLE IF NOT EXISTS public.antes AS TABLE public.produto;
         UPDATE public.produto SET preco = (SELECT sum(credito) FROM cota);
         CREATE TABLE IF NOT EXISTS public.mapa AS SELECT id, gen_random_uuid() AS novo FROM cota;
         CREATE TABLE IF NOT EXISTS public.total AS SELECT sum(credito * fator)::int AS total, now() FROM cota, public.taxa`,
      );
      await run();
      const ids = await sql('TABLE public.mapa');

      await server.run(sale);
      const { stderr } = await run();
      expect(stderr.match(/\S+(?= keeps its earlier rows)/g)).toEqual(['public.antes', 'public.mapa']);
      expect(await sql('TABLE public.mapa')).toEqual(ids);
      expect(await sql('TABLE public.antes; SELECT total FROM public.total')).toEqual([1, 2000]);
    }));

  const create = 'CREATE TABLE IF NOT EXISTS novo.proposta (id int PRIMARY KEY, credito int);';
  const fill = 'INSERT INTO novo.proposta SELECT id, credito FROM p.cota';
  const refill = `${create} TRUNCATE novo.proposta; ${fill}`;

  it("does not empty another team's table that a file would create", () =>
    withPlan(async ({ write, run, sql }) => {
      await sql(`CREATE SCHEMA novo; ${create} INSERT INTO novo.proposta VALUES (1, 777)`);

      for (const text of [
        refill,
        `${create} DO $$ BEGIN DELETE FROM novo.proposta; END $$; ${fill}`,
        `${create} DELETE FROM novo.proposta AS p; ${fill} WHERE id > 0`,
        `${create} DO $$ BEGIN EXECUTE format('TRUNCATE %s', 'novo.proposta'); END $$`,
        `BEGIN; DROP SCHEMA novo CASCADE; CREATE SCHEMA novo; ${create} COMMIT`,
        `DROP TABLE IF EXISTS novo.proposta; ${create}`,
        `SET LOCAL search_path = novo; ${refill.replaceAll('novo.', '')}`,
        `BEGIN; ${refill}; COMMIT`,
      ]) {
        await write(path, text);
        await expect(run(), text).rejects.toThrow('would remove all rows of novo.proposta');
        expect(await sql('TABLE novo.proposta')).toEqual([1, 777]);
      }

      // Adding rows is allowed, and gives no right to remove any later.
      await write(path, `${create} ${fill} ON CONFLICT DO NOTHING`);
      expect((await run()).stderr).toContain('novo.proposta was not created by the transformation');
      await write(path, refill);
      await expect(run()).rejects.toThrow('remove its CREATE statement');

      await write(path, refill.replace(create, ''));
      await run();
      expect(await sql('SELECT credito FROM novo.proposta ORDER BY id')).toEqual([100, 200]);
    }));

  it('takes over such a table if a file gives it the same rows again, as after a trial by hand', () =>
    withPlan(async ({ write, run, sql, server }) => {
      await run();
      await sql(`CREATE SCHEMA novo; ${refill}`);
      await write(path, refill);
      expect((await run()).stderr).not.toContain('rows that others wrote');

      await server.run(sale);
      await run();
      expect(await sql('SELECT sum(credito)::int FROM novo.proposta')).toEqual([1000]);
    }));

  it('warns of other changes to such a table', () =>
    withPlan(async ({ write, run, sql, validate }) => {
      const upsert = `${create} ${fill} ON CONFLICT (id) DO UPDATE SET credito = excluded.credito`;
      await sql(`CREATE SCHEMA novo; ${create} INSERT INTO novo.proposta VALUES (1, 777), (99, 9)`);

      for (const text of [
        upsert,
        `${create} DELETE FROM novo.proposta p WHERE id < 99; ${fill}`,
        `${upsert}; ALTER TABLE novo.proposta ALTER credito TYPE int USING credito + 0`,
        `BEGIN; ${upsert}; COMMIT`,
      ]) {
        await write(path, text);
        expect((await run()).stderr, text).toContain('rows that others wrote in novo.proposta');
        expect(await sql('SELECT credito FROM novo.proposta ORDER BY id')).toEqual([100, 200, 9]);
      }
      await validate();
    }));

  it('goes on refilling a table that it found empty, also after a rollback or an earlier release', () =>
    withPlan(async ({ write, run, sql, server, lastro, plan }) => {
      await sql(`CREATE SCHEMA novo; ${create}`);
      await write(path, refill);
      await run();
      await lastro('rollback', plan);
      await run();
      await sql("UPDATE lastro_migrate.transformations SET outcome = outcome::jsonb - 'build'");
      await run();

      await sql('DELETE FROM lastro_migrate.transformations');
      await server.run(sale);
      await run();
      expect(await sql('SELECT sum(credito)::int FROM novo.proposta')).toEqual([1000]);
    }));

  it('goes on refilling the table that a file committed before it failed', () =>
    withPlan(async ({ write, run, sql }) => {
      const committed = `BEGIN; CREATE SCHEMA IF NOT EXISTS novo; ${refill}; COMMIT;`;
      await write(path, `${committed} SELECT falta`);
      await expect(run()).rejects.toThrow('"falta" does not exist');

      await write(path, committed);
      await run();
      expect(await sql('SELECT sum(credito)::int FROM novo.proposta')).toEqual([300]);
    }));

  it('stores no text as a date whose day and month could be exchanged', () =>
    withPlan(async ({ review, update, run, sql, server, validate }) => {
      await review(({ tables: [table] }) => {
        Object.assign(table?.columns[2] ?? {}, { targetType: 'date' });
      });
      expect((await update()).stderr).toMatch(/dbo.Cota.Dia is text, .* convert it in transform/);
      await expect(run()).rejects.toThrow('p.cota, column dia, id = 1: the text neither begins with yyyy');
      expect(await sql('TABLE p.cota')).toEqual([]);

      await server.run("UPDATE dbo.Cota SET Dia = '2026-02-01' WHERE Id = 1");
      await run();
      await validate();
      expect(await sql('SELECT dia::text FROM p.cota ORDER BY id')).toEqual(['2026-02-01', null]);

      await server.run("UPDATE dbo.Cota SET Dia = 'Jan 3 2026' WHERE Id = 2");
      await run();
      expect(await sql('SELECT dia::text FROM p.cota WHERE id = 2')).toEqual(['2026-01-03']);
    }));
});

describe('what a run says', () => {
  const withProject = migrationProjects(15);
  const schema = `CREATE TABLE dbo.Grupo (Id int PRIMARY KEY, Nome varchar(9) NOT NULL, Prazo int NOT NULL DEFAULT 60, Nota int DEFAULT NULL);
    CREATE TABLE dbo.Cota (Id int IDENTITY PRIMARY KEY, Grupo int NOT NULL CONSTRAINT FK REFERENCES dbo.Grupo);
    CREATE TABLE dbo.Bem (Id int PRIMARY KEY);
    INSERT INTO dbo.Grupo (Id, Nome) VALUES (1, 'a')
    GO
    CREATE VIEW dbo.vCota AS SELECT c.Id FROM dbo.Cota c JOIN dbo.Grupo g ON g.Id = c.Grupo
    GO
    CREATE VIEW dbo.vBem AS SELECT Id FROM dbo.vCota WHERE Id IN (SELECT Id FROM dbo.Bem)`;

  it('gives the statements that restore what was dropped by hand, also in the certificates', () =>
    withProject(schema, async ({ draft, write, run, sql, validate, cutover }) => {
      await draft();
      await write(
        'ddl/50-livre.sql',
        'ALTER TABLE cota ALTER grupo DROP NOT NULL; ALTER TABLE p.grupo ADD UNIQUE (nome)',
      );
      expect((await run()).stderr).not.toContain('Warning');
      await sql(`ALTER TABLE p.cota DROP CONSTRAINT fk;
        ALTER TABLE p.grupo DROP CONSTRAINT grupo_nome_key, ALTER prazo DROP NOT NULL, ALTER prazo DROP DEFAULT`);

      const repairs = (await run()).stderr.match(/^ {2}ALTER [^;]*;$/gm) ?? [];
      expect(repairs).toEqual([
        '  ALTER TABLE "p"."grupo" ALTER "prazo" SET NOT NULL;',
        '  ALTER TABLE "p"."grupo" ALTER "prazo" SET DEFAULT (60);',
        expect.stringContaining('ADD CONSTRAINT "fk"'),
        '  ALTER TABLE p.grupo ADD UNIQUE (nome);',
      ]);
      expect((await validate()).notProven?.join()).toContain(repairs.join('\n'));
      expect((await cutover('--rehearse')).stdout).toContain('The target lacks constraints');

      await sql(repairs.join(''));
      expect((await run()).stderr).not.toContain('Warning');
      expect((await validate()).leftBehind).toEqual([]);
    }));

  it('names the tables that differed from the source', () =>
    withProject(schema, async ({ draft, run, server }) => {
      await draft();
      expect((await run()).stdout).not.toContain('Differed');
      expect((await run()).stdout).not.toContain('Differed');

      await server.run('UPDATE dbo.Grupo SET Prazo = 61; INSERT INTO dbo.Cota VALUES (1)');
      expect((await run()).stdout).toContain('updated: dbo.Cota (0 → 1 row), dbo.Grupo (1 → 1 row).');
    }));

  it('names all the tables that an included view lacks', () =>
    withProject(schema, async ({ draft, read }) => {
      await expect(draft('--include', 'vBem')).rejects.toThrow(
        /dbo.vBem is a view, and reads dbo.Bem, dbo.Cota, dbo.Grupo.*--views-as-tables/,
      );

      const missing = 'Not created: dbo.Cota, dbo.Grupo are not moved';
      expect((await draft('--include', 'vBem', '--include', 'Bem')).stderr).toContain(`dbo.vBem: ${missing}`);
      expect(await read('model.md')).toContain(`dbo.vCota (left-behind): ${missing}`);
    }));

  it('asks for no grant that a recreated view has again', () =>
    withProject(schema, async ({ draft, write, update, run, sql, server }) => {
      await draft();
      await write(
        'views/900-painel.sql',
        'CREATE VIEW painel AS SELECT id FROM bem; GRANT SELECT ON painel TO PUBLIC',
      );
      await run();

      await server.run('ALTER TABLE dbo.Bem ADD Nome varchar(9) NULL');
      await update();
      expect((await run()).stderr).not.toContain('Warning');
      expect(await sql("SELECT has_table_privilege('public', 'p.painel', 'SELECT')")).toEqual([true]);
    }));
});
