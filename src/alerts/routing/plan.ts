import { newId } from '../../shared/ids.ts';
import { type ChannelName, channels } from '../channels/channels.ts';
import type { Alert, Message, Silence } from '../contract.ts';
import { isInhibited, isMatched } from './matching.ts';
import { isRouteActive, personOf, type Route, type Routes } from './routes-file.ts';

/**
 * Minimum interval between messages to one receiver about one alert name, so that a flapping alert cannot
 * flood them.
 */
const defaultPauseMs = 60_000;

export type Known = {
  /** Alerts that may still need a notification. */
  readonly alerts: readonly Alert[];
  /** The messages created for these alerts so far. */
  readonly messages: readonly Message[];
  readonly silences: readonly Silence[];
};

type Due = { readonly receiver: string; readonly alert: Alert; readonly reason: Message['reason'] };

export const silencesOf = (silences: readonly Silence[], alert: Alert, now: Date): Silence[] =>
  silences.filter(({ match, from, until }) => from <= now && now < until && isMatched(match, alert));

/** Whether a firing alert sends nothing, because somebody has acknowledged or silenced it. */
export const isMuted = (silences: readonly Silence[], alert: Alert, now: Date): boolean =>
  alert.state === 'firing' && (alert.acknowledged !== null || silencesOf(silences, alert, now).length > 0);

/**
 * Decides which messages to send now. Each receiver is notified once when an alert fires and once when it is
 * resolved. An unacknowledged alert is repeated or escalated if its route says so. Alerts with the same name
 * share a message.
 */
export const planMessages = (routes: Routes, known: Known, now: Date): Message[] => {
  const due = [...dueOfFiring(routes, known, now), ...dueOfEnded(routes, known)];
  const groups = Map.groupBy(due, ({ receiver, alert }) => `${receiver} ${alert.name}`);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const { receiver, alert } = first;
    const last = known.messages.findLast((each) => each.receiver === receiver && each.group === alert.name);
    if (last && now.getTime() - last.at.getTime() < (routes.pauseMs ?? defaultPauseMs)) return [];
    const begun = group.filter(({ reason }) => reason !== 'ended');
    const worst = begun.find(({ alert }) => alert.severity === 'critical') ?? first;
    const told = {
      receiver,
      group: alert.name,
      reason: (begun[0] ?? first).reason,
      begun: [...new Set(begun.map(({ alert }) => alert.id))],
      ended: group.filter(({ reason }) => reason === 'ended').map(({ alert }) => alert.id),
      at: now,
    };
    return personOf(routes, receiver, now)
      .addresses.filter(({ channel }) => channels[channel].takes(worst.alert, worst.reason))
      .map((address) => ({ id: newId('alm', now), ...told, ...address }));
  });
};

const dueOfFiring = (routes: Routes, { alerts, messages, silences }: Known, now: Date): Due[] => {
  const firing = alerts.filter(({ state }) => state === 'firing');
  const open = firing.filter(
    (alert) => !isMuted(silences, alert, now) && !isInhibited(routes.inhibit, alert, firing),
  );
  const age = (message: Message | undefined): number =>
    message ? now.getTime() - message.at.getTime() : Number.NEGATIVE_INFINITY;
  const ofRoute = (route: Route, alert: Alert): Due[] => {
    const told = (receiver: string): Message[] =>
      messages.filter((each) => each.receiver === receiver && each.begun.includes(alert.id));
    const receiver = personOf(routes, route.tell, now).id;
    const before = told(receiver);
    if (before.length === 0) return [{ receiver, alert, reason: 'new' }];
    const repeatMs = alert.labels['lastro_repeat'] === 'never' ? undefined : route.repeatMs;
    const again = repeatMs !== undefined && age(before.at(-1)) >= repeatMs;
    const repeated: Due[] = again ? [{ receiver, alert, reason: 'again' }] : [];
    if (!route.escalate || age(before[0]) < route.escalate.afterMs) return repeated;
    const next = personOf(routes, route.escalate.to, now).id;
    return told(next).length > 0 ? repeated : [...repeated, { receiver: next, alert, reason: 'escalated' }];
  };
  const due = routes.routes
    .filter(({ during }) => isRouteActive(during, now))
    .flatMap((route) =>
      open.filter((alert) => isMatched(route.match, alert)).flatMap((alert) => ofRoute(route, alert)),
    );
  // Deduplicate, because two routes may send the same alert to the same receiver.
  return [...new Map(due.map((each) => [`${each.receiver} ${each.alert.id}`, each])).values()];
};

/**
 * Returns the resolution notices that are due. A receiver gets one if it was notified of the firing alert on
 * a channel that also sends resolutions. Receivers removed from the routes file are skipped.
 */
const dueOfEnded = ({ receivers }: Routes, { alerts, messages }: Pick<Known, 'alerts' | 'messages'>): Due[] =>
  alerts
    .filter(({ state }) => state === 'resolved')
    .flatMap((alert) => {
      const heard = messages.filter(
        ({ begun, channel }) =>
          begun.includes(alert.id) && channels[channel as ChannelName].takes(alert, 'ended'),
      );
      const told = new Set(heard.map(({ receiver }) => receiver));
      for (const { receiver, ended } of messages) if (ended.includes(alert.id)) told.delete(receiver);
      return [...told]
        .filter((receiver) => receivers.has(receiver))
        .map((receiver) => ({ receiver, alert, reason: 'ended' }) as const);
    });

/**
 * Whether an alert is resolved and everyone who was notified when it fired has been notified of the
 * resolution.
 */
export const isClosed = (routes: Routes, alert: Alert, messages: readonly Message[]): boolean =>
  alert.state === 'resolved' && dueOfEnded(routes, { alerts: [alert], messages }).length === 0;
