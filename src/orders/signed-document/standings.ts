import { exclusionOf, type Signer } from '../authority/authority.ts';
import type { Signing } from '../signing/schema.ts';
import { clockSkewMs } from '../signing/signatures.ts';
import type { Omission, SignedDocument } from './schema.ts';
import type { StoredVerdict } from './store.ts';

/** The period in which an order can be signed. */
export type SigningPeriod = { createdAt: Date; deadline: Date | null };

/** The earliest time that a signature states: a later timestamp does not make it new. Without any, its receipt. */
export const signingTimeOf = ({ signedAt, claimedAt }: Signer, receivedAt: Date): string =>
  new Date(claimedAt ?? signedAt ?? receivedAt).toISOString();

/** If the signing time is only claimed: the time by which the signature is proven to have existed. */
export const provenTimeOf = (signer: Signer, receivedAt: Date): Date | undefined => {
  if (signer.timeSource !== 'timestamp') return receivedAt;
  return signer.claimedAt === undefined ? undefined : new Date(signer.signedAt ?? receivedAt);
};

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
  const proven = provenTimeOf(signer, receivedAt);
  return proven && deadline && proven >= deadline ? 'after_deadline' : null;
};

/** The signatures of a PDF that an order takes if the file belongs to it. */
export const reportableOf = (
  { check, receivedAt }: Pick<StoredVerdict, 'check' | 'receivedAt'>,
  period: SigningPeriod,
) => check.signatures.filter((signer) => omissionOf(signer, receivedAt, period) === null);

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
