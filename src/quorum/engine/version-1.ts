import type { Verdict, VerdictReason } from '../contract.ts';
import { describeAlternative } from './alternatives.ts';
import { type PersonFacts, repairsOf } from './people.ts';
import type { Prepared } from './prepare.ts';
import { assessRules, type RuleFacts } from './rules.ts';
import type { Findings, Problem } from './search/findings.ts';
import { solveProblem } from './search/solve.ts';
import type { Decision } from './verdict.ts';

/**
 * The engine version written into every version 1 decision. It must change if any input would get a different
 * output.
 */
const ENGINE_VERSION = '1';

/**
 * Decides a prepared input. An input can be prepared once and decided repeatedly, with the same result.
 * `find` selects the search algorithm, which does not affect exact results.
 */
export const decidePrepared = (prepared: Prepared, find = solveProblem): Decision => {
  const { ids, input, people } = prepared;
  const rules = assessRules(prepared);
  const problem = toProblem(prepared, rules);
  const findings = find(problem);
  const isEligible = newEligibility(problem);
  const named = (ranks: readonly number[]): string[] => idsOf(prepared, ranks);
  return {
    ...concludeVerdict(prepared, rules, findings),
    coalitions: { ...findings.coalitions, minimal: findings.coalitions.minimal.map(named) },
    indispensable: named(findings.indispensable),
    toleratedAbsences: findings.toleratedAbsences,
    ...(findings.signed && {
      signed: { ...findings.signed, completions: findings.signed.completions.map(named) },
    }),
    people: people.map(({ status, reasons }, index) => ({
      id: input.people[index]?.id ?? '',
      status,
      reasons,
    })),
    alternatives: rules.alternatives.map((alternative, index) =>
      describeAlternative(alternative, findings.alternatives[index] ?? UNSATISFIED, isEligible),
    ),
    nearest: findings.nearest.map((way) => ({
      repairs: way.people.flatMap((rank) => repairsFor(rank, ids, people)),
      coalition: named(way.coalition),
    })),
    stableUntil: prepared.stableUntil,
    inexact: [...findings.inexact],
    engineVersion: ENGINE_VERSION,
  };
};

const idsOf = ({ ids }: Prepared, ranks: readonly number[]): string[] => {
  const named: string[] = [];
  for (let i = 0; i < ranks.length; i++) named.push(ids[ranks[i] ?? 0] ?? '');
  return named;
};

const UNSATISFIED = { satisfied: false, satisfiedButForPairs: false, filled: false };

const toProblem = ({ people, signed, limit }: Prepared, { alternatives }: RuleFacts): Problem => {
  const repairs: number[] = new Array(people.length).fill(0);
  const eligible: number[] = [];
  const uncertain: number[] = [];
  for (const { rank, status, reasons } of people) {
    repairs[rank] = reasons.length;
    if (status === 'eligible') eligible.push(rank);
    else if (status === 'uncertain') uncertain.push(rank);
  }
  return { people: people.length, eligible, uncertain, alternatives, signed, repairs, limit };
};

const newEligibility = ({ people, eligible }: Problem): ((rank: number) => boolean) => {
  const flags = new Uint8Array(people);
  for (const rank of eligible) flags[rank] = 1;
  return (rank) => flags[rank] === 1;
};

const repairsFor = (
  rank: number,
  ids: readonly string[],
  people: readonly PersonFacts[],
): ReturnType<typeof repairsOf> => {
  const facts = people.find((person) => person.rank === rank);
  return repairsOf(ids[rank] ?? '', facts?.reasons ?? []);
};

/**
 * Determines the verdict by the ordered steps in `docs/reference/quorum-contract.md`, and lists every reason
 * whose condition holds.
 */
const concludeVerdict = (
  prepared: Prepared,
  rules: RuleFacts,
  findings: Pick<Findings, 'byEligible' | 'byEligibleAndUncertain'>,
): { verdict: Verdict; reasons: VerdictReason[] } => {
  const reasons: VerdictReason[] = [];
  const isUnavailable = (prepared.input.unavailable ?? []).length > 0;
  if (rules.forbidden) reasons.push('forbidden');
  if (isUnavailable) reasons.push('source_unavailable');
  if (rules.unreadRestriction) reasons.push('unread_restriction');
  const isBarred = reasons.length > 0;
  const open = findings.byEligible === 'yes' ? [] : openReasons(rules, findings);
  reasons.push(...open);

  let verdict: Verdict = 'undetermined';
  if (rules.forbidden) verdict = 'no_quorum';
  else if (!isBarred && findings.byEligible === 'yes') verdict = 'quorum';
  else if (!isBarred && (open.includes('no_rule') || open.includes('not_enough_people')))
    verdict = 'no_quorum';
  return { verdict, reasons };
};

/** Returns the reasons why the eligible people satisfy no alternative. */
const openReasons = (
  rules: RuleFacts,
  findings: Pick<Findings, 'byEligible' | 'byEligibleAndUncertain'>,
): VerdictReason[] => {
  // A search that exhausted its budget proves nothing, so no other reason can be given.
  if (findings.byEligible === 'unknown') return ['too_complex'];
  const reasons: VerdictReason[] = [];
  if (findings.byEligibleAndUncertain === 'yes') reasons.push('uncertain_people');
  if (rules.unreadRule) reasons.push('unread_rule');
  if (rules.noRule) reasons.push('no_rule');
  if (findings.byEligibleAndUncertain === 'unknown') reasons.push('too_complex');
  return reasons.length > 0 ? reasons : ['not_enough_people'];
};
