import type { Tx } from '../../platform/postgres/pool.ts';
import { ownedRelations, relationsOf } from '../copy/ownership.ts';
import type { MigrateRequest } from '../copy/run.ts';
import { quoted, quotedPath } from '../plan/names.ts';
import type { PlanFiles } from '../plan/plan-folder.ts';
import { planCollations } from '../tsql/collations.ts';

const identifier = String.raw`(?:"[^"]+"|[\p{L}_][\p{L}\p{N}_$]*)`;
const creation = new RegExp(
  String.raw`\bCREATE\s+(?:OR\s+REPLACE\s+)?(?:(?:MATERIALIZED|RECURSIVE|UNLOGGED)\s+)?(?:VIEW|TABLE|FUNCTION|PROCEDURE)\s+` +
    String.raw`(?:IF\s+NOT\s+EXISTS\s+)?(${identifier}(?:\.${identifier})?)`,
  'giu',
);

/** What the plan's SQL creates by name. The target has no record of routines, or of what `transform/` creates. */
const declaredNames = ({ before, after, transform }: PlanFiles): string[] =>
  [...before, ...after, ...transform].flatMap(({ sql }) =>
    [...sql.replace(/--.*|\/\*[\s\S]*?\*\//g, '').matchAll(creation)].flatMap(([, name]) => name ?? []),
  );

/** Describes the objects outside the migration that `DROP … CASCADE` of the plan's objects would drop too. */
export const foreignDependents = async (tx: Tx, { plan, files }: MigrateRequest): Promise<string[]> => {
  const { rows } = await tx.query<{ object: string }>(
    `WITH planned AS (SELECT to_regclass(path)::oid AS oid FROM unnest($1::text[]) AS path),
     own_relations AS (
       SELECT oid, reltype, relispartition OR relkind IN ('v', 'm') OR oid IN (TABLE planned) AS is_dropped FROM pg_class
       WHERE oid IN (SELECT to_regclass(path) FROM unnest($1::text[] || $2::text[] || $3::text[]) AS path)),
     own_routines AS (
       SELECT p.oid FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace, unnest($3::text[]) AS path
       WHERE parse_ident(path) = ARRAY[nspname, proname]::text[]
          OR (parse_ident(path) = ARRAY[proname]::text[] AND nspname = $5)),
     dropped (class, oid) AS (
       SELECT 'pg_class'::regclass, oid FROM own_relations WHERE is_dropped
       UNION ALL SELECT 'pg_type'::regclass, unnest(ARRAY[t.oid, t.typarray])
         FROM own_relations r JOIN pg_type t ON t.oid = r.reltype WHERE is_dropped
       UNION ALL SELECT 'pg_collation'::regclass, to_regcollation(path)::oid FROM unnest($4::text[]) AS path),
     parts (class, oid, relation) AS (
       SELECT tableoid, oid, oid FROM pg_class
       UNION ALL SELECT 'pg_class'::regclass::oid, indexrelid, indrelid FROM pg_index
       UNION ALL SELECT tableoid, oid, ev_class FROM pg_rewrite
       UNION ALL SELECT tableoid, oid, conrelid FROM pg_constraint
       UNION ALL SELECT tableoid, oid, adrelid FROM pg_attrdef
       UNION ALL SELECT tableoid, oid, tgrelid FROM pg_trigger
       UNION ALL SELECT tableoid, oid, polrelid FROM pg_policy
       UNION ALL SELECT tableoid, oid, prrelid FROM pg_publication_rel)
     SELECT DISTINCT regexp_replace(pg_describe_object(classid, objid, objsubid), '^rule _RETURN on ', '') AS object
     FROM pg_depend JOIN dropped ON (refclassid, refobjid) = (dropped.class, dropped.oid)
     WHERE deptype = 'n'
       AND (classid, objid) NOT IN (SELECT class, oid FROM parts WHERE relation IN (SELECT oid FROM own_relations))
       AND NOT (classid = 'pg_proc'::regclass AND objid IN (TABLE own_routines))
     ORDER BY object`,
    [
      relationsOf(plan).map(quotedPath),
      (await ownedRelations(tx, plan)).map(quotedPath),
      declaredNames(files),
      Object.keys(planCollations).map((name) => `${quoted(plan.name)}.${name}`),
      plan.name,
    ],
  );
  return rows.map(({ object }) => object);
};
