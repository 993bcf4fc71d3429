/** Keeps a table with a damaged manifest or data file from stopping work that looks through all tables. */

import { mapSettled } from '../../platform/concurrency.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { formatTableName } from '../iceberg/catalog.ts';
import { readLocation } from '../iceberg/io.ts';
import { planFiles, type ScanFile } from '../iceberg/scan/scan.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { damageOf, surveyTables } from '../iceberg/unreadable.ts';
import { queryPlans, type SearchDeps, withSearchDeps } from '../scan-groups.ts';
import { checkTable } from './check-table.ts';

const noteDamage = async (lake: Lake, table: Table, cause: string): Promise<void> => {
  // An outage of the store is no damage, and is thrown here.
  await readLocation(lake.store, table.metadataLocation);
  damageOf(lake).set(formatTableName(table.name), cause);
};

/**
 * Marks as unreadable the tables whose current manifests cannot be read, or whose files are missing or cut short. It
 * reads no rows.
 */
export const findDamagedTables = async (lake: Lake, namespace?: string): Promise<void> => {
  const { tables } = await surveyTables(lake);
  const wanted = tables.filter(({ name }) => name.namespace === (namespace ?? name.namespace));

  await mapSettled(wanted, 4, async (table) => {
    const { problem } = await checkTable(lake, table);
    if (problem !== null) await noteDamage(lake, table, problem);
  });
};

/** Reads every value of every snapshot of a table. */
const readWhole = async (deps: SearchDeps, table: Table): Promise<void> => {
  const seen = new Set<string>();
  const isUnseen = ({ file }: ScanFile): boolean => !seen.has(file.path);

  for (const { 'snapshot-id': snapshotId } of table.metadata.snapshots) {
    const plan = await planFiles(deps.lake, table, { snapshotId });
    const files = plan.files.filter(isUnseen);
    await queryPlans(deps, [{ ...plan, files }], (rows) => `SELECT max(hash(COLUMNS(*))) FROM ${rows}`);
    for (const { file } of files) seen.add(file.path);
  }
};

const findDeepDamage = (lake: Lake): Promise<void> =>
  withSearchDeps(lake, async (deps) => {
    for (const table of (await surveyTables(lake)).tables) {
      // DuckDB may quote the value that it could not read.
      await readWhole(deps, table).catch((error: unknown) =>
        noteDamage(lake, table, maskText(messageOf(error))),
      );
    }
  });

/** A refusal or a cancellation says nothing about the tables, and is not worth reading them all. */
const mayBeDamage = (error: unknown): boolean => {
  const isRefusal = error instanceof ExpectedError && error.cause === undefined;
  return !isRefusal && !(error instanceof Error && error.name === 'AbortError');
};

/**
 * Runs work that is safe to repeat. If it fails, this reads all tables whole, marks the damaged ones as unreadable, and
 * runs it again. If no table is damaged, the work's error is thrown.
 */
export const aroundDamage = async <T>(lake: Lake, work: () => Promise<T>): Promise<T> => {
  try {
    return await work();
  } catch (error) {
    if (!mayBeDamage(error)) throw error;

    const known = damageOf(lake).size;
    // The work's own error says more than a second one from the same store or database.
    await findDeepDamage(lake).catch(() => {});
    if (damageOf(lake).size === known) throw error;
    return aroundDamage(lake, work);
  }
};
