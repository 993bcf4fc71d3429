import { z } from 'zod';
import type { Topic } from '../setting-schemas.ts';

const defaultName = 'Lastro';

/** Returns the bank's name, unless it was left at the default, which would mean nothing to a customer. */
export const bankNameOf = ({ BANK_NAME }: { BANK_NAME: string }): string | undefined =>
  BANK_NAME === defaultName ? undefined : BANK_NAME;

export const documentsTopic = {
  title: 'PDF documents',
  settings: {
    BANK_NAME: {
      about: "The bank's name in PDFs, invitations, e-mails and its customers' portal.",
      schema: z.string().default(defaultName),
    },
    BANK_LOGO: {
      about: 'Path of a PNG or JPEG logo for the header of PDFs.',
      schema: z.string().optional(),
    },
    DOCUMENT_CERTIFICATE: {
      about:
        'Certificate and RSA key that sign order PDFs: a PKCS#12 file (.pfx, .p12) such as an e-CNPJ A1, as a path or in base64. Must be the same in every process. Default: a self-signed certificate, which PDF readers do not trust. It is generated once in LASTRO_HOME or, if PERSON_ID_KEY is set, kept encrypted in the object store for all processes.',
      schema: z.string().optional(),
      secret: true,
    },
    DOCUMENT_CERTIFICATE_PASSWORD: {
      about: 'Password of that file.',
      schema: z.string().optional(),
      secret: true,
    },
    SIGNATURE_TRUST: {
      about:
        'Certificates and CRLs that signed PDFs are checked against: a PEM, DER or PKCS#7 file, or a folder or zip of them. Its self-signed certificates are the trust anchors. Without it no signature is valid.',
      schema: z.string().optional(),
    },
    SIGNATURE_REVOCATION: {
      about:
        'If a timestamped PDF that Lastro issues lacks a certificate or a current CRL: `optional` issues it without them, `required` answers 503.',
      schema: z.enum(['optional', 'required']).default('optional'),
    },
  },
} as const satisfies Topic;
