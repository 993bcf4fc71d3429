import { assuming, conditionsOf } from '../../mandates/mandates.ts';
import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { rulesInPlay } from '../../quorum/quorum.ts';
import { powersOf, type Reading, statusOf } from '../decide/powers.ts';
import { maxListed } from '../decide/signers.ts';
import type { PartySufficiency, Signature } from '../decide/sufficiency.ts';

type Decide = (input: QuorumInput) => Promise<QuorumOutput>;

const combinationsWith = async (decide: Decide, input: QuorumInput, person: string): Promise<string[][]> => {
  const { verdict, coalitions } = await decide({ ...input, limit: maxListed });
  return verdict === 'quorum' ? coalitions.minimal.filter((set) => set.includes(person)) : [];
};

const isInDoubt = (reading: Reading, person: string): boolean =>
  statusOf(reading, person) === 'uncertain' ||
  (reading.output.memberships ?? []).some((one) => one.person === person && one.status === 'uncertain');

const mayHavePower = async (decide: Decide, { input: given }: Reading, person: string): Promise<boolean> => {
  const input = assuming(given);
  return powersOf({ input, output: await decide(input) }, person) !== null;
};

const hasUnreadClause = (input: QuorumInput): boolean =>
  rulesInPlay(input).some(({ coverage, effect }) => coverage === 'unknown' && effect !== 'forbid');

/** Returns the signer and their co-signers if only a review can put the signer in a combination, or else nobody. */
const dependentOnReview = async (decide: Decide, now: Reading, person: string): Promise<string[]> => {
  const { input } = now;
  if ((await combinationsWith(decide, input, person)).length > 0) return [];

  // A doubt about somebody else waits until that person signs.
  const conditions = conditionsOf(input).filter(({ kind }) => kind === 'fact' || isInDoubt(now, person));
  const sets = await combinationsWith(decide, assuming(input, conditions), person);
  if (sets.length > 0) return sets.flat();

  const holdsOffice = (powersOf(now, person) ?? []).length > 0;
  return holdsOffice && hasUnreadClause(input) ? [person] : [];
};

/**
 * Finds the signatures that help to complete a party only if a reviewer confirms a condition. Other people could
 * sign without it, so the decision itself asks no reviewer.
 * @returns the result with those signatures `unconfirmed`, and the people whose conditions the reviewer is asked about
 */
export const withConditionalSigners = async (
  decide: Decide,
  result: PartySufficiency,
  signatures: readonly Signature[],
  now: Reading,
): Promise<PartySufficiency & { toReview: string[] }> => {
  const hasConditions = conditionsOf(now.input).length > 0 || hasUnreadClause(now.input);
  if (result.completedAt || now.output.verdict !== 'quorum' || !hasConditions)
    return { ...result, toReview: [] };

  const rejections = [...result.rejections];
  const toReview = new Set<string>();
  for (const [index, { person, readings, isForParty }] of signatures.entries()) {
    if (!isForParty || rejections[index] === 'after_deadline') continue;

    const people = await dependentOnReview(decide, now, person);
    if (people.length === 0 || !(await mayHavePower(decide, readings.earlier, person))) continue;

    rejections[index] = 'unconfirmed';
    for (const one of people) toReview.add(one);
  }
  return { ...result, rejections, toReview: [...toReview] };
};
