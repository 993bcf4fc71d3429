import type { Pipeline } from '../definition/declaration.ts';
import { type PipelinePlan, planPipeline } from '../plan.ts';
import type { RunOptions } from '../run.ts';
import { loadsSilver } from '../run.ts';
import { silverTable } from '../schema/silver-tables.ts';
import type { PipelineDeps } from '../types.ts';

/** Returns the plan of a run with these options, without running it. */
export const previewRun = async (
  deps: PipelineDeps,
  pipeline: Pipeline,
  { cadence, refill, rebuild, layer, limit }: Omit<RunOptions, 'signal' | 'windows'>,
): Promise<PipelinePlan> => {
  const whole = await planPipeline(deps, pipeline, {
    cadence,
    refill,
    rebuild: rebuild && loadsSilver(layer),
  });
  if (!loadsSilver(layer)) {
    // If the silver table's definition changed, omit the gold tables' row differences: they assume a silver
    // rebuild, which a gold-only run does not perform.
    const changes = whole.rebuild.length > 0 ? [] : whole.changes;
    return { ...firstWindows(whole, pipeline, 0), rebuild: [], changes };
  }
  const plan = firstWindows(whole, pipeline, limit);
  if (layer === undefined) return plan;
  const changes = plan.changes.filter(({ table }) => table === silverTable(pipeline.name));
  return { ...plan, goldChanged: [], changes, engines: [], runsOn: [] };
};

const firstWindows = (plan: PipelinePlan, pipeline: Pipeline, limit: number | undefined): PipelinePlan => {
  const windows = plan.windows.slice(0, limit);
  const calls = windows.reduce((sum, window) => sum + window.calls, 0);
  const expectedPages = calls === 0 ? 0 : Math.ceil((plan.expectedPages * calls) / plan.calls);
  return { ...plan, windows, calls, expectedPages, cost: expectedPages * (pipeline.costPerCall ?? 0) };
};
