import { z } from 'zod';
import {
  type PublicJwks,
  type SigningKeys,
  signJws,
  verifyJws,
} from '../../platform/security/signing-keys.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { languageShape } from '../plan/plan-file.ts';

const certificateType = 'vnd.lastro.migration+jws';

const witness = z.object({ column: z.string(), values: z.string(), sum: z.string().nullable() });

const hashedFile = z.object({ path: z.string(), sha256: z.string() });

/** A table's rows and their hash; see `hashTable`. Both are null if the table cannot be read. */
const transformedTable = z.object({
  name: z.string(),
  rows: z.int().nullable(),
  hash: z.string().nullable(),
});

const transformation = z.object({
  files: z.array(hashedFile),
  /** The `….check.sql` files, none of which returned a row. */
  checks: z.array(hashedFile),
  /** The tables that the files created. */
  tables: z.array(transformedTable),
  /** The tables that they wrote but did not create, other than copied ones. */
  otherTables: z.array(transformedTable),
});

export type Transformation = z.output<typeof transformation>;
export type TransformedTable = z.output<typeof transformedTable>;

const certificateShape = z.object({
  certificateId: z.string(),
  migration: z.string(),
  issuedAt: z.iso.datetime(),
  issuedBy: z.string(),
  source: z.object({
    address: z.string(),
    server: z.string(),
    database: z.string(),
    collation: z.string(),
    /** SHA-256 of the source's tables, columns, keys and views. */
    model: z.string(),
    /** The settings with which the source was read. Missing up to release 0.10.0, which used `us_english`. */
    language: languageShape.optional(),
  }),
  target: z.object({ address: z.string(), server: z.string() }),
  tables: z.array(
    z.object({
      source: z.string(),
      target: z.string(),
      rows: z.int().nonnegative(),
      bytes: z.int().nonnegative(),
      /** Hash of the table's content; see `rootOf`. */
      root: z.string(),
      columns: z.array(
        z.object({ source: z.string(), type: z.string(), target: z.string(), targetType: z.string() }),
      ),
      /** Control totals: the counts and sums that each database computed independently. */
      witnesses: z.array(witness),
    }),
  ),
  /** Views and computed columns, with a hash of their rows in any order. */
  computed: z.array(
    z.object({ source: z.string(), target: z.string(), rows: z.int().nonnegative(), sha256: z.string() }),
  ),
  constraints: z.object({
    keys: z.int(),
    foreignKeys: z.int(),
    checks: z.int(),
    /**
     * Constraints that the target has not validated against existing rows, because the source had not either.
     */
    notValidated: z.array(z.string()),
  }),
  identities: z.array(z.object({ column: z.string(), next: z.string() })),
  losses: z.array(
    z.object({ finding: z.string(), values: z.int().nullable(), acceptedBy: z.string(), reason: z.string() }),
  ),
  // The optional fields are missing in certificates of version 0.2 and earlier.
  sequences: z.array(z.object({ source: z.string(), target: z.string(), next: z.string() })).optional(),
  /** Objects of the source without a counterpart in the target. */
  leftBehind: z
    .array(z.object({ kind: z.string(), name: z.string(), isExcluded: z.boolean().optional() }))
    .optional(),
  /** The doubts about values and keys that someone accepted. Missing if there are none, and up to release 0.11.0. */
  accepted: z
    .array(z.object({ finding: z.string(), words: z.string(), acceptedBy: z.string(), reason: z.string() }))
    .optional(),
  /** Sentences that state what this certificate does not prove. */
  notProven: z.array(z.string()).optional(),
  /** What transform/ did. Missing if it has no files, or a release up to 0.9.0 ran them. */
  transformation: transformation.optional(),
  /** When the source was frozen, and whether the database itself was read-only; null if it was not frozen. */
  freeze: z
    .object({ from: z.iso.datetime(), to: z.iso.datetime(), readOnly: z.boolean().optional() })
    .nullable(),
});

/** The signed content of a migration certificate. Anyone can verify it with the public keys alone. */
export type Certificate = z.output<typeof certificateShape>;

export const signCertificate = (keys: SigningKeys, certificate: Certificate): Promise<string> =>
  signJws({ keys, type: certificateType }, canonicalJson(certificate));

/** Verifies a certificate. @returns the certificate, or the reason why it cannot be trusted */
export const readCertificate = async (jwks: PublicJwks, jws: string): Promise<Certificate | string> => {
  const verified = await verifyJws({ jwks, type: certificateType }, jws);
  if (!verified.valid) return verified.message;
  const parsed = certificateShape.safeParse(JSON.parse(verified.payload));
  return parsed.success ? parsed.data : 'the signed content is not a migration certificate';
};

/** Decodes a certificate from Lastro's own storage, without verifying its signature. */
export const certificateIn = (jws: string): Certificate =>
  certificateShape.parse(JSON.parse(Buffer.from(jws.split('.')[1] ?? '', 'base64url').toString()));
