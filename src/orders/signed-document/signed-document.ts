import { putContent } from '../../mandates/mandates.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import type { PdfChecker } from '../../signed-pdf/signed-pdf.ts';
import type { PdfVerdict } from '../authority/check-schema.ts';
import { checkSignedUpload } from '../authority/uploads.ts';
import { actorOf, type Reader } from '../callers.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import { assertAwaiting, type SigningRow } from '../lifecycle/signing-state.ts';
import type { Actor } from '../model.ts';
import { recheckOrder } from '../recheck/recheck.ts';
import { insertPaper, listPapers, type PaperDeps } from '../signing/papers.ts';
import { recordSignatures } from '../signing/signatures.ts';
import { readSigning } from '../store/signing.ts';
import { recordEvent } from '../store/timeline.ts';
import type { OrderView } from '../view/view.ts';
import { predatesNaming, refusalOfRewrite } from './contract.ts';
import { mayBeReused, usesElsewhere } from './reuse.ts';
import { dropRevoked, recheckStored, withKnownRevocations } from './revoked.ts';
import type { SignedDocument } from './schema.ts';
import {
  awaitedStepOf,
  belongsToOrder,
  earlyDayOf,
  isReliable,
  isSound,
  provenTimeOf,
  reportableOf,
  reviewableOf,
  type SigningPeriod,
  signingTimeOf,
  standingsOf,
} from './standings.ts';
import {
  readContract,
  readContractOwner,
  readSenders,
  readVerdict,
  readVerdicts,
  type StoredVerdict,
  writeVerdict,
} from './store.ts';

export type SignedDocumentDeps = CertifyingDeps & PaperDeps & { checkPdf: PdfChecker };

export const periodOf = ({
  createdAt,
  signing,
}: Pick<OrderView, 'createdAt' | 'signing'>): SigningPeriod => ({
  createdAt: new Date(createdAt),
  deadline: signing?.deadline ? new Date(signing.deadline) : null,
});

/** @throws Problem `conflict` unless the order awaits signatures or is signed */
export const readSignable = async (db: Db, orderKey: string, { lock = false } = {}): Promise<SigningRow> => {
  const order = await readSigning(db, orderKey, { lock });
  if (order?.state !== 'signed') assertAwaiting(order);
  return order;
};

/**
 * Records the signatures in a stored PDF as signatures of the order, if the PDF is known to be the order's
 * contract. Returns whether they must be checked.
 */
export const reportStored = async (
  deps: CertifyingDeps,
  tx: Tx,
  order: SigningRow,
  { sha256, ...actor }: Actor & { sha256: string },
): Promise<boolean> => {
  const verdict = await readVerdict(tx, order.orderKey, sha256);
  if (!belongsToOrder(verdict)) return false;
  const { receivedAt } = verdict;
  const [sender] = await readSenders(tx, order.orderKey, sha256);

  const signatures = reportableOf(verdict, order).map((signer) => {
    const signedOn = earlyDayOf(signer, receivedAt, order);
    const when = signedOn
      ? { signedOn, receivedAt, recorder: sender }
      : { signedAt: signingTimeOf(signer, receivedAt), receivedAt: provenTimeOf(signer, receivedAt) };
    return { document: signer.cpf as string, paper: sha256, ...when };
  });
  return signatures.length > 0 && recordSignatures(deps, tx, order, { signatures }, actor);
};

/** Whether the signatures of a file that is the order's contract count without a person's confirmation. */
export const needsNoConfirmation = async (
  tx: Tx,
  order: SigningRow,
  verdict: Pick<StoredVerdict, 'check' | 'accepted' | 'receivedAt'>,
): Promise<boolean> => {
  // Anyone can add a signature that is not valid, and its stamp can show anything.
  const isMarked = verdict.check.signatures.some((one) => one.visible && !isReliable(one, verdict.accepted));
  return !isMarked && !(await mayBeReused(tx, order.orderKey, reportableOf(verdict, order)));
};

/** Whether a new check has more valid signatures than the stored one, or as many and more that can be accepted. */
const isBetter = (check: PdfVerdict, stored: PdfVerdict): boolean => {
  const gain = (test: typeof isSound): number =>
    check.signatures.filter(test).length - stored.signatures.filter(test).length;
  return (gain(({ status }) => status === 'valid') || gain(isSound)) > 0;
};

/** What the sender of another document is told. `otherOrder` is null for an order of another area. */
type Refusal = { advice: string; otherOrder?: string | null };

/** Returns the refusal of a file that is known to be another order's contract, if it is. */
const refusalOfMixUp = async (
  db: Db,
  order: OrderView,
  { signatures }: PdfVerdict,
): Promise<Refusal | undefined> => {
  const owner = await readContractOwner(db, signatures, order);
  if (!owner) return undefined;

  const otherOrder = owner.areaId === order.areaId ? owner.orderKey : null;
  const name = otherOrder ? `order ${otherOrder}` : 'an order of another area';
  return {
    otherOrder,
    advice: `It is the signed contract of ${name}. Send this order's own contract, signed.`,
  };
};

const otherContract = ({ contract }: OrderView, { advice, otherOrder }: Refusal): Problem =>
  new Problem(
    'validation-failed',
    `The PDF is not this order's contract plus signatures, so nothing was stored. ${advice}`,
    {
      violations: [
        {
          pointer: '',
          code: 'other_contract',
          message: `expected the file with the SHA-256 ${contract?.sha256}, signed`,
        },
      ],
      members: { reason: 'other_contract', ...(otherOrder !== undefined && { otherOrder }) },
    },
  );

/** Returns the error for a file that an order does not store: another document, or a signature without one. */
const refusalOf = async (
  deps: SignedDocumentDeps,
  order: OrderView,
  file: { bytes: Buffer; check: PdfVerdict; isRewritten: boolean; caller: string },
): Promise<Problem | undefined> => {
  const { check, isRewritten } = file;
  if (check.code === 'detached')
    return new Problem('validation-failed', `Nothing was stored. ${check.reason}`, {
      violations: [{ pointer: '', ...violation('signed_pdf_required') }],
      members: { reason: 'detached_signature' },
    });
  if (!isRewritten) return undefined;

  const mixUp = await refusalOfMixUp(deps.db, order, check);
  if (mixUp) return otherContract(order, mixUp);

  const advice = await refusalOfRewrite(deps, order, file);
  return advice ? otherContract(order, { advice }) : undefined;
};

/**
 * Checks a signed PDF, and commits the file, its verdict and its valid signatures together. The signatures are
 * reported only if the file is the order's contract plus signatures; if that is unknown, the file was rewritten, or
 * they may have been given for another order, they wait for a person.
 * The same file again replaces its verdict only if more signatures are now valid, as after a correction of the trust
 * store. Returns the file's SHA-256.
 * @throws Problem `validation-failed` if the file is no PDF, or is another document; `conflict`
 */
export const receiveSignedDocument = async (
  deps: SignedDocumentDeps,
  reader: Reader,
  view: OrderView,
  upload: { name: string; body: unknown },
): Promise<string> => {
  const { orderKey, areaId, contract, timeline } = view;
  const { bytes, ...file } = checkSignedUpload(upload.name, upload.body);
  const { sha256 } = file;
  const actor = actorOf(reader);
  const [opened, caller] = [await readSignable(deps.db, orderKey), callerKey(reader.principal)];
  const receivedAt = deps.clock();
  const { original, ...found } = await deps.checkPdf(bytes, { caller, original: contract });

  const isRewritten = original === 'differs';
  const refusal = await refusalOf(deps, view, { bytes, check: found, isRewritten, caller });
  if (refusal) {
    const entry = {
      by: actor.author,
      requestId: actor.requestId,
      resource: orderKey,
      areaId,
      at: deps.clock(),
    };
    await recordAudit(deps.db, { ...entry, action: 'order.document_refused', detail: { sha256 } });
    throw refusal;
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

    const verdicts = await readVerdicts(tx, orderKey);
    const before = verdicts.find((one) => one.sha256 === sha256);
    if (!before || isBetter(check, before.check)) {
      const accepted = verdicts[0]?.accepted ?? [];
      const received = { check, accepted, receivedAt: before?.receivedAt ?? receivedAt };
      const matches = isContract && (await needsNoConfirmation(tx, order, received));
      await writeVerdict(tx, orderKey, { sha256, receivedAt, check, matches, isRewritten });
      const event = { type: 'document_received', action: 'order.document', at };
      await recordEvent(tx, order, { ...event, detail: { sha256, status: check.status }, ...actor });
    }
    return (await reportStored(deps, tx, order, { sha256, ...actor })) || hasDropped;
  });
  if (needsCheck) await recheckOrder(deps, orderKey, { ...actor, cause: 'signatures' });
  return sha256;
};

/** An order's contract file and signed PDFs. */
export const listSignedDocuments = async (
  db: Db,
  { orderKey, areaId, createdAt, contract, signing, signingState }: OrderView,
) => {
  const verdicts = await readVerdicts(db, orderKey);
  const files = new Map(
    (await listPapers(db, orderKey)).map(({ signers: _, ...file }) => [file.sha256, file]),
  );
  const period = periodOf({ createdAt, signing });
  const items: SignedDocument[] = [];
  for (const verdict of verdicts) {
    const { sha256, receivedAt, check, matches, confirmedBy } = verdict;
    const file = files.get(sha256);
    if (!file) continue;

    const reviewable = reviewableOf(verdict, period);
    const pending = [
      ...(belongsToOrder(verdict) ? [] : reportableOf(verdict, period)),
      ...check.signatures.filter((_, index) => reviewable.includes(index)),
    ];
    const uses = pending.length > 0 ? await usesElsewhere(db, orderKey, pending) : [];
    const others = new Map(uses.map((use) => [use.orderKey, use.areaId === areaId ? use.orderKey : null]));
    items.push({
      ...file,
      receivedAt: receivedAt.toISOString(),
      match: matches ? 'matches' : confirmedBy === null ? 'unconfirmed' : 'confirmed',
      confirmedBy,
      awaits: signingState === 'awaiting_signatures' ? awaitedStepOf(verdict, period) : null,
      rewritten: verdict.isRewritten,
      reviewable,
      acceptances: verdict.acceptances.map((one) => ({
        ...one,
        signatures: one.signatures.map(({ index }) => index),
      })),
      rejection: verdict.rejection,
      otherOrders: [...others.values()],
      check,
      standings: standingsOf(verdict, period, signing?.signatures ?? []),
    });
  }
  return { contract: files.get(contract?.sha256 ?? '') ?? null, items };
};
