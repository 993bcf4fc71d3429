/** Finds the commits of other engines to a model's sources. Unlike Lastro's own, they mark no model as stale. */
import type { Db } from '../../platform/postgres/pool.ts';
import { isTableName } from '../iceberg/catalog.ts';
import { ancestry } from '../iceberg/metadata.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { findReadableTable } from '../iceberg/unreadable.ts';
import { type TableVersion, versionOf } from './baseline.ts';
import { type ModelRecord, readModelRecords } from './staleness.ts';

type Deps = { readonly lake: Lake; readonly pool: Db };

const loadTables = async (lake: Lake, names: readonly string[]): Promise<Map<string, Table>> => {
  const tables = new Map<string, Table>();
  for (const name of names.filter(isTableName)) {
    const table = await findReadableTable(lake, name);
    if (table) {
      tables.set(name.toLowerCase(), table);
    }
  }
  return tables;
};

/** The tables that a registered model reads, also through views, by lower-case name. */
export const registeredSources = async ({ lake, pool }: Deps, model: string): Promise<Map<string, Table>> =>
  loadTables(lake, (await readModelRecords(pool, [model])).get(model)?.reads ?? []);

/** Without a recorded version, or if its snapshot has expired, the table's whole history counts. */
const hasOutsideCommit = (table: Table, since: TableVersion | undefined): boolean => {
  const history = ancestry(table.metadata, versionOf(table).snapshotId);
  const builtAt = history.findIndex((snapshot) => snapshot['snapshot-id'] === since?.snapshotId);
  const later = builtAt < 0 ? history : history.slice(0, builtAt);

  return later.some(({ summary }) => !('lastro.commit-id' in summary));
};

/** Returns a source of the model that another engine has changed since the model's last build. */
export const sourceWrittenOutside = async (
  lake: Lake,
  { reads, baseline }: ModelRecord,
): Promise<string | undefined> => {
  const sources = await loadTables(lake, reads ?? []);

  return sources.entries().find(([name, table]) => hasOutsideCommit(table, baseline?.sources[name]))?.[0];
};
