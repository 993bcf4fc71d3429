// A derived table that is stale, or fails to build, looks like any other to a query. Figures and decisions from it would
// be wrong without a sign.

import {
  formatTableName,
  listTables,
  parseStatement,
  registeredModels,
  resolveLakeTable,
  staleModels,
} from '../lake/lake.ts';
import type { CliContext } from '../platform/cli/context.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { TrainDeps } from './training/train-deps.ts';

type SourceDeps = Pick<TrainDeps, 'lake' | 'pool' | 'session'>;

/** The tables that queries read, also through views. A name that the lake lacks is left to the query's own error. */
const tablesReadBy = async (
  { lake, session }: SourceDeps,
  queries: readonly string[],
): Promise<Set<string>> => {
  const views = (await lake.catalog.views?.()) ?? [];
  const names = [...(await listTables(lake)).map(formatTableName), ...views.map(({ name }) => name)];
  const tables = new Set<string>();

  // A Set's iterator also visits the queries that are added during the loop.
  const pending = new Set(queries);
  for (const sql of pending) {
    for (const mention of (await parseStatement(session.connection, sql, { localFiles: true })).tables) {
      const name = await resolveLakeTable(lake, names, mention).catch(() => undefined);
      const view = views.find((each) => each.name === name);
      if (view) {
        pending.add(view.sql);
      } else if (name !== undefined) {
        tables.add(name);
      }
    }
  }
  return tables;
};

/** The derived tables among these, and those upstream of them. */
const derivedSources = async ({ pool }: SourceDeps, tables: Set<string>): Promise<string[]> => {
  const reads = new Map((await registeredModels(pool)).map(({ table, reads }) => [table, reads]));
  const reached = new Set(tables);
  for (const table of reached) {
    for (const source of reads.get(table) ?? []) reached.add(source);
  }
  return [...reached].filter((table) => reads.has(table));
};

/** Whether one of these tables, or a table upstream of them, is derived and awaits a build. */
export const hasStaleSource = async (deps: SourceDeps, tables: readonly string[]): Promise<boolean> => {
  const stale = await staleModels(deps.pool);
  return (await derivedSources(deps, new Set(tables))).some((table) => stale.has(table));
};

/**
 * Refreshes the stale derived tables that queries read, directly or through other derived tables.
 * @throws ExpectedError if a build fails, or this process lacks a stale table's definition
 */
export const refreshStaleSources = async (
  context: CliContext,
  deps: SourceDeps,
  queries: readonly string[],
): Promise<void> => {
  const derived = await derivedSources(deps, await tablesReadBy(deps, queries));
  if (derived.length === 0) {
    return;
  }

  // Loaded on demand, since most commands and the API need no transforms.
  const { refreshTables } = await import('../transforms/transforms.ts');
  const outcomes = await refreshTables(context, derived);
  const stale = await staleModels(deps.pool);

  for (const { table, state, error, waitingFor = [] } of outcomes) {
    if (state === 'failed' || state === 'waiting') {
      const cause = error ?? `it waits for ${waitingFor.join(', ') || 'its sources'}`;
      throw new ExpectedError(
        `The model's source ${table} is out of date, and could not be refreshed: ${cause}`,
        1,
      );
    }
    if (state === 'done') {
      context.stderr.write(`refreshed ${table}\n`);
    }
  }

  const undefinedHere = derived.find(
    (table) => stale.has(table) && !outcomes.some((each) => each.table === table),
  );
  if (undefinedHere !== undefined) {
    throw new ExpectedError(
      `The model's source ${undefinedHere} is out of date, and its definition was not found. Set LASTRO_TRANSFORMS to its folder, or refresh the table first.`,
      1,
    );
  }
};
