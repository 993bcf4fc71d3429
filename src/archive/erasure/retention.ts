import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { addMonths } from '../eligibility.ts';
import { type AreaRules, listAreas } from '../journal/area-rules.ts';

/** The legal basis for retaining personal data despite an erasure request. */
export const retentionLegalBasis =
  'LGPD (Lei 13.709/2018), art. 16, I: kept to comply with a legal or regulatory obligation of the controller';

/**
 * Why an order may not be erased yet. `until` is the first day on which it may be, or null under a legal
 * hold.
 */
export type Retained = {
  readonly orderId: string;
  readonly areaId: string;
  readonly ground: string;
  readonly until: string | null;
};

/**
 * Returns why an order must be retained, or null if it may be erased. A legal hold takes precedence over a
 * retention period.
 */
export const retainedBy = (
  rules: AreaRules | undefined,
  order: { readonly orderId: string; readonly areaId: string; readonly updatedAt: Date },
  now: Date,
): Retained | null => {
  const { orderId, areaId } = order;
  if (rules?.hold) {
    const since = rules.hold.since.toISOString().slice(0, 10);
    return {
      orderId,
      areaId,
      ground: `${retentionLegalBasis}; legal hold on the area since ${since}: ${rules.hold.reason}`,
      until: null,
    };
  }
  if (rules?.retentionMonths == null) return null;
  // The retention period counts from the order's last update, as the minimum age for archiving does.
  const end = addMonths(order.updatedAt, rules.retentionMonths);
  if (end <= now) return null;
  const until = end.toISOString().slice(0, 10);
  return {
    orderId,
    areaId,
    ground: `${retentionLegalBasis}; the area keeps its orders for ${rules.retentionMonths} months`,
    until,
  };
};

export const rulesByArea = async (db: Db): Promise<ReadonlyMap<string, AreaRules>> =>
  new Map((await listAreas(db)).map((rules) => [rules.areaId, rules]));

export type AreaChange = {
  /** The minimum age at which the area's orders are archived. Null resets it to the default. */
  readonly olderThan?: string | null | undefined;
  readonly retentionMonths?: number | null | undefined;
  readonly hold?: { readonly reason: string } | null | undefined;
};

/**
 * Changes an area's minimum age for archiving, retention period or legal hold, and records the change in the
 * audit trail.
 */
export const changeArea = async (
  tx: Tx,
  areaId: string,
  change: AreaChange,
  { by, now }: { by: string; now: Date },
): Promise<void> => {
  const { olderThan, retentionMonths, hold } = change;
  // Settings that the change leaves undefined are omitted from the JSON sent to PostgreSQL, so their columns
  // keep their current values.
  const columns = {
    older_than: olderThan,
    retention_months: retentionMonths,
    hold_reason: hold === null ? null : hold?.reason,
    hold_since: hold && now,
    hold_by: hold && by,
    updated_at: now,
  };
  await tx.query('INSERT INTO archive_areas (area_id) VALUES ($1) ON CONFLICT DO NOTHING', [areaId]);
  await tx.query(
    `UPDATE archive_areas a SET (older_than, retention_months, hold_reason, hold_since, hold_by, updated_at) = (
       SELECT older_than, retention_months, hold_reason, hold_since, hold_by, updated_at FROM jsonb_populate_record(a, $2))
     WHERE area_id = $1`,
    [areaId, JSON.stringify(columns)],
  );
  await recordAudit(tx, {
    at: now,
    by,
    action: 'archive.area',
    resource: areaId,
    areaId,
    detail: { olderThan, retentionMonths, hold },
  });
};
