import type { Group, Reservation } from '../../quorum/contract.ts';
import { sumOf } from '../../shared/sum.ts';
import type { OrderParty } from '../model.ts';
import type { OrderFacts, PartyPowers } from './facts.ts';

/**
 * A representative's usage of period limits by orders with quorum, in cents, since the start of the day, week
 * (Monday), month, quarter, half year and year in São Paulo.
 */
export type LimitUse = {
  /**
   * The company that granted the signing power. It may be a holding company or the head office of the order's
   * party.
   */
  company: string;
  person: string;
  /** The acts that each of these orders has the person sign. Its amount counts once. */
  powers: string[];
  channel: string;
  product: string | null;
  /** True if the amounts are by the dates of the signatures. They overlap the others, which are by those of the decisions. */
  isBySignature?: boolean;
  day: number;
  week: number;
  month: number;
  quarter: number;
  half_year: number;
  year: number;
};

type Limitable = { reservations?: readonly Reservation[] | undefined };

export const isLimited = ({ reservations }: Limitable): boolean =>
  reservations?.some(({ kind }) => kind === 'period_limit') ?? false;

/**
 * Returns the companies that granted these signing groups. Groups that come from a partner or are declared in
 * the request count as granted by the party itself.
 */
export const grantorsOf = (
  { grantors }: Pick<PartyPowers, 'grantors'>,
  party: OrderParty,
  groups: readonly Pick<Group, 'id'>[],
): string[] =>
  groups.length === 0
    ? [party.document]
    : [...new Set(groups.map(({ id }) => grantors?.[id] ?? party.document))];

/**
 * A person with a period limit, and the company that granted it. `person` is the identifier that `groups`
 * uses.
 */
type Limit = { company: string; person: string; groups: readonly Group[] };

/** The limits per period that an order's parties have; nearly always none. */
export const limitsOf = ({ parties }: OrderFacts): Limit[] =>
  parties.flatMap(({ party, powers }) => {
    if (powers === null || powers === 'unavailable') return [];
    const { representatives, groups } = powers;
    const granted = (person: string, held: readonly Group[]): Limit[] =>
      grantorsOf(powers, party, held).map((company) => ({ company, person, groups }));
    return [
      ...representatives
        .filter(isLimited)
        .flatMap(({ document }) => granted(document, groupsOf(document, groups))),
      ...groups.flatMap((group) =>
        group.members.filter(isLimited).flatMap(({ person }) => granted(person, [group])),
      ),
    ];
  });

export const groupsOf = (person: string, groups: readonly Group[]): Group[] =>
  groups.filter(({ members }) => members.some((member) => member.person === person));

/** The companies that granted the limits per period of an order's parties. */
export const limitedCompanies = (facts: OrderFacts): string[] =>
  [...new Set(limitsOf(facts).map(({ company }) => company))].sort();

/**
 * Returns the people plus everyone who delegated signing power to them, directly or indirectly, because a
 * delegate's orders count against the delegator's limit.
 */
export const withDelegators = (people: Iterable<string>, groups: readonly Group[]): Set<string> => {
  const members = groups.flatMap((group) => group.members);
  const charged = new Set(people);
  for (const one of charged)
    for (const { person, source } of members) if (person === one && source) charged.add(source.person);
  return charged;
};

const matches = (list: readonly string[] | undefined, value: string | null): boolean =>
  !list || list.length === 0 || (value !== null && list.includes(value));

/** Fills in `usedCents` if this restriction on a signer (reservation) is a period limit. */
export const withUse = (
  reservation: Reservation,
  { company, person }: Pick<LimitUse, 'company' | 'person'>,
  uses: readonly LimitUse[],
): Reservation => {
  if (reservation.kind !== 'period_limit') return reservation;
  const { powers, channels, products, period } = reservation;
  const own = uses.filter(
    (use) =>
      use.company === company &&
      use.person === person &&
      use.powers.some((power) => matches(powers, power)) &&
      matches(channels, use.channel) &&
      matches(products, use.product),
  );

  const totals = [...Map.groupBy(own, ({ isBySignature }) => isBySignature).values()].map((each) =>
    sumOf(each, (use) => use[period]),
  );
  // A request may declare usage of the limit outside Lastro, so take the largest amount.
  return { ...reservation, usedCents: Math.max(...totals, reservation.usedCents ?? 0) };
};
