// A batch's table is the only record of its decisions, so a run replaces only the rows that it has scored again.

import { join } from 'node:path';
import {
  type Change,
  currentSnapshot,
  isSharedKey,
  issuerOf,
  numberedKey,
  openLakeCache,
  openUpsert,
  readLinkGraph,
  scoredKeyProperty,
  scoredLinks,
  type Table,
  traceColumns,
  writeDataFiles,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { TrainDeps } from '../training/train-deps.ts';

/** The batch cannot be added to the rows that its table has. */
export class MixedScoresError extends ExpectedError {
  constructor(table: string, reason: string) {
    super(
      `${table} already has scores, ${reason}. Choose another --table, or pass --replace to delete them.`,
      1,
    );
  }
}

export type Writing = {
  /** The batch's query, and its key. Without a key, the rows were numbered. */
  readonly sql: string;
  readonly key: string | undefined;
  readonly replace?: boolean | undefined;
  readonly signal: AbortSignal;
};

/** The lake column that a batch's key is a copy of, if there is exactly one. */
const originOf = async (
  { lake, session }: TrainDeps,
  sql: string,
  key: string,
): Promise<string | undefined> => {
  const flows = await traceColumns({ lake, connection: session.connection }, { sql });
  const [origin, ...others] = flows?.find(({ name }) => name === key.toLowerCase())?.copies ?? [];
  return others.length === 0 ? origin : undefined;
};

/**
 * The origin by which an erasure finds the rows that stay. Undefined if it finds none by their key.
 * @throws MixedScoresError if it could then not find the new rows
 */
const linkedOrigin = async (
  deps: TrainDeps,
  { name, stored }: { name: string; stored: string },
  origin: string | undefined,
): Promise<string | undefined> => {
  const graph = await readLinkGraph(deps);
  const governed = graph.tables.get(name);
  if (!governed || scoredLinks(graph, governed).length === 0) {
    return undefined;
  }

  const [before, now] = [issuerOf(graph, stored), issuerOf(graph, origin ?? stored)];
  if (before?.governed !== now?.governed || before?.column !== now?.column) {
    throw new MixedScoresError(
      name,
      `which an erasure finds by ${stored}, but this batch's key is ${origin}`,
    );
  }
  return stored;
};

/**
 * Writes the rows of a relation, and returns the change that replaces the table's rows of the same keys, or all.
 * @throws MixedScoresError
 */
export const writeScores = async (
  deps: TrainDeps,
  { name, table }: { name: string; table: Table },
  rows: string,
  { sql, key, replace, signal }: Writing,
): Promise<Change> => {
  const stored = table.metadata.properties[scoredKeyProperty] ?? '';
  const keepsRows = !replace && Number(currentSnapshot(table.metadata)?.summary['total-records'] ?? 0) > 0;
  if (keepsRows && (key === undefined || stored === numberedKey)) {
    throw new MixedScoresError(name, 'and rows without a --key cannot be matched');
  }

  const traced = key === undefined ? undefined : await originOf(deps, sql, key);
  const origin = (keepsRows ? await linkedOrigin(deps, { name, stored }, traced) : undefined) ?? traced;
  const isLink = origin !== undefined && !(await isSharedKey(deps, origin, signal));
  const properties = { [scoredKeyProperty]: key === undefined ? numberedKey : isLink ? origin : '' };
  if (!keepsRows) {
    return { table, replace: 'all', with: await writeDataFiles(deps, table, rows), properties };
  }

  const files = await openLakeCache(deps.lake, join(deps.session.folder, 'cache'));
  await using upsert = await openUpsert({ ...deps, files }, table, {
    key: ['proposta_id'],
    keys: rows,
    columns: [],
  });
  return { ...(await upsert.write({ add: rows })), properties };
};
