// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { loadTable, type Personal, policyOfTable, readPolicies, setProperties } from '../../lake/lake.ts';
import { definePipeline } from '../define.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { claimSilver } from './silver-tables.ts';

let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  const api = () => jsonResponse([{ id: 1, password: 'secret', bank: { card: '4111', name: 'Alfa' } }]);
  fixture = await pipelineFixture(database.pool, { api });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

/** `fields` maps text columns to their paths. */
const define = (
  name: string,
  fields: Record<string, string> = {},
  personal?: Personal,
  ignore?: string[],
): Pipeline => {
  const columns = Object.entries(fields).map(([column, from]) => [column, { type: 'string', from }]);

  return definePipeline({
    name,
    about: 'users',
    readers: 'lake',
    personal,
    source: { kind: 'http', base: { env: 'X', default: 'http://api.test' }, path: '/' },
    windows: { full: true, every: 'day' },
    silver: {
      key: ['id'],
      contract: { columns: 'evolve' },
      ignore,
      columns: { id: { type: 'long' }, ...Object.fromEntries(columns) },
    },
  });
};

const run = (...args: Parameters<typeof define>) => fixture.run(define(...args));

const policyOf = async (table: string) =>
  policyOfTable(fixture.lake, await readPolicies(), await loadTable(fixture.lake, table));

/** Returns how a column is shown. It fails if the table lacks the column. */
const shown = async (table: string, column: string): Promise<string> => {
  await fixture.rows(`silver.${table}`, column);
  return (await policyOf(`silver.${table}`)).personal.get(column)?.shown ?? 'clear';
};

it.each(['password', 'senha'])(
  'the field of the personal column %s stays hidden until it is cleared',
  async (name) => {
    await run(name, { [name]: 'password' }, { [name]: 'hidden' });

    await run(name);
    expect(await shown(name, 'password')).toBe('hidden');

    await run(name, { other: 'bank.name' });
    expect(await shown(name, 'password')).toBe('hidden');
    expect(await shown(`${name}_historico`, 'password')).toBe('hidden');

    await run(name, { password: 'password' }, { password: { shown: 'clear' } });
    expect(await shown(name, 'password')).toBe('clear');
  },
);

it('hides the text column that takes the misfits of a personal column', async () => {
  const text = define('misfit', { pin: 'password' }, { pin: 'masked' });
  const columns = { ...text.silver.columns, pin: { type: 'long', from: 'password' } } as const;

  await fixture.run({
    ...text,
    silver: { ...text.silver, columns, contract: { columns: 'evolve', types: 'evolve' } },
  });

  expect(await shown('misfit', 'pin__texto')).toBe('hidden');
});

it('hides an undeclared object that contains a personal field, but not its other fields', async () => {
  await run('nested', { cartao: 'bank.card' }, { cartao: 'masked' });

  await run('nested');
  expect(await shown('nested', 'bank')).toBe('hidden');

  await run('nested', { cartao: 'bank.card' }, { cartao: 'masked' });
  expect(await shown('nested', 'bank_name')).toBe('clear');
});

it('an ignored personal field keeps bronze closed, and is hidden when it returns', async () => {
  await run('ignored', { senha: 'password' }, { senha: 'hidden' });

  await run('ignored', {}, {}, ['password']);
  expect(await policyOf('bronze.ignored')).toMatchObject({ readers: 'admin', isRaw: true });

  await run('ignored');
  expect(await shown('ignored', 'password')).toBe('hidden');
});

it('a renamed personal column stays hidden until the rebuild removes it', async () => {
  await run('renamed', { senha: 'password' }, { senha: 'hidden' });

  await claimSilver(fixture.lake, define('renamed', { chave: 'password' }, { chave: 'hidden' }));

  expect(await shown('renamed', 'senha')).toBe('hidden');
});

it('keeps a mask on a table whose release recorded only its personal columns', async () => {
  await run('earlier', { senha: 'password' }, { senha: 'masked' });
  await setProperties(fixture.lake, 'silver.earlier', { 'lastro.personal-fields': null });

  await run('earlier');

  expect(await shown('earlier', 'password')).toBe('masked');
});

it.each([
  ['mistaken', {}],
  ['mistaken_earlier', { 'lastro.personal-fields': null }],
])('only `clear` lifts the mask of an undeclared column: %s', async (name, properties) => {
  await run(name, {}, { password: 'hidden' });
  await setProperties(fixture.lake, `silver.${name}`, properties);

  await run(name);
  expect(await shown(name, 'password')).toBe('hidden');

  await run(name, {}, { password: { shown: 'clear' } });
  expect(await shown(name, 'password')).toBe('clear');
  expect((await policyOf(`bronze.${name}`)).isRaw).toBeFalsy();
});

it('keeps bronze closed if an undeclared personal column is ignored', async () => {
  await run('dropped', {}, { password: 'hidden' });

  await run('dropped', {}, {}, ['password']);
  expect(await policyOf('bronze.dropped')).toMatchObject({ isRaw: true });

  await run('dropped');
  expect(await shown('dropped', 'password')).toBe('hidden');
});

it('a field that the source adds stays in bronze if other areas read silver, unless the contract admits it', async () => {
  const open = define('reviewed');

  await fixture.run({ ...open, silver: { ...open.silver, contract: undefined } });

  const [row] = await fixture.rows('silver.reviewed');
  expect(row).toHaveProperty('id');
  expect(row).not.toHaveProperty('password');
});
