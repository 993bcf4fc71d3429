import { ExpectedError } from '../../../platform/errors.ts';
import type { Db } from '../../../platform/postgres/pool.ts';
import { DependentsError } from '../../state/dependents.ts';
import { type Endangered, isDiscarded, requireDiscarded, withForeignRows } from '../../state/discard.ts';
import { relationOids, type TargetObject } from '../../state/objects.ts';
import { foreignParts, locateParts } from '../../state/parts.ts';
import type { Build } from '../../state/transformation.ts';
import type { MigrateRequest } from '../deps.ts';
import { readDefinitions } from './definitions.ts';
import { countRows, hashTable, haveSameRows } from './hashes.ts';
import { wholeTables } from './objects.ts';

// Finds what others have put into the transformation's objects, before a command drops or empties those objects.

type Request = Pick<MigrateRequest, 'plan' | 'discard'>;

/**
 * Whether a table has a row that the last transformation did not leave there. The hash decides for the rows that have
 * another transaction id, as they do after a savepoint or a restore.
 */
export const hasForeignRows = async (db: Db, table: string, built: Build): Promise<boolean> => {
  const recorded = [...built.created, ...built.filled, ...built.extended].find(({ name }) => name === table);

  const counts = await countRows(db, table, recorded && built.xid);
  if (!counts) {
    throw new ExpectedError(
      `The migration's role cannot read all rows of ${table}, so it cannot tell whose they are. Grant it SELECT on that table, without row security`,
      1,
    );
  }
  return counts.others > 0 && !(recorded && haveSameRows(await hashTable(db, table), recorded));
};

/** The objects that have gained a column, default, comment or setting, or in which one was changed. */
const alteredObjects = async (
  db: Db,
  migration: string,
  objects: readonly TargetObject[],
  { definitions }: Build,
): Promise<Endangered[]> =>
  (await readDefinitions(db, migration, objects))
    .filter(({ identity, facts, isGuarded }) =>
      definitions ? facts.some((fact) => !definitions[identity]?.includes(fact)) : isGuarded,
    )
    .map(({ identity }) => ({
      identity,
      words: 'was altered by hand. To keep that change, make it in transform/',
    }));

export type Reach = {
  /** The transformation's objects that the command drops. */
  readonly objects: readonly TargetObject[];
  /** The existing tables that it empties. */
  readonly filled: readonly TargetObject[];
};

/**
 * Checks that only the transformation has written these objects, and the columns that it added to other tables. An index
 * of others does not count, because a run creates it again.
 * @throws ExpectedError unless `discard` names each object that others have written or altered
 */
export const requireOnlyOwnWork = async (
  db: Db,
  { plan, discard }: Request,
  built: Build,
  { objects, filled }: Reach,
): Promise<void> => {
  const attached = await foreignParts(db, plan.name, relationOids(objects));
  const lost = attached.filter(({ type }) => type !== 'index');
  if (lost.length > 0) {
    throw new DependentsError(lost);
  }

  const columns = (await locateParts(db, built.parts)).filter(({ type }) => type === 'table column');
  const tables = new Set([
    ...(await wholeTables(db, objects)).flatMap(({ type, identity }) => (type === 'table' ? identity : [])),
    ...filled.map(({ identity }) => identity),
    ...columns.map(({ table }) => table),
  ]);

  const written: Endangered[] = [];
  for (const table of tables) {
    if (!isDiscarded(discard, table) && (await hasForeignRows(db, table, built))) {
      written.push(withForeignRows(table));
    }
  }
  requireDiscarded([...written, ...(await alteredObjects(db, plan.name, objects, built))], discard);
};
