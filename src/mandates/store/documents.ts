import { hash } from 'node:crypto';
import type { Pool } from 'pg';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { Store } from '../../platform/store/store.ts';
import { violation } from '../../shared/wording/violations/violations.ts';

export const maxDocumentBytes = 20 * 1024 * 1024;

export const documentTypes = [
  'application/pdf',
  'image/png',
  'image/jpeg',
  'image/tiff',
  'image/webp',
] as const;

export type DocumentFacts = { sha256: string; name: string; mediaType: string; size: number };

export type StoredDocument = DocumentFacts & { uploadedBy: string; byClient: boolean; uploadedAt: string };

/** Detects the media type from the magic bytes. Neither the file name nor the Content-Type is trusted. */
const mediaTypeOf = (bytes: Buffer): (typeof documentTypes)[number] | undefined => {
  const head = bytes.toString('latin1', 0, 12);
  if (head.startsWith('%PDF-')) return 'application/pdf';
  if (head.startsWith('\x89PNG\r\n\x1a\n')) return 'image/png';
  if (head.startsWith('\xff\xd8\xff')) return 'image/jpeg';
  if (head.startsWith('II*\0') || head.startsWith('MM\0*')) return 'image/tiff';
  return head.startsWith('RIFF') && head.endsWith('WEBP') ? 'image/webp' : undefined;
};

/**
 * Returns a file's hash, sanitised name, type and size, or the reason why it cannot be a supporting document.
 */
export const inspectDocument = (
  bytes: Buffer,
  name: string,
  mediaType: string | undefined = mediaTypeOf(bytes),
): DocumentFacts | { problem: string } => {
  if (bytes.length > maxDocumentBytes) return { problem: 'expected a document of at most 20 MB' };
  if (!mediaType) return { problem: violation('document_file').message };
  const plain = name
    .toWellFormed()
    .replace(/[\p{Cc}\p{Cf}/\\]/gu, '_')
    .slice(-200)
    .toWellFormed();
  return { sha256: hash('sha256', bytes), name: plain, mediaType, size: bytes.length };
};

const extensions: Readonly<Record<string, readonly string[]>> = {
  'application/pdf': ['.pdf'],
  'application/pkcs7-mime': ['.p7s'],
  'image/png': ['.png'],
  'image/jpeg': ['.jpg', '.jpeg'],
  'image/tiff': ['.tif', '.tiff'],
  'image/webp': ['.webp'],
};

/**
 * Returns the download file name, with the extension of the detected type, so that no system runs the file as
 * a program.
 */
export const downloadName = ({ name, mediaType }: Pick<DocumentFacts, 'name' | 'mediaType'>): string => {
  const known = extensions[mediaType] ?? ['.bin'];
  return known.some((extension) => name.toLowerCase().endsWith(extension)) ? name : `${name}${known[0]}`;
};

export const objectKey = (sha256: string): string => `mandates/documents/${sha256}`;

/**
 * Writes a document's content to the object store before its database row exists. The object is first queued
 * for removal, so that it is not orphaned if the process dies before the row is committed. The queue entry
 * has no effect while a row refers to the object.
 */
export const putContent = async (
  { db, store }: { db: Db; store: Store },
  sha256: string,
  bytes: Buffer,
): Promise<void> => {
  await db.query(
    `INSERT INTO documentos_a_remover (hash_sha256, desde) VALUES ($1, now())
     ON CONFLICT (hash_sha256) DO UPDATE SET desde = excluded.desde`,
    [sha256],
  );
  await store.put(objectKey(sha256), bytes);
};

export type Upload = {
  party: string;
  by: string;
  byClient: boolean;
  at: Date;
  requestId: string;
  resource: string;
};

/** Stores a document of a company or person. Uploading the same content again changes nothing. */
export const storeDocument = async (
  deps: { db: Pool; store: Store },
  { party, by, byClient, at, requestId, resource }: Upload,
  facts: DocumentFacts,
  bytes: Buffer,
): Promise<StoredDocument> => {
  const { sha256, name, mediaType, size } = facts;
  await putContent(deps, sha256, bytes);
  return transaction(deps.db, async (tx) => {
    const { rowCount } = await tx.query(
      `INSERT INTO documentos_mandato (parte, hash_sha256, nome, tipo_midia, tamanho, enviado_por, pelo_cliente, enviado_em)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT DO NOTHING`,
      [party, sha256, name, mediaType, size, by, byClient, at],
    );
    if (rowCount)
      await recordAudit(tx, { at, by, action: 'mandate.document', resource, requestId, detail: { sha256 } });
    return (await listDocuments(tx, party, sha256))[0] as StoredDocument;
  });
};

export const maxDocumentsListed = 500;

/** The documents of a company or person, newest first; with `sha256`, only that one. */
export const listDocuments = async (db: Db, party: string, sha256?: string): Promise<StoredDocument[]> => {
  const { rows } = await db.query<Omit<StoredDocument, 'uploadedAt'> & { uploadedAt: Date }>(
    `SELECT hash_sha256 AS sha256, d.nome AS name, tipo_midia AS "mediaType", tamanho AS size,
       coalesce(u.nome, enviado_por) AS "uploadedBy", pelo_cliente AS "byClient", enviado_em AS "uploadedAt"
     FROM documentos_mandato d LEFT JOIN usuarios_portal u ON u.usuario_id = d.enviado_por
     WHERE parte = $1 AND ($2::text IS NULL OR hash_sha256 = $2) ORDER BY enviado_em DESC, d.nome LIMIT ${maxDocumentsListed}`,
    [party, sha256 ?? null],
  );
  return rows.map((row) => ({ ...row, name: downloadName(row), uploadedAt: row.uploadedAt.toISOString() }));
};

/** A document's content. @throws if the store has lost or changed it */
export const readContent = async (store: Store, sha256: string): Promise<Buffer> => {
  const bytes = await (await store.get(objectKey(sha256))).bytes();
  if (hash('sha256', bytes) !== sha256)
    throw new Error(`the object ${objectKey(sha256)} does not match its hash`);
  return bytes;
};
