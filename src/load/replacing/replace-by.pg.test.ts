// @module-tag slow
import { rm } from 'node:fs/promises';
import { join, relative } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { comparable, deliveries, playDeliveries } from '../../../test/files/corrections.ts';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import { runs } from '../../../test/services/runner/times.ts';
import type { LoadSummary } from '../load.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

const put = (path: string, ...amounts: number[]) =>
  t.file(path, `conta,n\n${amounts.map((n) => `A,${n}\n`).join('')}`);
const load = (name: string, ...args: string[]) => t.load(join(t.folder, name), `r.${name}`, ...args);
const amounts = async (name: string) => (await t.rows(`SELECT n FROM r.${name} ORDER BY n`)).flat();
const rollBack = ({ runId }: LoadSummary) => t.lastro(['load', 'rollback', runId ?? '']);
const fromName = ['--from-name', 'mov_{dia:yyyyMMdd}*'];
const byDay = ['--replace-by', 'dia'];

it('after any deliveries and kills, the table equals one load of the final files', async () => {
  const property = fc.asyncProperty(deliveries, async (steps) => {
    const { folder, table, expected } = await playDeliveries(t, steps);
    await t.load(folder, `${table}_once`);

    for (const name of [table, `${table}_once`])
      expect(comparable(await t.rows(`SELECT dt, n FROM ${name}`))).toEqual(expected);
    expect((await t.load(folder, table, '--replace-by', 'dt')).files).toEqual([]);
  });
  await fc.assert(property, { numRuns: runs(2), endOnFailure: true });
}, 600_000);

it('a correction replaces its day and can be rolled back, and a missing file removes nothing', async () => {
  await put('mov/mov_20261227.csv', 1);
  await put('mov/mov_20261228_a.csv', 2, 3);
  const second = await put('mov/mov_20261228_b.csv', 4);
  const first = await load('mov', ...fromName);

  await put('mov/mov_20261228_a.csv', 5);
  const replaced = [{ values: { dia: '2026-12-28' }, files: 2, rowsBefore: 3, rows: 2 }];
  expect(await load('mov', ...byDay, '--dry-run')).toMatchObject({ replaced });
  const correction = await load('mov', ...byDay);
  expect(correction).toMatchObject({ replaced, notices: [] });

  await rm(second);
  expect((await load('mov', ...byDay)).notices).toEqual([expect.stringContaining('that the input lacks')]);
  expect(await amounts('mov')).toEqual([1, 4, 5]);

  await expect(rollBack(first)).rejects.toThrow('roll back later loads first');
  await rollBack(correction);
  expect(await amounts('mov')).toEqual([1, 2, 3, 4]);
  await expect(load('mov', '--replace-by', 'conta')).rejects.toThrow('This load has dia');
});

it("replaces by a constant or the file's name, also where an earlier release recorded no values", async () => {
  const path = await put('nome/a.csv', 1);
  await t.load(relative('.', path), 'r.nome', '--origin', '--constant', 'lote=x');
  await t.load(await put('nome/b.csv', 2), 'r.nome', '--constant', 'lote=y');
  await t.database.pool.query('UPDATE loaded_files SET file_values = NULL');

  await t.load(await put('nome/a.csv', 3), 'r.nome', '--constant', 'lote=x', '--replace-by', 'source_file');
  for (const n of [4, 2]) {
    await t.load(await put('nome/b.csv', n), 'r.nome', '--constant', 'lote=y', '--replace-by', 'lote');
    expect(await amounts('nome')).toEqual([3, n].sort());
  }
});

it("replacing by the file's name stops for a loaded name in another folder, unless the folders are periods", async () => {
  const byFile = async (path: string, n: number, ...args: string[]) =>
    t.load(await put(`pastas/${path}`, n), 'r.pastas', '--origin', '--replace-by', 'source_file', ...args);
  await byFile('2027-01/vendas.csv', 1);
  expect((await byFile('2027-02/vendas.csv', 2)).notices).toEqual([]);

  await expect(byFile('email/vendas.csv', 3)).rejects.toThrow(/move it to .*2027-02.vendas\.csv/);
  await expect(byFile('email/vendas.csv', 3, '--force')).rejects.toThrow('has the name of the loaded');
  await rm(join(t.folder, 'pastas/email'), { recursive: true });

  await put('pastas/2027-01/corrigido/vendas.csv', 4);
  await expect(t.load(join(t.folder, 'pastas/**/*.csv'), 'r.pastas')).rejects.toThrow(
    /move it to .*2027-01.vendas\.csv/,
  );
  await rm(join(t.folder, 'pastas/2027-01/corrigido'), { recursive: true });
  await byFile('2027-01/vendas.csv', 4);
  expect(await amounts('pastas')).toEqual([2, 4]);

  await byFile('sul/vendas.csv', 5, '--changed-files', 'delivery');
  await byFile('norte/vendas.csv', 6);
  expect(await amounts('pastas')).toEqual([2, 4, 5, 6]);
});

it('refuses to correct a file whose rows were loaded without the column', async () => {
  await t.load(await put('antes/mov_20261227.csv', 1), 'r.antes');
  await put('antes/mov_20261228.csv', 2);
  await load('antes', ...fromName, ...byDay);

  await put('antes/mov_20261227.csv', 3);
  await expect(load('antes', ...byDay)).rejects.toThrow('loaded without dia');
});

it('a load whose snapshot has expired names the deletion that removes its day', async () => {
  await t.load(await put('aviso/mov_20261227.csv', 1), 'r.aviso', ...fromName);
  await put('aviso/mov_20261228.csv', 2);
  const next = await load('aviso');

  await t.load(await put('aviso/mov_20261229.csv', 4), 'r.aviso');
  await t.lastro(['table', 'expire', 'r.aviso', '--older-than', '2999-01-01']);
  await expect(rollBack(next)).rejects.toThrow(`lastro table delete r.aviso --where "dia IN ('2026-12-28')"`);
});

it.each(['with', 'after'])(
  'a copy that arrived %s its original does not outlive the correction',
  async (when) => {
    const name = `copia_${when}`;
    await put(`${name}/mov_20261222.csv`, 1);
    if (when === 'after') await load(name, ...fromName, ...byDay);
    const copy = await put(`${name}/mov_20261222 (1).csv`, 1);
    await load(name, ...fromName, ...byDay);

    await put(`${name}/mov_20261222.csv`, 2);
    await expect(load(name, ...byDay)).rejects.toThrow(/\(1\).csv has the content that .* had before/);
    await rm(copy);
    await load(name, ...byDay);
    expect(await amounts(name)).toEqual([2]);

    await put(`${name}/mov_20261222 (2).csv`, 1);
    await expect(load(name, ...byDay)).rejects.toThrow(/content that run_\w+ replaced/);
    await load(name, ...byDay, '--force');
    expect((await load(name, ...byDay)).files).toEqual([]);
    expect(await amounts(name)).toEqual([1, 2]);
  },
);

it('a file that the user replaced by naming its correction stays out until it is named again', async () => {
  const original = await put('versao/mov_20261223.csv', 1);
  await load('versao', ...fromName, ...byDay);
  await t.load(await put('versao/mov_20261223_v2.csv', 2), 'r.versao', ...byDay);

  for (const flags of [byDay, []])
    expect(await load('versao', ...flags)).toMatchObject({
      files: [],
      notices: [expect.stringContaining('is skipped')],
    });

  await put('versao/mov_20261223_v2.csv', 3);
  await load('versao', ...byDay);
  expect(await amounts('versao')).toEqual([3]);

  await t.load(original, 'r.versao', ...byDay, '--force');
  await load('versao', ...byDay);
  expect(await amounts('versao')).toEqual([1]);
});
