import type { Tx } from '../../platform/postgres/pool.ts';

/**
 * Releases an order's usage of period limits, except for the people in `kept`, and queues a recheck of orders
 * on hold for those limits. Participants without a usage row count as released too, because an order decided
 * before a limit was added counts against that limit without a row.
 */
export const releaseLimits = async (
  tx: Tx,
  orderKey: string,
  kept: readonly string[] = [],
): Promise<void> => {
  await tx.query(
    `WITH livres AS (DELETE FROM usos_de_limite WHERE envelope_id = $1 AND pessoa_id <> ALL ($2) RETURNING pessoa_id)
     INSERT INTO mudancas_a_propagar (documento)
     SELECT DISTINCT requisitante_id FROM order_states WHERE recorded_hold IS NOT NULL AND recorded_hold->'overLimit' ?| ARRAY(
       SELECT pessoa_id FROM livres
       UNION SELECT pessoa_id FROM participantes WHERE envelope_id = $1 AND pessoa_id <> ALL ($2))`,
    [orderKey, kept],
  );
};
