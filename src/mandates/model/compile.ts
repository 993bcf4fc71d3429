import type { Approval } from '../../partners/contract.ts';
import type { Fact, Group, Membership, Restriction, Rule } from '../../quorum/contract.ts';
import { formatApprovalId, namesIn } from '../../quorum/quorum.ts';
import { headOfficeOf } from '../../shared/cpf-cnpj.ts';
import { headOfficeVersionOf, isOfHeadOffice } from './branches.ts';
import { firstAttorneyOf } from './clauses/counted-people.ts';
import { delegatedRules } from './clauses/delegation.ts';
import { countRules, openPools, type Pools, rolesNamedBy } from './count-rules.ts';
import { expandRules } from './expand-rules.ts';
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
import { impliedGrantsOf } from './papers/holders.ts';
import { statedCapitalOf } from './partners/capital.ts';
import type { Reading } from './reading/context.ts';
import { byLawsOf, type Officers, officersIn, wasForbidden, wereTooFew } from './reading/grantors.ts';
import {
  actsImplying,
  type ImpliedAct,
  impliedActsOf,
  isAboutQuotas,
  unassignedQuotas,
  withImpliedActs,
} from './reading/implied-acts.ts';
import { readRules } from './reading/read-rules.ts';
import { isEverInForce, type Stated } from './reading/wording.ts';
import type { MandateApproval } from './schema.ts';
import { type Company, type Instrument, isExplicit, type Path } from './schema.ts';

/** Where in the record the parts of a compiled mandate come from. */
export type Origins = {
  /** The path of each rule and restriction, by its id. */
  rules: ReadonlyMap<string, Path>;
  /** For each group's id, the positions in `people` of its members. */
  members: ReadonlyMap<string, readonly number[]>;
};

/** One company's mandate in the quorum engine's input format, for every power. People are identified by CPF. */
export type Compiled = Pick<Pools, 'holdersFor' | 'vacanciesIn'> &
  Pick<Roles, 'isOfRole'> & {
    groups: Group[];
    groupNames: [id: string, name: string][];
    /** The groups that a branch takes from its head office. */
    headOfficeGroups: string[];
    /** The permissions, and the restrictions that facts alone lift. */
    rules: Rule[];
    /** The other restrictions of the company, and the limits of its powers of attorney. */
    restrictions: Restriction[];
    /** The rules as the record states them, apart from `allow` and `require`. */
    stated: Stated[];
    /** The `allow` and `require` rules. */
    explicit: Stated[];
    /** Returns the ids of the single-role groups that a group combines. */
    rolesOf: (group: string) => string[];
    /** Returns the officers, and the rules by which they are judged as grantors of a procuração. */
    grantorRules: () => { officers: Officers; byLaws: ReturnType<typeof byLawsOf> };
    facts: Fact[];
    approvals: Approval[];
    origins: Origins;
  };

type CompileOptions = GroupOptions & { version: number; implied?: readonly ImpliedAct[] };

const standalone: CompileOptions = { version: 0, prefix: '', limitsPerson: () => false };

const tooFewGrantors = 'Pelas regras cadastradas, quem outorgou a procuração não bastava para outorgá-la.';
const forbiddenGrant = 'Pelas regras cadastradas, era vedado outorgar procurações na data desta.';

/**
 * Returns a function that says why a member's power of attorney was against the by-laws, if it was. Of a sub-delegate,
 * only their own instrument is checked, because their membership already depends on their delegator's.
 */
const openGrantorCheck = (
  company: Company,
  reading: Reading,
  officers: () => Officers,
  everybody: readonly Group[],
) => {
  const byLaws = byLawsOf(reading);
  const instrumentOf = ({ id }: Rule): string | undefined =>
    company.rules?.[Number(reading.paths.get(id)?.[1])]?.instrument;

  const doubts = new Map<Instrument, string>();
  for (const instrument of company.instruments ?? []) {
    if (instrument.kind !== 'procuracao') continue;

    // A procuração that forbids granting one only says that it cannot be sub-delegated.
    const prohibitions = reading.prohibitions.filter((rule) => instrumentOf(rule) !== instrument.id);
    if (wasForbidden(instrument, prohibitions)) {
      doubts.set(instrument, forbiddenGrant);
    } else if (instrument.grantedBy && wereTooFew(officers(), instrument, byLaws, everybody)) {
      doubts.set(instrument, tooFewGrantors);
    }
  }

  return ({ entry }: Seated): string | undefined => {
    const chain = chainOf(company, entry.instrument);
    const isSubDelegate = entry.delegatedBy && !isTransfer(company, entry);
    const checked = isSubDelegate ? chain.slice(0, 1) : chain;

    return checked.map((instrument) => doubts.get(instrument)).find(Boolean);
  };
};

type Compilation = {
  company: Company;
  roles: Roles;
  version: number;
  prefix: string;
  implied: readonly ImpliedAct[];
};

/** Adds to each `delegable` rule the engine rules through which attorneys meet it. */
const withDelegations = (
  compilation: Compilation,
  rules: Stated[],
  pools: Pools,
): { rules: Stated[]; questions: Map<string, string> } => {
  const questions = new Map<string, string>();
  if (!rules.some(({ written }) => written.delegable)) return { rules, questions };

  const { company, roles } = compilation;
  const officers = officersIn(
    company,
    [...roles.groups].map(([id, members]) => ({ id, members })),
  );

  const extended = rules.map((clause) => {
    if (!clause.written.delegable) return clause;

    const withPools = (rule: Rule): Rule[] => pools.engineRulesOf({ ...clause, rule });
    const delegated = delegatedRules({ ...compilation, officers, withPools, questions }, clause);
    return { ...clause, made: [...clause.made, ...delegated] };
  });

  return { rules: extended, questions };
};

/** Returns the groups for the engine. Their members get the doubts about their grantors, and their delegators' rules. */
const buildEngineGroups = (
  { company, roles, implied }: Compilation,
  groups: readonly SplitGroup[],
  reading: Reading,
  findDoubt: (member: Seated) => string | undefined,
): Group[] => {
  const findSource = ({ id }: Rule) => company.rules?.[Number(reading.paths.get(id)?.[1])];
  const permissions = reading.permissions.filter((rule) => isEverInForce(rule) && !findSource(rule)?.require);
  const hasOnlyAllow = permissions.every((rule) => findSource(rule)?.allow ?? findSource(rule)?.review);

  const toMembership = (seated: Seated): Membership => {
    const { entry, ...member } = seated;
    const text = findDoubt(seated);
    const doubts = text ? [{ kind: 'other' as const, text }] : [];
    const reservations = withImpliedActs([...(member.reservations ?? []), ...doubts], implied);

    // An `allow` counts an attorney's sub-delegate exactly where it counts that attorney.
    const followsDelegator = hasOnlyAllow && firstAttorneyOf(company, entry) !== entry;
    const sourceRules =
      member.source && !followsDelegator && sourceRulesOf(roles, groups, permissions, member.source.group);

    return {
      ...member,
      ...(reservations.length > 0 && { reservations }),
      ...(sourceRules && { sourceRules }),
    };
  };

  return groups.map(({ seat: _, name: __, members, ...group }) => ({
    ...group,
    members: members.map(toMembership),
  }));
};

/** Reads the record's rules. The groups are complete only then, since a rule can add its own. */
const compileRules = (compilation: Compilation) => {
  const { company, roles, version, prefix, implied } = compilation;
  const { rules: expanded, factTexts } = expandRules(company, roles, compilation);
  const pools = openPools(roles, expanded, prefix, statedCapitalOf(company));
  const counted = countRules(company, expanded, roles, pools);
  const { rules: sourceRules, questions } = withDelegations(compilation, counted, pools);
  const groups = splitGroups(company, roles, prefix, rolesNamedBy(roles, expanded));

  let known: Officers | undefined;
  const officers = (): Officers => {
    known ??= officersIn(company, groups);
    return known;
  };

  const { rolesOf, isOfRole } = roles;
  const reading = readRules(company, sourceRules, { version, prefix, rolesOf, isOfRole, implied, officers });

  const describeFact = (id: string): Fact => {
    if (isAboutQuotas(id)) return { id, holds: null, text: unassignedQuotas.text };

    const plain = id.slice(prefix.length);
    return {
      id,
      holds: null,
      text: reading.questions.get(id) ?? questions.get(id) ?? factTexts.get(plain) ?? plain,
    };
  };

  return { sourceRules, reading, groups, pools, officers, describeFact };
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
  const compilation = { company, roles, version, prefix, implied };

  const { sourceRules, reading, groups, pools, officers, describeFact } = compileRules(compilation);
  const findRulePosition = ({ id }: Rule): number => Number(reading.paths.get(id)?.[1]);
  const rules = [...reading.permissions, ...reading.prohibitions].sort(
    (a, b) => findRulePosition(a) - findRulePosition(b),
  );
  const restrictions = [...reading.restrictions, ...reading.limits];

  const findDoubt = openGrantorCheck(company, reading, officers, groups);
  const findPersonPosition = ({ entry }: Seated): number =>
    (company.people ?? []).indexOf(impliedGrants.get(entry) ?? entry);
  const seats = new Map(groups.filter(({ partOf }) => partOf).map(({ id, seat }) => [id, [seat]]));
  const headOfficeGroups = groups.filter(({ members }) => members.some(({ entry }) => isOfHeadOffice(entry)));
  const factIds = namesIn([sourceRules.map(({ rule }) => rule), rules, restrictions], ['needs', 'unless']);

  return {
    groups: buildEngineGroups(compilation, groups, reading, findDoubt),
    groupNames: groups.map(({ id, name }) => [id, name]),
    headOfficeGroups: headOfficeGroups.map(({ id }) => id),
    rules,
    restrictions,
    facts: factIds.map(describeFact),
    approvals: approvalsOf(company, compilation),
    stated: sourceRules.filter(({ written }) => !isExplicit(written)),
    explicit: sourceRules.filter(({ written }) => isExplicit(written)),
    grantorRules: () => ({ officers: officers(), byLaws: byLawsOf(reading) }),
    holdersFor: pools.holdersFor,
    vacanciesIn: pools.vacanciesIn,
    isOfRole: roles.isOfRole,
    rolesOf: (id) => seats.get(id) ?? roles.rolesOf(id),
    origins: {
      rules: reading.paths,
      members: new Map(groups.map(({ id, members }) => [id, members.map(findPersonPosition)])),
    },
  };
};

/** Adds to `powers` the acts that always imply one of them. */
const addImplyingActs = (powers: readonly string[], implied: readonly ImpliedAct[]): string[] => {
  const unconditional = actsImplying(implied, powers).filter(({ isConditional }) => !isConditional);
  return [...powers, ...unconditional.map(({ act }) => act)];
};

const sharedCeilingOf = ({ cnpj }: Company, approval: MandateApproval) => {
  const { fact, upTo, holds = true, perOrder } = approval;
  const company = isOfHeadOffice(approval) ? headOfficeOf(cnpj) : cnpj;
  return holds && upTo !== undefined && !perOrder ? { sharedCeiling: { company, fact } } : {};
};

/**
 * Converts the approvals in a company's record, such as board decisions, for the quorum engine. Their ids
 * include the record's version, so that a quorum decision can be traced to that version.
 */
export const approvalsOf = (
  company: Company,
  { version, prefix, implied = impliedActsOf() }: Omit<CompileOptions, 'limitsPerson'>,
): Approval[] =>
  (company.approvals ?? []).map((approval, index) => ({
    id: formatApprovalId({ prefix, version: headOfficeVersionOf(approval) ?? version, position: index + 1 }),
    fact: `${prefix}${approval.fact}`,
    holds: approval.holds ?? true,
    powers: approval.powers ? addImplyingActs(approval.powers, implied) : null,
    maxCents: approval.upTo === undefined ? null : centsOf(approval.upTo),
    ...sharedCeilingOf(company, approval),
    contractId: approval.contract ?? null,
    areaId: null,
    ...validityOf(termOf(company, approval)),
    document: approval.document ? { sha256: approval.document.slice('sha256:'.length), name: null } : null,
  }));
