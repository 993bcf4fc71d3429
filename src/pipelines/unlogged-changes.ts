/**
 * Rows can join or leave a table without a record in its log, as when a partition is attached or dropped. The read
 * that detects this marks its capture set. The mark stays until silver matches the table, so it survives a killed run.
 */

import { ExpectedError } from '../platform/errors.ts';
import { trackRun } from '../platform/jobs/runs.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { type Comparison, compareWithSource } from './compare/compare.ts';
import { isCorrectable } from './due-checks.ts';
import type { LeasedPipeline, WindowOutcome } from './load-window.ts';
import { newRun, runDetails } from './runs.ts';
import { clearWorkspace } from './transform/workspace.ts';

/** Returns the ids of the merged capture sets that have the mark. */
export const markedSets = async (db: Db, pipeline: string): Promise<string[]> => {
  const { rows } = await db.query<{ setId: string }>(
    `SELECT set_id AS "setId" FROM pipeline_sets
     WHERE pipeline = $1 AND state = 'merged' AND progress -> 'layout' ? 'hasUnloggedChanges'`,
    [pipeline],
  );
  return rows.map(({ setId }) => setId);
};

export const clearMarks = async (db: Db, setIds: readonly string[]): Promise<void> => {
  await db.query(
    `UPDATE pipeline_sets SET progress = progress #- '{layout,hasUnloggedChanges}' WHERE set_id = ANY ($1)`,
    [setIds],
  );
};

type Finding =
  { readonly kind: 'equal' | 'correctable' } | { readonly kind: 'refused'; readonly error: ExpectedError };

/** Compares silver with the table. The caller must not hold the pipeline's lease. */
export const findUnloggedChanges = async (
  { deps, pipeline, session }: Pick<LeasedPipeline, 'deps' | 'pipeline' | 'session'>,
  signal: AbortSignal,
): Promise<Finding> => {
  const tools = { ...deps, session: await session() };
  let comparison: Comparison;
  try {
    comparison = await compareWithSource(tools, pipeline, signal);
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof ExpectedError) {
      return { kind: 'refused', error };
    }
    throw error;
  } finally {
    await clearWorkspace(tools.session);
  }

  const { missing, extra, changed } = comparison.differences;
  if (missing.count + extra.count + changed.count === 0) {
    return { kind: 'equal' };
  }
  if (isCorrectable(pipeline, comparison)) {
    return { kind: 'correctable' };
  }

  const message = `${extra.count} of ${comparison.rows.silver} rows have left the source with their partitions, and silver still has them. Attach the partitions again, or remove the rows with: lastro pipeline backfill ${pipeline.name} --remove-missing`;
  return { kind: 'refused', error: new ExpectedError(message, 1) };
};

/** Records a failed run, so that the pipeline's status and alerts show that silver does not match the table. */
export const recordRefusal = async (held: LeasedPipeline, error: ExpectedError): Promise<WindowOutcome> => {
  const { deps, pipeline } = held;
  const record = newRun(pipeline.name, 'silver', runDetails(deps, pipeline));
  let runId = '';

  await trackRun({ ...deps, ...held }, record, (run) => {
    runId = run.runId;
    return Promise.reject(error);
  }).catch((thrown: unknown) => (thrown === error ? undefined : Promise.reject(thrown)));

  return {
    runId,
    cadence: 'silver',
    from: null,
    to: null,
    state: 'failed',
    report: {},
    error: error.message,
  };
};
