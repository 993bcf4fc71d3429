// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type LakeProject,
  openLakeProject,
  salesPipeline,
  salesProject,
} from '../../../test/services/builders/lake-project.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';

let database: TestDatabase;
let project: LakeProject;

const sales = (personal: string, column = 'cliente') => ({
  'pipelines/vendas.ts': salesPipeline({
    columns: `${column}: { type: 'string', from: 'nome' }`,
    more: `personal: { ${personal} }`,
  }),
});
const cleared = "cliente: { shown: 'clear' }";
const copy = (header = '') => ({ 'transforms/gold/copia.sql': `${header}\nSELECT * FROM silver.vendas` });

beforeAll(async () => {
  database = await testDatabase();
  project = await openLakeProject(
    { ...salesProject, ...sales("cliente: 'hidden'"), ...copy() },
    { pool: database.pool, env: { DATABASE_URL: database.url } },
  );
  await project.build();
});
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  await database.drop();
});

const lifted = async (changes: Record<string, string>): Promise<unknown> => {
  await project.edit(changes);
  const { tables } = JSON.parse((await project.lastro('plan', '--json')).stdout);
  return Object.fromEntries(
    tables.map((each: Record<string, unknown>) => [each['table'], each['liftedMasks']]),
  );
};

it.each([
  ['cleared', sales(cleared), 'cliente', 'clear'],
  ['weakened', sales("cliente: 'masked'"), 'cliente', 'masked'],
])('lists a mask that is %s, also in the tables that inherit it', async (_, changes, column, after) => {
  const masks = [{ column, before: 'hidden', after }];

  expect(await lifted(changes)).toEqual({ 'silver.vendas': masks, 'gold.copia': masks });
});

it.each(['declassify', 'declassify cliente'])('lists the masks that `-- %s:` lifts', async (header) => {
  expect(await lifted(copy(`-- ${header}: approved by the privacy office`))).toEqual({
    'gold.copia': [{ column: 'cliente', before: 'hidden', after: 'clear' }],
  });
});

it.each([
  ['removed', sales('')],
  ['lost in a rename', sales('', 'comprador')],
])('lifts no mask whose declaration is %s', async (_, changes) => {
  expect(
    Object.values((await lifted(changes)) as object)
      .flat()
      .filter(Boolean),
  ).toEqual([]);
});

it('lists no mask for a field that is only undeclared', async () => {
  expect(await lifted({ 'pipelines/vendas.ts': salesPipeline({ columns: '/* nome */' }) })).toEqual({});
});

it.each([[[]], [['--markdown']]])('prints a lifted mask with the options %j', async (options) => {
  await project.edit(sales(cleared));

  const { stdout } = await project.lastro('plan', ...options);

  expect(stdout).toContain('lifts the mask of cliente: hidden → clear');
  expect(stdout).toContain('2 masks lifted');
});

it('does not call the tables of an invalid pipeline removed', async () => {
  await project.edit(sales("cliente: 'secret'"));

  expect(JSON.parse((await project.lastro('plan', '--json')).stdout).tables).toMatchObject([
    { table: 'vendas.ts', reason: 'invalid definition' },
  ]);
});
