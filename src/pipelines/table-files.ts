import { type Lake, type LiveFile, planFiles, type Table } from '../lake/lake.ts';
import type { DuckSession } from '../platform/duckdb/session.ts';
import type { PipelineDeps } from './types.ts';

/** The dependencies for reading lake tables in a DuckDB session. */
export type ReadDeps = Pick<PipelineDeps, 'lake' | 'files'> & { readonly session: DuckSession };

/** Returns a table's live data files, which a commit that replaces all rows must remove. */
export const dataFilesOf = async (lake: Lake, table: Table): Promise<LiveFile[]> =>
  (await planFiles(lake, table)).files.map(({ file }) => file);
