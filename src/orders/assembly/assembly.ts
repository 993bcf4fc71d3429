import type { Pool } from 'pg';
import { type PartnerName, type Partners, PartnerUnavailable } from '../../partners/partners.ts';
import { Problem } from '../../platform/http/problem.ts';
import { type JobContext, type Jobs, PermanentJobError } from '../../platform/jobs/jobs.ts';
import type { Log } from '../../platform/log.ts';
import { type Deliveries, planDeliveries, targetsOf } from '../../platform/messaging/outbox.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import type { SigningKeys } from '../../platform/security/signing-keys.ts';
import { DecisionFailure, type Decisions } from '../../quorum/quorum.ts';
import { newId } from '../../shared/ids.ts';
import { type ApprovalUse, approvingCompanies } from '../decide/approval-ceilings.ts';
import { approvalUsesOfDecision } from '../decide/approval-charges.ts';
import { certify } from '../decide/certify.ts';
import { decideOrder, UndecidableOrder } from '../decide/decision.ts';
import type { EvidenceItem, OrderFacts } from '../decide/facts.ts';
import { chargesOfDecision } from '../decide/limit-charges.ts';
import { limitedCompanies } from '../decide/period-limits.ts';
import type { OrderMessage } from '../lifecycle/messages.ts';
import { type OpenOrder, type OrderDecision, secondsToNextAttempt } from '../model.ts';
import type { DecidedOrder } from '../order-metrics.ts';
import { type AssemblyJob, assemblyQueue, largeAssemblyQueue } from '../queues.ts';
import { readApprovalUses, setApprovalUses } from '../store/approval-uses.ts';
import { insertEvidence } from '../store/evidence.ts';
import { insertCharges, lockLimits, readUses } from '../store/limits.ts';
import {
  countAttempts,
  type LoadedOrder,
  loadOrder,
  markProcessing,
  type OrderAttempt,
} from '../store/orders.ts';
import {
  deleteParties,
  effectsOf,
  lockWaitReason,
  type Outcome,
  writeOutcome,
  writeOutcomeInBatch,
} from '../store/outcome.ts';
import { rememberSubjects } from '../store/review-subjects.ts';
import { lastWaitCause, recordPartnerError } from '../store/timeline.ts';
import {
  type CurrentArea,
  readCurrentArea,
  refusalByArea,
  reusableEvidence,
  unlessAreaUnknown,
} from './current-area.ts';
import { gatherFacts } from './facts.ts';
import { type Ended, notifyLater, notifyNow } from './notification.ts';
import { type EvidenceStore, recordedEvidence } from './partner-queries.ts';

/**
 * The size up to which a company's signing powers count as ordinary: its number of representatives, and the
 * JSON length of its groups and rules. Such a company's quorum is decided in a few milliseconds (`npm run
 * bench -- quorum`); a larger one's takes up to a second.
 */
const ordinary = { people: 30, characters: 16_384 };

const isLarge = ({ parties }: OrderFacts): boolean =>
  parties.some(({ powers }) => {
    if (typeof powers !== 'object' || powers === null) return false;
    if (powers.representatives.length > ordinary.people) return true;

    return JSON.stringify([powers.groups, powers.rules]).length > ordinary.characters;
  });

/** The points at which crash tests interrupt the job, in the order in which it passes them. */
export const assemblyFailpoints = [
  'job-started',
  'powers-answered',
  'registry-answered',
  'evidence-kept',
  'decided',
  'outcome-written',
  'committed',
] as const;

export type AssemblyDeps = {
  db: Pool;
  jobs: Pick<Jobs, 'enqueue' | 'enqueueAll'>;
  partners: Pick<
    Partners,
    'parameters' | 'powers' | 'people' | 'civilRecords' | 'registry' | 'companies' | 'notify'
  >;
  clock: () => Date;
  idOf: PersonIds;
  keys: SigningKeys;
  decisions: Pick<Decisions, 'decide' | 'present'>;
  log: Log;
  sqsUrl?: string | undefined;
  /** Metrics hook, called for each decided order. */
  counted?: (order: DecidedOrder) => void;
  /** Test hook, called at each point where a crash test may interrupt the job (`assemblyFailpoints`). */
  reached?: (point: string) => void | Promise<void>;
};

/**
 * Assembles one order: queries the partners, decides the quorum, commits the decision, the people involved,
 * the order's timeline, its outcome message and follow-up jobs in one transaction, and sends notifications.
 * Safe to interrupt, retry or run concurrently: only the first outcome of an open order is written. Whatever can
 * grant a quorum is read in this attempt, unless the area's `evidenceMaxAgeSeconds` allows an older response.
 */
export const assemble = async (
  deps: AssemblyDeps,
  job: AssemblyJob,
  { signal, acceptsLarge = false }: Pick<JobContext, 'signal'> & { acceptsLarge?: boolean },
): Promise<void> => {
  const { orderKey, requestId, attempt } = job;
  await deps.reached?.('job-started');

  const now = deps.clock();
  const startedAt = performance.now();
  const loaded = await loadOrder(deps.db, { orderKey, now, freshSeconds: 0 });
  if (!loaded) throw new PermanentJobError(`order ${orderKey} does not exist`);
  const { order, settlements, reviews } = loaded;

  // A job that was interrupted after its commit may still have notifications to send.
  const hasEnded = order.status === 'completed' || order.status === 'failed';
  if (hasEnded) return notifyLater(deps, { orderKey, requestId });

  const isOutdatedJob = attempt !== undefined && order.attempts > attempt;
  if (isOutdatedJob) return;

  using _marking = markLater(deps, orderKey);
  const { area, facts } = await readFacts(deps, loaded, { now, startedAt, requestId, signal });

  const refusal = await refuseByArea(deps, order, area);
  if (!refusal && !acceptsLarge && isLarge(facts)) {
    return transaction(deps.db, (tx) =>
      deps.jobs.enqueue(tx, largeAssemblyQueue, job, { group: order.areaId }),
    );
  }

  const approving = approvingCompanies(facts, order.request);
  const decide = async (tx: Tx | null): Promise<Ended | null> => {
    const at = deps.clock();
    if (refusal)
      return finalizeOrder(deps, { order, reviews, decision: refusal, facts, shares: [], at, requestId, tx });

    const uses = tx ? await readUses(tx, facts, { at, idOf: deps.idOf, orderKey }) : [];
    const approvalUses = tx ? await readApprovalUses(tx, approving) : [];
    const byPowers = await decideOrder(
      { decisions: deps.decisions, client: order.areaId, signal },
      { ...order, facts, settlements, uses, approvalUses, at, idOf: deps.idOf },
    ).catch((error: unknown) => {
      if (at < order.decideBy || !isPermanent(error)) throw error;

      deps.log.error(
        { orderKey, requestId, err: error },
        'order failed as undetermined: the engine cannot decide it',
      );
      return undecided;
    });
    await deps.reached?.('decided');

    const decision = unlessAreaUnknown(byPowers, area);
    const shares =
      approving.length > 0 ? approvalUsesOfDecision({ ...order, approvalUses }, facts, decision) : [];
    const decided = { order, reviews, decision, facts, shares, at, requestId, tx };
    const mayWait = decision.verdict === 'undetermined' && at < order.decideBy;
    return mayWait ? waitForMore(deps, decided) : finalizeOrder(deps, decided);
  };

  // If a company has limits on the amount signed per period or under an approval, its orders are decided one at a
  // time, so that each counts the amounts of the previous ones.
  const companies = [...limitedCompanies(facts), ...approving];
  const ended =
    companies.length === 0
      ? await decide(null)
      : await transaction(deps.db, async (tx) => {
          await lockLimits(tx, companies);
          return decide(tx);
        });
  await deps.reached?.('committed');
  if (!ended) return;

  // Notify within this job, which remains the durable record of pending notifications: a separate job per
  // order cost a sixth of the database time. Anything that cannot be sent now goes to the notification queue,
  // which has a long backoff.
  const isNotified = await notifyNow(deps, ended, { requestId, signal });
  if (!isNotified) await notifyLater(deps, { orderKey, requestId });
};

/** Reads an order's area and the facts about its parties, in parallel. `facts.errors` includes the area's failure. */
const readFacts = async (
  deps: AssemblyDeps,
  { order, evidence }: LoadedOrder,
  { requestId, signal, ...times }: { now: Date; startedAt: number; requestId: string; signal: AbortSignal },
): Promise<{ area: CurrentArea; facts: OrderFacts }> => {
  const call = { requestId, signal, account: { areaId: order.areaId, flow: 'assembly' } } as const;
  const attempt = { order, call, ...times };

  const readingArea = readCurrentArea(deps.partners, attempt);
  const gathering = reusableEvidence(evidence, readingArea, attempt).then((reusable) =>
    gatherFacts({ ...deps, evidenceStore: openEvidenceStore(deps, order.orderKey, reusable) }, order, call),
  );
  const [area, facts] = await Promise.all([readingArea, gathering]);

  if (!(area instanceof PartnerUnavailable)) return { area, facts };
  return { area, facts: { ...facts, errors: new Map([...(facts.errors ?? []), [area.partner, area]]) } };
};

/** Returns the refusal of an order that its area no longer accepts, after storing the area's response as evidence. */
const refuseByArea = async (
  { db }: AssemblyDeps,
  order: OpenOrder,
  area: CurrentArea,
): Promise<OrderDecision | null> => {
  if (area instanceof PartnerUnavailable) return null;

  const refusal = refusalByArea(order, area);
  if (refusal)
    await insertEvidence(db, { orderKey: order.orderKey, items: [{ ...area, query: order.areaId }] });
  return refusal;
};

/** Whether an engine error is permanent, so that retrying the order cannot help. */
const isPermanent = (error: unknown): boolean =>
  error instanceof UndecidableOrder ||
  error instanceof DecisionFailure ||
  (error instanceof Problem && error.type === 'too-much-work');

const undecided: OrderDecision = { verdict: 'undetermined', failureReason: null, parties: [], wait: null };

const openEvidenceStore = (
  { db }: AssemblyDeps,
  orderKey: string,
  evidence: readonly EvidenceItem[],
): EvidenceStore => ({
  ...recordedEvidence(evidence),
  keep: (items) => insertEvidence(db, { orderKey, items }),
});

/**
 * Marks a draft as processing once its assembly has run for two seconds. Most orders are decided sooner, and
 * marking every one accounted for a tenth of an order's database cost.
 */
const markLater = ({ db, log }: AssemblyDeps, orderKey: string): Disposable => {
  const timer = setTimeout(() => {
    markProcessing(db, orderKey).catch((error: unknown) =>
      log.warn({ err: error, orderKey }, 'an order being processed still has the status draft'),
    );
  }, 2_000);
  return { [Symbol.dispose]: () => clearTimeout(timer) };
};

type Decided = {
  order: OpenOrder;
  reviews: LoadedOrder['reviews'];
  decision: OrderDecision;
  facts: OrderFacts;
  /** What the order takes from approvals' ceilings, if it has a quorum. */
  shares: readonly ApprovalUse[];
  at: Date;
  requestId: string;
  /** The transaction in which the order was decided, or null if the decision did not need one. */
  tx: Tx | null;
};

const runInTransaction = <T>(
  { db }: AssemblyDeps,
  tx: Tx | null,
  work: (tx: Tx) => Promise<T>,
): Promise<T> => (tx ? work(tx) : transaction(db, work));

const describeDeliveries = ({ orderKey, areaId, request }: OpenOrder, { id }: OrderMessage): Deliveries => ({
  messageId: id,
  orderKey,
  areaId,
  callbackUrl: request.callbackUrl ?? null,
});

/**
 * Leaves an undetermined order in processing with its wait reason, and notifies no signer. A scheduled retry or
 * a review resumes it.
 */
const waitForMore = async (
  deps: AssemblyDeps,
  { order, reviews, decision, facts, at, requestId, tx: open }: Decided,
): Promise<null> => {
  const wait = decision.wait;
  if (!wait) throw new Error(`order ${order.orderKey} is undetermined but has no wait reason`);
  const error = wait.partner ? facts.errors?.get(wait.partner) : undefined;

  await runInTransaction(deps, open, async (tx) => {
    // A simultaneous attempt may have announced this wait since the order was loaded.
    const current = { ...order, wait: await lockWaitReason(tx, order.orderKey) };
    const isNew = current.wait !== wait.reason || wait.cause !== (await lastWaitCause(tx, order.orderKey));
    const effects = effectsOf(current, { type: 'waiting', wait, isNew, decideBy: order.decideBy }, at);

    // The order may have begun to wait before its subjects were recorded.
    if (current.wait === 'needs_review' && reviews.length === 0) await rememberSubjects(tx, order.orderKey);
    await deleteParties(tx, order.orderKey);
    const written = await writeOutcome(tx, {
      orderKey: order.orderKey,
      at,
      status: 'processing',
      failureReason: null,
      wait,
      parties: decision.parties,
      certificates: [],
      ...effects,
    });
    if (!written) return;

    if (effects.message) await planDeliveries(deps, tx, describeDeliveries(order, effects.message));
    if (wait.reason !== 'waiting_partner') return rememberSubjects(tx, order.orderKey);

    await recordPartnerError(tx, order.orderKey, error ?? wait);

    const untilLimit = Math.max(1, Math.ceil((order.decideBy.getTime() - at.getTime()) / 1_000));
    const afterSeconds = Math.min(secondsToNextAttempt(order.attempts), untilLimit);
    // A simultaneous attempt may have raised the count since the order was loaded.
    const next = { orderKey: order.orderKey, requestId, attempt: await countAttempts(tx, order.orderKey) };
    await deps.jobs.enqueue(tx, assemblyQueue, next, { afterSeconds });
  });

  deps.log.info({ orderKey: order.orderKey, requestId, wait, error: error?.message }, 'order waiting');
  return null;
};

/**
 * Writes an order's final outcome: quorum, no quorum, or undetermined past the area's deadline. Returns null
 * if the order was no longer open.
 */
const finalizeOrder = async (
  deps: AssemblyDeps,
  { order, reviews, decision, facts, shares, at, requestId, tx: open }: Decided,
): Promise<Ended | null> => {
  const { orderKey, areaId } = order;
  const { tracksSignatures } = order.terms;
  const certificates = await certify(deps, { order, reviews }, decision, facts);
  const failureReason = decision.verdict === 'undetermined' ? 'undetermined' : decision.failureReason;

  const outcome: Outcome = {
    orderKey,
    at,
    status: decision.verdict === 'quorum' ? 'completed' : 'failed',
    failureReason,
    wait: null,
    parties: decision.parties,
    certificates,
    ...effectsOf(order, { type: 'decided', decision, certificates, tracksSignatures }, at),
  };

  const deliveries = describeDeliveries(order, outcome.message as OrderMessage);
  const writeWithFollowUps = async (tx: Tx): Promise<boolean> => {
    if (order.attempts > 0) await deleteParties(tx, orderKey);
    const wasOpen = await writeOutcome(tx, outcome);
    if (!wasOpen) return false;

    if (open && outcome.status === 'completed') {
      await insertCharges(tx, orderKey, chargesOfDecision({ facts, decision, at }), 'keep');
      if (shares.length > 0) await setApprovalUses(tx, orderKey, shares);
    }
    await planDeliveries(deps, tx, deliveries);
    await deps.reached?.('outcome-written');
    return true;
  };

  const needsTransaction = open !== null || order.attempts > 0 || targetsOf(deps, deliveries).length > 0;
  const written = needsTransaction
    ? await runInTransaction(deps, open, writeWithFollowUps)
    : await writeOutcomeInBatch(deps.db, outcome);
  if (!written) return null;

  deps.log.info({ orderKey, requestId, verdict: decision.verdict, failureReason }, 'order decided');
  deps.counted?.({
    area: areaId,
    platform: order.request.platform,
    method: order.request.signatureMethod,
    verdict: decision.verdict,
    reason: failureReason ?? '',
  });
  return { order, decision, failureReason, at };
};

/** Queues another attempt for open orders, each with a new request id. */
export const retryOrders = (
  jobs: Pick<Jobs, 'enqueueAll'>,
  tx: Tx,
  orders: readonly OrderAttempt[],
  at: Date,
): Promise<void> =>
  jobs.enqueueAll(
    tx,
    assemblyQueue,
    orders.map(({ orderKey, attempt }) => ({
      orderKey,
      requestId: newId('req', at),
      attempt,
    })),
  );

/** Requeues the orders that are waiting for a partner that has recovered. */
export const resumeWaiting = async (
  { db, jobs, clock, log }: Pick<AssemblyDeps, 'db' | 'jobs' | 'clock' | 'log'>,
  partner: PartnerName,
): Promise<number> => {
  let resumed = 0;
  let after = '';
  for (;;) {
    const page = await transaction(db, async (tx) => {
      const { rows } = await tx.query<OrderAttempt>(
        `SELECT envelope_id AS "orderKey", tentativas AS attempt FROM order_states
         WHERE wait_reason IS NOT NULL AND parceiro_esperado = $1 AND envelope_id > $2
         ORDER BY envelope_id LIMIT 200`,
        [partner, after],
      );
      await retryOrders(jobs, tx, rows, clock());
      return rows;
    });

    resumed += page.length;
    const last = page.at(-1);
    if (!last) break;
    after = last.orderKey;
  }

  if (resumed > 0) log.info({ partner, resumed }, 'partner recovered; resuming waiting orders');
  return resumed;
};
