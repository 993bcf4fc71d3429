import pg, { type Pool } from 'pg';
import { mapSettled } from '../../platform/concurrency.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type Fence, FenceLostError } from '../../platform/ledger/leases.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { codeOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Plan, PlanTable } from '../plan/plan-file.ts';
import type { StagedRange } from '../state/journal.ts';
import { type KeyPosition, keysCondition, type Span, targetCondition } from '../state/key-position.ts';
import { columnListSql } from '../state/parts.ts';
import { recordWriter } from '../state/writers.ts';
import { quotedPath } from '../tsql/names.ts';
import { copyRows, type RowsText } from './copy-rows.ts';
import { deleteRows } from './delete-rows.ts';

// Writes to the target database. The target records each range in the transaction that loads it, so neither a
// lost response nor a crash can make the journal and the target disagree.

/**
 * The target database of a migration. `fence` holds the fencing token issued by the target database, not the
 * token of this installation's lease.
 */
export type Target = { readonly pool: Pool; readonly migration: string; readonly fence: Fence };

const lost = (fence: Fence): FenceLostError =>
  new FenceLostError(fence, 'another run is writing to the target');

/**
 * Runs `work` in a target transaction, unless another run has taken over. Unqualified names resolve to the
 * migration's schema, as they resolve to `dbo` in T-SQL.
 * @throws FenceLostError
 */
export const changeTarget = <Result>(
  { pool, migration, fence }: Target,
  work: (tx: Tx) => Promise<Result>,
): Promise<Result> =>
  transaction(pool, async (tx) => {
    const { rowCount } = await tx.query(
      `SELECT set_config('search_path', quote_ident(name) || ', public', true) FROM lastro_migrate.migrations
       WHERE name = $1 AND token = $2 FOR SHARE`,
      [migration, String(fence.token)],
    );
    if (rowCount === 0) throw lost(fence);
    return work(tx);
  });

/**
 * Returns the SHA-256 that the target recorded for each key range of a table that it has loaded, by range
 * number.
 */
export const loadedRanges = async (
  { pool, migration }: Pick<Target, 'pool' | 'migration'>,
  { source }: PlanTable,
): Promise<Map<number, string>> => {
  const { rows } = await pool.query<{ number: number; sha256: string }>(
    'SELECT number, sha256 FROM lastro_migrate.ranges WHERE migration = $1 AND source = $2',
    [migration, source],
  );
  return new Map(rows.map(({ number, sha256 }) => [number, sha256]));
};

/**
 * A key range that is staged in the object store, with its key bounds and its rows, ready to be loaded into
 * the target.
 */
export type LoadableRange = {
  readonly range: StagedRange;
  readonly span: Span;
  /**
   * True if the target may have rows with keys in this range, although it has no record of loading the range.
   */
  readonly mayHaveRows?: boolean;
  readonly text: RowsText;
};

/**
 * Replaces the target's rows in these key ranges in one transaction, since a value of a unique column may
 * have moved to a row in another range. If it moved while the source was being read, the violated constraint
 * is dropped until the copy ends and the load is retried.
 */
export const loadRanges = async (
  target: Target,
  plan: Plan,
  table: PlanTable,
  ranges: readonly LoadableRange[],
  isLastTry = false,
): Promise<void> => {
  try {
    await replaceRanges(target, table, ranges);
  } catch (error) {
    if (!(error instanceof pg.DatabaseError)) throw error;
    const constraint = isConstraintViolation(error) ? error.constraint : undefined;
    const lifted = constraint === undefined ? 0 : await dropConstraints(target, plan, { table, constraint });
    // If no constraint was dropped, retry once: a concurrent load may have dropped it already, or the two
    // loads deadlocked.
    const isOver = isLastTry || (constraint === undefined && error.code !== deadlock);
    if (lifted === 0 && isOver) throw rejection(table, error);
    await loadRanges(target, plan, table, ranges, lifted === 0);
  }
};

/**
 * Converts errors that require a change to the plan into an ExpectedError: SQLSTATE classes 22 and 23
 * (invalid values) and 42 (table definition).
 */
const rejection = ({ target }: PlanTable, error: pg.DatabaseError): Error =>
  /^(22|23|42)/.test(error.code ?? '')
    ? new ExpectedError(`Cannot load ${target}: PostgreSQL error: ${error.message}`, 1, { cause: error })
    : error;

/** PostgreSQL's SQLSTATE for a deadlock. */
const deadlock = '40P01';

const replaceRanges = (target: Target, table: PlanTable, ranges: readonly LoadableRange[]): Promise<void> =>
  changeTarget(target, async (tx) => {
    const { rows } = await tx.query<{ number: number }>(
      'SELECT number FROM lastro_migrate.ranges WHERE migration = $1 AND source = $2',
      [target.migration, table.source],
    );
    await recordWriter(tx, target.migration);

    const there = new Set(rows.map(({ number }) => number));
    for (const { range, span, mayHaveRows } of ranges)
      if (mayHaveRows || there.has(range.number))
        await deleteRows(tx, target.migration, table, targetCondition(table, span));
    for (const { range, text } of ranges) {
      const taken = await copyRows(tx, table, text);
      if (taken !== range.rows)
        throw new ExpectedError(
          `${table.target}: expected ${plainCount(range.rows, 'row')} in range ${range.number}, ` +
            `but the target inserted ${taken}. Run the command again`,
          1,
        );
      await recordRangeIn(tx, target, table, range);
    }
  });

const recordRangeIn = (
  tx: Tx,
  { migration }: Target,
  { source }: PlanTable,
  range: StagedRange,
): Promise<unknown> =>
  tx.query(
    `INSERT INTO lastro_migrate.ranges VALUES ($1, $2, $3, $4)
     ON CONFLICT (migration, source, number) DO UPDATE SET sha256 = excluded.sha256`,
    [migration, source, range.number, range.sha256],
  );

/**
 * Records a key range as loaded without loading it, because the target already has its rows, for example from
 * another tool.
 */
export const markLoaded = (target: Target, table: PlanTable, range: StagedRange): Promise<unknown> =>
  changeTarget(target, (tx) => recordRangeIn(tx, target, table, range));

/** Makes the next migration run load these key ranges of a table into the target again. */
export const markForReload = (
  target: Target,
  { source }: PlanTable,
  numbers: readonly number[],
): Promise<unknown> =>
  changeTarget(target, (tx) =>
    tx.query(
      `INSERT INTO lastro_migrate.ranges SELECT $1, $2, unnest($3::integer[]), ''
       ON CONFLICT (migration, source, number) DO UPDATE SET sha256 = ''`,
      [target.migration, source, numbers],
    ),
  );

/**
 * Replaces the target's rows that have these keys, and records the key ranges in `ranges` as loaded. On a
 * constraint violation, changes nothing and returns false.
 */
export const replaceRows = async (
  target: Target,
  table: PlanTable,
  {
    keys,
    text,
    ranges,
  }: { keys: readonly KeyPosition[]; text: readonly Buffer[]; ranges: readonly StagedRange[] },
): Promise<boolean> => {
  try {
    await changeTarget(target, async (tx) => {
      await deleteRows(tx, target.migration, table, keysCondition(table, keys));
      await copyRows(tx, table, () => text);
      await recordWriter(tx, target.migration);
      for (const range of ranges) await recordRangeIn(tx, target, table, range);
    });
    return true;
  } catch (error) {
    if (isConstraintViolation(error)) return false;
    throw error instanceof pg.DatabaseError ? rejection(table, error) : error;
  }
};

/**
 * Marks a target table as having rows beyond its last staged key range. The next migration run deletes those
 * rows unless `clearLoaded` removes the mark first.
 */
export const markUnstaged = (target: Target, table: PlanTable): Promise<unknown> =>
  markForReload(target, table, [2 ** 31 - 1]);

/**
 * Makes the target forget that it loaded a table's key ranges numbered above `last`. The table's rows are not
 * deleted.
 */
export const clearLoaded = (target: Target, { source }: PlanTable, last: number): Promise<unknown> =>
  changeTarget(target, (tx) =>
    tx.query('DELETE FROM lastro_migrate.ranges WHERE migration = $1 AND source = $2 AND number > $3', [
      target.migration,
      source,
      last,
    ]),
  );

/**
 * Deletes the target's rows whose keys lie beyond the last key range that was copied; they will be read again
 * or no longer exist in the source.
 */
export const trimTarget = async (
  target: Target,
  table: PlanTable,
  { last, after }: { last: number; after: KeyPosition | undefined },
): Promise<void> => {
  const loaded = await loadedRanges(target, table);
  if (![...loaded.keys()].some((number) => number > last)) return;
  await changeTarget(target, async (tx) => {
    await deleteRows(tx, target.migration, table, targetCondition(table, { after }));
    await tx.query('DELETE FROM lastro_migrate.ranges WHERE migration = $1 AND source = $2 AND number > $3', [
      target.migration,
      table.source,
      last,
    ]);
  });
};

/**
 * Whether an error is a foreign key or unique violation. These occur when applications write to the source
 * during the copy, because tables and rows are read at different times.
 */
export const isConstraintViolation = (error: unknown): boolean =>
  /^(23503|23505)$/.test(codeOf(error instanceof ExpectedError ? error.cause : error));

/** The statement that does what a foreign key's ON DELETE would have done for the rows that the source no longer has, if anything. */
const deleteActionSql = `format(
  CASE confdeltype WHEN 'c' THEN 'DELETE FROM %1$s' WHEN 'n' THEN 'UPDATE %1$s SET %5$s' END
    || ' WHERE (%2$s) IN (SELECT %2$s FROM %1$s EXCEPT SELECT %4$s FROM %3$s); ',
  conrelid::regclass, ${columnListSql('conrelid', 'conkey')}, confrelid::regclass, ${columnListSql('confrelid', 'confkey')},
  ${columnListSql('conrelid', 'coalesce(confdelsetcols, conkey)', '%I = NULL')})`;

/**
 * Drops constraints of a table: the named one that rows violate, or else its foreign keys in both directions (so that
 * tables can be loaded in any order) and its NOT VALID checks (which old rows may violate). The target records how to
 * recreate them. The keys of the tables of ddl/ count too, because a copy also deletes the rows that it only updates. Returns how many were dropped.
 */
export const dropConstraints = (
  target: Target,
  { tables }: Plan,
  { table, constraint }: { table: PlanTable; constraint?: string },
): Promise<number> =>
  changeTarget(target, async (tx) => {
    // Serialises concurrent callers, since a constraint cannot be dropped twice.
    await tx.query("SELECT pg_advisory_xact_lock(hashtext('lastro_migrate'))");
    const { rows } = await tx.query<{ drop: string; make: string }>(
      `SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) AS drop,
         concat(CASE WHEN conrelid <> ALL ($1::regclass[]) THEN ${deleteActionSql} END,
           format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(oid))) AS make
       FROM pg_constraint WHERE $3::regclass IN (conrelid, confrelid)
         AND (conrelid = ANY ($1::regclass[]) OR (pg_identify_object('pg_class'::regclass, conrelid, 0)).identity IN (
           SELECT identity FROM lastro_migrate.objects WHERE migration = $4 AND file <> '' AND conparentid = 0))
         AND CASE WHEN $2::text IS NULL THEN contype = 'f' OR (contype = 'c' AND NOT convalidated) ELSE conname = $2 END
       UNION ALL
       SELECT format('DROP INDEX %s', indexrelid::regclass), pg_get_indexdef(indexrelid) FROM pg_index
       WHERE indrelid = $3::regclass AND indexrelid::regclass::oid IN (SELECT oid FROM pg_class WHERE relname = $2)
         AND NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid)`,
      [
        tables.map((each) => quotedPath(each.target)),
        constraint ?? null,
        quotedPath(table.target),
        target.migration,
      ],
    );
    for (const { drop, make } of rows) {
      await tx.query('INSERT INTO lastro_migrate.lifted (migration, sql) VALUES ($1, $2)', [
        target.migration,
        make,
      ]);
      await tx.query(drop);
    }
    return rows.length;
  });

/** Recreates one dropped constraint, and returns false if none is left. @throws if rows violate it */
export const restoreConstraint = (target: Target): Promise<boolean> =>
  changeTarget(target, async (tx) => {
    // Restores in reverse order, because a foreign key needs the unique constraint that it references.
    const { rows } = await tx.query<{ sql: string }>(
      `DELETE FROM lastro_migrate.lifted WHERE number = (SELECT max(number) FROM lastro_migrate.lifted WHERE migration = $1)
       RETURNING sql`,
      [target.migration],
    );
    if (rows[0]) await tx.query(rows[0].sql);
    return rows.length > 0;
  });

/** Lists the dropped constraints that are not yet restored and the SQL files that are not yet applied. */
export const unfinished = async (
  { pool, migration }: Pick<Target, 'pool' | 'migration'>,
  paths: readonly string[],
): Promise<string[]> => {
  const { rows } = await pool.query<{ what: string }>(
    `SELECT sql AS what FROM lastro_migrate.lifted WHERE migration = $1
     UNION ALL SELECT path FROM unnest($2::text[]) AS path
       WHERE path NOT IN (SELECT f.path FROM lastro_migrate.files f WHERE f.migration = $1)`,
    [migration, paths],
  );
  return rows.map(({ what }) => what);
};

/**
 * Gives first statistics to the loaded tables that have none, from a tenth of the usual sample, as
 * `vacuumdb --analyze-in-stages` does. An ANALYZE that lists columns leaves the table due for autovacuum's full one.
 */
export const analyseTables = async ({ pool }: Target, { tables }: Plan): Promise<void> => {
  const { rows } = await pool.query<{ sql: string }>(
    `SELECT format('ANALYZE %s (%s)', path, string_agg(quote_ident(attname), ', ')) AS sql
     FROM unnest($1::text[]) AS path JOIN pg_attribute ON attrelid = path::regclass AND attnum > 0 AND NOT attisdropped
     GROUP BY path, attrelid
     HAVING pg_relation_size(attrelid) > 0
       AND coalesce(pg_stat_get_last_analyze_time(attrelid), pg_stat_get_last_autoanalyze_time(attrelid)) IS NULL`,
    [tables.map(({ target }) => quotedPath(target))],
  );
  await mapSettled(rows, 2, ({ sql }) => pool.query(`SET LOCAL default_statistics_target = 10; ${sql}`));
};
