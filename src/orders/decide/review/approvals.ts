import { approvalOfFact, covers } from '../../../mandates/mandates.ts';
import type { Approval } from '../../../partners/contract.ts';
import { isAmong } from '../../../platform/http/same-person.ts';
import type { QuorumInput } from '../../../quorum/contract.ts';
import { parseInput } from '../../../quorum/quorum.ts';
import { canonicalJson } from '../../../shared/canonical-json.ts';
import type { Act } from '../../request/request.ts';
import { type Claimant, isShared, usedUpApprovals } from '../approval-ceilings.ts';
import { applyResolutions, type BoundResolution } from './resolution.ts';

type Order = { request: Act; at: Date };

type KeptAnswer = Extract<Approval, { settlement: unknown }>;

const isKeptAnswer = (approval: Approval): approval is KeptAnswer => 'settlement' in approval;

/**
 * Returns comparable keys for a stored review answer and for the question that it answers. The index of the
 * signer restriction (`reservation`) is left out, because it may differ between orders.
 */
const contentOf = ({ settlement, areaId, powers }: KeptAnswer): { question: string; answer: string } => {
  const { about, person, group, outcome, alternatives, cpf } = settlement as Record<string, unknown>;
  return {
    question: JSON.stringify([areaId, powers, about, person, group]),
    answer: canonicalJson([outcome ?? null, alternatives ?? null, cpf ?? null]),
  };
};

/**
 * Filters a party's stored approvals (newest first) to those that an order may use. A stored review answer is
 * dropped if a newer answer contradicts it, whatever their amount limits. An order cannot rely on an answer
 * that its creator gave, or on an amount limit that its creator approved.
 */
export const approvalsFor = (
  { createdBy, request }: { createdBy: string; request: Pick<Act, 'contractId'> },
  approvals: readonly Approval[] = [],
): Approval[] => {
  const newest = new Map<string, string>();
  return approvals.flatMap((approval): Approval[] => {
    if (!isKeptAnswer(approval)) return [approval];
    if (approval.contractId !== null && approval.contractId !== request.contractId) return [];
    const { question, answer } = contentOf(approval);
    if (!newest.has(question)) newest.set(question, answer);
    const { raised, aliases = [], ...usable } = approval;
    if (newest.get(question) !== answer || isAmong(createdBy, [approval.reviewer, ...aliases])) return [];
    const isOwnCeiling = raised && isAmong(createdBy, [raised.by, ...(raised.aliases ?? [])]);
    return [isOwnCeiling ? { ...usable, maxCents: raised.fromCents } : usable];
  });
};

/**
 * Returns the approvals applied to a quorum engine input, as recorded in its `context.approvals`. The quorum
 * certificate covers them.
 */
export const approvalsUsed = ({ context }: Pick<QuorumInput, 'context'>): Approval[] =>
  Array.isArray(context?.approvals) ? (context.approvals as Approval[]) : [];

const recorded = (input: QuorumInput, approval: Approval): QuorumInput => ({
  ...input,
  context: { ...input.context, approvals: [...approvalsUsed(input), approval] },
});

/**
 * Records in the engine input that a stored review answer was used. The answer is also added to `facts` with
 * its expiry date, so that the decision becomes outdated (`stableUntil`) no later than the answer expires.
 */
export const withApprovalUsed = (input: QuorumInput, approval: Approval): QuorumInput => {
  // The engine input is given to third parties, so it must not identify a spouse or other relative.
  const shown =
    'settlement' in approval ? { ...approval, settlement: withoutContact(approval.settlement) } : approval;
  const term = { id: approval.id, holds: true, to: approval.to };
  return { ...recorded(input, shown), ...(input.version && { facts: [...(input.facts ?? []), term] }) };
};

const withoutContact = (settlement: unknown): unknown => {
  const { cpf: _c, name: _n, email: _e, phone: _p, ...rest } = settlement as Record<string, unknown>;
  return rest;
};

const usedUpNote = 'o que resta do teto da aprovação registrada não basta para esta ordem';

/** The engine input is given to third parties, so it does not name the company that gave an approval. */
const withoutCompany = ({ sharedCeiling: _, ...approval }: Extract<Approval, { fact: string }>): Approval =>
  approval;

/**
 * Fills in the conditions that rules depend on (`facts`, such as a board's approval) whose value is unknown
 * in an engine input, from the recorded approvals that cover the order. A refusal prevails over an approval.
 * If other orders have used up the approval's ceiling, the fact stays unknown, and its wording says why.
 */
export const withApprovedFacts = (
  input: QuorumInput,
  approvals: readonly Approval[],
  order: Order & Claimant,
): QuorumInput => {
  if (!input.facts || approvals.length === 0) return input;

  const usedUp = usedUpApprovals(approvals, order);
  const usable = [
    ...approvals.filter((one) => !isShared(one)),
    ...approvals.filter((one) => isShared(one) && !usedUp.includes(one)),
  ];

  let result = input;
  const facts = input.facts.map((fact) => {
    if (fact.holds !== null) return fact;

    const approval = approvalOfFact(usable, fact.id, order);
    if (approval) {
      result = recorded(result, withoutCompany(approval));
      return { ...fact, holds: approval.holds, to: approval.to };
    }

    const isUsedUp = approvalOfFact(usedUp, fact.id, order) !== undefined;
    return isUsedUp ? { ...fact, text: `${fact.text ?? fact.id} (${usedUpNote})` } : fact;
  });
  return { ...result, facts };
};

/** The stored reviewer answers that cover the order, newest first. */
export const storedAnswers = (
  approvals: readonly Approval[],
  order: Order,
): { approval: Approval; settlement: BoundResolution }[] =>
  approvals.flatMap((approval) =>
    // The cast is safe: `reviewOrder` validated the answer and made it a `BoundResolution` before storing it.
    'settlement' in approval && covers(approval, order)
      ? [{ approval, settlement: approval.settlement as BoundResolution }]
      : [],
  );

/**
 * Applies stored review answers to the questions that are still open. An input in quorum contract version 1
 * cannot express an answer's expiry, so it is returned unchanged.
 */
export const reuseAnswers = (
  input: QuorumInput,
  approvals: readonly Approval[],
  order: Order,
): QuorumInput =>
  input.version === undefined
    ? input
    : storedAnswers(approvals, order).reduce((current, { approval, settlement }) => {
        const settled = applyResolutions(current, [settlement]);
        if (JSON.stringify(settled) === JSON.stringify(current)) return current;
        const used = withApprovalUsed(settled, approval);
        // Skip the stored answer if it makes the input invalid: a reviewer's interpretation of a rule may
        // name a group or a person that no longer exists.
        return parseInput(used).ok ? used : current;
      }, input);
