// @module-tag slow

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { loadTable } from '../lake/iceberg/tables.ts';
import { readOnlyStore } from '../platform/store/store.ts';
import { definePipeline } from './define.ts';
import type { Pipeline } from './definition/declaration.ts';
import { ContractError } from './errors.ts';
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
const plan = (pipeline: Pipeline, deps: Partial<PipelineDeps> = {}) =>
  planPipeline({ ...fixture.deps, pipelines: [pipeline], ...deps }, pipeline);

const difference = [{ difference: { changed: 3, same: 0 } }, { difference: { changed: 1 } }];

describe('planPipeline with a changed model', () => {
  it('shows the changed rows of silver and gold, and writes neither to the store nor to the catalog', async () => {
    const pipeline = newPipeline();
    await fixture.run(pipeline);
    const before = await Array.fromAsync(tablesOf(pipeline), metadataOf);

    const { changes } = await plan(changed(pipeline), {
      lake: { ...fixture.lake, store: readOnlyStore(fixture.lake.store) },
    });

    expect(changes).toMatchObject(difference);
    expect(changes[0]?.difference.examples.changed).toEqual([
      { id: '1', nota: 'null → x' },
      { id: '2', valor: '2.50 → 9.00', nota: 'null → x' },
      { id: '3', nota: 'null → x' },
    ]);
    expect(await Array.fromAsync(tablesOf(pipeline), metadataOf)).toEqual(before);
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
    const refused = '3 of 3 rows go to quarantine, and the budget allows 1';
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
