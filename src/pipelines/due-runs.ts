/** Which pipelines and gold tables a worker runs now. Windows missed during downtime are due, since the ledger decides. */
import type { Pool } from 'pg';
import { builtHashes, registeredModels, staleModels, waitingModels } from '../lake/lake.ts';
import { openDuckDb } from '../platform/duckdb/session.ts';
import { lastCompleted } from '../platform/jobs/completions.ts';
import { failingSubjects } from '../platform/jobs/latest-runs.ts';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { failedCommand } from '../platform/jobs/retry-policy.ts';
import type { DueRun } from '../platform/jobs/work.ts';
import { wallClock } from '../shared/zones.ts';
import { pipelinesInUse, type UseDeps } from './built-in-use.ts';
import { definitionHash, goldHash } from './definition/code-hash.ts';
import { lastTime, nextTime } from './definition/cron.ts';
import type { Pipeline } from './definition/declaration.ts';
import { type CadenceName, cadencesOf } from './definition/windows.ts';
import { dueWindows } from './due-windows.ts';
import { goldTable } from './gold/gold.ts';
import { goldGraph } from './gold/gold-graph.ts';
import { retireRemoved } from './monitoring/removed-pipelines.ts';
import { isListOutdated, newlyOutdated, recordDefinition } from './outdated/outdated.ts';
import { hasNewChecks } from './quality/outcomes.ts';
import { type Listed, type PipelineFiles, scheduledPipelines } from './registry.ts';
import {
  goldRefreshKind,
  hasNewLayout,
  isEditedSinceFailure,
  isModelChanged,
  pipelineKind,
  readSilverState,
} from './runs.ts';
import { recordFolder } from './worker-folder.ts';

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
 * of one pipeline are serialised, so a duplicate finds nothing to do. For a pass, it also finds changed definitions.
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
      } else if ((await isModelChanged(db, pipeline)) || (await hasNewLayout(db, pipeline))) {
        yield { input: { pipeline: pipeline.name }, flags: ['--no-fetch'] };
      }
    }
    await recordFolder(deps);
    await retireRemoved(deps);
  };
};

/** Whether a worker has run a pipeline since it last completed that pipeline's gold tables and checks. */
const hasRunSinceGold = async (db: Pool, { name }: Pipeline): Promise<boolean> => {
  const { rows } = await db.query<{ at: Date }>(
    `SELECT finished_at AS at FROM runs WHERE kind = $1 AND subject = $2 AND state = 'done' AND job_id IS NOT NULL
     ORDER BY seq DESC LIMIT 1`,
    [pipelineKind, name],
  );
  if (!rows[0]) return false;

  const refreshedAt = await lastCompleted(db, { kind: goldRefreshKind, subject: name });
  return refreshedAt === undefined || refreshedAt < rows[0].at;
};

/** Whether a loaded pipeline has a new or edited gold table, except one that still waits for the same missing tables. */
const isGoldChanged = async (db: Pool, pipeline: Pipeline, waiting: readonly string[]): Promise<boolean> => {
  const { gold = [] } = pipeline;
  const built = await builtHashes(
    db,
    gold.map(({ name }) => goldTable(name)),
  );
  const changed = gold.filter((each) => built.get(goldTable(each.name)) !== goldHash(each));
  if (changed.length === 0 || !(await readSilverState(db, pipeline.name))) return false;
  if (changed.some(({ name }) => !waiting.includes(goldTable(name)))) return true;

  await using session = await openDuckDb({ threads: 1 });
  const awaited = new Map((await registeredModels(db)).map(({ table, reads }) => [table, reads.join()]));
  const nodes = await goldGraph(session.connection, [{ ...pipeline, gold: changed }]);
  return nodes.some(({ model }) => awaited.get(model.table) !== model.reads.toSorted().join());
};

/** An input table such as `gold.envelopes` changes every few seconds, so a permanent worker pauses between refreshes. */
const refreshEveryMs = 5 * 60_000;

/**
 * Finds the pipelines with a gold table that a commit has marked stale, once for those marks. For a pass, it also finds
 * those whose last refresh failed, that have run or changed since, or that have a new check.
 */
export const dueGold = (deps: DueDeps): Finder<{ pipeline: string }> => {
  const { db, clock, ignoresPauses, appliesChangedDefinitions } = deps;
  const found = new Map<string, { readonly marks: string; readonly at: number }>();

  return async function* () {
    const stale = await staleModels(db);
    const waiting = await waitingModels(db);
    for (const table of waiting) stale.delete(table);
    if (stale.size === 0 && !ignoresPauses && !appliesChangedDefinitions) return;

    const failing = ignoresPauses ? await failingSubjects(db, goldRefreshKind) : [];
    const isEdited = async (pipeline: Pipeline): Promise<boolean> =>
      (await isGoldChanged(db, pipeline, waiting)) ||
      ((await hasNewChecks(db, pipeline)) && (await readSilverState(db, pipeline.name)) !== undefined);
    const isUnfinished = async (pipeline: Pipeline): Promise<boolean> =>
      failing.includes(pipeline.name) || hasRunSinceGold(db, pipeline);

    for (const { pipeline } of (await scheduledPipelines(deps)).listed) {
      const marks = (pipeline.gold ?? []).flatMap(({ name }) => stale.get(goldTable(name)) ?? []).join();
      const last = found.get(pipeline.name);
      const now = clock().getTime();
      if (last && (last.marks === marks || now - last.at < refreshEveryMs)) continue;

      const isDue =
        marks !== '' ||
        (ignoresPauses && (await isUnfinished(pipeline))) ||
        (appliesChangedDefinitions && (await isEdited(pipeline)));
      if (isDue) {
        yield { input: { pipeline: pipeline.name } };
        found.set(pipeline.name, { marks, at: now });
      }
    }
  };
};

/** Names the stored days that an edit has outdated, with the command that reloads them. Each edit is reported once. */
export const outdatedNotices = async (deps: DueDeps): Promise<string[]> => {
  const { db, env = {}, missingAddress } = deps;
  const notices: string[] = [];

  for (const { pipeline } of (await scheduledPipelines(deps)).listed) {
    const notice = missingAddress?.(pipeline) ? undefined : await newlyOutdated({ pool: db, env }, pipeline);
    if (notice !== undefined) {
      notices.push(`pipeline ${pipeline.name}: ${notice}`);
    }
  }
  return notices;
};

/** Says when each day is due that has ended, but waits for its pipeline's `cron`. */
export const notYetDue = async (deps: DueDeps): Promise<string[]> => {
  const now = deps.clock();
  const notices: string[] = [];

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
    notices.push(
      `pipeline ${name}: ${day} is due at ${time} (${zone}); to fetch earlier, set \`cron\` in its windows (now "${cron}")`,
    );
  }
  return notices;
};
