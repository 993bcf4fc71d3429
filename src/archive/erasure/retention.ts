import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Hold } from '../../platform/privacy/holds.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { shellWord } from '../../shared/shell-word.ts';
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
  /** The ids of the legal holds on the order. */
  readonly holds?: readonly string[];
};

export type OrderVersion = { readonly orderId: string; readonly areaId: string; readonly updatedAt: Date };

/** The retention period counts from the order's last update, as the minimum age for archiving does. */
export const retentionEnd = (rules: AreaRules | undefined, updatedAt: Date): Date | null =>
  rules?.retentionMonths == null ? null : addMonths(updatedAt, rules.retentionMonths);

/**
 * Returns why an order must be retained, or null if it may be erased. A legal hold takes precedence over a
 * retention period.
 */
const retainedBy = (
  { rules, holds }: { readonly rules: AreaRules | undefined; readonly holds: readonly Hold[] },
  order: OrderVersion,
  now: Date,
): Retained | null => {
  const { orderId, areaId } = order;
  const [hold] = holds;
  if (hold) {
    const since = hold.since.toISOString().slice(0, 10);
    return {
      orderId,
      areaId,
      ground: `${retentionLegalBasis}; legal hold on the ${hold.kind} since ${since}: ${hold.reason}`,
      until: null,
      holds: holds.map(({ id }) => id),
    };
  }
  const end = retentionEnd(rules, order.updatedAt);
  if (!rules || !end || end <= now) return null;
  const until = end.toISOString().slice(0, 10);
  return {
    orderId,
    areaId,
    ground: `${retentionLegalBasis}; the area keeps its orders for ${rules.retentionMonths} months`,
    until,
  };
};

/** Returns why each order must be retained, by id. It stays with all its versions until the last of their periods ends. */
export const retainedOrders = (
  {
    rules,
    holdsOf,
  }: { rules: ReadonlyMap<string, AreaRules>; holdsOf: (orderId: string) => readonly Hold[] },
  versions: readonly OrderVersion[],
  now: Date,
): Map<string, Retained> => {
  const grounds = versions.flatMap(
    (version) =>
      retainedBy({ rules: rules.get(version.areaId), holds: holdsOf(version.orderId) }, version, now) ?? [],
  );
  const longestLast = grounds.sort((one, other) => (one.until ?? '').localeCompare(other.until ?? ''));

  return new Map(longestLast.map((ground) => [ground.orderId, ground]));
};

export const rulesByArea = async (db: Db): Promise<ReadonlyMap<string, AreaRules>> =>
  new Map((await listAreas(db)).map((rules) => [rules.areaId, rules]));

export type AreaChange = {
  /** The minimum age at which the area's orders are archived. Null resets it to the default. */
  readonly olderThan?: string | null | undefined;
  readonly retentionMonths?: number | null | undefined;
  /** A person has confirmed that `retentionMonths` replaces the stored dates of the desk's orders. */
  readonly appliesToDesk?: boolean | undefined;
  readonly hold?: { readonly reason: string } | null | undefined;
  /** A person has decided that a broad hold keeps only the area's own records. */
  readonly narrowsHold?: boolean | undefined;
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
  const { olderThan, retentionMonths, appliesToDesk, hold, narrowsHold } = change;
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
    `UPDATE archive_areas a SET (older_than, retention_months, hold_reason, hold_since, hold_by, updated_at, confirmed_days,
       narrow_hold_since) = (
       SELECT older_than, retention_months, hold_reason, hold_since, hold_by, updated_at, CASE
         WHEN $3 AND retention_months IS NOT NULL
           THEN greatest(retention_months * 365 / 12, (SELECT evidence_days FROM area_retention WHERE area_id = $1))
         WHEN retention_months = a.retention_months THEN a.confirmed_days END,
         -- A new hold is narrow. A new reason does not narrow a broad one.
         CASE WHEN $4 OR $1 NOT IN (SELECT hold_id FROM broad_holds) THEN hold_since END
       FROM jsonb_populate_record(a, $2))
     WHERE area_id = $1`,
    [areaId, JSON.stringify(columns), appliesToDesk ?? false, narrowsHold ?? false],
  );

  await recordAudit(tx, {
    at: now,
    by,
    action: 'archive.area',
    resource: areaId,
    areaId,
    detail: { olderThan, retentionMonths, appliesToDesk, hold, narrowsHold },
  });
};

/** Warnings about orders that no retention period protects, before their erasure (`isForecast`) or after it. */
export const unprotectedText = (
  { areasWithoutPeriod }: { readonly areasWithoutPeriod: readonly string[] },
  isForecast: boolean,
): string[] =>
  areasWithoutPeriod.map((areaId) => {
    const [loss, advice] = isForecast
      ? ['would lose', 'To keep them, first']
      : ['have lost', 'Before the next erasure,'];
    return `check: area ${areaId} has no retention period for archived DynamoDB orders, so even its signed contracts ${loss} the person for good. evidenceRetentionDays protects only desk orders. ${advice} run \`lastro retention ${shellWord(areaId)} --period PERIOD\``;
  });
