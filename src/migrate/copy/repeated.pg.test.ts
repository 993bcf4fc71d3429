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

  const staleIn = (text: string | undefined) => text?.match(/[\w."]+(?= keeps its earlier rows)/g)?.sort();

  it('names the tables of CREATE … IF NOT EXISTS … AS that keep their first rows, also in the certificate', () =>
    withPlan(async ({ write, run, sql, server, validate }) => {
      await write(
        path,
        `CREATE TABLE IF NOT EXISTS public.a AS TABLE cota; -- one
         ALTER TABLE public.a ALTER credito TYPE text;
         CREATE UNLOGGED TABLE IF NOT EXISTS public."B" (credito) WITH (fillfactor = 90) AS (SELECT sum(credito) FROM cota) WITH DATA;
         CREATE MATERIALIZED VIEW IF NOT EXISTS public.c AS TABLE public."B"`,
      );
      expect((await run()).stderr).not.toContain('Warning');

      await server.run(sale);
      const names = ['public."B"', 'public.a', 'public.c'];
      expect(staleIn((await run()).stderr)).toEqual(names);
      expect(staleIn((await validate()).notProven?.join(' '))).toEqual(names);
      expect(await sql('SELECT count(*)::int FROM public.a')).toEqual([2]);
    }));

  it('names no such table that the files fill themselves, and finds no temporary one in a cutover', () =>
    withPlan(async ({ write, run, sql, server, cutover }) => {
      await write(path, 'CREATE TABLE IF NOT EXISTS public.a AS TABLE cota');
      await run();
      await write(
        path,
        `CREATE TABLE IF NOT EXISTS public.a AS TABLE cota WITH NO DATA; TRUNCATE public.a; INSERT INTO public.a TABLE cota;
         CREATE MATERIALIZED VIEW IF NOT EXISTS public.b AS TABLE cota; REFRESH MATERIALIZED VIEW public.b;
         DROP MATERIALIZED VIEW IF EXISTS public.c; CREATE MATERIALIZED VIEW IF NOT EXISTS public.c AS TABLE cota;
         CREATE TEMP TABLE IF NOT EXISTS passo AS TABLE cota; UPDATE passo SET credito = credito * 2;
         DROP TABLE IF EXISTS public.d; CREATE TABLE IF NOT EXISTS public.d AS TABLE passo`,
      );
      const sums = ['a', 'b', 'c', 'd'].map((name) => `SELECT sum(credito)::int FROM public.${name}`);
      await run();

      await server.run(sale);
      expect((await run()).stderr).not.toContain('Warning');
      await cutover();
      expect(await sql(sums.join(';'))).toEqual([1000, 1000, 1000, 2000]);
    }));

  it('builds such a table again after an edit, if its query can be repeated', () =>
    withPlan(async ({ write, run, sql }) => {
      await sql('CREATE TABLE public.credito ()');

      for (const factor of [1, 2]) {
        await write(
          path,
          `CREATE TABLE IF NOT EXISTS public.a AS SELECT sum(credito)::int * ${factor} FROM (SELECT id, credito FROM cota) AS c`,
        );
        expect((await run()).stderr).not.toContain('Warning');
        expect(await sql('TABLE public.a')).toEqual([300 * factor]);
      }
    }));

  it.each([
    'TABLE public.produto; UPDATE public.produto SET preco = preco + 1',
    'TABLE public.produto; ALTER TABLE public.produto DROP IF EXISTS preco',
    'SELECT id, gen_random_uuid() FROM cota',
    'SELECT id, public.novo_id() FROM cota',
    'SELECT * FROM public.produtos(); UPDATE public.produto SET preco = preco + 1',
    'SELECT preco FROM DATABASE.public.produto; UPDATE public.produto SET preco = preco + 1',
    'SELECT preco FROM cota, ONLY produto; UPDATE produto SET preco = preco + 1',
    'SELECT gen_random_uuid() AS id; INSERT INTO public.a SELECT id FROM public.a WHERE id NOT IN (TABLE public.a)',
    'TABLE cota; ALTER TABLE public.a ADD IF NOT EXISTS novo uuid DEFAULT gen_random_uuid()',
  ])('keeps a backup or generated ids through runs and edits: %s', (query) =>
    withPlan(async ({ write, run, sql, server }) => {
      await sql(`CREATE TABLE public.produto AS SELECT 1 AS preco;
        CREATE FUNCTION public.novo_id() RETURNS uuid LANGUAGE sql RETURN gen_random_uuid();
        CREATE FUNCTION public.produtos() RETURNS SETOF public.produto STABLE LANGUAGE sql AS 'TABLE public.produto'`);
      const [database] = await sql('SELECT current_database()');
      const statement = `CREATE TABLE IF NOT EXISTS public.a AS ${query.replace('DATABASE', database)}`;
      await write(path, `SET LOCAL search_path = p, public; ${statement}`);
      await run();
      const first = await sql('TABLE public.a');

      await server.run(sale);
      await run();
      await write('ddl/50-extra.sql', 'CREATE INDEX extra ON cota (credito)');
      expect((await run()).stderr).toContain('public.a has rows that its query may not give again');
      await write('transform/05-antes.sql', 'CREATE SCHEMA IF NOT EXISTS novo');
      await run();
      expect(await sql('TABLE public.a')).toEqual(first);

      await sql('DROP TABLE public.a');
      expect((await run()).stderr).not.toContain('Warning');
    }),
  );

  it.each([
    'CREATE OR REPLACE VIEW public.meio AS TABLE public.produto',
    'DROP TABLE IF EXISTS public.meio; CREATE TABLE public.meio AS TABLE public.produto',
    'CREATE TEMP TABLE meio ON COMMIT DROP AS TABLE public.produto',
  ])('keeps a backup that is read through another relation: %s', (between) =>
    withPlan(async ({ write, run, sql }) => {
      const text = `SET LOCAL search_path = p, public; ${between};
        CREATE TABLE IF NOT EXISTS public.a AS TABLE meio; UPDATE public.produto SET preco = preco + 1`;
      await sql('CREATE TABLE public.produto AS SELECT 1 AS preco');
      await write(path, text);
      await run();

      await write(path, `-- revisto\n${text}`);
      expect((await run()).stderr).toContain('public.a has rows that its query may not give again');
      expect(await sql('TABLE public.a')).toEqual([1]);
    }),
  );

  const create = 'CREATE TABLE IF NOT EXISTS novo.proposta (id int PRIMARY KEY, credito int);';
  const fill = 'INSERT INTO novo.proposta SELECT id, credito FROM p.cota';
  const refill = `${create} TRUNCATE novo.proposta; ${fill}`;

  const protect = '-- protect-existing-tables\r\n';
  const emptying = [
    refill,
    `${create} DO $$ BEGIN DELETE FROM novo.proposta; END $$; ${fill}`,
    `${create} DELETE FROM novo.proposta AS p; ${fill} WHERE id > 0`,
    `${create} DO $$ BEGIN EXECUTE format('TRUNCATE %s', 'novo.proposta'); END $$`,
    `BEGIN; DROP SCHEMA novo CASCADE; CREATE SCHEMA novo; ${create} COMMIT`,
    `DROP TABLE IF EXISTS novo.proposta; ${create}`,
    `SET LOCAL search_path = novo; ${refill.replaceAll('novo.', '')}`,
    `BEGIN; ${refill}; COMMIT`,
  ];

  it.each(emptying)('empties a table with rows from elsewhere as the file says, and warns: %s', (text) =>
    withPlan(async ({ write, run, sql, validate }) => {
      await sql(`CREATE SCHEMA novo; ${create} INSERT INTO novo.proposta VALUES (1, 777)`);
      await write(path, text);

      expect((await run()).stderr).toMatch(/others wrote in novo.proposta.*"-- protect-existing-tables"/);
      expect(await sql('TABLE novo.proposta')).not.toContain(777);
      await validate();
    }),
  );

  it("does not empty another team's table that a file would create, if a file protects existing tables", () =>
    withPlan(async ({ write, run, sql }) => {
      await sql(`CREATE SCHEMA novo; ${create} INSERT INTO novo.proposta VALUES (1, 777)`);
      await write('transform/90-protect.sql', '--protect-existing-tables');

      for (const text of emptying) {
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

  it('takes over such a table if the files give it the same rows again, as after a trial by hand', () =>
    withPlan(async ({ write, run, sql, server }) => {
      await run();
      await sql(`CREATE SCHEMA novo; ${refill}`);
      await write(path, `${protect}${create} TRUNCATE novo.proposta`);
      await write('transform/20-carga.sql', fill);
      await write('transform/30-centavos.sql', 'UPDATE novo.proposta SET credito = credito * 100');
      expect((await run()).stderr).not.toContain('rows that others wrote');

      await server.run(sale);
      await run();
      expect(await sql('SELECT sum(credito)::int FROM novo.proposta')).toEqual([100_000]);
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
        await write(path, protect + text);
        expect((await run()).stderr, text).toContain('rows that others wrote in novo.proposta');
        expect(await sql('SELECT credito FROM novo.proposta ORDER BY id')).toEqual([100, 200, 9]);
      }
      await validate();
    }));

  it('goes on refilling a table that it found empty, also after a rollback or an earlier release', () =>
    withPlan(async ({ write, run, sql, server, lastro, plan }) => {
      await sql(`CREATE SCHEMA novo; ${create}`);
      await write(path, protect + refill);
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
      const committed = `${protect}BEGIN; CREATE SCHEMA IF NOT EXISTS novo; ${refill}; COMMIT;`;
      await write(path, `${committed} SELECT falta`);
      await expect(run()).rejects.toThrow('"falta" does not exist');

      await write(path, committed);
      await run();
      expect(await sql('SELECT sum(credito)::int FROM novo.proposta')).toEqual([300]);
    }));

  it('warns of a text that is stored month first as a date, and does not certify it', () =>
    withPlan(async ({ review, update, run, sql, server, validate }) => {
      await review(({ tables: [table] }) => {
        Object.assign(table?.columns[2] ?? {}, { targetType: 'date' });
      });
      expect((await update()).stderr).toMatch(/dbo.Cota.Dia is text, .* convert it in transform/);
      expect((await run()).stderr).toContain('PostgreSQL reads 01/02/2026 as the 2nd of January');
      await expect(validate()).rejects.toThrow('differ, first in dbo.Cota. Nothing was signed');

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
