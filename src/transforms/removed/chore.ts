import type { ConfiguredLake } from '../../lake/lake.ts';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { type Chore, everyMinute } from '../../platform/jobs/work.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Notice } from '../../shared/notice.ts';
import { recordedRemovals } from '../behind.ts';
import { describeRemovals, removalNotice } from './notices.ts';
import { recordDefinitions, removedTables } from './removed.ts';
import type { RemovalDeps } from './unrecorded.ts';

export type DefinitionWorkDeps = {
  readonly db: Db;
  readonly config: Config;
  readonly env: NodeJS.ProcessEnv;
  readonly openLake: () => Promise<ConfiguredLake>;
};

const asWorker = <T>(
  { db, config, env, openLake }: DefinitionWorkDeps,
  work: (deps: RemovalDeps) => Promise<T>,
): Promise<T> =>
  withOpened(openLake(), ({ lake }) => work({ pool: db, config, env, lake, standpoint: 'worker' }));

/** Records the workers' definitions. It comes before the builds of a pass, so that they can take over tables. */
export const definitionsChore: Chore<DefinitionWorkDeps> = {
  poll: everyMinute('definitions'),
  isInEveryPass: true,
  open: (deps) => () => asWorker(deps, recordDefinitions),
};

/** Returns a notice for each table that no definition builds. One of `known` has it only while something reads it. */
export const removalNotices = async (
  deps: DefinitionWorkDeps,
  known: readonly string[] = [],
): Promise<Notice[]> => {
  // The chore has just recorded them, so most passes need not look again.
  if ((await recordedRemovals(deps.db)).length === 0) {
    return [];
  }

  const removals = await describeRemovals(deps.db, await asWorker(deps, removedTables));
  return removals
    .filter(
      ({ table, downstream, publications }) =>
        !known.includes(table) || downstream.length + publications.length > 0,
    )
    .map(removalNotice);
};
