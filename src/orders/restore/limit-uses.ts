import type { Pool } from 'pg';
import { z } from 'zod';
import { ExpectedError } from '../../platform/errors.ts';
import { addJournalEntry } from '../../platform/journal/journal.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { deleteLostApprovalUses } from '../store/approval-uses.ts';

const uses = z.array(z.record(z.string(), z.unknown()));

/**
 * The recovery journal entry that holds all `usos_de_limite` (period limit usage) or `approval_uses` rows of a
 * set of orders, by order key.
 */
export const usesEntry = z.object({ orders: z.record(z.string(), uses) });

const batch = 1_000;

/**
 * Restores each order's usage of limits or approvals from the recovery journal. Call it after the journal's order
 * endings have been reapplied. An order that awaits signatures also keeps the usage that the restored
 * database has, and an undecided order gets its usage when it is decided.
 */
export const restoreUses = async (
  db: Pool,
  newest: ReadonlyMap<string, z.output<typeof uses>>,
  replace: (tx: Tx, keys: readonly string[], rows: string) => Promise<void>,
): Promise<void> => {
  const orders = [...newest.keys()];
  for (let from = 0; from < orders.length; from += batch)
    await transaction(db, async (tx) => {
      const keys = orders.slice(from, from + batch);
      const rows = JSON.stringify(keys.flatMap((key) => newest.get(key) ?? []));
      await replace(tx, keys, rows);
    });
};

/**
 * Releases, in one transaction, the usage of limits and approvals by orders that were lost in a database restore.
 * @throws ExpectedError if a key is not that of a lost order with such usage
 */
export const releaseLostUses = (
  db: Pool,
  orderKeys: readonly string[],
  { by, at, reason }: { by: string; at: Date; reason: string },
): Promise<void> =>
  transaction(db, async (tx) => {
    const { rows } = await tx.query<{ key: string }>(
      'DELETE FROM lost_limit_uses WHERE envelope_id = ANY ($1) RETURNING envelope_id AS key',
      [orderKeys],
    );
    const released = new Set([
      ...rows.map(({ key }) => key),
      ...(await deleteLostApprovalUses(tx, orderKeys)),
    ]);
    const others = orderKeys.filter((key) => !released.has(key));
    if (others.length > 0)
      throw new ExpectedError(
        `not a lost order that uses a limit: ${others.join(', ')}. Nothing was released. To release an existing order's limits, withdraw it.`,
        1,
      );
    await addJournalEntry(tx, 'desk.uses', { orders: Object.fromEntries(orderKeys.map((key) => [key, []])) });
    for (const resource of released)
      await recordAudit(tx, { at, by, action: 'order.release_limits', resource, detail: { reason } });
  });
