import type { ApprovalSource } from '../../partners/contract.ts';
import type { Call } from '../../partners/partners.ts';
import type { RecheckDeps } from '../recheck/recheck.ts';

type Query<Input, Result> = (input: Input, call: Call & { companies?: readonly string[] }) => Promise<Result>;

const once = <Input, Result>(query: Query<Input, Result>): Query<Input, Result> => {
  const responses = new Map<string, Promise<Result>>();

  return (input, call) => {
    if (call.recorded) return query(input, call);

    const key = JSON.stringify([input, call.account, call.companies]);
    const response = responses.get(key) ?? query(input, call);
    responses.set(key, response);
    return response;
  };
};

type Source = RecheckDeps['partners'] & Partial<ApprovalSource>;

/**
 * Returns partners that answer an area's equal queries once. Use them only for orders that are already loaded: an order
 * that is loaded later may be queued for a change that a shared response predates.
 */
export const sharingResponses = (partners: Source): Source => ({
  ...partners,
  powers: once(partners.powers),
  people: once(partners.people),
  civilRecords: once(partners.civilRecords),
  registry: once(partners.registry),
  companies: once(partners.companies),
  ...(partners.approvals && { approvals: once(partners.approvals) }),
});
