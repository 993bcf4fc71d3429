import type { Approval, Precedence } from '../../partners/contract.ts';
import type { Alternative, Fact, Group, Membership, Requirement, Rule } from '../../quorum/contract.ts';
import { namesIn } from '../../quorum/quorum.ts';
import { roleId, roleStem } from '../../shared/wording/roles.ts';
import { bindingNeeds } from './binding-needs.ts';
import { centsOf } from './fields.ts';
import { termOf } from './instruments.ts';
import { boundsOf, isNeverInForce, membershipOf, reservationsOf, validityOf } from './members.ts';
import { citesPowerOfAttorney } from './papers/attorneys.ts';
import { clausesOf, type Seated, splitGroups, wholeGroupOf } from './papers/compile-papers.ts';
import { proposedRole, type TitleDoubt, withTitleDoubts } from './papers/titles.ts';
import {
  type Company,
  type MandateRule,
  type Path,
  type Representative,
  type Signers,
  signersOf,
} from './schema.ts';
import { type TemplateTarget, templateRules } from './templates.ts';
import { isEmpty, type Office, officesOf, spanOf, united } from './terms.ts';
import { type OfficesOf, ofWholeCapital, weighedGroups, withRoleVariants } from './whole-pools.ts';

/**
 * One company's mandate in the quorum engine's input format, for every power. People are identified by CPF.
 */
export type Compiled = {
  groups: Group[];
  groupNames: [id: string, name: string][];
  rules: Rule[];
  /** The rules as the record states them, before any is split or added. */
  stated: Rule[];
  /**
   * The prohibitions among `rules` that were generated to enforce another rule's required approvals
   * (`needs`).
   */
  binding: Rule[];
  /** Shareholders in roles that no rule counts by share of the capital (`weight`). */
  otherHolders: Office[];
  /** Returns the ids of the single-role groups that a group combines. */
  rolesOf: (group: string) => string[];
  /** Returns the terms of office in a group, including its subgroups. */
  officesOf: OfficesOf;
  precedence: Precedence;
  facts: Fact[];
  approvals: Approval[];
  /** The record path that each rule and membership was compiled from. */
  origins: Map<object, Path>;
};

export type CompileOptions = {
  version: number;
  /** Prefix for every id, to keep the mandates of several companies apart. */
  prefix: string;
  /**
   * Whether a representative's limits apply to the person in every role, rather than to one group membership.
   */
  limitsPerson: (entry: Representative) => boolean;
};

/**
 * Builds a company's groups of signers: one per role, plus any that a rule's template defines for its own
 * use.
 */
const openGroups = (company: Company, { prefix, limitsPerson }: CompileOptions) => {
  const { people = [] } = company;
  const groups = new Map<string, Group>();
  const names = new Map<string, string>();
  /** For each group added by a rule, the ids of the role groups that it is derived from. */
  const bases = new Map<string, string[]>();
  const limited = new Set<string>();
  const groupOf = (role: string): string => {
    const id = `${prefix}${roleId(role)}`;
    if (!groups.has(id)) {
      groups.set(id, { id, members: [] });
      names.set(id, role);
      const titled = people.filter(
        (one) => one.title && roleId(one.title) === roleId(role) && roleId(one.role) !== roleId(role),
      );
      groups.get(id)?.members.push(...titled.flatMap(membership));
    }
    return id;
  };
  const membership: TemplateTarget['membership'] = (entry) => {
    if (isNeverInForce(company, entry)) return [];
    const ceilings = boundsOf(company, entry).flatMap(({ upTo }) =>
      upTo === undefined ? [] : [{ kind: 'value_limit' as const, maxCents: centsOf(upTo) }],
    );
    const reservations = [...(limitsPerson(entry) ? [] : reservationsOf(entry)), ...ceilings];
    const member: Seated = { ...membershipOf(company, entry, { prefix, reservations }), entry };
    return [member];
  };
  for (const entry of people) groups.get(groupOf(entry.role))?.members.push(...membership(entry));
  const held = [...groups.keys()];
  const membersOf = (id: string): Membership[] => groups.get(id)?.members ?? [];
  const add = (id: string, roles: string[], members: Membership[]): string => {
    groups.set(id, { id, members });
    names.set(id, names.get(roles[0] ?? '') ?? id);
    bases.set(id, roles);
    return id;
  };
  const stemOf = (id: string): string => roleStem(id.slice(prefix.length));
  const offices = new Map<string, ReturnType<OfficesOf>>();
  return {
    groups,
    names,
    limited,
    held,
    groupOf,
    membership,
    rolesOf: (id: string): string[] => bases.get(id) ?? [id],
    addGroup: ((id, { roles, isLimited }, members) => {
      if (isLimited) limited.add(id);
      return add(id, [...new Set(roles.map(groupOf))], members);
    }) satisfies TemplateTarget['addGroup'],
    widened: (group: string, named: readonly string[]): string => {
      const roles = [group, ...held.filter((id) => !named.includes(id) && stemOf(id) === stemOf(group))];
      return roles.length === 1 ? group : add(roles.join('+'), roles, united(roles.flatMap(membersOf)));
    },
    officesOf: ((id) => {
      if (!offices.has(id)) offices.set(id, officesOf(membersOf(id)));
      return offices.get(id) ?? [];
    }) satisfies OfficesOf,
  };
};

type Groups = ReturnType<typeof openGroups>;

const otherHoldersOf = (roles: Groups, rules: readonly Rule[]): Office[] => {
  const weighed = weighedGroups(rules).flatMap(roles.rolesOf);
  if (weighed.length === 0) return [];
  return roles.held
    .filter((id) => !weighed.includes(id))
    .flatMap(roles.officesOf)
    .filter(({ member }) => member.weight !== undefined);
};

const titleDoubtsOf = (roles: Groups, named: readonly string[], prefix: string): TitleDoubt[] => {
  const candidates = named.map((id) => id.slice(prefix.length));

  return roles.held.flatMap((group) =>
    roles.officesOf(group).flatMap(({ member, ...span }) => {
      const { entry } = member as Seated;
      const role = entry && proposedRole(entry, candidates);
      const proposed = `${prefix}${role}`;
      const isListed =
        role &&
        roles.officesOf(proposed).some((one) => one.member.person === member.person && one.end >= span.end);
      return role && !isListed ? [{ ...span, title: entry.role, group, proposed }] : [];
    }),
  );
};

/** For each role that has sub-delegates and that a rule names: the rules under which that role may sign. */
const delegatorsOf = (
  { rolesOf, limited }: Groups,
  { groups, subgroups }: ReturnType<typeof splitGroups>,
  rules: readonly Rule[],
): Precedence['delegators'] =>
  [...new Set(groups.flatMap(({ members }) => members.flatMap(({ source }) => source?.group ?? [])))].flatMap(
    (group) => {
      const naming = rules.flatMap((rule) =>
        namesIn(rule, ['group']).flatMap((id) => {
          const own = subgroups.find(({ of, seat }) => of === id && seat === group)?.id;
          if (!own && !rolesOf(id).includes(group)) return [];
          return [{ group, rule: rule.id, ...(limited.has(id) && { limitedGroup: own ?? id }) }];
        }),
      );
      const unread = rules.filter(({ coverage, effect }) => coverage === 'unknown' && effect !== 'forbid');
      return naming.length === 0 ? [] : [...naming, ...unread.map(({ id }) => ({ group, rule: id }))];
    },
  );

/**
 * Compiles a company's record into groups and rules for the quorum engine. The record must have passed
 * validation (`checkEntry`).
 */
export const compile = (company: Company, options: CompileOptions): Compiled => {
  const { version, prefix } = options;
  const origins = new Map<object, Path>();
  const roles = openGroups(company, options);
  const { groupOf, membership } = roles;
  const texts = new Map<string, string | undefined>();
  const clauses: string[] = [];
  const stated = (company.rules ?? []).flatMap((rule, index) => {
    const id = `${prefix}${rule.id ?? `regra-${index + 1}`}`;
    const addGroup: TemplateTarget['addGroup'] = (name, ...rest) => roles.addGroup(`${id}/${name}`, ...rest);
    const powers = [...new Set([rule.power].flat())];
    return powers.flatMap((power) => {
      const made = rule.template
        ? templateRules({ company, groupOf, addGroup, membership }, rule, power)
        : { rules: [ownRule(rule, power, groupOf)], facts: [] };
      for (const fact of made.facts) texts.set(fact.id, fact.text);
      return made.rules.map((one) => {
        const parts = [id, ...(powers.length > 1 ? [power] : []), ...(rule.template ? [one.id] : [])];
        const widened = withRoleVariants(prefixFacts(one, prefix), roles.widened);
        const whole = { ...widened, ...scopeOf(company, rule), id: parts.join('/'), version };
        if (rule.review && !rule.forbid && !rule.addsSigners) clauses.push(whole.id);
        origins.set(whole, ['rules', index]);
        return whole;
      });
    });
  });
  const derived = (derive: (rule: Rule) => Rule[]): Rule[] =>
    stated.flatMap((rule) => {
      const made = derive(rule);
      for (const one of made) origins.set(one, origins.get(rule) ?? []);
      return made;
    });
  const holders = { ...roles, otherHolders: otherHoldersOf(roles, stated) };
  const writtenOf = (rule: Rule): MandateRule =>
    company.rules?.[Number(origins.get(rule)?.[1])] as MandateRule;
  const binding = derived((rule) => {
    const written = writtenOf(rule);
    // The conditions of a power of attorney concern only its own holders.
    const bound = citesPowerOfAttorney(company, written)
      ? stated.filter((other) => writtenOf(other).instrument === written.instrument)
      : stated;
    return written.prevails === false ? [] : bindingNeeds(rule, bound, holders);
  });

  const named = namesIn(stated, ['group']).flatMap(roles.rolesOf);
  const doubts = titleDoubtsOf(roles, named, prefix);
  const expanded = stated.map((rule) => ({
    rule,
    written: writtenOf(rule),
    made: ofWholeCapital(rule, holders).flatMap((one) => withTitleDoubts(one, doubts, roles.rolesOf)),
  }));
  const rules = [...derived((rule) => expanded[stated.indexOf(rule)]?.made ?? []), ...binding];

  const papers = { prefix, named, rolesOf: roles.rolesOf, origins };
  const split = splitGroups(company, [...roles.groups.values()], papers);
  const { groups, subgroups } = split;

  for (const [id, text] of Object.entries(company.facts ?? {})) texts.set(id, text);
  return {
    groups,
    groupNames: groups.map(({ id }) => {
      const title = subgroups.find((one) => one.id === id && one.of !== wholeGroupOf(id))?.of;
      return [id, roles.names.get(title ?? id) ?? roles.names.get(wholeGroupOf(id)) ?? id];
    }),
    rules,
    stated,
    binding,
    otherHolders: holders.otherHolders,
    rolesOf: (id) =>
      subgroups.filter((one) => one.id === id).map(({ seat }) => [seat])[0] ?? roles.rolesOf(id),
    officesOf: roles.officesOf,
    precedence: {
      clauses,
      delegators: delegatorsOf(roles, split, rules),
      subgroups,
      signing: clausesOf(company, expanded, papers),
    },
    facts: namesIn(stated, ['needs', 'unless']).map((id) => {
      const plain = id.slice(prefix.length);
      return { id, holds: null, text: texts.get(plain) ?? plain };
    }),
    approvals: approvalsOf(company, { version, prefix }),
    origins,
  };
};

/**
 * The validity period for a rule that ends before it begins. The quorum engine rejects empty periods, so the
 * rule gets one second in 1900, which matches no order.
 */
const neverInForce = { from: '1900-01-01T00:00:00Z', to: '1900-01-01T00:00:01Z' };

const scopeOf = (company: Company, rule: MandateRule): Partial<Rule> => {
  const { channels, products, exceptPowers } = rule;
  const validity = validityOf(termOf(company, rule));
  return {
    ...(channels && { channels }),
    ...(products && { products }),
    ...(rule.for && { for: rule.for }),
    ...(exceptPowers && { exceptPowers }),
    ...((validity.from || validity.to) && (isEmpty(spanOf(validity)) ? neverInForce : validity)),
  };
};

const prefixFacts = (rule: Rule, prefix: string): Rule => {
  if (prefix === '') return rule;
  const prefixed = (ids: readonly string[]) => ids.map((id) => `${prefix}${id}`);
  return {
    ...rule,
    ...(rule.unless && { unless: prefixed(rule.unless) }),
    ...(rule.alternatives && {
      alternatives: rule.alternatives.map((one) =>
        one.needs ? { ...one, needs: prefixed(one.needs) } : one,
      ),
    }),
  };
};

const ownRule = (rule: MandateRule, power: string, groupOf: (role: string) => string): Rule => {
  const { above, upTo, forbid, unless, review, text, signers, needs = [] } = rule;
  const band = {
    minCents: above === undefined ? null : centsOf(above) + 1,
    maxCents: upTo === undefined ? null : centsOf(upTo) + 1,
  };
  return {
    id: '',
    version: 0,
    power,
    coverage: review ? 'unknown' : 'complete',
    ...(forbid && { effect: 'forbid' as const }),
    ...(unless && { unless }),
    ...(review && { text }),
    ...((above ?? upTo) !== undefined && { band }),
    ...(signers && {
      alternatives: signers.map((one, index) =>
        alternativeOf(`a${index + 1}`, signersOf(one), { needs, groupOf }),
      ),
    }),
  };
};

const alternativeOf = (
  id: string,
  { roles = {}, notTogether, needs: own = [], ...rest }: Signers,
  { needs, groupOf }: { needs: readonly string[]; groupOf: (role: string) => string },
): Alternative => ({
  id,
  requires: Object.entries(roles).map(
    ([role, count]): Requirement =>
      typeof count === 'object'
        ? { group: groupOf(role), min: count.weight, by: 'weight' }
        : { group: groupOf(role), min: count },
  ),
  ...rest,
  ...(notTogether && { notTogether: notTogether as [string, string][] }),
  ...(needs.length + own.length > 0 && { needs: [...new Set([...needs, ...own])] }),
});

/**
 * Converts the approvals in a company's record, such as board decisions, for the quorum engine. Their ids
 * include the record's version, so that a quorum decision can be traced to that version.
 */
export const approvalsOf = (
  company: Company,
  { version, prefix }: Pick<CompileOptions, 'version' | 'prefix'>,
): Approval[] =>
  (company.approvals ?? []).map((approval, index) => ({
    id: `${prefix}v${version}-aprovacao-${index + 1}`,
    fact: `${prefix}${approval.fact}`,
    holds: approval.holds ?? true,
    powers: approval.powers ?? null,
    maxCents: approval.upTo === undefined ? null : centsOf(approval.upTo),
    contractId: approval.contract ?? null,
    areaId: null,
    ...validityOf(termOf(company, approval)),
    document: approval.document ? { sha256: approval.document.slice('sha256:'.length), name: null } : null,
  }));
