import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { actorOf, type Reader } from '../callers.ts';
import { checkEarlierDecision } from '../changes/upgrade.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import { needsReplay } from '../judge/upgrade-review.ts';
import { assertAwaiting, assertNotHeld } from '../lifecycle/signing-state.ts';
import type { Actor } from '../model.ts';
import { conflict } from '../problems.ts';
import { notificationQueue, type Reminder } from '../queues.ts';
import { recheckOrder } from '../recheck/recheck.ts';
import { markAffectedOrders } from '../store/affected-orders.ts';
import { recallOrder } from '../store/archived.ts';
import { type LastNotice, readLastNotices, startReminder } from '../store/reminders.ts';
import { readSigning } from '../store/signing.ts';
import { recordEvent } from '../store/timeline.ts';
import { getOrder } from '../view/find-orders.ts';
import { type OrderView, remindedPeople } from '../view/view.ts';
import { withoutDeparted } from './departed.ts';

/** Minimum time between an order's last notification to an address and a reminder to the same address. */
const pauseMinutes = 10;

/**
 * Returns the people who may be notified again now.
 * @throws Problem `conflict` if everybody who has an address was notified too recently
 */
const dueAmong = (notices: readonly LastNotice[], now: Date): string[] => {
  const isRecent = ({ at }: LastNotice): boolean => at !== null && +now - +at < pauseMinutes * 60_000;
  const due = notices.filter((notice) => !isRecent(notice));
  const recent = notices.find(isRecent);

  if (recent?.at && !due.some(({ hasAddress }) => hasAddress))
    throw conflict(
      'notified_recently',
      `People were notified at ${recent.at.toISOString()}. Try again ${pauseMinutes} minutes after that.`,
    );
  return due.map(({ person }) => person);
};

/** Records a reminder and queues it for the `people` who were not notified recently. The order must be locked. */
const queueReminder = async (
  { jobs, clock }: CertifyingDeps,
  tx: Tx,
  order: OrderView,
  {
    people,
    template,
    person,
    ...actor
  }: Actor & Pick<Reminder, 'people' | 'template'> & { person: string | undefined },
): Promise<void> => {
  const { orderKey } = order;
  const notices = await readLastNotices(tx, orderKey, people);
  if (person && !notices[0]?.hasAddress)
    throw conflict('nobody_to_notify', 'The order does not await this person, or has no address for them.');
  if (people.length === 0)
    throw conflict('nobody_to_notify', 'No representative can sign or fix what prevents the quorum.');

  const at = clock();
  const due = dueAmong(notices, at);
  const round = await startReminder(tx, orderKey, person);
  const event = { type: 'reminded', action: 'order.remind', at, detail: { people: due.length } };
  await recordEvent(tx, order, { ...event, ...actor, ...(person && { person }) });

  const isForSome = person !== undefined || due.length < people.length;
  const reminder = { round, template, people: due, ...(isForSome && { only: due }) };
  await jobs.enqueue(tx, notificationQueue, { orderKey, requestId: actor.requestId, reminder });
};

/**
 * Notifies the people of a decided order again, through the notification queue. An outdated or changed order
 * is re-decided first.
 * @param person invites only this signer, after asking the sources for their current address
 * @throws Problem `not-found`; `partner-unavailable`; `conflict`, whose `reason` says why nobody is notified
 */
export const remind = async (
  deps: CertifyingDeps,
  reader: Reader,
  orderKey: string,
  person?: string,
): Promise<OrderView> => {
  let order = await getOrder(deps, reader, orderKey);
  const isAboutRefusal = order.status === 'failed' && order.verdict === 'no_quorum' && !person;
  const actor = actorOf(reader);

  const found = await readSigning(deps.db, orderKey);
  if (!isAboutRefusal) assertAwaiting(found);
  if (!found?.notifies) throw conflict('notifications_disabled', 'This area notifies its signers itself.');
  if (found.isArchived) await recallOrder(deps, orderKey);

  if (!isAboutRefusal) {
    if (needsReplay(found)) await checkEarlierDecision(deps, orderKey);
    await markAffectedOrders(deps.db);
    await recheckOrder(deps, orderKey, { ...actor, cause: person ? 'invitation' : 'reminder' });
    order = await getOrder(deps, reader, orderKey);
  }

  const reminded = remindedPeople(order).filter((id) => !person || id === person);
  const people = isAboutRefusal
    ? await withoutDeparted(deps.db, { orderKey, people: reminded, at: deps.clock() })
    : reminded;

  await transaction(deps.db, async (tx) => {
    const locked = await readSigning(tx, orderKey, { lock: true });
    if (!isAboutRefusal) {
      assertAwaiting(locked);
      assertNotHeld(locked);
    }

    const template = isAboutRefusal ? 'quorum_missing' : 'signature_requested';
    await queueReminder(deps, tx, order, { ...actor, people, template, person });
  });
  return getOrder(deps, reader, orderKey);
};
