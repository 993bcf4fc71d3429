import type { Db } from '../../platform/postgres/pool.ts';
import type { LakeView } from '../iceberg/catalog.ts';

/** Stores the definitions of Lastro's own views, so that they match this release. */
export const declareViews = async (db: Db, views: readonly LakeView[]): Promise<void> => {
  await db.query(
    `INSERT INTO lake_views (name, about, sql, unmasks)
     SELECT name, about, sql, coalesce(unmasks, '{}')
     FROM json_to_recordset($1) AS v (name text, about text, sql text, unmasks text[])
     ON CONFLICT (name) DO UPDATE SET about = excluded.about, sql = excluded.sql, unmasks = excluded.unmasks
     WHERE lake_views IS DISTINCT FROM excluded`,
    [JSON.stringify(views)],
  );
};

/** The tables that a view reads. Only Lastro declares views, and it writes each table's full name after FROM or JOIN. */
export const tablesOfView = ({ sql }: LakeView): string[] =>
  [...sql.matchAll(/\b(?:FROM|JOIN)\s+(\w+\.\w+)/gi)].map(([, name = '']) => name);
