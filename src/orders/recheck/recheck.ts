import { recallOrder } from '../../archive/archive.ts';
import { isOnlyFromMandates } from '../../mandates/mandates.ts';
import type { PartnerName } from '../../partners/partners.ts';
import { preparing, type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import type { AssemblyDeps } from '../assembly/assembly.ts';
import { gatherFacts } from '../assembly/facts.ts';
import { decideOrder } from '../decide/decision.ts';
import type { OrderFacts } from '../decide/facts.ts';
import { limitedCompanies } from '../decide/period-limits.ts';
import { settleOpen, settleSigned } from '../judge/judge.ts';
import type { ReportedSignature } from '../judge/snapshot.ts';
import { needsReplay, type Replay, sameDecision } from '../judge/upgrade-review.ts';
import { type Cause, causes } from '../lifecycle/recheck-rules.ts';
import { isOutdated, isOverdue, type SigningRow } from '../lifecycle/signing-state.ts';
import type { Actor } from '../model.ts';
import { partnerUnavailableProblem, unconfirmedProblem } from '../problems.ts';
import { expireOverdue } from '../store/deadlines.ts';
import { appendEvidence, readEvidence } from '../store/evidence.ts';
import { lockLimits, readUses } from '../store/limits.ts';
import { type LoadedOrder, loadOrder } from '../store/orders.ts';
import { finishRecheck, retryRecheck } from '../store/recheck-queue.ts';
import { readSigning } from '../store/signing.ts';
import { applyEvent } from '../store/write-change.ts';
import { replayDecision } from './earlier-release.ts';
import { readSignatures } from './signature-facts.ts';

export type RevalidationDeps = Pick<
  AssemblyDeps,
  'db' | 'jobs' | 'partners' | 'clock' | 'idOf' | 'keys' | 'sqsUrl'
> & {
  decisions: Pick<AssemblyDeps['decisions'], 'decide'>;
  store: Store;
};

type Options = Actor & {
  cause: Cause;
  /**
   * Applies only if `cause` is `request`: if the order has lost its quorum, put it on hold instead of
   * withdrawing it.
   */
  keepsOpen?: boolean;
};

/** The order, its signatures and its parties' data, as read before the order was locked. */
type Gathered = {
  before: SigningRow;
  loaded: LoadedOrder;
  facts: OrderFacts;
  signatures: ReportedSignature[];
  /** False if retention has removed the evidence, so that past facts cannot be reconstructed. */
  hasEvidence: boolean;
  replay: Replay;
};

/**
 * Maximum attempts of a check that conflicts with a concurrent check. After that, the background recheck
 * worker takes over.
 */
const maxAttempts = 5;

const isDue = (order: SigningRow, cause: Cause, now: Date): boolean => {
  if (order.state === 'signed') return causes[cause].runs === 'queued';
  if (order.state !== 'awaiting_signatures') return false;
  if (causes[cause].runs !== 'before_notices') return true;
  return order.isChanged || (order.hold === null && isOutdated(order, now));
};

const gather = async (
  deps: RevalidationDeps,
  before: SigningRow,
  requestId: string,
): Promise<Gathered | null> => {
  const { orderKey, areaId } = before;
  const loaded = await loadOrder(deps.db, { orderKey, now: deps.clock(), freshSeconds: 0 });
  if (!loaded) return null;
  const { order } = loaded;
  const call = { requestId, account: { areaId, flow: 'assembly' } } as const;
  const facts = await gatherFacts({ partners: deps.partners, waitsForContacts: true }, order, call);
  const replay = needsReplay(before) ? await replayDecision(deps, loaded, requestId) : sameDecision;
  if (!before.hasSignatures || facts.missing.length > 0)
    return { before, loaded, facts, signatures: [], hasEvidence: true, replay };

  const evidence = await readEvidence(preparing(deps.db), orderKey);
  const signatures = await readSignatures(
    { ...deps, db: preparing(deps.db) },
    { order, current: facts, evidence, call },
  );
  return {
    before,
    loaded,
    facts,
    signatures,
    replay,
    hasEvidence: evidence.length > 0 || !order.terms.consultsPowers,
  };
};

const missingPartner = ({ facts, signatures }: Gathered): PartnerName | undefined =>
  [facts, ...signatures.flatMap((one) => [...Object.values(one.facts), one.receipt?.facts ?? facts])].flatMap(
    ({ missing }) => missing,
  )[0];

/**
 * Schedules a retry if a partner outage prevents checking a mandate change or a signature. An open order is
 * put on hold until then.
 */
const awaitSource = async (
  deps: RevalidationDeps,
  tx: Tx,
  { before: signing, facts: { cause } }: Gathered,
  actor: Actor,
): Promise<void> => {
  if (signing.markedAt === null) return;
  await retryRecheck(tx, signing);
  const isHeld = signing.hold?.reason === 'source_unavailable' && signing.hold.cause === cause;
  if (signing.state === 'signed' || isHeld) return;

  const { verdict = 'quorum', failureReason = null, isFromUpgrade, heldBy } = signing.hold ?? {};
  const hold = {
    reason: 'source_unavailable',
    ...(cause && { cause }),
    verdict,
    failureReason,
    questions: [],
    ...(isFromUpgrade && { isFromUpgrade, heldBy }),
  } as const;
  await applyEvent(deps, tx, signing, { type: 'held', hold }, actor);
};

/**
 * Decides the order again and stores the result of the recheck. Returns `stale` if the order has changed
 * since it was read, or the name of a partner that is down.
 */
const commit = async (
  deps: RevalidationDeps,
  tx: Tx,
  gathered: Gathered,
  { cause, keepsOpen = false, ...actor }: Options,
): Promise<'done' | 'stale' | PartnerName> => {
  const { before, loaded, facts, signatures, hasEvidence, replay } = gathered;
  const { order, settlements } = loaded;
  const { orderKey } = order;
  // Lock the period limits before the order's row, because the assembly job takes its locks in that sequence.
  await lockLimits(tx, limitedCompanies(facts));
  const { rowCount } = await tx.query(
    `UPDATE envelopes SET conferencias = conferencias + 1
     WHERE envelope_id = $1 AND conferencias = $2 AND (desfecho_em IS NOT NULL) = $3`,
    [orderKey, before.checks, before.state === 'signed'],
  );
  if (rowCount === 0) return 'stale';
  const at = deps.clock();
  const uses = await readUses(tx, facts, { at, idOf: deps.idOf, orderKey });
  const decision = await decideOrder(
    { decisions: deps.decisions, client: order.areaId },
    { ...order, facts, settlements, uses, at, idOf: deps.idOf },
  );
  const isIncomplete = decision.parties.some(({ reasons }) => reasons.includes('source_unavailable'));
  const down = missingPartner(gathered) ?? (isIncomplete ? 'powers' : undefined);
  if (down) {
    await awaitSource(deps, tx, gathered, actor);
    return down;
  }
  await finishRecheck(tx, before);
  const settling = {
    signing: before,
    loaded,
    facts,
    signatures,
    decision,
    at,
    cause,
    keepsOpen,
    replay,
    actor,
  };
  if (before.state === 'signed') {
    const isDisputed = (hasEvidence || cause === 'signatures') && (await settleSigned(deps, tx, settling));
    // Keep these partner responses as evidence of why the order's contradiction flag was set or cleared,
    // since the partner may later stop listing the signer.
    const responses = facts.evidence.filter((item) => !isOnlyFromMandates(item));
    if (isDisputed && hasEvidence) await appendEvidence(tx, orderKey, responses);
    return 'done';
  }
  const isUsed = await settleOpen(deps, tx, settling);
  // Always store partner responses, which prove what the signing powers were at this time. Responses from
  // stored mandates are stored only if they were used, because mandates keep their own history.
  const items = facts.evidence.filter((item) => isUsed || !isOnlyFromMandates(item));
  await appendEvidence(tx, orderKey, items);
  return 'done';
};

/**
 * Checks a decided order against the current signing powers, and stores the result: which signatures count, a
 * new decision, the start or end of a hold, or the contradiction flag of a signed order. An order past its
 * deadline expires instead. An archived order is brought back first. Safe to interrupt, retry and run concurrently.
 * @throws Problem `partner-unavailable`, unless `cause` is `change` or `signatures`, in which case the check
 * is retried later
 */
export const revalidate = async (
  deps: RevalidationDeps,
  orderKey: string,
  options: Options,
): Promise<void> => {
  const { cause, requestId } = options;
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    const before = await readSigning(deps.db, orderKey);
    if (!before) return;
    if (before.isArchived) {
      await recallOrder(deps, orderKey);
      continue;
    }
    const now = deps.clock();
    if (isOverdue(before, now) && (await expireOverdue(deps, orderKey)) > 0) continue;
    if (!isDue(before, cause, now)) return cause === 'change' ? finishRecheck(deps.db, before) : undefined;
    const gathered = await gather(deps, before, requestId);
    const result = gathered
      ? await transaction(deps.db, (tx) => commit(deps, preparing(tx), gathered, options))
      : 'done';
    if (result === 'stale') continue;
    if (result === 'done' || causes[cause].runs === 'queued') return;
    throw gathered?.facts.cause ? unconfirmedProblem() : partnerUnavailableProblem(result);
  }
};
