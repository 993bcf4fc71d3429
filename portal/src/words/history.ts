import type { Order } from '../../../src/client/openapi.ts';
import { quantity } from '../../../src/shared/wording/formats.ts';
import {
  channelWords,
  eventWords,
  noticeWords,
  reasonGiven,
  rejectionWords,
} from '../../../src/shared/wording/history.ts';
import { date } from '../format.ts';
import { together } from './decision.ts';

export type Line = { readonly at: string; readonly text: string; readonly reason?: string };

/** Reported signatures have lines of their own. */
const eventLine = (
  { signing, parties }: Order,
  { type, at, by, name, detail }: Order['timeline'][number],
): Line | null => {
  const signer =
    signing?.signatures.find(({ person }) => person === detail['person'])?.name ??
    parties.flatMap(({ people }) => people).find(({ id }) => id === detail['person'])?.name;
  const text =
    type === 'signatures_reported' ? undefined : eventWords({ type, who: name ?? by, signer, detail });
  const reason = reasonGiven({ type, detail });

  return text === undefined ? null : { at, text, ...(reason && { reason }) };
};

type Notification = Order['notifications'][number];

/** Returns history lines for the notifications sent, grouped by minute, template and channel. */
const notificationLines = ({ notifications }: Order): Line[] => {
  const names = new Map(notifications.map(({ person, name }) => [person, name]));
  const recipients = (sent: readonly Notification[]): string => {
    const people = [...new Set(sent.map(({ person }) => person ?? ''))];
    const named = people.flatMap((person) => names.get(person)?.split(' ')[0] ?? []);
    if (named.length === people.length) return together(named);

    const others = quantity(people.length - named.length, 'pessoa', 'pessoas');
    return named.length > 0 ? together([...named, `mais ${others}`]) : others;
  };

  const sequences = Map.groupBy(
    notifications.toSorted((one, other) => one.sentAt.localeCompare(other.sentAt)),
    ({ person, template }) => `${person} ${template}`,
  );
  const repeats = new Set([...sequences.values()].flatMap((sent) => sent.slice(1)));
  const groups = Map.groupBy(
    notifications,
    (one) => `${one.sentAt.slice(0, 16)} ${one.template} ${one.channel} ${repeats.has(one)}`,
  );

  return [...groups.values()].flatMap((sent): Line[] => {
    const [first] = sent;
    if (!first) return [];
    if (first.template === 'order_refused')
      return [{ at: first.sentAt, text: 'A área foi avisada do resultado' }];

    const verb = repeats.has(first) ? 'enviado de novo' : 'enviado';
    const returned = sent.filter(({ status }) => status === 'returned');
    return [
      {
        at: first.sentAt,
        text: `${noticeWords[first.template]} ${verb} a ${recipients(sent)}${channelWords[first.channel ?? ''] ?? ''}`,
        ...(returned.length > 0 && { reason: `Não chegou a ${recipients(returned)}` }),
      },
    ];
  });
};

const signatureLines = ({ signing }: Order): Line[] =>
  (signing?.signatures ?? []).map(({ name, signedAt, signedOn, reportedAt, onPaper, reason }) => ({
    // A signature without an hour is listed at the time when it was recorded.
    at: (signedOn && reportedAt) || signedAt,
    text: `${name ?? 'Uma pessoa'} assinou${onPaper ? ' em papel' : ''}${signedOn ? `, em ${date(signedOn)}` : ''}`,
    ...(reason ? { reason: `Não conta: ${rejectionWords[reason]}` } : {}),
  }));

/** Returns an order's history as sentences, oldest first. */
export const historyOf = (order: Order): Line[] =>
  [
    ...signatureLines(order),
    ...order.timeline.flatMap((event) => eventLine(order, event) ?? []),
    ...notificationLines(order),
  ].toSorted((one, other) => one.at.localeCompare(other.at));
