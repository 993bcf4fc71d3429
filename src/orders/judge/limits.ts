import type { QuorumInput } from '../../quorum/contract.ts';
import { actingIn, peopleOverLimit, type SignedAct } from '../decide/limit-charges.ts';
import type { OrderDecision } from '../model.ts';
import { type CheckDeps, decideAgain, type RedecidedOrder, type SignatureCheck } from './check-signatures.ts';

// The use of a limit per period changes with every order, so it decides an open order again in only two cases:
// somebody whom it blocked signs and has room, or somebody whom the order asks has no room left.

const asks = ({ parties }: OrderDecision, { party, id }: { party: number; id: string }): boolean =>
  parties[party]?.participants.some((person) => person.id === id && person.signer) ?? false;

/**
 * Whether a new signature is by somebody whom the stored decision does not ask, and who has room in three periods:
 * the decision's, the signature's and the present one. A new period alone therefore frees nobody.
 */
export const hasFreedSigner = async (
  deps: CheckDeps,
  checked: RedecidedOrder,
  check: SignatureCheck | null,
): Promise<boolean> => {
  const { signatures, participants, decision, decisionUses } = checked;
  if (!decisionUses) return false;

  const reported = signatures
    .filter(({ rejection }, index) => rejection === 'unconfirmed' && check?.rejections[index] !== 'no_power')
    .map(({ person }) => person);
  const withRoomNow = participants.filter(
    (person) => !person.signer && reported.includes(person.id) && asks(decision, person),
  );
  if (withRoomNow.length === 0) return false;

  const inOwnPeriod = await decideAgain(deps, { ...checked, uses: decisionUses });
  return withRoomNow.some((person) => asks(inOwnPeriod, person));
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
