import { createCipheriv, createDecipheriv, hash, randomBytes } from 'node:crypto';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

// The archived copy of a desk order is one JSON text: its header, which also stays in PostgreSQL, and its body, which
// does not. A batch's file is the copies one after another, each compressed and then encrypted with a key of its own.
// The file never changes. One order is therefore read with one range request, is erased by deleting its key, and is
// still there for a database restored to any earlier time.

export const deskFolder = 'archive/desk/';

export const copiesKey = (batchId: string): string => `${deskFolder}${batchId}.bin`;

type DecisionColumns = { entrada: string | null; saida: string | null; certificado: string | null };

/** The rows and columns that leave the database. */
export type Body = {
  evidencias: { consulta: string; endereco: string | null; corpo: string }[];
  notificacoes: object[];
  partes: DecisionColumns[];
  outras_decisoes: DecisionColumns[];
};

/** The tables whose rows leave the database whole. */
export const movedTables = ['evidencias', 'notificacoes'];

/** The tables of decisions, with the columns that identify a row within its order. */
export const decisionTables = { partes: ['parte'], outras_decisoes: ['decisao', 'parte'] };

export const bodyTables = [...movedTables, ...Object.keys(decisionTables)];

const headerTables = [
  'envelopes',
  'partes',
  'outras_decisoes',
  'participantes',
  'assinaturas',
  'papeis_assinados',
  'documentos_assinados',
  'eventos_envelope',
  'revisoes',
];

const rowsSql = (table: string, row: string): string =>
  `'${table}', to_json(ARRAY(SELECT j FROM (SELECT ${row} AS j FROM ${table} t WHERE t.envelope_id = e.envelope_id) r
    ORDER BY j::text COLLATE "C"))`;

const headerMembers = headerTables.map((table) =>
  rowsSql(
    table,
    table in decisionTables
      ? `to_jsonb(jsonb_populate_record(t, '{"entrada": null, "saida": null, "certificado": null}'))`
      : 'to_json(t)',
  ),
);

/** A copy without former signers has the text that 0.10.0 gave it, so its receipt still matches before the removal. */
const headerSql = `CASE WHEN EXISTS (SELECT FROM former_signers WHERE envelope_id = e.envelope_id)
  THEN json_build_object(${headerMembers}, ${rowsSql('former_signers', 'to_json(t)')})
  ELSE json_build_object(${headerMembers}) END`;

const bodySql = [
  ...movedTables.map((table) => rowsSql(table, 'to_json(t)')),
  ...Object.entries(decisionTables).map(([table, key]) => {
    const members = [...key, 'entrada', 'saida', 'certificado'].map((column) => `'${column}', ${column}`);
    return rowsSql(table, `json_build_object(${members})`);
  }),
];

/** SQL for the copy of order `e` in the batch `$1`. The same rows always give the same text. */
export const copySql = `json_build_object('format', 1, 'batch', $1::text, 'orderKey', e.envelope_id,
  'header', ${headerSql}, 'body', json_build_object(${bodySql}))::text`;

export const bodyOf = (copy: string): Body => (JSON.parse(copy) as { body: Body }).body;

/** The hash in an order's receipt. */
export const hashOf = (copy: string): Buffer => hash('sha256', copy, 'buffer');

const cipher = 'aes-256-gcm';
const nonceBytes = 12;
const tagBytes = 16;

/** Compresses a copy, and encrypts it with a new key: the nonce, the ciphertext, then the authentication tag. */
export const seal = (copy: string): { key: Buffer; sealed: Buffer } => {
  const [key, nonce] = [randomBytes(32), randomBytes(nonceBytes)];
  const compressed = brotliCompressSync(copy, { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } });

  const encrypting = createCipheriv(cipher, key, nonce);
  const parts = [nonce, encrypting.update(compressed), encrypting.final(), encrypting.getAuthTag()];
  return { key, sealed: Buffer.concat(parts) };
};

/** Where a copy is in its batch's file, its key, and the hash in its receipt. */
export type CopyLocation = {
  readonly orderKey: string;
  readonly batchId: string;
  readonly position: number;
  readonly offset: number;
  readonly length: number;
  readonly key: Buffer;
  readonly hash: Buffer;
};

/** SQL for the `CopyLocation` of each row `c` of `archived_copies`. */
export const locationsSql = `SELECT c.envelope_id AS "orderKey", batch_id AS "batchId", position, byte_offset AS "offset",
    byte_length AS length, key, version_hash AS hash
  FROM archived_copies c JOIN archive_receipts r USING (batch_id, position)`;

/**
 * Returns a copy from the bytes of its batch's file, or null if they are damaged or the copy does not match its receipt.
 * @param start the offset in the file at which `bytes` begin
 */
export const unseal = (
  bytes: Buffer,
  { offset, length, key, hash }: CopyLocation,
  start = 0,
): string | null => {
  const sealed = bytes.subarray(offset - start, offset - start + length);
  try {
    const decrypting = createDecipheriv(cipher, key, sealed.subarray(0, nonceBytes));
    decrypting.setAuthTag(sealed.subarray(-tagBytes));
    const compressed = Buffer.concat([
      decrypting.update(sealed.subarray(nonceBytes, -tagBytes)),
      decrypting.final(),
    ]);

    const copy = brotliDecompressSync(compressed).toString();
    return hashOf(copy).equals(hash) ? copy : null;
  } catch {
    return null;
  }
};
