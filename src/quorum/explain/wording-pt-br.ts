import { renewalAdvice } from '../../shared/wording/renewals.ts';
import type { Alternative, InexactField, Repair, Requirement, Source } from '../contract.ts';
import type { ExplainedReservation } from './upheld.ts';
import type { RuleName } from './wording.ts';
import { formatsOf } from './wording.ts';

const listFormat = new Intl.ListFormat('pt-BR', { type: 'conjunction' });
const list = (items: readonly string[]): string => listFormat.format(items);

const { money, instant, day, lastDay } = formatsOf('pt-BR', 'R$');

const sources: Record<Source, string> = { rules: 'regras', groups: 'grupos' };

const rules = (names: readonly RuleName[]): string =>
  list(names.map((rule) => `regra ${rule.id} (versão ${rule.version})`));

const period = (from: string | null, to: string | null): string => {
  if (from === null) return to === null ? 'sem prazo' : `antes de ${instant(to)}`;
  return to === null
    ? `a partir de ${instant(from)}`
    : `a partir de ${instant(from)} e antes de ${instant(to)}`;
};

const periods = {
  day: 'por dia',
  week: 'por semana',
  month: 'por mês',
  quarter: 'por trimestre',
  half_year: 'por semestre',
  year: 'por ano',
};

const amount = ({ min, by }: Requirement): string => {
  if (by === 'weight') {
    if (min === 'all') return 'todo o capital';
    return min === 'majority' ? 'mais da metade do capital' : `${min} quotas ou ações`;
  }
  if (min === 'all') return 'todas as pessoas';
  if (min === 'majority') return 'a maioria (mais da metade)';
  return min === 1 ? '1 pessoa' : `${min} pessoas`;
};

const onlyFor = (keys: readonly string[], one: string, more: string): string =>
  keys.length === 0 ? '' : `; só para ${keys.length > 1 ? more : one} ${list(keys)}`;

const restriction = ({ powers = [], channels = [], products = [] }: ExplainedReservation): string =>
  onlyFor(powers, 'o poder', 'os poderes') +
  onlyFor(channels, 'o canal', 'os canais') +
  onlyFor(products, 'o produto', 'os produtos');

const requires = (
  alternative: Alternative,
  names: Readonly<Record<'group' | 'person' | 'fact', (id: string) => string>>,
): string => {
  const { requires: demanded = [], mandatory = [], needs = [], notTogether = [] } = alternative;
  const parts = demanded.map((one) => `${amount(one)} do grupo ${names.group(one.group)}`);
  const counting =
    demanded.length < 2
      ? ''
      : alternative.counting === 'cumulative'
        ? ' (a mesma pessoa pode contar em mais de um requisito)'
        : ' (pessoas diferentes em cada requisito)';
  const sentences = [
    ...(parts.length > 0 ? [`Exige ${list(parts)}${counting}.`] : []),
    ...(mandatory.length > 0 ? [`Assinatura obrigatória de ${list(mandatory.map(names.person))}.`] : []),
    ...(needs.length > 0 ? [`Depende de registro: ${list(needs.map(names.fact))}.`] : []),
    ...notTogether.map(([one, other]) => `${names.person(one)} e ${names.person(other)} não assinam juntos.`),
    ...(alternative.excludesRequester ? ['Quem pediu o ato não assina.'] : []),
  ];
  return sentences.join(' ');
};

const inexactNames: Record<InexactField, string> = {
  coalitions: 'a lista de combinações',
  indispensable: 'as pessoas indispensáveis',
  toleratedAbsences: 'as ausências toleradas',
  signed: 'o que completa as assinaturas',
  nearest: 'os caminhos mais curtos',
};

/**
 * Every sentence of an explanation, in Portuguese. Names and texts are passed in ready to print; amounts are
 * cents of BRL. The English wording states the same facts sentence by sentence, which the snapshot tests
 * check.
 */
export const ptBr = {
  headline: {
    quorum: 'HÁ QUÓRUM: este ato pode ser assinado por qualquer das combinações de pessoas indicadas abaixo.',
    no_quorum: 'NÃO HÁ QUÓRUM: este ato não pode ser assinado na situação informada.',
    undetermined: 'SEM DECISÃO: não se pôde afirmar que há quórum, nem que não há. Isto não é uma recusa.',
  },
  act: ({
    power,
    amount: value,
    channel,
    product,
  }: {
    power: string;
    amount: string | null;
    channel: string;
    product: string | null;
  }) =>
    `Ato: poder ${power}; ${value === null ? 'sem valor' : `valor ${value}`}; canal ${channel}${product === null ? '' : `; produto ${product}`}.`,
  at: (at: string) => `Situação em ${at} (horário de São Paulo).`,
  requester: (name: string) => `Pedido feito por ${name}.`,
  channelAccess: {
    required: 'O ato exige acesso ativo ao canal e à conta.',
    ignored: 'O ato não exige acesso ao canal: a situação de operador não foi considerada.',
  },

  why: 'Por quê',
  plainReason: {
    no_rule:
      'Nenhuma das regras recebidas que permitem assinar trata deste ato (poder, valor, canal, produto e data considerados).',
    not_enough_people: 'As pessoas que podem assinar não completam nenhuma das alternativas.',
    too_complex:
      'Limite do cálculo: o caso é grande demais para que se prove que há quórum ou que não há. Não é uma recusa.',
  },
  /**
   * Wording for each cause of uncertainty: an uninterpreted free-text restriction, an operator registry that
   * did not respond, or both.
   */
  uncertainPeople: {
    unread: 'Dúvida: o quórum depende de pessoas com ressalva que não foi interpretada.',
    unanswered: 'Falha técnica: o quórum depende de pessoas sobre as quais o cadastro não respondeu.',
    both: 'Dúvida e falha técnica: o quórum depende de pessoas com ressalva que não foi interpretada, ou sobre as quais o cadastro não respondeu.',
  },
  factsMissing: (facts: readonly string[]) =>
    `Falta registrar${facts.length > 0 ? `: ${list(facts)}` : ' um documento de que a regra depende'}. Sem isso nada se conclui.`,
  /**
   * Describes a person's expired term of office or power of attorney, and the document that renews it; `end`
   * is its last valid day.
   */
  lapsed: ({ person, group, end }: { person: string; group: string; end: string }) =>
    `O mandato de ${person} no grupo ${group} terminou em ${end}; falta registrar a ata ou a procuração que o renova.`,
  forbidden: (names: readonly RuleName[]) => `Proibição: o ato é proibido pela ${rules(names)}.`,
  unreadRestriction: (names: readonly RuleName[]) =>
    `Dúvida: há restrição cujo texto não foi interpretado e que pode proibir o ato: ${rules(names)}.`,
  unreadRule: (names: readonly RuleName[]) =>
    `Dúvida: há regra cujo texto não foi interpretado e que pode permitir o ato: ${rules(names)}.`,
  sourceUnavailable: (names: readonly Source[]) =>
    `Falha técnica: não houve resposta da fonte de ${list(names.map((name) => sources[name]))}. Nada se conclui sobre os poderes; é preciso consultar de novo.`,

  eligible: 'Quem pode assinar',
  blocked: 'Quem não pode assinar, e por quê',
  uncertain: 'Situação não confirmada (nem sim, nem não)',
  nobody: 'Ninguém.',
  /**
   * Heading for people who are eligible to sign, but cannot because the act itself is forbidden. `outside` is
   * the heading for eligible people whom no rule requires.
   */
  inVain: 'Sem impedimento próprio; mas o ato é proibido, assine quem assinar',
  outside: 'Sem impedimento, mas não são chamados a assinar',
  memberships: 'Mandatos e procurações que não valem, ou não valem por inteiro',
  membershipReason: {
    ended: (end: string) => `terminou em ${end}; falta registrar a ata ou a procuração que o renova`,
    not_begun: (_end: string) => 'ainda não começou',
    extended: (end: string) =>
      `terminou em ${end} e continua até a investidura de quem suceder; falta registrar a ata da eleição`,
    unconfirmed: (end: string) => `terminou em ${end} e pode ter sido prorrogado; falta confirmar`,
    source: (_end: string) => 'a procuração de que este depende não vale, ou não vale por inteiro',
    not_granted: (_end: string) => 'a procuração não abrange este ato ou valor',
  },
  deceased: 'Consta falecimento no cadastro da pessoa',
  revoked: (when: string) => `poderes revogados em ${when}`,
  /** A signer's role or group, such as "como diretor". It follows their name in `grantAgain` and `repair`. */
  place: (group: string, isRole: boolean) => `${isRole ? 'como' : 'no grupo'} ${group}`,
  grantAgain: (name: string, place: string) => `registrar nova ata ou procuração para ${name} ${place}`,
  onLeave: (lastDay: string) => `pessoa afastada até ${lastDay}`,
  awaitQuorum: (day: string) => `aguardar até ${day}, quando o cadastro passa a dar quórum`,
  awaitReturn: (name: string, day: string) => `aguardar a volta de ${name}, em ${day}`,
  inGroup: (person: string, group: string) => `${person}, grupo ${group}`,
  /**
   * Describes a restriction on a signer (reservation) as a noun phrase, with its limit, dates or text, and
   * the acts that it applies to.
   */
  reservation: (reservation: ExplainedReservation): string => {
    const scope = restriction(reservation);
    switch (reservation.kind) {
      case 'value_limit':
        return `ressalva de valor (até ${money(reservation.maxCents)}${scope})`;
      case 'period_limit':
        return `ressalva de valor ${periods[reservation.period]} (até ${money(reservation.maxCents)}, ${reservation.usedCents === null ? 'uso não informado' : `já usados ${money(reservation.usedCents)}`}${scope})`;
      case 'validity':
        return `ressalva de prazo (assina somente ${period(reservation.from ?? null, reservation.to ?? null)}${scope})`;
      case 'suspended':
        return `ressalva de suspensão${scope === '' ? '' : ` (${scope.slice(2)})`}`;
      case 'upheld':
        return `ressalva (${reservation.text === undefined ? 'sem texto' : `“${reservation.text}”`}${scope})`;
      case 'other':
        return `ressalva não interpretada (${reservation.text === undefined ? 'sem texto' : `“${reservation.text}”`}${scope})`;
    }
  },
  /** Why a restriction (reservation) prevents the person from signing, for each `kind` of restriction. */
  reservationReason: {
    value_limit: (value: string) => `este ato é de ${value}`,
    period_limit: (value: string) => `este ato é de ${value}`,
    validity: () => 'fora desse período não assina',
    suspended: () => 'o poder de assinar está suspenso',
    upheld: () => 'a revisão concluiu que ela se aplica a este ato',
    other: () => 'precisa ser lida por uma pessoa',
  } satisfies Record<ExplainedReservation['kind'], (value: string) => string>,
  operatorReason: {
    company_no_quorum: 'quem assina por ela não completa nenhuma das alternativas das regras dela',
    company_undetermined: 'não se pôde afirmar quem assina por ela',
    operator_inactive: 'não é operador ativo no canal',
    no_account_access: 'não tem acesso à conta no canal',
    operator_unknown: 'falha técnica: o cadastro não informou se é operador ativo e se tem acesso à conta',
  },

  coalitions: ({ listed, total, exact }: { listed: number; total: number; exact: boolean }) => {
    const count = exact ? String(total) : `pelo menos ${total}`;
    return `Combinações que bastam (${count}${listed < total ? `; as ${listed} primeiras` : ''})`;
  },
  conditionalCoalitions: (facts: readonly string[]) =>
    `Combinações que só bastam depois de ${facts.length > 0 ? `registrar: ${list(facts)}` : 'resolvida a pendência acima'}`,
  signedInVain: 'Elas só valem depois de resolvida a pendência acima.',
  noAlternative: 'Não há regra lida que se aplique ao ato: nenhuma combinação pode ser indicada.',
  noCoalition: 'Com os dados recebidos, nenhuma combinação de quem pode assinar basta.',
  unprovenNoCoalition: 'Nenhuma combinação foi encontrada dentro do limite do cálculo; pode haver.',
  moreCoalitions: (count: number) => (count === 1 ? '… e mais 1.' : `… e mais ${count}.`),
  indispensable: (names: readonly string[]) =>
    `Indispensável, por estar em todas as combinações: ${list(names)}.`,
  noneIndispensable: 'Ninguém é indispensável.',
  absences: (count: number) =>
    `Ausências toleradas entre quem pode assinar, falte quem faltar: ${count === 0 ? 'nenhuma' : `até ${count}`}.`,

  signed: (names: readonly string[]) =>
    names.length > 0 ? `Assinaram: ${list(names)}.` : 'Ninguém assinou ainda.',
  signedWithoutEffect: (names: readonly string[]) =>
    `Não contam, porque não constam entre quem pode assinar: ${list(names)}.`,
  signedEnough: 'As assinaturas colhidas completam uma combinação.',
  signedShort: 'As assinaturas colhidas ainda não completam nenhuma combinação.',
  completions: 'Para completar uma, basta que assine um destes conjuntos:',

  rules: 'Regras que se aplicam',
  alternative: (rule: RuleName, alternative: string, satisfied: boolean) =>
    `Regra ${rule.id} (versão ${rule.version}), alternativa ${alternative}: ${satisfied ? 'atendida' : 'não atendida'}.`,
  requires,
  missing: (group: string, have: number, need: number) =>
    `Grupo ${group}: pessoas necessárias, ${need}; podem assinar, ${have}.`,
  cause: {
    fact_missing: 'Falta registrar um documento de que a alternativa depende.',
    fact_refused: 'O que os documentos registram não permite esta alternativa.',
    mandatory_unavailable: 'Quem tem assinatura obrigatória não pode assinar.',
    not_together: 'Só seria atendida com pessoas que não podem assinar juntas.',
    overlap: 'As contagens bastam em separado, mas faltam pessoas diferentes para preencher todas.',
    empty_group: 'Um dos grupos exigidos não tem membros nesta data.',
    above_group_size: 'Exige mais pessoas do que o grupo tem.',
    restricted: 'Quem a atende não cumpre uma restrição da empresa ou da própria procuração.',
  },

  nearest: 'O que falta: os caminhos mais curtos',
  nearestInVain: 'Não bastam por si: o impedimento acima também precisa deixar de existir.',
  noNearest: 'Nenhuma regularização das pessoas informadas completa uma combinação.',
  repair: (repair: Repair, name: string, reservation: string): string => {
    switch (repair.action) {
      case 'lift_reservation':
        return `retirar de ${name} a ${reservation}`;
      case 'renew_membership':
        return `registrar a ata ou a procuração que renova o mandato de ${name} ${repair.group}`;
      case 'confirm_membership':
        return `confirmar a prorrogação do mandato de ${name} ${repair.group}`;
      case 'confirm_operator':
        return `confirmar no cadastro que ${name} é operador ativo e tem acesso à conta`;
      case 'activate_operator':
        return `ativar ${name} como operador no canal`;
      case 'grant_account_access':
        return `dar a ${name} acesso à conta no canal`;
    }
  },
  renewOffice: (name: string, place: string) => `${renewalAdvice} de ${name} ${place}`,
  recordFact: (fact: string) => `registrar: ${fact}`,
  repaired: (names: readonly string[]) => `Então basta: ${list(names)}.`,

  stableUntil: (until: string | null) =>
    until === null
      ? 'Nenhuma data informada começa ou termina depois: com estes mesmos dados, a decisão não muda.'
      : `Com estes mesmos dados, a decisão não muda antes de ${until} (horário de São Paulo).`,
  inexact: (fields: readonly InexactField[]) =>
    `Limite do cálculo: não se comprovou que estejam completos: ${list(fields.map((field) => inexactNames[field]))}.`,
  record: (inputHash: string, engineVersion: string) =>
    `Registro: entrada ${inputHash}; motor de decisão, versão ${engineVersion}.`,

  money,
  instant,
  day,
  lastDay,
  openAmount: 'em aberto',
  list,
};

export type Wording = typeof ptBr;
