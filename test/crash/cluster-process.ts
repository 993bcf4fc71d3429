import { openConfiguredLake } from '../../src/lake/lake.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { changingTable } from '../services/builders/changing-table.ts';
import { pipelineFixture } from '../services/builders/pipelines.ts';

// Merges a pipeline's pending API responses into silver on the configured cluster, and kills its own process
// at the silver commit. Arguments: <pipeline> <folder>
const [name = '', folder = ''] = process.argv.slice(2);
const config = parseConfig(process.env);
const pool = openPool({ url: config.DATABASE_URL ?? '' });
const { lake } = await openConfiguredLake({ config, pool });
const fixture = await pipelineFixture(pool, { lake, folder });
const failpoint = (point: string): void => {
  if (point === 'at-silver-commit') process.kill(process.pid, 'SIGKILL');
};
await fixture.run(changingTable(fixture, name).pipeline, { windows: [] }, { failpoint });
