import type { Membership, Reservation } from '../../quorum/contract.ts';
import { endOfDay, startOfDay } from '../../shared/local-days.ts';
import { centsOf, roleId } from './fields.ts';
import { type Company, documentOf, type Representative, signersOf } from './schema.ts';
import { endingBy } from './terms.ts';

type Term = { from?: string | undefined; until?: string | undefined };

/** Inclusive calendar days as the contract's `[from, to)`. */
export const validityOf = ({ from, until }: Term): { from: string | null; to: string | null } => ({
  from: from === undefined ? null : startOfDay(from),
  to: until === undefined ? null : endOfDay(until),
});

export const overlap = (one: Term, other: Term): boolean =>
  (one.from ?? '') <= (other.until ?? '9') && (other.from ?? '') <= (one.until ?? '9');

/** Returns the reservations (limits and suspensions) of one entry of `people`, excluding its term. */
export const reservationsOf = ({
  upTo,
  limits = [],
  suspended,
  reservations = [],
}: Representative): Reservation[] => [
  ...(upTo === undefined ? [] : [{ kind: 'value_limit' as const, maxCents: centsOf(upTo) }]),
  ...limits.map(
    ({ per, upTo, ...scope }): Reservation =>
      per === 'act'
        ? { kind: 'value_limit', maxCents: centsOf(upTo), ...scope }
        : { kind: 'period_limit', period: per, maxCents: centsOf(upTo), usedCents: null, ...scope },
  ),
  ...(suspended ? [{ kind: 'suspended' as const, ...(suspended !== true && { powers: suspended }) }] : []),
  ...reservations.map((text) => ({ kind: 'other' as const, text })),
];

/** Returns the delegator's roles that a sub-delegation could refer to. A valid record yields exactly one. */
export const sourceRoles = ({ people = [] }: Company, { delegatedBy }: Representative): string[] => [
  ...new Set(
    people
      .filter(({ cpf }) => cpf !== undefined && cpf === delegatedBy?.cpf)
      .map(({ role }) => roleId(role))
      .filter((role) => delegatedBy?.role === undefined || role === roleId(delegatedBy.role)),
  ),
];

/** The delegator's terms in the role that a sub-delegation names, earliest first. */
export const grantsOf = ({ people = [] }: Company, { delegatedBy }: Representative): Representative[] =>
  delegatedBy
    ? people
        .filter(
          ({ cpf, role }) => cpf === delegatedBy.cpf && roleId(role) === roleId(delegatedBy.role ?? role),
        )
        .sort((one, other) => (one.from ?? '').localeCompare(other.from ?? ''))
    : [];

/**
 * Returns the delegator's term that a sub-delegation belongs to, and the following term, which does not
 * revive the sub-delegation.
 */
export const grantOf = (
  company: Company,
  entry: Representative,
): { grant: Representative | undefined; next: Representative | undefined } => {
  const grants = grantsOf(company, entry);
  const index = Math.max(
    0,
    grants.findLastIndex(({ from = '' }) => from <= (entry.from ?? '')),
  );
  return { grant: grants[index], next: grants[index + 1] };
};

/** People whom a rule names in `mandatory`. */
export const mandatoryPeople = ({ rules = [] }: Company): Set<string> =>
  new Set(rules.flatMap(({ signers = [] }) => signers.flatMap((one) => signersOf(one).mandatory ?? [])));

/** The engine ignores the memberships of a mandatory person, so the term must limit the person too. */
export const termAsReservation = (entry: Representative): Reservation[] => {
  const until = entry.afterTerm === 'stays' ? entry.afterTermUntil : entry.until;
  const validity = validityOf({ from: entry.from, until });
  return validity.from === null && validity.to === null ? [] : [{ kind: 'validity', ...validity }];
};

/** One entry of `people` as a membership. `prefix` is that of the company's group ids. */
export const membershipOf = (
  company: Company,
  entry: Representative,
  { prefix, reservations }: { prefix: string; reservations: Reservation[] },
): Membership => {
  const { afterTerm, afterTermUntil, weight, delegatedBy } = entry;
  const member: Membership = {
    person: documentOf(entry),
    ...validityOf(entry),
    ...(afterTerm && {
      extension: {
        status: afterTerm === 'stays' ? 'in_force' : 'unconfirmed',
        to: validityOf({ until: afterTermUntil }).to,
      },
    }),
    ...(weight !== undefined && { weight }),
    ...(delegatedBy && {
      source: { group: `${prefix}${sourceRoles(company, entry)[0]}`, person: delegatedBy.cpf },
    }),
    ...(reservations.length > 0 && { reservations }),
  };
  // The engine accepts any current term of the delegator, so end the membership when the delegator's next
  // term starts.
  const renewed = grantOf(company, entry).next?.from;
  return renewed === undefined ? member : endingBy(member, startOfDay(renewed));
};
