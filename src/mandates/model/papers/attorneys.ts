import { roleStem } from '../../../shared/wording/roles.ts';
import { chainOf, isPowerOfAttorney } from '../instruments.ts';
import type { Company, Instrument, MandateRule } from '../schema.ts';

/** Whether a rule lets somebody sign for the company itself. Prohibitions and restricting clauses define no acts. */
export const isPermitting = (rule: MandateRule): boolean =>
  rule.for === undefined && Boolean(rule.allow ?? rule.signers ?? rule.template ?? rule.addsSigners);

/** Whether a rule, if it is in a power of attorney, restricts only the holders. */
export const limitsHolders = (rule: MandateRule): boolean =>
  rule.binds === 'holders' || (rule.require !== undefined && rule.for === undefined);

export const hasAllow = ({ rules = [] }: Company): boolean => rules.some(({ allow }) => allow);

/** Identifies an instrument by its position. Its own id may name a person, and must stay out of certificates. */
export const paperIdOf = (company: Company, id: string | undefined): string => {
  const [instrument] = chainOf(company, id);
  return `instrumento-${instrument ? (company.instruments ?? []).indexOf(instrument) + 1 : 0}`;
};

export const hasPermittingRules = ({ rules = [] }: Company, instrument: string | undefined): boolean =>
  instrument !== undefined && rules.some((rule) => rule.instrument === instrument && isPermitting(rule));

/** A grantor's ceiling can limit the holders. */
const hasLimitedGrantor = ({ people = [] }: Company, { grantedBy }: Instrument): boolean =>
  grantedBy !== undefined &&
  people.some(
    ({ cpf, cnpj, upTo, limits }) =>
      (upTo ?? limits?.some(({ per }) => per === 'act')) && grantedBy.includes(cpf ?? cnpj ?? ''),
  );

/** Whether an instrument is a power of attorney that limits its holders to some acts, amounts or co-signers. */
export const isBounding = (company: Company, instrument: Instrument): boolean =>
  isPowerOfAttorney(instrument) &&
  ((instrument.powers ?? instrument.upTo) !== undefined ||
    hasPermittingRules(company, instrument.id) ||
    (company.rules ?? []).some((rule) => rule.instrument === instrument.id && limitsHolders(rule)) ||
    hasLimitedGrantor(company, instrument));

/** Whether a representative or rule comes from a power of attorney. */
export const citesPowerOfAttorney = (
  company: Pick<Company, 'instruments'>,
  { instrument }: Pick<MandateRule, 'instrument'>,
): boolean => chainOf(company, instrument).slice(0, 1).some(isPowerOfAttorney);

/** The act of granting a procuração or a substabelecimento. */
export const grantingAct = 'grant_power_of_attorney';

/** By-laws provide for attorneys whether or not the company has any, so this role may be vacant. */
export const isAttorneyRole = (role: string): boolean => roleStem(role) === 'procurador';

/** Whether two grants come from different powers of attorney, and so may be in force together. */
export const mayOverlap = (
  company: Pick<Company, 'instruments'>,
  one: Pick<MandateRule, 'instrument'>,
  other: Pick<MandateRule, 'instrument'>,
): boolean =>
  one.instrument !== other.instrument &&
  citesPowerOfAttorney(company, one) &&
  citesPowerOfAttorney(company, other);
