// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Loading, startLoading, typesOf } from '../../../test/files/loading.ts';
import { setProperties } from '../../lake/iceberg/tables.ts';
import { declaredPersonal, loadTable, openConfiguredLake } from '../../lake/lake.ts';
import { parseConfig } from '../../platform/config.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import type { LoadSummary } from '../load.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

let count = 0;
const put = async (table: string, text: string, ...args: string[]): Promise<LoadSummary> =>
  t.load(await t.file(`${count++}.csv`, text), table, ...args);
const all = async (table: string): Promise<unknown[][]> => t.rows(`FROM ${table} ORDER BY ALL`);
const rollBack = ({ runId }: LoadSummary) => t.lastro(['load', 'rollback', runId ?? '']);
const alter = (table: string, ...args: string[]) => t.lastro(['table', 'alter', table, ...args]);

const parquetOf = async (query: string, options = ''): Promise<string> => {
  await using session = await openDuckDb({ threads: 1 });
  const path = join(t.folder, `${count++}.parquet`);
  await session.connection.run(`COPY (${query}) TO '${path}' (FORMAT parquet${options})`);
  return path;
};

describe('column type widening', () => {
  it('widens a column to text to keep leading zeros, also in a key and from Parquet', async () => {
    await put('w.zeros', 'contrato;agencia;nome\n123;1234;Ana\n456;1;Bia\n', '--key', 'contrato');
    await put('w.zeros', 'contrato;agencia;nota\n0123;7;x\n456;2;y\n', '--key', 'contrato', '--evolve');
    await t.load(await parquetOf("SELECT '9' AS contrato, '0042' AS agencia"), 'w.zeros');
    expect(await all('w.zeros')).toEqual([
      ['0123', '7', null, 'x'],
      ['123', '1234', 'Ana', null],
      ['456', '2', 'Bia', 'y'],
      ['9', '0042', null, null],
    ]);
  });

  it('a later load sets the type of an empty column, widens integers to decimals and widens dates to timestamps', async () => {
    const first = await put('w.grown', 'id;juros;quando;pago;em\n1;0;15/03/2026;;NULL\n');
    const second = await put(
      'w.grown',
      'id;juros;quando;pago;em\n2;12,35;16/03/2026 22:30;1.250,50;20/02/2026\n',
    );
    expect(typesOf(second)).toEqual([
      'id long',
      'juros decimal(38,2)',
      'quando timestamp',
      'pago decimal(18,2)',
      'em date',
    ]);
    expect(
      await t.rows('SELECT sum(juros), min(quando)::VARCHAR, sum(pago), count(em) FROM w.grown'),
    ).toEqual([['12.35', '2026-03-15 00:00:00', '1250.50', 1]]);
    const before = [[1, 0, '2026-03-15', null, 'NULL']];
    expect(await t.rows(`FROM w.grown AT (VERSION => ${first.snapshotId})`)).toEqual(before);
    await rollBack(second);
    expect(await all('w.grown')).toEqual(before);
    await put('w.grown', 'id;juros;quando;pago;em\n3;1,10;;2,00;\n', '--replace');
    await t.lastro(['table', 'rollback', 'w.grown', '--to', first.snapshotId ?? '']);
    expect(await all('w.grown')).toEqual(before);
  });

  it('an upsert reports how many rows it removes if the table has duplicate keys', async () => {
    await put('w.twice', 'id;n\n1;1\n1;2\n');
    expect((await put('w.twice', 'id;n\n1;3,50\n', '--key', 'id')).notices.join()).toContain('so 1 are gone');
  });

  it('an upsert stops if its key would merge most of the rows that it matches', async () => {
    await put('w.instalments', 'id;n\n1;1\n1;2\n1;3\n');
    const upsert = (...flags: string[]) => put('w.instalments', 'id;n\n1;4\n', '--key', 'id', ...flags);

    await expect(upsert()).rejects.toThrow(/3 rows would become 1.*--max-shrink 100%/);
    expect(await all('w.instalments')).toHaveLength(3);

    await upsert('--max-shrink', '100%');
    expect(await all('w.instalments')).toHaveLength(1);
  });

  it('a load does not widen a type that was set with --type', async () => {
    await put('w.stated', 'id;n\n1;1\n', '--type', 'n=long');
    expect(await put('w.stated', 'id;n\n2;007\n3;1,5\n')).toMatchObject({ rows: 1, quarantined: 1 });
    expect(await all('w.stated')).toEqual([
      [1, 1],
      [2, 7],
    ]);
  });

  it('a table without a stored recipe changes its types only with --evolve', async () => {
    await put('w.old', 'id;n\n1;1\n');
    const { lake, close } = await openConfiguredLake({
      config: parseConfig({ LASTRO_HOME: t.home }),
      pool: t.database.pool,
    });
    await setProperties(lake, 'w.old', { 'lastro.recipe': null }).finally(close);
    await expect(put('w.old', 'id;n\n2;1,5\n')).rejects.toThrow('pass --evolve to widen it');
    await expect(put('w.old', 'id;n\n02;1\n')).rejects.toThrow(
      'pass --evolve to make it text, or --type id=long',
    );
    await put('w.old', 'id;n\n02;1\n', '--type', 'id=long');
    await put('w.old', 'id;n\n3;1,5\n', '--evolve');
    expect(await all('w.old')).toEqual([
      [1, '1.00'],
      [2, '1.00'],
      [3, '1.50'],
    ]);
  });

  it('changes no column in a load that is rejected', async () => {
    await put('w.failed', 'id;v\n1;1\n');
    await expect(put('w.failed', 'id;v;taxa\nx;1,5;1\ny;1;2\n')).rejects.toThrow(
      /nothing was loaded.*lastro table alter/,
    );
    expect(await all('w.failed')).toEqual([[1, 1]]);
    expect(await put('w.failed', 'id;v;taxa\n2;2;1,5\n')).toMatchObject({ rows: 1 });
  });

  it('reports a Parquet file with an unreadable page in one line', async () => {
    const bytes = await readFile(
      await parquetOf('SELECT range::VARCHAR AS a FROM range(500)', ', COMPRESSION zstd'),
    );
    const file = await t.file('damaged.parquet', bytes.fill(255, 30, 200));
    await expect(t.load(file, 'w.damaged')).rejects.toThrow(
      /damaged.parquet: the Parquet file is damaged, or has/,
    );
  });
});

describe('load --rename', () => {
  it("fills the table's column under either title, and remembers the new one", async () => {
    await put('n.titles', 'id,Valor (R$)\n1,10.00\n');

    const { notices } = await put('n.titles', 'id,Montante\n2,20.00\n', '--rename', 'Valor (R$)=Montante');
    await put('n.titles', 'Montante,id\n30.00,3\n');

    expect(notices).toEqual([expect.stringContaining('table alter n.titles --rename valor=montante')]);
    expect(await t.rows('SELECT sum(valor) FROM n.titles')).toEqual([['60.00']]);
  });

  it('refuses two titles that a file or the table has side by side', async () => {
    await expect(put('n.both', 'a,b\n1,2\n', '--rename', 'a=b')).rejects.toThrow('csv has both a and b');
    await expect(put('n.titles', 'id\n4\n', '--rename', 'valor=id')).rejects.toThrow('n.titles has both');
  });
});

it.each([
  ['ids.csv', 'id,peso\n1001.0,2.0\n1002.0,3.0\n'],
  ['ids.jsonl', '{"id":1001.0,"peso":2.0}\n{"id":1002.0,"peso":3.0}\n'],
])('names the option that makes ids with decimals whole, in %s', async (name, text) => {
  const file = await t.file(name, text);

  expect((await t.load(file, 'n.ids', '--dry-run')).files[0]?.columns).toMatchObject([
    { note: expect.stringContaining('--type id=long') },
    { note: '' },
  ]);
  expect((await t.load(file, 'n.ids', '--dry-run', '--type', 'id=long')).preview?.[0]?.['id']).toBe('1001');
});

describe('load rollback', () => {
  it('previews, and then undoes, a correction that widened a type, and keeps the later day', async () => {
    const day = (n: number): string[] => ['--constant', `dia=${n}`, '--replace-by', 'dia'];
    const preview = ({ runId }: LoadSummary) => t.lastro(['load', 'rollback', runId ?? '', '--dry-run']);
    await put('u.wide', 'id;n\n1;1\n', ...day(1));
    const original = await put('u.wide', 'id;n\n2;2\n3;3\n', ...day(2));
    const correction = await put('u.wide', 'id;n\n2;2,50\n', ...day(2));
    await put('u.wide', 'id;n\n4;4,25\n', ...day(3));
    await alter('u.wide', '--rename', 'n=valor');

    await expect(preview(original)).rejects.toThrow('roll back later loads first');
    expect((await preview(correction)).stdout).toMatch(/would roll back .* 1 row .*\nWould restore 2 rows/);
    expect((await all('u.wide')).join(' ')).toBe('1,1.00,1 2,2.50,2 4,4.25,3');

    expect((await rollBack(correction)).stdout).toContain('Restored 2 rows');
    expect((await all('u.wide')).join(' ')).toBe('1,1.00,1 2,2.00,2 3,3.00,2 4,4.25,3');
  });

  it("a rollback removes a load's rows even after they were compacted or rewritten with other rows", async () => {
    const first = await put('u.mixed', 'id;n\n1;1\n9;9\n');
    const second = await put('u.mixed', 'id;n\n2;2\n9;9\n');
    await put('u.mixed', 'id;n\n3;3\n');
    await t.lastro(['table', 'compact', 'u.mixed']);
    const widening = await put('u.mixed', 'id;n\n4;4,50\n');
    await put('u.mixed', 'id;n\n5;5\n');
    await rollBack(second);
    await rollBack(widening);
    expect((await all('u.mixed')).join(' ')).toBe('1,1.00 3,3.00 5,5.00 9,9.00');
    await put('u.mixed', 'id;n\n1;1\n', '--key', 'id');
    await expect(rollBack(first)).rejects.toThrow('roll back later loads first');
  });

  it('a rollback restores the rows and types that an upsert replaced', async () => {
    await put('u.keyed', 'id;n\n1;1\n2;2\n');
    const upsert = await put('u.keyed', 'id;n\n1;1,50\n', '--key', 'id');
    const later = await put('u.keyed', 'id;n\n3;3,50\n', '--append');
    await rollBack(later);
    await rollBack(upsert);
    expect(await all('u.keyed')).toEqual([
      [1, 1],
      [2, 2],
    ]);
  });
});

describe('table alter', () => {
  it('table alter converts text as a load would, renames and drops columns, and can be rolled back', async () => {
    const first = await put(
      't.altered',
      'id;pago;dia;obs\n1;1.250,50;05/03/2026;x\n2;;;y\n',
      '--type',
      'string',
    );
    const before = await all('t.altered');
    await expect(alter('t.altered', '--type', 'pago=long')).rejects.toThrow(
      /pago cannot become long.*1.250,50/,
    );
    await alter(
      't.altered',
      '--type',
      'pago=decimal',
      '--type',
      'dia=date',
      '--date-order',
      'dmy',
      '--drop-column',
      'obs',
    );
    await expect(alter('t.altered', '--type', 'pago=long')).rejects.toThrow(/does not hold 1 of its values/);
    await alter('t.altered', '--rename', 'id=contrato');
    await put('t.altered', 'id;pago;dia\n3;1,00;06/03/2026\n');
    expect(await t.rows('SELECT contrato, pago, dia FROM t.altered ORDER BY 1')).toEqual([
      ['1', '1250.50', '2026-03-05'],
      ['2', null, null],
      ['3', '1.00', '2026-03-06'],
    ]);
    await t.lastro(['table', 'rollback', 't.altered', '--to', first.snapshotId ?? '']);
    expect(await all('t.altered')).toEqual(before);
  });

  it('a load that requests another column type suggests a table alter command, which resolves the error', async () => {
    await put('t.advice', 'id\n1\n');
    await expect(put('t.advice', 'id\nA2\n', '--type', 'id=string')).rejects.toThrow(
      "lastro table alter t.advice --type 'id=string'",
    );
    await alter('t.advice', '--type', 'id=string');
    await put('t.advice', 'id\nA2\n');
    expect(await all('t.advice')).toEqual([['1'], ['A2']]);
  });

  it('table alter converts spreadsheet serial numbers to dates', async () => {
    await put('t.serial', 'id;dia\n1;46086\n');
    await alter('t.serial', '--type', 'dia=date');
    expect(await all('t.serial')).toEqual([[1, '2026-03-05']]);
  });

  it('table alter refuses to rename a personal-data column', async () => {
    await put('t.people', 'id;nome\n1;Ana\n', '--personal', 'nome');
    await expect(alter('t.people', '--rename', 'nome=apelido')).rejects.toThrow('access rules');
  });

  it('a hidden column stays hidden when a later load declares only how to erase it', async () => {
    await put('t.hidden', 'id;cpf\n1;900.000.301-63\n', '--personal', 'cpf:hidden');
    await put('t.hidden', 'id;cpf\n2;900.000.302-44\n', '--personal', 'cpf:anonymise');
    const { lake, close } = await openConfiguredLake({
      config: parseConfig({ LASTRO_HOME: t.home }),
      pool: t.database.pool,
    });
    const { metadata } = await loadTable(lake, 't.hidden').finally(close);
    expect(Object.fromEntries(declaredPersonal(metadata.properties))).toEqual({
      cpf: { shown: 'hidden', erase: 'anonymise' },
    });
  });
});

describe('table drop', () => {
  it('drops a loaded table with its quarantine, and keeps the files for the recovery window', async () => {
    const text = 'id;n\n1;1\n2;2;2\n3;3\n';
    await put('t.gone', text);
    await expect(t.lastro(['table', 'drop', 't.gone_quarantine', '--yes'])).rejects.toThrow(
      'belongs to load quarantine',
    );
    await expect(t.lastro(['table', 'drop', 't.gone'])).rejects.toThrow('pass --yes');
    expect((await t.lastro(['table', 'drop', 't.gone', '--yes'])).stdout).toMatch(
      /Dropped t.gone and t.gone_quarantine. The files stay until/,
    );
    expect((await t.lastro(['tables', '--json'])).stdout).not.toContain('t.gone');
    const released = await t.database.pool.query(
      `SELECT FROM lake_unreferenced_files WHERE folder LIKE '%/gone%' AND name LIKE '%.parquet'`,
    );
    expect(released.rowCount).toBe(2);
    expect(await put('t.gone', text)).toMatchObject({ rows: 2 });
  });
});
