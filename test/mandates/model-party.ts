/**
 * The reference model of one party's quorum decision, written from docs/reference/decision-rules.md and
 * docs/reference/quorum-contract.md. It tries every assignment of people to the signer positions that a rule
 * requires.
 */
import { allowsAct, awaitsTitle, barsOf, isGranted, lacksRule, papersOf } from './model-papers.ts';
import {
  type Act,
  anyLargeAct,
  applies,
  attorneyTemplate,
  board,
  countedRoles,
  covers,
  factOf,
  matches,
  needed,
  type Option,
  optionsOf,
  plain,
  type Roster,
  rulesOf,
} from './model-rules.ts';
import { chainOf, type Mandate, type Mandates, type Term } from './model-terms.ts';
import { type Grant, headOffice, isCompany, type Limit, type Rule } from './story.ts';

export type Verdict = 'quorum' | 'undetermined' | 'no_quorum';

/**
 * Identifies whose amount limits an order counts against. `signer` signs under a grant held by `who`, who is
 * the signer or a delegator. `under` is the key of the rule whose limits apply.
 */
export type Charge = { company: string; who: string; role: string; signer: string; under?: number };

export type Question = {
  world: Mandates;
  deceased: string[];
  party: string;
  act: Act;
  used: (company: string, grant: Grant, limit: Limit) => number;
  /** Records, for coverage statistics, that a mandate feature affected the decision. */
  note: (feature: string) => void;
};

export type Decision = {
  verdict: Verdict;
  combinations: string[][];
  /** People who would have the power to sign if the other signers were available. */
  empowered: string[];
  /** People in no combination whom a review certainly, or possibly, could put in one. */
  conditional: Record<'certain' | 'possible', string[]>;
  /**
   * People with a grant that is in force and not restricted for this act, in the record of the party or of
   * any of its holding companies.
   */
  usable: string[];
  /** The grants whose amount limits the order counts against: those used in any valid signer combination. */
  charges: Charge[];
};

/**
 * A question about one company's record. `path` is the chain of companies on whose behalf this company signs
 * in the decision.
 */
type Scope = Question & { company: string; record: Mandate; path: string[]; isHopeful: boolean };
type Way = { seats: string[]; present: string[]; apart: string[][]; charges: Charge[]; grants: Term[] };

const [blocked, uncertain, eligible] = [0, 1, 2];
const nobody: Way = { seats: [], present: [], apart: [], charges: [], grants: [] };
export const distinct = <T>(items: T[]): T[] => [...new Set(items)].sort();
export const contains = (set: string[], part: string[]): boolean => part.every((one) => set.includes(one));

const rosterOf = ({ record }: Scope): Roster<Term> => ({
  pool: (role, alternative) => {
    const inOffice = record.people.filter(
      (one) => countedRoles(role, alternative).includes(plain(one.role)) && one.isInOffice,
    );
    const presides = ({ who }: Grant) =>
      inOffice.some((one) => one.who === who && plain(one.role) === 'presidente');
    return inOffice
      .filter((one) => alternative.mandatoryCounts || !alternative.mandatory?.includes(one.who))
      .filter((one) => role !== board || plain(one.role) === 'presidente' || !presides(one));
  },
  capital: (role, option) => {
    const grants = record.people.filter((one) => countedRoles(role, option).includes(plain(one.role)));
    const others = option.rule.for ? [] : otherHolders(record);
    const all = [...grants, ...others];
    const totalAt = (instant: number): number => {
      const held = all.filter(({ begins, ends }) => begins <= instant && instant < ends);
      const own = held.filter((one) => grants.includes(one));
      const rest = held.filter((one) => !own.some(({ who }) => who === one.who));
      const weights = [...Map.groupBy(rest, ({ who }) => who).values()].map((held) =>
        Math.max(...held.map(({ weight = 0 }) => weight)),
      );
      return weights.reduce((sum, weight) => sum + weight, weightOf(own));
    };
    const changes = all.flatMap(({ begins, ends }) => [begins, ends]);
    return Math.max(0, ...changes.filter((instant) => instant <= record.now).map(totalAt));
  },
});

/**
 * Returns the grants that carry a share of the capital (a weight) but belong to a role that no rule counts by
 * weight.
 */
const otherHolders = (record: Mandate): Term[] => {
  const weighed = record.rules
    .flatMap((rule) => optionsOf(rule, anyLargeAct))
    .flatMap((option) =>
      Object.entries(option.roles).flatMap(([role, count]) =>
        typeof count === 'object' ? countedRoles(role, option) : [],
      ),
    );
  return record.people.filter(({ role, weight }) => weight !== undefined && !weighed.includes(plain(role)));
};

const weightOf = (grants: Grant[]): number => grants.reduce((sum, { weight = 0 }) => sum + weight, 0);

const exceeds = (scope: Scope, grant: Grant, limits: Limit[]): boolean =>
  limits.some((limit) => {
    const { amount } = scope.act;
    if (amount === undefined || !matches(limit, scope.act)) return false;
    const used = limit.per === 'act' ? 0 : scope.used(scope.company, grant, limit);
    if (amount + used > limit.upTo) scope.note(amount > limit.upTo ? 'over a ceiling' : 'limit used up');
    return amount + used > limit.upTo;
  });

const templateLimits = (rule: Rule | undefined): Limit[] =>
  rule?.template === attorneyTemplate
    ? [
        { per: 'act', upTo: rule.with?.porAto ?? 0 },
        { per: 'month', upTo: rule.with?.porMes ?? 0, rule: rule.key },
      ]
    : [];

const names = (rule: Rule, { role }: Grant, act: Act): boolean =>
  optionsOf(rule, act).some((one) =>
    Object.keys(one.roles).some((named) => countedRoles(named, one).includes(plain(role))),
  );

/**
 * Returns the rule for attorneys that covers the delegator's grant `source`. Its amount limits also bind the
 * delegates.
 */
const limitingRule = ({ record, act }: Scope, source: Grant): Rule | undefined =>
  record.rules.find(
    (rule) => rule.template === attorneyTemplate && applies(rule, act) && names(rule, source, act),
  );

const mayDelegate = (scope: Scope, source: Grant): boolean => {
  const { record, act } = scope;
  const isNamedBy = (rule: Rule) => names(rule, source, act);
  const isCovered =
    !rulesOf(record).some(isNamedBy) ||
    rulesOf(record).some((rule) => applies(rule, act) && (isNamedBy(rule) || (rule.review && !rule.forbid)));
  return isCovered && !exceeds(scope, source, templateLimits(limitingRule(scope, source)));
};

const statusOf = (scope: Scope, grant: Term, rule?: Rule): number => {
  const { act, world, party } = scope;
  const chain = chainOf(grant);
  const isBlocked = (one: Grant): boolean =>
    exceeds(scope, one, [{ per: 'act', upTo: one.upTo ?? Infinity }, ...(one.limits ?? [])]) ||
    one.suspended === true ||
    (one.suspended ?? []).includes(act.power) ||
    (one !== grant && !mayDelegate(scope, one));
  const lacksAccess = world[headOffice(party)]?.people.some(
    ({ who, access }) => who === grant.who && access === false,
  );
  if (!grant.isInOffice || chain.some(isBlocked) || exceeds(scope, grant, templateLimits(rule))) {
    if (chain.length > 1 && covers(grant) && !isBlocked(grant))
      scope.note('sub-delegation bound by its grant');
    return blocked;
  }
  if (!papersOf(scope.record, grant).every((paper) => allowsAct(paper, act))) return blocked;
  if (lacksRule(scope.record, grant, act)) return blocked;
  const bars = barsOf(scope.record, grant, act);
  if (bars.includes(false)) return blocked;
  if (scope.deceased.includes(grant.who)) return blocked;
  if (lacksAccess && act.channel === 'bankline') return blocked;
  const isUncertain = chain.some(
    (one) => one.reservations || (one.afterTerm === 'unconfirmed' && !covers(one)),
  );
  return isUncertain || bars.includes(undefined) ? uncertain : eligible;
};

/** Evaluates the given rules of a record for the act. */
const read = (scope: Scope, stated: Rule[]) => {
  const rules = stated.filter((rule) => !rule.binds && applies(rule, scope.act));
  const options = rules.flatMap((rule) => optionsOf(rule, scope.act));
  const fact = (id: string) => factOf(scope.record, id, scope.act);
  const unless = (facts: string[] | undefined): number => {
    if (!facts || facts.some((id) => fact(id) === false)) return blocked;
    return facts.every(fact) ? eligible : uncertain;
  };
  for (const { needs } of options)
    if (unless(needs) !== eligible) scope.note(unless(needs) === blocked ? 'refused fact' : 'missing fact');
  const restrictions = rules.map((rule) => {
    if (rule.review) scope.note(rule.addsSigners ? 'clause that adds signers' : 'clause in words');
    if (rule.review) return rule.addsSigners ? eligible : uncertain;
    if (rule.forbid) scope.note(unless(rule.unless) === eligible ? 'lifted prohibition' : 'prohibition');
    return rule.forbid ? unless(rule.unless) : eligible;
  });
  const doubtful = options.filter((one) => awaitsTitle(scope.record.people, one));
  const least = scope.isHopeful ? uncertain : eligible;
  return {
    scope,
    status: Math.min(eligible, ...restrictions),
    options: options.filter((one) => !doubtful.includes(one) && unless(one.needs) >= least),
    isUnread: doubtful.length > 0 || rules.some(({ review, forbid }) => review && !forbid),
  };
};

type Reading = ReturnType<typeof read>;

/** Evaluates who can sign for a holding company that represents the company in `scope`. */
const readHolding = (scope: Scope, holding: string): Reading => {
  const stated = rulesOf(scope.record).filter((rule) => rule.for === holding);
  const here = read(scope, stated);
  const company = headOffice(holding);
  const record = scope.world[company];
  const isStated = stated.some((rule) => rule.signers ?? rule.template);
  if (record?.active === false) {
    scope.note('restricted holding');
    return { ...here, status: blocked };
  }
  if (!record) return isStated ? here : { ...here, isUnread: true };
  const path = [...scope.path, scope.company];
  const isCircular = record.people.some(({ who }) => path.includes(headOffice(who)));
  if (isCircular && !isStated) return { ...here, isUnread: true };
  const own = read(
    { ...scope, company, record, path },
    record.rules.filter((rule) => !rule.for && (!isStated || rule.forbid)),
  );
  const status = Math.min(here.status, own.status);
  if (status !== eligible) scope.note('restricted holding');
  return isStated ? { ...here, status } : { ...own, status, isUnread: own.isUnread || here.isUnread };
};

/**
 * Combines partial signer assignments, taking one from each list in every possible way. A person may fill two
 * of the required signer positions only if `mayShare` is set.
 */
const join = (lists: Way[][], mayShare = false): Way[] =>
  lists.reduce(
    (ways, list) =>
      ways.flatMap((a) =>
        list
          .filter((b) => mayShare || !b.seats.some((who) => a.seats.includes(who)))
          .map((b) => ({
            seats: [...a.seats, ...b.seats],
            present: [...a.present, ...b.present],
            apart: [...a.apart, ...b.apart],
            charges: [...a.charges, ...b.charges],
            grants: [...a.grants, ...b.grants],
          })),
      ),
    [nobody],
  );

const subsetsOf = <T>(items: T[]): T[][] =>
  Array.from({ length: 2 ** items.length }, (_, bits) => items.filter((_, n) => bits & (1 << n)));

const waysOfGrant = (scope: Scope, grant: Term, rule: Rule): Way[] => {
  if (statusOf(scope, grant, rule) < (scope.isHopeful ? uncertain : eligible)) return [];
  const { who: signer } = grant;
  if (isCompany(signer))
    return join([[{ ...nobody, seats: [signer], grants: [grant] }], waysOf(readHolding(scope, signer))]);
  const charges = chainOf(grant).map((one) => ({
    company: scope.company,
    who: one.who,
    role: plain(one.role),
    signer,
    under: (one === grant ? rule : limitingRule(scope, one))?.key,
  }));
  return [
    { seats: chainOf(grant).map(({ who }) => who), present: [signer], apart: [], charges, grants: [grant] },
  ];
};

const holds = ({ record }: Scope, grant: Term, rule: Rule): boolean =>
  papersOf(record, grant).some(({ key }) => key === rule.instrument);

const waysOfOption = (scope: Scope, option: Option): Way[] => {
  const { pool, capital } = rosterOf(scope);
  const mayShare = option.counting === 'cumulative' && scope.path.length === 0;
  const waysOfOne = (grant: Term) => waysOfGrant(scope, grant, option.rule);
  const named = (option.mandatory ?? []).map((who) =>
    scope.record.people
      .filter((one) => one.who === who)
      .flatMap(waysOfOne)
      .map((way) => (option.mandatoryCounts ? { ...way, seats: [] } : way)),
  );
  const required = Object.entries(option.roles).map(([role, count]) => {
    const isHolder = (one: Term): boolean =>
      isGranted(scope.record, option.rule) && holds(scope, one, option.rule);
    const named = scope.record.people.filter(
      (one) => isHolder(one) && countedRoles(role, option).includes(plain(one.role)),
    );
    const isAmongHolders = (typeof count === 'string' || option.rule.holdersOnly) && named.length > 0;
    const members = isAmongHolders ? pool(role, option).filter(isHolder) : pool(role, option);
    // A grant counts once, and a power of attorney counts those who have left too.
    const heads = distinct((isAmongHolders ? named : members).map((one) => chainOf(one).at(-1)?.who)).length;
    if (role !== board && members.some((one) => plain(one.role) !== role)) scope.note('role spelling');
    if (typeof count === 'object' && capital(role, option) > weightOf(members))
      scope.note('capital without a holder');
    const isEnough = (set: Grant[]) =>
      typeof count === 'object'
        ? weightOf(set) >= needed(count.weight, capital(role, option))
        : set.length === needed(count, heads);
    return subsetsOf(members)
      .filter(isEnough)
      .flatMap((set) => join(set.map(waysOfOne)));
  });
  const { requestedBy } = scope.act;
  const apart = [
    ...(option.notTogether ?? []),
    ...(option.excludesRequester && requestedBy ? [[requestedBy]] : []),
  ];
  return join([[{ ...nobody, apart }], ...named, ...required], mayShare);
};

/** Returns the signers whom a rule admits, and who also meet their own powers of attorney. */
const waysUnderPapers = ({ scope, options }: Reading): Way[] => {
  const { record } = scope;
  const byRule = new Map(
    [...Map.groupBy(options, ({ rule }) => rule)].map(([rule, own]) => [
      rule,
      own
        .flatMap((option) => waysOfOption(scope, option))
        .filter(({ grants }) => !isGranted(record, rule) || grants.some((one) => holds(scope, one, rule))),
    ]),
  );
  const papers = distinct(
    record.rules.filter((rule) => isGranted(record, rule)).map(({ instrument }) => instrument),
  );
  const conditions = papers.map((paper) => ({
    paper,
    metBy: record.rules.filter(({ instrument }) => instrument === paper),
  }));

  // Each condition is checked on its own, so its people take no seats from the others.
  const keyOf = ({ seats, apart, grants }: Way): string =>
    JSON.stringify([seats, apart, distinct(grants.map(({ key }) => key))]);
  const meeting = (way: Way, open: typeof conditions): Way[] => {
    const next = open.find(({ paper }) =>
      way.grants.some((one) => papersOf(record, one).some(({ key }) => key === paper)),
    );
    if (!next) return [way];

    const others = next.metBy.flatMap((rule) => byRule.get(rule) ?? []).map((one) => ({ ...one, seats: [] }));
    const joined = new Map(join([[way], others]).map((one) => [keyOf(one), one]));
    return [...joined.values()].flatMap((one) =>
      meeting(
        one,
        open.filter((other) => other !== next),
      ),
    );
  };
  return [...byRule.values()].flat().flatMap((way) => meeting(way, conditions));
};

const waysOf = (reading: Reading): Way[] => {
  const { scope, status, isUnread } = reading;
  if (status < (scope.isHopeful ? uncertain : eligible)) return [];
  const ways = waysUnderPapers(reading);
  return [...ways, ...(isUnread && scope.isHopeful ? [nobody] : [])].filter(
    ({ apart, present }) => !apart.some((set) => contains(present, set)),
  );
};

/**
 * Returns the people who have the power to sign, by condition 1 of "When a signature counts" in
 * docs/reference/signing-rules.md.
 */
const empoweredBy = ({ scope, status, options }: Reading): string[] =>
  (status === blocked ? [] : options).flatMap((option) =>
    [
      ...scope.record.people.filter(({ who }) => option.mandatory?.includes(who)),
      ...Object.keys(option.roles).flatMap((role) => rosterOf(scope).pool(role, option)),
    ]
      .filter((grant) => statusOf(scope, grant, option.rule) === eligible)
      .flatMap(({ who }) => (isCompany(who) ? empoweredBy(readHolding(scope, who)) : [who])),
  );

/**
 * Returns the party's record and those of the holding companies that represent it, directly or indirectly.
 */
export const recordsOf = <T extends { people: Grant[] }>(
  world: Record<string, T>,
  party: string,
  seen: string[] = [],
): [string, T][] => {
  const company = headOffice(party);
  const record = world[company];
  if (!record || seen.includes(company)) return [];
  return [
    [company, record],
    ...record.people.flatMap(({ who }) => recordsOf(world, who, [...seen, company])),
  ];
};

export const decideParty = (question: Question): Decision => {
  const company = headOffice(question.party);
  const record = question.world[company];
  if (!record || record.active === false)
    return {
      verdict: 'no_quorum',
      combinations: [],
      empowered: [],
      conditional: { certain: [], possible: [] },
      usable: [],
      charges: [],
    };
  const scope = { ...question, company, record, path: [], isHopeful: false };
  const rules = record.rules.filter((rule) => !rule.for);
  const [strict, hopeful] = [read(scope, rules), read({ ...scope, isHopeful: true }, rules)];
  const ways = waysOf(strict).map((way) => ({ ...way, present: distinct(way.present) }));
  const minimal = ways.filter(
    ({ present }) =>
      !ways.some((other) => other.present.length < present.length && contains(present, other.present)),
  );
  const isOpen = strict.status === uncertain || waysOf(hopeful).length > 0;
  if (minimal.some(({ seats }) => seats.some(isCompany))) question.note('quorum through a holding');
  if (minimal.some(({ charges }) => charges.some(({ who, signer }) => who !== signer)))
    question.note('quorum by sub-delegation');
  const usable = recordsOf(question.world, company).flatMap(([id, one]) =>
    one.people.filter(
      (grant) => statusOf({ ...scope, company: id, record: one, note: () => {} }, grant) === eligible,
    ),
  );
  const hoped = waysOf(hopeful).map(({ present }) => distinct(present));
  const unasked = (people: string[]) =>
    distinct(people).filter((who) => !minimal.some(({ present }) => present.includes(who)));
  const needed = hoped.filter(
    (set) => !hoped.some((other) => other.length < set.length && contains(set, other)),
  );
  const records = recordsOf(question.world, company).map(([, one]) => one);
  const everybody = records.flatMap(({ people }) => people.map(({ who }) => who));
  const hasClause =
    hopeful.isUnread ||
    records.length > 1 ||
    everybody.some(isCompany) ||
    (!question.act.requestedBy && JSON.stringify(rules).includes('excludesRequester'));
  return {
    conditional: {
      certain: unasked(needed.flat()).filter((who) => !usable.some((grant) => grant.who === who)),
      possible: unasked(hasClause ? everybody : hoped.flat()),
    },
    verdict: ways.length > 0 ? 'quorum' : isOpen ? 'undetermined' : 'no_quorum',
    combinations: distinct(minimal.map(({ present }) => present.join(''))).map((set) => [...set]),
    empowered: distinct(empoweredBy(hopeful)),
    usable: distinct(usable.map(({ who }) => who)),
    charges: minimal.flatMap(({ charges }) => charges),
  };
};
