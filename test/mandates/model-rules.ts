/** The reference model of rules, templates, facts and restrictions, written from docs/reference/decision-rules.md. */
import type { Alternative, Company, Count, Grant, Rule, Scoped } from './story.ts';

export type Act = {
  power: string;
  channel: string;
  product: string | undefined;
  /** The amount in reais; Infinity for an act with an unlimited (open) amount. */
  amount: number | undefined;
  contract: string | undefined;
  requestedBy: string | undefined;
};

/** One alternative set of signers under a rule, with all the facts that must be approved for it. */
export type Option = Alternative & { rule: Rule; needs: string[] };

export const covers = ({ from = -Infinity, until = Infinity }: { from?: number; until?: number }, day = 0) =>
  from <= day && day <= until;

export const matches = ({ powers, channels, products }: Scoped, act: Act): boolean =>
  (powers?.includes(act.power) ?? true) &&
  (channels?.includes(act.channel) ?? true) &&
  (products?.includes(act.product ?? '') ?? true);

export const applies = (rule: Rule, act: Act): boolean => {
  const { power, exceptPowers, above, upTo } = rule;
  const isInBand =
    act.amount === undefined
      ? (above ?? upTo ?? rule.with?.limite) === undefined
      : (above ?? -1) < act.amount && act.amount <= (upTo ?? Infinity);
  const hasPower = power === '*' ? !exceptPowers?.includes(act.power) : power.includes(act.power);
  return hasPower && isInBand && covers(rule) && matches(rule, act);
};

/**
 * Looks up a fact that a rule depends on, such as a board's approval. Returns true if it is approved for the
 * act, false if it is refused, and undefined if nothing is on record.
 */
export const factOf = ({ approvals }: Company, fact: string, act: Act): boolean | undefined => {
  const entries = approvals.filter(
    (entry) =>
      entry.fact === fact &&
      covers(entry) &&
      matches(entry, act) &&
      (entry.contract === undefined || entry.contract === act.contract) &&
      (entry.upTo === undefined ||
        (Number.isFinite(act.amount) ? (act.amount ?? 0) <= entry.upTo : entry.holds === false)),
  );
  return entries.length === 0 ? undefined : entries.every(({ holds }) => holds !== false);
};

export const board = 'presidente+diretor';
export const attorneyTemplate = 'procurador-com-alcada';

const of = (roles: Alternative['roles'], ...needs: string[]): Alternative => ({ roles, needs });

const directors = { diretores: 'diretor' };
const attorneys = { procuradores: 'procurador' };
const officers = { ...directors, presidente: 'presidente' };

type Given = { isAbove: boolean; isExcepted: boolean; quantos: number };

/**
 * For each rule template: the role that scenarios pass for each template parameter, and a function that
 * returns the required signers.
 */
export const templates: Record<string, [Record<string, string>, (given: Given) => Alternative[]]> = {
  'titular-assina': [{ titular: 'presidente' }, () => [of({ presidente: 1 })]],
  isoladamente: [{ administradores: 'diretor' }, () => [of({ diretor: 1 })]],
  'em-conjunto': [{ administradores: 'diretor' }, ({ quantos }) => [of({ diretor: quantos })]],
  'todos-em-conjunto': [{ administradores: 'diretor' }, () => [of({ diretor: 'all' })]],
  'maioria-dos-administradores': [{ administradores: 'diretor' }, () => [of({ diretor: 'majority' })]],
  'isoladamente-ate-o-limite': [
    { administradores: 'diretor' },
    ({ isAbove }) => [of({ diretor: isAbove ? 2 : 1 })],
  ],
  'isoladamente-exceto': [
    { administradores: 'diretor' },
    ({ isExcepted }) => [of({ diretor: isExcepted ? 'all' : 1 })],
  ],
  'diretor-com-procurador': [{ ...directors, ...attorneys }, () => [of({ diretor: 1, procurador: 1 })]],
  'dois-diretores-ou-diretor-com-procurador': [
    { ...directors, ...attorneys },
    () => [of({ diretor: 2 }), of({ diretor: 1, procurador: 1 })],
  ],
  'presidente-com-outro-diretor': [officers, () => [of({ presidente: 1, diretor: 1 })]],
  'presidente-ou-dois-diretores': [officers, () => [of({ presidente: 1 }), of({ diretor: 2 })]],
  'acima-do-limite-com-o-presidente': [
    officers,
    ({ isAbove }) => [of(isAbove ? { presidente: 1, [board]: 1 } : { [board]: 2 })],
  ],
  'substituto-na-ausencia': [
    { ...officers, vice: 'procurador' },
    () => [of({ presidente: 1, diretor: 1 }), of({ procurador: 1, diretor: 1 }, 'presidente-ausente')],
  ],
  'um-de-cada-classe': [{ classeA: 'diretor', classeB: 'socio' }, () => [of({ diretor: 1, socio: 1 })]],
  [attorneyTemplate]: [attorneys, () => [of({ procurador: 1 })]],
  'com-aprovacao-acima-do-limite': [
    directors,
    ({ isAbove }) => [of({ diretor: 2 }, ...(isAbove ? ['aprovacao-do-conselho'] : []))],
  ],
  'com-ata-da-assembleia': [{ sindico: 'diretor' }, () => [of({ diretor: 1 }, 'ata-da-assembleia')]],
  'com-alvara-judicial': [{ representante: 'procurador' }, () => [of({ procurador: 1 }, 'alvara-judicial')]],
  'maioria-do-capital': [{ socios: 'socio' }, () => [of({ socio: { weight: 'majority' } })]],
  'socia-pessoa-juridica': [
    { ...directors, socia: 'controladora', administradores: 'procurador' },
    () => [of({ controladora: 1, procurador: 1 })],
  ],
};

export const optionsOf = (rule: Rule, act: Act): Option[] => {
  const { limite = Infinity, excecoes = [], quantos = 0 } = rule.with ?? {};
  const given = { isAbove: (act.amount ?? 0) > limite, isExcepted: excecoes.includes(act.power), quantos };
  const alternatives = rule.signers ?? templates[rule.template ?? '']?.[1](given) ?? [];
  return alternatives.map((one) => ({ ...one, rule, needs: [...(rule.needs ?? []), ...(one.needs ?? [])] }));
};

/**
 * Returns a company's rules, plus the rules that the template `socia-pessoa-juridica` implies for its holding
 * companies.
 */
export const rulesOf = ({ rules, people }: Company): Rule[] => [
  ...rules,
  ...(rules.some(({ template }) => template === 'socia-pessoa-juridica') ? people : [])
    .filter(({ role }) => role === 'controladora')
    .map(({ who }): Rule => ({ key: -1, power: '*', for: who, signers: [of({ diretor: 2 })] })),
];

export const anyLargeAct = { power: '', amount: Infinity } as Act;

/**
 * Returns the names of the facts, such as a board's approval, that these rules require or that lift their
 * prohibitions.
 */
export const factsIn = (rules: Rule[]): string[] =>
  rules.flatMap((rule) => [
    ...(rule.unless ?? []),
    ...optionsOf(rule, anyLargeAct).flatMap(({ needs }) => needs),
  ]);

const plainRoles = new Map<string, string>();

export const plain = (role: string): string => {
  const found = plainRoles.get(role) ?? role.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();
  plainRoles.set(role, found);
  return found;
};

const families = [
  ['diretor', 'diretora', 'diretores'],
  ['socio', 'socia'],
];

/** Returns the roles whose holders count towards one requirement of a signing alternative. */
export const countedRoles = (role: string, { roles }: Alternative): string[] => {
  const asked = roles[role];
  if (typeof (typeof asked === 'object' ? asked.weight : asked) === 'number') return role.split('+');
  const family = families.find((spellings) => spellings.includes(role)) ?? [role];
  return family.filter((other) => other === role || !(other in roles));
};

export const needed = (count: Count, total: number): number =>
  Math.max(1, count === 'all' ? total : count === 'majority' ? Math.floor(total / 2) + 1 : count);

/** Looks up the holders of a company's role and their total share capital. */
export type Roster<Member = Grant> = {
  pool: (role: string, alternative: Alternative) => Member[];
  capital: (role: string, option: Option) => number;
};
