import type { Alternative, Membership, Requirement, Rule } from '../contract.ts';

/** A template parameter: person ids, an amount in cents of BRL, a number of people, or power keys. */
export type Parameter = {
  readonly kind: 'people' | 'cents' | 'count' | 'powers';
  /** Portuguese label, as shown in the portal. */
  readonly label: string;
  /** Default value, so that a template can show who could sign before anything is entered. */
  readonly example: string[] | number;
};

/** The argument for each parameter, by name. */
export type TemplateArguments = {
  readonly people: (name: string) => readonly string[];
  readonly number: (name: string) => number;
};

type NewRule = Omit<Rule, 'power'>;

export type Template = {
  /** The clause in Portuguese, as by-laws and powers of attorney write it. */
  readonly clause: string;
  /** Parameters by name. Each list of people also becomes a group. */
  readonly parameters: Readonly<Record<string, Parameter>>;
  /** Returns the memberships, by group name, of groups whose members need more fields than a person id. */
  readonly members?: (given: TemplateArguments) => Readonly<Record<string, Membership[]>>;
  /** Name of the group whose members are companies rather than natural persons. */
  readonly companies?: string;
  /** Descriptions of the facts that documents must establish, by id. None is on record initially. */
  readonly facts?: Readonly<Record<string, string>>;
  readonly rules: (given: TemplateArguments) => NewRule[];
};

const people = (label: string, ...example: string[]): Parameter => ({ kind: 'people', label, example });
const cents = (label: string, example: number): Parameter => ({ kind: 'cents', label, example });
const count = (label: string, example: number): Parameter => ({ kind: 'count', label, example });

const admins = { administradores: people('Administradores', 'ana', 'bia', 'caio') };
const directors = { diretores: people('Diretores', 'ana', 'bia', 'caio') };
const attorneys = { procuradores: people('Procuradores', 'duda', 'enzo') };
const president = { presidente: people('Diretor-Presidente', 'pres') };

/** Builds an alternative from a minimum per group and the facts that must be on record. */
const alternative = (
  id: string,
  mins: Record<string, Requirement['min']>,
  ...needs: string[]
): Alternative => ({
  id,
  requires: Object.entries(mins).map(([group, min]) => ({ group, min })),
  ...(needs.length > 0 && { needs }),
});

const rule = (alternatives: Alternative[], more: Partial<Rule> = {}): NewRule => ({
  id: 'clausula',
  version: 1,
  coverage: 'complete',
  alternatives,
  ...more,
});

/**
 * Builds a rule for amounts up to and including `amount`. A band's maximum is exclusive, so one cent is
 * added.
 */
const upTo = (amount: number, ...alternatives: Alternative[]): NewRule =>
  rule(alternatives, { id: 'ate-o-limite', band: { maxCents: amount + 1 } });
const above = (amount: number, ...alternatives: Alternative[]): NewRule =>
  rule(alternatives, { id: 'acima-do-limite', band: { minCents: amount + 1 } });

/** Twenty common clauses of by-laws, articles of association and powers of attorney, by name. */
export const templates: Readonly<Record<string, Template>> = {
  'titular-assina': {
    clause: 'Empresário individual: o titular assina.',
    parameters: { titular: people('Titular', 'ana') },
    rules: () => [rule([alternative('titular', { titular: 1 })])],
  },
  isoladamente: {
    clause: 'A administração cabe a qualquer dos administradores, isoladamente.',
    parameters: admins,
    rules: () => [rule([alternative('um', { administradores: 1 })])],
  },
  'em-conjunto': {
    clause: 'Sempre em conjunto de dois (ou mais) administradores.',
    parameters: { ...admins, quantos: count('Quantos assinam juntos', 2) },
    rules: ({ number }) => [rule([alternative('conjunto', { administradores: number('quantos') })])],
  },
  'todos-em-conjunto': {
    clause: 'Todos os administradores, em conjunto.',
    parameters: admins,
    rules: () => [rule([alternative('todos', { administradores: 'all' })])],
  },
  'maioria-dos-administradores': {
    clause: 'A maioria dos administradores.',
    parameters: admins,
    rules: () => [rule([alternative('maioria', { administradores: 'majority' })])],
  },
  'diretor-com-procurador': {
    clause: 'Um diretor em conjunto com um procurador.',
    parameters: { ...directors, ...attorneys },
    rules: () => [rule([alternative('diretor-e-procurador', { diretores: 1, procuradores: 1 })])],
  },
  'dois-diretores-ou-diretor-com-procurador': {
    clause: 'Dois diretores em conjunto, ou um diretor em conjunto com um procurador.',
    parameters: { ...directors, ...attorneys },
    rules: () => [
      rule([
        alternative('dois-diretores', { diretores: 2 }),
        alternative('diretor-e-procurador', { diretores: 1, procuradores: 1 }),
      ]),
    ],
  },
  'presidente-com-outro-diretor': {
    clause: 'O Diretor-Presidente em conjunto com qualquer outro diretor.',
    parameters: { ...president, ...directors },
    rules: () => [rule([alternative('presidente-e-outro', { presidente: 1, diretores: 1 })])],
  },
  'presidente-ou-dois-diretores': {
    clause: 'O Diretor-Presidente isoladamente, ou dois outros diretores em conjunto.',
    parameters: { ...president, ...directors },
    rules: () => [
      rule([alternative('presidente', { presidente: 1 }), alternative('dois-diretores', { diretores: 2 })]),
    ],
  },
  'isoladamente-ate-o-limite': {
    clause: 'Isoladamente até o limite; acima dele, dois em conjunto.',
    parameters: { ...admins, limite: cents('Limite', 5_000_000) },
    rules: ({ number }) => [
      upTo(number('limite'), alternative('um', { administradores: 1 })),
      above(number('limite'), alternative('dois', { administradores: 2 })),
    ],
  },
  'acima-do-limite-com-o-presidente': {
    clause: 'Dois diretores em conjunto; acima do limite, sendo um deles o Diretor-Presidente.',
    parameters: { ...president, ...directors, limite: cents('Limite', 50_000_000) },
    members: ({ people: of }) => ({
      diretores: [...new Set([...of('presidente'), ...of('diretores')])].map((person) => ({ person })),
    }),
    rules: ({ number }) => [
      upTo(number('limite'), alternative('dois', { diretores: 2 })),
      above(number('limite'), alternative('presidente-e-outro', { presidente: 1, diretores: 1 })),
    ],
  },
  'procurador-com-alcada': {
    clause: 'Procurador isoladamente, até a alçada por ato e até o total do mês.',
    parameters: {
      ...attorneys,
      porAto: cents('Alçada por ato', 10_000_000),
      porMes: cents('Total por mês', 30_000_000),
    },
    members: ({ people: of, number }) => ({
      procuradores: of('procuradores').map((person) => ({
        person,
        reservations: [
          { kind: 'value_limit', maxCents: number('porAto') },
          { kind: 'period_limit', period: 'month', maxCents: number('porMes'), usedCents: 0 },
        ],
      })),
    }),
    rules: () => [rule([alternative('procurador', { procuradores: 1 })])],
  },
  'com-aprovacao-acima-do-limite': {
    clause: 'Dois diretores; acima do limite, com prévia aprovação do Conselho de Administração.',
    parameters: { ...directors, limite: cents('Limite', 1_000_000_000) },
    facts: { 'aprovacao-do-conselho': 'aprovação do Conselho de Administração' },
    rules: ({ number }) => [
      upTo(number('limite'), alternative('dois', { diretores: 2 })),
      above(number('limite'), alternative('aprovado', { diretores: 2 }, 'aprovacao-do-conselho')),
    ],
  },
  'com-ata-da-assembleia': {
    clause: 'O síndico (ou o administrador) assina, com ata da assembleia que aprove o ato.',
    parameters: { sindico: people('Síndico', 'ana') },
    facts: { 'ata-da-assembleia': 'ata da assembleia que aprova o ato' },
    rules: () => [rule([alternative('aprovado', { sindico: 1 }, 'ata-da-assembleia')])],
  },
  'com-alvara-judicial': {
    clause: 'Espólio ou incapaz: o representante assina, com alvará judicial.',
    parameters: { representante: people('Inventariante, tutor ou curador', 'ana') },
    facts: { 'alvara-judicial': 'alvará judicial' },
    rules: () => [rule([alternative('autorizado', { representante: 1 }, 'alvara-judicial')])],
  },
  'substituto-na-ausencia': {
    clause:
      'O Diretor-Presidente com um diretor; na ausência ou impedimento dele, o Vice-Presidente o substitui.',
    parameters: { ...president, vice: people('Vice-Presidente', 'vice'), ...directors },
    facts: { 'presidente-ausente': 'ausência ou impedimento do Presidente' },
    rules: () => [
      rule([
        alternative('presidente', { presidente: 1, diretores: 1 }),
        alternative('vice', { vice: 1, diretores: 1 }, 'presidente-ausente'),
      ]),
    ],
  },
  'um-de-cada-classe': {
    clause: 'Um administrador da classe A em conjunto com um da classe B.',
    parameters: { classeA: people('Classe A', 'ana', 'bia'), classeB: people('Classe B', 'caio', 'duda') },
    rules: () => [rule([alternative('a-e-b', { classeA: 1, classeB: 1 })])],
  },
  'maioria-do-capital': {
    clause: 'Sócios que representem mais da metade do capital.',
    parameters: {
      socios: people('Sócios e quotas (nome:quotas)', 'ana:60', 'bia:25', 'caio:15'),
    },
    members: ({ people: of }) => ({
      socios: of('socios').map((one) => {
        const [, person = one, weight] = /^(.+):(\d+)$/s.exec(one) ?? [];
        // A missing weight becomes NaN, which the input parser rejects.
        return { person, weight: Number(weight) };
      }),
    }),
    rules: () => [rule([{ id: 'capital', requires: [{ group: 'socios', min: 'majority', by: 'weight' }] }])],
  },
  'socia-pessoa-juridica': {
    clause:
      'Administra a sócia pessoa jurídica, por dois diretores dela, com um administrador pessoa natural.',
    parameters: {
      socia: people('Sócia pessoa jurídica', 'holding'),
      ...directors,
      administradores: people('Administradores pessoas naturais', 'duda'),
    },
    companies: 'socia',
    rules: ({ people: of }) => [
      rule([alternative('socia-e-administrador', { socia: 1, administradores: 1 })]),
      ...of('socia').map((company) =>
        rule([alternative('dois-diretores', { diretores: 2 })], {
          id: `representacao-de-${company}`,
          for: company,
        }),
      ),
    ],
  },
  'isoladamente-exceto': {
    clause: 'Qualquer administrador isoladamente, exceto os atos nomeados, que pedem todos.',
    parameters: {
      ...admins,
      excecoes: {
        kind: 'powers',
        label: 'Poderes que pedem todos',
        example: ['give_guarantee', 'sell_real_estate'],
      },
    },
    rules: ({ people: of }) => [
      rule([alternative('um', { administradores: 1 })], { id: 'geral', exceptPowers: [...of('excecoes')] }),
      ...of('excecoes').map((power) => ({
        ...rule([alternative('todos', { administradores: 'all' })], { id: `so-todos-${power}` }),
        power,
      })),
    ],
  },
};
