import type { Db } from '../../../platform/postgres/pool.ts';
import { type Plan, schemasOf } from '../../plan/plan-file.ts';
import { statementsOf, storedIdentifier } from '../../plan/statements.ts';
import {
  collationsOf,
  findObjects,
  inventoryOf,
  relationOids,
  relationsNamed,
  relationsOf,
  type TargetObject,
} from '../../state/objects.ts';
import type { MigrateRequest } from '../deps.ts';

// Finds the objects that the files of transform/ created or filled.

type Request = Pick<MigrateRequest, 'plan' | 'files'>;

/** The unqualified names of the relations and routines that ddl/ and views/ create. */
const declaredNames = ({ files }: Request): Set<string> => {
  const statements = [...files.before, ...files.after].flatMap(({ sql }) => statementsOf(sql));
  const paths = statements.flatMap(({ creates, subject, routine }) => (creates ? subject : routine) ?? []);

  return new Set(paths.map((path) => storedIdentifier(path.split(' . ').at(-1) ?? '')));
};

/** Every object that a transformation created and that still exists, including schemas. */
export const transformedObjects = async (db: Db, request: Request): Promise<TargetObject[]> => {
  const { plan } = request;
  const { owned, fromFiles, adopted } = await inventoryOf(db, plan.name);
  const others = [
    ...fromFiles,
    ...adopted,
    ...(await relationsNamed(db, relationsOf(plan))),
    ...(await collationsOf(db, plan)),
  ];
  const otherOids = new Set(others.map(({ oid }) => oid));

  // Releases up to 0.3 recorded no file for the objects of ddl/ and views/ either.
  const { rows: declared } = await db.query<{ oid: number }>(
    `SELECT oid FROM pg_namespace WHERE nspname = ANY ($1)
     UNION ALL SELECT c.oid FROM (SELECT oid, relname, relnamespace FROM pg_class UNION ALL SELECT oid, proname, pronamespace FROM pg_proc) AS c
       JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = ANY ($1) AND relname = ANY ($2)`,
    [schemasOf(plan), [...declaredNames(request)]],
  );

  return owned.filter(({ oid }) => !otherOids.has(oid) && !declared.some((each) => each.oid === oid));
};

/** The tables and materialized views among these objects, without partitions. */
export const wholeTables = async (db: Db, objects: readonly TargetObject[]): Promise<TargetObject[]> => {
  const { rows } = await db.query<{ oid: number }>(
    "SELECT oid FROM pg_class WHERE oid = ANY ($1) AND relkind IN ('r', 'p', 'm') AND NOT relispartition",
    [relationOids(objects)],
  );
  return objects.filter((object) => rows.some(({ oid }) => oid === object.oid));
};

/** The tables and materialized views that the migration's transformations created, as far as its record tells. */
export const createdTables = async (db: Db, plan: Plan): Promise<TargetObject[]> =>
  wholeTables(db, await transformedObjects(db, { plan, files: { before: [], after: [], transform: [] } }));

/** Those of these tables that still exist. */
export const existingTables = async (db: Db, identities: readonly string[]): Promise<TargetObject[]> =>
  identities.length === 0 ? [] : findObjects(db, "i.type = 'table' AND i.identity = ANY ($1)", [identities]);
