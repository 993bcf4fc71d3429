import type { Tx } from '../../platform/postgres/pool.ts';
import type { MigrateRequest } from '../copy/deps.ts';
import { transformedObjects } from '../copy/transformed-objects.ts';
import { buildOf, type Outcome, readOutcome, recordOutcome } from '../state/transformation.ts';

// A rollback leaves the transformed objects, and does not read them, because an application may already use them.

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
 * the next run must therefore build the remaining objects again. That run finds out whether others have written them.
 */
export const keepingTransformed = async <Result>(
  tx: Tx,
  request: Request,
  removeCopy: () => Promise<Result>,
): Promise<Result> => {
  const { plan } = request;
  const { tables, horizon, cascading, written, claimed, grants } = buildOf(await readOutcome(tx, plan.name));

  const result = await removeCopy();
  if ((await transformedObjects(tx, request)).length === 0 && !claimed?.length) {
    await tx.query('DELETE FROM lastro_migrate.transformations WHERE migration = $1', [plan.name]);
    return result;
  }

  const outcome: Outcome = {
    state: 'due',
    files: [],
    checks: [],
    tables: [],
    otherTables: [],
    overwrites: [],
    build: { files: null, tables, horizon, cascading, written, parts: [], unowned: [], claimed, grants },
  };
  await recordOutcome(tx, plan.name, outcome);
  return result;
};
