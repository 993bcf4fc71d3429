import type { Reach } from '../../../quorum/quorum.ts';
import { isAttorneyRole } from '../papers/attorneys.ts';
import { reachOf } from '../reading/context.ts';
import { actsImplying } from '../reading/implied-acts.ts';
import { headsOf, reachOfNeeds } from '../reading/inference/approvals.ts';
import { specialClauseOf } from '../reading/inference/special-clauses.ts';
import {
  admits,
  comparisons,
  coversAct,
  forAnyAmount,
  isCoveredBy,
  isNarrower,
  isSubset,
  isWithin,
  maxOf,
  minOf,
  overlaps,
} from '../reading/wording.ts';
import type { MandateRule } from '../schema.ts';
import { datesOf, hullOf, intersection, spanOf } from '../terms.ts';
import {
  type Clause,
  type Derived,
  derive,
  isPastPart,
  type Source,
  shortened,
  withNeeds,
} from './clauses.ts';
import { partition } from './partition.ts';

// Rewrites the by-laws' rules. Whatever the inference makes binding stays so, and a rule with two readings gets the
// stricter: see "Two readings" in docs/reference/signers-spelling.md. Until the record is converted, that is a doubt.

/** The clauses of the by-laws for one company: this one, or one that represents it. */
type ByLaws = Source & { clauses: readonly Clause[] };

const overlapping = ({ clauses, now }: ByLaws, own: Clause): Clause[] =>
  clauses.filter(
    (other) => other !== own && overlaps(own.rule, other.rule) && !isPastPart(other.rule, own.rule, now),
  );

const hasSameScope = (one: Clause, other: Clause): boolean =>
  isWithin(one.rule, other.rule) && isWithin(other.rule, one.rule);

/** Whether a clause says that it is one more way to sign, or only says how attorneys sign. */
const onlyAdds = ({ written, signers }: Clause): boolean =>
  written.prevails === false || signers.every(({ roles = {} }) => Object.keys(roles).some(isAttorneyRole));

/**
 * Whether `own` is an exception to `other`, covering only higher amounts or a subset of the acts. For example, "loans
 * need two signers" is an exception to "one signs anything". A rule for lower amounts only adds signers.
 */
const singlesOut = (own: Clause, other: Clause): boolean => {
  if (onlyAdds(own)) return false;
  if (minOf(own.rule) > minOf(other.rule)) return true;

  const { power, channels, products } = own.rule;
  const namesActs = power !== '*' || (channels ?? products) !== undefined;
  const unbanded = (clause: Clause): Clause => ({ ...clause, rule: forAnyAmount(clause.rule) });
  return namesActs && maxOf(own.rule) >= maxOf(other.rule) && isNarrower(unbanded(own), unbanded(other));
};

/** Whether `own` asks for fewer of the same people than `other`. */
const eases = ({ compiled: { rolesOf } }: ByLaws, own: Clause, other: Clause): boolean =>
  !admits(other.rule, own.rule, rolesOf) && comparisons(other.rule, own.rule, rolesOf).flat().length > 0;

/** Whether `own` can be read as a requirement that those whom `other` admits must meet too. */
const mayRestrict = (byLaws: ByLaws, own: Clause, other: Clause): boolean => {
  const { rolesOf } = byLaws.compiled;
  if (other.written.prevails === false || admits(own.rule, other.rule, rolesOf)) return false;

  // As a permission, it would have no effect.
  const isRedundant =
    hasSameScope(own, other) && isSubset(other.needs, own.needs) && admits(other.rule, own.rule, rolesOf);
  if (isRedundant) return !onlyAdds(own);

  const asksForFewer = minOf(own.rule) <= minOf(other.rule) && headsOf(own.rule) < headsOf(other.rule);
  return singlesOut(own, other) && !asksForFewer && !eases(byLaws, own, other);
};

const isRequirement = (byLaws: ByLaws, own: Clause): boolean =>
  specialClauseOf(own, byLaws.clauses, byLaws.compiled.rolesOf) !== undefined ||
  overlapping(byLaws, own).some((other) => mayRestrict(byLaws, own, other));

/**
 * Some orders of a clause for which the converted rules may admit fewer signers: `only` those of some clauses, those who
 * sign `without` some clauses, or those who have the approvals in `needs`.
 */
export type Stricter = { reach: Reach } & ({ only: Clause[] } | { without: Clause[] } | { needs: string[] });

/** The rules of one kind that a clause becomes, and where they are stricter than it is today. */
type Translation = { rules: Derived[]; stricter: Stricter[] };

const nothing: Translation = { rules: [], stricter: [] };

const requirementsOf = (byLaws: ByLaws, own: Clause): Translation => {
  if (!isRequirement(byLaws, own)) return nothing;

  const isExclusive = specialClauseOf(own, byLaws.clauses, byLaws.compiled.rolesOf)?.isExclusive;
  const others = isExclusive ? [] : overlapping(byLaws, own);
  const alsoMeet = others.filter(
    (other) =>
      !mayRestrict(byLaws, own, other) && (hasSameScope(own, other) || !isRequirement(byLaws, other)),
  );

  const rules = partition(byLaws, reachOf(own.rule), alsoMeet).map(({ reach, clauses }) => {
    const signers = isExclusive || clauses.length === 0 ? own.signers : withNeeds(own);
    return derive(byLaws, own, reach, { require: shortened([...signers, ...clauses.flatMap(withNeeds)]) });
  });
  const excluded = others.filter((other) => !alsoMeet.includes(other)).map(({ rule }) => spanOf(rule));
  const reach = { ...reachOf(own.rule), ...datesOf(intersection(spanOf(own.rule), hullOf(excluded))) };
  return { rules, stricter: excluded.length > 0 ? [{ reach, only: [own, ...alsoMeet] }] : [] };
};

const approvalsOf = (byLaws: ByLaws, own: Clause): Translation & { bindsAll: boolean } => {
  const whole = reachOf(own.rule);
  const inferred = reachOfNeeds(own, whole, byLaws.clauses, byLaws.compiled);
  const mayBindAll =
    own.needs.length > 0 &&
    (isRequirement(byLaws, own) || overlapping(byLaws, own).some((other) => singlesOut(own, other)));
  const parts = mayBindAll ? [whole] : inferred.filter((part) => !isPastPart(part, whole, byLaws.now));

  return {
    rules: parts.map((part) => derive(byLaws, own, part, { forbid: true, unless: own.needs })),
    stricter: mayBindAll && !inferred.includes(whole) ? [{ reach: whole, needs: own.needs }] : [],
    bindsAll: parts.includes(whole),
  };
};

/** Returns the permissions that say who signs a clause's acts if it only restricts; none unless they cover all of it. */
const generalClausesOf = (byLaws: ByLaws, own: Clause, permitting: ReadonlySet<Clause>): Clause[] => {
  const { compiled, actsWithoutAmount, now } = byLaws;
  const term = spanOf(own.rule);
  const lastsAsLong = ({ rule }: Clause): boolean =>
    spanOf(rule).start <= Math.max(term.start, now) && spanOf(rule).end >= term.end;
  const mayLackAmount = !own.rule.band && actsWithoutAmount.some((act) => coversAct(own.rule, act));
  const isRestricted = (other: Clause): boolean =>
    mayRestrict(byLaws, own, other) ||
    (own.written.prevails === true && !eases(byLaws, own, other)) ||
    (own.needs.length > 0 && admits(other.rule, own.rule, compiled.rolesOf));

  const general = overlapping(byLaws, own)
    .filter((other) => permitting.has(other) && !onlyAdds(other) && other.needs.length === 0)
    .filter((other) => lastsAsLong(other) && !(mayLackAmount && other.rule.band) && isRestricted(other));
  // A ceiling on all acts does not permit one that the general clause excepts.
  const exceptPowers = [own, ...general].flatMap(({ rule }) => rule.exceptPowers ?? []);
  return isCoveredBy({ ...own.rule, exceptPowers }, general) ? general : [];
};

const permissionsOf = (byLaws: ByLaws, own: Clause, needs: string[]): Translation => {
  const { compiled, implied, clauses } = byLaws;
  const { exceptPowers = [], ...reach } = reachOf(own.rule);

  // Nor does an upper band permit an act that nobody may sign for a lower amount.
  const lower = clauses.filter(
    ({ rule }) => minOf(rule) < minOf(own.rule) && !isPastPart(rule, own.rule, byLaws.now),
  );
  const unpermitted = (own.rule.power === '*' && !onlyAdds(own) ? lower : [])
    .flatMap(({ rule }) => rule.exceptPowers ?? [])
    .filter((act) => coversAct(own.rule, act) && !lower.some(({ rule }) => coversAct(rule, act)));

  // An `allow` that excepts loans excepts a CCB too. This clause may still cover it.
  const today = compiled.rules.find(({ id }) => id === own.made[0]?.id) ?? own.rule;
  const isPermitted = (act: string): boolean =>
    clauses.some(
      ({ rule }) => rule.power === act || (coversAct(rule, act) && minOf(rule) <= minOf(own.rule)),
    );
  const stillCovered = actsImplying(implied, exceptPowers).filter(
    ({ act, also }) => coversAct(today, act) && isPermitted(also),
  );

  const parts: Reach[] = [
    { ...reach, exceptPowers: [...exceptPowers, ...unpermitted] },
    ...stillCovered.map(({ act }) => ({ ...reach, power: act })),
  ];
  const fields = { allow: shortened(own.signers), ...(needs.length > 0 && { needs }) };
  return {
    rules: parts.map((part) => derive(byLaws, own, part, fields)),
    stricter: unpermitted.map((power) => ({ reach: { ...reach, power }, without: [own] })),
  };
};

const translate = (byLaws: ByLaws, own: Clause, permitting: Set<Clause>): Translation[] => {
  const [requirements, approvals] = [requirementsOf(byLaws, own), approvalsOf(byLaws, own)];
  const restricts = requirements.rules.length > 0 || approvals.bindsAll;
  const general = restricts ? generalClausesOf(byLaws, own, permitting) : [];
  if (general.length === 0)
    return [permissionsOf(byLaws, own, approvals.bindsAll ? [] : own.needs), requirements, approvals];

  permitting.delete(own);
  const admitting = general.filter(({ rule }) => admits(rule, own.rule, byLaws.compiled.rolesOf));
  const stricter = isCoveredBy(own.rule, admitting) ? [] : [{ reach: reachOf(own.rule), without: [own] }];
  return [{ rules: [], stricter }, requirements, approvals];
};

/** Returns the by-laws' clauses as `allow`, `require` and `forbid`, and those that got the stricter of two readings. */
export const convertByLaws = (
  source: Source,
  all: readonly Clause[],
  isDelegable: boolean,
): { rules: Derived[]; stricter: Map<Clause, Stricter[]> } => {
  const permitting = new Set(all);
  const translated = all.map((own) => {
    const clauses = all.filter(({ rule }) => rule.for === own.rule.for);
    return { own, parts: translate({ ...source, clauses }, own, permitting) };
  });

  const removed = all.filter((clause) => !permitting.has(clause));
  const withoutRemoved = (one: Stricter): Stricter =>
    'without' in one ? { ...one, without: [...one.without, ...removed] } : one;
  const stricter = translated
    .map(({ own, parts }) => [own, parts.flatMap((part) => part.stricter.map(withoutRemoved))] as const)
    .filter(([, found]) => found.length > 0);

  const delegated = (rule: MandateRule): MandateRule =>
    isDelegable && !rule.forbid && !rule.for ? { ...rule, delegable: true } : rule;
  return {
    rules: translated
      .flatMap(({ parts }) => parts.flatMap(({ rules }) => rules))
      .map((derived) => ({ ...derived, rule: delegated(derived.rule) })),
    stricter: new Map(stricter),
  };
};
