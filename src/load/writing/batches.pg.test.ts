// @module-tag slow
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { openReturnsSite } from '../../../test/erasure/returns-site.ts';
import { startLoading } from '../../../test/files/loading.ts';

const t = await startLoading();
afterAll(() => t.close());

const days = Array.from({ length: 12 }, (_, at) => at + 1);
const nameOf = (day: number, extension = 'csv'): string =>
  `mov_202603${String(day).padStart(2, '0')}.${extension}`;
const sorted = (table: string): Promise<unknown[][]> => t.rows(`FROM ${table} ORDER BY ALL`);

const dataFileCount = async (table: string): Promise<number> => {
  const { rows } = await t.database.pool.query(
    `SELECT count(DISTINCT coalesce(place ->> 'name', place #>> '{}'))::int AS n
     FROM loaded_files f JOIN runs USING (run_id), jsonb_array_elements(data_files) place WHERE subject = $1`,
    [table],
  );
  return rows[0].n;
};

/** Files of two shapes, in two notations, with an empty file, a bad value, an empty key and repeated keys. */
const csvOf = (day: number): string => {
  const ids = [day, day + 1, 100 + day, ...(day === 4 ? [day, ''] : [])];
  const rows = (day === 6 ? [] : ids).map((id, at) => {
    const amount = day === 7 && at === 1 ? 'n/i' : `${day}${at}0,25`;
    return [id, amount, ...(day % 3 === 0 ? [] : [day === 1 && at === 0 ? '' : `nota ${day}`])];
  });
  const lines = [['id', 'valor', ...(day % 3 === 0 ? [] : ['obs'])], ...rows];
  return `${lines.map((cells) => cells.join(day === 5 ? '\t' : ';')).join('\n')}\n`;
};

it.each([
  ['appended', []],
  ['keyed', ['--key', 'id']],
])('small files that are %s together give what they give one by one', async (name, flags) => {
  const options = ['--from-name', 'mov_{dia:yyyyMMdd}.csv', '--type', 'valor=decimal(9,2)', ...flags];
  const [together, alone] = [`b.${name}`, `b.${name}_alone`];

  const single = [];
  for (const day of days) {
    const path = await t.file(join(name, nameOf(day)), csvOf(day));
    single.push(...(await t.load(path, alone, ...options)).files);
  }
  const { files } = await t.load(join(t.folder, name), together, ...options);

  expect(files).toEqual(single);
  expect(await sorted(together)).toEqual(await sorted(alone));
  const rejected = (table: string) =>
    sorted(`(SELECT source, line, reason, message, cells FROM ${table}_quarantine)`);
  expect(await rejected(together)).toEqual(await rejected(alone));
  expect((await rejected(together)).length).toBe(flags.length > 0 ? 3 : 1);
  expect(await dataFileCount(together)).toBe(flags.length > 0 ? 0 : 2);
});

it('each row of JSON files with optional fields names its own file and line', async () => {
  const paths = await Array.fromAsync(days, (day) =>
    t.file(
      join('json', nameOf(day, 'jsonl')),
      `{"id":${day}}\n{"id":${-day}${day % 2 ? ',"x":true' : ''}}\n`,
    ),
  );
  await t.load(join(t.folder, 'json'), 'b.json', '--origin');

  expect(
    await t.rows('SELECT id, x, source_file, source_line FROM b.json ORDER BY abs(id), id DESC'),
  ).toEqual(
    days.flatMap((day, at) => [
      [day, null, paths[at], 1],
      [-day, day % 2 ? true : null, paths[at], 2],
    ]),
  );
});

it('files that share a data file can each grow, be corrected and be rolled back', async () => {
  const contents = new Map(days.map((day) => [day, [day * 10, day * 10 + 1]]));
  const put = (day: number, ...amounts: number[]): Promise<string> => {
    contents.set(day, amounts);
    return t.file(join('shared', nameOf(day)), `dia,valor\n${amounts.map((n) => `${day},${n}\n`).join('')}`);
  };
  const load = async () => {
    const summary = await t.load(join(t.folder, 'shared'), 'b.shared', '--changed-files', 'correction');
    const expected = [...contents].flatMap(([day, amounts]) =>
      amounts.toSorted((a, b) => a - b).map((n) => [day, n]),
    );
    expect(await t.rows('SELECT dia, valor::DOUBLE FROM b.shared ORDER BY ALL')).toEqual(expected);
    return summary;
  };

  for (const [day, amounts] of contents) await put(day, ...amounts);
  await load();
  expect(await dataFileCount('b.shared')).toBe(1);

  await put(3, 30, 31, 32);
  await put(4, 42, 40, 41);
  await put(5, 50, 59);
  expect((await load()).files.map(({ change }) => change)).toEqual(['grew', 'grew', 'corrected']);

  const before = await sorted('b.shared');
  await put(3, 30, 38, 39);
  await put(12, 7, 8);
  await t.lastro(['load', 'rollback', (await load()).runId ?? '']);
  expect(await sorted('b.shared')).toEqual(before);
  await load();

  // A fraction changes the column's type, which rewrites the table.
  await put(4, 40.5, 41, 42);
  await load();
});

it('a file among many that lacks a column of all the others stops the load', async () => {
  for (const day of days)
    await t.file(join('lost', nameOf(day)), day === 11 ? 'id,uf\n1,SP\n' : `id,uf,valor\n${day},SP,5\n`);

  await expect(t.load(join(t.folder, 'lost'), 'b.lost')).rejects.toThrow(
    `${nameOf(11)} lacks the column valor`,
  );
});

it.each([[[]], [['--key', 'cpf']]])(
  'an erased person stays out of files that are read together, with %j',
  async (flags) => {
    const site = await openReturnsSite();
    await using _ = { [Symbol.asyncDispose]: site.close };
    const [erased, other] = ['99000020166', '52998224725'];
    await site.load('crm.visitas', ['cpf,n', `${erased},0`], '--personal', 'cpf:delete', ...flags);
    await site.erase(erased, 'LGPD-1');

    const paths = await Array.fromAsync(days, (day) =>
      site.file(nameOf(day), `cpf,n\n${other},${day}\n${day % 4 === 0 ? `${erased},${day}\n` : ''}`),
    );
    const { files } = await site.lastro('load', ...paths, '--table', 'crm.visitas');

    expect(files.map(({ rows, leftOut = 0 }) => [rows, leftOut])).toEqual(
      days.map((day) => [1, day % 4 ? 0 : 1]),
    );
    expect(await site.lines('SELECT count(*), count(DISTINCT cpf), max(n) FROM crm.visitas')).toEqual([
      `${flags.length > 0 ? 1 : 12},1,12`,
    ]);
  },
);
