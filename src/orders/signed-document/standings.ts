import { dayInBrazil } from '../../shared/brazil-time.ts';
import { startOfDay } from '../../shared/local-days.ts';
import { type CheckedSignature, isRevocationUnknown } from '../../signed-pdf/signed-pdf.ts';
import { exclusionOf, type Signer } from '../authority/authority.ts';
import type { Signing } from '../presentation/signing-schema.ts';
import { problemOfDay } from '../signing/paper-days.ts';
import { clockSkewMs } from '../signing/signatures.ts';
import type { Omission, SignedDocument } from './schema.ts';
import type { StoredVerdict } from './store.ts';

/** Whether a signature is valid, or can be accepted by a reviewer. */
export const isSound = ({ status, doubts }: CheckedSignature): boolean =>
  status === 'valid' || doubts !== undefined;

/** Whether the file's bytes or pages were changed after this signature. */
export const showsTampering = ({ code }: CheckedSignature): boolean =>
  code === 'altered' || code === 'changed_after';

const acceptancesOf = ({ digest, certificate }: CheckedSignature, accepted: StoredVerdict['accepted']) =>
  accepted.filter((one) => one.digest === digest && one.certificate?.sha256 === certificate?.sha256);

/** Whether a signature is valid, or a reviewer has accepted each of its doubts. */
export const isReliable = (signature: CheckedSignature, accepted: StoredVerdict['accepted']): boolean => {
  const { status, doubts } = signature;
  if (!doubts) return status === 'valid';

  const settled = acceptancesOf(signature, accepted).flatMap(
    (one) => one.doubts?.map(({ reason }) => reason) ?? [],
  );
  return doubts.every(({ reason }) => settled.includes(reason));
};

/** Whether a signature waits for a revocation list. After a day, it waits for a reviewer too. */
export const awaitsCrl = (signature: CheckedSignature, { isRecent, accepted }: StoredVerdict): boolean =>
  isRecent && isRevocationUnknown(signature) && !isReliable(signature, accepted);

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
 * Returns the day of a signature that precedes the order, or undefined for any other. Once a reviewer accepts such a
 * signature, it is recorded and checked like one on paper of that day.
 */
export const earlyDayOf = (
  signer: Signer,
  receivedAt: Date,
  { createdAt }: SigningPeriod,
): string | undefined => {
  const at = new Date(signingTimeOf(signer, receivedAt));
  return +at < +createdAt - clockSkewMs ? dayInBrazil(at) : undefined;
};

/** Returns the `signedAt` that a signature has among the order's signatures. */
export const recordedTimeOf = (signer: Signer, receivedAt: Date, period: SigningPeriod): string => {
  const day = earlyDayOf(signer, receivedAt, period);
  return day ? new Date(startOfDay(day)).toISOString() : signingTimeOf(signer, receivedAt);
};

/** Returns why a signature's time keeps it from the order even after a review, or null if it does not. */
const untimelinessOf = (signer: Signer, receivedAt: Date, period: SigningPeriod): Omission | null => {
  const day = earlyDayOf(signer, receivedAt, period);
  if (day && problemOfDay(day, receivedAt)) return 'before_order';
  if (Date.parse(signingTimeOf(signer, receivedAt)) > receivedAt.getTime() + clockSkewMs) return 'in_future';

  const proven = provenTimeOf(signer, receivedAt);
  return proven && period.deadline && proven >= period.deadline ? 'after_deadline' : null;
};

type Received = Pick<StoredVerdict, 'check' | 'receivedAt' | 'accepted'>;

/**
 * Returns why a signature in a PDF is not recorded as a signature of the order, or null if it is recorded. A cause
 * that no review would remove comes before one that a review would.
 */
const omissionIn = (
  { receivedAt, accepted }: Received,
  signer: CheckedSignature,
  period: SigningPeriod,
): Omission | null => {
  const final =
    exclusionOf(isSound(signer) ? { ...signer, status: 'valid' } : signer) ??
    untimelinessOf(signer, receivedAt, period);
  if (final) return final;

  if (earlyDayOf(signer, receivedAt, period) && acceptancesOf(signer, accepted).length === 0)
    return 'before_order';
  return isReliable(signer, accepted) ? null : 'not_valid';
};

/** The indexes of a file's signatures that wait for a reviewer to accept them: those in doubt or older than the order. */
export const reviewableOf = (verdict: StoredVerdict, period: SigningPeriod): number[] => {
  const { check, accepted, rejection, receivedAt } = verdict;
  if (rejection || check.signatures.some(showsTampering)) return [];

  return check.signatures.flatMap((one, index) => {
    if (!isSound(one) || one.ignored || awaitsCrl(one, verdict) || untimelinessOf(one, receivedAt, period))
      return [];
    return !isReliable(one, accepted) || omissionIn(verdict, one, period) === 'before_order' ? [index] : [];
  });
};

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
  if (reviewableOf(verdict, period).length > 0) return 'acceptance';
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
    if (omission === 'not_valid' && awaitsCrl(signer, verdict)) return 'unconfirmed';
    if (omission) return omission;
    if (!belongsToOrder(verdict)) return verdict.rejection ? 'rejected' : 'awaits_confirmation';
    const at = recordedTimeOf(signer, verdict.receivedAt, period);
    const found = reported.find(({ document, signedAt }) => document === signer.cpf && signedAt === at);
    return found ? (found.reason ?? 'counts') : 'unconfirmed';
  });
