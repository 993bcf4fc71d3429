import type { Tx } from '../../platform/postgres/pool.ts';
import type { MigrateRequest } from '../copy/deps.ts';
import { restoreDisplaced } from '../copy/transform/displaced.ts';
import { existingTables, transformedObjects } from '../copy/transform/objects.ts';
import { requireOnlyOwnWork } from '../copy/transform/others-work.ts';
import { cannotUndo, dropAddedParts, emptyFilled } from '../copy/transform/teardown.ts';
import { revokeTransformed } from '../state/grants.ts';
import { collationsOf, type TargetObject } from '../state/objects.ts';
import { currentOutcome, recordOutcome } from '../state/transformation.ts';

// A rollback leaves the transformed objects unless it is asked to drop them, because an application may already use them.

type Request = Pick<MigrateRequest, 'plan' | 'files' | 'discard'>;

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

/** The tables among these objects that lose a column with the copy, because that column has one of the plan's collations. */
const collatedTables = async (tx: Tx, { plan }: Request, objects: readonly TargetObject[]) => {
  const collations = await collationsOf(tx, plan);
  const { rows } = await tx.query<{ oid: number }>(
    'SELECT DISTINCT attrelid AS oid FROM pg_attribute WHERE attcollation = ANY ($1) AND NOT attisdropped',
    [collations.map(({ oid }) => oid)],
  );
  return objects.filter((object) => rows.some(({ oid }) => oid === object.oid));
};

/**
 * Prepares the transformation for the removal of the copy, and returns the objects to drop with it. With `isDropped`, it also
 * empties the tables that the files filled.
 * @throws ExpectedError if that would lose the work of others
 */
export const releaseTransformed = async (
  tx: Tx,
  request: Request,
  isDropped: boolean,
): Promise<TargetObject[]> => {
  const { name } = request.plan;
  const { built } = await currentOutcome(tx, name);
  const objects = await transformedObjects(tx, request);

  if (!isDropped) {
    await requireOnlyOwnWork(tx, request, built, {
      objects: await collatedTables(tx, request, objects),
      filled: [],
    });
    await recordOutcome(tx, name, { state: 'due', files: [], checks: [], built });
    return [];
  }

  const filled = await existingTables(
    tx,
    built.filled.map((table) => table.name),
  );
  for (const { identity } of [...objects, ...filled].filter(({ type }) => type === 'table')) {
    await tx.query(`LOCK TABLE ${identity}`).catch(cannotUndo);
  }
  await requireOnlyOwnWork(tx, request, built, { objects, filled });

  await dropAddedParts(tx, name, built.parts, objects).catch(cannotUndo);
  await restoreDisplaced(tx, await emptyFilled(tx, name, filled).catch(cannotUndo));
  await revokeTransformed(tx, name);
  await tx.query('DELETE FROM lastro_migrate.transformations WHERE migration = $1', [name]);
  return objects;
};
