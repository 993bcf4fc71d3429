import type { CheckedSignature } from '../../signed-pdf/contract.ts';
import { exclusionOf, type Signer } from '../authority/authority.ts';
import type { Signing } from '../signing/schema.ts';
import { clockSkewMs } from '../signing/signatures.ts';
import type { Omission, SignedDocument } from './schema.ts';
import type { StoredVerdict } from './store.ts';

/** Whether a signature is valid, or can be accepted by a reviewer. */
export const isSound = ({ status, doubts }: CheckedSignature): boolean =>
  status === 'valid' || doubts !== undefined;

/** Whether the file's bytes or pages were changed after this signature. */
export const showsTampering = ({ code }: CheckedSignature): boolean =>
  code === 'altered' || code === 'changed_after';

/** Whether a signature is valid, or a reviewer has accepted each of its doubts. */
export const isReliable = (
  { status, doubts, digest, certificate }: CheckedSignature,
  accepted: StoredVerdict['accepted'],
): boolean => {
  if (!doubts) return status === 'valid';

  const settled = accepted
    .filter((one) => one.digest === digest && one.certificate?.sha256 === certificate?.sha256)
    .flatMap((one) => one.doubts?.map(({ reason }) => reason) ?? []);
  return doubts.every(({ reason }) => settled.includes(reason));
};

/** The indexes of a file's signatures that wait for a reviewer to accept them. */
export const reviewableOf = ({ check, accepted, rejection }: StoredVerdict): number[] =>
  rejection || check.signatures.some(showsTampering)
    ? []
    : check.signatures.flatMap((one, index) =>
        one.doubts && !one.ignored && !isReliable(one, accepted) ? [index] : [],
      );

/** The period in which an order can be signed. */
export type SigningPeriod = { createdAt: Date; deadline: Date | null };

/**
 * Returns the earliest time that a signature states, so that a later timestamp cannot make it appear newer.
 * Falls back to the time at which the PDF was received.
 */
export const signingTimeOf = ({ signedAt, claimedAt }: Signer, receivedAt: Date): string =>
  new Date(claimedAt ?? signedAt ?? receivedAt).toISOString();

/**
 * Returns the time by which a signature is proven to have existed, or undefined if a timestamp proves the
 * signing time itself.
 */
export const provenTimeOf = (signer: Signer, receivedAt: Date): Date | undefined => {
  if (signer.timeSource !== 'timestamp') return receivedAt;
  return signer.claimedAt === undefined ? undefined : new Date(signer.signedAt ?? receivedAt);
};

/**
 * Returns why a signature in a PDF is not recorded as a signature of the order, or null if it is recorded.
 */
export const omissionOf = (
  signer: Signer,
  receivedAt: Date,
  { createdAt, deadline }: SigningPeriod,
): Omission | null => {
  const exclusion = exclusionOf(signer);
  if (exclusion) return exclusion;
  const at = Date.parse(signingTimeOf(signer, receivedAt));
  if (at < createdAt.getTime() - clockSkewMs) return 'before_order';
  if (at > receivedAt.getTime() + clockSkewMs) return 'in_future';
  const proven = provenTimeOf(signer, receivedAt);
  return proven && deadline && proven >= deadline ? 'after_deadline' : null;
};

type Received = Pick<StoredVerdict, 'check' | 'receivedAt' | 'accepted'>;

/** Like `omissionOf`, after reviews. A cause that no review would remove comes before a doubt. */
const omissionIn = (
  { receivedAt, accepted }: Received,
  signer: CheckedSignature,
  period: SigningPeriod,
): Omission | null =>
  omissionOf(isSound(signer) ? { ...signer, status: 'valid' } : signer, receivedAt, period) ??
  (isReliable(signer, accepted) ? null : 'not_valid');

/**
 * Returns the signatures in a PDF that can be recorded for the order, provided that the PDF is the order's
 * contract.
 */
export const reportableOf = (verdict: Received, period: SigningPeriod) =>
  verdict.check.signatures.filter((signer) => omissionIn(verdict, signer, period) === null);

/** Whether the file is known to be the order's contract. */
export const belongsToOrder = ({ matches, confirmedBy }: StoredVerdict): boolean =>
  matches || confirmedBy !== null;

/** Returns what a file of an open order needs from a reviewer, if anything. */
export const awaitedStepOf = (verdict: StoredVerdict, period: SigningPeriod): SignedDocument['awaits'] => {
  if (reviewableOf(verdict).length > 0) return 'acceptance';
  if (belongsToOrder(verdict) || verdict.rejection) return null;
  if (verdict.isRewritten) return 'acceptance';
  return reportableOf(verdict, period).length > 0 ? 'confirmation' : null;
};

/** Returns, for each signature of a PDF, whether it currently counts for the order or why it does not. */
export const standingsOf = (
  verdict: StoredVerdict,
  period: SigningPeriod,
  reported: Signing['signatures'],
): SignedDocument['standings'] =>
  verdict.check.signatures.map((signer) => {
    const omission = omissionIn(verdict, signer, period);
    if (omission) return omission;
    if (!belongsToOrder(verdict)) return verdict.rejection ? 'rejected' : 'awaits_confirmation';
    const at = signingTimeOf(signer, verdict.receivedAt);
    const found = reported.find(({ document, signedAt }) => document === signer.cpf && signedAt === at);
    return found ? (found.reason ?? 'counts') : 'unconfirmed';
  });
