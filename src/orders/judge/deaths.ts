import { isDeepStrictEqual } from 'node:util';
import { isAfterDeath } from '../../mandates/mandates.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { actingIn } from '../decide/limit-charges.ts';
import { type Actor, type OrderParty, partiesOf } from '../model.ts';
import { type OrderChange, withEvent } from './change.ts';
import type { CheckDeps, SignatureCheck } from './check-signatures.ts';
import type { OrderToJudge } from './snapshot.ts';

/** Returns the indexes of the parties who died before the order was complete. */
export const findDeadParties = ({ order, facts, signing, deceasedParties }: OrderToJudge): number[] => {
  const diedWhileOpen = ({ document, index }: OrderParty): boolean => {
    const { alive, diedOn } = facts.records?.get(document) ?? {};
    if (alive) return false;
    if (!signing.endedAt) return alive === false;
    return diedOn ? diedOn <= dayInBrazil(signing.endedAt) : deceasedParties.includes(index);
  };

  return partiesOf(order.request)
    .filter(diedWhileOpen)
    .map(({ index }) => index);
};

/**
 * Notes the dead parties in the order's timeline, if they have changed. Their earlier signatures stand, but the lender
 * must know before paying out.
 */
export const withDeathsNoted = (change: OrderChange, recheck: OrderToJudge & Actor): OrderChange => {
  const parties = findDeadParties(recheck);
  if (isDeepStrictEqual(parties, recheck.deceasedParties)) return change;

  return withEvent(change, { type: 'deaths_noted', parties }, recheck);
};

/** Returns the ids of those who had died before a rejected signature that they, or their sub-delegate, made. */
export const findDeadSigners = (
  { idOf }: CheckDeps,
  { facts, inputs, signatures }: OrderToJudge,
  { rejections }: SignatureCheck,
): string[] => {
  const rejected = signatures.filter((_, index) => rejections[index] !== null);
  const actsFor = (signer: string, id: string): boolean =>
    inputs.some((input) => actingIn(JSON.parse(input) as QuorumInput, [signer]).includes(id));

  return [...facts.contacts]
    .filter(([cpf, { diedOn }]) =>
      rejected.some(({ person, signedAt }) => isAfterDeath(diedOn, signedAt) && actsFor(person, idOf(cpf))),
    )
    .map(([cpf]) => idOf(cpf));
};
