import type { Jobs } from '../platform/jobs/jobs.ts';
import { transaction } from '../platform/postgres/pool.ts';
import {
  maintainReports,
  pseudonymizeRequests,
  type ReportHousekeepingDeps,
  removeOrphans,
} from './housekeeping.ts';
import { housekeepingQueue, orphansQueue, schedulesQueue } from './queues.ts';
import { enqueueReportJob, leaseSeconds, reportQueue } from './requests/queue.ts';
import { type RunDeps, runReport } from './requests/run.ts';
import type { SubmitDeps } from './requests/submit.ts';
import { submitScheduledReports } from './schedules.ts';

export type ReportWorkDeps = RunDeps &
  ReportHousekeepingDeps &
  SubmitDeps & {
    readonly jobs: Jobs;
    /** Removes the work folders that killed processes left on this machine. */
    readonly removeDeadFolders?: () => Promise<unknown>;
    /** Returns a person's opaque id. */
    readonly idOf: (document: string) => string;
    /** Number of reports that this process generates concurrently. */
    readonly concurrency: number;
  };

/**
 * Processes report jobs until the job system is closed. `stop` requeues the reports in progress for another
 * process, because a large one would outlast the shutdown timeout.
 */
export const workOnReports = async (deps: ReportWorkDeps): Promise<{ stop: () => void }> => {
  const { jobs, db } = deps;
  const stopping = new AbortController();
  const runNextReport = async (attempt: number): Promise<void> => {
    const made = await runReport(deps, { signal: stopping.signal });
    // A dead process's job can be redelivered before its report's lease expires, so queue another job for
    // after the expiry.
    if (made === null && attempt > 0 && !stopping.signal.aborted)
      await transaction(db, (tx) => enqueueReportJob(jobs, tx, { afterSeconds: leaseSeconds }));
  };
  // Start one worker per concurrent report instead of fetching jobs in batches: a batch completes together,
  // so a small report would wait for a large one.
  for (let slot = 0; slot < deps.concurrency; slot++)
    await jobs.work(reportQueue, 1, (_, { attempt }) => runNextReport(attempt));
  await jobs.work(housekeepingQueue, 1, async () => {
    await maintainReports(deps);
  });
  await jobs.work(schedulesQueue, 1, async () => {
    await submitScheduledReports(deps);
  });
  await jobs.work(orphansQueue, 1, async () => {
    await deps.removeDeadFolders?.();
    await removeOrphans(deps);
    await pseudonymizeRequests(deps);
  });
  for (const queue of [housekeepingQueue, schedulesQueue]) await jobs.schedule({ queue, cron: '* * * * *' });
  await jobs.schedule({ queue: orphansQueue, cron: '41 * * * *' });
  return { stop: () => stopping.abort() };
};
