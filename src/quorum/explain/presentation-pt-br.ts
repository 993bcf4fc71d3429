import { isDoubtText } from '../../shared/wording/doubts.ts';
import {
  clauseWords,
  given,
  instrumentKinds,
  instrumentName,
  seatWords,
} from '../../shared/wording/mandates.ts';
import { withFullStop } from '../../shared/written/sentence.ts';
import type { Requirement } from '../contract.ts';
import { refusalPtBr } from './refusal/wording-pt-br.ts';

const conjunction = new Intl.ListFormat('pt-BR', { type: 'conjunction' });
const disjunction = new Intl.ListFormat('pt-BR', { type: 'disjunction' });
const all = (items: readonly string[]): string => conjunction.format(items);
const either = (items: readonly string[]): string => disjunction.format(items);

const signs = (names: readonly string[]): string =>
  `${all(names)} ${names.length > 1 ? 'assinam' : 'assina'}`;

/**
 * Gender is not on record, so the feminine "assistida por" is used only for clearly feminine first names;
 * others get a neutral phrase.
 */
const assistedBy = (name: string): string =>
  /^(?!(?:luc|juc|nicol|joshu|mustaf|ubirajar|zec)a\b)\p{L}+a(?:\s|$)/iu.test(name)
    ? 'assistida por'
    : 'com a assistência de';

const requirement = ({ min, by }: Requirement, group: string, isRole: boolean): string => {
  if (isRole) return seatWords([group, by === 'weight' ? { weight: min } : min]);

  if (by === 'weight') {
    if (min === 'all') return `todo o capital do grupo ${group}`;
    return `${min === 'majority' ? 'a maioria do capital' : `${min} quotas ou ações`} do grupo ${group}`;
  }
  if (min === 'all') return `todas as pessoas do grupo ${group}`;
  if (min === 'majority') return `a maioria do grupo ${group}`;
  return `${min} ${min === 1 ? 'pessoa' : 'pessoas'} do grupo ${group}`;
};

/** The sentences of a presentation, in the terms of a Brazilian back office. */
export const presentationPtBr = {
  locale: 'pt-BR',
  all,
  unnamed: 'Pessoa sem nome informado',
  unnamedCompany: 'Empresa representante',
  group: (name: string) => (name.length < 3 ? `grupo ${name}` : name),

  combination: (names: readonly string[]) =>
    `${all(names)}, ${names.length === 1 ? 'isoladamente' : 'em conjunto'}`,
  signTogether: (names: readonly string[]) =>
    `${signs(names)} ${names.length === 1 ? 'isoladamente' : 'em conjunto'}`,
  anyAlone: (names: readonly string[]) => `${either(names)} assina isoladamente`,
  signWith: (shared: readonly string[], others: readonly (readonly string[])[]) =>
    `${signs(shared)} ${either(others.map((names) => `com ${all(names)}`))}`,
  anyOf: (combinations: readonly string[]) => `Assinam ${combinations.join('; ou ')}`,
  signWithOthers: (shared: readonly string[], total: string) =>
    `${signs(shared)} em conjunto com outros, de ${total} maneiras`,
  manyCombinations: (total: string) => `Há ${total} combinações que podem assinar`,
  atLeast: (total: number) => `pelo menos ${total}`,
  indispensable: (names: readonly string[]) => `Sem ${either(names)} não há quórum.`,
  validUntil: (when: string) => `A decisão vale até ${when}.`,
  powersEnd: (when: string) => `Atenção: há poderes de quem assina que terminam em ${when}.`,

  rule: {
    sentence: (alternatives: readonly string[], more: number, followsRequirement = false) =>
      withFullStop(
        `${followsRequirement ? 'As mesmas pessoas contam para a regra geral, que' : 'A regra'} pede ${alternatives.join('; ou ')}${more > 0 ? `; ou mais ${more} ${more === 1 ? 'alternativa' : 'alternativas'}` : ''}`,
      ),
    ofCompany: (company: string, alternatives: readonly string[]) =>
      withFullStop(`Por ${company}, pede ${alternatives.join('; ou ')}`),
    special: (alternatives: readonly string[]) =>
      withFullStop(`Uma cláusula especial pede também ${alternatives.join('; ou ')}`),
    required: (alternatives: readonly string[], bound: readonly string[], unless: readonly string[]) => {
      const subject = bound.length > 0 ? `Para ${all(bound)}, uma cláusula` : 'Uma cláusula';
      return withFullStop(
        [`${subject} exige, entre os signatários, ${alternatives.join('; ou ')}`, ...unless].join(', '),
      );
    },
    requirement,
    alone: 'isoladamente',
    jointly: 'em conjunto',
    band: (min: string | null, max: string | null) =>
      given([min && `acima de ${min}`, max && `até ${max}`]).join(' e '),
    needs: (facts: readonly string[]) => `mediante ${all(facts)}`,
    excludesRequester: 'exceto quem pediu o ato',
    prohibition: 'A regra proíbe o ato',
    unless: (facts: readonly string[]) => `salvo mediante ${all(facts)}`,
    unread: (text: string | undefined) => withFullStop(`Regra não interpretada${text ? `: ${text}` : ''}`),
    nobody: 'A regra não autoriza ninguém.',
    otherAct: 'Não se aplica a este ato, valor ou data.',
  },

  refusal: refusalPtBr,

  restriction: {
    kind: {
      prohibition: (people: readonly string[]) => `Vedação${people.length > 0 ? ` a ${all(people)}` : ''}`,
      approval: (people: readonly string[]) =>
        `Aprovação exigida${people.length > 0 ? ` de ${all(people)}` : ''}`,
      special_clause: (people: readonly string[]) =>
        `Exigência${people.length > 0 ? ` para ${all(people)}` : ''}`,
      clause_in_words: (_people: readonly string[]) => 'Cláusula em texto',
      granted_acts: (people: readonly string[]) => `Limite da procuração de ${all(people)}`,
    },
    source: ({
      instrument = '',
      issued,
      clause,
    }: Partial<Record<'instrument' | 'issued' | 'clause', string | undefined>>) =>
      given([
        Object.hasOwn(instrumentKinds, instrument) &&
          instrumentName({ kind: instrument as keyof typeof instrumentKinds, ...(issued && { issued }) }),
        clause && clauseWords(clause),
      ]).join(', '),
    record: (facts: readonly string[]) => `falta registrar ${all(facts)}`,
    refused: (facts: readonly string[]) => `consta recusa de ${all(facts)}`,
    review: 'um revisor precisa ler a cláusula',
    sign: (alternatives: readonly string[]) => `é preciso que assinem ${alternatives.join('; ou ')}`,
    anyOf: (options: readonly string[]) => options.join('; ou, senão, '),
    noWay: {
      company: 'só uma alteração do instrumento libera o ato',
      grant: 'ela não abrange este ato ou valor',
    },
  },

  forbiddenText: (text: string) => `A vedação diz: “${text}”.`,
  forbiddenDetail: 'Ninguém pode assiná-lo enquanto a vedação constar dos documentos da empresa.',
  noRule: 'Nenhuma regra da empresa vale para este ato e valor',
  noRuleDetail: 'O contrato social ou a procuração precisa dizer quem assina nesta alçada.',
  onlyLoans:
    'As regras da empresa permitem contratar operação de crédito, mas não emitir CCB. Faça a ordem para aquele ato ou, se os documentos permitirem, inclua a CCB na regra.',
  loanIsNoCreditNote: 'Uma regra para contratar operação de crédito não abrange a emissão de CCB.',
  noRepresentatives: 'A empresa não tem representantes para este ato',
  noRepresentativesDetail: 'É preciso cadastrar os representantes e seus poderes.',
  unknownCompany: 'A empresa não está cadastrada',
  unknownCompanyDetail: 'Confira o CNPJ, ou cadastre a empresa com seus representantes e poderes.',
  unknownGuarantorPower: (power: string) =>
    `Não foi possível consultar o poder de prestar garantia: "${power}" não consta nos domínios. Defina guarantorPower (poder_garantidor) na área`,
  barredPair: (one: string, other: string) => `${one} e ${other} não podem assinar juntos`,
  barredPairDetail: 'Outra pessoa com poderes precisa assinar no lugar de uma delas.',
  chosenNotEnough: 'Os signatários indicados na ordem não completam o quórum',
  chosenNeedReview: 'Os signatários indicados na ordem só assinam se um revisor confirmar',
  addSigner: (name: string) => `Incluir ${name} entre os signatários da ordem`,
  thenEither: (sets: readonly (readonly string[])[]) =>
    sets.every(({ length }) => length === 1)
      ? `Então assina ${either(sets.flat())}`
      : `Então assinam ${sets.map(all).join('; ou ')}`,
  thenSign: (names: readonly string[]) => `Então ${names.length > 1 ? 'assinam' : 'assina'} ${all(names)}`,

  fewerSigners: (role: string, since: string, before: number, after: number) =>
    `Desde ${since} há menos pessoas no cargo de ${role}: a regra pedia ${before} assinaturas e agora pede ${after}.`,
  omittedGroup: (group: string) =>
    `Uma regra cita o grupo ${group}, que o sistema de poderes não informou e por isso conta como vazio.`,
  mayOnlyConsent: (holding: string) =>
    `${holding} foi avaliada como se ela mesma praticasse o ato. Se ela apenas anui como sócia, marque “Apenas anui” (onlyConsents: true) na sua linha, no cadastro desta empresa.`,

  sourceUnavailable: 'Um sistema ainda não respondeu',
  technicalFailure: 'É uma falha técnica, não uma recusa.',
  factsMissing: (ways: readonly (readonly string[])[]) =>
    ways.length > 0 && ways.every((facts) => facts.some(isDoubtText))
      ? 'Pendência: falta registrar a correção ou a confirmação do cadastro, que tem uma dúvida'
      : `Pendência: falta registrar ${
          ways
            .filter((facts) => !facts.some(isDoubtText))
            .map(all)
            .join('; ou ') || 'um documento'
        }`,
  unreadRule: 'Pendência: uma regra em texto precisa ser lida',
  uncertainPeople: (names: readonly string[]) =>
    `Pendência: falta conferir uma ressalva ou o mandato de ${all(names) || 'quem assina'}`,
  tooComplex: 'O caso é grande demais para ser decidido automaticamente',
  notARefusal: 'Não é uma recusa.',

  civil: {
    field: {
      alive: 'prova de vida',
      birthdays: 'data de nascimento',
      capacity: 'capacidade civil',
      marriage: 'estado civil',
    },
    of: (items: readonly string[], name: string) => `${all(items)} de ${name}`,
    missing: (people: readonly string[]) => `Pendência: o cadastro não informa ${people.join('; nem ')}`,
    notChecked: (people: readonly string[]) =>
      withFullStop(`Dados não conferidos, por dispensa da área: ${people.join('; ')}`),
  },

  note: {
    alone: 'Assina isoladamente',
    jointly: 'Assina em conjunto',
    until: (day: string) => `Poderes até ${day}`,
    eligible: 'Pode assinar, mas falta quórum',
    notNeeded: 'Sem impedimento; a assinatura não é necessária',
    unlisted: 'Sem impedimento, mas fora das combinações listadas',
    declined: 'Avisou que não vai assinar',
    notChosen: 'Não está entre os signatários indicados na ordem',
    outside: 'A regra não lhe dá poderes para este ato',
    requester: 'Pediu o ato e por isso não pode assiná-lo',
    barredWith: (names: readonly string[]) => `Não pode assinar junto com ${either(names)}`,
    company: 'Assina por meio de seus representantes',
    conditional: 'Pode assinar, sujeito a revisão',
    pending: 'Só se saberá se assina depois da revisão ou da consulta pendente',
    forbidden: 'O ato é vedado',
  },

  person: {
    holder: 'pessoa física',
    spouse: 'cônjuge',
    assistant: 'assistente legal',
    attorney: (grantors: readonly string[]) => `procurador(a) de ${all(grantors)}`,
    byProxy: 'Há procuração para este ato: o procurador pode assinar no lugar de quem a outorgou.',
    curator: 'curador(a)',
    signs: (name: string, assistants: readonly string[], spouse: readonly string[]) => {
      const help = [
        ...(assistants.length > 0 ? [`${assistedBy(name)} ${all(assistants)}`] : []),
        ...(spouse.length > 0 ? [`com a outorga conjugal de ${all(spouse)}`] : []),
      ];
      return `${name} assina ${help.join(', e ') || 'isoladamente'}`;
    },
    minorRule: 'Entre os 16 e os 18 anos, assina-se com os pais ou o tutor (Código Civil, arts. 4º e 1.690).',
    curatorRule: 'Quem está sob curatela assina com o curador (Código Civil, arts. 4º e 1.767).',
    spouseRule: 'A fiança de pessoa casada exige outorga conjugal (Código Civil, art. 1.647, III).',
    realEstateRule:
      'Para alienar ou onerar imóvel, a pessoa casada precisa de outorga conjugal (Código Civil, art. 1.647, I).',
    spouseAsked: 'A lei não exige o cônjuge nesta garantia, mas a ordem pede a sua assinatura.',
    toConfirm: 'Falta confirmar os dados informados na ordem',
    unconfirmed: 'A revisão não confirmou os dados informados na ordem',
    assists: (name: string) => `Assiste ${name}`,
    consents: 'Dá a outorga conjugal',
    tooYoung: (day: string) => `Menor de idade; só assina a partir de ${day}`,
    cannotSign: (name: string) => `${name} não pode assinar por si`,
    needsRepresentative: 'O ato precisa ser feito por seu representante legal.',
    helperMissing: (names: readonly string[]) =>
      `O ato exige também a assinatura de ${all(names) || 'outra pessoa'}, que não ${names.length > 1 ? 'podem' : 'pode'} assinar`,
    unknown: 'A pessoa não consta do cadastro do banco',
    deceased: 'A pessoa consta como falecida',
  },
};

export type PresentationWording = typeof presentationPtBr;
