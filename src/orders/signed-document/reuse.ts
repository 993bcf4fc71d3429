import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { CheckedSignature } from '../../signed-pdf/contract.ts';
import { readSignatureUses, type SignatureUse } from './store.ts';

/** Returns other orders' uses of the given signatures, excluding signatures that this order already has. */
export const usesElsewhere = async (
  db: Db,
  orderKey: string,
  signatures: CheckedSignature[],
): Promise<SignatureUse[]> => {
  const uses = await readSignatureUses(db, signatures);
  const own = new Set(uses.filter((use) => use.orderKey === orderKey).map((use) => use.signature));
  return uses.filter(({ signature }) => !own.has(signature));
};

/**
 * Whether any of these signatures may have been given for another act, because another order has it or it is
 * undated. Locks the signatures until the commit, so that only one of two orders that receive them
 * concurrently counts as the first.
 */
export const mayBeReused = async (
  tx: Tx,
  orderKey: string,
  signatures: CheckedSignature[],
): Promise<boolean> => {
  for (const digest of signatures.flatMap((one) => one.digest ?? []).sort())
    await tx.query('SELECT pg_advisory_xact_lock(hashtextextended($1, 0))', [`signature:${digest}`]);
  return (
    signatures.some(({ undated }) => undated) || (await usesElsewhere(tx, orderKey, signatures)).length > 0
  );
};
