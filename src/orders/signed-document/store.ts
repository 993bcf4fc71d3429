import { Problem } from '../../platform/http/problem.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { PdfVerdict } from '../authority/check-schema.ts';

/** A signature that a reviewer accepted, with the doubts that it had then. */
export type AcceptedSignature = Pick<
  PdfVerdict['signatures'][number],
  'digest' | 'certificate' | 'doubts'
> & {
  index: number;
};

/** A reviewer's decision on a file. */
type Review = {
  /** The reviewer's user id. When read, their name if it is known. */
  by: string;
  at: string;
  reason: string;
};

export type Acceptance = Review & { evidence: string | null; signatures: AcceptedSignature[] };

/** A row of `documentos_assinados`. */
export type StoredVerdict = {
  sha256: string;
  receivedAt: Date;
  check: PdfVerdict;
  matches: boolean;
  /**
   * The name of the person who confirmed that the PDF is the order's contract, or their user id if the name
   * is unknown.
   */
  confirmedBy: string | null;
  isRewritten: boolean;
  /** True for a day after the file was received, in which a missing revocation list is awaited instead of reviewed. */
  isRecent: boolean;
  acceptances: Acceptance[];
  rejection: Review | null;
  /** The signatures accepted in any of the order's files, since a later file repeats the earlier signatures. */
  accepted: AcceptedSignature[];
};

/** Returns the verification results of each order's signed PDFs, oldest first. */
export const readVerdictsByOrder = async (
  db: Db,
  orderKeys: readonly string[],
): Promise<Map<string, StoredVerdict[]>> => {
  const { rows } = await db.query<Omit<StoredVerdict, 'accepted'> & { orderKey: string }>(
    `SELECT envelope_id AS "orderKey",
       hash_sha256 AS sha256, recebido_em AS "receivedAt", verificacao AS check, confere AS matches,
       coalesce(u.nome, confirmado_por) AS "confirmedBy", reescrito AS "isRewritten",
       recebido_em > now() - interval '1 day' AS "isRecent",
       to_json(ARRAY(SELECT a || jsonb_build_object('by', coalesce(r.nome, a->>'by'))
         FROM jsonb_array_elements(aceites) a LEFT JOIN usuarios_portal r ON r.usuario_id = a->>'by'
         ORDER BY a->>'at')) AS acceptances,
       recusa || jsonb_build_object('by', coalesce(n.nome, recusa->>'by')) AS rejection
     FROM documentos_assinados d LEFT JOIN usuarios_portal u ON u.usuario_id = d.confirmado_por
       LEFT JOIN usuarios_portal n ON n.usuario_id = d.recusa->>'by'
     WHERE envelope_id = ANY ($1) ORDER BY recebido_em, hash_sha256`,
    [orderKeys],
  );

  const verdicts = new Map<string, StoredVerdict[]>();
  for (const [orderKey, files] of Map.groupBy(rows, (row) => row.orderKey)) {
    const accepted = files.flatMap(({ acceptances }) => acceptances.flatMap(({ signatures }) => signatures));
    verdicts.set(
      orderKey,
      files.map((file) => ({ ...file, accepted })),
    );
  }
  return verdicts;
};

/** Returns the verification results of an order's signed PDFs, oldest first. */
export const readVerdicts = async (db: Db, orderKey: string): Promise<StoredVerdict[]> =>
  (await readVerdictsByOrder(db, [orderKey])).get(orderKey) ?? [];

/** @throws Problem `not-found` */
export const readVerdict = async (db: Db, orderKey: string, sha256: string): Promise<StoredVerdict> => {
  const verdict = (await readVerdicts(db, orderKey)).find((one) => one.sha256 === sha256);
  if (!verdict) throw new Problem('not-found', 'The order has no such signed document.');
  return verdict;
};

/**
 * Inserts or updates a PDF's verification result. An update keeps the time at which the PDF was first
 * received, and any confirmation by a person.
 */
export const writeVerdict = async (
  tx: Tx,
  orderKey: string,
  {
    sha256,
    receivedAt,
    check,
    matches,
    isRewritten,
  }: Omit<StoredVerdict, 'confirmedBy' | 'isRecent' | 'acceptances' | 'rejection' | 'accepted'>,
): Promise<void> => {
  await tx.query(
    `INSERT INTO documentos_assinados (envelope_id, hash_sha256, recebido_em, verificacao, confere, reescrito)
     VALUES ($1, $2, $3, $4, $5, $6)
     ON CONFLICT (envelope_id, hash_sha256)
     DO UPDATE SET verificacao = excluded.verificacao, confere = excluded.confere, reescrito = excluded.reescrito`,
    [orderKey, sha256, receivedAt, JSON.stringify(check), matches, isRewritten],
  );
};

/**
 * Records a person's confirmation that a PDF is the order's contract. Returns false if the PDF had already
 * been matched or confirmed.
 */
export const writeConfirmation = async (
  tx: Tx,
  orderKey: string,
  { sha256, by, at }: { sha256: string; by: string; at: Date },
): Promise<boolean> => {
  const { rowCount } = await tx.query(
    `UPDATE documentos_assinados SET confirmado_por = $3, confirmado_em = $4
     WHERE (envelope_id, hash_sha256) = ($1, $2) AND NOT confere AND confirmado_por IS NULL`,
    [orderKey, sha256, by, at],
  );
  return rowCount === 1;
};

export const writeAcceptance = async (
  tx: Tx,
  orderKey: string,
  sha256: string,
  acceptance: Acceptance,
): Promise<void> => {
  await tx.query(
    'UPDATE documentos_assinados SET aceites = aceites || $3::jsonb WHERE (envelope_id, hash_sha256) = ($1, $2)',
    [orderKey, sha256, JSON.stringify([acceptance])],
  );
};

export const writeRejection = async (
  tx: Tx,
  orderKey: string,
  sha256: string,
  rejection: Review,
): Promise<void> => {
  await tx.query('UPDATE documentos_assinados SET recusa = $3 WHERE (envelope_id, hash_sha256) = ($1, $2)', [
    orderKey,
    sha256,
    JSON.stringify(rejection),
  ]);
};

/** Returns the files of open orders that have a signature of unknown revocation status, newest first. */
export const readFilesAwaitingCrls = async (db: Db): Promise<{ orderKey: string; sha256: string }[]> => {
  const { rows } = await db.query<{ orderKey: string; sha256: string }>(
    `SELECT envelope_id AS "orderKey", d.hash_sha256 AS sha256
     FROM documentos_assinados d JOIN order_states e USING (envelope_id)
     WHERE d.verificacao->'signatures' @> '[{"doubts": [{"code": "revocation_unknown"}]}]' AND d.recusa IS NULL AND e.is_open
     ORDER BY d.recebido_em DESC`,
  );
  return rows;
};

/** An entry of an order's timeline. */
export type ContractEvent = { type: string; at: string; detail: Record<string, unknown> };

export const readContractEvents = async (db: Db, orderKey: string): Promise<ContractEvent[]> => {
  const { rows } = await db.query<ContractEvent>(
    `SELECT tipo_evento AS type, to_json(data_evento) AS at, detalhe AS detail FROM eventos_envelope
     WHERE envelope_id = $1 AND tipo_evento = 'contract_attached' ORDER BY sequencia`,
    [orderKey],
  );
  return rows;
};

type Contract = { sha256: string; length: number };

export const readContract = async (db: Db, orderKey: string): Promise<Contract | undefined> => {
  const { rows } = await db.query<{ contract: Contract | null }>(
    `SELECT pedido->'contract' AS contract FROM envelopes WHERE envelope_id = $1`,
    [orderKey],
  );
  return rows[0]?.contract ?? undefined;
};

/**
 * Returns each certificate's earliest revocation time in the PDF verification results of any order, keyed by
 * the certificate's SHA-256.
 */
export const readRevocations = async (
  db: Db,
  certificates: readonly string[],
): Promise<Map<string, Date>> => {
  const { rows } = await db.query<{ sha256: string; at: Date }>(
    `SELECT c.sha256, min((s->>'revokedAt')::timestamptz) AS at
     FROM unnest($1::text[]) AS c (sha256)
     JOIN documentos_assinados d ON d.verificacao->'signatures'
       @> jsonb_build_array(jsonb_build_object('certificate', jsonb_build_object('sha256', c.sha256)))
     JOIN jsonb_array_elements(d.verificacao->'signatures') s ON s->'certificate'->>'sha256' = c.sha256
     WHERE s ? 'revokedAt' GROUP BY c.sha256`,
    [certificates],
  );
  return new Map(rows.map(({ sha256, at }) => [sha256, at]));
};

/** An order to which a signature was reported. A signature is identified by its bytes and its signer. */
export type SignatureUse = { signature: string; orderKey: string; areaId: string };

export const readSignatureUses = async (
  db: Db,
  signatures: PdfVerdict['signatures'],
): Promise<SignatureUse[]> => {
  const { rows } = await db.query<SignatureUse>(
    `SELECT DISTINCT s.digest || s.cpf AS signature, e.envelope_id AS "orderKey", e.area_id AS "areaId"
     FROM unnest($1::text[], $2::text[]) AS s (digest, cpf)
     JOIN documentos_assinados d ON d.verificacao->'signatures'
       @> jsonb_build_array(jsonb_build_object('digest', s.digest, 'cpf', s.cpf))
     JOIN envelopes e USING (envelope_id)
     WHERE (d.confere OR d.confirmado_por IS NOT NULL)
       AND EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = e.envelope_id AND a.documento = s.cpf)
     ORDER BY "orderKey"`,
    [signatures.map(({ digest }) => digest), signatures.map(({ cpf }) => cpf)],
  );
  return rows;
};

/** Returns the ids of those who sent a file to an order, starting with whoever uploaded it first. */
export const readSenders = async (db: Db, orderKey: string, sha256: string): Promise<string[]> => {
  const { rows } = await db.query<{ sender: string }>(
    `SELECT enviado_por AS sender, 0 AS place FROM papeis_assinados WHERE (envelope_id, hash_sha256) = ($1, $2)
     UNION SELECT autor, 1 FROM eventos_envelope
     WHERE envelope_id = $1 AND tipo_evento = 'document_received' AND detalhe->>'sha256' = $2
     ORDER BY place`,
    [orderKey, sha256],
  );
  return rows.map(({ sender }) => sender);
};

/**
 * Finds an open or signed order whose contract, another than `contract`, one of these signatures was matched with.
 * An order of `areaId` is preferred.
 */
export const readContractOwner = async (
  db: Db,
  signatures: PdfVerdict['signatures'],
  { areaId, contract }: { areaId: string; contract?: Contract | undefined },
): Promise<Omit<SignatureUse, 'signature'> | undefined> => {
  const { rows } = await db.query<Omit<SignatureUse, 'signature'>>(
    `SELECT e.envelope_id AS "orderKey", e.area_id AS "areaId"
     FROM unnest($1::text[]) AS s (digest)
     JOIN documentos_assinados d ON d.verificacao->'signatures' @> jsonb_build_array(jsonb_build_object('digest', s.digest))
     JOIN order_states e USING (envelope_id)
     WHERE d.confere AND e.signing_state IN ('awaiting_signatures', 'signed') AND e.pedido->'contract'->>'sha256' <> $2
     ORDER BY e.area_id = $3 DESC, e.envelope_id LIMIT 1`,
    [signatures.flatMap(({ digest }) => digest ?? []), contract?.sha256, areaId],
  );
  return rows[0];
};
