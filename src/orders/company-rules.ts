import type { z } from 'zod';
import { recordAudit } from '../platform/security/audit.ts';
import { gatherFacts } from './assembly/facts.ts';
import type { Caller } from './callers.ts';
import { companyInput } from './decide/quorum-input.ts';
import type { OrdersDeps } from './dependencies.ts';
import { readStandards, termsOf } from './placing/check-order.ts';
import { partnerUnavailableProblem, refused } from './problems.ts';
import { checkStandards } from './request/standards.ts';
import { readUses } from './store/limits.ts';
import type { companyRulesSchema } from './view/desk-schema.ts';

type AskedAct = { company: string; areaId: string; platform: string; power: string };

/**
 * Returns a company's representatives and signing rules for an act, as an order of the area would find them
 * now. The access is audited before any partner is queried about people.
 * @throws Problem `forbidden`; `validation-failed` if the area does not allow the act or does not consult
 * powers for it; `partner-unavailable`
 */
export const companyRules = async (
  deps: OrdersDeps,
  caller: Caller,
  { company, areaId, platform, power }: AskedAct,
): Promise<z.input<typeof companyRulesSchema>> => {
  const { parameters, domains } = await readStandards(deps, caller, areaId);
  const requester = { type: 'company' as const, document: company };
  const violations = checkStandards({ platform, power, requester }, parameters.value, domains.value);
  if (violations.length > 0 || parameters.value === null) throw refused(violations);
  const request = { platform, power, requester, guarantors: [], amountCents: null };
  const terms = termsOf(request, parameters.value, domains.value.platforms);
  const at = deps.clock();
  const { requestId, principal, signal } = caller;
  const by = principal.subject;
  await recordAudit(deps.db, { at, by, action: 'company.rules', resource: company, areaId, requestId });
  const account = { areaId, flow: 'simulation' } as const;
  const facts = await gatherFacts(deps, { request, terms, createdBy: by }, { requestId, signal, account });
  const [found] = facts.parties;
  const [missing] = facts.missing;
  if (missing) throw partnerUnavailableProblem(missing);
  if (!found?.powers || found.powers === 'unavailable') throw new Error('expected the powers of a company');
  const { idOf } = deps;
  const uses = await readUses(deps.db, facts, { at, idOf });
  const { context, ...input } = companyInput(
    { orderKey: '', request, terms, party: found.party, at, settlements: [], uses, idOf },
    found.powers,
    found.operators,
    facts.contacts,
  );
  // Drop the flag for an unspecified amount (`openAmount`): no order is being decided here, and the caller
  // supplies the amount.
  const { openAmount: _open, ...act } = input.act;
  const { groupNames, revocations, deceased } = context ?? {};
  return {
    document: company,
    name: facts.names.get(company) ?? null,
    input: { ...input, act, context: { groupNames, revocations, deceased } },
    people: found.powers.representatives.map(({ document, name }) => ({ id: idOf(document), name })),
  };
};
