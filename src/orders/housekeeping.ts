import type { Pool } from 'pg';
import type { Partners } from '../partners/partners.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { ensureEpoch } from '../platform/journal/epochs.ts';
import { awaitsReconciliation } from '../platform/journal/state.ts';
import type { Log } from '../platform/log.ts';
import { settleStrandedDeliveries } from '../platform/messaging/stranded.ts';
import { batch, removeBatches } from '../platform/postgres/batches.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { type SealDeps, sealAudit } from '../platform/security/audit.ts';
import type { Store } from '../platform/store/store.ts';
import { newId } from '../shared/ids.ts';
import { retryOrders } from './assembly/assembly.ts';
import type { OrderHead } from './judge/change.ts';
import { notificationQueue } from './queues.ts';
import { dueOrders, expiredAmongSql, type RetentionTarget, refreshSourcePeriods } from './retention.ts';
import { recallOrder } from './store/archived.ts';
import { announceOutdated, expireOverdue } from './store/deadlines.ts';
import { deleteExpiredEvidence, removeOrders } from './store/expired.ts';
import type { OrderAttempt } from './store/orders.ts';
import { headColumns } from './store/signing.ts';
import { applyEvent } from './store/write-change.ts';

export type HousekeepingDeps = {
  db: Pool;
  store: Store;
  jobs: Pick<Jobs, 'enqueue' | 'enqueueAll'>;
  clock: () => Date;
  log: Log;
  sqsUrl?: string | undefined;
  /** What is deleted at the end of the retention period. Default: whole orders. */
  retention?: RetentionTarget | undefined;
  seal: Omit<SealDeps, 'db' | 'clock'>;
};

/**
 * Enforces decision and signing deadlines, ends abandoned drafts and seals the audit trail. Also detects a
 * database failover that happened while processes were running.
 */
export const runHousekeeping = async (
  deps: HousekeepingDeps,
): Promise<{ overdue: number; abandoned: number; expired: number; outdated: number; sealed: number }> => {
  const now = deps.clock();
  await ensureEpoch(deps.db);
  const report = {
    abandoned: await endAbandonedDrafts(deps, now),
    overdue: await decideOverdue(deps, now),
    expired: await expireOverdue(deps),
    outdated: await announceOutdated(deps),
    sealed: await sealAudit({ db: deps.db, clock: deps.clock, ...deps.seal }),
  };
  if (Object.values(report).some((count) => count > 0)) deps.log.info(report, 'housekeeping');

  const stranded = await settleStrandedDeliveries(deps);
  if (stranded > 0) deps.log.warn({ stranded }, 'pending deliveries had no job');
  return report;
};

type RetentionDeps = Pick<HousekeepingDeps, 'db' | 'store' | 'clock' | 'log' | 'retention'> & {
  /** The source of the areas' parameters. Without it, their last known retention periods apply. */
  partners?: Pick<Partners, 'parameters'>;
};

/** Deletes data that is past its retention period and under no legal hold, in small transactions. */
export const removeExpired = async (
  deps: RetentionDeps,
): Promise<{
  idempotencyKeys: number;
  orders: number;
  evidence?: number;
  messages: number;
  partnerChanges: number;
}> => {
  const { db, partners, clock, log, retention: target = 'orders' } = deps;
  // Delete nothing until a restored database is reconciled, because the restore may have lost a legal hold.
  if (await awaitsReconciliation(db))
    return { idempotencyKeys: 0, orders: 0, messages: 0, partnerChanges: 0 };

  const now = clock();
  const exceptAreas = partners ? await refreshSourcePeriods({ db, partners, log }, now) : [];

  let removed = 0;
  for await (const keys of dueOrders(db, { now, target, exceptAreas }))
    removed += await (target === 'orders' ? removeOrders : removeEvidence)(deps, keys, now);

  const report = {
    idempotencyKeys: await removeBatches(db, expiredKeysSql, now),
    ...(target === 'orders' ? { orders: removed } : { orders: 0, evidence: removed }),
    messages: await removeBatches(db, expiredMessagesSql, now),
    partnerChanges: await removeBatches(db, oldChangesSql, now),
  };
  log.info(report, 'retention');
  return report;
};

/** Orders past the area's time limit get one more attempt, which decides them or ends them as undetermined. */
const decideOverdue = ({ db, jobs }: HousekeepingDeps, now: Date): Promise<number> =>
  transaction(db, async (tx) => {
    const { rows } = await tx.query<OrderAttempt>(
      `SELECT envelope_id AS "orderKey", tentativas AS attempt FROM order_states
       WHERE is_undecided AND prazo_decisao <= $1
       ORDER BY prazo_decisao LIMIT $2 FOR NO KEY UPDATE SKIP LOCKED`,
      [now, batch],
    );
    await retryOrders(jobs, tx, rows, now);
    return rows.length;
  });

/**
 * Ends drafts that are older than the area's draft retention. Such a draft was never assembled: its job was
 * dead-lettered and never redriven.
 */
const endAbandonedDrafts = (deps: HousekeepingDeps, now: Date): Promise<number> =>
  transaction(deps.db, async (tx) => {
    const { rows } = await tx.query<OrderHead>(
      `SELECT ${headColumns} FROM order_states e
       WHERE first_status = 'rascunho' AND prazo_decisao <= $1
         AND data_criacao < $1::timestamptz - make_interval(days => (parametros->>'draftRetentionDays')::int)
       ORDER BY prazo_decisao LIMIT $2 FOR NO KEY UPDATE SKIP LOCKED`,
      [now, batch],
    );
    for (const order of rows) {
      const requestId = newId('req', now);
      await applyEvent(deps, tx, order, { type: 'abandoned' }, { author: 'lastro', requestId });
      await deps.jobs.enqueue(tx, notificationQueue, { orderKey: order.orderKey, requestId });
    }
    return rows.length;
  });

const expiredKeysSql = `
  DELETE FROM chaves_idempotencia WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM chaves_idempotencia WHERE expira_em < $1 LIMIT ${batch} FOR UPDATE SKIP LOCKED))`;

/**
 * With `ORDER_RETENTION=evidence`: deletes only the evidence and signed papers. An archived order is brought back first,
 * which deletes the key of its copy. The archive later takes it again, without them.
 */
const removeEvidence = async (deps: RetentionDeps, keys: readonly string[], now: Date): Promise<number> => {
  const { rows: archived } = await deps.db.query<{ orderKey: string }>(
    `SELECT envelope_id AS "orderKey" FROM archived_orders
     WHERE has_evidence AND envelope_id = ANY (ARRAY(${expiredAmongSql('evidence')}))`,
    [now, keys],
  );
  for (const { orderKey } of archived)
    await recallOrder(deps, orderKey).catch((err: unknown) =>
      deps.log.error(
        { err, orderKey },
        'could not delete the evidence of an archived order; retrying in an hour',
      ),
    );

  return deleteExpiredEvidence(deps.db, keys, now);
};

/**
 * Deletes messages after 90 days, which gives polling clients time to read them. Undelivered messages are
 * kept for investigation.
 */
const expiredMessagesSql = `
  DELETE FROM mensagens WHERE mensagem_id = ANY (ARRAY(
    SELECT m.mensagem_id FROM mensagens m
    WHERE m.data_criacao < $1::timestamptz - interval '90 days'
      AND NOT EXISTS (SELECT FROM todas_entregas d WHERE d.mensagem_id = m.mensagem_id AND d.status_entrega <> 'entregue')
    LIMIT ${batch}))`;

/** Deletes partner change records after 90 days. No partner response is reused for that long. */
const oldChangesSql = `
  DELETE FROM mudancas_parceiros WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM mudancas_parceiros WHERE alterada_em < $1::timestamptz - interval '90 days' LIMIT ${batch}))`;
