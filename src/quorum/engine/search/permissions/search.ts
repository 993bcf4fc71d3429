import type { QuorumInput, QuorumOutput, Requirement } from '../../../contract.ts';
import type { Arranged, Candidate, Reading } from '../../eligibility/slots.ts';
import { arrange, candidatesOf, isUsable, readRequirement, STRICT } from '../../eligibility/slots.ts';
import type { MembershipStanding, Standing } from '../../eligibility/standing.ts';
import { statusOf } from '../../eligibility/standing.ts';
import { listCoalitions, namesOf } from '../bitmask/engine.ts';
import { type Findings, PROVABLE, type Problem, type SearchResult } from '../findings.ts';
import { solveProblem } from '../solve.ts';

/** The ids of a case's natural persons in sorted order, and each id's position (rank) in that order. */
export type Ranks = { readonly ids: readonly string[]; readonly rankOf: ReadonlyMap<string, number> };

/** Whether eligible people satisfy an alternative, or would without its pairs or without the restrictions. */
export type Examined = {
  readonly satisfied: boolean;
  readonly satisfiedButForPairs: boolean;
  readonly isRestricted?: boolean;
};

/** The result of the strict search for the party's coalitions. */
export type Found = Pick<
  QuorumOutput,
  'coalitions' | 'indispensable' | 'toleratedAbsences' | 'signed' | 'inexact'
> & {
  readonly answer: SearchResult;
  readonly examine: (candidate: number) => Examined;
};

/** How a contract version finds coalitions. The verdict follows from these in the same way in versions 2 and 3. */
export type Search = {
  /** Finds one coalition of the party, or of a company that represents it. */
  readonly first: (
    company: string | undefined,
    reading: Reading,
  ) => { answer: SearchResult; coalition: readonly string[] };
  /** Returns the party's first coalition in list order, given one of them. Absent if `first` finds that one. */
  readonly firstListed?: (reading: Reading, known: readonly string[]) => readonly string[];
  readonly all: (candidates: readonly Candidate[]) => Found;
  /** Returns the registered members that a requirement counts, and the number or weight that it needs. */
  readonly count: (
    candidate: Candidate,
    requirement: Requirement,
  ) => { members: readonly MembershipStanding[]; size: number; need: number };
};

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
const toProblem = (standing: Standing, ranks: Ranks, { places }: Arranged, reading: Reading): Problem => ({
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
const firstCoalition = (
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

/** Converts the lists of a search from ranks to ids. */
export const named = (findings: Findings, { ids }: Ranks): Omit<Found, 'answer' | 'examine'> => {
  const idsOf = (set: readonly number[]): string[] => set.map((rank) => ids[rank] ?? '');
  const { coalitions, indispensable, toleratedAbsences, signed, inexact } = findings;
  return {
    coalitions: { ...coalitions, minimal: coalitions.minimal.map(idsOf) },
    indispensable: idsOf(indispensable),
    toleratedAbsences,
    signed: signed && { ...signed, completions: signed.completions.map(idsOf) },
    inexact: [...inexact],
  };
};

const findAll = (standing: Standing, ranks: Ranks, candidates: readonly Candidate[]): Found => {
  const { signed, limit } = standing.input;
  const arranged = arrange(standing, candidates, STRICT, ranks.rankOf);
  const findings = solveProblem({
    ...toProblem(standing, ranks, arranged, STRICT),
    signed: signed?.map((id) => ranks.rankOf.get(id) ?? 0),
    limit: limit ?? 50,
  });

  const answer = findings.byEligible === 'no' && !arranged.isWhole ? 'unknown' : findings.byEligible;
  const lists = named(findings, ranks);
  const isUnproven = answer === 'unknown' || !arranged.isWhole;
  return {
    ...lists,
    ...(isUnproven && {
      coalitions: { ...lists.coalitions, totalExact: false },
      indispensable: [],
      inexact: PROVABLE.filter((field) => field !== 'signed' || signed),
    }),
    answer,
    // An alternative with weights or companies was expanded into several variants.
    examine: (candidate) => {
      const variants = findings.alternatives.filter((_, at) => arranged.origin[at] === candidate);
      return {
        satisfied: variants.some(({ satisfied }) => satisfied),
        satisfiedButForPairs: variants.some(({ satisfiedButForPairs }) => satisfiedButForPairs),
      };
    },
  };
};

/** The search of version 2, which reduces weights and companies to plain requirements for the search of version 1. */
export const openPermissionSearch = (standing: Standing, ranks: Ranks): Search => ({
  first: (company, reading) => firstCoalition(standing, ranks, candidatesOf(standing, company), reading),
  all: (candidates) => findAll(standing, ranks, candidates),
  count: ({ alternative }, requirement) => readRequirement(standing, requirement, alternative, STRICT),
});
