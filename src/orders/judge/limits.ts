import type { QuorumInput } from '../../quorum/contract.ts';
import { actingIn, peopleOverLimit, type SignedAct } from '../decide/limit-charges.ts';
import { limitedCompanies } from '../decide/period-limits.ts';
import type { OrderDecision } from '../model.ts';
import { type CheckDeps, decideAgain, type RedecidedOrder, type SignatureCheck } from './check-signatures.ts';

// The use of a limit per period changes with every order, so it decides an open order again in only two cases:
// somebody whom it blocked signs and has room, or somebody whom the order asks has no room left.

const asks = ({ parties }: OrderDecision, { party, id }: { party: number; id: string }): boolean =>
  parties[party]?.participants.some((person) => person.id === id && person.signer) ?? false;

/**
 * Whether a new signature is by somebody whom the stored decision does not ask, and the current one does. One that
 * had no room in its own period reserves nothing in this one.
 */
export const hasFreedSigner = (
  { facts, signatures, participants, decision }: RedecidedOrder,
  check: SignatureCheck | null,
): boolean => {
  if (limitedCompanies(facts).length === 0) return false;

  const reported = signatures
    .filter(({ rejection }, index) => rejection === 'unconfirmed' && check?.rejections[index] !== 'no_power')
    .map(({ person }) => person);
  return participants.some(
    (person) => !person.signer && reported.includes(person.id) && asks(decision, person),
  );
};

/** Returns the people whose limits no longer cover what the order reserved for its signers. */
export const exhaustedLimits = async (deps: CheckDeps, checked: RedecidedOrder): Promise<string[]> => {
  const { priorUses, participants, signing } = checked;
  if (!priorUses || signing.hold) return [];

  const decision = await decideAgain(deps, { ...checked, uses: priorUses });
  const lost = participants.filter((person) => person.signer && !asks(decision, person)).map(({ id }) => id);
  if (lost.length === 0) return [];

  const charged = decision.parties.flatMap(({ input }) => actingIn(JSON.parse(input) as QuorumInput, lost));
  return peopleOverLimit(decision).filter((person) => charged.includes(person));
};

/** Whether these signatures may use a part of a limit that other orders have reserved or used. */
export const mayDisplaceOthers = (
  decision: OrderDecision,
  acts: readonly SignedAct[],
  charged: readonly string[],
): boolean =>
  acts.some(({ isAsked }) => !isAsked) ||
  peopleOverLimit(decision).some((person) => charged.includes(person));
