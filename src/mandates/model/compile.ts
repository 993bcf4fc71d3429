import type { Approval } from '../../partners/contract.ts';
import type { Alternative, Fact, Group, Requirement, Restriction, Rule } from '../../quorum/contract.ts';
import { namesIn } from '../../quorum/quorum.ts';
import { headOfficeVersionOf, isOfHeadOffice } from './branches.ts';
import { centsOf } from './fields.ts';
import {
  type GroupOptions,
  openGroups,
  type Roles,
  type Seated,
  type SplitGroup,
  sourceRulesOf,
  splitGroups,
} from './groups.ts';
import { chainOf, termOf } from './instruments.ts';
import { indexed, isTransfer, validityOf } from './members.ts';
import { citesPowerOfAttorney, isPermitting, paperIdOf } from './papers/attorneys.ts';
import { amongHolders, impliedGrantsOf, namedHoldersOf, onlyLimits } from './papers/holders.ts';
import { proposedRole, type TitleDoubt, withTitleDoubts } from './papers/titles.ts';
import type { Reading } from './reading/context.ts';
import { type Officers, wereTooFew } from './reading/grantors.ts';
import { actsImplying, type ImpliedAct, impliedActsOf, withImpliedActs } from './reading/implied-acts.ts';
import { readRules } from './reading/read-rules.ts';
import { isEverInForce, neverInForce, type Stated } from './reading/wording.ts';
import {
  type Company,
  type MandateRule,
  type Path,
  type Representative,
  type Signers,
  signersOf,
} from './schema.ts';
import { type TemplateTarget, templateRules } from './templates.ts';
import { isEmpty, type Office, spanOf } from './terms.ts';
import { type Holders, ofWholeCapital, weighedGroups, withRoleVariants } from './whole-pools.ts';

/** One company's mandate in the quorum engine's input format, for every power. People are identified by CPF. */
export type Compiled = Holders & {
  groups: Group[];
  groupNames: [id: string, name: string][];
  /** The groups that a branch takes from its head office. */
  headOfficeGroups: string[];
  /** The permissions, and the restrictions that facts alone lift. */
  rules: Rule[];
  /** The other restrictions of the company, and the limits of its powers of attorney. */
  restrictions: Restriction[];
  /** The rules as the record states them, before any is split or added. */
  stated: Stated[];
  /** Returns the ids of the single-role groups that a group combines. */
  rolesOf: (group: string) => string[];
  facts: Fact[];
  approvals: Approval[];
  /** The record path that each rule, restriction and membership was compiled from. */
  origins: Map<object, Path>;
};

type CompileOptions = GroupOptions & { version: number; implied?: readonly ImpliedAct[] };

const standalone: CompileOptions = { version: 0, prefix: '', limitsPerson: () => false };

const otherHoldersOf = (roles: Roles, rules: readonly Rule[]): Office[] => {
  const weighed = weighedGroups(rules).flatMap(roles.rolesOf);
  if (weighed.length === 0) return [];
  return roles.held
    .filter((id) => !weighed.includes(id))
    .flatMap(roles.officesOf)
    .filter(({ member }) => member.weight !== undefined);
};

const titleDoubtsOf = (roles: Roles, named: readonly string[], prefix: string): TitleDoubt[] => {
  const candidates = named.map((id) => id.slice(prefix.length));

  return roles.held.flatMap((group) =>
    roles.officesOf(group).flatMap(({ member, ...span }) => {
      const { entry } = member as Seated;
      const role = proposedRole(entry, candidates);
      const proposed = `${prefix}${role}`;
      const isListed =
        role &&
        roles.officesOf(proposed).some((one) => one.member.person === member.person && one.end >= span.end);
      return role && !isListed ? [{ ...span, title: entry.role, group, proposed }] : [];
    }),
  );
};

/** Writes out each rule of a record for each of its powers, and each template as its rules. */
const writeOut = (company: Company, roles: Roles, { version, prefix }: CompileOptions) => {
  const { groupOf, membership } = roles;
  const texts = new Map<string, string | undefined>();

  const rules = (company.rules ?? []).flatMap((written, index) => {
    const id = `${prefix}${written.id ?? `regra-${index + 1}`}`;
    const addGroup: TemplateTarget['addGroup'] = (name, ...rest) => roles.addGroup(`${id}/${name}`, ...rest);
    const isGranted = isPermitting(written) && citesPowerOfAttorney(company, written);
    const powers = [...new Set([written.power].flat())];

    return powers.flatMap((power) => {
      const expanded = written.template
        ? templateRules({ company, groupOf, addGroup, membership }, written, power)
        : { rules: [ownRule(written, power, groupOf)], facts: [] };
      for (const fact of expanded.facts) texts.set(fact.id, fact.text);

      return expanded.rules.map((part) => {
        const rule: Rule = {
          ...withRoleVariants(prefixFacts(part, prefix), roles.widened),
          ...scopeOf(company, written),
          ...(isGranted && !part.for && { under: `${prefix}${paperIdOf(company, written.instrument)}` }),
          id: [id, ...(powers.length > 1 ? [power] : []), ...(written.template ? [part.id] : [])].join('/'),
          version: headOfficeVersionOf(written) ?? version,
        };
        return { written, path: ['rules', index], rule };
      });
    });
  });
  return { rules, texts: new Map([...texts, ...Object.entries(company.facts ?? {})]) };
};

/** Settles whom each rule's "all" and "majority" count: the whole capital, unconfirmed titles, a procuração's holders. */
const withPools = (
  company: Company,
  rules: readonly Omit<Stated, 'made'>[],
  { roles, holders, doubts }: { roles: Roles; holders: Holders; doubts: readonly TitleDoubt[] },
): Stated[] => {
  const named = rules.some(({ rule }) => rule.under) ? namedHoldersOf(company) : undefined;
  const namesOf = (group: string): string[] => roles.rolesOf(group).map((id) => roles.names.get(id) ?? id);

  return rules.map(({ written, path, rule }) => {
    const made = ofWholeCapital(rule, holders).flatMap((one) => withTitleDoubts(one, doubts, roles.rolesOf));
    if (!rule.under) return { written, path, rule, made };

    const own = named?.get(written.instrument ?? '') ?? [];
    const limit = rule.alternatives && onlyLimits(company, written, own) ? { onlyLimits: true } : {};
    const counted = made.map((one) => ({
      ...amongHolders(company, written, one, { holders: own, namesOf }),
      ...limit,
    }));
    return { written, path, rule, made: counted };
  });
};

const officersIn = (company: Company, groups: readonly SplitGroup[]): Officers => {
  const officers = groups
    .filter(({ under }) => !under)
    .map(({ id, partOf, members }) => ({
      id,
      partOf,
      members: members.filter(({ entry }) => !entry.delegatedBy && !citesPowerOfAttorney(company, entry)),
    }));
  const people = new Map(
    officers.flatMap(({ members }) => members.map(({ person, entry }) => [person, entry])),
  );
  return {
    groups: officers.map((group) => ({
      ...group,
      members: group.members.map(({ reservations: _, ...rest }) => rest),
    })),
    people: [...people].map(([id, { cnpj }]) => ({ id, company: cnpj !== undefined })),
  };
};

export const tooFewGrantors =
  'Pelas regras cadastradas, quem outorgou a procuração não bastava para outorgá-la.';

/** Returns whether an entry's power of attorney was granted by too few people. A sub-delegate depends on that entry. */
const openGrantorCheck = (
  company: Company,
  reading: Reading,
  officers: () => Officers,
  everybody: readonly Group[],
) => {
  const byLaws = {
    rules: reading.permissions.filter(({ under }) => under === undefined),
    restrictions: reading.restrictions.filter(({ kind }) => kind === 'special_clause'),
  };
  const doubtful = new Set(
    (company.instruments ?? []).filter(
      (instrument) =>
        instrument.kind === 'procuracao' &&
        instrument.grantedBy &&
        wereTooFew(officers(), instrument, byLaws, everybody),
    ),
  );
  return ({ entry }: Seated): boolean =>
    chainOf(company, entry.instrument)
      .slice(0, entry.delegatedBy && !isTransfer(company, entry) ? 1 : undefined)
      .some((instrument) => doubtful.has(instrument));
};

/**
 * Compiles a company's record into groups, rules and restrictions for the quorum engine. The record must have passed
 * validation (`checkEntry`).
 */
export const compile = (record: Company, options: CompileOptions = standalone): Compiled => {
  const { version, prefix, implied = impliedActsOf() } = options;
  const impliedGrants = impliedGrantsOf(record);
  const company = indexed({ ...record, people: [...(record.people ?? []), ...impliedGrants.keys()] });
  const limitsPerson: GroupOptions['limitsPerson'] = (entry) =>
    !impliedGrants.has(entry) && options.limitsPerson(entry);
  const roles = openGroups(company, { prefix, limitsPerson });

  const { rules: worded, texts } = writeOut(company, roles, options);
  const wordedRules = worded.map(({ rule }) => rule);
  const named = namesIn(wordedRules.filter(isEverInForce), ['group']).flatMap(roles.rolesOf);
  const holders = { officesOf: roles.officesOf, otherHolders: otherHoldersOf(roles, wordedRules) };
  const stated = withPools(company, worded, { roles, holders, doubts: titleDoubtsOf(roles, named, prefix) });
  const split = splitGroups(company, roles, prefix, named);

  let known: Officers | undefined;
  const officers = (): Officers => {
    known ??= officersIn(company, split);
    return known;
  };
  const { rolesOf, isOfRole } = roles;
  const reading = readRules(company, stated, { version, prefix, rolesOf, isOfRole, implied, officers });
  const pathOf = ({ id }: { id: string }): Path => reading.paths.get(id) ?? [];
  const rules = [...reading.permissions, ...reading.prohibitions].sort(
    (a, b) => Number(pathOf(a)[1]) - Number(pathOf(b)[1]),
  );
  const restrictions = [...reading.restrictions, ...reading.limits];
  const origins = new Map<object, Path>([...rules, ...restrictions].map((one) => [one, pathOf(one)]));

  const hadTooFewGrantors = openGrantorCheck(company, reading, officers, split);
  const positions = new Map(company.people?.map((entry, index) => [entry, index]));
  const groups = split.map(({ seat: _, name: __, members, ...group }) => ({
    ...group,
    members: members.map((seated) => {
      const { entry, ...member } = seated;
      const doubts = hadTooFewGrantors(seated) ? [{ kind: 'other' as const, text: tooFewGrantors }] : [];
      const reservations = withImpliedActs([...(member.reservations ?? []), ...doubts], implied);
      const sourceRules =
        member.source &&
        sourceRulesOf(roles, split, reading.permissions.filter(isEverInForce), member.source.group);
      Object.assign(member, reservations.length > 0 && { reservations }, sourceRules && { sourceRules });
      origins.set(member, ['people', positions.get(impliedGrants.get(entry) ?? entry) ?? 0]);
      return member;
    }),
  }));

  const seats = new Map(split.flatMap(({ id, seat, partOf }) => (partOf ? [[id, [seat]]] : [])));
  return {
    ...holders,
    groups,
    groupNames: split.map(({ id, name }) => [id, name]),
    headOfficeGroups: split.flatMap(({ id, members }) =>
      members.some(({ entry }) => isOfHeadOffice(entry)) ? id : [],
    ),
    rules,
    restrictions,
    stated,
    rolesOf: (id) => seats.get(id) ?? roles.rolesOf(id),
    facts: namesIn([wordedRules, rules, restrictions], ['needs', 'unless']).map((id) => {
      const plain = id.slice(prefix.length);
      return { id, holds: null, text: reading.questions.get(id) ?? texts.get(plain) ?? plain };
    }),
    approvals: approvalsOf(company, { version, prefix, implied }),
    origins,
  };
};

/** Returns the holders of the powers of attorney that too few people granted. */
export const entriesWithTooFewGrantors = (company: Company): Representative[] => {
  const { groups, origins } = compile(company);
  return groups
    .flatMap(({ members }) => members)
    .filter(({ reservations }) => namesIn(reservations, ['text']).includes(tooFewGrantors))
    .flatMap((member) => company.people?.[Number(origins.get(member)?.[1])] ?? []);
};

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
  { version, prefix, implied = impliedActsOf() }: Omit<CompileOptions, 'limitsPerson'>,
): Approval[] =>
  (company.approvals ?? []).map((approval, index) => ({
    id: `${prefix}v${headOfficeVersionOf(approval) ?? version}-aprovacao-${index + 1}`,
    fact: `${prefix}${approval.fact}`,
    holds: approval.holds ?? true,
    powers: approval.powers
      ? [
          ...approval.powers,
          ...actsImplying(implied, approval.powers).flatMap((one) => (one.isConditional ? [] : one.act)),
        ]
      : null,
    maxCents: approval.upTo === undefined ? null : centsOf(approval.upTo),
    contractId: approval.contract ?? null,
    areaId: null,
    ...validityOf(termOf(company, approval)),
    document: approval.document ? { sha256: approval.document.slice('sha256:'.length), name: null } : null,
  }));
