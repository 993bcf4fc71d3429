// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type TestLake, testLake } from '../../../test/services/builders/lake.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { currentArchivedOrders } from '../../archive/table/current-view.ts';
import { archivedOrdersDefinition, archivedOrdersTable } from '../../archive/table/schema.ts';
import { Problem } from '../../platform/http/problem.ts';
import { declareViews } from '../catalog/views.ts';
import { declareDescriptions } from '../descriptions.ts';
import { openDuckDbEngine } from '../engines/duckdb.ts';
import { openFileCache } from '../file-cache.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { changeSchema, loadTable } from '../iceberg/tables.ts';
import { listLake } from '../listing.ts';
import type { LakeEngine } from '../query/engine.ts';
import { decideAccess, listAccess, requestAccess } from './data-access.ts';
import { guardForTerminal } from './personal-reads.ts';
import { readPolicies } from './policies.ts';
import { queryAsReader, type ReaderQueryResult } from './query-as-reader.ts';
import { ownPolicy } from './table-policy.ts';

let database: TestDatabase;
let test: TestLake;
let engine: LakeEngine;
let policies: Policies;
let firstVersion = '';
let now = new Date('2026-12-18T12:00:00Z');

const ownCpf = '52998224725';
const otherCpf = '11144477735';

beforeAll(async () => {
  policies = await readPolicies();
  database = await testDatabase();
  test = await testLake(database.pool);
  const { store } = test.lake;
  const cache = await openFileCache({ store, folder: join(test.folder, 'cache'), maxBytes: 1e9 });
  engine = openDuckDbEngine({ open: async () => ({ lake: test.lake, cache }) });
  await test.create('gold.envelopes', {
    columns: [
      { name: 'envelope_id', type: 'string' },
      { name: 'area_id', type: 'string' },
      { name: 'cliente', type: 'string' },
      { name: 'valor', type: 'int' },
    ],
  });
  const rows = `(SELECT * FROM (VALUES ('ord_1', 'CRD01', '${ownCpf}', 1), ('ord_2', 'CRD02', '${otherCpf}', 0)) t (envelope_id, area_id, cliente, valor))`;
  await test.add('gold.envelopes', rows);
  firstVersion = String(
    (await loadTable(test.lake, 'gold.envelopes')).metadata.snapshots[0]?.['snapshot-id'],
  );
  // Rename the column, so that the older snapshot has the personal column under another name.
  await changeSchema(test.lake, 'gold.envelopes', [{ rename: 'cliente', to: 'requisitante_id' }]);
  await test.create('staging.bruto', { columns: [{ name: 'cpf', type: 'string' }] });
  await test.add('staging.bruto', `(SELECT '${otherCpf}' AS cpf)`);
  await database.pool.query(
    `INSERT INTO lake_views VALUES ('gold.todas', 'Tudo', 'SELECT * FROM gold.envelopes')`,
  );
});
afterAll(async () => {
  await engine.close();
  await test.close();
  await database.drop();
});

const reader = (change: { scopes?: string[]; areas?: string[]; subject?: string } = {}) => ({
  principal: {
    clientId: 'portal',
    kind: 'person' as const,
    subject: change.subject ?? 'maria',
    clients: new Set<string>(),
    scopes: new Set(change.scopes ?? ['lake:read']),
    areas: new Set(change.areas ?? ['CRD01']),
  },
  requestId: 'req',
});

const ask = (sql: string, caller = reader(), db = database.pool): Promise<ReaderQueryResult> => {
  const limits = { seconds: 20, signal: new AbortController().signal };
  const deps = { db, clock: () => now, policies, engine };
  return queryAsReader(deps, caller, { sql, maxRows: 100 }, limits);
};

/** Returns everything that a query reveals to its caller: the rows or the error message. */
const learned = async (sql: string): Promise<string> => {
  try {
    return JSON.stringify((await ask(sql)).rows);
  } catch (error) {
    return error instanceof Problem ? `refused: ${error.message}` : Promise.reject(error);
  }
};

describe('a reader of one area', () => {
  it("shows only the rows of the reader's area, with personal columns masked", async () => {
    expect((await ask('SELECT * FROM gold.envelopes')).rows).toEqual([
      ['ord_1', 'CRD01', '***.982.247-**', 1],
    ]);
    expect((await ask('SELECT count(*) FROM gold.todas')).rows).toEqual([[1]]);
    const all = await ask('SELECT count(*) FROM gold.envelopes', reader({ areas: ['*'] }));
    expect(all.rows).toEqual([[2]]);
  });

  const t = 'gold.envelopes';
  const answered = [
    `SELECT * FROM ${t} WHERE requisitante_id = '${otherCpf}' OR requisitante_id = '${ownCpf}' OR area_id = 'CRD02'`,
    `SELECT 1 FROM ${t} WHERE CASE WHEN area_id = 'CRD02' THEN error(envelope_id || requisitante_id) ELSE true END`,
    `SELECT 1 FROM ${t} WHERE 10 // valor > 1 AND CASE WHEN valor = 0 THEN error('CRD02') ELSE true END`,
    `SELECT max(requisitante_id), max(area_id), min(valor) FROM ${t}`,
    `SELECT x FROM ${t} x`,
    `SELECT to_json(envelopes) FROM ${t}`,
    `SELECT #3 FROM ${t}`,
    `SELECT COLUMNS('.*') FROM ${t}`,
    `SELECT * FROM ${t} AS t (a, b, c, d) WHERE c LIKE '%${ownCpf.slice(0, 3)}%'`,
    `SELECT * FROM ${t} AT (VERSION => :first)`,
    `SELECT cliente, * FROM ${t} AT (VERSION => :first) WHERE cliente < '6'`,
    `SUMMARIZE ${t}`,
    `FROM gold.todas`,
    `WITH RECURSIVE r AS (SELECT * FROM ${t} UNION SELECT * FROM ${t} TABLESAMPLE 100%) FROM r`,
    `SELECT (SELECT string_agg(requisitante_id || area_id) FROM "GOLD"."Envelopes") FROM range(1)`,
    `SELECT a.requisitante_id, v FROM ${t} a JOIN (VALUES ('${ownCpf}'), ('${otherCpf}')) b (v) ON a.requisitante_id = b.v`,
  ];
  const refused = [
    `SELECT requisitante_id::BIGINT FROM ${t}`,
    `SELECT 1 FROM ${t} WHERE requisitante_id::BIGINT > 0`,
    `SELECT error(string_agg(x::VARCHAR, '|')) FROM ${t} x`,
    `SELECT filename, file_row_number FROM ${t}`,
    `SELECT * FROM staging.bruto`,
    `SELECT * FROM query('SELECT * FROM ${t}')`,
    `SELECT * FROM query_table('${t}')`,
    `SELECT sql FROM duckdb_views()`,
    `SELECT view_definition FROM information_schema.views`,
    `SELECT * FROM pg_catalog.pg_views`,
    `SELECT * FROM read_parquet('**/*.parquet')`,
    `SELECT * FROM iceberg_tables`,
    `COPY (SELECT * FROM ${t}) TO 'out.csv'`,
    `SELECT 1; SELECT * FROM ${t}`,
    `SET lock_configuration = false`,
    `PRAGMA show_tables`,
    `ATTACH 'x.db'`,
  ];
  it.each([...answered, ...refused])(
    'the query %s leaks no hidden data to a reader limited to one bank department (area)',
    async (sql) => {
      const words = await learned(sql.replace(':first', firstVersion));
      expect(words).toMatch(refused.includes(sql) ? /^refused: (?!.*syntax error)/ : /^\[/);

      const asked = refused.includes(sql) ? sql : '';
      for (const secret of [ownCpf, otherCpf, 'ord_2', 'CRD02', '.parquet'])
        if (!asked.includes(secret)) expect(words).not.toContain(secret);
    },
  );

  it('audits each read of personal columns, even if the query fails', async () => {
    const trail = async (): Promise<object[]> => {
      const { rows } = await database.pool.query(
        `SELECT quem, recurso, detalhe::jsonb->'columns' AS columns, detalhe::jsonb->'clear' AS clear FROM trilha_auditoria WHERE acao = 'lake.read_personal' ORDER BY sequencia`,
      );
      return rows;
    };
    const before = (await trail()).length;
    await ask('SELECT area_id FROM gold.envelopes');
    await expect(ask('SELECT requisitante_id::BIGINT FROM gold.envelopes')).rejects.toThrow('982');
    expect((await trail()).slice(before)).toEqual([
      { quem: 'maria', recurso: 'gold.envelopes', columns: ['requisitante_id'], clear: false },
    ]);
  });
});

it('shows the CLI user unmasked data, and audits the read', async () => {
  const guard = guardForTerminal(policies, { db: database.pool, clock: () => now });
  const [batch] = await Array.fromAsync(
    engine.query('SELECT requisitante_id FROM gold.envelopes ORDER BY 1', { guard }),
  );
  expect(batch?.rows).toEqual([[otherCpf], [ownCpf]]);
  const { rows } = await database.pool.query(
    `SELECT recurso, detalhe::jsonb AS detalhe FROM trilha_auditoria WHERE quem LIKE 'local:%'`,
  );
  expect(rows).toEqual([
    { recurso: 'gold.envelopes', detalhe: { columns: ['requisitante_id'], clear: true } },
  ]);
});

it('fails a query on personal columns if the audit record cannot be written', async () => {
  const full = new Proxy(database.pool, {
    get: (pool, name) =>
      name === 'query'
        ? (sql: string, values: unknown[]) =>
            sql.includes('trilha_auditoria') ? Promise.reject(new Error('full')) : pool.query(sql, values)
        : Reflect.get(pool, name, pool),
  });
  await expect(ask('SELECT requisitante_id FROM gold.envelopes', reader(), full)).rejects.toThrow('full');
  expect((await ask('SELECT valor FROM gold.envelopes', reader(), full)).rows).toEqual([[1]]);
});

describe('access to personal columns', () => {
  const admin = reader({ scopes: ['admin', 'lake:read'], subject: 'chefe', areas: ['*'] });
  const wanted = { table: 'gold.envelopes', purpose: 'fraude', reason: 'Caso 4711' };
  const deps = () => ({ db: database.pool, clock: () => now, policies, lake: async () => test.lake });

  it('unmasks personal columns only for the user who was granted access, and only until the grant expires', async () => {
    const until = '2026-12-20T00:00:00.000Z';
    const { id } = await requestAccess(deps(), reader(), { ...wanted, until });
    const see = async () => (await ask('SELECT requisitante_id FROM gold.envelopes')).rows;
    expect(await see()).toEqual([['***.982.247-**']]);
    await decideAccess(deps(), admin, id, 'grant');
    expect(await see()).toEqual([[ownCpf]]);
    expect(
      (await ask('SELECT requisitante_id FROM gold.envelopes', reader({ subject: 'jose' }))).rows,
    ).toEqual([['***.982.247-**']]);
    now = new Date(until);
    expect(await see()).toEqual([['***.982.247-**']]);
    expect(await listAccess(deps(), reader().principal)).toMatchObject([{ id, status: 'ended' }]);
    expect(await listAccess(deps(), reader({ subject: 'jose' }).principal)).toEqual([]);
  });

  it('rejects a purpose that the table does not allow, an excessive duration, and a second decision on a request', async () => {
    const request = (change: object) =>
      requestAccess(deps(), reader(), { ...wanted, until: '2026-12-30T00:00:00.000Z', ...change });
    await expect(request({ purpose: 'marketing' })).rejects.toThrow('See violations');
    await expect(request({ until: '2028-01-01T00:00:00.000Z' })).rejects.toThrow('See violations');
    await expect(request({ table: 'gold.areas' })).rejects.toThrow('See violations');
    await expect(request({ table: 'gold.envelopes; --' })).rejects.toThrow('See violations');
    await expect(decideAccess(deps(), admin, 'acc_unknown', 'grant')).rejects.toThrow('not found');
    const { id } = await request({});
    await decideAccess(deps(), admin, id, 'refuse');
    await expect(decideAccess(deps(), admin, id, 'grant')).rejects.toThrow('refused');
  });
});

it("falls back from a table's policy to its namespace's, then to the default", () => {
  const about = (table: string): string => ownPolicy(policies, table).about;
  expect(about('gold.precos')).toBe(about('gold.*'));
  expect(ownPolicy(policies, 'bronze.x').readers).toBe('admin');
  expect(ownPolicy(policies, 'ordens.ordens_arquivadas_busca').readers).toBe('admin');
});

it('gives the latest version of each archived order with its amount, and keeps the metadata hidden', async () => {
  await test.create(archivedOrdersTable, archivedOrdersDefinition);
  const empty = [
    'contrato_id',
    'regras_ordem',
    'notificacoes_ordem',
    'logs_eventos_ordem',
    'metadados_participante',
    'logs_eventos_participante',
  ];
  await test.add(
    archivedOrdersTable,
    `(SELECT *, '${ownCpf}' AS cliente_requisitante_id, now() AS data_criacao, 'concluida' AS status_ordem,
        ['x'] AS cliente_participante_id,
        ordem_id || versao AS hash_versao, now() + to_hours(versao) AS arquivado_em, ${empty.map((name) => `NULL::VARCHAR AS ${name}`).join(', ')}
      FROM (VALUES ('a', 'CRD01', 1, '{"valor_centavos": 100}'), ('a', 'CRD01', 2, '{"_atributos": {"valor_centavos": "125050"}}'),
        ('b', 'CRD01', 1, '{"valor_centavos": 1.5}'), ('c', 'CRD02', 1, '{}')) t (ordem_id, area_id, versao, metadados_ordem))`,
  );
  await declareViews(database.pool, [currentArchivedOrders]);

  const { rows, hiddenColumns } =
    await ask(`SELECT DISTINCT ordem_id, valor, v.cliente_requisitante_id, t.metadados_ordem
    FROM ordens.arquivadas_atuais v JOIN ${archivedOrdersTable} t USING (ordem_id) ORDER BY 1`);

  expect(rows).toEqual([
    ['a', '1250.50', '***.982.247-**', null],
    ['b', null, '***.982.247-**', null],
  ]);
  expect(hiddenColumns).toEqual([3]);
  expect(
    await learned('FROM ordens."ordens_arquivadas@@ordens.arquivadas_atuais", ordens.arquivadas_atuais'),
  ).toMatch(/^refused/);
});

it('finds a table by its description and by its columns, without accents, among those that the reader may read', async () => {
  const columns = [
    { name: 'taxa', type: 'double' },
    { name: 'uf', type: 'string' },
  ] as const;
  for (const [name, readers] of [
    ['silver.producao_mensal', 'lake'],
    ['silver.fechada', 'admin'],
  ] as const) {
    await test.create(name, { columns, owner: 'pipeline erp', readers });
    await declareDescriptions(test.lake, await loadTable(test.lake, name), {
      about: 'Contratos de crédito do ERP',
      columns: { taxa: { doc: 'Juros ao mês' } },
    });
  }
  const find = async (search: string) =>
    (await listLake(test.lake, policies, { reader: reader().principal, search })).map(
      ({ table, about, matches }) => ({ table, about, matches }),
    );
  const found = { table: 'silver.producao_mensal', about: 'Contratos de crédito do ERP' };

  expect(await find('PRODUÇÃO')).toEqual([{ ...found, matches: [] }]);
  expect(await find('credito juros')).toEqual([
    { ...found, matches: [{ name: 'taxa', about: 'Juros ao mês' }] },
  ]);
  expect(await find('taxa')).toHaveLength(1);
  expect(await find('juros consórcio')).toEqual([]);
});
