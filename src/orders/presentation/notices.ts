import type { Notification } from '../../partners/partners.ts';
import { signingLinkPrefix } from '../../platform/messaging/notifications.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { type Presentation, presentActs } from '../../quorum/quorum.ts';
import { fillSigningUrl } from '../../shared/signing-url.ts';
import { money } from '../../shared/wording/formats.ts';
import { withFullStop } from '../../shared/written/sentence.ts';
import {
  decidingAct,
  decidingParty,
  isAreaRefusal,
  isDecidedOnce,
  type OpenOrder,
  type StoredParty,
} from '../model.ts';
import { joinByParty } from './acts.ts';
import { orderWordings } from './wording.ts';

const words = orderWordings['pt-BR'];

/** Maximum number of signer combinations listed in a notification. */
const maxCombinations = 20;

type PresentedParty = Pick<StoredParty, 'role' | 'name' | 'verdict' | 'input'> & {
  presentation: Presentation;
};

/** The order data from which a notification is rendered. */
export type NoticeSubject = Pick<OpenOrder, 'orderKey' | 'request' | 'terms'> & {
  parties: readonly PresentedParty[];
  deadline: Date | null;
  bankName?: string | undefined;
};

/** `to` is the recipient's opaque id. */
type Addressed = Pick<Notification, 'template' | 'recipient' | 'reason'> & { to: string };

const oneLine = (text: string): string => text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ');

/** Returns an invitation's lines on who signs with whom. Omits what only bank staff should see, such as the rules. */
const signingLines = ({ presentation }: PresentedParty, to: string): string[] => {
  const { headline, combinations, combinationsTotal } = presentation;
  const own = combinations.filter(({ people }) => people.includes(to));
  if (combinationsTotal <= 1 || own.length === 0) return [withFullStop(headline)];

  const isPartial = own.length > maxCombinations || combinationsTotal > combinations.length;
  return [
    own.length === 1 ? 'Você assina assim:' : 'Basta uma destas combinações:',
    ...own.slice(0, maxCombinations).map(({ text }) => `- ${text}`),
    ...(isPartial ? ['Há outras combinações possíveis.'] : []),
  ];
};

/** Returns an invitation's dates. Nobody follows an untracked order's powers, so it says when they were checked. */
const dateLines = (order: NoticeSubject, signedFor: readonly PresentedParty[]): string[] => {
  const input = isDecidedOnce(order) && signedFor[0]?.input;
  const decidedAt = input && (JSON.parse(input) as QuorumInput).at;

  return [
    ...(decidedAt ? [`Quórum conferido em ${words.day(decidedAt)}.`] : []),
    ...new Set(signedFor.flatMap(({ presentation }) => presentation.powersEnd?.text ?? [])),
    ...(order.deadline ? [words.deadline(words.moment(order.deadline.toISOString()))] : []),
  ];
};

const refusalLines = ({
  presentation: { headline, rule, details, people, remedies },
}: PresentedParty): string[] => [
  withFullStop(headline),
  ...(remedies.length > 0 ? details.slice(1) : details),
  ...(rule ? [rule] : []),
  ...people
    .filter(({ standing }) => standing === 'blocked')
    .slice(0, maxCombinations)
    .map(({ name, notes }) => `- ${name}: ${notes.join('; ')}.`),
  ...(remedies.length > 0 ? ['O que resolve:'] : []),
  ...remedies.map(({ steps, outcome }) => `- ${steps.map(({ text }) => text).join('; ')}. ${outcome}.`),
];

const bodyOf = (order: NoticeSubject, { template, to, reason }: Addressed): string[] => {
  const { parties, terms } = order;
  const about = (party: PresentedParty, lines: string[]): string[] =>
    party.role === 'guarantor'
      ? [`${words.role[terms.guarantee]}: ${party.name ?? words.unnamed}`, ...lines]
      : lines;
  const own = parties.filter(({ presentation }) => presentation.people.some(({ id }) => id === to));
  switch (template) {
    case 'signature_requested': {
      const signedFor = own.filter(({ presentation }) =>
        presentation.people.some(({ id, standing }) => id === to && standing === 'signs'),
      );
      return [
        ...signedFor.flatMap((party) => [...about(party, signingLines(party, to)), '']),
        ...dateLines(order, signedFor),
        ...instructionLines(order),
      ];
    }
    case 'quorum_missing':
      // Describe only the parties that the recipient represents, so that they learn nothing about the order's
      // other parties.
      return own
        .filter(({ verdict }) => verdict !== 'quorum')
        .flatMap((party) => about(party, refusalLines(party)));
    case 'order_refused': {
      if (isAreaRefusal(reason)) return [withFullStop(words.areaRefusal[reason]), words.areaRefusalDetail];

      const party = parties[decidingParty(parties.map(({ verdict }) => verdict))];
      return party?.verdict === 'no_quorum' ? about(party, refusalLines(party)) : [words.timedOutDetail];
    }
    case 'order_held':
      return [
        'A ordem está suspensa enquanto o banco confere os poderes de assinatura. Não a assine por enquanto.',
        'Se a sua assinatura ainda for necessária, você receberá um novo pedido.',
      ];
    case 'order_withdrawn':
      return ['A ordem foi retirada. Não a assine: o pedido de assinatura perdeu o efeito.'];
    case 'order_expired':
      return ['O prazo para assinar terminou. Não a assine: o pedido de assinatura perdeu o efeito.'];
  }
};

/** The link at which an order is signed: its own, or else its area's. */
export const signingUrlOf = ({
  orderKey,
  request: { signingUrl, contractId },
  terms,
}: Pick<NoticeSubject, 'orderKey' | 'request' | 'terms'>): string | undefined => {
  const url = signingUrl ?? terms.howToSign?.areaUrl;
  return url && fillSigningUrl(url, { orderKey, contractId });
};

const instructionLines = (order: NoticeSubject): string[] => {
  const { howToSign } = order.terms;
  if (!howToSign) return [];

  const url = signingUrlOf(order);
  return [
    '',
    `Onde assinar: ${howToSign.platform}`,
    `Como assinar: ${howToSign.method}`,
    url ? signingLinkPrefix + url : 'Procure o documento nesse canal, confira-o e assine.',
  ];
};

/** Returns an invitation's greeting, who asks, and what there is to sign. */
const openingLines = (
  { bankName, parties, request, terms }: NoticeSubject,
  { recipient, to }: Addressed,
): string[] => {
  const facts = {
    Cliente: parties[0]?.name,
    Contrato: request.contractId,
    Ato: terms.powerName,
    Valor: request.amountCents !== null && money(request.amountCents),
  };
  // A recipient whose name is unknown has their id in its place.
  const hasName = recipient.name && recipient.name !== to;

  return [
    hasName ? withFullStop(`Olá, ${recipient.name}`) : 'Olá.',
    '',
    `${bankName ?? 'O banco'} pede a sua assinatura.`,
    '',
    ...Object.entries(facts).flatMap(([label, value]) => (value ? `${label}: ${value}` : [])),
  ];
};

const subjects: Record<Notification['template'], string> = {
  signature_requested: 'Assinatura pendente',
  quorum_missing: 'Pendência de poderes',
  order_refused: 'Ordem não aprovada',
  order_held: 'Ordem suspensa',
  order_withdrawn: 'Ordem retirada',
  order_expired: 'Ordem expirada',
};

/**
 * Renders the text of one notification from the order's human-readable summary. The text depends only on the
 * decision, because a retry must send the same body under its idempotency key.
 */
export const noticeMessage = (
  subject: NoticeSubject,
  notice: Addressed,
): NonNullable<Notification['message']> => {
  const { request, terms } = subject;
  const { template } = notice;
  const parties = joinByParty(subject, subject.parties, (acts) => ({
    ...decidingAct(acts),
    presentation: presentActs(acts, 'pt-BR'),
  }));

  const order = [parties[0]?.name, request.contractId && `contrato ${request.contractId}`]
    .filter(Boolean)
    .join(', ');
  const act = [terms.powerName, request.amountCents !== null && money(request.amountCents)]
    .filter(Boolean)
    .join(', ');
  const joined = { ...subject, parties };
  const opening =
    template === 'signature_requested' ? openingLines(joined, notice) : [order, act].filter(Boolean);

  return {
    subject: oneLine([subjects[template], order].filter(Boolean).join(': ')),
    text: [...opening, '', ...bodyOf(joined, notice)]
      .map(oneLine)
      .join('\n')
      .replace(/\n{3,}/g, '\n\n')
      .trim(),
  };
};
