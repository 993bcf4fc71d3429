// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../../test/services/servers/postgres.ts';
import { captureIndex, definePipeline, type PipelineDeclaration } from '../../../pipelines/pipelines.ts';
import { parseConfig } from '../../../platform/config.ts';
import { dropTable } from '../../iceberg/tables.ts';
import { purgeDroppedTable } from '../../maintenance/expire.ts';
import { eraseFromLake } from './erase-lake.ts';
import { withLakeDeps } from './people.ts';

const other = '98765432100';
const responses = new Map<string, unknown>();
let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: ({ url }) => jsonResponse(responses.get(new URL(url).pathname)),
  });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const withWindow = () => ({ ...fixture.lake, recovery: { db: database.pool, windowMs: 7 * 86_400_000 } });

const erase = (cpf: string, dryRun = false) =>
  withLakeDeps(
    {
      config: parseConfig({ LASTRO_HOME: join(fixture.folder, 'home') }),
      pool: database.pool,
      lake: withWindow(),
    },
    (deps) =>
      eraseFromLake(deps, { cpf, at: new Date(), heldAreas: [], captures: captureIndex(deps.pool), dryRun }),
  );

const columns = { id: { type: 'long' }, cpf: { type: 'string' }, nome: { type: 'string' } } as const;

const pipeline = (name: string, source: object = {}, more: Partial<PipelineDeclaration> = {}) =>
  definePipeline({
    name,
    about: name,
    personal: { cpf: { erase: 'delete' }, nome: 'hidden' },
    source: {
      kind: 'http',
      base: { env: 'API_URL', default: 'https://api.example' },
      path: `/${name}`,
      ...source,
    },
    windows: { full: true, every: 'day' },
    silver: { columns, key: ['id'], budget: { rows: 5 } },
    ...more,
  });

/** Returns the contents of all of a pipeline's tables as text. */
const textOf = async (name: string): Promise<string> => {
  const tables = [
    `silver.${name}`,
    `silver.${name}_historico`,
    `silver.${name}_quarentena`,
    `mudancas.${name}`,
  ];
  const rows = await Promise.all(tables.map((table) => fixture.rows(table)));
  return JSON.stringify([rows, await fixture.rows(`bronze.${name}`, 'decode(corpo), fatia, endereco')]);
};

it("an erasure also removes the person's row versions in which the CPF is null, and keeps other people's versions of the same rows", {
  tags: ['long'],
}, async () => {
  const cpf = '52998224725';
  const contas = pipeline(
    'contas',
    {},
    {
      silver: {
        columns: { ...columns, id: { type: 'long', from: 'conta.numero' }, saldo: { type: 'long' } },
        key: ['id'],
        budget: { rows: 5 },
      },
    },
  );
  const row = (numero: number, cpf: string | null, nome: string, saldo: unknown = 1) => ({
    conta: { numero },
    cpf,
    nome,
    saldo,
  });
  const days = [
    [
      row(1, null, 'Ana Solteira'),
      row(2, cpf, 'Ana'),
      row(3, cpf, 'Ana'),
      row(4, null, 'Bento'),
      row(5, other, 'Davi'),
    ],
    [
      row(1, null, 'Ana Solteira', 'x'),
      row(2, cpf, 'Ana'),
      row(3, cpf, 'Ana'),
      row(4, null, 'Bento'),
      row(5, other, 'Davi'),
    ],
    [
      row(1, cpf, 'Ana'),
      row(2, null, 'Ana'),
      row(3, null, 'Caio'),
      row(4, null, 'Bento'),
      row(5, cpf, 'Ana'),
    ],
  ];
  for (const [day, records] of days.entries()) {
    responses.set('/contas', records);
    fixture.setClock(`2024-01-1${day}T02:00:00Z`);
    await fixture.run(contas);
  }
  const before = await textOf('contas');
  await erase(cpf, true);
  expect(await textOf('contas')).toBe(before);

  expect((await erase(cpf)).remaining).toEqual([]);
  expect(await textOf('contas')).not.toContain('Ana');
  expect(await fixture.rows('silver.contas_historico', 'nome')).toEqual([{ nome: 'Davi' }]);
  await fixture.run(contas, { rebuild: true });
  expect(await textOf('contas')).not.toContain('Ana');
  expect(await fixture.rows('silver.contas', 'nome')).toEqual([{ nome: 'Bento' }, { nome: 'Caio' }]);
});

it('an erasure removes a person from a stored API response that lists people, and from the follow-up requests made for that person', async () => {
  const cpf = '11144477735';
  responses.set('/pessoas', { itens: [{ doc: cpf, nome: 'Bia' }, { doc: other }] });
  responses
    .set(`/cartoes/${cpf}`, [{ id: 1, nome: 'Bia' }])
    .set(`/cartoes/${other}`, [{ id: 2, nome: 'Davi' }]);
  const cartoes = pipeline(
    'cartoes',
    {
      parent: { path: '/pessoas', records: 'itens', slice: { titular: 'doc' } },
      path: '/cartoes/{slice.titular}',
    },
    { silver: { columns: { ...columns, cpf: { type: 'string', from: { slice: 'titular' } } }, key: ['id'] } },
  );
  await fixture.run(cartoes);
  expect((await erase(cpf)).remaining).toEqual([]);
  await fixture.run(cartoes, { rebuild: true });
  const { rows } = await database.pool.query('SELECT slice FROM pipeline_captures');
  expect(JSON.stringify(rows) + (await textOf('cartoes'))).not.toMatch(new RegExp(`${cpf}|Bia`));
  expect(await fixture.rows('silver.cartoes', 'nome')).toEqual([{ nome: 'Davi' }]);
});

it('a pipeline can still be rebuilt after an erasure from a stored API response that has the CPF both inside and outside its list of records', async () => {
  const cpf = '16899535009';
  responses.set('/extrato', {
    cpf,
    itens: [
      { id: 1, cpf },
      { id: 2, cpf: other },
    ],
  });
  const extrato = pipeline('extrato', { records: 'itens' });
  await fixture.run(extrato);
  expect((await erase(cpf)).remaining).toEqual([]);
  await fixture.run(extrato, { rebuild: true });
  expect(await fixture.rows('silver.extrato', 'cpf')).toEqual([{ cpf: other }]);
});

it('an erasure reports bronze and silver tables whose pipeline ignores the CPF field, and a dropped table whose files still hold the CPF', async () => {
  const cpf = '39053344705';
  responses.set('/visitas', [{ id: 1, cpf, nome: 'Eva' }]);
  const silver = { columns: { id: columns.id, nome: columns.nome }, ignore: ['cpf'], key: ['id'] };
  await fixture.run(pipeline('visitas', {}, { personal: {}, silver }));
  expect((await erase(cpf)).remaining).toMatchObject([
    { table: 'bronze.visitas', ground: 'undeclared' },
    { table: 'silver.visitas', ground: 'source', ref: 'bronze.visitas' },
  ]);
  await purgeDroppedTable(withWindow(), await dropTable(fixture.lake, 'bronze.visitas'));
  expect((await erase(cpf)).remaining).toMatchObject([
    { table: 'bronze.visitas', ground: 'dropped', rows: 1, columns: ['corpo'] },
  ]);
});
