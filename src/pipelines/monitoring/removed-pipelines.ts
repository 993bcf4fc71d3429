/**
 * A pipeline or gold model that was removed never runs again, so no later run would resolve the alerts of its
 * failures. Its failed runs are marked `isRetired`, which the gauges of runs and holes leave out.
 */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { isUnattended } from '../../platform/jobs/retry-policy.ts';
import type { Run, RunOrigin } from '../../platform/jobs/runs.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type Catalogue, loadPipelines, type PipelineFiles } from '../registry.ts';
import { goldKind, goldRefreshKind, pipelineKind } from '../runs.ts';
import { lacksFolder } from '../worker-folder.ts';

/** `file` is null if the run failed before it began, or is from an earlier release. */
type Failure = Pick<Run, 'runId' | 'kind' | 'subject'> & RunOrigin & { readonly file: string | null };

const latestFailures = async (db: Db): Promise<Failure[]> => {
  const { rows } = await db.query<Failure>(
    `SELECT DISTINCT ON (kind, subject) run_id AS "runId", kind, subject, trigger, started_by AS "startedBy",
       job_id AS "jobId", details ->> 'file' AS file
     FROM (SELECT * FROM runs ORDER BY seq DESC LIMIT 2000) r
     WHERE kind = ANY ($1) AND state = 'failed' AND NOT interactive AND NOT details ? 'isRetired'
     ORDER BY kind, subject, seq DESC`,
    [[pipelineKind, goldKind, goldRefreshKind]],
  );
  return rows;
};

const isRemoved = (failure: Failure, { listed, broken }: Catalogue): boolean => {
  const { kind, subject, file } = failure;
  const isDeclared = listed.some(({ pipeline }) =>
    kind === goldKind ? pipeline.gold?.some(({ name }) => name === subject) : pipeline.name === subject,
  );
  const mayBeBroken = broken.some((each) => file === null || [file, dirname(file)].includes(each.file));
  if (isDeclared || mayBeBroken) return false;
  if (isUnattended(failure)) return true;

  // A script may run a file that workers do not load, or one on another machine.
  if (file === null) return false;
  return existsSync(file) ? listed.some((each) => each.file === file) : existsSync(dirname(file));
};

/** Ends the alerts of the pipelines and gold models that failed and have since been removed. */
export const retireRemoved = async ({
  db,
  folder,
  home,
}: PipelineFiles & { readonly db: Db }): Promise<void> => {
  const failures = await latestFailures(db);
  if (failures.length === 0 || (await lacksFolder({ db, folder }))) return;

  const catalogue = await loadPipelines(folder, home);
  for (const { runId, kind, subject } of failures.filter((each) => isRemoved(each, catalogue)))
    await db.query(
      `UPDATE runs SET details = details || '{"isRetired": true}'
       WHERE kind = $1 AND subject = $2 AND state = 'failed' AND seq <= (SELECT seq FROM runs WHERE run_id = $3)`,
      [kind, subject, runId],
    );
};
