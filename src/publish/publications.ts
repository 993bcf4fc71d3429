import { ExpectedError } from '../platform/errors.ts';
import { type Backlog, bodiesOf, upsertRows } from '../platform/journal/replay.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';

export type Publication = {
  /** Also the name of its schema in the target database. */
  readonly name: string;
  readonly id: string;
  /** An entry under `databases` in LASTRO_CONNECTIONS. */
  readonly connection: string;
  readonly area: string;
  /** Lake tables and views. Empty once the publication's removal has begun. */
  readonly tables: readonly string[];
  /** The personal columns to include, as `namespace.table.column`. */
  readonly personal: readonly string[];
  readonly everyMinutes: number;
};

/** A lake table behind a copy, with the sequence number of its snapshot. */
export type SourceRead = { readonly table: string; readonly sequence: number | null };

/** One table or view as a refresh left it. `access` and `version` are those of its `PlannedTable`. */
export type TableCopy = {
  readonly source: string;
  readonly access: string;
  readonly version: string;
  readonly reads: readonly SourceRead[];
  readonly rows: number;
  readonly withheld: string | null;
};

export type Copy = {
  readonly address: string;
  readonly tables: readonly TableCopy[];
  readonly refreshedAt: Date;
};

export type StoredPublication = Publication & {
  /** Null if it is unknown what the target holds: before the first refresh, and after a restore. */
  readonly copy: Copy | null;
  readonly pendingErasures: number;
};

/** The client id under which a publication reads, for the audit trail and `lastro access withdraw`. */
export const clientOf = ({ name }: Pick<Publication, 'name'>): string => `publication:${name}`;

export const listPublications = async (db: Db): Promise<StoredPublication[]> => {
  type Row = Omit<StoredPublication, 'copy'> &
    Omit<Copy, 'tables'> & { readonly copied: Copy['tables'] | null };
  const { rows } = await db.query<Row>(
    `SELECT name, id, connection, area, p.tables, personal, every_minutes AS "everyMinutes",
       address, c.tables AS copied, refreshed_at AS "refreshedAt",
       (SELECT count(*)::int FROM publication_erasures e WHERE e.name = p.name) AS "pendingErasures"
     FROM publications p LEFT JOIN publication_copies c USING (name) WHERE removed_at IS NULL ORDER BY name`,
  );

  return rows.map(({ address, copied, refreshedAt, ...publication }) => ({
    ...publication,
    copy: copied && { address, tables: copied, refreshedAt },
  }));
};

export const findPublication = async (db: Db, name: string): Promise<StoredPublication | undefined> =>
  (await listPublications(db)).find((publication) => publication.name === name);

/** @throws ExpectedError if there is none of that name */
export const requirePublication = async (db: Db, name: string): Promise<StoredPublication> => {
  const publication = await findPublication(db, name);
  if (!publication) throw new ExpectedError(`publication ${name} not found; see \`lastro publish list\``, 1);
  return publication;
};

/** The id that a publication of this name has or had. Tables that its removal had to leave still carry it. */
export const earlierId = async (db: Db, name: string): Promise<string | undefined> =>
  (await db.query<{ id: string }>('SELECT id FROM publications WHERE name = $1', [name])).rows[0]?.id;

export const savePublication = async (tx: Tx, publication: Publication): Promise<void> => {
  const { name, id, connection, area, tables, personal, everyMinutes } = publication;
  await tx.query(
    `INSERT INTO publications (name, id, connection, area, tables, personal, every_minutes, changed_at)
     VALUES ($1, $2, $3, $4, $5, $6, $7, clock_timestamp())
     ON CONFLICT (name) DO UPDATE SET connection = $3, area = $4, tables = $5, personal = $6, every_minutes = $7,
       changed_at = clock_timestamp(), removed_at = NULL`,
    [name, id, connection, area, tables, personal, everyMinutes],
  );
};

export const recordCopy = async (tx: Tx, name: string, copy: Omit<Copy, 'refreshedAt'>): Promise<void> => {
  await tx.query(
    `INSERT INTO publication_copies (name, address, tables, refreshed_at) VALUES ($1, $2, $3, clock_timestamp())
     ON CONFLICT (name) DO UPDATE SET address = $2, tables = $3, refreshed_at = clock_timestamp()`,
    [name, copy.address, JSON.stringify(copy.tables)],
  );
};

/** Ends the removal of a publication, unless it has been given tables again. */
export const completeRemoval = async (tx: Tx, name: string): Promise<void> => {
  await tx.query(
    `WITH removed AS (
       UPDATE publications SET removed_at = clock_timestamp(), changed_at = clock_timestamp()
       WHERE name = $1 AND tables = '{}' RETURNING name
     ), copies AS (DELETE FROM publication_copies WHERE name IN (SELECT name FROM removed))
     DELETE FROM publication_erasures WHERE name IN (SELECT name FROM removed)`,
    [name],
  );
};

/**
 * Reapplies the changes to publications that a restore undid. Their copies may be newer than the restored record
 * says, so it is forgotten, which makes a refresh due. Idempotent.
 */
export const replayPublications = async (db: Db, backlog: Backlog): Promise<void> => {
  await upsertRows(
    db,
    { table: 'publications', key: 'name', updateIf: 't.changed_at < excluded.changed_at' },
    bodiesOf(backlog, 'lake.publication'),
  );
  await db.query('DELETE FROM publication_copies');
};
