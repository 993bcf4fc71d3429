import type { Restriction, Rule } from '../../../quorum/contract.ts';
import type { Reach } from '../../../quorum/quorum.ts';
import { isOfHeadOffice } from '../branches.ts';
import { chainOf, isPowerOfAttorney } from '../instruments.ts';
import { paperIdOf } from '../papers/attorneys.ts';
import type { Company, Instrument, Path } from '../schema.ts';
import { type RoleWording, reachOfNeeds } from './approvals.ts';
import { grantQuestion, lacksAmount, metClause, type Officers } from './grantors.ts';
import { actsImplying, type ImpliedAct, ownDebt } from './implied-acts.ts';
import { specialClauseOf } from './special-clauses.ts';
import { coversAct, isSubset, needsOf, overlaps, type Stated } from './wording.ts';

/**
 * The one place where the spellings of a record's rules get their meaning ("How a record is read" in
 * `docs/reference/decision-rules.md`). The result depends on the wording alone, apart from who granted a power of
 * attorney. No rule's alternatives are changed by another rule: the engine checks each against the same signers.
 */

export type Reading = {
  /** The ways to sign. */
  permissions: Rule[];
  /** What binds the company whoever signs, in the engine's two forms: by facts alone, or also by signers. */
  prohibitions: Rule[];
  restrictions: Restriction[];
  /** What binds the holders of one power of attorney. */
  limits: Restriction[];
  /** The wording of the facts that only a reviewer can confirm, by id. */
  questions: Map<string, string>;
  /** The entry of the record that each of the above comes from, by id. */
  paths: Map<string, Path>;
};

type ReadingOptions = RoleWording & {
  version: number;
  prefix: string;
  implied: readonly ImpliedAct[];
  officers: () => Officers;
};

type Context = ReadingOptions & {
  company: Company;
  reading: Reading;
  all: readonly Stated[];
  /** The other rules of the same by-laws, or of the same power of attorney, for the same company. */
  familyOf: (stated: Stated) => readonly Stated[];
  waysOf: (stated: Stated, as?: string) => Way[];
};

type Way = NonNullable<Restriction['metBy']>[number];

/** An act that a restriction binds. With `as`, it binds it only because the act is also that other one. */
type Target = { reach: Reach; suffix: string; as?: string; isConditional?: boolean };

const reachOf = ({ power, exceptPowers, channels, products, band, from, to }: Reach): Reach =>
  Object.fromEntries(
    Object.entries({ power, exceptPowers, channels, products, band, from, to }).filter(
      ([, value]) => value !== undefined,
    ),
  ) as Reach;

/** Returns a restriction's own acts, then each act that implies one of them. */
const targetsOf = ({ implied }: Context, { written }: Stated, reach: Reach): Target[] => {
  const { exceptPowers: _, ...rest } = reach;
  const isNamed = (act: string): boolean => coversAct(reach, act) || [written.power].flat().includes(act);
  const implying = implied.filter(({ act, also }) => coversAct(reach, also) && !isNamed(act));
  return [
    { reach, suffix: '' },
    ...implying.map(({ act, also, isConditional }) => ({
      reach: { ...rest, power: act },
      suffix: `/${act}${reach.power === '*' ? `/${also}` : ''}`,
      as: also,
      isConditional,
    })),
  ];
};

const ownDebtFact = ({ prefix, reading }: Context): string => {
  reading.questions.set(`${prefix}${ownDebt.id}`, ownDebt.text);
  return `${prefix}${ownDebt.id}`;
};

type Demand = Pick<Restriction, 'id' | 'kind' | 'under'> & { ways: Way[] };

/** Adds a restriction of the company or, with `under`, a limit of that instrument's holders. */
const restrict = (
  context: Context,
  stated: Stated,
  target: Target,
  { id: base, kind, under, ways }: Demand,
): void => {
  const { reading } = context;
  const { version, for: company } = stated.rule;
  const id = `${base}${target.suffix}`;
  const metBy = target.isConditional ? [...ways, { needs: [ownDebtFact(context)] }] : ways;
  const scope = { id, version, ...target.reach, ...(company && { for: company }) };
  reading.paths.set(id, stated.path);

  const [way, second] = metBy;
  if (under !== undefined) reading.limits.push({ ...scope, kind, under, metBy });
  else if (second || way?.rule) reading.restrictions.push({ ...scope, kind, metBy });
  else
    reading.prohibitions.push({
      ...scope,
      effect: 'forbid',
      coverage: 'complete',
      ...(way && { unless: way.needs }),
    });
};

const readProhibition = (context: Context, stated: Stated): void => {
  const { company, prefix, reading } = context;
  const { written, rule, path } = stated;
  const under =
    written.binds === 'holders' ? `${prefix}${paperIdOf(company, written.instrument)}` : undefined;
  const ways = rule.unless ? [{ needs: rule.unless }] : [];

  for (const target of targetsOf(context, stated, reachOf(rule))) {
    if (rule.coverage === 'complete') {
      restrict(context, stated, target, { id: rule.id, kind: 'prohibition', under, ways });
      continue;
    }
    const { exceptPowers: _, ...unread } = rule;
    reading.prohibitions.push({ ...unread, ...target.reach, id: `${rule.id}${target.suffix}` });
    reading.paths.set(`${rule.id}${target.suffix}`, path);
  }
};

const readClauseInWords = (context: Context, stated: Stated): void => {
  const id = `${stated.rule.id}/texto`;
  for (const target of targetsOf(context, stated, reachOf(stated.rule)))
    restrict(context, stated, target, {
      id,
      kind: 'clause_in_words',
      ways: context.waysOf(stated, target.as),
    });
};

const readNeeds = (context: Context, stated: Stated, siblings: readonly Stated[]): void => {
  const { rule } = stated;
  const needs = needsOf(rule);
  // If every permission for an order asks for the facts itself, a restriction would only repeat them.
  const canBeAvoided = (reach: Reach): boolean =>
    context.all.some(
      (other) =>
        other.rule.effect !== 'forbid' &&
        other.rule.for === rule.for &&
        overlaps(other.rule, reach) &&
        (!isSubset(needs, needsOf(other.rule)) || other.made.some(({ coverage }) => coverage === 'unknown')),
    );

  for (const [index, reach] of reachOfNeeds(stated, reachOf(rule), siblings, context).entries()) {
    const demand: Demand = {
      id: `${rule.id}/condicao-${index + 1}`,
      kind: 'approval',
      under: rule.under,
      ways: [{ needs }],
    };
    for (const target of targetsOf(context, stated, reach))
      if (canBeAvoided(target.reach)) restrict(context, stated, target, demand);
  }
};

/** Returns the rules of powers of attorney that take a special clause's place for an act. */
const attorneyWays = (context: Context, clause: Stated, reach: Reach): Way[] =>
  context.all.flatMap((own) => {
    const { written, rule } = own;
    if (rule.under === undefined || !rule.alternatives || !overlaps(rule, reach)) return [];

    // A substabelecimento has only what its procuração has, and general powers never reach a special clause.
    const [instrument, ...above] = chainOf(context.company, written.instrument);
    const namesActs = rule.power !== '*' || instrument?.powers?.some((power) => coversAct(reach, power));
    if (instrument?.kind !== 'procuracao' || above.some(isPowerOfAttorney) || !namesActs) return [];

    const isMet = metClause(context.officers(), instrument, clause);
    if (isMet === false) return [];
    if (instrument.grantorsConfirmed || (isMet && !lacksAmount(instrument, own, clause)))
      return context.waysOf(own);

    const question = grantQuestion(instrument, own, clause);
    const needs = [`${context.prefix}${question.id}`];
    context.reading.questions.set(`${context.prefix}${question.id}`, question.text);
    return context.waysOf(own).map((way) => ({ ...way, needs }));
  });

const readSpecialClause = (context: Context, stated: Stated, siblings: readonly Stated[]): void => {
  const { rule } = stated;
  const special = specialClauseOf(stated, siblings, context.rolesOf);
  if (!special) return;

  const { isExclusive, ...dates } = special;
  const reach = { ...reachOf(rule), ...dates };
  const further = isExclusive
    ? []
    : context
        .familyOf(stated)
        .filter((other) => other !== stated && other.rule.effect !== 'forbid' && overlaps(other.rule, reach));
  const bindsAttorneys = rule.under === undefined && rule.for === undefined;

  for (const target of targetsOf(context, stated, reach)) {
    const ways = [
      ...[stated, ...further].flatMap((one) => context.waysOf(one, target.as)),
      ...(bindsAttorneys ? attorneyWays(context, stated, target.reach) : []),
    ];
    // A clause that every permission for its acts meets restricts nobody.
    const restricts = context.all.some(
      (other) =>
        other.rule.effect !== 'forbid' &&
        other.rule.for === rule.for &&
        overlaps(other.rule, target.reach) &&
        (target.as !== undefined || (other !== stated && !further.includes(other))),
    );
    if (restricts)
      restrict(context, stated, target, {
        id: `${rule.id}/especial`,
        kind: 'special_clause',
        under: rule.under,
        ways,
      });
  }
};

/** A general rule that excepts an act, for which no other rule has signers, excepts the acts that imply it too. */
const permissionsOf = (context: Context, stated: Stated): Rule[] => {
  const { exceptPowers = [] } = stated.rule;
  const permitted = (act: string): boolean =>
    context
      .familyOf(stated)
      .some(
        ({ rule }) =>
          rule.effect !== 'forbid' &&
          coversAct(rule, act) &&
          overlaps(rule, { ...reachOf(stated.rule), power: act, exceptPowers: undefined }),
      );
  const excepted = actsImplying(context.implied, exceptPowers).filter(({ also }) => !permitted(also));
  if (excepted.length === 0 || !stated.rule.alternatives) return stated.made;

  const acts = [...new Set(excepted.map(({ act }) => act))];
  const doubtful = acts.filter((act) => excepted.every((one) => one.act !== act || one.isConditional));
  return stated.made.flatMap(({ exceptPowers: _, ...rule }) => [
    { ...rule, exceptPowers: [...exceptPowers, ...acts] },
    ...(rule.alternatives ? doubtful : []).map((power) => ({
      ...rule,
      id: `${rule.id}/${power}`,
      power,
      alternatives: rule.alternatives?.map((one) => ({
        ...one,
        needs: [...(one.needs ?? []), ownDebtFact(context)],
      })),
    })),
  ]);
};

/** The holders of a power of attorney sign only its `powers` and, if it has rules, only as one of them says. */
const readInstrument = (
  context: Context,
  instrument: Instrument,
  index: number,
  rules: readonly Stated[],
): void => {
  const { company, prefix, version, reading } = context;
  const under = `${prefix}${paperIdOf(company, instrument.id)}`;
  const limit = (name: string, fields: Partial<Restriction>): void => {
    const id = `${under}/${name}`;
    reading.limits.push({ id, version, kind: 'granted_acts', under, power: '*', ...fields });
    reading.paths.set(id, ['instruments', index]);
  };

  if (instrument.powers) limit('poderes', { exceptPowers: instrument.powers });
  if (rules.length > 0) limit('regras', { metBy: rules.flatMap((stated) => context.waysOf(stated)) });
};

/** Reads a record's rules and powers of attorney into permissions, restrictions of the company and limits of grants. */
export const readRules = (company: Company, all: readonly Stated[], options: ReadingOptions): Reading => {
  const reading: Reading = {
    permissions: [],
    prohibitions: [],
    restrictions: [],
    limits: [],
    questions: new Map(),
    paths: new Map(),
  };
  const familyKey = ({ written, rule }: Stated): string =>
    `${rule.for} ${rule.under ?? isOfHeadOffice(written)}`;
  const families = Map.groupBy(all, familyKey);
  const permissions = new Map<Stated, Rule[]>();
  const context: Context = {
    ...options,
    company,
    reading,
    all,
    familyOf: (stated) => families.get(familyKey(stated)) ?? [],
    waysOf: (stated, as) =>
      (permissions.get(stated) ?? []).map(({ id }) => ({ rule: id, ...(as && { as }) })),
  };

  for (const stated of all.filter(({ rule }) => rule.effect !== 'forbid')) {
    const rules = permissionsOf(context, stated);
    permissions.set(stated, rules);
    reading.permissions.push(...rules);
    for (const { id } of rules) reading.paths.set(id, stated.path);
  }

  for (const stated of all) {
    const { written, rule } = stated;
    const siblings = context.familyOf(stated).filter((other) => other.rule.alternatives);
    if (rule.effect === 'forbid') readProhibition(context, stated);
    else if (written.review && !written.addsSigners) readClauseInWords(context, stated);
    else if (rule.alternatives) {
      readSpecialClause(context, stated, siblings);
      readNeeds(context, stated, siblings);
    }
  }

  const granted = Map.groupBy(all, ({ written, rule }) => rule.under && written.instrument);
  for (const [index, instrument] of (company.instruments ?? []).entries())
    readInstrument(context, instrument, index, granted.get(instrument.id) ?? []);
  return reading;
};
