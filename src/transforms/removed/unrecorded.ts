/**
 * Judges by their runs the tables that no worker has recorded as declared: those that only commands have built, and
 * those whose definition was removed under release 0.10.0 or earlier.
 */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { currentFolder, scheduledConsolidations } from '../../consolidate/consolidate.ts';
import {
  currentSnapshot,
  findReadableTable,
  type Lake,
  ownerProperty,
  type Table,
  transformOwner,
} from '../../lake/lake.ts';
import { goldOwner } from '../../pipelines/pipelines.ts';
import { isUnattended } from '../../platform/jobs/retry-policy.ts';
import { findRun, listRuns, type Run } from '../../platform/jobs/runs.ts';
import { isGone, knownFiles } from '../store.ts';
import {
  consolidationOwner,
  type DeclaredDeps,
  eventsOwning,
  type Family,
  pipelineOwning,
} from './declared.ts';

/**
 * Whose definitions a process has. A worker's are in force, and a plan's are about to replace them. A command may run in
 * anybody's working copy.
 */
export type Standpoint = 'worker' | 'plan' | 'command';

export type Owned = { readonly table: string; readonly owner: string };

export type RemovalDeps = DeclaredDeps & { readonly lake: Lake; readonly standpoint: Standpoint };

const lastRun = async ({ pool }: RemovalDeps, kind: string, subject: string): Promise<Run | undefined> =>
  (await listRuns(pool, { kinds: [kind], subject, limit: 1 }))[0];

const isPipelineGone = ({ config, standpoint }: RemovalDeps, run: Run | undefined): boolean => {
  const file = run?.details['file'];
  if (standpoint === 'plan' || !run || typeof file !== 'string') {
    return standpoint === 'plan';
  }

  const isInOwnFolder =
    config.LASTRO_PIPELINES !== undefined && dirname(file) === resolve(config.LASTRO_PIPELINES);
  return isInOwnFolder || (standpoint === 'worker' && isUnattended(run) && !existsSync(file));
};

/** What a script consolidates, or builds from a folder of its own, never had a declared definition. */
const isConsolidationGone = async (
  deps: RemovalDeps,
  { table, owner }: Owned,
  stored: Table,
): Promise<boolean> => {
  const events = eventsOwning(owner) ?? table;
  const writtenBy =
    owner === consolidationOwner ? undefined : currentSnapshot(stored.metadata)?.summary['lastro.run'];
  const writer = writtenBy === undefined ? undefined : await findRun(deps.pool, writtenBy);
  const run = writer ?? (await lastRun(deps, 'consolidate', events));

  const used = z.object({ domains: z.string() }).safeParse({ ...run?.details, ...run?.input }).data?.domains;
  const declared = (await scheduledConsolidations(deps.pool, deps.config)).find(
    ({ input }) => input.table === events,
  )?.input.domains;
  const isFromDeclaredFolder =
    used !== undefined && declared !== undefined && currentFolder(used) === currentFolder(declared);

  return isFromDeclaredFolder || (deps.standpoint !== 'command' && run?.trigger === 'schedule');
};

const wasRemoved = async (deps: RemovalDeps, { table, owner }: Owned, stored: Table): Promise<boolean> => {
  const { pool, standpoint } = deps;
  const pipeline = pipelineOwning(owner);

  if (pipeline !== undefined) {
    return table === `silver.${pipeline}` && isPipelineGone(deps, await lastRun(deps, 'pipeline', pipeline));
  }
  if (owner === goldOwner) {
    return isPipelineGone(deps, await lastRun(deps, transformOwner, table));
  }
  if (owner === transformOwner) {
    const known = (await knownFiles(pool)).find((file) => file.table === table);
    const view = { folder: undefined, files: [], isWorker: standpoint === 'worker' };
    return known !== undefined && (standpoint === 'plan' || isGone(known, view));
  }

  return isConsolidationGone(deps, { table, owner }, stored);
};

/** Returns the tables outside the records whose definition is gone. */
export const unrecordedRemovals = async (
  deps: RemovalDeps,
  families: readonly Family[],
): Promise<Owned[]> => {
  const declarations = families.flatMap((family) => family.declarations);
  const { rows } = await deps.pool.query<{ name: string }>(
    `SELECT name FROM (SELECT table_namespace || '.' || table_name AS name, table_namespace FROM iceberg_tables) t
     WHERE (table_namespace = 'silver' AND name !~ '_(historico|quarentena)$'
         OR name IN (SELECT table_name FROM sql_models)
         OR EXISTS (SELECT FROM runs WHERE kind = 'consolidate' AND subject = name))
       AND name NOT IN (SELECT table_name FROM declared_tables)`,
  );

  const removed: Owned[] = [];
  for (const { name: table } of rows) {
    const stored = await findReadableTable(deps.lake, table);
    const owner = stored?.metadata.properties[ownerProperty] ?? '';
    const family = families.find(({ writes }) => writes(owner));
    const isDeclared = declarations.some((each) => each.table === table && each.owner === owner);
    if (!stored || !family || isDeclared || family.isInDoubt(owner)) {
      continue;
    }

    const hasSetting = family.origin !== undefined || deps.standpoint === 'plan';
    if (hasSetting && (await wasRemoved(deps, { table, owner }, stored))) {
      removed.push({ table, owner });
    }
  }
  return removed;
};
