import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Hold } from '../../platform/privacy/holds.ts';
import {
  type AreaRetention,
  defaultEvidenceDays,
  deskEvidenceDays,
} from '../../platform/privacy/retention.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { addMonths } from '../eligibility.ts';
import type { Item } from '../items/item.ts';
import { textOf } from '../items/item.ts';
import { type AreaRules, listAreas } from '../journal/area-rules.ts';
import { isSignature } from '../mapping/participants.ts';

/** The legal basis for retaining personal data despite an erasure request. */
export const retentionLegalBasis =
  'LGPD (Lei 13.709/2018), art. 16, I: kept to comply with a legal or regulatory obligation of the controller';

/**
 * Why an order may not be erased yet. `until` is the first day on which it may be, or null under a legal
 * hold or a possible one.
 */
export type Retained = {
  readonly orderId: string;
  readonly areaId: string;
  readonly ground: string;
  readonly until: string | null;
  /** The ids of the legal holds on the order. */
  readonly holds?: readonly string[];
  /** The ids of the holds that may cover a party's client id. Set only if nothing else keeps the order. */
  readonly possibleHolds?: readonly string[];
};

/** Says what settles whether these holds cover the orders that name a party only by a client id. */
export const possibleHoldsText = (holdIds: readonly string[]): string => {
  const [first, ...others] = holdIds;
  const rest = others.length > 0 ? ` Do the same for ${others.join(', ')}.` : '';
  return `a party has only a client id, and may be the person or company under the hold ${first}. Give the hold their client id with \`lastro hold ${first} --client ID\`, or with --without-client if they have none.${rest} Then repeat this command`;
};

export type OrderVersion = {
  readonly orderId: string;
  readonly areaId: string;
  readonly updatedAt: Date;
  /** It was cancelled before anybody signed it. */
  readonly isAbandoned?: boolean;
};

/** Whether an order was cancelled before anybody signed it. */
export const isAbandoned = ({ status_ordem: status, participantes: all }: Item): boolean => {
  const participants = all && 'L' in all ? all.L : [];
  const isSigned = participants.some((each) => 'M' in each && isSignature(each.M.assinou));
  return textOf(status) === 'cancelada' && !isSigned;
};

/** How long the desk keeps an area's orders, which protects the archived ones of an area without a period. */
const deskDays = (area: AreaRetention | undefined): number =>
  (area && deskEvidenceDays(area)) ?? defaultEvidenceDays;

type Period = { readonly end: Date | null; readonly text: string };

/** The period during which an erasure keeps an order. */
const erasurePeriod = (
  rules: AreaRules | undefined,
  area: AreaRetention | undefined,
  order: OrderVersion,
): Period => {
  if (rules?.retentionMonths != null) {
    const text = `the area keeps its orders for ${rules.retentionMonths} months`;
    return { end: retentionEnd(rules, order.updatedAt), text };
  }

  const days = deskDays(area);
  return {
    end: order.isAbandoned ? null : new Date(order.updatedAt.getTime() + days * 86_400_000),
    text: `the area has no retention period, so its orders are kept for ${days} days, as in the desk`,
  };
};

/** The retention period counts from the order's last update, as the minimum age for archiving does. */
export const retentionEnd = (rules: AreaRules | undefined, updatedAt: Date): Date | null =>
  rules?.retentionMonths == null ? null : addMonths(updatedAt, rules.retentionMonths);

/**
 * Returns why an order must be retained, or null if it may be erased. A legal hold takes precedence over a
 * retention period.
 */
const retainedBy = (
  { period, holds }: { readonly period: Period; readonly holds: readonly Hold[] },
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
  const { end, text } = period;
  if (!end || end <= now) return null;
  return {
    orderId,
    areaId,
    ground: `${retentionLegalBasis}; ${text}`,
    until: end.toISOString().slice(0, 10),
  };
};

type Grounds = {
  readonly rules: ReadonlyMap<string, AreaRules>;
  readonly areas: readonly AreaRetention[];
  readonly holdsOf: (orderId: string) => readonly Hold[];
  readonly possibleHolds: ReadonlyMap<string, readonly string[]>;
};

const possiblyHeld = (
  { orderId, areaId }: OrderVersion,
  possibleHolds: readonly string[] = [],
): Retained | null =>
  possibleHolds.length > 0
    ? { orderId, areaId, ground: possibleHoldsText(possibleHolds), until: null, possibleHolds }
    : null;

/** Returns why each order must be retained, by id. It stays with all its versions until the last of their periods ends. */
export const retainedOrders = (
  { rules, areas, holdsOf, possibleHolds }: Grounds,
  versions: readonly OrderVersion[],
  now: Date,
): Map<string, Retained> => {
  const grounds = versions.flatMap((version) => {
    const area = areas.find(({ areaId }) => areaId === version.areaId);
    const period = erasurePeriod(rules.get(version.areaId), area, version);
    return (
      retainedBy({ period, holds: holdsOf(version.orderId) }, version, now) ??
      possiblyHeld(version, possibleHolds.get(version.orderId)) ??
      []
    );
  });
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
