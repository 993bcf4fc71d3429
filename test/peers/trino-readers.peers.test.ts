import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openDuckDbEngine } from '../../src/lake/engines/duckdb.ts';
import { openTrinoEngine } from '../../src/lake/engines/trino.ts';
import { openFileCache } from '../../src/lake/file-cache.ts';
import { currentSchema } from '../../src/lake/iceberg/metadata.ts';
import { append, createTable, loadTable } from '../../src/lake/iceberg/tables.ts';
import { type Lake, openConfiguredLake } from '../../src/lake/lake.ts';
import { writeDataFiles } from '../../src/lake/parquet/writer.ts';
import { guardTables } from '../../src/lake/policies/guard-tables.ts';
import { readPolicies } from '../../src/lake/policies/policies.ts';
import type { LakeEngine, QueryOptions } from '../../src/lake/query/engine.ts';
import type { SqlValue } from '../../src/lake/result-rows.ts';
import type { LoadSummary } from '../../src/load/load.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { openDuckDb, quoteText } from '../../src/platform/duckdb/session.ts';
import { type Loading, startLoading } from '../files/loading.ts';
import { openDesk } from '../services/builders/desk.ts';
import { startTrinoServer, type TrinoServer } from '../services/servers/trino-server.ts';

const masked = {
  '52998224725': '***.982.247-**',
  '529.982.247-25': '***.982.247-**',
  '12ABC34501DE35': '12ABC34501DE35',
  '12.ABC.345/01DE-35': '12.ABC.345/01DE-35',
  'ana.lima@banco.example': 'a***@banco.example',
  '(11) 98765-4321': '***4321',
  '11987654321': '***4321',
  '+55 11 98765-4321': '***4321',
  '529\u00a0982\u00a0247\u00a025': '***.982.247-**',
};
const unrecognised = [
  '',
  'Ana Lima',
  '5299822472',
  '00052998224725',
  'x 529.982.247-25',
  '52998224725\n',
  '52998224725\nAna Lima',
  'Ana Lima\n52998224725',
  '12ABC34501DE35\n',
  'joão@banco.example',
  'ana@joãolima.example',
  '５２９９８２２４７２５',
];
const values = [...Object.keys(masked), ...unrecognised];

/** The bank departments (areas) whose data each Trino user may read. */
const users = { ana: ['A1'], bia: ['A0', 'A2'], eva: [], rui: ['*'] };

const opened = new AsyncDisposableStack();
let t: Loading;
let lake: Lake;
let trino: TrinoServer;
let duckdb: LakeEngine;
let narrow: LoadSummary;
let beforeRename: LoadSummary;
let narrowIds: number[];
const env: NodeJS.ProcessEnv = {};

const load = async (table: string, csv: string, ...args: string[]): Promise<LoadSummary> =>
  t.load(await t.file(`${crypto.randomUUID()}.csv`, csv), table, ...args);
const fieldIds = async (table: string): Promise<number[]> =>
  currentSchema((await loadTable(lake, table)).metadata).fields.map(({ id }) => id);

const createPeople = async (): Promise<void> => {
  const table = await createTable(lake, 'crm.pessoas', {
    columns: [
      { name: 'id', type: 'long' },
      ...['area', 'contato', 'nome'].map((name) => ({ name, type: 'string' as const })),
      { name: 'outros', type: { list: 'string' } },
      { name: 'renda', type: 'long' },
    ],
  });
  await using session = await openDuckDb({ threads: 1 });
  const rows = `(SELECT id, ['A0', 'A1', 'A2', NULL, 'a1'][1 + id % 5] AS area, [${values.map(quoteText)}][id + 1] AS contato,
    'Ana' AS nome, [contato, NULL] AS outros, 52998224725 AS renda FROM range(${values.length + 1}) t(id))`;
  await append(lake, 'crm.pessoas', { add: await writeDataFiles({ lake, session }, table, rows) });
  const personal = { contato: 'masked', outros: 'masked', renda: 'masked', nome: 'hidden' };
  const tables = {
    'crm.pessoas': { about: '', readers: 'lake', area: 'area', personal },
    '*': { about: '' },
  };
  env['LAKE_POLICIES'] = await t.file('policies.json', JSON.stringify({ purposes: {}, tables }));
};

beforeAll(async () => {
  t = await startLoading(env);
  opened.defer(t.close);
  const configured = await openConfiguredLake({
    config: parseConfig({ LASTRO_HOME: t.home }),
    pool: t.database.pool,
  });
  opened.defer(configured.close);
  lake = configured.lake;
  narrow = await load('crm.contratos', 'contrato;juros;quando\n123;7;15/03/2026\n', '--readers', 'lake');
  narrowIds = await fieldIds('crm.contratos');
  await load('crm.contratos', 'contrato;juros;quando\n0123;12,35;16/03/2026 22:30\n');
  await load('crm.da_area', 'id;n\n1;2\n', '--readers', 'areas:A1');
  beforeRename = await load('crm.antigas', 'id;cpf;nome\n1;529.982.247-25;Ana\n', '--readers', 'lake');
  await t.lastro(['table', 'alter', 'crm.antigas', '--rename', 'cpf=documento', '--drop-column', 'nome']);
  await load('crm.antigas', 'id;documento\n2;111.444.777-35\n', '--personal', 'documento');
  await createPeople();

  const { catalogs, tables } = JSON.parse(
    (await t.lastro(['policies', 'trino', '--catalog', 'lake'])).stdout,
  );
  const rest = { user: 'test', catalog: 'rest' };
  const groups = Object.entries(users).map(([user, areas]) => [
    user,
    ['lastro-lake', ...areas.map((area) => (area === '*' ? 'areas-all' : `area-${area}`))].join(),
  ]);
  trino = await startTrinoServer(t.database.url, t.home, {
    rules: {
      catalogs: [{ ...rest, allow: 'owner' }, ...catalogs],
      tables: [{ ...rest, privileges: ['SELECT'] }, ...tables],
    },
    groups: { test: 'lastro-admin', ...Object.fromEntries(groups) },
  });
  opened.defer(trino.stop);
  const cache = await openFileCache({ store: lake.store, folder: join(t.folder, 'cache'), maxBytes: 1e9 });
  duckdb = openDuckDbEngine({ open: async () => ({ lake, cache }) });
  opened.defer(duckdb.close);
}, 1_800_000);
afterAll(() => opened.disposeAsync());

const rowsOf = async (engine: LakeEngine, sql: string, options?: QueryOptions): Promise<SqlValue[][]> =>
  (await Array.fromAsync(engine.query(sql, options))).flatMap(({ rows }) => [...rows]);

const inTrino = (user: string, sql: string): Promise<SqlValue[][]> => {
  const engine = openTrinoEngine({ url: trino.url, user, catalog: 'lake' });
  return rowsOf(engine, sql).finally(engine.close);
};

const inLastro = async (areas: readonly string[], sql: string): Promise<SqlValue[][]> => {
  const reader = { scopes: new Set(['lake:read']), areas: new Set(areas), granted: new Set<string>() };
  return rowsOf(duckdb, sql, {
    guard: guardTables(await readPolicies(env['LAKE_POLICIES']), reader, async () => {}),
  });
};

it('Trino reads columns that a load widened, at the current and at an older snapshot', async () => {
  expect((await fieldIds('crm.contratos')).filter((id) => !narrowIds.includes(id))).toHaveLength(3);
  expect(await inTrino('rui', 'SELECT contrato, juros, quando FROM crm.contratos ORDER BY 1')).toEqual([
    ['0123', '12.35', '2026-03-16T22:30:00'],
    ['123', '7.00', '2026-03-15T00:00:00'],
  ]);
  expect(
    await inTrino('rui', "SELECT count(*) FROM crm.contratos WHERE contrato = '123' AND juros = 7"),
  ).toEqual([[1]]);
  const older = `SELECT contrato, juros, quando FROM crm.contratos FOR VERSION AS OF ${narrow.snapshotId}`;
  expect(await inTrino('rui', older)).toEqual([[123, 7, '2026-03-15']]);
});

describe('the rules of `lastro policies trino`', () => {
  it('the Trino rules mask personal values in a recognised format, and return null for all others', async () => {
    const shown = (await inTrino('rui', 'SELECT contato FROM crm.pessoas ORDER BY id')).flat();
    expect(Object.fromEntries(values.map((value, at) => [value, shown[at]]))).toEqual({
      ...masked,
      ...Object.fromEntries(unrecognised.map((value) => [value, null])),
    });
  });

  it.each(Object.entries(users))(
    'the Trino rules give the user %s the same rows and values as Lastro',
    async (user, areas) => {
      const sql = 'SELECT * FROM crm.pessoas ORDER BY id';
      const expected = await inLastro(areas, sql);
      expect(expected).toHaveLength({ ana: 5, bia: 9, eva: 0, rui: 22 }[user] ?? -1);
      expect(await inTrino(user, sql)).toEqual(expected);
    },
  );

  it("the Trino rules hide an area's table from other areas", async () => {
    expect(await inTrino('ana', 'SELECT id FROM crm.da_area')).toEqual([[1]]);
    expect(await inTrino('bia', 'SELECT id FROM crm.da_area')).toEqual([]);
  });

  it('the Trino rules protect renamed and dropped columns in an older snapshot', async () => {
    const expected = [[1, '***.982.247-**', null]];
    const select = 'SELECT id, cpf, nome FROM crm.antigas';
    expect(await inLastro(['*'], `${select} AT (VERSION => ${beforeRename.snapshotId})`)).toEqual(expected);
    expect(await inTrino('rui', `${select} FOR VERSION AS OF ${beforeRename.snapshotId}`)).toEqual(expected);
  });
});

const tokenSeconds = 10;

/** Starts a proxy for the issuer and the API that expires each token after `tokenSeconds`. */
const shortenTokens = async (issuer: string, api: string): Promise<string> => {
  const expiries = new Map<string, number>();
  const server = createServer(async (request, response) => {
    const { authorization = '' } = request.headers;
    response.setHeader('content-type', 'application/json');
    if (request.url === '/token') {
      const answer = await fetch(`${issuer}/token`, {
        method: 'POST',
        body: new URLSearchParams(await text(request)),
      });
      const body = (await answer.json()) as { access_token?: string };
      expiries.set(`Bearer ${body.access_token}`, Date.now() + tokenSeconds * 1_000);
      response.writeHead(answer.status).end(JSON.stringify({ ...body, expires_in: tokenSeconds }));
      return;
    }
    const headers: Record<string, string> =
      (expiries.get(authorization) ?? 0) > Date.now() ? { authorization } : {};
    const answer = await fetch(`${api}${request.url}`, { method: request.method ?? 'GET', headers });
    response.writeHead(answer.status).end(await answer.text());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  opened.defer(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
};

it('Trino, configured as in the manual, keeps reading the REST catalog after its token expires', async () => {
  const desk = await openDesk({
    env: { LASTRO_HOME: t.home },
    worker: false,
    database: { ...t.database, drop: async () => {} },
  });
  opened.defer(desk.close);
  const url = await shortenTokens(desk.sandbox.issuer, desk.url);
  const manual = await readFile(join(import.meta.dirname, '../../docs/data/engines.md'), 'utf8');
  const properties = (/^iceberg\.catalog\.type=rest\n[^`]+/m.exec(manual)?.[0] ?? '')
    .replace(/https:\/\/[\w.]+/g, url)
    .replace('CLIENT_ID:CLIENT_SECRET', `staff-CRD01:${desk.sandbox.secret}`)
    .concat('fs.native-local.enabled=true\nlocal.location=/')
    .split('\n')
    .map((line) => line.replace(/^(.*?)=(.*)$/, `"$1" = '$2'`));
  expect(await trino.ask(`CREATE CATALOG rest USING iceberg WITH (${properties.join(', ')})`)).not.toBeNull();
  const count = () => inTrino('test', 'SELECT count(*) FROM rest.crm.contratos');
  expect(await count()).toEqual([[2]]);
  await sleep((tokenSeconds + 1) * 1_000);
  expect(await count()).toEqual([[2]]);
});
