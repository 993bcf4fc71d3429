import type {
  AreaStandards,
  CompanyRules,
  Presentation,
  QuorumBatchDecisions,
  QuorumInput,
} from '../../../../src/client/openapi.ts';
import { groupName, together } from '../../words/decision.ts';
import { personReason } from '../../words/words.ts';

type Person = QuorumInput['people'][number];

/** The company whose rules are loaded, with the area and platform that they were loaded for. */
export type LabCompany = {
  readonly document: string;
  readonly name: string;
  readonly areaId: string;
  readonly platform: string;
};

/** A laboratory case: the quorum engine's input (`docs/reference/quorum-contract.md`) plus the user's overrides. */
export type LabCase = {
  readonly amountCents: number;
  /** The quorum engine's input. It identifies people by id only. */
  readonly input: QuorumInput;
  readonly names: Readonly<Record<string, string>>;
  /** The user's overrides of whether a person may sign, by person id. They take precedence over `input`. */
  readonly switched: Readonly<Record<string, boolean>>;
  /** The real company whose rules were loaded into the laboratory, or null for a fictitious example. */
  readonly company: LabCompany | null;
};

/** Returns a person's display name, or `Pessoa <id>` if they have none. */
export const nameIn = ({ names }: Pick<LabCase, 'names'>, id: string): string => names[id] ?? `Pessoa ${id}`;

const groupNameIn = ({ context }: QuorumInput, id: string): string =>
  groupName((context?.groupNames as Record<string, string> | undefined)?.[id] ?? id);

/** Returns a group's name. Groups of the same role, such as those of two powers of attorney, are numbered. */
export const groupLabel = ({ input }: Pick<LabCase, 'input'>, id: string): string => {
  const name = groupNameIn(input, id);
  const alike = input.groups.filter((group) => groupNameIn(input, group.id) === name);
  return alike.length > 1 ? `${name} (grupo ${alike.findIndex((group) => group.id === id) + 1})` : name;
};

const requires = (id: string, ...needs: [group: string, min: number][]) => ({
  id,
  requires: needs.map(([group, min]) => ({ group, min })),
});

const rule = { version: 1, coverage: 'complete', power: 'sign' } as const;

/**
 * The initial example: small enough to understand at a glance, and one small change away from a different
 * verdict.
 */
export const example: LabCase = {
  amountCents: 24_000_000,
  names: { 1: 'Alma', 2: 'Breno', 3: 'Ivo', 4: 'Lia' },
  switched: { 2: false, 4: false },
  company: null,
  input: {
    version: 2,
    // Any decision date works, because no power or rule in this example company expires.
    at: '2026-01-01T00:00:00Z',
    act: { power: 'sign', amountCents: null, channel: 'portal' },
    requiresChannelAccess: false,
    groups: [
      { id: 'Presidência', members: [] },
      { id: 'Diretoria', members: [{ person: '1' }, { person: '2' }] },
      { id: 'Conselho', members: [] },
      { id: 'Procuradores', members: [{ person: '3' }, { person: '4' }] },
    ],
    rules: [
      {
        ...rule,
        id: '1',
        band: { minCents: null, maxCents: 20_000_001 },
        alternatives: [requires('1', ['Diretoria', 1]), requires('2', ['Procuradores', 2])],
      },
      {
        ...rule,
        id: '2',
        band: { minCents: 20_000_001, maxCents: 100_000_001 },
        alternatives: [requires('1', ['Diretoria', 2]), requires('2', ['Diretoria', 1], ['Procuradores', 1])],
      },
    ],
    people: [
      { id: '1' },
      { id: '2' },
      { id: '3', reservations: [{ kind: 'value_limit', maxCents: 15_000_000 }] },
      { id: '4' },
    ],
  },
};

/**
 * Converts a company's rules to a case. People are renumbered so that their permanent ids never appear in a
 * shared link.
 */
export const caseOf = (
  { document, name, input, people }: CompanyRules,
  { areaId, platform }: Pick<LabCompany, 'areaId' | 'platform'>,
  amountCents: number,
): LabCase => {
  const numbered = people.reduce(
    (text, { id }, index) => text.replaceAll(JSON.stringify(id), JSON.stringify(String(index + 1))),
    JSON.stringify(input),
  );
  return {
    amountCents,
    input: JSON.parse(numbered) as QuorumInput,
    names: Object.fromEntries(people.map((one, index) => [index + 1, one.name])),
    switched: {},
    company: { document, name: name ?? document, areaId, platform },
  };
};

/**
 * Returns the acts for which a bank department (area) looks up the signers in partner systems. For other
 * acts, each order declares its signers.
 */
export const knownActs = ({ powers }: AreaStandards): AreaStandards['powers'] =>
  powers.filter(({ consultsPowers }) => consultsPowers);

type Scope = { powers?: string[]; channels?: string[]; products?: string[] };

/**
 * Whether lists of powers, channels and products all match an act. An absent or empty list matches
 * everything.
 */
export const isFor = (
  { powers, channels, products }: Scope,
  { power, channel, product }: QuorumInput['act'],
): boolean =>
  [[powers, power] as const, [channels, channel] as const, [products, product] as const].every(
    ([list, value]) => !list?.length || (value !== undefined && list.includes(value)),
  );

const limitsOf = ({ reservations = [] }: Pick<Person, 'reservations'>, act: QuorumInput['act']): number[] =>
  reservations.flatMap((one) => (one.kind === 'value_limit' && isFor(one, act) ? [one.maxCents] : []));

type Member = QuorumInput['groups'][number]['members'][number];

const isCurrent = ({ from, to, extension }: Member, at: string): boolean => {
  const end = extension ? extension.to : to;
  return (
    (from == null || Date.parse(from) <= Date.parse(at)) && (end == null || Date.parse(at) < Date.parse(end))
  );
};

/** Returns the most that a person may sign: their own limit, within the best ceiling of their memberships. */
const limitOf = ({ act, at, groups }: QuorumInput, person: Person): number | null => {
  const held = groups.flatMap(({ members }) => members).filter((member) => member.person === person.id);
  const current = held.filter((member) => isCurrent(member, at));
  const ceilings = (current.length > 0 ? current : held).map((member) => Math.min(...limitsOf(member, act)));

  const limit = Math.min(...limitsOf(person, act), ceilings.length > 0 ? Math.max(...ceilings) : Infinity);
  return Number.isFinite(limit) ? limit : null;
};

/**
 * Returns the amounts at which the verdict can change: the limits of rules and of people, in ascending order.
 */
export const edgesOf = ({ input: { act, rules, people, groups } }: LabCase): number[] => {
  const bands = rules.flatMap(({ band }) => [band?.minCents, band?.maxCents]);
  const holders = [...people, ...groups.flatMap(({ members }) => members)];
  const edges = [
    ...bands.flatMap((cents) => (cents ? [cents - 1] : [])),
    ...holders.flatMap((holder) => limitsOf(holder, act)),
  ];
  return [...new Set(edges)].toSorted((a, b) => a - b);
};

/** The operator status of a person who may sign in any channel: active, with access to the account. */
const operator = { active: true, accountAccess: true };

/**
 * Returns the person with everything that could stop them from signing removed, except their amount limits.
 */
const freed = ({ id, reservations = [] }: Person): Person => ({
  id,
  operator,
  reservations: reservations.filter(({ kind }) => kind === 'value_limit'),
});

/**
 * Builds the quorum engine's input for an amount, applying the user's overrides of who may sign. People's
 * names are not included.
 */
export const inputOf = ({ input, switched }: LabCase, amountCents: number): QuorumInput => ({
  ...input,
  act: { ...input.act, amountCents },
  groups: input.groups.map((group) => ({
    ...group,
    members: group.members.map((member) =>
      switched[member.person]
        ? {
            person: member.person,
            weight: member.weight,
            reservations: member.reservations?.filter(({ kind }) => kind === 'value_limit'),
          }
        : member,
    ) as typeof group.members,
  })),
  people: input.people.map((person) => {
    const isOn = switched[person.id];
    if (isOn === undefined) return person;
    return isOn ? freed(person) : { ...person, reservations: [{ kind: 'suspended' }] };
  }),
});

export type Decision = Exclude<QuorumBatchDecisions['decisions'][number], { error: unknown }>;

/** The display names of the people in the laboratory, by id. */
export const namesOf = (state: LabCase): Record<string, string> =>
  Object.fromEntries(state.input.people.map(({ id }) => [id, nameIn(state, id)]));

/** A person in the laboratory, with their groups, limit and ability to sign, prepared for display. */
export type LabPerson = {
  readonly id: string;
  readonly name: string;
  readonly groups: readonly string[];
  /** The names of those groups, each once. */
  readonly roles: readonly string[];
  /** The highest amount that the person may sign, or null if unlimited. */
  readonly limitCents: number | null;
  readonly isOn: boolean;
  /** Display text that explains why the person cannot sign. */
  readonly why: string;
};

const isLimit = ({ code }: { code: string }): boolean => code === 'value_limit' || code === 'period_limit';

/**
 * Describes the reasons that the quorum engine gave for why a person cannot sign, excluding amount limits.
 */
const impediments = (id: string, { people, memberships = [] }: Decision): string[] => {
  const own = people.find((person) => person.id === id)?.reasons ?? [];
  const terms = memberships.filter(({ person }) => person === id);
  const ended = terms.every(({ status }) => status !== 'eligible')
    ? terms.flatMap(({ reasons }) => reasons)
    : [];
  return [...own, ...ended]
    .filter((reason) => !isLimit(reason))
    .map(({ code }) => personReason[code] ?? code);
};

/** @param presented the people as an order would describe them, which tells a revocation from an expiry */
export const peopleOf = (
  { input, names, switched }: LabCase,
  decision: Decision | undefined,
  presented: Presentation['people'] = [],
): LabPerson[] =>
  input.people.map((person) => {
    const { id } = person;
    const found = decision && switched[id] === undefined ? impediments(id, decision) : [];
    const notes = presented.find((one) => one.id === id && one.standing === 'blocked')?.notes ?? [];
    const reason = notes.length > 0 ? notes.join('. ') : together([...new Set(found)]);
    const groups = input.groups.flatMap((group) =>
      group.members.some((one) => one.person === id) ? [group.id] : [],
    );

    return {
      id,
      name: nameIn({ names }, id),
      groups,
      roles: [...new Set(groups.map((group) => groupNameIn(input, group)))],
      limitCents: limitOf(input, person),
      isOn: switched[id] ?? found.length === 0,
      why: switched[id] === false ? 'Não assina, por escolha sua' : reason,
    };
  });

const changePeople = (state: LabCase, change: (people: Person[]) => Person[]): LabCase => ({
  ...state,
  input: { ...state.input, people: change(state.input.people) },
});

/** Gives a person one limit, in place of their own and of their memberships' ceilings. */
export const withLimit = (state: LabCase, id: string, cents: number | null): LabCase => {
  const { input } = state;
  const othersOf = ({ reservations = [] }: Pick<Person, 'reservations'>) =>
    reservations.filter((one) => one.kind !== 'value_limit' || !isFor(one, input.act));
  const limit = cents === null ? [] : [{ kind: 'value_limit' as const, maxCents: cents }];

  const groups = input.groups.map((group) => ({
    ...group,
    members: group.members.map((member) =>
      member.person === id && member.reservations ? { ...member, reservations: othersOf(member) } : member,
    ),
  }));
  const people = input.people.map((person) =>
    person.id === id ? { ...person, reservations: [...othersOf(person), ...limit] } : person,
  );
  return { ...state, input: { ...input, groups, people } };
};

/** Makes `chosen` the person's only group. If it is null, removes the person from all groups. */
export const inGroup = (state: LabCase, id: string, chosen: string | null): LabCase => ({
  ...state,
  input: {
    ...state.input,
    groups: state.input.groups.map((group) => ({
      ...group,
      members: [
        ...group.members.filter(({ person }) => person !== id),
        ...(group.id === chosen ? [{ person: id }] : []),
      ],
    })),
  },
});

export const withNewPerson = (state: LabCase): LabCase => {
  const { people, groups } = state.input;
  const id = String(Math.max(0, ...people.map((person) => Number(person.id))) + 1);
  const added = changePeople(state, (before) => [...before, { id, operator }]);
  return inGroup(added, id, groups[0]?.id ?? null);
};

export const withoutPerson = (state: LabCase, id: string): LabCase =>
  changePeople(inGroup(state, id, null), (people) => people.filter((person) => person.id !== id));

/**
 * Whether a rule or a delegation references the person. Such a person can be marked as unable to sign, but
 * not removed.
 */
export const isNamed = ({ input: { rules, groups } }: LabCase, id: string): boolean =>
  groups.some(({ members }) => members.some(({ source }) => source?.person === id)) ||
  rules.some(({ alternatives = [] }) =>
    alternatives.some(({ mandatory = [], notTogether = [] }) =>
      [...mandatory, ...notTogether.flat()].includes(id),
    ),
  );

type Repair = Decision['nearest'][number]['repairs'][number];

const lifting = {
  value_limit: 'Tirar o limite de',
  period_limit: 'Tirar o limite de',
  validity: 'Renovar o mandato de',
  suspended: 'Retirar a suspensão de',
  other: 'Resolver a ressalva de',
} as const;

const repairLabels = {
  confirm_operator: 'Confirmar o acesso de',
  activate_operator: 'Reativar o acesso de',
  grant_account_access: 'Dar acesso a',
  renew_membership: 'Renovar o mandato de',
  confirm_membership: 'Confirmar o mandato de',
} as const;

/**
 * Describes a change that the quorum engine suggests to reach a quorum. If it is a single action, such as
 * renewing a term of office, names that action. Otherwise names the people to unblock.
 */
export const stepWords = (state: LabCase, repairs: readonly Repair[]): string => {
  const [first] = repairs;
  const who = together([...new Set(repairs.map(({ person }) => nameIn(state, person)))]);
  if (!first || repairs.length > 1) return `Liberar ${who}`;
  if (first.action !== 'lift_reservation') return `${repairLabels[first.action]} ${who}`;
  if (state.switched[first.person] === false) return `Ligar ${who}`;
  const { people, groups } = state.input;
  const holder =
    first.group === undefined
      ? people.find(({ id }) => id === first.person)
      : groups.find(({ id }) => id === first.group)?.members.find(({ person }) => person === first.person);
  const kind = holder?.reservations?.[first.reservation]?.kind;
  return `${kind ? lifting[kind] : 'Liberar'} ${who}`;
};

/**
 * Applies a change that the quorum engine suggests to reach a quorum: marks each person involved as able to
 * sign, and removes their limit if it is below the amount being tested.
 */
export const repaired = (state: LabCase, repairs: readonly Repair[]): LabCase =>
  [...new Set(repairs.map(({ person }) => person))].reduce((before, id) => {
    const freeOf = before.input.people.find((person) => person.id === id);
    const isShort = ((freeOf && limitOf(before.input, freeOf)) ?? Infinity) < before.amountCents;
    const after = isShort ? withLimit(before, id, null) : before;
    return { ...after, switched: { ...after.switched, [id]: true } };
  }, state);

/**
 * Encodes the case as a URL fragment, which is never sent to a server. The company and people's names are
 * left out.
 */
export const toFragment = (state: LabCase): string =>
  encodeURIComponent(JSON.stringify({ ...state, names: {}, company: null }));

/** Parses a fragment written by `toFragment`. Returns null if it is malformed. */
export const fromFragment = (fragment: string): LabCase | null => {
  try {
    const found = JSON.parse(decodeURIComponent(fragment.replace(/^#/, ''))) as LabCase;
    // These calls throw if the laboratory state from the URL is malformed. No more checks are needed: the
    // quorum engine validates its input, and the page renders it only as text.
    edgesOf(found);
    peopleOf(found, undefined);
    return Number.isSafeInteger(found.amountCents) ? found : null;
  } catch {
    return null;
  }
};
