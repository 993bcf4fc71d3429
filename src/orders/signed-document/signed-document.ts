import { putContent } from '../../mandates/mandates.ts';
import { callerKey, requirePerson } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { requireSecondPerson } from '../../platform/identity/same-person.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { PdfChecker } from '../../signed-pdf/signed-pdf.ts';
import type { PdfVerdict } from '../authority/check-schema.ts';
import { actorOf, type Reader } from '../callers.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import type { Actor } from '../model.ts';
import { recordEvent } from '../signing/close.ts';
import { insertPaper, listPapers, type PaperDeps } from '../signing/papers.ts';
import { revalidate } from '../signing/revalidation.ts';
import { recordSignatures } from '../signing/signatures.ts';
import { assertAwaiting, readSigning, type SigningRow } from '../signing/state.ts';
import type { OrderView } from '../view/view.ts';
import { checkPdfUpload, predatesNaming } from './contract.ts';
import { mayBeReused, usesElsewhere } from './reuse.ts';
import { dropRevoked, recheckStored, withKnownRevocations } from './revoked.ts';
import type { SignedDocument } from './schema.ts';
import { belongsToOrder, provenTimeOf, reportableOf, signingTimeOf, standingsOf } from './standings.ts';
import { readContract, readVerdict, readVerdicts, writeConfirmation, writeVerdict } from './store.ts';

export type SignedDocumentDeps = CertifyingDeps & PaperDeps & { checkPdf: PdfChecker };

/** @throws Problem `conflict` unless the order awaits signatures or is signed */
const readSignable = async (db: Db, orderKey: string, { lock = false } = {}): Promise<SigningRow> => {
  const order = await readSigning(db, orderKey, { lock });
  if (order?.state !== 'signed') assertAwaiting(order);
  return order;
};

/**
 * Records the signatures in a stored PDF as signatures of the order, if the PDF is known to be the order's
 * contract. Returns whether they must be checked.
 */
const reportStored = async (
  deps: CertifyingDeps,
  tx: Tx,
  order: SigningRow,
  { sha256, ...actor }: Actor & { sha256: string },
): Promise<boolean> => {
  const verdict = await readVerdict(tx, order.orderKey, sha256);
  if (!verdict) throw new Problem('not-found', 'The order has no such signed document.');
  if (!belongsToOrder(verdict)) return false;
  const { receivedAt } = verdict;
  const signatures = reportableOf(verdict, order).map((signer) => ({
    document: signer.cpf as string,
    signedAt: signingTimeOf(signer, receivedAt),
    paper: sha256,
    receivedAt: provenTimeOf(signer, receivedAt),
  }));
  return signatures.length > 0 && recordSignatures(deps, tx, order, { signatures }, actor);
};

const validCount = ({ signatures }: PdfVerdict): number =>
  signatures.filter(({ status }) => status === 'valid').length;

/**
 * Checks a signed PDF, and commits the file, its verdict and its valid signatures together. The signatures are
 * reported only if the file is the order's contract plus signatures; if that is unknown, or they may have been given
 * for another order, they wait for a person.
 * The same file again replaces its verdict only if more signatures are now valid, as after a correction of the trust
 * store. Returns the file's SHA-256.
 * @throws Problem `validation-failed` if the file is no PDF or differs from the contract; `conflict`
 */
export const receiveSignedDocument = async (
  deps: SignedDocumentDeps,
  reader: Reader,
  { orderKey, areaId, contract, timeline }: OrderView,
  upload: { name: string; body: unknown },
): Promise<string> => {
  const { bytes, ...file } = checkPdfUpload(upload.name, upload.body);
  const { sha256 } = file;
  const actor = actorOf(reader);
  const [opened, caller] = [await readSignable(deps.db, orderKey), callerKey(reader.principal)];
  const receivedAt = deps.clock();
  const { original, ...found } = await deps.checkPdf(bytes, { caller, original: contract });
  if (original === 'differs') {
    const entry = { by: actor.author, resource: orderKey, areaId, requestId: actor.requestId };
    await recordAudit(deps.db, {
      ...entry,
      at: receivedAt,
      action: 'order.document_refused',
      detail: { sha256 },
    });
    throw new Problem(
      'validation-failed',
      "The PDF is not this order's contract plus signatures, so nothing was stored. Have the order's own file signed.",
      {
        violations: [
          { pointer: '', message: `expected the file with the SHA-256 ${contract?.sha256}, signed` },
        ],
        members: { reason: 'other_contract' },
      },
    );
  }
  const check = await withKnownRevocations(deps.db, found);
  const isContract = original === 'matches' && !predatesNaming(check, timeline);
  const rechecks = await recheckStored(deps, opened, caller);
  await putContent(deps, sha256, bytes);
  const needsCheck = await transaction(deps.db, async (tx) => {
    const order = await readSignable(tx, orderKey, { lock: true });
    if ((await readContract(tx, orderKey))?.sha256 !== contract?.sha256)
      throw new Problem('conflict', "The order's contract was attached meanwhile. Send the file again.");
    const at = deps.clock();
    await insertPaper(tx, orderKey, { ...file, isScan: false, author: actor.author, at });
    const hasDropped = await dropRevoked(tx, order, rechecks, { ...actor, at });
    const before = await readVerdict(tx, orderKey, sha256);
    if (!before || validCount(check) > validCount(before.check)) {
      const reportable = reportableOf({ check, receivedAt: before?.receivedAt ?? receivedAt }, order);
      const matches = isContract && !(await mayBeReused(tx, orderKey, reportable));
      await writeVerdict(tx, orderKey, { sha256, receivedAt, check, matches });
      const event = { type: 'document_received', action: 'order.document', at };
      await recordEvent(tx, order, { ...event, detail: { sha256, status: check.status }, ...actor });
    }
    return (await reportStored(deps, tx, order, { sha256, ...actor })) || hasDropped;
  });
  if (needsCheck) await revalidate(deps, orderKey, { ...actor, cause: 'signatures' });
  return sha256;
};

/**
 * Records a person's confirmation that a stored PDF is the order's contract, and adds its signatures to the
 * order, using the PDF's stored verification result and time of receipt. Idempotent.
 * @throws Problem `forbidden` if the caller is not a person; `second-person-required` for the order's
 * creator; `not-found`; `conflict`
 */
export const confirmSignedDocument = async (
  deps: SignedDocumentDeps,
  reader: Reader,
  { orderKey, createdBy }: OrderView,
  sha256: string,
): Promise<void> => {
  requirePerson(reader.principal, "confirm that a document is an order's contract");
  const actor = actorOf(reader);
  await requireSecondPerson(
    deps.db,
    reader.principal,
    createdBy.id,
    'The creator of an order cannot confirm its document.',
  );
  const rechecks = await recheckStored(
    deps,
    await readSignable(deps.db, orderKey),
    callerKey(reader.principal),
  );
  const needsCheck = await transaction(deps.db, async (tx) => {
    const order = await readSignable(tx, orderKey, { lock: true });
    const at = deps.clock();
    const event = { type: 'document_confirmed', action: 'order.document_confirm', at, detail: { sha256 } };
    if (await writeConfirmation(tx, orderKey, { sha256, by: actor.author, at }))
      await recordEvent(tx, order, { ...event, ...actor });
    const hasDropped = await dropRevoked(tx, order, rechecks, { ...actor, at });
    return (await reportStored(deps, tx, order, { sha256, ...actor })) || hasDropped;
  });
  if (needsCheck) await revalidate(deps, orderKey, { ...actor, cause: 'signatures' });
};

/** An order's contract file and signed PDFs. */
export const listSignedDocuments = async (
  db: Db,
  { orderKey, areaId, createdAt, contract, signing }: OrderView,
) => {
  const verdicts = await readVerdicts(db, orderKey);
  const files = new Map(
    (await listPapers(db, orderKey)).map(({ signers: _, ...file }) => [file.sha256, file]),
  );
  const period = {
    createdAt: new Date(createdAt),
    deadline: signing?.deadline ? new Date(signing.deadline) : null,
  };
  const items: SignedDocument[] = [];
  for (const verdict of verdicts) {
    const { sha256, receivedAt, check, matches, confirmedBy } = verdict;
    const file = files.get(sha256);
    if (!file) continue;
    const uses = belongsToOrder(verdict)
      ? []
      : await usesElsewhere(db, orderKey, reportableOf(verdict, period));
    const others = new Map(uses.map((use) => [use.orderKey, use.areaId === areaId ? use.orderKey : null]));
    items.push({
      ...file,
      receivedAt: receivedAt.toISOString(),
      match: matches ? 'matches' : confirmedBy === null ? 'unconfirmed' : 'confirmed',
      confirmedBy,
      otherOrders: [...others.values()],
      check,
      standings: standingsOf(verdict, period, signing?.signatures ?? []),
    });
  }
  return { contract: files.get(contract?.sha256 ?? '') ?? null, items };
};
