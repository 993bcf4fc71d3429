import { namesErasedPerson } from '../../mandates/mandates.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import type { AssemblyDeps } from '../assembly/assembly.ts';
import { chargeSigners, peopleOverLimit } from '../assembly/limit-charges.ts';
import { notificationQueue } from '../assembly/notification.ts';
import { type CheckDeps, checkSignatures, type SignatureCheck, storeCheck } from './check-signatures.ts';
import { type CloseDeps, closeSigning } from './close.ts';
import {
  isFromOtherData,
  keepRefusal,
  type Redecision,
  replaceDecision,
  updateContacts,
} from './decisions.ts';
import { flagContradiction, holdOrder, releaseHold } from './hold.ts';
import { scheduleRecheck } from './recheck-queue.ts';
import { isOutdated } from './state.ts';

export type SettleDeps = CloseDeps & CheckDeps & Pick<AssemblyDeps, 'jobs' | 'keys'>;

/**
 * What triggered the recheck of an order. The automatic causes (`change`, `signatures` and `notification`)
 * put an order that has lost its quorum on hold, and never close it as `withdrawn`. An explicit `request`
 * always decides the order again.
 */
export type Cause = 'change' | 'signatures' | 'notification' | 'reminder' | 'request';

export type Settling = Redecision & { cause: Cause; keepsOpen: boolean };

/**
 * Checks the order's signatures, stores the results, and marks the order as signed if they are sufficient.
 * Returns null if there are no signatures.
 */
const applySignatures = async (
  deps: SettleDeps,
  tx: Tx,
  settling: Settling,
): Promise<SignatureCheck | null> => {
  const { signing, loaded, signatures, actor } = settling;
  if (signatures.length === 0) return null;
  const check = await checkSignatures(deps, tx, settling);
  await storeCheck(tx, settling, check);
  if (!check.completedAt) return check;
  const counted = signatures
    .filter((_, index) => check.rejections[index] === null)
    .map(({ person, document, signedAt }) => ({ person, document, signedAt: signedAt.toISOString() }));
  const charged = await chargeSigners(tx, loaded.order, check.acts);
  await closeSigning(
    deps,
    tx,
    signing.orderKey,
    { state: 'signed', at: check.completedAt, signatures: counted, charged },
    actor,
  );
  return check;
};

/**
 * Whether a signer's personal data was erased from past mandate versions. The signer's absence from those
 * versions then does not contradict the signature.
 */
const hasErasedSigner = ({ signatures }: Settling): boolean =>
  signatures.some(
    ({ document, rejection, facts: { earlier } }) =>
      rejection === null &&
      earlier.evidence.some(namesErasedPerson) &&
      !earlier.evidence.some(({ raw }) => raw.includes(`"${document}"`)),
  );

/**
 * Rechecks a signed order. It stays signed, but is flagged while current data shows its signatures to be
 * insufficient.
 * @returns whether the order is flagged now or was flagged before this check
 */
export const settleSigned = async (deps: SettleDeps, tx: Tx, settling: Settling): Promise<boolean> => {
  const check = await checkSignatures(deps, tx, settling);
  await storeCheck(tx, settling, check);
  if (hasErasedSigner(settling)) return false;
  await flagContradiction(deps, tx, settling.signing, check.completedAt === null, settling.actor);
  return check.completedAt === null || settling.signing.contradictedAt !== null;
};

const withdraws = ({ cause, keepsOpen, signing }: Settling, isChanged: boolean): boolean =>
  cause === 'request' ? !keepsOpen : cause === 'reminder' && !isChanged && signing.hold === null;

const settleWithoutQuorum = async (
  deps: SettleDeps,
  tx: Tx,
  settling: Settling,
  { check, isNew, isChanged }: { check: SignatureCheck | null; isNew: boolean; isChanged: boolean },
): Promise<void> => {
  const { signing, decision, at, actor } = settling;
  const { verdict, failureReason } = decision;
  const parties = isNew ? await keepRefusal(deps, tx, settling) : undefined;
  const questions = check?.questions ?? [];
  const needsReview = verdict === 'undetermined' || questions.length > 0;
  // Do not withdraw the order if a party has finished signing: its signatures stay valid, and the other
  // parties can still complete the order.
  const hasCompleteParty = check?.parties.some(({ completedAt }) => completedAt !== null);
  if (!needsReview && !hasCompleteParty && withdraws(settling, isChanged)) {
    const ending = { state: 'withdrawn', cause: 'quorum_lost', reason: failureReason } as const;
    await closeSigning(deps, tx, signing.orderKey, ending, { ...actor, author: 'lastro' });
    return;
  }
  const reason = needsReview ? 'needs_review' : 'no_quorum';
  const overLimit = peopleOverLimit(decision);
  await holdOrder(
    deps,
    tx,
    signing,
    { reason, verdict, failureReason, questions, overLimit, parties },
    actor,
  );
  // Schedule a recheck, because the quorum may return when a term of office begins or a period limit resets.
  // Period limits always reset at midnight.
  const next = Math.min(
    overLimit.length > 0 ? Date.parse(endOfDay(dayInBrazil(at))) : Infinity,
    ...decision.parties.map(({ output }) => Date.parse(output.stableUntil ?? '') || Infinity),
  );
  if (Number.isFinite(next)) await scheduleRecheck(tx, signing.orderKey, new Date(next));
};

/**
 * Updates a locked order that awaits signatures to match the current signing powers. Signatures are checked
 * first: those made in time complete the order, whatever changed afterwards. @returns whether a decision was
 * stored or the order was signed
 */
export const settleOpen = async (deps: SettleDeps, tx: Tx, settling: Settling): Promise<boolean> => {
  const { signing, decision, cause, at, actor } = settling;
  const { orderKey, hold } = signing;
  let check = await applySignatures(deps, tx, settling);
  if (check?.completedAt) return true;
  const isChanged = await isFromOtherData(tx, orderKey, decision);
  const hasQuorum = decision.verdict === 'quorum';
  const isDue = hold
    ? hold.verdict !== decision.verdict || (hasQuorum && !check?.questions.length)
    : cause !== 'signatures' && isOutdated(signing, at);
  const isNew = isChanged || isDue || cause === 'request';
  if (!hasQuorum && (isNew || hold)) {
    await settleWithoutQuorum(deps, tx, settling, { check, isNew, isChanged });
    return isNew;
  }
  if (isNew) {
    await replaceDecision(deps, tx, settling);
    // Check the signatures again, because the new decision may have reserved the period limit of somebody who
    // has already signed.
    check = await applySignatures(deps, tx, settling);
    if (check?.completedAt) return true;
  } else await updateContacts(tx, orderKey, decision);
  if (check?.questions.length) {
    const { questions } = check;
    const review = { reason: 'needs_review', verdict: 'quorum', failureReason: null, questions } as const;
    await holdOrder(deps, tx, signing, { ...review, parties: null }, actor);
    return isNew;
  }
  await releaseHold(tx, signing);
  // Notify the new signers, unless the caller is a reminder or a notification job, which does that itself.
  if (isNew && signing.notifies && cause !== 'reminder' && cause !== 'notification')
    await deps.jobs.enqueue(tx, notificationQueue, { orderKey, requestId: actor.requestId });
  return isNew;
};
