import type { Citation } from '../../mandates/mandates.ts';
import { systemNames } from '../../shared/wording/history.ts';
import { quorumHeadline } from '../../shared/wording/quorum-headline.ts';
import type { PartyPresentation } from './schema.ts';

const timeZone = 'America/Sao_Paulo';

const formats = (locale: string) => {
  const day = new Intl.DateTimeFormat(locale, { timeZone, dateStyle: locale === 'pt-BR' ? 'short' : 'long' });
  const time = new Intl.DateTimeFormat(locale, { timeZone, timeStyle: 'short' });
  const list = new Intl.ListFormat(locale);
  return {
    day: (instant: string): string => day.format(new Date(instant)),
    moment: (instant: string): string =>
      `${day.format(new Date(instant))}, ${time.format(new Date(instant))}`,
    all: (items: readonly string[]): string => list.format(items),
  };
};

type Instrument = Citation['instrument'];

/** Each kind of instrument, with the preposition that Portuguese puts before it. */
const instrumentNames: Readonly<Record<NonNullable<Instrument>['kind'], [of: string, name: string]>> = {
  contrato_social: ['do', 'contrato social'],
  estatuto: ['do', 'estatuto'],
  ata: ['da', 'ata'],
  procuracao: ['da', 'procuração'],
  substabelecimento: ['do', 'substabelecimento'],
  outro: ['do', 'documento'],
};

type SourceWords = { locale: string; clause: string; of?: string; issued: string; registry: string };

/** Builds citations such as "Cláusula 7ª do contrato social (5ª alteração; de 01/02/2020; registro JUCESP 123)". */
const sourceIn = (words: SourceWords) => {
  const { day } = formats(words.locale);
  return (clause: string | undefined, instrument: Instrument): string | null => {
    // A clause reference such as "Art. 12" or "Cláusula 7ª" already has a label, so none is prefixed.
    const number = clause && (/^(art|cl[aá]us|item|§)/i.test(clause) ? clause : `${words.clause} ${clause}`);
    if (!instrument) return number ?? null;
    const { kind, title, issued, registry } = instrument;
    const [of, name] = instrumentNames[kind];
    const details = [
      title,
      issued && `${words.issued} ${day(`${issued}T12:00:00-03:00`)}`,
      registry && (/\bregistro\b/i.test(registry) ? registry : `${words.registry} ${registry}`),
    ].filter(Boolean);
    const text = `${number ? `${number} ${words.of ?? of} ` : ''}${name}${details.length > 0 ? ` (${details.join('; ')})` : ''}`;
    return text.charAt(0).toUpperCase() + text.slice(1);
  };
};

const ptBr = {
  ...formats('pt-BR'),
  unnamed: 'pessoa sem nome informado',
  role: { requester: 'Requisitante', fianca: 'Fiador', aval: 'Avalista' },
  label: {
    deciding: 'Em análise',
    waiting_partner: 'Aguarda parceiro',
    needs_review: 'Em revisão',
    quorum: 'Com quórum',
    no_quorum: 'Sem quórum',
    awaiting_signatures: 'Com quórum, aguarda assinaturas',
    not_tracked: 'Decidida, com quórum',
    outdated: 'Decisão vencida',
    signed: 'Assinada',
    contradicted: 'Assinada, com divergência',
    partyDied: 'Assinada, com parte falecida',
    withdrawn: 'Retirada',
    expired: 'Expirada',
    cancelada: 'Cancelada',
    abandoned: 'Abandonada',
    undetermined: 'Prazo encerrado',
  },
  quorum: (party: PartyPresentation) => quorumHeadline(party, 'pt-BR'),
  andGuarantors: (count: number): string =>
    `; ${count > 1 ? 'os garantidores também assinam' : 'o garantidor também assina'}`,
  deciding: 'A decisão sai em instantes',
  partnerDown: (partner: string | null) =>
    `O sistema de ${systemNames[partner ?? ''] ?? 'um parceiro'} não responde`,
  partnerDownDetail:
    'É uma falha técnica, não uma recusa. A decisão sai sozinha assim que ele voltar; você não precisa fazer nada.',
  rejected: (operation: string) =>
    `A integração falhou na consulta ${operation}, e alguém precisa corrigi-la`,
  rejectedDetail:
    'É uma falha de integração, não uma recusa, e esperar não resolve. Peça a quem administra o Lastro que confira o endereço, as credenciais e o adaptador dessa consulta (lastro order show, lastro doctor).',
  notTracked: (when: string) =>
    `Decidida em ${when}. As assinaturas e as mudanças de poderes posteriores não são acompanhadas.`,
  andDeathOf: (names: string) => `; consta o falecimento de ${names}`,
  diedBeforeSignature: (name: string) => `Consta que ${name} faleceu antes da data de uma assinatura.`,
  diedBeforeCompletion: (name: string, role: string) =>
    `${name} (${role.toLowerCase()}) faleceu antes de a ordem se completar. Consulte o jurídico antes de liberar a operação.`,
  unconfirmed: 'Um cadastro desta ordem precisa ser confirmado após uma restauração',
  unconfirmedDetail:
    'A restauração do banco de dados desfez a última alteração desse cadastro. Peça a quem administra o Lastro que a lance de novo ou confirme o cadastro (lastro mandates unconfirmed). Só então a ordem segue.',
  reviewDetail: 'Uma segunda pessoa precisa revisar. A ordem é decidida de novo assim que ela responder.',
  cancelled: (when: string) => `Cancelada em ${when}`,
  abandoned: 'Abandonada antes de ser enviada',
  areaRefusal: {
    area_closed: 'A área foi encerrada antes da decisão',
    outside_area_limits: 'A ordem está fora dos limites atuais da área',
  },
  areaRefusalDetail:
    'Os parâmetros da área mudaram, e ela já não aceita esta ordem. Isso nada diz sobre os poderes de quem assinaria.',
  timedOut: (day: string) => `O prazo terminou em ${day} sem decisão`,
  timedOutDetail: 'Não é uma recusa: não se soube a tempo se há quórum.',
  unsignable: 'Ninguém mais pode assiná-la.',
  signed: (names: string) => `Assinada por ${names}`,
  signedDetail: (when: string) => `As assinaturas completaram o quórum em ${when}.`,
  signedByDay: (day: string) => `A última assinatura é de ${day}.`,
  recordedAt: (when: string) => `Em ${when}, ficou registrado que as assinaturas bastam.`,
  withdrawn: (when: string) => `Retirada em ${when}`,
  withdrawalCause: {
    requested: 'A área retirou a ordem.',
    not_signed: 'A área informou que a ordem não foi assinada.',
    quorum_lost: 'Decidida de novo, a ordem já não tinha quórum.',
  },
  expired: (when: string) => `O prazo para assinar terminou em ${when}`,
  outdated: 'A ordem precisa ser decidida de novo antes de ser assinada',
  outdatedDetail: (day: string) => `A decisão valia até ${day}.`,
  hold: {
    label: {
      changed: 'Em nova análise',
      no_quorum: 'Suspensa, sem quórum',
      needs_review: 'Suspensa, em revisão',
      source_unavailable: 'Suspensa, aguarda parceiro',
    },
    headline: {
      changed: 'Os poderes mudaram, e a ordem está sendo decidida de novo',
      source_unavailable: 'A fonte dos poderes não responde',
      signature: 'Os poderes mudaram, e não se sabe se antes ou depois de uma assinatura',
      conditional: 'Uma assinatura depende de uma condição que um revisor precisa confirmar',
      upgrade:
        'A nova versão do Lastro não reconhece os poderes de alguém que assinou ou foi convidado a assinar',
    },
    unconfirmed: 'Não assine por enquanto.',
    departed: (name: string) => `${name} podia assinar, mas já não consta entre os representantes.`,
    changed: 'Os poderes mudaram depois da decisão: não assine por enquanto.',
    automatic:
      'Não assine por enquanto. A conferência continua sozinha, e as assinaturas informadas ficam guardadas.',
    upgraded:
      'A nova versão do Lastro lê de outro modo os poderes que deram quórum a esta ordem. Uma segunda pessoa precisa conferir os documentos. Se eles dão quórum, corrija o cadastro e, se a ordem continuar suspensa, decida-a de novo.',
    upgradedSigners:
      'Uma segunda pessoa precisa conferir os documentos. Se ela confirmar, a ordem segue com os demais signatários. Se os documentos dão esses poderes, corrija o cadastro e, se a ordem continuar suspensa, decida-a de novo.',
    reopens: 'Se o cadastro for corrigido e a ordem continuar suspensa, decida-a de novo.',
  },
  contradicted: (when: string) =>
    `Um registro posterior, conferido em ${when}, indica que elas não bastavam naquele momento. A ordem continua assinada; leve o caso ao jurídico.`,
  declared:
    'Os signatários foram declarados na própria ordem: os poderes cadastrados da empresa não foram conferidos.',
  avalAlone:
    'No aval de uma cédula de crédito, a lei não exige a assinatura do cônjuge, e esta ordem não a pede.',
  alreadySigned: (names: string, count: number) => `Já ${count > 1 ? 'assinaram' : 'assinou'} ${names}.`,
  missing: (sets: readonly string[]) => `Falta a assinatura de ${sets.join('; ou de ')}.`,
  deadline: (when: string) => `Prazo para assinar: ${when}.`,
  ground: {
    record: (company: string, version: number) => `Cadastro de ${company}, versão ${version}`,
    stored: (approver: string | null, when: string): string =>
      approver ? `aprovada por ${approver} em ${when}` : `gravada por um operador em ${when}, sem aprovador`,
    rule: (names: string) => `Regra de assinatura de ${names}`,
    approval: (fact: string) => `Condição: ${fact}`,
    source: sourceIn({ locale: 'pt-BR', clause: 'Cláusula', issued: 'de', registry: 'registro' }),
  },
  review: {
    subject: (kind: string, name: string): string =>
      ({ rule: 'Regra', fact: 'Condição', term: `Mandato de ${name}` })[kind] ?? `Ressalva de ${name}`,
    outcome: (kind: string, outcome: string | undefined): string =>
      ({
        applies: kind === 'rule' ? 'aplica-se a este ato' : 'impede este ato',
        does_not_apply: kind === 'rule' ? 'não se aplica a este ato' : 'afastada para este ato',
        holds: 'comprovada',
        does_not_hold: 'não comprovada',
        renewed: 'renovado',
        ended: 'vencido',
      })[outcome ?? ''] ?? 'cônjuge ou assistente identificado',
    by: (reviewer: string, day: string, isReused: boolean) =>
      `Revisão ${isReused ? 'anterior, ainda válida, ' : ''}de ${reviewer} em ${day}.`,
    document: (name: string) => `Documento: ${name}.`,
  },
};

export type OrderWording = typeof ptBr;

const english: OrderWording = {
  ...formats('en-GB'),
  unnamed: 'an unnamed person',
  role: { requester: 'Requester', fianca: 'Guarantor (fiança)', aval: 'Guarantor (aval)' },
  label: {
    deciding: 'Being decided',
    waiting_partner: 'Waiting for a partner',
    needs_review: 'In review',
    quorum: 'Quorum',
    no_quorum: 'No quorum',
    awaiting_signatures: 'Quorum, awaiting signatures',
    not_tracked: 'Decided, with a quorum',
    outdated: 'Decision outdated',
    signed: 'Signed',
    contradicted: 'Signed, contradicted',
    partyDied: 'Signed, a party died',
    withdrawn: 'Withdrawn',
    expired: 'Expired',
    cancelada: 'Cancelled',
    abandoned: 'Abandoned',
    undetermined: 'Timed out',
  },
  quorum: (party) => quorumHeadline(party, 'en'),
  andGuarantors: (count) => `; ${count > 1 ? 'the guarantors sign' : 'the guarantor signs'} too`,
  deciding: 'The decision will be ready shortly',
  partnerDown: (partner) => `The ${partner ?? 'partner'} system is not responding`,
  partnerDownDetail:
    'This is a technical failure, not a refusal. The order is decided as soon as the system is back.',
  rejected: (operation) => `The integration failed in the operation ${operation}, and needs a person`,
  rejectedDetail:
    "This is an integration failure, not a refusal, and waiting does not resolve it. Ask an administrator to check the operation's address, credentials and adapter (lastro order show, lastro doctor).",
  notTracked: (when) => `Decided on ${when}. Signatures and later changes of powers are not followed.`,
  andDeathOf: (names) => `; ${names} died`,
  diedBeforeSignature: (name) => `${name} is on record as having died before the date of a signature.`,
  diedBeforeCompletion: (name, role) =>
    `${role} ${name} died before the order was complete. Consult the legal department before paying out.`,
  unconfirmed: 'A record that this order needs must be confirmed after a restore',
  unconfirmedDetail:
    "A database restore undid the record's latest change. Ask an administrator to enter it again or confirm the record (lastro mandates unconfirmed). The order waits until then.",
  reviewDetail: 'A second person must review it. The order is then decided again.',
  cancelled: (when) => `Cancelled on ${when}`,
  abandoned: 'Abandoned before it was processed',
  areaRefusal: {
    area_closed: 'The area was closed before the decision',
    outside_area_limits: "The order is outside the area's present limits",
  },
  areaRefusalDetail:
    "The area's parameters have changed, and it no longer accepts this order. This says nothing about the signers' powers.",
  timedOut: (day) => `The time limit passed on ${day} without a decision`,
  timedOutDetail: 'This is not a refusal: the quorum could not be determined in time.',
  unsignable: 'It can no longer be signed.',
  signed: (names) => `Signed by ${names}`,
  signedDetail: (when) => `The signatures formed a quorum on ${when}.`,
  signedByDay: (day) => `The last signature is dated ${day}.`,
  recordedAt: (when) => `The signatures were recorded as sufficient on ${when}.`,
  withdrawn: (when) => `Withdrawn on ${when}`,
  withdrawalCause: {
    requested: 'The area withdrew the order.',
    not_signed: 'The area reported that the order was not signed.',
    quorum_lost: 'The order was decided again and no longer had a quorum.',
  },
  expired: (when) => `The signing deadline passed on ${when}`,
  outdated: 'The order must be decided again before it is signed',
  outdatedDetail: (day) => `The decision was valid until ${day}.`,
  hold: {
    label: {
      changed: 'Being decided again',
      no_quorum: 'On hold, no quorum',
      needs_review: 'On hold, in review',
      source_unavailable: 'On hold, waiting for a partner',
    },
    headline: {
      changed: 'The powers have changed, and the order is being decided again',
      source_unavailable: 'The source of the powers is not responding',
      signature: 'The powers have changed, and it is not known whether before or after a signature',
      conditional: 'A signature depends on a condition that a reviewer must confirm',
      upgrade: 'The new release of Lastro finds no power for somebody who signed or was asked to sign',
    },
    unconfirmed: 'Do not sign for now.',
    departed: (name) => `${name} could sign, but is no longer listed as a representative.`,
    changed: 'The powers changed after the decision: do not sign for now.',
    automatic: 'Do not sign for now. The check continues by itself, and reported signatures are kept.',
    upgraded:
      'The new release of Lastro has a different reading of the powers that gave this order its quorum. A second person must check the documents. If they give a quorum, correct the mandate and, if the order stays on hold, decide it again.',
    upgradedSigners:
      'A second person must check the documents. If they confirm it, the order continues with the other signers. If the documents give that power, correct the mandate and, if the order stays on hold, decide it again.',
    reopens: 'If the mandate is corrected and the order stays on hold, decide it again.',
  },
  contradicted: (when) =>
    `A later entry, checked on ${when}, says that they were not sufficient at that time. The order stays signed; refer it to the legal department.`,
  declared: "The order itself declared the signers: the company's recorded powers were not checked.",
  avalAlone:
    "For an aval on a bank credit note the law does not require the spouse's signature, and this order does not ask for it.",
  alreadySigned: (names) => `Signed so far: ${names}.`,
  missing: (sets) => `Still missing: ${sets.join('; or ')}.`,
  deadline: (when) => `Signing deadline: ${when}.`,
  ground: {
    record: (company, version) => `Mandate of ${company}, version ${version}`,
    stored: (approver, when) =>
      approver
        ? `approved by ${approver} on ${when}`
        : `applied by an operator on ${when}, without an approver`,
    rule: (names) => `Signing rule for ${names}`,
    approval: (fact) => `Condition: ${fact}`,
    source: sourceIn({
      locale: 'en-GB',
      clause: 'Clause',
      of: 'of the',
      issued: 'dated',
      registry: 'registry',
    }),
  },
  review: {
    subject: (kind, name) =>
      ({ rule: 'Rule', fact: 'Condition', term: `Term of ${name}` })[kind] ?? `Reservation of ${name}`,
    outcome: (_kind, outcome) =>
      ({
        applies: 'applies to this act',
        does_not_apply: 'does not apply to this act',
        holds: 'established',
        does_not_hold: 'not established',
        renewed: 'renewed',
        ended: 'ended',
      })[outcome ?? ''] ?? 'spouse or assistant identified',
    by: (reviewer, day, isReused) =>
      `${isReused ? 'Earlier review, still valid,' : 'Reviewed'} by ${reviewer} on ${day}.`,
    document: (name) => `Document: ${name}.`,
  },
};

export const orderWordings = { 'pt-BR': ptBr, en: english } as const;
