import type { Alternative, Requirement, Rule } from '../../../quorum/contract.ts';
import { dayInBrazil } from '../../../shared/brazil-time.ts';
import { sum } from '../../../shared/sum.ts';
import { unassignedQuotas } from '../reading/implied-acts.ts';
import {
  allTime,
  contains,
  datesOf,
  isHandover,
  type Office,
  peopleAt,
  type Span,
  spanOf,
  timeline,
} from '../terms.ts';
import { headsNeeded, isOfHeads, type OfficesOf, poolOf, requirementsOf } from '../whole-pools.ts';
import { capitalAt, heldAt, periodsOf, type StatedCapital } from './capital.ts';

/**
 * A former partner still counts towards "all" or a "majority" of the partners until their shares are reassigned. If one
 * of three partners dies, the other two are "all partners" only if a reviewer agrees.
 */

/** A period in which the shares of `count` former partners are unassigned. */
export type Vacancy = Span & { count: number };

/** Removes the overlap when a seller's last day is the buyer's first, so that the shares are not counted twice. */
export const withoutHandovers = (shareholdings: readonly Office[]): Office[] =>
  shareholdings.map((office) => {
    const next = shareholdings.find(
      ({ start }) => start > office.start && isHandover({ start, end: office.end }),
    );
    return next ? { ...office, end: next.start } : office;
  });

/**
 * Returns the former partners whose shares may still have no new owner. Transfers are not recorded, so they are
 * inferred from amounts: if Ana (30 shares) and Rui (20) have left and 20 shares are unassigned, this returns Rui. If
 * the reassigned amount matches nobody's shares, all former partners are returned.
 */
const stillUnassigned = (departed: readonly Office[], unassigned: number): Office[] => {
  if (unassigned === 0) return [];

  const reassigned = sum(departed.map(({ member }) => member.weight ?? 0)) - unassigned;
  const succeeded = departed.find(({ member }) => member.weight === reassigned);
  return departed.filter((office) => office !== succeeded);
};

/**
 * Returns the periods in which former partners' shares are unassigned.
 * @param partners the terms of the partners whom a rule counts
 * @param offices the terms of everybody who can hold shares of the same company
 */
export const vacanciesOf = (
  partners: readonly Office[],
  offices: readonly Office[],
  totals: readonly StatedCapital[],
): Vacancy[] => {
  const others = withoutHandovers(offices.filter(({ member }) => member.weight));
  const capital = { pool: [], others, totals };
  if (others.length === 0) return [];

  const vacancies: Vacancy[] = [];
  let departed: Office[] = [];
  for (const { start, end } of timeline(allTime, [...partners, ...periodsOf(capital)], (time) => time)) {
    const present = peopleAt(partners, start);
    const leaving = partners.filter((office) => office.end === start && office.member.weight);
    const absent = [...departed, ...leaving].filter(({ member }) => !present.has(member.person));
    const isTotalStated = totals.some((total) => contains(total, start));
    const unassigned =
      absent.length > 0 || isTotalStated ? capitalAt(capital, start) - heldAt(capital, start) : 0;
    departed = stillUnassigned(
      [...new Map(absent.map((one) => [one.member.person, one])).values()],
      unassigned,
    );

    // If a stated total exceeds the listed quotas, at least one partner is missing from the record.
    const count = Math.max(departed.length, Number(isTotalStated && unassigned > 0));
    if (count > 0) vacancies.push({ start, end, count });
  }
  return vacancies;
};

type Partners = { prefix: string; officesOf: OfficesOf; vacanciesIn: (group: string) => readonly Vacancy[] };

const fullCountSuffix = '/com-quem-saiu';

/** Whether a rule alternative also counts former partners, so that the current partners may be too few to meet it. */
export const countsDeparted = ({ id }: Alternative): boolean => id.endsWith(fullCountSuffix);

const alternativesAt = (
  { prefix, officesOf, vacanciesIn }: Partners,
  alternative: Alternative,
  time: number,
): Alternative[] => {
  const { id, requires = [], needs = [] } = alternative;
  const vacancyOf = (required: Requirement): Vacancy | undefined =>
    isOfHeads(required) ? vacanciesIn(required.group).find((one) => contains(one, time)) : undefined;

  const raised = requires.map((required) => {
    const { size } = peopleAt(poolOf(officesOf, required, alternative), time);
    const min = headsNeeded(required, size + (vacancyOf(required)?.count ?? 0));
    return size > 0 && min > headsNeeded(required, size) ? { ...required, min } : required;
  });
  const [vacancy] = requires.filter((required) => !raised.includes(required)).map(vacancyOf);
  if (!vacancy) return [alternative];

  // The question's id includes the vacancy's start date, so that a stored answer is not reused for a later departure.
  const question = `${prefix}${unassignedQuotas.id}-${dayInBrazil(new Date(vacancy.start))}-${vacancy.count}`;
  return [
    { ...alternative, id: `${id}${fullCountSuffix}`, requires: raised },
    { ...alternative, needs: [...needs, question] },
  ];
};

/**
 * Splits an "all" or "majority" rule into periods, by whether a former partner's shares are unassigned. While they are,
 * the former partner counts towards the number of signers needed, unless a reviewer agrees to leave them out.
 */
export const withVacancies = (rule: Rule, partners: Partners): Rule[] => {
  const vacancies = requirementsOf(rule)
    .filter(isOfHeads)
    .flatMap(({ group }) => partners.vacanciesIn(group));
  if (vacancies.length === 0) return [rule];

  const periods = timeline(spanOf(rule), vacancies, (time) =>
    rule.alternatives?.flatMap((one) => alternativesAt(partners, one, time)),
  );
  return periods.map(({ value: alternatives, ...span }, index) => ({
    ...rule,
    ...datesOf(span),
    id: index === 0 ? rule.id : `${rule.id}/socios-${index + 1}`,
    alternatives,
  }));
};
