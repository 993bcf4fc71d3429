import type { Pool } from 'pg';
import { Problem } from '../../platform/http/problem.ts';
import type { JobContext, Jobs, Queue } from '../../platform/jobs/jobs.ts';
import type { Log } from '../../platform/log.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { messageOf } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import { maskText } from '../../shared/mask.ts';
import type { Alert } from '../contract.ts';
import type { Actions } from './actions.ts';

export const alertActionQueue: Queue<{ actionId: string }> = {
  name: 'alert_actions',
  role: 'any',
  retryLimit: 3,
  retryDelaySeconds: 10,
  retryDelayMaxSeconds: 60,
  expireInSeconds: 300,
};

/**
 * Maximum runs per day of one automatic action on one target, such as a queue or a service. Beyond that it is
 * not helping, and the person on call must investigate.
 */
const maxPerDay = 3;

const author = 'lastro';

/**
 * Enqueues the automatic action of each firing alert, if that kind of action is enabled. Each is enqueued
 * once per alert, even with concurrent callers.
 */
export const planActions = async (
  { db, jobs, allowed }: { db: Pool; jobs: Pick<Jobs, 'enqueue'>; allowed: ReadonlySet<string> },
  alerts: readonly Alert[],
  now: Date,
): Promise<void> => {
  const wanted = alerts.filter(
    ({ state, labels }) => state === 'firing' && allowed.has(labels['action'] ?? ''),
  );
  if (wanted.length === 0) return;
  await transaction(db, async (tx) => {
    for (const { id, labels } of wanted) {
      const actionId = newId('act', now);
      const { rowCount } = await tx.query(
        `INSERT INTO alert_actions (action_id, alert_id, action, target, planned_at)
         SELECT $1, alert_id, $3, '', $4 FROM alerts WHERE alert_id = $2 ON CONFLICT DO NOTHING`,
        [actionId, id, labels['action'], now],
      );
      if (rowCount === 1) await jobs.enqueue(tx, alertActionQueue, { actionId });
    }
  });
};

export type ActionDeps = {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly log: Log;
  readonly actions: Actions;
};

type Planned = { alert_id: string; action: keyof Actions; labels: Record<string, string> };

/**
 * Runs an alert's queued automatic action, unless it has finished already. Actions of the same kind on the
 * same target run one at a time, even for different alerts, and at most three times a day.
 */
export const runAction = async (
  { db, clock, log, actions }: ActionDeps,
  { actionId }: { actionId: string },
  { attempt }: Pick<JobContext, 'attempt'>,
): Promise<void> => {
  let failure: unknown;
  await transaction(db, async (tx) => {
    const { rows } = await tx.query<Planned>(
      `SELECT a.alert_id, a.action, alerts.labels FROM alert_actions a JOIN alerts USING (alert_id)
       WHERE action_id = $1 AND a.state = 'planned' FOR UPDATE OF a`,
      [actionId],
    );
    const [planned] = rows;
    if (!planned) return;
    const { targetOf, run, durationHours } = actions[planned.action];
    const target = targetOf(planned.labels) ?? '';
    const end = async (state: string, result: string, endsAt: Date | null = null): Promise<void> => {
      const at = clock();
      await tx.query(
        `UPDATE alert_actions SET target = $2, state = $3, result = $4, finished_at = $5, ends_at = $6 WHERE action_id = $1`,
        [actionId, target, state, maskText(result).slice(0, 500), at, endsAt],
      );
      const detail = { alert: planned.alert_id, target, state };
      await recordAudit(tx, {
        at,
        by: author,
        action: `alert.${planned.action}`,
        resource: actionId,
        detail,
      });
      log.warn({ actionId, action: planned.action, target, state }, result);
    };
    if (target === '') return end('refused', "the alert lacks the label that names the action's target");
    await tx.query('SELECT pg_advisory_xact_lock(hashtextextended($1, 4711))', [
      `${planned.action} ${target}`,
    ]);
    const { rows: before } = await tx.query<{ times: number }>(
      `SELECT count(*)::int AS times FROM alert_actions
       WHERE action = $1 AND target = $2 AND state = 'done' AND planned_at > $3::timestamptz - interval '1 day'`,
      [planned.action, target, clock()],
    );
    if ((before[0]?.times ?? 0) >= maxPerDay)
      return end(
        'refused',
        `the limit of ${maxPerDay} runs a day for this action and target was reached; investigate manually`,
      );
    try {
      const result = await run(target);
      const hours =
        durationHours === undefined ? null : new Date(clock().getTime() + durationHours * 3_600_000);
      await end('done', result, hours);
    } catch (error) {
      if (attempt < alertActionQueue.retryLimit) failure = error;
      else await end('failed', messageOf(error));
    }
  });
  if (failure !== undefined) throw failure;
};

/** A stored automatic action for an alert. */
export type StoredAction = {
  readonly id: string;
  readonly alertId: string;
  readonly action: string;
  readonly target: string;
  readonly state: 'planned' | 'done' | 'refused' | 'failed';
  readonly result: string | null;
  readonly at: Date;
  /** When the effect expires; null if the action has no temporary effect. */
  readonly endsAt: Date | null;
  readonly undoneBy: string | null;
};

const columns = `action_id AS id, alert_id AS "alertId", action, target, state, result, planned_at AS at, ends_at AS "endsAt",
  undone_by AS "undoneBy"`;

/** Returns the automatic actions stored for these alerts, oldest first. */
export const actionsForAlerts = async (db: Db, alertIds: readonly string[]): Promise<StoredAction[]> => {
  const { rows } = await db.query<StoredAction>(
    `SELECT ${columns} FROM alert_actions WHERE alert_id = ANY ($1) ORDER BY action_id`,
    [alertIds],
  );
  return rows;
};

/** Ends the effect of an action now. @throws Problem `conflict` if the action is not in effect */
export const undoAction = (
  { db, clock }: Pick<ActionDeps, 'db' | 'clock'>,
  by: string,
  id: string,
): Promise<StoredAction> =>
  transaction(db, async (tx) => {
    const at = clock();
    const { rows } = await tx.query<StoredAction>(
      `UPDATE alert_actions SET ends_at = $2, undone_by = $3 WHERE action_id = $1 AND ends_at > $2 RETURNING ${columns}`,
      [id, at, by],
    );
    const [undone] = rows;
    if (!undone) throw new Problem('conflict', `Action ${id} is not in effect, so it cannot be undone.`);
    await recordAudit(tx, { at, by, action: 'alert.undo', resource: id, detail: { target: undone.target } });
    return undone;
  });
