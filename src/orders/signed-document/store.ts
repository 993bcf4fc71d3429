import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { PdfVerdict } from '../authority/check-schema.ts';

/** A row of `documentos_assinados`. */
export type StoredVerdict = {
  sha256: string;
  receivedAt: Date;
  check: PdfVerdict;
  matches: boolean;
  /** The name of the person who confirmed the match, or else their subject. */
  confirmedBy: string | null;
};

/** The verdicts on an order's signed PDFs, oldest first. */
export const readVerdicts = async (db: Db, orderKey: string): Promise<StoredVerdict[]> => {
  const { rows } = await db.query<StoredVerdict>(
    `SELECT hash_sha256 AS sha256, recebido_em AS "receivedAt", verificacao AS check, confere AS matches,
       coalesce(u.nome, confirmado_por) AS "confirmedBy"
     FROM documentos_assinados d LEFT JOIN usuarios_portal u ON u.usuario_id = d.confirmado_por
     WHERE envelope_id = $1 ORDER BY recebido_em, hash_sha256`,
    [orderKey],
  );
  return rows;
};

export const readVerdict = async (
  db: Db,
  orderKey: string,
  sha256: string,
): Promise<StoredVerdict | undefined> =>
  (await readVerdicts(db, orderKey)).find((one) => one.sha256 === sha256);

/** Stores a verdict. One that replaces another keeps the first time of receipt and any confirmation. */
export const writeVerdict = async (
  tx: Tx,
  orderKey: string,
  { sha256, receivedAt, check, matches }: Omit<StoredVerdict, 'confirmedBy'>,
): Promise<void> => {
  await tx.query(
    `INSERT INTO documentos_assinados (envelope_id, hash_sha256, recebido_em, verificacao, confere)
     VALUES ($1, $2, $3, $4, $5)
     ON CONFLICT (envelope_id, hash_sha256) DO UPDATE SET verificacao = excluded.verificacao, confere = excluded.confere`,
    [orderKey, sha256, receivedAt, JSON.stringify(check), matches],
  );
};

/** Records a person's confirmation. Returns false if the match was already established. */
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

export const readContractHash = async (db: Db, orderKey: string): Promise<string | undefined> => {
  const { rows } = await db.query<{ sha256: string | null }>(
    `SELECT pedido->'contract'->>'sha256' AS sha256 FROM envelopes WHERE envelope_id = $1`,
    [orderKey],
  );
  return rows[0]?.sha256 ?? undefined;
};
