import { readContent } from '../../mandates/mandates.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { CheckedSignature } from '../../signed-pdf/contract.ts';
import { outcome, overall, type PdfChecker } from '../../signed-pdf/signed-pdf.ts';
import type { PdfVerdict } from '../authority/check-schema.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import type { Actor } from '../model.ts';
import type { PaperDeps } from '../signing/papers.ts';
import { deleteFileSignature, recheckAfterRemoval } from '../store/signatures.ts';
import { recordEvent } from '../store/timeline.ts';
import { isSound, recordedTimeOf } from './standings.ts';
import { readRevocations, readVerdicts, writeVerdict } from './store.ts';

/** Fresh verification results for an order's stored PDFs, keyed by SHA-256. */
export type Rechecks = ReadonlyMap<string, PdfVerdict>;

/** How much is known against a certificate's issuer: 0 if nothing, 1 if it is unknown, 2 if it is refused. */
const distrustOf = ({ code, doubts }: CheckedSignature): number => {
  if (doubts) return doubts.some((one) => one.code === 'untrusted') ? 1 : 0;
  return code === 'untrusted' ? 2 : 0;
};

/**
 * Whether a certificate was revoked, or became untrusted before it expired. Expired certificates are
 * excluded, since expired authorities are routinely removed from the trust store.
 */
const isWithdrawn = (before: CheckedSignature, again: CheckedSignature, now: Date): boolean =>
  again.revokedAt !== undefined ||
  (distrustOf(again) > distrustOf(before) && Date.parse(again.certificate?.expiresAt ?? '') > +now);

/**
 * Applies the certificate revocations recorded in earlier PDF verification results, since the CRL that listed
 * them may no longer be available.
 */
export const withKnownRevocations = async (db: Db, check: PdfVerdict): Promise<PdfVerdict> => {
  const certificates = check.signatures
    .filter(isSound)
    .flatMap(({ certificate }) => certificate?.sha256 ?? []);
  const known = await readRevocations(db, certificates);
  const signatures = check.signatures.map((one) => {
    const at = known.get(one.certificate?.sha256 ?? '');
    const cameFirst = one.timeSource === 'timestamp' && Date.parse(one.signedAt ?? '') < Number(at);
    if (!at || !isSound(one) || cameFirst) return one;
    const revokedAt = at.toISOString().replace('.000Z', 'Z');
    const reason = `An earlier check found the certificate revoked on ${revokedAt.slice(0, 10)}, and no trusted timestamp shows that the signature came first.`;
    return { ...one, ...outcome('revoked_since', reason), revokedAt, doubts: undefined };
  });
  const isSame = signatures.every((one, index) => one === check.signatures[index]);
  return isSame ? check : { ...check, ...overall(signatures), signatures };
};

/**
 * Verifies the stored PDFs of an open order again, since a new CRL may have been published. Do not call it
 * inside a transaction.
 */
export const recheckStored = async (
  { db, store, checkPdf }: PaperDeps & { checkPdf: PdfChecker },
  { orderKey, state }: SigningRow,
  caller: string,
): Promise<Rechecks> => {
  const rechecks = new Map<string, PdfVerdict>();
  if (state !== 'awaiting_signatures') return rechecks;
  for (const { sha256, check } of await readVerdicts(db, orderKey))
    if (check.signatures.some(isSound))
      rechecks.set(
        sha256,
        await withKnownRevocations(db, await checkPdf(await readContent(store, sha256), { caller })),
      );
  return rechecks;
};

/**
 * Removes from a locked, open order the signatures whose certificates are now revoked or untrusted, and
 * updates the stored PDF verification results. A certificate's expiry alone changes nothing. Returns whether
 * the order's signatures must be checked again.
 */
export const dropRevoked = async (
  tx: Tx,
  order: SigningRow,
  rechecks: Rechecks,
  by: Actor & { at: Date },
): Promise<boolean> => {
  const { orderKey, state } = order;
  if (state !== 'awaiting_signatures') return false;
  let isChanged = false;
  for (const verdict of await readVerdicts(tx, orderKey)) {
    const { sha256, receivedAt, check } = verdict;
    const today = rechecks.get(sha256);
    const signatures = check.signatures.map((one, index) => {
      const again = today?.signatures[index];
      return isSound(one) && again && isWithdrawn(one, again, by.at) ? again : one;
    });
    const revoked = check.signatures.filter((one, index) => one !== signatures[index]);
    if (!today || revoked.length === 0) continue;
    await writeVerdict(tx, orderKey, { ...verdict, check: { ...today, signatures } });
    for (const one of revoked)
      await deleteFileSignature(tx, orderKey, one.cpf, recordedTimeOf(one, receivedAt, order));
    const event = { type: 'certificate_revoked', action: 'order.certificate_revoked' };
    await recordEvent(tx, order, { ...event, ...by, detail: { sha256, count: revoked.length } });
    isChanged = true;
  }

  if (isChanged) await recheckAfterRemoval(tx, orderKey);
  return isChanged;
};
