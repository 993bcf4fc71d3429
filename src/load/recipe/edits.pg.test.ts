// @module-tag slow
import { rm } from 'node:fs/promises';
import { afterAll, expect, it } from 'vitest';
import { startLoading } from '../../../test/files/loading.ts';
import { recipeColumnEffects, recipeEffects } from './edit-effects.ts';

const t = await startLoading();
afterAll(() => t.close());

const recipeOf = async (table: string): Promise<string> =>
  (await t.lastro(['table', 'recipe', table])).stdout;

const alter = async (table: string, recipe: string) =>
  JSON.parse(
    (await t.lastro(['table', 'alter', table, '--json', '--recipe', await t.file('r.yaml', recipe)])).stdout,
  );

it("a saved recipe's edited type is applied by alter, and named by a load", async () => {
  const file = await t.file('codes.csv', 'id\n1\n');
  await t.load(file, 'r.edited');
  const edited = (await recipeOf('r.edited')).replace('type: long', 'type: string');

  const { notices } = await t.load(file, 'r.edited', '--recipe', await t.file('r.yaml', edited));
  expect(notices).toEqual([expect.stringContaining("lastro table alter r.edited --type 'id=string'")]);
  expect(await alter('r.edited', edited)).toMatchObject({ columns: [{ type: 'string' }], rewrittenRows: 1 });
});

it('a recipe that was saved before a column widened keeps the wider type, and says so', async () => {
  await t.load(await t.file('whole.csv', 'id,v\n1,1\n'), 'r.widened');
  const saved = await recipeOf('r.widened');
  await t.load(await t.file('cents.csv', 'id,v\n2,1.25\n'), 'r.widened');

  expect(await alter('r.widened', saved)).toMatchObject({
    rewrittenRows: 0,
    notices: [expect.stringContaining('v stays decimal')],
  });
});

it("another table's recipe narrows no column, unless its type is stated", async () => {
  await t.load(await t.file('sample.csv', 'agencia,valor\n123,10.50\n'), 'r.sample');
  const recipe = await recipeOf('r.sample');
  await t.load(await t.file('padded.csv', 'agencia,valor\n0123,10.505\n'), 'r.padded');

  expect(await alter('r.padded', recipe)).toMatchObject({
    rewrittenRows: 0,
    notices: [
      expect.stringContaining('agencia stays string'),
      expect.stringContaining('valor stays decimal'),
    ],
  });
  expect(await alter('r.padded', recipe.replace(/ *widens: true\n/, ''))).toMatchObject({
    columns: [{ type: 'long' }, { type: 'decimal(18,3)' }],
  });
});

it('a saved recipe does not undo a type that a later command set', async () => {
  await t.load(await t.file('counts.csv', 'id,qtd\n1,007\n'), 'r.counts');
  const saved = await recipeOf('r.counts');
  await t.lastro(['table', 'alter', 'r.counts', '--type', 'qtd=long']);

  expect(await alter('r.counts', saved)).toMatchObject({
    rewrittenRows: 0,
    notices: [expect.stringContaining('qtd stays long')],
  });
});

it("another table's recipe converts no column to an unrelated type", async () => {
  await t.load(await t.file('flags.csv', 'id,ativo\n1,true\n'), 'r.flags');
  await t.load(await t.file('levels.csv', 'id,ativo\n1,1\n2,2\n'), 'r.levels');

  expect(await alter('r.levels', await recipeOf('r.flags'))).toMatchObject({
    notices: [expect.stringContaining('ativo stays long')],
  });
});

it("another table's unedited recipe widens no column, and an edited one widens each table's", async () => {
  await t.load(await t.file('first.csv', 'conta,parcelas\n7,1\n'), 'r.first');
  await t.load(await t.file('later.csv', 'conta,parcelas\n007,1\n'), 'r.first');
  await t.load(await t.file('second.csv', 'conta,parcelas\n12,1\n'), 'r.second');
  const recipe = await recipeOf('r.first');

  expect(await alter('r.second', recipe)).toMatchObject({
    rewrittenRows: 0,
    notices: [expect.stringContaining('conta stays long')],
  });

  for (const table of ['r.first', 'r.second']) {
    const { columns } = await alter(table, recipe.replace('type: long', 'type: decimal(22,2)'));
    expect(columns[1].type).toBe('decimal(22,2)');
  }
  expect(await t.rows('SELECT sum(conta)::int FROM r.second')).toEqual([[12]]);
});

it('a recipe that does not list its saved types converts no column, and the remedy does', async () => {
  await t.load(await t.file('branches.csv', 'agencia\n12\n'), 'r.branches');
  const recipe = 'columns:\n  agencia:\n    type: string\n    widens: true\n';

  expect(await alter('r.branches', recipe)).toMatchObject({
    rewrittenRows: 0,
    notices: [expect.stringContaining('remove its `widens: true`')],
  });
  expect(await alter('r.branches', recipe.replace('    widens: true\n', ''))).toMatchObject({
    columns: [{ type: 'string' }],
  });
});

it('a column can still widen after its edited type was applied', async () => {
  await t.load(await t.file('tens.csv', 'v\n10\n'), 'r.tens');
  const edited = (await recipeOf('r.tens')).replace('type: long', 'type: decimal(22,2)');
  expect(await alter('r.tens', edited)).toMatchObject({ columns: [{ type: 'decimal(22,2)' }] });

  await t.load(await t.file('places.csv', 'v\n1.2345\n'), 'r.tens');
  expect(await recipeOf('r.tens')).toMatch(/decimal\(\d+,4\)/);
});

it('a load names a day whose file was removed', async () => {
  const flags = ['--from-name', 'd_{dia:yyyyMMdd}.csv', '--replace-by', 'dia'];
  const load = async (...more: string[]) =>
    (await t.load(`${t.folder}/days`, 'r.days', ...flags, ...more)).notices;
  const first = await t.file('days/d_20260101.csv', 'v\n1\n');
  await load();
  await t.file('days/d_20260102.csv', 'v\n2\n');
  const third = await t.file('days/d_20260103.csv', 'v\n3\n');
  await load('--readers', 'lake');

  await rm(first);
  expect(await load()).toEqual([]);
  await rm(third);
  expect(await load()).toEqual([
    expect.stringMatching(/no longer has the files of dia.*2026-01-03\. Their rows stay/),
  ]);
});

it('only the type of a recipe rewrites stored rows', async () => {
  await t.load(await t.file('fields.csv', 'id\n1\n'), 'r.fields');
  const values: Record<string, unknown> = {
    ...{
      type: 'string',
      decimal: 'comma',
      dateOrder: 'mdy',
      timeZone: 'UTC',
      quote: 'none',
      centuryStart: 1900,
    },
    ...{
      header: false,
      sheets: 'all',
      titles: ['x'],
      from: 'constant',
      layout: { width: 1, records: { row: { fields: { id: { at: '1-1' } } } } },
    },
    ...Object.fromEntries(
      'separator delimiter encoding sheet usualSheet member records fileName value'
        .split(' ')
        .map((name) => [name, 'x']),
    ),
  };
  const edits = [
    ...Object.entries(recipeEffects).map(([field, effect]) => ({
      effect,
      recipe: { [field]: values[field] ?? true },
    })),
    ...Object.entries(recipeColumnEffects).map(([field, effect]) => ({
      effect,
      recipe: { columns: { id: { [field]: values[field] ?? true } } },
    })),
  ];

  for (const { effect, recipe } of edits) {
    const { rewrittenRows } = await alter('r.fields', JSON.stringify(recipe));
    expect(rewrittenRows, JSON.stringify(recipe)).toBe(effect === 'rebuild' ? 1 : 0);
  }
});
