/**
 * The one list of tables that no definition builds. A table is on it only if its definition is known to be removed:
 * workers record which folder declares each table, and that folder, read without an error, no longer does.
 */
import {
  findReadableTable,
  isModelOwner,
  isWrittenSinceRemoval,
  ownerProperty,
  transformOwner,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { retireFailures } from '../../platform/jobs/latest-runs.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type Declaration, type Family, readFamilies } from './declared.ts';
import { type Owned, type RemovalDeps, unrecordedRemovals } from './unrecorded.ts';

export type RemovedTable = Owned & {
  /** Whether a definition of another kind takes the table over. */
  readonly isRedeclared: boolean;
};

type Recorded = Owned & {
  readonly origin: string | null;
  readonly isRemoved: boolean;
  /** Whether it was kept on purpose, or has been written since, as by a script. */
  readonly isSettled: boolean;
  readonly exists: boolean;
};

const readRecords = async (db: Db): Promise<Recorded[]> => {
  const { rows } = await db.query<Recorded>(
    `SELECT table_name AS table, owner, origin, removed_at IS NOT NULL AS "isRemoved",
       removed_at IS NOT NULL AND (is_kept OR ${isWrittenSinceRemoval}) AS "isSettled",
       table_name IN (SELECT table_namespace || '.' || table_name FROM iceberg_tables) AS exists
     FROM declared_tables d ORDER BY 1, 2`,
  );
  return rows;
};

const keyOf = ({ table, owner }: Owned): string => `${table} ${owner}`;

/**
 * Returns the origins whose definitions this process has. A deployment may move its folder, so for a worker or a plan
 * that includes any origin from which it has a table. A plan also stands for the only origin that there is.
 */
const ownOrigins = (
  { standpoint }: RemovalDeps,
  family: Family,
  records: readonly Recorded[],
): Set<unknown> => {
  const own = new Set<unknown>([family.origin, family.otherOrigin]);
  if (standpoint === 'command' || family.origin === undefined) {
    return own;
  }

  const declared = new Set(family.declarations.filter(({ origin }) => origin === family.origin).map(keyOf));
  const inFolders = records.filter(
    ({ origin, isRemoved }) => !isRemoved && origin !== 'built-in' && origin !== family.otherOrigin,
  );
  const isOnlyOne = standpoint === 'plan' && new Set(inFolders.map(({ origin }) => origin)).size === 1;
  for (const record of inFolders.filter((each) => isOnlyOne || declared.has(keyOf(each)))) {
    own.add(record.origin);
  }
  return own;
};

type Survey = {
  readonly declarations: readonly Declaration[];
  readonly records: readonly Recorded[];
  /** The records whose definition is gone, whether or not they say so yet. */
  readonly lost: readonly Recorded[];
  readonly unrecorded: readonly Owned[];
};

const survey = async (deps: RemovalDeps): Promise<Survey> => {
  const families = await readFamilies(deps);
  const records = await readRecords(deps.pool);
  const declarations = families.flatMap((family) => family.declarations);
  const declared = new Set(declarations.map(keyOf));

  const lost = families.flatMap((family) => {
    const related = records.filter(({ owner }) => family.writes(owner));
    const origins = ownOrigins(deps, family, related);
    const isKnownGone = ({ isRemoved, origin, owner }: Recorded): boolean =>
      isRemoved || (origins.has(origin) && !family.isInDoubt(owner));
    return related.filter((record) => !declared.has(keyOf(record)) && isKnownGone(record));
  });
  return { declarations, records, lost, unrecorded: await unrecordedRemovals(deps, families) };
};

/** Leaves out the tables that were dropped, or that have another owner by now. */
const stillOwned = async ({ lake }: RemovalDeps, lost: readonly Recorded[]): Promise<Recorded[]> => {
  const owned: Recorded[] = [];
  for (const record of lost.filter(({ exists }) => exists)) {
    if ((await findReadableTable(lake, record.table))?.metadata.properties[ownerProperty] === record.owner) {
      owned.push(record);
    }
  }
  return owned;
};

/** Returns the tables whose definition is gone, sorted by name. It writes nothing. */
export const removedTables = async (deps: RemovalDeps): Promise<RemovedTable[]> => {
  const { declarations, lost, unrecorded } = await survey(deps);
  const recorded = await stillOwned(
    deps,
    lost.filter(({ isSettled }) => !isSettled),
  );

  return [...recorded, ...unrecorded]
    .map(({ table, owner }) => ({
      table,
      owner,
      isRedeclared:
        isModelOwner(owner) && declarations.some((each) => each.table === table && isModelOwner(each.owner)),
    }))
    .sort((one, other) => (one.table < other.table ? -1 : 1));
};

const columnsOf = (list: readonly Owned[]): string[][] => [
  list.map(({ table }) => table),
  list.map(({ owner }) => owner),
];

/** A command records only that a removed definition is back, because its folder may be anybody's working copy. */
const recordDeclarations = async (
  { pool, standpoint }: RemovalDeps,
  { declarations, records }: Survey,
): Promise<void> => {
  const recorded = new Map(records.map((record) => [keyOf(record), record]));
  const changed = declarations.filter((each) => {
    const record = recorded.get(keyOf(each));
    if (standpoint === 'command') {
      return record?.isRemoved && (record.origin ?? each.origin) === each.origin;
    }
    return record?.origin !== each.origin || record.isRemoved;
  });
  if (changed.length === 0) {
    return;
  }

  await pool.query(
    `INSERT INTO declared_tables (table_name, owner, origin)
     SELECT DISTINCT ON (1, 2) * FROM unnest($1::text[], $2::text[], $3::text[]) ORDER BY 1, 2
     ON CONFLICT (table_name, owner) DO UPDATE SET origin = excluded.origin, removed_at = NULL, is_kept = false`,
    [...columnsOf(changed), changed.map(({ origin }) => origin)],
  );
};

/** Records which tables the definitions declare, and which have lost theirs. The alerts of such a table end. */
export const recordDefinitions = async (deps: RemovalDeps): Promise<void> => {
  const found = await survey(deps);
  const owned = await stillOwned(deps, found.lost);
  const obsolete = found.lost.filter((record) => !owned.includes(record));
  const removed = [...owned.filter(({ isRemoved }) => !isRemoved), ...found.unrecorded];

  // Removals come first, because recording a declaration in a moved folder forgets the folder's former place.
  if (obsolete.length + removed.length > 0) {
    await deps.pool.query(
      `WITH alerts AS (DELETE FROM transform_alerts WHERE table_name = ANY ($1)),
         obsolete AS (DELETE FROM declared_tables WHERE (table_name, owner) IN (SELECT * FROM unnest($3::text[], $4::text[])))
       INSERT INTO declared_tables (table_name, owner, removed_at)
       SELECT *, statement_timestamp() FROM unnest($1::text[], $2::text[]) ORDER BY 1, 2
       ON CONFLICT (table_name, owner) DO UPDATE SET removed_at = excluded.removed_at`,
      [...columnsOf(removed), ...columnsOf(obsolete)],
    );
  }
  await recordDeclarations(deps, found);

  const declared = new Set(found.declarations.map(({ table }) => table));
  for (const { table } of [...removed, ...obsolete].filter((each) => !declared.has(each.table))) {
    await retireFailures(deps.pool, transformOwner, table);
  }
};

/**
 * Records that a table stays on purpose, without a definition. Keeping it again changes nothing.
 * @throws ExpectedError unless its definition is known to be removed
 */
export const keepTable = async (deps: RemovalDeps, table: string): Promise<void> => {
  await recordDefinitions(deps);
  const { rowCount } = await deps.pool.query(
    'UPDATE declared_tables SET is_kept = true WHERE table_name = $1 AND removed_at IS NOT NULL',
    [table],
  );

  if (!rowCount) {
    throw new ExpectedError(
      `${table} has not lost a definition, so there is nothing to keep. If you have just removed one, deploy that change and run a pass first; for a pipeline, name its silver table`,
      1,
    );
  }
};
