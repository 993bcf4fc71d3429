import { covers } from '../../mandates/mandates.ts';
import type { Approval } from '../../partners/contract.ts';
import type { QuorumInput, Rule } from '../../quorum/contract.ts';
import { factsInPlay, namesIn } from '../../quorum/quorum.ts';
import type { Act } from '../request/request.ts';
import type { OrderFacts, PartyFacts } from './facts.ts';

// An approval has no identity that outlives an edit of its company's record. A use therefore names only the company and
// the fact, and is assigned anew to the approvals on record each time. A raised ceiling thus keeps its uses, and an
// approval that starts later has none.

/** What one act of an order takes from the ceiling of a company's approvals of a fact. */
export type ApprovalUse = {
  orderKey: string;
  company: string;
  fact: string;
  power: string;
  /** Set only if the approval is for this contract. */
  contractId: string | null;
  amountCents: number;
  at: Date;
};

type FactApproval = Extract<Approval, { fact: string }>;

/** An approval whose ceiling all the orders that rest on it share. */
type Shared = FactApproval & Required<Pick<FactApproval, 'sharedCeiling'>> & { maxCents: number };

type Request = Pick<Act, 'amountCents' | 'contractId'>;

/** An order, with the uses of the approvals that it may rest on, oldest first. */
export type Claimant = {
  orderKey: string;
  request: Request;
  approvalUses?: readonly ApprovalUse[] | undefined;
};

export const isShared = (approval: Approval): approval is Shared => 'sharedCeiling' in approval;

/** Returns the approvals of a party. A stored mandate's powers already have those of its record. */
export const approvalsOfParty = ({
  powers,
  approvals = [],
}: Pick<PartyFacts, 'powers' | 'approvals'>): Approval[] => {
  const ofPowers = typeof powers === 'object' ? powers?.approvals : undefined;
  return ofPowers ? [...ofPowers, ...approvals.filter((one) => !isShared(one))] : [...approvals];
};

const isInBand = ({ band }: Pick<Rule, 'band'>, amountCents: number): boolean =>
  (band?.minCents ?? 0) <= amountCents && amountCents < (band?.maxCents ?? Infinity);

/** Returns the companies whose shared ceilings an order may use; nearly always none. */
export const approvingCompanies = ({ parties }: OrderFacts, { amountCents }: Request): string[] =>
  parties.flatMap((party) => {
    const { powers } = party;
    const shared = approvalsOfParty(party).filter(isShared);
    if (shared.length === 0 || !amountCents || !powers || powers === 'unavailable') return [];

    const clauses = [...powers.rules, ...(powers.restrictions ?? [])];
    const needed = namesIn(
      clauses.filter((clause) => isInBand(clause, amountCents)),
      ['needs', 'unless'],
    );
    return shared
      .filter(({ fact }) => needed.includes(fact))
      .map(({ sharedCeiling }) => sharedCeiling.company);
  });

const isCoveredBy = (approval: Shared, { company, fact, at, ...request }: ApprovalUse): boolean =>
  approval.sharedCeiling.company === company &&
  approval.sharedCeiling.fact === fact &&
  covers(approval, { request, at });

/**
 * Assigns each use to the first approval that covers it and has room, or else to the first that covers it. An order
 * counts once against an approval, however many of its acts rest on it.
 */
const assignUses = (approvals: readonly Shared[], uses: readonly ApprovalUse[]) => {
  const ledgers = approvals.map((approval) => ({
    approval,
    usedCents: 0,
    orders: new Map<string, { fits: boolean }>(),
  }));

  for (const use of uses) {
    const covering = ledgers.filter(({ approval }) => isCoveredBy(approval, use));
    if (covering.some(({ orders }) => orders.has(use.orderKey))) continue;

    const withRoom = covering.find(
      ({ approval, usedCents }) => usedCents + use.amountCents <= approval.maxCents,
    );
    const ledger = withRoom ?? covering[0];
    if (!ledger) continue;

    ledger.usedCents += use.amountCents;
    ledger.orders.set(use.orderKey, { fits: withRoom !== undefined });
  }
  return ledgers;
};

/** Returns the approvals whose ceiling has no room for an order. An order that has its share keeps it. */
export const usedUpApprovals = (
  approvals: readonly Approval[],
  { orderKey, request, approvalUses = [] }: Claimant,
): Approval[] => {
  if (approvalUses.length === 0) return [];

  return assignUses(approvals.filter(isShared), approvalUses)
    .filter(({ approval, usedCents, orders }) => {
      const fits = orders.get(orderKey)?.fits ?? usedCents + (request.amountCents ?? 0) <= approval.maxCents;
      return !fits;
    })
    .map(({ approval }) => approval);
};

/**
 * Returns what an act takes from shared ceilings, if it is signed as `input` permits. That includes an excess that a
 * reviewer has admitted, so that the next order does not get the same rest.
 * @param applied the approvals that settled the input's facts
 */
export const usesOfAct = (
  { orderKey, request, approvalUses = [] }: Claimant,
  { party, input, applied }: { party: PartyFacts; input: QuorumInput; applied: readonly Approval[] },
): ApprovalUse[] => {
  const { amountCents, contractId = null } = request;
  const shared = approvalsOfParty(party).filter(isShared);
  if (!amountCents || shared.length === 0) return [];

  const needed = factsInPlay(input);
  const held = (input.facts ?? []).filter(({ id, holds }) => holds && needed.includes(id));
  const act = { orderKey, power: input.act.power, contractId, amountCents, at: new Date(input.at) };

  return held.flatMap(({ id }) => {
    const taken = applied.find((one) => 'fact' in one && one.fact === id);
    const approval = shared.find((one) =>
      taken ? one.id === taken.id : one.fact === id && covers(one, { request: act, at: act.at }),
    );
    if (!approval) return [];

    // A share that the order already has keeps its place before later orders.
    const earlier = approvalUses.find((use) => use.orderKey === orderKey && isCoveredBy(approval, use));
    return { ...act, ...approval.sharedCeiling, contractId: approval.contractId, at: earlier?.at ?? act.at };
  });
};
