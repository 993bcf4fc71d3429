import type { Pool } from 'pg';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { runLease } from '../platform/jobs/run-lease.ts';
import { awaitsReconciliation } from '../platform/journal/state.ts';
import type { Log } from '../platform/log.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import type { Store } from '../platform/store/store.ts';
import { isCpf } from '../shared/wording/check-digits.ts';
import type { ReportLimits } from './limits.ts';
import { ownerOfKey, reportFolder, reportKind } from './report.ts';
import { enqueueReportJob, runningReportsSql } from './requests/queue.ts';

export type ReportHousekeepingDeps = {
  readonly db: Pool;
  readonly jobs: Pick<Jobs, 'enqueue'>;
  readonly store: Store;
  readonly clock: () => Date;
  readonly log: Log;
  readonly limits: Pick<ReportLimits, 'retentionHours'>;
};

const batch = 500;

/**
 * Days that a report's row is retained after it finishes, so the record of the request outlives the file. By
 * then, the people that it names are opaque ids (`pseudonymizeRequests`).
 */
const rowDays = 365;

/**
 * Queues jobs for waiting reports whose job may have been lost with a dead process, and expires report files.
 * A report's row is marked expired before its file is deleted, so that nobody is sent to a file that is being
 * deleted. If the process is killed in between, the file is removed later as an orphan.
 */
export const maintainReports = async (deps: ReportHousekeepingDeps) => {
  const { db, jobs, clock, log } = deps;
  const now = clock();
  const turns = await transaction(db, async (tx) => {
    const { rows } = await tx.query<{ n: number }>(
      `SELECT count(*)::int AS n FROM (
         WITH em_curso AS MATERIALIZED (${runningReportsSql})
         SELECT FROM relatorios
         WHERE status_relatorio = 'na_fila' AND nao_antes <= $1::timestamptz - interval '30 seconds'
           OR status_relatorio = 'em_andamento' AND relatorio_id NOT IN (SELECT relatorio_id FROM em_curso)
         LIMIT 50) waiting`,
      [now],
    );
    const count = rows[0]?.n ?? 0;
    for (let turn = 0; turn < count; turn++) await enqueueReportJob(jobs, tx);
    return count;
  });
  if (await awaitsReconciliation(db)) return { turns, expired: 0, removed: 0 };
  const report = { turns, expired: await expireFiles(deps, now), removed: await removeRows(db, now) };
  if (report.expired + report.removed > 0) log.info(report, 'expired reports cleaned up');
  return report;
};

const expireFiles = async ({ db, store }: ReportHousekeepingDeps, now: Date): Promise<number> => {
  let expired = 0;
  for (;;) {
    const keys = await transaction(db, async (tx) => {
      const { rows } = await tx.query<{ relatorio_id: string; objeto: string }>(
        `UPDATE relatorios SET status_relatorio = 'expirado' WHERE relatorio_id = ANY (ARRAY(
           SELECT relatorio_id FROM relatorios WHERE status_relatorio = 'concluido' AND expira_em <= $1
           ORDER BY expira_em LIMIT $2 FOR UPDATE SKIP LOCKED))
         RETURNING relatorio_id, objeto`,
        [now, batch],
      );
      for (const { relatorio_id: resource } of rows)
        await recordAudit(tx, { at: now, by: 'lastro', action: 'report.expire', resource });
      return rows.map(({ objeto }) => objeto);
    });
    expired += keys.length;
    for (const key of await unreferenced(db, keys)) await store.remove(key);
    if (keys.length < batch) return expired;
  }
};

/** Returns those of the object keys that no completed report refers to. */
const unreferenced = async (db: Pool, keys: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ objeto: string }>(
    `SELECT DISTINCT k AS objeto FROM unnest($1::text[]) k
     WHERE NOT EXISTS (SELECT FROM relatorios WHERE objeto = k AND status_relatorio = 'concluido')`,
    [keys],
  );
  return rows.map(({ objeto }) => objeto);
};

const removeRows = async (db: Pool, now: Date): Promise<number> => {
  const { rows } = await db.query<{ n: number }>(
    `WITH gone AS (
       DELETE FROM relatorios WHERE relatorio_id = ANY (ARRAY(
         SELECT relatorio_id FROM relatorios
         WHERE terminado_em < $1::timestamptz - make_interval(days => $2) AND status_relatorio <> 'concluido'
         LIMIT ${batch} FOR UPDATE SKIP LOCKED))
       RETURNING relatorio_id COLLATE "default" AS id
     ), runs_gone AS (DELETE FROM runs USING gone WHERE kind = '${reportKind}' AND subject = id
     ), leases_gone AS (DELETE FROM leases USING gone WHERE name = '${runLease(reportKind, '')}' || id)
     SELECT count(*)::int AS n FROM gone`,
    [now, rowDays],
  );
  return rows[0]?.n ?? 0;
};

/** Removes the SQL and values of old requests for a query's result, since they may name anybody. */
const forgetStatements = async (db: Pool, now: Date, retentionHours: number): Promise<void> => {
  await db.query(
    `UPDATE relatorios SET pedido = jsonb_set(pedido, '{query,statements}', '[]')
     WHERE terminado_em < $1::timestamptz - make_interval(hours => $2) AND status_relatorio <> 'concluido'
       AND pedido->'query'->'statements' <> '[]'`,
    [now, retentionHours],
  );
};

/**
 * Replaces the CPFs with opaque ids in the requests of reports that finished more than the file retention
 * period ago. Anyone who knows a CPF can still find what was requested about that person.
 */
export const pseudonymizeRequests = async ({
  db,
  clock,
  limits,
  idOf,
}: Pick<ReportHousekeepingDeps, 'db' | 'clock' | 'limits'> & {
  readonly idOf: (document: string) => string;
}): Promise<number> => {
  const { rows } = await db.query<{ id: string; parameters: Record<string, unknown> }>(
    `SELECT relatorio_id AS id, pedido->'parameters' AS parameters FROM relatorios
     WHERE terminado_em < $1::timestamptz - make_interval(hours => $2) AND status_relatorio <> 'concluido'
       AND jsonb_path_exists(pedido, '$.parameters.* ? (@ like_regex "^[0-9]{11}$")')`,
    [clock(), limits.retentionHours],
  );
  await forgetStatements(db, clock(), limits.retentionHours);

  const isPerson = (value: unknown): boolean => isCpf(String(value));
  // Skip 11-digit numbers that are not CPFs, or their rows would be rewritten every hour.
  const named = rows.filter(({ parameters }) => Object.values(parameters).some(isPerson));
  const without = named.map(({ parameters }) =>
    Object.fromEntries(
      Object.entries(parameters).map(([name, value]) => [
        name,
        isPerson(value) ? idOf(String(value)) : value,
      ]),
    ),
  );
  // Skip reports that were retried meanwhile, since they need the real CPFs.
  await db.query(
    `UPDATE relatorios SET pedido = jsonb_set(pedido, '{parameters}', parametros)
     FROM unnest($1::text[], $2::jsonb[]) AS p (id, parametros)
     WHERE relatorio_id = id AND terminado_em IS NOT NULL`,
    [named.map(({ id }) => id), without.map((parameters) => JSON.stringify(parameters))],
  );
  return named.length;
};

/**
 * Removes files that no report refers to or ever will: those of executions that died after uploading, and
 * those of expired reports. Files of a running report's latest execution are kept, because it may still
 * commit. Keys are listed before the rows are read, so a concurrent commit is never missed.
 * A file of an unknown report is kept until it is older than the retention period: another installation may
 * share the store, or a backup may have been restored.
 */
export const removeOrphans = async (deps: ReportHousekeepingDeps): Promise<number> => {
  const { db, store, clock, log, limits } = deps;
  if (await awaitsReconciliation(db)) return 0;
  const unknownBefore = clock().getTime() - (limits.retentionHours + 24) * 3_600_000;
  let removed = 0;
  let found: { key: string; lastModified: Date }[] = [];
  const sweep = async (): Promise<void> => {
    const orphans = await orphansOf(db, found, unknownBefore);
    for (const key of orphans) await store.remove(key);
    removed += orphans.length;
    found = [];
  };
  for await (const object of store.list(reportFolder)) {
    found.push(object);
    if (found.length >= batch) await sweep();
  }
  await sweep();
  if (removed > 0) log.info({ removed }, 'orphaned report files removed');
  return removed;
};

const orphansOf = async (
  db: Pool,
  found: readonly { key: string; lastModified: Date }[],
  unknownBefore: number,
): Promise<string[]> => {
  const owned = found.flatMap(({ key, lastModified }) => {
    const owner = ownerOfKey(key);
    return owner ? [{ key, lastModified, ...owner }] : [];
  });
  const { rows } = await db.query<{ relatorio_id: string; status_relatorio: string; execucao: string }>(
    'SELECT relatorio_id, status_relatorio, execucao FROM relatorios WHERE relatorio_id = ANY ($1)',
    [owned.map(({ id }) => id)],
  );
  const reports = new Map(rows.map((row) => [row.relatorio_id, row]));
  const candidates = owned.filter(({ id, execution, lastModified }) => {
    const report = reports.get(id);
    if (!report) return lastModified.getTime() < unknownBefore;
    const mayCommit = report.status_relatorio === 'em_andamento' && Number(report.execucao) === execution;
    return !mayCommit;
  });
  return unreferenced(
    db,
    candidates.map(({ key }) => key),
  );
};
