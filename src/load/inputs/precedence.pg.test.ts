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

it('a new file that loses by its name says so, and the table remembers --precedence arrival', async () => {
  await deliver('saldos', 'saldos_nov', '1,nov\n2,nov\n3,nov');
  const { notices } = await deliver('saldos', 'saldos_dez', '1,dez\n2,dez\n4,dez');
  expect(notices).toEqual([
    expect.stringMatching(/saldos_dez.csv lost 2 keys.*saldos_nov.csv.*--precedence arrival/),
  ]);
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
