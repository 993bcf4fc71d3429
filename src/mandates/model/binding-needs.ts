import type { Alternative, Requirement, Rule } from '../../quorum/contract.ts';
import { contains, datesOf, intersection, isEmpty, spanOf, timeline } from './terms.ts';
import { capitalOf, type Holders, poolOf, weightNeeded } from './whole-pools.ts';

/**
 * The engine treats permitting rules as alternatives, so it would never require one rule's approval (`needs`)
 * if another rule admits the same signers without it. Such a requirement is therefore compiled into a
 * prohibition that the approval lifts.
 */

type Scope = Pick<Rule, 'power' | 'exceptPowers' | 'channels' | 'products' | 'band' | 'for'>;

const sharedPower = (one: Rule, other: Rule): Pick<Rule, 'power' | 'exceptPowers'> | null => {
  const exceptPowers = [...new Set([...(one.exceptPowers ?? []), ...(other.exceptPowers ?? [])])];
  const [power, second] = new Set([one.power, other.power].filter((named) => named !== '*'));
  if (power === undefined) return { power: '*', ...(exceptPowers.length > 0 && { exceptPowers }) };
  return second === undefined && !exceptPowers.includes(power) ? { power } : null;
};

const sharedList = (one?: string[], other?: string[]): string[] | undefined =>
  one && other ? one.filter((key) => other.includes(key)) : (one ?? other);

/**
 * Returns the power, channels, products and amount range that two signing rules both cover. Null if they have
 * none in common, or are never in force at the same time.
 */
export const sharedScope = (one: Rule, other: Rule): Scope | null => {
  const power = one.for === other.for && sharedPower(one, other);
  const channels = sharedList(one.channels, other.channels);
  const products = sharedList(one.products, other.products);
  const minCents = Math.max(one.band?.minCents ?? 0, other.band?.minCents ?? 0);
  const max = Math.min(one.band?.maxCents ?? Infinity, other.band?.maxCents ?? Infinity);
  if (!power || channels?.length === 0 || products?.length === 0 || minCents >= max) return null;
  if (isEmpty(intersection(spanOf(one), spanOf(other)))) return null;
  return {
    ...power,
    ...(channels && { channels }),
    ...(products && { products }),
    ...((one.band || other.band) && { band: { minCents, maxCents: Number.isFinite(max) ? max : null } }),
    ...(one.for !== undefined && { for: one.for }),
  };
};

/**
 * A requirement for `count` signers, who may be any of the `holders`. Each required signer is called a seat.
 * A requirement for a share of the capital is a single seat with `weight` set.
 */
type Seats = { role: string | null; holders: string[]; count: number; isAll: boolean; weight?: number };

/** A company's groups: the members in office in each group, and the roles that each group represents. */
type Roles = Holders & { rolesOf: (group: string) => readonly string[] };

export const headsNeeded = ({ min }: Requirement, size: number): number =>
  Math.max(1, typeof min === 'number' ? min : min === 'all' ? size : Math.floor(size / 2) + 1);

const seatsOf = (rule: Rule, alternative: Alternative, roles: Roles, time: number): Seats[] => [
  ...(alternative.mandatory ?? []).map((person) => ({
    role: null,
    holders: [person],
    count: 1,
    isAll: false,
  })),
  ...(alternative.requires ?? []).flatMap((required): Seats | Seats[] => {
    const pool = poolOf(roles.officesOf, required, alternative);
    const holders = pool.filter((office) => contains(office, time)).map(({ member }) => member.person);
    const seats = { role: roles.rolesOf(required.group)[0] ?? null, holders, isAll: required.min === 'all' };
    if (required.by === 'weight')
      return {
        ...seats,
        count: 1,
        weight: weightNeeded(required, capitalOf(roles, rule, required, alternative), time),
      };
    // A mandatory signer who also counts towards the requirement reduces the number of further signers by
    // one.
    const others = holders.filter((person) => !alternative.mandatory?.includes(person));
    const seated = holders.length - others.length;
    if (seats.isAll && holders.length > 0)
      return others.map((person) => ({ ...seats, holders: [person], count: 1 }));
    return { ...seats, count: Math.max(0, headsNeeded(required, holders.length) - seated) };
  }),
];

const implies = (own: Seats, other: Seats): boolean => {
  const isSameRole = own.role !== null && own.role === other.role;
  if (other.weight !== undefined) return isSameRole && (own.isAll || (own.weight ?? 0) >= other.weight);
  return isSameRole || (own.holders.length > 0 && own.holders.every((one) => other.holders.includes(one)));
};

/**
 * Whether signers who fill the `own` seats (required signers) also fill the `wanted` seats. Each wanted seat
 * must be paired with a different own seat (bipartite matching).
 */
const admits = (own: readonly Seats[], wanted: readonly Seats[]): boolean => {
  const paired = new Map(own.map((seats): [Seats, Seats[]] => [seats, []]));
  const place = (seat: Seats, tried: Set<Seats>): boolean =>
    [...paired].some(([seats, taken]) => {
      if (tried.has(seats) || !implies(seats, seat)) return false;
      tried.add(seats);
      const free = taken.length < seats.count ? taken.length : taken.findIndex((one) => place(one, tried));
      if (free >= 0) taken[free] = seat;
      return free >= 0;
    });
  // A company has at most 500 representatives, so a requirement for more signers can never be met.
  return wanted.every(
    (seats) => seats.count <= 500 && Array.from({ length: seats.count }).every(() => place(seats, new Set())),
  );
};

/** Returns the facts, such as a board approval, that every signer alternative of a rule requires. */
export const needsOf = ({ alternatives = [] }: Rule): string[] =>
  (alternatives[0]?.needs ?? []).filter((fact) => alternatives.every(({ needs }) => needs?.includes(fact)));

/**
 * Returns the approvals (`needs`) that `rule` requires, but that its signers could avoid by signing under the
 * rule `other` at the given instant.
 */
const bypassed = (rule: Rule, other: Rule, roles: Roles, time: number): string[] => {
  const own = (rule.alternatives ?? []).map((one) => seatsOf(rule, one, roles, time));
  const admitting = (other.alternatives ?? []).filter((alternative) => {
    const wanted = seatsOf(other, alternative, roles, time);
    return own.some((seats) => admits(seats, wanted));
  });
  return needsOf(rule).filter((fact) => admitting.some(({ needs }) => !needs?.includes(fact)));
};

/** Whether `other` admits the signers of every alternative of `rule` at an instant, without further facts. */
export const isAdmittedBy = (rule: Rule, other: Rule, roles: Roles, time: number): boolean =>
  (rule.alternatives ?? []).every((own) =>
    other.alternatives?.some(
      (wanted) =>
        (wanted.needs ?? []).every((fact) => own.needs?.includes(fact)) &&
        admits(seatsOf(rule, own, roles, time), seatsOf(other, wanted, roles, time)),
    ),
  );

/** Returns the prohibitions that enforce a rule's required facts (`needs`) on the company's other rules. */
export const bindingNeeds = (rule: Rule, rules: readonly Rule[], roles: Roles): Rule[] => {
  if (needsOf(rule).length === 0) return [];
  const found = rules.flatMap((other) => {
    const scope = other !== rule && other.alternatives && sharedScope(rule, other);
    if (!scope) return [];
    const offices = [rule, other]
      .flatMap(({ alternatives = [] }) => alternatives)
      .flatMap(({ requires = [] }) => requires.flatMap(({ group }) => roles.officesOf(group)));
    return timeline(intersection(spanOf(rule), spanOf(other)), [...offices, ...roles.otherHolders], (time) =>
      bypassed(rule, other, roles, time),
    ).flatMap(({ value, ...span }) =>
      value.length > 0 ? [{ ...scope, ...datesOf(span), unless: value }] : [],
    );
  });
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()].map((one, index) => ({
    id: `${rule.id}/condicao-${index + 1}`,
    version: rule.version,
    effect: 'forbid',
    coverage: 'complete',
    ...one,
  }));
};
