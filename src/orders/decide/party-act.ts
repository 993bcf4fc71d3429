import { defaultGuarantorPower, hasAmount } from '../../partners/partners.ts';
import type { QuorumInput, Rule } from '../../quorum/contract.ts';
import { namesIn, toVersion2 } from '../../quorum/quorum.ts';
import type { OrderParty, OrderTerms } from '../model.ts';
import type { Act } from '../request/request.ts';

type Order = { request: Pick<Act, 'power'>; terms: OrderTerms };

/** Whether a party is a guarantor company whose power to give a guarantee must be looked up. */
const givesGuarantee = ({ terms }: Order, { role, type }: OrderParty): boolean =>
  role === 'guarantor' && type === 'company' && terms.consultsPowers;

const guarantorPowerOf = ({ guarantorPower }: OrderTerms): string => guarantorPower ?? defaultGuarantorPower;

/**
 * Returns the signing power to look up for a party. If the configured `guarantorPower` is not in the
 * reference data, the order's own power is used to find the guarantor's representatives.
 */
export const partyPower = (order: Order, party: OrderParty): string =>
  givesGuarantee(order, party) && !order.terms.lacksGuarantorPower
    ? guarantorPowerOf(order.terms)
    : order.request.power;

/**
 * Sends a guarantor to review if the configured `guarantorPower` is not in the reference data. The
 * guarantor's rules were then looked up for the borrower's act, so any that forbid that act also go to
 * review.
 */
export const withGuarantorDoubt = (input: QuorumInput, order: Order, party: OrderParty): QuorumInput => {
  if (!givesGuarantee(order, party) || !order.terms.lacksGuarantorPower) return input;
  const power = guarantorPowerOf(order.terms);
  const doubt: Rule = {
    id: 'guarantor-power-unknown',
    version: 0,
    effect: 'forbid',
    coverage: 'unknown',
    power: input.act.power,
    text: `A empresa pode estar impedida de prestar garantia: o poder "${power}" não consta nos domínios e não foi consultado. Indique o poder certo em guarantorPower (poder_garantidor), nos parâmetros da área.`,
  };
  const rules = input.rules.map(
    (rule): Rule => (rule.effect === 'forbid' ? { ...rule, coverage: 'unknown' } : rule),
  );
  return { ...input, context: { ...input.context, unknownGuarantorPower: power }, rules: [...rules, doubt] };
};

const hasCeiling = ({ rules, restrictions = [], people, groups }: QuorumInput): boolean =>
  [...rules, ...restrictions].some(({ band }) => band) ||
  namesIn([people, groups], ['kind']).some((kind) => kind === 'value_limit' || kind === 'period_limit');

/**
 * Marks a missing amount as unspecified (`openAmount`) if the act normally has an amount. Otherwise the
 * quorum engine would let the act pass every amount limit.
 */
export const withMissingAmountOpen = (input: QuorumInput, order: Order, party: OrderParty): QuorumInput => {
  const isWorthMoney =
    order.terms.hasAmount || hasAmount({ key: input.act.power }) || givesGuarantee(order, party);
  return input.act.amountCents === null && isWorthMoney && hasCeiling(input)
    ? { ...toVersion2(input), act: { ...input.act, openAmount: true } }
    : input;
};
