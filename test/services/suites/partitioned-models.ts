/** The property that a partitioned model equals a full build after every refresh, for any engine. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import type { Pool } from 'pg';
import { expect } from 'vitest';
import { consolidate } from '../../../src/consolidate/consolidate.ts';
import { parseDomain } from '../../../src/consolidate/domains/models.ts';
import { defaultLimits } from '../../../src/consolidate/limits.ts';
import { openSource } from '../../../src/consolidate/listing/source.ts';
import {
  type Change,
  commit,
  compactTable,
  loadTable,
  openUpsert,
  type PartitionReport,
  writeDataFiles,
} from '../../../src/lake/lake.ts';
import { expireSnapshots } from '../../../src/lake/maintenance/expire.ts';
import { allRows, inTimeZone, openDuckDb } from '../../../src/platform/duckdb/session.ts';
import { runTransforms } from '../../../src/transforms/run.ts';
import type { PipelineFixture } from '../builders/pipelines.ts';
import { openTransforms } from '../builders/transforms.ts';
import {
  type RandomQuery,
  randomQueries,
  randomSale,
  randomZone,
  rowsSql,
  type Sale,
} from './partitioned-queries.ts';

type Model = RandomQuery & { readonly zone: string | undefined };

const facts = fc.constantFrom('vendas' as const, 'estornos' as const);
const fewSales = fc.uniqueArray(randomSale, { selector: ({ id }) => id, minLength: 1, maxLength: 2 });
const manySales = fc.uniqueArray(randomSale, { selector: ({ id }) => id, minLength: 8, maxLength: 12 });

const change = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constantFrom('upsert', 'rewrite', 'delete', 'append'),
      table: facts,
      rows: fewSales,
    }),
  },
  { weight: 4, arbitrary: fc.record({ kind: fc.constantFrom('events'), rows: fewSales }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('compact', 'redeliver'), table: facts }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('rollback', 'expire', 'store'), table: facts }) },
);

type SourceChange = typeof change extends fc.Arbitrary<infer Value> ? Value : never;

const modelsOf = (count: number, hasEvents: boolean): fc.Arbitrary<Model[]> =>
  fc.array(
    fc.tuple(randomQueries({ hasEvents }), randomZone).map(([query, zone]) => ({ ...query, zone })),
    { minLength: count, maxLength: count },
  );

export type Size = { readonly files: number; readonly domains: number; readonly nights: number };

const randomHistory = ({ files, domains, nights }: Size) =>
  fc.record({
    files: modelsOf(files, false),
    domains: modelsOf(domains, true),
    first: fc.record({ vendas: manySales, estornos: manySales, events: manySales }),
    nights: fc.array(
      fc.record({
        changes: fc.array(change, { minLength: 1, maxLength: 3 }),
        /** The number of builds that commit before the refresh is killed. */
        killedAfter: fc.option(fc.nat(files - 1), { freq: 2 }),
      }),
      { minLength: nights, maxLength: nights },
    ),
  });

/** The reference: the sources' rows as plain lists. */
type Truth = { vendas: Sale[]; estornos: Sale[]; lojas: object[]; events: object[] };

/** A model that names no time zone is built in the installation's. */
const fullBuilds = async (
  truth: Truth,
  models: readonly (Model & { name: string })[],
  installationZone: string | undefined,
): Promise<object[][]> => {
  await using session = await openDuckDb({ threads: 1 });
  const { connection } = session;
  for (const table of ['vendas', 'estornos', 'lojas'] as const)
    await connection.run(`CREATE TABLE ${table} AS ${rowsSql(table, truth[table])}`);
  await connection.run(
    `CREATE TABLE events AS SELECT unnest('${JSON.stringify(truth.events)}'::JSON::JSON[]) AS payload`,
  );

  return await Array.fromAsync(models, async ({ name, sql, zone }) => {
    await inTimeZone(connection, zone ?? installationZone, () =>
      connection.run(`CREATE TABLE ${name} AS ${sql.replace(/\$(?=\w)/g, '')}`),
    );
    return allRows(connection, `SELECT p, k, x FROM ${name} ORDER BY ALL`);
  });
};

/** A pool on which a build dies inside its commit, once `builds` others have committed. */
const killedPool = (pool: Pool, builds: number): Pool => {
  let left = builds;
  const withMethod = <T extends object>(target: T, name: string, method: unknown): T =>
    new Proxy(target, {
      get: (_, key) => {
        const value: unknown = key === name ? method : Reflect.get(target, key);
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });

  return withMethod(pool, 'connect', async () => {
    const client = await pool.connect();
    return withMethod(client, 'query', async (sql: string, values?: unknown[]) => {
      const result = await client.query(sql, values);
      if (String(sql).includes('UPDATE sql_models SET hash') && left-- === 0) throw new Error('killed');
      return result;
    });
  });
};

type Folder = Awaited<ReturnType<typeof openTransforms>>;

/** Makes upserts write delete files, which they do only for data files that are too large to rewrite. */
const padded = (rows: string): string =>
  `SELECT *, false AS vazio FROM (${rows}) UNION ALL BY NAME SELECT -1 - range::INT AS id, true AS vazio FROM range(20001)`;

/** Applies a change to the lake and to the reference. Returns whether the manual lets it compute all partitions. */
const applyChange = async (
  { deps, put }: Folder,
  { space, truth, undo }: { space: string; truth: Truth; undo: Map<string, Sale[]> },
  change: Exclude<SourceChange, { kind: 'events' }>,
): Promise<boolean> => {
  const name = `${space}.${change.table}`;
  const table = await loadTable(deps.lake, name);
  const apply = (each: Change) => commit(deps, { fence: 'none' }, [each]);
  const before = truth[change.table];
  undo.set(table.metadata['current-snapshot-id'] ?? '', before);

  const rows = 'rows' in change ? change.rows : [];
  const others = before.filter(({ id }) => !rows.some((row) => row.id === id));
  const given = `(${rowsSql(change.table, rows)})`;
  switch (change.kind) {
    case 'append':
      truth[change.table] = [...before, ...rows];
      await apply({ table, append: await writeDataFiles(deps, table, given) });
      return false;
    case 'upsert': {
      truth[change.table] = [...others, ...rows];
      await using upsert = await openUpsert(deps, table, { key: ['id'], keys: given });
      await apply(await upsert.write({ add: given }));
      return false;
    }
    case 'delete':
      truth[change.table] = others;
      await apply({
        table,
        deleteWhere: [{ column: 'id', op: 'in', values: rows.map(({ id }) => id) }],
        using: deps,
      });
      return false;
    case 'rewrite':
    case 'redeliver':
      truth[change.table] = [...others, ...rows];
      await put(name, storedSql(change.table, truth[change.table]));
      return false;
    case 'compact':
      await compactTable(deps, name);
      return false;
    case 'store':
      truth.lojas = [...truth.lojas.slice(1), { id: before.length % 4, regiao: undo.size }];
      await put(`${space}.lojas`, rowsSql('lojas', truth.lojas));
      return true;
    case 'expire':
      await expireSnapshots(deps.lake, name, { olderThan: new Date(Date.now() + 1_000) });
      return true;
    case 'rollback': {
      const { snapshots, 'current-snapshot-id': current } = table.metadata;
      const parent = snapshots.find((each) => each['snapshot-id'] === current)?.['parent-snapshot-id'] ?? '';
      if (!snapshots.some((each) => each['snapshot-id'] === parent)) return false;

      truth[change.table] = undo.get(parent) ?? [];
      await apply({ table, rollbackTo: parent });
      return true;
    }
  }
};

const storedSql = (table: 'vendas' | 'estornos', rows: readonly Sale[]): string =>
  table === 'vendas' ? padded(rowsSql(table, rows)) : rowsSql(table, rows);

const fileText = (space: string, { sql, zone }: Model, isDomain: boolean): string => {
  const query = sql
    .replaceAll('$vendas', `(FROM ${space}.vendas WHERE vazio IS NOT TRUE)`)
    .replace(/\$(?=\w)/g, `${space}.`);
  const header = `-- partition: p\n${zone ? `-- zone: ${zone}\n` : ''}`;
  if (!isDomain) return `${header}${query}`;

  // A domain needs a key without nulls.
  const id =
    "concat_ws('/', coalesce(CAST(p AS VARCHAR), ''), row_number() OVER (PARTITION BY p ORDER BY k, x))";
  return `${header}-- key: id\nSELECT *, ${id} AS id FROM (${query}) AS t`;
};

type History = ReturnType<typeof randomHistory> extends fc.Arbitrary<infer Value> ? Value : never;

/** Returns how many refreshes computed only some partitions. */
const followHistory = async (fixture: PipelineFixture, space: string, history: History): Promise<number> => {
  const files = history.files.map((model, at) => ({ ...model, name: `f${at}` }));
  const domains = history.domains.map((model, at) => ({ ...model, name: `d${at}` }));
  const texts = files.map((model) => [`${space}/${model.name}.sql`, fileText(space, model, false)]);
  await using folder = await openTransforms(fixture, Object.fromEntries(texts));

  const truth: Truth = {
    ...history.first,
    lojas: [1, 2, 3].map((id) => ({ id, regiao: id % 2 })),
    events: [],
  };
  for (const table of ['vendas', 'estornos'] as const)
    await folder.put(`${space}.${table}`, storedSql(table, truth[table]));
  await folder.put(`${space}.lojas`, rowsSql('lojas', truth.lojas));

  const inbox = join(fixture.folder, space);
  await mkdir(inbox);
  const deliver = async (rows: readonly Sale[]): Promise<void> => {
    const events = [...rows.map((row) => ({ ...row, tipo: 'venda' })), { tipo: 'outro' }];
    truth.events.push(...events);
    await writeFile(
      join(inbox, `${truth.events.length}.jsonl`),
      events.map((each) => `${JSON.stringify(each)}\n`).join(''),
    );
  };
  const consolidation = {
    ...fixture.deps,
    limits: { ...defaultLimits, memoryBytes: 8e9 },
    domains: domains.map((model) => parseDomain(`${model.name}.sql`, fileText(space, model, true))),
  };
  const refresh = async (): Promise<{ table: string; partitions?: PartitionReport | undefined }[]> => {
    const source = await openSource(inbox, { region: 'sa-east-1' });
    const consolidated = await consolidate(consolidation, { source, table: `${space}.eventos` });
    const outcomes = await folder.run();
    expect(outcomes.flatMap(({ error }) => error ?? [])).toEqual([]);
    return [...consolidated.domains, ...outcomes];
  };

  await deliver(history.first.events);
  await refresh();

  const models = [...files, ...domains];
  const undo = new Map<string, Sale[]>();
  let partial = 0;
  for (const { changes, killedAfter } of history.nights) {
    let mayComputeAll = false;
    for (const each of changes) {
      if (each.kind === 'events') await deliver(each.rows);
      else mayComputeAll = (await applyChange(folder, { space, truth, undo }, each)) || mayComputeAll;
    }

    if (killedAfter !== null) {
      const deps = { ...folder.deps, pool: killedPool(folder.deps.pool, killedAfter) };
      await runTransforms(deps, { names: [], signal: new AbortController().signal }).catch((error: unknown) =>
        expect(error).toHaveProperty('message', 'killed'),
      );
    }

    const outcomes = await refresh();
    const expected = await fullBuilds(truth, models, fixture.lake.zone?.name);
    for (const [at, { name, sql, isLocal }] of models.entries()) {
      expect(await fixture.rows(`${space}.${name}`, 'p, k, x'), sql).toEqual(expected[at]);

      const { partitions } = outcomes.find(({ table }) => table === `${space}.${name}`) ?? {};
      if (isLocal && !mayComputeAll) expect(partitions?.computedAll, sql).toBeUndefined();
      if (partitions?.computed !== undefined) partial++;
    }
  }
  return partial;
};

/**
 * Refreshes random SQL files and domains after random changes of their sources, some of them after a killed run. Each
 * table must equal a full build on a plain DuckDB, and a query that the manual calls incremental must not compute all.
 */
export const partitionedModelsEqualFullBuilds = async (
  fixture: PipelineFixture,
  { histories, ...size }: Size & { readonly histories: number },
): Promise<void> => {
  let [cases, partial] = [0, 0];
  const property = fc.asyncProperty(randomHistory(size), async (history) => {
    partial += await followHistory(fixture, `caso${cases++}`, history);
  });

  await fc.assert(property, { numRuns: histories, endOnFailure: true, unbiased: true });
  expect(partial).toBeGreaterThan(histories * size.nights);
};
