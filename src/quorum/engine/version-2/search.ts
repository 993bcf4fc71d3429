import type { QuorumInput } from '../../contract.ts';
import { listCoalitions, namesOf } from '../bitmask/engine.ts';
import { solveProblem } from '../find.ts';
import type { Problem, SearchResult } from '../findings.ts';
import type { Arranged, Candidate, Reading } from './slots.ts';
import { arrange, isUsable } from './slots.ts';
import type { Standing } from './standing.ts';
import { statusOf } from './standing.ts';

/** The ids of a case's natural persons in sorted order, and each id's position (rank) in that order. */
export type Ranks = { readonly ids: readonly string[]; readonly rankOf: ReadonlyMap<string, number> };

export const rankPeople = ({ people }: QuorumInput): Ranks => {
  const ids = people
    .filter(({ company }) => !company)
    .map(({ id }) => id)
    .sort();
  return { ids, rankOf: new Map(ids.map((id, rank) => [id, rank])) };
};

/**
 * Returns the ranks (positions in id order) of the natural persons who may sign, given what `reading` assumes
 * about uncertain people and fixes.
 */
const signersIn = ({ people }: Standing, { ids }: Ranks, reading: Reading): number[] =>
  ids.flatMap((id, rank) =>
    isUsable(statusOf(people.get(id)?.hindrances ?? [], reading.repaired), reading) ? [rank] : [],
  );

/**
 * Converts a version 2 case into the input of the signer search that is shared with version 1. `reading` says
 * which uncertain people, missing facts and fixes to assume.
 */
export const toProblem = (
  standing: Standing,
  ranks: Ranks,
  { places }: Arranged,
  reading: Reading,
): Problem => ({
  people: ranks.ids.length,
  eligible: signersIn(standing, ranks, reading),
  uncertain: [],
  alternatives: places,
  signed: undefined,
  repairs: new Array(ranks.ids.length).fill(0),
  limit: 1,
});

/**
 * Returns the first set of people that may sign (coalition), given what `reading` assumes about uncertain
 * people, missing facts and fixes. If none is found, `answer` is 'no' when it is proven that none exists, and
 * 'unknown' otherwise.
 */
export const firstCoalition = (
  standing: Standing,
  ranks: Ranks,
  candidates: readonly Candidate[],
  reading: Reading,
): { answer: SearchResult; coalition: readonly string[] } => {
  const arranged = arrange(standing, candidates, reading, ranks.rankOf);
  const open: SearchResult = arranged.isWhole ? 'no' : 'unknown';
  if (arranged.places.length === 0) return { answer: open, coalition: [] };
  const problem = toProblem(standing, ranks, arranged, reading);
  const listed = listCoalitions(problem.people, problem.alternatives, problem.eligible);
  if (listed) {
    const [first] = listed;
    return first === undefined
      ? { answer: open, coalition: [] }
      : { answer: 'yes', coalition: namesOf(first, ranks.ids) };
  }
  const { byEligible, coalitions } = solveProblem(problem);
  const coalition = (coalitions.minimal[0] ?? []).map((rank) => ranks.ids[rank] ?? '');
  return { answer: byEligible === 'no' ? open : byEligible, coalition };
};
