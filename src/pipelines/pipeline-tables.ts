import { dirname, parse } from 'node:path';
import { transformOwner } from '../lake/lake.ts';
import type { BrokenFile } from '../platform/cli/declared-files.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Catalogue } from './registry.ts';
import { pipelineKind } from './runs.ts';
import { silverTable } from './schema/silver-tables.ts';

/** The tables that a pipeline may write besides gold, silver first. */
export const pipelineTables = (name: string): string[] => {
  const silver = silverTable(name);
  return [silver, `${silver}_historico`, `${silver}_quarentena`, `bronze.${name}`, `mudancas.${name}`];
};

type Built = { readonly kind: string; readonly subject: string };

/** What was built from files that no longer load. Files match by name, since a deployment may move their folder. */
const builtFromBrokenFiles = async (db: Db, broken: readonly BrokenFile[]): Promise<Built[]> => {
  if (broken.length === 0) return [];

  const { rows } = await db.query<Built & { file: string }>(
    `SELECT DISTINCT kind, subject, details ->> 'file' AS file FROM runs
     WHERE kind = ANY ($1) AND state = 'done' AND details ->> 'file' IS NOT NULL`,
    [[pipelineKind, transformOwner]],
  );
  const isBroken = (file: string): boolean =>
    broken.some((each) => parse(each.file).name === parse(file).name || each.file === dirname(file));

  return rows.filter(({ file }) => isBroken(file));
};

export const tablesOfBrokenFiles = async (db: Db, broken: readonly BrokenFile[]): Promise<string[]> =>
  (await builtFromBrokenFiles(db, broken)).flatMap(({ kind, subject }) =>
    kind === transformOwner ? [subject] : pipelineTables(subject),
  );

/** The pipelines that have run, and that no worker runs now because their file does not load. */
export const skippedPipelines = async (db: Db, { listed, broken }: Catalogue): Promise<string[]> =>
  (await builtFromBrokenFiles(db, broken))
    .filter(({ kind }) => kind === pipelineKind)
    .map(({ subject }) => subject)
    .filter((name) => !listed.some(({ pipeline }) => pipeline.name === name));
