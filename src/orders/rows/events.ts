import {
  channelWords,
  eventWords,
  noticeWords,
  reasonGiven,
  rejectionWords,
} from '../../shared/wording/history.ts';
import type { Signing } from '../presentation/signing-schema.ts';
import { orderWordings } from '../presentation/wording.ts';
import type { OrderView } from '../view/schema.ts';

// An order's history as sentences in Portuguese, for reports.

type Event = Pick<OrderView['timeline'][number], 'type' | 'detail'> & { readonly who: string };
type Notification = Pick<OrderView['notifications'][number], 'template' | 'channel' | 'status'>;
type Signature = Pick<Signing['signatures'][number], 'signedOn' | 'reason'>;

const words = orderWordings['pt-BR'];

/** Describes an event of an order's timeline, with its reason. An unknown type is shown by its name. */
export const eventSentence = (event: Event): string =>
  [eventWords(event) ?? `${event.who}: ${event.type}`, reasonGiven(event) ?? []].flat().join(': ');

const deliveries: Readonly<Record<Notification['status'], string>> = {
  sent: '',
  delivered: '; entregue',
  returned: '; devolvido',
};

/** Describes a notification to a person, or to the area if `recipient` is null. */
export const notificationSentence = (
  { template, channel, status }: Notification,
  recipient: string | null,
): string =>
  `${noticeWords[template]} enviado ${recipient === null ? 'à área' : `a ${recipient}`}${channelWords[channel ?? ''] ?? ''}${deliveries[status]}`;

export const signatureSentence = ({ signedOn, reason }: Signature, signer: string): string =>
  `${signer} assinou${signedOn ? ` em ${words.day(`${signedOn}T12:00:00-03:00`)}` : ''}${reason ? `. Não conta: ${rejectionWords[reason]}` : ''}`;
