import type { Approval } from '../../partners/contract.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { joinCombinations } from '../../quorum/quorum.ts';
import { conditionKey } from './conditions.ts';
import { type SigningRow, signersOfAct } from './signing.ts';

/** One act of a contract, as the engine's input, with the approvals on record. */
export type AskedAct = { input: QuorumInput; approvals: readonly Approval[] };

export type JointSigners = Pick<SigningRow, 'outcome' | 'combinations' | 'subjectTo'> & { isWhole: boolean };

const worstFirst = ['forbidden', 'nobody', 'needs_review', 'needs_approval', 'quorum'] as const;

const waysOf = ({ combinations, subjectTo }: JointSigners): SigningRow['subjectTo'] => [
  { conditions: [], combinations },
  ...subjectTo,
];

type Way = SigningRow['subjectTo'][number];

/** Removes the combinations that another way gives with fewer people or conditions, or that an earlier way repeats. */
const withoutRedundantSets = (way: Way, position: number, ways: readonly Way[]): Way => {
  const demandsOf = ({ conditions }: Way, set: string[]): Set<string> =>
    new Set([...conditions.map(conditionKey), ...set]);
  const isRedundant = (own: Set<string>): boolean =>
    ways.some(
      (other, index) =>
        index !== position &&
        other.combinations.some((set) => {
          const demands = demandsOf(other, set);
          return [...demands].every((one) => own.has(one)) && (demands.size < own.size || index < position);
        }),
    );

  return { ...way, combinations: way.combinations.filter((set) => !isRedundant(demandsOf(way, set))) };
};

const join = (one: JointSigners, other: JointSigners): JointSigners => {
  const { minimal, total, totalExact } = joinCombinations([one.combinations, other.combinations]);
  const isNew = (set: string[]): boolean => !minimal.some((known) => known.every((id) => set.includes(id)));

  const pairs = waysOf(one).flatMap((first) => waysOf(other).map((second) => [first, second]));
  const subjectTo = pairs
    .map((ways) => ({
      conditions: [
        ...new Map(ways.flatMap((way) => way.conditions).map((each) => [conditionKey(each), each])).values(),
      ],
      combinations: joinCombinations(ways.map((way) => way.combinations)).minimal.filter(isNew),
    }))
    .map(withoutRedundantSets)
    .filter(({ combinations }) => combinations.length > 0);
  return {
    outcome:
      worstFirst.indexOf(one.outcome) < worstFirst.indexOf(other.outcome) ? one.outcome : other.outcome,
    combinations: minimal,
    subjectTo,
    isWhole: one.isWhole && other.isWhole && totalExact && total === minimal.length,
  };
};

/** Returns who may sign a contract that has all of these acts. */
export const jointSigners = (acts: readonly AskedAct[]): JointSigners =>
  acts
    .map(({ input, approvals }): JointSigners => {
      const { outcome, combinations, subjectTo, total } = signersOfAct(input, approvals);
      return { outcome, combinations, subjectTo, isWhole: total === combinations.length };
    })
    .reduce(join);
