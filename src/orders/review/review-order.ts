import { listDocuments, storeAnswers } from '../../mandates/mandates.ts';
import { requirePerson } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { requireSecondPerson } from '../../platform/http/same-person.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { newId } from '../../shared/ids.ts';
import { endOfDay } from '../../shared/local-days.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import type { Reader } from '../callers.ts';
import type { BoundResolution } from '../decide/review/resolution.ts';
import type { Review } from '../decide/review/schema.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { refused } from '../problems.ts';
import { assemblyQueue } from '../queues.ts';
import { requireOtherThanRecorder } from '../signing/paper-days.ts';
import { loadInputs } from '../store/decisions.ts';
import { hasNewSubjects } from '../store/review-subjects.ts';
import { insertReview } from '../store/reviews.ts';
import { actViews } from '../view/acts.ts';
import { getOrder } from '../view/find-orders.ts';
import type { OrderView } from '../view/view.ts';
import { checkResolutions } from './check-resolutions.ts';
import { questionsDigest } from './questions.ts';

/**
 * Loads an order that is waiting for a review.
 * @throws Problem `not-found`; `conflict` if it is not waiting
 */
export const getOrderAwaitingReview = async (
  deps: Pick<OrdersDeps, 'db' | 'store' | 'clock' | 'archivedOrder'>,
  reader: Reader,
  orderKey: string,
): Promise<OrderView> => {
  const order = await getOrder(deps, reader, orderKey);
  if (order.waiting) return order;
  throw new Problem('conflict', `The order is ${order.status} and is not awaiting review.`);
};

/**
 * Attaches to each review answer the hash of the item that it answers.
 * @throws Problem `conflict` if the order's questions no longer match `digest`; `validation-failed` if an
 * answer matches no open question
 */
export const bindResolutions = async (
  { db }: Pick<OrdersDeps, 'db'>,
  order: OrderView,
  settlements: Review['settlements'],
  digest?: string,
): Promise<BoundResolution[]> => {
  const inputs = await loadInputs(db, order.orderKey);
  if (digest !== undefined && digest !== (await questionsDigest(db, order, inputs)))
    throw new Problem('conflict', 'The questions have changed since they were read. Read them again.');
  const { violations, bound } = checkResolutions(order, inputs, settlements);
  if (violations.length > 0) throw refused(violations);
  return bound;
};

/** Without a digest, nothing shows which wording the reviewer read, so there must have been only one. */
const requireFirstQuestions = async (
  { db }: Pick<OrdersDeps, 'db'>,
  orderKey: string,
  inputs: readonly QuorumInput[],
): Promise<void> => {
  if (await hasNewSubjects(db, orderKey, inputs))
    throw new Problem(
      'conflict',
      'The questions have changed while the order waited. Read them again, and send their `digest` with the review.',
    );
};

const citedDocument = async (
  { db }: Pick<OrdersDeps, 'db'>,
  { parties }: OrderView,
  sha256: string | undefined,
) => {
  if (sha256 === undefined) return null;
  for (const party of /^[0-9a-f]{64}$/.test(sha256) ? parties : []) {
    const [found] = await listDocuments(db, party.document, sha256);
    if (found) return { sha256, name: found.name };
  }
  throw refused([{ pointer: '/document', ...violation('document_not_of_party') }]);
};

const maxKeptDays = 5 * 366;

const keptTerms = (
  { amountCents, contractId }: OrderView,
  { until, upToCents = amountCents ?? 0, sameContract = contractId !== null }: NonNullable<Review['keep']>,
  now: Date,
) => {
  if (until < dayInBrazil(now) || until > dayInBrazil(new Date(now.getTime() + maxKeptDays * 86_400_000)))
    throw refused([{ pointer: '/keep/until', ...violation('answer_expiry') }]);
  if (sameContract && contractId === null)
    throw refused([{ pointer: '/keep/sameContract', ...violation('order_without_contract') }]);
  return { to: endOfDay(until), maxCents: upToCents, contractId: sameContract ? contractId : null };
};

/**
 * Stores a second person's resolutions of an order's doubts, and queues a job to decide the order again.
 * @throws Problem `not-found`; `conflict` if the order is not awaiting review; `second-person-required` if
 * the reviewer created it; `validation-failed` if a resolution does not match an open doubt
 */
export const reviewOrder = async (
  deps: OrdersDeps,
  reader: Reader,
  orderKey: string,
  review: Review,
): Promise<OrderView> => {
  requirePerson(reader.principal, 'review an order');
  const order = await getOrderAwaitingReview(deps, reader, orderKey);
  const author = reader.principal.subject;
  await requireSecondPerson(
    deps.db,
    reader.principal,
    order.createdBy.id,
    'The creator of an order cannot review it.',
  );
  await requireOtherThanRecorder(deps.db, reader.principal, orderKey);
  const settlements = await bindResolutions(deps, order, review.settlements, review.digest);
  const document = await citedDocument(deps, order, review.document);
  const inputs = await loadInputs(deps.db, orderKey);
  if (review.digest === undefined) await requireFirstQuestions(deps, orderKey, inputs);
  const terms = review.keep ? keptTerms(order, review.keep, deps.clock()) : null;
  await transaction(deps.db, async (tx) => {
    const at = deps.clock();
    const id = newId('rev', at);
    const isStored = await insertReview(tx, {
      ...review,
      settlements,
      document,
      id,
      orderKey,
      areaId: order.areaId,
      author,
      at,
      requestId: reader.requestId,
    });
    if (!isStored) throw new Problem('conflict', 'The order is no longer awaiting review.');
    // Store each answer under its party's own power, because the power that a guarantor needs may differ from
    // the order's.
    const answers = settlements.map((settlement) => ({
      party: actViews(order)[settlement.party]?.document ?? '',
      power: inputs[settlement.party]?.act.power ?? order.power,
      settlement,
    }));
    const { areaId } = order;
    if (terms)
      await recordAudit(tx, {
        at,
        by: author,
        action: 'review.keep',
        resource: orderKey,
        areaId,
        requestId: reader.requestId,
        detail: {
          review: id,
          until: terms.to,
          upToCents: terms.maxCents,
          sameContract: terms.contractId !== null,
        },
      });
    await storeAnswers(tx, {
      review: id,
      orderKey,
      areaId,
      reviewer: author,
      at,
      document,
      answers,
      terms,
    });
    // An attempt in progress has not seen this review, so the job has no count that it could outdate.
    await deps.jobs.enqueue(tx, assemblyQueue, { orderKey, requestId: reader.requestId });
  });
  return getOrder(deps, reader, orderKey);
};
