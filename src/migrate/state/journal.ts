import type { Pool } from 'pg';
import { assertFence, type Fence } from '../../platform/ledger/leases.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { Plan, PlanTable } from '../plan/plan-file.ts';
import { isUpdated } from '../plan/plan-file.ts';
import type { Losses } from '../sqlserver/values.ts';
import { languageKey } from '../tsql/language.ts';
import type { KeyPosition } from './key-position.ts';
import { type Phase, type State, stateOf } from './phases.ts';

// The copy journal: records in Lastro's own database which ranges were copied. The COPY text itself is in the
// object store.

/** Counts of values that PostgreSQL cannot store exactly, keyed by source column name. */
export type LossesByColumn = Readonly<Record<string, Losses>>;

/** A range of a table's rows in key order, stored as COPY text in the object store. */
export type StagedRange = {
  readonly number: number;
  /** Inclusive upper key bound; null if the table has no key. The last range is treated as unbounded. */
  readonly upTo: KeyPosition | null;
  readonly rows: number;
  readonly bytes: number;
  readonly sha256: string;
  readonly objectKey: string;
  readonly losses: LossesByColumn;
};

/** Returns the total number of rows and bytes in these staged key ranges of a table. */
export const sizeOf = (ranges: readonly StagedRange[]): { rows: number; bytes: number } => ({
  rows: ranges.reduce((sum, { rows }) => sum + rows, 0),
  bytes: ranges.reduce((sum, { bytes }) => sum + bytes, 0),
});

export type TableJournal = {
  /** Whether the table was read to its end. */
  readonly complete: boolean;
  readonly version: string | null;
  readonly ranges: readonly StagedRange[];
};

export type Journal = { readonly pool: Pool; readonly migration: string; readonly fence: Fence };

/**
 * Runs `work` in a transaction on the migration's copy journal, unless another run has taken over the lease.
 * @throws FenceLostError
 */
export const changeJournal = <Result>(
  { pool, fence }: Journal,
  work: (tx: Tx) => Promise<Result>,
): Promise<Result> =>
  transaction(pool, async (tx) => {
    await assertFence(tx, fence);
    return work(tx);
  });

/** What decides a table's staged text and its order. The target's names and types do not. */
const stagedShape = ({ source, key, columns }: PlanTable): string =>
  JSON.stringify([
    source,
    columns.map((each) => [each.source, each.type, each.read, each.unstorable, key.indexOf(each.target)]),
  ]);

/** Forgets the staged rows of the tables that an updated plan no longer has, or reads differently. */
const forgetReshaped = async (tx: Tx, plan: Plan): Promise<void> => {
  const earlier = new Set((await readKnown(tx, plan.name))?.plan.tables.map(stagedShape));
  const unchanged = plan.tables
    .filter((table) => earlier.has(stagedShape(table)))
    .map(({ source }) => source);

  await tx.query('DELETE FROM migration_tables WHERE migration = $1 AND source <> ALL ($2)', [
    plan.name,
    unchanged,
  ]);
};

/**
 * Creates the journal entry of a migration, or updates its plan and source. The recorded target changes only
 * with a phase change; see `mirrorPhase`.
 */
export const openJournal = async (
  journal: Journal,
  { plan, source, target }: { plan: Plan; source: string; target: string },
): Promise<void> =>
  changeJournal(journal, async (tx) => {
    if (isUpdated(plan)) await forgetReshaped(tx, plan);

    // Clears a table's recorded change tracking version if the source's address or the table's plan has
    // changed: it is valid only for the same server and the same columns.
    await tx.query(
      `UPDATE migration_tables t SET version = NULL FROM migrations m, jsonb_array_elements(m.plan->'tables') AS planned
       WHERE m.name = $1 AND t.migration = m.name AND planned->>'source' = t.source
         AND (m.source <> $3 OR NOT EXISTS (SELECT FROM jsonb_array_elements($2::jsonb) AS now WHERE now = planned))`,
      [journal.migration, JSON.stringify(plan.tables), source],
    );
    await tx.query(
      `INSERT INTO migrations (name, plan, source, target) VALUES ($1, $2, $3, $4)
       ON CONFLICT (name) DO UPDATE SET plan = excluded.plan, source = excluded.source`,
      [journal.migration, JSON.stringify(plan), source, target],
    );
    await tx.query(
      'INSERT INTO migration_tables (migration, source) SELECT $1, unnest($2::text[]) ON CONFLICT DO NOTHING',
      [journal.migration, plan.tables.map((table) => table.source)],
    );
  });

/** Reads the journal of every table of a migration, or only of `source`, keyed by source table name. */
export const readJournal = async (
  db: Db,
  migration: string,
  source: string | null = null,
): Promise<Map<string, TableJournal>> => {
  const of = 'WHERE migration = $1 AND source = coalesce($2, source) ORDER BY source';
  const { rows: tables } = await db.query<{
    source: string;
    complete: boolean;
    version: string | null;
  }>(`SELECT * FROM migration_tables ${of}`, [migration, source]);
  const { rows } = await db.query<StagedRange & { source: string }>(
    `SELECT source, number, up_to AS "upTo", rows::float8 AS rows, bytes::float8 AS bytes, sha256, object_key AS "objectKey", losses
     FROM migration_ranges ${of}, number`,
    [migration, source],
  );
  const ranges = Map.groupBy(rows, ({ source }) => source);
  return new Map(
    tables.map(({ source, complete, version }) => [
      source,
      { complete, version, ranges: ranges.get(source) ?? [] },
    ]),
  );
};

export const readTableJournal = async (
  { pool, migration }: Journal,
  { source }: PlanTable,
): Promise<TableJournal> => {
  const found = (await readJournal(pool, migration, source)).get(source);
  if (!found) throw new Error(`the journal of ${migration} has no table ${source}`);
  return found;
};

/** Records a copied key range of a table in the journal, replacing the one with the same number. */
export const recordRange = (journal: Journal, table: PlanTable, range: StagedRange): Promise<unknown> =>
  changeJournal(journal, (tx) =>
    tx.query(
      `INSERT INTO migration_ranges (migration, source, number, up_to, rows, bytes, sha256, object_key, losses)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)
       ON CONFLICT (migration, source, number) DO UPDATE SET up_to = excluded.up_to, rows = excluded.rows, bytes = excluded.bytes,
         sha256 = excluded.sha256, object_key = excluded.object_key, losses = excluded.losses`,
      [
        journal.migration,
        table.source,
        range.number,
        range.upTo,
        range.rows,
        range.bytes,
        range.sha256,
        range.objectKey,
        JSON.stringify(range.losses),
      ],
    ),
  );

/**
 * Deletes the journal's records of a table's key ranges numbered `from` and above, so that the source table
 * is read again from there.
 */
export const deleteRanges = (journal: Journal, { source }: PlanTable, from: number): Promise<void> =>
  changeJournal(journal, async (tx) => {
    const of = [journal.migration, source];
    await tx.query('DELETE FROM migration_ranges WHERE migration = $1 AND source = $2 AND number >= $3', [
      ...of,
      from,
    ]);
    await tx.query('UPDATE migration_tables SET complete = false WHERE migration = $1 AND source = $2', of);
  });

const updateTableJournal = (
  journal: Journal,
  { source }: PlanTable,
  [column, value]: [column: 'version' | 'complete', value: string | boolean | null],
): Promise<unknown> =>
  changeJournal(journal, (tx) =>
    tx.query(`UPDATE migration_tables SET ${column} = $3 WHERE migration = $1 AND source = $2`, [
      journal.migration,
      source,
      value,
    ]),
  );

/** Records the change tracking version up to which the source table's changes have been copied. */
export const recordTrackingVersion = (
  journal: Journal,
  table: PlanTable,
  version: string | null,
): Promise<unknown> => updateTableJournal(journal, table, ['version', version]);

/** Records the plan's language. Those of the `affected` tables that were read in another are compared in full again. */
export const recordLanguage = (
  journal: Journal,
  plan: Plan,
  affected: readonly PlanTable[],
): Promise<unknown> =>
  changeJournal(journal, (tx) =>
    tx.query(
      `UPDATE migration_tables SET language = $2, version = CASE WHEN source <> ALL ($3) THEN version END
       WHERE migration = $1 AND language <> $2`,
      [journal.migration, languageKey(plan.source.language), affected.map(({ source }) => source)],
    ),
  );

/** Records that the table was read to its end. */
export const markComplete = (journal: Journal, table: PlanTable): Promise<unknown> =>
  updateTableJournal(journal, table, ['complete', true]);

/**
 * The copy of a migration's state that this Lastro installation caches in its own database, for `status` and
 * the API. The record in the target database is authoritative.
 */
export type KnownMigration = {
  readonly phase: Phase;
  readonly plan: Plan;
  readonly source: string;
  readonly target: string;
  /**
   * Id of the migration record in the target; null before the first phase change, or if written by a release
   * up to 0.3.
   */
  readonly targetId: string | null;
  readonly pairing: string | null;
};

/**
 * Returns the `phase` column if it agrees with the coarser `state` column, and otherwise `state`, since
 * releases up to 0.3 update only `state`.
 */
export const phaseOf = ({ phase, state }: { phase: Phase | null; state: State }): Phase =>
  phase !== null && stateOf(phase) === state ? phase : state;

/**
 * Reads the installation's copy of a migration's state. Returns undefined if there is no migration of this
 * name.
 */
export const readKnown = async (db: Db, migration: string): Promise<KnownMigration | undefined> => {
  const { rows } = await db.query<Omit<KnownMigration, 'phase'> & { phase: Phase | null; state: State }>(
    'SELECT phase, state, plan, source, target, target_id AS "targetId", pairing FROM migrations WHERE name = $1',
    [migration],
  );
  const [row] = rows;

  // A plan that release 0.2.0 stored has no `sequences`.
  return row && { ...row, phase: phaseOf(row), plan: { ...row.plan, sequences: row.plan.sequences ?? [] } };
};

/** Records the phase that a target has reached. */
export const mirrorPhase = async (
  tx: Tx,
  migration: string,
  { phase, target, targetId }: Pick<KnownMigration, 'phase' | 'target' | 'targetId'>,
): Promise<void> => {
  await tx.query(
    'UPDATE migrations SET phase = $2, state = $3, target = $4, target_id = $5 WHERE name = $1',
    [migration, phase, stateOf(phase), target, targetId],
  );
};

export type Stage = 'copy' | 'transform' | 'proof' | 'freeze';

/** Records the current time as the start or end of a migration step (copy, transform, proof or freeze). */
export const recordStage = async (
  tx: Tx,
  migration: string,
  stage: Stage,
  edge: 'from' | 'to',
): Promise<void> => {
  await tx.query(
    `UPDATE migrations SET stages = stages || jsonb_build_object($2::text,
       CASE $3 WHEN 'from' THEN '{}'::jsonb ELSE coalesce(stages->$2, '{}') END
         || jsonb_build_object($3::text, clock_timestamp())) WHERE name = $1`,
    [migration, stage, edge],
  );
};
