import type { Journal } from '../../platform/journal/journal.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Hold } from '../../platform/privacy/holds.ts';
import { sourceOf, tableOf } from '../journal/runs.ts';
import { type TableKey, usesItemKeys } from '../mapping/mapping.ts';
import type { FoundOrder, OrderIdentity, Subject } from './find-subject.ts';
import type { OrderVersion, Retained } from './retention.ts';
import { earlierTraces } from './traces.ts';

export type OrderInTable = { readonly table: string; readonly orderId: string };

/** An order that is in a DynamoDB table or, if `error` says why the table could not be read, may be. */
export type LiveCopy = OrderInTable & {
  readonly error?: string;
  /** Absent if the table needs a mapping that the settings do not name. */
  readonly version?: OrderVersion & OrderIdentity;
  /** Set if a retention period, legal holds or possible holds forbid erasing the copy. */
  readonly kept?: Pick<Retained, 'until' | 'possibleHolds'> & { readonly holds: readonly string[] };
};

/** Marks the copies that must stay, on the same grounds as archived orders. */
export const markKeptCopies = (
  copies: readonly LiveCopy[],
  groundOf: (order: OrderInTable) => Retained | null,
  holdsOf: (orderId: string) => readonly Hold[],
): Omit<LiveCopy, 'version'>[] =>
  copies.map(({ version: _, ...copy }) => {
    const ground = groundOf(copy);
    const until = ground?.until ?? null;
    const holds = holdsOf(copy.orderId).map(({ id }) => id);
    const doubt = ground?.possibleHolds && { possibleHolds: ground.possibleHolds };
    return ground || holds.length > 0 ? { ...copy, kept: { until, holds, ...doubt } } : copy;
  });

/** What a batch records of its table's key. It has a `version` only if the items have keys of their own. */
export const recordedKey = (mapping: TableKey): string => {
  const { version, key, sortKey, orderId } = mapping;
  return JSON.stringify(usesItemKeys(mapping) ? { version, key, sortKey, orderId } : { key, sortKey });
};

/**
 * Records a mapped table's key with its batches, so that an erasure can read the table without the mapping file.
 * Returning to an earlier mapping does not hide that items were archived by their own keys.
 */
export const recordTableKey = async (db: Db, table: string, mapping: TableKey): Promise<void> => {
  await db.query(
    `UPDATE archive_batches SET table_key = $2 WHERE source = $1 AND table_key IS DISTINCT FROM $2
       AND ($3 OR table_key -> 'version' IS NULL)`,
    [sourceOf(table), recordedKey(mapping), usesItemKeys(mapping)],
  );
};

/**
 * Lists where DynamoDB may have the subject's orders: in the tables that they were archived from, in the configured
 * one, and wherever an earlier erasure of the subject left a copy.
 */
export const possibleCopies = async (
  { journal, table }: { readonly journal: Journal; readonly table: string },
  subject: Subject,
  orders: readonly FoundOrder[],
): Promise<OrderInTable[]> => {
  // An order that an erasure changed has no receipt, so any table of its area and month may be its own.
  const { rows: archived } = await journal.db.query<{ source: string; orderId: string }>(
    `WITH o AS (SELECT * FROM unnest($1::text[], $2::text[], $3::timestamptz[]) AS o (id, area_id, created))
     SELECT source, id AS "orderId" FROM o JOIN archive_receipts ON ordem_id = id JOIN archive_batches USING (batch_id)
     WHERE starts_with(source, $4)
     UNION
     SELECT source, id FROM o JOIN archive_batches b USING (area_id)
     WHERE b.month = date_trunc('month', created AT TIME ZONE 'UTC') AND starts_with(source, $4)
       AND NOT EXISTS (SELECT FROM archive_receipts WHERE ordem_id = id)`,
    [
      orders.map(({ orderId }) => orderId),
      orders.map(({ areaId }) => areaId),
      orders.map(({ createdAt }) => createdAt),
      sourceOf(''),
    ],
  );
  const { rows: earlier } = await journal.db.query<OrderInTable>(
    `SELECT c.* FROM archive_erasures, jsonb_to_recordset(copies) AS c ("table" text, "orderId" text)
     WHERE traces && $1 AND ($2::text[] IS NULL OR c."orderId" = ANY ($2))`,
    [await earlierTraces(journal, subject), 'orderIds' in subject ? subject.orderIds : null],
  );

  const all = [
    ...orders.map(({ orderId }) => ({ table, orderId })),
    ...archived.map(({ source, orderId }) => ({ table: tableOf(source), orderId })),
    ...earlier,
  ];
  return [...new Map(all.map((each) => [`${each.table} ${each.orderId}`, each])).values()];
};
