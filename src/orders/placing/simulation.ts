import type { z } from 'zod';
import { yieldAfter } from '../../platform/event-loop.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { gatherFacts } from '../assembly/facts.ts';
import type { EvidenceStore } from '../assembly/partner-queries.ts';
import type { Reader } from '../callers.ts';
import { approvingCompanies } from '../decide/approval-ceilings.ts';
import { decideOrder } from '../decide/decision.ts';
import type { BoundResolution } from '../decide/review/resolution.ts';
import type { DecidingDeps } from '../dependencies.ts';
import type { OpenOrder } from '../model.ts';
import { readApprovalUses } from '../store/approval-uses.ts';
import { readUses } from '../store/limits.ts';
import type { simulationSchema } from '../view/schema.ts';
import { decisionView } from '../view/view.ts';
import { checkOrder } from './check-order.ts';

export type Simulation = z.output<typeof simulationSchema>;

/**
 * Validates and decides an order without storing it. The access is audited before any partner is queried
 * about people.
 */
export const simulateOrder = async (
  deps: DecidingDeps,
  reader: Reader,
  body: unknown,
): Promise<Simulation> => {
  const { request, terms } = await checkOrder(deps, reader, body);
  const at = deps.clock();
  const orderKey = newId('sim', at);
  await recordAudit(deps.db, {
    at,
    by: reader.principal.subject,
    action: 'order.simulate',
    resource: orderKey,
    areaId: request.areaId,
    requestId: reader.requestId,
  });
  return decideUnstored(deps, reader, {
    orderKey,
    request,
    terms,
    createdBy: reader.principal.subject,
    settlements: [],
  });
};

/**
 * Decides an order as of now without writing anything. Responses in `evidenceStore` are reused instead of
 * calling the partners.
 */
export const decideUnstored = async (
  { db, partners, decisions, clock, idOf }: DecidingDeps,
  { principal, requestId, explain, language, signal, purpose }: Reader,
  {
    evidenceStore,
    ...order
  }: Pick<OpenOrder, 'orderKey' | 'request' | 'terms' | 'createdBy'> & {
    settlements: readonly BoundResolution[];
    evidenceStore?: EvidenceStore;
  },
): Promise<Simulation> => {
  const at = clock();
  const account = { areaId: order.request.areaId, flow: purpose ?? 'simulation' } as const;
  const facts = await gatherFacts({ partners, evidenceStore }, order, { requestId, signal, account });
  const uses = await readUses(db, facts, { at, idOf, orderKey: order.orderKey });
  const approvalUses = await readApprovalUses(db, approvingCompanies(facts, order.request));
  const decision = await decideOrder(
    { decisions, client: callerKey(principal), signal },
    { ...order, facts, uses, approvalUses, at, idOf },
  );
  return yieldAfter(() => decisionView(decision, { ...order, explain, language }, facts.evidence));
};
