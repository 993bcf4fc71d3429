import {
  type ArchivedOrderDeps,
  decisionTables,
  movedTables,
  type OrderStore,
  recallCopy,
  storedRowsSql,
} from '../../archive/archive.ts';

/**
 * What stays of a decision, for the statements that read many orders. Period limits need the act's power and who had
 * such a limit (`decide/period-limits.ts`). The view `order_states` needs `stableUntil`, and lists need the
 * combinations that can sign an open order.
 */
const remainderSql = `certificado = NULL,
  entrada = jsonb_strip_nulls(jsonb_build_object(
    'at', entrada::json->>'at', 'act', jsonb_build_object('power', entrada::json->'act'->>'power'),
    'limited', CASE WHEN strpos(entrada, 'period_limit') > 0 THEN
      jsonb_path_query_array(entrada::jsonb, 'lax $.** ? (@.reservations[*].kind == "period_limit")') END))::text,
  saida = jsonb_strip_nulls(jsonb_build_object('stableUntil', saida::json->>'stableUntil',
    'coalitions', (SELECT jsonb_build_object('minimal', saida::json->'coalitions'->'minimal') FROM order_states e
      WHERE e.envelope_id = d.envelope_id AND e.is_open)))::text`;

const decisionsSql = Object.entries(decisionTables).map(
  ([table, key]) => `recalled_${table} AS (
    UPDATE ${table} t SET entrada = s.entrada, saida = s.saida, certificado = s.certificado FROM stored_${table} s
    WHERE t.envelope_id = s.envelope_id AND ${key.map((column) => `t.${column} = s.${column}`).join(' AND ')})`,
);

const movedSql = movedTables.map(
  (table) =>
    `recalled_${table} AS (INSERT INTO ${table} SELECT * FROM stored_${table} ON CONFLICT DO NOTHING)`,
);

const recallSql = `WITH ${storedRowsSql('$1')}, ${[...decisionsSql, ...movedSql].join(', ')} SELECT`;

/** The archive's writes to the orders' tables. */
export const orderStore: OrderStore = {
  removeBodies: async (tx, orderKeys) => {
    for (const table of movedTables)
      await tx.query(`DELETE FROM ${table} WHERE envelope_id = ANY ($1)`, [orderKeys]);
    for (const table of Object.keys(decisionTables))
      await tx.query(`UPDATE ${table} d SET ${remainderSql} WHERE envelope_id = ANY ($1)`, [orderKeys]);
    // A recheck that has already read one of these orders starts again, and then recalls it.
    await tx.query('UPDATE envelopes SET conferencias = conferencias + 1 WHERE envelope_id = ANY ($1)', [
      orderKeys,
    ]);
  },

  restoreBodies: async (tx, bodies) => {
    await tx.query(recallSql, [bodies]);
  },
};

/** Brings an archived order's body back into the database; see `recallCopy`. */
export const recallOrder = ({ db, store }: ArchivedOrderDeps, orderKey: string): Promise<boolean> =>
  recallCopy({ db, store, orderStore }, orderKey);
