import { transaction } from '../../platform/postgres/pool.ts';
import { moveReceipts } from '../journal/receipts.ts';
import type { OrderStore } from '../writing/dependencies.ts';
import { type ArchivedOrderDeps, bodiesJson, loadCopies } from './read.ts';

export type RecallDeps = ArchivedOrderDeps & { readonly orderStore: OrderStore };

/**
 * Brings an archived order's body back into the database, and deletes the key of its copy. A later run archives the
 * order again. Safe to interrupt, repeat and run concurrently.
 * @returns false if the order was not archived
 * @throws ExpectedError if its archive file is missing or damaged
 */
export const recallCopy = async (deps: RecallDeps, orderKey: string): Promise<boolean> => {
  // Read the file first, so that the order is not locked while the object store answers.
  const [loaded] = await loadCopies(deps.db, deps.store, [orderKey]);
  if (!loaded) return false;
  const { batchId, position } = loaded;

  const isRecalled = await transaction(deps.db, async (tx) => {
    await tx.query('SELECT FROM envelopes WHERE envelope_id = $1 FOR NO KEY UPDATE', [orderKey]);
    const { rowCount } = await tx.query(
      'DELETE FROM archived_copies WHERE envelope_id = $1 AND batch_id = $2',
      [orderKey, batchId],
    );
    if (rowCount === 0) return false;

    await deps.orderStore.restoreBodies(tx, bodiesJson([loaded]));
    await moveReceipts(tx, batchId, [{ position, outcome: 'changed' }], ['removed']);
    return true;
  });

  // Somebody else has recalled the order meanwhile, and a run may have archived it again.
  return isRecalled || recallCopy(deps, orderKey);
};
