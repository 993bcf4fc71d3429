import type { Pool } from 'pg';
import { z } from 'zod';
import { isRecord } from '../platform/columns/json.ts';
import { Problem } from '../platform/http/problem.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { withoutValues } from '../platform/jobs/outcomes/run-errors.ts';
import type { RetryRules } from '../platform/jobs/run-kinds.ts';
import { listRuns, type Run } from '../platform/jobs/runs.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { type RunKindName, type RunSummary, type RunView, runKinds } from './schema.ts';

export type RunDeps = {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly jobs: Pick<Jobs, 'enqueue'>;
  readonly runKinds: Readonly<Record<RunKindName, RetryRules>>;
};

export type FlowRun = Run & { readonly kind: RunKindName };

export const isFlowRun = (run: Run): run is FlowRun => runKinds.some((kind) => kind === run.kind);

/** The counts that add up to the rows that a run wrote. */
const rowCounts: Record<RunKindName, readonly string[]> = {
  pipeline: ['added'],
  transform: ['records'],
  load: ['rows'],
  consolidate: ['rows'],
  archive: ['archived'],
};

const countsOf = ({ counts }: Run): Record<string, number> =>
  Object.fromEntries(
    Object.entries(isRecord(counts) ? counts : {}).flatMap(([name, value]) =>
      typeof value === 'number' ? [[name, value]] : [],
    ),
  );

const windowSchema = z.object({ from: z.string(), to: z.string() });

export const runSummary = (run: FlowRun): RunSummary => {
  const counts = countsOf(run);
  const written = rowCounts[run.kind].flatMap((name) => counts[name] ?? []);
  const window = windowSchema.safeParse(run.details['window']);

  return {
    runId: run.runId,
    kind: run.kind,
    name: run.subject,
    source: run.source,
    ...(window.success && run.kind === 'pipeline' && { window: window.data }),
    state: run.state,
    trigger: run.trigger,
    startedBy: run.startedBy,
    startedAt: run.startedAt.toISOString(),
    finishedAt: run.finishedAt?.toISOString() ?? null,
    rows: written.length === 0 ? null : written.reduce((sum, rows) => sum + rows),
    quarantined: counts['quarantined'] ?? 0,
    error: run.error && withoutValues(run.error),
  };
};

const retryState = async ({ db, runKinds: rules }: RunDeps, run: FlowRun): Promise<RunView['retry']> => {
  if (run.state !== 'failed' && run.state !== 'cancelled') return 'not_failed';
  if (!rules[run.kind].hasInput(run)) return 'no_input';
  if (!rules[run.kind].overwrites(run)) return 'possible';

  const [done] = await listRuns(db, { kinds: [run.kind], subject: run.subject, state: 'done', limit: 1 });
  return done && done.startedAt >= run.startedAt ? 'would_overwrite' : 'possible';
};

export const runView = async (deps: RunDeps, run: FlowRun): Promise<RunView> => ({
  ...runSummary(run),
  counts: countsOf(run),
  progress: run.progress,
  retry: await retryState(deps, run),
});

const refusals = {
  not_failed: 'Only a failed or cancelled run can be retried.',
  no_input: 'The input of this run was not stored. Run its command again.',
  would_overwrite:
    'This run replaces the table, which a later run has written. Use `lastro runs retry` if that is intended.',
};

/**
 * Queues a failed or cancelled run again with its original options. A second retry is harmless, because runs skip
 * what is already loaded.
 * @throws Problem `conflict`
 */
export const retryRun = async (
  deps: RunDeps,
  run: FlowRun,
  who: { by: string; requestId: string },
): Promise<void> => {
  const state = await retryState(deps, run);
  if (state !== 'possible') throw new Problem('conflict', refusals[state]);

  const { db, clock, jobs } = deps;
  const detail = { kind: run.kind, subject: run.subject };
  await recordAudit(db, { at: clock(), ...who, action: 'run.retry', resource: run.runId, detail });
  await deps.runKinds[run.kind].retry({ pool: db, jobs }, run, who.by);
};
