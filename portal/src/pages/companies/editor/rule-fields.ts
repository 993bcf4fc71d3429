import type { MandateTemplate } from '../../../../../src/client/openapi.ts';
import { longForm } from '../../../../../src/shared/wording/rules.ts';
import { parameterLabel } from '../words/rules.ts';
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
import {
  type Choices,
  type Field,
  type Item,
  optionsOf,
  type Row,
  rowsIn,
  textIn,
  textsIn,
  type Values,
  withValue,
} from './rows.ts';

/**
 * The form fields of a signing rule. A rule is a template with parameters, a list of required signers, a
 * prohibition or a free-text clause.
 */

const counts = [
  ...Array.from({ length: 10 }, (_, index) => ({ value: String(index + 1), name: String(index + 1) })),
  ...optionsOf({
    majority: 'A maioria',
    all: 'Todos',
    'weight majority': 'A maioria do capital',
    'weight all': 'Todo o capital',
    weight: 'Um mínimo de quotas',
  }),
];

const seatFields: readonly Field[] = [
  {
    name: 'count',
    label: 'Quantos',
    control: 'choice',
    options: counts,
    other: 'Outro número…',
    initial: '1',
    required: true,
  },
  {
    name: 'quotas',
    label: 'Mínimo de quotas',
    control: 'number',
    required: true,
    when: ({ count }) => count === 'weight',
  },
  { ...role, label: 'Do cargo' },
];

const seatsOf = ({ roles = {} }: Item): Item[] =>
  Object.entries(roles as Item).map(([name, wanted]) => {
    if (typeof wanted !== 'object') return { role: name, count: wanted };
    const { weight } = wanted as Item;
    return typeof weight === 'number'
      ? { role: name, count: 'weight', quotas: weight }
      : { role: name, count: `weight ${weight}` };
  });

const wantedBy = ({ count = '', quotas }: Item): unknown => {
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

const alternativeFields: readonly Field[] = [
  {
    name: 'roles',
    label: 'Cargos',
    control: 'list',
    required: true,
    rows: { one: 'Assinatura', add: 'Junto com outro cargo', fields: seatFields },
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

/**
 * Returns a signer combination in its short form, `{ diretor: 2 }`, if it contains only a head count for each
 * role.
 */
const shortened = (alternative: Item): unknown =>
  Object.keys(alternative).join() === 'roles' &&
  Object.values(alternative.roles as Item).every((wanted) => typeof wanted !== 'object')
    ? alternative.roles
    : alternative;

/** The kinds of rule that are not templates, with the properties that each writes to the record. */
const kinds: Readonly<Record<string, { name: string; members: Item; effect?: string }>> = {
  signers: { name: 'Montar com cargos e quantidades', members: {} },
  forbid: { name: 'Proíbe o ato', members: { forbid: true } },
  review: {
    name: 'Texto livre: um revisor diz quem assina',
    members: { review: true },
    effect: 'Toda ordem deste ato vai para revisão, mesmo que outra regra a permita.',
  },
  restricts: {
    name: 'Texto livre: restringe as outras regras',
    members: { review: true, addsSigners: false },
    effect: 'Confirma que toda ordem deste ato vai para revisão, e tira a pergunta das pendências.',
  },
  mayForbid: {
    name: 'Texto livre: pode proibir o ato',
    members: { review: true, forbid: true },
    effect: 'Toda ordem deste ato vai para revisão. O revisor diz se a cláusula a proíbe.',
  },
  addsSigners: {
    name: 'Texto livre: permite que outras pessoas também assinem',
    members: { review: true, addsSigners: true },
    effect: 'A cláusula não restringe nada. Um revisor só a lê se as outras regras não derem quórum.',
  },
};

const kindOf = ({ template, forbid, review, addsSigners }: Item): unknown => {
  if (template) return template;
  if (forbid) return review ? 'mayForbid' : 'forbid';
  if (addsSigners) return 'addsSigners';
  if (review && addsSigners === false) return 'restricts';
  return review ? 'review' : 'signers';
};

const membersOf = (values: Values): Item => kinds[textIn(values, 'kind')]?.members ?? {};
const isSeats = ({ kind }: Values): boolean => kind === 'signers';
const isTemplate = (values: Values): boolean => !Object.hasOwn(kinds, textIn(values, 'kind'));

const plain = (text: string): string =>
  text
    .normalize('NFD')
    .replace(/[^a-z]/gi, '')
    .toLowerCase();

/**
 * Suggests a role for each `people` parameter of a template: the company's role or title with a matching
 * name, or else its only role.
 */
const suggestedRoles = ({ parameters }: MandateTemplate, { heldRoles, titles }: Choices): Values => {
  const held = heldRoles.map(({ value }) => value);
  const known = [...held, ...titles.map(({ value }) => value)];
  const wanted = parameters.filter(({ kind }) => kind === 'people');
  return Object.fromEntries(
    wanted.map(({ name }) => {
      const names = [plain(name), plain(name).replace(/e?s$/, ''), plain(name).replace(/a$/, 'o')];
      const found =
        known.find((one) => names.includes(plain(one))) ??
        known.find((one) =>
          names.some((word) => plain(one).endsWith(word) && !plain(one).endsWith(`vice${word}`)),
        );
      return [`with/${name}`, found ?? (wanted.length === 1 && held.length === 1 ? (held[0] ?? '') : '')];
    }),
  );
};

/**
 * Suggests one of the company's roles for a new signer row. Prefers a role that the rule does not use yet,
 * and otherwise a role that the row's signer combination does not use.
 */
const suggestedSeats = ({ values }: Row, { heldRoles }: Choices): Values => {
  const rolesIn = (alternative: Row): string[] =>
    rowsIn(alternative.values, 'roles').map((seat) => textIn(seat.values, 'role'));
  const isNew = (seat: Row): boolean => seat.values.role === '' && !seat.edited.includes('role');
  const alternatives = rowsIn(values, 'signers');
  const named = alternatives.flatMap(rolesIn);
  const signers = alternatives.map((alternative) => {
    const seats = rowsIn(alternative.values, 'roles');
    const free = heldRoles.map(({ value }) => value).filter((one) => !rolesIn(alternative).includes(one));
    const suggested = free.find((one) => !named.includes(one)) ?? free[0];
    const index = seats.findIndex(isNew);
    const seat = seats[index];
    return seat && suggested
      ? withValue(alternative, 'roles', seats.with(index, withValue(seat, 'role', suggested)))
      : alternative;
  });
  return { signers };
};

const parameterFields = (templates: readonly MandateTemplate[]): Field[] => {
  const byName = Map.groupBy(
    templates.flatMap(({ id, parameters }) => parameters.map((parameter) => ({ id, ...parameter }))),
    ({ name }) => name,
  );
  return [...byName].flatMap(([name, uses]): Field[] => {
    const [first] = uses;
    if (!first) return [];
    const shared = {
      name: `with/${name}`,
      label: first.label,
      required: true,
      when: ({ kind }: Values) => uses.some(({ id }) => id === kind),
    };
    const label = `Cargo de ${parameterLabel(first.label)}`;
    if (first.kind === 'people') return [{ ...role, ...shared, label, empty: 'O de mesmo nome' }];
    if (first.kind === 'powers') return [{ ...shared, control: 'several', options: 'powers' }];
    return [
      { ...shared, ...(first.kind === 'cents' ? { control: 'money' } : { control: 'number', initial: '2' }) },
    ];
  });
};

const kindField = (templates: readonly MandateTemplate[]): Field => ({
  name: 'kind',
  label: 'O que a cláusula diz',
  control: 'choice',
  required: true,
  isWide: true,
  options: [
    ...Object.entries(kinds).map(([value, { name }]) => ({ value, name })),
    ...templates.map(({ id, clause: name }) => ({ value: id, name })),
  ],
  // The select truncates a long clause, so the hint shows it in full.
  hint: (values) =>
    kinds[textIn(values, 'kind')]?.effect ??
    templates.find(({ id, clause: text }) => id === values.kind && text.length > 40)?.clause,
  read: kindOf,
  write: (kind, values) => (isTemplate(values) ? { template: kind } : membersOf(values)),
  follow: (row, choices) => {
    const template = templates.find(({ id }) => id === row.values.kind);
    return template ? suggestedRoles(template, choices) : suggestedSeats(row, choices);
  },
});

const precedenceHints: Readonly<Record<string, string>> = {
  '': 'Responda se outra regra, como uma cláusula geral, também cobre estes atos.',
  true: 'Nestes atos e valores, os signatários das outras regras não bastam. As proibições e aprovações delas continuam.',
  false: 'Quem assina por outra regra continua assinando, sem as exigências desta.',
};

const prevails: Field = {
  name: 'prevails',
  label: 'Diante das outras regras',
  control: 'choice',
  isWide: true,
  empty: 'Sem resposta',
  options: optionsOf({
    true: 'Esta prevalece: nestes atos, só se assina assim',
    false: 'Esta é mais uma forma de assinar: as outras também valem',
  }),
  hint: (values) => precedenceHints[textIn(values, 'prevails')],
  when: (values) => isSeats(values) || isTemplate(values),
  isRare: (values) =>
    textsIn(values, 'power').includes('*') &&
    ['above', 'upTo', 'needs', 'channels', 'products'].every((name) => !values[name]?.length),
  write: (answer) => ({ prevails: answer === 'true' }),
};

const binds: Field = {
  name: 'binds',
  label: 'A proibição desta procuração vale para',
  control: 'choice',
  isWide: true,
  empty: 'Sem resposta: toda a empresa',
  options: optionsOf({
    holders: 'Só os outorgados e seus substabelecidos',
    company: 'Toda a empresa, inclusive os administradores',
  }),
  when: (values) => membersOf(values).forbid === true,
  isRare: true,
};

export const ruleFields = (templates: readonly MandateTemplate[]): Field[] => [
  kindField(templates),
  ...parameterFields(templates),
  {
    name: 'signers',
    label: 'Quem assina',
    control: 'list',
    required: true,
    rows: { one: 'Alternativa', add: 'Ou outra alternativa', fields: alternativeFields },
    when: isSeats,
    follow: suggestedSeats,
    read: ({ signers = [{ '': 1 }] }) => (signers as Item[]).map(longForm),
    write: (alternatives) => ({ signers: (alternatives as Item[]).map(shortened) }),
  },
  {
    name: 'power',
    label: 'Ato',
    control: 'several',
    options: 'powers',
    first: everyAct,
    initial: ['*'],
    required: true,
    hint: (values) =>
      textIn(values, 'instrument') &&
      textsIn(values, 'power').includes('*') &&
      (isSeats(values) || isTemplate(values))
        ? 'Numa procuração, só os poderes outorgados, até o valor máximo'
        : undefined,
    write: (given) => {
      const acts = given as string[];
      return { power: acts.includes('*') ? '*' : acts.length === 1 ? acts[0] : acts };
    },
  },
  rare({
    name: 'exceptPowers',
    label: 'Exceto os atos',
    control: 'several',
    options: 'powers',
    when: (values) => textsIn(values, 'power').includes('*'),
  }),
  { name: 'above', label: 'Acima de', control: 'money', when: (values) => !isTemplate(values) },
  { name: 'upTo', label: 'Até o valor', control: 'money', when: (values) => !isTemplate(values) },
  { ...facts('needs', 'Depende de'), when: isSeats },
  { ...facts('unless', 'Salvo com'), when: (values) => membersOf(values).forbid === true },
  binds,
  rare({
    name: 'holdersOnly',
    label: 'Procuradores de outras procurações não contam',
    control: 'flag',
    sets: true,
    when: isSeats,
  }),
  prevails,
  clause,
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
  rare({ name: 'id', label: 'Identificador', control: 'text' }),
  instrument,
  clauseText,
  ownDocument,
];
