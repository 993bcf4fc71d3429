// @module-tag slow
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { checkDailyFeeds } from '../../../test/files/daily-feed.ts';
import { startLoading, typesOf } from '../../../test/files/loading.ts';
import { workbookOf, workbookParts, workbookWith, zipOf } from '../../../test/files/workbook.ts';
import { runs } from '../../../test/services/runner/times.ts';
import { messageOf } from '../../shared/errors.ts';

const t = await startLoading();
afterAll(() => t.close());

const csv = (...amounts: number[]): string =>
  `id,valor\n${amounts.map((n, at) => `${at + 1},${n}\n`).join('')}`;
const byDay = ['--from-name', 'mov_{dia:yyyyMMdd}*', '--replace-by', 'dia'];

/** A folder and the table into which it is loaded. */
const feedOf = (name: string, pattern = '') => {
  const table = `s.${name}`;
  const args = ['load', join(t.folder, name, pattern), '--table', table];
  const amounts = async (): Promise<unknown[]> =>
    (await t.rows(`SELECT valor::DOUBLE FROM ${table} ORDER BY 1`).catch(() => [])).flat();

  return {
    table,
    amounts,
    put: (file: string, content: string | Uint8Array) => t.file(join(name, file), content),
    remove: (file: string) => rm(join(t.folder, name, file)),
    load: async (...flags: string[]): Promise<void> => {
      expect(await t.lastro([...args, ...flags])).toMatchObject({ exitCode: 0, stderr: '' });
    },
    /** Expects a load to stop and to change nothing. Returns the words of the first advice that matches. */
    stop: async (advice: RegExp, ...flags: string[]): Promise<string[]> => {
      const before = await amounts();
      const { exitCode, stderr } = await t
        .lastro([...args, ...flags])
        .catch((error: Error & { exitCode: number }) => ({
          exitCode: error.exitCode,
          stderr: messageOf(error),
        }));

      expect([exitCode, await amounts()]).toEqual([1, before]);
      expect(stderr).toMatch(advice);
      return (advice.exec(stderr)?.[1] ?? '').replaceAll("'", '').split(' ');
    },
  };
};

it('after the first load, each day equals its files or stays as it was, whichever options are omitted', async () => {
  await checkDailyFeeds(t, runs(3), 7);
});

describe('the write mode', () => {
  it.each([
    ['stored', false],
    ['recorded', true],
  ])('is taken from the %s loads, and follows a renamed key', async (name, isEarlierRelease) => {
    const feed = feedOf(name);
    await feed.put('1.csv', csv(40, 70));
    await feed.load('--key', 'id');
    if (isEarlierRelease) await t.forget(feed.table, 'lastro.load');

    await feed.put('2.csv', csv(55));
    await feed.load();
    await t.lastro(['table', 'alter', feed.table, '--rename', 'id=conta']);
    await feed.put('3.csv', csv(60));
    await feed.load();
    expect(await feed.amounts()).toEqual([60, 70]);
  });

  it('is asked for once if the loads differed, and a rollback forgets the other mode', async () => {
    const feed = feedOf('mixed');
    await feed.put('1.csv', csv(1));
    await feed.load('--key', 'id');
    const other = await t.load(await t.file('other.csv', 'id,valor\n7,7\n'), feed.table, '--append');
    await t.lastro(['load', 'rollback', other.runId ?? '']);
    await feed.put('2.csv', csv(2));
    await feed.load();

    await t.load(join(t.folder, 'other.csv'), feed.table, '--append');
    await feed.put('3.csv', csv(3));
    await feed.load(...(await feed.stop(/pass (--key id)/)));
    await feed.put('4.csv', csv(4));
    await feed.load();
    expect(await feed.amounts()).toEqual([4, 7]);
  });

  it.each([
    ['replace', [3]],
    ['append', [1, 3]],
  ])('is never --replace, and --%s answers that', async (answer, expected) => {
    const feed = feedOf(`forgot_${answer}`);
    await feed.put('1.csv', csv(1));
    await feed.load('--replace');
    await feed.load('--readers', 'lake');

    await feed.remove('1.csv');
    await feed.put('3.csv', csv(3));
    await feed.load(...(await feed.stop(new RegExp(`pass .*(--${answer})`))));
    expect(await feed.amounts()).toEqual(expected);
  });

  it.each([
    ['add', /add rows, run: lastro (.*)\. If/, [1, 2, 3, 4]],
    ['replace', /replace the old ones, run: lastro (.*)/, [3, 4]],
  ])(
    'removes no rows of a file that the input lacks, until told that late files %s them',
    async (name, advice, expected) => {
      const feed = feedOf(`late_${name}`);
      await feed.put('mov_20260915_a.csv', csv(1, 2));
      await feed.load(...byDay);
      await feed.remove('mov_20260915_a.csv');
      await feed.put('mov_20260915_b.csv', csv(3, 4));

      await t.lastro(await feed.stop(advice));
      expect(await feed.amounts()).toEqual(expected);
    },
  );
});

describe('a loaded file that has changed', () => {
  const book = (...amounts: number[]) => workbookOf([['id', 'valor'], ...amounts.map((n, at) => [at, n])]);

  it.each([
    [
      'text',
      'csv',
      async () => 'id,valor\n1,1\n9,9,9\n2,2',
      async () => 'id,valor\n1,1\n9,9,9\n2,2\n3,2.5\n',
    ],
    [
      'total',
      'csv',
      async () => 'id,valor\na,1\n9,9,9\nb,2\nTotal,3\n',
      async () => 'id,valor\na,1\n9,9,9\nb,2\nc,2.5\nTotal,5.5\n',
    ],
    ['workbook', 'xlsx', () => book(1, 2), () => book(1, 2, 2.5)],
  ])('adds only its new rows if it grew: %s', async (name, extension, before, after) => {
    const feed = feedOf(`grew_${name}`);
    await feed.put(`a.${extension}`, await before());
    await feed.put('b.csv', 'id,valor\n7,7\n');
    await feed.load();

    const { quarantined, runId } = await t.load(await feed.put(`a.${extension}`, await after()), feed.table);
    expect([quarantined, await feed.amounts()]).toEqual([0, [1, 2, 2.5, 7]]);
    await t.lastro(['load', 'rollback', runId ?? '']);
    await feed.load();
    expect(await feed.amounts()).toEqual([1, 2, 2.5, 7]);
  });

  it.each([
    ['correction', [4.125, 7]],
    ['delivery', [1, 2, 4.125, 7]],
  ])('stops once, and is then always a %s', async (answer, expected) => {
    const feed = feedOf(answer);
    await feed.put('a.csv', csv(1));
    await feed.put('b.csv', csv(7));
    await feed.load();

    await feed.put('a.csv', csv(2));
    await feed.load(...(await feed.stop(new RegExp(`pass (--changed-files ${answer})`))));
    await feed.put('a.csv', csv(4.125));
    await feed.load();
    expect(await feed.amounts()).toEqual(expected);
  });

  it('needs all files again if its rows were rewritten, unless it only grew', async () => {
    const feed = feedOf('compacted');
    await feed.put('a.csv', csv(1));
    await feed.put('b.csv', csv(7));
    await feed.load();
    await t.lastro(['table', 'compact', feed.table]);
    await t.database.pool.query('UPDATE loaded_files SET bytes = NULL, data_files = NULL');

    await feed.put('a.csv', csv(1, 2));
    await feed.load();
    await feed.put('a.csv', csv(3, 2));
    await feed.load(...(await feed.stop(/files with (--replace)/, '--changed-files', 'correction')));
    expect(await feed.amounts()).toEqual([2, 3, 7]);
  });

  it('is held back if its correction lacks most rows', async () => {
    const feed = feedOf('shrunk');
    await feed.put('a.csv', csv(1, 2, 3));
    await feed.load('--changed-files', 'correction');

    await feed.put('a.csv', csv(9));
    await t.lastro(await feed.stop(/run: lastro (.*)/));
    expect(await feed.amounts()).toEqual([9]);
  });
});

it.each([
  ['spark', 'dt=2026-09-16/part-0-aaaa.csv', 'dt=2026-09-16/part-0-bbbb.csv', /pass (--replace-by dt)/],
  ['job', 'part-0-aaaa.csv', 'part-0-bbbb.csv', /pass (--replace)\./],
])('an overwritten output is not appended: %s', async (name, first, second, advice) => {
  const feed = feedOf(name);
  await feed.put(first, csv(21));
  await feed.load();
  await feed.remove(first);
  await feed.put(second, csv(34));

  await feed.load(...(await feed.stop(advice)));
  expect(await feed.amounts()).toEqual([34]);
});

it('a file that is named like a correction of a loaded one is not appended', async () => {
  const feed = feedOf('v2');
  await feed.put('mov_20260915.csv', csv(1));
  await feed.load(...byDay.slice(0, 2));
  const correction = await feed.put('mov_20260915_v2.csv', csv(2));

  await t.load(correction, feed.table, ...(await feed.stop(/alone, with (--replace-by dia)/)));
  expect(await feed.amounts()).toEqual([2]);
});

it.each([
  ['folder', 'corrigido/vendas.csv', true],
  ['folder_later', 'corrigido/vendas.csv', false],
  ['name', 'vendas_corrigido.csv', true],
])('a file and its corrected copy are not both appended: %s', async (name, copy, arrivesWithIt) => {
  const feed = feedOf(`copy_${name}`, '**/*.csv');
  await feed.put('vendas.csv', csv(1));
  if (!arrivesWithIt) {
    await feed.load();
  }
  await feed.put(copy, csv(2));

  const [, ...flags] = await feed.stop(/move it to .*(vendas\.csv.*?)\. If/);
  await feed.remove(copy);
  await feed.put('vendas.csv', csv(2));
  await feed.load(...flags.slice(2));
  expect(await feed.amounts()).toEqual([2]);
});

it("a corrected file is no copy of another day's file, if a constant gives the day", async () => {
  const feed = feedOf('copy_constant');
  const deliver = async (file: string, day: number): Promise<void> => {
    await feed.put(file, csv(day));
    await feed.load('--constant', `dia=2026-03-0${day}`, '--append');
    await feed.remove(file);
  };

  await deliver('vendas.csv', 1);
  await deliver('vendas_corrigido.csv', 2);
  await deliver('vendas.csv', 3);
  expect(await feed.amounts()).toEqual([1, 2, 3]);

  await feed.put('vendas_corrigido.csv', csv(4));
  await feed.stop(/named like a correction/, '--constant', 'dia=2026-03-03', '--append');
});

it('files of one name in sibling folders are all appended', async () => {
  const feed = feedOf('siblings', '**/*.csv');
  const paths = [
    'v1/a.csv',
    'v2/a.csv',
    'sul/a.csv',
    'norte/a.csv',
    'norte/a (1).csv',
    'norte/a_corridas.csv',
  ];
  for (const [at, path] of paths.entries()) {
    await feed.put(path, csv(at));
  }

  await feed.load();
  expect(await feed.amounts()).toHaveLength(paths.length);
});

it.each([
  ['months', 'saldos_nov.csv', 'saldos_dez.csv'],
  ['day_first', 'saldos_30112026.csv', 'saldos_01122026.csv'],
  ['numbers', 'lote_9.csv', 'lote_10.csv'],
  ['late', 'saldos_20261201.csv', 'saldos_20261130.csv'],
])('a new file loses a key only to a name with a later date: %s', async (name, first, second) => {
  const feed = feedOf(name);
  await feed.put(first, csv(700));
  await feed.load('--key', 'id');
  await feed.put(second, csv(900));

  await feed.load(...(name === 'late' ? [] : await feed.stop(/pass (--precedence arrival)/)));
  expect(await feed.amounts()).toEqual([name === 'late' ? 700 : 900]);
});

const sheet = (name: string, amount: number) => ({
  name,
  rows: [
    ['id', 'valor'],
    [1, amount],
  ],
});
const withHiddenRow = (): Promise<Buffer> => {
  const parts = Object.entries(
    workbookParts([
      ['id', 'valor'],
      [1, 5],
      [2, 6],
    ]),
  );
  return zipOf(
    Object.fromEntries(
      parts.map(([name, xml]) => [name, xml.replace('<row r="3"', '<row hidden="1" r="3"')]),
    ),
  );
};
const statement = (...entries: [memo: string, amount: number][]): string =>
  `OFXHEADER:100\n\n<OFX><STMTRS><CURDEF>BRL<BANKTRANLIST>${entries
    .map(
      ([memo, amount], at) =>
        `<STMTTRN><DTPOSTED>20260902<TRNAMT>${amount}<FITID>${at}<MEMO>${memo}</STMTTRN>`,
    )
    .join('\n')}</BANKTRANLIST></STMTRS></OFX>`;

describe('evidence of missing data', () => {
  it.each<[string, () => string | Promise<Buffer>, string[], RegExp, unknown[]]>([
    ['cut', () => `${csv(5, 6, 7, 8)}5`, ['--replace'], /pass (--force)/, [5, 6, 7, 8]],
    ['small', () => csv(5), ['--replace'], /pass (--force)/, [5]],
    [
      'rejected',
      () => csv(5, 5, 5, 5) + '9,3,50\n'.repeat(4),
      ['--replace'],
      /pass (--max-quarantined 4)/,
      [5, 5, 5, 5],
    ],
    ['lacking', () => 'id\n9\n', [], /pass (--evolve)/, [1, 2, 3, null]],
    ['lacking_key', () => 'id\n1\n9\n', ['--key', 'id'], /pass (--evolve)/, [1, 2, 3, null]],
    [
      'sheets',
      () => workbookWith([sheet('Norte', 5), sheet('Sul', 6)]),
      [],
      /pass (--all-sheets)/,
      [1, 2, 3, 5, 6],
    ],
    [
      'sheet',
      () => workbookWith([sheet('Norte', 5), sheet('Sul', 6)]),
      [],
      /pass (--sheet Norte)/,
      [1, 2, 3, 5],
    ],
    ['hidden', withHiddenRow, [], /pass (--hidden-rows)/, [1, 2, 3, 5, 6]],
    ['visible', withHiddenRow, [], /pass (--no-hidden-rows)/, [1, 2, 3, 5]],
  ])('stops a load, until its advice is followed: %s', async (name, content, flags, advice, expected) => {
    const feed = feedOf(name);
    await t.load(await t.file(`${name}.csv`, csv(1, 2, 3)), feed.table);
    await feed.put('next.txt', await content());

    await feed.load(...flags, ...(await feed.stop(advice, ...flags)));
    expect(await feed.amounts()).toEqual(expected);
    if (flags.length === 0) await feed.load('--force', '--dry-run');
  });

  it("stops a statement whose own balances disagree, but not one whose LEDGERBAL is today's", async () => {
    const feed = feedOf('ofx');
    const opening: [string, number][] = [
      ['Saldo Anterior', 2000],
      ['Ferragens', -150],
    ];
    const today = statement(...opening).replace(
      '</STMTRS>',
      '<LEDGERBAL><BALAMT>9<DTASOF>20260902</LEDGERBAL></STMTRS>',
    );
    await feed.put('a.ofx', today);
    await feed.load('--dry-run');

    await feed.put('a.ofx', statement(...opening, ['SALDO DO DIA', 1530]));
    await feed.load(...(await feed.stop(/pass (--ignore-totals)/)));
    expect(await feed.amounts()).toEqual([-150]);
  });

  it.each([
    ['wrong', /run lastro (load rollback \w+)/, ['--date-order', 'mdy'], [6, 6]],
    ['right', /run: lastro (table alter .*)/, [], [2, 6]],
  ])(
    'stops a file that disproves a guessed date order, which was %s',
    async (name, advice, flags, months) => {
      const feed = feedOf(`guess_${name}`);
      await feed.put('1.csv', 'data_venda,valor\n06/02/2026,5\n');
      await feed.load();
      await feed.put('2.csv', 'data_venda,valor\n06/17/2026,6\n');

      await t.lastro(await feed.stop(advice));
      await feed.load(...flags);
      expect(
        (await t.rows(`SELECT month(data_venda)::INT FROM ${feed.table} ORDER BY valor`)).flat(),
      ).toEqual(months);
    },
  );
});

it("a folder's empty and damaged files keep no other from being appended, but stop --replace", async () => {
  const feed = feedOf('damaged');
  await feed.put('a.csv', csv(1));
  await feed.put('b.csv', '');
  await feed.load();

  await feed.put('c.csv.gz', gzipSync(csv(3)).subarray(0, -6));
  await feed.put('d.parquet', 'PAR1 and no more');
  await feed.put('e.csv', csv(5));
  const { exitCode, stderr } = await t.lastro(['load', join(t.folder, 'damaged'), '--table', feed.table]);
  expect([exitCode, await feed.amounts()]).toEqual([1, [1, 5]]);
  expect(stderr).toMatch(/c\.csv\.gz is held back.*d\.parquet is held back/s);
  await expect(t.load(join(t.folder, 'damaged'), feed.table, '--replace')).rejects.toThrow('damaged');

  await feed.put('c.csv.gz', gzipSync(csv(3)));
  await feed.remove('d.parquet');
  await feed.load();
  expect(await feed.amounts()).toEqual([1, 3, 5]);
});

it("a folder's JSON file is loaded if it has the columns of the CSV files, and is no copy of one", async () => {
  const feed = feedOf('formats');
  await feed.put('a.csv', csv(10));
  await feed.put('a.json', '[{"id": 1, "valor": 10}]');
  await feed.put('b.json', '[{"valor": 20, "id": 2}]');
  await feed.put('manifest.json', '{"files": 2}');

  await feed.load();
  expect(await feed.amounts()).toEqual([10, 20]);
});

it("a spreadsheet's serial numbers are dates only under a title that names a date", async () => {
  const text =
    'data_vencimento;valor_vencimento;vendas_dia;data_base\n46280;46280;46280;46280\n46311;46311;46311;7\n';
  const summary = await t.load(await t.file('serials.csv', text), 's.serials');

  expect(typesOf(summary).filter((column) => column.endsWith(' date'))).toEqual(['data_vencimento date']);
  expect(await t.rows('SELECT min(data_vencimento) FROM s.serials')).toEqual([['2026-09-15']]);
});
