import { createHash, hash } from 'node:crypto';
import type { Pool } from 'pg';
import type { Principal } from '../../platform/http/auth.ts';
import {
  keyOfBody,
  previousResponse,
  respondOnce,
  type StoredResponse,
} from '../../platform/http/idempotency.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { resolveQuery } from '../../queries/queries.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { newId } from '../../shared/ids.ts';
import { maskText } from '../../shared/mask.ts';
import type { ReportRequest, ReportViewer } from '../contract.ts';
import { checkLimits, lockOwner, type ReportLimits } from '../limits.ts';
import { type Report, reportColumns } from '../report.ts';
import { rightsFor } from '../rights.ts';
import { reportView } from '../view.ts';
import { type BodyDeps, parseReportBody, type ReportBody } from './body.ts';
import { type EndingDeps, notifyEnd } from './complete.ts';
import { dataVersion } from './data-version.ts';
import { enqueueReportJob, leaseSeconds } from './queue.ts';

export type SubmitDeps = BodyDeps &
  EndingDeps & { readonly db: Pool; readonly clock: () => Date; readonly limits: ReportLimits };

/**
 * The caller of a report operation, with the request id and origin. The CLI operator has database access, so
 * is exempt from limits and sees all reports; their actions are audited under their name.
 */
export type Caller = {
  readonly principal: Principal;
  readonly requestId: string;
  readonly origin: 'api' | 'terminal';
  /** The CLI operator's reason for accessing a report that may belong to someone else. */
  readonly purpose?: string;
  /** The caller will generate the report with its own settings, so workers leave it alone at first. */
  readonly reserves?: boolean;
};

/**
 * Checks a request's body and the principal's rights, and looks up the saved query that it names.
 * @throws Problem as `parseReportBody`, `rightsFor` and `resolveQuery`
 */
export const acceptReport = async (
  deps: BodyDeps & { readonly db: Pool },
  principal: Principal,
  body: unknown,
): Promise<ReportBody & { readonly viewer: ReportViewer }> => {
  const parsed = parseReportBody(deps, body);
  const { request, reference, unmasked } = parsed;
  const viewer = rightsFor(principal, request, unmasked);
  if (!reference) return { ...parsed, viewer };

  return {
    ...parsed,
    viewer,
    request: { ...request, query: await resolveQuery(deps.db, principal, reference) },
  };
};

/**
 * Accepts a report request. The request, its audit row, its idempotent response and its job commit in one transaction.
 * An identical request with the same rights may reuse the file of an earlier one, if that is recent enough and
 * its data is unchanged.
 * @throws Problem `validation-failed` with every violation; `forbidden`; `report-limit`; `idempotency-key-reused`,
 *   `request-in-progress`
 */
export const submitReport = async (
  deps: SubmitDeps,
  caller: Caller,
  body: unknown,
  idempotencyKey: string | undefined,
): Promise<StoredResponse & { readonly replayed: boolean }> => {
  const { principal } = caller;
  const now = deps.clock();
  const key = keyOfBody(principal, idempotencyKey, 'report', body);
  const previous = key && (await previousResponse(deps.db, key, now));
  if (previous) return { ...previous, replayed: true };
  const { viewer, ...accepted } = await acceptReport(deps, principal, body);
  const print = fingerprint(principal, accepted.request, viewer);
  const id = newId('rpt', now);
  // Read before the file is generated, so a change in between makes the next request differ too.
  const version = accepted.request.query ? null : await dataVersion(deps.db, accepted.request, viewer);
  const reuseKey = hash('sha256', `${print} ${version ?? id}`, 'hex');
  const report = { id, caller, now, ...accepted, viewer, print, reuseKey };
  const response = await transaction(deps.db, (tx) =>
    respondOnce(tx, key, now, () => storeReport(deps, tx, report)),
  );
  return { ...response, replayed: false };
};

/**
 * Hashes the owner, request and rights, to find a reusable file. Purpose and notifications are excluded
 * because they do not affect the file.
 */
export const fingerprint = (
  { clientId, subject }: Principal,
  request: ReportRequest,
  { areas, clients, unmasked }: ReportViewer,
): string =>
  createHash('sha256')
    .update(canonicalJson({ clientId, subject, request, areas, clients, unmasked }))
    .digest('hex');

type NewReport = ReportBody & {
  id: string;
  caller: Caller;
  now: Date;
  viewer: ReportViewer;
  print: string;
  /** Equal for two reports that have the same `print` and the same data. */
  reuseKey: string;
};

const storeReport = async (deps: SubmitDeps, tx: Tx, asked: NewReport): Promise<StoredResponse> => {
  const { id, caller, now, request, viewer } = asked;
  const { principal, requestId, origin } = caller;
  await lockOwner(tx, principal);
  const reused = await reuse(deps, tx, asked);
  if (!reused && origin === 'api') await checkLimits(tx, deps.limits, principal, now);
  const report = reused ?? (await insertReport(tx, asked));
  await recordAudit(tx, {
    at: now,
    by: principal.subject,
    action: 'report.request',
    resource: id,
    requestId,
    detail: {
      purpose: maskText(asked.purpose),
      kind: request.kind,
      format: request.format,
      unmasked: viewer.unmasked,
      origin,
      // The parameters may include a CPF, so the audit trail stores only their hash.
      request: asked.print,
      ...(reused ? { reusedFrom: reused.reusedFrom } : {}),
    },
  });
  if (reused) await notifyEnd(deps, tx, reused, now);
  else await enqueueReportJob(deps.jobs, tx, caller.reserves ? { afterSeconds: leaseSeconds } : {});
  return {
    status: reused ? 200 : 202,
    location: `/v1/reports/${id}`,
    body: JSON.stringify(reportView(report, now)),
  };
};

const columns = `relatorio_id, cliente_id, solicitante, origem, finalidade, pedido, visao, impressao_digital, avisar,
  criado_em, nao_antes`;

const valuesOf = ({ id, caller, now, purpose, request, viewer, reuseKey, notify }: NewReport): unknown[] => [
  id,
  caller.principal.clientId,
  caller.principal.subject,
  caller.origin,
  purpose,
  JSON.stringify(request),
  JSON.stringify(viewer),
  reuseKey,
  JSON.stringify(notify),
  now,
];

const insertReport = async (tx: Tx, report: NewReport): Promise<Report> => {
  const { rows } = await tx.query<Report>(
    `INSERT INTO relatorios (${columns}) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)
     RETURNING ${reportColumns}`,
    [
      ...valuesOf(report),
      new Date(report.now.getTime() + (report.caller.reserves ? leaseSeconds * 1_000 : 0)),
    ],
  );
  return rows[0] as Report;
};

/**
 * Inserts a completed report that shares the file and expiry of a recent identical one. Returns undefined if
 * there is none.
 */
const reuse = async ({ limits }: SubmitDeps, tx: Tx, report: NewReport): Promise<Report | undefined> => {
  const { now } = report;
  const file = `linhas, bytes, hash_sha256, tipo_conteudo, objeto, snapshot_id, expira_em, cobertura, codigo_verificacao`;
  const { rows } = await tx.query<Report>(
    `INSERT INTO relatorios (${columns}, status_relatorio, aproveitado_de, iniciado_em, terminado_em, ${file})
     SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $10, 'concluido', relatorio_id, $10, $10, ${file}
     FROM relatorios
     WHERE impressao_digital = $8 AND status_relatorio = 'concluido' AND aproveitado_de IS NULL
       AND terminado_em > $11 AND expira_em > $12
       -- Nothing tells whether the orders in DynamoDB have changed.
       AND NOT cobertura->'sources' ? 'operational'
     ORDER BY terminado_em DESC LIMIT 1
     -- Lock the row, so that housekeeping cannot expire it and delete its file meanwhile.
     FOR SHARE
     RETURNING ${reportColumns}`,
    [
      ...valuesOf(report),
      new Date(now.getTime() - limits.reuseSeconds * 1_000),
      new Date(now.getTime() + limits.linkSeconds * 1_000),
    ],
  );
  return rows[0];
};
