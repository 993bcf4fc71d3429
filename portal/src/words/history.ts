import type { Order } from '../../../src/client/openapi.ts';
import { date } from '../format.ts';
import { together } from './decision.ts';
import { partner, rejectionWords, upperFirst } from './words.ts';

export type Line = { readonly at: string; readonly text: string; readonly reason?: string };

const channel: Record<string, string> = { email: ' por e-mail', sms: ' por SMS', push: ' no aplicativo' };

const verdicts: Record<string, string> = {
  quorum: 'Decidida: com quórum',
  no_quorum: 'Decidida: sem quórum',
};

const notices: Record<Order['notifications'][number]['template'], string> = {
  signature_requested: 'Pedido de assinatura',
  quorum_missing: 'Aviso de pendência',
  order_refused: 'Aviso',
  order_held: 'Aviso de suspensão',
  order_withdrawn: 'Aviso de retirada',
  order_expired: 'Aviso de prazo vencido',
};

const holds: Record<string, string> = {
  no_quorum: 'Decidida de novo: sem quórum. A ordem foi suspensa',
  needs_review: 'Suspensa até a revisão por uma segunda pessoa',
  source_unavailable: 'Suspensa: a fonte dos poderes não respondeu',
};

const textOf = (value: unknown): string | null => (typeof value === 'string' ? value : null);

const eventLine = ({ type, at, by, name, detail }: Order['timeline'][number]): Line | null => {
  const who = name ?? by;
  const system = partner[textOf(detail['partner']) ?? ''];
  const reason = textOf(detail['reason']);
  switch (type) {
    case 'order_created':
      return { at, text: `${who} criou a ordem` };
    case 'waiting':
      return {
        at,
        text:
          reason === 'needs_review'
            ? 'Precisa de revisão por uma segunda pessoa'
            : `O sistema de ${system ?? 'um parceiro'} não respondeu; nova tentativa marcada`,
      };
    case 'decided':
      return { at, text: verdicts[textOf(detail['verdict']) ?? ''] ?? 'O prazo terminou sem decisão' };
    case 'redecided':
      return { at, text: 'Decidida de novo: com quórum' };
    case 'outdated':
      return { at, text: 'A decisão venceu: um mandato ou uma regra começou ou terminou' };
    case 'held':
      return { at, text: holds[reason ?? ''] ?? 'Suspensa' };
    case 'contradicted':
      return { at, text: 'Um registro posterior indica que as assinaturas não bastavam' };
    case 'contradiction_lifted':
      return { at, text: 'Com o registro corrigido, as assinaturas voltam a bastar' };
    case 'reviewed':
      return { at, text: `${who} revisou`, ...(reason ? { reason } : {}) };
    case 'cancelled':
      return { at, text: `${who} cancelou a ordem` };
    case 'abandoned':
      return { at, text: 'Abandonada: o rascunho passou do prazo' };
    case 'not_signed':
      return { at, text: `${who} avisou que a ordem não foi assinada`, ...(reason ? { reason } : {}) };
    case 'withdrawn':
      return detail['cause'] === 'quorum_lost'
        ? { at, text: 'Decidida de novo: sem quórum. A ordem foi retirada' }
        : { at, text: `${who} retirou a ordem`, ...(reason ? { reason } : {}) };
    case 'expired':
      return { at, text: 'O prazo para assinar terminou' };
    case 'signed':
      return { at, text: 'As assinaturas completam o quórum' };
    case 'paper_attached':
      return { at, text: `${who} anexou o papel assinado` };
    case 'contract_attached':
      return { at, text: `${who} anexou o contrato` };
    case 'document_received':
      return { at, text: `${who} enviou um PDF assinado` };
    case 'certificate_revoked':
      return { at, text: 'Uma assinatura deixou de contar: o certificado foi revogado ou não é mais aceito' };
    case 'document_confirmed':
      return { at, text: `${who} confirmou que o PDF é o contrato da ordem` };
    case 'document_accepted':
      return { at, text: `${who} revisou e aceitou o PDF assinado` };
    case 'document_rejected':
      return { at, text: `${who} recusou o PDF assinado` };
    case 'reminded':
      return { at, text: `${who} pediu um aviso` };
    default:
      return null;
  }
};

/**
 * Returns the lines of an order's history for partner responses, grouped by minute. Responses fetched while
 * the order was being simulated, before it was created, are dated at its creation.
 */
const answerLines = ({ evidence, timeline, createdAt }: Order): Line[] => {
  const first = timeline[0]?.at ?? createdAt;
  const answers = evidence.map((one) => ({
    at: [first, one.receivedAt].toSorted()[1] ?? first,
    system: partner[one.partner] ?? one.partner,
  }));
  return [...Map.groupBy(answers, ({ at }) => at.slice(0, 16)).values()].map((all) => {
    const systems = together([...new Set(all.map(({ system }) => system))]);
    const isOne = systems === partner['registry'];
    return { at: all[0]?.at ?? '', text: `${upperFirst(systems)} ${isOne ? 'respondeu' : 'responderam'}` };
  });
};

/** Returns history lines for the notifications sent, grouped by minute, template and channel. */
const notificationLines = ({ notifications, parties }: Order): Line[] => {
  const names = new Map(parties.flatMap(({ people }) => people.map(({ id, name }) => [id, name] as const)));
  const groups = Map.groupBy(
    notifications,
    ({ sentAt, template, channel: by }) => `${sentAt.slice(0, 16)} ${template} ${by}`,
  );
  return [...groups.values()].flatMap((sent) => {
    const [first] = sent;
    if (!first) return [];
    if (first.template === 'order_refused')
      return [{ at: first.sentAt, text: 'A área foi avisada do resultado' }];
    const recipients = [
      ...new Set(sent.map(({ person }) => names.get(person ?? '')?.split(' ')[0] ?? 'participantes')),
    ];
    return [
      {
        at: first.sentAt,
        text: `${notices[first.template]} enviado a ${together(recipients)}${channel[first.channel ?? ''] ?? ''}`,
      },
    ];
  });
};

const signatureLines = ({ signing, timeline }: Order): Line[] =>
  (signing?.signatures ?? []).map(({ name, signedAt, signedOn, onPaper, reason }) => ({
    // A signature without an hour is listed with the first report since its day.
    at:
      (signedOn && timeline.find(({ type, at }) => type === 'signatures_reported' && at >= signedAt)?.at) ||
      signedAt,
    text: `${name ?? 'Uma pessoa'} assinou${onPaper ? ' em papel' : ''}${signedOn ? `, em ${date(signedOn)}` : ''}`,
    ...(reason ? { reason: `Não conta: ${rejectionWords[reason]}` } : {}),
  }));

/** Returns an order's history as sentences, oldest first. */
export const historyOf = (order: Order): Line[] =>
  [
    ...signatureLines(order),
    ...order.timeline.flatMap((event) => eventLine(event) ?? []),
    ...answerLines(order),
    ...notificationLines(order),
  ].toSorted((one, other) => one.at.localeCompare(other.at));
