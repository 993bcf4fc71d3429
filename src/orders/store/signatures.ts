import type { Tx } from '../../platform/postgres/pool.ts';
import type { StoredSignature } from '../judge/snapshot.ts';
import type { CountedSignature } from '../lifecycle/transitions.ts';
import type { Columns } from './columns.ts';
import { requireRecheck } from './recheck-queue.ts';

/** The column of `assinaturas` for each field. */
export const signatureColumns: Columns<Omit<StoredSignature, 'isNew'>> = {
  person: 'pessoa_id',
  document: 'documento',
  name: 'nome',
  signedAt: 'assinada_em',
  signedOn: 'assinada_no_dia',
  reportedAt: 'informada_em',
  receivedAt: 'recebida_em',
  recorder: 'informada_por',
  reference: 'referencia',
  paper: 'papel_sha256',
  parties: 'partes',
  rejection: 'motivo_recusa',
};

/** Has a locked order checked again after a signature was removed from it. */
export const recheckAfterRemoval = async (tx: Tx, orderKey: string): Promise<void> => {
  // The stored result counts the removed signature. Its absence also makes `hasLostSignatureSql` true.
  await tx.query('UPDATE partes SET conferencia = NULL WHERE envelope_id = $1', [orderKey]);
  await requireRecheck(tx, orderKey);
};

/** Whether the order `e` lost a signature to a revoked certificate, and has no result of a later check. */
export const hasLostSignatureSql = `(
  EXISTS (SELECT FROM eventos_envelope v WHERE v.envelope_id = e.envelope_id AND v.tipo_evento = 'certificate_revoked')
  AND EXISTS (SELECT FROM partes p WHERE p.envelope_id = e.envelope_id AND p.conferencia IS NULL))`;

/** `parties` are CPFs or CNPJs. Without them, the signature is for all. */
export type PaperSignature = { document: string; day: string; parties: string[] | undefined };

type Correction = { from: string; to: string; person: string; document: string; paper: string | null };

/** Deletes the signatures on paper that are now reported with another day, unless their file is digitally signed. */
export const deleteOtherDays = async (
  tx: Tx,
  orderKey: string,
  reported: readonly PaperSignature[],
): Promise<Correction[]> => {
  const { rows } = await tx.query<Correction>(
    `DELETE FROM assinaturas a USING json_to_recordset($2) AS s (document text, day date, parties text[])
     WHERE a.envelope_id = $1 AND a.documento = s.document AND a.assinada_no_dia <> s.day
       AND (a.partes IS NULL OR s.parties IS NULL OR a.partes && ARRAY(
         SELECT parte::int FROM partes p WHERE p.envelope_id = $1 AND p.documento = ANY (s.parties)))
       AND NOT EXISTS (SELECT FROM documentos_assinados d WHERE (d.envelope_id, d.hash_sha256) = ($1, a.papel_sha256)
         AND d.verificacao->'signatures' @> jsonb_build_array(jsonb_build_object('cpf', a.documento)))
     RETURNING a.assinada_no_dia::text AS "from", s.day::text AS "to", a.pessoa_id AS person, s.document,
       a.papel_sha256 AS paper`,
    [orderKey, JSON.stringify(reported)],
  );
  return rows;
};

/** Deletes a signature that was taken from a file. */
export const deleteFileSignature = async (
  tx: Tx,
  orderKey: string,
  document: string | null,
  signedAt: Date | string,
): Promise<void> => {
  await tx.query(
    'DELETE FROM assinaturas WHERE (envelope_id, documento, assinada_em) = ($1, $2, $3) AND papel_sha256 IS NOT NULL',
    [orderKey, document, signedAt],
  );
};

/** Deletes the signatures that the recovery journal lists as removed, and returns whether the order had any. */
export const deleteSignatures = async (
  tx: Tx,
  orderKey: string,
  removed: readonly { person: string; signedAt: string; reportedAt: string }[],
): Promise<boolean> => {
  const { rowCount } = await tx.query(
    `DELETE FROM assinaturas a
     USING json_to_recordset($2) AS r (person text, "signedAt" timestamptz, "reportedAt" timestamptz)
     WHERE (a.envelope_id, a.pessoa_id, a.assinada_em, a.informada_em) = ($1, person, "signedAt", "reportedAt")`,
    [orderKey, JSON.stringify(removed)],
  );
  return Boolean(rowCount);
};

/** Stores, as counting, those signatures of the recovery journal whose signers are participants of the order. */
export const reinsertSignatures = async (
  tx: Tx,
  orderKey: string,
  signatures: readonly { person: string; signedAt: Date; signedOn?: string | undefined }[],
  reportedAt: Date,
): Promise<CountedSignature[]> => {
  const { rows } = await tx.query<{ person: string; document: string; signedAt: Date }>(
    `INSERT INTO assinaturas (envelope_id, pessoa_id, assinada_em, documento, nome, informada_em, assinada_no_dia, recebida_em)
     SELECT DISTINCT ON (person, "signedAt") $1, person, "signedAt", documento, nome, $3::timestamptz,
       "signedOn", CASE WHEN "signedOn" IS NOT NULL THEN now() END
     FROM json_to_recordset($2) AS s (person text, "signedAt" timestamptz, "signedOn" date)
       JOIN participantes ON envelope_id = $1 AND pessoa_id = person
     ON CONFLICT (envelope_id, pessoa_id, assinada_em) DO UPDATE SET motivo_recusa = NULL
     RETURNING pessoa_id AS person, documento AS document, assinada_em AS "signedAt"`,
    [orderKey, JSON.stringify(signatures), reportedAt],
  );
  return rows.map((row) => ({ ...row, signedAt: row.signedAt.toISOString() }));
};
