import { readContent } from '../../mandates/mandates.ts';
import { callerKey, requirePerson } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { requireSecondPerson } from '../../platform/http/same-person.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { type ViolationDetail, violation } from '../../shared/wording/violations/violations.ts';
import type { TextComparison } from '../../signed-pdf/contract.ts';
import { compareText } from '../../signed-pdf/signed-pdf.ts';
import { actorOf, type Reader } from '../callers.ts';
import type { Actor } from '../model.ts';
import { conflict } from '../problems.ts';
import { recheckOrder } from '../recheck/recheck.ts';
import { listPapers } from '../signing/papers.ts';
import { recordEvent } from '../store/timeline.ts';
import type { OrderView } from '../view/view.ts';
import { readContractFile } from './contract.ts';
import { dropRevoked, recheckStored } from './revoked.ts';
import type { AcceptanceRequest } from './schema.ts';
import { periodOf, readSignable, reportStored, type SignedDocumentDeps } from './signed-document.ts';
import {
  awaitedStepOf,
  awaitsCrl,
  belongsToOrder,
  earlyDayOf,
  isSound,
  reviewableOf,
  type SigningPeriod,
  showsTampering,
} from './standings.ts';
import {
  type AcceptedSignature,
  readSenders,
  readVerdict,
  type StoredVerdict,
  writeAcceptance,
  writeConfirmation,
  writeRejection,
} from './store.ts';

/** One of an order's signed files, and the caller who reviews it. */
export type UnderReview = { reader: Reader; order: OrderView; sha256: string };

const contractMissing = (): Problem =>
  conflict(
    'contract_missing',
    "The order has no contract file to compare with. Upload it to the order's `contract`.",
  );

const invalid = (pointer: string, detail: ViolationDetail): Problem =>
  new Problem('validation-failed', 'Nothing was accepted; see violations.', {
    violations: [{ pointer, ...detail }],
  });

const assertNotRejected = ({ rejection }: StoredVerdict): void => {
  if (rejection) throw conflict('not_acceptable', 'A reviewer rejected this file. Ask for a new one.');
};

/**
 * Commits a second person's decision on a file, together with the signatures that then count. They keep the
 * file's stored verdict and time of receipt, unless a certificate has been revoked since.
 */
const review = async (
  deps: SignedDocumentDeps,
  { reader, order: { orderKey, createdBy }, sha256 }: UnderReview,
  decide: (tx: Tx, verdict: StoredVerdict, by: Actor & { at: Date }) => Promise<void>,
): Promise<void> => {
  const { principal } = reader;
  requirePerson(principal, "confirm that a document is an order's contract");
  await requireSecondPerson(
    deps.db,
    principal,
    createdBy.id,
    'The creator of an order cannot confirm its document.',
  );

  const actor = actorOf(reader);
  const rechecks = await recheckStored(deps, await readSignable(deps.db, orderKey), callerKey(principal));
  const needsCheck = await transaction(deps.db, async (tx) => {
    const order = await readSignable(tx, orderKey, { lock: true });
    const by = { ...actor, at: deps.clock() };
    // The decision comes first, so that it covers only the doubts that the reviewer could see.
    await decide(tx, await readVerdict(tx, orderKey, sha256), by);
    const hasDropped = await dropRevoked(tx, order, rechecks, by);
    return (await reportStored(deps, tx, order, { sha256, ...actor })) || hasDropped;
  });

  if (needsCheck) await recheckOrder(deps, orderKey, { ...actor, cause: 'signatures' });
};

/**
 * Records a person's confirmation that a stored PDF is the order's contract, and adds its valid signatures to
 * the order. Idempotent.
 * @throws Problem `forbidden` if the caller is not a person; `second-person-required` for the order's
 * creator; `not-found`; `conflict`
 */
export const confirmSignedDocument = (deps: SignedDocumentDeps, file: UnderReview): Promise<void> =>
  review(deps, file, async (tx, verdict, by) => {
    const { order, sha256 } = file;
    assertNotRejected(verdict);
    if (verdict.isRewritten && !belongsToOrder(verdict))
      throw conflict(
        'needs_review',
        'The file was rewritten. Read its `comparison`, then `accept` it with a reason.',
      );

    const event = { type: 'document_confirmed', action: 'order.document_confirm', detail: { sha256 } };
    if (await writeConfirmation(tx, order.orderKey, { sha256, by: by.author, at: by.at }))
      await recordEvent(tx, order, { ...event, ...by });
  });

/** Returns the signatures that a request newly accepts. @throws Problem if it may not accept them */
const chosenOf = (
  verdict: StoredVerdict,
  period: SigningPeriod,
  { signatures: asked, evidence }: AcceptanceRequest,
): AcceptedSignature[] => {
  const { signatures, reason } = verdict.check;
  if (!signatures.some(isSound) || signatures.some(showsTampering))
    throw conflict('not_acceptable', `No review can accept this file. ${reason}`);

  for (const [position, index] of (asked ?? []).entries()) {
    const signature = signatures[index];
    if (!signature)
      throw invalid(`/signatures/${position}`, {
        code: 'invalid',
        message: `expected an index below ${signatures.length}`,
      });
    if (!isSound(signature))
      throw conflict('not_acceptable', `No review can accept signature ${index + 1}. ${signature.reason}`);
    if (awaitsCrl(signature, verdict))
      throw conflict(
        'not_acceptable',
        `Lastro is still trying to download the revocation list for signature ${index + 1}. A reviewer can accept it a day after the file was received.`,
      );
  }

  const indexes = reviewableOf(verdict, period).filter((index) => asked?.includes(index) ?? true);
  const chosen = signatures
    .map(({ digest, certificate, doubts }, index) => ({ index, digest, certificate, doubts }))
    .filter(({ index }) => indexes.includes(index));
  if (!evidence && chosen.some(({ doubts }) => doubts?.some(({ code }) => code === 'untrusted')))
    throw invalid('/evidence', violation('evidence_required'));
  return chosen;
};

/**
 * Like `confirmSignedDocument`, but also accepts a rewritten contract and signatures that are intact but in
 * doubt or older than the order. The signers' powers are checked as usual. Idempotent.
 * @throws Problem as `confirmSignedDocument`; `second-person-required` also for the file's sender; `validation-failed`
 */
export const acceptSignedDocument = (
  deps: SignedDocumentDeps,
  file: UnderReview,
  request: AcceptanceRequest,
): Promise<void> =>
  review(deps, file, async (tx, verdict, by) => {
    const { reader, order, sha256 } = file;
    const { orderKey, contract } = order;
    for (const sender of await readSenders(tx, orderKey, sha256))
      await requireSecondPerson(tx, reader.principal, sender, 'Whoever sent a file cannot accept it.');

    assertNotRejected(verdict);
    const period = periodOf(order);
    const signatures = chosenOf(verdict, period, request);
    const hasContract = (await listPapers(tx, orderKey)).some((paper) => paper.sha256 === contract?.sha256);
    if (verdict.isRewritten && !hasContract) throw contractMissing();

    const isNew = await writeConfirmation(tx, orderKey, { sha256, by: by.author, at: by.at });
    if (!isNew && signatures.length === 0) return;

    const { reason, evidence = null } = request;
    await writeAcceptance(tx, orderKey, sha256, {
      by: by.author,
      at: by.at.toISOString(),
      reason,
      evidence,
      signatures,
    });

    const codes = new Set(signatures.flatMap(({ doubts = [] }) => doubts.map(({ code }) => code)));
    const isEarly = verdict.check.signatures.some(
      (one, place) =>
        signatures.some(({ index }) => index === place) && earlyDayOf(one, verdict.receivedAt, period),
    );
    const doubts = [
      ...(verdict.isRewritten ? ['rewritten'] : []),
      ...(isEarly ? ['before_order'] : []),
      ...codes,
    ];
    const detail = { sha256, doubts };
    await recordEvent(tx, order, {
      type: 'document_accepted',
      action: 'order.document_accept',
      detail,
      ...by,
    });
  });

/**
 * Records that a file which awaits a reviewer will not be confirmed or accepted. Signatures that already count
 * stay. Idempotent.
 * @throws Problem as `confirmSignedDocument`
 */
export const rejectSignedDocument = (
  deps: SignedDocumentDeps,
  file: UnderReview,
  reason: string,
): Promise<void> =>
  review(deps, file, async (tx, verdict, by) => {
    const { order, sha256 } = file;
    if (verdict.rejection) return;
    if (!awaitedStepOf(verdict, periodOf(order)))
      throw conflict(
        'not_acceptable',
        'The file awaits no review. To undo its signatures, withdraw the order.',
      );

    await writeRejection(tx, order.orderKey, sha256, { by: by.author, at: by.at.toISOString(), reason });
    const event = { type: 'document_rejected', action: 'order.document_reject', detail: { sha256 } };
    await recordEvent(tx, order, { ...event, ...by });
  });

/** Reads a signed file of an order, and audits that as a download. @throws Problem `not-found` */
export const readSignedFile = async (
  { db, store, clock }: SignedDocumentDeps,
  { reader, order: { orderKey, areaId }, sha256 }: UnderReview,
): Promise<Buffer> => {
  await readVerdict(db, orderKey, sha256);

  const { author, requestId } = actorOf(reader);
  const entry = { by: author, action: 'order.paper_download', resource: orderKey, areaId, requestId };
  await recordAudit(db, { ...entry, at: clock(), detail: { sha256 } });
  return readContent(store, sha256);
};

/** Compares a signed file's text with the contract's. Null if either cannot be read. @throws Problem `conflict` */
export const compareWithContract = async (
  deps: SignedDocumentDeps,
  file: UnderReview,
): Promise<TextComparison | null> => {
  const contract = await readContractFile(deps, file.order);
  if (!contract) throw contractMissing();

  return compareText(contract, await readSignedFile(deps, file), callerKey(file.reader.principal));
};
