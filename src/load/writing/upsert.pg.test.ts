// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import type { LoadSummary } from '../load.ts';

let t: Loading;
let large: string;
beforeAll(async () => {
  t = await startLoading();
  large = `${t.folder}/large.parquet`;
  await t.lastro(['sql', '--output', large, "SELECT i AS id, 'old' AS nome, i AS n FROM range(30000) t(i)"]);
});
afterAll(() => t.close());

const rollBack = ({ runId }: LoadSummary) => t.lastro(['load', 'rollback', runId ?? '']);
const update = async (table: string, text: string): Promise<LoadSummary> =>
  t.load(await t.file('update.csv', text), table, '--key', 'id', '--evolve');

it('rolls back loads that wrote delete files, latest first', async () => {
  const state = () =>
    t.rows(
      "SELECT count(*), string_agg(id || nome || n, ' ' ORDER BY id) FILTER (nome <> 'old') FROM u.large",
    );
  const first = await t.load(large, 'u.large');
  const second = await update('u.large', 'id,nome\n5,a\n30000,b\n');
  expect(second).toMatchObject({ rows: 2, updated: 1 });
  const third = await update('u.large', 'id,nome,n\n7,c,0\n');
  expect(await state()).toEqual([[30_001, '5a5 7c0']]);
  for (const earlier of [first, second])
    await expect(rollBack(earlier)).rejects.toThrow(/roll back later loads first/);
  await rollBack(third);
  expect(await state()).toEqual([[30_001, '5a5']]);
  await expect(rollBack(first)).rejects.toThrow(/roll back later loads first/);
  await rollBack(second);
  expect(await state()).toEqual([[30_000, null]]);
  await rollBack(first);
  expect(await state()).toEqual([[0, null]]);
});

it("an upsert keeps the later file's row for a shared key, even if columns are named like internal ones", async () => {
  await t.file('two/a.csv', 'line,problem\n1,a\n2,a\n');
  await t.file('two/b.csv', 'line,problem\n2,b\n3,b\n3,c\n');
  const summary = await t.load(`${t.folder}/two`, 'u.two', '--key', 'line', '--precedence', 'name');
  expect(summary).toMatchObject({ rows: 3, quarantined: 1, files: [{ rows: 2 }, { rows: 2 }] });
  expect(await t.rows('FROM u.two ORDER BY 1')).toEqual([
    [1, 'a'],
    [2, 'b'],
    [3, 'c'],
  ]);
});

it('an upsert accepts a key column that the same load adds to the table', async () => {
  await t.load(await t.file('plain.csv', 'n\n1\n'), 'u.added');
  expect(await update('u.added', 'n,id\n2,7\n')).toMatchObject({ rows: 1, updated: 0 });
});

it('Hive manifests are refused for a table with delete files, and a table with Hive manifests refuses a rollback to a state with delete files', async () => {
  const table = (...args: string[]) => t.lastro(['table', ...args]);
  const names = () => t.rows('SELECT nome FROM u.hive WHERE id IN (1, 2) ORDER BY id');
  await t.load(large, 'u.hive');
  await update('u.hive', 'id,nome\n1,a\n');
  await expect(table('hive', 'u.hive')).rejects.toMatchObject({
    exitCode: 1,
    message: expect.stringContaining('lastro table compact u.hive'),
  });
  expect((await table('u.hive', '--json')).stdout).not.toContain('hive-manifests');

  const last = await update('u.hive', 'id,nome\n2,b\n');
  await table('compact', 'u.hive');
  await table('hive', 'u.hive');
  await expect(rollBack(last)).rejects.toThrow('lastro table hive u.hive --off');
  expect(await names()).toEqual([['a'], ['b']]);
  await table('hive', 'u.hive', '--off');
  await rollBack(last);
  expect(await names()).toEqual([['a'], ['old']]);
});

it('loads a file again after `table rollback` removed its rows, also once its snapshot has expired', async () => {
  const { snapshotId } = await update('u.expired', 'id,nome\n1,a\n');
  const undone = await update('u.expired', 'id,nome\n1,b\n');
  await t.lastro(['table', 'rollback', 'u.expired', '--to', snapshotId ?? '']);
  await t.lastro(['table', 'expire', 'u.expired', '--older-than', new Date().toISOString()]);
  expect(await update('u.expired', 'id,nome\n1,b\n')).toMatchObject({ updated: 1, alreadyLoaded: [] });
  await rollBack(undone);
  expect(await t.rows('FROM u.expired')).toEqual([[1, 'b']]);
});
