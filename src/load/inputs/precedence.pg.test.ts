// @module-tag slow
import { afterAll, expect, it } from 'vitest';
import { startLoading } from '../../../test/files/loading.ts';

const t = await startLoading();
afterAll(() => t.close());

const deliver = async (folder: string, name: string, rows: string, ...flags: string[]) => {
  await t.file(`${folder}/${name}.csv`, `id,v\n${rows}\n`);
  return t.load(`${t.folder}/${folder}`, `p.${folder}`, '--key', 'id', ...flags);
};

const valuesOf = async (table: string) => (await t.rows(`SELECT v FROM p.${table} ORDER BY id`)).flat();

it("a folder's unchanged files do not undo a correction", async () => {
  await deliver('kept', 'history', '1,old\n2,old');
  await t.load(await t.file('correction.csv', 'id,v\n1,corrected\n'), 'p.kept', '--key', 'id');

  expect(await t.load(`${t.folder}/kept`, 'p.kept', '--key', 'id')).toMatchObject({ rows: 0 });
  expect(await deliver('kept', 'a_month', '3,new')).toMatchObject({ rows: 1, updated: 0, notices: [] });
  expect((await deliver('kept', 'z_month', '4,new')).alreadyLoaded).toHaveLength(2);
  expect(await valuesOf('kept')).toEqual(['corrected', 'old', 'new', 'new']);
});

it('a change from --precedence name to arrival applies the last files again, and the table remembers it', async () => {
  await deliver('saldos', 'saldos_nov', '1,nov\n2,nov\n3,nov');
  await deliver('saldos', 'saldos_dez', '1,dez\n2,dez\n4,dez', '--precedence', 'name');
  expect(await valuesOf('saldos')).toEqual(['nov', 'nov', 'nov', 'dez']);

  await t.load(`${t.folder}/saldos`, 'p.saldos', '--key', 'id', '--precedence', 'arrival');
  expect(await valuesOf('saldos')).toEqual(['dez', 'dez', 'nov', 'dez']);

  await deliver('saldos', 'saldos_jan', '3,jan');
  expect(await valuesOf('saldos')).toEqual(['dez', 'dez', 'jan', 'dez']);
});

it('--precedence arrival applies to the file with which it is first stated', async () => {
  await deliver('first', 'saldos_nov', '1,nov');
  await deliver('first', 'saldos_dez', '1,dez', '--precedence', 'arrival');

  expect(await valuesOf('first')).toEqual(['dez']);
});

it('a file that returns to its earlier content is changed, and one that is named is loaded again', async () => {
  await deliver('again', 'a', '1,first');
  await deliver('again', 'a', '1,second');
  await deliver('again', 'a', '1,first');
  expect(await valuesOf('again')).toEqual(['first']);

  await deliver('again', 'b', '1,third');
  await t.load(`${t.folder}/again/a.csv`, 'p.again', '--key', 'id');
  expect(await valuesOf('again')).toEqual(['first']);
});

it("a key that is removed from a file takes an earlier file's row again", async () => {
  await deliver('removed', 'a', '1,a\n2,a');
  await deliver('removed', 'c', '2,wrong\n3,c');

  expect(await deliver('removed', 'c', '3,c')).toMatchObject({ notices: [] });
  expect(await valuesOf('removed')).toEqual(['a', 'a', 'c']);
});

it.each([
  ['outside', 'correction.csv'],
  ['inside', 'inside/a.csv'],
])('an edited file does not make the others undo a correction from %s the folder', async (folder, path) => {
  await deliver(folder, 'a', '1,right');
  await deliver(folder, 'b', '1,wrong');
  await deliver(folder, 'c', '2,first');
  await t.load(await t.file(path, 'id,v\n1,right\n'), `p.${folder}`, '--key', 'id');

  const { notices } = await deliver(folder, 'c', '2,second');
  expect(notices).toEqual([expect.stringMatching(/removed from .*c.csv, its row stays.*--force/)]);
  expect(await valuesOf(folder)).toEqual(['right', 'second']);
});

it('an edited file does not make the others apply again after an erasure', async () => {
  await deliver('erased', 'a', '1,a');
  await deliver('erased', 'c', '2,first');
  await t.database.pool.query(
    `INSERT INTO erasure_receipts (receipt_id, reference, person_ids, erased_by, erased_at, hold_ids, outcome)
     VALUES ('era_1', 'P1', '{}', 'dpo', now(), '{}', '{"erasedByTable": {"p.erased": 1}}')`,
  );

  expect(await deliver('erased', 'c', '2,second')).toMatchObject({ rows: 1 });
});

it.each(['*.csv', 'a.csv'])('a first load of the folder as %s is no correction', async (spelling) => {
  const folder = spelling === 'a.csv' ? 'named' : 'pattern';
  await t.file(`${folder}/a.csv`, 'id,v\n1,a\n');
  await t.load(`${t.folder}/${folder}/${spelling}`, `p.${folder}`, '--key', 'id');
  await deliver(folder, 'b', '1,b\n2,b');

  expect(await deliver(folder, 'b', '2,b')).toMatchObject({ notices: [] });
  expect(await valuesOf(folder)).toEqual(['a', 'b']);
});

it('a correction from inside the folder still counts after a load that read all the files', async () => {
  await deliver('reread', 'b', '1,right');
  await deliver('reread', 'c', '1,wrong');
  await t.load(`${t.folder}/reread/b.csv`, 'p.reread', '--key', 'id');
  await deliver('reread', 'a', '2,first');
  await deliver('reread', 'd', '3,first');
  await deliver('reread', 'd', '3,second');

  expect(await valuesOf('reread')).toEqual(['right', 'first', 'second']);
});

it('unchanged files apply again, once, after a change of type lets their quarantined rows in', async () => {
  await deliver('typed', 'a', '1,1\n2,2\n3,x', '--type', 'v=long');
  expect((await deliver('typed', 'b', '4,4')).alreadyLoaded).toHaveLength(1);
  await t.lastro(['table', 'alter', 'p.typed', '--type', 'v=string']);

  await deliver('typed', 'c', '5,y');
  expect(await valuesOf('typed')).toEqual(['1', '2', 'x', '4', 'y']);
  expect((await deliver('typed', 'd', '6,z')).alreadyLoaded).toHaveLength(3);
});

it.each([
  ['narrow', ['--key', 'id'], ['--key', 'id,v'], 'v', ['a', 'b', 'c']],
  ['appended', [], ['--key', 'id'], 'id', [1, 2]],
  ['parts', ['--key', 'id'], ['--key', 'id', '--from-name', '{uf}.csv'], 'uf', ['b', 'c']],
])(
  'unchanged files apply again, once, if the key or the added columns change: %s',
  async (folder, before, after, column, values) => {
    const load = (flags: string[]) =>
      t.load(
        `${t.folder}/${folder}`,
        `p.${folder}`,
        ...flags,
        ...(flags.length > 0 ? ['--precedence', 'name'] : []),
      );
    await t.file(`${folder}/a.csv`, 'id,v\n1,a\n');
    await t.file(`${folder}/b.csv`, 'id,v\n1,b\n');
    await load(before);

    await t.file(`${folder}/c.csv`, 'id,v\n2,c\n');
    await load(after);
    expect((await t.rows(`SELECT ${column} FROM p.${folder} ORDER BY 1`)).flat()).toEqual(values);

    await t.file(`${folder}/d.csv`, 'id,v\n3,d\n');
    expect((await load(after)).alreadyLoaded).toHaveLength(3);
  },
);

it.each([
  ['decimal', '"1.234"', ['--decimal', 'point'], ['--decimal', 'comma'], '1234'],
  ['encoding', 'São', ['--encoding', 'windows-1252'], ['--encoding', 'utf-8'], 'São'],
])(
  'unchanged files apply again, once, with a corrected %s',
  async (folder, value, wrong, right, expected) => {
    await deliver(folder, 'a', `1,${value}`, ...wrong);
    expect((await deliver(folder, 'b', `2,${value}`)).alreadyLoaded).toHaveLength(1);

    await deliver(folder, 'c', `3,${value}`, ...right);
    expect((await valuesOf(folder)).map((v) => String(v).replace(/\.0+$/, ''))).toEqual(
      Array(3).fill(expected),
    );
    expect((await deliver(folder, 'd', `4,${value}`, ...right)).alreadyLoaded).toHaveLength(3);
  },
);

it('unchanged files apply again after `table alter`, but not after a load has learned a column', async () => {
  await deliver('altered', 'a', '1,01/02/2026', '--date-order', 'dmy');
  await t.file('altered/b.csv', 'id,v,w\n2,03/04/2026,"1,5"\n');
  await t.load(`${t.folder}/altered`, 'p.altered', '--key', 'id');
  expect((await deliver('altered', 'c', '3,05/06/2026')).alreadyLoaded).toHaveLength(2);

  await t.lastro(['table', 'alter', 'p.altered', '--date-order', 'v=mdy']);
  await deliver('altered', 'd', '4,07/08/2026');
  expect((await t.rows('SELECT month(v)::int FROM p.altered ORDER BY id')).flat()).toEqual([1, 3, 5, 7]);
  expect((await deliver('altered', 'e', '5,09/10/2026')).alreadyLoaded).toHaveLength(4);
});

it('unchanged files apply again after a load whose option the recipe did not keep', async () => {
  await deliver('once', 'a', '1,01/02/2026', '--date-order', 'dmy');
  await deliver('once', 'b', '2,03/04/2026', '--date-order', 'mdy');
  await deliver('once', 'c', '3,05/06/2026');

  expect((await t.rows('SELECT month(v)::int FROM p.once ORDER BY id')).flat()).toEqual([2, 4, 6]);
  expect((await deliver('once', 'd', '4,07/08/2026')).alreadyLoaded).toHaveLength(3);
});

it('another option applies the unchanged files again if none is new, or stops if that would undo a correction', async () => {
  await deliver('idle', 'a', '1,"1.234"', '--decimal', 'point');
  await deliver('idle', 'b', '2,"2.234"');
  const loadAs = (decimal: string) => deliver('idle', 'b', '2,"2.234"', '--decimal', decimal);

  await loadAs('comma');
  expect((await valuesOf('idle')).map(Number)).toEqual([1234, 2234]);
  expect(await loadAs('comma')).toMatchObject({ rows: 0 });

  await t.load(await t.file('correction.csv', 'id,v\n1,5\n'), 'p.idle', '--key', 'id');
  expect(await loadAs('comma')).toMatchObject({ rows: 0 });
  await expect(loadAs('point')).rejects.toThrow(/no file is new.*--force/);
});

it('in a corrected table, a file that has shrunk stops the load only if a row may be left from it', async () => {
  await deliver('shrunk', 'a', '1,a\n2,a');
  await deliver('shrunk', 'c', '2,wrong\n3,c\n4,c');
  await t.load(await t.file('correction.csv', 'id,v\n9,other\n'), 'p.shrunk', '--key', 'id');

  expect(await deliver('shrunk', 'c', '2,wrong\n3,c\n4,c\n5,c')).toMatchObject({ notices: [] });
  expect(await deliver('shrunk', 'c', '2,wrong\n3,c')).toMatchObject({ rows: 2, notices: [] });
  await expect(deliver('shrunk', 'c', '3,c')).rejects.toThrow(/c.csv has become smaller.*--force/);

  await deliver('shrunk', 'c', '3,c', '--force');
  expect(await valuesOf('shrunk')).toEqual(['a', 'a', 'c', 'c', 'c', 'other']);
});

it('the advice at a shrunk file keeps both the correction and the rows of later files', async () => {
  await deliver('advice', 'm1', '1,wrong');
  await deliver('advice', 'm2', '2,old\n3,typo');
  await deliver('advice', 'm3', '2,new');
  await t.load(await t.file('correction.csv', 'id,v\n1,right\n'), 'p.advice', '--key', 'id');

  await expect(deliver('advice', 'm2', '2,old\n3,ok')).rejects.toThrow('pass --max-shrink 100%');
  await deliver('advice', 'm2', '2,old\n3,ok', '--max-shrink', '100%');
  expect(await valuesOf('advice')).toEqual(['right', 'new', 'ok']);
  expect(await deliver('advice', 'm4', '4,next')).toMatchObject({ rows: 1 });
});

it('a row that is left from the second of two shrunk files stops the load', async () => {
  await deliver('twice', 'm1', '1,a');
  await deliver('twice', 'm2', '2,typo');
  await deliver('twice', 'm3', '3,c');
  await deliver('twice', 'm4', '3,wrong\n4,d');
  await t.load(await t.file('correction.csv', 'id,v\n9,other\n'), 'p.twice', '--key', 'id');

  await t.file('twice/m2.csv', 'id,v\n2,b\n');
  await expect(deliver('twice', 'm4', '4,d')).rejects.toThrow('m4.csv has become smaller');
});

it('a scheduled load that always states an option passes after `table alter`, if no file is new', async () => {
  const load = () => deliver('scheduled', 'a', '1,13/02/2026', '--encoding', 'utf-8');
  await load();
  await t.load(await t.file('correction.csv', 'id,v\n1,14/02/2026\n'), 'p.scheduled', '--key', 'id');
  await t.lastro(['table', 'alter', 'p.scheduled', '--date-order', 'v=mdy']);

  expect(await load()).toMatchObject({ rows: 0 });
});

it('an unedited --recipe file applies no unchanged file again after a column has widened', async () => {
  const flags = ['--recipe', await t.file('recipe.yml', 'columns: { v: { type: long, widens: true } }')];
  await deliver('saved', 'a', '1,1', ...flags);
  await deliver('saved', 'b', '2,2.5', ...flags);
  await deliver('saved', 'c', '3,3', ...flags);

  expect((await deliver('saved', 'd', '4,4', ...flags)).alreadyLoaded).toHaveLength(3);
});

it('another added column does not make the unchanged files undo a correction', async () => {
  await deliver('guarded', 'a', '1,wrong');
  await t.load(await t.file('correction.csv', 'id,v\n1,right\n'), 'p.guarded', '--key', 'id');

  const { notices } = await deliver('guarded', 'b', '2,new', '--from-name', '{uf}.csv');
  expect(notices).toContainEqual(expect.stringMatching(/other added columns.*--force/));
  expect(await valuesOf('guarded')).toEqual(['right', 'new']);
});

it('the files of an earlier release, which recorded no way of reading, apply again once', async () => {
  await deliver('earlier', 'a', '1,a');
  await t.database.pool.query(`UPDATE runs SET details = details - 'readAs' WHERE subject = 'p.earlier'`);

  expect(await deliver('earlier', 'b', '2,b')).toMatchObject({ rows: 2, notices: [] });
  expect(await deliver('earlier', 'c', '3,c')).toMatchObject({ rows: 1 });
});
