/** Decides which transforms a worker refreshes now. */

import {
  type Attempt,
  adoptZone,
  areAlertsDue,
  attemptOf,
  latestRun,
  withBuildRecords,
} from '../lake/lake.ts';
import { isUnattended } from '../platform/jobs/retry-policy.ts';
import type { Run } from '../platform/jobs/runs.ts';
import { type GraphDeps, transformNodes } from './graph.ts';
import { inUse } from './run.ts';
import { stateOf } from './status.ts';

/** A source such as `gold.envelopes` changes every few seconds, so workers pause between refreshes of a table. */
const pauseMs = 5 * 60_000;
/**
 * The delay before a worker retries a failed run with unchanged SQL and sources, in case an outage caused the failure.
 */
const pauseAfterFailureMs = 60 * 60_000;

const mayRun = (
  last: Run | undefined,
  { definition, inputs }: Attempt,
  now: Date,
  ignoresPauses: boolean,
): boolean => {
  const isNewOrEdited =
    !last || last.details['isRetired'] || (last.details['definition'] ?? definition) !== definition;
  if (isNewOrEdited) return true;

  const isStopped = last.state === 'failed' || last.state === 'cancelled';
  const isRepeat = isStopped && last.details['inputs'] === inputs;
  // Do not retry a failed manual run with the same inputs: the user saw the error, and a retry would
  // only raise an alert.
  if (!isUnattended(last)) return !isRepeat;
  if (ignoresPauses) return true;

  const hasFailedAlike = isRepeat && last.state === 'failed';
  return now.getTime() - last.startedAt.getTime() >= (hasFailedAlike ? pauseAfterFailureMs : pauseMs);
};

/**
 * Returns the tables to refresh, in dependency order. Invalid files are included, so that their runs
 * fail and raise an alert.
 */
export const dueTransforms = async (deps: GraphDeps, { ignoresPauses = false } = {}): Promise<string[]> => {
  const due: string[] = [];

  const graph = await inUse(deps, await transformNodes(deps));
  await adoptZone(deps.pool, graph);
  const surveyed = await withBuildRecords(
    deps,
    graph.map(({ table }) => table),
  );

  for (const node of graph) {
    const { state } = await stateOf(surveyed, node);
    const hasDueAlerts =
      state === 'current' && node.transform && !node.wait && (await areAlertsDue(deps, node.transform));
    if ((state === 'current' && !hasDueAlerts) || state === 'waiting') continue;

    const last = await latestRun(deps.pool, node.table);
    if (mayRun(last, await attemptOf(deps, node), deps.clock(), ignoresPauses)) due.push(node.table);
  }
  return [...new Set(due)];
};
