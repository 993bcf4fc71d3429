import { peopleOf, totalOf } from '../scorecard/counts.ts';
import { missingSql, unknownSql } from '../scorecard/score-sql.ts';
import {
  binOf,
  type Characteristic,
  isMeasured,
  isUnknown,
  type Person,
  type UnknownPolicy,
} from '../scorecard/scorecard.ts';
import type { Artefact } from '../training/artefact.ts';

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

export const unknownValues = ({ card }: Pick<Artefact, 'card'>, person: Person): UnknownValue[] =>
  card.characteristics
    .filter((each) => isUnknown(each, person[each.variable]))
    .map((each) => {
      const value = person[each.variable] ?? null;
      return { variable: each.variable, value, treatment: each.unknown ?? undeclaredTreatment(each, value) };
    });

/**
 * Whether a person must decide the application: too many values are missing, or a value unseen in training
 * belongs to a variable with the policy `refer`.
 */
export const needsReferral = (artefact: Pick<Artefact, 'card' | 'approve'>, person: Person): boolean => {
  const { variables, maxMissing } = referralRule(artefact);
  return (
    variables.filter(({ variable }) => (person[variable] ?? null) === null).length > maxMissing ||
    unknownValues(artefact, person).some(({ treatment }) => treatment === 'refer')
  );
};

/**
 * Returns the SQL condition that an application must be referred to a person, over a relation with the
 * variables as columns. The SQL equivalent of `needsReferral`. The scorecard must already map the category
 * spellings that occur in that relation.
 */
export const referralSql = (artefact: Pick<Artefact, 'card' | 'approve'>): string => {
  const { variables, maxMissing } = referralRule(artefact);
  const missing = ['0', ...variables.map((each) => `${missingSql(each)}::INT`)].join(' + ');
  const unknown = artefact.card.characteristics.filter((each) => each.unknown === 'refer').map(unknownSql);
  return `(${[`${missing} > ${maxMissing}`, ...unknown].join(' OR ')})`;
};
