import { ExpectedError } from '../../../platform/errors.ts';
import type { Tx } from '../../../platform/postgres/pool.ts';
import { isWrittenHere, lockedOids, objectsSql, type TargetObject } from '../../state/objects.ts';
import { describeParts, type Part, type RawPart, readRawParts } from '../../state/parts.ts';

// Learns from PostgreSQL what the files did to the objects that were there before them. Its locks and catalogs also show
// the work of cascades, triggers and functions, which the text of a file does not.

type Existing = TargetObject & {
  /** The name of a table, or of the table that it is a partition of. Null for other objects. */
  readonly table: string | null;
  /** Changes when a table is truncated or rewritten. */
  readonly storage: number | null;
  /** The hash of a view's query or a routine's body. */
  readonly signature: string | null;
};

/** The target's objects at one moment. */
export type Catalog = { readonly objects: ReadonlyMap<number, Existing>; readonly parts: readonly RawPart[] };

const rootName =
  '(pg_identify_object(c.tableoid, coalesce(pg_partition_root(c.oid)::oid, c.oid), 0)).identity';

const readObjects = async (tx: Tx, condition = 'true'): Promise<Map<number, Existing>> => {
  const { rows } = await tx.query<Existing>(
    `SELECT found.*, relfilenode AS storage, CASE WHEN relkind IN ('r', 'p') THEN ${rootName} END AS table,
       hashtextextended(coalesce(
         (SELECT concat(prosrc, prosqlbody) FROM pg_proc WHERE oid = found.oid),
         (SELECT ev_action::text FROM pg_rewrite WHERE ev_class = found.oid AND rulename = '_RETURN')) COLLATE "C", 0) AS signature
     FROM (${objectsSql} AND i.schema IS DISTINCT FROM 'lastro_migrate' AND ${condition}) AS found
     LEFT JOIN pg_class c ON c.oid = found.oid AND class = 'pg_class'`,
  );
  return new Map(rows.map((object) => [object.oid, object]));
};

export const readCatalog = async (tx: Tx): Promise<Catalog> => ({
  objects: await readObjects(tx),
  parts: await readRawParts(tx),
});

/** What the transaction has done so far to a table or partition that it has locked. */
export type Activity = {
  readonly oid: number;
  readonly table: string;
  readonly rows: number;
  /** Whether it was there before the files, and a statement wrote or truncated it, even without changing a row. */
  readonly isExistingWritten: boolean;
};

export const readActivity = async (tx: Tx, before: Catalog): Promise<Activity[]> => {
  type Row = Omit<Activity, 'isExistingWritten'> & { storage: number; modes: string[] };
  const { rows } = await tx.query<Row>(
    `SELECT c.oid, ${rootName} AS table, relfilenode AS storage, modes,
       (pg_stat_get_xact_tuples_inserted(c.oid) + pg_stat_get_xact_tuples_updated(c.oid) + pg_stat_get_xact_tuples_deleted(c.oid))::float8 AS rows
     FROM (SELECT relation, array_agg(mode) AS modes FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation' GROUP BY 1) AS locks
     JOIN pg_class c ON c.oid = relation
     WHERE c.oid >= 16384 AND relkind IN ('r', 'p', 'm') AND relpersistence <> 't' AND relnamespace <> 'lastro_migrate'::regnamespace`,
  );

  return rows.map(({ storage, modes, ...activity }) => {
    const earlier = before.objects.get(activity.oid);
    const isReplaced = modes.includes('AccessExclusiveLock') && storage !== earlier?.storage;
    const isWritten = isReplaced || modes.includes('RowExclusiveLock');
    return { ...activity, isExistingWritten: isWritten && typeof earlier?.table === 'string' };
  });
};

/** The locks of the statements that change a definition. */
const definingLocks = [
  'ShareUpdateExclusiveLock',
  'ShareLock',
  'ShareRowExclusiveLock',
  'AccessExclusiveLock',
];

const keyOf = ({ relation, name }: RawPart): string => `${relation} ${name}`;

/**
 * Returns the columns, indexes, constraints and triggers that the files added to existing tables.
 * @param ownSchemas the schemas that the files may drop
 * @throws ExpectedError if the files dropped or altered anything that was there before them, which no run could undo
 */
export const addedParts = async (
  tx: Tx,
  before: Catalog,
  ownSchemas: readonly TargetObject[],
): Promise<Part[]> => {
  // Other sessions may change the objects that this transaction has neither locked nor written.
  const locked = await lockedOids(tx, definingLocks);
  const objects = await readObjects(tx, `(o.oid = ANY ('{${[...locked]}}') OR ${isWrittenHere})`);
  const touched = [...before.objects.values()].filter(({ oid }) => locked.has(oid) || objects.has(oid));

  const lostObjects = touched.filter(({ oid, identity, signature }) => {
    const now = objects.get(oid);
    const isSame = now?.identity === identity && now.signature === signature;
    return !isSame && !ownSchemas.some((schema) => schema.oid === oid);
  });

  const relations = touched.flatMap(({ oid }) => (locked.has(oid) && objects.has(oid) ? oid : []));
  const earlier = before.parts.filter(({ relation }) => relations.includes(relation));
  const parts = await readRawParts(tx, relations);
  const signatures = new Map(parts.map((part) => [keyOf(part), part.signature]));
  const lostParts = earlier.filter((part) => signatures.get(keyOf(part)) !== part.signature);

  const lost = [
    ...lostObjects.map(({ type, identity }) => `${type} ${identity}`),
    ...lostParts.map(({ relation, name }) => `${name} of ${before.objects.get(relation)?.identity}`),
  ];
  if (lost.length > 0) {
    throw new ExpectedError(
      [
        'Nothing was transformed, because transform/ would drop or alter what it did not create:',
        ...lost.map((line) => `  ${line}`),
        'If that is left from a trial by hand, drop it yourself. To change a copied table, edit ddl/. Otherwise give your own object another name',
      ].join('\n'),
      1,
    );
  }

  const known = new Set(earlier.map(keyOf));
  return describeParts(
    tx,
    parts.filter((part) => !known.has(keyOf(part))),
  );
};
