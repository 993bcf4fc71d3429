import type { Db } from '../../platform/postgres/pool.ts';
import { type Age, parseAge } from '../eligibility.ts';

/** An area's own archive settings: minimum age for archiving, retention period and legal hold. */
export type AreaRules = {
  readonly areaId: string;
  readonly olderThan: string | null;
  readonly retentionMonths: number | null;
  readonly hold: { readonly reason: string; readonly since: Date; readonly by: string } | null;
};

type AreaRow = Omit<AreaRules, 'hold'> & { reason: string | null; since: Date | null; by: string | null };

/** Lists the areas that have their own rules, sorted by id. */
export const listAreas = async (db: Db): Promise<AreaRules[]> => {
  const { rows } = await db.query<AreaRow>(
    `SELECT area_id AS "areaId", older_than AS "olderThan", retention_months AS "retentionMonths", hold_reason AS reason,
       hold_since AS since, hold_by AS by FROM archive_areas ORDER BY area_id`,
  );
  return rows.map(({ reason, since, by, ...rules }) => ({
    ...rules,
    hold: reason === null || since === null ? null : { reason, since, by: by ?? '' },
  }));
};

export const areaAges = async (db: Db): Promise<Map<string, Age>> =>
  new Map(
    (await listAreas(db)).flatMap(({ areaId, olderThan }) =>
      olderThan === null ? [] : [[areaId, parseAge(olderThan)]],
    ),
  );
