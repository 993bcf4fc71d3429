import { glob, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { registeredModels } from '../lake/lake.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Pipeline } from './definition/declaration.ts';
import type { Listed } from './registry.ts';

export type UseDeps = {
  readonly db: Db;
  readonly env?: NodeJS.ProcessEnv;
  /** Returns the unset variable for a pipeline's source URL, if there is one. Such a pipeline is not scheduled. */
  readonly missingAddress?: (pipeline: Pipeline) => string | undefined;
};

/** The built-in pipelines that read a file, each with the one whose gold tables need it even if it is empty. */
const neededBy: Readonly<Record<string, string>> = { feriados_uf: 'brasilapi_feriados' };

/** Whether a built-in pipeline has an address, the sandbox or a file. */
export const isConfigured = (deps: UseDeps, pipeline: Pipeline, listed: readonly Listed[]): boolean => {
  const { source, name } = pipeline;
  if (source.kind !== 'custom' || source.pathFrom === undefined) {
    return !deps.missingAddress?.(pipeline);
  }

  const downstream = listed.find((each) => each.pipeline.name === neededBy[name]);
  const hasFile = Boolean(deps.env?.[source.pathFrom]);
  return hasFile || (downstream !== undefined && isConfigured(deps, downstream.pipeline, listed));
};

/** The text of what may read a table: own pipelines, SQL files, and the sources of the models that have been tried. */
const readerTexts = async ({ db, env }: UseDeps, listed: readonly Listed[]): Promise<string[]> => {
  const texts = [
    ...listed
      .filter(({ own }) => own)
      .map(({ pipeline: { silver, gold, checks } }) => JSON.stringify([silver.sql, gold, checks])),
    ...(await registeredModels(db)).flatMap(({ reads }) => reads),
  ];

  const folder = env?.['LASTRO_TRANSFORMS'];
  if (folder) {
    for await (const file of glob('**/*.sql', { cwd: folder })) {
      // The transform's own run reports a file that cannot be read.
      texts.push(await readFile(join(folder, file), 'utf8').catch(() => ''));
    }
  }
  return texts;
};

/**
 * Leaves out the built-in pipelines that nobody has configured or run. They still run when they are named. One that reads
 * a file gives empty tables without it, so it also stays if a definition mentions it.
 */
export const pipelinesInUse = async (deps: UseDeps, listed: readonly Listed[]): Promise<Listed[]> => {
  const unconfigured = listed
    .filter(({ own, pipeline }) => !own && !isConfigured(deps, pipeline, listed))
    .map(({ pipeline }) => pipeline.name);
  const { rows } = await deps.db.query<{ name: string }>(
    `SELECT name FROM unnest($1::text[]) AS name WHERE NOT EXISTS (SELECT FROM intervals WHERE pipeline = name)`,
    [unconfigured],
  );

  const unused = new Set(rows.map(({ name }) => name));
  for (const name of Object.keys(neededBy).filter((each) => unused.has(each))) {
    const texts = await readerTexts(deps, listed);
    if (texts.some((text) => text.toLowerCase().includes(name))) {
      unused.delete(name);
    }
  }
  return listed.filter(({ pipeline }) => !unused.has(pipeline.name));
};
