import type { Pool } from 'pg';
import { type Hindsight, isOnlyFromMandates } from '../../mandates/mandates.ts';
import { newId } from '../../shared/ids.ts';
import { gatherFacts } from '../assembly/facts.ts';
import { recordedEvidence } from '../assembly/partner-queries.ts';
import { decideOrder } from '../decide/decision.ts';
import {
  type CheckDeps,
  type Checked,
  checkSignatures,
  type SignatureCheck,
} from '../judge/check-signatures.ts';
import { readEvidence } from '../store/evidence.ts';
import { readUses } from '../store/limits.ts';
import { loadOrder } from '../store/orders.ts';
import { readSigning } from '../store/signing.ts';
import { readSignatures } from './signature-facts.ts';
import type { HistoryDeps } from './source-history.ts';

export type RehearsalDeps = HistoryDeps & CheckDeps & { db: Pool; clock: () => Date };

export type Rehearsal = Checked & { check: SignatureCheck };

/**
 * Judges an order's signatures as a recheck would now, from the partners' last recorded responses. It stores nothing.
 * @param proposed corrections to read as if they were stored
 * @returns null if the order is gone, or a partner without a recorded response is down
 */
export const rehearseRecheck = async (
  deps: RehearsalDeps,
  orderKey: string,
  proposed?: Hindsight['proposed'],
): Promise<Rehearsal | null> => {
  const { db, decisions, idOf } = deps;
  const at = deps.clock();
  const signing = await readSigning(db, orderKey);
  const loaded = await loadOrder(db, { orderKey, now: at, freshSeconds: 0 });
  if (!signing || !loaded) return null;

  const { order, settlements } = loaded;
  const call = { requestId: newId('req', at), account: { areaId: order.areaId, flow: 'assembly' } } as const;
  const evidence = await readEvidence(db, orderKey);
  const partners = deps.partners.asOf?.(undefined, undefined, { proposed }) ?? deps.partners;
  const evidenceStore = recordedEvidence(evidence.filter((item) => !isOnlyFromMandates(item)));
  const facts = await gatherFacts({ partners, evidenceStore, waitsForContacts: true }, order, call);
  if (facts.missing.length > 0) return null;

  const uses = await readUses(db, facts, { at, idOf, orderKey });
  const decision = await decideOrder(
    { decisions, client: order.areaId },
    { ...order, facts, settlements, uses, at, idOf },
  );
  const signatures = await readSignatures(deps, { order, current: facts, evidence, call, proposed });
  const checked = { signing, loaded, signatures, decision, facts, at };
  return { ...checked, check: await checkSignatures(deps, db, checked) };
};
