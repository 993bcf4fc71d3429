import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Desk, openDesk } from '../../test/services/builders/desk.ts';
import { jdbcCatalog } from './catalog/jdbc.ts';
import type { TableDefinition } from './iceberg/table.ts';
import { createTable, openLake } from './iceberg/tables.ts';

let desk: Desk;

beforeAll(async () => {
  desk = await openDesk({ worker: false });
  const lake = openLake({ store: desk.parts.store.store, catalog: jdbcCatalog({ db: desk.db }) });
  const columns = ['area_id', 'requisitante_id'].map((name) => ({ name, type: 'string' as const }));
  const tables: [string, TableDefinition['readers']][] = [
    ['silver.publica', 'lake'],
    ['silver.credito', { areas: ['CRD01'] }],
    ['silver.fechada', undefined],
    ['vendas.sul.pedidos', 'lake'],
    ['gold.etapas_envelope', undefined],
    ['gold.envelopes', undefined],
    ['lastro_work.t_1_a', 'lake'],
  ];
  for (const [name, readers] of tables) await createTable(lake, name, { columns, readers });
});
afterAll(() => desk.close());

type Body = {
  namespaces: string[][];
  identifiers: { name: string }[];
  metadata: object;
  error: { type: string; code: number };
};

const get = async (path: string, token?: string) => {
  const response = await fetch(`${desk.url}/iceberg/v1/${path}`, {
    headers: token ? { authorization: `Bearer ${token}` } : {},
  });
  return { status: response.status, ...((await response.json()) as Body) };
};

it('the REST catalog requires a token with lake:read, and returns errors in the Iceberg REST format', async () => {
  for (const path of ['config', 'namespaces', 'namespaces/silver/tables/publica']) {
    expect(await get(path)).toMatchObject({
      status: 401,
      error: { type: 'NotAuthorizedException', code: 401 },
    });
    expect(await get(path, await desk.token('CRD01', 'orders:read'))).toMatchObject({
      status: 403,
      error: { code: 403 },
    });
  }
  const token = await desk.token('CRD01', 'lake:read');
  expect((await get('namespaces/nada/tables', token)).error.type).toBe('NoSuchNamespaceException');
  for (const path of ['silver/tables/nada', 'silver/tables/a%20b', 'lastro_work/tables/t_1_a']) {
    expect((await get(`namespaces/${path}`, token)).error.type).toBe('NoSuchTableException');
  }
});

it('lists and loads only the tables that the token may see in full', async () => {
  const [own, other] = [await desk.token('CRD01', 'lake:read'), await desk.token('CRD02', 'lake:read')];
  expect((await get('namespaces', own)).namespaces).toEqual([['silver'], ['vendas']]);
  expect((await get('namespaces?parent=vendas', own)).namespaces).toEqual([['vendas', 'sul']]);
  expect((await get('namespaces/vendas%1Fsul/tables/pedidos', own)).metadata).toMatchObject({
    'format-version': 2,
  });
  const listed = async (token: string) =>
    (await get('namespaces/silver/tables', token)).identifiers.map(({ name }) => name);
  expect([await listed(own), await listed(other)]).toEqual([['credito', 'publica'], ['publica']]);
  // In order: a table of another area, an admin-only table, a table with a row filter, and a table with
  // personal columns.
  for (const path of [
    'silver/tables/credito',
    'silver/tables/fechada',
    'gold/tables/etapas_envelope',
    'gold/tables/envelopes',
  ]) {
    expect(await get(`namespaces/${path}`, other), path).toMatchObject({
      status: 403,
      error: { type: 'ForbiddenException' },
    });
  }
});

it.each([
  ['POST', 'namespaces'],
  ['GET', 'namespaces/silver/views'],
  ['POST', 'oauth/tokens'],
])('returns a 404 in the Iceberg REST format for the unsupported request %s %s', async (method, path) => {
  const body = method === 'POST' ? new URLSearchParams({ grant_type: 'client_credentials' }) : null;
  const response = await fetch(`${desk.url}/iceberg/v1/${path}`, { method, body });
  expect(await response.json()).toMatchObject({ error: { type: 'NotFoundException', code: 404 } });
});
