import { readPendingChanges } from '../../mandates/mandates.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import type { AssemblyDeps } from '../assembly/assembly.ts';
import { gatherFacts } from '../assembly/facts.ts';
import { limitedCompanies } from '../decide/period-limits.ts';
import { noChange, type OrderChange } from '../judge/change.ts';
import { type Judgement, judgeOrder, type Occasion } from '../judge/judge.ts';
import type { PendingOrder } from '../judge/report.ts';
import type { GatheredOrder, OrderSnapshot } from '../judge/snapshot.ts';
import { needsReplay, type Replay, sameDecision } from '../judge/upgrade-review.ts';
import { type Cause, causes } from '../lifecycle/recheck-rules.ts';
import { isOutdated, isOverdue, type SigningRow } from '../lifecycle/signing-state.ts';
import { partnerUnavailableProblem, unconfirmedProblem } from '../problems.ts';
import { recallOrder } from '../store/archived.ts';
import { expireOverdue } from '../store/deadlines.ts';
import { lockLimits } from '../store/limits.ts';
import { loadSnapshot } from '../store/load-snapshot.ts';
import { finishRecheck } from '../store/recheck-queue.ts';
import { commitChange, writeChange } from '../store/write-change.ts';
import { replayDecision } from './earlier-release.ts';
import { approvingCompaniesOf, withLimitUsage } from './limit-usage.ts';
import { gatherProposals, recordsBehind } from './proposals.ts';
import { gatherSignatureFacts } from './signature-facts.ts';
import { answersPromptly, storeUnconfirmed } from './slow-sources.ts';

export type RecheckDeps = Pick<
  AssemblyDeps,
  'db' | 'jobs' | 'partners' | 'clock' | 'idOf' | 'keys' | 'sqsUrl'
> & {
  decisions: Pick<AssemblyDeps['decisions'], 'decide'>;
  store: Store;
  /** Runs the steps that call partners, use the engine or hold a connection. A batch limits how many run at once. */
  throttle?: <Result>(step: () => Promise<Result>) => Promise<Result>;
};

/**
 * Maximum attempts of a check that conflicts with a concurrent check. After that, the background recheck
 * worker takes over.
 */
const maxAttempts = 5;

/**
 * Checks a decided order against the current signing powers, and stores the result: which signatures count, a
 * new decision, the start or end of a hold, or the contradiction flag of a signed order. An order past its
 * deadline expires instead. An archived order is brought back first. Safe to interrupt, retry and run concurrently.
 * @throws Problem `partner-unavailable`, unless `cause` is `change` or `signatures`, in which case the check
 * is retried later
 */
export const recheckOrder = async (
  deps: RecheckDeps,
  orderKey: string,
  occasion: Occasion,
): Promise<void> => {
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    const snapshot = await loadSnapshot(deps.db, { orderKey });
    if (!snapshot) return;

    const result = await recheckSnapshot(deps, snapshot, occasion);
    if (result === 'done') return;
  }
};

/**
 * Makes one attempt of `recheckOrder` on a loaded order.
 * @param pending unsaved signatures; stored with the check's result, or earlier if fetching signing powers is slow
 * @returns `stale`, without writing `pending`, if the order must be loaded again
 */
export const recheckSnapshot = async (
  deps: RecheckDeps,
  snapshot: OrderSnapshot,
  occasion: Occasion,
  pending = noChange(snapshot.signing),
): Promise<'done' | 'stale'> => {
  const { throttle = (step) => step() } = deps;
  const skipped = await throttle(() => skipCheck(deps, { snapshot, change: pending }, occasion.cause));
  if (skipped) return skipped;

  const gathering = throttle(() => gather(deps, snapshot, occasion));
  const needsOneCommit = pending.signatures.length === 0 || (await answersPromptly(gathering));
  if (needsOneCommit) return conclude(deps, await gathering, occasion, pending);

  const signing = await storeUnconfirmed(deps, { snapshot, change: pending });
  if (!signing) return 'stale';

  const gathered = await gathering;
  const signatures = gathered.signatures.map((one) => ({ ...one, isNew: false }));
  const result = await conclude(deps, { ...gathered, signing, signatures }, occasion, noChange(signing));
  if (result === 'stale') await recheckOrder(deps, signing.orderKey, occasion);
  return 'done';
};

/** Judges an order on the data in `gathered`, and writes the result together with the unsaved changes in `pending`. */
const conclude = async (
  deps: RecheckDeps,
  { replay, ...gathered }: GatheredOrder & { replay: Replay },
  occasion: Occasion,
  pending: OrderChange,
): Promise<'done' | 'stale'> => {
  const judge = async (db: Db): Promise<Judgement> => {
    const order = await withLimitUsage(deps, db, gathered);
    return judgeOrder(deps, { ...order, ...occasion, replay }, pending);
  };

  const limited = [...limitedCompanies(gathered.facts), ...approvingCompaniesOf(gathered)];
  const { isWritten, unavailable } = await judgeAndWrite(deps, limited, judge);
  if (!isWritten) return 'stale';

  const isRetriedLater = causes[occasion.cause].runs === 'queued';
  if (!unavailable || isRetriedLater) return 'done';

  if (gathered.facts.cause) throw unconfirmedProblem();
  throw partnerUnavailableProblem(unavailable, gathered.facts.errors?.get(unavailable));
};

/** Asks the sources of powers about the present, and about the time of each signature. */
const gather = async (
  deps: RecheckDeps,
  snapshot: OrderSnapshot,
  { requestId, cause }: Occasion,
): Promise<GatheredOrder & { replay: Replay }> => {
  const { order, signing } = snapshot;
  const call = { requestId, account: { areaId: order.areaId, flow: 'assembly' } } as const;

  const sources = { partners: deps.partners, waitsForContacts: true, prefersCurrent: cause === 'invitation' };
  const facts = await gatherFacts(sources, order, call);
  const replay = needsReplay(signing) ? await replayDecision(deps, snapshot, requestId) : sameDecision;
  const signatures =
    facts.missing.length > 0 ? [] : await gatherSignatureFacts(deps, { ...snapshot, current: facts, call });

  const { pendingRecords } = snapshot;
  const own = pendingRecords.length > 0 ? recordsBehind(snapshot, facts.evidence) : [];
  const changes = await readPendingChanges(
    deps.db,
    own.filter((name) => pendingRecords.includes(name)),
  );
  const proposals = await gatherProposals(deps, changes, { ...snapshot, facts, signatures, call });

  return { ...snapshot, facts, signatures, proposals, replay };
};

/** Nothing is locked while an order is judged, except the limits and approvals' ceilings of the `limited` companies. */
const judgeAndWrite = async (
  deps: RecheckDeps,
  limited: readonly string[],
  judge: (db: Db) => Promise<Judgement>,
): Promise<Judgement & { isWritten: boolean }> => {
  const { db, throttle = (step) => step() } = deps;
  if (limited.length === 0) {
    const judgement = await throttle(() => judge(db));
    return { ...judgement, isWritten: await commitChange(deps, judgement.change) };
  }

  return throttle(() =>
    transaction(db, async (tx) => {
      await lockLimits(tx, limited);
      const judgement = await judge(tx);
      return { ...judgement, isWritten: await writeChange(deps, tx, judgement.change) };
    }),
  );
};

/** Handles an order that is archived, has expired or needs no check. Returns undefined for any other. */
const skipCheck = async (
  deps: RecheckDeps,
  { snapshot: { signing }, change }: PendingOrder,
  cause: Cause,
): Promise<'done' | 'stale' | undefined> => {
  if (signing.isArchived) {
    await recallOrder(deps, signing.orderKey);
    return 'stale';
  }

  // A signature that is reported after the deadline may have been made before it.
  const now = deps.clock();
  const mayExpire = isOverdue(signing, now) && change.signatures.length === 0;
  if (mayExpire) {
    const expired = await expireOverdue(deps, signing.orderKey);
    if (expired > 0) return 'stale';
  }

  if (isDue(signing, cause, now)) return undefined;

  if (cause === 'change' || cause === 'limit') await finishRecheck(deps.db, signing);
  return 'done';
};

const isDue = (order: SigningRow, cause: Cause, now: Date): boolean => {
  if (order.state === 'signed') return causes[cause].runs === 'queued';
  if (order.state !== 'awaiting_signatures') return false;
  if (causes[cause].runs !== 'before_notices') return true;

  return order.isChanged || (order.hold === null && isOutdated(order, now));
};
