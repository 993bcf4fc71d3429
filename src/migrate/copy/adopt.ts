import pg from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { copyFile, type DmsFiles, listFiles, type TableFiles } from '../dms/files.ts';
import type { Plan, PlanTable } from '../plan/plan-file.ts';
import { deleteRanges, readTableJournal, recordTrackingVersion, sizeOf } from '../state/journal.ts';
import { targetColumns } from '../state/key-position.ts';
import {
  adoptedFile,
  collationsOf,
  existingRelations,
  inventoryOf,
  missingTables,
  recordOwned,
  relationsNamed,
  relationsOf,
} from '../state/objects.ts';
import { withRealTypes } from '../state/real-types.ts';
import { recordWriter } from '../state/writers.ts';
import { quoted, quotedPath } from '../tsql/names.ts';
import { applyFile } from './apply-file.ts';
import { stageRest } from './copy-table.ts';
import { deleteRows } from './delete-rows.ts';
import type { MigrateDeps, MigrateRequest } from './deps.ts';
import { advance, type LeasedMigration, pairJournal, withMigrationLease } from './lease.ts';
import { prepareTarget } from './prepare-target.ts';
import {
  changeTarget,
  clearLoaded,
  dropConstraints,
  markLoaded,
  markUnstaged,
  type Target,
  unfinished,
} from './target.ts';
import { targetText } from './target-text.ts';
import { markTransformationDue } from './transform/transform.ts';

/**
 * Writes the rows of a target table to the object store and the copy journal, as if they had been copied from
 * the source.
 */
const adoptTable = async (
  deps: MigrateDeps,
  { journal, target }: LeasedMigration,
  table: PlanTable,
): Promise<number> => {
  await stageRest({ ...deps, journal }, table, {
    last: undefined,
    text: targetText(target.pool, table),
    load: ({ range }) => markLoaded(target, table, range),
  });
  const { ranges } = await readTableJournal(journal, table);
  await clearLoaded(target, table, ranges.length);
  return sizeOf(ranges).rows;
};

/** Applies DMS change files to a table. The last change of each row wins. */
const applyChanges = async (
  tx: Tx,
  table: PlanTable,
  { migration, files, changes }: { migration: string; files: DmsFiles; changes: readonly string[] },
): Promise<void> => {
  const [path, columns] = [quotedPath(table.target), targetColumns(table)];
  const keys = table.key.map(quoted).join(', ');
  await tx.query(`
    CREATE TEMP TABLE dms_changes ON COMMIT DROP AS SELECT ''::text AS dms_operation, ${columns} FROM ${path} WITH NO DATA;
    ALTER TABLE dms_changes ADD dms_number bigint GENERATED ALWAYS AS IDENTITY`);
  for (const key of changes)
    await copyFile(tx, `COPY dms_changes (dms_operation, ${columns}) FROM STDIN`, {
      files,
      key,
      table,
      isChange: true,
    });
  await deleteRows(tx, migration, table, `(${keys}) IN (SELECT ${keys} FROM dms_changes)`);
  await tx
    .query(`
    INSERT INTO ${path} (${columns}) SELECT ${columns} FROM (
      SELECT DISTINCT ON (${keys}) * FROM dms_changes ORDER BY ${keys}, dms_number DESC) AS last WHERE dms_operation <> 'D';
    DROP TABLE dms_changes`)
    .catch((error: unknown) => {
      if (!(error instanceof pg.DatabaseError && /^23/.test(error.code ?? ''))) throw error;
      // PostgreSQL's error is not attached as the cause, because it quotes the row's data.
      throw new ExpectedError(
        `${files.store.url}/${changes[0]}${changes.length > 1 ? ' and the change files after it' : ''}: ` +
          `the changed rows violate ${error.constraint ?? 'a constraint'} of ${table.target}. Reload the table in DMS`,
        1,
      );
    });
};

/**
 * Fills a target table from AWS DMS files. Existing rows are deleted first only if the files include a full
 * load.
 */
const loadFiles = async (
  target: Target,
  table: PlanTable,
  files: DmsFiles,
  { load, changes }: TableFiles,
): Promise<void> => {
  await changeTarget(target, async (tx) => {
    await recordWriter(tx, target.migration);

    const path = quotedPath(table.target);
    if (load.length > 0) await deleteRows(tx, target.migration, table);
    for (const key of load)
      await copyFile(tx, `COPY ${path} (${targetColumns(table)}) FROM STDIN`, { files, key, table });
    // Without a key, changes cannot be matched to rows; the next run reads such a table again.
    if (changes.length > 0 && table.key.length > 0)
      await applyChanges(tx, table, { migration: target.migration, files, changes });
  });
};

/**
 * Records the plan's relations in the target as owned by the migration.
 * @throws ExpectedError if a table is missing
 */
const takeOwnership = (target: Target, plan: Plan): Promise<void> =>
  changeTarget(target, async (tx) => {
    const existing = await existingRelations(tx, relationsOf(plan));
    const missing = await missingTables(tx, plan);
    if (missing.length > 0)
      throw new ExpectedError(`The target has no table ${missing.join(', ')}, so nothing was adopted`, 1);
    const { owned } = await inventoryOf(tx, plan.name);
    const objects = [...(await relationsNamed(tx, existing)), ...(await collationsOf(tx, plan))];
    await recordOwned(
      tx,
      plan.name,
      objects.filter(({ oid }) => !owned.some((each) => each.oid === oid)),
      adoptedFile,
    );
  });

type Adopted = {
  readonly tables: number;
  readonly rows: number;
  /** Tables of the source for which DMS's files have no full load. */
  readonly withoutLoad: readonly string[];
};

/**
 * Starts a migration from rows that another tool copied, either into the target's tables or into AWS DMS
 * files. The rows are not compared with the source here: the next run replaces the ranges that differ, and
 * validation proves equality.
 */
export const adoptRows = async (
  deps: MigrateDeps,
  request: MigrateRequest,
  files?: DmsFiles,
): Promise<Adopted> => {
  const { plan } = request;
  const found = files ? await listFiles(files, plan.tables) : new Map<string, TableFiles>();
  const withoutLoad = [...found].flatMap(([source, { load }]) => (load.length === 0 ? source : []));
  return withMigrationLease(deps, request, files ? 'load' : 'adopt', async (held) => {
    if (files) {
      await prepareTarget(deps, held, request);
    }
    await takeOwnership(held.target, plan);

    // The next run deals with a file that has run, and was edited since.
    const { before } = request.files;
    const pending = await unfinished(
      held.target,
      before.map(({ path }) => path),
    );
    for (const file of before.filter(({ path }) => pending.includes(path))) {
      await applyFile(held.target, plan, file);
    }

    await advance(held, 'copy');
    await pairJournal(held);
    await markTransformationDue(held.target, request);
    for (const table of plan.tables) {
      // Another tool copied these rows, so no change tracking version is known for them. If adopting them is
      // interrupted, the next migration run copies the rest.
      await recordTrackingVersion(held.journal, table, null);
      await markUnstaged(held.target, table);
      await deleteRanges(held.journal, table, 1);
      if (files) await dropConstraints(held.target, plan, { table });
    }

    let rows = 0;
    for (const table of (await withRealTypes(deps.target, plan, deps.notify)).tables) {
      const keys = found.get(table.source);
      if (files && keys) await loadFiles(held.target, table, files, keys);
      rows += await adoptTable(deps, held, table);
    }
    return { tables: plan.tables.length, rows, withoutLoad };
  });
};
