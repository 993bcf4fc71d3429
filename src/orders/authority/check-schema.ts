import { z } from 'zod';
import { type CheckCode, doubtCodes, type PdfCheck, statusOfCode } from '../../signed-pdf/signed-pdf.ts';

/** The result of verifying a PDF's signatures, without the comparison of the PDF with a contract file. */
export type PdfVerdict = Omit<PdfCheck, 'original'>;

const outcome = {
  status: z.enum(['valid', 'invalid', 'indeterminate']),
  code: z.enum(Object.keys(statusOfCode) as CheckCode[]),
  reason: z.string(),
  caveats: z.array(z.string()).describe('What could not be checked.'),
};

export const pdfCheckSchema = z.object({
  ...outcome,
  signatures: z.array(
    z
      .object({
        ...outcome,
        holder: z.enum(['person', 'company', 'seal', 'unknown']),
        cpf: z
          .string()
          .nullable()
          .describe('Only for a person. Established only if the signature is `valid`.'),
        cnpj: z.string().nullable(),
        name: z.string().nullable(),
        signedAt: z.string().nullable().describe('RFC 3339, UTC.'),
        timeSource: z.enum(['timestamp', 'claimed']),
        claimedAt: z
          .string()
          .optional()
          .describe('The time that the signer claims, if the timestamp is over five minutes later.'),
        undated: z
          .literal(true)
          .optional()
          .describe('Set if the signer states no time, or one without a zone.'),
        revokedAt: z.string().optional().describe('Set with the codes `revoked` and `revoked_since`.'),
        digest: z
          .string()
          .optional()
          .describe('The SHA-256 of the signed bytes, if the signature can be read.'),
        doubts: z
          .array(
            z.object({
              code: z.enum(doubtCodes),
              reason: z.string(),
              page: z.int().optional().describe('For `covered`: the page, from 1.'),
            }),
          )
          .optional()
          .describe('Set if the signature is intact, and a reviewer can accept it despite these doubts.'),
        visible: z
          .literal(true)
          .optional()
          .describe('Set if it adds a stamp to the contract or to a signed revision.'),
        covers: z
          .array(z.object({ page: z.int(), text: z.string() }))
          .optional()
          .describe('The text beneath its stamp.'),
        ignored: z
          .literal(true)
          .optional()
          .describe(
            "Set for a platform's invisible seal that is in doubt. It does not affect the file's `status`.",
          ),
        field: z.string(),
        certificate: z
          .object({
            sha256: z.string(),
            issuer: z.string().nullable(),
            expiresAt: z.string(),
            root: z
              .string()
              .optional()
              .describe('The name of the trusted root, if the certificate has an acceptable chain to one.'),
          })
          .nullable(),
      })
      .meta({ title: 'PdfSignature' }),
  ),
}) satisfies z.ZodType<PdfVerdict>;

const valid = { status: 'valid', code: 'valid', reason: 'The signature is valid.' } as const;

export const pdfCheckExample: PdfVerdict = {
  ...valid,
  caveats: [],
  signatures: [
    {
      ...valid,
      caveats: [],
      holder: 'person',
      cpf: '52998224725',
      cnpj: null,
      name: 'ANA SOUZA',
      signedAt: '2026-11-22T17:30:00Z',
      timeSource: 'claimed',
      field: 'Signature1',
      certificate: {
        sha256: '0123456789abcdef'.repeat(4),
        issuer: 'AC Exemplo',
        expiresAt: '2027-05-01T12:00:00Z',
      },
    },
  ],
};
