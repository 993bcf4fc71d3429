import type { Pool } from 'pg';
import { holderName, withLease } from '../ledger/leases.ts';

/** Lease TTL: if the sending process dies, another process can send the message after this long. */
const ttlMs = 15_000;

/**
 * Lets one process at a time send a stored message. It holds a lease but no connection, so a slow provider cannot
 * exhaust the database pool.
 * @throws LeaseHeldError if another process is sending it; the job checks again later whether that succeeded
 */
export const sendExclusively = async (
  pool: Pool,
  messageId: string,
  send: () => Promise<void>,
): Promise<void> => {
  const name = `message/${messageId}`;
  await withLease({ pool, name, holder: holderName('message'), ttlMs }, send);
  // Delete the lease's row, since it is not needed again and there is one per message.
  await pool.query('DELETE FROM leases WHERE name = $1 AND holder IS NULL', [name]);
};
