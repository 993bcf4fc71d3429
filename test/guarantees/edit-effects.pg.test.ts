// @module-tag slow
import { expect, it } from 'vitest';
import { sqlFileEffects } from '../../src/lake/sql-models/sql-file/edit-effects.ts';
import type { Gold } from '../../src/pipelines/definition/declaration.ts';
import { goldEffects } from '../../src/pipelines/definition/gold-effects.ts';
import {
  buildByCommands,
  type Files,
  type Installation,
  openInstallation,
} from '../services/builders/installation.ts';
import { records } from './edits-model.ts';

const query = 'SELECT id, uf, em::DATE AS dia FROM silver.vendas';

/** Each table has this field at first, and then loses it or gets the default. */
const goldFields: Record<keyof Gold, Partial<Gold>> = {
  name: { name: 'former' },
  sql: { sql: 'SELECT uf, id FROM silver.vendas' },
  key: { key: ['dia', 'id'] },
  zone: { zone: 'America/Sao_Paulo' },
  incremental: { incremental: { column: 'dia' } },
  tests: { tests: [{ name: 'has ids', sql: 'FROM result WHERE id IS NULL' }] },
  about: { about: 'Sales' },
  columns: { columns: { dia: { doc: 'The day' } } },
  readers: { readers: 'lake' },
  personal: { personal: { dia: 'hidden' } },
  declassify: { declassify: 'States are public' },
  dialect: { dialect: 'duckdb' },
};

/** A table keeps a mask that its definition only stops mentioning. */
const lifted = { personal: { dia: { shown: 'clear' } } };

const alert = '-- alert: any sale\nSELECT uf FROM result';

/** Each file has this text at first, and then only the key `id` and the query. */
const fileLines: Record<keyof typeof sqlFileEffects, string> = {
  SELECT: '-- key: id\nSELECT uf, id FROM silver.vendas',
  key: `-- key: dia, id\n${query}`,
  about: `-- key: id\n-- about: Sales\n${query}`,
  dialect: `-- key: id\n-- dialect: duckdb\n${query}`,
  readers: `-- key: id\n-- readers: lake\n${query}`,
  declassify: `-- key: id\n-- declassify: States are public\n${query}`,
  'declassify COLUMN': `-- key: id\n-- declassify uf: States are public\n${query}`,
  zone: `-- key: id\n-- zone: America/Sao_Paulo\n${query}`,
  partition: `-- key: id\n-- partition: dia\n${query}`,
  every: `-- key: id\n-- every: hour\n${query}`,
  feedback: `-- key: id\n-- feedback: changes\nSELECT position AS id FROM events`,
  unwrap: `-- key: id\n-- unwrap: true\nSELECT position AS id, element FROM events`,
  refresh: `-- key: id\n-- refresh: incremental\nSELECT position AS id, day FROM events`,
  test: `-- key: id\n${query}\n-- test: has ids\nFROM result WHERE id IS NULL`,
  alert: `-- key: id\n${query}\n${alert}`,
  label: `-- key: id\n${query}\n${alert}\n-- label: uf`,
  show: `-- key: id\n${query}\n${alert}\n-- show: uf`,
};

const sqlFiles = Object.entries(fileLines).flatMap(([field, text]) => {
  const name = field.toLowerCase().replace(' ', '_');
  const domain = { field, text, path: `files/domains/${name}_line.sql`, table: `loja.${name}_line` };
  const transform = { field, text, path: `transforms/files/${name}_line.sql`, table: `files.${name}_line` };

  if (['feedback', 'unwrap', 'refresh'].includes(field)) {
    return [domain];
  }
  return field === 'every' ? [transform] : [domain, transform];
});

const filesAt = (version: 'first' | 'edited'): Files => {
  const gold = Object.entries(goldFields).map(([field, first]) => ({
    name: `${field}_field`,
    key: ['id'],
    sql: query,
    ...(version === 'first' ? first : field === 'personal' && lifted),
  }));
  const pipeline = `export default ({ definePipeline }) => definePipeline({
    name: 'vendas', about: 'Sales', windows: { full: true, every: 'day' }, personal: { uf: 'masked' },
    source: { kind: 'custom', name: 'sales', read: async () => ({ body: Buffer.from('${JSON.stringify(records)}'), address: 'x', next: null }) },
    silver: { key: ['id'], ignore: ['bruto', 'liquido'], columns: { id: { type: 'long' }, uf: { type: 'string' }, em: { type: 'timestamptz' } } },
    gold: ${JSON.stringify(gold)} });`;

  return {
    'pipelines/vendas.ts': pipeline,
    'consolidations.yml': 'loja.eventos: { source: files/inbox, cron: "0 3 1 1 *", domains: files/domains }',
    'files/inbox/a.jsonl': '{"id":1}',
    ...Object.fromEntries(
      sqlFiles.map(({ path, text }) => [path, version === 'first' ? text : `-- key: id\n${query}`]),
    ),
  };
};

const built = async (files: Files): Promise<Installation> => {
  const installation = await openInstallation(files);
  await buildByCommands(installation, {
    pipelines: ['vendas'],
    events: { table: 'loja.eventos', source: 'files/inbox' },
  });
  return installation;
};

const buildTimes = async ({ pool }: Installation): Promise<Map<string, string>> => {
  const { rows } = await pool.query('SELECT table_name, built_at::text FROM sql_models');
  return new Map(rows.map((row) => [row.table_name, row.built_at]));
};

it('an edit of each field of a derived table has its listed effect, and gives a fresh table', {
  timeout: 600_000,
}, async () => {
  await using lake = await built(filesAt('first'));
  const before = { times: await buildTimes(lake), state: await lake.state() };

  await lake.edit(filesAt('edited'));
  expect(await lake.pass()).toMatchObject({
    isFailed: false,
    notices: expect.arrayContaining([expect.stringContaining('gold.former is no longer refreshed')]),
  });
  await lake.lastro('table', 'drop', 'gold.former', '--yes', '--force');
  const after = { times: await buildTimes(lake), state: await lake.state() };

  const effectOn = (table: string): string => {
    if (before.times.get(table) !== after.times.get(table)) {
      return 'rebuild';
    }
    return JSON.stringify(before.state[table]) === JSON.stringify(after.state[table])
      ? 'later-runs'
      : 'metadata';
  };
  expect(
    Object.fromEntries(Object.keys(goldFields).map((field) => [field, effectOn(`gold.${field}_field`)])),
    // Only a change to or from Trino's dialect rebuilds a table, and this edit is to DuckDB's.
  ).toEqual({ ...goldEffects, dialect: 'later-runs' });
  for (const { field, table } of sqlFiles) {
    expect(sqlFileEffects, table).toHaveProperty(field, effectOn(table));
  }

  await using fresh = await built(filesAt('edited'));
  expect(after.state).toEqual(await fresh.state());
  expect((await lake.pool.query('SELECT table_name FROM transform_alerts')).rows).toEqual([]);
});
