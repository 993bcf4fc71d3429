import type { Pool } from 'pg';
import type { EnqueueOptions, Jobs, Queue } from '../../platform/jobs/jobs.ts';
import { runLease } from '../../platform/jobs/run-lease.ts';
import { acquireLease, type Fence, releaseLease } from '../../platform/ledger/leases.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { Owner, ReportLimits } from '../limits.ts';
import { type Report, reportColumns, reportKind } from '../report.ts';

/**
 * The report queue. A job does not name a report: the worker picks the next one in fair order. Fairness
 * therefore does not depend on job order, and a lost or duplicate job costs only a table lookup.
 */
export const reportQueue: Queue<object> = {
  name: reportKind,
  role: 'desk',
  retryLimit: 10,
  retryDelaySeconds: 2,
  retryDelayMaxSeconds: 60,
  // The job timeout is longer than any report may take: REPORT_MAX_SECONDS is at most five hours.
  expireInSeconds: 6 * 3_600,
  urgent: true,
};

/**
 * Duration of a report's lease: how long other processes must wait before taking over a dead process's
 * report.
 */
export const leaseSeconds = 20;

const pickLock = 5_278_000_061;

/** Queues a job, which generates whichever report is next in the fair order. */
export const enqueueReportJob = (
  jobs: Pick<Jobs, 'enqueue'>,
  tx: Tx,
  options: EnqueueOptions = {},
): Promise<void> => jobs.enqueue(tx, reportQueue, {}, options);

export type Claim = Pick<Report, 'id' | 'execution'>;

/**
 * Returns the lease name and fencing token of a claimed report. The token is the report's execution number.
 */
export const fenceOf = ({ id, execution }: Claim): Fence => ({
  name: runLease(reportKind, id),
  token: BigInt(execution),
});

/** SQL for the running reports whose lease is still held. */
export const runningReportsSql = `
  SELECT relatorio_id, cliente_id, solicitante FROM relatorios
  JOIN leases ON name = ('${runLease(reportKind, '')}' || relatorio_id) COLLATE "default"
  WHERE status_relatorio = 'em_andamento' AND holder IS NOT NULL AND expires_at > clock_timestamp()`;

// Picks the next report. Among the owners (API clients or portal users) who have pending reports and are
// below their concurrency limit, it prefers the owner with the fewest running reports, then the owner served
// longest ago, and takes that owner's oldest report. A running report without a lease belongs to a dead
// process and can be picked too. The first attempt at a named report need not wait; see `Caller.reserves`.
const pickSql = `
  WITH em_curso AS MATERIALIZED (${runningReportsSql})
  SELECT r.relatorio_id FROM relatorios r
  LEFT JOIN vez_relatorios v USING (cliente_id, solicitante)
  LEFT JOIN (SELECT cliente_id, solicitante, count(*) AS n FROM em_curso GROUP BY cliente_id, solicitante) c
    USING (cliente_id, solicitante)
  WHERE (r.status_relatorio = 'na_fila' AND (r.nao_antes <= $1 OR r.relatorio_id = $3::text AND r.tentativas = 0)
      OR r.status_relatorio = 'em_andamento' AND r.relatorio_id NOT IN (SELECT relatorio_id FROM em_curso))
    AND coalesce(c.n, 0) < $2
    AND ($3::text IS NULL OR r.relatorio_id = $3)
  ORDER BY coalesce(c.n, 0), v.ultima_vez NULLS FIRST, r.relatorio_id
  LIMIT 1`;

const claimSql = `
  UPDATE relatorios SET status_relatorio = 'em_andamento', execucao = $2, tentativas = tentativas + 1,
    iniciado_em = coalesce(iniciado_em, $3)
  WHERE relatorio_id = $1 RETURNING ${reportColumns}`;

/**
 * Claims the next report in fair order, or the named one if it is available; null if there is none. Claims
 * are serialised, or two workers could both pick the same client.
 */
export const claimReport = async (
  {
    db,
    clock,
    limits,
    holder,
  }: {
    readonly db: Pool;
    readonly clock: () => Date;
    readonly limits: Pick<ReportLimits, 'runningPerClient'>;
    readonly holder: string;
  },
  leaseMs: number,
  id?: string,
): Promise<Report | null> =>
  transaction(db, async (tx) => {
    await tx.query('SELECT pg_advisory_xact_lock($1)', [pickLock]);
    const now = clock();
    const { rows: picked } = await tx.query<{ relatorio_id: string }>(pickSql, [
      now,
      // A report that a CLI user is waiting for is exempt from the per-client limit.
      id === undefined ? limits.runningPerClient : 1_000_000,
      id ?? null,
    ]);
    if (!picked[0]) return null;
    const taken = await acquireLease(tx, {
      name: runLease(reportKind, picked[0].relatorio_id),
      holder,
      ttlMs: leaseMs,
    });
    // The previous holder renewed its expired lease just after the report was picked.
    if (!taken.acquired) return null;
    const claimed = [picked[0].relatorio_id, String(taken.lease.token), now];
    const [report] = (await tx.query<Report>(claimSql, claimed)).rows;
    if (!report) return null;
    await tx.query(
      `INSERT INTO vez_relatorios (cliente_id, solicitante, ultima_vez) VALUES ($1, $2, clock_timestamp())
       ON CONFLICT (cliente_id, solicitante) DO UPDATE SET ultima_vez = excluded.ultima_vez`,
      [report.clientId, report.subject],
    );
    return report;
  });

/**
 * Requeues a claimed report. `counts` is true for a failed attempt and false for an interruption. Returns
 * false if the claim was lost.
 */
export const requeue = async (
  tx: Tx,
  claim: Claim,
  { notBefore, counts }: { notBefore: Date; counts: boolean },
): Promise<boolean> => {
  await releaseLease(tx, fenceOf(claim));
  const { rowCount } = await tx.query(
    `UPDATE relatorios SET status_relatorio = 'na_fila', nao_antes = $3,
       tentativas = tentativas - CASE WHEN $4 THEN 0 ELSE 1 END
     WHERE relatorio_id = $1 AND execucao = $2 AND status_relatorio = 'em_andamento'`,
    [claim.id, claim.execution, notBefore, counts],
  );
  return rowCount === 1;
};

/**
 * Whether this API client or portal user has queued reports. Those may need a new job, because a job does
 * nothing while their owner is at the limit of concurrent reports.
 */
export const hasQueued = async (tx: Tx, { clientId, subject }: Owner): Promise<boolean> => {
  const { rows } = await tx.query<{ queued: boolean }>(
    `SELECT EXISTS (SELECT FROM relatorios
       WHERE cliente_id = $1 AND solicitante = $2 AND status_relatorio = 'na_fila') AS queued`,
    [clientId, subject],
  );
  return rows[0]?.queued === true;
};
