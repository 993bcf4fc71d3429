import { commit, findTable } from '../../lake/lake.ts';
import { runLease, runLeaseTtlMs } from '../../platform/jobs/runs.ts';
import { holderName } from '../../platform/ledger/leases.ts';
import { newId } from '../../shared/ids.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { whenFree } from '../gold/gold.ts';
import { checkCommitted, qualityNotices } from '../transform/checks.ts';
import type { LazySession } from '../transform/session.ts';
import { silverTable } from '../transform/silver-tables.ts';
import type { PipelineDeps } from '../types.ts';
import { dueChecks, recordOutcomes } from './outcomes.ts';
import { qualityChanges, stageQuality } from './quality-tables.ts';

/**
 * Runs the checks that no merge has covered: those on gold, and those added since silver last changed. Returns a
 * message for each one that failed.
 */
export const runDueChecks = async (
  deps: PipelineDeps,
  session: LazySession,
  pipeline: Pipeline,
): Promise<string[]> => {
  const checks = await dueChecks(deps.pool, pipeline);
  if (checks.length === 0 || !(await findTable(deps.lake, silverTable(pipeline.name)))) return [];

  const tools = { ...deps, session: await session() };
  const lease = { pool: deps.pool, name: runLease('checks', pipeline.name), holder: holderName('checks') };
  return whenFree({ ...lease, ttlMs: runLeaseTtlMs }, async ({ fence }) => {
    const report = await checkCommitted(tools, pipeline, checks);
    const staged = await stageQuality(
      tools,
      { runId: newId('run', deps.clock()), pipeline: pipeline.name },
      report,
    );

    await commit(deps, { fence }, qualityChanges(staged), (tx) => recordOutcomes(tx, pipeline, [report]));
    return qualityNotices(report);
  });
};
