import { existsSync } from 'node:fs';
import type { Db } from '../platform/postgres/pool.ts';
import { loadPipelines, type PipelineFiles } from './registry.ts';

/** The pipelines whose latest read withheld or renamed columns, unless their definitions have been removed. */
export const pipelinesWithColumns = async (
  db: Db,
  kind: 'withheld' | 'renamed',
  { folder, home }: PipelineFiles,
): Promise<string[]> => {
  const { rows } = await db.query<{ name: string; file: string | null }>(
    `SELECT pipeline AS name, details ->> 'file' AS file FROM (
       SELECT DISTINCT ON (pipeline) pipeline, progress, merged_by FROM pipeline_sets
       WHERE progress ? 'layout' ORDER BY pipeline, opened_at DESC) s LEFT JOIN runs ON run_id = merged_by
     WHERE s.progress -> 'layout' -> $1::text <> '[]' ORDER BY 1`,
    [kind],
  );
  if (rows.length === 0) return [];

  const declared = (await loadPipelines(folder, home)).listed.map(({ pipeline }) => pipeline.name);
  return rows
    .filter(({ name, file }) => declared.includes(name) || (file !== null && existsSync(file)))
    .map(({ name }) => name);
};
