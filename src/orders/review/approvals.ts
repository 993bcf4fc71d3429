import type { Approval, ApprovalTerms } from '../../partners/contract.ts';
import { isAmong } from '../../platform/identity/same-person.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { parseInput } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { Act } from '../request/request.ts';
import { applyResolutions, type BoundResolution } from './resolution.ts';

type Order = { request: Act; at: Date };

/**
 * Whether an approval covers an order: its validity period, powers, maximum amount, contract and area must
 * all match.
 */
export const covers = (terms: ApprovalTerms, { request, at }: Order): boolean => {
  const { powers, maxCents, contractId, areaId, from, to } = terms;
  const amount = request.openAmount ? Number.POSITIVE_INFINITY : request.amountCents;
  return (
    (from === null || Date.parse(from) <= at.getTime()) &&
    (to === null || at.getTime() < Date.parse(to)) &&
    (powers === null || powers.includes(request.power)) &&
    // An order without an amount cannot be shown to be within `maxCents`. The exception is `maxCents` = 0,
    // the value stored when the reviewed order itself had no amount.
    (maxCents === null || (amount === null ? maxCents === 0 : amount <= maxCents)) &&
    (contractId === null || contractId === request.contractId) &&
    (areaId === null || areaId === request.areaId)
  );
};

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

/**
 * Ignores the amount limit of a recorded refusal if the order's amount is missing or open: the amount may be
 * within that limit, so the refusal applies.
 */
const termsFor = (entry: ApprovalTerms & { holds: boolean }, { request }: Order): ApprovalTerms =>
  !entry.holds && request.amountCents === null ? { ...entry, maxCents: null } : entry;

/**
 * Fills in the conditions that rules depend on (`facts`, such as a board's approval) whose value is unknown
 * in an engine input, from the recorded approvals that cover the order. A refusal prevails over an approval.
 */
export const withApprovedFacts = (
  input: QuorumInput,
  approvals: readonly Approval[],
  order: Order,
): QuorumInput => {
  if (!input.facts || approvals.length === 0) return input;
  let result = input;
  const facts = input.facts.map((fact) => {
    if (fact.holds !== null) return fact;
    const found = approvals.flatMap((one) =>
      'fact' in one && one.fact === fact.id && covers(termsFor(one, order), order) ? [one] : [],
    );
    const approval = found.find(({ holds }) => !holds) ?? found[0];
    if (!approval) return fact;
    result = recorded(result, approval);
    return { ...fact, holds: approval.holds, to: approval.to };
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
