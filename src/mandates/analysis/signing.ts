import type { Approval } from '../../partners/contract.ts';
import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { checkSigners, decideUnhashed, factsInPlay, namesIn } from '../../quorum/quorum.ts';
import { type ActKind, actsOf, type Budget, mergeAmountRanges, withAllFacts } from '../model/acts.ts';
import { approvalOfFact } from '../model/approval-terms.ts';
import { caseFor } from '../model/quorum-case.ts';
import { contains, spanOf } from '../model/terms.ts';
import { assuming, type Condition, conditionsOf } from './conditions.ts';
import { openReduction } from './reduce.ts';

/** Who may sign one kind of act. People are identified by their ids in the quorum input. */
export type SigningRow = ActKind & {
  outcome: 'quorum' | 'needs_approval' | 'needs_review' | 'forbidden' | 'nobody';
  combinations: string[][];
  total: number;
  /** Further signer combinations that become valid once the approvals in `needs` are recorded. */
  conditional: string[][];
  needs: string[];
  /** Further signer combinations, grouped by what a reviewer must confirm for them. */
  subjectTo: { conditions: Condition[]; combinations: string[][] }[];
};

/**
 * Whether a company is left without signers: at least one act has the outcome `nobody`, and no act can be signed, even
 * with an approval or a review.
 */
export const hasNoSigners = (
  rows: readonly { outcome: SigningRow['outcome']; subjectTo: readonly unknown[] }[],
): boolean =>
  rows.some(({ outcome }) => outcome === 'nobody') &&
  rows.every(
    ({ outcome, subjectTo }) =>
      outcome !== 'quorum' && outcome !== 'needs_approval' && subjectTo.length === 0,
  );

const listed = 20;
const searched = 200;

const valid = ({ verdict, coalitions }: Pick<QuorumOutput, 'verdict' | 'coalitions'>): string[][] =>
  verdict === 'quorum' ? coalitions.minimal : [];

const verdictOf = ({
  verdict,
  reasons,
}: Pick<QuorumOutput, 'verdict' | 'reasons'>): SigningRow['outcome'] => {
  if (verdict === 'no_quorum') return reasons.includes('forbidden') ? 'forbidden' : 'nobody';
  return verdict === 'quorum' ? 'quorum' : 'needs_review';
};

/** Returns the conditions without which these people do not suffice. */
const conditionsFor = (input: QuorumInput, open: readonly Condition[], signed: string[]): Condition[] => {
  const suffices = (conditions: readonly Condition[]): boolean =>
    checkSigners(assuming(input, conditions), signed);
  if (suffices([])) return [];

  return open.reduce(
    (needed, condition) => {
      const others = needed.filter((one) => one !== condition);
      return suffices(others) ? others : needed;
    },
    [...open],
  );
};

const subjectToReview = (input: QuorumInput, isNew: (set: string[]) => boolean): SigningRow['subjectTo'] => {
  const open = conditionsOf(input);
  if (open.length === 0) return [];

  const found = valid(decideUnhashed({ ...assuming(input), limit: searched }))
    .filter(isNew)
    .values()
    .map((set) => ({ set, conditions: conditionsFor(input, open, set) }))
    .filter(({ conditions }) => conditions.length > 0)
    .take(listed)
    .toArray();
  return [...Map.groupBy(found, ({ conditions }) => JSON.stringify(conditions)).values()].map((same) => ({
    conditions: same[0]?.conditions ?? [],
    combinations: same.map(({ set }) => set),
  }));
};

const outcomeOf = (input: QuorumInput): Omit<SigningRow, keyof ActKind> => {
  const decided = decideUnhashed(input);
  const combinations = valid(decided);
  const named = input.facts?.length ? factsInPlay(input) : [];
  const approved = named.length > 0 ? decideUnhashed(withAllFacts(input)) : decided;
  const isNew = (set: readonly string[]) =>
    !combinations.some((known) => known.every((id) => set.includes(id)));
  const conditional = valid(approved).filter(isNew);
  const needs =
    conditional.length > 0 ? (input.facts ?? []).filter(({ id, holds }) => !holds && named.includes(id)) : [];
  const outcome =
    decided.verdict !== 'quorum' && conditional.length > 0 ? 'needs_approval' : verdictOf(decided);
  const total = decided.verdict === 'quorum' ? decided.coalitions.total : 0;
  const subjectTo = subjectToReview(input, isNew);
  return {
    outcome,
    combinations,
    total,
    conditional,
    needs: needs.map(({ id, text }) => text ?? id),
    subjectTo,
  };
};

/** Returns the entries in force for a table, which speaks of every contract: a refusal of one counts, an approval of one does not. */
const forAnyContract = (approvals: readonly Approval[], at: string): Approval[] =>
  approvals
    .filter((one) => 'fact' in one && (one.contractId === null || !one.holds))
    .filter((one) => contains(spanOf(one), Date.parse(at)))
    .map((one) => ({ ...one, contractId: null }));

/** Confirms the facts that are approved for the input's act. */
const withApproved = (input: QuorumInput, approvals: readonly Approval[]): QuorumInput => {
  const order = { request: input.act, at: new Date(input.at) };
  const facts = input.facts?.map((fact) =>
    fact.holds === null && approvalOfFact(approvals, fact.id, order)?.holds ? { ...fact, holds: true } : fact,
  );
  return { ...input, facts };
};

/** Returns who may sign the input's own act. */
export const signersOfAct = (
  input: QuorumInput,
  recorded: readonly Approval[],
): Omit<SigningRow, keyof ActKind> =>
  outcomeOf({ ...withApproved(input, forAnyContract(recorded, input.at)), limit: searched });

/** Returns who may sign what, up to how much and with whom, at the instant `input.at`. */
export const signingTable = (
  input: QuorumInput,
  budget: Budget,
  recorded: readonly Approval[] = [],
): SigningRow[] => {
  const approvals = forAnyContract(recorded, input.at);
  // An approval's powers and ceiling divide acts as a rule's do.
  const scopes = approvals.flatMap(({ id, powers, maxCents }): QuorumInput['rules'] =>
    (powers ?? ['*']).map((power) => ({
      id,
      power,
      band: { minCents: 0, maxCents: maxCents === null ? null : maxCents + 1 },
      version: 0,
      coverage: 'complete',
    })),
  );

  // A row names the facts of every procuração, so an input with facts stays whole.
  const reduce = input.facts?.length ? undefined : openReduction([input]);
  const rows = [];
  for (const { kind, act } of actsOf([{ ...input, rules: [...input.rules, ...scopes] }])) {
    if (!budget.hasTime()) break;

    const order = reduce?.(act).cases[0] ?? caseFor(input, act);
    rows.push({
      kind,
      outcome: outcomeOf({ ...withApproved(order, approvals), limit: listed }),
    });
  }
  return mergeAmountRanges(rows);
};

const prospects = { no_quorum: 0, undetermined: 1, quorum: 2 };

/** An instant at which the verdict for some acts of a power gets worse. A null power stands for all unnamed ones. */
export type QuorumLoss = { at: string; power: string | null };

/**
 * Returns where, among `ends`, the quorum verdict for an act gets worse: from quorum to undetermined (needs review), or
 * from either to no quorum.
 */
export const lossesByPower = (input: QuorumInput, ends: readonly string[], budget: Budget): QuorumLoss[] => {
  if (ends.length === 0) return [];

  const reduce = openReduction([withAllFacts(input)]);
  const moments = ends.map((at) => ({ at, time: Date.parse(at), justBefore: Date.parse(at) - 1_000 }));
  const losses: QuorumLoss[] = [];
  for (const { kind, act } of actsOf([input])) {
    if (!budget.hasTime()) {
      return losses;
    }

    const reduced = reduce(act);
    const prospectAt = (instant: string): number =>
      prospects[decideUnhashed({ ...(reduced.at(instant).cases[0] as QuorumInput), limit: 1 }).verdict];

    // The verdict changes only when a date of this act's own rules or signers passes.
    const dates = namesIn(reduced.withoutSpare(), ['from', 'to']).map((date) => Date.parse(date));

    for (const { at, time, justBefore } of moments) {
      const passesDate = dates.some((date) => justBefore <= date && date <= time);
      const isKnown = losses.some((known) => known.at === at && known.power === kind.power);
      if (!passesDate || isKnown) {
        continue;
      }
      if (!budget.hasTime()) {
        return losses;
      }

      const after = prospectAt(at);
      if (after < prospects.quorum && after < prospectAt(new Date(justBefore).toISOString())) {
        losses.push({ at, power: kind.power });
      }
    }
  }
  return losses;
};

/** Returns the instants among `ends` at which some act loses its quorum. */
export const quorumLosses = (input: QuorumInput, ends: readonly string[], budget: Budget): string[] => {
  const losses = lossesByPower(input, ends, budget);
  return ends.filter((end) => losses.some(({ at }) => at === end));
};
