// Tests that run several cutovers in a row. `npm test` runs one random sequence of them, in model.pg.test.ts.
import { expect, it } from 'vitest';
import { withCutover } from '../../../test/services/builders/cutover.ts';
import { anotherDatabase, ids, source } from '../../../test/services/builders/cutover-accounts.ts';
import { readMigration } from '../view.ts';

it('after a rehearsed cutover to one target database, a real cutover to another succeeds and includes the rows written since', () =>
  withCutover(source, async ({ server, target, cutover, hooks }) => {
    expect((await cutover('--rehearse')).notProven?.join()).toContain('This was a rehearsal');
    expect(await hooks()).toEqual(['freeze', 'thaw']);
    expect(await readMigration(target.pool, 'p')).toMatchObject({ state: 'proven', phase: 'rehearsed' });
    await server.run("INSERT INTO dbo.Conta VALUES (3, 'Bia')");
    const production = await anotherDatabase();
    expect(production.url).toContain(
      (await cutover('--target', production.url)).target.address.split('/')[1],
    );
    expect(await hooks()).toEqual(['freeze', 'switch']);
    expect(await ids(production)).toEqual([1, 2, 3]);
  }));

it('a cutover retries a failed switch command only if neither database has changed since they were proven equal', () =>
  withCutover(source, async ({ server, target, migrate, plan, cutover, hooks, when }) => {
    await expect(cutover('--switch', 'exit 3')).rejects.toThrow('failed with 3');
    expect(await readMigration(target.pool, 'p')).toMatchObject({ phase: 'switching' });
    await server.run("INSERT INTO dbo.Conta VALUES (3, 'Bia')");
    await expect(cutover()).rejects.toThrow('dbo.Conta changed in the source after the proof');
    expect(await hooks()).toEqual([]);
    await migrate('rollback', plan, '--returned');
    await expect(cutover('--switch', 'exit 3')).rejects.toThrow('failed with 3');
    expect(await ids(target)).toEqual([1, 2, 3]);
    when('freeze', /./, () => server.run("INSERT INTO dbo.Conta VALUES (4, 'Edu')"));
    await expect(cutover()).rejects.toThrow('THE SOURCE STAYS FROZEN. dbo.Conta changed');
    await server.run('DELETE FROM dbo.Conta WHERE Id = 4');
    await target.pool.query("INSERT INTO p.conta VALUES (5, 'Novo')");
    await expect(cutover()).rejects.toThrow('p.conta changed in the target');
    await cutover('--accept-target-changes');
    expect(await hooks()).toEqual(['freeze', 'switch']);
    expect(await cutover()).toBeNull();
    expect(await hooks()).toEqual([]);
  }));

it("a cutover can be repeated after a rollback, once the source has the target's changes", () =>
  withCutover(source, async ({ server, target, migrate, plan, cutover, hooks }) => {
    await cutover();
    await target.pool.query(
      "INSERT INTO p.conta VALUES (3, 'Novo'); DELETE FROM p.conta WHERE id = 1; INSERT INTO p.outra VALUES (1, '')",
    );
    const { statements } = await migrate<{ statements: string[] }>('rollback', plan);
    await expect(migrate('rollback', plan, '--returned')).rejects.toThrow(
      'lacks changes that were made to p.conta, p.outra',
    );
    await server.run(`${statements.join('\n')}\nINSERT INTO dbo.Conta VALUES (4, 'Edu')`);
    await expect(cutover()).rejects.toThrow('changed in the source after the proof');
    expect(await hooks()).toEqual([]);
    await migrate('rollback', plan, '--returned');
    await cutover();
    expect(await ids(target)).toEqual([2, 3, 4]);
  }));
