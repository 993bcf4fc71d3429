import type { Pool } from 'pg';
import { acquireLease, holderName, LeaseHeldError, withAcquiredLease } from '../ledger/leases.ts';
import { batched } from '../postgres/coalesce.ts';
import { preparing } from '../postgres/pool.ts';

/** Lease TTL: if the sending process dies, another process can send the message after this long. */
const ttlMs = 15_000;

type Claim = { name: string; holder: string };

const columnsOf = (claims: readonly Claim[]): string[][] => [
  claims.map(({ name }) => name),
  claims.map(({ holder }) => holder),
];

/** Takes a lease that has no row yet, with token 1. Concurrent messages share the commit. */
const createLease = batched<Pool, Claim, boolean>(async (pool, claims) => {
  const { rows } = await preparing(pool).query<Claim>(
    `INSERT INTO leases (name, holder, token, acquired_at, renewed_at, expires_at)
     SELECT *, 1, now(), now(), clock_timestamp() + $3 * interval '1 ms' FROM unnest($1::text[], $2::text[])
     ORDER BY 1 ON CONFLICT DO NOTHING RETURNING name, holder`,
    [...columnsOf(claims), ttlMs],
  );
  return claims.map(({ name, holder }) => rows.some((row) => row.name === name && row.holder === holder));
});

/** There is one lease per message, so its row is deleted. If a database crash loses this commit, the lease expires. */
const deleteLease = batched<Pool, Claim, void>(async (pool, claims) => {
  await pool.query(
    `DELETE FROM leases USING set_config('synchronous_commit', 'off', true) WHERE name = ANY ($1) AND holder = ANY ($2)`,
    columnsOf(claims),
  );
  return claims.map(() => undefined);
});

const takeOver = async (pool: Pool, claim: Claim): Promise<bigint> => {
  const attempt = await acquireLease(pool, { ...claim, ttlMs });
  if (!attempt.acquired) throw new LeaseHeldError(attempt.heldBy);
  return attempt.lease.token;
};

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
  const claim = { name: `message/${messageId}`, holder: holderName('message') };
  const token = (await createLease(pool, claim)) ? 1n : await takeOver(pool, claim);

  const fence = { name: claim.name, token };
  await withAcquiredLease({ pool, fence, ttlMs, release: () => deleteLease(pool, claim) }, send);
};
