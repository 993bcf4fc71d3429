import { planPipeline } from '../../src/pipelines/plan.ts';
import { runPipeline } from '../../src/pipelines/run.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { pipelineFixture } from '../services/builders/pipelines.ts';
import { changedCrashPipeline, crashApi, crashPipeline } from './pipeline-crash-inputs.ts';

// Runs a pipeline, or plans a changed model, and kills its own process. Arguments: <database url> <fixture
// folder> <failpoint> <nth hit> <clock> [plan]
const [url = '', folder = '', dieAt, nth, clock = '', what = 'run'] = process.argv.slice(2);
const pool = openPool({ url });
const pipeline = what === 'plan' ? changedCrashPipeline : crashPipeline;
const fixture = await pipelineFixture(pool, {
  api: crashApi(() => new Date(clock)),
  pipelines: [pipeline],
  at: clock,
  folder,
});
let met = 0;
const deps: typeof fixture.deps = {
  ...fixture.deps,
  failpoint: (point) => {
    if (point === dieAt && ++met === Number(nth)) process.kill(process.pid, 'SIGKILL');
  },
};
if (what === 'plan') await planPipeline(deps, pipeline);
else await runPipeline(deps, pipeline, { signal: new AbortController().signal });
await fixture.close();
await pool.end();
