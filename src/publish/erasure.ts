import {
  exportedOrderTables,
  findReadableTable,
  type LakeErasure,
  lockReceipts,
  mayHaveRead,
  withoutToDoSql,
} from '../lake/lake.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import { type Plan, type PlanDeps, planPublication } from './plan.ts';
import { listPublications, type StoredPublication, type TableCopy } from './publications.ts';

export type PublicationErasure = {
  readonly name: string;
  /** Whether the copy may have the person until its next refresh. */
  readonly isPending: boolean;
  /** The lake tables behind the copy. */
  readonly tables: readonly string[];
};

type Erasure = {
  readonly personId: string;
  readonly inLake: LakeErasure;
  readonly hasErasedOrders: boolean;
  readonly dryRun: boolean;
};

/** The lake tables that a copy has, or will have after its next refresh. */
const tablesBehind = ({ copy }: StoredPublication, plan: Plan): string[] => {
  const reads = [...plan.tables, ...(copy?.tables ?? [])].flatMap((table) => table.reads);
  return [...new Set(reads.map(({ table }) => table))];
};

/** Every publication, with the lake tables behind it. The inventory, the access answer and an erasure read this list. */
async function* publishedCopies(
  deps: PlanDeps,
): AsyncGenerator<{ publication: StoredPublication; plan: Plan; tables: string[] }> {
  for (const publication of await listPublications(deps.db)) {
    const plan = await planPublication(deps, publication, findReadableTable);
    yield { publication, plan, tables: tablesBehind(publication, plan) };
  }
}

export type PublishedTables = {
  readonly name: string;
  /** The target database; null before the first refresh. */
  readonly address: string | null;
  readonly tables: readonly string[];
};

/** Returns the publications that copy any of these lake tables, each with those that it copies. */
export const publicationsOf = async (
  deps: PlanDeps,
  sought: readonly string[],
): Promise<PublishedTables[]> => {
  const found: PublishedTables[] = [];

  for await (const { publication, tables: behind } of publishedCopies(deps)) {
    const tables = behind.filter((table) => sought.includes(table));
    if (tables.length > 0)
      found.push({ name: publication.name, address: publication.copy?.address ?? null, tables });
  }
  return found;
};

const mayHavePerson = async (
  { lake }: PlanDeps,
  { copy }: StoredPublication,
  plan: Plan,
  { inLake, dryRun }: Erasure,
): Promise<boolean> => {
  if (!copy) return true;

  const isCurrent = ({ source, version }: Pick<TableCopy, 'source' | 'version'>): boolean =>
    [copy, plan].every(({ tables }) =>
      tables.some((each) => each.source === source && each.version === version),
    );
  const wouldChange = (table: string): boolean =>
    dryRun && inLake.erased.some((each) => each.table === table);

  for (const table of copy.tables)
    for (const read of table.reads)
      if (
        isCurrent(table) ? wouldChange(read.table) : await mayHaveRead(lake, inLake, read, copy.refreshedAt)
      )
        return true;

  // A refresh that is running, or was killed, may be copying a table that is not on record yet.
  const recorded = copy.tables.filter(({ withheld }) => withheld === null).map(({ source }) => source);
  return plan.tables.some(({ source, withheld }) => withheld === null && !recorded.includes(source));
};

/**
 * Makes a refresh due for each publication that may have an erased person. Call it after the lake's erasure. It does
 * not connect to the copies, so that an erasure never waits for another database.
 */
export const eraseFromPublications = async (
  deps: PlanDeps,
  erasure: Erasure,
): Promise<PublicationErasure[]> => {
  const { db } = deps;
  const results: PublicationErasure[] = [];

  for await (const { publication, plan, tables } of publishedCopies(deps)) {
    const { name } = publication;
    const isAffected =
      (erasure.hasErasedOrders && tables.some((table) => exportedOrderTables.includes(table))) ||
      (await mayHavePerson(deps, publication, plan, erasure));
    if (isAffected && !erasure.dryRun)
      await db.query(
        `INSERT INTO publication_erasures (name, person_id, erased_at) VALUES ($1, $2, clock_timestamp())
         ON CONFLICT (name, person_id) DO UPDATE SET erased_at = excluded.erased_at`,
        [name, erasure.personId],
      );

    const earlier = await db.query('SELECT FROM publication_erasures WHERE name = $1 AND person_id = $2', [
      name,
      erasure.personId,
    ]);
    results.push({ name, isPending: isAffected || earlier.rowCount === 1, tables });
  }
  return results;
};

type PendingErasure = { readonly personId: string; readonly at: string; readonly isExported: boolean };

/** The pending erasures that a refresh which reads the lake from now on will carry into the copy. */
export const erasuresInLake = async (db: Db, name: string): Promise<PendingErasure[]> => {
  const { rows } = await db.query<PendingErasure>(
    `SELECT person_id AS "personId", to_json(erased_at) AS at,
       NOT EXISTS (SELECT FROM envelopes_a_exportar WHERE desde <= erased_at) AS "isExported"
     FROM publication_erasures WHERE name = $1`,
    [name],
  );
  return rows;
};

/**
 * Takes a refreshed publication off what is to do in these people's receipts, unless it copies a table that is itself to
 * do. It stays among what remains while it copies a table in which the person stays.
 */
export const completeReceipts = async (
  db: Db,
  { name, tables }: Pick<PublishedTables, 'name' | 'tables'>,
  personIds: readonly string[],
): Promise<void> => {
  await db.query(
    `WITH refreshed AS (
       UPDATE erasure_receipts r SET outcome = ${withoutToDoSql('$2')}
       WHERE person_ids && $4 AND outcome->'toDo' @> jsonb_build_array(jsonb_build_object('place', $2::text))
         AND NOT jsonb_path_query_array(outcome, '$.toDo[*].place') ?| $3
         AND NOT EXISTS (SELECT FROM publication_erasures WHERE name = $1 AND person_id = ANY (r.person_ids))
       RETURNING *)
     INSERT INTO journal_entries (kind, body) SELECT 'privacy.receipt', to_jsonb(refreshed) FROM refreshed`,
    [name, `publication ${name}`, tables, personIds],
  );
  await db.query(
    `WITH completed AS (
       UPDATE erasure_receipts r SET outcome = jsonb_set(outcome, '{remaining}', (outcome->'remaining') - $2::text)
       WHERE person_ids && $4 AND outcome->'remaining' ? $2 AND NOT outcome->'remaining' ?| $3
         AND NOT EXISTS (SELECT FROM publication_erasures WHERE name = $1 AND person_id = ANY (r.person_ids))
       RETURNING *)
     INSERT INTO journal_entries (kind, body) SELECT 'privacy.receipt', to_jsonb(completed) FROM completed`,
    [name, `publication ${name}`, tables.map((table) => `lake ${table}`), personIds],
  );
};

/** Records that a refresh has carried these erasures into the copy, except those that still awaited the export. */
export const clearErasures = async (
  tx: Tx,
  name: string,
  erasures: readonly PendingErasure[],
  copies: readonly TableCopy[],
): Promise<void> => {
  const tables = copies.flatMap(({ reads }) => reads.map(({ table }) => table));
  const hasOrders = tables.some((table) => exportedOrderTables.includes(table));

  if (erasures.length > 0) await lockReceipts(tx);
  for (const { personId, at } of erasures.filter(({ isExported }) => isExported || !hasOrders))
    await tx.query('DELETE FROM publication_erasures WHERE name = $1 AND person_id = $2 AND erased_at = $3', [
      name,
      personId,
      at,
    ]);

  const personIds = erasures.map(({ personId }) => personId);
  await completeReceipts(tx, { name, tables }, personIds);
};
