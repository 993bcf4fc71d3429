/** A gold model that failed in a user's command stays stale, and workers must not take that for work of their own. */
import type { SqlModel } from '../../lake/lake.ts';
import { failedCommand, isUnattended } from '../../platform/jobs/retry-policy.ts';
import { runOrigin, runUnderLease } from '../../platform/jobs/runs.ts';
import { goldKind, pipelineKind } from '../runs.ts';
import type { PipelineDeps } from '../types.ts';

type Deps = Pick<PipelineDeps, 'pool' | 'clock'>;

/** A gold model and the name of its pipeline. */
type OwnedModel = { readonly name: string; readonly owner: string; readonly model: SqlModel };

/**
 * Whether this process is a worker's and must skip a model: a command failed on the same definition, and the
 * model's pipeline has had no scheduled run since.
 */
export const isLeftToUser = async ({ pool }: Deps, { name, owner, model }: OwnedModel): Promise<boolean> => {
  if (!isUnattended(runOrigin())) return false;
  const failed = await failedCommand(pool, { kind: goldKind, subject: name });
  if (failed?.details['codeHash'] !== model.hash) return false;

  const scheduled = await pool.query(
    `SELECT FROM runs WHERE kind = $1 AND subject = $2 AND trigger = 'schedule'
       AND seq > (SELECT seq FROM runs WHERE run_id = $3) LIMIT 1`,
    [pipelineKind, owner, failed.runId],
  );
  return scheduled.rowCount === 0;
};

/** Records a command's failure that came before the model's run began, such as a syntax error. */
export const recordRefusal = async (
  deps: Deps,
  { name, owner, model }: OwnedModel,
  error: Error,
): Promise<void> => {
  if (isUnattended(runOrigin())) return;
  const record = {
    kind: goldKind,
    subject: name,
    source: model.reads.join(', '),
    input: { pipeline: owner },
    details: { codeHash: model.hash },
  };
  // The caller reports the error itself.
  await runUnderLease(deps, record, () => Promise.reject(error)).catch(() => {});
};
