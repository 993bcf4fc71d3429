import { longForm } from '../../../../../src/shared/wording/rules.ts';
import {
  channels,
  clause,
  clauseText,
  everyAct,
  fact,
  from,
  instrument,
  ownDocument,
  products,
  rare,
  role,
  until,
} from './entry-fields.ts';
import { type Field, type Item, optionsOf, type Row, textIn, textsIn, type Values } from './rows.ts';

/** The fields of a clause. None has a default, so a clause grants only what the user chose. */

const counts = [
  ...Array.from({ length: 10 }, (_, index) => ({ value: String(index + 1), name: String(index + 1) })),
  ...optionsOf({
    majority: 'a maioria',
    all: 'todos',
    'weight majority': 'mais da metade do capital',
    fraction: 'uma fração do capital',
    'weight all': 'todo o capital',
    weight: 'um mínimo de quotas',
  }),
];

export const seatFields: readonly Field[] = [
  {
    name: 'count',
    label: 'Quantos',
    control: 'choice',
    options: counts,
    other: 'Outro número…',
    prompt: 'quantos',
    required: true,
  },
  {
    name: 'quotas',
    label: 'Mínimo de quotas',
    control: 'number',
    required: true,
    when: ({ count }) => count === 'weight',
  },
  {
    name: 'fraction',
    label: 'Fração mínima',
    control: 'text',
    hint: 'Como 2/3 ou 75%',
    required: true,
    when: ({ count }) => count === 'fraction',
  },
  { ...role, label: 'Do cargo', prompt: 'cargo' },
];

const seatsOf = ({ roles = {} }: Item): Item[] =>
  Object.entries(roles as Item).map(([name, wanted]) => {
    if (typeof wanted !== 'object') return { role: name, count: wanted };
    const { weight } = wanted as Item;
    if (/[/%]/.test(String(weight))) return { role: name, count: 'fraction', fraction: weight };
    return typeof weight === 'number'
      ? { role: name, count: 'weight', quotas: weight }
      : { role: name, count: `weight ${weight}` };
  });

const wantedBy = ({ count = '', quotas, fraction }: Item): unknown => {
  if (count === 'fraction') return { weight: fraction };

  const [word = '', share] = String(count).split(' ');
  if (word === 'weight') return { weight: share ?? quotas };
  return /^\d+$/.test(String(count)) ? Number(count) : count;
};

/**
 * Converts the required signers to a map from role to count. If a role is repeated, its counts are summed. If
 * either count is not a number, such as `all`, the result is 0, which the API rejects.
 */
const rolesOf = (seats: readonly Item[]): Item => {
  const roles = new Map<string, unknown>();
  for (const seat of seats) {
    const name = String(seat.role ?? '');
    const [before, wanted] = [roles.get(name), wantedBy(seat)];
    const sum = typeof before === 'number' && typeof wanted === 'number' ? before + wanted : 0;
    roles.set(name, before === undefined ? wanted : sum);
  }
  return Object.fromEntries(roles);
};

const facts = (name: string, label: string): Field => ({
  ...fact,
  name,
  label,
  control: 'several',
  required: false,
});
const member = (name: string, label: string): Field => ({
  name,
  label,
  control: 'choice',
  options: 'individuals',
  required: true,
});

export const alternativeFields: readonly Field[] = [
  {
    name: 'roles',
    label: 'Cargos',
    control: 'list',
    required: true,
    rows: { one: 'Assinatura', fields: seatFields },
    read: seatsOf,
    write: (seats) => ({ roles: rolesOf(seats as Item[]) }),
  },
  rare({ name: 'mandatory', label: 'Sempre com a pessoa', control: 'several', options: 'people' }),
  {
    name: 'mandatoryCounts',
    label: 'Essa pessoa também conta no seu cargo',
    control: 'flag',
    sets: true,
    when: (values) => textsIn(values, 'mandatory').length > 0 || values.mandatoryCounts === 'on',
  },
  rare({
    name: 'notTogether',
    label: 'Pessoas que não assinam juntas',
    control: 'list',
    rows: { one: 'Par vedado', fields: [member('one', 'Esta pessoa'), member('other', 'Não assina com')] },
    read: ({ notTogether }) =>
      (notTogether as string[][] | undefined)?.map(([one, other]) => ({ one, other })),
    write: (pairs) => ({ notTogether: (pairs as Item[]).map(({ one = '', other = '' }) => [one, other]) }),
  }),
  rare({ name: 'excludesRequester', label: 'Quem solicita não assina', control: 'flag', sets: true }),
  rare({
    name: 'counting',
    label: 'Uma pessoa pode valer por mais de um cargo',
    control: 'flag',
    sets: 'cumulative',
  }),
  rare(facts('needs', 'Esta alternativa depende de')),
];

/** Returns an alternative in its short form, `{ diretor: 2 }`, if it only counts roles. */
const shortened = (alternative: Item): unknown =>
  Object.keys(alternative).join() === 'roles' ? alternative.roles : alternative;

export const clauseKinds = {
  allow: 'Diz quem assina',
  require: 'Exige mais alguém',
  approval: 'Exige aprovação',
  forbid: 'Veda',
  review: 'Outra coisa',
};

/** What a clause that is left to a reviewer can do, with the properties that each writes to the record. */
const reviews: Readonly<Record<string, { name: string; properties: Item; effect: string }>> = {
  review: {
    name: 'Diz quem assina',
    properties: {},
    effect: 'Toda ordem destes atos vai para revisão, mesmo que outra regra a permita.',
  },
  restricts: {
    name: 'Confere uma restrição',
    properties: { addsSigners: false },
    effect: 'Toda ordem destes atos vai para revisão, e a cláusula não entra nas pendências.',
  },
  mayForbid: {
    name: 'Diz se o ato é vedado',
    properties: { forbid: true },
    effect: 'Toda ordem destes atos vai para revisão.',
  },
  addsSigners: {
    name: 'Diz se outras pessoas também assinam',
    properties: { addsSigners: true },
    effect: 'O revisor só lê a cláusula se as outras regras não derem quórum.',
  },
};

/** The kind of a stored rule with `signers` or a `template`. The editor keeps such a rule, and never writes one. */
const inferred = 'inferred';

export const kindOf = (rule: Item): keyof typeof clauseKinds | typeof inferred => {
  if (rule.review) return 'review';
  if (rule.forbid) return rule.unless ? 'approval' : 'forbid';
  if (rule.require) return 'require';
  return rule.allow ? 'allow' : inferred;
};

const reviewOf = ({ review, forbid, addsSigners }: Item): string | undefined => {
  if (!review) return undefined;
  if (forbid) return 'mayForbid';
  if (addsSigners === undefined) return 'review';
  return addsSigners ? 'addsSigners' : 'restricts';
};

const is =
  (...kinds: string[]) =>
  (values: Values): boolean =>
    kinds.includes(textIn(values, 'kind'));

export const isInferred = ({ values }: Row): boolean => values.kind === inferred;

const countsSigners = is('allow', 'require');
const forbids = is('approval', 'forbid');
const mayForbid = ({ kind, review }: Values): boolean => kind === 'review' && review === 'mayForbid';
const mayBeWaived = (values: Values): boolean => values.kind === 'require' || mayForbid(values);

/** A rule that becomes a `require` keeps its condition in sight, and the API says where to put it. */
const hasCondition = (values: Values): boolean =>
  is('allow', inferred)(values) || (values.kind === 'require' && textsIn(values, 'needs').some(Boolean));

/** The fields that make up the clause's sentence. */
export const sentenceFields = {
  kind: {
    name: 'kind',
    label: 'O que a cláusula faz',
    control: 'choice',
    required: true,
    options: optionsOf(clauseKinds),
    read: kindOf,
    write: (_, values) => (forbids(values) ? { forbid: true } : {}),
    replaces: ['signers', 'template', 'with', 'prevails'],
  },
  power: {
    name: 'power',
    label: 'Ato',
    control: 'several',
    options: 'powers',
    first: everyAct,
    prompt: 'quais atos',
    required: true,
    write: (given) => {
      const acts = given as string[];
      if (acts.includes('*')) return { power: '*' };
      return { power: acts.length === 1 ? acts[0] : acts };
    },
  },
  exceptPowers: rare({
    name: 'exceptPowers',
    label: 'Exceto',
    control: 'several',
    options: 'powers',
    when: (values) => textsIn(values, 'power').includes('*'),
  }),
  above: rare({ name: 'above', label: 'Acima de', control: 'money' }),
  upTo: rare({ name: 'upTo', label: 'Até', control: 'money' }),
  signers: {
    name: 'signers',
    label: 'Quem assina',
    control: 'list',
    required: true,
    rows: { one: 'Alternativa', fields: alternativeFields },
    when: countsSigners,
    read: ({ allow, require, signers }) =>
      ((allow ?? require ?? signers ?? [{ '': '' }]) as Item[]).map(longForm),
    write: (alternatives, values) => ({ [textIn(values, 'kind')]: (alternatives as Item[]).map(shortened) }),
  },
  delegable: {
    name: 'delegable',
    label: 'Podem ser representados por procurador que nomearem',
    control: 'flag',
    sets: true,
    when: countsSigners,
  },
  isWaivable: {
    name: 'isWaivable',
    label: 'Basta que autorizem em documento separado',
    control: 'flag',
    sets: true,
    when: mayBeWaived,
    read: ({ unless }) => unless !== undefined,
    write: () => ({}),
  },
  unless: {
    ...facts('unless', 'Aprovação ou autorização'),
    prompt: 'qual aprovação',
    other: 'Nas palavras da cláusula…',
    required: true,
    when: (values) => values.kind === 'approval' || (mayBeWaived(values) && Boolean(values.isWaivable)),
  },
  needs: rare({ ...facts('needs', 'Só em caso de'), when: hasCondition }),
} satisfies Record<string, Field>;

/** The fields under the sentence. */
export const detailFields: readonly Field[] = [
  {
    name: 'review',
    label: 'Um revisor lê a cláusula e',
    control: 'choice',
    required: true,
    isWide: true,
    options: Object.entries(reviews).map(([value, { name }]) => ({ value, name })),
    hint: (values) => reviews[textIn(values, 'review')]?.effect,
    when: is('review'),
    read: reviewOf,
    write: (chosen) => ({ review: true, ...reviews[String(chosen)]?.properties }),
  },
  rare({
    name: 'binds',
    label: 'A proibição desta procuração vale para',
    control: 'choice',
    isWide: true,
    empty: 'Sem resposta: toda a empresa',
    options: optionsOf({
      holders: 'Só os outorgados e seus substabelecidos',
      company: 'Toda a empresa, inclusive os administradores',
    }),
    when: (values) => forbids(values) || mayForbid(values),
  }),
  rare({
    name: 'holdersOnly',
    label: 'Procuradores de outras procurações não contam',
    control: 'flag',
    sets: true,
    when: is('require', inferred),
  }),
  rare({ ...clause, isImplied: true }),
  rare({ ...from, label: 'Vale desde' }),
  rare({ ...until, label: 'Vale até' }),
  channels,
  products,
  rare({
    name: 'for',
    label: 'Diz como assina a representante',
    control: 'choice',
    options: 'holdings',
    empty: 'Nenhuma',
    hint: 'Para uma pessoa jurídica que ocupa um cargo',
  }),
  rare({ name: 'id', label: 'Identificador', control: 'text', isImplied: true }),
  instrument,
  { ...clauseText, isImplied: true, isRare: ({ kind }) => kind !== 'review' },
  ownDocument,
];

export const ruleFields: readonly Field[] = [...Object.values(sentenceFields), ...detailFields];
