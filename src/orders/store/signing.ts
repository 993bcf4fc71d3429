import { type Db, prepared } from '../../platform/postgres/pool.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';

/** The columns of `order_states` that a transition needs. */
export const lifecycleColumns = `envelope_id AS "orderKey", recorded_state AS "orderState", recorded_hold AS hold,
  contradicted_at AS "contradictedAt", vence_em AS "lapsesAt"`;

const lockSql = prepared('orders.lock', 'SELECT FROM envelopes WHERE envelope_id = $1 FOR NO KEY UPDATE');

const signingSql = prepared(
  'orders.signing',
  `SELECT ${lifecycleColumns}, area_id AS "areaId", decidido_em IS NOT NULL AS "isDecided",
     signing_state AS state, prazo_assinatura AS deadline, stable_until AS "stableUntil", conferencias AS checks,
     (parametros->>'notifyParticipants')::boolean AS notifies, data_criacao AS "createdAt", versao_decisao AS release,
     (SELECT max(em) FROM usos_de_limite u WHERE u.envelope_id = $1) AS "chargedAt",
     EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = $1) AS "hasSignatures",
     EXISTS (SELECT FROM archived_orders a WHERE a.envelope_id = $1) AS "isArchived",
     r.marcada_em::text AS "markedAt", coalesce(r.mudou, false) AS "isChanged"
   FROM order_states e LEFT JOIN reconferencias r USING (envelope_id) WHERE envelope_id = $1`,
);

/** Reads an order's signing state. With `lock`, locks the order's row until the transaction ends. */
export const readSigning = async (
  db: Db,
  orderKey: string,
  { lock = false } = {},
): Promise<SigningRow | undefined> => {
  // Lock in a separate statement, so that the next one sees what the previous lock holder committed.
  if (lock) await db.query(lockSql([orderKey]));

  const { rows } = await db.query<SigningRow>(signingSql([orderKey]));
  return rows[0];
};
