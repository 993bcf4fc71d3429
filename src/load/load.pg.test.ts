import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkDailyFiles } from '../../test/files/daily-files.ts';
import { type Loading, startLoading, typesOf } from '../../test/files/loading.ts';
import { heldCopyNotices } from '../lake/lake.ts';
import { findRun } from '../platform/jobs/runs.ts';
import { findHoles } from '../platform/ledger/queries.ts';
import { noticeTexts } from '../shared/notice.ts';
import { loadRun } from './jobs.ts';
import type { LoadSummary } from './load.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

const rollBack = ({ runId }: { runId: string | null }) => t.lastro(['load', 'rollback', runId ?? '']);
const tables = async (): Promise<string> => (await t.lastro(['tables', '--json'])).stdout;

it('a table that is cut into daily files of random conventions keeps its values', async () => {
  expect((await checkDailyFiles(t, 1, 3)).files).toBeGreaterThan(1);
});

describe('appending loads', () => {
  const text =
    'Carteira de março\r\n\r\nNº Contrato;CPF;Valor (R$);Emissão\r\n007;123456797;1.250,50;05/03/26\r\n008;99000020166;25.000;20/11/26\r\nTotal;;26.250,50;\r\n';

  it('loads a CSV as a Brazilian bank exports it, reports the detected encoding, separator and header, and skips a copy of the file', async () => {
    const file = await t.file('carteira [1].csv', Buffer.from(text, 'latin1'));
    const first = await t.load(file, 'a.carteira');
    expect(typesOf(first)).toEqual([
      'no_contrato string',
      'cpf string',
      'valor decimal(18,2)',
      'emissao date',
    ]);
    expect(first.files[0]?.assumptions).toMatchObject({
      encoding: 'windows-1252',
      separator: ';',
      headerLine: 3,
    });
    const again = await t.load(await t.file('copy.csv', Buffer.from(text, 'latin1')), 'a.carteira');
    expect(again).toMatchObject({ rows: 0, alreadyLoaded: [{ runId: first.runId }] });
    expect(await t.rows('FROM a.carteira ORDER BY 1')).toEqual([
      ['007', '00123456797', '1250.50', '2026-03-05'],
      ['008', '99000020166', '25000.00', '2026-11-20'],
    ]);
    expect(await findRun(t.database.pool, first.runId ?? '')).toMatchObject({
      kind: 'load',
      state: 'done',
      counts: { rows: 2 },
    });
  });

  it('quarantines JSON records with conflicting keys or invalid Unicode', async () => {
    const lines = ['{"id":1,"id":1}', '{"id":2,"id":3}', String.raw`{"id":4,"nome":"a\ud800"}`, '{"id":5}'];
    const { rows, files } = await t.load(await t.file('odd.ndjson', lines.join('\n')), 'a.json');
    expect(rows).toBe(2);
    expect(files[0]?.rejects.map(({ line, reason }) => `${line} ${reason}`)).toEqual([
      '2 damaged',
      '3 value',
    ]);
  });

  it('previews a load with --dry-run without changing anything', async () => {
    const { stdout } = await t.lastro([
      'load',
      await t.file('dry.csv', text),
      '--table',
      'a.dry',
      '--dry-run',
    ]);
    expect(stdout).toContain('skipped 1 total row (line 6)');
    expect(stdout).toMatch(/007 +00123456797 +1250\.50 +2026-03-05/);
    expect(stdout).toContain('would load 2 rows');
    expect(await tables()).not.toContain('a.dry');
  });

  it('says how many rows a --replace would remove', async () => {
    await t.load(await t.file('old.csv', 'id,n\n1,1\n2,2\n3,3\n'), 'a.swap');
    const args = ['load', await t.file('new.csv', 'id,n\n1,9\n'), '--table', 'a.swap'];
    const preview = async () => (await t.lastro([...args, '--replace', '--dry-run', '--force'])).stdout;
    expect(await preview()).toContain('It would replace 3 rows.');

    await t.lastro([...args, '--key', 'id']);
    expect(await preview()).toContain('It would replace 3 rows.');
  });

  it('masks a new contact column beside CPFs', async () => {
    const load = async (path: string, ...flags: string[]) =>
      (await t.lastro(['load', path, '--table', 'a.mail', ...flags])).stdout;
    await load(await t.file('mail1.csv', 'cpf,email\n52998224725,a@example.com\n'), '--personal', 'email');
    const wider = await t.file('mail2.csv', 'cpf,email,email2\n11144477735,b@example.com,c@example.com\n');

    expect(await load(wider, '--dry-run', '--personal', 'email2')).not.toContain('would mask');
    expect(await load(wider)).toContain('masked the personal data in email2;');
    expect(await load(wider, '--personal', 'email2')).toContain('declared email2 personal');
  });

  it('says only once that it has masked a new column of CPFs', async () => {
    await t.load(await t.file('spouse1.csv', 'id,cpf\n1,529.982.247-25\n'), 'a.spouse', '--readers', 'lake');
    const wider = await t.file('spouse2.csv', 'id,cpf,cpf_conjuge\n2,529.982.247-25,111.444.777-35\n');

    const { stdout, stderr } = await t.lastro(['load', wider, '--table', 'a.spouse']);
    const messages = `${stdout}${stderr}`.split('\n').filter((line) => /mask|personal/.test(line));
    expect(messages).toEqual([expect.stringContaining('masked the personal data in cpf_conjuge')]);
  });

  it('declares the columns of every --personal', async () => {
    const file = await t.file('contacts.csv', 'id,nome,email\n1,Ana Lima,a@example.com\n');
    const load = ['load', file, '--table', 'a.contacts'];
    await t.lastro([...load, '--personal', 'nome:hidden', '--personal', 'email']);

    const { stdout } = await t.lastro(['table', 'a.contacts']);
    expect(stdout).toContain('{"nome":{"shown":"hidden"},"email":{"shown":"masked"}}');
  });

  it('says nothing of a legal hold when none exists and replaced rows cannot be searched', async () => {
    const lake = { holds: { keep: () => Promise.reject(new Error('no key')) } };

    expect(noticeTexts(await heldCopyNotices({ lake, pool: t.database.pool }, 'a.swap'))).toEqual([
      'the codes in replaced rows are not recorded for later erasures yet, and maintenance will try again: no key',
    ]);
  });

  it("reads the next day's file into the same types, and quarantines what does not fit", async () => {
    await t.load(
      await t.file('d1.csv', 'id,dataEmissao,valor\n1,2026-03-05,10\n'),
      'a.days',
      '--type',
      'valor=decimal(18,2)',
    );
    const lines = [
      'VALOR;ID;DATAEMISSAO;Obs',
      '1,50;2;06/03/2026;x',
      '2;3;46086;',
      '3;4;;',
      '1,234;5;;',
      '1;6;31/02/2026;',
      '1;7;;a;b',
    ];
    const second = await t.load(await t.file('d2.csv', lines.join('\n')), 'a.days');
    expect(second).toMatchObject({ rows: 3, quarantined: 3, addedColumns: ['obs'] });
    expect(await t.rows('FROM a.days ORDER BY id')).toEqual([
      [1, '2026-03-05', '10.00', null],
      [2, '2026-03-06', '1.50', 'x'],
      [3, '2026-03-05', '2.00', null],
      [4, null, '3.00', null],
    ]);
    expect(await t.rows('SELECT line, reason, message, cells FROM a.days_quarantine ORDER BY line')).toEqual([
      [
        5,
        'value',
        'column "VALOR": expected decimal(18,2) with a decimal comma, found "1,234"',
        '["1,234","5","",""]',
      ],
      [6, 'value', expect.stringContaining('found "31/02/2026"'), expect.anything()],
      [7, 'extra-cells', expect.stringContaining('expected 4 cells, found 5'), expect.anything()],
    ]);
    await rollBack(second);
    expect(await t.rows('SELECT (SELECT count(*) FROM a.days), count(*) FROM a.days_quarantine')).toEqual([
      [1, 0],
    ]);
    expect(await findHoles(t.database.pool, { pipeline: 'load' })).toEqual([]);
  });

  it.each([
    ['id,nome\n1,a,b\n2,c,d\n3,e\n', [], /2 of 3 rows do not fit, so nothing was loaded.* Line 2/],
    ['id,n\n1,2\n2,x\n3,4\n', ['--type', 'n=long', '--max-quarantined', '0'], /1 of 3 rows do not fit/],
    ['id;contrato\n1;2,02612E+11\n', [], /a spreadsheet shortened the number/],
    ['id,n\n1,2\n', ['--type', 'm=long'], /--type: no column "m"/],
    ['id,n\n1,2\n', ['--key', 'm'], /--key: .* no column "m"/],
    ['', [], /the file is empty/],
  ])('a failed first load leaves no table behind (case %#)', async (content, args, message) => {
    await expect(t.load(await t.file('bad.csv', content), 'a.bad', ...args)).rejects.toThrow(message);
    expect(await tables()).not.toContain('a.bad');
  });

  it("a load rejects a file with different columns, a change of column type, and one of Lastro's own tables as its destination", async () => {
    const own = await t.file('own.csv', 'id,n\n1,2\n');
    await t.load(own, 'a.own');
    await expect(t.load(await t.file('other.csv', 'id,m\n1,2\n'), 'a.own')).rejects.toThrow(
      /new columns \(m\) and lacks others \(n\)/,
    );
    await expect(t.load(own, 'a.own', '--force', '--type', 'n=string')).rejects.toThrow(
      /already has n as long/,
    );
    await expect(t.load(own, 'gold.envelopes')).rejects.toThrow(/one of Lastro's own tables/);
    await t.load(await t.file('headless.csv', '7,8\n'), 'a.own');
    expect(await t.rows('FROM a.own ORDER BY id')).toEqual([
      [1, 2],
      [7, 8],
    ]);
  });

  it("the command line rebuilt from a load's run record repeats the load with the same options", {
    tags: ['slow'],
  }, async () => {
    const args = [
      '--no-header',
      '--separator',
      'tab',
      '--columns',
      'a,b',
      '--type',
      'a=string',
      '--decimal',
      'comma',
      '--readers',
      'areas:CRD01,CRD02',
    ];
    const first = await t.load(await t.file('retry.txt', '1\t2.000\n'), 'a.retry', ...args);
    const run = await findRun(t.database.pool, first.runId ?? '');
    await rollBack(first);
    await t.lastro(loadRun.command(loadRun.input.parse(run?.input)));
    expect(await t.rows('FROM a.retry')).toEqual([['1', 2000]]);
  });
});

describe('replacing and upserting loads', () => {
  it("replaces a table's rows, and restores them on rollback", async () => {
    const [old, next] = [await t.file('old.csv', 'id\n1\n2\n'), await t.file('next.csv', 'id\n3\n')];
    const first = await t.load(old, 'b.replaced');
    const second = await t.load(next, 'b.replaced', '--replace');
    expect(await t.rows('FROM b.replaced')).toEqual([[3]]);
    await expect(t.load(await t.file('none.csv', 'id\n'), 'b.replaced', '--replace')).rejects.toThrow(
      /would empty/,
    );
    await expect(rollBack(first)).rejects.toThrow(/roll back later loads first/);
    await rollBack(second);
    await expect(rollBack(second)).rejects.toThrow(/nothing to roll back/);
    expect((await t.load(old, 'b.replaced')).rows).toBe(0);
    expect(await t.rows('FROM b.replaced ORDER BY id')).toEqual([[1], [2]]);
    await rollBack(first);
    expect(typesOf(await t.load(old, 'b.replaced', '--type', 'id=string'))).toEqual(['id string']);
  });

  it("in an upsert of several files, a column that the later file lacks keeps the earlier file's value", {
    tags: ['slow'],
  }, async () => {
    await t.load(await t.file('m0.csv', 'id,a,b\n1,w,old\n3,w,old\n4,w,old\n'), 'b.several');
    const first = await t.file('m1.csv', 'id,a,b\n1,x,new\n2,x,new\n3,x,\n');
    const second = await t.file('m2.csv', 'id,a\n1,y\n2,y\n3,y\n4,y\n');
    const rows = [
      [1, 'y', 'new'],
      [2, 'y', 'new'],
      [3, 'y', null],
    ];
    await t.load(first, 'b.several', second, '--key', 'id');
    expect(await t.rows('FROM b.several ORDER BY id')).toEqual([...rows, [4, 'y', 'old']]);
    await t.load(first, 'b.several', second, '--key', 'id', '--replace');
    expect(await t.rows('FROM b.several ORDER BY id')).toEqual([...rows, [4, 'y', null]]);
  });

  it('upserts by key, and keeps the values of columns that the file lacks', async () => {
    const first = await t.file('k1.csv', 'id,nome,n\n1,Ana,1\n2,Rui,2\n');
    await t.load(first, 'b.keyed', '--key', 'ID');
    const second = await t.load(
      await t.file('k2.csv', 'id,n\n2,5\n3,6\n,7\n3,8\n4,9\n'),
      'b.keyed',
      '--evolve',
      '--key',
      'id',
    );
    expect(second).toMatchObject({ rows: 3, updated: 1, quarantined: 2 });
    expect(second.files[0]?.rejects.map(({ line, reason }) => [line, reason])).toEqual([
      [3, 'duplicate-key'],
      [4, 'missing-key'],
    ]);
    expect(await t.rows('FROM b.keyed ORDER BY id')).toEqual([
      [1, 'Ana', 1],
      [2, 'Rui', 5],
      [3, null, 8],
      [4, null, 9],
    ]);
    // Loading the first file again must restore its values, and not be skipped as a duplicate.
    expect(await t.load(first, 'b.keyed', '--key', 'id')).toMatchObject({ rows: 2, updated: 2 });
    expect((await t.load(first, 'b.keyed', '--key', 'id')).rows).toBe(0);
  });

  it('rolls back the latest load after compaction', { tags: ['slow'] }, async () => {
    await t.load(await t.file('c1.csv', 'id\n1\n'), 'b.compacted');
    await t.load(await t.file('c2.csv', 'id\n2\n'), 'b.compacted');
    const last = await t.load(await t.file('c3.csv', 'id\n3\n'), 'b.compacted');
    await t.lastro(['table', 'compact', 'b.compacted']);
    await rollBack(last);
    expect(await t.rows('FROM b.compacted ORDER BY id')).toEqual([[1], [2]]);
  });
});

describe('large files', () => {
  const body = Array.from(
    { length: 30_000 },
    (_, id) => `${id};${id},50;${id % 7};${'x'.repeat(130)}\n`,
  ).join('');

  it('infers types from all rows, and quarantines an invalid row with its line number', async () => {
    const plain = await t.load(await t.file('big.csv', `id;valor;n;texto\n${body}`), 'c.plain');
    expect(typesOf(plain)).toEqual(['id long', 'valor decimal(18,2)', 'n long', 'texto string']);
    const odd = await t.load(
      await t.file('odd.csv', `id;valor;n;texto\n${body}1;n/i;1;x\n2;1,00;A;x\n`),
      'c.odd',
    );
    expect(typesOf(odd)).toContain('n string');
    expect(odd).toMatchObject({ rows: 30_001, files: [{ rejects: [{ line: 30_002 }] }] });
    expect(await t.rows('SELECT count(*), sum(valor) FROM c.plain')).toEqual([[30_000, '450000000.00']]);
  });
});

describe('timestamps with more than six decimals', () => {
  const noteOf = ({ files }: LoadSummary): string | undefined => files[0]?.columns[1]?.note;

  it.each([
    ['small', 1],
    ['large', 30_000],
  ])('truncates timestamps to microseconds in a %s file, and reports the truncation', async (name, count) => {
    const plain = `1,2026-03-05 10:00:00.123456,${'x'.repeat(130)}\n`.repeat(count);
    const file = await t.file('ticks.csv', `id,at,text\n${plain}2,2026-03-05 10:00:00.1234569,x\n`);
    const summary = await t.load(file, `d.${name}`);
    expect(summary).toMatchObject({ rows: count + 1, quarantined: 0 });
    expect(noteOf(summary)).toBe('cut to microseconds');
    expect(await t.rows(`SELECT DISTINCT "at"::VARCHAR FROM d.${name}`)).toEqual([
      ['2026-03-05 10:00:00.123456'],
    ]);
  });

  it('reports no truncation if only trailing zeros are dropped', async () => {
    const file = await t.file('zeros.csv', 'id,at\n1,2026-03-05 10:00:00.1230000\n');
    expect(noteOf(await t.load(file, 'd.zeros'))).toBe('');
  });

  it('quarantines a time just after midnight in a column of dates', async () => {
    const text = 'id,at\n1,2026-03-05 00:00:00.0000000\n2,2026-03-05 00:00:00.0000001\n';
    const summary = await t.load(await t.file('midnight.csv', text), 'd.dates', '--type', 'at=date');
    expect(summary).toMatchObject({ rows: 1, quarantined: 1 });
    expect(noteOf(summary)).toBe('');
  });
});
