import type { TrustStore } from '../contract.ts';
import { readable } from '../refusal.ts';
import { type Certificate, isSelfSigned, pathLengthOf, readCertificate, signedBy } from './certificate.ts';
import { chainsOf } from './chain.ts';
import { readCrl } from './crl.ts';

/** A summary of the trust store. Expired certificates are not counted. */
export type TrustSummary = {
  readonly roots: number;
  /** The number of intermediate CAs, which excludes roots. */
  readonly authorities: number;
  readonly unchained: number;
  /** CAs, roots included, that have no current CRL in the store. */
  readonly withoutCrl: number;
  /** Whether at least one lowest-level CA has a chain in which every CA has a current CRL. */
  readonly hasClearedChain: boolean;
};

export const summaryOf = (store: TrustStore, now: Date): TrustSummary => {
  const certificates = readable(store.certificates, readCertificate).filter(
    ({ notAfter }) => notAfter >= now,
  );
  const crls = readable(store.crls, readCrl).filter(({ nextUpdate }) => nextUpdate && nextUpdate >= now);
  const issuers = certificates.filter((one) => readable([one], pathLengthOf)[0] !== undefined);
  const anchors = new Set(certificates.filter(isSelfSigned).map(({ sha256 }) => sha256));
  const chains = new Map(certificates.map((one) => [one, chainsOf(one, { anchors, certificates })]));
  const withCrl = new Set(
    issuers.filter((one) =>
      crls.some(({ issuer, signed }) => issuer.isEqual(one.fields.subject) && signedBy(signed, one)),
    ),
  );
  const ofIssuers = issuers.flatMap((one) => chains.get(one) ?? []);
  const superiors = new Set(ofIssuers.flatMap((chain) => chain.slice(1)));
  const roots = issuers.filter(({ sha256 }) => anchors.has(sha256)).length;
  return {
    roots,
    authorities: issuers.length - roots,
    unchained: [...chains.values()].filter(({ length }) => length === 0).length,
    withoutCrl: issuers.length - withCrl.size,
    hasClearedChain: ofIssuers.some(
      (chain) => !superiors.has(chain[0] as Certificate) && chain.every((one) => withCrl.has(one)),
    ),
  };
};
