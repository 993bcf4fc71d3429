import { isDeepStrictEqual } from 'node:util';
import { namesErasedPerson } from '../../mandates/mandates.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import type { AssemblyDeps } from '../assembly/assembly.ts';
import { chargeSigners, peopleOverLimit } from '../decide/limit-charges.ts';
import { type Cause, causes, planRecheck, type RecheckPlan } from '../lifecycle/recheck-rules.ts';
import { type ConditionalSigners, isOutdated } from '../lifecycle/signing-state.ts';
import { type CountedSignature, stableUntilOf } from '../lifecycle/transitions.ts';
import { scheduleRecheck } from '../store/recheck-queue.ts';
import { applyEvent, type LifecycleDeps, type LockedOrder } from '../store/write-change.ts';
import { type CheckDeps, checkSignatures, type SignatureCheck, storeCheck } from './check-signatures.ts';
import {
  asksDeclined,
  isFromOtherData,
  keepRefusal,
  lastDeclineReason,
  type Redecision,
  replaceDecision,
  updateContacts,
} from './decisions.ts';
import { withoutRepeats } from './repeats.ts';
import { type Replay, type UpgradeReview, upgradeReviewOf } from './upgrade-review.ts';

export type SettleDeps = LifecycleDeps & CheckDeps & Pick<AssemblyDeps, 'jobs' | 'keys'>;

export type Settling = Redecision & { cause: Cause; keepsOpen: boolean; replay: Replay };

/** Checks the order's signatures and stores the results. Returns null if there are none. */
const judgeSignatures = async (
  deps: SettleDeps,
  tx: Tx,
  settling: Settling,
): Promise<SignatureCheck | null> => {
  if (settling.signatures.length === 0) return null;

  const check = await checkSignatures(deps, tx, settling);
  await storeCheck(tx, settling, check);
  return check;
};

type Rejections = SignatureCheck['rejections'];

/** Returns the signatures that count, given each one's rejection, without repeats. */
const counting = ({ signatures }: Settling, rejections: Rejections): Settling['signatures'] =>
  withoutRepeats(
    signatures.flatMap((signature, index) =>
      rejections[index] === null ? { ...signature, counts: true } : [],
    ),
  );

const countedSignatures = (settling: Settling, rejections: Rejections): CountedSignature[] =>
  counting(settling, rejections).map(({ person, document, signedAt }) => ({
    person,
    document,
    signedAt: signedAt.toISOString(),
  }));

const haveCountedChanged = (settling: Settling, rejections: Rejections): boolean => {
  const stored = settling.signatures.map(({ rejection }) => rejection);
  return !isDeepStrictEqual(countedSignatures(settling, stored), countedSignatures(settling, rejections));
};

/**
 * Marks the order as signed if its signatures are sufficient. Otherwise announces those that count, if they have
 * changed or a new decision may have changed who is missing.
 */
const applySignatures = async (
  deps: SettleDeps,
  tx: Tx,
  settling: Settling,
  { order, check, isRedecided }: { order: LockedOrder; check: SignatureCheck; isRedecided?: boolean },
): Promise<void> => {
  const { loaded, actor } = settling;
  const signatures = countedSignatures(settling, check.rejections);

  if (check.completedAt) {
    const charged = await chargeSigners(tx, loaded.order, check.acts);
    await applyEvent(
      deps,
      tx,
      order,
      { type: 'signed', endedAt: check.completedAt, signatures, charged },
      actor,
    );
    return;
  }

  const missing = check.parties.flatMap(({ completedAt, completions }, party) =>
    completedAt ? [] : [{ party, anyOf: completions }],
  );
  if (haveCountedChanged(settling, check.rejections) || (isRedecided && signatures.length > 0))
    await applyEvent(deps, tx, order, { type: 'partially_signed', signatures, missing }, actor);
};

/**
 * Whether a signer's personal data was erased from past mandate versions. The signer's absence from those
 * versions then does not contradict the signature.
 */
export const hasErasedSigner = ({ signatures }: Pick<Settling, 'signatures'>): boolean =>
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

  const { signing, actor } = settling;
  // Signatures that were already judged keep their result.
  const rejections = settling.signatures.map(({ rejection }, index) =>
    rejection === 'unconfirmed' ? (check.rejections[index] as Rejections[number]) : rejection,
  );
  if (haveCountedChanged(settling, rejections)) {
    const signatures = countedSignatures(settling, rejections);
    await applyEvent(deps, tx, signing, { type: 'signatures_changed', signatures }, actor);
  }

  const areSufficient = check.completedAt !== null;
  await applyEvent(deps, tx, signing, { type: 'signatures_rechecked', areSufficient }, actor);
  return !areSufficient || signing.contradictedAt !== null;
};

const settleWithoutQuorum = async (
  deps: SettleDeps,
  tx: Tx,
  settling: Settling,
  {
    step,
    storesDecision,
    questions,
    conditionalSigners,
    mark,
  }: RecheckPlan & UpgradeReview & { conditionalSigners: ConditionalSigners[] },
): Promise<LockedOrder> => {
  const { signing, decision, at, actor } = settling;
  const { verdict, failureReason } = decision;
  const parties = storesDecision ? await keepRefusal(deps, tx, settling) : undefined;

  if (step === 'withdraw') {
    const event = { type: 'withdrawn', cause: 'quorum_lost', reason: failureReason } as const;
    return applyEvent(deps, tx, signing, event, { ...actor, author: 'lastro' });
  }

  // The quorum may return when a term of office begins, or when a period limit resets at midnight.
  const overLimit = peopleOverLimit(decision);
  const next = Math.min(
    overLimit.length > 0 ? Date.parse(endOfDay(dayInBrazil(at))) : Infinity,
    stableUntilOf(decision)?.getTime() ?? Infinity,
  );
  if (Number.isFinite(next)) await scheduleRecheck(tx, signing.orderKey, new Date(next));

  const reason = step === 'hold_for_review' ? 'needs_review' : 'no_quorum';
  const hold = {
    reason,
    verdict,
    failureReason,
    questions,
    overLimit,
    ...(conditionalSigners.length > 0 && { conditionalSigners }),
    ...mark,
  } as const;
  return applyEvent(deps, tx, signing, { type: 'held', hold, parties }, actor);
};

type Settled = { order: LockedOrder; check: SignatureCheck | null };

const redecide = async (
  deps: SettleDeps,
  tx: Tx,
  settling: Settling,
  first: SignatureCheck | null,
): Promise<Settled> => {
  const { signing, decision, cause, at, actor } = settling;
  const certificates = await replaceDecision(deps, tx, settling);

  const asksSigners = causes[cause].runs !== 'before_notices';
  const event = { type: 'redecided', decision, certificates, asksSigners } as const;
  const order = await applyEvent(deps, tx, signing, event, { ...actor, at });

  // The new decision may have listed, or reserved the limit of, somebody who has already signed. That matters only
  // for a signature that was rejected, and for whom a signed order is charged to.
  if (!first || first.completedAt || first.rejections.some((reason) => reason !== null))
    return { order, check: await judgeSignatures(deps, tx, settling) };

  await storeCheck(tx, settling, first);
  return { order, check: first };
};

const keepDecision = async (
  deps: SettleDeps,
  tx: Tx,
  { signing, decision, actor }: Settling,
): Promise<LockedOrder> => {
  await updateContacts(tx, signing.orderKey, decision);
  return signing.isChanged ? applyEvent(deps, tx, signing, { type: 'unaffected' }, actor) : signing;
};

const settleWithQuorum = async (
  deps: SettleDeps,
  tx: Tx,
  settling: Settling,
  first: RecheckPlan & Pick<Settled, 'check'>,
  upgrade: UpgradeReview,
): Promise<Settled> => {
  const { order, check } = first.storesDecision
    ? await redecide(deps, tx, settling, first.check)
    : { order: await keepDecision(deps, tx, settling), check: first.check };
  const questions = [...upgrade.questions, ...(check?.questions ?? [])];
  const conditionalSigners = check?.conditionalSigners ?? [];
  if (questions.length + conditionalSigners.length === 0) return { order, check };

  const hold = {
    reason: 'needs_review',
    verdict: 'quorum',
    failureReason: null,
    questions,
    ...(conditionalSigners.length > 0 && { conditionalSigners }),
    ...upgrade.mark,
  } as const;
  return {
    order: await applyEvent(deps, tx, order, { type: 'held', hold, parties: null }, settling.actor),
    check,
  };
};

/**
 * Updates a locked order that awaits signatures to match the current signing powers. Signatures are checked
 * first: those made in time complete the order, whatever changed afterwards.
 * @returns whether a decision was stored or the order was signed
 */
export const settleOpen = async (deps: SettleDeps, tx: Tx, settling: Settling): Promise<boolean> => {
  const { signing, decision, cause, keepsOpen, replay, at } = settling;

  const check = await judgeSignatures(deps, tx, settling);
  // A review that admits a conditional signer belongs in the signed order's decision and certificate.
  const awaitsDecision =
    signing.hold?.conditionalSigners !== undefined &&
    decision.verdict === 'quorum' &&
    (await isFromOtherData(tx, signing.orderKey, decision));
  if (check?.completedAt && !awaitsDecision) {
    await applySignatures(deps, tx, settling, { order: signing, check });
    return true;
  }

  const isNewlyDeclined = await asksDeclined(tx, settling.loaded.order);
  if (isNewlyDeclined && decision.failureReason === 'signers_not_enough') {
    const reason = await lastDeclineReason(tx, signing.orderKey);
    await applyEvent(deps, tx, signing, { type: 'withdrawn', cause: 'not_signed', reason }, settling.actor);
    return false;
  }

  const upgrade = upgradeReviewOf(settling, replay, check);
  const isReadDifferently = replay.outcome !== 'same' && signing.hold === null;
  const questions = [...upgrade.questions, ...(check?.questions ?? [])];
  const conditionalSigners = check?.conditionalSigners ?? [];
  // The reviewer's questions about conditional signers come from the stored decision, so it must be current.
  const needsRenewal = conditionalSigners.length > 0 && isOutdated(signing, at);
  // The signatures of a party that has finished stay valid, so the other parties can still complete the order.
  const hasCompleteParty = check?.parties.some(({ completedAt }) => completedAt !== null) ?? false;
  const plan = planRecheck(cause, {
    hold: signing.hold,
    verdict: decision.verdict,
    isChanged:
      isReadDifferently ||
      needsRenewal ||
      isNewlyDeclined ||
      (await isFromOtherData(tx, signing.orderKey, decision)),
    isOutdated: isOutdated(signing, at),
    hasQuestions: questions.length + conditionalSigners.length > 0,
    mustStayOpen: keepsOpen || hasCompleteParty,
    awaitsUpgradeReview: upgrade.mark !== undefined,
  });

  const settled =
    plan.step === 'keep' || plan.step === 'redecide'
      ? await settleWithQuorum(deps, tx, settling, { ...plan, check }, upgrade)
      : {
          order: await settleWithoutQuorum(deps, tx, settling, {
            ...plan,
            ...upgrade,
            questions,
            conditionalSigners,
          }),
          check,
        };
  const isRedecided = plan.step === 'redecide';
  if (settled.check)
    await applySignatures(deps, tx, settling, { ...settled, check: settled.check, isRedecided });

  return plan.storesDecision;
};
