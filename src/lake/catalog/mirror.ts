import { messageOf } from '../../shared/errors.ts';
import { defineNotice } from '../../shared/notice.ts';
import { type Catalog, formatTableName, isLakeTable, type TableName } from '../iceberg/catalog.ts';

export type CatalogMirror = {
  readonly publish: (tables: readonly TableName[]) => Promise<void>;
  /**
   * Publishes every table to the mirror catalog, and removes the mirror's entries for dropped tables under
   * `warehouse`. Returns the names of the published and the removed tables.
   */
  readonly publishAll: (warehouse: string) => Promise<{ published: string[]; removed: string[] }>;
};

/**
 * Copies metadata pointers from `from` (PostgreSQL), where commits happen, to `to` (Glue). A commit remains a
 * one-row update that can join a transaction, and `to` catches up shortly after. Publishing compares the two
 * catalogs instead of tracking pending changes, so it is idempotent and safe after a crash. Other engines
 * must only read through `to`: an entry that they changed is left alone and reported as an error.
 */
export const mirrorCatalog = ({ from, to }: { from: Catalog; to: Catalog }): CatalogMirror => ({
  publish: (tables) => forEachTable(tables, (table) => publish({ from, to }, table)),
  publishAll: async (warehouse) => {
    const tables = (await from.list()).filter(isLakeTable);
    const names = new Set(tables.map(formatTableName));
    const { entries, failures } = await listEntries(to, tables);
    const others = entries.filter((table) => !names.has(formatTableName(table)));
    const changed: string[] = [];
    await forEachTable([...tables, ...others], async (table) => {
      const name = formatTableName(table);
      // Skip entries that this lake did not publish.
      const isOurs =
        names.has(name) ||
        (await to.load(table).catch(warn(`skipped the Glue table ${name}`)))?.published?.startsWith(
          `${warehouse}/`,
        );
      if (isOurs && (await publish({ from, to }, table))) changed.push(name);
    }).catch((error: unknown) => failures.push(messageOf(error)));
    if (failures.length > 0) throw new Error(failures.join('; '));
    return {
      published: changed.filter((name) => names.has(name)),
      removed: changed.filter((name) => !names.has(name)),
    };
  },
});

const mirrorStepSkippedNotice = defineNotice({
  code: 'lake.mirror_step_skipped',
  harmlessBecause: "The lake's own catalog is unchanged, and the next synchronisation tries again.",
  message: ({ what, cause }: { what: string; cause: string }) => `${what}: ${cause}`,
});

const warn =
  (what: string) =>
  (error: unknown): undefined => {
    process.emitWarning(mirrorStepSkippedNotice({ what, cause: messageOf(error) }).message);
  };

/**
 * Lists the tables in the mirror catalog, including any that the lake has dropped. An error in a namespace
 * used by `tables` is returned as a failure. An error in any other namespace is a warning, because the
 * catalog is shared with other teams.
 */
const listEntries = async (
  to: Catalog,
  tables: readonly TableName[],
): Promise<{ entries: TableName[]; failures: string[] }> => {
  const own = new Set(tables.map(({ namespace }) => namespace));
  const all = await to.list().catch(warn("could not list the Glue databases; checking only the lake's own"));
  const entries: TableName[] = [];
  const failures: string[] = [];
  for (const namespace of own) {
    try {
      entries.push(...(await to.list(namespace)));
    } catch (error) {
      failures.push(`could not list the Glue database ${namespace}: ${messageOf(error)}`);
    }
  }
  entries.push(...(all ?? []).filter(({ namespace }) => !own.has(namespace)));
  return { entries, failures };
};

/**
 * Runs `work` for every table, continuing after failures.
 * @throws Error listing all failures, after the last table
 */
export const forEachTable = async (
  tables: readonly TableName[],
  work: (table: TableName) => Promise<unknown>,
): Promise<void> => {
  const failures: string[] = [];
  for (const table of tables) {
    await work(table).catch((error: unknown) => failures.push(messageOf(error)));
  }
  if (failures.length > 0) throw new Error(failures.join('; '));
};

const maxAttempts = 10;

/** The error for a Glue entry that another engine committed to. Publishing over it would lose that commit. */
const foreignCommit = (table: TableName): Error =>
  new Error(
    `${formatTableName(table)} in Glue has a commit that is not in the PostgreSQL catalog: another engine wrote through Glue, ` +
      'which only mirrors the catalog. Nothing was changed. Copy the rows of that commit into the table, then delete the Glue entry ' +
      "with `aws glue delete-table`. Do not use DROP TABLE, which also deletes the table's data",
  );

/**
 * Publishes one table and returns whether the catalogs differed. `to` is read before `from` and updated by
 * compare-and-swap, so concurrent publishers cannot replace a newer pointer with an older one.
 */
const publish = async ({ from, to }: { from: Catalog; to: Catalog }, table: TableName): Promise<boolean> => {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const shown = await to.load(table);
    const current = await from.load(table);
    if ((shown?.metadataLocation ?? null) === (current?.metadataLocation ?? null)) return false;
    if (shown && shown.published !== shown.metadataLocation) throw foreignCommit(table);
    const outcome = await to.swap(table, { from: shown, to: current?.metadataLocation ?? null });
    if (outcome === 'done') return true;
  }
  throw new Error(
    `${formatTableName(table)} is being published concurrently by other processes; try again later`,
  );
};
