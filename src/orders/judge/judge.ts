import { isOnlyFromMandates, versionsIn } from '../../mandates/mandates.ts';
import type { PartnerName } from '../../partners/partners.ts';
import type { SigningKeys } from '../../platform/security/signing-keys.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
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
  type Checked,
  checkSignatures,
  decideAgain,
  type SignatureCheck,
} from './check-signatures.ts';
import { afterRedecision, asksDeclined, correctedContacts, isFromOtherData } from './decisions.ts';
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

type Case = Checked & Occasion & { replay: Replay };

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
  input: Omit<Case, 'decision'>,
  pending: OrderChange,
): Promise<Judgement> => {
  const order = { ...input, decision: await decideAgain(deps, input) };
  const { revision, state, markedAt } = order.signing;
  const expected = {
    revision,
    hasEnded: state === 'signed',
    mandateVersions: versionsIn(order.facts.evidence),
  };

  const unavailable = unavailablePartner(order);
  if (unavailable) return { change: awaitSource({ ...pending, expected }, order), unavailable };

  const change: OrderChange = { ...pending, expected, queued: { markedAt, outcome: 'finished' } };
  const judge = state === 'signed' ? judgeSigned : judgeOpen;
  return { change: await judge(deps, change, order) };
};

/** Signatures are checked first: those made in time complete the order, whatever changed afterwards. */
const judgeOpen = async (deps: JudgeDeps, change: OrderChange, order: Case): Promise<OrderChange> => {
  const { signing, decision } = order;
  const check = order.signatures.length > 0 ? await checkSignatures(deps, order) : null;

  // A review that admits a conditional signer belongs in the signed order's decision and certificate.
  const awaitsDecision =
    signing.hold?.conditionalSigners !== undefined && decision.verdict === 'quorum' && isFromOtherData(order);
  const isComplete = Boolean(check?.completedAt) && !awaitsDecision;

  const updated = isComplete ? { change, check } : await followPowers(deps, { change, check }, order);
  const result = updated.check ? withCheck(updated.change, order, updated.check) : updated.change;

  // Partner responses prove what the powers were at this time. Stored mandates keep their own history.
  const wereMandatesUsed = isComplete || result.decision || result.refusal;
  return { ...result, evidence: wereMandatesUsed ? order.facts.evidence : partnerResponses(order) };
};

/**
 * Marks the order as signed if its signatures are sufficient. Otherwise announces those that count, if they have
 * changed or a new decision may have changed who is missing.
 */
const withCheck = (before: OrderChange, order: Case, check: SignatureCheck): OrderChange => {
  const { parties, rejections, completedAt: endedAt, acts } = check;
  const checks = parties.map(({ completedAt, completions }) => ({
    sufficient: completedAt !== null,
    completions,
  }));
  const change = { ...withRejections(before, order, rejections), ...whileAwaiting(order, check), checks };
  const signatures = countedSignatures(order, rejections);

  if (endedAt) {
    const charged = acts.flatMap(({ person, reading }) => actingIn(reading.input, [person]));
    const charges = chargesOfSignatures(acts);
    return withEvent({ ...change, charges }, { type: 'signed', endedAt, signatures, charged }, order);
  }

  const isNews = haveCountedChanged(order, rejections) || (change.decision && signatures.length > 0);
  const missing = missingSigners(actsOf(order.order.request), checks);
  return isNews ? withEvent(change, { type: 'partially_signed', signatures, missing }, order) : change;
};

const awaitedChangeMs = 5 * 60_000;

/**
 * Keeps a recheck scheduled while a signature awaits a pending change. The end of the proposal makes it due at once,
 * so the delay matters only if that happens during this check.
 */
const whileAwaiting = ({ at }: Case, { awaitsChange }: SignatureCheck): Pick<OrderChange, 'recheckAt'> =>
  awaitsChange ? { recheckAt: new Date(+at + awaitedChangeMs) } : {};

type Progress = { change: OrderChange; check: SignatureCheck | null };

/** Keeps or replaces the decision of an order that is not complete, or holds or withdraws the order. */
const followPowers = async (deps: JudgeDeps, { change, check }: Progress, order: Case): Promise<Progress> => {
  if (asksDeclined(order) && order.decision.failureReason === 'signers_not_enough') {
    const event = { type: 'withdrawn', cause: 'not_signed', reason: order.declineReason } as const;
    return { change: withEvent(change, event, order), check };
  }

  const upgrade = upgradeReviewOf(order, order.replay, check);
  const review = reviewOf(upgrade, check);
  const plan = planRecheck(order.cause, findingsOf(order, check, review));
  if (plan.step !== 'keep' && plan.step !== 'redecide')
    return { change: await loseQuorum(deps, change, order, { ...plan, review }), check };

  const next =
    plan.step === 'redecide'
      ? await redecide(deps, { change, check }, order)
      : { change: keepDecision(change, order), check };
  const remaining = reviewOf(upgrade, next.check);
  if (!hasQuestions(remaining)) return next;

  const hold = { reason: 'needs_review', verdict: 'quorum', failureReason: null, ...remaining } as const;
  return { ...next, change: withEvent(next.change, { type: 'held', hold, parties: null }, order) };
};

/** What a reviewer must answer besides the engine's own questions. */
type NeededReview = Pick<StoredHold, 'questions' | 'conditionalSigners' | 'isFromUpgrade' | 'heldBy'>;

const reviewOf = (upgrade: UpgradeReview, check: SignatureCheck | null): NeededReview => {
  const { questions = [], conditionalSigners = [] } = check ?? {};
  return {
    questions: [...upgrade.questions, ...questions],
    ...(conditionalSigners.length > 0 && { conditionalSigners }),
    ...upgrade.mark,
  };
};

const hasQuestions = ({ questions, conditionalSigners }: NeededReview): boolean =>
  questions.length > 0 || conditionalSigners !== undefined;

const findingsOf = (order: Case, check: SignatureCheck | null, review: NeededReview): Findings => {
  const { signing, decision, replay, keepsOpen, at } = order;
  const isReadDifferently = replay.outcome !== 'same' && signing.hold === null;
  // The reviewer's questions about conditional signers come from the stored decision, so it must be current.
  const needsRenewal = review.conditionalSigners !== undefined && isOutdated(signing, at);
  // The signatures of a party that has finished stay valid, so the other parties can still complete the order.
  const hasCompleteParty = check?.parties.some(({ completedAt }) => completedAt !== null) ?? false;

  return {
    hold: signing.hold,
    verdict: decision.verdict,
    isChanged: isReadDifferently || needsRenewal || asksDeclined(order) || isFromOtherData(order),
    isOutdated: isOutdated(signing, at),
    hasQuestions: hasQuestions(review),
    mustStayOpen: keepsOpen || hasCompleteParty,
    awaitsUpgradeReview: review.isFromUpgrade === true,
  };
};

const keepDecision = (before: OrderChange, order: Case): OrderChange => {
  const change = { ...before, contacts: correctedContacts(order) };
  return order.signing.isChanged ? withEvent(change, { type: 'unaffected' }, order) : change;
};

const redecide = async (
  deps: JudgeDeps,
  { change: before, check }: Progress,
  order: Case,
): Promise<Progress> => {
  const { decision, facts, cause } = order;
  const certificates = await certify(deps, order, decision, facts);
  const reservations = chargesOfDecision(order);

  const asksSigners = causes[cause].runs !== 'before_notices';
  const change = withEvent(
    { ...before, decision: { parties: decision.parties, certificates }, reservations },
    { type: 'redecided', decision, certificates, asksSigners },
    order,
  );

  // The new decision may have listed, or reserved the limit of, somebody who has already signed. That matters only
  // for a signature that was rejected, and for whom a signed order is charged to.
  const mayDiffer = check?.completedAt || check?.rejections.some((reason) => reason !== null);
  if (!mayDiffer) return { change, check };
  return { change, check: await checkSignatures(deps, afterRedecision(order, reservations)) };
};

const loseQuorum = async (
  deps: JudgeDeps,
  before: OrderChange,
  order: Case,
  { step, storesDecision, review }: RecheckPlan & { review: NeededReview },
): Promise<OrderChange> => {
  const { decision, at } = order;
  const { verdict, failureReason } = decision;
  const change = storesDecision ? { ...before, refusal: await certifiedParties(deps, order) } : before;

  if (step === 'withdraw') {
    const event = { type: 'withdrawn', cause: 'quorum_lost', reason: failureReason } as const;
    return withEvent(change, event, { ...order, author: 'lastro' });
  }

  const reason = step === 'hold_for_review' ? 'needs_review' : 'no_quorum';
  const overLimit = peopleOverLimit(decision);
  const hold = { reason, verdict, failureReason, overLimit, ...review } as const;
  const held = withEvent(change, { type: 'held', hold, parties: change.refusal }, order);

  // The quorum may return when a term of office begins, or when a period limit resets at midnight.
  const next = Math.min(
    overLimit.length > 0 ? Date.parse(endOfDay(dayInBrazil(at))) : Infinity,
    stableUntilOf(decision)?.getTime() ?? Infinity,
  );
  return Number.isFinite(next) ? { ...held, recheckAt: new Date(next) } : held;
};

const certifiedParties = async (deps: JudgeDeps, order: Case): Promise<StoredParty[]> => {
  const certificates = await certify(deps, order, order.decision, order.facts);
  return partiesAsStored(order.decision).map((party, index) => ({
    ...party,
    certificate: certificates[index] ?? null,
  }));
};

/** A signed order stays signed, but is flagged while current data shows its signatures to be insufficient. */
const judgeSigned = async (deps: JudgeDeps, before: OrderChange, order: Case): Promise<OrderChange> => {
  const hasEvidence = canReconstruct(order);
  if (!hasEvidence && order.cause !== 'signatures') return before;

  // Signatures that were already judged keep their result.
  const check = await checkSignatures(deps, order);
  const rejections = order.signatures.map(({ rejection }, index) =>
    rejection === 'unconfirmed' ? (check.rejections[index] as RejectionReason | null) : rejection,
  );
  let change: OrderChange = { ...withRejections(before, order, rejections), ...whileAwaiting(order, check) };
  if (hasErasedSigner(order)) return change;

  if (haveCountedChanged(order, rejections)) {
    const signatures = countedSignatures(order, rejections);
    change = withEvent(change, { type: 'signatures_changed', signatures }, order);
  }

  const areSufficient = check.completedAt !== null;
  change = withEvent(change, { type: 'signatures_rechecked', areSufficient }, order);

  // The responses show why the flag was set or cleared, and the partner may later stop listing the signer.
  const isDisputed = !areSufficient || order.signing.contradictedAt !== null;
  return isDisputed && hasEvidence ? { ...change, evidence: partnerResponses(order) } : change;
};

/** False once retention has removed the evidence of the powers at the time of the signatures. */
const canReconstruct = ({ evidence, signatures, order }: Case): boolean =>
  evidence.length > 0 ||
  signatures.length === 0 ||
  ![order.terms, ...(order.terms.furtherActs ?? [])].some(({ consultsPowers }) => consultsPowers);

const partnerResponses = ({ facts }: Case): EvidenceItem[] =>
  facts.evidence.filter((item) => !isOnlyFromMandates(item));

const unavailablePartner = ({ facts, signatures, decision }: Case): PartnerName | undefined => {
  const past = signatures.flatMap((one) => [...Object.values(one.facts), one.receipt?.facts ?? facts]);
  const [partner] = [facts, ...past].flatMap(({ missing }) => missing);
  const isIncomplete = decision.parties.some(({ reasons }) => reasons.includes('source_unavailable'));

  return partner ?? (isIncomplete ? 'powers' : undefined);
};

/** If an outage prevents checking a change of powers or a signature, retries later. An open order is held until then. */
const awaitSource = (before: OrderChange, order: Case): OrderChange => {
  const { markedAt, state, hold: current } = order.signing;
  const { cause } = order.facts;
  if (markedAt === null && before.signatures.length === 0) return before;

  const change: OrderChange = { ...before, queued: { markedAt, outcome: 'retry' } };
  const isHeld = current?.reason === 'source_unavailable' && current.cause === cause;
  if (state === 'signed' || isHeld) return change;

  const { verdict = 'quorum', failureReason = null, isFromUpgrade, heldBy } = current ?? {};
  const hold = {
    reason: 'source_unavailable',
    ...(cause && { cause }),
    verdict,
    failureReason,
    questions: [],
    ...(isFromUpgrade && { isFromUpgrade, heldBy }),
  } as const;
  return withEvent(change, { type: 'held', hold }, order);
};
