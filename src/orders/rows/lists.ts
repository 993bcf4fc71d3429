import type { QuorumInput } from '../../quorum/contract.ts';
import { describeRules } from '../../quorum/quorum.ts';
import { orderWordings } from '../presentation/wording.ts';
import { recipientSql } from '../store/decisions.ts';
import { type Column, computed } from './column.ts';
import { eventSentence, notificationSentence, signatureSentence } from './events.ts';

// The JSON lists of an order's row. Each element has `_texto`, the sentence that a PDF prints for it.

const words = orderWordings['pt-BR'];

/**
 * SQL for the participants of order `e`: guarantors, the people who may sign, and then those who could until a new
 * decision. They are known only once the order is decided. `n` is a participant's position, which is the same in every per-participant column.
 */
export const participantsSql = `
  SELECT documento, papel, nome, email, telefone, row_number() OVER (ORDER BY ordem, parte, documento) AS n FROM (
    SELECT DISTINCT ON (documento) * FROM (
      SELECT 1 AS ordem, parte, documento, 'garantidor' AS papel, nome, NULL AS email, NULL AS telefone
      FROM partes WHERE envelope_id = e.envelope_id AND papel = 'garantidor'
      UNION ALL
      SELECT 2, parte, documento, 'representante', nome, email, telefone
      FROM participantes WHERE envelope_id = e.envelope_id AND habilitado
      UNION ALL
      SELECT 3, parte, documento, 'ex-representante', nome, NULL, NULL
      FROM former_signers WHERE envelope_id = e.envelope_id
    ) todos ORDER BY documento, ordem, parte
  ) cada`;

const listOf = (elements: readonly unknown[]): string | null =>
  elements.length === 0 ? null : JSON.stringify(elements);

type DecidedParty = { name: string; input: string; names: Record<string, string> | null };

/** The signing rules that each party's decision read. */
export const rules: Column<string | null> = computed(
  `to_json(ARRAY(SELECT json_build_object('name', coalesce(p.nome, p.documento), 'input', p.entrada,
      'names', (SELECT json_object_agg(q.pessoa_id, q.nome) FROM participantes q
        WHERE q.envelope_id = p.envelope_id AND q.parte = p.parte AND q.nome IS NOT NULL))
    FROM partes p WHERE p.envelope_id = e.envelope_id AND p.entrada IS NOT NULL ORDER BY p.parte))`,
  (parties: DecidedParty[]) =>
    listOf(
      parties.flatMap(({ name, input, names }) => {
        const decided = JSON.parse(input) as QuorumInput;
        const sentences = describeRules(decided, { language: 'pt-BR', names: names ?? {}, party: {} });
        const whose = parties.length > 1 ? `${name}: ` : '';
        return decided.rules.map((rule, at) => ({ ...rule, _texto: `${whose}${sentences[at]}` }));
      }),
    ),
);

type StoredEvent = {
  tipo_evento: string;
  data_evento: string;
  autor: string;
  detalhe: Record<string, unknown>;
  nome: string | null;
};

const dated = (at: string, sentence: string): string => `${words.moment(at)}: ${sentence}`;

export const events: Column<string | null> = computed(
  `to_json(ARRAY(SELECT json_build_object('tipo_evento', v.tipo_evento, 'data_evento', v.data_evento, 'autor', v.autor,
      'detalhe', v.detalhe, 'nome', (SELECT nome FROM usuarios_portal u WHERE u.usuario_id = v.autor))
    FROM eventos_envelope v WHERE v.envelope_id = e.envelope_id ORDER BY v.sequencia))`,
  (stored: StoredEvent[]) =>
    listOf(
      stored.map(({ nome, ...event }) => {
        const { tipo_evento: type, data_evento: at, autor, detalhe: detail } = event;
        return { ...event, _texto: dated(at, eventSentence({ type, who: nome ?? autor, detail })) };
      }),
    ),
);

const deliveryStates = { enviada: 'sent', entregue: 'delivered', devolvida: 'returned' } as const;

type StoredNotification = {
  /** The recipient's CPF, `area`, or null for somebody whom a release before 0.11.0 dropped from the order. */
  destinatario: string | null;
  nome: string | null;
  modelo: Parameters<typeof notificationSentence>[0]['template'];
  canal: string | null;
  enviada_em: string;
  situacao: keyof typeof deliveryStates;
  situacao_em: string | null;
};

const notificationsSql = `to_json(ARRAY(SELECT json_build_object(
    'destinatario', CASE n.destinatario WHEN 'area' THEN 'area' ELSE q.documento END, 'nome', q.nome, 'modelo', n.modelo,
    'canal', n.canal, 'enviada_em', n.enviada_em, 'situacao', n.situacao, 'situacao_em', n.situacao_em)
  FROM notificacoes n LEFT JOIN LATERAL (${recipientSql}) q ON true
  WHERE n.envelope_id = e.envelope_id ORDER BY n.enviada_em, n.destinatario, n.rodada))`;

const describeNotification = (sent: StoredNotification): string => {
  const { modelo: template, canal: channel, situacao, destinatario, nome } = sent;
  const recipient = destinatario === 'area' ? null : (nome ?? words.unnamed);
  return dated(
    sent.enviada_em,
    notificationSentence({ template, channel, status: deliveryStates[situacao] }, recipient),
  );
};

export const notifications: Column<string | null> = computed(
  notificationsSql,
  (stored: StoredNotification[]) =>
    listOf(stored.map((sent) => ({ ...sent, _texto: describeNotification(sent) }))),
);

type StoredSignature = {
  documento: string;
  nome: string | null;
  assinada_em: string;
  assinada_no_dia: string | null;
  referencia: string | null;
  motivo_recusa: Parameters<typeof signatureSentence>[0]['reason'];
};

type Histories = {
  participants: string[];
  notifications: StoredNotification[];
  signatures: StoredSignature[];
};

const notifiedEvent = (sent: StoredNotification) => ({
  tipo_evento: 'notified',
  data_evento: sent.enviada_em,
  detalhe: { modelo: sent.modelo, canal: sent.canal, situacao: sent.situacao },
  _texto: describeNotification(sent),
});

const signedEvent = ({ nome, assinada_em, assinada_no_dia, referencia, motivo_recusa }: StoredSignature) => {
  const signature = { signedOn: assinada_no_dia, reason: motivo_recusa };
  const sentence = signatureSentence(signature, nome ?? words.unnamed);
  return {
    tipo_evento: 'signed',
    data_evento: assinada_em,
    detalhe: { conta: motivo_recusa === null, motivo_recusa, referencia },
    // A signature that is known only by its day has no hour to show.
    _texto: assinada_no_dia === null ? dated(assinada_em, sentence) : sentence,
  };
};

/** For each participant, the notifications sent to them and their signatures, oldest first. */
export const participantEvents: Column<string | null> = computed(
  `json_build_object('participants', ARRAY(SELECT documento FROM (${participantsSql}) p ORDER BY n),
    'notifications', ${notificationsSql},
    'signatures', ARRAY(SELECT json_build_object('documento', documento, 'nome', nome, 'assinada_em', assinada_em,
        'assinada_no_dia', assinada_no_dia, 'referencia', referencia, 'motivo_recusa', motivo_recusa)
      FROM assinaturas a WHERE a.envelope_id = e.envelope_id ORDER BY assinada_em, pessoa_id))`,
  (stored: Histories) =>
    listOf(
      stored.participants.map((document) =>
        [
          ...stored.notifications.filter(({ destinatario }) => destinatario === document).map(notifiedEvent),
          ...stored.signatures.filter(({ documento }) => documento === document).map(signedEvent),
        ].sort((one, other) => Date.parse(one.data_evento) - Date.parse(other.data_evento)),
      ),
    ),
);
