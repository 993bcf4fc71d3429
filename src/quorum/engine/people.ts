import type {
  Operator,
  Person,
  PersonReason,
  PersonStatus,
  QuorumInput,
  Repair,
  Reservation,
  Validity,
} from '../contract.ts';
import { isForAct } from './rule-scope.ts';

export type PersonFacts = {
  readonly rank: number;
  readonly status: PersonStatus;
  readonly reasons: PersonReason[];
};

/**
 * Returns a person's status for the act, with all reasons. `isWithin` tests whether the decision's instant is
 * inside a validity interval.
 */
export const assessPerson = (
  { act, requiresChannelAccess }: QuorumInput,
  { reservations = [], operator }: Person,
  isWithin: (validity: Validity) => boolean,
): Omit<PersonFacts, 'rank'> => {
  const reasons: PersonReason[] = [];
  let status: PersonStatus = 'eligible';
  for (let index = 0; index < reservations.length; index++) {
    const reservation = reservations[index];
    if (!reservation || !isInForce(reservation, act, isWithin)) continue;
    const { kind } = reservation;
    reasons.push({ code: kind, reservation: index });
    if (kind !== 'other') status = 'blocked';
    else if (status === 'eligible') status = 'uncertain';
  }
  if (requiresChannelAccess) status = assessOperator(operator, reasons, status);
  return { status, reasons };
};

/**
 * Returns the fixes (repairs) that would make a person eligible: one per reason, in the same order. A
 * restriction that matches the act but does not block it, such as a high enough limit, needs no fix.
 */
export const repairsOf = (person: string, reasons: readonly PersonReason[]): Repair[] =>
  reasons.map((reason): Repair => {
    if ('reservation' in reason)
      return { person, action: 'lift_reservation', reservation: reason.reservation };
    switch (reason.code) {
      case 'operator_unknown':
        return { person, action: 'confirm_operator' };
      case 'operator_inactive':
        return { person, action: 'activate_operator' };
      default:
        return { person, action: 'grant_account_access' };
    }
  });

const assessOperator = (
  operator: Operator | null | undefined,
  reasons: PersonReason[],
  status: PersonStatus,
): PersonStatus => {
  if (!operator) {
    reasons.push({ code: 'operator_unknown' });
    return status === 'blocked' ? 'blocked' : 'uncertain';
  }
  if (!operator.active) reasons.push({ code: 'operator_inactive' });
  if (!operator.accountAccess) reasons.push({ code: 'no_account_access' });
  return operator.active && operator.accountAccess ? status : 'blocked';
};

/**
 * Whether a restriction on a person (reservation) matches the act and either blocks it or cannot be
 * interpreted.
 */
const isInForce = (
  reservation: Reservation,
  act: QuorumInput['act'],
  isWithin: (validity: Validity) => boolean,
): boolean => {
  // The dates are always read, because even one that does not affect this act limits how long the decision is
  // known to hold (`stableUntil`).
  const isOutside = reservation.kind === 'validity' && !isWithin(reservation);
  if (!isForAct(reservation, act)) return false;
  if (reservation.kind === 'value_limit')
    return act.amountCents !== null && act.amountCents > reservation.maxCents;
  return reservation.kind !== 'validity' || isOutside;
};
