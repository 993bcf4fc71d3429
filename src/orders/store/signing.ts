import { type Db, prepared } from '../../platform/postgres/pool.ts';
import type { OrderHead } from '../judge/change.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import { selectList } from './columns.ts';

/** The columns of `order_states e` that an event needs. */
export const headColumns = selectList<OrderHead>({
  orderKey: 'e.envelope_id',
  areaId: 'e.area_id',
  request: `e.pedido - '{signing,representatives,guarantors,guarantorDetails}'::text[]`,
  notifies: `(e.parametros->>'notifyParticipants')::boolean`,
  orderState: 'e.recorded_state',
  hold: 'e.recorded_hold',
  contradictedAt: 'e.contradicted_at',
  lapsesAt: 'e.vence_em',
});

export const hasSignaturesSql =
  'EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = e.envelope_id OFFSET 0)';

/** The columns of a `SigningRow`, from `signingTables`. */
export const signingRowColumns = `${headColumns}, ${selectList<Omit<SigningRow, keyof OrderHead>>({
  isDecided: 'e.decidido_em IS NOT NULL',
  state: 'e.signing_state',
  deadline: 'e.prazo_assinatura',
  endedAt: 'e.desfecho_em',
  stableUntil: 'e.stable_until',
  revision: 'e.conferencias',
  createdAt: 'e.data_criacao',
  release: 'e.versao_decisao',
  chargedAt: '(SELECT max(em) FROM usos_de_limite u WHERE u.envelope_id = e.envelope_id)',
  hasSignatures: hasSignaturesSql,
  isArchived: 'EXISTS (SELECT FROM archived_orders a WHERE a.envelope_id = e.envelope_id OFFSET 0)',
  markedAt: 'queued.marcada_em::text',
  isChanged: 'coalesce(queued.mudou, false)',
})}`;

export const signingTables = 'order_states e LEFT JOIN reconferencias queued USING (envelope_id)';

const lockSql = prepared('orders.lock', 'SELECT FROM envelopes WHERE envelope_id = $1 FOR NO KEY UPDATE');

const signingSql = prepared(
  'orders.signing-row',
  `SELECT ${signingRowColumns} FROM ${signingTables} WHERE envelope_id = $1`,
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
