import type { Db } from '../../platform/postgres/pool.ts';
import { ownerProperty } from '../iceberg/governance.ts';
import type { Lake } from '../iceberg/table.ts';
import { findTable } from '../iceberg/tables.ts';
import { transformOwner } from './model.ts';
import { keptTables, removedDefinitionsSql } from './removed-definitions.ts';
import { dependentModels, staleModels } from './staleness.ts';

/** What a rollback or a backfill adds to its JSON and to its text. Both are empty if no table is stale. */
export type StaleReaders = { readonly fields: { stale?: string[] }; readonly text: string };

const refreshAdvice = (owners: readonly string[]): string => {
  if (owners.every((owner) => owner === transformOwner)) return 'run `lastro transform run`';

  const hasDomains = owners.some((owner) => owner.startsWith('domains of '));
  const unscheduled = hasDomains
    ? '. Domains without a schedule first need `lastro consolidate` with --domains'
    : '';
  return `run \`lastro worker --role data --once\`${unscheduled}`;
};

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

  const owners = new Map<string, string>();
  for (const name of new Set([...marked, ...(await readersOf(marked))])) {
    const table = await findTable(lake, name);
    if (table) owners.set(name, table.metadata.properties[ownerProperty] ?? '');
  }
  if (owners.size === 0) return { fields: {}, text: '' };

  const stale = [...owners.keys()];
  const text = `\nNow stale: ${stale.join(', ')}. To refresh them, ${refreshAdvice([...owners.values()])}.`;
  return { fields: { stale }, text };
};
