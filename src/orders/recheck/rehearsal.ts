import type { Pool } from 'pg';
import type { Hindsight } from '../../mandates/mandates.ts';
import { newId } from '../../shared/ids.ts';
import { gatherFacts } from '../assembly/facts.ts';
import {
  type CheckDeps,
  checkSignatures,
  decideAgain,
  type RedecidedOrder,
  type SignatureCheck,
} from '../judge/check-signatures.ts';
import { loadSnapshot } from '../store/load-snapshot.ts';
import { withLimitUsage } from './limit-usage.ts';
import { gatherSignatureFacts } from './signature-facts.ts';
import { type HistoryDeps, reusedResponses } from './source-history.ts';

export type RehearsalDeps = HistoryDeps & CheckDeps & { db: Pool; clock: () => Date };

export type Rehearsal = RedecidedOrder & { check: SignatureCheck };

/**
 * Judges an order's signatures as a recheck would now, from the partners' last recorded responses. It stores nothing.
 * @param proposed versions to read as if they were stored
 * @returns null if the order is gone, or a partner without a recorded response is down
 */
export const rehearseRecheck = async (
  deps: RehearsalDeps,
  orderKey: string,
  proposed?: Hindsight['proposed'],
): Promise<Rehearsal | null> => {
  const snapshot = await loadSnapshot(deps.db, { orderKey, withHistory: true });
  if (!snapshot) return null;

  const { order, evidence } = snapshot;
  const call = {
    requestId: newId('req', deps.clock()),
    account: { areaId: order.areaId, flow: 'assembly' },
  } as const;
  const partners = deps.partners.asOf?.(undefined, undefined, { proposed }) ?? deps.partners;

  const evidenceStore = reusedResponses(evidence, proposed);
  const facts = await gatherFacts({ partners, evidenceStore, waitsForContacts: true }, order, call);
  if (facts.missing.length > 0) return null;

  const signatures = await gatherSignatureFacts(deps, { ...snapshot, current: facts, call, proposed });
  const input = await withLimitUsage(deps, deps.db, { ...snapshot, facts, signatures });
  const checked = { ...input, decision: await decideAgain(deps, input) };
  return { ...checked, check: await checkSignatures(deps, checked) };
};
