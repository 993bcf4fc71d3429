import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { schemasOf } from '../plan/plan-file.ts';
import { statementsOf, storedIdentifier } from '../plan/statements.ts';
import { mayName } from '../plan/writes.ts';
import {
  collationsOf,
  inventoryOf,
  relationsNamed,
  relationsOf,
  type TargetObject,
} from '../state/objects.ts';
import type { Build } from '../state/transformation.ts';
import { quoted } from '../tsql/names.ts';
import type { MigrateRequest } from './deps.ts';
import { createdTables, hashTable } from './transformed-tables.ts';

// Finds the objects that the files of transform/ created, and what others have done to them since.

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

/** Returns a transaction id that is later than this transaction's and those of its savepoints so far. */
export const newHorizon = async (tx: Tx, migration: string): Promise<string | undefined> => {
  await tx.query('SAVEPOINT horizon');
  const { rows } = await tx.query<{ xmin: string }>(
    'UPDATE lastro_migrate.transformations SET migration = migration WHERE migration = $1 RETURNING xmin',
    [migration],
  );
  await tx.query('RELEASE horizon');
  return rows[0]?.xmin;
};

/** Returns those of the tables that have a cascading foreign key, through which a copy deletes their rows. */
export const cascadingTables = async (db: Db, tables: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ identity: string }>(
    `SELECT DISTINCT identity FROM pg_constraint, pg_identify_object('pg_class'::regclass, conrelid, 0)
     WHERE confdeltype = 'c' AND identity = ANY ($1)`,
    [tables],
  );
  return rows.map(({ identity }) => identity);
};

/** Whether a table had a cascading foreign key when it was built, and has no row that is newer than the build. */
const lostOnlyCascadedRows = async (
  db: Db,
  table: string,
  { cascading, horizon }: Build,
): Promise<boolean> => {
  if (!cascading?.includes(table)) {
    return false;
  }

  const { rowCount } = await db.query(
    `SELECT WHERE age($1::xid) > 0 AND NOT EXISTS (SELECT FROM ${table} WHERE age(xmin) < age($1::xid))`,
    [horizon ?? null],
  );
  return rowCount === 1;
};

/** Whether someone else wrote a transformed table, or that is not known. An empty table has nothing to lose. */
const isWrittenByOthers = async (db: Db, identity: string, build: Build): Promise<boolean> => {
  const recorded = build.tables.find(({ name }) => name === identity);
  const { rows, hash } = await hashTable(db, identity);
  const isSame = recorded?.rows === rows && recorded.hash === hash;
  const hasShrunk = rows !== null && rows < (recorded?.rows ?? 0);

  const isIntact = isSame || (hasShrunk && (await lostOnlyCascadedRows(db, identity, build)));
  return rows !== 0 && (!isIntact || build.written.includes(identity));
};

/** Returns those of the tables that someone else may have written. */
const writtenAmong = async (tx: Tx, tables: readonly TargetObject[], build: Build): Promise<string[]> => {
  const written: string[] = [];

  for (const { identity } of tables) {
    if (await isWrittenByOthers(tx, identity, build)) {
      written.push(identity);
    }
  }
  return written;
};

export const writtenTables = async (tx: Tx, { plan }: Request, build: Build): Promise<string[]> =>
  writtenAmong(tx, await createdTables(tx, plan), build);

/** The names in the files' TRUNCATE statements, as they are spelt. */
const truncatedNames = ({ files }: Request): string[] => {
  const lists = files.transform
    .flatMap(({ sql }) => statementsOf(sql))
    .flatMap(
      ({ text }) =>
        /^truncate (?:table )?(.*?)(?: (?:restart|continue) identity)?(?: cascade| restrict)?$/is.exec(
          text,
        )?.[1] ?? [],
    );
  return lists.flatMap((list) => list.split(' , ')).filter((name) => !/^only | \*$/i.test(name));
};

/** The tables that the files have emptied with TRUNCATE, after which they have only the transformation's rows. */
export const truncatedTables = async (tx: Tx, request: Request): Promise<string[]> => {
  const { rows } = await tx.query<{ identity: string }>(
    "SELECT identity FROM unnest($1::text[]) AS given, pg_identify_object('pg_class'::regclass, to_regclass(given), 0)",
    [truncatedNames(request)],
  );
  return rows.map(({ identity }) => identity);
};

/**
 * The tables in which rows of others may outlast a run in place. They must be found before that run, because it records
 * new hashes, which include those rows. A table that the files will truncate is not read, to keep a freeze short.
 */
export const lastingWrites = async (tx: Tx, request: Request, build: Build): Promise<string[]> => {
  const truncated = truncatedNames(request).map((name) =>
    name.includes(' . ') ? name : `${quoted(request.plan.name)} . ${name}`,
  );
  const kept = (await createdTables(tx, request.plan)).filter(
    ({ type, identity }) => type === 'table' && !truncated.some((name) => mayName(name, identity)),
  );

  return writtenAmong(tx, kept, build);
};

/** Describes the settings of these relations that a new table would lack, and that Lastro must not give up. */
export const protectedSettings = async (db: Db, relations: readonly number[]): Promise<string[]> => {
  const { rows } = await db.query<{ words: string }>(
    `SELECT i.identity || words AS words FROM pg_class c, pg_identify_object(c.tableoid, c.oid, 0) AS i, LATERAL (
       SELECT ' has row security' WHERE relrowsecurity
       UNION ALL SELECT ' is in the publication ' || pubname FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
         WHERE prrelid = c.oid) AS found (words)
     WHERE c.oid = ANY ($1::oid[]) ORDER BY 1`,
    [relations],
  );
  return rows.map(({ words }) => words);
};
