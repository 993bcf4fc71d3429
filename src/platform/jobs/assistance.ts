import { messageOf } from '../../shared/errors.ts';
import { type CliContext, withOpened } from '../cli/context.ts';
import { transaction } from '../postgres/pool.ts';
import { enqueueRun, runQueue } from './run-kinds.ts';
import type { Assistance, assistKind } from './run-tasks.ts';

/**
 * Lets a command ask up to LAKE_ASSISTANTS workers to share its tasks. If asking fails, the command does all
 * the work itself.
 */
export const commandAssistance = (
  context: CliContext,
  kind: ReturnType<typeof assistKind>,
): Assistance | undefined => {
  const max = context.config().LAKE_ASSISTANTS;
  if (max === 0) return undefined;
  const request: Assistance['request'] = async (runId, count) => {
    const { openCommandJobs } = await import('./command-jobs.ts');
    const pool = await context.postgres();
    await withOpened(openCommandJobs(context, [runQueue(kind)]), (jobs) =>
      transaction(pool, async (tx) => {
        for (let slot = 1; slot <= Math.min(max, count); slot++)
          await enqueueRun(jobs, tx, kind, { runId, slot });
      }),
    ).catch((error: unknown) =>
      context.stderr.write(`could not request assistance from workers: ${messageOf(error)}\n`),
    );
  };
  return { max, request };
};
