import { sum } from '../../shared/sum.ts';
import { failsAnyRuleSql } from '../knock-outs/rules-sql.ts';
import { peopleOf, totalOf } from '../scorecard/counts.ts';
import { missingSql, outOfRangeSql, unknownSql } from '../scorecard/score-sql.ts';
import {
  binOf,
  type Characteristic,
  isMeasured,
  isOutOfRange,
  isUnknown,
  type Person,
  pointsOf,
  scoreOf,
  type UnknownPolicy,
} from '../scorecard/scorecard.ts';
import type { Artefact } from './artefact.ts';
import type { Scores } from './scores.ts';

/** An application is referred to a person if more than `maxMissing` of these variables have no value. */
type ReferralRule = { readonly variables: readonly Characteristic[]; readonly maxMissing: number };

/**
 * Builds the referral rule. It counts only variables that most training applicants had, because sparse ones
 * are normally missing.
 */
const referralRule = ({ card, approve }: Pick<Artefact, 'card' | 'approve'>): ReferralRule => {
  const variables = card.characteristics.filter(
    ({ bins }) => peopleOf(totalOf(bins.slice(-1))) < peopleOf(totalOf(bins)) / 2,
  );
  return { variables, maxMissing: Math.floor(variables.length * (approve.maxMissing ?? 0.5)) };
};

/**
 * A value that training did not see, and how it was treated. A model version with no policy for unknown
 * values gives it the points of the `rare` categories, of a numeric variable's `outermost` bin, or of the
 * average applicant.
 */
export type UnknownValue = {
  readonly variable: string;
  readonly value: NonNullable<Person[string]> | null;
  readonly treatment: UnknownPolicy | 'rare' | 'outermost';
};

const undeclaredTreatment = (
  characteristic: Characteristic,
  value: Person[string],
): UnknownValue['treatment'] => {
  const bin = characteristic.bins[binOf(characteristic, value)];
  if (bin === undefined || !isMeasured(bin)) return 'average';
  return characteristic.kind === 'number' ? 'outermost' : 'rare';
};

const isReferredForRange = (characteristic: Characteristic, value: Person[string]): boolean =>
  characteristic.refersOutOfRange === true && isOutOfRange(characteristic, value);

/** How a value is treated; undefined for an ordinary one. */
const treatmentOf = (
  characteristic: Characteristic,
  value: Person[string],
): UnknownValue['treatment'] | undefined => {
  if (isReferredForRange(characteristic, value)) return 'refer';
  if (!isUnknown(characteristic, value)) return undefined;
  return characteristic.unknown ?? undeclaredTreatment(characteristic, value);
};

export const unknownValues = ({ card }: Pick<Artefact, 'card'>, person: Person): UnknownValue[] =>
  card.characteristics.flatMap((each) => {
    const value = person[each.variable] ?? null;
    const treatment = treatmentOf(each, value);
    return treatment ? [{ variable: each.variable, value, treatment }] : [];
  });

/** The numbers that are far outside the training range, whether or not they refer the application. */
export const outOfRangeValues = (
  { card }: Pick<Artefact, 'card'>,
  person: Person,
): { variable: string; value: number }[] =>
  card.characteristics
    .filter((each) => isOutOfRange(each, person[each.variable]))
    .map(({ variable }) => ({ variable, value: Number(person[variable]) }));

type Rules = Pick<Artefact, 'card' | 'approve' | 'algorithm' | 'onnx' | 'explainedGaps'>;

/** An imported model has no points that bound a value's effect, and earlier algorithms did not use them. */
const refersEveryUnknown = ({ algorithm = 1, onnx }: Rules): boolean => algorithm < 4 || onnx !== undefined;

const referable = ({ card }: Rules): Characteristic[] =>
  card.characteristics.filter(({ unknown }) => unknown === 'refer');

type Bound = (characteristic: Characteristic) => number;

// An unknown value has scored 0 points, so a bin's points are the change that it would make to the score.
const worstPoints: Bound = ({ bins }) => Math.min(0, ...bins.map(({ points }) => points));
const bestPoints: Bound = ({ bins }) => Math.max(0, ...bins.map(({ points }) => points));

/** A variable that the definition does not allow to be missing, and the points that its worst bin has less than a null. */
type Gap = { readonly characteristic: Characteristic; readonly loss: number };

/** More than any score. An imported model has no worst bin, so any value might have refused the application. */
const unboundedLoss = 10_000;

/** A null that training did not measure is left out if it is referred as an unknown value, which has the same bound. */
const unexplainedGaps = (rules: Rules): Gap[] =>
  rules.card.characteristics
    .filter(({ variable }) => !rules.explainedGaps?.includes(variable))
    .filter((each) => !(each.unknown === 'refer' && isUnknown(each, null)))
    .map((characteristic) => ({
      characteristic,
      loss: rules.onnx ? unboundedLoss : pointsOf(characteristic, null) - worstPoints(characteristic),
    }))
    .filter(({ loss }) => loss > 0);

/**
 * Whether a person must decide the application: too many values are missing, a variable refers a number that is far
 * out of range, the decision depends on the bins in which the unknown values with the policy `refer` belong, or an
 * approval depends on a missing value that the definition does not explain.
 * @param score needed for an imported model
 */
export const needsReferral = (
  rules: Rules,
  person: Person,
  score: number = scoreOf(rules.card, person).score,
): boolean => {
  const lacks = ({ variable }: Characteristic): boolean => (person[variable] ?? null) === null;
  const { variables, maxMissing } = referralRule(rules);
  if (variables.filter(lacks).length > maxMissing) return true;
  if (rules.card.characteristics.some((each) => isReferredForRange(each, person[each.variable]))) return true;

  const unknown = referable(rules).filter((each) => isUnknown(each, person[each.variable]));
  if (unknown.length > 0 && refersEveryUnknown(rules)) return true;

  const losses = unexplainedGaps(rules).map(({ characteristic, loss }) => (lacks(characteristic) ? loss : 0));
  const best = score + sum(unknown.map(bestPoints));
  const worst = score + sum(unknown.map(worstPoints)) - sum(losses);
  return best >= rules.approve.from && worst < rules.approve.from;
};

/** The terms of the referral rule that do not depend on the cut-off. */
const referralTermsSql = (
  rules: Rules,
  score: string,
): { isCertain: string; best: string; worst: string } => {
  const { variables, maxMissing } = referralRule(rules);
  const missing = ['0', ...variables.map((each) => `${missingSql(each)}::INT`)].join(' + ');
  const ranged = rules.card.characteristics.filter(({ refersOutOfRange }) => refersOutOfRange);
  const hasUnknown = ['false', ...referable(rules).map(unknownSql)].join(' OR ');
  const certain = [`${missing} > ${maxMissing}`, ...ranged.map(outOfRangeSql)];

  const changeAt = (bound: Bound): string => {
    const changes = referable(rules).map((each) => `${unknownSql(each)}::INT * ${bound(each)}`);
    return `CASE WHEN ${hasUnknown} THEN ${['0', ...changes].join(' + ')} ELSE 0 END`;
  };
  const losses = unexplainedGaps(rules).map(
    ({ characteristic, loss }) => `${missingSql(characteristic)}::INT * ${loss}`,
  );

  return {
    isCertain: [...certain, ...(refersEveryUnknown(rules) ? [hasUnknown] : [])].join(' OR '),
    best: `${score} + ${changeAt(bestPoints)}`,
    worst: [`${score} + ${changeAt(worstPoints)}`, ...losses].join(' - '),
  };
};

/**
 * Returns the SQL condition that an application must be referred to a person, over a relation with the
 * variables as columns. The SQL equivalent of `needsReferral`. The scorecard must already map the category
 * spellings that occur in that relation.
 */
export const referralSql = (rules: Rules, score: string): string => {
  const { isCertain, best, worst } = referralTermsSql(rules, score);
  const { from } = rules.approve;

  return `(${isCertain} OR CASE WHEN ${worst} < ${from} THEN ${best} >= ${from} ELSE false END)`;
};

/** Returns SQL for the highest cut-off that approves an application, or null if it is referred or knocked out at any. */
export const approvedUpToSql = (rules: Rules, { card, score, knockOuts }: Scores): string => {
  const { isCertain, worst } = referralTermsSql({ ...rules, card }, score);
  return `CASE WHEN NOT (${failsAnyRuleSql(knockOuts)} OR ${isCertain}) THEN ${worst} END`;
};

/** A SQL condition for the applications that a version approves. A referred one is not approved. */
export const approvalSql = (rules: Rules, scores: Scores): string =>
  `coalesce(${approvedUpToSql(rules, scores)} >= ${rules.approve.from}, false)`;
