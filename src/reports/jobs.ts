import { ExpectedError } from '../platform/errors.ts';
import type { Jobs, Queue } from '../platform/jobs/jobs.ts';
import type { RetryRun } from '../platform/jobs/run-kinds.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import {
  maintainReports,
  pseudonymizeRequests,
  type ReportHousekeepingDeps,
  removeOrphans,
} from './housekeeping.ts';
import { enqueueReportJob, leaseSeconds, reportQueue } from './requests/queue.ts';
import { type RunDeps, runReport } from './requests/run.ts';
import type { SubmitDeps } from './requests/submit.ts';
import { submitScheduledReports } from './schedules.ts';

const once = { retryLimit: 0, retryDelaySeconds: 1, retryDelayMaxSeconds: 1, expireInSeconds: 3_000 };

/** Queue for time-sensitive housekeeping: requeuing waiting reports and expiring files. */
const housekeepingQueue: Queue<object> = { ...once, name: 'report-housekeeping', role: 'desk' };

/**
 * Queue that submits scheduled reports. It is separate because thousands may be due at once and would delay
 * housekeeping.
 */
const schedulesQueue: Queue<object> = { ...once, name: 'report-schedules', role: 'desk' };

/** Queue for the orphan sweep, which lists the whole reports folder. */
const orphansQueue: Queue<object> = { ...once, name: 'report-orphans', role: 'desk' };

/** All report queues. Every process that enqueues or works on them must declare them. */
export const reportQueues: readonly Queue<object>[] = [
  reportQueue,
  housekeepingQueue,
  schedulesQueue,
  orphansQueue,
];

/**
 * Requeues a failed or cancelled report with its original request and id.
 * @throws ExpectedError if the report is unfinished, completed, or already pseudonymized
 */
export const retryReport: RetryRun = ({ pool, jobs }, { subject: id }, by) =>
  transaction(pool, async (tx) => {
    const { rowCount } = await tx.query(
      `UPDATE relatorios SET status_relatorio = 'na_fila', motivo_falha = NULL, mensagem_falha = NULL, tentativas = 0,
         repetido_por = $2, nao_antes = now(), iniciado_em = NULL, terminado_em = NULL, aviso_lido_em = NULL
       WHERE relatorio_id = $1 AND status_relatorio IN ('falha', 'cancelado')
         AND NOT jsonb_path_exists(pedido, '$.parameters.* ? (@ starts with "pes_")')
         AND pedido->'query'->'statements' IS DISTINCT FROM '[]'`,
      [id, by],
    );
    if (rowCount !== 1)
      throw new ExpectedError(
        `only a recently failed or cancelled report can be retried; see lastro report status ${id}`,
        1,
      );
    await recordAudit(tx, { at: new Date(), by, action: 'report.retry', resource: id });
    await enqueueReportJob(jobs, tx);
  });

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
