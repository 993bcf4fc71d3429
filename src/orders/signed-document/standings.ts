import { exclusionOf, type Signer } from '../authority/authority.ts';
import type { Signing } from '../signing/schema.ts';
import { clockSkewMs } from '../signing/signatures.ts';
import type { Omission, SignedDocument } from './schema.ts';
import type { StoredVerdict } from './store.ts';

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

/**
 * Returns the signatures in a PDF that can be recorded for the order, provided that the PDF is the order's
 * contract.
 */
export const reportableOf = (
  { check, receivedAt }: Pick<StoredVerdict, 'check' | 'receivedAt'>,
  period: SigningPeriod,
) => check.signatures.filter((signer) => omissionOf(signer, receivedAt, period) === null);

/** Whether the file is known to be the order's contract. */
export const belongsToOrder = ({ matches, confirmedBy }: StoredVerdict): boolean =>
  matches || confirmedBy !== null;

/** Returns, for each signature of a PDF, whether it currently counts for the order or why it does not. */
export const standingsOf = (
  verdict: StoredVerdict,
  period: SigningPeriod,
  reported: Signing['signatures'],
): SignedDocument['standings'] =>
  verdict.check.signatures.map((signer) => {
    const omission = omissionOf(signer, verdict.receivedAt, period);
    if (omission) return omission;
    if (!belongsToOrder(verdict)) return 'awaits_confirmation';
    const at = signingTimeOf(signer, verdict.receivedAt);
    const found = reported.find(({ document, signedAt }) => document === signer.cpf && signedAt === at);
    return found ? (found.reason ?? 'counts') : 'unconfirmed';
  });
