/**
 * A pipeline that was removed never runs again, so no later run would resolve the alerts of its
 * failures. Its failed runs are marked `isRetired`, which the gauges of runs and holes leave out.
 */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { keepFailures, retireFailures } from '../../platform/jobs/latest-runs.ts';
import { isUnattended } from '../../platform/jobs/retry-policy.ts';
import type { Run, RunOrigin } from '../../platform/jobs/runs.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { silverHash } from '../definition/fingerprints.ts';
import { type Catalogue, loadPipelines, type PipelineFiles } from '../registry.ts';
import { checksKind, isModelChanged, pipelineKind } from '../runs.ts';
import { lacksFolder } from '../worker-folder.ts';

/** `file` is null if the run failed before it began, or is from an earlier release. */
type Failure = Pick<Run, 'runId' | 'kind' | 'subject'> &
  RunOrigin & {
    readonly file: string | null;
    readonly wasDeclared: boolean;
    /** The definition that the run tried to apply to stored data. Null for a run that fetched. */
    readonly triedHash: string | null;
  };

const latestFailures = async (db: Db): Promise<Failure[]> => {
  const { rows } = await db.query<Failure>(
    `SELECT DISTINCT ON (kind, subject) run_id AS "runId", kind, subject, trigger, started_by AS "startedBy",
       job_id AS "jobId", details ->> 'file' AS file, details ? 'isDeclared' AS "wasDeclared",
       CASE WHEN NOT details ? 'window' THEN details ->> 'codeHash' END AS "triedHash"
     FROM runs
     WHERE kind = ANY ($1) AND state = 'failed' AND NOT interactive AND NOT details ? 'isRetired'
     ORDER BY kind, subject, seq DESC`,
    [[pipelineKind, checksKind]],
  );
  return rows;
};

const isDeclared = ({ subject }: Failure, { listed }: Catalogue): boolean =>
  listed.some(({ pipeline }) => pipeline.name === subject);

const isRemoved = (failure: Failure, catalogue: Catalogue): boolean => {
  const { file } = failure;
  const { listed, broken } = catalogue;
  const mayBeBroken = broken.some((each) => file === null || [file, dirname(file)].includes(each.file));
  if (isDeclared(failure, catalogue) || mayBeBroken) return false;
  if (isUnattended(failure) || failure.wasDeclared) return true;

  // A script may run a file that workers do not load, or one on another machine.
  if (file === null) return false;
  return existsSync(file) ? listed.some((each) => each.file === file) : existsSync(dirname(file));
};

/** Whether a worker failed to apply an edit that was then reverted. Its table is right as it is, so no run follows. */
const isReverted = async (db: Db, failure: Failure, pipelines: readonly Pipeline[]): Promise<boolean> => {
  const { subject, triedHash } = failure;
  const pipeline = pipelines.find(({ name }) => name === subject);
  if (!pipeline || triedHash === null || !isUnattended(failure)) return false;

  return silverHash(pipeline) !== triedHash && !(await isModelChanged(db, pipeline));
};

/** Ends the alerts of the pipelines that failed and were then removed or reverted, and keeps the others. */
export const retireRemoved = async ({
  db,
  folder,
  home,
}: PipelineFiles & { readonly db: Db }): Promise<void> => {
  const failures = await latestFailures(db);
  if (failures.length === 0 || (await lacksFolder({ db, folder }))) return;

  const catalogue = await loadPipelines(folder, home);
  const pipelines = catalogue.listed.map(({ pipeline }) => pipeline);

  for (const failure of failures) {
    const { runId, kind, subject, wasDeclared } = failure;
    if (isRemoved(failure, catalogue)) {
      await retireFailures(db, kind, subject);
    } else if (await isReverted(db, failure, pipelines)) {
      await db.query(`UPDATE runs SET details = details || '{"isRetired": true}' WHERE run_id = $1`, [runId]);
    } else if (!wasDeclared && isDeclared(failure, catalogue)) {
      await keepFailures(db, kind, [subject]);
    }
  }
};
