import { ExpectedError } from '../../platform/errors.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { statementsOf, storedIdentifier } from '../plan/statements.ts';
import { hasWrite, type Write } from '../plan/writes.ts';
import type { TransformedTable } from '../state/certificate.ts';
import { findObjects, inventoryOf, type TargetObject } from '../state/objects.ts';
import type { Build } from '../state/transformation.ts';
import type { MigrateRequest } from './deps.ts';
import { changedTables, type Harm, hashTable, holdsRows } from './transformed-tables.ts';

// `CREATE TABLE IF NOT EXISTS` passes over another team's table of the same name, and the TRUNCATE after it would empty
// that table. A file that creates a table means its own: one that it made or found empty, or that it gives the same rows again.
// Harm to any other gets a warning. The rows may also be left from a trial by hand, so stopping the run is an option.

type Request = Pick<MigrateRequest, 'plan' | 'files'>;

const protectionLine = /^\s*--\s*protect-existing-tables\s*$/im;

const isProtected = ({ files }: Request): boolean =>
  files.transform.some(({ sql }) => protectionLine.test(sql));

/** The tables that a statement of the files would create, but that exist and are not the migration's. */
export const unownedTables = async (db: Db, { plan, files }: Request): Promise<TargetObject[]> => {
  const statements = files.transform.flatMap(({ sql }) => statementsOf(sql));
  const searched = statements.flatMap(
    ({ text }) =>
      /^set (?:local |session )?search_path (?:to|=) '?([^ ']+)/i
        .exec(text)
        ?.slice(1)
        .map(storedIdentifier) ?? [],
  );
  const names = statements.flatMap(({ creates, subject }) => (creates && subject) || []);

  const found = await findObjects(
    db,
    `o.classid = 'pg_class'::regclass AND o.oid IN (
       SELECT c.oid FROM unnest($1::text[]) AS given, parse_ident(given) AS parts, pg_class c JOIN pg_namespace n ON n.oid = relnamespace
       WHERE relname = parts[cardinality(parts)]::name
         AND CASE cardinality(parts) WHEN 1 THEN nspname = ANY ($2) ELSE nspname = parts[1] END)`,
    [names, [plan.name, ...searched]],
  );
  const { owned } = await inventoryOf(db, plan.name);
  return found.filter((table) => holdsRows(table) && !owned.some(({ oid }) => oid === table.oid));
};

/** The unowned tables whose rows may be someone else's. */
export const foreignTables = async (db: Db, request: Request, build: Build): Promise<TransformedTable[]> => {
  const foreign: TransformedTable[] = [];

  for (const { identity, type } of await unownedTables(db, request)) {
    if (type !== 'table' || build.claimed?.includes(identity)) {
      continue;
    }

    // A dump without comments loses the ownership of a table, but not the hash of its rows.
    const { rows, hash } = await hashTable(db, identity);
    const isAsBuilt = hash !== null && build.tables.some((own) => own.name === identity && own.hash === hash);
    if (rows !== 0 && !isAsBuilt) {
      foreign.push({ name: identity, rows, hash });
    }
  }
  return foreign;
};

/** The names of the unowned tables that the transformation may go on emptying, because they are not `foreign`. */
export const claimedTables = async (
  db: Db,
  request: Request,
  foreign: readonly string[] = [],
): Promise<string[]> =>
  (await unownedTables(db, request))
    .map(({ identity }) => identity)
    .filter((name) => !foreign.includes(name));

/** ALTER TABLE can replace a table's storage too, but keeps its rows. */
const isEmptied = ({ name, isReplaced }: Harm, writes: readonly Write[]): boolean =>
  hasWrite(writes, name, 'empty') || (isReplaced && !hasWrite(writes, name, 'alter'));

/** The names of the foreign tables that a file emptied, and filled with the same rows. So those rows were its own. */
export const refilledTables = async (
  tx: Tx,
  foreign: readonly TransformedTable[],
  harmed: readonly Harm[],
  writes: readonly Write[],
): Promise<string[]> => {
  const emptied = foreign.filter(
    ({ name, hash }) => hash !== null && harmed.some((harm) => harm.name === name && isEmptied(harm, writes)),
  );
  if (emptied.length === 0) {
    return [];
  }

  // The savepoint keeps the hash's settings from the later files.
  await tx.query('SAVEPOINT comparison');
  const changed = await changedTables(tx, emptied);
  await tx.query('ROLLBACK TO comparison; RELEASE comparison');

  return emptied.map(({ name }) => name).filter((name) => !changed.some((table) => table.name === name));
};

/**
 * @throws ExpectedError if the files protect existing tables, and one of these foreign tables was truncated, dropped, or met
 * a DELETE without WHERE
 */
export const requireNotEmptied = (
  request: Request,
  path: string,
  harmed: readonly Harm[],
  writes: readonly Write[],
): void => {
  const emptied = harmed.filter((harm) => isEmptied(harm, writes));
  if (emptied.length === 0 || !isProtected(request)) {
    return;
  }

  const names = new Set(emptied.map(({ name }) => name));
  throw new ExpectedError(
    `${path} would remove all rows of ${[...names].join(', ')}, which the transformation is not known to have created. Nothing was transformed. ` +
      "If the table is yours, empty or drop it first. If it is another team's, give yours another name. " +
      'If you do mean the existing table, remove its CREATE statement from transform/',
    1,
  );
};

export const changedText = (request: Request, name: string): string => {
  const warning = `transform/ may have changed or deleted rows that others wrote in ${name}. If you do mean that table, remove its CREATE statement from transform/.`;

  return isProtected(request)
    ? warning
    : `${warning} To stop a run that would empty such a table, add the line "-- protect-existing-tables" to a file.`;
};
