import type { Jobs } from '../../platform/jobs/jobs.ts';
import { endRun, listRuns } from '../../platform/jobs/runs.ts';
import { releaseLease } from '../../platform/ledger/leases.ts';
import { planMail } from '../../platform/messaging/mail.ts';
import { postMessage } from '../../platform/messaging/outbox.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { timeInBrazil } from '../../shared/brazil-time.ts';
import { newId } from '../../shared/ids.ts';
import { maskText } from '../../shared/mask.ts';
import { type Report, type ReportFailure, type ReportFile, reportColumns, reportKind } from '../report.ts';
import { type Claim, enqueueReportJob, fenceOf, hasQueued } from './queue.ts';

export type EndingDeps = {
  readonly jobs: Pick<Jobs, 'enqueue'>;
  /** The API's public URL, such as `https://desk.example`, without a trailing slash. */
  readonly publicUrl: string;
};

export type Ending =
  | { readonly status: 'completed'; readonly file: ReportFile; readonly expiresAt: Date }
  | { readonly status: 'failed'; readonly failure: ReportFailure };

const endSql = `
  UPDATE relatorios SET status_relatorio = $3, motivo_falha = $4, mensagem_falha = $5, objeto = $6, linhas = $7,
    bytes = $8, hash_sha256 = $9, tipo_conteudo = $10, snapshot_id = $11,
    expira_em = $12, terminado_em = $13, cobertura = $14, leituras = $15, tabela_negada = $16, erro_consulta = $17
  WHERE relatorio_id = $1 AND execucao = $2 AND status_relatorio IN ('na_fila', 'em_andamento') RETURNING ${reportColumns}`;

/**
 * Finishes a report; this is its commit point. One transaction makes the file downloadable and adds the audit
 * row, the notifications, and a job for the client's next queued report. Returns null, leaving the report
 * unchanged, if it was cancelled or another execution has claimed it.
 */
export const endReport = async (
  deps: EndingDeps,
  tx: Tx,
  { id, execution, ending, at }: Claim & { ending: Ending; at: Date },
): Promise<Report | null> => {
  await releaseLease(tx, fenceOf({ id, execution }));
  const file = ending.status === 'completed' ? ending.file : null;
  const failure = ending.status === 'failed' ? ending.failure : null;
  const { rows } = await tx.query<Report>(endSql, [
    id,
    execution,
    ending.status === 'completed' ? 'concluido' : 'falha',
    failure?.reason ?? null,
    failure?.message ?? null,
    file?.key ?? null,
    file?.rows ?? null,
    file?.bytes ?? null,
    file?.sha256 ?? null,
    file?.contentType ?? null,
    file?.snapshotId ?? null,
    ending.status === 'completed' ? ending.expiresAt : null,
    at,
    file ? JSON.stringify(file.coverage) : null,
    file?.reads ? JSON.stringify(file.reads) : null,
    failure?.table ?? null,
    failure?.code ? JSON.stringify({ code: failure.code, params: failure.params }) : null,
  ]);
  const [report] = rows;
  if (!report) return null;
  await recordAudit(tx, {
    at,
    by: 'lastro',
    action: `report.${ending.status}`,
    resource: id,
    detail: file ? { rows: file.rows, sha256: file.sha256 } : { reason: failure?.reason },
  });
  await notifyEnd(deps, tx, report, at);
  if (await hasQueued(tx, report)) await enqueueReportJob(deps.jobs, tx);
  return report;
};

export type Cancelling = {
  readonly at: Date;
  readonly by: string;
  readonly requestId?: string | undefined;
  /**
   * The purpose to record in the audit trail for the cancellation. Default: the purpose given when the report
   * was requested.
   */
  readonly purpose?: string | undefined;
};

/**
 * Cancels an unfinished report and its run. Its worker can no longer commit, and notices within seconds. A
 * finished report is left unchanged.
 */
export const cancelOpen = async (
  { jobs }: Pick<EndingDeps, 'jobs'>,
  tx: Tx,
  report: Report,
  { at, by, requestId, purpose = report.purpose }: Cancelling,
): Promise<void> => {
  await releaseLease(tx, fenceOf(report));
  const { rowCount } = await tx.query(
    `UPDATE relatorios SET status_relatorio = 'cancelado', terminado_em = $2
     WHERE relatorio_id = $1 AND status_relatorio IN ('na_fila', 'em_andamento')`,
    [report.id, at],
  );
  if (rowCount !== 1) return;
  const running = await listRuns(tx, { kinds: [reportKind], subject: report.id, state: 'running' });
  for (const { runId } of running)
    await endRun(tx, runId, { state: 'cancelled', cancelledBy: by, error: `cancelled by ${by}` });
  await recordAudit(tx, {
    at,
    by,
    action: 'report.cancel',
    resource: report.id,
    requestId,
    detail: { purpose: maskText(purpose) },
  });
  if (await hasQueued(tx, report)) await enqueueReportJob(jobs, tx);
};

/**
 * Queues the webhook and e-mail for a finished report. Neither contains the data, and their links require
 * authorization.
 */
export const notifyEnd = async (
  { jobs, publicUrl }: EndingDeps,
  tx: Tx,
  report: Report,
  at: Date,
): Promise<void> => {
  const { email, callbackUrl } = report.notify;
  const link = `${publicUrl}/v1/reports/${report.id}`;
  if (callbackUrl !== undefined) {
    const id = newId('msg', at);
    const type = `report.${report.status}`;
    const body = JSON.stringify({
      type,
      id,
      reportId: report.id,
      kind: report.request.kind,
      rows: report.file?.rows ?? null,
      bytes: report.file?.bytes ?? null,
      sha256: report.file?.sha256 ?? null,
      expiresAt: report.expiresAt?.toISOString() ?? null,
      failure: report.failure,
      link,
      endedAt: at.toISOString(),
    });
    await postMessage({ jobs }, tx, { id, type, orderKey: report.id, areaId: null, body, at, callbackUrl });
  }
  // E-mails link to the portal, where a person can sign in; the API would only reject a browser.
  const page = `${publicUrl}/portal/relatorios/${report.id}`;
  if (email !== undefined) await planMail(jobs, tx, { to: email, ...mailOf(report, page) }, at);
};

const mailOf = (report: Report, link: string): { id: string; subject: string; text: string } => {
  const done = report.status === 'completed';
  const id = `${report.id}.${report.execution}`;
  const until = report.expiresAt ? ` até ${timeInBrazil(report.expiresAt)} (horário de Brasília)` : '';
  const body = done
    ? `O relatório ${report.id} está pronto. O arquivo pode ser baixado${until}, por quem tem acesso a ele:\n\n${link}`
    : `O relatório ${report.id} não pôde ser gerado. O motivo está em:\n\n${link}`;
  return {
    id,
    subject: done ? 'Seu relatório está pronto' : 'Seu relatório não pôde ser gerado',
    text: `${body}\n\nPor segurança, esta mensagem não contém dados. Mensagem automática; não responda.\n`,
  };
};
