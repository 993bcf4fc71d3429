import type { Db } from '../../platform/postgres/pool.ts';
import { schemasOf } from '../plan/plan-file.ts';
import { statementsOf, storedIdentifier } from '../plan/statements.ts';
import {
  collationsOf,
  inventoryOf,
  relationsNamed,
  relationsOf,
  type TargetObject,
} from '../state/objects.ts';
import type { MigrateRequest } from './deps.ts';

// Finds the objects that the files of transform/ created, and the settings that others have given them since.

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

/** Describes the settings of these relations that a new table would lack, and that Lastro must not give up. */
export const protectedSettings = async (db: Db, relations: readonly number[]): Promise<string[]> => {
  const { rows } = await db.query<{ words: string }>(
    `SELECT i.identity || words AS words FROM pg_class c, pg_identify_object(c.tableoid, c.oid, 0) AS i, LATERAL (
       SELECT ' has row security' WHERE relrowsecurity
       UNION SELECT ' is in the publication ' || pubname FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
         WHERE prrelid = c.oid
       UNION SELECT ' is in the publication ' || pubname FROM pg_publication_tables JOIN pg_namespace n ON nspname = schemaname
         WHERE (n.oid, tablename) = (relnamespace, relname)) AS found (words)
     WHERE c.oid = ANY ($1::oid[]) ORDER BY 1`,
    [relations],
  );
  return rows.map(({ words }) => words);
};
