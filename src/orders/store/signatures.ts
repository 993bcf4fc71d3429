import { type Db, prepared } from '../../platform/postgres/pool.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import type { Actor } from '../model.ts';

export const maxSignatures = 500;

/** If the request that reported signatures dies before checking them, a worker checks them after this delay. */
export const checkWithinMs = 10_000;

// Names are read once. A subquery for each signature inflates the estimated cost, and PostgreSQL then plans every call again.
const storeSql = prepared(
  'orders.signatures',
  `WITH stored AS (
     SELECT count(*)::int AS n FROM assinaturas WHERE envelope_id = $1
   ), envelope AS (
     SELECT area_id FROM envelopes WHERE envelope_id = $1 AND ($7 OR (conferencias = $8 AND (desfecho_em IS NOT NULL) = $9
       AND (SELECT n FROM stored) + json_array_length($2) <= ${maxSignatures}))
     FOR NO KEY UPDATE
   ), names AS (
     SELECT pessoa_id, max(nome) AS nome FROM participantes WHERE envelope_id = $1 GROUP BY pessoa_id
   ), inserted AS (
     INSERT INTO assinaturas AS a (envelope_id, pessoa_id, documento, assinada_em, referencia, informada_em, motivo_recusa,
       papel_sha256, recebida_em, assinada_no_dia, informada_por, partes, nome)
     SELECT $1, s.person, s.document, s.at, s.reference, $3, 'unconfirmed', s.paper, s."receivedAt", s."signedOn", s.author,
       s.parties,
       (SELECT jsonb_object_agg(pessoa_id, nome) FROM names)->>s.person
     FROM envelope, json_to_recordset($2) AS s (person text, document text, at timestamptz, reference text, paper text,
       "receivedAt" timestamptz, "signedOn" date, author text, parties int[])
     ON CONFLICT (envelope_id, pessoa_id, assinada_em) DO UPDATE
       SET partes = CASE WHEN excluded.partes IS NOT NULL THEN ARRAY(SELECT DISTINCT unnest(a.partes || excluded.partes)) END
       WHERE a.partes IS NOT NULL AND (a.partes @> excluded.partes) IS NOT TRUE
     RETURNING papel_sha256 AS file, assinada_no_dia AS day
   ), added AS (
     SELECT count(*)::int AS n, array_agg(DISTINCT file) FILTER (WHERE file IS NOT NULL) AS files,
       array_agg(DISTINCT day) FILTER (WHERE day IS NOT NULL) AS days
     FROM inserted
   ), updated AS (
     UPDATE envelopes SET conferencias = conferencias + 1, data_atualizacao = $3, atualizado_por = $4
     FROM added WHERE envelope_id = $1 AND n > 0
   ), timeline AS (
     INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor, detalhe)
     SELECT $1, 'signatures_reported', $3, $4, jsonb_build_object('count', n) FROM added WHERE n > 0
   ), audit AS (
     INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao, detalhe)
     SELECT $3, $4, 'order.signatures', $1, area_id, $5,
       json_strip_nulls(json_build_object('count', n, 'files', files, 'days', days))::text
     FROM envelope, added WHERE n > 0
   ), recheck AS (
     INSERT INTO reconferencias (envelope_id, tentar_em) SELECT $1, $6 FROM added WHERE n > 0
     ON CONFLICT (envelope_id) DO UPDATE SET tentar_em = least(reconferencias.tentar_em, excluded.tentar_em)
   )
   SELECT added.n AS added, stored.n + added.n AS total FROM envelope, stored, added`,
);

export type NewSignature = {
  person: string;
  document: string;
  at: Date;
  reference?: string | undefined;
  paper?: string | undefined;
  receivedAt?: Date | undefined;
  signedOn?: string | undefined;
  author?: string;
  /** The numbers of the parties that it is for. Without them, it is for all. */
  parties?: number[] | undefined;
};

/** Merges the entries of one person and instant, which may name different parties. */
const withoutRepeats = (signatures: readonly NewSignature[]): NewSignature[] =>
  [...Map.groupBy(signatures, ({ person, at }) => `${person} ${at.getTime()}`).values()].map((same) => ({
    ...(same[0] as NewSignature),
    parties: same.every(({ parties }) => parties) ? same.flatMap(({ parties = [] }) => parties) : undefined,
  }));

type Counts = { added: number; total: number };

/**
 * Stores the signatures that an order does not have yet, as `unconfirmed`, with the timeline entry, the audit row and
 * the scheduled check. A repeated one can add parties. It is one statement, so it needs no transaction.
 * @returns null, with nothing stored, if the caller has not locked the order and it has changed since it was read or
 * could exceed `maxSignatures`
 */
export const storeSignatures = async (
  db: Db,
  { orderKey, checks, state }: SigningRow,
  signatures: readonly NewSignature[],
  { author, requestId, at, isLocked }: Actor & { at: Date; isLocked: boolean },
): Promise<Counts | null> => {
  const checkAt = new Date(Date.now() + checkWithinMs);
  const expected = [isLocked, checks, state === 'signed'];

  const { rows } = await db.query<Counts>(
    storeSql([
      orderKey,
      JSON.stringify(withoutRepeats(signatures)),
      at,
      author,
      requestId,
      checkAt,
      ...expected,
    ]),
  );
  return rows[0] ?? null;
};
