// @module-tag slow

import { afterAll, beforeAll, expect, it } from 'vitest';
import { changingTable, record } from '../../../test/services/builders/changing-table.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import type { Policies } from '../../lake/iceberg/policy-schema.ts';
import { setProperties } from '../../lake/iceberg/tables.ts';
import {
  commit,
  createTable,
  currentSchema,
  ensureTable,
  guardTables,
  loadTable,
  readPolicies,
  sourceProperty,
  staleModels,
  writeDataFiles,
} from '../../lake/lake.ts';
import { reviewPolicies } from '../../lake/policy-review.ts';
import { parseConfig } from '../../platform/config.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { definePipeline } from '../define.ts';
import { completeEarlierTables } from '../earlier-tables.ts';

let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

/** Adds an order to `gold.envelopes`, as the export of signature orders to the lake does. */
const addOrder = async (id: number): Promise<void> => {
  const { lake } = fixture;
  const table = await ensureTable(lake, 'gold.envelopes', { columns: [{ name: 'id', type: 'int' }] });
  await using session = await openDuckDb({ temporaryParent: fixture.folder });
  await commit(fixture.deps, { fence: 'none' }, [
    { table, append: await writeDataFiles({ lake, session }, table, `(SELECT ${id} AS id)`) },
  ]);
};

it('builds a gold model that reads only other gold tables, and refreshes it after any commit to them', async () => {
  const gold = [
    { name: 'ordens', key: ['n'], sql: 'SELECT count(*) AS n FROM gold.envelopes; -- all of them' },
    { name: 'dobro', key: ['n'], sql: 'SELECT 2 * n AS n FROM gold.ordens' },
  ];
  const table = changingTable(fixture, 'painel', { gold });
  expect((await table.take([record(1)])).gold.map(({ state }) => state)).toEqual(['waiting', 'waiting']);
  for (const id of [1, 2]) {
    await addOrder(id);
    await fixture.run(table.pipeline, { layer: 'gold' });
    expect(await fixture.rows('gold.dobro')).toEqual([{ n: String(2 * id) }]);
    expect((await staleModels(database.pool)).size).toBe(0);
  }
  // A commit that arrives during a build is not lost.
  await addOrder(3);
  let once = true;
  const put: typeof fixture.lake.store.put = async (key, ...rest) => {
    if (once && key.includes('gold/ordens')) {
      once = false;
      await addOrder(4);
    }
    return fixture.lake.store.put(key, ...rest);
  };
  await fixture.run(
    table.pipeline,
    { layer: 'gold' },
    { lake: { ...fixture.lake, store: { ...fixture.lake.store, put } } },
  );
  expect([...(await staleModels(database.pool)).keys()]).toEqual(['gold.ordens']);
  await fixture.run(table.pipeline, { layer: 'gold' });
  expect(await fixture.rows('gold.dobro')).toEqual([{ n: '8' }]);
});

it('refuses to overwrite a table owned by Lastro, another pipeline or another engine', async () => {
  const named = (name: string) =>
    changingTable(fixture, `usa_${name}`, { gold: [{ name, key: ['x'], sql: 'SELECT 1 AS x' }] });
  await addOrder(5);
  const { metadataLocation } = await loadTable(fixture.lake, 'gold.envelopes');
  await expect(named('envelopes').take([record(1)])).rejects.toThrow(
    "gold.envelopes: it is one of Lastro's own",
  );
  expect((await loadTable(fixture.lake, 'gold.envelopes')).metadataLocation).toBe(metadataLocation);
  // `gold.areas` is reserved for the order desk even before the desk has created that table.
  await expect(named('areas').take([record(1)])).rejects.toThrow("Lastro's own");

  const foreign = await createTable(fixture.lake, 'gold.alheia', { columns: [{ name: 'x', type: 'int' }] });
  await commit(fixture.deps, { fence: 'none' }, [{ table: foreign, replace: [], with: [], summary: {} }]);
  await expect(named('alheia').take([record(1)])).rejects.toThrow('it belongs to another writer');

  await changingTable(fixture, 'dona').take([record(1)]);
  await expect(changingTable(fixture, 'dona_historico').take([record(1)])).rejects.toThrow(
    'it belongs to pipeline dona',
  );
});

it('a new table is restricted to administrators unless its definition names the readers, and older tables keep their access', async () => {
  const engine = await fixture.deps.engine();
  const reads = async (policies: Policies, area: string, table: string): Promise<boolean> => {
    const reader = {
      scopes: new Set(['lake:read' as const]),
      areas: new Set([area]),
      granted: new Set<string>(),
    };
    const guard = guardTables(policies, reader, async () => {});
    return Array.fromAsync(engine.query(`SELECT * FROM ${table}`, { guard }))
      .then(
        () => true,
        (error: Error) =>
          expect(error.message).toMatch(/is restricted to (administrators|other areas)/) && false,
      )
      .then(Boolean);
  };
  const policies = await readPolicies();
  const table = changingTable(fixture, 'propostas', {
    gold: [{ name: 'resumo', key: ['id'], sql: 'SELECT id FROM silver.propostas' }],
  });
  await table.take([record(1)]);
  const all = [
    'silver.propostas',
    'silver.propostas_historico',
    'silver.propostas_quarentena',
    'gold.resumo',
  ];
  const readable = (area: string) => Array.fromAsync(all, (name) => reads(policies, area, name));
  const [none, every] = [all.map(() => false), all.map(() => true)];
  expect(await readable('CRD01')).toEqual(none);
  expect(() => parseConfig({ LAKE_DEFAULT_READERS: 'lake' })).toThrow(
    /LAKE_DEFAULT_READERS.*declare its readers/s,
  );

  // Remove the table properties that say who may read a table and which pipeline owns it, to simulate tables
  // created by release 0.2.
  for (const name of all)
    await setProperties(fixture.lake, name, { 'lastro.readers': null, 'lastro.owner': null });
  await table.take([record(2)]);
  expect(await readable('CRD02')).toEqual(none);
  expect((await reviewPolicies(fixture.lake, policies)).withoutReaders.toSorted()).toEqual(all.toSorted());

  // Nothing is due in this run.
  await fixture.run(definePipeline({ ...table.pipeline, readers: { areas: ['CRD01'] } }));
  expect([await readable('CRD01'), await readable('CRD02')]).toEqual([every, none]);
  expect((await reviewPolicies(fixture.lake, policies)).withoutReaders).toEqual([]);
  await fixture.run(table.pipeline);
  expect(await readable('CRD01')).toEqual(none);
});

it("completes an earlier release's lineage without a run, unless the SQL may not describe the stored rows", async () => {
  const { lake } = fixture;
  const mine = "FROM silver.antiga WHERE estado = 'a'";
  const gold = [
    { name: 'sem_linhagem', key: ['n'], sql: `SELECT count(*) AS n ${mine}` },
    { name: 'sem_constantes', key: ['id'], sql: `SELECT id ${mine}` },
    { name: 'sem_nome', key: ['id'], sql: `SELECT id, id + 1 ${mine}` },
    { name: 'editada', key: ['id'], sql: 'SELECT id FROM silver.antiga' },
  ];
  const table = changingTable(fixture, 'antiga', { gold });
  await table.take([record(1), record(2, 'b')]);
  const property = async (name: string, key: string) =>
    (await loadTable(lake, name)).metadata.properties[key];
  const lineages = () =>
    Array.fromAsync(gold, async ({ name }) =>
      JSON.parse((await property(`gold.${name}`, 'lastro.lineage')) ?? 'null'),
    );
  const built = await lineages();
  const layout = await property('silver.antiga', sourceProperty);

  await setProperties(lake, 'silver.antiga', { [sourceProperty]: null });
  for (const { name } of gold) await setProperties(lake, `gold.${name}`, { 'lastro.lineage': null });
  const withoutConstants = JSON.stringify([{ ...built[1][0], constants: undefined }]);
  await setProperties(lake, 'gold.sem_constantes', { 'lastro.lineage': withoutConstants });
  const edited = gold.map((each) => (each.name === 'editada' ? { ...each, sql: `SELECT id ${mine}` } : each));
  await completeEarlierTables({ lake, pool: database.pool }, [
    definePipeline({ ...table.pipeline, gold: edited }),
  ]);

  expect(built[0][0].constants).toEqual({ 'silver.antiga:estado': 'a' });
  expect(await lineages()).toEqual([built[0], built[1], null, null]);
  expect(await property('silver.antiga', sourceProperty)).toBe(layout);
  expect([...(await staleModels(database.pool)).keys()]).toEqual(
    expect.arrayContaining(['gold.sem_nome', 'gold.editada']),
  );
});

it("cuts a model's days in its zone, also to find the groups that changed, and stores the descriptions", async () => {
  // Record 1 is at 01:00 on 1 March in UTC, which is still February in São Paulo.
  const day = "CAST(TIMESTAMPTZ '2026-03-01 00:00:00+00' + to_hours(id) AS DATE)";
  const model = {
    key: ['dia'],
    sql: `SELECT ${day} AS dia, count(*) AS n FROM silver.cobrancas GROUP BY 1`,
    incremental: { column: 'dia', of: day },
  };
  const local = {
    ...model,
    name: 'por_dia_local',
    zone: 'America/Sao_Paulo',
    about: 'Cobranças por dia',
    columns: { n: { doc: 'Quantas' } },
  };
  const table = changingTable(fixture, 'cobrancas', { gold: [local, { ...model, name: 'por_dia_utc' }] });
  const described = async (name: string) => {
    const { metadata } = await loadTable(fixture.lake, name);
    return [
      metadata.properties['comment'],
      currentSchema(metadata).fields.find((field) => field.name === 'n')?.doc,
    ];
  };

  await table.take([record(1)]);
  await table.take([record(1), record(2)]);

  expect(await fixture.rows('gold.por_dia_local')).toEqual([{ dia: '2026-02-28', n: '2' }]);
  expect(await fixture.rows('gold.por_dia_utc')).toEqual([{ dia: '2026-03-01', n: '2' }]);
  expect(await described('gold.por_dia_local')).toEqual(['Cobranças por dia', 'Quantas']);
  expect(await described('silver.cobrancas')).toEqual([table.pipeline.about, undefined]);

  await fixture.run(
    definePipeline({
      ...table.pipeline,
      gold: [{ ...local, about: 'Por dia', columns: { n: { doc: 'Total' } } }],
    }),
    { layer: 'gold' },
  );
  expect(await described('gold.por_dia_local')).toEqual(['Por dia', 'Total']);
});
