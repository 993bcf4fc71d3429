// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { loadTable } from '../lake/iceberg/tables.ts';
import { removeOrphans } from '../lake/maintenance/expire.ts';
import type { Pipeline } from './definition/declaration.ts';
import { definePipeline } from './definition/define.ts';
import { ContractError } from './errors.ts';
import type { Failpoint } from './fault-injection.ts';
import { planPipeline } from './plan.ts';
import type { PipelineDeps } from './types.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: () => jsonResponse([1, 2, 3].map((id) => ({ id, valor: `${id}.50` }))),
  });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

let made = 0;
const newPipeline = (): Pipeline => {
  const name = `ensaio${++made}`;
  return definePipeline({
    name,
    about: 'a model that changes',
    source: { kind: 'http', base: { env: 'X', default: 'http://127.0.0.1:9' }, path: '/all' },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: { type: 'int' }, valor: { type: 'decimal(10,2)' } }, key: ['id'] },
    gold: [
      {
        name: `${name}_total`,
        sql: `SELECT CAST(1 AS INTEGER) AS um, CAST(sum(valor) AS DECIMAL(38,2)) AS soma FROM silver.${name}`,
        key: ['um'],
      },
    ],
  });
};

/** Changes the SQL of the pipeline's silver table: one row gets another value, and a column is added. */
const changed = (pipeline: Pipeline, contract: Pipeline['silver']['contract'] = {}): Pipeline =>
  definePipeline({
    ...pipeline,
    silver: {
      ...pipeline.silver,
      contract,
      sql: "SELECT _registro, id, CAST(CASE WHEN id = 2 THEN 9 ELSE valor END AS DECIMAL(10,2)) AS valor, 'x' AS nota FROM registros",
    },
  });

const tablesOf = ({ name }: Pipeline) => [`silver.${name}`, `gold.${name}_total`];
const metadataOf = async (table: string) => (await loadTable(fixture.lake, table)).metadata;
const refsOf = async (table: string) => Object.keys((await metadataOf(table)).refs);
const later = (hours: number) => ({ ...fixture.lake, clock: () => new Date(Date.now() + hours * 3_600_000) });
const plan = (pipeline: Pipeline, deps: Partial<PipelineDeps> = {}) =>
  planPipeline({ ...fixture.deps, pipelines: [pipeline], ...deps }, pipeline);

const difference = [{ difference: { changed: 3, same: 0 } }, { difference: { changed: 1 } }];

describe('planPipeline with a changed model', () => {
  it('planning a changed model writes the proposed rows to queryable scratch branches, and drops the branches afterwards', async () => {
    const pipeline = newPipeline();
    await fixture.run(pipeline);
    const [silver = '', gold = ''] = tablesOf(pipeline);
    const before = [await metadataOf(silver), await metadataOf(gold)];
    const seen: unknown[] = [];
    const told = await plan(changed(pipeline), {
      failpoint: async (point) => {
        if (point !== 'before-drop') return;
        const [, branch = ''] = await refsOf(silver);
        const engine = await fixture.deps.engine();
        const sql = `SELECT s.id, s.valor, s.nota, g.soma FROM ${silver} s AT (VERSION => '${branch}'), ${gold} g AT (VERSION => '${branch}') WHERE id = 2`;
        for await (const { rows } of engine.query(sql)) seen.push(...rows);
        for await (const { rows } of engine.query(
          `SELECT * EXCLUDE (valido_desde, captura_id, hash_linha) FROM ${silver} WHERE id = 2`,
        )) {
          seen.push(...rows);
        }
      },
    });
    expect(told.changes).toMatchObject(difference);
    expect(seen).toEqual([
      [2, '9.00', 'x', '14.00'],
      [2, '2.50', 1],
    ]);
    for (const [index, table] of [silver, gold].entries()) {
      const { refs, snapshots, schemas, 'current-schema-id': schema } = await metadataOf(table);
      const old = before[index];
      expect({ refs, snapshots, schemas, schema }).toEqual({
        refs: old?.refs,
        snapshots: old?.snapshots,
        schemas: old?.schemas,
        schema: old?.['current-schema-id'],
      });
    }
    await fixture.run(changed(pipeline));
    expect(await fixture.rows(silver, 'id, valor, nota')).toMatchObject([
      {},
      { valor: '9.00', nota: 'x' },
      {},
    ]);
  });

  // pipelines.crash.test.ts covers every failpoint with real SIGKILLs.
  it('leaves the tables unchanged when planning is killed, and drops the leftover scratch branch after it expires', async () => {
    const pipeline = newPipeline();
    await fixture.run(pipeline);
    const [silver = '', gold = ''] = tablesOf(pipeline);
    const rows = await fixture.rows(silver);
    let dead = false;
    const { catalog } = fixture.lake;
    const alive = <T>(work: () => Promise<T>): Promise<T> =>
      dead ? Promise.reject(new Error('killed')) : work();
    const dying: PipelineDeps['lake'] = {
      ...fixture.lake,
      catalog: {
        list: (...args) => alive(() => catalog.list(...args)),
        load: (...args) => alive(() => catalog.load(...args)),
        swap: (...args) => alive(() => catalog.swap(...args)),
      },
    };
    const failpoint = (point: Failpoint): void => {
      if (dead || point !== 'after-scratch') return;
      dead = true;
      throw new Error('killed');
    };
    await expect(plan(changed(pipeline), { lake: dying, failpoint })).rejects.toThrow('killed');
    expect(await fixture.rows(silver)).toEqual(rows);
    const left = await refsOf(silver);
    expect(left).toEqual(['main', expect.stringMatching(/^scratch_/)]);

    // The leftover scratch branch could belong to a plan that is still running, so the next plan keeps it and
    // creates its own.
    expect((await plan(changed(pipeline))).changes).toMatchObject(difference);
    expect(await refsOf(silver)).toEqual(left);
    expect((await plan(changed(pipeline), { lake: later(7) })).changes).toMatchObject(difference);
    for (const table of [silver, gold]) {
      expect(await refsOf(table)).toEqual(['main']);
      await removeOrphans(later(1_000), table);
      expect((await removeOrphans(later(1_000), table, { dryRun: true })).files).toBe(0);
    }
    expect(await fixture.rows(silver)).toEqual(rows);
  });

  it('planning a schema change fails if the data contract freezes the table, as a real run would', async () => {
    const pipeline = newPipeline();
    await fixture.run(pipeline);
    const frozen = changed(pipeline, { table: 'freeze' });
    await expect(plan(frozen)).rejects.toThrow(ContractError);
    const [gold] = pipeline.gold ?? [];
    if (!gold) throw new Error('expected a gold table');
    const retyped = definePipeline({
      ...pipeline,
      gold: [{ ...gold, sql: gold.sql.replace('DECIMAL(38,2)', 'VARCHAR') }],
    });
    expect((await plan(retyped)).changes).toMatchObject([{ table: `gold.${gold.name}` }]);
    expect(await refsOf(`silver.${pipeline.name}`)).toEqual(['main']);
  });

  it('planning a changed model fails if the quarantine limit is exceeded or a blocking check fails, as a real run does', async () => {
    const pipeline = newPipeline();
    await fixture.run(pipeline);
    const { silver } = pipeline;
    const stricter = definePipeline({
      ...pipeline,
      silver: { ...silver, columns: { ...silver.columns, valor: { type: 'decimal(10,2)', json: 'number' } } },
    });
    const refused = '3 of 3 rows go to quarantine, and the budget allows 0';
    await expect(plan(stricter)).rejects.toThrow(refused);
    await expect(fixture.run(stricter)).rejects.toThrow(refused);
    const checked = definePipeline({
      ...changed(pipeline),
      checks: [{ kind: 'range', name: 'até 5', column: 'valor', max: 5, onFail: 'stop' }],
    });
    await expect(plan(checked)).rejects.toThrow('check "até 5" failed');
    await expect(fixture.run(checked)).rejects.toThrow('check "até 5" failed');
  });
});
