import type {
  MandateCompany,
  MandateInstrument,
  MandateRepresentative,
  MandateRule,
} from '../../../../../src/client/openapi.ts';
import type { Violation } from '../../../api/problem.ts';
import { amount } from '../../../format.ts';
import { freeInstrumentId, recordPointer } from './company-form.ts';
import { instrumentFields, noActOption, personFields, role } from './entry-fields.ts';
import { doubtsIn, grantorsQuestion, isDoubt, termQuestion } from './grant-doubts.ts';
import { grantSubjects, required } from './open-questions.ts';
import { carriedRules } from './revocation.ts';
import {
  blankFields,
  type Field,
  itemOf,
  noAct,
  prefilledRow,
  type Row,
  textIn,
  textsIn,
  type Values,
} from './rows.ts';

/** The short form of *Nova procuração* and *Renovar*: one instrument, its holders and how they sign. */

export type GrantForm = {
  readonly paper: Row;
  readonly holders: readonly Row[];
  /** The power of attorney that is being renewed. */
  readonly previous?: MandateInstrument;
  /** The fewest people who may grant a power of attorney. */
  readonly grantorsNeeded?: number;
  /** Whether the company's rules use `allow`, so that a power of attorney only limits its holders. */
  readonly onlyLimits?: boolean;
  /** The amounts in the rules that a renewal copies. */
  readonly thresholds?: readonly string[];
};

export const usesAllow = ({ rules = [] }: MandateCompany): boolean => rules.some(({ allow }) => allow);

const reservedActs = Object.values(grantSubjects).flat();

const everyOpenAct = {
  value: '*',
  name: 'Todos os que o contrato social ou o estatuto admite a procuradores',
};

type Way = {
  name: string;
  holdersOnly?: true;
  signers?: (own: string, other: string) => MandateRule['signers'];
};

const pair = (own: string, other: string) => (own === other ? { [own]: 2 } : { [own]: 1, [other]: 1 });

const ways: Readonly<Record<string, Way>> = {
  previous: { name: 'Como na procuração anterior' },
  alone: { name: 'Cada um isoladamente', signers: (own) => [{ [own]: 1 }] },
  withOfficer: {
    name: 'Em conjunto com um diretor ou outro cargo',
    signers: (own, other) => [pair(own, other)],
  },
  twoHolders: {
    name: 'Dois outorgados desta procuração, em conjunto',
    holdersOnly: true,
    signers: (own) => [pair(own, own)],
  },
  twoHoldersOrOfficer: {
    name: 'Dois outorgados desta procuração, ou um deles com um diretor ou outro cargo',
    holdersOnly: true,
    signers: (own, other) => [pair(own, own), pair(own, other)],
  },
  withAttorney: {
    name: 'Em conjunto com qualquer outro procurador da empresa',
    signers: (own) => [pair(own, own)],
  },
  withEither: {
    name: 'Em conjunto com qualquer outro procurador, ou com um diretor ou outro cargo',
    signers: (own, other) => [pair(own, own), pair(own, other)],
  },
  all: { name: 'Todos os outorgados em conjunto' },
  byLaws: { name: 'Como o contrato social ou o estatuto prevê' },
};

const instrumentField = (name: string, changes: Partial<Field> = {}): Field => ({
  ...(instrumentFields.find((field) => field.name === name) as Field),
  when: undefined,
  ...changes,
});

const signingFields = (previous: MandateInstrument | undefined): Field[] => [
  {
    name: 'barred',
    label: 'Atos vedados aos outorgados',
    isRare: true,
    control: 'several',
    options: 'powers',
    isWide: true,
    hint: (values) =>
      textsIn(values, 'powers').includes('*')
        ? 'Poderes gerais só dão a administração, sem empréstimos, garantias nem imóveis. Retire os que a procuração concede expressamente.'
        : undefined,
    write: () => ({}),
  },
  {
    name: 'condition',
    label: 'Só vale para uma conta, um imóvel, um contrato ou sob outra condição? Escreva qual',
    control: 'long',
    hint: 'Quando um outorgado assina, a ordem vai para um revisor, que lê este texto. Se a condição ou o valor máximo é só de alguns atos ou outorgados, lance a procuração uma vez para cada grupo.',
    write: () => ({}),
  },
  {
    name: 'way',
    label: 'Como assinam',
    control: 'choice',
    required: true,
    isWide: true,
    options: Object.entries(ways).flatMap(([value, { name }]) =>
      previous || value !== 'previous' ? { value, name } : [],
    ),
    write: () => ({}),
  },
  {
    ...role,
    name: 'cosigner',
    label: 'Junto com',
    when: (values) => ['withOfficer', 'withEither', 'twoHoldersOrOfficer'].includes(textIn(values, 'way')),
    write: () => ({}),
  },
  {
    name: 'aloneUpTo',
    label: 'Mas isoladamente até',
    control: 'money',
    hint: 'Se a procuração prevê',
    when: (values) => !['', 'previous', 'alone', 'byLaws'].includes(textIn(values, 'way')),
  },
];

/** A field that does not apply to a paper that grants no act. */
const ifGranting = (field: Field): Field => ({
  ...field,
  when: (values) => !textsIn(values, 'powers').includes(noAct) && (field.when?.(values) ?? true),
});

const thresholdField = (earlier: string, index: number): Field => ({
  name: `thresholds/${index}`,
  label: `Limite que era de R$ ${amount(Math.round(Number(earlier) * 100))}`,
  control: 'money',
  required: true,
  hint: 'Vem das regras da procuração anterior. Confira com a nova.',
  when: ({ way }) => way === 'previous',
});

export const paperFields = ({
  previous,
  grantorsNeeded = 0,
  thresholds = [],
  onlyLimits = false,
}: Partial<GrantForm> = {}): Field[] => [
  instrumentField('issued', { required: true }),
  instrumentField('until', { isRare: false, required: true, when: ({ isOpenEnded }) => !isOpenEnded }),
  ifGranting(
    instrumentField('upTo', { required: true, hint: 'Por ato', when: ({ isUnlimited }) => !isUnlimited }),
  ),
  { name: 'isOpenEnded', label: 'Por prazo indeterminado', control: 'flag' },
  ifGranting({ name: 'isUnlimited', label: 'Sem limite de valor', control: 'flag' }),
  ifGranting(termQuestion),
  instrumentField('powers', {
    ...(!onlyLimits && { first: [noActOption, everyOpenAct] }),
    hint: (values) =>
      textsIn(values, 'powers').includes(noAct)
        ? 'A procuração fica no cadastro, e os outorgados não assinam nada por ela.'
        : undefined,
    follow: ({ values }, choices): Values => {
      const reserved = reservedActs.filter((act) => choices.powers.some(({ value }) => value === act));
      if (textsIn(values, 'powers').includes('*'))
        return { reserved, barred: [...new Set([...textsIn(values, 'barred'), ...reserved])] };
      return previous ? {} : { barred: [] };
    },
  }),
  ...signingFields(previous).map(ifGranting),
  ...thresholds.map(thresholdField).map(ifGranting),
  instrumentField('grantedBy', { required: previous?.grantedBy !== undefined }),
  // With `signers`, only this answer lets an attorney without a ceiling meet a clause on large amounts.
  instrumentField('grantorsConfirmed', { isRare: ({ isUnlimited }) => onlyLimits || !isUnlimited }),
  ifGranting(grantorsQuestion(grantorsNeeded)),
  instrumentField('registry', { hint: 'Cartório, livro e folha' }),
  ...['from', 'title', 'delegatedFrom', 'id', 'document'].map((name) => instrumentField(name)),
];

export const holderFields: readonly Field[] = personFields
  .filter(({ name }) => name !== 'instrument' && name !== 'revokedAt')
  .map((field) =>
    ['name', 'cpf', 'email'].includes(field.name)
      ? field
      : { ...field, isRare: true, isImplied: field === role, follow: undefined },
  );

export const newHolder = (id: number, held = 'procurador'): Row =>
  prefilledRow(holderFields, { role: held }, id);

const freeId = ({ instruments = [] }: MandateCompany): string =>
  freeInstrumentId(instruments.map(({ id }) => id));

export const newGrant = (record: MandateCompany): GrantForm => ({
  paper: prefilledRow(paperFields(), { id: freeId(record) }),
  holders: [newHolder(1)],
});

const holdersOf = ({ people = [] }: MandateCompany, { id }: MandateInstrument): MandateRepresentative[] =>
  people.filter(({ instrument, revokedAt }) => instrument === id && !revokedAt);

/** The last day of a power of attorney, which may be recorded only on its holders. */
const lastDayOf = (record: MandateCompany, paper: MandateInstrument): string | undefined =>
  paper.until ??
  holdersOf(record, paper)
    .map(({ until }) => until)
    .sort()
    .at(-1);

const isPermitting = (rule: MandateRule): boolean =>
  !rule.for && Boolean(rule.signers ?? rule.template ?? rule.addsSigners);

/** Returns a paper's only permitting rule, if the form's acts and ceiling can stand for its scope. */
const soleRuleOf = (rules: readonly MandateRule[]): MandateRule | undefined => {
  const [rule, another] = rules.filter(isPermitting);
  return rule?.signers && !another && !rule.exceptPowers ? rule : undefined;
};

/** Whether a rule is a plain prohibition on the holders, which the form shows as a list of acts. */
const isBar = ({ power, forbid: _forbid, binds, instrument: _instrument, ...rest }: MandateRule): boolean =>
  binds === 'holders' && power !== '*' && Object.values(rest).every((value) => value === undefined);

/** Returns the amounts in a paper's rules, except the one that the form shows as its ceiling. */
const thresholdsOf = (rules: readonly MandateRule[]): string[] => {
  const sole = soleRuleOf(rules);
  const amounts = rules.flatMap((rule) => [rule.above, rule === sole ? undefined : rule.upTo]);
  return [...new Set(amounts.filter((value) => value !== undefined))];
};

/** Starts a renewal with the same acts, ceiling, holders and restrictions. Whoever was revoked or left early is omitted. */
export const renewalOf = (record: MandateCompany, previous: MandateInstrument): GrantForm => {
  const id = freeId(record);
  const rules = carriedRules(record, previous.id, id).filter(isPermitting);
  const acts = rules.flatMap(({ power }) => power);
  // If the previous paper never said which acts it grants, the form asks.
  const powers =
    acts.length === 0 || acts.includes('*')
      ? (previous.powers ?? acts.find((act) => act === '*'))
      : [...new Set(acts)].filter((act) => previous.powers?.includes(act) ?? true);
  const [upTo] = [previous.upTo, soleRuleOf(rules)?.upTo].sort((one, other) => Number(one) - Number(other));

  const lastDay = lastDayOf(record, previous);
  const undated = {
    from: undefined,
    until: undefined,
    afterTerm: undefined,
    afterTermUntil: undefined,
    document: undefined,
  };
  const staying = holdersOf(record, previous).filter(({ until }) => !until || (lastDay && until >= lastDay));
  const condition = staying[0]?.reservations?.find(
    (text) => !isDoubt(text) && staying.every(({ reservations }) => reservations?.includes(text)),
  );
  const holders = staying.map((holder, index) => {
    const reservations = holder.reservations?.filter((text) => text !== condition && !isDoubt(text));
    return prefilledRow(holderFields, { ...holder, ...undated, reservations }, index + 1);
  });
  const barred = carriedRules(record, previous.id, id)
    .filter(isBar)
    .flatMap(({ power }) => power);

  const thresholds = thresholdsOf(carriedRules(record, previous.id, id));
  const { delegatedFrom } = previous;
  return {
    previous,
    thresholds,
    paper: prefilledRow(paperFields({ previous, thresholds }), {
      thresholds,
      id,
      powers,
      barred,
      condition,
      upTo,
      delegatedFrom,
      way: 'previous',
    }),
    holders: holders.length > 0 ? holders : [newHolder(1)],
  };
};

type Amounts = { aloneUpTo: string | undefined; thresholds: Readonly<Record<number, string>> | undefined };

/** Extends a renewed joint signature to the acts that the earlier paper did not grant. */
const withAddedActs = (
  rule: MandateRule,
  previous: MandateInstrument | undefined,
  powers: string[] = [],
): MandateRule => {
  const added = powers.filter((act) => previous?.powers && !previous.powers.includes(act));
  const isExtended = rule.require && rule.power !== '*' && added.length > 0;
  return isExtended ? { ...rule, power: [...new Set([rule.power, added].flat())] } : rule;
};

const rulesOf = (
  record: MandateCompany,
  { paper, holders, previous, thresholds: earlier = [] }: GrantForm,
  { id, powers }: MandateInstrument,
  { aloneUpTo, thresholds }: Amounts,
): MandateRule[] => {
  const retyped = (value: string | undefined) => value && (thresholds?.[earlier.indexOf(value)] ?? value);
  const lastDay = previous && lastDayOf(record, previous);
  const carried = (previous ? carriedRules(record, previous.id, id) : [])
    .filter((rule) => !isBar(rule))
    .map((rule) => withAddedActs(rule, previous, powers))
    .map((rule): MandateRule => ({ ...rule, above: retyped(rule.above), upTo: retyped(rule.upTo) }))
    .map((rule) => (rule.until === lastDay ? { ...rule, until: undefined } : rule));
  if (powers?.length === 0) return carried.filter((rule) => !isPermitting(rule));

  const sole = soleRuleOf(carried);
  // The instrument bounds the acts and the amount. A rule that repeated them would defeat a later correction.
  const scope = { power: '*', upTo: undefined, instrument: id };

  const way = textIn(paper.values, 'way');
  if (way === 'previous') return carried.map((rule) => (rule === sole ? { ...rule, ...scope } : rule));

  const roles = [...new Set(holders.map(({ values }) => textIn(values, 'role')))];
  const each = roles.flatMap((own) => ways[way]?.signers?.(own, textIn(paper.values, 'cosigner')) ?? []);
  const signers = way === 'all' ? [Object.fromEntries(roles.map((own) => [own, 'all' as const]))] : each;
  if (usesAllow(record)) {
    const together = { ...scope, above: aloneUpTo, require: signers, holdersOnly: ways[way]?.holdersOnly };
    const isJoint = signers.length > 0 && way !== 'alone';
    return [
      ...(isJoint ? [together] : []),
      ...carried.filter((rule) => !rule.require && !isPermitting(rule)),
    ];
  }

  const joint = { ...sole, ...scope, signers, holdersOnly: ways[way]?.holdersOnly, text: undefined };
  const alone = { ...joint, upTo: aloneUpTo, signers: roles.map((own) => ({ [own]: 1 })), prevails: false };
  return [
    ...(signers.length > 0 ? [joint] : []),
    ...(aloneUpTo ? [{ ...alone, holdersOnly: undefined }] : []),
    ...carried.filter((rule) => !isPermitting(rule)),
  ];
};

/**
 * Returns a rule that names the acts which need express powers, and which the clerk took off the barred ones. Any holder
 * meets it, so it only records that the paper grants them.
 */
const expressGrantOf = (
  { paper, holders }: GrantForm,
  { id, powers }: MandateInstrument,
  own: readonly MandateRule[],
): MandateRule[] => {
  const named = own.flatMap(({ power }) => power);
  const power = textsIn(paper.values, 'reserved').filter(
    (act) => !grantSubjects.otherActs.includes(act) && !named.includes(act),
  );
  const roles = new Set(holders.map(({ values }) => textIn(values, 'role')));

  return !powers && power.length > 0
    ? [{ instrument: id, power, require: [...roles].map((own) => ({ [own]: 1 })) }]
    : [];
};

/** Adds the power of attorney to a company's record. One that it renews stays in force until its own end. */
export const granted = (record: MandateCompany, form: GrantForm): MandateCompany => {
  const { instruments = [], people = [], rules = [] } = record;
  const { aloneUpTo, thresholds, ...typed } = itemOf(paperFields(form), form.paper);
  const paper = { ...typed, kind: 'procuracao' } as MandateInstrument;

  const condition = textIn(form.paper.values, 'condition').trim();
  const shared = [
    ...(condition ? [condition] : []),
    ...doubtsIn(form.paper.values, form.grantorsNeeded ?? 0),
  ];
  const holders = form.holders.map((row) => {
    const holder = { ...itemOf(holderFields, row), instrument: paper.id } as MandateRepresentative;
    return shared.length > 0
      ? { ...holder, reservations: [...new Set([...shared, ...(holder.reservations ?? [])])] }
      : holder;
  });

  const barred = [...new Set(textsIn(form.paper.values, 'barred').filter(Boolean))];
  const bars: MandateRule[] =
    barred.length > 0 ? [{ power: barred, forbid: true, binds: 'holders', instrument: paper.id }] : [];

  const own = [...rulesOf(record, form, paper, { aloneUpTo, thresholds } as Amounts), ...bars];

  return {
    ...record,
    instruments: [...instruments, paper],
    people: [...people, ...holders],
    rules: [...rules, ...own, ...expressGrantOf(form, paper, own)],
  };
};

export const paperPointer = ({ instruments = [] }: MandateCompany): string =>
  `${recordPointer}/instruments/${instruments.length}`;

/** Returns the unanswered questions. The API would read a missing act, end or co-signer as no limit. */
export const unanswered = (record: MandateCompany, { paper, ...form }: GrantForm): Violation[] =>
  blankFields(paperFields(form), paper).map((name) => required(`${paperPointer(record)}/${name}`));
