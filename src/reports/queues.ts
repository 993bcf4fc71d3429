import { ExpectedError } from '../platform/errors.ts';
import type { Queue } from '../platform/jobs/jobs.ts';
import type { RetryRun } from '../platform/jobs/run-kinds.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { enqueueReportJob, reportQueue } from './requests/queue.ts';

const once = { retryLimit: 0, retryDelaySeconds: 1, retryDelayMaxSeconds: 1, expireInSeconds: 3_000 };

/** Queue for time-sensitive housekeeping: requeuing waiting reports and expiring files. */
export const housekeepingQueue: Queue<object> = { ...once, name: 'report-housekeeping', role: 'desk' };

/**
 * Queue that submits scheduled reports. It is separate because thousands may be due at once and would delay
 * housekeeping.
 */
export const schedulesQueue: Queue<object> = { ...once, name: 'report-schedules', role: 'desk' };

/** Queue for the orphan sweep, which lists the whole reports folder. */
export const orphansQueue: Queue<object> = { ...once, name: 'report-orphans', role: 'desk' };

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
