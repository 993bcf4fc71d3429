// @module-tag slow

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { openPoll } from '../platform/jobs/work.ts';
import { pipelineRun } from './jobs.ts';
import { loadPipelines, pipelineNamed } from './registry.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let day = 0;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const nextDay = (): void => fixture.setClock(new Date(Date.UTC(2024, 0, ++day, 12)).toISOString());

it('a window that a command failed to load waits for the next scheduled time', async () => {
  const { folder } = fixture;
  nextDay();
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
