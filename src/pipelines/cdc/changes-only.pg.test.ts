// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { definePipeline } from '../define.ts';
import type { Pipeline } from '../definition/declaration.ts';
import type { RunOptions } from '../run.ts';
import { pgCursorSource } from './pg-cursor.ts';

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

/** Creates a table of 100 rows, each a day older than the one before, and a pipeline that has loaded it. */
const loadedTable = async (name: string, windows: Pipeline['windows'], overlap = '10 minutes') => {
  await database.pool.query(
    `CREATE TABLE ${name} (id bigint PRIMARY KEY, valor numeric(14,2), atualizado timestamptz NOT NULL);
     INSERT INTO ${name} SELECT i, 1000 + i, now() - i * interval '1 day' FROM generate_series(1, 100) i`,
  );
  const pipeline = definePipeline({
    name,
    about: 'credit contracts',
    source: pgCursorSource({ urlFrom: 'ERP_URL', table: name, cursor: 'atualizado', overlap }),
    windows,
    silver: {
      columns: {
        id: { type: 'long' },
        valor: { type: 'decimal(14,2)' },
        atualizado: { type: 'timestamptz' },
      },
      key: ['id'],
    },
  });

  let minute = 10;
  const run = async (options: Partial<RunOptions> = { refill: true }) => {
    fixture.setClock(`2024-01-10T02:${minute++}:00Z`);
    const [window] = (await fixture.run(pipeline, options, { env: { ERP_URL: database.url } })).windows;
    return window?.error ?? window?.report;
  };
  await run({});
  return { run, count: async () => (await fixture.rows(`silver.${name}`)).length };
};

it.each([
  ['full', { full: true, every: 'day' }],
  ['daily', [{ every: 'day', from: '2024-01-01' }]],
] as const)('a cursor source with %s windows keeps the rows that did not change', async (name, windows) => {
  const { run, count } = await loadedTable(`contratos_${name}`, windows);
  const update = (rows: number) =>
    database.pool.query(
      `UPDATE contratos_${name} SET valor = valor + 1, atualizado = now() WHERE id <= ${rows}`,
    );

  await update(5);
  expect(await run()).toMatchObject({ restated: 5, removed: 0 });
  await update(60);
  expect(await run()).toMatchObject({ restated: 60, removed: 0 });
  expect(await count()).toBe(100);

  await run({ rebuild: true });
  expect(await count()).toBe(100);
});

it('the first run after an upgrade restores the rows that release 0.5.0 removed', async () => {
  const { run, count } = await loadedTable('antiga', { full: true, every: 'day' });
  await database.pool.query('UPDATE antiga SET valor = valor + 1, atualizado = now() WHERE id <= 60');
  await run();
  // That release took every read for a full list, and recorded no columns.
  await database.pool.query(
    `UPDATE pipeline_sets SET progress = progress - 'columns' || '{"isEveryRow": true}' WHERE pipeline = 'antiga'`,
  );
  await run({ rebuild: true });
  expect(await count()).toBe(60);

  expect(await run()).toMatchObject({ added: 40, removed: 0 });
  expect(await run()).toMatchObject({ records: 60 });
});

it('a cursor source whose overlap covers the whole table is still a full list', async () => {
  const { run, count } = await loadedTable('inteira', { full: true, every: 'day' }, '100 years');
  await database.pool.query('DELETE FROM inteira WHERE id > 97');

  expect(await run()).toMatchObject({ removed: 3 });
  await run({ rebuild: true });
  expect(await count()).toBe(97);
});
