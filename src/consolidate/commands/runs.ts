import { refreshReaders } from '../../lake/lake.ts';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { findRun, listRuns, type Run } from '../../platform/jobs/runs.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { withDeps } from '../dependencies.ts';
import { latestDomains } from '../remembered.ts';
import { previewRollback, rollbackRun } from '../rollback.ts';
import { consolidateKinds, type Summary } from '../runs.ts';
import { declaredOptions } from './consolidate.ts';

/** `lastro consolidate runs` */
export const runsCommand = async (
  context: CliContext,
  { table, json }: { table?: string; json?: boolean },
): Promise<void> => {
  const found = await listRuns(await context.postgres(), { kinds: consolidateKinds, subject: table });
  const runs = found.map(tableRun);
  await writeOutput(context, json, runs, runs.map(showRun).join('\n') || 'No runs.');
};

/** Converts a run to its `--json` form. */
const tableRun = (run: Run) => {
  const { runId, subject: table, kind, source, state, startedAt, finishedAt, error } = run;
  const counts = run.counts as Summary | null;
  const snapshotId = counts?.snapshotId ?? null;
  return { runId, table, kind, source, state, startedAt, finishedAt, counts, snapshotId, error };
};

const showRun = ({ runId, state, table, startedAt, counts, error }: ReturnType<typeof tableRun>): string => {
  const outcome = counts
    ? `${plainCount(counts.rows, 'row')}, ${counts.quarantined} quarantined, ${plainCount(counts.duplicates, 'duplicate')}`
    : (error ?? '');
  return [runId, state.padEnd(11), startedAt.toISOString(), table, outcome].join('  ');
};

/** Returns the folder of domains that a run's table is usually refreshed from. */
const usualDomains = async (context: CliContext, runId: string): Promise<string | undefined> => {
  const db = await context.postgres();
  const run = await findRun(db, runId);
  if (!run) return undefined;

  const entry = declaredOptions(context, run.subject);
  return entry.source === undefined ? latestDomains(db, run.subject) : entry.domains;
};

/** `lastro consolidate rollback` */
export const rollbackCommand = async (
  context: CliContext,
  runId: string,
  { domains, dryRun, json }: { domains?: string; dryRun?: boolean; json?: boolean },
): Promise<void> =>
  withDeps(context, { domains: domains ?? (await usualDomains(context, runId)) }, async (deps) => {
    const undone = dryRun
      ? await previewRollback(deps, runId)
      : await rollbackRun(deps, { runId, signal: context.signal });
    if (!dryRun) await deps.deliver?.(context.signal);

    const action = dryRun ? `Dry run: rolling back ${runId} would remove` : `Rolled back ${runId}: removed`;
    const text = `${action} ${plainCount(undone.rows, 'row')} from ${undone.table} and ${plainCount(undone.quarantined, 'quarantine entry', 'quarantine entries')}.`;
    const stale = await refreshReaders(context, deps, dryRun ? [] : [undone.table]);
    await writeOutput(context, json, { ...undone, ...stale.fields }, text + stale.text);
  });

/** `lastro consolidate feedback` */
export const feedbackCommand = (context: CliContext, { domains }: { domains?: string }): Promise<void> =>
  withDeps(context, { domains }, async ({ deliver }) => {
    if (!deliver) throw new ExpectedError('KAFKA_BROKERS is not set; set it to host:port');
    const delivered = await deliver(context.signal);
    await write(context.stdout, `${JSON.stringify(delivered)}\n`);
    if (delivered.error !== undefined) context.setExitCode(1);
  });
