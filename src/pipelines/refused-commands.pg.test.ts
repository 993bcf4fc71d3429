// @module-tag slow

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { listRuns } from '../platform/jobs/runs.ts';
import { openPoll } from '../platform/jobs/work.ts';
import { definePipeline } from './define.ts';
import type { Pipeline } from './definition/declaration.ts';
import { pipelineRun } from './jobs.ts';
import { loadPipelines, pipelineNamed } from './registry.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let day = 0;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
});
afterEach(() => vi.unstubAllEnvs());
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const nextDay = (): void => fixture.setClock(new Date(Date.UTC(2024, 0, ++day, 12)).toISOString());

const make = (name: string, total: string): Pipeline =>
  definePipeline({
    name,
    about: 'a list',
    source: {
      kind: 'custom',
      name,
      read: async () => ({ body: Buffer.from(`[{"id":${day}}]`), address: 'test', next: null }),
    },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: { type: 'int' } }, key: ['id'] },
    gold: [
      { name, key: ['k'], sql: `SELECT 1 AS k, ${total} AS n FROM silver.${name}` },
      { name: `${name}_both`, key: ['id'], sql: `SELECT id, n FROM silver.${name}, gold.${name}` },
    ],
  });

it.each([
  ['column', 'sum(idd)'],
  ['syntax', 'sum(id'],
])('a worker leaves the %s typo of a command alone until the next scheduled run', async (name, typo) => {
  nextDay();
  await fixture.run(make(name, 'sum(id)'));
  nextDay();
  await expect(fixture.run(make(name, typo))).rejects.toThrow(`gold.${name}`);
  const before = await listRuns(database.pool);

  vi.stubEnv('LASTRO_RUN_TRIGGER', 'schedule');
  await fixture.run(make(name, typo), { layer: 'gold' });
  expect(await listRuns(database.pool)).toEqual(before);

  nextDay();
  await expect(fixture.run(make(name, typo))).rejects.toThrow(`gold.${name}`);
});

it('a worker builds a refused model once its SQL has changed', async () => {
  await expect(fixture.run(make('fixed', 'sum(idd)'))).rejects.toThrow('idd');

  vi.stubEnv('LASTRO_RUN_TRIGGER', 'schedule');
  await fixture.run(make('fixed', 'count(*)::INT'), { layer: 'gold' });

  expect(await fixture.rows('gold.fixed', 'n')).toEqual([{ n: 1 }]);
});

it('a window that a command failed to load waits for the next scheduled time', async () => {
  const { folder } = fixture;
  await writeFile(
    join(folder, 'down.mjs'),
    `export default ({ definePipeline }) => definePipeline({
      name: 'down',
      about: 'a list',
      source: { kind: 'custom', name: 'down', read: async () => ({ body: Buffer.from('{'), address: 'test', next: null }) },
      windows: { full: true, every: 'day' },
      silver: { columns: { id: { type: 'int' } }, key: ['id'] },
    });`,
  );
  const enqueue = vi.fn<Jobs['enqueue']>();
  const poll = () =>
    openPoll(
      {
        db: database.pool,
        clock: fixture.deps.clock,
        jobs: { enqueue } as unknown as Jobs,
        folder,
        home: folder,
        missingAddress: ({ name }) => (name === 'down' ? undefined : 'UNSET'),
      },
      pipelineRun,
    )();
  const { windows } = await fixture.run(pipelineNamed(await loadPipelines(folder, folder), 'down'));
  expect(windows).toMatchObject([{ state: 'failed' }]);

  await poll();
  expect(enqueue).not.toHaveBeenCalled();

  nextDay();
  await poll();
  expect(enqueue).toHaveBeenCalledOnce();
});
