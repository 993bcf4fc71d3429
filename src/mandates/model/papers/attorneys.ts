import { chainOf, isPowerOfAttorney } from '../instruments.ts';
import type { Company, Instrument, MandateRule } from '../schema.ts';

/** Whether a rule lets somebody sign for the company itself. Prohibitions and restricting clauses define no acts. */
export const isPermitting = (rule: MandateRule): boolean =>
  rule.for === undefined && Boolean(rule.signers ?? rule.template ?? rule.addsSigners);

/** Whether an instrument is a power of attorney that limits its holders to some acts, amounts or co-signers. */
export const isBounding = ({ rules = [] }: Company, instrument: Instrument): boolean =>
  isPowerOfAttorney(instrument) &&
  ((instrument.powers ?? instrument.upTo) !== undefined ||
    rules.some((rule) => rule.instrument === instrument.id && isPermitting(rule)));

/** Whether a representative or rule comes from a power of attorney. */
export const citesPowerOfAttorney = (
  company: Company,
  { instrument }: Pick<MandateRule, 'instrument'>,
): boolean => chainOf(company, instrument).slice(0, 1).some(isPowerOfAttorney);

/** Whether two grants come from different powers of attorney, and so may be in force together. */
export const mayOverlap = (
  company: Company,
  one: Pick<MandateRule, 'instrument'>,
  other: Pick<MandateRule, 'instrument'>,
): boolean =>
  one.instrument !== other.instrument &&
  citesPowerOfAttorney(company, one) &&
  citesPowerOfAttorney(company, other);
