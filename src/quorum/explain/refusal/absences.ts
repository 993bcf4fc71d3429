import type { MembershipReason, PersonReason } from '../../contract.ts';
import { inPlayOf } from '../../engine/eligibility/in-play.ts';
import { compareTexts } from '../../engine/rule-scope.ts';
import { type Facts, isDeceased, membershipOf, reservationOf, returnOf, revocationText } from '../facts.ts';
import { isOfAttorneys } from '../row-wording.ts';
import { papersWithoutAct } from '../rule-sentence.ts';
import type { Scene } from '../scene.ts';
import type { ExplainedReservation } from '../upheld.ts';
import type { Cause } from './cause.ts';

// Maps the engine's reasons why a person cannot sign to more specific causes for users. For example, the engine's
// `ended` may be a revocation, the end of a term or a leave of absence.

/** Somebody whom a rule would count, and why they cannot sign. */
export type Absence = { person: string; cause: Cause };

/** A possible signer. `group` is the group through which a rule counts them, and is unset if the rule names them. */
type Holder = { person: string; group?: string };

const endCause = (facts: Facts, { person, group }: Holder, at: string): Cause => {
  if (revocationText(facts, person, at)) return { code: 'revoked', at };
  return {
    code: group !== undefined && isOfAttorneys(facts.group(group)) ? 'grant_ended' : 'term_ended',
    at,
  };
};

const reservationCause = (
  facts: Facts,
  holder: Holder,
  reservation: ExplainedReservation,
): Cause | undefined => {
  switch (reservation.kind) {
    case 'value_limit':
    case 'period_limit':
      return { code: reservation.kind, maxCents: reservation.maxCents };
    case 'validity':
      return reservation.to != null && compareTexts(reservation.to, facts.input.at) <= 0
        ? endCause(facts, holder, reservation.to)
        : { code: 'not_begun', at: reservation.from ?? '' };
    case 'suspended':
      return { code: isDeceased(facts, holder.person) ? 'deceased' : 'suspended' };
    case 'upheld':
      return { code: 'upheld' };
    case 'other':
      return undefined;
  }
};

const membershipCause = (
  facts: Facts,
  holder: Required<Holder>,
  reason: MembershipReason,
): Cause | undefined => {
  if ('reservation' in reason)
    return reservationCause(facts, holder, reservationOf(facts, holder, reason.reservation));
  if (reason.code === 'source' || reason.code === 'not_granted') return { code: reason.code };

  const start = returnOf(facts, holder.group, holder.person);
  if (reason.code === 'not_begun') return { code: 'not_begun', at: start ?? '' };
  if (reason.code !== 'ended') return undefined;

  const term = membershipOf(facts, holder.group, holder.person);
  const ended = endCause(facts, holder, (term?.extension ?? term)?.to ?? '');
  return start && ended.code !== 'revoked' ? { code: 'on_leave', at: start } : ended;
};

const personCause = (facts: Facts, holder: Holder, reason: PersonReason): Cause | undefined => {
  if ('reservation' in reason)
    return reservationCause(
      facts,
      holder,
      reservationOf(facts, { person: holder.person }, reason.reservation),
    );
  return reason.code === 'operator_unknown' || reason.code === 'company_undetermined'
    ? undefined
    : { code: reason.code };
};

/** Returns a function that says why a person cannot sign, or undefined if they can sign or only need a review. */
export const causeFinder = (scene: Scene): ((holder: Holder) => Cause | undefined) => {
  const { input, output, full, party } = scene;
  const isBlocked = ({ status }: { status: string }): boolean => status === 'blocked';
  const people = new Map(output.people.filter(isBlocked).map((one) => [one.id, one.reasons]));
  const memberships = new Map(
    full.memberships?.filter(isBlocked).map((one) => [`${one.group} ${one.person}`, one.reasons]),
  );

  const withoutAct = papersWithoutAct(inPlayOf(input));
  const notGranted = new Set(
    input.groups.filter(({ under }) => under?.some((id) => withoutAct.has(id))).map(({ id }) => id),
  );

  // An order may select its signers. Report "not chosen" or "declined" as a cause only if the company would have a
  // quorum with all its signers available.
  const chosen = output.verdict === 'quorum' ? party.chosen : undefined;
  const leftOut = new Set(
    input.people.filter(({ id, company }) => !company && chosen?.includes(id) === false).map(({ id }) => id),
  );

  return (holder) => {
    const { person, group = '' } = holder;
    const [cause] = [
      ...(memberships.get(`${group} ${person}`) ?? []).flatMap(
        (one) => membershipCause(scene, { person, group }, one) ?? [],
      ),
      ...(people.get(person) ?? []).flatMap((one) => personCause(scene, holder, one) ?? []),
    ];

    if (cause) return cause;
    if (notGranted.has(group)) return { code: 'not_granted' };
    if (leftOut.has(person)) return { code: party.declined?.includes(person) ? 'declined' : 'not_chosen' };
    return undefined;
  };
};

export const isByChoice = ({ cause: { code } }: Absence): boolean =>
  code === 'declined' || code === 'not_chosen';

/**
 * Returns a sort key that puts the most relevant missing signers first. People who declined or were not chosen lead.
 * Dated causes rank by distance from the decision: a term that ended yesterday precedes one that ended last year.
 */
export const remoteness = ({ input }: Facts, absence: Absence): number => {
  const { cause } = absence;
  if (isByChoice(absence)) return cause.code === 'declined' ? -2 : -1;
  return 'at' in cause ? Math.abs(Date.parse(cause.at) - Date.parse(input.at)) || 0 : 0;
};
