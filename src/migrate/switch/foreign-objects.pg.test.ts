// @module-tag slow
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withCutover } from '../../../test/services/builders/cutover.ts';

const script = `CREATE TABLE dbo.Conta (Id int PRIMARY KEY, Nome varchar(20) NULL);
  INSERT INTO dbo.Conta VALUES (1, 'a'), (2, 'b')`;

it('a rollback refuses to drop objects added by hand to a migrated table, but drops those the plan added', () =>
  withCutover(script, async ({ migrate, plan, target }) => {
    await writeFile(join(plan, 'ddl', '90_own.sql'), 'CREATE INDEX planned ON conta (nome)');
    await migrate('run', plan);
    await target.pool.query(`
      CREATE SEQUENCE p.numero OWNED BY p.conta.id;
      CREATE INDEX mine ON p.conta (nome);
      CREATE POLICY mine ON p.conta USING (true);
      CREATE TRIGGER mine BEFORE UPDATE ON p.conta FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
      ALTER TABLE p.conta ADD nota text CONSTRAINT unica UNIQUE`);
    const listed = [
      ...['index p.mine', 'policy mine on p.conta', 'sequence p.numero', 'table column p.conta.nota'],
      ...['table constraint unica on p.conta', 'trigger mine on p.conta'],
    ];
    await expect(migrate('rollback', plan)).rejects.toThrow(`Drop them first:\n  ${listed.join('\n  ')}`);
    await target.pool.query(`
      ALTER SEQUENCE p.numero OWNED BY NONE; DROP INDEX p.mine; DROP POLICY mine ON p.conta;
      DROP TRIGGER mine ON p.conta; ALTER TABLE p.conta DROP nota`);
    expect(await migrate('rollback', plan)).toEqual({ removed: ['p.conta'] });
    expect((await target.pool.query('TABLE p.numero')).rowCount).toBe(1);
  }));

it('a migration refuses to replace rows if deleting them would affect a table outside the plan', () =>
  withCutover(script, async ({ migrate, plan, target, server }) => {
    const dms = join(plan, '..', 'dms');
    await mkdir(join(dms, 'dbo', 'Conta'), { recursive: true });
    await writeFile(join(dms, 'dbo', 'Conta', 'LOAD00000001.csv'), '1,a\n');
    await server.run("UPDATE dbo.Conta SET Nome = 'c' WHERE Id = 1");
    for (const definition of [
      '(id int REFERENCES p.conta ON DELETE CASCADE)',
      '(id int REFERENCES p.conta)',
      '() INHERITS (p.conta)',
    ]) {
      await target.pool.query(
        `DROP TABLE IF EXISTS public.nota; CREATE TABLE public.nota ${definition}; INSERT INTO public.nota VALUES (1)`,
      );
      await expect(migrate('run', plan)).rejects.toThrow('would affect rows of public.nota');
      await expect(migrate('adopt', plan, '--dms', `file://${dms}`)).rejects.toThrow('rows of public.nota');
      expect((await target.pool.query('SELECT id FROM public.nota')).rows).toEqual([{ id: 1 }]);
    }
    await target.pool.query('DELETE FROM public.nota');
    await migrate('run', plan);
    expect((await target.pool.query('SELECT nome FROM p.conta WHERE id = 1')).rows).toEqual([{ nome: 'c' }]);
  }));
