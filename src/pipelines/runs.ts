import { assistKind } from '../platform/jobs/run-tasks.ts';
import { listRuns } from '../platform/jobs/runs.ts';
import type { Window } from '../platform/ledger/ledger.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import type { NoticeText } from '../shared/notice.ts';
import type { Pipeline } from './definition/declaration.ts';
import { definitionHash, layoutHash, silverHash } from './definition/fingerprints.ts';
import type { CadenceName } from './definition/windows.ts';
import type { PipelineDeps } from './types.ts';

/** The kind of a pipeline's runs up to silver. */
export const pipelineKind = 'pipeline';
/** The kind of a worker's job that runs a pipeline's due checks, after its gold tables. */
export const checksKind = 'pipeline_checks';

/** The job in which another worker helps to parse a run's responses. */
export const pipelineAssist = assistKind(pipelineKind, 'docs/data/pipelines.md');

/** A run's statistics, such as API calls, bytes, and rows added or removed. */
export type RunReport = {
  readonly calls?: number;
  readonly bytes?: number;
  readonly resumed?: boolean;
  readonly records?: number;
  readonly added?: number;
  readonly restated?: number;
  readonly removed?: number;
  readonly duplicates?: number;
  readonly quarantined?: number;
  /** Set by a rebuild, whose other counts cover all of bronze: the entries that the quarantine did not have before. */
  readonly newEntries?: number;
  readonly notices?: readonly NoticeText[];
  /** What the run left undone; see `markIncomplete`. */
  readonly incomplete?: readonly string[];
  readonly seconds?: number;
};

/** The table snapshots and silver state after a run, which a rollback to that run restores. */
export type RunSnapshots = {
  /** Snapshot id of each table, by table name. Null if the table had none. */
  readonly tables: Readonly<Record<string, string | null>>;
  readonly seenTo: string | null;
  readonly changedTo: string | null;
  readonly codeHash: string;
};

/**
 * The pipeline-specific details stored with a run. `inputHash` and `snapshots` are set when the run commits.
 */
export type RunDetails = {
  readonly window?: Window;
  readonly codeHash?: string;
  /** Changes with any edit of the definition. */
  readonly definitionHash?: string;
  /** The file that declared the pipeline. */
  readonly file?: string | undefined;
  readonly inputHash?: string;
  readonly snapshots?: RunSnapshots;
};

/** The details that say which definition a run used. */
export const runDetails = ({ fileOf }: Pick<PipelineDeps, 'fileOf'>, pipeline: Pipeline): RunDetails => ({
  codeHash: silverHash(pipeline),
  definitionHash: definitionHash(pipeline),
  file: fileOf?.(pipeline.name),
});

/** Whether a pipeline's latest run failed with another definition, so that the next one need not wait. */
export const isEditedSinceFailure = async (db: Db, pipeline: Pipeline): Promise<boolean> => {
  const [latest] = await listRuns(db, { kinds: [pipelineKind], subject: pipeline.name, limit: 1 });
  const used = latest?.details['definitionHash'];
  return latest?.state === 'failed' && used !== undefined && used !== definitionHash(pipeline);
};

/** Builds the initial record of a pipeline run. */
export const newRun = (
  pipeline: string,
  source: CadenceName | 'silver',
  details: RunDetails,
  input?: object,
) => ({ kind: pipelineKind, subject: pipeline, source, details, input });

/** `contentId`: the second id that release 0.1.0 gave a run. */
type DoneRun = { runId: string; contentId: string | null; snapshots: RunSnapshots | null };

/** Returns a pipeline's completed runs since it was last dropped, oldest first. A run that found nothing new has no snapshots. */
export const doneRuns = async (db: Db, pipeline: string): Promise<DoneRun[]> => {
  const found = await db.query<DoneRun>(
    `SELECT run_id AS "runId", details ->> 'contentId' AS "contentId", details -> 'snapshots' AS snapshots FROM runs
     WHERE kind = $1 AND subject = $2 AND state = 'done' AND NOT details ? 'isDropped' ORDER BY seq`,
    [pipelineKind, pipeline],
  );
  return found.rows;
};

/**
 * The state of the last silver build. `codeHash` is the hash of the silver definition used, `seenTo` the
 * fetch time of the newest merged response, and `changedTo` the value of `seenTo` at the last merge that
 * changed rows.
 */
export type SilverState = {
  readonly codeHash: string;
  /** See `layoutHash`. Null until a run has seen a table of an earlier release. */
  readonly layoutHash?: string | null;
  readonly seenTo: Date | null;
  readonly changedTo: Date | null;
};

export const readSilverState = async (db: Db, pipeline: string): Promise<SilverState | undefined> => {
  const { rows } = await db.query<SilverState>(
    `SELECT code_hash AS "codeHash", layout_hash AS "layoutHash", seen_to AS "seenTo", changed_to AS "changedTo"
     FROM pipeline_silver WHERE pipeline = $1`,
    [pipeline],
  );
  return rows[0];
};

/** Whether silver was built with other columns or rules than the pipeline declares. */
export const isRedefined = (state: SilverState | undefined, pipeline: Pipeline): boolean =>
  state !== undefined && state.codeHash !== silverHash(pipeline);

/**
 * Whether the silver table's definition has changed since the last build, in which case the next run rebuilds
 * silver.
 */
export const isModelChanged = async (db: Db, pipeline: Pipeline): Promise<boolean> =>
  isRedefined(await readSilverState(db, pipeline.name), pipeline);

/** Whether only silver's partitioning or order of columns differs from the definition. That needs no rebuild. */
export const hasNewLayout = async (db: Db, pipeline: Pipeline): Promise<boolean> => {
  const state = await readSilverState(db, pipeline.name);
  return (
    state?.layoutHash != null && state.layoutHash !== layoutHash(pipeline) && !isRedefined(state, pipeline)
  );
};

/** Whether silver's columns are in another order than the definition's. A positional query then gives other rows. */
export const hasNewOrder = (state: SilverState | undefined, pipeline: Pipeline): boolean =>
  state?.layoutHash != null && state.layoutHash.split('.')[0] !== layoutHash(pipeline).split('.')[0];

export const recordLayout = async (tx: Tx, pipeline: Pipeline): Promise<void> => {
  await tx.query('UPDATE pipeline_silver SET layout_hash = $2 WHERE pipeline = $1', [
    pipeline.name,
    layoutHash(pipeline),
  ]);
};

export const writeSilverState = async (tx: Tx, pipeline: string, state: SilverState): Promise<void> => {
  await tx.query(
    `INSERT INTO pipeline_silver (pipeline, code_hash, seen_to, changed_to, layout_hash, built_at)
     VALUES ($1, $2, $3, $4, $5, clock_timestamp())
     ON CONFLICT (pipeline) DO UPDATE SET code_hash = $2, seen_to = $3, changed_to = $4,
       layout_hash = coalesce($5, pipeline_silver.layout_hash), built_at = clock_timestamp()`,
    [pipeline, state.codeHash, state.seenTo, state.changedTo, state.layoutHash],
  );
};

/** The pipelines that have built their silver table. */
export const loadedPipelines = async (db: Db): Promise<string[]> =>
  (await db.query<{ pipeline: string }>('SELECT pipeline FROM pipeline_silver')).rows.map(
    (row) => row.pipeline,
  );
