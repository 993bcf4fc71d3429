import type { CliContext } from '../../platform/cli/context.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Lake } from '../iceberg/table.ts';
import { findTable } from '../iceberg/tables.ts';
import { keptTables, removedDefinitionsSql } from './removed-definitions.ts';
import { dependentModels, staleModels } from './staleness.ts';

/** What a rollback or a backfill adds to its JSON and to its text. Both are empty if no table is stale. */
export type StaleReaders = { readonly fields: { stale?: string[] }; readonly text: string };

/**
 * Names the tables that are derived from these, directly or not, and do not have their latest change yet. A table
 * without a definition is left out, since nothing refreshes it.
 */
export const staleReaders = async (
  { lake, pool }: { lake: Lake; pool: Db },
  tables: readonly string[],
): Promise<StaleReaders> => {
  const { rows: removed } = await pool.query<{ table_name: string }>(removedDefinitionsSql);
  const frozen = new Set([...removed.map((row) => row.table_name), ...(await keptTables(pool))]);
  const readersOf = async (names: readonly string[]): Promise<string[]> => {
    const readers = await Array.fromAsync(names, (name) => dependentModels(pool, name));
    return readers.flat().filter((name) => !frozen.has(name));
  };

  const marks = await staleModels(pool);
  const marked = (await readersOf(tables)).filter((name) => marks.has(name));

  const stale: string[] = [];
  for (const name of new Set([...marked, ...(await readersOf(marked))])) {
    if (await findTable(lake, name)) stale.push(name);
  }
  if (stale.length === 0) return { fields: {}, text: '' };

  const text = `\nNow stale: ${stale.join(', ')}. To refresh them, run \`lastro transform run\` with their definitions.`;
  return { fields: { stale }, text };
};

/** After a rollback or a replay: refreshes the downstream tables whose definitions are at hand, and names the others. */
export const refreshReaders = async (
  { refreshDownstream }: Pick<CliContext, 'refreshDownstream'>,
  deps: { lake: Lake; pool: Db },
  tables: readonly string[],
): Promise<StaleReaders> => {
  const before = await staleReaders(deps, tables);
  if (!before.fields.stale || !refreshDownstream) return before;

  const lines = await refreshDownstream(before.fields.stale);
  const { fields, text } = await staleReaders(deps, tables);
  return { fields, text: lines.map((line) => `\n${line}`).join('') + text };
};
