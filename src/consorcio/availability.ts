import { plainCount } from '../shared/wording/counted.ts';
import { type Plan, type PlanCriteria, plansFor } from './plans.ts';
import { reais } from './simulate.ts';

type Offers = ReturnType<typeof plansFor>;

const rangeText = (values: readonly bigint[], format: (value: bigint) => string): string => {
  const sorted = values.toSorted((one, other) => Number(one - other));
  return [...new Set([sorted[0], sorted.at(-1)])].map((value = 0n) => format(value)).join(' to ');
};

const money = (cents: bigint): string => `R$ ${reais(cents)}`;

const offersText = (offers: Offers): string => {
  const credits = rangeText(
    offers.map(({ plan }) => plan.credito),
    money,
  );
  const instalments = rangeText(
    offers.map(({ parcela }) => parcela),
    money,
  );
  const terms = rangeText(
    offers.map(({ plan }) => BigInt(plan.prazo)),
    String,
  );
  return `credits of ${credits}, instalments of ${instalments}, terms of ${terms} months`;
};

/** Sentences that follow a refused simulation: the ranges on sale in the group or segment, or else the segments. */
export const availability = (plans: readonly Plan[], criteria: PlanCriteria): string => {
  const { grupo, segmento, parcelaReduzida, prazo } = criteria;
  const segments = [...new Set(plansFor(plans, {}).map(({ plan }) => plan.segmento))].sort();
  if (segments.length === 0) return '';

  const offers = plansFor(plans, { grupo, segmento, parcelaReduzida });
  const place =
    grupo === undefined ? (segmento && offers[0]?.plan.segmento) || 'all segments' : `group ${grupo}`;
  const inTerm = plansFor(plans, { grupo, segmento, parcelaReduzida, prazo });
  return [
    offers.length > 0 ? ` Available in ${place}: ${offersText(offers)}.` : '',
    inTerm.length > 0 && inTerm.length < offers.length
      ? ` Within ${plainCount(Number(prazo), 'month')}: ${offersText(inTerm)}.`
      : '',
    ` Try another amount, term or segment. On sale: ${segments.join(', ')}.`,
  ].join('');
};
