import { counted } from '../../shared/wording/counted.ts';
import type { Db } from '../postgres/pool.ts';

// A desk order's stored date (`excluir_em`) comes from the evidenceRetentionDays with which it was placed. Its area's rule
// (the view `area_retention`) is applied whenever the date is read, so a change rewrites no order:
// - a longer period, from either setting, moves the date later;
// - the area's period replaces the date, also with an earlier one, once a person has confirmed that.

/** SQL for the evidenceRetentionDays with which order `e` was placed. */
export const ownDaysSql = `(e.parametros->>'evidenceRetentionDays')::int`;

const periodEndSql = (rule: string): string => `e.decidido_em + make_interval(months => ${rule}.months)`;

/** SQL for the end of the retention period of `e`, a row of `order_states`, under `rule`. Null while it is undecided. */
export const retainedUntilSql = (rule = 'r'): string => `CASE
  WHEN e.excluir_em IS NULL OR e.first_failure IN ('cancelada', 'abandoned') THEN e.excluir_em
  WHEN ${rule}.is_confirmed AND NOT e.is_open THEN ${periodEndSql(rule)}
  ELSE greatest(${periodEndSql(rule)},
    e.excluir_em + make_interval(days => greatest(0, ${rule}.evidence_days - ${ownDaysSql})))
  END`;

/** Orders `e` with their area's rule `r`. `OFFSET 0` keeps PostgreSQL from computing the rule for each order. */
export const ordersWithRuleSql =
  'order_states e LEFT JOIN (SELECT * FROM area_retention OFFSET 0) r ON r.area_id = e.area_id';

/** What decides how long an area's orders are kept. */
export type AreaRetention = {
  readonly areaId: string;
  /** The area's period. Archived DynamoDB orders follow it, and desk orders are kept at least as long. */
  readonly months: number | null;
  /** Whether `months` has replaced the stored dates of the desk's orders. */
  readonly appliesToDesk: boolean;
  /** Null if it is unset, or the area has had no order yet. */
  readonly evidenceRetentionDays: number | null;
  /** Where evidenceRetentionDays comes from. */
  readonly source: 'mandates' | 'partner';
};

/** Returns the retention settings of every known area, or of one. */
export const readRetention = async (db: Db, areaId?: string): Promise<AreaRetention[]> => {
  const { rows } = await db.query<AreaRetention>(
    `SELECT area_id AS "areaId", months, is_confirmed AS "appliesToDesk", evidence_days AS "evidenceRetentionDays",
       CASE WHEN is_stored THEN 'mandates' ELSE 'partner' END AS source
     FROM area_retention WHERE area_id = coalesce($1, area_id) ORDER BY area_id`,
    [areaId],
  );
  return rows;
};

/** The evidenceRetentionDays of an area whose record leaves it unset. */
export const defaultEvidenceDays = 3_650;

/** The days that the area's new desk orders are stored with. Null if its partner has not said yet. */
export const deskEvidenceDays = ({ evidenceRetentionDays, source }: AreaRetention): number | null =>
  evidenceRetentionDays ?? (source === 'mandates' ? defaultEvidenceDays : null);

/** Whether `months` would keep an area's orders for less time than the period that it has. */
export const shortensPeriod = (area: AreaRetention | undefined, months: number | null): boolean => {
  if (area?.months == null) return false;

  const withoutPeriod = ((deskEvidenceDays(area) ?? defaultEvidenceDays) * 12) / 365;
  return (months ?? withoutPeriod) < area.months;
};

/** Formats a period, such as `5 years` or `18 months`. */
export const monthsText = (months: number): string =>
  months % 12 === 0 ? counted(months / 12, 'year') : counted(months, 'month');
