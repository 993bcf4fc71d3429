import { visibleAreas } from '../../platform/http/auth.ts';
import { type LiveTopic, writtenSinceSql } from '../../platform/http/live.ts';
import { type SummaryRow, summaryColumns, summaryOf } from './summary.ts';

/** Audit actions that change an order. */
const changing = [
  'order.create',
  'order.wait',
  'order.review',
  'order.decide',
  'order.cancel',
  'order.abandon',
  'order.not_signed',
  'order.remind',
  'order.redecide',
  'order.hold',
  'order.outdate',
  'order.flag',
  'order.signatures',
  'order.signed',
  'order.withdraw',
  'order.expire',
  'order.extend',
];

/** Maximum changes sent individually in one poll. Beyond this, clients are only told that there are many. */
const maxChanges = 100;

/**
 * Feed of live updates that emits the summaries of changed orders. Changes are read from the audit trail,
 * which records them in order and with their areas.
 */
export const liveOrders: LiveTopic = {
  scope: 'orders:read',
  changes: async (db, principal, { epoch, snapshot }) => {
    const { rows } = await db.query<SummaryRow & { acao: string }>(
      `SELECT t.acao, ${summaryColumns}, e.pedido - '{metadata,representatives,signing}'::text[] AS pedido
       FROM (
         SELECT transacao, sequencia, recurso, acao FROM trilha_auditoria
         WHERE transacao >= ($1::bigint << 48) + pg_snapshot_xmin($2::pg_snapshot)::text::bigint
           AND ${writtenSinceSql('trilha_auditoria.xmin', '$2')}
           AND acao = ANY ($3) AND ($4::text[] IS NULL OR area_id = ANY ($4))
         ORDER BY transacao, sequencia LIMIT ${maxChanges + 1}
       ) t JOIN order_states e ON e.envelope_id = t.recurso COLLATE "C"
       ORDER BY t.transacao, t.sequencia`,
      [epoch, snapshot, changing, visibleAreas(principal)],
    );
    if (rows.length > maxChanges) return 'many';
    return rows.map((row) => ({
      event: 'order',
      data: {
        orderKey: row.envelope_id,
        areaId: row.area_id,
        change: row.acao.slice('order.'.length),
        order: summaryOf(row),
      },
    }));
  },
};
