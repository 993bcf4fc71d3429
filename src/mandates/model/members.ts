import type { Membership, Reservation } from '../../quorum/contract.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay, startOfDay } from '../../shared/local-days.ts';
import { roleId } from '../../shared/wording/roles.ts';
import { isOfHeadOffice } from './branches.ts';
import { centsOf } from './fields.ts';
import {
  chainOf,
  daysOf,
  earliest,
  isPowerOfAttorney,
  longestTermOf,
  type Term,
  termOf,
} from './instruments.ts';
import { grantingAct, isBounding, mayOverlap, paperIdOf } from './papers/attorneys.ts';
import { alternativesOf, type Company, documentOf, type Instrument, type Representative } from './schema.ts';
import { datesOf, endingBy, isEmpty, officesOf, type Span, spanOf } from './terms.ts';

type Validity = { from: string | null; to: string | null };

/**
 * Converts inclusive calendar days to the quorum engine's `[from, to)` interval, cut short by any revocation.
 * The result may be empty.
 */
export const validityOf = ({ from, until, revokedAt }: Term): Validity => {
  const to = until === undefined ? null : endOfDay(until);
  return {
    from: from === undefined ? null : startOfDay(from),
    to: revokedAt !== undefined && Date.parse(revokedAt) < spanOf({ to }).end ? revokedAt : to,
  };
};

export const overlap = (one: Term, other: Term): boolean =>
  (one.from ?? '') <= (other.until ?? '9') && (other.from ?? '') <= (one.until ?? '9');

const indexes = new WeakMap<Company, ReadonlyMap<string, Representative[]>>();

/** Indexes a record's people, so that the functions here take constant time. The record must not change afterwards. */
export const indexed = (company: Company): Company => {
  indexes.set(company, Map.groupBy(company.people ?? [], documentOf));
  return company;
};

const entriesOf = (company: Company, document: string): Representative[] =>
  indexes.get(company)?.get(document) ??
  (company.people ?? []).filter((entry) => documentOf(entry) === document);

export const isSameGrant = (one: Representative, other: Representative): boolean =>
  documentOf(one) === documentOf(other) && roleId(one.role) === roleId(other.role);

/** Returns the restrictions (limits and suspensions) of one entry of `people`, excluding its dates. */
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

/** Returns the delegator's terms of office in the role that a sub-delegation names, earliest first. */
export const grantsOf = (company: Company, entry: Representative): Representative[] => {
  const { delegatedBy } = entry;
  if (!delegatedBy) return [];
  const orderOf = (grant: Representative): string => {
    const { from = '', revokedAt = '9' } = termOf(company, grant);
    return `${from} ${revokedAt}`;
  };
  return entriesOf(company, delegatedBy.cpf)
    .filter((grant) => isOfHeadOffice(grant) === isOfHeadOffice(entry))
    .filter(({ role }) => roleId(role) === roleId(delegatedBy.role ?? role))
    .sort((one, other) => (orderOf(one) < orderOf(other) ? -1 : 1));
};

/**
 * Returns the delegator's terms of office that a sub-delegation could belong to. If the sub-delegation's
 * instrument derives from other instruments, terms that cite those take precedence.
 */
export const candidateGrantsOf = (company: Company, entry: Representative): Representative[] => {
  const grants = grantsOf(company, entry);
  const above = chainOf(company, entry.instrument).slice(1);
  const cited = grants.filter(({ instrument }) => above.some(({ id }) => id === instrument));
  return cited.length > 0 ? cited : grants;
};

/**
 * Returns the delegator's term that a sub-delegation belongs to, and the following terms, which do not
 * revive the sub-delegation.
 */
export const grantOf = (
  company: Company,
  entry: Representative,
): { grant: Representative | undefined; later: Representative[] } => {
  const grants = grantsOf(company, entry);
  if (grants.length < 2) return { grant: grants[0], later: [] };
  const candidates = candidateGrantsOf(company, entry);
  const { from = '' } = termOf(company, entry);
  const grant = candidates.findLast((one) => (termOf(company, one).from ?? '') <= from) ?? candidates[0];
  const later = grants.slice(grants.indexOf(grant as Representative) + 1);
  return { grant, later: later.filter((one) => !isEmpty(spanOf(validityOf(termOf(company, one))))) };
};

/** A grant and those that it is delegated from, nearest first. Stops at a cycle. */
export const delegationOf = (company: Company, entry: Representative): Representative[] => {
  const chain = new Set<Representative>();
  for (let one: Representative | undefined = entry; one && !chain.has(one); one = grantOf(company, one).grant)
    chain.add(one);
  return [...chain];
};

/** Whether an entry is a substabelecimento *sem reserva*, which moves the delegator's grant to the sub-delegate. */
export const isTransfer = (company: Company, entry: Representative | undefined): boolean =>
  entry?.delegatedBy !== undefined && chainOf(company, entry.instrument)[0]?.withoutReserve === true;

/** Returns the grants that have moved to an entry, nearest first. */
const movedGrantsOf = (company: Company, entry: Representative): Representative[] => {
  const chain = delegationOf(company, entry);
  const last = chain.findIndex((one) => !isTransfer(company, one));
  return chain.slice(1, last + 1);
};

/** Returns the grant that a sub-delegation stands and falls with. A grant that has moved to it is its own. */
export const sourceGrantOf = (company: Company, entry: Representative): Representative | undefined =>
  grantOf(company, movedGrantsOf(company, entry).at(-1) ?? entry).grant;

/** The start of a transfer that has no date. */
const always = '1900-01-01T00:00:00.000Z';

const startOfTransfer = (company: Company, transfer: Representative): string => {
  const { from } = termOf(company, transfer);
  return from === undefined ? always : new Date(startOfDay(from)).toISOString();
};

const hasTransfers = new WeakMap<readonly Instrument[], boolean>();

/** Returns when a grant moved to a sub-delegate, if it did. */
export const movedAt = (company: Company, grant: Representative): string | undefined => {
  const { instruments = [], people = [] } = company;
  if (!hasTransfers.has(instruments))
    hasTransfers.set(
      instruments,
      instruments.some((one) => one.withoutReserve),
    );
  if (!hasTransfers.get(instruments)) return undefined;

  const transfers = people
    .filter((entry) => entry.delegatedBy?.cpf === grant.cpf && isTransfer(company, entry))
    .filter(
      (entry) =>
        grantOf(company, entry).grant === grant && !isEmpty(spanOf(validityOf(termOf(company, entry)))),
    );
  return earliest(...transfers.map((entry) => startOfTransfer(company, entry)));
};

/**
 * Returns a representative's effective term of office. A sub-delegation is revoked with the delegator's term. One
 * *sem reserva* ends that term instead, keeps its last day, and outlasts a later revocation of the delegator alone.
 */
export const grantTermOf = (company: Company, entry: Representative): Term => {
  const revocations = delegationOf(company, entry).map((grant, index, chain) => {
    const below = chain[index - 1];
    if (!below || !isTransfer(company, below))
      return earliest(termOf(company, grant).revokedAt, movedAt(company, grant));

    const wasRevoked = grant.revokedAt !== undefined && grant.revokedAt <= startOfTransfer(company, below);
    return termOf(company, wasRevoked ? grant : { ...grant, revokedAt: undefined }).revokedAt;
  });
  const term = termOf(company, entry);
  const ends = movedGrantsOf(company, entry).map((grant) => termOf(company, grant).until);
  return { ...term, until: earliest(term.until, ...ends), revokedAt: earliest(...revocations) };
};

/**
 * Returns the days that a representative's term of office covers. Another term of the same person and role
 * must not overlap them.
 */
export const grantDaysOf = (company: Company, entry: Representative): Pick<Term, 'from' | 'until'> =>
  daysOf(grantTermOf(company, entry));

/** Returns the powers of attorney that bound a grant: its own, and those that it is delegated from. */
export const boundsOf = (company: Company, entry: Representative): Instrument[] =>
  [...new Set(delegationOf(company, entry).flatMap(({ instrument }) => chainOf(company, instrument)))].filter(
    (one) => isBounding(company, one),
  );

/** Returns the grants whose power of attorney a sub-delegate inherits. */
export const inheritedGrantsOf = (company: Company, entry: Representative): Representative[] =>
  delegationOf(company, entry).filter((one) => one !== entry && boundsOf(company, one).length > 0);

/** Returns what sets a grant apart from others of its role: the papers that bound it, or that let it overlap. */
export const paperOf = (company: Company, entry: Representative): string => {
  if (!company.instruments) return '';

  const overlaps = entriesOf(company, documentOf(entry)).some(
    (other) =>
      isSameGrant(entry, other) &&
      mayOverlap(company, entry, other) &&
      overlap(grantDaysOf(company, entry), grantDaysOf(company, other)),
  );
  const bounds = boundsOf(company, entry).map(({ id }) => id);
  return [...new Set([...(overlaps ? [entry.instrument] : []), ...bounds])]
    .map((id) => paperIdOf(company, id))
    .join('@');
};

/**
 * Returns a grant's validity period, without any extension. A grant that begins on the day that its
 * predecessor is revoked begins at the instant of that revocation.
 */
const grantValidityOf = (company: Company, entry: Representative): Validity => {
  const term = grantTermOf(company, entry);
  const validity = validityOf(term);
  if (term.from === undefined) return validity;
  const { from } = term;
  // When company shares change hands, the seller and the buyer must never hold them at the same instant, or
  // they would count twice.
  const handsOverQuotas = (other: Representative): boolean =>
    entry.weight !== undefined && other.weight !== undefined && (termOf(company, other).from ?? '') < from;
  const handovers = (
    entry.weight === undefined ? entriesOf(company, documentOf(entry)) : (company.people ?? [])
  )
    .filter((other) => other !== entry && (isSameGrant(other, entry) || handsOverQuotas(other)))
    .flatMap((other) => grantTermOf(company, other).revokedAt ?? [])
    .filter((at) => at <= (term.revokedAt ?? '9') && dayInBrazil(new Date(at)) === from);
  return { ...validity, from: handovers.sort().at(-1) ?? validity.from };
};

/**
 * Returns when the delegator's next term begins. The sub-delegation must end then explicitly, because the
 * quorum engine would accept any current term of the delegator.
 */
const renewalOf = (company: Company, entry: Representative): string | null => {
  if (isTransfer(company, entry)) return null;

  const { grant, later } = grantOf(company, entry);
  const next = later.find((one) => grant && paperOf(company, one) === paperOf(company, grant));
  return next ? grantValidityOf(company, next).from : null;
};

/**
 * Whether a representative's term of office ends before it begins, or is delegated from such a term. The
 * quorum engine does not accept a group membership with an empty period.
 */
export const isNeverInForce = (company: Company, entry: Representative): boolean =>
  delegationOf(company, entry).some((one, index, chain) => {
    if (isTransfer(company, chain[index - 1])) return isEmpty(spanOf(validityOf(termOf(company, one))));

    const { from, to } = grantValidityOf(company, one);
    if (to === always) return true;
    return [to, renewalOf(company, one)].some((end) => isEmpty(spanOf({ from, to: end })));
  });

/** Returns the people whom any of the company's rules names as mandatory signers. */
export const mandatoryPeople = ({ rules = [] }: Company): Set<string> =>
  new Set(rules.flatMap(alternativesOf).flatMap(({ mandatory = [] }) => mandatory));

/**
 * Returns a mandatory signer's term of office as a restriction on the person, because the quorum engine
 * ignores their group memberships. If they have several entries, the one that ends last applies, together
 * with those that lead up to it without a gap.
 */
export const termAsReservation = (company: Company, entry: Representative): Reservation[] => {
  const own = entriesOf(company, documentOf(entry));
  if (own[0] !== entry) return [];
  const validity = own
    .map((one) => grantTermOf(company, one))
    .map((term) => validityOf(term.afterTerm === 'stays' ? { ...term, until: term.afterTermUntil } : term))
    .sort((one, other) => (spanOf(one).end > spanOf(other).end ? -1 : 1))
    .reduce((joined, earlier) => {
      const [span, { start }] = [spanOf(earlier), spanOf(joined)];
      return span.start < start && span.end >= start ? { from: earlier.from, to: joined.to } : joined;
    });
  if (own.every((one) => isNeverInForce(company, one))) return [{ kind: 'suspended' }];
  return validity.from === null && validity.to === null ? [] : [{ kind: 'validity', ...validity }];
};

/**
 * Converts an entry of `people` to a group membership. The entry must be in force at some time. `prefix` is
 * the prefix of the company's group ids.
 */
export const membershipOf = (
  company: Company,
  entry: Representative,
  { prefix, reservations }: { prefix: string; reservations: Reservation[] },
): Membership => {
  const { weight } = entry;
  const source = sourceGrantOf(company, entry);
  const moved = movedGrantsOf(company, entry).at(-1);
  const { afterTerm, afterTermUntil, revokedAt } = grantTermOf(company, entry);
  const member: Membership = {
    person: documentOf(entry),
    ...grantValidityOf(company, entry),
    ...(afterTerm && {
      extension: {
        status: afterTerm === 'stays' ? 'in_force' : 'unconfirmed',
        to: validityOf({ until: afterTermUntil }).to,
      },
    }),
    ...(weight !== undefined && { weight }),
    ...(source && { source: { group: `${prefix}${roleId(source.role)}`, person: documentOf(source) } }),
    ...(moved && { seat: `${prefix}outorga-${(company.people ?? []).indexOf(moved) + 1}` }),
    ...(reservations.length > 0 && { reservations }),
  };
  return [revokedAt, renewalOf(company, entry)].reduce(
    (one, end) => (end ? endingBy(one, end) : one),
    member,
  );
};

/** Returns the suspensions of a person's other grants in the same role, each for as long as that grant lasts. */
const sharedSuspensionsOf = (company: Company, entry: Representative): Reservation[] =>
  entriesOf(company, documentOf(entry))
    .filter((other) => other.suspended && isSameGrant(entry, other) && !isNeverInForce(company, other))
    .filter((other) => paperOf(company, other) !== paperOf(company, entry))
    .flatMap((other) => {
      const [office] = officesOf([membershipOf(company, other, { prefix: '', reservations: [] })]);
      const suspensions = reservationsOf(other).filter((one) => one.kind === 'suspended');
      return office ? suspensions.map((suspension) => ({ ...suspension, ...datesOf(office) })) : [];
    });

/** Returns when an entry is in office, with any extension of its term. */
export const timeInOffice = (company: Company, entry: Representative): Span => {
  const term = grantTermOf(company, entry);
  return spanOf(validityOf(term.afterTerm ? { ...term, until: term.afterTermUntil } : term));
};

const undatedTerm = 'O prazo das procurações é limitado, e o cadastro não diz quando esta começou.';

const mayHaveLapsed = (company: Company, { instrument, from }: Representative): boolean =>
  chainOf(company, instrument).some((paper) => {
    const limit = longestTermOf(company, paper, from);
    return limit !== undefined && limit.lastDay === undefined;
  });

const forbiddenDelegation =
  'A procuração de origem veda o substabelecimento, que só vale se a empresa o ratificou.';

/** Whether a grant derives from a power of attorney that says "vedado substabelecer" (Código Civil, art. 667, § 3). */
export const isForbiddenDelegation = (company: Company, entry: Representative): boolean => {
  const above = delegationOf(company, entry)
    .flatMap((grant) => chainOf(company, grant.instrument).slice(grant === entry ? 1 : 0))
    .filter(isPowerOfAttorney);
  if (above.length === 0) return false;

  const { from, until } = termOf(company, entry);
  const isApproved = (fact: string): boolean => {
    const answers = (company.approvals ?? []).filter(
      (one) =>
        one.fact === fact &&
        (one.powers?.includes(grantingAct) ?? one.contract === undefined) &&
        overlap(daysOf(termOf(company, one)), { from, until: from }),
    );
    return answers.length > 0 && answers.every(({ holds }) => holds !== false);
  };

  return (company.rules ?? []).some(
    (rule) =>
      rule.forbid &&
      [rule.power].flat().includes(grantingAct) &&
      above.some(({ id }) => id === rule.instrument) &&
      overlap(daysOf(termOf(company, rule)), { from, until }) &&
      !rule.unless?.every(isApproved),
  );
};

/** Returns what binds a grant beside its own fields: its instruments' ceilings, and what other grants pass on to it. */
export const limitsOfGrant = (company: Company, entry: Representative): Reservation[] => [
  ...boundsOf(company, entry).flatMap(({ upTo }) =>
    upTo === undefined ? [] : [{ kind: 'value_limit' as const, maxCents: centsOf(upTo) }],
  ),
  ...movedGrantsOf(company, entry).flatMap(reservationsOf),
  ...sharedSuspensionsOf(company, entry),
  ...(mayHaveLapsed(company, entry) ? [{ kind: 'other' as const, text: undatedTerm }] : []),
  ...(isForbiddenDelegation(company, entry) ? [{ kind: 'other' as const, text: forbiddenDelegation }] : []),
];
