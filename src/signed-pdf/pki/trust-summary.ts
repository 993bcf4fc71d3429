import type { TrustStore } from '../contract.ts';
import { readable } from '../refusal.ts';
import { isSelfSigned, pathLengthOf, readCertificate } from './certificate.ts';
import { chainsOf } from './chain.ts';

/** A summary of the trust store. Expired certificates are not counted. */
export type TrustSummary = {
  readonly roots: number;
  /** The number of intermediate CAs, which excludes roots. */
  readonly authorities: number;
  readonly unchained: number;
};

export const summaryOf = (store: TrustStore, now: Date): TrustSummary => {
  const certificates = readable(store.certificates, readCertificate).filter(
    ({ notAfter }) => notAfter >= now,
  );
  const issuers = certificates.filter((one) => readable([one], pathLengthOf)[0] !== undefined);
  const anchors = new Set(certificates.filter(isSelfSigned).map(({ sha256 }) => sha256));
  const chains = new Map(certificates.map((one) => [one, chainsOf(one, { anchors, certificates })]));
  const roots = issuers.filter(({ sha256 }) => anchors.has(sha256)).length;
  return {
    roots,
    authorities: issuers.length - roots,
    unchained: [...chains.values()].filter(({ length }) => length === 0).length,
  };
};
