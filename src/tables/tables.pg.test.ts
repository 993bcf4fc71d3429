// @module-tag slow
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openTableSite, type TableSite } from '../../test/files/table-site.ts';
import { cpfNumber } from '../../test/services/builders/document-numbers.ts';
import type { LoadSummary } from '../load/load.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { savePublication } from '../publish/publications.ts';
import type { Deleted } from './delete.ts';

let t: TableSite;
beforeAll(async () => {
  t = await openTableSite();
});
afterAll(() => t.close());

const undelete = ({ runId }: Deleted) => t.lastro('table', 'undelete', runId ?? '');
const drop = (table: string) => t.lastro('table', 'drop', table, '--yes', '--force');

it('a deletion survives the next load of its folder, and undoing it keeps that load', async () => {
  const folder = dirname(await t.file('dias/1.csv', 'n,nota\n1,x\n2,y\n3,\n'));
  const load = (...flags: string[]) => t.lastro('load', folder, '--table', 'd.dias', ...flags);
  await load();

  expect(await t.delete('d.dias', "nota <> 'x'", '--dry-run')).toMatchObject({
    rows: 1,
    rowsBefore: 3,
    preview: [{ n: '2' }],
  });
  const deleted = await t.delete('d.dias', "nota <> 'x' -- a mistake");
  await t.file('dias/2.csv', 'n,nota\n4,y\n');
  expect(await load()).toMatchObject({ rows: 1, notices: [] });
  expect(await t.values('d.dias')).toEqual([1, 3, 4]);

  await undelete(deleted);
  await expect(undelete(deleted)).rejects.toThrow('nothing to undo');
  expect(await t.values('d.dias')).toEqual([1, 2, 3, 4]);

  const all = await t.delete('d.dias', 'true', '--force');
  expect(await load('--force')).toMatchObject({
    notices: expect.arrayContaining([expect.stringContaining('brings back')]),
  });
  await expect(undelete(all)).rejects.toThrow('cannot be undone');
});

it('a wrong condition gets a clear error, and changes nothing', async () => {
  await t.load('d.erros', 'n,nome\n1,Ana\n2,Bia\n');
  const file = await t.file('ids.csv', 'n\n1\n');
  const errors = {
    'm = 1': /no column "m"; its columns are n, nome/,
    'n = ': /expected one SQL condition/,
    'n = 1) OR (true': /expected one SQL condition/,
    'n = 1 LIMIT 1': /expected one SQL condition/,
    'n - 1': /true or false/,
    'n > avg(n)': /--where: .*aggregate/,
    'nome = 1': /--where: .*a value of the table/,
    'n > 0': /pass --force/,
    [`n IN (FROM '${file}')`]: /not files or tables/,
    [`n IN (FROM read_csv('${file}'))`]: /not files or tables/,
  };

  for (const [where, error] of Object.entries(errors))
    await expect(t.delete('d.erros', where), where).rejects.toThrow(error);
  expect(await t.values('d.erros')).toEqual([1, 2]);
});

it('neither undoing a deletion nor dropping the table brings back an erased person', async () => {
  const [her, him] = [cpfNumber(1), cpfNumber(2)];
  const text = `n,cpf,fim\n1,${her},2001-01-01\n2,${him},2001-01-01\n`;
  const flags = ['--personal', 'cpf:delete', '--retain', 'fim:30'];
  await t.load('d.inteira', text, ...flags);
  await t.load('d.sem_ela', text, ...flags);
  await t.load('d.retida', `${text}3,${her},2099-01-01\n`, ...flags);
  const deletions = [await t.delete('d.sem_ela', 'n = 1'), await t.delete('d.retida', 'n = 1')];

  await t.site.attempt('erase', her, '--reference', 'LGPD-1');

  for (const deleted of deletions)
    await expect(undelete(deleted), deleted.table).rejects.toThrow('in an erasure');
  await drop('d.inteira');
  await t.load('d.inteira', text, ...flags);
  expect(await t.values('d.inteira')).toEqual([2]);
});

it('the domains of a consolidated table follow a deletion, and both can be dropped and built again', async () => {
  const source = dirname(await t.file('eventos/a.json', '{"n":1}\n{"n":2}\n'));
  const sql = "-- key: n\nSELECT (document->>'n')::INT AS n FROM events";
  const domains = ['--domains', dirname(await t.file('dominios/numeros.sql', sql))];
  const consolidate = (...flags: string[]) =>
    t.lastro('consolidate', source, '--table', 'k.eventos', ...flags);
  await consolidate(...domains);

  await expect(t.delete('k.numeros', 'n = 1')).rejects.toThrow('--table k.eventos --domains');
  expect(await t.delete('k.eventos', "document->>'n' = '1'")).toMatchObject({
    rows: 1,
    models: ['k.numeros'],
  });
  await expect(consolidate()).rejects.toThrow('k.numeros is stale');
  expect(await consolidate(...domains)).not.toHaveProperty('notices');
  expect(await t.values('k.numeros')).toEqual([2]);

  await t.lastro(
    'consolidate',
    'schedule',
    'add',
    source,
    '--table',
    'k.eventos',
    '--cron',
    '0 3 * * *',
    ...domains,
  );
  for (const table of ['k.eventos', 'k.numeros'])
    await expect(drop(table)).rejects.toThrow('still writes it');
  await t.lastro('schedules', 'remove', 'consolidate', 'k.eventos');
  await expect(drop('k.eventos')).rejects.toThrow('k.numeros read k.eventos');
  await expect(t.lastro('table', 'drop', 'k.numeros', '--yes')).rejects.toThrow('--force');

  await drop('k.numeros');
  expect(await drop('k.eventos')).toMatchObject({ tables: ['k.eventos', 'k.eventos_quarantine'] });
  await consolidate(...domains);
  expect(await t.values('k.numeros')).toEqual([1, 2]);
});

it("a dry run names a SQL file's table and its publication, and the table can be dropped once its file is gone", async () => {
  await t.load('d.fonte', 'n\n1\n');
  const file = await t.file('transforms/gold/copia.sql', 'SELECT n FROM d.fonte');
  t.site.env['LASTRO_TRANSFORMS'] = join(t.site.folder, 'transforms');
  await t.lastro('transform', 'run');

  const publication = {
    name: 'bi',
    id: 'bi',
    connection: 'bi',
    area: 'CRD01',
    personal: [],
    everyMinutes: 60,
  };
  await transaction(t.site.pool(), (tx) => savePublication(tx, { ...publication, tables: ['gold.copia'] }));
  const { stdout } = await t.site.attempt('table', 'delete', 'd.fonte', '--where', 'n = 1', '--dry-run');
  expect(stdout).toMatch(/SQL models .*: gold.copia\nPublications .*: bi\n/);

  await expect(t.delete('gold.copia', 'n = 1')).rejects.toThrow('lastro transform run gold.copia');
  await expect(drop('gold.copia')).rejects.toThrow('copia.sql still writes it');
  await rm(file);
  await drop('gold.copia');
  expect(await t.load('gold.copia', 'n\n7\n')).toMatchObject({ rows: 1 });
});

it("only a correction of a deletion's own day warns about it, and blocks its undoing", async () => {
  const deliver = async (day: number, rows: string) => {
    const file = await t.file(`partes/dt=2026-12-${day}/a.csv`, `n,nome\n${rows}\n`);
    return t.lastro<LoadSummary>('load', dirname(dirname(file)), '--table', 'd.partes', '--replace-by', 'dt');
  };
  await deliver(21, '1,Ana');
  await deliver(23, '2,Bia');
  const deleted = await t.delete('d.partes', "nome = 'Ana'");
  const listed = await t.site.attempt('runs', '--kind', 'delete', '--subject', 'd.partes');
  expect(await t.site.attempt('runs', 'list', '--kind', 'delete', '--subject', 'd.partes')).toEqual(listed);
  expect(listed.stdout).toMatch(/deleted 1 row by a condition on nome$/m);

  expect((await deliver(23, '3,Bia')).notices).toEqual([]);
  const { runId, notices } = await deliver(21, '4,Ana');
  expect(notices).toEqual([expect.stringContaining('brings back')]);
  await expect(undelete(deleted)).rejects.toThrow(`first run lastro load rollback ${runId}.`);

  await t.lastro('load', 'rollback', runId ?? '');
  await undelete(deleted);
  expect(await t.values('d.partes')).toEqual([1, 3]);
});

it("a correction does not warn of another day's deletion after a column has changed its type", async () => {
  const day = (n: number): string[] => ['--constant', `dia=${n}`, '--replace-by', 'dia'];
  await t.load('d.tipos', 'n\n1\n', ...day(1));
  await t.load('d.tipos', 'n\n2\n', ...day(2));
  await t.delete('d.tipos', 'n = 1');
  await t.lastro('table', 'alter', 'd.tipos', '--type', 'n=double');

  expect((await t.load('d.tipos', 'n\n3\n', ...day(2))).notices).toEqual([]);
});

it('a restore lists only the net changes of each table', async () => {
  await t.load('r.refeita', 'n\n1\n2\n');
  await t.load('r.diaria', 'n\n1\n');
  const restore = await t.snapshots.take();

  await t.delete('r.refeita', 'n = 1');
  await drop('r.refeita');
  await t.load('r.refeita', 'n\n3\n');
  const { runId } = await t.load('r.diaria', 'n\n2\n');
  await undelete(await t.delete('r.diaria', 'n = 1'));
  await t.load('r.breve', 'n\n1\n');
  await drop('r.breve');
  await restore();

  const { stdout } = await t.site.attempt('database', 'restored', '--reason', 'test');
  expect(stdout.match(/(?<=LOST +table ).*/g)).toEqual([
    expect.stringContaining('r.refeita: it was rebuilt'),
    `r.diaria: ${runId} loaded 1 row; load its files again`,
  ]);
});
