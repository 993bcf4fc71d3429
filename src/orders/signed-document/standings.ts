import { exclusionOf, type Signer } from '../authority/authority.ts';
import type { Signing } from '../signing/schema.ts';
import { clockSkewMs } from '../signing/signatures.ts';
import type { Omission, SignedDocument } from './schema.ts';
import type { StoredVerdict } from './store.ts';

/** The period in which an order can be signed. */
export type SigningPeriod = { createdAt: Date; deadline: Date | null };

/** A signature without any time is dated at its receipt. */
export const signingTimeOf = ({ signedAt }: Signer, receivedAt: Date): string =>
  new Date(signedAt ?? receivedAt).toISOString();

/** Why a signature of a PDF is not reported to the order, or null if it is. */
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
  const isLate = signer.timeSource !== 'timestamp' && deadline !== null && receivedAt >= deadline;
  return isLate ? 'after_deadline' : null;
};

/** Whether the file is known to be the order's contract. */
export const belongsToOrder = ({ matches, confirmedBy }: StoredVerdict): boolean =>
  matches || confirmedBy !== null;

/** What each signature of a PDF contributes to the order now. */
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
