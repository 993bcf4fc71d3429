import { ExpectedError } from '../../platform/errors.ts';
import type { RunResult } from '../../platform/jobs/conclude-run.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { sumOf } from '../../shared/sum.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { readsFullLists } from '../definition/windows.ts';
import { abandonedWindows } from '../missing-windows.ts';
import { failingChecks } from '../quality/outcomes.ts';
import { loadsSilver, type PipelineRun, type RunOptions } from '../run.ts';
import { describeRejectedUpdates } from '../transform/rejected-updates.ts';

export type PipelineResult = RunResult & { readonly fields: PipelineRun & { readonly error?: string } };

/** The result of a pipeline that has loaded nothing. */
export const blankResult = (pipeline: string): PipelineResult => ({
  subject: pipeline,
  fields: { pipeline, windows: [], gold: [] },
});

/** Judges a pipeline's run. Each window has a run id; the result has that of the first failed one, or of the last. */
export const judgeRun = async (
  db: Db,
  pipeline: Pipeline,
  run: PipelineRun,
  { layer, cadence, limit }: Pick<RunOptions, 'layer' | 'cadence' | 'limit'>,
): Promise<PipelineResult> => {
  const { windows, goldFailures = [] } = run;
  const failed = windows.find(({ state }) => state === 'failed');
  const defersWindows = !loadsSilver(layer) || (limit !== undefined && windows.length >= limit);
  const checks = await failingChecks(db, pipeline);
  const quarantined = sumOf(windows, ({ report: { quarantined: all = 0, newEntries = all } }) =>
    Math.min(all, newEntries),
  );
  // These sentences explain the run's rejected updates, with a more exact remedy.
  const widened = windows.flatMap(({ report }) => report.incomplete ?? []);

  return {
    subject: pipeline.name,
    fields: run,
    forPass: quarantined > 0 ? { quarantined } : {},
    runId: (failed ?? windows.at(-1))?.runId,
    error: failed && new ExpectedError(failed.error ?? 'a window failed', 1),
    incomplete: [
      ...(defersWindows ? [] : await abandonedWindows(db, pipeline, { cadence })),
      ...widened,
      ...(run.outdated && !readsFullLists(pipeline) ? [`silver.${pipeline.name} has outdated rows`] : []),
      ...(!loadsSilver(layer) || widened.length > 0 ? [] : await describeRejectedUpdates(db, pipeline)),
      ...goldFailures.map(({ gold, owner }) => `gold.${gold} of pipeline ${owner} is stale`),
    ],
    critical: checks
      .filter(({ severity }) => severity === 'critical')
      .map(({ name }) => `${pipeline.name} fails the critical check "${name}"`),
  };
};
