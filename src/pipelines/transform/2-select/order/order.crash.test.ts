import { it } from 'vitest';
import { silverEqualsTruth } from '../../../../../test/crash/source-truth.ts';
import { pipelineFixture } from '../../../../../test/services/builders/pipelines.ts';
import { testDatabase } from '../../../../../test/services/servers/postgres.ts';

it('silver matches the source for any page size, page cap, record order, skipped day and repeated day', async () => {
  await using opened = new AsyncDisposableStack();
  const database = await testDatabase();
  opened.defer(database.drop);
  const fixture = await pipelineFixture(database.pool);
  opened.defer(fixture.close);
  await silverEqualsTruth(fixture, 40, 1);
}, 1_800_000);
