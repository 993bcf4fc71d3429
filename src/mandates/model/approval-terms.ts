import type { Approval, ApprovalTerms } from '../../partners/contract.ts';

type Order = {
  at: Date;
  request: {
    power: string;
    amountCents: number | null;
    openAmount?: boolean | undefined;
    contractId?: string | null | undefined;
    areaId?: string;
  };
};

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

/**
 * Ignores the amount limit of a recorded refusal if the order's amount is missing or open: the amount may be
 * within that limit, so the refusal applies.
 */
const termsFor = (entry: ApprovalTerms & { holds: boolean }, { request }: Order): ApprovalTerms =>
  !entry.holds && request.amountCents === null ? { ...entry, maxCents: null } : entry;

/** Returns the recorded approval or refusal that settles a fact for an order. A refusal prevails. */
export const approvalOfFact = (
  approvals: readonly Approval[],
  fact: string,
  order: Order,
): Extract<Approval, { fact: string }> | undefined => {
  const found = approvals.flatMap((one) =>
    'fact' in one && one.fact === fact && covers(termsFor(one, order), order) ? [one] : [],
  );
  return found.find(({ holds }) => !holds) ?? found[0];
};
