import { hash } from 'node:crypto';
import { z } from 'zod';
import { type SigningKeys, signJws } from '../../platform/security/signing-keys.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';

export const statementType = 'vnd.lastro.statement-manifest+jws';

/** File name of the signed manifest attached to the PDF of a statement of signing powers. */
export const statementFile = 'declaracao.jws';

export const statementManifestSchema = z.object({
  manifestVersion: z.literal(1),
  cnpj: z.string(),
  day: z.string(),
  reading: z.string(),
  version: z.int(),
  issuer: z.string(),
  issuedAt: z.string(),
  /** In a PDF: the hash of the X.509 certificate that signs it, as in an order's manifest. */
  signer: z.string().optional(),
  /**
   * In an XLSX workbook: the hash of every byte before the zip archive's comment, which stores this manifest.
   */
  content: z.string().optional(),
});

/** Links a statement of signing powers (PDF or XLSX) to Lastro's published signing keys. */
export type StatementManifest = z.output<typeof statementManifestSchema>;

export const signStatement = (keys: SigningKeys, manifest: StatementManifest): Promise<string> =>
  signJws({ keys, type: statementType }, canonicalJson(manifest));

export const contentHash = (bytes: Buffer): string => `sha256:${hash('sha256', bytes)}`;

/**
 * Stores the signed manifest as the comment of a workbook's zip archive, which spreadsheet programs ignore. The
 * archive must have no comment yet, so that its last two bytes are the comment's length.
 */
export const signWorkbook = async (
  keys: SigningKeys,
  manifest: StatementManifest,
  workbook: Buffer,
): Promise<Buffer> => {
  const content = workbook.subarray(0, -2);
  const jws = Buffer.from(await signStatement(keys, { ...manifest, content: contentHash(content) }));
  const length = Buffer.alloc(2);
  length.writeUInt16LE(jws.length);
  return Buffer.concat([content, length, jws]);
};
