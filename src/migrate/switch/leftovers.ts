import type { Tx } from '../../platform/postgres/pool.ts';
import type { MigrateRequest } from '../copy/deps.ts';
import { transformedObjects, writtenTables } from '../copy/transformed-objects.ts';
import { createdTables, hashTable } from '../copy/transformed-tables.ts';
import { buildOf, type Outcome, readOutcome, recordOutcome } from '../state/transformation.ts';

// A rollback leaves the transformed objects, because an application may already use them.

type Request = Pick<MigrateRequest, 'plan' | 'files'>;

/** The names of the transformed objects, without schemas and without the sequences and partitions of tables. */
export const transformedNames = async (tx: Tx, request: Request): Promise<string[]> => {
  const objects = await transformedObjects(tx, request);
  const { rows: parts } = await tx.query<{ oid: number }>(
    "SELECT objid AS oid FROM pg_depend WHERE classid = 'pg_class'::regclass AND refclassid = classid AND deptype = 'a'",
  );

  return objects
    .filter(({ type, oid }) => type !== 'schema' && !parts.some((part) => part.oid === oid))
    .map(({ identity }) => identity);
};

/**
 * Runs `removeCopy`, which also drops the transformed objects' views and foreign keys that need the copy. Records that
 * the next run must therefore build the remaining objects again, and which tables others had written.
 */
export const keepingTransformed = async <Result>(
  tx: Tx,
  request: Request,
  removeCopy: () => Promise<Result>,
): Promise<Result> => {
  const { plan } = request;
  const earlier = buildOf(await readOutcome(tx, plan.name));
  const written = await writtenTables(tx, request, earlier);

  const result = await removeCopy();
  const { claimed } = earlier;
  if ((await transformedObjects(tx, request)).length === 0 && !claimed?.length) {
    await tx.query('DELETE FROM lastro_migrate.transformations WHERE migration = $1', [plan.name]);
    return result;
  }

  const tables = await Array.fromAsync(await createdTables(tx, plan), ({ identity }) =>
    hashTable(tx, identity),
  );
  const outcome: Outcome = {
    state: 'due',
    files: [],
    checks: [],
    tables: [],
    otherTables: [],
    overwrites: [],
    build: { files: null, tables, written, parts: [], unowned: [], claimed, grants: earlier.grants },
  };
  await recordOutcome(tx, plan.name, outcome);
  return result;
};
