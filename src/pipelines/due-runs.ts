/** Which pipelines and checks a worker runs now. Windows missed during downtime are due, since the ledger decides. */

import type { Pool } from 'pg';
import { staleModels, waitingModels } from '../lake/lake.ts';
import { lastCompleted } from '../platform/jobs/completions.ts';
import { failingSubjects } from '../platform/jobs/latest-runs.ts';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { failedCommand } from '../platform/jobs/retry-policy.ts';
import type { DueRun } from '../platform/jobs/work.ts';
import type { Notice } from '../shared/notice.ts';
import { wallClock } from '../shared/zones.ts';
import { isConfigured, pipelinesInUse, type UseDeps } from './built-in-use.ts';
import { lastTime, nextTime } from './definition/cron.ts';
import type { Pipeline } from './definition/declaration.ts';
import { definitionHash } from './definition/fingerprints.ts';
import { type CadenceName, cadencesOf } from './definition/windows.ts';
import { dueWindows } from './due-windows.ts';
import { goldTable } from './gold/gold.ts';
import { retireRemoved } from './monitoring/removed-pipelines.ts';
import { decisionAwaitedNotice, notYetDueNotice } from './notices.ts';
import { awaitedDecision, isListOutdated, recordDefinition } from './outdated/outdated.ts';
import { dueChecks, hasNewChecks } from './quality/outcomes.ts';
import { openRefill } from './refills.ts';
import { type Listed, type PipelineFiles, scheduledPipelines } from './registry.ts';
import {
  checksKind,
  hasNewLayout,
  isEditedSinceFailure,
  isModelChanged,
  pipelineKind,
  readSilverState,
} from './runs.ts';
import { lacksFolder, recordFolder } from './worker-folder.ts';

export type DueDeps = PipelineFiles &
  UseDeps &
  Pick<RunWorkDeps, 'ignoresPauses' | 'appliesChangedDefinitions'> & {
    readonly db: Pool;
    readonly clock: () => Date;
  };

type Finder<Input extends object> = () => AsyncGenerator<DueRun<Input>>;

/** Whether windows were due at a scheduled time. If a command has failed since then, they wait for the next one, or for an edit. */
const hasDueWindows = async (
  db: Pool,
  pipeline: Pipeline,
  at: { now: Date; cadence: CadenceName },
): Promise<boolean> => {
  if (await isEditedSinceFailure(db, pipeline)) {
    return (await dueWindows(db, pipeline, { ...at, retryNow: true })).length > 0;
  }

  const failed = await failedCommand(db, { kind: pipelineKind, subject: pipeline.name });
  const isRefused = failed !== undefined && failed.startedAt > at.now;

  return !isRefused && (await dueWindows(db, pipeline, at)).length > 0;
};

/**
 * Finds each cadence (such as hourly or daily) that had due windows at its last scheduled time, once for that time. Runs
 * of one pipeline are serialised, so a duplicate finds nothing to do. For a pass, it also finds changed definitions and open refills.
 */
export const duePipelines = (deps: DueDeps): Finder<{ pipeline: string; cadence?: CadenceName }> => {
  const { db, clock, appliesChangedDefinitions, missingAddress, env = {} } = deps;
  const checked = new Map<string, string>();
  let loaded: Listed[] = [];

  return async function* () {
    // A pipeline whose file has broken since the last call stays on its schedule, so that its run fails with that error.
    const { listed, broken } = await scheduledPipelines(deps);
    const lost = loaded.filter(
      ({ file }) => broken.some((each) => each.file === file) && !listed.some((each) => each.file === file),
    );
    loaded = [...listed, ...lost];

    for (const { pipeline } of await pipelinesInUse(deps, loaded)) {
      const hasAddress = !missingAddress?.(pipeline);
      if (hasAddress) {
        await recordDefinition({ pool: db, env }, pipeline);
      }

      let fetches = false;
      for (const { name: cadence, cron } of hasAddress ? cadencesOf(pipeline) : []) {
        const now = lastTime(cron, pipeline.zone, clock());
        const place = `${pipeline.name} ${cadence}`;
        const occasion = `${now.getTime()} ${definitionHash(pipeline)}`;

        if (checked.get(place) !== occasion && (await hasDueWindows(db, pipeline, { now, cadence }))) {
          fetches = true;
          yield { input: { pipeline: pipeline.name, cadence } };
        }
        checked.set(place, occasion);
      }

      // A run that fetches rebuilds silver first.
      if (!appliesChangedDefinitions || fetches) {
        continue;
      }
      if (hasAddress && (await isListOutdated({ pool: db, env }, pipeline))) {
        yield { input: { pipeline: pipeline.name, cadence: 'full' } };
      } else if (hasAddress && (await openRefill(db, pipeline))) {
        yield { input: { pipeline: pipeline.name } };
      } else if ((await isModelChanged(db, pipeline)) || (await hasNewLayout(db, pipeline))) {
        yield { input: { pipeline: pipeline.name }, flags: ['--no-fetch'] };
      }
    }
    await recordFolder(deps);
    await retireRemoved(deps);
  };
};

/** Returns the time of silver's latest run or gold's latest build, if no worker has completed the pipeline's checks since. */
const changedSinceChecks = async (
  db: Pool,
  name: string,
  gold: readonly string[],
): Promise<number | undefined> => {
  const { rows } = await db.query<{ at: Date | null }>(
    `SELECT greatest((SELECT finished_at FROM runs WHERE kind = $1 AND subject = $2 AND state = 'done' ORDER BY seq DESC LIMIT 1),
       (SELECT max(built_at) FROM sql_models WHERE table_name = ANY ($3))) AS at`,
    [pipelineKind, name, gold],
  );
  const changedAt = rows[0]?.at;
  const checkedAt = await lastCompleted(db, { kind: checksKind, subject: name });

  return changedAt && (checkedAt === undefined || checkedAt < changedAt) ? changedAt.getTime() : undefined;
};

/** Finds the pipelines whose checks or freshness are due. A check may compare gold with silver, so it waits for stale gold. */
export const pipelinesToCheck = (deps: DueDeps): Finder<{ pipeline: string }> => {
  const { db, ignoresPauses, appliesChangedDefinitions } = deps;
  const found = new Map<string, number | undefined>();

  return async function* () {
    const stale = await staleModels(db);
    for (const table of await waitingModels(db)) stale.delete(table);
    const failing = await failingSubjects(db, checksKind);

    for (const { pipeline } of (await scheduledPipelines(deps)).listed) {
      const { name, checks = [], freshness } = pipeline;
      const gold = (pipeline.gold ?? []).map((each) => goldTable(each.name));
      const hasFailed = failing.includes(name);
      const measuresGold = freshness?.tables?.some(({ table }) => gold.includes(table));
      const isReady =
        (hasFailed || measuresGold || checks.length > 0) && !gold.some((table) => stale.has(table));
      if (!isReady || !(await readSilverState(db, name))) continue;

      const changedAt = await changedSinceChecks(db, name, gold);
      const hasChanged = changedAt !== undefined && found.get(name) !== changedAt;
      found.set(name, changedAt);

      const isDue =
        (hasFailed && (ignoresPauses || hasChanged)) ||
        (hasChanged && (measuresGold || (await dueChecks(db, pipeline)).length > 0)) ||
        (appliesChangedDefinitions && (await hasNewChecks(db, pipeline)));
      if (isDue) yield { input: { pipeline: name } };
    }
  };
};

/** Names the stored days that an edit has outdated, with the command that reloads them. */
export const outdatedNotices = async (deps: DueDeps): Promise<Notice[]> => {
  const { db, env = {}, missingAddress } = deps;
  const notices: Notice[] = [];

  for (const { pipeline } of (await scheduledPipelines(deps)).listed) {
    const decision = missingAddress?.(pipeline)
      ? undefined
      : await awaitedDecision({ pool: db, env }, pipeline);
    if (decision !== undefined) {
      notices.push(decisionAwaitedNotice({ name: pipeline.name, decision }));
    }
  }
  return notices;
};

/** Says when each day is due that has ended, but waits for its pipeline's `cron`. */
export const notYetDue = async (deps: DueDeps): Promise<Notice[]> => {
  const now = deps.clock();
  const notices: Notice[] = [];

  for (const { pipeline } of (await scheduledPipelines(deps)).listed) {
    const { name, zone = 'UTC' } = pipeline;
    const cron = cadencesOf(pipeline).find((cadence) => cadence.name === 'daily')?.cron;
    if (cron === undefined || deps.missingAddress?.(pipeline)) continue;

    const newestAt = async (at: Date): Promise<Date | undefined> =>
      (await dueWindows(deps.db, pipeline, { now: at, cadence: 'daily' })).findLast(
        ({ reason }) => reason === 'due',
      )?.to;
    const end = await newestAt(now);
    if (!end || (await newestAt(lastTime(cron, zone, now)))) continue;

    const day = wallClock(new Date(end.getTime() - 1), zone)
      .toISOString()
      .slice(0, 10);
    const time = wallClock(nextTime(cron, zone, now), zone)
      .toISOString()
      .slice(0, 16)
      .replace('T', ' ');
    notices.push(notYetDueNotice({ name, day, time, zone, cron }));
  }
  return notices;
};

/** Whether a worker has the installation's pipelines: its folder or, if there is none, a registered file or a configured built-in. */
export const hasPipelines = async (deps: DueDeps): Promise<boolean> => {
  if (deps.folder !== undefined) return true;
  if (await lacksFolder(deps)) return false;

  const { listed } = await scheduledPipelines(deps);
  return listed.some(({ pipeline, own }) => own || isConfigured(deps, pipeline, listed));
};
