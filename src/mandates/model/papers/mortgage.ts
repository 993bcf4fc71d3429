import type { Rule } from '../../../quorum/contract.ts';
import type { Company, MandateRule } from '../schema.ts';
import { citesPowerOfAttorney, isPermitting } from './attorneys.ts';

const [guarantee, encumbrance] = ['sign_guarantee', 'encumber_real_estate'];

const names = ({ power, exceptPowers = [], with: given = {} }: MandateRule, key: string): boolean =>
  [power, exceptPowers, ...Object.values(given)].flat().includes(key);

/** A general rule of a power of attorney stands for the acts that the paper lists. */
const grantsEncumbrance = ({ instruments = [] }: Company, rule: MandateRule): boolean =>
  rule.power === '*' &&
  isPermitting(rule) &&
  instruments.some(({ id, powers }) => id === rule.instrument && powers?.includes(encumbrance));

/** An attorney's power to give guarantees restricts nothing. Any other mention of them may. */
const restrictsGuarantees = (company: Company, rule: MandateRule): boolean =>
  names(rule, guarantee) &&
  !(isPermitting(rule) && citesPowerOfAttorney(company, rule) && rule.power !== '*');

/**
 * A mortgage is also a guarantee. If a record restricts guarantees and none of its rules tells the two apart, returns
 * the rule that sends an order to encumber real estate to review.
 */
export const mortgageDoubt = (company: Company, power: string): Rule[] => {
  const { rules = [] } = company;
  const isUnclear =
    power === encumbrance &&
    rules.some((rule) => restrictsGuarantees(company, rule)) &&
    !rules.some((rule) => names(rule, encumbrance) || grantsEncumbrance(company, rule));
  if (!isUnclear) return [];

  const text =
    'O cadastro restringe a prestação de garantias e não trata de onerar imóveis. A restrição pode alcançar este ato, como na hipoteca por dívida de terceiro.';
  return [{ id: 'garantia-real', version: 0, effect: 'forbid', coverage: 'unknown', power, text }];
};
