import { joinCombinations } from '../../quorum/quorum.ts';
import { byParty, decisionsByParty, type OrderParty, type PartyDecision } from '../model.ts';

const joinActs = (acts: PartyDecision[]): PartyDecision[] => {
  if (acts.length === 1) return acts;

  const hasQuorum = acts.every(({ verdict }) => verdict === 'quorum');
  const lists = acts.map(({ remaining, output }) => remaining ?? output.coalitions);
  const joint = joinCombinations(hasQuorum ? lists.map(({ minimal }) => minimal) : []);

  const isShortened =
    !joint.totalExact ||
    lists.some(({ minimal, total, totalExact }) => !totalExact || total > minimal.length);
  if (hasQuorum && isShortened) return acts.map((act) => ({ ...act, joint }));

  const asked = new Set(
    acts.flatMap(({ participants }) => participants.filter(({ signer }) => signer).map(({ id }) => id)),
  );
  const needed = new Set(joint.minimal.filter((set) => set.every((id) => asked.has(id))).flat());

  return acts.map((act) => ({
    ...act,
    joint,
    participants: act.participants.map((one) => ({ ...one, signer: one.signer && needed.has(one.id) })),
  }));
};

/**
 * Asks only those who are in a combination for all of their party's acts. If a list of combinations is shortened,
 * everybody who may sign one of the acts is asked. No verdict depends on these lists.
 */
export const withJointSigners = (acts: readonly PartyDecision[]): PartyDecision[] =>
  decisionsByParty(acts)
    .flatMap(joinActs)
    .sort((one, other) => one.party.index - other.party.index);

const maxMissing = 5;

/** Returns the parties that are not complete, each with sets of people who would complete all of its acts. */
export const missingSigners = (
  acts: readonly OrderParty[],
  checks: readonly { sufficient: boolean; completions: string[][] }[],
): { party: number; anyOf: string[][] }[] =>
  byParty(acts, checks).flatMap((own, party) => {
    const open = own.filter(({ sufficient }) => !sufficient).map(({ completions }) => completions);
    return open.length === 0 ? [] : [{ party, anyOf: joinCombinations(open).minimal.slice(0, maxMissing) }];
  });
