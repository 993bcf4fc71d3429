import { type AttributeValue, textOf } from '../items/item.ts';
import { centsOfReais } from '../mapping/amount.ts';
import type { AttributeKey, ParticipantPlaces } from '../mapping/mapping.ts';
import { isSignature } from '../mapping/participants.ts';

// The usual names of an order's attributes and statuses, in Portuguese and English. Patterns are matched against
// `plainName`.

export type Shape = 'text' | 'date' | 'list' | 'map' | 'other';

export type Guess = {
  /** The shapes that the value may have. */
  readonly shapes: readonly Shape[];
  /** The whole name, or the end of a path such as `customer.id`. */
  readonly name: RegExp;
  /** A name that often means something else, and so comes second. */
  readonly otherName?: RegExp;
  /** A part of a name, tried if no attribute has a usual name. */
  readonly part?: RegExp;
  /** What the sampled values must show before an attribute is proposed for its `otherName`. */
  readonly evidence?: (values: readonly AttributeValue[]) => boolean;
};

const whole = (pattern: string): RegExp => new RegExp(`^(?:${pattern})$`);

const code = '(?:id|cod|codigo|code|nr|num|numero|number|no|ref|sigla|key)';
const taxId = '(?:cpfcnpj|cnpjcpf|cpf|cnpj|documento|document|documentnumber|doc|taxid)';
const identified = (nouns: string): RegExp =>
  whole(`(?:${code}|${taxId})?(?:d[aoe])?(?:${nouns})(?:${code}|${taxId})?`);

const people = 'participantes?|participants?|signers?|signatarios?|signatory|signatories|assinantes?|party';
const history =
  'eventos|events?|historico|history|timeline|audit|trilha|logs?|ocorrencias|andamentos|activity';
const lists = ['list', 'map'] as const;

const deal = '(?:d[aoe])?(?:contrato|contract|ordem|order|operacao|documento|document|pedido)';
const amount = `(?:${deal}|total)?(?:valor|vlr?|amount|value|total|montante)(?:total)?(?:${deal})?`;
const company = '(?:cliente|client|customer|empresa|company|requisitante|solicitante|requester)';

/** Whole numbers could be reais or cents. Decimals or a currency sign settle it. */
const showsReais = (values: readonly AttributeValue[]): boolean =>
  values.some((value) => /[.,]\d\d?$|R\$/.test(textOf(value) ?? '') && centsOfReais(value) !== undefined);

/** In the order in which they take their attributes: a more specific name comes before a general one. */
export const attributeGuesses: Readonly<Record<Exclude<AttributeKey, 'versao'>, Guess>> = {
  data_criacao: {
    shapes: ['date', 'text'],
    name: whole(
      '(data|dt|dh|datahora)?(de)?(criacao|criad[ao](em)?|created(at|on|date)?|creation(date|time))',
    ),
    part: /cria|creat|abert|opened|inclus|cadastr|emiss|submitted|placed|requested/,
  },
  data_atualizacao: {
    shapes: ['date', 'text'],
    name: whole(
      '(data|dt|dh|datahora)?(de|ultima)?(atualizacao|atualizad[ao](em)?|(last)?(updated?|modified)(at|on|date)?)',
    ),
    part: /atualiz|updat|modif|alter|chang|touched/,
  },
  status_ordem: {
    shapes: ['text'],
    name: whole('(ordem|order|pedido)?(status|situacao|state|estado)(d[ao])?(ordem|order|pedido|atual)?'),
    part: /status|situacao|state$|^fase|stage$/,
  },
  area_id: {
    shapes: ['text'],
    name: identified('area|department|departamento|unidade(de)?(negocio)?|business(unit|area)'),
    otherName: identified('produto|product|tenant|agencia|branch|segmento'),
    evidence: (values) => values.every((value) => /^[A-Z]{2,}[-_]?\d+$/.test(textOf(value) ?? '')),
    part: /area|department|departamento|businessunit|unidade/,
  },
  contrato_id: {
    shapes: ['text'],
    name: identified('contrato|contract|agreement'),
    part: /^(?=.*(contra[ct]|agreement))(id|nr|.*(id$|cod|num|ref))/,
  },
  cliente_requisitante_id: {
    shapes: ['text'],
    name: identified('(cliente|client|customer)?(requisitante|solicitante|requester|requestor)'),
    otherName: identified('cliente|client|customer|owner|cnpj'),
    part: /requisit|solicitante|request(er|or|edby|ing)|applicant|tomador|titular|empresa|company|cnpj/,
  },
  valor_centavos: { shapes: ['text'], name: whole(`${amount}(em|in)?(centavos|cents)`) },
  valor_reais: {
    shapes: ['text'],
    name: whole(`${amount}(em|in)?(reais|brl)`),
    otherName: whole(amount),
    evidence: showsReais,
  },
  nome_requisitante: {
    shapes: ['text'],
    name: whole(`${company}?razaosocial|(nome|razaosocial)(d[aoe])?${company}|${company}(legal)?(name|nome)`),
  },
  ato: {
    shapes: ['text'],
    name: whole(`ato|act|(${deal})?(titulo|title|assunto|subject)(${deal})?|nome${deal}|${deal}name`),
  },
  motivo_encerramento: {
    shapes: ['text'],
    name: whole(
      'motivo((d[aoe])?(encerramento|recusa|cancelamento))?|(void(ed)?|cancel(l?ation)?|declined?|reject(ion)?|status)?reason',
    ),
  },
  logs_eventos_participante: {
    shapes: lists,
    name: whole(`(logs?)?(${history})(d[aoe]s?|por|by)?(${people})|(${people})(${history})(logs?)?`),
  },
  metadados_participante: {
    shapes: lists,
    name: whole(
      `(metadados|dados|detalhes|info)(d[aoe]s?|por)?(${people})|(${people})(metadata|meta|data|details|info|profiles)`,
    ),
  },
  participantes: {
    shapes: [...lists, 'text'],
    name: whole(`(ids?|cpfs?|lista|cliente)?(${people}|parties|partes|envolvidos)(ids?|list|json)?`),
    part: /participant|signer|signat[ao]r|assinante|parties|partes|recipients|envolvidos|^(signatures|assinaturas)$/,
  },
  regras: {
    shapes: lists,
    name: whole('(regras|rules)(ordem)?'),
    part: /regra|rule|polic|politica|alcada|quorum/,
  },
  notificacoes: {
    shapes: lists,
    name: whole('(notificacoes|notifications)(ordem)?'),
    part: /notif|aviso|alert|mensage|message|comunica|reminder/,
  },
  logs_eventos: {
    shapes: lists,
    name: whole('(logs?eventos?|eventos|events|historico|history)(ordem)?'),
    part: new RegExp(history),
  },
  metadados: {
    shapes: ['map'],
    name: whole('(metadados|metadata|meta)(ordem)?'),
    part: /^meta|metadata|extra|adiciona|additional|custom(?!er)|attributes|atributos|properties/,
  },
};

export const participantGuesses: Readonly<Record<keyof ParticipantPlaces, Guess>> = {
  cliente_participante_id: {
    shapes: ['text'],
    name: identified(`(cliente)?(${people})|cliente|client|customer|pessoa|person|${taxId}`),
    otherName: whole(`(user|usuario)?${code}`),
    part: /cpf|cnpj|document|id$/,
  },
  nome: { shapes: ['text'], name: whole('nome(completo)?|(full|display)?name'), part: /^nome|name$/ },
  papel: {
    shapes: ['text'],
    name: whole('papel|role'),
    part: /papel|role|funcao|cargo|qualidade|capacity|^tipo|type$/,
  },
  assinou: {
    shapes: ['date', 'text', 'other'],
    name: whole('(data|dt|dh|datahora)(d[ae])?assinatura|assinadoem|signed(at|on|date)|signature(date|time)'),
    otherName: whole(
      '(signature|signing)?(status|situacao|state)(d[ae])?(assinatura)?|assinado|(has|is)?signed',
    ),
    evidence: (values) => values.some(isSignature),
  },
  logs_eventos: {
    shapes: ['list'],
    name: whole('logs?eventos?|eventos|events|historico|history'),
    part: new RegExp(`${history}|acoes|actions`),
  },
  metadados: {
    shapes: ['map'],
    name: whole('metadados|metadata|meta'),
    part: /^meta|dados|data$|detalhes|details|info|profile|perfil|extra|attributes|conta[ct]/,
  },
};

const orderWords = 'orders?|ordem|ordens|pedidos?|envelopes?';

/** The labels in a key such as `CUSTOMER#4711` or `o#123`. */
export const orderLabel = whole(`${orderWords}|ord|o`);
export const customerLabel = whole(`${company}|cust|cli|c|cpf|cnpj`);

export const orderIdName = whole(`id|${code}(d[ao])?(${orderWords})|(${orderWords})${code}`);

/** A date that does not say of what. It is proposed only if the order has no other. */
export const bareDate = whole(`(${orderWords})?(date|timestamp)|data(d[ao])?(${orderWords})?`);

/** A name that refers to the customer, anywhere in a path. */
export const customerWords = new RegExp(company);

/** The name of a participant's reason for refusing. */
export const refusalReason = whole(
  'motivo(d[ae])?(recusa|rejeicao)|(declined?|reject(ed|ion)?|refus(ed|al))reason',
);

/** These match whole words, so that `incomplete` is not mistaken for a final status. */
export const statusGuesses: Readonly<Record<string, RegExp>> = {
  concluida: whole(
    'concluid[ao]|completed?|done|finished|finalizad[ao]|(fully)?(signed|executed)|assinad[ao]|closed|encerrad[ao]',
  ),
  cancelada: whole('cancelad[ao]|cancell?ed|voided|withdrawn|retirad[ao]|anulad[ao]'),
  expirada: whole('expirad[ao]|expired|vencid[ao]|timedout'),
  recusada: whole('recusad[ao]|rejeitad[ao]|reprovad[ao]|rejected|refused|declined|denied|negad[ao]'),
  rascunho: whole('rascunho|draft|new|nov[ao]|created|criad[ao]'),
  em_assinatura: whole(
    'emassinatura|signing|inprogress|emandamento|processing|(aguardando|awaiting|pending)(assinatura|signature)s?|partiallysigned|sent|delivered|enviad[ao]|running',
  ),
  pendente: whole('pendente|pending|waiting|aguardando|open|(em)?abert[ao]|emanalise|inreview'),
};
