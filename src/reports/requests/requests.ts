import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { Problem } from '../../platform/http/problem.ts';
import { holderOf } from '../../platform/http/withdrawals.ts';
import type { Jobs } from '../../platform/jobs/jobs.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { SignUrl } from '../../platform/store/store.ts';
import { maskText } from '../../shared/mask.ts';
import type { ReportMaker } from '../contract.ts';
import type { Owner, ReportLimits } from '../limits.ts';
import {
  fileName,
  isEnded,
  isReportId,
  type Report,
  type ReportFile,
  type ReportStatus,
  reportColumns,
  statusSql,
} from '../report.ts';
import { mayAccessFile, rightsFor } from '../rights.ts';
import { isDownloadable, type ReportView, reportView } from '../view.ts';
import { cancelOpen } from './complete.ts';
import type { Caller } from './submit.ts';

export type OwnerDeps = {
  readonly db: Pool;
  readonly jobs: Pick<Jobs, 'enqueue'>;
  readonly clock: () => Date;
  readonly limits: Pick<ReportLimits, 'linkSeconds'>;
  readonly signedUrl: SignUrl;
  readonly maker?: Pick<ReportMaker, 'mayRepeat'>;
};

/**
 * Returns the owner whose reports the caller may access. Null means all reports, for the CLI operator, who
 * has database access anyway.
 */
const ownerOf = ({ principal, origin }: Caller): Owner | null => (origin === 'terminal' ? null : principal);

const notFound = (id: string): Problem => new Problem('not-found', `No such report: ${id}.`);

/**
 * Loads a report.
 * @throws Problem `not-found`, also for another owner's report, so that its existence is not revealed
 */
export const findReport = async (db: Db, owner: Owner | null, id: string): Promise<Report> => {
  if (!isReportId(id)) throw notFound(id);
  const { rows } = await db.query<Report>(
    `SELECT ${reportColumns} FROM relatorios
     WHERE relatorio_id = $1 AND ($2::text IS NULL OR cliente_id = $2 AND solicitante = $3)`,
    [id, owner?.clientId ?? null, owner?.subject ?? null],
  );
  if (!rows[0]) throw notFound(id);
  return rows[0];
};

/** Polls until a report finishes or `seconds` have passed, and returns its latest state. */
export const waitForReport = async (db: Db, id: string, seconds: number): Promise<Report> => {
  const until = performance.now() + seconds * 1_000;
  for (let pauseMs = 50; ; pauseMs = Math.min(400, pauseMs * 1.5)) {
    const report = await findReport(db, null, id);
    if (isEnded(report) || performance.now() >= until) return report;
    await sleep(pauseMs);
  }
};

export type ReportFilter = {
  readonly status?: ReportStatus | undefined;
  readonly kind?: string | undefined;
  /** The only kind that the caller may see. Unlike `kind`, it also limits the unread count. */
  readonly onlyKind?: string | undefined;
  readonly unread?: boolean | undefined;
  /** Id of the last report on the previous page. */
  readonly after?: string | undefined;
  readonly limit: number;
};

export type ReportPage = {
  readonly items: ReportView[];
  readonly next: string | null;
  readonly unread: number;
};

/**
 * Lists the owner's reports, newest first, with the number of finished, unread reports, which the portal
 * shows as a notification.
 */
export const listReports = async (
  { db, clock }: Pick<OwnerDeps, 'db' | 'clock'>,
  owner: Owner | null,
  { status, kind, onlyKind, unread, after, limit }: ReportFilter,
): Promise<ReportPage> => {
  const now = clock();
  const { rows } = await db.query<Report>(
    `SELECT ${reportColumns} FROM relatorios
     WHERE ($1::text IS NULL OR cliente_id = $1 AND solicitante = $2) AND ($3::text IS NULL OR relatorio_id < $3)
       -- A report counts as expired from its expiry time on, even before housekeeping updates its row.
       AND ($4::text IS NULL OR $4 = CASE WHEN status_relatorio = 'concluido' AND expira_em <= $7 THEN 'expired'
         ELSE ${statusSql} END)
       AND ($5::text IS NULL OR pedido->>'kind' = $5) AND ($9::text IS NULL OR pedido->>'kind' = $9)
       AND (NOT $6 OR status_relatorio IN ('concluido', 'falha') AND aviso_lido_em IS NULL)
     ORDER BY relatorio_id DESC LIMIT $8`,
    [
      owner?.clientId ?? null,
      owner?.subject ?? null,
      after ?? null,
      status ?? null,
      kind ?? null,
      unread ?? false,
      now,
      limit + 1,
      onlyKind ?? null,
    ],
  );
  const { rows: counts } = await db.query<{ n: number }>(
    `SELECT count(*)::int AS n FROM relatorios WHERE ($1::text IS NULL OR cliente_id = $1 AND solicitante = $2)
       AND status_relatorio IN ('concluido', 'falha') AND aviso_lido_em IS NULL
       AND ($3::text IS NULL OR pedido->>'kind' = $3)`,
    [owner?.clientId ?? null, owner?.subject ?? null, onlyKind ?? null],
  );
  const items = rows.slice(0, limit).map((row) => reportView(row, now));
  return {
    items,
    next: rows.length > limit ? (items.at(-1)?.reportId ?? null) : null,
    unread: counts[0]?.n ?? 0,
  };
};

/** Marks a finished report's portal notification as read. Idempotent. */
export const markRead = async (
  { db, clock }: Pick<OwnerDeps, 'db' | 'clock'>,
  owner: Owner | null,
  id: string,
): Promise<ReportView> => {
  await findReport(db, owner, id);
  await db.query(
    'UPDATE relatorios SET aviso_lido_em = $2 WHERE relatorio_id = $1 AND aviso_lido_em IS NULL AND terminado_em IS NOT NULL',
    [id, clock()],
  );
  return reportView(await findReport(db, owner, id), clock());
};

/**
 * Cancels an unfinished report. Its worker stops within seconds and can no longer commit. Idempotent.
 * @throws Problem `not-found`; `conflict` if the report has already completed, failed or expired
 */
export const cancelReport = async (
  { db, jobs, clock }: Pick<OwnerDeps, 'db' | 'jobs' | 'clock'>,
  caller: Caller,
  id: string,
): Promise<ReportView> => {
  const { principal, requestId, purpose } = caller;
  const report = await findReport(db, ownerOf(caller), id);
  const at = clock();
  await transaction(db, (tx) =>
    cancelOpen({ jobs }, tx, report, { at, by: principal.subject, requestId, purpose }),
  );
  const after = await findReport(db, ownerOf(caller), id);
  if (after.status !== 'cancelled')
    throw new Problem('conflict', `The report is ${after.status} and cannot be cancelled.`);
  return reportView(after, at);
};

const withoutFile: Record<Exclude<ReportStatus, 'completed'>, (report: Report) => Problem> = {
  queued: () => notReady('The report is queued.', '5'),
  running: () => notReady('The report is being generated.', '5'),
  failed: ({ failure }) => notReady(`The report failed: ${failure?.message ?? ''}`),
  cancelled: () => notReady('The report was cancelled.'),
  expired: () => expired(),
};

const notReady = (detail: string, retryAfter?: string): Problem =>
  new Problem('report-not-ready', detail, retryAfter ? { headers: { 'retry-after': retryAfter } } : {});

const expired = (): Problem =>
  new Problem(
    'report-expired',
    'The report file was deleted after its retention period. Request the report again.',
  );

type Download = { readonly report: Report; readonly file: ReportFile };

/**
 * Returns a report's file if the caller's current rights still cover everything in it. A denial is audited;
 * nothing else changes.
 * @throws Problem `not-found`, `forbidden`, `report-not-ready`, `report-expired`
 */
export const checkDownload = async (
  { db, clock, maker }: Pick<OwnerDeps, 'db' | 'clock' | 'maker'>,
  caller: Caller,
  id: string,
): Promise<Download> => {
  const { principal, requestId, origin } = caller;
  const report = await findReport(db, ownerOf(caller), id);
  const now = clock();
  if (report.status !== 'completed') throw withoutFile[report.status](report);
  if (!isDownloadable(report, now) || !report.file) throw expired();
  const entry = { at: now, by: principal.subject, resource: id, requestId };
  const purpose = maskText(caller.purpose ?? report.purpose);
  try {
    const held = rightsFor(principal, report.request, report.viewer.unmasked);
    const { reads } = report.file;
    const isStillShown = !reads || origin === 'terminal' || (await maker?.mayRepeat?.(principal, reads));
    if (!mayAccessFile(held, report.viewer) || !isStillShown)
      throw new Problem('forbidden', 'The file contains data that this token no longer has access to.');
  } catch (error) {
    if (error instanceof Problem && error.type === 'forbidden')
      await recordAudit(db, {
        ...entry,
        action: 'report.download_refused',
        detail: { purpose, origin, why: error.message },
      });
    throw error;
  }
  return { report, file: report.file };
};

/**
 * Authorizes a download and records it, with its purpose, in the audit trail before the file is released.
 * @throws Problem as `checkDownload`
 */
export const permitDownload = async (
  deps: Pick<OwnerDeps, 'db' | 'clock' | 'maker'>,
  caller: Caller,
  id: string,
): Promise<Download> => {
  const { report, file } = await checkDownload(deps, caller, id);
  const { principal, requestId, origin } = caller;
  const now = deps.clock();
  await transaction(deps.db, async (tx) => {
    // The update locks the row against concurrent expiry by housekeeping, so a download is permitted only
    // while the file exists.
    const { rowCount } = await tx.query(
      `UPDATE relatorios SET downloads = downloads + 1, aviso_lido_em = coalesce(aviso_lido_em, $2)
       WHERE relatorio_id = $1 AND status_relatorio = 'concluido'`,
      [id, now],
    );
    if (rowCount !== 1) throw expired();
    await recordAudit(tx, {
      at: now,
      by: principal.subject,
      resource: id,
      requestId,
      action: 'report.download',
      detail: {
        purpose: maskText(caller.purpose ?? report.purpose),
        origin,
        sha256: file.sha256,
        unmasked: report.viewer.unmasked,
      },
    });
  });
  return { report, file };
};

/**
 * Returns a short-lived signed link to the report's file.
 * @throws Problem as `permitDownload`
 */
export const downloadLink = async (deps: OwnerDeps, caller: Caller, id: string): Promise<string> => {
  const { report, file } = await permitDownload(deps, caller, id);
  return deps.signedUrl(file.key, {
    expiresInSeconds: deps.limits.linkSeconds,
    filename: fileName(report),
    holder: holderOf(caller.principal),
  });
};
