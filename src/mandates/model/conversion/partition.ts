import type { Reach } from '../../../quorum/quorum.ts';
import { coversAct, isListWithin, maxOf, minOf, overlaps } from '../reading/wording.ts';
import { datesOf, isEmpty, type Span, spanOf } from '../terms.ts';
import { type Clause, isPastPart, type Source } from './clauses.ts';

/** The orders that a rule covers, followed by those that it does not. */
type Split = [inside: Reach, ...outside: Reach[]];

const forAct = ({ exceptPowers: _, ...reach }: Reach, power: string): Reach => ({ ...reach, power });

const byAct = (reach: Reach, rule: Reach): Split => {
  if (reach.power !== '*') return [reach];

  const excepting = (acts: string[]): Reach => ({
    ...reach,
    exceptPowers: [...(reach.exceptPowers ?? []), ...acts],
  });
  if (rule.power !== '*') return [forAct(reach, rule.power), excepting([rule.power])];

  const excepted = (rule.exceptPowers ?? []).filter((act) => coversAct(reach, act));
  return [excepting(excepted), ...excepted.map((act) => forAct(reach, act))];
};

const byInterval = (own: Span, other: Span, reachOf: (interval: Span) => Reach): Split => {
  const [start, end] = [Math.max(own.start, other.start), Math.min(own.end, other.end)];
  const outside = [
    { start: own.start, end: start },
    { start: end, end: own.end },
  ];
  return [reachOf({ start, end }), ...outside.filter((one) => !isEmpty(one)).map(reachOf)];
};

const byDay = (reach: Reach, rule: Reach): Split =>
  byInterval(spanOf(reach), spanOf(rule), (span) => ({ ...reach, ...datesOf(span) }));

const byAmount = (reach: Reach, rule: Reach, { actsWithoutAmount }: Source): Split => {
  if (!rule.band) return [reach];

  const amountsOf = (one: Reach): Span => ({ start: minOf(one), end: maxOf(one) });
  const bands = byInterval(amountsOf(reach), amountsOf(rule), ({ start, end }) => ({
    ...reach,
    band: { minCents: start, maxCents: end < Infinity ? end : null },
  }));
  // No band covers an act without an amount.
  const unbanded = reach.band ? [] : actsWithoutAmount.filter((act) => coversAct(reach, act));
  return [...bands, ...unbanded.map((act) => forAct(reach, act))];
};

/** No rule can be written for "the other channels", "the other products" or "only without an amount". */
export const canSplit = ({ actsWithoutAmount }: Source, reach: Reach, rule: Reach): boolean =>
  isListWithin(reach.channels, rule.channels) &&
  isListWithin(reach.products, rule.products) &&
  !(rule.band && !reach.band && actsWithoutAmount.includes(reach.power));

export type Part = { reach: Reach; clauses: Clause[] };

/** Divides orders into parts, each with the clauses that cover all of it. */
export const partition = (source: Source, whole: Reach, clauses: readonly Clause[]): Part[] => {
  const divide = (part: Part, clause: Clause): Part[] => {
    if (!overlaps(part.reach, clause.rule) || !canSplit(source, part.reach, clause.rule)) return [part];

    let inside = part.reach;
    const outside: Part[] = [];
    for (const split of [byAct, byDay, byAmount]) {
      const [covered, ...others] = split(inside, clause.rule, source);
      inside = covered;
      outside.push(...others.map((reach) => ({ ...part, reach })));
    }
    return [{ reach: inside, clauses: [...part.clauses, clause] }, ...outside];
  };

  return clauses
    .reduce<Part[]>(
      (parts, clause) => parts.flatMap((part) => divide(part, clause)),
      [{ reach: whole, clauses: [] }],
    )
    .filter(({ reach }) => !isPastPart(reach, whole, source.now));
};
