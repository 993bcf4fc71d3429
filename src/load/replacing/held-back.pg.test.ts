// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import { runCommandLine } from '../../../test/recovery/installation.ts';
import type { LoadSummary } from '../load.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

const whole = 'conta,n\nA,1\nB,2\nC,3\nD,4\n';
const byDay = ['--replace-by', 'dt'];

/** Writes the files of these days, and loads their folder. */
const deliver = async (name: string, days: Record<number, string | Buffer>, ...flags: string[]) => {
  for (const [day, content] of Object.entries(days)) await t.file(`${name}/dt=${day}/mov.csv`, content);

  const args = ['load', join(t.folder, name), '--table', `h.${name}`, '--json', ...byDay, ...flags];
  const { stdout, exitCode } = await runCommandLine(
    { LASTRO_HOME: t.home },
    async () => t.database.pool,
    args,
  );
  return { exitCode, ...(JSON.parse(stdout) as LoadSummary) };
};

const rowsByDay = async (name: string): Promise<Record<number, number>> =>
  Object.fromEntries(await t.rows(`SELECT dt, count(*) FROM h.${name} GROUP BY dt`));

describe('a file that was cut off', () => {
  it('keeps its day and the columns, while other days load, until the advised command forces it', async () => {
    await deliver('corte', { 1: whole });

    const cut = await deliver('corte', { 1: 'conta,n,lote\nA,1.50,7\nB,2.50,7\nC', 2: whole });
    expect(cut).toMatchObject({ exitCode: 1, outcome: 'incomplete', quarantined: 0, changedColumns: [] });
    expect(await rowsByDay('corte')).toEqual({ 1: 4, 2: 4 });

    await t.lastro(cut.heldBack?.[0]?.command?.split(' ').slice(1) ?? []);
    expect(await rowsByDay('corte')).toEqual({ 1: 2, 2: 4 });

    expect(await deliver('corte', { 1: whole })).toMatchObject({ exitCode: 0, rows: 4 });
  });

  it.each([
    ['in its first row', 'conta,n\nA', 1],
    ['inside quotes', 'conta,n\r\nA,1\r\nB,"2', 1],
    ['after a cell of two lines', 'conta,n\nA,1\n"B\nC"', 1],
    ['in UTF-16', Buffer.from('\ufeffconta,n\r\nA,1\r\nB', 'utf16le'), 1],
    ['but has too many cells', 'conta,n\nA,1\nB,2\nC,3,x', 0],
    ['although it has as many rows', `${whole}E`, 1],
    ['but whose bad row is not the last', 'conta,n\nA,1\nB\nC,3', 0],
    ['but ends its last line', 'conta,n\nA,1\nB,2\nC\n', 0],
  ])('is judged by a dry run: %s', async (_, content, heldDays) => {
    const { exitCode, heldBack = [] } = await deliver('corte', { 1: content }, '--dry-run');

    expect([exitCode, heldBack.length]).toEqual([heldDays, heldDays]);
  });

  it('loads if its table is new, and is not called cut off, since the row may be a trailer', async () => {
    const { exitCode, rows, files } = await deliver('novo', { 1: `${whole}E` });

    expect([exitCode, rows]).toEqual([0, 4]);
    expect(files[0]?.rejects[0]?.message).toBe(
      'expected 2 cells, found 1; pass --short-rows if the missing ones are empty',
    );
  });

  it('is not confused with a trailer, even if an earlier release loaded the day', async () => {
    await deliver('rodape', { 1: `${whole}9`, 2: whole });
    const shorter = 'conta,n\nA,1\nB,2\nC,3\n9';
    const expected = { replaced: [{ values: { dt: '1' } }], heldBack: [{ values: { dt: '2' } }] };

    expect(await deliver('rodape', { 1: shorter, 2: shorter }, '--dry-run')).toMatchObject(expected);
    await t.database.pool.query('UPDATE loaded_files SET ends_mid_row = NULL');
    expect(await deliver('rodape', {}, '--dry-run')).toMatchObject(expected);
  });
});

describe('a shorter correction whose last row has a bad value and no line ending', () => {
  const start = 'conta;dia;valor\nA;2026-01-01;1,50\nB;2026-01-01;2,50\n';
  const types = ['--type', 'dia=date', '--type', 'valor=decimal(18,2)'];
  beforeAll(async () => {
    await deliver('valor', { 1: `${start}C;2026-01-01;3,50\n` }, ...types);
  });

  it.each([
    ['C;a apurar;1.003,50', 'loaded', []],
    ['C;a apurar;', 'loaded', []],
    ['C;2026-01-01;R$', 'held back', []],
    ['C;a apurar;R$', 'held back', []],
    ['C;2026-0', 'held back', ['--short-rows']],
  ])('%s is %s', async (row, outcome, flags) => {
    const { exitCode, heldBack = [] } = await deliver(
      'valor',
      { 1: start + row },
      '--dry-run',
      ...types,
      ...flags,
    );

    expect([exitCode, heldBack.length]).toEqual(outcome === 'loaded' ? [0, 0] : [1, 1]);
  });
});

it('a day that would lose over half of its rows is held back, unless --max-shrink allows it', async () => {
  await deliver('menor', { 1: whole, 2: whole });

  expect(await deliver('menor', { 1: 'conta,n\n', 2: 'conta,n\nA,1\nB,2\n' })).toMatchObject({ exitCode: 1 });
  expect(await rowsByDay('menor')).toEqual({ 1: 4, 2: 2 });

  expect(await deliver('menor', {}, '--max-shrink', '100%')).toMatchObject({ exitCode: 0, notices: [] });
  expect(await rowsByDay('menor')).toEqual({ 2: 2 });
});

it('a file of zero bytes holds back its own day if it was loaded before, and is otherwise no fault', async () => {
  expect(await deliver('vazio', { 1: '', 2: whole })).toMatchObject({ outcome: 'done' });

  expect(await deliver('vazio', { 2: '', 3: whole })).toMatchObject({ exitCode: 1, heldBack: { length: 1 } });
  expect(await rowsByDay('vazio')).toEqual({ 2: 4, 3: 4 });
});
