import { hash, type X509Certificate } from 'node:crypto';

/**
 * The certificate's identifier in the manifest of a signed document: `sha256:` and the hash of its DER form.
 */
export const certificateHash = ({ raw }: X509Certificate): string => `sha256:${hash('sha256', raw)}`;
