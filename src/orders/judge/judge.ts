import { isOnlyFromMandates, versionsIn } from '../../mandates/mandates.ts';
import type { PartnerName } from '../../partners/partners.ts';
import type { SigningKeys } from '../../platform/security/signing-keys.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import type { Claimant } from '../decide/approval-ceilings.ts';
import { approvalUsesOfDecision, approvalUsesOfSignatures } from '../decide/approval-charges.ts';
import { certify } from '../decide/certify.ts';
import type { EvidenceItem } from '../decide/facts.ts';
import { missingSigners } from '../decide/joint-signers.ts';
import {
  actingIn,
  chargesOfDecision,
  chargesOfSignatures,
  peopleOverLimit,
} from '../decide/limit-charges.ts';
import type { RejectionReason } from '../decide/sufficiency.ts';
import {
  type Cause,
  causes,
  type Findings,
  planRecheck,
  type RecheckPlan,
} from '../lifecycle/recheck-rules.ts';
import { isOutdated, type StoredHold } from '../lifecycle/signing-state.ts';
import { stableUntilOf } from '../lifecycle/transitions.ts';
import { type Actor, actsOf, partiesAsStored, type StoredParty } from '../model.ts';
import { type OrderChange, withEvent } from './change.ts';
import {
  type CheckDeps,
  checkSignatures,
  decideAgain,
  type RedecidedOrder,
  type SignatureCheck,
} from './check-signatures.ts';
import { findDeadSigners, withDeathsNoted } from './deaths.ts';
import { afterRedecision, asksDeclined, correctedContacts, isFromOtherData } from './decisions.ts';
import { exhaustedLimits, hasFreedSigner, mayDisplaceOthers } from './limits.ts';
import {
  countedSignatures,
  hasErasedSigner,
  haveCountedChanged,
  withRejections,
} from './signature-results.ts';
import { type Replay, type UpgradeReview, upgradeReviewOf } from './upgrade-review.ts';

export type JudgeDeps = CheckDeps & { keys: SigningKeys };

/** Who asked for a recheck, and why. */
export type Occasion = Actor & {
  cause: Cause;
  /** If `cause` is `request` and the order has lost its quorum: put it on hold instead of withdrawing it. */
  keepsOpen?: boolean;
};

/** One recheck: the order with its new decision, and who asked for the check. */
type Recheck = RedecidedOrder & Occasion & { replay: Replay };

export type Judgement = {
  change: OrderChange;
  /** The partner whose outage prevented the check. */
  unavailable?: PartnerName;
};

/**
 * Judges a decided order against the current signing powers, and returns what to write. It uses no database, partner
 * or clock, and is asynchronous only because the engine may run in a thread.
 * @param pending what is to be written in any case, such as newly reported signatures
 */
export const judgeOrder = async (
  deps: JudgeDeps,
  input: Omit<Recheck, 'decision'>,
  pending: OrderChange,
): Promise<Judgement> => {
  const recheck = { ...input, decision: await decideAgain(deps, input) };
  const { revision, state, markedAt } = recheck.signing;
  const expected = {
    revision,
    hasEnded: state === 'signed',
    mandateVersions: versionsIn(recheck.facts.evidence),
  };

  const unavailable = findUnavailablePartner(recheck);
  if (unavailable) {
    return { change: awaitSource({ ...pending, expected }, recheck, unavailable), unavailable };
  }

  const change: OrderChange = { ...pending, expected, queued: { markedAt, outcome: 'finished' } };
  const judge = state === 'signed' ? judgeSigned : judgeOpen;
  return { change: await judge(deps, withDeathsNoted(change, recheck), recheck) };
};

/** Signatures are checked first: those made in time complete the order, whatever changed afterwards. */
const judgeOpen = async (deps: JudgeDeps, change: OrderChange, recheck: Recheck): Promise<OrderChange> => {
  const { signing, decision } = recheck;
  const needsCheck = recheck.signatures.length > 0 || recheck.hasLostSignature;
  const check = needsCheck ? await checkSignatures(deps, recheck) : null;

  // A review that admits a conditional signer belongs in the signed order's decision and certificate.
  const awaitsDecision =
    signing.hold?.conditionalSigners !== undefined &&
    decision.verdict === 'quorum' &&
    isFromOtherData(recheck);
  const isComplete = Boolean(check?.completedAt) && !awaitsDecision;

  const updated = isComplete ? { change, check } : await followPowers(deps, { change, check }, recheck);
  const result = updated.check ? applyCheck(updated.change, recheck, updated.check) : updated.change;

  // Partner responses prove what the powers were at this time. Stored mandates keep their own history.
  const wereMandatesUsed = isComplete || result.decision || result.refusal;
  return { ...result, evidence: wereMandatesUsed ? recheck.facts.evidence : listPartnerResponses(recheck) };
};

const claimantOf = ({ order, approvalUses }: Recheck): Claimant => ({ ...order, approvalUses });

/**
 * Marks the order as signed if its signatures are sufficient. Otherwise announces those that count, if they have
 * changed or a new decision may have changed who is missing.
 */
const applyCheck = (before: OrderChange, recheck: Recheck, check: SignatureCheck): OrderChange => {
  const { parties, rejections, completedAt: endedAt, acts } = check;
  const checks = parties.map(({ completedAt, completions }) => ({
    sufficient: completedAt !== null,
    completions,
  }));

  const change = {
    ...withRejections(before, recheck, rejections),
    ...scheduleWhileAwaiting(recheck, check),
    checks,
  };
  const signatures = countedSignatures(recheck, rejections);

  if (endedAt) {
    const charged = acts.flatMap(({ person, reading }) => actingIn(reading.input, [person]));
    const charges = chargesOfSignatures(acts);
    const displacesOthers = mayDisplaceOthers(recheck.decision, acts, charged);
    const approvalUses = recheck.approvalUses && approvalUsesOfSignatures(claimantOf(recheck), acts);
    return withEvent(
      { ...change, charges, displacesOthers, approvalUses },
      { type: 'signed', endedAt, signatures, charged },
      recheck,
    );
  }

  const hasChanged = recheck.hasLostSignature || haveCountedChanged(recheck, rejections);
  const isNews = hasChanged || (change.decision && signatures.length > 0);
  const missing = missingSigners(actsOf(recheck.order.request), checks);
  return isNews ? withEvent(change, { type: 'partially_signed', signatures, missing }, recheck) : change;
};

const awaitedChangeMs = 5 * 60_000;

/**
 * Keeps a recheck scheduled while a signature awaits a pending change. The end of the proposal makes it due at once,
 * so the delay matters only if that happens during this check.
 */
const scheduleWhileAwaiting = (
  { at }: Recheck,
  { awaitsChange }: SignatureCheck,
): Pick<OrderChange, 'recheckAt'> => (awaitsChange ? { recheckAt: new Date(+at + awaitedChangeMs) } : {});

type Progress = { change: OrderChange; check: SignatureCheck | null };

/** Keeps or replaces the decision of an order that is not complete, or holds or withdraws the order. */
const followPowers = async (
  deps: JudgeDeps,
  { change: before, check }: Progress,
  recheck: Recheck,
): Promise<Progress> => {
  const lacksWillingSigners =
    asksDeclined(recheck) && recheck.decision.failureReason === 'signers_not_enough';
  if (lacksWillingSigners) {
    const event = { type: 'withdrawn', cause: 'not_signed', reason: recheck.declineReason } as const;
    return { change: withEvent(before, event, recheck), check };
  }

  const upgrade = upgradeReviewOf(recheck, recheck.replay, check);
  const review = collectQuestions(upgrade, check);
  const found = collectFindings(recheck, check, review);
  const released = found.isChanged ? [] : await exhaustedLimits(deps, recheck);
  const change = { ...before, released };

  const isChanged = found.isChanged || released.length > 0 || (await hasFreedSigner(deps, recheck, check));
  const plan = planRecheck(recheck.cause, { ...found, isChanged });
  const keepsQuorum = plan.step === 'keep' || plan.step === 'redecide';
  if (!keepsQuorum) return { change: await loseQuorum(deps, change, recheck, { ...plan, review }), check };

  const next =
    plan.step === 'redecide'
      ? await redecide(deps, { change, check }, recheck)
      : { change: keepDecision(change, recheck), check };

  const remaining = collectQuestions(upgrade, next.check);
  if (!hasQuestions(remaining)) return next;

  const hold = { reason: 'needs_review', verdict: 'quorum', failureReason: null, ...remaining } as const;
  return { ...next, change: withEvent(next.change, { type: 'held', hold, parties: null }, recheck) };
};

/** What a reviewer must answer besides the engine's own questions. */
type NeededReview = Pick<StoredHold, 'questions' | 'conditionalSigners' | 'isFromUpgrade' | 'heldBy'>;

const collectQuestions = (upgrade: UpgradeReview, check: SignatureCheck | null): NeededReview => {
  const { questions = [], conditionalSigners = [] } = check ?? {};
  return {
    questions: [...upgrade.questions, ...questions],
    ...(conditionalSigners.length > 0 && { conditionalSigners }),
    ...upgrade.mark,
  };
};

const hasQuestions = ({ questions, conditionalSigners }: NeededReview): boolean =>
  questions.length > 0 || conditionalSigners !== undefined;

const collectFindings = (recheck: Recheck, check: SignatureCheck | null, review: NeededReview): Findings => {
  const { signing, decision, replay, keepsOpen, at } = recheck;
  const isReadDifferently = replay.outcome !== 'same' && signing.hold === null;
  // The reviewer's questions about conditional signers come from the stored decision, so it must be current.
  const needsRenewal = review.conditionalSigners !== undefined && isOutdated(signing, at);
  // The signatures of a party that has finished stay valid, so the other parties can still complete the order.
  const hasCompleteParty = check?.parties.some(({ completedAt }) => completedAt !== null) ?? false;

  return {
    hold: signing.hold,
    verdict: decision.verdict,
    isChanged: isReadDifferently || needsRenewal || asksDeclined(recheck) || isFromOtherData(recheck),
    isOutdated: isOutdated(signing, at),
    hasQuestions: hasQuestions(review),
    mustStayOpen: keepsOpen || hasCompleteParty,
    awaitsUpgradeReview: review.isFromUpgrade === true,
  };
};

const keepDecision = (before: OrderChange, recheck: Recheck): OrderChange => {
  const change = { ...before, contacts: correctedContacts(recheck) };
  return recheck.signing.isChanged ? withEvent(change, { type: 'unaffected' }, recheck) : change;
};

const redecide = async (
  deps: JudgeDeps,
  { change: before, check }: Progress,
  recheck: Recheck,
): Promise<Progress> => {
  const { decision, facts, cause } = recheck;
  const certificates = await certify(deps, recheck, decision, facts);
  const reservations = chargesOfDecision(recheck);
  const approvalUses = recheck.approvalUses && approvalUsesOfDecision(claimantOf(recheck), facts, decision);

  const asksSigners = causes[cause].runs !== 'before_notices';
  const change = withEvent(
    { ...before, decision: { parties: decision.parties, certificates }, reservations, approvalUses },
    { type: 'redecided', decision, certificates, asksSigners },
    recheck,
  );

  // The new decision can change the result of the signature check. For example, a rejected signer may have become
  // eligible, or a completed order's amount may have to count against a different signer's monthly limit.
  const mayDiffer = check?.completedAt || check?.rejections.some((reason) => reason !== null);
  if (!mayDiffer) return { change, check };

  return { change, check: await checkSignatures(deps, afterRedecision(recheck)) };
};

const loseQuorum = async (
  deps: JudgeDeps,
  before: OrderChange,
  recheck: Recheck,
  { step, storesDecision, review }: RecheckPlan & { review: NeededReview },
): Promise<OrderChange> => {
  const { decision, at } = recheck;
  const { verdict, failureReason } = decision;
  const change = storesDecision ? { ...before, refusal: await certifyParties(deps, recheck) } : before;

  if (step === 'withdraw') {
    const event = { type: 'withdrawn', cause: 'quorum_lost', reason: failureReason } as const;
    return withEvent(change, event, { ...recheck, author: 'lastro' });
  }

  const reason = step === 'hold_for_review' ? 'needs_review' : 'no_quorum';
  const overLimit = peopleOverLimit(decision);
  const hold = { reason, verdict, failureReason, overLimit, ...review } as const;
  const held = withEvent(change, { type: 'held', hold, parties: change.refusal }, recheck);

  // The quorum may return when a term of office begins, or when a period limit resets at midnight.
  const limitResetsAt = overLimit.length > 0 ? Date.parse(endOfDay(dayInBrazil(at))) : Infinity;
  const termChangesAt = stableUntilOf(decision)?.getTime() ?? Infinity;
  const next = Math.min(limitResetsAt, termChangesAt);
  return Number.isFinite(next) ? { ...held, recheckAt: new Date(next) } : held;
};

const certifyParties = async (deps: JudgeDeps, recheck: Recheck): Promise<StoredParty[]> => {
  const certificates = await certify(deps, recheck, recheck.decision, recheck.facts);
  return partiesAsStored(recheck.decision).map((party, index) => ({
    ...party,
    certificate: certificates[index] ?? null,
  }));
};

/** A signed order stays signed, but is flagged while current data shows its signatures to be insufficient. */
const judgeSigned = async (deps: JudgeDeps, before: OrderChange, recheck: Recheck): Promise<OrderChange> => {
  const hasEvidence = canReconstruct(recheck);
  if (!hasEvidence && recheck.cause !== 'signatures') return before;

  // Signatures that were already judged keep their result.
  const check = await checkSignatures(deps, recheck);
  const rejections = recheck.signatures.map(({ rejection }, index) =>
    rejection === 'unconfirmed' ? (check.rejections[index] as RejectionReason | null) : rejection,
  );

  let change: OrderChange = {
    ...withRejections(before, recheck, rejections),
    ...scheduleWhileAwaiting(recheck, check),
  };
  if (hasErasedSigner(recheck)) return change;

  if (haveCountedChanged(recheck, rejections)) {
    const signatures = countedSignatures(recheck, rejections);
    change = withEvent(change, { type: 'signatures_changed', signatures }, recheck);
  }

  const areSufficient = check.completedAt !== null;
  const deceased = findDeadSigners(deps, recheck, check);
  change = withEvent(change, { type: 'signatures_rechecked', areSufficient, deceased }, recheck);

  // The responses show why the flag was set or cleared, and the partner may later stop listing the signer.
  const isDisputed = !areSufficient || recheck.signing.contradictedAt !== null;
  return isDisputed && hasEvidence ? { ...change, evidence: listPartnerResponses(recheck) } : change;
};

/** False once retention has removed the evidence of the powers at the time of the signatures. */
const canReconstruct = ({ evidence, signatures, order }: Recheck): boolean => {
  if (evidence.length > 0 || signatures.length === 0) return true;

  const acts = [order.terms, ...(order.terms.furtherActs ?? [])];
  return !acts.some(({ consultsPowers }) => consultsPowers);
};

const listPartnerResponses = ({ facts }: Recheck): EvidenceItem[] =>
  facts.evidence.filter((item) => !isOnlyFromMandates(item));

const findUnavailablePartner = ({ facts, signatures, decision }: Recheck): PartnerName | undefined => {
  const past = signatures.flatMap((one) => [...Object.values(one.facts), one.receipt?.facts ?? facts]);
  const [partner] = [facts, ...past].flatMap(({ missing }) => missing);
  const isIncomplete = decision.parties.some(({ reasons }) => reasons.includes('source_unavailable'));

  return partner ?? (isIncomplete ? 'powers' : undefined);
};

/** If an outage prevents checking a change of powers or a signature, retries later. An open order is held until then. */
const awaitSource = (before: OrderChange, recheck: Recheck, partner: PartnerName): OrderChange => {
  const { markedAt, state, hold: current } = recheck.signing;
  const { cause, errors } = recheck.facts;
  const rejectedOperation = errors?.get(partner)?.rejectedOperation;

  const needsRetry = markedAt !== null || before.signatures.length > 0;
  if (!needsRetry) return before;

  const change: OrderChange = { ...before, queued: { markedAt, outcome: 'retry' } };
  const isHeld =
    current?.reason === 'source_unavailable' &&
    current.cause === cause &&
    current.rejectedOperation === rejectedOperation;
  if (state === 'signed' || isHeld) return change;

  const { verdict = 'quorum', failureReason = null, isFromUpgrade, heldBy } = current ?? {};
  const hold = {
    reason: 'source_unavailable',
    ...(cause && { cause }),
    ...(rejectedOperation && { rejectedOperation }),
    verdict,
    failureReason,
    questions: [],
    ...(isFromUpgrade && { isFromUpgrade, heldBy }),
  } as const;
  return withEvent(change, { type: 'held', hold }, recheck);
};
