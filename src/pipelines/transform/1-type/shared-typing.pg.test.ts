// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../../test/services/servers/postgres.ts';
import { definePipeline } from '../../define.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { withSession } from '../../session.ts';
import { assistTyping } from './shared-typing.ts';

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

/**
 * Each page forms its own batch. The new fields of the first two pages map to the same column name, and the
 * third page has an invalid value.
 */
const pages = [
  [{ id: 1, nomeSocial: 'a' }],
  [{ id: 2, nome_social: 'b' }],
  [{ id: 'x' }, { id: 3, outro: 'c' }],
];

const large = (name: string, records: readonly object[][] = pages): Pipeline =>
  definePipeline({
    name,
    about: 'large answers',
    source: {
      kind: 'custom',
      name: 'large',
      read: async ({ next }) => {
        const page = Number(next ?? 0);
        const body = Buffer.from(JSON.stringify(records[page]).padEnd(8_500_000));
        return { body, address: 'test', next: page < 2 ? String(page + 1) : null };
      },
    },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: { type: 'int' } }, key: ['id'], budget: { rows: 1 } },
  });

it('a run produces the same tables and report whether or not a second worker converts some of its batches', async () => {
  const [alone, shared] = [large('sozinho'), large('dividido')];
  const assist = (pipeline: Pipeline, runId: string): Promise<number> =>
    withSession(fixture.deps, (session) =>
      assistTyping({ ...fixture.deps, session, pipelines: [pipeline] }, runId, new AbortController().signal),
    );
  const request = async (runId: string): Promise<void> => {
    const outdated = definePipeline({ ...shared, silver: { ...shared.silver, newest: ['id'] } });
    await expect(assist(outdated, runId)).rejects.toThrow('a different definition');
    expect(await assist(shared, runId)).toBe(3);
  };
  const runs = [await fixture.run(alone), await fixture.run(shared, {}, { assistance: { max: 1, request } })];
  const [first, second] = runs.map(({ windows: [window] }) => ({ ...window?.report, seconds: 0 }));
  expect(second).toEqual(first);
  expect(first).toMatchObject({ records: 4, added: 3, quarantined: 1 });
  const columns = '* EXCLUDE (captura_id, valido_desde)';
  expect(await fixture.rows('silver.dividido', columns)).toEqual(
    await fixture.rows('silver.sozinho', columns),
  );
  expect(await fixture.rows('silver.dividido_quarentena', 'registro')).toEqual([{ registro: '{"id":"x"}' }]);
  expect(await Array.fromAsync(fixture.lake.store.list('warehouse/lastro_work/'))).toEqual([]);
});

it('a key that ends one ordered batch and starts the next gives one row', async () => {
  const overlapping = large('fronteira', [[{ id: 1 }, { id: 2 }], [{ id: 2 }, { id: 3 }], [{ id: 4 }]]);

  await fixture.run(overlapping, {}, { assistance: { max: 1, request: async () => {} } });

  expect(await fixture.rows('silver.fronteira', 'id')).toHaveLength(4);
});
