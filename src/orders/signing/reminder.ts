import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { actorOf, type Reader } from '../callers.ts';
import { checkEarlierDecision } from '../changes/upgrade.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import { needsReplay } from '../judge/upgrade-review.ts';
import { notificationQueue } from '../lifecycle/notification-queue.ts';
import { assertAwaiting, assertNotHeld } from '../lifecycle/signing-state.ts';
import { conflict } from '../problems.ts';
import { recheckOrder } from '../recheck/recheck.ts';
import { markAffectedOrders } from '../store/affected-orders.ts';
import { recallOrder } from '../store/archived.ts';
import { readSigning } from '../store/signing.ts';
import { recordEvent } from '../store/timeline.ts';
import { getOrder } from '../view/find-orders.ts';
import { type OrderView, remindedPeople } from '../view/view.ts';
import { withoutDeparted } from './departed.ts';

/** Minimum time between an order's last notification and a reminder, however many people request one. */
const pauseMinutes = 10;

/** Returns the number of the next reminder, and when people were last notified. An extension counts as a reminder. */
export const nextRound = async (db: Db, orderKey: string): Promise<{ round: number; last: Date | null }> => {
  // Ignore notifications sent to the bank department (area), because the company's people did not receive
  // them.
  const { rows } = await db.query<{ round: number; last: Date | null }>(
    `SELECT count(*)::int + 1 AS round, greatest(max(data_evento),
       (SELECT max(enviada_em) FROM notificacoes WHERE envelope_id = $1 AND destinatario <> 'area')) AS last
     FROM eventos_envelope WHERE envelope_id = $1 AND tipo_evento IN ('reminded', 'extended')`,
    [orderKey],
  );
  return rows[0] ?? { round: 1, last: null };
};

/** @throws Problem `conflict` if people were notified too recently */
const assertPause = (last: Date | null, now: Date): void => {
  if (!last || now.getTime() - last.getTime() >= pauseMinutes * 60_000) return;
  throw conflict(
    'notified_recently',
    `People were notified at ${last.toISOString()}. Try again ${pauseMinutes} minutes after that.`,
  );
};

/**
 * Notifies the people of a decided order again, through the notification queue. An outdated or changed order
 * is re-decided first.
 * @throws Problem `not-found`; `partner-unavailable`; `conflict`, whose `reason` says why nobody is notified
 */
export const remind = async (deps: CertifyingDeps, reader: Reader, orderKey: string): Promise<OrderView> => {
  let order = await getOrder(deps, reader, orderKey);
  const isRefused = order.status === 'failed' && order.verdict === 'no_quorum';
  const actor = actorOf(reader);
  const found = await readSigning(deps.db, orderKey);
  if (!isRefused) assertAwaiting(found);
  if (!found?.notifies) throw conflict('notifications_disabled', 'This area notifies its signers itself.');
  if (found.isArchived) await recallOrder(deps, orderKey);
  if (!isRefused) {
    if (needsReplay(found)) await checkEarlierDecision(deps, orderKey);
    await markAffectedOrders(deps.db);
    await recheckOrder(deps, orderKey, { ...actor, cause: 'reminder' });
    order = await getOrder(deps, reader, orderKey);
  }
  const reminded = remindedPeople(order);
  const people = isRefused
    ? await withoutDeparted(deps.db, { orderKey, people: reminded, at: deps.clock() })
    : reminded;
  await transaction(deps.db, async (tx) => {
    const locked = await readSigning(tx, orderKey, { lock: true });
    if (!isRefused) {
      assertAwaiting(locked);
      assertNotHeld(locked);
    }
    if (people.length === 0)
      throw conflict('nobody_to_notify', 'No representative can sign or fix what prevents the quorum.');
    const at = deps.clock();
    const { round, last } = await nextRound(tx, orderKey);
    assertPause(last, at);

    await recordEvent(tx, order, {
      type: 'reminded',
      action: 'order.remind',
      at,
      detail: { people: people.length },
      ...actor,
    });
    await deps.jobs.enqueue(tx, notificationQueue, {
      orderKey,
      requestId: actor.requestId,
      reminder: { round, template: isRefused ? 'quorum_missing' : 'signature_requested', people },
    });
  });
  return getOrder(deps, reader, orderKey);
};
