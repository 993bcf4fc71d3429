import { escapeLiteral } from 'pg';
import type { Db } from '../../../platform/postgres/pool.ts';
import type { TargetObject } from '../../state/objects.ts';
import { definitionSettings, queryUnder } from '../../state/settings.ts';

export type Definition = {
  readonly identity: string;
  /** A hash of each column, default, constraint, comment and setting. */
  readonly facts: readonly string[];
  /** Whether it has row security or is in a publication. */
  readonly isGuarded: boolean;
};

/** The facts of the object `o`. Owners, privileges and the indexes of others are left out, because they outlast a run. */
const factsSql = (migration: string): string => `
  SELECT unnest(ARRAY[
      concat_ws(' ', attname, format_type(atttypid, atttypmod), attcollation::regcollation, attidentity, attgenerated),
      CASE WHEN attnotnull THEN attname || ' NOT NULL' END, attname || ' DEFAULT ' || pg_get_expr(adbin, adrelid)])
    FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
    WHERE attrelid = o.oid AND attnum > 0 AND NOT attisdropped
  UNION ALL SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE o.oid IN (conrelid, contypid) AND contype <> 'n'
  UNION ALL SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = o.oid AND indexrelid::regclass::text IN (
    SELECT identity FROM lastro_migrate.parts WHERE migration = ${escapeLiteral(migration)} AND type = 'index')
  UNION ALL SELECT concat(pg_get_triggerdef(oid), tgenabled) FROM pg_trigger WHERE tgrelid = o.oid AND NOT tgisinternal
  UNION ALL SELECT concat(polname, polroles::regrole[], pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid))
    FROM pg_policy WHERE polrelid = o.oid
  UNION ALL SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE ev_class = o.oid
  UNION ALL SELECT concat_ws(' ', relpersistence, relreplident, relrowsecurity, relforcerowsecurity, reloptions) FROM pg_class WHERE oid = o.oid
  UNION ALL SELECT pubname FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = o.oid
  UNION ALL SELECT pg_get_functiondef(oid) FROM pg_proc WHERE oid = o.oid AND prokind <> 'a'
  UNION ALL SELECT enumlabel FROM pg_enum WHERE enumtypid = o.oid
  UNION ALL SELECT description FROM pg_description WHERE objoid = o.oid AND classoid = o.class::regclass`;

/** Reads what these objects are, apart from their rows, so that a later change by hand is noticed. */
export const readDefinitions = (
  db: Db,
  migration: string,
  objects: readonly TargetObject[],
): Promise<Definition[]> =>
  queryUnder<Definition>(
    db,
    definitionSettings,
    `SELECT identity,
       ARRAY(SELECT hashtextextended(fact COLLATE "C", 0)::text FROM (${factsSql(migration)}) AS facts (fact)
         WHERE fact IS NOT NULL ORDER BY 1) AS facts,
       EXISTS (SELECT FROM pg_class WHERE oid = o.oid AND relrowsecurity)
         OR EXISTS (SELECT FROM pg_publication_rel WHERE prrelid = o.oid) AS "isGuarded"
     FROM json_to_recordset(${escapeLiteral(JSON.stringify(objects))}) AS o (class text, oid oid, identity text)`,
  );
