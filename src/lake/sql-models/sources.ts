import { formatTableName } from '../iceberg/catalog.ts';
import { ownerProperty, recipeProperty } from '../iceberg/governance.ts';
import { findTable, listTables } from '../iceberg/tables.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { parseStatement } from '../query/duckdb-statement.ts';
import type { ModelDeps } from './result.ts';

/** Returns the tables that a model reads, directly or through views. Undefined if one does not exist yet. */
export const sourceTables = async (
  { lake, session }: Pick<ModelDeps, 'lake' | 'session'>,
  { reads }: Pick<SqlModel, 'reads'>,
): Promise<string[] | undefined> => {
  const tables = (await listTables(lake)).map(formatTableName);
  const views = (await lake.catalog.views?.()) ?? [];
  const sources = new Set<string>();
  const names = new Set(reads);
  // A Set's iterator also visits names added during the loop, so this follows nested views too.
  for (const name of names) {
    const table =
      tables.find((each) => each === name) ??
      tables.find((each) => each.toLowerCase() === name.toLowerCase());
    const view = views.find((each) => each.name === name.toLowerCase());
    if (table) sources.add(table);
    else if (!view) return undefined;
    else
      for (const each of (await parseStatement(session.connection, view.sql)).tables)
        names.add(`${each.namespace}.${each.table}`);
  }
  return [...sources];
};

/** Whether a load has created one of these tables and not yet committed. A build would then empty its model. */
export const awaitsFirstLoad = async (
  { lake }: Pick<ModelDeps, 'lake'>,
  tables: readonly string[],
): Promise<boolean> => {
  for (const name of tables) {
    const { properties = {}, snapshots = [] } = (await findTable(lake, name))?.metadata ?? {};
    const isUnwritten = snapshots.length === 0 && !(recipeProperty in properties);
    if (properties[ownerProperty] === 'load' && isUnwritten) return true;
  }
  return false;
};
