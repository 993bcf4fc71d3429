import type { TrustStore } from '../contract.ts';
import { readable } from '../refusal.ts';
import { isSelfSigned, pathLengthOf, readCertificate, signedBy } from './certificate.ts';
import { chainsOf } from './chain.ts';
import { readCrl } from './crl.ts';

/** Counts of the certificates that have not expired. */
export type TrustSummary = {
  readonly roots: number;
  /** CAs other than roots. */
  readonly authorities: number;
  readonly unchained: number;
  /** CAs, roots included, that have no current CRL in the store. */
  readonly withoutCrl: number;
};

export const summaryOf = (store: TrustStore, now: Date): TrustSummary => {
  const certificates = readable(store.certificates, readCertificate).filter(
    ({ notAfter }) => notAfter >= now,
  );
  const crls = readable(store.crls, readCrl).filter(({ nextUpdate }) => nextUpdate && nextUpdate >= now);
  const anchors = new Set(certificates.filter(isSelfSigned).map(({ sha256 }) => sha256));
  const issuers = certificates.filter((one) => readable([one], pathLengthOf)[0] !== undefined);
  return {
    roots: anchors.size,
    authorities: issuers.filter(({ sha256 }) => !anchors.has(sha256)).length,
    unchained: certificates.filter((one) => chainsOf(one, { anchors, certificates }).length === 0).length,
    withoutCrl: issuers.filter(
      (one) =>
        !crls.some(({ issuer, signed }) => issuer.isEqual(one.fields.subject) && signedBy(signed, one)),
    ).length,
  };
};
