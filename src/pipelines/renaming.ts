/** What `lastro rename` must know about a pipeline, and how a run notices that it is needed. */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { keptTables, removedDefinitionsSql } from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import type { Pipeline } from './definition/declaration.ts';
import { silverHash } from './definition/fingerprints.ts';
import { cadenceNames } from './definition/windows.ts';
import { pipelineRecords } from './dropping.ts';
import { currentRequestHash } from './outdated/outdated.ts';
import { pipelineKind } from './runs.ts';
import { silverTable } from './schema/silver-tables.ts';
import type { PipelineDeps } from './types.ts';

/** @param withNewNames replaces the pipeline's tables in a text */
export const renamePipeline = async (
  tx: Tx,
  from: string,
  to: string,
  withNewNames: (text: string) => string,
): Promise<void> => {
  for (const table of pipelineRecords) {
    await tx.query(`UPDATE ${table} SET pipeline = $2 WHERE pipeline = $1`, [from, to]);
  }
  await tx.query('UPDATE intervals SET pipeline = $2 WHERE pipeline = $1 AND source = ANY ($3)', [
    from,
    to,
    cadenceNames,
  ]);

  // The new name's runs were all refused. The old name's details have the snapshots that a rollback restores.
  await tx.query(
    `UPDATE runs SET details = details || '{"isRetired": true}' WHERE kind = $1 AND subject = $2`,
    [pipelineKind, to],
  );
  const { rows } = await tx.query<{ id: string; details: string }>(
    `SELECT run_id AS id, details::text FROM runs WHERE kind = $1 AND subject = $2 AND NOT details ? 'isDropped'`,
    [pipelineKind, from],
  );
  await tx.query(
    `UPDATE runs SET subject = $1, details = r.details, input = input || jsonb_build_object('pipeline', $1::text)
     FROM unnest($2::text[], $3::jsonb[]) AS r (id, details) WHERE run_id = r.id`,
    [to, rows.map(({ id }) => id), rows.map(({ details }) => withNewNames(details))],
  );
};

type Deps = Pick<PipelineDeps, 'pool' | 'env' | 'pipelines' | 'fileOf'>;

/** Returns the stored pipeline that has lost its definition, and has a new pipeline's request or silver definition. */
const formerName = async (
  deps: Deps,
  pipeline: Pipeline,
  removedOwners: readonly string[],
): Promise<string | undefined> => {
  const { rows } = await deps.pool.query<{ name: string; isRemoved: boolean; file: string | null }>(
    `SELECT pipeline AS name, 'pipeline ' || pipeline IN (SELECT owner FROM (${removedDefinitionsSql}) d) AS "isRemoved",
       (SELECT details ->> 'file' FROM runs WHERE kind = $1 AND subject = pipeline AND state = 'done' ORDER BY seq DESC LIMIT 1) AS file
     FROM pipeline_silver p
     WHERE pipeline <> ALL ($3) AND NOT EXISTS (SELECT FROM pipeline_sets WHERE pipeline = $2)
       AND (code_hash = $4 OR EXISTS (SELECT FROM pipeline_sets WHERE pipeline = p.pipeline AND fetched_as = $5))
     ORDER BY code_hash = $4 DESC, built_at DESC`,
    [
      pipelineKind,
      pipeline.name,
      deps.pipelines.map(({ name }) => name),
      silverHash(pipeline),
      await currentRequestHash(deps, pipeline),
    ],
  );

  // Only a worker records a removal, so a command looks at the files.
  const ownFile = deps.fileOf?.(pipeline.name);
  const isReplaced = (file: string | null): boolean =>
    file !== null &&
    ownFile !== undefined &&
    (file === ownFile || (dirname(file) === dirname(ownFile) && !existsSync(file)));

  const kept = rows.length > 0 ? await keptTables(deps.pool) : [];
  return rows.find(
    ({ name, isRemoved, file }) =>
      (isRemoved || removedOwners.includes(`pipeline ${name}`) || isReplaced(file)) &&
      !kept.includes(silverTable(name)),
  )?.name;
};

/**
 * @param removedOwners the owners whose removal a plan has found, and no worker has recorded
 * @throws ExpectedError if a pipeline that has loaded nothing looks like a stored one under a new name
 */
export const refuseRename = async (
  deps: Deps,
  pipeline: Pipeline,
  removedOwners: readonly string[] = [],
): Promise<void> => {
  const former = await formerName(deps, pipeline, removedOwners);
  if (former !== undefined) {
    throw new ExpectedError(
      `${pipeline.name} looks like the pipeline ${former} under a new name, and would start without its history. To move that, run \`lastro rename ${former} ${pipeline.name}\`. If it is another pipeline, run \`lastro table keep ${silverTable(former)}\``,
      1,
    );
  }
};
