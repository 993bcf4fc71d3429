import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type TestLake, testLake } from '../../test/services/builders/lake.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { startTrinoServer, type TrinoServer } from '../../test/services/servers/trino-server.ts';
import { openDuckDbEngine } from '../lake/engines/duckdb.ts';
import { openTrinoEngine } from '../lake/engines/trino.ts';
import { openFileCache } from '../lake/file-cache.ts';
import { parseTableName } from '../lake/iceberg/catalog.ts';
import { currentSchema } from '../lake/iceberg/metadata.ts';
import { loadTable } from '../lake/iceberg/tables.ts';
import { trinoRules } from '../lake/policies/engine-rules.ts';
import { guardTables } from '../lake/policies/guard-tables.ts';
import { readPolicies } from '../lake/policies/policies.ts';
import type { LakeEngine, QueryOptions } from '../lake/query/engine.ts';
import type { SqlValue } from '../lake/result-rows.ts';
import { lakeTables } from './export/tables.ts';
import { deskViews } from './views.ts';

let database: TestDatabase;
let lake: TestLake;
let trino: TrinoServer;
let duckdb: LakeEngine;
let reader: QueryOptions;

const requesters = [
  '52998224725',
  '12ABC34501DE35',
  'Ana ana@banco.example (11) 98765-4321',
  'x 529.982.247-25',
];

beforeAll(async () => {
  database = await testDatabase();
  lake = await testLake(database.pool);
  for (const [name, definition] of Object.entries(lakeTables)) await lake.create(name, definition);
  await lake.add(
    'gold.envelopes',
    `(SELECT 'ord_' || i AS envelope_id, 'A' || i % 3 AS area_id, TIMESTAMPTZ '2026-01-31 23:30:00-03' + i * INTERVAL 7 HOUR AS data_criacao,
        CASE WHEN i % 7 = 0 THEN 'em_processamento' WHEN i % 4 = 0 THEN 'falha' ELSE 'concluido' END AS status_envelope,
        'p' || i % 2 AS plataforma_id, 'digital' AS meio_assinatura_id, (${JSON.stringify(requesters).replaceAll('"', "'")})[1 + i % 4] AS requisitante_id,
        'pessoa_fisica' AS tipo_requisitante, 1 AS numero_participantes,
        CASE WHEN i % 7 = 0 THEN NULL ELSE i % 4 <> 0 END AS coro_completo, CASE WHEN i % 4 = 0 THEN 'no_grouping' END AS motivo_falha
      FROM range(200) t(i))`,
  );
  await lake.add(
    'gold.areas',
    `(SELECT 'A' || i AS area_id, 'S' AS sigla_area, '1' AS centro_custo, 'Área ' || i AS nome_area FROM range(2) t(i))`,
  );
  await lake.add(
    'gold.etapas_envelope',
    `(SELECT 'ord_' || i AS envelope_id, 'A' || i % 3 AS area_id, 1 AS ordem, 'processamento' AS etapa, NULL::VARCHAR AS parceiro,
        TIMESTAMPTZ '2026-01-31 23:30:00-03' + i * INTERVAL 1 HOUR AS inicio, inicio + i * INTERVAL 1 SECOND AS fim, i * 1000 AS duracao_ms
      FROM range(200) t(i))`,
  );
  await lake.add(
    'gold.consultas_parceiros',
    `(SELECT DATE '2026-01-31' AS dia, 'powers' AS parceiro, 'assembly' AS fluxo, 'A' || i % 3 AS area_id, 'ok' AS resultado, 100 AS ate_ms,
        i AS consultas, 90 * i AS duracao_ms, (0.2 * i)::DECIMAL(18, 6) AS custo FROM range(1, 9) t(i))`,
  );
  const policies = await readPolicies();
  const tables = await Promise.all(
    Object.keys(lakeTables).map(async (name) => ({
      name: parseTableName(name),
      schema: currentSchema((await loadTable(lake.lake, name)).metadata),
    })),
  );
  trino = await startTrinoServer(database.url, lake.folder, {
    rules: trinoRules(policies, tables, 'lake'),
    groups: { test: 'lastro-admin', ana: 'lastro-lake,area-A1', rui: 'lastro-lake,areas-all' },
  });
  const cache = await openFileCache({
    store: lake.lake.store,
    folder: join(lake.folder, 'c'),
    maxBytes: 1e9,
  });
  duckdb = openDuckDbEngine({ open: async () => ({ lake: lake.lake, cache }) });
  const ana = { scopes: new Set(['lake:read']), areas: new Set(['A1']), granted: new Set<string>() };
  reader = { guard: guardTables(policies, ana, async () => {}) };
}, 1_800_000);
afterAll(async () => {
  await duckdb.close();
  await trino.stop();
  await lake.close();
  await database.drop();
});

/** Runs a query, and returns its rows as sorted JSON strings. */
const rows = async (engine: LakeEngine, sql: string, options?: QueryOptions): Promise<string[]> =>
  (await Array.fromAsync(engine.query(sql, options)))
    .flatMap((batch): SqlValue[][] => [...batch.rows])
    .map((row) => JSON.stringify(row))
    .sort();

const inTrino = async (sql: string, user = 'ana'): Promise<string[]> => {
  const engine = openTrinoEngine({ url: trino.url, user, catalog: 'lake' });
  try {
    return await rows(engine, sql);
  } finally {
    await engine.close();
  }
};

describe('a real Trino with access rules generated from the policies', () => {
  it.each(deskViews)('Trino returns the same rows as DuckDB for the view $name', async ({ sql }) => {
    const expected = await rows(duckdb, sql, reader);
    expect(expected.length).toBeGreaterThan(0);
    expect(await inTrino(sql)).toEqual(expected);
  });

  it('Trino shows a bank area only its own rows, and masks personal columns as DuckDB does', async () => {
    const sql = 'SELECT envelope_id, requisitante_id FROM gold.envelopes';
    const expected = await rows(duckdb, sql, reader);
    expect(await inTrino(sql)).toEqual(expected);
    expect(expected.join()).not.toContain('52998224725');
    expect(await inTrino('SELECT count(*) FROM gold.envelopes', 'rui')).toEqual(['[200]']);
  });

  it('Trino denies access that none of the generated access rules grants', async () => {
    await expect(inTrino('SELECT count(*) FROM gold.envelopes', 'ze')).rejects.toThrow('Access Denied');
    await expect(inTrino('SELECT * FROM gold."envelopes$partitions"')).rejects.toThrow('Access Denied');
  });
});
