import { isZip } from '../../platform/io/zip.ts';
import { type PublicJwks, verifyJws } from '../../platform/security/signing-keys.ts';
import { certificateHash, checkIssuedPdf } from '../../signed-pdf/signed-pdf.ts';
import { attachmentOf } from './pdf-attachments.ts';
import {
  contentHash,
  type StatementManifest,
  statementFile,
  statementManifestSchema,
  statementType,
} from './statement.ts';
import { type Refusal, refusal } from './verify-order.ts';

export type StatementVerification = Refusal | { status: 'verified'; statement: StatementManifest };

/** Whether a file claims to be a statement of powers. Lastro signs no other workbook. */
export const isStatement = (file: Buffer): boolean =>
  isZip(file) || attachmentOf(file, statementFile) !== undefined;

const readManifest = async (jwks: PublicJwks, jws: string): Promise<StatementVerification> => {
  const verified = await verifyJws({ jwks, type: statementType }, jws);
  if (!verified.valid) return refusal(verified.code, verified.message);
  const statement = statementManifestSchema.safeParse(JSON.parse(verified.payload)).data;
  return statement
    ? { status: 'verified', statement }
    : refusal('unknown_format', 'the manifest has a newer format; verify the file with a newer release');
};

const verifyPdf = async (jwks: PublicJwks, pdf: Buffer): Promise<StatementVerification> => {
  const signature = await checkIssuedPdf(pdf);
  if ('problem' in signature) return refusal('bad_signature', signature.problem);
  const result = await readManifest(jwks, attachmentOf(signature.signed, statementFile) ?? '');
  return 'statement' in result && result.statement.signer !== certificateHash(signature.signer)
    ? refusal('wrong_signer', "the PDF's signing certificate does not match the one in its manifest")
    : result;
};

/** The zip's end-of-central-directory record has 22 bytes; the last two are the length of the comment after it. */
const endRecord = { marker: 'PK\x05\x06', bytes: 22 };

const verifyWorkbook = async (jwks: PublicJwks, workbook: Buffer): Promise<StatementVerification> => {
  const found = workbook.lastIndexOf(endRecord.marker, undefined, 'latin1');
  const start = found + endRecord.bytes;
  if (found < 0 || start >= workbook.length)
    return refusal(
      'no_manifest',
      'the workbook is not a signed statement of powers. Saving it in a spreadsheet program removes the signature: verify the file as downloaded',
    );
  const result = await readManifest(jwks, workbook.toString('latin1', start));
  if (!('statement' in result)) return result;
  const isIntact =
    workbook.readUInt16LE(start - 2) === workbook.length - start &&
    result.statement.content === contentHash(workbook.subarray(0, start - 2));
  return isIntact ? result : refusal('bad_signature', 'the workbook was changed after it was signed');
};

/**
 * Checks offline that no byte of a statement's PDF or XLSX has changed since it was issued with one of the
 * trusted keys.
 */
export const verifyStatement = (jwks: PublicJwks, file: Buffer): Promise<StatementVerification> =>
  isZip(file) ? verifyWorkbook(jwks, file) : verifyPdf(jwks, file);
