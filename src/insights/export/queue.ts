import type { Db } from '../../platform/postgres/pool.ts';

/**
 * Queues every order for export. The queue entries of deleted orders are kept, because only their export
 * removes those orders' requesters from the lake.
 */
export const queueAll = async (tx: Db): Promise<void> => {
  await tx.query('DELETE FROM envelopes_a_exportar f USING envelopes e WHERE e.envelope_id = f.envelope_id');
  await tx.query(
    'INSERT INTO envelopes_a_exportar (envelope_id) SELECT envelope_id FROM envelopes ORDER BY envelope_id',
  );
};
